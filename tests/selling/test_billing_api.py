"""Billing settings, offers, self-service and sales statistics, and what a customer must not access."""

import time
from pathlib import Path

from usher_kit import Client, try_command, until

from .servers import OneNode
from .stand_in import DAY, Json, Stripe
from .vendor import Vendor, acquire


def test_a_subscription_change_costs_what_its_preview_said_and_is_charged_once(vendor: Vendor, stripe: Stripe) -> None:
    stripe.store.now -= 10 * DAY
    sale = vendor.buy(vendor.admin())
    preview = sale.post("billing/preview", {"seats": 8}).body
    assert 0 < preview["amount_due"] < 5 * 2900 and preview["recurring_amount"] == 8 * 2900
    for date in (sale.period_end() - 1, int(time.time()) - 1800):
        assert sale.post("billing/change", {"seats": 8, "proration_date": date}).status == 400
    for _ in range(2):
        assert sale.post("billing/change", {"seats": 8, "proration_date": preview["proration_date"]}, "a").body[
            "applied"
        ]
    assert [charge["amount"] for charge in stripe.store.all("charge")] == [preview["amount_due"], 3 * 2900]
    stripe.set_card(sale.subscription, works=False)
    declined = sale.change(seats=20)
    assert not declined["applied"] and declined["payment_url"]
    assert sale.terms()["seats"]["limit"] == 8


def test_downgrade_preview_lists_what_is_lost_and_no_session_ends(vendor: Vendor, stripe: Stripe) -> None:
    basic = stripe.add_price("Basic", 900)
    vendor.offer("free", kind="subscription", prices=[basic])
    sale = vendor.buy(price=vendor.yearly)
    assert [acquire(vendor.usher, sale.key, host) for host in ("ada", "bob")] == ["granted"] * 2
    losses = sale.post("billing/preview", {"seats": 1, "price": basic}).body["losses"]
    assert (losses["seats_over"], losses["holders"], losses["entitlements"]) == (
        1,
        ["ada", "bob"],
        ["gpu", "projects", "rest_api"],
    )
    sale.change(seats=1, price=basic)
    assert (sale.terms()["plan"]["code"], sale.terms()["seats"]["in_use"]) == ("free", 2)
    assert sale.outcome() == ("active", "SEAT_LIMIT_REACHED")
    assert sale.end() < time.time() + 50 * DAY, "the rest of the year was credited"


