"""Meters in the plan form, on a license's page, and in the portal."""

import re
from datetime import UTC, datetime, timedelta

from playwright.sync_api import expect
from usher_kit.browser import DESKTOP
from usher_kit.browser.pictures import illustrate
from usher_kit.commands import try_command


def spend(server, license, host, meter, total, held=0):
    """Reports a total from a new computer, which then still holds `held`."""
    session = server.acquire(license["license_key"], host)["session_id"]
    hold = server.must("POST", "/meters/open", {"session_id": session, "meter": meter})["hold_id"]
    for sequence, spent in enumerate((0, total), 1):
        report = {"hold_id": hold, "sequence": sequence, "total": spent, "ceiling": total + held}
        server.must("POST", "/meters/report", report)


def test_staff_manage_a_meter_and_the_customer_sees_it(server, tab, open_tab):
    license = server.sell("Scan", "Own Ltd", seats=2)
    server.must("POST", "/plans", {"product": "scan", "code": "free", "name": "Free"})
    tab.open_with_token(f"{server.url}/products/{license['product']['id']}", server.token)
    tab.press("Edit Team")
    tab.press("Add a meter")
    tab.press("Review changes")
    tab.sees("Use 1 to 32 letters", "With 0, only top-ups count")
    tab.fill("Meter name", "pages")
    tab.fill("Allowance", "9" * 17)
    tab.pick("Limit", "For each seat")
    tab.press("Review changes")
    tab.sees("give 0 to")
    tab.press("Back")
    expect(tab.page.get_by_label("Allowance")).to_have_accessible_description(re.compile("Give 0 to"))
    tab.check_accessibility()
    tab.fill("Allowance", "5000")
    tab.press("Review changes")
    tab.press("Save these changes")
    tab.sees("pages is missing in free")
    tab.confirm("Done")
    tab.sees("5,000 pages a month for each seat")

    spend(server, license, "lost-laptop", "pages", 8200, held=300)
    tab.page.goto(f"{server.url}/licenses/{license['id']}")
    tab.sees("8,200 used", "300 held", "1,500 left", "Usage alert: pages: 80 % used")
    expect(tab.text(re.compile("^(Overage|Charged|Not counted)$"))).to_have_count(0)
    tab.press("Add a top-up")
    tab.fill("Amount", "2000")
    tab.check_accessibility()
    tab.button("Add top-up").dblclick()
    tab.sees("3,500 left", "Top-up added")

    server.person("boss@own.example", "Boss", "member-admin", license["customer"]["id"])
    boss = open_tab()
    boss.open_as(f"{server.url}/portal/licenses/{license['id']}", "boss@own.example")
    boss.sees("3,500 left", "10,000 a month", "manual-")
    expect(boss.page.get_by_role("table", name="Holds of pages")).to_contain_text("lost-laptop")
    expect(boss.button(re.compile("Release|Remove manual|top-up|Change pages"))).to_have_count(0)
    boss.check_accessibility()

    tab.press("Release lost-laptop")
    tab.confirm("Release hold")
    tab.sees("3,800 left")
    tab.button("Remove manual-").click()
    tab.confirm("Remove top-up")
    tab.sees("1,800 left")
    tab.press("Change pages")
    tab.page.get_by_role("menuitem", name="Lower the count").click()
    tab.fill("Lower by", "200")
    tab.fill("Reason", "A job ran twice")
    tab.confirm("Lower the count")
    tab.press("Change pages")
    tab.page.get_by_role("menuitem", name="Own allowance").click()
    tab.fill("Amount a month", "20000")
    tab.check_accessibility()
    tab.confirm("Save")
    tab.sees("12,000 left", "set on this license", "Hold released", "Count of a meter lowered", "Allowance set")


def test_people_see_that_an_allowance_waits_or_cannot_be_spent(server, tab):
    license = server.sell("Scan", "Own Ltd", meters={"pages": {"allowance": 100, "period": "year"}})["id"]

    def waiting(route):
        """An allowance waits only after a year with use."""
        answer = route.fetch().json()
        answer["items"][0] |= {"awaits_renewal": True, "resets_at": None}
        route.fulfill(json=answer)

    tab.page.route("**/api/v1/licenses/*/meters", waiting)
    tab.open_with_token(f"{server.url}/licenses/{license}", server.token)
    tab.sees("With the renewal")

    server.must("POST", f"/licenses/{license}/suspend", {"reason": "unpaid"})
    stopped = "Nothing can be spent, because the license is suspended."
    tab.page.reload()
    tab.sees(stopped)
    variables = {"USHER_URL": server.url, "USHER_TOKEN": server.token}
    assert stopped in try_command(server.nodes[0].usher, "license", "meters", license, variables=variables).stderr
    tab.page.unroute_all(behavior="ignoreErrors")


def test_the_meter_in_the_pictures_of_the_manual_is_current(server, tab):
    customer = server.sell("Scan", "Own Ltd", seats=5, meters={"pages": {"allowance": 10_000}})["customer"]["id"]
    start = (datetime.now(UTC) - timedelta(days=25)).isoformat()
    license = server.must("POST", "/licenses", {"plan": "scan:team", "customer": customer, "starts_at": start})
    server.must(
        "POST", f"/licenses/{license['id']}/top-ups", {"meter": "pages", "amount": 2000, "reference": "order-17"}
    )
    days = [0] * 5 + [(150 + day * 37 % 190 + day * 4) * (day % 7 < 5) + 20 for day in range(26)]
    spend(server, license, "ann-laptop", "pages", sum(days), held=500)

    def spread_over_the_month(route):
        """The server books use on the day of its report."""
        answer = route.fetch().json()
        for day, used in zip(answer["items"][0]["days"], days, strict=True):
            day["used"] = used
        route.fulfill(json=answer)

    server.person("ann@own.example", "Ann", "member-admin", customer)
    tab.page.route("**/api/v1/licenses/*/meters", spread_over_the_month)
    tab.open_as(f"{server.url}/portal/licenses/{license['id']}", "ann@own.example")
    tab.sees("order-17", "Holds")
    tab.page.set_viewport_size({**DESKTOP, "height": 620})
    tab.heading("Usage of pages").evaluate("it => scrollBy(0, it.getBoundingClientRect().top - 70)")
    illustrate(tab, "meters")
    tab.page.unroute_all(behavior="ignoreErrors")
