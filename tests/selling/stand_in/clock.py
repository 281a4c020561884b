"""What Stripe does when time passes."""

from collections.abc import Callable, Iterator

from . import invoices, sessions, subscriptions
from .form import Json
from .store import Store


def advance(store: Store, to: int) -> None:
    while due := [(at, action, about) for at, action, about in _scheduled(store) if at is not None and at <= to]:
        at, action, about = min(due, key=lambda step: step[0])
        store.now = max(store.now, at)
        action(store, about)
    store.now = to


def _scheduled(store: Store) -> Iterator[tuple[int | None, Callable[[Store, Json], object], Json]]:
    """Of two steps with the same time, the first is done first."""
    for subscription in store.all("subscription", ended_at=None):
        yield subscription["cancel_at"], subscriptions.cancel, subscription
        if subscription["pending_update"]:
            yield subscription["pending_update"]["expires_at"], subscriptions.expire_pending_update, subscription
        if subscription["status"] == "incomplete":
            yield subscription["created"] + subscriptions.INCOMPLETE_FOR, subscriptions.expire_incomplete, subscription
        elif subscription["status"] != "paused":
            yield invoices.item_of(subscription)["current_period_end"], subscriptions.renew, subscription
    for invoice in store.all("invoice"):
        yield invoice["automatically_finalizes_at"] or invoice["next_payment_attempt"], invoices.collect, invoice
        yield invoice["_overdue_at"], invoices.become_overdue, invoice
    for session in store.all("checkout.session", status="open"):
        yield session["expires_at"], sessions.expire_checkout, session
