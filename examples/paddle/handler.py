"""Passes the sales of Paddle Billing on to usher. docs/sell/other-shops.md has the set-up.

The handler stores nothing: usher sorts out events that repeat or arrive late. After any failure it answers with an
error, so that Paddle sends the event again.
"""

import hashlib
import hmac
import json
import os
import sys
import time
import urllib.error
import urllib.request
from datetime import datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

Json = dict[str, Any]

BODY_BYTES_MAX = 1 << 20
SIGNATURE_SECONDS_MAX = 300

# A license outlasts its paid period by this, because Paddle retries the renewal's event for three days.
MARGIN = timedelta(days=3)

# The longest that a license works after a failed payment.
GRACE = timedelta(days=14)

# The adjustments that return money. Paddle refunds a payment when it is warned of a chargeback.
PAID_BACK = ("refund", "chargeback", "chargeback_warning")
REFUNDED = ("refund", "approved")


def is_signed(header: str, body: bytes) -> bool:
    """Checks `Paddle-Signature: ts=…;h1=…`. While a secret is being replaced, `h1` appears more than once."""
    parts = [part.partition("=")[::2] for part in header.split(";")]
    sent_at = dict(parts).get("ts", "")
    if not sent_at.isdecimal() or abs(time.time() - float(sent_at)) > SIGNATURE_SECONDS_MAX:
        return False
    secret = os.environ["PADDLE_WEBHOOK_SECRET"].encode()
    expected = hmac.new(secret, f"{sent_at}:".encode() + body, hashlib.sha256).hexdigest().encode()
    return any(name == "h1" and hmac.compare_digest(value.encode(), expected) for name, value in parts)


def call(method: str, url: str, token: str, body: Json | None = None) -> Any:
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    data = json.dumps(body).encode() if body else None
    with urllib.request.urlopen(urllib.request.Request(url, data, headers, method=method), timeout=4) as answer:
        return json.load(answer)


def from_paddle(path: str) -> Any:
    url = os.environ.get("PADDLE_API_URL", "https://api.paddle.com")
    return call("GET", url + path, os.environ["PADDLE_API_KEY"])["data"]


def licensed_item(order: Json, recurs: bool = False) -> Json | None:
    """The item whose price names a plan. A transaction's recurring items are left to its subscription."""
    items: list[Json] = [
        item
        for item in order["items"]
        if "usher_plan" in (item["price"].get("custom_data") or {}) and bool(item["price"]["billing_cycle"]) == recurs
    ]
    if len(items) > 1:
        raise ValueError("an order can have only one price with usher_plan")
    return items[0] if items else None


def sold(order: Json, recurs: bool = False) -> Json | None:
    item = licensed_item(order, recurs)
    if not item:
        return None
    # Events have only the buyer's id.
    buyer, terms = from_paddle(f"/customers/{order['customer_id']}"), item["price"]["custom_data"]
    seats = item["quantity"] * int(terms["usher_seats"])
    return {"email": buyer["email"], "name": buyer.get("name") or None, "plan": terms["usher_plan"], "seats": seats}


def paid_for(subscription: Json, length: timedelta) -> str:
    if subscription["status"] == "trialing":
        return "trial"
    if subscription["billing_cycle"]["interval"] in ("day", "week") or length.days < 28:
        return "date"
    return "years" if length.days >= 365 else "months"


def subscribed(subscription: Json, now: datetime) -> Json | None:
    sale, status = sold(subscription, recurs=True), subscription["status"]
    if status not in ("trialing", "active", "past_due"):
        # A cancellation or a pause is no refund, so the days that staff gave remain.
        stopped_at = subscription.get("paused_at") or subscription.get("canceled_at")
        return sale and sale | {"expires_at": stopped_at or now.isoformat()}
    start, end = (datetime.fromisoformat(subscription["current_billing_period"][at]) for at in ("starts_at", "ends_at"))
    if status == "past_due":
        time = {"paid_until": start.isoformat(), "expires_at": min(end + MARGIN, now + GRACE).isoformat()}
    else:
        time = {"paid_until": end.isoformat(), "expires_at": (end + MARGIN).isoformat()}
        time |= {"periods_from": start.isoformat(), "paid_for": paid_for(subscription, end - start)}
    return sale and sale | time | {"renews": not subscription.get("scheduled_change")}


def is_whole(adjustment: Json, order: Json, item: Json) -> bool:
    """Whether an adjustment covers all of an item."""
    lines = [line["id"] for line in order["details"]["line_items"] if line["price_id"] == item["price"]["id"]]
    whole = [each["item_id"] for each in adjustment["items"] if each["type"] == "full"]
    return adjustment.get("type") == "full" or set(lines) <= set(whole)


def adjusted(adjustment: Json) -> Json | None:
    """Ends a sale if its license's item was paid back in full, and resumes it if a chargeback was reversed."""
    action = adjustment["action"]
    if adjustment["status"] != "approved" or action.removesuffix("_reverse") not in PAID_BACK:
        return None
    order = from_paddle(f"/transactions/{adjustment['transaction_id']}?include=adjustments")
    item = licensed_item(order)
    if not item:
        return None
    if not action.endswith("_reverse"):
        return {"ended": True} if is_whole(adjustment, order, item) else None
    refunds = [each for each in order.get("adjustments", []) if (each["action"], each["status"]) == REFUNDED]
    return None if any(is_whole(each, order, item) for each in refunds) else sold(order)


def handle(event: Json) -> None:
    kind, data, as_of = event["event_type"], event["data"], event["occurred_at"]
    sale, state = data["id"], None
    if kind.startswith("subscription."):
        state = subscribed(data, datetime.fromisoformat(as_of))
    elif kind == "transaction.completed":
        state = sold(data)
    elif kind.startswith("adjustment."):
        sale, state = data["transaction_id"], adjusted(data)
    if state:
        url = f"{os.environ['USHER_URL']}/api/v1/sales/paddle/{sale}"
        call("PUT", url, os.environ["USHER_TOKEN"], state | {"as_of": as_of})


class Webhook(BaseHTTPRequestHandler):
    timeout = 10

    def do_POST(self) -> None:
        length = self.headers.get("Content-Length", "")
        if not length.isdecimal() or float(length) > BODY_BYTES_MAX:
            return self.send_error(413)
        body = self.rfile.read(int(length))
        if not is_signed(self.headers.get("Paddle-Signature", ""), body):
            return self.send_error(401)
        try:
            handle(json.loads(body))
        except urllib.error.HTTPError as refusal:
            return self.send_error(502, explain=f"{refusal.url}: {refusal.read().decode()}")
        except (OSError, KeyError, TypeError, ValueError) as error:
            return self.send_error(500, explain=repr(error))
        self.send_response(200)
        return self.end_headers()


if __name__ == "__main__":
    server = ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Webhook)
    print(f"Listening on http://127.0.0.1:{server.server_port}", flush=True)
    server.serve_forever()
