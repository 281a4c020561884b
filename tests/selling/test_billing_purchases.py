"""How the settings and behaviour of a real Stripe account affect purchases, payments and cancellations."""

import time

from usher_kit import until

from .relay import Relay
from .servers import OneNode
from .stand_in import DAY, Json, Refused, Stripe
from .vendor import Vendor, sign_up


def last_checkout(stripe: Stripe) -> Json:
    return next(call.form for call in reversed(stripe.requests) if call[:2] == ("POST", "/v1/checkout/sessions"))


def test_vendor_stays_the_seller_when_the_account_defaults_to_managed_payments(vendor: Vendor, stripe: Stripe) -> None:
    stripe.store.managed_by_default = True
    vendor.usher.must("PATCH", "/billing/settings", {"automatic_tax": True})
    assert vendor.buy().outcome() == ("active", "granted")
    assert stripe.store.all("checkout.session")[0]["managed_payments"] == {"enabled": False}


def test_stripe_is_the_seller_when_managed_payments_is_on(vendor: Vendor, stripe: Stripe) -> None:
    rules = {"managed_payments": True, "automatic_tax": True, "require_address": True}
    vendor.usher.must("PATCH", "/billing/settings", rules)
    for product in stripe.store.all("product"):
        product["tax_code"] = "txcd_10202003"
    sale = vendor.buy()
    assert sale.outcome() == ("active", "granted")
    assert stripe.store.all("checkout.session")[0]["managed_payments"] == {"enabled": True}
    assert sale.change(seats=5)["applied"]


def test_stripe_error_is_shown_to_the_vendor_but_not_to_the_buyer(usher: OneNode, stripe: Stripe) -> None:
    vendor = Vendor(usher, stripe)
    stripe.call("POST", f"/v1/prices/{vendor.monthly}", {"active": False})
    order = {"plan_id": vendor.pro, "price": vendor.monthly}
    refused = vendor.admin().call("POST", "/billing/purchases", order).body
    assert refused["code"] == "STRIPE_REFUSED" and "prices" not in refused["detail"]
    assert "active recurring prices" in vendor.usher.must("GET", "/billing/settings")["last_refusal"]["reason"]
    assert "usher_stripe_refusals_total 1\n" in usher.node.metrics()
    assert "Stripe refused a buyer" in str(usher.must("GET", "/cluster"))
    for_staff = vendor.usher.call("POST", "/billing/purchases", order | {"customer_id": vendor.customer()})
    assert "active recurring prices" in for_staff.body["detail"]

    failed = [check["name"] for check in vendor.usher.must("POST", "/billing/test")["checks"] if not check["ok"]]
    assert len(failed) == 1 and "USD per month" in failed[0]
    stripe.call("POST", f"/v1/prices/{vendor.monthly}", {"active": True})
    assert vendor.usher.must("POST", "/billing/test")["ok"]
    assert vendor.usher.must("GET", "/billing/settings")["last_refusal"] is None


def test_subscription_whose_first_bank_debit_fails_is_canceled_and_can_be_ordered_again(
    vendor: Vendor, stripe: Stripe
) -> None:
    admin = vendor.admin()
    purchase = vendor.start(admin)
    subscription = stripe.complete_checkout(purchase, by_debit=True)
    assert vendor.subscriptions()[subscription]["state"] == "waiting"
    stripe.settle_debit(subscription, succeeds=False)
    assert vendor.subscriptions()[subscription]["status"] == "canceled"
    assert admin.must("POST", f"/billing/purchases/{purchase}/complete")["status"] == "expired"
    assert [mail["kind"] for mail in admin.must("GET", "/mails")["items"]].count("purchase_failed") == 2, (
        "contact, admin"
    )
    assert vendor.buy(admin).outcome() == ("active", "granted")


