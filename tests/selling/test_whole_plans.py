"""What a plan gives as a whole: its seats and units for one recurring price, and its period of updates."""

from usher_kit import until

from .relay import Relay
from .servers import OneNode
from .stand_in import Stripe
from .test_billing_one_time import Shop, add_plan, next_year
from .vendor import Vendor, acquire, seconds


def test_whole_plan_offer_sells_all_seats_of_the_plan_for_one_recurring_price(
    vendor: Vendor, usher: OneNode, stripe: Stripe
) -> None:
    add_plan(usher, "team", seats=5)
    price = stripe.add_price("Team", 500_000, "year")
    team = vendor.offer("team", kind="subscription", prices=[price], whole_plan=True)
    order = {"plan_id": team, "customer_id": vendor.customer(), "seats": 2}
    assert "whole plan" in usher.call("POST", "/billing/purchases", order).body["detail"]
    sale = vendor.buy(plan_id=team, price=price, seats=None)
    assert (sale.terms()["seats"]["limit"], sale.seen()["price"]["whole_plan"]) == (5, True)
    assert stripe.call("GET", f"/v1/charges/{stripe.last_charge(sale.subscription)}")["amount"] == 500_000
    usher.must("PATCH", f"/plans/{team}", {"seats": 8})
    assert sale.terms()["seats"]["limit"] == 8
    by_seat = usher.call("PUT", f"/plans/{team}/offer", {"kind": "subscription", "prices": [price]})
    assert "subscribers pay this price for the whole plan" in by_seat.body["detail"]

    sale.change(price=vendor.yearly, seats=2)
    assert sale.terms()["seats"]["limit"] == 2
    assert sale.post("billing/preview", {"price": price}).body["losses"]["seats"] == 8
    sale.change(price=price)
    assert (sale.terms()["seats"]["limit"], sale.seen()["seats"], sale.seen()["alert"]) == (8, 1, False)
    item = sale.at_stripe("GET")["items"]["data"][0]["id"]
    sale.at_stripe("POST", "", {"items.0.id": item, "items.0.quantity": 2, "proration_behavior": "always_invoice"})
    assert "adds nothing" in sale.seen()["explanation"]


def test_whole_plan_sale_counts_its_seats_as_sold_or_one_seat_if_they_are_unlimited(
    vendor: Vendor, usher: OneNode
) -> None:
    for code, seats, sold in (("team", 7, 7), ("site", 10_000_000, 8)):
        add_plan(usher, code, seats=seats)
        price = vendor.stripe.add_price(code, 500_000, "year")
        plan = vendor.offer(code, kind="subscription", prices=[price], whole_plan=True)
        vendor.buy(plan_id=plan, price=price, seats=None)
        assert usher.must("GET", "/billing/figures")["seats_sold"] == sold


def test_plan_change_warns_if_it_would_stop_applications(vendor: Vendor, usher: OneNode) -> None:
    prices, plans = {}, {}
    for code, terms in {
        "large": {"seats": 4, "units": {"cores": {"amount": 64}}},
        "small": {"seats": 2, "units": {"cores": {"amount": 16}}},
        "named": {"seats": 4, "holder": "named_user"},
    }.items():
        add_plan(usher, code, **terms)
        prices[code] = vendor.stripe.add_price(code, 500_000, "year")
        plans[code] = vendor.offer(code, kind="subscription", prices=[prices[code]], whole_plan=True)
    sale = vendor.buy(vendor.admin(), plan_id=plans["large"], price=prices["large"], seats=None)

    def warnings(code: str) -> list[str]:
        return list(sale.post("billing/preview", {"price": prices[code]}).body["losses"]["warnings"])

    assert warnings("small") == ["Your license goes from 4 seats to 2.", "It goes from 64 cores to 16."]
    assert warnings("named")[0] == "Your license admits only people who sign in and have an assigned seat."
    sale.change(price=prices["named"])
    assert sale.terms()["seats"]["assigned"] == 1
    assert warnings("large") == ["Your license refuses applications that do not say how many units they need."]


