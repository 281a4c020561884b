"""What a buyer does after cancelling."""

from .stand_in import DAY, Stripe
from .vendor import Vendor, acquire


def test_cancelled_subscription_changes_only_after_the_buyer_keeps_it(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy()
    stripe.cancel_in_portal(sale.subscription)
    vendor.settle()
    assert not sale.buyer.must("GET", f"/licenses/{sale.license}/billing")["can_change"]
    refused = sale.post("billing/change", {"price": vendor.yearly, "proration_date": stripe.store.now})
    assert "keep it first" in refused.body["detail"]
    sale.post("billing/resume")
    assert sale.change(price=vendor.yearly)["applied"]
    assert sale.end() > stripe.store.now + 360 * DAY


def test_payment_of_an_ended_subscription_is_reported_as_a_success(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy()
    stripe.set_card(sale.subscription, works=False)
    stripe.advance(32 * DAY)
    sale.post("billing/cancel")
    stripe.save_card_in_portal(sale.subscription)
    assert sale.post("billing/pay").status == 200
    assert acquire(vendor.usher, sale.key) == "granted"