def test_buyer_can_cancel_resume_and_buy_again_with_the_same_license_key(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy(vendor.admin())
    again = {"plan_id": vendor.pro, "price": vendor.monthly, "license_id": sale.license}
    assert sale.buyer.call("POST", "/billing/purchases", again).status == 409
    stripe.cancel_in_portal(sale.subscription)
    assert sale.end() == sale.period_end()
    for action, state in [("resume", "active"), ("cancel", "canceling")] * 2:
        assert sale.post(f"billing/{action}").body["subscription"]["state"] == state
    stripe.advance(32 * DAY)
    assert sale.seen()["state"] == "ended"
    tabs = [vendor.start(sale.buyer, license_id=sale.license) for _ in range(2)]
    assert sale.buyer.must("POST", f"/billing/purchases/{tabs[0]}/complete")["status"] == "expired"
    stripe.complete_checkout(tabs[1])
    second = vendor.complete(tabs[1], sale.buyer)
    assert second.key == sale.key
    vendor.usher.must("POST", "/billing/sync", {"full": True})
    assert sale.end() > sale.period_end() + 40 * DAY
    assert sale.post("show-key").body == {"key": sale.key}
    sale.post("rotate-key")
    assert sale.post("show-key").status == 409
    second.at_stripe("DELETE")
    vendor.settle()
    assert sale.buyer.call("POST", "/billing/purchases", again).status == 409, "paid time is left"
    [payer] = stripe.store.all("customer")
    payer["deleted"] = True
    assert vendor.buy(sale.buyer).at_stripe("GET")["customer"] != payer["id"]


def test_a_customer_can_access_only_its_own_billing_objects_and_is_rate_limited(vendor: Vendor, stripe: Stripe) -> None:
    sale, stranger = vendor.buy(), vendor.admin()
    license, theirs = f"/licenses/{sale.license}", {"customer_id": sale.seen()["customer_id"]}
    order = {"plan_id": vendor.pro, "price": vendor.monthly}
    calls: list[tuple[str, Json]] = [
        *((f"/billing/purchases/{id}/complete", {}) for id in (sale.purchase, sale.subscription, vendor.start())),
        ("/billing/purchases/cs_%2F..%2F..%2F..%2Fcustomers/complete", {}),
        *((f"{license}/billing/{action}", {}) for action in ("preview", "cancel", "resume", "pay")),
        (f"{license}/billing/change", {"proration_date": 1}),
        (f"{license}/show-key", {}),
        ("/billing/portal", theirs),
        ("/billing/purchases", order | theirs),
        ("/billing/purchases", order | {"license_id": sale.license}),
    ]
    stripe.requests.clear()
    for path, body in calls:
        assert stranger.call("POST", path, body).status == 404, path
    assert {stranger.call("GET", license + path).status for path in ("/billing", "/billing/invoices")} == {404}
    assert stranger.must("GET", "/billing/subscriptions")["items"] == []
    assert {request.method for request in stripe.requests} == {"GET"}
    assert stranger.must("POST", "/billing/portal")["url"].startswith(stripe.url)
    statuses = [stranger.call("POST", "/billing/purchases", order).status for _ in range(13)]
    assert statuses[:10] == [200] * 10 and 429 in statuses


def test_invalid_billing_input_is_refused_and_the_error_names_the_field(vendor: Vendor, stripe: Stripe) -> None:
    settings, offer = ("PATCH", "/billing/settings"), ("PUT", "/plans/coditect:quick/offer")
    buy, order = ("POST", "/billing/purchases"), {"plan_id": vendor.pro, "customer_id": vendor.customer()}
    cases: list[tuple[tuple[str, str], Json, str]] = [
        (settings, {"api_key": "pk_test_public"}, "api_key"),
        (settings, {"webhook_secrets": ["whsec_"]}, "webhook_secrets"),
        (settings, {"grace_days": 0}, "grace_days"),
        (settings, {"return_url": "javascript:alert(1)"}, "return_url"),
        (settings, {"api_url": stripe.url}, "api_url"),
        (offer, {"kind": "subscription"}, "prices"),
        (offer, {"kind": "subscription", "prices": ["price_unknown"]}, "prices[0]"),
        (offer, {"kind": "subscription", "prices": [vendor.monthly]}, "prices[0]"),
        (offer, {"kind": "free", "trial_days": 3}, "trial_days"),
        (buy, order, "price"),
        (buy, order | {"price": stripe.add_price("Cheap", 1)}, "price"),
        (buy, order | {"price": vendor.monthly, "seats": 1001}, "seats"),
        (buy, order | {"plan_id": vendor.offer("quick", kind="not_for_sale")}, "plan_id"),
    ]
    for (method, path), body, field in cases:
        assert vendor.usher.call(method, path, body).body["errors"][0]["field"] == field
    assert [each["plan_code"] for each in Client(vendor.usher.urls).must("GET", "/offers")["items"]] == ["pro"]


def test_sales_statistics_count_sold_seats_subscriptions_at_risk_and_trials(usher: OneNode, stripe: Stripe) -> None:
    vendor = Vendor(usher, stripe, automatic_tax=True, promotion_codes=True)
    plan, customers = vendor.offer("quick", kind="trial"), [vendor.customer(), vendor.customer()]
    trials = [usher.must("POST", "/billing/purchases", {"plan_id": plan, "customer_id": id}) for id in customers]
    stripe.store.now -= 5 * DAY
    converted = vendor.buy(customer_id=customers[0], license_id=trials[0]["license_id"], price=vendor.yearly)
    assert (converted.key, converted.terms()["plan"]["code"]) == (trials[0]["key"], "pro")
    leaving = vendor.buy(seats=2)
    for sale in (leaving, converted):
        sale.post("billing/cancel")
    vendor.buy().at_stripe("DELETE")
    vendor.settle()
    figures = usher.must("GET", "/billing/figures")
    assert [tuple(row.values()) for row in figures["by_state"]] == [("canceling", 2, 5), ("ended", 1, 3)]
    assert (figures["seats_sold"], figures["monthly_revenue"][0]["amount"]) == (5, 2 * 2900 + 3 * 29000 // 12)
    assert sorted((each["state"], each["seats"]) for each in figures["at_risk"]) == [("canceling", 2), ("ended", 3)]
    assert figures["trials"] == {"started": 2, "running": 1, "converted": 1}
    first = usher.must("GET", "/billing/subscriptions?limit=2")
    rest = usher.must("GET", f"/billing/subscriptions?cursor={first['next_cursor']}")
    assert [each["id"] for each in first["items"] + rest["items"]] == list(vendor.subscriptions())

    until(lambda: usher.must("GET", "/billing/figures")["at"] > figures["at"])
    converted.at_stripe("DELETE")
    vendor.buy(customer_id=customers[1], seats=40)
    usher.must(
        "POST", "/billing/purchases", {"plan_id": vendor.offer("free", kind="free"), "customer_id": vendor.customer()}
    )
    vendor.settle()
    now = usher.must("GET", "/billing/figures")
    assert (now["seats_sold"], now["trials"]["converted"], now["free_licenses"]) == (42, 2, 1)
    assert usher.must("GET", f"/billing/figures?at={figures['at']}") == figures


def test_a_stripe_trial_counts_as_converted_at_its_first_payment(vendor: Vendor, stripe: Stripe) -> None:
    def converted() -> int:
        vendor.settle()
        return int(vendor.usher.must("GET", "/billing/figures")["trials"]["converted"])

    customer = vendor.customer()
    vendor.usher.must(
        "POST", "/billing/purchases", {"plan_id": vendor.offer("quick", kind="trial"), "customer_id": customer}
    )
    order = {"customer": stripe.call("POST", "/v1/customers", {"name": "Acme"})["id"], "items.0.price": vendor.monthly}
    order |= {"trial_period_days": 5, "metadata.usher_customer": customer}
    id = stripe.call("POST", "/v1/subscriptions", order)["id"]
    stripe.set_card(id, works=False)
    assert (vendor.subscriptions()[id]["state"], converted()) == ("trial", 0)
    listed = vendor.usher.must("GET", "/mails")["items"]
    texts = [vendor.usher.must("GET", f"/mails/{mail['id']}")["text"] for mail in listed if mail["kind"] == "key"]
    assert [", as a trial until " in text for text in texts] == [True, True]
    stripe.advance(6 * DAY)
    assert (vendor.subscriptions()[id]["state"], converted()) == ("payment_failed", 0)
    stripe.set_card(id, works=True)
    stripe.advance(2 * DAY)
    assert converted() == 1


def test_command_line_connects_stripe_and_creates_offers(
    binary: Path, tmp_path: Path, usher: OneNode, stripe: Stripe
) -> None:
    def run(line: str, code: int = 0) -> str:
        done = try_command(binary, *line.split(), variables={"USHER_URL": usher.url, "USHER_TOKEN": str(usher.token)})
        assert done.returncode == code, done.stderr
        return " ".join((done.stdout + done.stderr).split())

    price = stripe.add_price("Pro", 2900)
    (tmp_path / "key").write_text(stripe.key + "\n")
    (tmp_path / "secret").write_text("whsec_example\n")
    assert "usher billing set" in run("billing prices", 1)
    assert "test mode" in run(f"billing set --api-key-file {tmp_path}/key")
    assert "webhook secret failed" in run("billing test", 1)
    run(f"billing set --webhook-secret-file {tmp_path}/secret")
    run("billing test")
    assert "29.00 USD 1 month not mapped" in run("billing prices")
    run(f"plan offer pro --kind subscription --price {price}")
    assert f"{price} seats 1 to 50" in run("plan offer pro --seats-max 50")
    assert "seats 1 to 10 " in run("plan offer pro --kind invoice") + " "
    offer, loss = run("plan offer pro --kind trial").split("no longer buy at")
    assert price not in offer and price in loss
    assert "No subscriptions" in run("billing subscriptions")
    assert "seats sold 0" in run("billing figures --at 30d")
    assert "not connected" in run("billing disconnect")
