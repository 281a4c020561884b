"""Stripe charges the card that the buyer saved last."""

import pytest

from .stand_in import DAY, Refused, Stripe
from .stand_in.server import Request
from .vendor import Sale, Vendor


def failures(stripe: Stripe) -> int:
    return len(stripe.store.all("charge", status="failed"))


def last_card(stripe: Stripe) -> str:
    return str(stripe.store.all("payment_method")[0]["id"])


def renew(sale: Sale) -> str:
    """Renews a subscription, and returns the card that was charged. usher sees the hour before the charge."""
    stripe = sale.vendor.stripe
    for seconds in (sale.period_end() - stripe.store.now, DAY):
        stripe.advance(seconds)
        sale.vendor.settle()
    return str(stripe.store.all("charge")[0]["payment_method"])


def test_new_card_pays_retries_renewals_and_changes_without_an_event(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy()
    vendor.settle()
    vendor.endpoint.mode = "lose"
    stripe.set_card(sale.subscription, works=False)
    stripe.advance(sale.period_end() + DAY - stripe.store.now)
    stripe.save_card_in_portal(sale.subscription)
    stripe.advance(2 * DAY)
    assert (sale.at_stripe("GET")["status"], failures(stripe)) == ("active", 1)

    stripe.advance(DAY)
    stripe.set_card(sale.subscription, works=False)
    stripe.save_card_in_portal(sale.subscription)
    assert sale.change(seats=5)["applied"]

    stripe.set_card(sale.subscription, works=False)
    stripe.save_card_in_portal(sale.subscription)
    assert (renew(sale), failures(stripe)) == (last_card(stripe), 1)


def test_card_that_pays_an_open_invoice_pays_the_next_renewal(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy()
    stripe.set_card(sale.subscription, works=False)
    renew(sale)
    stripe.pay_on_invoice_page(sale.subscription)
    assert (renew(sale), failures(stripe)) == (last_card(stripe), 1)


def test_older_card_that_pays_an_open_invoice_replaces_the_declined_one(vendor: Vendor, stripe: Stripe) -> None:
    sale, first = vendor.buy(), last_card(stripe)
    stripe.save_card_in_portal(sale.subscription, "declined")
    renew(sale)
    stripe.call("POST", f"/v1/invoices/{sale.at_stripe('GET')['latest_invoice']}/pay", {"payment_method": first})
    assert (renew(sale), failures(stripe)) == (first, 1)


def test_purchase_leaves_the_card_of_another_subscription_and_the_portal_replaces_both(
    vendor: Vendor, stripe: Stripe
) -> None:
    admin = vendor.admin()
    monthly, first = vendor.buy(admin), last_card(stripe)
    yearly, second = vendor.buy(admin, price=vendor.yearly), last_card(stripe)
    assert (renew(monthly), yearly.at_stripe("GET")["default_payment_method"]) == (first, second)
    stripe.save_card_in_portal(monthly.subscription)
    assert renew(monthly) == last_card(stripe)
    assert yearly.change(seats=5)["applied"] and stripe.store.all("charge")[0]["payment_method"] == last_card(stripe)


def test_subscriptions_with_own_cards_and_no_default_keep_them(vendor: Vendor, stripe: Stripe) -> None:
    admin = vendor.admin()
    monthly, first = vendor.buy(admin), last_card(stripe)
    yearly, second = vendor.buy(admin, price=vendor.yearly), last_card(stripe)
    vendor.settle()
    with stripe.lock:
        older = stripe.store.get("subscription", monthly.subscription)
        older["default_payment_method"] = first
        stripe.store.get("customer", older["customer"])["invoice_settings"]["default_payment_method"] = None
    assert yearly.change(seats=5)["applied"]
    assert (renew(monthly), yearly.at_stripe("GET")["default_payment_method"]) == (first, second)


def test_purchase_after_an_ended_subscription_replaces_its_card(vendor: Vendor, stripe: Stripe) -> None:
    admin = vendor.admin()
    vendor.buy(admin).at_stripe("DELETE")
    sale = vendor.buy(admin)
    assert sale.at_stripe("GET")["default_payment_method"] is None
    assert renew(sale) == last_card(stripe)


@pytest.mark.parametrize("refused", ["POST /v1/customers/", "GET /v1/payment_methods/"])
def test_key_without_a_permission_loses_no_card_and_a_retry_uses_the_new_one(
    vendor: Vendor, stripe: Stripe, refused: str
) -> None:
    def refuse(call: Request) -> None:
        if f"{call.method} {call.path}".startswith(refused):
            raise Refused("The provided key does not have the required permissions.", 403)

    stripe.before = refuse
    admin = vendor.admin()
    vendor.buy(admin).at_stripe("DELETE")
    sale = vendor.buy(admin)
    assert renew(sale) == last_card(stripe)
    stripe.set_card(sale.subscription, works=False)
    renew(sale)
    stripe.save_card_in_portal(sale.subscription)
    assert sale.post("billing/pay").body["subscription"]["state"] == "active"
    assert renew(sale) == last_card(stripe)


def test_subscription_without_a_license_is_left_alone_and_an_older_one_gets_the_new_card(
    vendor: Vendor, stripe: Stripe
) -> None:
    id = vendor.subscribe_elsewhere(vendor.monthly, "acme")
    stripe.save_card_in_portal(id)
    stripe.advance(32 * DAY)
    vendor.settle()
    assert not [call for call in stripe.requests if call.method == "POST" and "/sub_" in call.path]
    stripe.call("POST", f"/v1/subscriptions/{id}", {"metadata.usher_customer": vendor.customer()})
    vendor.settle()
    stripe.advance(31 * DAY)
    assert stripe.store.all("charge")[0]["payment_method"] == last_card(stripe)


def test_with_managed_payments_usher_changes_no_card_and_says_so(vendor: Vendor, stripe: Stripe) -> None:
    product = stripe.store.get("price", vendor.monthly)["product"]
    stripe.call("POST", f"/v1/products/{product}", {"tax_code": "txcd_10202000"})
    vendor.usher.must("PATCH", "/billing/settings", {"managed_payments": True})
    assert vendor.buy().seen()["managed_payments"]
    assert not [call for call in stripe.requests if any("default_payment_method" in name for name in call.form)]
