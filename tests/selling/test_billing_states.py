"""A license follows its subscription. tests/billing/examples has more cases of each rule, without a server."""

from concurrent.futures import ThreadPoolExecutor
from typing import Literal

import pytest

from .relay import Relay
from .servers import OneNode
from .stand_in import DAY, Stripe
from .vendor import Vendor, sign_up

GRACE = 15 * DAY


def test_only_a_paid_renewal_extends_the_license(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy()
    paid = sale.period_end()
    stripe.set_card(sale.subscription, works=False)
    stripe.store.after_last_retry = "unpaid"
    stripe.advance(paid - stripe.store.now + 1)
    assert (sale.seen()["state"], sale.end()) == ("active", paid + GRACE)
    stripe.advance(DAY)
    assert (sale.outcome(), sale.end()) == (("payment_failed", "granted"), paid + GRACE)
    assert sale.post("billing/pay").body["code"] == "STRIPE_REFUSED"
    stripe.advance(35 * DAY)
    assert (sale.seen()["state"], sale.end()) == ("unpaid", paid)
    stripe.set_card(sale.subscription, works=True)
    announced, charges = sale.seen()["amount_due"], len(stripe.store.all("charge"))
    history = sale.post("billing/pay").body["history"]
    charged = sum(charge["amount"] for charge in stripe.store.all("charge")[:-charges])
    assert (announced, charged, sale.seen()["amount_due"]) == (2 * 3 * 2900, announced, 0)
    assert [step["status"] for step in (history[0], *history[-3:])] == ["active", "unpaid", "past_due", "active"]
    assert sale.end() == sale.period_end() + GRACE


@pytest.mark.parametrize(("policy", "answer"), [("end", "granted"), ("revoke", "LICENSE_REVOKED")])
def test_a_dispute_that_is_lost_after_the_renewal_ends_the_subscription(
    usher: OneNode, stripe: Stripe, policy: str, answer: str
) -> None:
    sale = Vendor(usher, stripe, on_refund=policy).buy()
    dispute = stripe.open_dispute(stripe.last_charge(sale.subscription))
    stripe.advance(40 * DAY)
    stripe.close_dispute(dispute, won=False)
    assert (sale.outcome(), sale.end()) == (("refunded", answer), sale.period_end())
    assert (sale.at_stripe("GET")["status"], sale.seen()["alert"]) == ("canceled", True)
    assert usher.must("GET", "/billing/figures")["at_risk_total"] == 1
    kinds = {mail["kind"] for mail in usher.must("GET", "/mails")["items"]}
    assert kinds == {"key", "cancelled" if policy == "end" else "ended"}


def test_dispute_over_added_seats_is_reported_even_if_it_is_lost_after_the_next_renewal(
    vendor: Vendor, stripe: Stripe
) -> None:
    sale = vendor.buy()
    sale.change(seats=5)
    dispute = stripe.open_dispute(stripe.last_charge(sale.subscription))
    stripe.advance(40 * DAY)
    stripe.close_dispute(dispute, won=False)
    assert (sale.outcome(), sale.seen()["alert"]) == (("active", "granted"), True)
    [at_risk] = vendor.usher.must("GET", "/billing/figures")["at_risk"]
    assert "dispute" in at_risk["explanation"]


def test_open_dispute_flags_or_suspends_the_license_until_it_is_decided(usher: OneNode, stripe: Stripe) -> None:
    vendor = Vendor(usher, stripe, thin=True)
    won, lost = vendor.buy(), vendor.buy()
    disputes = [stripe.open_dispute(stripe.last_charge(sale.subscription)) for sale in (won, lost)]
    assert won.outcome() == ("disputed", "granted") and won.seen()["alert"]
    usher.must("PATCH", "/billing/settings", {"on_dispute": "suspend"})
    assert won.outcome() == ("disputed", "LICENSE_SUSPENDED")
    stripe.close_dispute(disputes[0], won=True)
    stripe.close_dispute(disputes[1], won=False)
    assert (won.outcome(), lost.outcome()) == (("active", "granted"), ("refunded", "LICENSE_EXPIRED"))


def test_paused_subscription_suspends_the_license_and_manual_actions_take_precedence(vendor: Vendor) -> None:
    sale, abused = vendor.buy(), vendor.buy()
    abused.post("suspend", {"reason": "shared in public"})
    sale.post("extend", {"expires_at": "2099-01-01"})
    vendor.usher.must("PATCH", f"/licenses/{sale.license}", {"seats": 7})
    for action, outcome in ("/pause", ("paused", "LICENSE_SUSPENDED")), ("/resume", ("active", "granted")):
        sale.at_stripe("POST", action)
        abused.at_stripe("POST", action)
        assert sale.outcome() == outcome
        assert abused.outcome() == (outcome[0], "LICENSE_SUSPENDED")
    assert (sale.terms()["seats"]["limit"], sale.terms()["expires_at"][:4]) == (7, "2099")


def test_subscription_paid_by_bank_debit_gets_its_license_when_the_money_arrives(
    vendor: Vendor, stripe: Stripe
) -> None:
    purchase = vendor.start()
    complete = f"/billing/purchases/{purchase}/complete"
    assert vendor.usher.must("POST", complete)["status"] == "checkout"
    subscription = stripe.complete_checkout(purchase, paid=False)
    assert vendor.usher.must("POST", complete)["status"] == "pending"
    again = {
        "plan_id": vendor.pro,
        "price": vendor.monthly,
        "customer_id": vendor.subscriptions()[subscription]["customer_id"],
    }
    assert vendor.usher.call("POST", "/billing/purchases", again).status == 409
    stripe.call("POST", f"/v1/invoices/{stripe.store.all('invoice')[0]['id']}/pay", {"paid_out_of_band": True})
    assert vendor.subscriptions()[subscription]["license_id"]


def test_license_bought_by_invoice_works_at_once_but_only_lasts_if_the_invoice_is_paid(
    vendor: Vendor, stripe: Stripe, relay: Relay
) -> None:
    price = stripe.add_price("Enterprise", 50000, "year")
    plan = vendor.offer("enterprise", kind="invoice", prices=[price], seats_max=1000)
    admin, order = sign_up(vendor.usher, relay, "ann@acme.example"), {"plan_id": plan, "seats": 50}
    assert vendor.admin().call("POST", "/billing/purchases", order).status == 403
    first, repeated = (admin.call("POST", "/billing/purchases", order, idempotency_key="once") for _ in range(2))
    assert first == repeated and first.body["status"] == "complete"
    sale = vendor.complete(first.body["id"], admin)
    assert (sale.outcome(), sale.end()) == (("invoice_open", "granted"), stripe.store.now + 30 * DAY + GRACE)
    assert admin.call("POST", "/billing/purchases", order).status == 409
    assert sale.post("billing/preview", {"seats": 1}).status == 409, "unpaid time must give no credit"
    assert sale.post("billing/preview", {"price": vendor.yearly}).status == 400
    [invoice] = admin.must("GET", f"/licenses/{sale.license}/billing/invoices")["items"]
    stripe.call("POST", f"/v1/invoices/{invoice['id']}/pay", {"paid_out_of_band": True})
    assert (sale.seen()["state"], sale.end()) == ("active", sale.period_end() + GRACE)
    assert admin.must("POST", "/billing/purchases", order)["license_id"] != sale.license

    sale.change(seats=900)
    assert sale.terms()["seats"]["limit"] == 900
    added = stripe.store.all("invoice")[0]
    sale.change(seats=901)
    added["due_date"] = stripe.store.now - GRACE
    sale.at_stripe("POST")
    assert (sale.terms()["seats"]["limit"], sale.seen()["alert"]) == (50, True)
    stripe.call("POST", f"/v1/invoices/{added['id']}/pay", {"paid_out_of_band": True})
    assert (sale.terms()["seats"]["limit"], sale.seen()["alert"]) == (901, False)


def test_only_the_vendor_can_order_more_than_ten_seats_by_invoice(vendor: Vendor, stripe: Stripe, relay: Relay) -> None:
    order = {"plan_id": vendor.offer("pro", kind="invoice", prices=[vendor.monthly]), "seats": 11}
    admin = sign_up(vendor.usher, relay, "ann@acme.example")
    assert "1 to 10" in admin.call("POST", "/billing/purchases", order).body["detail"]
    assert vendor.complete(vendor.start(seats=500)).terms()["seats"]["limit"] == 500
    sale = vendor.complete(vendor.start(admin, seats=10), admin)
    assert sale.post("billing/preview", {"seats": 11}).status == 400
    vendor.offer("pro", kind="not_for_sale")
    assert sale.post("billing/preview", {"seats": 11}).status == 400


def test_one_mailbox_can_have_only_one_unpaid_order_even_across_customers(
    vendor: Vendor, stripe: Stripe, relay: Relay
) -> None:
    order = {"plan_id": vendor.offer("pro", kind="invoice", prices=[vendor.monthly]), "seats": 10}
    joes = [sign_up(vendor.usher, relay, f"joe{tag}@acme.example") for tag in ("", "+1", "+2")]
    with ThreadPoolExecutor() as pool:
        statuses = list(pool.map(lambda joe: joe.call("POST", "/billing/purchases", order).status, joes))
    assert sorted(statuses) == [200, 409, 409]
    refused = joes[statuses.index(409)]
    assert "with your e-mail address is not paid" in refused.call("POST", "/billing/purchases", order).body["detail"]

    [invoice] = stripe.store.all("invoice")
    sign_up(vendor.usher, relay, "ida@acme.example").must("POST", "/billing/purchases", order)
    stripe.call("POST", f"/v1/invoices/{invoice['id']}/pay", {"paid_out_of_band": True})
    vendor.settle()
    refused.must("POST", "/billing/purchases", order)
    assert joes[statuses.index(200)].call("POST", "/billing/purchases", order).status == 409


@pytest.mark.parametrize("interval", ["year", "month"])
def test_unpaid_upgrade_reverts_to_the_previous_terms_until_it_is_paid(
    vendor: Vendor, stripe: Stripe, interval: str
) -> None:
    def pay() -> None:
        stripe.call("POST", f"/v1/invoices/{stripe.store.all('invoice')[0]['id']}/pay", {"paid_out_of_band": True})

    def granted() -> tuple[str, int, bool]:
        return sale.terms()["plan"]["code"], sale.terms()["seats"]["limit"], sale.seen()["alert"]

    better = stripe.add_price("Enterprise", 90000, interval)
    vendor.offer("enterprise", kind="invoice", prices=[better])
    vendor.offer("pro", kind="invoice", prices=[vendor.yearly])
    sale = vendor.complete(vendor.start(price=vendor.yearly))
    pay()
    vendor.settle()
    sale.change(price=better, seats=2)
    assert granted() == ("enterprise", 2, False)
    stripe.store.all("invoice")[0]["due_date"] = stripe.store.now - GRACE - DAY
    sale.at_stripe("POST")
    assert granted() == ("pro", 3, True)
    pay()
    assert granted() == ("enterprise", 2, False)


def test_chargeback_of_a_subscription_change_blocks_further_changes_until_the_renewal(
    vendor: Vendor, stripe: Stripe
) -> None:
    sale = vendor.buy()
    sale.change(seats=5)
    date = sale.post("billing/preview", {"seats": 50}).body["proration_date"]
    stripe.close_dispute(stripe.open_dispute(stripe.last_charge(sale.subscription)), won=False)
    assert sale.terms()["seats"]["limit"] == 3
    for seats in (50, 2):
        refused = sale.post("billing/change", {"seats": seats, "proration_date": date})
        assert refused.status == 409 and "charged back" in refused.body["detail"]
    stripe.advance(sale.period_end() - stripe.store.now + DAY)
    assert sale.terms()["seats"]["limit"] == 5
    assert sale.post("billing/preview", {"seats": 50}).status != 409


@pytest.mark.parametrize("status", ["unpaid", "canceled"])
def test_reconciliation_fetches_a_stopped_subscription_with_an_amount_due(
    vendor: Vendor, stripe: Stripe, status: Literal["unpaid", "canceled"]
) -> None:
    sale = vendor.buy()
    stripe.set_card(sale.subscription, works=False)
    stripe.store.after_last_retry = status
    stripe.advance(sale.period_end() - stripe.store.now + 25 * DAY)
    assert (sale.seen()["status"], sale.seen()["amount_due"]) == (status, 8700)
    stripe.store.all("invoice")[0]["status"] = "void"
    # A new price triggers the same reconciliation as the daily run.
    vendor.offer("quick", kind="subscription", prices=[stripe.add_price("Quick", 100)])
    assert sale.seen()["amount_due"] == 0


def test_subscription_with_a_voided_renewal_invoice_counts_as_at_risk(vendor: Vendor, stripe: Stripe) -> None:
    stripe.store.now -= 36 * DAY
    sale = vendor.buy()
    with stripe.lock:
        stripe.advance(sale.period_end() - stripe.store.now)
        stripe.store.all("invoice")[0]["status"] = "void"
    assert sale.seen()["alert"] and vendor.usher.must("GET", "/billing/figures")["at_risk_total"] == 1


def test_subscriptions_not_sold_by_usher_are_listed_but_never_changed(vendor: Vendor, stripe: Stripe) -> None:
    price, payer = stripe.add_price("Coffee", 500), stripe.call("POST", "/v1/customers", {"name": "Other"})["id"]
    id = stripe.call("POST", "/v1/subscriptions", {"customer": payer, "items.0.price": price, "trial_period_days": 5})[
        "id"
    ]
    assert vendor.subscriptions()[id]["state"] == "unmapped_price"
    prices = vendor.usher.must("GET", "/billing/prices")["items"]
    assert [each["product_name"] for each in prices if not each["plan_id"]] == ["Coffee"]
    vendor.offer("quick", kind="subscription", prices=[price])
    assert vendor.subscriptions()[id]["state"] == "unknown_customer"
    assert {request.method for request in stripe.requests} == {"GET"}
    stripe.call("POST", f"/v1/subscriptions/{id}", {"metadata.usher_customer": vendor.customer()})
    vendor.settle()
    sale = vendor.complete(id)
    assert sale.end() == stripe.store.now + 6 * DAY
    stripe.store.objects[id]["status"] = "invented_later"
    sale.at_stripe("POST")
    assert sale.outcome() == ("unsupported", "granted")
