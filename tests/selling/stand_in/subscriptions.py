"""Subscriptions with one item, in the flexible billing mode."""

from . import invoices
from .catalog import period_end, price_for_sale
from .form import Form, Json, Refused
from .invoices import item_of, line, set_status
from .store import DAY, HOUR, Store, listed, new_id

INCOMPLETE_FOR = 23 * HOUR


def create(store: Store, form: Form, by_debit: bool = False) -> Json:
    price, quantity = price_for_sale(store, form["items.0.price"]), form.number("items.0.quantity", 1)
    customer = store.get("customer", form["customer"])
    method = form.choice("collection_method", "charge_automatically", "send_invoice")
    by_invoice = method == "send_invoice"
    if by_invoice and not customer["email"]:
        raise Refused("Missing email. To send invoices, the customer must have a valid email.")
    if form.flag("automatic_tax.enabled") and not customer["address"]:
        raise Refused("The customer's location is not known.", code="customer_tax_location_invalid")
    trial_end = store.now + form.number("trial_period_days") * DAY if "trial_period_days" in form else None
    subscription = store.add(
        "subscription",
        **dict.fromkeys(["cancel_at", "canceled_at", "ended_at", "pending_update", "_pending_invoice"]),
        billing_mode={"type": "flexible"},
        cancel_at_period_end=False,
        collection_method=method,
        currency=price["currency"],
        customer=customer["id"],
        days_until_due=form.number("days_until_due") if by_invoice else None,
        metadata=form.below("metadata"),
        status="trialing" if trial_end else "active" if by_invoice or by_debit else "incomplete",
        trial_end=trial_end,
        _prorations=[],
    )
    item = {"id": new_id("si"), "object": "subscription_item", "subscription": subscription["id"]}
    item |= {"price": price, "quantity": quantity, **_period(store.now, price, trial_end)}
    subscription["items"] = listed([item], "/v1/subscription_items")
    invoice = _bill(store, subscription, [line(store, item, 0 if trial_end else 1)], "subscription_create")
    store.emit("customer.subscription.created", subscription)
    if by_debit:
        invoices.finalize(store, invoice)
    elif not by_invoice:
        invoices.collect(store, invoice)
    return subscription


def update(store: Store, subscription: Json, form: Form) -> Json:
    _require_running(subscription)
    if form.below("items"):
        _change_item(store, subscription, form)
    if "cancel_at_period_end" in form or "cancel_at" in form:
        at_end = form.flag("cancel_at_period_end")
        given = form.number("cancel_at") if form.get("cancel_at") else None
        at = item_of(subscription)["current_period_end"] if at_end else given
        # `cancel_at_period_end=false` does not remove a date that the portal has set.
        if at or "cancel_at" in form or subscription["cancel_at_period_end"]:
            subscription |= {"cancel_at": at, "cancel_at_period_end": at_end, "canceled_at": at and store.now}
    subscription["metadata"] |= form.below("metadata")
    store.emit("customer.subscription.updated", subscription)
    return subscription


def preview(store: Store, form: Form) -> Json:
    subscription = store.get("subscription", form["subscription"])
    _require_running(subscription)
    details = form.below("subscription_details")
    item, lines = _prorate(store, subscription, details)
    if _proration_behavior(details) != "always_invoice":
        lines.append(line(store, item | _period(item["current_period_end"], item["price"])))
    invoice = store.objects.pop(invoices.draft(store, subscription, lines, "upcoming")["id"])
    return invoice | {"id": f"upcoming_{invoice['id']}"}


def cancel(store: Store, subscription: Json, _: Form | None = None) -> Json:
    _require_running(subscription)
    set_status(store, subscription, "canceled")
    return subscription


def cancel_in_portal(store: Store, subscription: Json) -> None:
    """Sets `cancel_at` and leaves `cancel_at_period_end` false."""
    update(store, subscription, Form(cancel_at=str(item_of(subscription)["current_period_end"])))


def pause(store: Store, subscription: Json, _: Form) -> Json:
    _require_running(subscription)
    set_status(store, subscription, "paused")
    store.emit("customer.subscription.paused", subscription)
    return subscription


