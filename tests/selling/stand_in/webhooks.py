"""Signed webhooks, delivered as unreliably as a test asks for."""

import hmac
import http.client
import json
import threading
import time
from datetime import UTC, datetime
from typing import Literal
from urllib.parse import urlsplit

from .api import path_of
from .form import Json
from .store import new_id

RETRY_AFTER = 0.2


def sign(body: bytes, *secrets: str, at: int | None = None) -> str:
    """The value of the header `Stripe-Signature`."""
    at = int(time.time()) if at is None else at
    digests = (hmac.digest(secret.encode(), b"%d.%s" % (at, body), "sha256").hex() for secret in secrets)
    return ",".join([f"t={at}", *(f"v1={digest}" for digest in digests), f"v0={'0' * 64}"])


class Endpoint:
    def __init__(self, urls: list[str], types: list[str] | None, thin: bool) -> None:
        self.urls = urls
        """After a failure the next URL is tried, as a load balancer would do."""
        self.types = types
        self.thin = thin
        self.secret = new_id("whsec")
        self.seconds_ahead = 0.0
        """How far the receiver's clock is ahead. Signatures have its time."""
        self.mode: Literal["deliver", "double", "hold", "lose"] = "deliver"
        self.held: list[Json] = []
        self.answers: list[tuple[int, bytes]] = []
        self._queue: list[Json] = []
        self._changed = threading.Condition()
        self._closed = threading.Event()
        threading.Thread(target=self._deliver, daemon=True).start()

    def offer(self, event: Json) -> None:
        if self.mode == "lose" or (self.types is not None and event["type"] not in self.types):
            return
        if self.mode == "hold":
            self.held.append(event)
        else:
            self._enqueue([event] * (2 if self.mode == "double" else 1))

    def release(self, reverse: bool = False) -> None:
        """Delivers the held events, and all later ones."""
        self.mode, held, self.held = "deliver", self.held, []
        self._enqueue(held[::-1] if reverse else held)

    def drain(self) -> None:
        """Waits until every event that is neither held nor lost has an answer."""
        with self._changed:
            assert self._changed.wait_for(lambda: not self._queue, 60), "the webhooks got no answer"

    def body(self, event: Json) -> bytes:
        return json.dumps(_thin(event) if self.thin else event, indent=2).encode()

    def post(self, body: bytes, signature: str | None = None, node: int = 0) -> tuple[int, bytes]:
        """Sends any body once, by default with a valid signature."""
        url = urlsplit(self.urls[node])
        now = int(time.time() + self.seconds_ahead)
        signature = sign(body, self.secret, at=now) if signature is None else signature
        headers = {"content-type": "application/json; charset=utf-8", "stripe-signature": signature}
        kind = http.client.HTTPSConnection if url.scheme == "https" else http.client.HTTPConnection
        connection = kind(url.netloc, timeout=20)
        try:
            connection.request("POST", url.path, body, headers)
            answer = connection.getresponse()
            return answer.status, answer.read()
        finally:
            connection.close()

    def close(self) -> None:
        self._closed.set()
        self._enqueue([])

    def _enqueue(self, events: list[Json]) -> None:
        with self._changed:
            self._queue += events
            self._changed.notify_all()

    def _deliver(self) -> None:
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._queue or self._closed.is_set())
            if self._closed.is_set():
                return
            if self._is_answered(self._queue[0]):
                with self._changed:
                    del self._queue[0]
                    self._changed.notify_all()
            else:
                self.urls = [*self.urls[1:], self.urls[0]]
                self._closed.wait(RETRY_AFTER)

    def _is_answered(self, event: Json) -> bool:
        try:
            status, body = self.post(self.body(event))
        except (OSError, http.client.HTTPException):
            return False
        self.answers.append((status, body))
        return status < 500 and status != 429


def _thin(event: Json) -> Json:
    id, kind = (event["data"]["object"][name] for name in ("id", "object"))
    return {
        "id": event["id"],
        "object": "v2.core.event",
        "type": f"v1.{event['type']}",
        "created": datetime.fromtimestamp(event["created"], UTC).strftime("%Y-%m-%dT%H:%M:%S.000Z"),
        "livemode": event["livemode"],
        "related_object": {"id": id, "type": kind, "url": f"{path_of(kind)}/{id}"},
    }
