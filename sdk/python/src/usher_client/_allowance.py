"""What the server granted: the verified token, and details for display.

All decisions use the signed claims. The answer's other members (the number of seats in use, the plan's name) are not
signed, so they are only displayed.
"""

from __future__ import annotations

import contextlib
from dataclasses import field
from typing import Any, Dict, Iterator, Mapping, Optional, Tuple

from ._claims import PermitClaims, SessionClaims
from ._errors import SignatureInvalid
from ._frozen import frozen
from ._parts import Parts
from ._trust import Roots, fingerprint_hash, verify, verify_permit

LENIENT = "lenient"
STRICT = "strict"
# A loan has no secret session id, because it makes no calls.
BORROWED = "borrowed"


@frozen
class Verifier:
    """What a token must match: the pinned roots, this machine and, if the application names it, its product."""

    roots: Roots
    hardware_id: str = field(repr=False)
    product: Optional[str]
    parts: Parts = field(default_factory=Parts, repr=False)

    def verify(self, token: str, chain: Tuple[str, ...], now: float) -> SessionClaims:
        """Verify a token at the time `now`, as docs/reference/tokens.md describes."""
        fingerprint = fingerprint_hash(self.hardware_id)
        with _asking_for_key():
            return verify(chain, token, self.roots, now=now, fingerprint=fingerprint, product=self.product)

    def verify_permit(self, permit: str, chain: Tuple[str, ...], now: float) -> PermitClaims:
        """Verify a permit at the time `now`."""
        with _asking_for_key():
            return verify_permit(chain, permit, self.roots, now=now, parts=self.parts, product=self.product)


@contextlib.contextmanager
def _asking_for_key() -> Iterator[None]:
    """Add the `enter_key` action to a wrong-product error."""
    try:
        yield
    except SignatureInvalid as error:
        if error.reason == "wrong_product":
            error._for_user("This license key is for another product. Enter the key of this application.", "enter_key")
        raise


@frozen
class Display:
    """The unsigned details of an answer, for display."""

    plan_name: Optional[str] = None
    seat_limit: Optional[int] = None
    seats_in_use: Optional[int] = None
    license_expires_at: Optional[str] = None
    units: Optional[Mapping[str, int]] = None
    licensee: Optional[str] = None
    key_hint: Optional[str] = None
    meters: Optional[Mapping[str, int]] = field(default=None, compare=False)
    """The offline amount of each meter."""

    def to_json(self) -> Dict[str, Any]:
        """Return the details as the state files store them."""
        optional = ("units", "licensee", "key_hint", "meters")
        return {name: value for name, value in vars(self).items() if value or name not in optional}


@frozen
class Allowance:
    """A verified answer to acquire or heartbeat."""

    claims: SessionClaims
    session_id: str = field(repr=False)
    token: str = field(repr=False)
    chain: Tuple[str, ...] = field(repr=False)
    display: Display = Display()

    @property
    def is_plain_lenient(self) -> bool:
        """Whether this is a lenient session without units. The application may run on after its seat is freed."""
        has_units = bool(self.claims.use or self.claims.sum or self.display.units)
        return self.claims.off == LENIENT and not has_units and self.session_id != BORROWED

    @property
    def starts_offline(self) -> bool:
        """Whether the next start may use this token offline, after its seat was released."""
        return self.claims.ost and self.is_plain_lenient

    @classmethod
    def from_answer(cls, answer: Mapping[str, Any], verifier: Verifier, now: float) -> Allowance:
        """Read and verify a 200 answer. Raise `SignatureInvalid` if it differs from docs/reference/api.md."""
        token, session_id = answer.get("signed_token"), answer.get("session_id")
        if not (isinstance(token, str) and isinstance(session_id, str) and session_id):
            raise SignatureInvalid("The answer has no session_id and signed_token.", reason="answer_malformed")
        chain = read_chain(answer)
        return cls(verifier.verify(token, chain, now), session_id, token, chain, read_display(answer))

    def to_json(self) -> Dict[str, Any]:
        """Return the allowance as the state file stores it."""
        return {
            "session_id": self.session_id,
            "token": self.token,
            "chain": list(self.chain),
            "display": self.display.to_json(),
        }

    @classmethod
    def from_json(cls, kept: Mapping[str, Any], verifier: Verifier, now: float) -> Allowance:
        """Read and verify an allowance from the state file."""
        display = Display(**{name: kept["display"].get(name) for name in Display.__dataclass_fields__})
        token, chain = str(kept["token"]), tuple(str(certificate) for certificate in kept["chain"])
        return cls(verifier.verify(token, chain, now), str(kept["session_id"]), token, chain, display)


def read_chain(answer: Mapping[str, Any]) -> Tuple[str, ...]:
    """Return the certificates of an answer, or raise `SignatureInvalid`."""
    chain = answer.get("chain")
    if not isinstance(chain, list) or not all(isinstance(certificate, str) for certificate in chain):
        raise SignatureInvalid("The answer has no chain of certificates.", reason="answer_malformed")
    return tuple(chain)


def read_display(answer: Mapping[str, Any]) -> Display:
    """Return the unsigned details of an answer."""
    plan, seats, license_ = (_object(answer.get(name)) for name in ("plan", "seats", "license"))
    meters = {name: _object(it).get("offline") for name, it in _object(answer.get("meters")).items()}
    return Display(
        plan_name=_typed(plan.get("name"), str),
        seat_limit=_typed(seats.get("limit"), int),
        seats_in_use=_typed(seats.get("in_use"), int),
        license_expires_at=_typed(license_.get("expires_at"), str),
        licensee=_typed(license_.get("licensee"), str),
        key_hint=_typed(license_.get("key_hint"), str),
        units={name: count for name, count in _object(answer.get("units")).items() if type(count) is int} or None,
        meters={name: amount for name, amount in meters.items() if type(amount) is int and amount >= 0} or None,
    )


def _object(value: object) -> Mapping[str, Any]:
    return value if isinstance(value, dict) else {}


def _typed(value: object, kind: type) -> Any:
    return value if isinstance(value, kind) else None
