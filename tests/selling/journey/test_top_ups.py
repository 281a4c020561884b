"""A vendor puts a top-up on sale, and a subscriber buys two, adds a seat and cancels."""

from playwright.sync_api import expect
from usher_kit.browser import PHONE, Tab

from .shop import Shop, create_account, pay


def test_subscriber_buys_top_ups(shop: Shop, tab: Tab) -> None:
    usher = shop.usher
    usher.must("PATCH", "/plans/studio:pro", {"meters": {"pages": {"allowance": 500, "per_seat": True, "overage": 50}}})
    shop.open()
    usher.person("olga@lumen.example", "owner")
    tab.page.goto(f"{shop.url}/products/{usher.must('GET', '/products/studio')['id']}")
    tab.sign_in("olga@lumen.example")
    tab.press("Offer of Pro: Subscription")
    tab.press("Add a top-up")
    tab.fill("Top-up 1: amount", "2000")
    tab.fill("Top-up 1: price", "10")
    tab.inspect("top-up-offer")
    tab.confirm("Save offer")
    assert usher.must("GET", "/billing/prices")["items"][0]["product_name"] == "Studio Pro: top-up of 2,000 pages"
    tab.page.context.clear_cookies()

    tab.page.goto(f"{shop.url}/buy?product=studio")
    overage = "Extra use of up to 50 pages is allowed and can be invoiced"
    tab.sees("500 pages a month", overage)
    tab.press("Choose Pro")
    tab.sees("Your order", overage)
    shop.ask_for_link(tab)
    create_account(tab)
    tab.press("Continue to payment")
    pay(tab)
    seat = usher.anonymous().must("POST", "/licenses/acquire", {"license_key": tab.key(), "hardware_id": "one-desk"})
    spend = {"token": seat["signed_token"], "meter": "pages"}
    more = usher.call("POST", "/meters/spend", spend | {"amount": 600}).body["renewal_url"]
    tab.page.set_viewport_size(PHONE)
    tab.page.goto(more)
    expect(tab.text("You have 500 pages left")).to_be_in_viewport()
    expect(tab.button("Buy more pages").first).to_be_in_viewport(ratio=1)
    tab.inspect("phone-buy-more")
    tab.button("Buy more pages").first.click()
    tab.fill("How many top-ups", "2")
    tab.sees("4,000 pages", "$20")
    tab.inspect("top-up-order")
    tab.press("Continue to payment")
    pay(tab, "Pay")
    tab.sees("Your top-up for Studio is ready to use")
    tab.page.goto(f"{shop.url}/portal/billing")
    tab.sees("Studio Pro: top-up of 4,000 pages")
    assert usher.must("GET", f"/licenses/{shop.license()['id']}/meters")["items"][0]["left"] == 4500

    tab.page.goto(f"{shop.url}/portal/licenses/{shop.license()['id']}")
    tab.sees("4,500 left", "Resets", "Purchase", "Refused use of pages is not listed here")
    tab.press("Change seats or plan")
    tab.fill("Seats", "2")
    tab.sees("Allowance of pages: 1,000 a month (now 500 a month)", "charged from the start of that period")
    tab.inspect("top-up-change")
    tab.confirm("Cancel")
    tab.press("Cancel subscription")
    tab.sees("stops working when the license ends")
    tab.confirm("Cancel subscription")
    tab.sees("License ends")

    usher.must("POST", "/meters/spend", spend | {"amount": 4550})
    usher.person("bob@engines.example", "member", shop.license()["customer"]["id"])
    tab.page.context.clear_cookies()
    tab.open_as(f"{shop.url}/portal/licenses/{shop.license()['id']}", "bob@engines.example")
    tab.sees("You have no pages left", "To get more, ask Ada Lovelace")
    expect(tab.button("Buy more pages").or_(tab.page.locator("a[href$='/messages']"))).to_have_count(0)
    tab.inspect("phone-member-used-up")
    usher.must("POST", f"/licenses/{shop.license()['id']}/revoke", {"reason": "Fraud"})
    tab.page.reload()
    tab.sees("Nothing can be spent, because the license is revoked")
