"""Bad, lost and late events, outages and restores."""

import contextlib
import http.client
import json
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from pathlib import Path

import pytest
from usher_kit import WITHIN, Node, command, until

from .servers import OneNode, ThreeNodes, Usher, one_node
from .stand_in import DAY, Refused, Stripe, sign
from .stand_in.server import Request
from .vendor import Vendor, acquire


def test_bad_webhooks_are_refused_and_counted_and_change_nothing(usher: OneNode, vendor: Vendor) -> None:
    sale, endpoint = vendor.buy(), vendor.endpoint
    usher.must("PATCH", "/billing/settings", {"webhook_secrets": ["whsec_second", endpoint.secret]})
    event = {"id": "evt_1", "type": "customer.subscription.paused", "livemode": False}
    event["data"] = {"object": {"id": sale.subscription, "status": "paused"}}
    body, secret, now = json.dumps(event).encode(), endpoint.secret, int(time.time())
    assert b"accepted" in endpoint.post(body, sign(body, "whsec_unknown", "whsec_second"))[1]
    assert sale.outcome() == ("active", "granted"), "the content of an event is not believed"

    # Pause the subscription at Stripe, so that any event that usher accepts would suspend the license.
    vendor.stripe.store.objects[sale.subscription]["status"] = "paused"
    new = body.replace(b"evt_1", b"evt_2")
    old_signature = sign(new, secret, at=now - 900)
    forged = ["", f"t={now}", f"t={now},v1=", sign(new, "whsec_unknown"), sign(body, secret), sign(new, secret)[:40]]
    forged += [sign(new, secret).replace("v1", "v0"), old_signature.replace(str(now - 900), str(now))]
    for signature in [*forged, old_signature, sign(new, secret, at=now + 900)]:
        assert endpoint.post(new, signature)[0] == 400, signature
    assert endpoint.post(new.replace(b"false", b"true"))[0] == endpoint.post(b"{")[0] == 400
    calls, duplicates = len(vendor.stripe.requests), sum(b"duplicate" in answer for _, answer in endpoint.answers)
    assert endpoint.post(body) == (200, b'{"result":"duplicate"}')
    assert b"ignored" in endpoint.post(new.replace(b"sub_", b"sub_/../"))[1]
    # The server may close the connection before the body is sent.
    with contextlib.suppress(OSError, http.client.HTTPException):
        assert endpoint.post(new.ljust(2**20 + 1))[0] == 413
    for result, count in {"forged": 8, "stale": 2, "wrong_mode": 1, "malformed": 1, "oversized": 1}.items():
        assert f'usher_stripe_webhooks_total{{result="{result}"}} {count}\n' in usher.node.metrics()
    assert f'usher_stripe_webhooks_total{{result="duplicate"}} {duplicates + 1}\n' in usher.node.metrics()
    assert (sale.outcome(), len(vendor.stripe.requests)) == (("active", "granted"), calls)
    assert endpoint.post(new.ljust(2**20))[0] == 200
    assert sale.outcome() == ("paused", "LICENSE_SUSPENDED")


def test_concurrent_completions_and_duplicate_webhooks_create_only_one_license(vendor: Vendor, stripe: Stripe) -> None:
    admin, vendor.endpoint.mode = vendor.admin(), "double"
    purchase = vendor.start(admin)
    stripe.complete_checkout(purchase)
    with ThreadPoolExecutor() as pool:
        assert len(set(pool.map(lambda _: vendor.complete(purchase, admin).key, range(3)))) == 1
    vendor.settle()
    assert len(admin.must("GET", "/licenses")["items"]) == 1


def test_webhook_burst_at_all_nodes_is_stored_once_and_survives_a_leader_kill(
    nodes: ThreeNodes, stripe: Stripe
) -> None:
    vendor = Vendor(nodes, stripe)
    endpoint, purchases = vendor.endpoint, [vendor.start() for _ in range(6)]
    vendor.settle()
    endpoint.mode = "hold"
    with stripe.lock:
        bought = {stripe.complete_checkout(purchase) for purchase in purchases}
        # Delete the events at Stripe, so that usher can learn of these purchases only through the webhooks.
        for event in stripe.store.all("event"):
            del stripe.store.objects[event["id"]]

    # The worker gets no answer from Stripe until the leader is dead.
    killed = threading.Event()
    stripe.before = lambda _: killed.wait(WITHIN)
    bodies = [endpoint.body(event) for event in endpoint.held]
    with ThreadPoolExecutor(24) as pool:
        sent = [(body, [pool.submit(endpoint.post, body, node=node) for node in (0, 0, 1, 2)]) for body in bodies]
    for body, copies in sent:
        answers = [json.loads(copy.result()[1]) for copy in copies]
        # A busy machine can cause an election. Stripe then repeats the webhook.
        if any(answer.get("status") in (503, 504) for answer in answers):
            endpoint.held = [json.loads(body)]
            endpoint.release()
        else:
            assert sorted(answer["result"] for answer in answers) == ["accepted", *["duplicate"] * 3]
    with nodes.leader_killed():
        killed.set()
        until(lambda: {id for id, seen in vendor.subscriptions().items() if seen["license_id"]} == bought)
    assert not [call for call in stripe.requests if call.path.startswith(("/v1/invoices/", "/v1/checkout/sessions/"))]


def test_slow_stripe_answer_does_not_overwrite_newer_data(vendor: Vendor, stripe: Stripe) -> None:
    sale = vendor.buy()
    vendor.settle()
    fetched, overtaken = threading.Event(), threading.Event()

    def delay(request: Request) -> None:
        if request.path.endswith(sale.subscription) and not fetched.is_set():
            fetched.set()
            overtaken.wait(WITHIN)

    stripe.after = delay
    with ThreadPoolExecutor() as pool:
        slow = pool.submit(vendor.complete, sale.purchase)
        assert fetched.wait(WITHIN)
        sale.at_stripe("POST", "/pause")
        vendor.settle()
        overtaken.set()
        slow.result()
    assert sale.outcome() == ("paused", "LICENSE_SUSPENDED")


