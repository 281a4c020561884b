"""A verified permit, and how much of it this machine has used."""

from __future__ import annotations

import math
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Any, Mapping, Optional, Tuple

from ._allowance import Display, Verifier, read_chain, read_display
from ._claims import EPOCH_SHIFT, PermitClaims
from ._clock import Reading
from ._dates import utc
from ._errors import LicenseExpired, PermitExpired, SignatureInvalid, UsherError
from ._mark import Mark
from ._problems import web_address


@dataclass(frozen=True)
class Issue:
    """Which cluster issued a permit, and when. It orders the permits of a license."""

    iss: str
    seq: int
    iat: int

    def follows(self, other: Issue) -> bool:
        """Return whether this permit is newer. A recovery begins a new epoch, and may correct the cluster's clock."""
        return self.iss != other.iss or self._rank > other._rank

    @property
    def _rank(self) -> Tuple[int, int, int]:
        return self.seq >> EPOCH_SHIFT, self.iat, self.seq


@dataclass(frozen=True)
class Permit:
    """A verified permit. `display` and `renewal_url` are not signed."""

    claims: PermitClaims
    token: str = field(repr=False)
    chain: Tuple[str, ...] = field(repr=False)
    display: Display
    renewal_url: Optional[str]

    @classmethod
    def from_answer(cls, answer: Mapping[str, Any], verifier: Verifier, now: float) -> Permit:
        """Read and verify an answer or a file. Raise `SignatureInvalid` if it differs from docs/reference/api.md."""
        token = answer.get("permit")
        if not isinstance(token, str):
            raise SignatureInvalid("The answer has no permit.", reason="answer_malformed")
        chain = read_chain(answer)
        claims = verifier.verify_permit(token, chain, now)
        return cls(claims, token, chain, read_display(answer), web_address(answer.get("renewal_url")))

    @property
    def issue(self) -> Issue:
        """Its place among the permits of its license."""
        return Issue(self.claims.iss, self.claims.seq, self.claims.iat)

    def follows(self, other: Permit) -> bool:
        """Return whether this permit is newer."""
        return self.issue.follows(other.issue)

    def seconds_left(self, reached: float) -> float:
        """Return how long it is still valid when the cluster's clock shows `reached`."""
        return math.inf if self.claims.exp is None else self.claims.exp - reached

    def ran_out(self) -> UsherError:
        """Return the error for the time after its end."""
        claims = self.claims
        if claims.end is None or claims.exp is None or claims.end > claims.exp:
            return PermitExpired("The license could not be checked for too long.")
        what, verb = ("trial", "Buy a license") if claims.trial else ("license", "Renew the license")
        remedy = f"{verb} at {self.renewal_url}." if self.renewal_url else f"{verb}."
        return LicenseExpired(
            f"The {what} ended on {utc(claims.end):%Y-%m-%d}.",
            renewal_url=self.renewal_url,
            remedy=f"{remedy} If you have already done so, connect this computer to the internet.",
        )


@dataclass(frozen=True)
class HeldPermit:
    """The content of a permit's file; sdk/spec/permits.md explains each member."""

    name: str
    """The file's name without its suffix."""
    permit: Permit
    mark: Mark
    key: str = field(repr=False)
    prefix: str
    waited: Optional[float] = None
    return_codes: Tuple[str, ...] = field(default=(), repr=False)

    def seconds_left(self, now: Reading) -> float:
        """Return how long the permit is still valid."""
        return self.permit.seconds_left(self.mark.reached_by(now))

    def can_start(self, now: Reading, released: Optional[date]) -> bool:
        """Return whether a build of this date can start without a server."""
        return self.seconds_left(now) > 0 and self.permit.claims.covers(released)

    def joined(self, other: HeldPermit, now: Reading) -> HeldPermit:
        """Take the permit of `other` if it is newer. Of the same permit, the time that either has counted is used."""
        if self.permit.follows(other.permit):
            return self
        if other.permit.follows(self.permit):
            return replace(self, permit=other.permit, mark=other.mark)
        return replace(self, mark=max(self.mark, other.mark, key=lambda mark: mark.reached_by(now)))
