"""The example handler for Paddle Billing, with a real node. Events and signatures follow Paddle's Python SDK."""

import contextlib
import hashlib
import hmac
import json
import subprocess
import sys
import threading
import time
import urllib.request
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from usher_kit import REPOSITORY, Answer
from usher_kit.client import fetch

from .relay import Relay
from .servers import OneNode
from .stand_in import Json
from .vendor import acquire, seconds

SECRET, API_KEY, BUYER = "pdl_ntfset_test", "pdl_sdbx_apikey_test", "jo@example.com"
TERMS, CYCLE = {"usher_plan": "coditect:pro", "usher_seats": "2"}, {"interval": "year", "frequency": 1}
PRICE = {"id": "pri_1", "product_id": "pro_1", "billing_cycle": None, "custom_data": TERMS}
OTHER_PRICE = {"id": "pri_2", "product_id": "pro_2", "billing_cycle": CYCLE, "custom_data": None}


class PaddleApi(BaseHTTPRequestHandler):
    """Paddle's `GET /customers/{customer_id}` and `GET /transactions/{transaction_id}`."""

    def do_GET(self) -> None:
        path, _, query = self.path.partition("?")
        _, kind, id = path.split("/")
        # Of the transactions, only txn_4 has a refund at Paddle.
        included = {"adjustments": [refund(id)] * (id == "txn_4")} if query == "include=adjustments" else {}
        order = transaction(id, **included)
        found = {"customers": {"id": id, "name": None, "email": BUYER}, "transactions": order}[kind]
        self.send_response(200 if self.headers["Authorization"] == f"Bearer {API_KEY}" else 403)
        self.end_headers()
        self.wfile.write(json.dumps({"data": found}).encode())


class Paddle:
    def __init__(self, url: str) -> None:
        self.url, self.start = url, datetime.now(UTC) - timedelta(minutes=10)

    def send(self, kind: str, minute: int, data: Json, secret: str = SECRET, age: int = 0) -> Answer:
        occurred_at = (self.start + timedelta(minutes=minute)).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        event = {"event_id": f"evt_{minute}", "event_type": kind, "occurred_at": occurred_at, "data": data}
        body, at = json.dumps(event | {"notification_id": f"ntf_{minute}"}).encode(), int(time.time()) - age
        signature = hmac.new(secret.encode(), f"{at}:".encode() + body, hashlib.sha256).hexdigest()
        return fetch(urllib.request.Request(self.url, body, {"Paddle-Signature": f"ts={at};h1={signature}"}))


@pytest.fixture
def paddle(usher: OneNode, relay: Relay) -> Iterator[Paddle]:
    usher.must("PUT", "/mail/settings", relay.settings())
    token = usher.must("POST", "/tokens", {"name": "Paddle", "scope": "sales", "shop": "paddle"})["token"]
    with contextlib.ExitStack() as stack:
        api = stack.enter_context(ThreadingHTTPServer(("127.0.0.1", 0), PaddleApi))
        threading.Thread(target=api.serve_forever).start()
        stack.callback(api.shutdown)
        env = {"USHER_URL": usher.url, "USHER_TOKEN": token, "PADDLE_WEBHOOK_SECRET": SECRET, "PADDLE_API_KEY": API_KEY}
        env["PADDLE_API_URL"] = f"http://127.0.0.1:{api.server_port}"
        command = [sys.executable, str(REPOSITORY / "examples/paddle/handler.py"), "0"]
        handler = stack.enter_context(subprocess.Popen(command, env=env, stdout=subprocess.PIPE, text=True))
        stack.callback(handler.terminate)
        assert handler.stdout
        yield Paddle(handler.stdout.readline().split()[-1])


def transaction(id: str, **more: object) -> Json:
    items = [{"price": OTHER_PRICE, "quantity": 1}, {"price": PRICE, "quantity": 3}]
    details = {"line_items": [{"id": "txnitm_2", "price_id": "pri_2"}, {"id": "txnitm_1", "price_id": "pri_1"}]}
    paid = {"id": id, "status": "completed", "customer_id": "ctm_1", "subscription_id": None}
    return paid | {"items": items, "details": details} | more


def refund(id: str, item: str = "txnitm_1", part: str = "full", **more: object) -> Json:
    refunded = {"transaction_id": id, "subscription_id": None, "items": [{"item_id": item, "type": part}]}
    return {"id": "adj_1", "action": "refund", "type": "partial", "status": "approved"} | refunded | more


def licenses(usher: OneNode) -> list[Json]:
    return list(usher.must("GET", "/licenses?search=jo@example.com")["items"])


