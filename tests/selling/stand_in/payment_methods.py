"""Cards and bank accounts, and which of them pays."""

from typing import Literal

from .form import Form, Json, Refused
from .store import Store

Behaviour = Literal["good", "declined", "needs_confirmation", "debit"]

TEST_CARDS: dict[str, Behaviour] = {"pm_card_visa": "good", "pm_card_chargeCustomerFail": "declined"}


def add(store: Store, customer: str, behaviour: Behaviour) -> Json:
    kind = "sepa_debit" if behaviour == "debit" else "card"
    # The clock stands still between a test's steps, but a person needs time to enter a card.
    created = max([store.now, *(each["created"] + 1 for each in store.all("payment_method", customer=customer))])
    owner = store.get("customer", customer)["id"]
    return store.add("payment_method", created=created, customer=owner, type=kind, _behaviour=behaviour)


def attach(store: Store, card: str, form: Form) -> Json:
    """Attaches a test card to a customer, as a new payment method with a new id."""
    if card not in TEST_CARDS:
        raise Refused(f"No such PaymentMethod: '{card}'", 404, code="resource_missing")
    return add(store, form["customer"], TEST_CARDS[card])


def save_in_portal(store: Store, customer: Json, behaviour: Behaviour) -> None:
    """Saves a payment method as the customer's default. A subscription's own default overrides it."""
    customer["invoice_settings"]["default_payment_method"] = add(store, customer["id"], behaviour)["id"]


def of_subscription(store: Store, subscription: Json) -> Json | None:
    """The order is that of docs.stripe.com/billing/revenue-recovery/smart-retries, without legacy sources."""
    customer = store.get("customer", subscription["customer"])
    id = subscription["default_payment_method"] or customer["invoice_settings"]["default_payment_method"]
    return store.get("payment_method", id) if id else None
