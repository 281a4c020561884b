"""The stand-in behaves as Stripe documents it, when the official Python SDK calls it."""

import contextlib
import json
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread

import pytest
import stripe as sdk

from .stand_in import DAY, HOUR, Stripe
from .stand_in.store import API_VERSION

APRIL_1 = 1_775_001_600


class Account:
    """A customer who has bought three seats for 10.00 each on April 1."""

    def __init__(self, stripe: Stripe) -> None:
        stripe.store.now = APRIL_1
        self.client = sdk.StripeClient(stripe.key, stripe_version=API_VERSION, base_addresses={"api": stripe.url})
        self.v1 = self.client.v1
        self.price = stripe.add_price("Pro", 1000)
        self.customer = self.v1.customers.create({"email": "ada@buyer.example"}).id
        session = self.v1.checkout.sessions.create(
            {
                "mode": "subscription",
                "customer": self.customer,
                "line_items": [{"price": self.price, "quantity": 3}],
                "success_url": "https://vendor.example/done",
                "metadata": {"of": "session"},
                "subscription_data": {"metadata": {"for": "subscription"}},
            }
        )
        self.id = stripe.complete_checkout(session.id)

    def subscription(self) -> sdk.Subscription:
        return self.v1.subscriptions.retrieve(self.id)

    def item(self) -> sdk.SubscriptionItem:
        return self.subscription().items.data[0]

    def invoice(self) -> sdk.Invoice:
        return self.v1.invoices.list({"subscription": self.id}).data[0]

    def change_seats(self, seats: int) -> None:
        self.v1.subscriptions.update(
            self.id,
            {
                "items": [{"id": self.item().id, "quantity": seats}],
                "proration_behavior": "always_invoice",
                "payment_behavior": "pending_if_incomplete",
            },
        )


@pytest.fixture
def account(stripe: Stripe) -> Account:
    return Account(stripe)


@contextlib.contextmanager
def receiver() -> Iterator[tuple[str, list[tuple[str, str]]]]:
    """A URL, and the bodies and signatures that were sent to it."""
    received: list[tuple[str, str]] = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["content-length"]))
            received.append((body.decode(), self.headers["stripe-signature"]))
            self.send_response_only(204)
            self.end_headers()

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/", received
        server.shutdown()


def test_subscription_stays_active_while_its_renewal_is_not_yet_paid(stripe: Stripe, account: Account) -> None:
    assert account.subscription().to_dict()["metadata"] == {"for": "subscription"}
    stripe.advance(30 * DAY)
    assert (account.subscription().status, account.invoice().status) == ("active", "draft")
    assert account.item().current_period_end == APRIL_1 + 61 * DAY
    stripe.advance(HOUR)
    assert (account.invoice().status, account.invoice().total) == ("paid", 3000)


def test_a_change_costs_what_its_preview_says_and_fewer_seats_give_credit(stripe: Stripe, account: Account) -> None:
    stripe.advance(15 * DAY)
    preview = account.v1.invoices.create_preview(
        {
            "subscription": account.id,
            "subscription_details": {
                "items": [{"id": account.item().id, "quantity": 5}],
                "proration_behavior": "always_invoice",
            },
        }
    )
    assert ([line.amount for line in preview.lines], account.item().quantity) == ([-1500, 2500], 3)
    account.change_seats(5)
    assert account.invoice().amount_due == preview.amount_due == 1000
    account.change_seats(4)
    stripe.advance(16 * DAY)
    assert (account.invoice().total, account.invoice().amount_due) == (4000, 3500)


def test_a_seat_increase_is_applied_only_after_its_payment(stripe: Stripe, account: Account) -> None:
    stripe.set_card(account.id, works=False)
    account.change_seats(5)
    assert (account.subscription().status, account.item().quantity) == ("active", 3)
    stripe.advance(DAY)
    assert (account.subscription().pending_update, account.invoice().status) == (None, "void")
    account.change_seats(6)
    account.v1.invoices.pay(account.invoice().id, {"paid_out_of_band": True})
    assert account.item().quantity == 6


