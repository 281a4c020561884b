"""Plans and licenses whose seats are activated computers, and the further dates of licenses."""

import re
from datetime import UTC, datetime, timedelta

from .downloads import download, text_of
from .laptop import Laptop

DAY = 86_400

DRAG_FILE = """(text) => {
  const dragged = new DataTransfer();
  dragged.items.add(new File([text], 'request.txt'));
  return dragged;
}"""


def test_a_plan_is_chosen_by_its_picture_and_staff_extend_one_trial(server, tab):
    license = server.sell("Studio", "Hopper")
    product_page = f"{server.url}/products/{license['product']['id']}"
    dialog = tab.dialog

    def create_plan(name):
        dialog.get_by_label("Name").fill(name)
        tab.confirm("Create plan")
        return server.must("GET", f"/plans/studio:{name.lower()}")

    tab.open_with_token(f"{product_page}?dialog=plan", server.token)
    dialog.get_by_role("radio", name="Per computer").click()
    assert dialog.get_by_label("One seat for").count() == 0
    dialog.get_by_label("Forever").check()
    dialog.get_by_text("--endless --product studio").wait_for()
    tab.check_accessibility()

    dialog.get_by_label("Forever").uncheck()
    dialog.get_by_label("Works offline for").fill("365")
    tab.button("Make unlimited").click()
    home = create_plan("Home")
    assert (home["seat"], home["seats"]) == ("activation", 10_000_000)
    assert home["activation"]["offline_for_seconds"] == 365 * DAY
    tab.page.get_by_role("cell", name="unlimited").wait_for()

    tab.press("New plan")
    dialog.get_by_role("radio", name="Trial").click()
    tab.button("Advanced").click()
    dialog.get_by_label("Allow containers").check()
    trial = create_plan("Trial")
    assert trial["activation"]["trial_seconds"] == 14 * DAY
    tab.page.get_by_label("Example: Python").get_by_text(trial["trial_key"]).wait_for()

    for name in ("desk", "laptop"):
        server.acquire(trial["trial_key"], name)
    tab.page.goto(f"{server.url}/licenses/{trial['trial_license']}")
    tab.button("Extend desk").wait_for()
    tab.page.get_by_label("Find a computer").fill("lap")
    tab.button("Extend desk").wait_for(state="detached")

    tab.button("Extend laptop").click()
    last_day = f"{datetime.now(UTC) + timedelta(days=40):%Y-%m-%d}"
    dialog.get_by_label("Last day").fill(last_day)
    tab.confirm("Save")
    computers = server.must("GET", f"/licenses/{trial['trial_license']}/activations")["items"]
    assert [computer["name"] for computer in computers if computer["trial_ends_at"].startswith(last_day)] == ["laptop"]
    tab.refresh_until_visible(tab.text("2 trials started, 0 converted"))
    tab.refresh_until_visible(tab.text(re.compile(r"Trial of a computer extended: until \d+ \w+ \d{4}.*laptop")))

    tab.page.goto(product_page)
    tab.press("Archive Home")
    tab.confirm("Archive")
    tab.row(re.compile("Home.*Archived")).wait_for()

    tab.page.goto(f"{server.url}/customers/{license['customer']['id']}?dialog=license")
    dialog.get_by_label("Plan").first.click()
    tab.page.get_by_role("option").first.wait_for()
    assert tab.page.get_by_role("option", name=re.compile("^(Home|Trial)$")).count() == 0


def test_a_team_admin_activates_and_returns_a_computer_without_a_network(server, tab):
    license = server.sell("Survey", "Fieldwork", seats=1, seat="activation", allow_chosen_fingerprints=True)
    laptop = Laptop(server, license["license_key"])
    server.person("fay@fieldwork.example", "Fay", "member-admin", license["customer"]["id"])
    tab.open_as(f"{server.url}/portal/licenses/{license['id']}", "fay@fieldwork.example")

    tab.button("Activate a computer without a network").click()
    dragged = tab.page.evaluate_handle(DRAG_FILE, laptop.borrow("request"))
    tab.dialog.get_by_label("Request of the computer").dispatch_event("drop", {"dataTransfer": dragged})
    tab.dialog.get_by_text(re.compile("^borrow_")).wait_for()
    laptop.borrow("import", download(tab.button("Activate and download")).path())
    tab.page.get_by_role("cell", name="Has no network").wait_for()

    tab.choose_from_more("Enter a return code")
    tab.dialog.get_by_label("Return code").fill(laptop.borrow("return"))
    # A double tap.
    tab.dialog.locator("form").evaluate("form => { form.requestSubmit(); form.requestSubmit(); }")
    tab.sees("No computers yet")
    tab.wait_until_loaded()
    assert tab.text("The computer was deactivated.").count() == 1


def test_a_license_has_a_term_a_late_period_and_large_entitlements(server, tab):
    license = server.sell("Atlas", "Hopper", plan="Yearly")
    dialog = tab.dialog
    tab.open_with_token(f"{server.url}/customers/{license['customer']['id']}", server.token)

    tab.button("New license").first.click()
    tab.pick("Plan", "Yearly")
    tab.button("Term, late period and updates").click()
    tab.fill("Term", "365")
    dialog.get_by_label("Counted from").select_option("first_use")
    dialog.get_by_label("Late period").fill("14")
    dialog.get_by_label("Updates until").fill("2041-01-31")
    tab.press("Create license")
    assert tab.key()

    tab.page.goto(f"{server.url}/licenses")
    tab.sees("365 days after first use")
    exported = text_of(download(tab.button("CSV")))
    assert re.search(
        r",First use term,Late,Updates until,Redeemable\r\n.*,365d,14d,2041-01-31,\r\n", exported, re.DOTALL
    )

    soon = datetime.now(UTC) + timedelta(seconds=1)
    server.must("POST", f"/licenses/{license['id']}/extend", {"expires_at": soon.isoformat(timespec="milliseconds")})
    tab.page.goto(f"{server.url}/licenses/{license['id']}?dialog=dates")
    dialog.get_by_label("Late period").fill("7")
    tab.confirm("Save")
    tab.refresh_until_visible(tab.text("overdue", exact=True))

    tab.press("Plan and seats")
    dialog.get_by_label("Entitlements").fill("\n".join(f"feature_{number}" for number in range(70)))
    dialog.get_by_role("button", name="Save").click()
    tab.confirm("Save anyway")
    tab.page.get_by_role("term").get_by_text("feature_69").wait_for()
