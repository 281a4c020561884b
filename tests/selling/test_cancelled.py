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


def test_time_that_is_paid_after_the_date_of_a_cancellation_works(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy()
    stripe.cancel_in_portal(sale.subscription)
    change = {"items.0.id": sale.at_stripe("GET")["items"]["data"][0]["id"], "items.0.quantity": 3}
    sale.at_stripe("POST", "", change | {"items.0.price": vendor.yearly, "proration_behavior": "always_invoice"})
    end = sale.period_end()
    assert (sale.seen()["state"], sale.end()) == ("canceling", end) and end > stripe.store.now + 360 * DAY
    stripe.advance(32 * DAY)
    assert (sale.seen()["state"], sale.end()) == ("ended", end)


def test_time_that_is_credited_after_the_date_of_a_cancellation_does_not_work(vendor: Vendor, stripe: Stripe) -> None:
    sale, end = vendor.buy(), stripe.store.now + 10 * DAY
    sale.at_stripe("POST", "", {"cancel_at": end})
    assert sale.end() == end
    stripe.advance(11 * DAY)
    assert (sale.seen()["state"], sale.end()) == ("ended", end)


def test_payment_of_an_ended_subscription_is_reported_as_a_success(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy()
    stripe.set_card(sale.subscription, works=False)
    stripe.advance(32 * DAY)
    sale.post("billing/cancel")
    stripe.save_card_in_portal(sale.subscription)
    assert sale.post("billing/pay").status == 200
    assert acquire(vendor.usher, sale.key) == "granted"