def test_seats_can_be_added_to_a_subscription_that_pays_by_bank_debit_at_an_archived_price(
    vendor: Vendor, stripe: Stripe
) -> None:
    purchase = vendor.start()
    stripe.settle_debit(stripe.complete_checkout(purchase, by_debit=True), succeeds=True)
    sale = vendor.complete(purchase)
    stripe.call("POST", f"/v1/prices/{vendor.monthly}", {"active": False})
    assert sale.change(seats=5)["applied"] and sale.terms()["seats"]["limit"] == 5
    assert not [call for call in stripe.requests if "items.0.price" in call.form]
    stripe.settle_debit(sale.subscription, succeeds=True)
    stripe.save_card_in_portal(sale.subscription, "declined")
    assert not sale.change(seats=9)["applied"], "a card decides at once"


def test_buyer_can_change_the_currency_until_the_first_subscription(vendor: Vendor, stripe: Stripe) -> None:
    euros, admin = stripe.add_price("Pro", 2700, currency="eur"), vendor.admin()
    vendor.offer("pro", kind="subscription", prices=[vendor.monthly, euros])
    vendor.start(admin, price=euros)
    assert "interval=month&currency=eur" in last_checkout(stripe)["cancel_url"]
    vendor.buy(admin)
    refused = admin.call("POST", "/billing/purchases", {"plan_id": vendor.pro, "price": euros})
    assert refused.body["errors"][0]["field"] == "price"


def test_amounts_are_shown_in_the_currency_of_the_subscription(vendor: Vendor, stripe: Stripe) -> None:
    product = stripe.call("POST", "/v1/products", {"name": "Pro"})["id"]
    price = {"product": product, "currency": "usd", "unit_amount": 2900, "recurring.interval": "month"}
    both = stripe.call("POST", "/v1/prices", price | {"currency_options.jpy.unit_amount": 4500})["id"]
    vendor.offer("pro", kind="subscription", prices=[both])
    id = vendor.subscribe_elsewhere(both, "Tokyo", currency="jpy", **{"metadata.usher_customer": vendor.customer()})
    shown = vendor.subscriptions()[id]["price"]
    assert (shown["currency"], shown["unit_amount"]) == ("jpy", 4500)
    preview = vendor.complete(id).post("billing/preview", {"seats": 5}).body
    assert (preview["currency"], preview["recurring_amount"]) == ("jpy", 5 * 4500)
    vendor.start(price=both)
    assert last_checkout(stripe)["currency"] == "usd"


