"""When a payment begins a new period of meters."""

import pytest

from .stand_in import DAY
from .test_top_ups import TopUpShop
from .vendor import Sale, Vendor, seconds


def pages(sale: Sale) -> tuple[int, float]:
    """The used pages and the time of their reset, after a full comparison with Stripe."""
    sale.vendor.usher.must("POST", "/billing/sync", {"full": True})
    sale.vendor.settle()
    [meter] = sale.vendor.usher.must("GET", f"/licenses/{sale.license}/meters")["items"]
    return meter["used"], seconds(meter["resets_at"])


@pytest.mark.parametrize("kind", ["subscription", "one_time"])
def test_purchase_that_keeps_a_key_begins_a_new_period(vendor: Vendor, kind: str) -> None:
    shop, usher = TopUpShop(vendor), vendor.usher
    free = shop.take_free()
    license = free["license_id"]
    shop.spend(free["key"], 500)
    if kind == "subscription":
        assert vendor.buy(shop.buyer, license_id=license).license == license
    else:
        assert shop.buy(license_id=license)["license_id"] == license
    shop.spend(free["key"], 7)
    shop.sync()
    assert [meter["used"] for meter in usher.must("GET", f"/licenses/{license}/meters")["items"]] == [7]
    assert [period["used"] for period in usher.must("GET", "/meter-periods")["items"]] == [500]


@pytest.mark.parametrize(("days", "credit"), [(10, "none"), (33, "none"), (33, "now")])
def test_payment_after_a_pause_begins_one_new_period(vendor: Vendor, days: int, credit: str) -> None:
    shop, stripe = TopUpShop(vendor), vendor.stripe
    stripe.advance(-days * DAY)
    sale = vendor.buy(shop.buyer)
    shop.spend(sale.key, 1500)
    stripe.advance(5 * DAY)
    sale.at_stripe("POST", "/pause", {"bill_for.unused_time_from.type": credit})
    stripe.advance((days - 5) * DAY)
    sale.at_stripe("POST", "/resume")
    assert pages(sale) == (0, sale.period_end())
    shop.spend(sale.key, 7)
    assert pages(sale) == (7, sale.period_end())


def test_month_that_is_paid_after_a_pause_refills_no_longer_period(vendor: Vendor) -> None:
    shop, stripe = TopUpShop(vendor), vendor.stripe
    longer = {"pages": {"allowance": 500, "period": "year"}, "prints": {"allowance": 500, "period": "never"}}
    shop.set_meters("pro", **longer, scans={"allowance": 5})
    stripe.advance(-10 * DAY)
    sale = vendor.buy(shop.buyer)
    for meter in longer:
        shop.spend(sale.key, 500, meter)
    sale.at_stripe("POST", "/pause", {"bill_for.unused_time_from.type": "none"})
    stripe.advance(10 * DAY)
    sale.at_stripe("POST", "/resume")
    vendor.settle()
    yearly, lifetime, monthly = vendor.usher.must("GET", f"/licenses/{sale.license}/meters")["items"]
    assert (yearly["used"], lifetime["used"], seconds(monthly["resets_at"])) == (500, 500, sale.period_end())


def test_first_payment_after_a_trial_at_stripe_begins_a_new_period(vendor: Vendor) -> None:
    shop, stripe = TopUpShop(vendor), vendor.stripe
    stripe.advance(-14 * DAY - 7_200)
    trial = {"trial_period_days": 14, "metadata.usher_customer": vendor.customer()}
    subscription = vendor.subscribe_elsewhere(vendor.monthly, "trying", **trial)
    vendor.settle()
    sale = vendor.complete(subscription)
    shop.spend(sale.key, 1000)
    stripe.advance(14 * DAY + 7_200)
    assert pages(sale) == (0, sale.period_end())


def test_billing_cycle_that_is_paid_with_credit_for_unused_time_begins_no_period(vendor: Vendor) -> None:
    shop, stripe = TopUpShop(vendor), vendor.stripe
    yearly = stripe.add_price("Pro", 29_000, "year")
    shop.sell("pro", kind="subscription", prices=[vendor.monthly, yearly])
    stripe.advance(-10 * DAY)
    sale = vendor.buy(shop.buyer)
    stripe.advance(10 * DAY)
    shop.spend(sale.key, 1500)
    before = pages(sale)
    for price in (yearly, vendor.monthly):
        assert sale.change(price=price)["applied"]
        assert pages(sale) == before
    sale.at_stripe("POST", "/pause")
    stripe.advance(60)
    sale.at_stripe("POST", "/resume")
    assert pages(sale) == before


def test_meter_that_is_added_later_counts_from_the_purchase(vendor: Vendor) -> None:
    buyer, usher, stripe = vendor.admin(), vendor.usher, vendor.stripe
    trial = {"plan": "coditect:pro", "customer": buyer.must("GET", "/me")["customer"]}
    license = usher.must("POST", "/licenses", trial | {"starts_at": "2026-01-10", "expires_at": "2026-01-20"})["id"]
    stripe.advance(-3 * DAY)
    sale = vendor.buy(buyer, license_id=license)
    usher.must("PATCH", "/plans/coditect:pro", {"meters": {"pages": {"allowance": 500}}})
    assert pages(sale) == (0, sale.period_end())
