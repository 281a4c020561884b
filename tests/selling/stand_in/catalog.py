"""Customers, products and prices."""

import calendar
from datetime import UTC, datetime

from .form import Form, Json, Refused
from .store import DAY, Store


def create_customer(store: Store, form: Form) -> Json:
    metadata = form.below("metadata")
    return store.add(
        "customer", name=form.get("name"), email=form.get("email"), metadata=metadata, address=None, balance=0, _card=""
    )


def update_customer(store: Store, customer: Json, form: Form) -> Json:
    customer |= {name: form[name] or None for name in ("name", "email") if name in form}
    customer["metadata"] |= form.below("metadata")
    store.emit("customer.updated", customer)
    return customer


def create_product(store: Store, form: Form) -> Json:
    return store.add("product", name=form["name"], active=True)


def create_price(store: Store, form: Form) -> Json:
    recurring = {
        "interval": form.choice("recurring.interval", "month", "year", "week", "day"),
        "interval_count": form.number("recurring.interval_count", 1),
        "usage_type": "licensed",
    }
    return store.add(
        "price",
        active=True,
        billing_scheme="per_unit",
        currency=form["currency"],
        nickname=form.get("nickname"),
        product=store.get("product", form["product"])["id"],
        recurring=recurring if "recurring.interval" in form else None,
        type="recurring" if "recurring.interval" in form else "one_time",
        unit_amount=form.number("unit_amount"),
    )


def update_price(store: Store, price: Json, form: Form) -> Json:
    price["active"] = form.flag("active")
    store.emit("price.updated", price)
    return price


def price_for_sale(store: Store, id: str) -> Json:
    price = store.get("price", id)
    if not price["active"] or price["type"] != "recurring":
        raise Refused("This field only accepts active recurring prices.", param="price")
    return price


def period_end(price: Json, start: int) -> int:
    interval, count = price["recurring"]["interval"], int(price["recurring"]["interval_count"])
    if interval in ("day", "week"):
        return start + count * (DAY if interval == "day" else 7 * DAY)
    date = datetime.fromtimestamp(start, UTC)
    year, month = divmod(date.year * 12 + date.month - 1 + count * (12 if interval == "year" else 1), 12)
    return int(date.replace(year, month + 1, min(date.day, calendar.monthrange(year, month + 1)[1])).timestamp())
