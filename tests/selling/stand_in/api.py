"""The routes below /v1, each with the parameters that it accepts."""

import re
from collections.abc import Callable
from fnmatch import fnmatchcase
from functools import partial
from typing import Any, NamedTuple

from . import catalog, charges, clock, endpoints, invoices, payment_methods, payments, sessions, subscriptions
from .form import Form, Json, Refused
from .store import Store, listed, member, public


class Route(NamedTuple):
    kind: str
    action: str
    """The name of the call in Stripe's SDKs."""
    handler: Callable[..., Json]
    parameters: str = ""

    def pattern(self) -> str:
        method, suffix = {
            "list": ("GET", ""),
            "create": ("POST", ""),
            "create_preview": ("POST", "/create_preview"),
            "search": ("GET", "/search"),
            "retrieve": ("GET", r"/(\w+)"),
            "modify": ("POST", r"/(\w+)"),
            "cancel": ("DELETE", r"/(\w+)"),
            "delete": ("DELETE", r"/(\w+)"),
            "list_lines": ("GET", r"/(\w+)/lines"),
        }.get(self.action, ("POST", rf"/(\w+)/{self.action.removesuffix('_invoice')}"))
        return f"{method} {path_of(self.kind)}{suffix}"


def path_of(kind: str) -> str:
    return f"/v1/{kind.replace('.', '/')}s"


def _matches(found: Json, form: Form) -> bool:
    if found["object"] == "subscription" and "status" not in form and found["status"] == "canceled":
        return False
    if (types := form.below("types")) and not any(fnmatchcase(found["type"], each) for each in types.values()):
        return False
    if "code" in form and found["code"].lower() != form["code"].lower():
        return False
    if "price" in form and all(item["price"]["id"] != form["price"] for item in found["items"]["data"]):
        return False
    for name in FILTERS[found["object"]].split():
        if name in form and name not in ("created.gte", "price", "code") and (name, form[name]) != ("status", "all"):
            value = found[f"_{name}"] if f"_{name}" in found else member(found, name)
            if value != (form.flag(name) if isinstance(value, bool) else form[name]):
                return False
    return bool(found.get("created", 0) >= form.number("created.gte", 0))


def _page(found: list[Json], form: Form, url: str, matches: Callable[[Json], bool] = bool) -> Json:
    limit = form.number("limit", 10)
    if not 1 <= limit <= 100:
        raise Refused("The limit must be between 1 and 100.", param="limit")
    if "starting_after" in form:
        ids = [each["id"] for each in found]
        if form["starting_after"] not in ids:
            raise Refused(f"No such object: '{form['starting_after']}'", code="resource_missing")
        found = found[ids.index(form["starting_after"]) + 1 :]
    found = [each for each in found if matches(each)]
    return listed(found[:limit], url, len(found) > limit)


def _list(kind: str, store: Store, form: Form) -> Json:
    if len(form.below("types")) > 20:
        raise Refused("At most 20 types can be given.", param="types")
    return _page(store.all(kind), form, path_of(kind), lambda each: _matches(each, form))


def _search_invoices(store: Store, form: Form) -> Json:
    """Searches invoices. Supports only one query: an exact, case-insensitive match of the invoice number."""
    if not (number := re.fullmatch(r'number:"([^"\\]+)"', form["query"])):
        raise Refused("We were unable to parse your search query.", param="query")
    found = [each for each in store.all("invoice") if (each["number"] or "").lower() == number[1].lower()]
    return _page(found, form, "/v1/invoices/search") | {"object": "search_result", "next_page": None}


def _list_lines(_: Store, invoice: Json, form: Form) -> Json:
    return _page(invoice["lines"]["_all"], form, f"/v1/invoices/{invoice['id']}/lines")


def _list_items(store: Store, form: Form) -> Json:
    return _page(store.get("subscription", form["subscription"])["items"]["data"], form, "/v1/subscription_items")


