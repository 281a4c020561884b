"""Dialogs show the server's preview, and save exactly that."""

import re
from datetime import UTC, datetime

from playwright.sync_api import expect

from .test_meters import spend


def shows(tab, *rows):
    for row in rows:
        tab.dialog.get_by_role("row", name=re.compile(f"^{row}$")).wait_for()


def test_a_change_is_previewed_and_applied_once_to_the_previewed_version(server, tab):
    terms = {"seats": 10, "entitlements": {"gpu": True}, "meters": {"pages": {"allowance": 500}}}
    license = server.sell("Scan", "Own Ltd", plan="Pro", **terms)
    basic = {"product": "scan", "code": "basic", "name": "Basic", "seats": 2, "meters": {"pages": {"allowance": 100}}}
    server.must("POST", "/plans", basic)
    path = f"/licenses/{license['id']}"
    server.must("POST", f"{path}/extend", {"expires_at": "2090-06-30"})
    spend(server, license, "desk", "pages", 300)
    tab.open_with_token(f"{server.url}{path}", server.token)

    tab.press("Plan and seats")
    tab.pick("Plan", "Basic")
    shows(tab, "Seats 10 2", "Entitlement gpu yes none", "pages: allowance 500 100", "pages: left 200 0")
    tab.sees(re.compile(r"no pages left until \d+ \w+ \d{4}"))
    tab.inspect("preview-plan")

    # A change of a meter leaves the license's version as it is.
    server.must("POST", f"{path}/allowance", {"meter": "pages", "allowance": 5_000})
    tab.press("Save")
    tab.sees("has changed in the meantime")
    shows(tab, "pages: allowance 5,000 100")

    # A colleague's change stops the saving, and is kept afterwards.
    server.must("PATCH", path, {"seats": 7})
    tab.press("Save")
    tab.sees("has changed in the meantime")
    expect(tab.dialog.get_by_role("row", name="Seats")).to_have_count(0)
    assert server.must("GET", path)["plan"]["code"] == "pro"
    tab.confirm("Save")
    tab.sees("The license has Basic with 7 seats.")

    tab.press("Extend")
    tab.dialog.get_by_label("Begin a new period").check()
    shows(tab, "Ends 30 Jun 2090 30 Jun 2091", "pages: used 300 0", "pages: left 0 100")

    # The server applies the change, but its answers are lost.
    is_lost = True

    def lose(route):
        answer = route.fetch()
        route.abort() if is_lost else route.fulfill(response=answer)

    tab.page.route("**/extend", lose)
    tab.press("Save")
    tab.sees("may have been saved")
    tab.refresh_until_visible(tab.main.get_by_text("30 Jun 2091").first)
    shows(tab, "Ends 30 Jun 2090 30 Jun 2091")
    is_lost = False
    tab.confirm("Save")
    tab.sees("The license is active, and ends on 30 Jun 2091.")
    assert server.must("GET", path)["expires_at"].startswith("2091")

    server.must("POST", f"{path}/suspend", {"reason": "Not paid"})
    server.must("POST", f"{path}/extend", {"expires_at": datetime.now(UTC).isoformat(timespec="milliseconds")})
    tab.refresh_until_visible(tab.button("Reinstate"))
    tab.press("Reinstate")
    shows(tab, "Status suspended expired")
    tab.confirm("Reinstate")
    tab.sees("The license does not work, because it expired")


def test_bulk_extend_shortens_no_license_and_undo_restores_a_term(server, tab):
    endless = server.sell("Herd", "Herd & Co")
    order = {"plan": "herd:team", "customer": endless["customer"]["id"]}
    early, late, raced, unused = (
        server.must("POST", "/licenses", order | more)
        for more in (
            {"expires_at": "2089-02-01"},
            {"expires_at": "2095-12-31"},
            {"expires_at": "2089-03-01"},
            {"term_seconds": 365 * 86_400, "term_from": "first_use"},
        )
    )

    def row(license):
        return tab.dialog.get_by_role("listitem").filter(has_text=license["key_hint"])

    def end_of(license):
        return server.must("GET", f"/licenses/{license['id']}").get("expires_at")

    # The dialog names the selected rows, also those that the search hides.
    tab.open_with_token(f"{server.url}/licenses?search=herd", server.token)
    tab.page.get_by_label("Select all").check()
    tab.page.get_by_label("Customer, e-mail or key").fill("unrelated")
    tab.link("Other Basic").wait_for()
    tab.press("Extend")
    tab.dialog.get_by_label("On the same date").check()
    tab.dialog.get_by_label("Last day").fill("2088-03-31")
    expect(tab.dialog.get_by_text("Left out.")).to_have_count(5)
    expect(tab.dialog.get_by_role("button", name="Extend")).to_be_disabled()
    tab.dialog.get_by_label("Last day").fill("2090-03-31")
    expect(row(early)).to_contain_text("Ends: 1 Feb 2089 → 31 Mar 2090")
    expect(row(raced)).to_contain_text("Ends: 1 Mar 2089 → 31 Mar 2090")
    tab.inspect("preview-bulk")

    server.must("POST", f"/licenses/{raced['id']}/extend", {"expires_at": "2089-04-01"})
    tab.press("Extend 2 licenses")
    expect(row(early)).to_contain_text("The license is active, and ends on 31 Mar 2090.")
    expect(row(raced)).to_contain_text(re.compile("changed in the meantime.*1 Apr 2089 → 31 Mar 2090"))
    tab.inspect("preview-bulk-result")
    tab.press("Try the others again")
    tab.sees("2 of 5 went through")
    tab.confirm("Done")
    tab.sees("3 selected")
    ends = [(end_of(license) or "")[:10] for license in (early, raced, late, endless, unused)]
    assert ends == ["2090-03-31", "2090-03-31", "2095-12-31", "", ""]

    server.must("POST", f"/licenses/{late['id']}/suspend", {"reason": "Not paid"})
    tab.page.goto(f"{server.url}/licenses?search=herd&status=suspended")
    tab.page.get_by_label("Select all").check()
    tab.press("Reinstate")
    expect(row(late)).to_contain_text("Status: suspended → active")
    tab.dialog.get_by_role("button", name="Reinstate").click()
    expect(row(late)).to_contain_text("The license is active")

    tab.page.goto(f"{server.url}/licenses/{unused['id']}?dialog=extend")
    tab.dialog.get_by_label("Last day").fill("2089-02-05")
    shows(tab, "Ends 365 days after first use 5 Feb 2089")
    tab.confirm("Save")
    tab.choose_from_more("Undo the last change")
    shows(tab, "Ends 5 Feb 2089 365 days after first use")
    tab.confirm("Undo")
    server.acquire(unused["license_key"], "first-use")
    assert end_of(unused)

    # Of the license's two changes, only the last can be undone.
    tab.page.goto(f"{server.url}/activity?about={raced['id']}")
    undo = tab.button("Undo")
    tab.row("31 Mar 2090").filter(has=undo).wait_for()
    tab.wait_until_loaded()
    assert undo.count() == 1
