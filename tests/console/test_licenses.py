"""Products, plans, customers and licenses, as a vendor works with them."""

import re

from playwright.sync_api import expect


def test_a_new_license_is_used_and_its_session_ended(server, tab):
    page, dialog = tab.page, tab.dialog
    name, code = dialog.get_by_label("Name"), dialog.get_by_label("Code")
    tab.open_with_token(f"{server.url}/products", server.token)

    tab.press("New product")
    name.fill("Atlas Größe")
    expect(code).to_have_value("atlas-groesse")
    name.fill("Atlas 3D")
    # Typing replaces the suggested code.
    code.click()
    page.keyboard.type("atlas")
    expect(code).to_have_value("atlas")
    expect(dialog.get_by_label("Key prefix")).to_have_value("ATLAS3D")
    tab.check_accessibility()
    tab.press("Create product")
    tab.heading("Atlas 3D").wait_for()

    tab.button("New plan").first.click()
    tab.wait_for_focus(dialog)
    # Everything else has a default.
    labels = ["Name", "Code", "Seats", "Updates for", "One seat for", "Entitlements"]
    assert dialog.locator("label").all_inner_texts() == labels
    name.fill("Team")
    expect(code).to_have_value("team")
    tab.fill("Seats", "3")
    tab.button("Advanced").click()
    dialog.get_by_label("Entitlements").fill("gpu\nprojects = 20")
    tab.check_accessibility()
    tab.press("Create plan")
    page.get_by_role("table", name="Plans of Atlas 3D").get_by_text("gpu, projects = 20").wait_for()

    tab.press("Edit Team")
    tab.wait_for_focus(dialog)
    tab.fill("Seats", "1")
    tab.press("Review changes")
    dialog.get_by_text("no licenses yet").wait_for()
    assert dialog.get_by_role("row").all_inner_texts() == ["Setting\tNow\tNew", "Seats\t3\t1"]
    tab.check_accessibility()
    tab.confirm("Save these changes")

    tab.link("Customers").click()
    tab.press("New customer")
    name.fill("Hopper & Co")
    dialog.get_by_label("Reference").fill("CRM-7")
    tab.check_accessibility()
    tab.press("Create customer")
    tab.heading("Hopper & Co").wait_for()

    tab.button("New license").first.click()
    tab.pick("Plan", "Team")
    tab.check_accessibility()
    tab.press("Create license")
    key = tab.key()
    assert key.startswith("ATLAS3D-")
    tab.check_accessibility()
    tab.press("Copy key")
    assert page.evaluate("navigator.clipboard.readText()") == key
    # A key is shown once.
    tab.press("I have saved it")
    expect(tab.text(key)).to_have_count(0)

    tab.link("Live seats").click()
    tab.heading("Live seats").wait_for()
    row = tab.row("grace-laptop")
    assert row.count() == 0
    seat = server.acquire(key, "grace-laptop")
    for text in ("Hopper & Co", "Atlas 3D Team", "running"):
        row.get_by_text(text).wait_for()
    tab.check_accessibility()

    server.acquire(key, "grace-desk", refusal="SEAT_LIMIT_REACHED")
    tab.link("Overview", exact=True).click()
    refusal = page.get_by_role("table", name="Latest refusals").get_by_role("row", name="Hopper & Co")
    tab.refresh_until_visible(refusal.get_by_text("Every seat was in use"))

    tab.link("Live seats").click()
    row.get_by_role("button", name="End the session of grace-laptop").click()
    tab.press("End session")
    dialog.get_by_text("Enter a reason").wait_for()
    dialog.get_by_label("Reason").fill("Moved to another machine")
    tab.check_accessibility()
    tab.confirm("End session")
    row.wait_for(state="detached")
    problem = server.retry("PUT", "/licenses/heartbeat", {"session_id": seat["session_id"]}).body
    assert problem["code"] == "SESSION_REVOKED"
    assert "Moved to another machine" in problem["detail"]


