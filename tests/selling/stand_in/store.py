"""The objects, the events and the clock of one account."""

import secrets
import time
from collections.abc import Callable
from typing import Any, Literal

from .form import Json, Refused

API_VERSION = "2026-11-18.endive"
HOUR = 3600
DAY = 24 * HOUR

PREFIXES = {
    "billing_portal.configuration": "bpc",
    "billing_portal.session": "bps",
    "charge": "ch",
    "checkout.session": "cs_test",
    "coupon": "coupon",
    "credit_note": "cn",
    "customer": "cus",
    "dispute": "du",
    "event": "evt",
    "invoice": "in",
    "invoice_payment": "inpay",
    "invoiceitem": "ii",
    "payment_intent": "pi",
    "payment_method": "pm",
    "price": "price",
    "product": "prod",
    "promotion_code": "promo",
    "refund": "re",
    "subscription": "sub",
    "subscription_schedule": "sub_sched",
    "test_helpers.test_clock": "clock",
    "webhook_endpoint": "we",
}


def new_id(prefix: str) -> str:
    return f"{prefix}_{secrets.token_hex(10)}"


def listed(data: list[Json], url: str, has_more: bool = False) -> Json:
    return {"object": "list", "data": data, "has_more": has_more, "url": url}


def embedded(data: list[Json], url: str) -> Json:
    """Builds a list that is embedded in another object. As at Stripe, it shows only its first ten items."""
    return listed(data[:10], url, len(data) > 10) | {"_all": data}


def member(value: Any, path: str) -> Any:
    for name in path.split("."):
        value = value[name]
    return value


def public(value: Any) -> Any:
    """Returns a copy without the fields that begin with `_`. Stripe hides those, or shows them only when expanded."""
    if isinstance(value, dict):
        return {name: public(inner) for name, inner in value.items() if not name.startswith("_")}
    return [public(inner) for inner in value] if isinstance(value, list) else value


class Store:
    def __init__(self, url: str, on_event: Callable[[Json], None]) -> None:
        self.url = url
        self.now = int(time.time())
        """The account's current time for billing. It changes only through `Stripe.advance`."""
        self.after_last_retry: Literal["canceled", "unpaid"] = "canceled"
        self.managed_by_default = False
        """Whether Checkout uses Managed Payments unless a session turns it off, as in many new accounts."""
        self.terms_url: str | None = None
        """The terms of service in the dashboard's settings."""
        self.live = False
        self.objects: dict[str, Json] = {}
        self._on_event = on_event

    def add(self, kind: str, /, **members: Any) -> Json:
        made = {"id": new_id(PREFIXES[kind]), "object": kind, "created": self.now, "livemode": self.live, **members}
        self.objects[made["id"]] = made
        return made

    def get(self, kind: str, id: str) -> Json:
        found = self.objects.get(id)
        if found is None or found["object"] != kind:
            raise Refused(f"No such {kind}: '{id}'", 404, code="resource_missing")
        return found

    def all(self, kind: str, /, **members: Any) -> list[Json]:
        """The objects with these members, newest first."""
        wanted = {"object": kind, **members}.items()
        return [found for found in reversed(self.objects.values()) if all(found[k] == v for k, v in wanted)]

    def emit(self, kind: str, about: Json) -> None:
        """Sends an event. Its timestamp is the real time and not the account's, as with Stripe's test clocks."""
        data = {"object": public(about)}
        self._on_event(self.add("event", type=kind, created=int(time.time()), api_version=API_VERSION, data=data))
