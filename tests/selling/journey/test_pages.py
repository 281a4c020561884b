"""The other ways to buy, and the vendor's pages."""

from playwright.sync_api import expect
from usher_kit import until
from usher_kit.browser import PHONE, Tab
from usher_kit.browser.pictures import illustrate
from usher_kit.browser.provider import continue_as, identity_provider

from ..stand_in import DAY
from .shop import BUYER, Shop, create_account, pay


def test_a_free_license_keeps_its_key_through_upgrades_and_downgrades(shop: Shop, tab: Tab) -> None:
    shop.open()
    tab.page.goto(f"{shop.url}/buy?seats=12")
    tab.page.get_by_text("Yearly").click()
    tab.sees("Save 16%", "$3,480 per year for 12 seats")
    tab.inspect("buy")
    illustrate(tab, "console/buy")
    tab.press("Choose Free")
    shop.ask_for_link(tab)
    link = tab.page.url
    create_account(tab)
    tab.press("Get your key")
    key = tab.key()
    assert (shop.mailed(key), shop.stripe.store.all("customer")) == ([key], [])

    tab.open_billing()
    tab.press("Upgrade")
    # The audit log is written about once a second.
    assert len(until(lambda: shop.usher.must("GET", "/audit?command=show_license_key")["items"])) == 1
    tab.press("Choose Pro")
    tab.sees("Keep my key")
    tab.fill("Seats", "2")
    tab.sees("$58 per month")
    tab.inspect("order")
    tab.press("Continue to payment")
    pay(tab)
    assert (tab.key(), shop.license()["plan"]["code"]) == (key, "pro")

    downgrade(shop, tab, key)
    upgrade_with_a_declined_card(shop, tab)
    tab.press("Show key")
    assert tab.key() == key
    tab.page.goto(link)
    tab.sees("This link has expired or was already used")
    tab.follow("Back to the plans")
    tab.press("Choose Pro")
    tab.sees("You already subscribe to Studio")


def downgrade(shop: Shop, tab: Tab, key: str) -> None:
    for host in ("ada-laptop", "charles-desk"):
        shop.usher.must(
            "POST", "/licenses/acquire", {"license_key": key, "hardware_id": host, "client": {"hostname": host}}
        )
    tab.open_billing()
    tab.press("Change seats or plan")
    tab.fill("Seats", "1")
    tab.sees("ada-laptop, charles-desk", "Credit for your next invoices")
    tab.inspect("change-seats")
    illustrate(tab, "console/change-seats")
    tab.confirm("Confirm change")
    assert shop.license()["seats"].items() >= {"limit": 1, "in_use": 2}.items()


def upgrade_with_a_declined_card(shop: Shop, tab: Tab) -> None:
    shop.stripe.set_card(shop.subscription()["id"], works=False)
    tab.press("Change seats or plan")
    tab.dialog.get_by_label("Plan").select_option(shop.enterprise_price)
    tab.sees("Enter 10 to 1,000 seats")
    tab.fill("Seats", "10")
    tab.sees("or a part of them: pro_tools")
    tab.dialog.get_by_role("button", name="Confirm and pay").click()
    tab.dialog.get_by_role("link", name="Pay at Stripe").click()
    assert shop.license()["plan"]["code"] == "pro"
    pay(tab, "Pay")
    tab.sees("USD, paid")
    shop.stripe.cancel_in_portal(shop.subscription()["id"])
    tab.page.goto(f"{shop.url}/portal/billing")
    tab.press("Keep subscription")
    tab.sees("Studio Enterprise", "Renews", "TEST-0003")
    tab.inspect("billing")


