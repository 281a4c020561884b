"""Adds the kinds of license that came with data formats 3 to 5 to a recorded data directory (a sample)."""

from __future__ import annotations

import shutil
from datetime import UTC, datetime
from pathlib import Path

from selling import guests
from selling.servers import Usher
from selling.vendor import Vendor, acquire
from usher_kit import Json

from .computers import seat_of, spend, start_job

FAR = "2095-01-01T00:00:00Z"
# Long enough that nothing in a sample expires while tests still use the sample.
DAYS = 3650
SECONDS = DAYS * 86_400

UNITS = {
    "units": {"cores": {"amount": 8}, "memory": {"amount": 64, "counting": "largest"}},
    "counted_features": {"solver": {"unit": "cores", "cost": 4}},
    "default_use": {"cores": 1},
}
RULES = {
    "patience_seconds": 60,
    "rules": [
        {"effect": "deny", "match": {"projects": ["games"]}},
        {"effect": "reserve", "count": 2, "unit": "cores", "match": {"projects": ["release"]}},
    ],
}


def add_plan(node: Usher, code: str, **terms: object) -> None:
    node.must("POST", "/plans", {"product": "coditect", "code": code, "name": code.title(), **terms})


def add_license(node: Usher, plan: str, **terms: object) -> Json:
    return dict(node.must("POST", "/licenses", {"plan": f"coditect:{plan}", "customer": "EXAMPLE-1", **terms}))


def activate(vendor: Vendor, folder: Path) -> Json:
    """Activates three computers: one with a one-time purchase, one that is then deactivated, and one with a trial."""
    node = vendor.usher
    add_plan(node, "home", seats=1, seat="activation", offline_for_seconds=SECONDS, free_after_seconds=None, moves=3)
    price = vendor.stripe.add_price("Home", 4900, "once")
    plan = vendor.offer("home", kind="one_time", prices=[price], updates_days=DAYS)
    buyer = vendor.admin()
    purchase = buyer.must("POST", "/billing/purchases", {"plan_id": plan})["id"]
    vendor.stripe.pay_checkout(purchase)
    bought = buyer.must("POST", f"/billing/purchases/{purchase}/complete")
    vendor.settle()
    with seat_of("retired", bought["key"], folder, url=node.url) as seat:
        seat.deactivate()
    shutil.rmtree(folder / "retired")

    add_plan(node, "trial", trial_seconds=SECONDS)
    trial = add_license(node, "trial")
    computers = {}
    for name, key, license in (
        ("studio", bought["key"], bought["license_id"]),
        ("visitor", trial["license_key"], trial["id"]),
    ):
        with seat_of(name, key, folder, url=node.url) as seat:
            computers[name] = {"key": key, "license": license, "activation": seat.activation, "trial": seat.trial}
    return computers


def share(node: Usher) -> Json:
    """Creates a license with units, rules and dates. One job holds 8 of its 12 cores, and another waits."""
    add_plan(node, "cluster", seats=10, ttl_seconds=2_592_000, **UNITS)
    sold = add_license(node, "cluster", expires_at=FAR, updates_until=FAR, late_seconds=86_400)
    node.must("PATCH", f"/licenses/{sold['id']}/units", {"own": {"cores": 10}})
    node.must("POST", f"/licenses/{sold['id']}/add-units", {"unit": "cores", "count": 2, "until": FAR})
    node.must("PUT", f"/licenses/{sold['id']}/rules", RULES)
    job = {"license_key": sold["license_key"], "use": {"solver": 2}}
    headers = {"usher_protocol": "2", "usher_project": "wing", "usher_wait": "true"}
    running = node.anonymous().must("POST", "/licenses/acquire", {**job, "hardware_id": "running-job"}, **headers)
    waiting = {**job, "hardware_id": "waiting-job", "request_id": "the-request-that-waits"}
    assert node.anonymous().call("POST", "/licenses/acquire", waiting, **headers).status == 202
    return {"license": sold["id"], "session": running["session_id"], "waiting": waiting, "headers": headers}


