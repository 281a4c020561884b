"""Borrowed seats, with the Python SDK as the computer."""

import re
import socket
from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

from .downloads import download
from .laptop import Laptop


def test_a_team_admin_borrows_and_returns_a_seat_and_only_the_vendor_writes_one_off(server, open_tab):
    tab = open_tab(timezone_id="America/Los_Angeles")
    license = server.sell("Survey", "Fieldwork Ltd", seats=1, entitlements={"usher.borrow_days": 7})
    laptop = Laptop(server, license["license_key"])
    server.person("fay@fieldwork.example", "Fay", "member-admin", license["customer"]["id"])
    rule = {"effect": "borrow", "days": 3, "match": {"hosts": [socket.gethostname()]}}
    server.must("PUT", f"/licenses/{license['id']}/rules", {"rules": [rule]})
    tab.open_as(f"{server.url}/portal/licenses/{license['id']}", "fay@fieldwork.example")

    tab.press("Borrow a seat")
    tab.sees("At most 7 days")
    request = laptop.borrow("request")
    tab.dialog.get_by_label("Request of the computer").fill(request[:-9])
    tab.press("Borrow and download")
    tab.dialog.get_by_text("incomplete or was changed").wait_for()
    tab.check_accessibility()

    tab.dialog.get_by_label("Request of the computer").fill(request)
    tab.sees(re.compile("At most 3 days.*Time zone: America/Los_Angeles"))
    tab.fill("Last day", f"{datetime.now(ZoneInfo('America/Los_Angeles')) + timedelta(days=1):%F}")
    file = download(tab.button("Borrow and download"))
    assert "has a seat of survey until" in laptop.borrow("import", file.path())
    tab.page.get_by_role("cell", name="Fay").wait_for()
    tab.page.get_by_role("cell", name="23:59:59").wait_for()
    tab.text("borrowed", exact=True).wait_for()
    assert tab.button(re.compile("^(Write off|Free the seat)")).count() == 0

    tab.press("Return a seat")
    code = laptop.borrow("return")
    tab.fill("Return code", code)
    tab.confirm("Return seat")
    tab.sees("No borrowed seats")
    server.must("PUT", f"/licenses/{license['id']}/rules", {"rules": []})

    # The longest loan, by a clock that is a minute ahead of the cluster's.
    end = datetime.now(UTC) + timedelta(days=7, minutes=1)
    loan = {"request": laptop.borrow("request"), "until": end.isoformat(timespec="milliseconds")}
    server.must("POST", f"/licenses/{license['id']}/borrow", loan)

    tab.refresh_until_visible(tab.button("Return a seat"))
    tab.press("Return a seat")
    tab.fill("Return code", code)
    tab.press("Return seat")
    tab.dialog.get_by_text("was already returned").wait_for()
    assert "was already returned" in server.run("license", "return", code)

    vendor = open_tab()
    vendor.open_with_token(f"{server.url}/licenses/{license['id']}", server.token)
    vendor.choose_from_more("Revoke")
    vendor.sees("1 borrowed seat will keep the old terms until")
    vendor.confirm("Cancel")
    vendor.button(re.compile("^Write off the seat")).click()
    vendor.dialog.get_by_label("Reason").fill("left on a train")
    vendor.check_accessibility()
    vendor.confirm("Write off")
    vendor.text("0 of 1 seat", exact=True).wait_for()


def test_a_team_admin_lets_users_borrow_and_sees_who_has(server, open_tab):
    tab = open_tab()
    license = server.sell("Atlas", "Mapmakers Ltd", seats=2, entitlements={"usher.borrow_days": 7})
    server.person("mo@mapmakers.example", "Mo", "member-admin", license["customer"]["id"])
    tab.open_as(f"{server.url}/portal/licenses/{license['id']}", "mo@mapmakers.example")

    tab.choose_from_more("Idle time and borrowing")
    tab.fill("Seats that users may borrow themselves", "1")
    tab.fill("Idle apps keep their seat for at least", "120")
    tab.check_accessibility()
    tab.confirm("Save")
    tab.sees("Users may borrow 1 of the seats themselves", "The idle time has no effect")
    rules = server.must("GET", f"/licenses/{license['id']}/rules")
    assert (rules["self_borrow"], rules["idle_seconds"]) == (1, 7_200)

    taken = Laptop(server, license["license_key"]).borrow("take", "--days", 2, "--url", server.url)
    assert "has a seat of atlas until" in taken
    tab.page.reload()
    tab.page.get_by_role("cell", name="Its user").wait_for()
    tab.sees("Users may borrow 1 of the seats themselves")