def test_buyer_gets_a_named_seat_when_a_switch_to_a_named_plan_is_paid_later(vendor: Vendor, stripe: Stripe) -> None:
    add_plan(vendor.usher, "named", holder="named_user")
    price = stripe.add_price("Named", 9_900)
    vendor.offer("named", kind="subscription", prices=[price])
    sale = vendor.buy(vendor.admin())
    stripe.set_card(sale.subscription, works=False)
    assert not sale.change(price=price)["applied"]
    stripe.set_card(sale.subscription, works=True)
    [invoice] = stripe.store.all("invoice", status="open")
    stripe.call("POST", f"/v1/invoices/{invoice['id']}/pay")
    vendor.settle()
    assert (sale.terms()["plan"]["code"], sale.terms()["seats"]["assigned"]) == ("named", 1)

    # The seat is assigned only once: a later change does not assign it again.
    [assigned] = sale.buyer.must("GET", f"/licenses/{sale.license}/assignments")["items"]
    sale.post("unassign", {"email": assigned["email"]})
    assert sale.change(seats=6)["applied"]
    assert sale.terms()["seats"]["assigned"] == 0


def test_update_period_is_stored_in_the_plan(vendor: Vendor, usher: OneNode) -> None:
    shop = Shop(vendor)
    usher.must("PATCH", f"/plans/{shop.plan}", {"updates_days": 730})
    new = {"plan": shop.plan, "customer": "EXAMPLE-1"}
    made = usher.must("POST", "/licenses", new | {"starts_at": "2026-01-01"})
    assert seconds(made["updates_until"]) == seconds("2028-01-01T00:00:00Z")
    assert "updates_until" not in usher.must("POST", "/licenses", new | {"updates_until": None})
    assert shop.terms(shop.buy()["license_id"])[2] == next_year(next_year(vendor.stripe.store.now))
    offer = {"kind": "one_time", "prices": [shop.price], "renewal_prices": [shop.renewal]}
    assert (
        "the plan has 730 days"
        in usher.call("PUT", f"/plans/{shop.plan}/offer", offer | {"updates_days": 1}).body["detail"]
    )
    assert usher.must("PUT", f"/plans/{shop.plan}/offer", offer)["updates_days"] == 730

    add_plan(usher, "basic", updates_days=30)
    free = usher.must(
        "POST", "/billing/purchases", {"plan_id": vendor.offer("basic", kind="free"), "customer_id": vendor.customer()}
    )
    assert shop.terms(free["license_id"])[2] is not None
    assert (
        "updates_until"
        not in vendor.buy(
            customer_id=usher.must("GET", f"/licenses/{free['license_id']}")["customer"]["id"],
            license_id=free["license_id"],
        ).terms()
    )


def test_subscription_refund_is_reported_as_a_refund(vendor: Vendor, usher: OneNode, relay: Relay) -> None:
    usher.must("PUT", "/mail/settings", relay.settings())
    sale = vendor.buy()
    vendor.stripe.call("POST", "/v1/refunds", {"charge": vendor.stripe.last_charge(sale.subscription)})
    assert sale.outcome() == ("refunded", "LICENSE_EXPIRED")
    assert sorted(mail["kind"] for mail in usher.must("GET", "/mails")["items"]) == ["key", "refunded"]
    assert [each["returned"] for each in usher.must("GET", f"/licenses/{sale.license}/billing/invoices")["items"]] == [
        8700
    ]
    until(lambda: usher.must("GET", f"/audit?about={sale.license}&command=refund_payment")["items"], "the timeline")


def test_the_status_names_a_payment_that_needs_attention(vendor: Vendor, usher: OneNode) -> None:
    bought = Shop(vendor).buy()
    assert (usher.must("GET", "/cluster")["notices"], acquire(usher, bought["key"])) == ([], "granted")
    vendor.stripe.open_dispute(bought["charge"])
    vendor.settle()
    [notice] = usher.must("GET", "/cluster")["notices"]
    assert bought["id"] in notice and "disputed" in notice