def upgrade(vendor: Vendor) -> Json:
    """Lets a guest buy the plan `home` and pay for an upgrade. Then archives `home`."""
    node, stripe = vendor.usher, vendor.stripe
    guest = guests.buy(vendor, "gus@guest.example", "Gus", plan_id=node.must("GET", "/plans/coditect:home")["id"])
    add_plan(node, "master", seats=2, seat="activation", updates_days=DAYS)
    full, step = (stripe.add_price("Master", amount, "once") for amount in (9900, 5000))
    plan = vendor.offer(
        "master", kind="one_time", prices=[full], upgrades=[{"from_plan": "coditect:home", "price": step}]
    )
    customer = node.must("GET", f"/licenses/{guest.license}")["customer"]["id"]
    order = {"buys": "upgrade", "license_id": guest.license, "plan_id": plan, "customer_id": customer}
    purchase = node.must("POST", "/billing/purchases", order)["id"]
    stripe.pay_checkout(purchase)
    node.must("POST", f"/billing/purchases/{purchase}/complete")
    vendor.settle()
    node.must("PATCH", "/plans/coditect:home", {"archived": True})
    return {"license": guest.license, "key": guest.key}


def erase(node: Usher) -> None:
    """Creates a customer with a computer, then erases their personal data, also from the audit log."""
    customer = node.must("POST", "/customers", {"name": "Forgotten", "email": "forgotten@buyer.example"})["id"]
    key = add_license(node, "pro", customer=customer)["license_key"]
    assert acquire(node, key, "forgotten-laptop") == "granted"
    node.must("POST", "/personal-data/erase", {"customer": customer})


def count_users(node: Usher) -> Json:
    """Creates a one-seat license that Ann uses on one of her two allowed computers. Rules limit her to 2 units."""
    add_plan(node, "lab", seats=1, ttl_seconds=2_592_000, holder="system_user", computers_per_user=2, **UNITS)
    sold = add_license(node, "lab")
    node.must("PATCH", f"/licenses/{sold['id']}/units", {"units": {"signal_kit": {"amount": 8}}})
    maximum = {"effect": "maximum", "unit": "signal_kit"}
    rules = [{**maximum, "count": 4, "match": {"system_users": ["ann"]}}, {**maximum, "count": 2}]
    node.must("PUT", f"/licenses/{sold['id']}/rules", {"combine": True, "show_names": True, "rules": rules})
    assert start_job(node, sold["license_key"], "ann", "a", signal_kit=1).status == 200
    return {"license": sold["id"], "key": sold["license_key"]}


def travel(node: Usher, folder: Path) -> str:
    """Runs and closes an application that keeps its token for an offline start. Returns its license key."""
    add_plan(node, "travel", seats=1, offline_start=True)
    key: str = add_license(node, "travel")["license_key"]
    with seat_of("traveller", key, folder, url=node.url):
        return key


def meter(node: Usher) -> Json:
    """Creates a license whose meter never resets, and has 240 left of its allowance, a top-up and its overage."""
    add_plan(node, "scan", seats=3, meters={"scans": {"allowance": 500, "period": "never", "overage": 100}})
    sold = add_license(node, "scan")
    node.must("POST", f"/licenses/{sold['id']}/top-ups", {"meter": "scans", "amount": 200, "reference": "order-17"})
    assert spend(node, sold["license_key"], 560).status == 200
    return {"license": sold["id"], "key": sold["license_key"], "left": 240}


def sell_elsewhere(node: Usher) -> Json:
    """Creates a batch with a used and an unused key, and a sale of another shop. Returns their keys."""
    batch = {"name": "spring", "plan": "coditect:pro", "customer": "EXAMPLE-1", "count": 2, "term_seconds": SECONDS}
    node.must("POST", "/batches", batch)
    used, unused = (item["license_key"] for item in node.must("POST", "/batches/spring/keys", {"from": 0})["keys"])
    assert acquire(node, used, "first-use") == "granted"
    sale = {"as_of": datetime.now(UTC).isoformat(), "email": "kim@buyer.example", "plan": "coditect:pro"}
    sold = node.must("PUT", "/sales/paddle/sub-1", {**sale, "expires_at": FAR})
    return {"keys": [used, unused, sold["license_key"]]}