def test_buyer_signs_up_with_a_provider_for_a_trial_and_then_buys_by_invoice(shop: Shop, tab: Tab) -> None:
    shop.open()
    shop.offer("free", kind="trial", trial_days=7)
    shop.usher.must("DELETE", "/mail/settings")
    tab.page.emulate_media(color_scheme="dark")
    with identity_provider(shop.usher, shop.url, self_registration=True):
        tab.page.goto(f"{shop.url}/buy?plan=gone&seats=-1&interval=never")
        tab.sees("The plan in this link is not for sale", "for 7 days", "$29 per month for 1 seat")
        tab.inspect("dark-plans")
        tab.press("Choose Free")
        tab.sees("Continue with Acme")
        expect(tab.page.get_by_label("E-mail")).to_have_count(0)
        continue_as(tab, "grace")
        tab.press("Start trial")
    key = tab.key()
    assert "e-mail" not in tab.page.inner_text("main")
    shop.usher.must("PATCH", "/billing/settings", {"automatic_tax": True})
    tab.page.goto(f"{shop.url}/buy?plan=enterprise&license=lic_other")
    tab.fill("Seats", "12")
    tab.press("Order and pay by invoice")
    tab.sees("Enter your billing address first.")
    expect(tab.page.get_by_label("Keep my key")).to_have_count(0)
    tab.press("Enter billing address first")
    tab.fill("Country", "DE")
    tab.press("Save address")
    tab.sees("Saved.")
    tab.follow("Return")
    tab.sees("$5,760 per year")
    tab.inspect("dark-order-by-invoice")
    tab.page.goto(f"{shop.url}/buy?plan=enterprise")
    tab.press("Order and pay by invoice")
    assert (tab.key(), shop.license()["seats"]["limit"]) == (key, 10)
    tab.open_billing()
    tab.sees("An invoice is open", "TEST-0001")


def test_an_invited_admin_pays_by_bank_debit_and_the_expired_key_works_again(shop: Shop, tab: Tab) -> None:
    # Set Stripe's clock back 40 days. For usher, the first month has then ended, but its grace period has not.
    shop.stripe.store.now -= 40 * DAY
    shop.open()
    shop.usher.person(BUYER, customer=shop.usher.must("POST", "/customers", {"name": "Engines"})["id"])
    tab.page.goto(f"{shop.url}/buy?plan=free")
    tab.press("I already have an account")
    tab.sign_in(BUYER)
    tab.press("Get your key")
    expect(tab.page.get_by_role("link", name="Confirm your e-mail address")).to_be_visible()
    # The vendor's colour stays after the sign-in form is gone.
    expect(tab.page.locator("html")).to_have_css("--brand", "#4f46e5")
    tab.follow("Compare plans")
    tab.press("Choose Pro")
    tab.press("Continue to payment")
    tab.sees("Subscribe to Studio Pro")
    session = tab.page.url.rsplit("/", 1)[1]
    shop.stripe.complete_checkout(session, paid=False, by_debit=True)
    until(lambda: shop.usher.must("GET", "/billing/subscriptions")["items"], "the subscription")
    tab.page.goto(f"{shop.url}/buy?plan=pro")
    tab.sees("An earlier payment is still on its way")
    # One 503 from a node without a leader must not sign the buyer out.
    tab.intercept_once("**/api/v1/me", lambda route: route.fulfill(status=503))
    tab.page.goto(f"{shop.url}/buy/done?session={session}")
    tab.sees("Waiting for the payment to be confirmed")
    shop.stripe.settle_debit(shop.subscription()["id"], succeeds=True)
    shop.stripe.set_card(shop.subscription()["id"], works=False)
    expire_and_buy_again(shop, tab, tab.key())


def expire_and_buy_again(shop: Shop, tab: Tab, key: str) -> None:
    def refusal() -> object:
        return shop.usher.call("POST", "/licenses/acquire", {"license_key": key, "hardware_id": "ada-laptop"}).body.get(
            "code"
        )

    shop.stripe.advance(33 * DAY)
    tab.open_billing()
    tab.sees("The last payment failed")
    assert refusal() is None
    tab.press("Cancel subscription")
    tab.confirm("Cancel subscription")
    until(lambda: refusal() == "LICENSE_EXPIRED", "the end of the license")
    tab.press("Buy again")
    tab.press("Continue to payment")
    pay(tab)
    assert (tab.key(), refusal()) == (key, None)