def test_a_license_is_suspended_reinstated_extended_edited_rekeyed_and_revoked(server, tab, open_tab):
    license = server.sell("Ledger Pro", "Lovelace Ltd", seats=1)
    page, dialog = tab.page, tab.dialog
    status = tab.text("Status", exact=True).locator("xpath=following-sibling::dd")
    activity = page.get_by_role("list")

    def load_slowly(route):
        page.wait_for_timeout(400)
        route.fallback()

    # A link that is followed right after typing wins over the search, even if its page loads slowly.
    tab.open_with_token(f"{server.url}/licenses", server.token)
    page.route(re.compile("assets/LicenseDetail-"), load_slowly)
    link = tab.link("Ledger Pro Team").element_handle()
    page.get_by_label("Customer, e-mail or key").fill("lovelace")
    link.press("Enter")

    tab.press("Suspend")
    dialog.get_by_label("Reason").fill("Invoice 7 is overdue")
    tab.confirm("Suspend")
    status.get_by_text("suspended").wait_for()
    tab.main.get_by_text("Invoice 7 is overdue").first.wait_for()
    tab.check_accessibility()
    tab.press("Reinstate")
    tab.confirm("Reinstate")
    status.get_by_text("active").wait_for()

    tab.choose_from_more("Set an end")
    dialog.get_by_label("Last day").fill("2031-04-30")
    dialog.get_by_text("ends earlier than it would have").wait_for()
    tab.check_accessibility()
    tab.confirm("Save")
    tab.main.get_by_text("30 Apr 2031").first.wait_for()

    # The last day is the same in every time zone.
    berlin = open_tab(timezone_id="Europe/Berlin")
    berlin.open_with_token(f"{server.url}/licenses/{license['id']}", server.token)
    berlin.main.get_by_text("30 Apr 2031").first.wait_for()
    berlin.press("Extend")
    berlin.page.get_by_label("Until a date").check()
    expect(berlin.page.get_by_label("Last day")).to_have_value("2031-04-30")

    tab.press("Plan and seats")
    tab.wait_for_focus(dialog)
    seats = dialog.get_by_label("Seats")
    # The arrow starts from the plan's number.
    seats.press("ArrowUp")
    expect(seats).to_have_value("2")
    seats.fill("9")
    tab.check_accessibility()
    tab.confirm("Save")
    tab.sees("0 of 9")
    tab.refresh_until_visible(activity.get_by_text("the plan's number"))

    tab.link("All activity").click()
    tab.row("License changed").get_by_role("button", name="Undo").click()
    tab.confirm("Undo")
    page.go_back()
    tab.text("0 of 1 seat", exact=True).wait_for()

    tab.choose_from_more("New key")
    tab.press("Create new key")
    assert tab.key().startswith("LEDGERPRO-")
    tab.press("I have saved it")

    tab.choose_from_more("Revoke")
    dialog.get_by_label("Reason").fill("Refunded")
    tab.confirm("Revoke license")
    status.get_by_text("revoked").wait_for()
    tab.refresh_until_visible(activity.get_by_text("License revoked"))
    activity.get_by_text("License key replaced").wait_for()


def test_a_form_continues_after_another_person_changed_the_same_plan(server, tab):
    license = server.sell("Twotabs", "Twotabs & Co", seats=5)
    path = f"/plans/{license['plan']['id']}"
    tab.open_with_token(f"{server.url}/products/{license['product']['id']}", server.token)

    tab.press("Edit Team")
    tab.dialog.get_by_label("Name").fill("Crew")
    server.must("PATCH", path, {"seats": 8})
    tab.press("Review changes")
    tab.press("Save these changes")
    tab.dialog.get_by_text("while you were editing").wait_for()
    tab.check_accessibility()

    tab.press("Load the new version")
    expect(tab.dialog.get_by_role("row")).to_have_text(["Setting Now New", "Name Team Crew"], use_inner_text=True)
    tab.confirm("Save these changes")
    plan = server.must("GET", path)
    assert (plan["name"], plan["seats"]) == ("Crew", 8)

    tab.page.goto(f"{server.url}/activity?about={plan['id']}")
    tab.row("Crew").filter(has_text="Seats").get_by_role("button", name="Undo").click()
    tab.sees("1 license will have 5 seats")
    tab.confirm("Undo")
    assert server.must("GET", path)["seats"] == 5


def test_a_license_is_renewed_in_the_time_zone_of_the_vendor_and_moved(server, tab):
    path = f"/licenses/{server.sell('Studio', 'Pacific Ltd', seats=1)['id']}"
    tab.open_with_token(f"{server.url}/settings", server.token)
    tab.page.get_by_role("combobox", name="Where the days").fill("los angeles")
    tab.page.get_by_role("option", name="America/Los Angeles").click()
    tab.press("Set time zone")
    tab.sees("time zone was saved")

    tab.page.goto(f"{server.url}{path}?dialog=extend")
    tab.dialog.get_by_label("Last day").fill("2091-02-28")
    tab.confirm("Save")
    assert server.must("GET", path)["expires_at"] == "2091-03-01T07:59:59.999Z"

    tab.press("Extend")
    tab.dialog.get_by_label("By a month").check()
    tab.dialog.get_by_text("31 Mar 2091").wait_for()
    tab.confirm("Save")
    assert server.must("GET", path)["expires_at"] == "2091-04-01T06:59:59.999Z"

    tab.choose_from_more("Move to another customer")
    tab.pick("Customer", "Unrelated Inc")
    tab.confirm("Move license")
    tab.link("Unrelated Inc").wait_for()
    tab.refresh_until_visible(tab.text("License moved to another customer"))
