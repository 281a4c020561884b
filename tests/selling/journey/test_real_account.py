"""A vendor sets up a real account in the console, and its rules reach the buyer."""

from playwright.sync_api import expect
from usher_kit.browser import PHONE, Tab

from ..stand_in import DAY
from ..vendor import sign_up
from .shop import Shop


def sign_in_as_owner(shop: Shop, tab: Tab) -> None:
    shop.usher.person("olga@lumen.example", "owner")
    tab.page.goto(f"{shop.url}/sales/stripe")
    tab.sign_in("olga@lumen.example")


def test_owner_connects_stripe_with_only_an_api_key_and_sees_stripes_errors(shop: Shop, tab: Tab) -> None:
    sign_in_as_owner(shop, tab)
    tab.press("Connect Stripe")
    tab.fill("API key", shop.stripe.key)
    tab.inspect("connect-with-key")
    tab.confirm("Save")
    assert len(shop.stripe.store.all("webhook_endpoint")) == 1

    tab.follow("Products")
    tab.follow("Studio")
    tab.press("Offer of Pro: Not for sale")
    tab.page.get_by_role("radio", name="Subscription").check()
    tab.fill("New price", "19.9")
    tab.press("Add a volume discount")
    tab.fill("From seats", "10")
    tab.fill("Each seat costs", "15")
    tab.inspect("new-price")
    tab.confirm("Save offer")
    tab.page.goto(f"{shop.url}/buy?plan=pro&seats=9")
    tab.sees("$179.10 per month", "From 10 seats, each costs $15.")
    tab.fill("Seats", "10")
    tab.sees("$150 per month", "$15 each")

    shop.stripe.store.all("price")[0]["active"] = False
    order = {"plan_id": shop.plans["pro"], "customer_id": shop.usher.must("POST", "/customers", {"name": "A"})["id"]}
    assert shop.usher.call("POST", "/billing/purchases", order).status == 409
    tab.page.goto(f"{shop.url}/sales")
    tab.sees("Stripe has refused a buyer", "active recurring prices")
    tab.inspect("refused")
    shop.stripe.store.all("price")[0]["active"] = True
    tab.follow("test of the connection")
    tab.press("Test connection")
    tab.sees("All checks passed", "The payment page opens.")
    expect(tab.page.get_by_text("Stripe has refused a buyer")).to_be_hidden()


def test_an_owner_imports_an_existing_stripe_subscriber_on_a_phone_screen(shop: Shop, tab: Tab) -> None:
    shop.open()
    old = shop.stripe.add_price("Studio 2019", 1900)
    payer = shop.stripe.call("POST", "/v1/customers", {"name": "Engines <b>& Co", "email": "it@engines.example"})["id"]
    shop.stripe.call("POST", "/v1/subscriptions", {"customer": payer, "items.0.price": old, "trial_period_days": 9})
    tab.page.set_viewport_size(PHONE)
    sign_in_as_owner(shop, tab)
    tab.press("Adopt existing subscribers")
    tab.fill("Id of the price at Stripe", old)
    tab.page.get_by_label("Plan that it buys").select_option(label="Studio Pro")
    tab.press("Preview")
    tab.sees("Engines <b>& Co", "New customer and license")
    tab.inspect("phone-adopt")
    tab.press("Adopt 1 subscriber")
    tab.confirm("Done")
    assert shop.usher.must("GET", "/billing/subscriptions")["items"][0]["license_id"]
    assert shop.usher.must("GET", "/people/it@engines.example")["role"] == "member-admin"


def test_a_buyer_accepts_the_terms_and_replaces_a_declined_card(shop: Shop, tab: Tab) -> None:
    shop.open()
    shop.usher.must("PATCH", "/billing/settings", {"require_terms": True})
    shop.stripe.store.terms_url = "https://lumen.example/terms"
    admin = sign_up(shop.usher, shop.relay, "ann@acme.example")
    tab.page.goto(f"{shop.url}/buy?plan=free")
    tab.press("I already have an account")
    tab.sign_in("ann@acme.example")
    tab.press("Get your key")
    tab.sees("Accept the terms to order.")
    tab.inspect("terms")
    tab.page.get_by_label("I accept").check()
    tab.press("Get your key")
    tab.sees("Your license is ready")

    order = {"plan_id": shop.plans["pro"], "price": shop.prices[0]}
    subscription = shop.stripe.complete_checkout(admin.must("POST", "/billing/purchases", order)["id"])
    shop.stripe.set_card(subscription, works=False)
    shop.stripe.advance(32 * DAY)
    admin.must("POST", f"/billing/purchases/{shop.stripe.store.all('checkout.session')[0]['id']}/complete")
    tab.page.goto(f"{shop.url}/portal/billing")
    tab.press("Retry payment of $29")
    expect(tab.page.get_by_role("alert").filter(has_text="declined")).to_have_text("Your card was declined.")
    tab.inspect("declined")
    tab.press("Change the card")
    tab.fill("Card number", "4242 4242 4242 4242")
    tab.press("Save card")
    tab.follow("Return")
    tab.press("Retry payment of $29")
    expect(tab.page.get_by_role("button", name="Retry payment")).to_be_hidden()
    assert shop.subscription()["status"] == "active"

    shop.stripe.store.get("subscription", subscription)["managed_payments"] = {"enabled": True}
    shop.stripe.call("POST", f"/v1/subscriptions/{subscription}")
    tab.sees("edit the card that is shown beside this subscription")