def test_a_subscription_with_a_schedule_can_be_canceled(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy(vendor.admin())
    stripe.add_schedule(sale.subscription)
    assert sale.post("billing/cancel").body["subscription"]["state"] == "canceling"
    stripe.add_schedule(sale.subscription)
    assert sale.post("billing/resume").body["subscription"]["state"] == "active"


def test_payment_retry_uses_the_card_saved_in_stripes_portal_and_keeps_it_for_later(
    vendor: Vendor, stripe: Stripe
) -> None:
    sale = vendor.buy(vendor.admin())
    stripe.set_card(sale.subscription, works=False)
    stripe.advance(32 * DAY)
    assert sale.post("billing/pay").body["detail"] == "Your card was declined."
    assert vendor.usher.must("GET", "/billing/settings")["last_refusal"] is None
    stripe.save_card_in_portal(sale.subscription)
    assert sale.post("billing/pay").body["subscription"]["state"] == "active"
    stripe.advance(31 * DAY)
    assert sale.seen()["state"] == "active"


def test_payment_retry_that_needs_bank_confirmation_links_to_the_invoice(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy(vendor.admin())
    stripe.set_card(sale.subscription, works=True, needs_confirmation=True)
    stripe.advance(32 * DAY)
    assert sale.post("billing/pay").body["payment_url"] == stripe.store.all("invoice")[0]["hosted_invoice_url"]


def test_payment_calls_have_a_longer_timeout_than_reads(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy()
    stripe.after = lambda call: "payment_behavior" in call.form and time.sleep(8.5)  # type: ignore[func-returns-value]
    assert sale.change(seats=5)["applied"]


def test_required_terms_and_address_are_requested_in_both_ways_of_buying(
    vendor: Vendor, stripe: Stripe, relay: Relay
) -> None:
    vendor.usher.must("PATCH", "/billing/settings", {"require_terms": True, "require_address": True})
    checks = str(vendor.usher.must("POST", "/billing/test")["checks"])
    assert "terms of service" in checks and "no URL is set" in checks
    stripe.store.terms_url = "https://vendor.example/terms"
    vendor.start()
    asked = {"consent_collection.terms_of_service", "billing_address_collection", "tax_id_collection.enabled"}
    assert asked <= set(last_checkout(stripe))

    admin = sign_up(vendor.usher, relay, "ann@acme.example")
    free = {"plan_id": vendor.offer("free", kind="free")}
    order = {"plan_id": vendor.offer("enterprise", kind="invoice", prices=[stripe.add_price("Enterprise", 50000)])}
    assert admin.call("POST", "/billing/purchases", order).body["detail"] == "Enter your billing address first."
    stripe.store.all("customer")[0]["address"] = {"country": "DE"}
    for each in (free, order):
        assert admin.call("POST", "/billing/purchases", each).body["errors"][0]["field"] == "accept_terms"
        assert admin.must("POST", "/billing/purchases", each | {"accept_terms": True})["key"]
    assert stripe.store.all("subscription")[0]["metadata"]["usher_terms_accepted"] == admin.must("GET", "/me")["id"]


def test_cancellation_is_applied_even_if_the_stripe_key_may_not_read_invoice_items(
    vendor: Vendor, stripe: Stripe
) -> None:
    def refuse(call: tuple[str, str, Json]) -> None:
        if call[1] == "/v1/invoiceitems":
            raise Refused("The provided key does not have the required permissions.", 403)

    sale = vendor.buy()
    stripe.before = refuse
    sale.at_stripe("DELETE")
    until(lambda: sale.seen()["state"] == "ended")
    assert "cannot read invoiceitems" in vendor.usher.must("POST", "/billing/test")["checks"][0]["detail"]


def test_buyer_who_paid_an_ended_subscription_subscribes_again_and_pays_no_time_twice(vendor: Vendor) -> None:
    admin, stripe = vendor.admin(), vendor.stripe
    old = vendor.buy(admin)
    stripe.set_card(old.subscription, works=False)
    stripe.advance(32 * DAY)
    paid_until, invoice = old.period_end(), old.at_stripe("GET")["latest_invoice"]
    old.at_stripe("DELETE")
    vendor.settle()
    stripe.call("POST", f"/v1/invoices/{invoice}/pay", {"paid_out_of_band": True})
    vendor.usher.must("POST", "/billing/sync", {"full": True})
    vendor.settle()
    assert (old.outcome(), old.end()) == (("ended", "granted"), paid_until)
    charges = len(stripe.store.all("charge"))
    new = vendor.buy(admin, price=vendor.yearly, license_id=old.license)
    assert (new.license, new.period_end(), len(stripe.store.all("charge"))) == (old.license, paid_until, charges)
    assert new.outcome() == ("active", "granted") and new.end() >= paid_until
    stripe.advance(paid_until - stripe.store.now + DAY)
    vendor.settle()
    assert new.end() > paid_until + 360 * DAY and len(stripe.store.all("charge")) == charges + 1


def test_archived_plan_can_be_bought_again_only_for_an_existing_license(vendor: Vendor) -> None:
    admin = vendor.admin()
    sale = vendor.buy(admin)
    vendor.stripe.call("POST", "/v1/refunds", {"charge": vendor.stripe.last_charge(sale.subscription)})
    until(lambda: vendor.usher.must("GET", f"/licenses/{sale.license}/billing")["can_buy"], "the end")
    vendor.usher.must("PATCH", f"/plans/{vendor.pro}", {"archived": True})
    order = {"plan_id": vendor.pro, "price": vendor.monthly, "seats": 3}
    assert admin.call("POST", "/billing/purchases", order).body["errors"][0]["field"] == "plan_id"
    assert vendor.buy(admin, license_id=sale.license).license == sale.license