@pytest.mark.parametrize(("way", "outcome"), [("dispute", "LICENSE_REVOKED"), ("refund", "granted")])
def test_money_that_is_returned_during_a_fetch_is_judged_with_the_renewal_before_it(
    usher: OneNode, stripe: Stripe, way: str, outcome: str
) -> None:
    sale = Vendor(usher, stripe, on_refund="revoke").buy()
    sale.vendor.settle()
    charge = stripe.last_charge(sale.subscription)

    def renew_and_return(request: Request) -> None:
        if request.path == "/v1/invoices":
            stripe.after = lambda _: None
            stripe.advance(40 * DAY)
            if way == "dispute":
                stripe.close_dispute(stripe.open_dispute(charge), won=False)
            else:
                stripe.call("POST", "/v1/refunds", {"charge": charge})

    stripe.after = renew_and_return
    sale.at_stripe("POST")
    assert (sale.outcome()[1], sale.end() >= sale.period_end() > stripe.store.now) == (outcome, True)


def test_billing_jobs_wait_while_stripe_fails_and_show_the_error(vendor: Vendor, stripe: Stripe) -> None:
    def fail(_: Request) -> None:
        raise Refused(f"Too many requests with {stripe.key}", 429)

    sale = vendor.buy()
    vendor.settle()
    stripe.before = fail
    sale.at_stripe("POST", "/pause")
    assert until(lambda: vendor.usher.must("GET", "/billing/settings")["last_error"]).endswith("with (hidden)")
    assert sale.post("billing/cancel").body["code"] == "STRIPE_UNAVAILABLE"
    assert acquire(vendor.usher, sale.key) == "granted"
    stripe.before = lambda _: None
    assert sale.outcome() == ("paused", "LICENSE_SUSPENDED")


def test_missed_events_are_fetched_at_startup(binary: Path, tmp_path: Path, stripe: Stripe) -> None:
    with one_node(binary, tmp_path, f"stripe.api_url={stripe.url}") as usher:
        vendor = Vendor(usher, stripe)
        other, purchase = vendor.buy(), vendor.start()
        vendor.settle()
        vendor.endpoint.mode = "lose"
    subscription = stripe.complete_checkout(purchase)
    # Add more events, so that the purchase is on the second page of Stripe's event list.
    for _ in range(51):
        other.at_stripe("POST")
    with one_node(binary, tmp_path, f"stripe.api_url={stripe.url}") as vendor.usher:
        assert until(lambda: vendor.subscriptions().get(subscription))["license_id"]


def test_reconciliation_fetches_only_subscriptions_that_may_differ(vendor: Vendor, stripe: Stripe) -> None:
    def fetched() -> set[str]:
        vendor.settle()
        calls, stripe.requests = stripe.requests, []
        return {call.path.split("/")[-1] for call in calls if call.path.startswith("/v1/subscriptions/")}

    same, paused = vendor.buy(), vendor.buy()
    unpaid = stripe.complete_checkout(vendor.start(), paid=False)
    fetched()
    stripe.store.objects[paused.subscription]["status"] = "paused"
    # A new price triggers the same reconciliation as the daily run.
    vendor.offer("quick", kind="subscription", prices=[stripe.add_price("Quick", 100)])
    assert (fetched(), paused.seen()["state"]) == ({paused.subscription, unpaid}, "paused")
    vendor.usher.must("POST", "/billing/sync", {"full": True})
    assert same.subscription in fetched()


@contextlib.contextmanager
def restored(binary: Path, old: OneNode, stripe: Stripe, name: str, option: str) -> Iterator[Usher]:
    with Node(binary, old.folder / name, tls=False) as node:
        node.command("backup", "restore", "../backups", "--key-file", "../recovery.key", option)
        node.start(f"stripe.api_url={stripe.url}")
        yield Usher([node.url], old.facts["admin_token"], old.folder)


def test_restore_recovers_later_sales_and_a_copied_cluster_does_not_call_stripe(
    binary: Path, tmp_path: Path, stripe: Stripe
) -> None:
    key = command(binary, "backup", "key", "--out", tmp_path / "recovery.key")["recovery_key"]
    backups = tmp_path / "backups"
    backups.mkdir()
    url = f"stripe.api_url={stripe.url}"
    with one_node(binary, tmp_path, url) as usher:
        vendor = Vendor(usher, stripe)
        before = vendor.buy()
        vendor.settle()
        vendor.endpoint.mode = "lose"
    with one_node(binary, tmp_path, url, f"backup.recovery_key={key}", f"backup.destination={backups}") as usher:
        vendor.usher = usher
        until(lambda: usher.must("GET", "/cluster/backups")["nodes"][0]["last_good"], "the first backup")
        after = vendor.buy()
        vendor.settle()
    before.at_stripe("POST", "/pause")
    for event in stripe.store.all("event"):
        del stripe.store.objects[event["id"]]

    with restored(binary, usher, stripe, "copy", "--copy") as copy:
        stripe.requests.clear()
        assert not copy.must("GET", "/billing/settings")["connected"]
        assert copy.call("POST", f"/licenses/{before.license}/billing/cancel").status == 409
        assert stripe.requests == []
    with restored(binary, usher, stripe, "new", f"--now={datetime.now(UTC):%FT%TZ}") as vendor.usher:
        until(lambda: after.subscription in vendor.subscriptions(), "the comparison")
        assert acquire(vendor.usher, after.key) == "granted"
        assert before.seen()["state"] == "paused"