FILTERS = {
    "billing_portal.configuration": "active is_default",
    "charge": "customer payment_intent",
    "checkout.session": "created.gte customer payment_intent status subscription",
    "coupon": "",
    "credit_note": "invoice",
    "customer": "email",
    "dispute": "charge payment_intent",
    "event": "created.gte type types.*",
    "invoice": "customer status subscription",
    "invoice_payment": "invoice payment.type payment.payment_intent",
    "invoiceitem": "customer pending",
    "payment_intent": "customer",
    "price": "active product type",
    "product": "active",
    "promotion_code": "active code",
    "refund": "charge payment_intent",
    "subscription": "customer price status",
    "webhook_endpoint": "",
}
EXPANDED_ONLY = ("applies_to", "currency_options", "tiers")
CHANGE = "items.0.id items.0.price items.0.quantity proration_behavior proration_date billing_cycle_anchor.type"
ROUTES = [
    Route("invoice", "search", _search_invoices, "query limit"),
    *(Route(kind, "list", partial(_list, kind), f"limit starting_after {by}") for kind, by in FILTERS.items()),
    *(Route(kind, "retrieve", lambda _store, found, _form: found) for kind in FILTERS),
    Route("billing_portal.session", "create", sessions.create_portal, "customer return_url"),
    Route(
        "checkout.session",
        "create",
        sessions.create_checkout,
        "mode customer client_reference_id line_items.0.price line_items.0.quantity success_url cancel_url metadata.* "
        "subscription_data.metadata.* subscription_data.trial_period_days allow_promotion_codes automatic_tax.enabled "
        "subscription_data.billing_cycle_anchor subscription_data.proration_behavior "
        "tax_id_collection.enabled customer_update.address customer_update.name currency billing_address_collection "
        "consent_collection.terms_of_service managed_payments.enabled invoice_creation.enabled customer_creation "
        "discounts.0.promotion_code name_collection.business.enabled name_collection.business.optional "
        "invoice_creation.invoice_data.custom_fields.0.name invoice_creation.invoice_data.custom_fields.0.value "
        "subscription_data.invoice_settings.custom_fields.0.name "
        "subscription_data.invoice_settings.custom_fields.0.value",
    ),
    Route("checkout.session", "expire", sessions.expire_checkout),
    Route("customer", "create", catalog.create_customer, "name email metadata.* test_clock"),
    Route("customer", "delete", catalog.delete),
    Route("credit_note", "create", invoices.credit, "invoice amount credit_amount out_of_band_amount"),
    Route(
        "customer", "modify", catalog.update_customer, "name email metadata.* invoice_settings.default_payment_method"
    ),
    Route(
        "invoice",
        "create_preview",
        subscriptions.preview,
        " ".join(["customer subscription", *(f"subscription_details.{name}" for name in CHANGE.split())]),
    ),
    Route("invoice", "finalize_invoice", invoices.finalize),
    Route("invoice", "pay", invoices.pay, "paid_out_of_band payment_method"),
    Route("invoice", "list_lines", _list_lines, "limit starting_after"),
    Route("invoice", "void_invoice", invoices.void),
    Route(
        "payment_intent",
        "create",
        payments.pay_off_session,
        "amount currency customer payment_method confirm off_session",
    ),
    Route("payment_method", "retrieve", lambda _store, found, _form: found),
    Route("payment_method", "attach", payment_methods.attach, "customer"),
    Route(
        "price",
        "create",
        catalog.create_price,
        "product currency unit_amount nickname recurring.interval recurring.interval_count billing_scheme tiers_mode "
        "tiers.*.up_to tiers.*.unit_amount tiers.*.flat_amount currency_options.*.unit_amount",
    ),
    Route("price", "modify", catalog.update_price, "active"),
    Route("product", "create", catalog.create_product, "name id"),
    Route("product", "modify", catalog.update_product, "active tax_code"),
    Route("refund", "create", charges.refund, "charge amount"),
    Route(
        "subscription",
        "create",
        subscriptions.create,
        "customer items.0.price items.0.quantity collection_method days_until_due trial_period_days metadata.* "
        "automatic_tax.enabled currency default_payment_method backdate_start_date proration_behavior "
        "billing_cycle_anchor invoice_settings.custom_fields.0.name invoice_settings.custom_fields.0.value",
    ),
    Route(
        "subscription",
        "modify",
        subscriptions.update,
        f"{CHANGE} payment_behavior cancel_at cancel_at_period_end metadata.* collection_method "
        "default_payment_method payment_settings.save_default_payment_method pause_collection "
        "pause_collection.behavior",
    ),
    Route("subscription", "cancel", subscriptions.cancel, "prorate"),
    Route("subscription", "pause", subscriptions.pause, "bill_for.unused_time_from.type"),
    Route("subscription", "resume", subscriptions.resume),
    Route("subscription_item", "list", _list_items, "limit starting_after subscription"),
    Route("subscription_schedule", "release", subscriptions.release_schedule),
    Route("test_helpers.test_clock", "create", clock.create_test_clock, "frozen_time name"),
    Route("test_helpers.test_clock", "advance", clock.advance_test_clock, "frozen_time"),
    Route("test_helpers.test_clock", "retrieve", clock.read_test_clock),
    Route("test_helpers.test_clock", "delete", catalog.delete),
    Route("webhook_endpoint", "create", endpoints.create, "url api_version description enabled_events.* metadata.*"),
    Route("webhook_endpoint", "modify", endpoints.update, "url disabled enabled_events.* metadata.*"),
    Route("webhook_endpoint", "delete", catalog.delete),
]


def call(store: Store, method: str, path: str, form: Form) -> Json:
    for route in ROUTES:
        if match := re.fullmatch(route.pattern(), f"{method} {path}"):
            form.allow(["expand.*", *route.parameters.split()])
            # A test card's id is not a stored object until it is attached.
            found = [id if route.action == "attach" else store.get(route.kind, id) for id in match.groups()]
            answer: Json = public(route.handler(store, *found, form))
            for expanded in form.below("expand").values():
                _expand(store, answer, expanded.split("."))
            return answer
    raise Refused(f"Unrecognized request URL ({method}: {path}).", 404)


def _expand(store: Store, value: Any, path: list[str]) -> None:
    if isinstance(value, list):
        for each in value:
            _expand(store, each, path)
    elif path and value is not None:
        name = path[0]
        if f"_{name}" in (whole := store.objects.get(value.get("id"), {})) and name in EXPANDED_ONLY:
            value[name] = public(whole[f"_{name}"])
            if value[name] is None:
                del value[name]
            return
        if name not in value:
            raise Refused(f"This property cannot be expanded ({name}).")
        if isinstance(value[name], str):
            value[name] = public(store.objects[value[name]])
        _expand(store, value[name], path[1:])
