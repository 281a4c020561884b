"""Lists: sorting, filters and CSV files."""

import re

from playwright.sync_api import expect

from .downloads import download, text_of


def test_lists_are_sorted_filtered_and_exported(server, open_tab):
    tab = open_tab(timezone_id="America/Los_Angeles")
    key = server.sell("Sorter", "Aardvark Ltd", seats=1)["license_key"]
    server.must("POST", "/customers", {"name": "Zebra Ltd"})
    server.acquire(key, "first")
    server.acquire(key, "second", refusal="SEAT_LIMIT_REACHED")
    tab.open_with_token(f"{server.url}/customers", server.token)
    customers = tab.page.get_by_role("table", name="Customers")
    customers.get_by_role("link", name="Aardvark Ltd").wait_for()

    tab.button("Name").click()
    expect(tab.page.get_by_role("columnheader", name="Name")).to_have_attribute("aria-sort", "descending")
    [last] = server.must("GET", "/customers?sort=name&order=desc&limit=1")["items"]
    customers.get_by_role("row").nth(1).get_by_role("link", name=last["name"]).wait_for()
    assert re.fullmatch(r"customers-.*\.csv", download(tab.button("CSV")).suggested_filename)

    tab.page.goto(f"{server.url}/activity")
    tab.main.get_by_text("Refused", exact=True).click()
    activity = tab.page.get_by_role("table", name="Activity")
    activity.get_by_text(re.compile("^Refused")).first.wait_for()
    expect(activity.get_by_text("Seat taken")).to_have_count(0)

    starts = set()
    tab.page.on("request", lambda request: starts.update(re.findall(r"from=([\d-]+T\d+)", request.url)))
    first_day = tab.page.get_by_label("From")
    first_day.press_sequentially("11112091", delay=50)
    expect(first_day).to_have_value("2091-11-11")
    tab.sees("No matching activity", "America/Los_Angeles")
    assert starts == {"2091-11-11T08"}
    tab.inspect("activity-period")
    for key in ["Backspace", "Shift+Tab"] * 3:
        tab.page.keyboard.press(key)
    activity.get_by_text(re.compile("^Refused")).first.wait_for()


def test_the_closed_periods_of_meters_are_exported_as_on_the_command_line(server, tab):
    server.sell("Counter", "Counted Ltd", meters={"pages": {"allowance": 5}})
    tab.open_with_token(f"{server.url}/licenses", server.token)
    saved = text_of(download(tab.button("Meter periods")))
    assert saved.lstrip("\ufeff").split() == server.run("license", "meter-periods", "--csv").lstrip("\ufeff").split()


def test_filters_are_in_the_url_and_survive_going_back(server, tab):
    server.sell("Filter", "Filter One", seats=1)
    second = server.must("POST", "/customers", {"name": "Filter Two", "email": "two@filter.example"})
    server.must("POST", "/licenses", {"plan": "filter:team", "customer": second["id"]})
    page = tab.page
    table, search = page.get_by_role("table", name="Licenses"), page.get_by_label("Customer, e-mail or key")
    rows = table.get_by_role("row")

    def check_the_list_and_open_a_license():
        rows.nth(1).get_by_text("Filter Two").wait_for()
        rows.nth(2).get_by_text("Filter One").wait_for()
        expect(rows).to_have_count(3)
        assert search.input_value() == "filter"
        rows.nth(1).get_by_role("link", name="Filter Team").click()
        page.get_by_role("heading", level=1, name="Filter").wait_for()

    tab.open_with_token(f"{server.url}/licenses", server.token)
    search.fill("filter")
    for label, option in [("Product", "Filter"), ("Plan", "Filter Team")]:
        page.get_by_role("combobox", name=label).click()
        page.get_by_role("option", name=option).click()
    page.wait_for_url(re.compile("plan=pln_"))
    table.get_by_role("button", name="Customer").click()
    page.wait_for_url(re.compile("search=filter.*order=desc"))
    check_the_list_and_open_a_license()

    page.go_back()
    check_the_list_and_open_a_license()

    # The link to the list leads to the same list.
    tab.main.get_by_role("link", name="Licenses").click()
    check_the_list_and_open_a_license()

    page.go_back()
    page.reload()
    check_the_list_and_open_a_license()
