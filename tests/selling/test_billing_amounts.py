"""Checks that amounts and invoice lines from Stripe reach the billing rules. tests/billing/examples tests the rules."""

import pytest

from .stand_in import DAY, Stripe
from .vendor import Sale, Vendor

GRACE = 15 * DAY
YEAR = 3 * 29000


def refund(stripe: Stripe, sale: Sale, **amount: int) -> None:
    stripe.call("POST", "/v1/refunds", {"charge": stripe.last_charge(sale.subscription), **amount})


def runs(sale: Sale) -> bool:
    return (sale.outcome(), sale.at_stripe("GET")["status"]) == (("active", "granted"), "active")


def test_renewal_invoice_with_ten_proration_lines_still_extends_the_license(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy(price=vendor.yearly)
    item = sale.at_stripe("GET")["items"]["data"][0]["id"]
    for seats in range(4, 9):
        stripe.advance(DAY)
        sale.at_stripe("POST", "", {"items.0.id": item, "items.0.quantity": seats})
    stripe.advance(sale.period_end() - stripe.store.now + DAY)
    assert stripe.store.all("invoice")[0]["lines"]["has_more"]
    assert sale.end() == sale.period_end() + GRACE


def test_an_add_on_does_not_move_the_license_end_and_its_refund_does_not_end_the_license(
    vendor: Vendor, stripe: Stripe
) -> None:
    sale = vendor.buy(price=vendor.yearly)
    stripe.add_item(sale.subscription, stripe.add_price("Support", 500))
    stripe.advance(32 * DAY)
    assert sale.end() == sale.period_end() + GRACE
    refund(stripe, sale)
    assert runs(sale) and not sale.seen()["alert"]


def test_refunded_plan_change_raises_an_alert_until_the_change_is_undone(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy(price=vendor.yearly)
    item = {"items.0.id": sale.at_stripe("GET")["items"]["data"][0]["id"]}
    stripe.advance(DAY)
    sale.at_stripe("POST", "", item | {"items.0.quantity": 5, "proration_behavior": "always_invoice"})
    refund(stripe, sale)
    assert runs(sale) and sale.seen()["alert"] and "still has the change" in sale.seen()["explanation"]
    sale.at_stripe("POST", "", item | {"items.0.quantity": 3, "proration_behavior": "none"})
    assert runs(sale) and not sale.seen()["alert"]


def test_yearly_subscription_changes_to_monthly_in_any_month(vendor: Vendor, stripe: Stripe) -> None:
    stripe.advance(-200 * DAY)
    sale = vendor.buy(price=vendor.yearly)
    stripe.advance(200 * DAY)
    preview = sale.post("billing/preview", {"price": vendor.monthly}).body
    change = {"price": vendor.monthly, "proration_date": preview["proration_date"]}
    assert [sale.post("billing/change", change).body["applied"] for _ in range(2)] == [True, True]
    assert [invoice["total"] for invoice in stripe.store.all("invoice")] == [preview["total"], YEAR]
    assert preview["total"] == pytest.approx(3 * 2900 - YEAR * 165 / 365, rel=0.01)
    assert 28 * DAY <= sale.period_end() - stripe.store.now <= 31 * DAY
    stripe.advance(70 * DAY)
    assert runs(sale) and sale.end() == sale.period_end() + GRACE


def test_yearly_subscription_changes_to_monthly_in_its_trial(vendor: Vendor) -> None:
    customer = vendor.usher.must("POST", "/customers", {"name": "Acme"})["id"]
    vendor.subscribe_elsewhere(vendor.yearly, "acme", **{"trial_period_days": 14, "metadata.usher_customer": customer})
    vendor.settle()
    [license] = vendor.usher.must("GET", f"/licenses?customer={customer}")["items"]
    preview = vendor.usher.must("POST", f"/licenses/{license['id']}/billing/preview", {"price": vendor.monthly})
    assert preview["amount_due"] == 0


def test_refunds_reach_the_rules_with_their_amount_subscription_and_setting(vendor: Vendor, stripe: Stripe) -> None:
    admin = vendor.admin()
    other = vendor.buy(admin)
    goodwill = stripe.last_charge(other.subscription)
    sale = vendor.buy(admin, price=vendor.yearly)
    first = stripe.last_charge(sale.subscription)
    stripe.pay_again(sale.subscription)
    refund(stripe, sale)
    assert runs(sale) and not sale.seen()["alert"]
    stripe.call("POST", "/v1/refunds", {"charge": first, "amount": 100})
    assert runs(sale)
    stripe.call("POST", "/v1/refunds", {"charge": first})
    assert (sale.outcome(), sale.at_stripe("GET")["status"]) == (("refunded", "LICENSE_EXPIRED"), "canceled")
    assert runs(other)
    vendor.usher.must("PATCH", "/billing/settings", {"on_refund": "keep"})
    stripe.call("POST", "/v1/refunds", {"charge": goodwill})
    assert runs(other)


def test_lost_partial_dispute_is_shown_and_does_not_end_the_license(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy(price=vendor.yearly)
    stripe.close_dispute(stripe.open_dispute(stripe.last_charge(sale.subscription), amount=500), won=False)
    assert runs(sale) and "part of a payment" in sale.seen()["explanation"]
    refund(stripe, sale, amount=YEAR - 500)
    assert sale.outcome() == ("refunded", "LICENSE_EXPIRED")


@pytest.mark.parametrize("how", ["credit", "credit note"])
def test_an_early_end_with_money_back_ends_the_license(vendor: Vendor, stripe: Stripe, how: str) -> None:
    stripe.store.now -= 3 * DAY
    sale = vendor.buy(price=vendor.yearly)
    stripe.advance(2 * DAY)
    if how == "credit note":
        note = {"invoice": stripe.store.all("invoice")[0]["id"], "amount": 86523, "out_of_band_amount": 86523}
        stripe.call("POST", "/v1/credit_notes", note)
    sale.at_stripe("DELETE", "", {"prorate": how == "credit"})
    assert sale.outcome() == ("ended", "LICENSE_EXPIRED")
    assert sale.buyer.must("GET", f"/licenses/{sale.license}/billing")["can_buy"]


@pytest.mark.parametrize(("part", "state"), [("out_of_band_amount", "refunded"), ("credit_amount", "active")])
def test_credit_note_refunds_an_invoice_that_was_marked_as_paid(vendor: Vendor, part: str, state: str) -> None:
    sale, stripe = vendor.buy(), vendor.stripe
    stripe.set_card(sale.subscription, works=False)
    stripe.advance(32 * DAY)
    invoice = stripe.call(
        "POST", f"/v1/invoices/{sale.at_stripe('GET')['latest_invoice']}/pay", {"paid_out_of_band": True}
    )
    stripe.call(
        "POST", "/v1/credit_notes", {"invoice": invoice["id"], "amount": invoice["total"], part: invoice["total"]}
    )
    vendor.usher.must("POST", "/billing/sync", {"full": True})
    assert sale.seen()["state"] == state


def test_license_stays_valid_while_collection_is_paused(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy()
    sale.at_stripe("POST", "", {"pause_collection.behavior": "void"})
    stripe.advance(65 * DAY)
    assert sale.end() == sale.period_end() + GRACE
    sale.at_stripe("POST", "", {"pause_collection": ""})
    assert (sale.end(), sale.seen()["alert"]) == (sale.period_end() + GRACE, False)


def test_a_migrated_subscription_is_licensed_before_its_first_invoice(vendor: Vendor, stripe: Stripe) -> None:
    order = {"customer": stripe.call("POST", "/v1/customers", {"name": "Old"})["id"], "items.0.price": vendor.yearly}
    order |= {"backdate_start_date": stripe.store.now - 100 * DAY, "proration_behavior": "none"}
    id = stripe.call("POST", "/v1/subscriptions", order | {"metadata.usher_customer": vendor.customer()})["id"]
    assert vendor.subscriptions()[id]["state"] == "active"
    sale = vendor.complete(id)
    paid = sale.period_end()
    assert sale.end() == paid + GRACE
    assert "after the first payment" in sale.post("billing/preview", {"seats": 2}).body["detail"]
    stripe.advance(paid - stripe.store.now + DAY)
    assert (sale.outcome(), sale.end()) == (("payment_failed", "granted"), paid + GRACE)


def test_a_renewal_that_stripe_cannot_finalize_shows_the_reason(vendor: Vendor, stripe: Stripe) -> None:
    vendor.usher.must("PATCH", "/billing/settings", {"automatic_tax": True})
    sale = vendor.buy()
    stripe.store.all("customer")[0]["address"] = None
    stripe.advance(sale.period_end() - stripe.store.now + 1)
    assert not sale.seen()["alert"]
    stripe.advance(DAY)
    assert sale.seen()["alert"] and "location isn't recognized" in sale.seen()["explanation"]