def test_an_owner_sets_up_selling_in_the_console_and_sees_a_sale(shop: Shop, tab: Tab) -> None:
    shop.usher.person("olga@lumen.example", "owner")
    tab.page.goto(f"{shop.url}/sales")
    tab.sign_in("olga@lumen.example")
    connect_stripe(shop, tab)
    offer_pro(shop, tab)

    customer = shop.usher.must("POST", "/customers", {"name": "Engines <b>& Co"})["id"]
    order = {"customer_id": customer, "plan_id": shop.plans["pro"], "price": shop.prices[0], "seats": 4}
    subscription = shop.stripe.complete_checkout(shop.usher.must("POST", "/billing/purchases", order)["id"])
    # The sale can only arrive through the webhook that the owner has set up.
    until(lambda: shop.usher.must("GET", "/billing/figures")["seats_sold"], "the sale")
    shop.stripe.set_card(subscription, works=False)
    shop.stripe.advance(32 * DAY)
    until(lambda: shop.usher.must("GET", "/billing/figures")["at_risk"], "the failed payment")
    tab.page.goto(f"{shop.url}/sales")
    tab.press("Payment failed: 1")
    tab.sees("Subscriptions at risk", "$116")
    tab.inspect("sales")
    tab.follow("Engines <b>& Co")
    expect(tab.page.get_by_role("table", name="Billing history").get_by_role("row")).to_contain_text(
        ["past_due", "active"]
    )
    tab.inspect("license")

    tab.page.set_viewport_size(PHONE)
    tab.page.goto(f"{shop.url}/sales/stripe")
    expect(tab.page.get_by_role("row").filter(has_text="Not mapped")).to_contain_text("Studio Enterprise")
    tab.inspect("phone-stripe")
    tab.press("Disconnect")
    tab.confirm("Disconnect")
    tab.sees("Stripe is not connected")


def connect_stripe(shop: Shop, tab: Tab) -> None:
    tab.follow("Connect Stripe")
    tab.press("Connect Stripe")
    tab.page.get_by_text("Add the webhook endpoint yourself").click()
    url, events = (str(tab.page.get_by_test_id(f"webhook-{name}").text_content()) for name in ("url", "events"))
    tab.fill("Signing secret", f" {shop.stripe.add_endpoint(url, types=events.split(), thin=True).secret} ")
    tab.fill("API key", "pk_test_publishable")
    tab.press("Save")
    tab.sees("Expected a restricted key")
    tab.inspect("connect")
    assert "whsec_" not in tab.page.evaluate("JSON.stringify(sessionStorage)")
    tab.fill("API key", shop.stripe.key)
    tab.confirm("Save")
    tab.press("Edit rules")
    tab.fill("Days of grace", "20")
    tab.page.get_by_label("Calculate taxes").check()
    tab.confirm("Save")
    tab.press("Test connection")
    tab.sees("All checks passed", "20 days")
    tab.inspect("stripe")


def offer_pro(shop: Shop, tab: Tab) -> None:
    tab.follow("Products")
    tab.follow("Studio")
    tab.press("Offer of Pro: Not for sale")
    tab.page.get_by_role("radio", name="Free").check()
    tab.press("Advanced")
    for kind, seats in ("By invoice", "10"), ("Subscription", "1000"):
        tab.page.get_by_role("radio", name=kind).check()
        expect(tab.page.get_by_label("Maximum seats")).to_have_value(seats)
    tab.press("Save offer")
    tab.sees("Enter a price")
    for price in ("$29 per month", "$290 per year"):
        tab.page.get_by_label(price).check()
    tab.fill("Highlights", "GPU rendering\n\n Support \n")
    tab.inspect("offer")
    tab.confirm("Save offer")
    [offer] = shop.usher.must("GET", "/offers")["items"]
    assert offer["features"] == ["GPU rendering", "Support"]
    assert [price["id"] for price in offer["prices"]] == shop.prices
