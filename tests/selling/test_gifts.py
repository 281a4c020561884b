"""What staff give to a subscriber, and their suspensions, beside what happens at Stripe."""

from .stand_in import DAY
from .test_billing_one_time import add_plan
from .test_top_ups import TopUpShop
from .vendor import Vendor, acquire

GRACE = 15 * DAY


def test_given_days_outlast_a_payment_and_a_cancellation_but_not_a_refund(vendor: Vendor) -> None:
    sale, stripe = vendor.buy(), vendor.stripe
    vendor.usher.must("POST", f"/licenses/{sale.license}/extend", {"by": "30d"})
    stripe.advance(32 * DAY)
    assert sale.end() == sale.period_end() + GRACE + 30 * DAY
    stripe.cancel_in_portal(sale.subscription)
    assert sale.end() == sale.period_end() + 30 * DAY
    paid_until = sale.end() - 30 * DAY
    stripe.call("POST", "/v1/refunds", {"charge": stripe.last_charge(sale.subscription)})
    assert sale.end() <= paid_until - 28 * DAY


def test_pause_during_a_suspension_by_staff_remains_after_the_reinstatement(vendor: Vendor) -> None:
    sale, usher = vendor.buy(), vendor.usher
    usher.must("POST", f"/licenses/{sale.license}/suspend", {"reason": "under review"})
    sale.at_stripe("POST", "/pause")
    vendor.settle()
    usher.must("POST", f"/licenses/{sale.license}/reinstate")
    assert acquire(usher, sale.key) == "LICENSE_SUSPENDED"
    sale.at_stripe("POST", "/resume")
    assert sale.outcome() == ("active", "granted")


def test_buyer_adds_a_seat_to_a_given_plan_and_gets_the_announced_allowance(vendor: Vendor) -> None:
    shop, usher = TopUpShop(vendor), vendor.usher
    add_plan(usher, "large", meters={"pages": {"allowance": 5000, "per_seat": True}})
    sale = vendor.buy(shop.buyer, seats=2)
    usher.must("PATCH", f"/licenses/{sale.license}", {"plan": "large"})
    shop.spend(sale.key, 4000)
    [announced] = shop.buyer.must("POST", f"/licenses/{sale.license}/billing/preview", {"seats": 3})["meters"]
    assert sale.change(seats=3)["applied"]
    [meter] = usher.must("GET", f"/licenses/{sale.license}/meters")["items"]
    assert announced["after"]["allowance"] == meter["allowance"] == 15_000


def test_buyer_is_warned_that_given_seats_lapse(vendor: Vendor) -> None:
    sale = vendor.buy(vendor.admin(), seats=3)
    vendor.usher.must("PATCH", f"/licenses/{sale.license}", {"seats": 10})
    assert sale.post("billing/preview", {"seats": 4}).body["license"]["losses"]["sentences"] == [
        "Your license goes from 10 seats to 4.",
        "The seats that the vendor gave you end with this change.",
    ]


def test_free_license_that_staff_move_to_another_plan_counts_as_sold_by_hand(vendor: Vendor) -> None:
    shop, usher = TopUpShop(vendor), vendor.usher
    license = f"/licenses/{shop.take_free()['license_id']}"
    usher.must("PATCH", license, {"plan": "home"})
    billing = usher.must("GET", f"{license}/billing")
    assert (billing["source"], billing["can_buy"]) == ("manual", False)


def test_buyers_change_is_refused_if_staff_gave_seats_since_its_preview(vendor: Vendor) -> None:
    sale = vendor.buy(seats=3)
    preview = sale.post("billing/preview", {"seats": 4}).body
    vendor.usher.must("PATCH", f"/licenses/{sale.license}", {"seats": 10})
    change = {"seats": 4, "proration_date": preview["proration_date"]}
    seen = f'"{preview["license"]["version"]}"'
    refused = vendor.usher.call("POST", f"/licenses/{sale.license}/billing/change", change, if_match=seen)
    assert (refused.status, sale.terms()["seats"]["limit"]) == (409, 10)
