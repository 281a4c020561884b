"""The page of a customer."""

import re
from datetime import UTC, datetime

from .downloads import download, text_of


def download_usage(tab):
    """The usage of the current month."""
    tab.press("Usage for invoice")
    return download(tab.page.get_by_role("menuitem").first)


def test_the_page_of_a_customer_has_its_people_seats_refusals_and_usage(server, tab):
    license = server.sell("Harbour", "Harbour Ltd", seats=1)
    customer = license["customer"]["id"]
    server.person("pia@harbour.example", "Pia", "member-admin", customer)
    server.acquire(license["license_key"], "pier-1")
    server.acquire(license["license_key"], "pier-2", refusal="SEAT_LIMIT_REACHED")

    tab.open_with_token(f"{server.url}/customers/{customer}", server.token)
    for table, text in [
        ("Licenses", "Harbour Team"),
        ("Live seats", "pier-1"),
        ("Team", "pia@harbour.example"),
        ("Refusals", "Every seat was in use"),
    ]:
        tab.page.get_by_role("table", name=f"{table} of Harbour Ltd").get_by_text(text).wait_for()
    tab.page.get_by_role("list").get_by_text("Seat taken").wait_for()
    tab.check_accessibility()

    file = download_usage(tab)
    month = f"{datetime.now(UTC):%Y-%m}"
    assert file.suggested_filename == f"usage-harbour-ltd-{month}.csv"
    lines = text_of(file).split("\r\n")
    assert lines[1] == f"Harbour Ltd,,{month},Harbour Team,{license['key_hint']},1,1,1,1,seats,,"
    assert "Total" in lines[2]

    tab.link("1 refusal").click()
    tab.page.wait_for_url(re.compile("customer="))
    tab.page.get_by_role("table", name="Refusals").get_by_text("Every seat was in use").wait_for()


def test_the_usage_export_counts_no_seats_for_licenses_that_were_not_valid(server, tab):
    revoked = server.sell("Ledger", "Ledger Ltd", seats=50)
    customer = revoked["customer"]["id"]

    def sell(**terms):
        return server.must("POST", "/licenses", {"plan": "ledger:team", "customer": customer, **terms})

    ended = sell(starts_at="2020-01-01", expires_at="2020-12-31")
    future = sell(starts_at="2090-01-01")
    current = sell(seats=7)
    server.must("POST", f"/licenses/{revoked['id']}/revoke", {"reason": "Refunded"})

    tab.open_with_token(f"{server.url}/customers/{customer}", server.token)
    usage = text_of(download_usage(tab))
    # The revoked license was valid for a part of this month.
    for license, seats in [(ended, 0), (future, 0), (current, 7), (revoked, 50)]:
        assert f"{license['key_hint']},{seats}," in usage
    assert "Total,,57," in usage


def test_customers_with_one_name_or_address_are_found_and_told_apart(server, tab):
    first = server.sell("Twin", "John Smith")["customer"]["id"]
    server.must("PATCH", f"/customers/{first}", {"email": "john@twin.example"})
    tab.open_with_token(f"{server.url}/customers", server.token)
    tab.press("New customer")
    tab.dialog.get_by_label("Name").fill("John Smith")
    tab.dialog.get_by_label("E-mail").fill("John@twin.example")
    tab.sees("A customer already has this address")
    tab.press("Create customer")
    tab.heading("John Smith").wait_for()
    second = tab.page.url.rpartition("/")[2]

    tab.navigation.get_by_role("link", name="Licenses").click()
    tab.page.get_by_role("heading", name="Licenses", level=1).wait_for()
    tab.press("New license")
    tab.pick("Customer", re.compile(f"John Smith .*…{second[-5:]}"))
    tab.pick("Plan", re.compile("Team"))
    tab.press("Create license")
    tab.key()
    tab.page.goto(f"{server.url}/licenses?search=john@twin.example")
    for customer in (first, second):
        tab.row(re.compile(f"John Smith john@twin.example, …{customer[-5:]}", re.IGNORECASE)).wait_for()
