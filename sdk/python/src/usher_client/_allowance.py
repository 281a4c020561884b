"""What the server granted: the verified token, and details for display.

All decisions use the signed claims. The answer's other members (the number of seats in use, the plan's name) are not
signed, so they are only displayed.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime, timezone
from typing import Any, Dict, Mapping, Optional, Tuple

from ._claims import SessionClaims
from ._errors import SignatureInvalid
from ._trust import Roots, fingerprint_hash, verify

LENIENT = "lenient"
STRICT = "strict"


@dataclass(frozen=True)
class Verifier:
    """What a token must match: the pinned roots, this machine and, if the application names it, its product."""

    roots: Roots
    hardware_id: str = field(repr=False)
    product: Optional[str]

    def verify(self, token: str, chain: Tuple[str, ...], now: float) -> SessionClaims:
        """Verify a token at the time `now`, as docs/tokens.md describes."""
        fingerprint = fingerprint_hash(self.hardware_id)
        return verify(chain, token, self.roots, now=now, fingerprint=fingerprint, product=self.product)


@dataclass(frozen=True)
class Display:
    """The unsigned details of an answer, for display."""

    plan_name: Optional[str] = None
    seat_limit: Optional[int] = None
    seats_in_use: Optional[int] = None
    license_expires_at: Optional[str] = None


@dataclass(frozen=True)
class Allowance:
    """A verified answer to acquire or heartbeat."""

    claims: SessionClaims
    session_id: str = field(repr=False)
    token: str = field(repr=False)
    chain: Tuple[str, ...] = field(repr=False)
    display: Display = Display()

    @classmethod
    def from_answer(cls, answer: Mapping[str, Any], verifier: Verifier, now: float) -> Allowance:
        """Read and verify a 200 answer. Raise `SignatureInvalid` if it differs from docs/api.md."""
        token, session_id, chain = answer.get("signed_token"), answer.get("session_id"), answer.get("chain")
        if not (isinstance(token, str) and isinstance(session_id, str) and session_id):
            raise SignatureInvalid("The answer has no session_id and signed_token.", reason="answer_malformed")
        if not isinstance(chain, list) or not all(isinstance(certificate, str) for certificate in chain):
            raise SignatureInvalid("The answer has no chain of certificates.", reason="answer_malformed")
        claims = verifier.verify(token, tuple(chain), now)
        return cls(claims, session_id, token, tuple(chain), _display(answer))

    def to_json(self) -> Dict[str, Any]:
        """Return the allowance as the state file stores it."""
        return {
            "session_id": self.session_id,
            "token": self.token,
            "chain": list(self.chain),
            "display": dict(self.display.__dict__),
        }

    @classmethod
    def from_json(cls, kept: Mapping[str, Any], verifier: Verifier, now: float) -> Allowance:
        """Read and verify an allowance from the state file."""
        display = Display(**{name: kept["display"].get(name) for name in Display.__dataclass_fields__})
        token, chain = str(kept["token"]), tuple(str(certificate) for certificate in kept["chain"])
        return cls(verifier.verify(token, chain, now), str(kept["session_id"]), token, chain, display)


def _display(answer: Mapping[str, Any]) -> Display:
    plan, seats, license_ = (_object(answer.get(name)) for name in ("plan", "seats", "license"))
    return Display(
        plan_name=_typed(plan.get("name"), str),
        seat_limit=_typed(seats.get("limit"), int),
        seats_in_use=_typed(seats.get("in_use"), int),
        license_expires_at=_typed(license_.get("expires_at"), str),
    )


def _object(value: object) -> Mapping[str, Any]:
    return value if isinstance(value, dict) else {}


def _typed(value: object, kind: type) -> Any:
    return value if isinstance(value, kind) else None


def utc(seconds: float) -> datetime:
    """Return seconds since 1970 as a datetime in UTC."""
    return datetime.fromtimestamp(seconds, timezone.utc)


def parse_time(text: Optional[str]) -> Optional[datetime]:
    """Return an RFC 3339 time as a datetime; None if there is none or it is invalid."""
    try:
        return datetime.fromisoformat(text.replace("Z", "+00:00")) if text else None
    except ValueError:
        return None
