"""Changes to many objects at once."""

import re
from datetime import UTC, datetime, timedelta

from playwright.sync_api import expect

from .downloads import download, text_of


def in_days(days):
    return (datetime.now(UTC) + timedelta(days=days)).isoformat(timespec="milliseconds")


def test_licenses_that_end_soon_are_extended_together_in_six_clicks(server, tab):
    first = server.sell("Herd", "Herd & Co", seats=2)
    order = {"plan": "herd:team", "customer": first["customer"]["id"]}
    soon = [first, server.must("POST", "/licenses", order), server.must("POST", "/licenses", order)]
    ends = {license["id"]: in_days(days) for days, license in enumerate(soon, start=5)}
    for license_id, end in ends.items():
        server.must("POST", f"/licenses/{license_id}/extend", {"expires_at": end})
    late = server.must("POST", "/licenses", {**order, "expires_at": in_days(45)})
    server.acquire(first["license_key"], "herd-desk")

    page, dialog = tab.page, tab.dialog
    table = page.get_by_role("table", name="Licenses", exact=True)
    select_all, selected = page.get_by_label("Select all"), page.get_by_role("region", name="Selected rows")

    def click(control):
        control.click()
        tab.clicks += 1

    # The numbers on the overview lead to their lists.
    tab.open_with_token(server.url, server.token)
    tab.row(re.compile("^Herd")).get_by_role("link", name="4", exact=True).click()
    tab.text("4 licenses", exact=True).wait_for()
    page.go_back()
    click(page.get_by_role("listitem").filter(has_text="within 30 days").get_by_role("link"))
    table.get_by_text("Herd & Co").first.wait_for()
    assert table.get_by_text(late["key_hint"]).count() == 0
    assert "ends=30" in page.url

    page.get_by_label("Customer, e-mail or key").fill("herd & co")
    page.wait_for_url(re.compile("search="))
    expect(table.get_by_role("row")).to_have_count(4)
    click(select_all)
    tab.sees("3 selected")
    tab.check_accessibility()

    click(selected.get_by_role("button", name="Extend"))
    tab.check_accessibility()
    tab.press("Extend 3 licenses")
    click(dialog.get_by_role("button", name="Done"))
    dialog.wait_for(state="detached")
    assert tab.clicks <= 6
    for license_id, end in ends.items():
        extended = server.must("GET", f"/licenses/{license_id}")["expires_at"]
        assert int(extended[:4]) == int(end[:4]) + 1

    page.goto(f"{server.url}/licenses?search=herd")
    select_all.check()
    exported = text_of(download(selected.get_by_role("button", name="CSV")))
    assert len(exported.strip().split("\r\n")) == 5

    tab.press("End sessions")
    dialog.get_by_label("Reason").fill("Maintenance")
    dialog.get_by_role("button", name="End sessions").click()
    expect(dialog.get_by_role("listitem").filter(has_text=first["key_hint"])).to_contain_text("1 session ended")
    tab.confirm("Done")
    assert server.must("GET", f"/licenses/{first['id']}")["seats"]["in_use"] == 0

    select_all.check()
    tab.press("Suspend")
    dialog.get_by_role("button", name="Suspend").click()
    dialog.get_by_text("Enter a reason").wait_for()
    dialog.get_by_label("Reason").fill("Not paid")
    tab.check_accessibility()
    dialog.get_by_role("button", name="Suspend").click()
    tab.confirm("Done")
    table.get_by_text("suspended").nth(3).wait_for()


def test_pasted_addresses_get_named_seats_in_three_clicks(server, tab):
    license = server.sell("Choir", "Choir & Co", seats=5, holder="named_user")
    server.person("boss@choir.example", "Boss", "member-admin", license["customer"]["id"])
    tab.open_as(f"{server.url}/portal/licenses/{license['id']}", "boss@choir.example")

    tab.press("Assign a seat")
    # A column of a spreadsheet.
    column = "\r\n".join(f"{name}@choir.example" for name in ("alto", "bass", "cello", "drum", "echo", "flute"))
    tab.page.evaluate("(text) => navigator.clipboard.writeText(text)", column)
    tab.dialog.get_by_label("E-mail").press("ControlOrMeta+v")
    tab.press("Assign 6 seats")
    tab.dialog.get_by_text("5 of 6 went through").wait_for()
    tab.dialog.get_by_role("listitem").get_by_text("flute@choir.example").wait_for()
    tab.check_accessibility()

    tab.confirm("Cancel")
    tab.heading("Named seats · 5 of 5 assigned").wait_for()


def test_several_people_are_invited_together(server, tab):
    customer = server.must("POST", "/customers", {"name": "Crowd & Co"})["id"]
    emails = tab.dialog.get_by_label("E-mail")
    tab.open_with_token(f"{server.url}/customers/{customer}", server.token)

    tab.press("Invite people")
    known = {"email": "known@crowd.example", "name": "Known", "role": "member", "customer": customer}
    server.must("POST", "/people", known)
    emails.fill("kim.lee@crowd.example, known@crowd.example")
    tab.press("Create 2 invitation links")
    tab.dialog.get_by_text("1 of 2 were invited").wait_for()

    emails.fill("Kim Lee <kim.lee@crowd.example>; lou@crowd.example")
    tab.check_accessibility()
    tab.press("Create 2 invitation links")
    links = tab.page.get_by_test_id("secret").text_content()
    assert re.fullmatch(r"kim\.lee@crowd\.example https?:\S+\nlou@crowd\.example https?:\S+", links)
    tab.check_accessibility()

    # Escape does not lose links that were not copied.
    tab.page.keyboard.press("Escape")
    tab.sees("not copied the links")
    tab.press("Copy links")
    tab.page.keyboard.press("Escape")
    tab.dialog.wait_for(state="detached")
    tab.page.get_by_role("table", name="Team of Crowd & Co").get_by_role("row", name="Kim Lee").wait_for()