def test_purchase_gives_one_license_until_it_is_refunded_in_full(paddle: Paddle, usher: OneNode, relay: Relay) -> None:
    assert paddle.send("transaction.completed", 0, transaction("txn_1"), secret="another").status == 401
    assert paddle.send("transaction.completed", 0, transaction("txn_1"), age=600).status == 401
    assert licenses(usher) == []

    events = [
        # The order's other item, yearly support, begins a subscription.
        *[("transaction.completed", 0, transaction("txn_1", subscription_id="sub_1"))] * 2,
        ("transaction.completed", 1, transaction("txn_2", items=[{"price": OTHER_PRICE, "quantity": 1}])),
        ("adjustment.created", 2, refund("txn_1", status="pending_approval")),
        ("adjustment.updated", 3, refund("txn_1", part="partial")),
        ("adjustment.updated", 3, refund("txn_1", item="txnitm_2")),
        # This refund overtakes its purchase.
        ("adjustment.updated", 5, refund("txn_3")),
        ("transaction.completed", 4, transaction("txn_3")),
    ]
    assert [paddle.send(*event).status for event in events] == [200] * len(events)
    [license] = licenses(usher)
    [key] = [word for word in relay.text(BUYER).split() if word.startswith("CODITECT-")]
    assert (license["seats"]["limit"], acquire(usher, key)) == (6, "granted")

    for minute, action in ((6, "chargeback_warning"), (8, "chargeback")):
        paddle.send("adjustment.created", minute, refund("txn_1", action=action, subscription_id="sub_1"))
        assert acquire(usher, key) == "LICENSE_EXPIRED"
        paddle.send("adjustment.created", minute + 1, refund("txn_1", action=f"{action}_reverse"))
        assert acquire(usher, key) == "granted"


def test_reversed_chargeback_leaves_a_refunded_license_ended(paddle: Paddle, usher: OneNode) -> None:
    paddle.send("transaction.completed", 1, transaction("txn_4"))
    for minute, action in enumerate(("refund", "chargeback", "chargeback_reverse"), 2):
        assert paddle.send("adjustment.created", minute, refund("txn_4", action=action)).status == 200
    assert [license["status"] for license in licenses(usher)] == ["expired"]


def test_license_follows_the_newest_state_of_its_subscription(paddle: Paddle, usher: OneNode) -> None:
    item = {"price": PRICE | {"billing_cycle": CYCLE}, "quantity": 1}

    def send(minute: int, status: str, days: int = 0, quantity: int = 1, kind: str = "updated") -> Json:
        start = paddle.start + timedelta(minutes=5 * (minute >= 5))
        period = {"starts_at": start.isoformat(), "ends_at": (start + timedelta(days)).isoformat()}
        data: Json = {"id": "sub_1", "status": status, "customer_id": "ctm_1", "billing_cycle": CYCLE}
        data["current_billing_period"] = period if days else None
        data["items"] = [item | {"quantity": quantity, "status": "active"}]
        assert paddle.send(f"subscription.{kind}", minute, data).status == 200
        [license] = licenses(usher)
        return license

    def days_left(license: Json) -> int:
        return round((seconds(license["expires_at"]) - paddle.start.timestamp()) / 86_400)

    def period_began(license: Json) -> int:
        [pages] = usher.must("GET", f"/licenses/{license['id']}/meters")["items"]
        return round((seconds(pages["started_at"]) - paddle.start.timestamp()) / 60)

    usher.must("PATCH", "/plans/coditect:pro", {"updates_days": 10, "meters": {"pages": {"allowance": 5}}})
    first = transaction("txn_1", subscription_id="sub_1", items=[item])
    assert paddle.send("transaction.completed", 0, first).status == 200
    send(0, "trialing", days=14)
    assert period_began(send(2, "active", days=60, quantity=2)) == 0
    # A prorated change lists the old price and the new one.
    change = transaction("txn_2", subscription_id="sub_1", items=[item, item | {"quantity": -1}])
    assert paddle.send("transaction.completed", 2, change).status == 200
    license = send(1, "active", days=30)
    assert license["seats"]["limit"] == 4
    assert (days_left(license), license.get("updates_until")) == (63, None)
    assert days_left(send(3, "past_due", days=365)) == 14
    assert send(4, "paused")["status"] == "expired"
    assert days_left(send(6, "active", days=90)) == 93
    # The event of the resumption arrives late, and the next renewal keeps its periods.
    assert period_began(send(5, "active", days=90, kind="resumed")) == 5
    assert period_began(send(7, "active", days=120)) == 5


def test_paddle_is_told_why_usher_refused_a_sale(paddle: Paddle) -> None:
    price = PRICE | {"custom_data": {"usher_plan": "none", "usher_seats": "1"}}
    answer = paddle.send("transaction.completed", 0, transaction("txn_1", items=[{"price": price, "quantity": 1}]))
    assert answer.status == 502 and "plan" in answer.body
