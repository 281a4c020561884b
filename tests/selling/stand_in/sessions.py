"""Sessions of Checkout and of the customer portal."""

from . import subscriptions
from .catalog import price_for_sale
from .form import Form, Json, Refused
from .store import DAY, Store


def create_checkout(store: Store, form: Form) -> Json:
    if form["mode"] != "subscription":
        raise Refused("A recurring price needs the mode `subscription`.", param="mode")
    for feature, needed in (("automatic_tax", "address"), ("tax_id_collection", "name")):
        if form.flag(f"{feature}.enabled") and form.get(f"customer_update.{needed}") != "auto":
            raise Refused(f"With an existing customer, {feature} needs customer_update[{needed}]=auto.")
    # The session's own metadata are not copied to the subscription.
    order = form.below("subscription_data")
    order["customer"] = store.get("customer", form["customer"])["id"]
    order["items.0.price"] = price_for_sale(store, form["line_items.0.price"])["id"]
    order["items.0.quantity"] = str(form.number("line_items.0.quantity"))
    session = store.add(
        "checkout.session",
        cancel_url=form.get("cancel_url"),
        client_reference_id=form.get("client_reference_id"),
        customer=order["customer"],
        expires_at=store.now + DAY,
        metadata=form.below("metadata"),
        mode="subscription",
        payment_status="unpaid",
        status="open",
        subscription=None,
        success_url=form["success_url"],
        _order=order,
    )
    session["url"] = f"{store.url}/checkout/{session['id']}"
    return session


def complete_checkout(store: Store, session: Json, paid: bool = True, by_debit: bool = False) -> Json:
    """Returns the subscription. If it is not paid yet, it is incomplete, or already active with a bank debit."""
    _require_open(session)
    store.get("customer", session["customer"])["_card"] = "good" if paid else ""
    subscription = subscriptions.create(store, session["_order"], by_debit)
    payment = "no_payment_required" if subscription["trial_end"] else "paid" if paid else "unpaid"
    session |= {"status": "complete", "payment_status": payment, "subscription": subscription["id"], "url": None}
    store.emit("checkout.session.completed", session)
    return subscription


def expire_checkout(store: Store, session: Json, _: Form | None = None) -> Json:
    _require_open(session)
    session |= {"status": "expired", "url": None}
    store.emit("checkout.session.expired", session)
    return session


def create_portal(store: Store, form: Form) -> Json:
    customer = store.get("customer", form["customer"])["id"]
    session = store.add("billing_portal.session", customer=customer, return_url=form["return_url"])
    session["url"] = f"{store.url}/portal/{session['id']}"
    return session


def _require_open(session: Json) -> None:
    if session["status"] != "open":
        raise Refused(f"This Checkout Session is {session['status']}.")
