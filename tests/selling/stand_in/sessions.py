"""Sessions of Checkout and of the customer portal."""

from . import payment_methods, payments, subscriptions
from .catalog import choose_currency, cost, create_customer, price_for_sale
from .form import Form, Json, Refused
from .store import DAY, Store


def create_checkout(store: Store, form: Form) -> Json:
    mode = form.choice("mode", "payment", "subscription")
    price = price_for_sale(store, form["line_items.0.price"], "one_time" if mode == "payment" else "recurring")
    other = "subscription_data" if mode == "payment" else "invoice_creation"
    if form.below(other):
        raise Refused(f"You can not pass `{other}` in `{mode}` mode.", param=other)
    is_managed = (
        form.flag("managed_payments.enabled") if "managed_payments.enabled" in form else store.managed_by_default
    )
    if is_managed:
        _check_managed(store, price, form)
    if form.get("consent_collection.terms_of_service") == "required" and not store.terms_url:
        raise Refused("You cannot collect consent to your terms of service unless a URL is set in the Dashboard.")
    for feature, needed in (("automatic_tax", "address"), ("tax_id_collection", "name")):
        if "customer" in form and form.flag(f"{feature}.enabled") and form.get(f"customer_update.{needed}") != "auto":
            raise Refused(f"With an existing customer, {feature} needs customer_update[{needed}]=auto.")
    # The session's own metadata are not copied to the subscription.
    order = form.below("subscription_data")
    customer = _customer(store, mode, form)
    order["items.0.price"] = price["id"]
    order["currency"] = choose_currency(store, customer or "", price, form)
    order["automatic_tax.enabled"] = form.get("automatic_tax.enabled", "false")
    order["items.0.quantity"] = str(form.number("line_items.0.quantity"))
    order["invoice_creation.enabled"] = "true" if is_managed else form.get("invoice_creation.enabled", "false")
    percent_off = _discount(store, price, form)
    session = store.add(
        "checkout.session",
        amount_total=cost(price, order.number("items.0.quantity"), order["currency"]) * (100 - percent_off) // 100,
        cancel_url=form.get("cancel_url"),
        client_reference_id=form.get("client_reference_id"),
        currency=order["currency"],
        customer=customer,
        customer_creation=form.get("customer_creation"),
        customer_details=None,
        expires_at=store.now + DAY,
        invoice=None,
        managed_payments={"enabled": is_managed},
        metadata=form.below("metadata"),
        mode=mode,
        payment_intent=None,
        payment_status="unpaid",
        status="open",
        subscription=None,
        success_url=form["success_url"],
        _order=order,
        _asks_company=form.flag("name_collection.business.enabled") or form.flag("tax_id_collection.enabled"),
    )
    session["url"] = f"{store.url}/checkout/{session['id']}"
    return session


def _customer(store: Store, mode: str, form: Form) -> str | None:
    if "customer_creation" in form and (mode != "payment" or "customer" in form):
        raise Refused("`customer_creation` can only be used in `payment` mode, without `customer`.")
    if "customer" not in form and form.below("customer_update"):
        raise Refused("`customer_update` can only be used with `customer`.")
    return str(store.get("customer", form["customer"])["id"]) if "customer" in form else None


def _discount(store: Store, price: Json, form: Form) -> int:
    """The percentage by which a one-time payment is reduced."""
    if "discounts.0.promotion_code" not in form:
        return 0
    if "allow_promotion_codes" in form:
        raise Refused("You may only specify one of these parameters: allow_promotion_codes, discounts.")
    code = store.get("promotion_code", form["discounts.0.promotion_code"])
    if code["customer"] not in (None, form.get("customer")):
        raise Refused("This promotion code cannot be redeemed by this customer.")
    coupon = store.get("coupon", code["promotion"]["coupon"])
    if coupon["_applies_to"] and price["product"] not in coupon["_applies_to"]["products"]:
        raise Refused("This promotion code cannot be redeemed because it does not apply to anything in this order.")
    return int(coupon["percent_off"])


def _take_details(store: Store, session: Json) -> None:
    """Creates the customer from the payment page: always for a subscription, and for a payment only on request."""
    _require_open(session)
    if not session["customer"]:
        entered = session["_entered"]
        if not session["_asks_company"]:
            entered.pop("business_name", None)
        session["customer_details"] = {"email": entered["email"], "name": entered.get("name") or None}
        if session["mode"] == "subscription" or session["customer_creation"] == "always":
            session["customer"] = create_customer(store, Form({k: v for k, v in entered.items() if v}))["id"]
    session["_order"]["customer"] = session["customer"]


def _check_managed(store: Store, price: Json, form: Form) -> None:
    for name in ("automatic_tax", "tax_id_collection", "customer_update", "invoice_creation"):
        if form.below(name):
            raise Refused(f"Unsupported parameter: {name}. Managed Payments is enabled for this session.", param=name)
    if not store.get("product", price["product"])["tax_code"]:
        raise Refused("Invalid line_items[0]: the product tax code is missing.", param="line_items[0]")


def complete_checkout(store: Store, session: Json, paid: bool = True, by_debit: bool = False) -> Json:
    """Completes a session and returns its subscription. Until paid, it is incomplete, or active with a bank debit."""
    _take_details(store, session)
    order = session["_order"]
    if order.flag("automatic_tax.enabled"):
        store.get("customer", session["customer"])["address"] = {"country": "US"}
    # The payment method is stored on the subscription, and does not become the customer's default.
    method = payment_methods.add(store, session["customer"], "debit" if by_debit else "good" if paid else "declined")
    subscription = subscriptions.create(store, Form(order, default_payment_method=method["id"]))
    subscription["managed_payments"] = session["managed_payments"]
    is_free = subscription["trial_end"] or not subscription["latest_invoice"]
    payment = "no_payment_required" if is_free else "paid" if paid and not by_debit else "unpaid"
    session |= {"status": "complete", "payment_status": payment, "subscription": subscription["id"], "url": None}
    store.emit("checkout.session.completed", session)
    return subscription


def pay_checkout(store: Store, session: Json, by_debit: bool = False) -> None:
    """Completes a session for a one-time payment."""
    _take_details(store, session)
    payments.complete(store, session, by_debit)


def expire_checkout(store: Store, session: Json, _: Form | None = None) -> Json:
    _require_open(session)
    session |= {"status": "expired", "url": None}
    store.emit("checkout.session.expired", session)
    return session


def create_portal(store: Store, form: Form) -> Json:
    if not store.all("billing_portal.configuration"):
        raise Refused("No configuration provided and your default configuration has not been created.")
    customer = store.get("customer", form["customer"])["id"]
    session = store.add("billing_portal.session", customer=customer, return_url=form["return_url"])
    session["url"] = f"{store.url}/portal/{session['id']}"
    return session


def _require_open(session: Json) -> None:
    if session["status"] != "open":
        raise Refused(f"This Checkout Session is {session['status']}.")
