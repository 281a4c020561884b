"""The manual that every node serves."""

import re
from pathlib import Path

from playwright.sync_api import Route, expect

LINK = re.compile(r'(?:href="|src="|:&quot;)([\w/-]+\.(?:html|svg|webp)[^"&]*)')
ANSWERS = {
    "What happens when my application crashes?": "seats.html",
    "SEAT_LIMIT_REACHED": "errors.html#seat_limit_reached",
    "perpetual license": "choose-a-model.html",
    "connect Stripe": "selling.html",
    "which ports must be open": "install.html",
    "How do I back up the server?": "backup.html",
    "I have a new computer": "use-your-license.html",
    "activaton": "activations.html",
    "drain_seconds": "settings.html",
    "lending seats": "borrowing.html",
    "block a computer": "rules.html#deny",
    "deny a host": "rules.html#deny",
    "kick a user": "seats.html#free-a-seat",
    "give money back": "billing.html#refunds",
    "freeze a license": "plans.html#suspend",
}


def test_the_manual_works_without_a_login_below_a_base_path(proxied, tab):
    url, page, requested = proxied.url, tab.page, []
    page.on("request", lambda request: requested.append(request.url))

    page.goto(f"{url}/docs")
    tab.main.get_by_role("link", name="Air gap").click()
    tab.main.get_by_role("link", name="seal the keys").click()
    page.wait_for_url(f"{url}/docs/sealing.html#a-systemd-credential")
    expect(page.locator(":target")).to_have_text("A systemd credential")

    page.keyboard.press("/")
    page.keyboard.type("choose a licensing model\n")
    page.wait_for_url(f"{url}/docs/choose-a-model.html")
    tab.main.get_by_role("img").evaluate("(picture) => picture.decode()")
    assert not [address for address in requested if not address.startswith(f"{url}/")]


def test_every_link_picture_and_old_address_of_the_manual_leads_to_its_target(server, tab):
    released = (Path(__file__).parent / "files/released-docs.txt").read_text().split()
    unvisited, files, missing = {"index.html", *released}, {}, set()
    while unvisited:
        address = unvisited.pop()
        name, _, anchor = address.partition("#")
        if name not in files:
            answer = tab.page.request.get(f"{server.url}/docs/{name}")
            assert answer.status == 200, name
            files[name] = answer.body().decode(errors="replace")
            unvisited.update(LINK.findall(files[name]))
        if anchor and not any(mark in files[name] for mark in (f'id="{anchor}"', f"&quot;#{anchor}&quot;:")):
            missing.add(address)
    assert not missing

    tab.page.goto(f"{server.url}/docs/plans.html#offline-modes")
    tab.page.wait_for_url("**/seats.html#offline-modes")

    assert tab.page.request.get(f"{server.url}/docs/", headers={"accept-encoding": "identity"}).status == 406


def test_the_search_has_the_answer_among_its_first_three_results(server, tab):
    tab.page.goto(f"{server.url}/docs/")
    tab.intercept_once("**/search.json", Route.abort)
    tab.button("Search").click()
    tab.sees("The search could not be loaded")

    search, first_three = tab.page.get_by_role("searchbox"), tab.page.locator("dialog li:nth-child(-n+3) a")
    for question, answer in ANSWERS.items():
        search.clear()
        expect(first_three).to_have_count(0)
        search.fill(question)
        expect(first_three.and_(tab.page.locator(f'[href*="{answer}"]')).first, question).to_be_attached()
    tab.check_accessibility()

    search.fill("<zzzzqq>")
    tab.sees("Nothing was found")


def test_a_chosen_language_and_colour_scheme_are_kept(server, tab):
    page = tab.page
    page.goto(f"{server.url}/docs/license-your-app.html")
    page.get_by_role("tab", name="Python").press("ArrowRight")
    tab.press("Switch between light and dark")

    page.reload()
    page.get_by_role("tabpanel").get_by_role("button", name="Copy").click()
    tab.text("Copied", exact=True).wait_for()
    assert "AcquireAsync" in page.evaluate("navigator.clipboard.readText()")
    expect(page.locator("body")).to_have_css("background-color", "rgb(22, 26, 30)")

    page.get_by_role("banner").get_by_role("link", name="Console").click()
    page.locator("html[data-mantine-color-scheme=dark]").wait_for()


def test_the_manual_is_accessible_in_light_and_dark_and_on_a_phone(server, open_tab):
    phone = open_tab(color_scheme="dark", viewport={"width": 360, "height": 700})
    for tab in (open_tab(), phone):
        for name in ("index", "license-your-app", "choose-a-model"):
            tab.page.goto(f"{server.url}/docs/{name}.html")
            tab.check_accessibility()
            assert not tab.is_too_wide(), name

    phone.button("Menu").click()
    phone.page.get_by_role("navigation", name="Pages").get_by_role("link", name="Tutorial").click()
    phone.heading("Tutorial").wait_for()