def resume(store: Store, subscription: Json, _: Form) -> Json:
    if subscription["status"] != "paused":
        raise Refused("Only a paused subscription can be resumed.")
    subscription["status"] = "active"
    invoices.collect(store, renew(store, subscription))
    store.emit("customer.subscription.resumed", subscription)
    return subscription


def renew(store: Store, subscription: Json) -> Json:
    """The new period begins, and the status stays `active`, while the invoice is still a draft."""
    item = item_of(subscription)
    item |= _period(store.now, item["price"])
    invoice = _bill(store, subscription, [line(store, item)], "subscription_cycle")
    if subscription["status"] == "trialing":
        subscription["status"] = "active"
    if subscription["status"] == "unpaid":
        invoice["automatically_finalizes_at"] = None
    store.emit("customer.subscription.updated", subscription)
    return invoice


def expire_incomplete(store: Store, subscription: Json) -> None:
    invoices.void(store, store.objects[subscription["latest_invoice"]])
    set_status(store, subscription, "incomplete_expired")


def expire_pending_update(store: Store, subscription: Json) -> None:
    invoices.void(store, store.objects[subscription["_pending_invoice"]])
    subscription |= {"pending_update": None, "_pending_invoice": None}
    store.emit("customer.subscription.pending_update_expired", subscription)


def _require_running(subscription: Json) -> None:
    if subscription["ended_at"]:
        raise Refused("A canceled subscription cannot be changed.")


def _period(start: int, price: Json, end: int | None = None) -> Json:
    return {"current_period_start": start, "current_period_end": end or period_end(price, start)}


def _proration_behavior(form: Form) -> str:
    return form.choice("proration_behavior", "create_prorations", "always_invoice", "none")


def _bill(store: Store, subscription: Json, lines: list[Json], reason: str) -> Json:
    invoice = invoices.draft(store, subscription, subscription["_prorations"] + lines, reason)
    subscription |= {"latest_invoice": invoice["id"], "_prorations": []}
    return invoice


def _prorate(store: Store, subscription: Json, form: Form) -> tuple[Json, list[Json]]:
    """The changed item, and the lines that the change costs."""
    old = item_of(subscription)
    if form["items.0.id"] != old["id"]:
        raise Refused(f"No such subscription item: '{form['items.0.id']}'", code="resource_missing")
    is_same_price = form.get("items.0.price", old["price"]["id"]) == old["price"]["id"]
    price = old["price"] if is_same_price else price_for_sale(store, form["items.0.price"])
    if price["currency"] != subscription["currency"]:
        raise Refused("The price must have the currency of the subscription.")
    # A new price resets the quantity.
    new = old | {"price": price, "quantity": form.number("items.0.quantity", old["quantity"] if is_same_price else 1)}
    if new == old or subscription["status"] == "trialing" or _proration_behavior(form) == "none":
        return new, []
    start, end = old["current_period_start"], old["current_period_end"]
    # Stripe refuses a date outside the period. Here, the caller's clock does not move with ours.
    date = form.number("proration_date", store.now)
    date = date if start <= date <= end else store.now
    share = (end - date) / (end - start)
    if price["recurring"] == old["price"]["recurring"]:
        return new, [line(store, old, -share, date), line(store, new, share, date)]
    new |= _period(store.now, price)
    return new, [line(store, old, -share, date), line(store, new)]


def _change_item(store: Store, subscription: Json, form: Form) -> None:
    waits = form.choice("payment_behavior", "allow_incomplete", "pending_if_incomplete") == "pending_if_incomplete"
    if waits and (subscription["collection_method"] == "send_invoice" or "cancel_at_period_end" in form):
        raise Refused("This change does not support pending updates.", param="payment_behavior")
    item, lines = _prorate(store, subscription, form)
    if subscription["pending_update"]:
        expire_pending_update(store, subscription)
    if not lines or _proration_behavior(form) != "always_invoice":
        subscription["items"]["data"] = [item]
        subscription["_prorations"] += lines
        return
    invoice = _bill(store, subscription, lines, "subscription_update")
    if waits:
        subscription["pending_update"] = {"expires_at": store.now + INCOMPLETE_FOR, "subscription_items": [item]}
        subscription["_pending_invoice"] = invoice["id"]
    else:
        subscription["items"]["data"] = [item]
    invoices.collect(store, invoice)
