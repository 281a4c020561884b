"""Invoices, and how their payment changes the subscription."""

from .form import Form, Json, Refused
from .store import DAY, HOUR, Store, listed, new_id

ATTEMPTS_MAX = 8
RETRY_AFTER = 2 * DAY


def item_of(subscription: Json) -> Json:
    item: Json = subscription["items"]["data"][0]
    return item


def line(store: Store, item: Json, share: float = 1, since: int | None = None) -> Json:
    """A line for a share of the item's price. With `since`, it is a proration."""
    price = item["price"]
    what = f"{item['quantity']} x {store.get('product', price['product'])['name']}"
    details = {"subscription": item["subscription"], "subscription_item": item["id"], "proration": since is not None}
    return {
        "id": new_id("il"),
        "object": "line_item",
        "amount": round(price["unit_amount"] * item["quantity"] * share),
        "currency": price["currency"],
        "description": what if since is None else f"{'Unused' if share < 0 else 'Remaining'} time on {what}",
        "parent": {"type": "subscription_item_details", "subscription_item_details": details},
        "period": {"start": since or item["current_period_start"], "end": item["current_period_end"]},
        "pricing": {"type": "price_details", "price_details": {"price": price["id"], "product": price["product"]}},
        "quantity": item["quantity"],
    }


def draft(store: Store, subscription: Json, lines: list[Json], reason: str) -> Json:
    """A draft becomes final after an hour."""
    total = sum(each["amount"] for each in lines)
    return store.add(
        "invoice",
        amount_due=max(0, total + store.get("customer", subscription["customer"])["balance"]),
        attempt_count=0,
        automatically_finalizes_at=store.now + HOUR,
        billing_reason=reason,
        collection_method=subscription["collection_method"],
        currency=subscription["currency"],
        customer=subscription["customer"],
        due_date=None,
        hosted_invoice_url=None,
        invoice_pdf=None,
        lines=listed(lines, "/v1/invoices/lines"),
        next_payment_attempt=None,
        number=None,
        parent={"type": "subscription_details", "subscription_details": {"subscription": subscription["id"]}},
        status="draft",
        total=total,
        _overdue_at=None,
        _subscription=subscription["id"],
    )


def finalize(store: Store, invoice: Json, _: Form | None = None) -> Json:
    _require(invoice, "draft")
    customer = store.get("customer", invoice["customer"])
    owed = invoice["total"] + customer["balance"]
    customer["balance"] = min(0, owed)
    invoice |= {
        "amount_due": max(0, owed),
        "automatically_finalizes_at": None,
        "hosted_invoice_url": f"{store.url}/invoice/{invoice['id']}",
        "number": f"TEST-{sum(bool(each['number']) for each in store.all('invoice')) + 1:04}",
        "status": "open",
    }
    if invoice["collection_method"] == "send_invoice":
        days = store.objects[invoice["_subscription"]]["days_until_due"]
        invoice["due_date"] = invoice["_overdue_at"] = store.now + days * DAY
    store.emit("invoice.finalized", invoice)
    if invoice["amount_due"] == 0:
        _paid(store, invoice)
    return invoice


def collect(store: Store, invoice: Json) -> None:
    """One automatic attempt to get the invoice paid."""
    if invoice["status"] == "draft":
        finalize(store, invoice)
    if invoice["status"] != "open" or invoice["collection_method"] == "send_invoice":
        return
    invoice["attempt_count"] += 1
    if _charge(store, invoice):
        return
    subscription = store.objects[invoice["_subscription"]]
    is_owed = subscription["status"] != "incomplete" and subscription["_pending_invoice"] != invoice["id"]
    is_retried = is_owed and invoice["attempt_count"] < ATTEMPTS_MAX
    invoice["next_payment_attempt"] = store.now + RETRY_AFTER if is_retried else None
    store.emit("invoice.payment_failed", invoice)
    if is_owed:
        set_status(store, subscription, "past_due" if is_retried else store.after_last_retry)


def pay(store: Store, invoice: Json, form: Form) -> Json:
    if invoice["status"] == "draft":
        finalize(store, invoice)
    _require(invoice, "open")
    if form.flag("paid_out_of_band"):
        _paid(store, invoice)
    elif not _charge(store, invoice):
        store.emit("invoice.payment_failed", invoice)
        raise Refused("Your card was declined.", 402, type="card_error", code="card_declined")
    return invoice


def void(store: Store, invoice: Json, _: Form | None = None) -> Json:
    _require(invoice, "open")
    invoice |= {"status": "void", "next_payment_attempt": None, "_overdue_at": None}
    store.emit("invoice.voided", invoice)
    return invoice


def become_overdue(store: Store, invoice: Json) -> None:
    invoice["_overdue_at"] = None
    store.emit("invoice.overdue", invoice)
    set_status(store, store.objects[invoice["_subscription"]], "past_due")


def set_status(store: Store, subscription: Json, status: str) -> None:
    if subscription["status"] == status or subscription["ended_at"]:
        return
    subscription["status"] = status
    if status in ("canceled", "incomplete_expired"):
        subscription |= {"ended_at": store.now, "canceled_at": subscription["canceled_at"] or store.now}
        for invoice in store.all("invoice", _subscription=subscription["id"]):
            invoice |= {"next_payment_attempt": None, "automatically_finalizes_at": None}
    store.emit(f"customer.subscription.{'deleted' if status == 'canceled' else 'updated'}", subscription)


def _require(invoice: Json, status: str) -> None:
    if invoice["status"] != status:
        raise Refused(f"The invoice is {invoice['status']}, not {status}.")


def _charge(store: Store, invoice: Json) -> bool:
    works: bool = store.get("customer", invoice["customer"])["_card"] == "good"
    intent = invoice.setdefault("_payment_intent", new_id("pi"))
    store.add(
        "charge",
        amount=invoice["amount_due"],
        amount_refunded=0,
        currency=invoice["currency"],
        customer=invoice["customer"],
        disputed=False,
        payment_intent=intent,
        refunded=False,
        status="succeeded" if works else "failed",
    )
    if works:
        payment = {"type": "payment_intent", "payment_intent": intent}
        store.add("invoice_payment", invoice=invoice["id"], payment=payment, status="paid")
        _paid(store, invoice)
    return works


def _paid(store: Store, invoice: Json) -> None:
    invoice |= {"status": "paid", "next_payment_attempt": None, "_overdue_at": None}
    store.emit("invoice.paid", invoice)
    subscription = store.objects[invoice["_subscription"]]
    if subscription["_pending_invoice"] == invoice["id"]:
        subscription["items"]["data"] = subscription["pending_update"]["subscription_items"]
        subscription |= {"pending_update": None, "_pending_invoice": None}
        store.emit("customer.subscription.updated", subscription)
    is_newest = subscription["latest_invoice"] == invoice["id"]
    if is_newest and subscription["status"] in ("incomplete", "past_due", "unpaid"):
        set_status(store, subscription, "active")
