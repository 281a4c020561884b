"""Customers, products and prices."""

import calendar
import itertools
from datetime import UTC, datetime

from .form import Form, Json, Refused
from .store import DAY, Store


def create_customer(store: Store, form: Form) -> Json:
    return store.add(
        "customer",
        name=form.get("name"),
        **({"business_name": form["business_name"]} if "business_name" in form else {}),
        email=form.get("email"),
        metadata=form.below("metadata"),
        address=None,
        balance=0,
        invoice_settings={"default_payment_method": None},
        test_clock=form.get("test_clock") and store.get("test_helpers.test_clock", form["test_clock"])["id"],
    )


def update_customer(store: Store, customer: Json, form: Form) -> Json:
    customer |= {name: form[name] or None for name in ("name", "email") if name in form}
    customer["metadata"] |= form.below("metadata")
    customer["invoice_settings"] |= form.below("invoice_settings")
    store.emit("customer.updated", customer)
    return customer


def delete(store: Store, found: Json, _: Form | None = None) -> Json:
    """Deletes an object and the objects that belong to it."""
    del store.objects[found["id"]]
    for each in list(store.objects.values()):
        if each["id"] in store.objects and found["id"] in (each.get("customer"), each.get("test_clock")):
            delete(store, each)
    return {"id": found["id"], "object": found["object"], "deleted": True}


def create_product(store: Store, form: Form) -> Json:
    if form.get("id") in store.objects:
        raise Refused("Product already exists.", code="resource_already_exists")
    chosen = {"id": form["id"]} if "id" in form else {}
    return store.add("product", name=form["name"], active=True, tax_code=None, **chosen)


def update_product(_: Store, product: Json, form: Form) -> Json:
    product |= {"active": form.choice("active", "true", "false") == "true"}
    product["tax_code"] = form.get("tax_code", product["tax_code"])
    return product


def create_price(store: Store, form: Form) -> Json:
    recurring = {
        "interval": form.choice("recurring.interval", "month", "year", "week", "day"),
        "interval_count": form.number("recurring.interval_count", 1),
        "usage_type": "licensed",
    }
    is_tiered = form.choice("billing_scheme", "per_unit", "tiered") == "tiered"
    amount = None if is_tiered else form.number("unit_amount")
    others = {name.split(".")[0]: {"unit_amount": int(each)} for name, each in form.below("currency_options").items()}
    return store.add(
        "price",
        active=True,
        billing_scheme="tiered" if is_tiered else "per_unit",
        currency=form["currency"],
        nickname=form.get("nickname"),
        product=store.get("product", form["product"])["id"],
        recurring=recurring if "recurring.interval" in form else None,
        tiers_mode=form.choice("tiers_mode", "volume", "graduated") if is_tiered else None,
        type="recurring" if "recurring.interval" in form else "one_time",
        unit_amount=amount,
        _currency_options={form["currency"]: {"unit_amount": amount}, **others},
        _tiers=_tiers(form.below("tiers")) if is_tiered else None,
    )


def _tiers(form: Form) -> list[Json]:
    tiers = [form.below(str(at)) for at in range(sum(name.endswith(".up_to") for name in form))]
    if len(tiers) < 2 or tiers[-1]["up_to"] != "inf":
        raise Refused("A tiered price needs several tiers, and the last must be `inf`.", param="tiers")
    return [
        {
            "up_to": None if tier["up_to"] == "inf" else tier.number("up_to"),
            **{name: tier.number(name) if name in tier else None for name in ("unit_amount", "flat_amount")},
            **{f"{name}_decimal": tier.get(name) for name in ("unit_amount", "flat_amount")},
        }
        for tier in tiers
    ]


def cost(price: Json, quantity: int, currency: str) -> int:
    """Returns the amount that `quantity` of this price costs for a whole billing period."""
    if not price["_tiers"]:
        return int(price["_currency_options"][currency]["unit_amount"]) * quantity

    def tier_of(unit: int) -> int:
        return next(at for at, tier in enumerate(price["_tiers"]) if unit <= (tier["up_to"] or unit))

    used = [tier_of(quantity if price["tiers_mode"] == "volume" else unit + 1) for unit in range(quantity)]
    amounts = [price["_tiers"][at]["unit_amount"] for at in used]
    return sum(each or 0 for each in [*amounts, *(price["_tiers"][at]["flat_amount"] for at in set(used))])


def update_price(store: Store, price: Json, form: Form) -> Json:
    price["active"] = form.flag("active")
    store.emit("price.updated", price)
    return price


def choose_currency(store: Store, customer: str, price: Json, form: Form) -> str:
    """Picks the currency. As at Stripe, a customer with a subscription or an open session cannot switch currency."""
    currency = str(form.get("currency", price["currency"]))
    if currency not in price["_currency_options"]:
        raise Refused(f"The price does not support the currency {currency}.", param="currency")
    running = store.all("subscription", customer=customer, ended_at=None)
    if any(
        each["currency"] != currency
        for each in running + store.all("checkout.session", customer=customer, status="open")
    ):
        raise Refused("You cannot combine currencies on a single customer.")
    return currency


def price_for_sale(store: Store, id: str, kind: str = "recurring") -> Json:
    price = store.get("price", id)
    if not price["active"] or price["type"] != kind:
        raise Refused(f"This field only accepts active {kind} prices.", param="price")
    return price


def period_end(price: Json, start: int, periods: int = 1) -> int:
    interval, count = price["recurring"]["interval"], int(price["recurring"]["interval_count"]) * periods
    if interval in ("day", "week"):
        return start + count * (DAY if interval == "day" else 7 * DAY)
    date = datetime.fromtimestamp(start, UTC)
    year, month = divmod(date.year * 12 + date.month - 1 + count * (12 if interval == "year" else 1), 12)
    return int(date.replace(year, month + 1, min(date.day, calendar.monthrange(year, month + 1)[1])).timestamp())


def period_at(price: Json, anchor: int, now: int) -> Json:
    """Returns the billing period that contains `now`, counted from `anchor` even if the price has changed since."""
    passed = next(periods for periods in itertools.count() if period_end(price, anchor, periods + 1) > now)
    return {
        "current_period_start": period_end(price, anchor, passed),
        "current_period_end": period_end(price, anchor, passed + 1),
    }