def test_new_card_triggers_no_payment_and_an_old_idempotency_key_stays_declined(
    stripe: Stripe, account: Account
) -> None:
    stripe.set_card(account.id, works=False)
    stripe.advance(31 * DAY)
    for works in (False, True):
        stripe.set_card(account.id, works)
        with pytest.raises(sdk.CardError):
            account.v1.invoices.pay(account.invoice().id, options={"idempotency_key": "first"})
    with pytest.raises(sdk.IdempotencyError):
        account.v1.customers.create(options={"idempotency_key": "first"})
    assert account.subscription().status == "past_due"
    account.v1.invoices.pay(account.invoice().id)
    assert account.subscription().status == "active"


def test_eight_failed_payments_cancel_the_subscription_and_lists_then_hide_it(stripe: Stripe, account: Account) -> None:
    stripe.set_card(account.id, works=False)
    stripe.advance(45 * DAY)
    assert (account.subscription().status, account.invoice().attempt_count) == ("canceled", 8)
    assert (len(account.v1.subscriptions.list()), len(account.v1.subscriptions.list({"status": "all"}))) == (0, 1)
    failures = account.v1.events.list({"types": ["invoice.payment_failed"], "limit": 3})
    assert len({event.id for event in failures.auto_paging_iter()}) == 8


def test_cancelling_in_the_portal_sets_cancel_at_and_not_cancel_at_period_end(stripe: Stripe, account: Account) -> None:
    stripe.cancel_in_portal(account.id)
    assert (account.subscription().cancel_at, account.subscription().cancel_at_period_end) == (
        APRIL_1 + 30 * DAY,
        False,
    )
    stripe.advance(40 * DAY)
    assert (account.subscription().ended_at, len(account.v1.invoices.list())) == (APRIL_1 + 30 * DAY, 1)


def test_refund_can_be_traced_to_its_invoice_and_does_not_change_it(stripe: Stripe, account: Account) -> None:
    intent = str(account.v1.refunds.create({"charge": stripe.last_charge(account.id)}).payment_intent)
    payments = account.v1.invoice_payments.list({"payment": {"type": "payment_intent", "payment_intent": intent}})
    assert [payment.invoice for payment in payments] == [account.invoice().id]
    assert (account.subscription().status, account.invoice().status) == ("active", "paid")


def test_a_purchase_by_invoice_is_active_until_it_is_overdue(stripe: Stripe, account: Account) -> None:
    account.id = account.v1.subscriptions.create(
        {
            "customer": account.customer,
            "items": [{"price": account.price}],
            "collection_method": "send_invoice",
            "days_until_due": 10,
        }
    ).id
    for days, status in ((9, "active"), (2, "past_due")):
        stripe.advance(days * DAY)
        assert (account.subscription().status, account.invoice().status) == (status, "open")


def test_unknown_parameters_objects_and_keys_are_refused(account: Account) -> None:
    with pytest.raises(sdk.InvalidRequestError, match="unknown parameter: quantity"):
        account.client.raw_request("post", f"/v1/subscriptions/{account.id}", quantity=2)
    with pytest.raises(sdk.InvalidRequestError, match="No such invoice"):
        account.v1.invoices.retrieve(account.id)
    with pytest.raises(sdk.AuthenticationError):
        account.v1.prices.list(options={"api_key": "sk_test_other"})


def test_stripe_mock_can_duplicate_lose_and_reorder_webhooks(stripe: Stripe, account: Account) -> None:
    with receiver() as (url, received):
        endpoint = stripe.add_endpoint(url)
        for name, endpoint.mode in (("a", "double"), ("b", "lose"), ("c", "hold"), ("d", "hold")):
            account.v1.customers.update(account.customer, {"name": name})
        endpoint.release(reverse=True)
        endpoint.drain()
    events = [account.client.construct_event(*each, endpoint.secret) for each in received]
    assert [event.data.object["name"] for event in events] == ["a", "a", "d", "c"]


def test_thin_events_are_signed_and_name_their_object(stripe: Stripe, account: Account) -> None:
    with receiver() as (url, received):
        endpoint = stripe.add_endpoint(url, thin=True)
        account.v1.subscriptions.cancel(account.id)
        endpoint.drain()
    [(body, signature)] = received
    event = account.client.parse_event_notification(body, signature, endpoint.secret)
    assert event.type == "v1.customer.subscription.deleted"
    assert stripe.call("GET", json.loads(body)["related_object"]["url"])["id"] == account.id
    with pytest.raises(sdk.SignatureVerificationError):
        account.client.parse_event_notification(body, signature, "whsec_other")
