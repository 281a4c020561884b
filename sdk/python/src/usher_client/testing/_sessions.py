"""The sessions and the queue of `FakeUsher`'s license."""

from __future__ import annotations

import json
import threading
import time
import unicodedata
from typing import Any, Callable, Dict, Mapping, Union

from .._allowance import STRICT
from .._jws import SESSION_2_TYP, SESSION_TYP
from .._trust import fingerprint_hash
from ._activations import OWNER, dates
from ._answers import misunderstood, rfc3339
from ._ledger import Ledger, Problem, Session, Ticket, Wanted
from ._node import Request
from ._vendor import Vendor

# A session token of the first format holds at most this many bytes of entitlements.
OLD_TOKEN_ENTITLEMENT_BYTES = 256
# A long poll notices a moved clock or a changed plan within this time.
_LOOK_UP_SECONDS = 0.05
_FACTS = {"instance", "hostname", "app", "version", "os", "sdk"}


class Sessions:
    """Answers the calls of floating plans. Use it only while holding `guard`, which is the server's lock."""

    def __init__(self, ledger: Ledger, vendor: Vendor, now: Callable[[], float], guard: threading.Condition) -> None:
        self._ledger = ledger
        self._vendor = vendor
        self._now = now
        self._guard = guard
        self.is_closed = False
        """Whether the server is stopping. Long polls then return immediately."""

    def serve(self, call: str, request: Request) -> Dict[str, Any]:
        """Answer `acquire`, `wait`, `heartbeat` or `release`."""
        if call == "acquire":
            got = self._acquire(request.body, may_wait=request.headers.get("usher-wait") == "true")
            if isinstance(got, Ticket):
                return {"ticket": got.session_id, **self._ledger.place(self._now(), got)}
            return self._granted(got)
        if call == "wait":
            return self._poll(request.body)
        session_id = str(request.body.get("session_id"))
        if call == "heartbeat":
            return self._granted(self._ledger.heartbeat(self._now(), session_id))
        session = next(
            (held.name for held in self._ledger.live(self._now()) if held.session_id == session_id), "ses_ended"
        )
        return {"session": session, "released": self._ledger.release(self._now(), session_id)}

    def _acquire(self, body: Mapping[str, Any], *, may_wait: bool) -> Union[Session, Ticket]:
        hardware_id = str(body.get("hardware_id", ""))
        if not 8 <= len(hardware_id) <= 256:
            raise misunderstood("hardware_id", "has not 8 to 256 characters")
        client = body.get("client") or {}
        unfit = [name for name, value in client.items() if name not in _FACTS or not _is_fact(value)]
        if unfit:
            raise misunderstood(f"client.{unfit[0]}", "expected at most 128 characters without control characters")
        wanted = Wanted(hardware_id, str(body.get("request_id")), body.get("replaces"), client, body.get("use") or {})
        return self._ledger.acquire(self._now(), wanted, may_wait=may_wait)

    def _poll(self, body: Mapping[str, Any]) -> Dict[str, Any]:
        """Hold the long poll until the ticket changes, or until `seconds` pass on the server's or the real clock."""
        seconds = body.get("seconds", 20)
        ends, really_ends = self._now() + seconds, time.monotonic() + seconds
        while True:
            ticket = self._ledger.ticket(self._now(), str(body.get("ticket")))
            if ticket is None or self.is_closed:
                raise Problem("NOT_FOUND", 404, "No such ticket")
            place = self._ledger.place(self._now(), ticket)
            is_over = self._now() >= ends or time.monotonic() >= really_ends
            ticket.asked_at = self._now()
            if place["ready"] or place["position"] != body.get("position") or is_over:
                return place
            ticket.polls += 1
            self._guard.wait(_LOOK_UP_SECONDS)
            ticket.polls -= 1
            ticket.asked_at = self._now()

    def _granted(self, session: Session) -> Dict[str, Any]:
        plan = self._ledger.plan
        iat = int(session.iat)
        exp = iat + int(plan.token_seconds)
        gex = exp if plan.offline == STRICT else max(iat + plan.grace_seconds, exp)
        is_large = len(json.dumps(dict(plan.entitlements))) > OLD_TOKEN_ENTITLEMENT_BYTES
        is_token_2 = bool(plan.late_seconds or plan.updates_until or is_large or session.units or plan.offline_start)
        is_token_2 |= bool(plan.meter_claims or plan.idle_claims)
        token = self._vendor.token(
            {
                "aud": plan.product,
                "lic": self._ledger.license_id,
                "cus": self._ledger.customer_id,
                "plan": plan.code,
                "sid": session.name,
                "seq": session.seq,
                "iat": iat,
                "exp": exp,
                "gex": gex,
                "off": plan.offline,
                "hb": plan.heartbeat_seconds,
                "fph": fingerprint_hash(session.hardware_id),
                "ent": dict(plan.entitlements),
                **(dates(plan.license_expires_at, plan.updates_until) if is_token_2 else {}),
                **plan.meter_claims,
                **plan.idle_claims,
                **({"ost": True} if plan.offline_start else {}),
                **({"use": dict(session.use)} if session.use else {}),
                **({"sum": True} if set(session.units) - set(plan.largest) else {}),
            },
            SESSION_2_TYP if is_token_2 else SESSION_TYP,
        )
        ends = plan.license_expires_at
        return {
            "session_id": session.session_id,
            "session": session.name,
            "signed_token": token,
            "chain": self._vendor.chain,
            "expires_at": rfc3339(exp),
            "ttl_seconds": exp - iat,
            "heartbeat_seconds": plan.heartbeat_seconds,
            "offline": {"mode": plan.offline, "grace_seconds": gex - iat, "until": rfc3339(gex)},
            "seats": {"limit": plan.seats, "in_use": self._ledger.seats_in_use(self._now())},
            **({"units": dict(session.units)} if session.units else {}),
            **plan.meter_members,
            "entitlements": dict(plan.entitlements),
            "plan": {"code": plan.code, "name": plan.name},
            "license": {"id": self._ledger.license_id, "expires_at": None if ends is None else rfc3339(ends), **OWNER},
            "server_time": rfc3339(self._now()),
        }


def _is_fact(value: object) -> bool:
    """Return whether the real server accepts this value in `client`. It refuses lone surrogates too."""
    is_text = isinstance(value, str) and len(value) <= 128
    return is_text and not any(unicodedata.category(character) in ("Cc", "Cs") for character in str(value))
