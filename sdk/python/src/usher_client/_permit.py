"""A verified permit, and how much of it this machine has used."""

from __future__ import annotations

import math
import os
from dataclasses import field, replace
from datetime import date
from typing import Any, Mapping, Optional, Tuple

from ._allowance import Display, Verifier, read_chain, read_display
from ._claims import EPOCH_SHIFT, PermitClaims
from ._clock import Reading
from ._dates import utc
from ._errors import LicenseExpired, LicenseSuspended, PermitExpired, SignatureInvalid, UsherError
from ._frozen import frozen
from ._high_water_mark import HighWaterMark
from ._problems import web_address


def new_nonce() -> str:
    """Return the value of `Usher-Nonce` for one call."""
    return os.urandom(16).hex()


@frozen
class Issue:
    """Which cluster issued a permit, and when. It orders the permits of a license."""

    iss: str
    seq: int
    iat: int

    def follows(self, other: Issue) -> bool:
        """Return whether this permit is newer than `other`.

        A recovery begins a higher epoch and may set the cluster clock back, and a restore can return to a lower
        epoch. So two permits can each count as newer than the other.
        """
        is_later = (self.iat, self.seq) > (other.iat, other.seq)
        return self.iss != other.iss or is_later or self.seq >> EPOCH_SHIFT > other.seq >> EPOCH_SHIFT


@frozen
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

    @classmethod
    def from_call(cls, answer: Mapping[str, Any], verifier: Verifier, now: float, nonce: str) -> Permit:
        """Like `from_answer`, but also check that the permit repeats the call's `Usher-Nonce`."""
        permit = cls.from_answer(answer, verifier, now)
        if permit.claims.non != nonce:
            raise SignatureInvalid("The permit answers another request: it was replayed.", reason="stale")
        return permit

    @property
    def issue(self) -> Issue:
        """The values that order this permit among the permits of its license."""
        return Issue(self.claims.iss, self.claims.seq, self.claims.iat)

    def follows(self, other: Permit) -> bool:
        """Return whether this permit is newer."""
        return self.issue.follows(other.issue)

    def answering(self, sent: Reading, last: Optional[Permit]) -> HighWaterMark:
        """Return the high-water mark for this permit, which a server sent as the successor of `last`.

        If `last` counts as newer too, this permit may be a replay. Its time then counts from `iat` by the wall
        clock.
        """
        high_water_mark = self.carried(sent)
        is_in_doubt = last is not None and last.follows(self)
        # If the wall clock is behind `iat`, count from `iat`, so that correcting the clock later uses up no time.
        return (
            high_water_mark if is_in_doubt or sent.wall < high_water_mark.reached else replace(high_water_mark, at=sent)
        )

    def carried(self, now: Reading) -> HighWaterMark:
        """Return the high-water mark for a permit issued earlier. Wall-clock time since `iat` counts as used."""
        return HighWaterMark(float(self.claims.iat), replace(now, wall=float(self.claims.iat)))

    def seconds_left(self, reached: float) -> float:
        """Return how long the permit is still valid when the cluster clock shows `reached`."""
        return math.inf if self.claims.exp is None else self.claims.exp - reached

    def ran_out(self) -> UsherError:
        """Return the error for this permit after it has expired."""
        claims = self.claims
        if claims.end is None or claims.exp is None or claims.end > claims.exp:
            return PermitExpired("The license could not be checked for too long.")
        error = self.ended(f"ended on {utc(claims.end):%Y-%m-%d}")
        error.date = utc(claims.end).date()
        return error

    def ended(self, when: str) -> UsherError:
        """Return the error for a license or a trial that has ended."""
        what, verb = ("trial", "Buy a license") if self.claims.trial else ("license", "Renew the license")
        remedy = f"{verb} at {self.renewal_url}." if self.renewal_url else f"{verb}."
        return LicenseExpired(
            f"The {what} {when}.",
            renewal_url=self.renewal_url,
            remedy=f"{remedy} If you have already done so, connect this computer to the internet.",
        )


@frozen
class HeldPermit:
    """The content of a permit's file; sdk/spec/permits.md explains each member."""

    name: str
    """The stem of the permit's file names."""
    permit: Permit
    high_water_mark: HighWaterMark
    key: str = field(repr=False)
    prefix: str
    waited: Optional[float] = None
    return_codes: Tuple[str, ...] = field(default=(), repr=False)
    stopped: Optional[str] = None
    """The error code with which the server stopped the permit. A stopped permit is used only for checks."""
    tried: Optional[float] = None
    """The wall clock when the last round of checks began."""
    is_shared: bool = False
    """Whether the permit is only in the directory for all accounts, and not yet copied to this account."""

    def counted(self, now: Reading) -> HeldPermit:
        """Return a copy advanced to `now`. A clock jump is forgiven only if that keeps the permit valid."""
        high_water_mark = self.high_water_mark.advanced(now)
        if self.permit.seconds_left(high_water_mark.reached) <= 0 and not self.permit.claims.trial:
            earlier = high_water_mark.without_jump(now)
            if earlier is not None and self.permit.seconds_left(earlier.reached) > 0:
                high_water_mark = earlier
        return replace(self, high_water_mark=high_water_mark)

    def why_invalid(self) -> UsherError:
        """Return the error for a permit that was stopped or has run out."""
        if self.stopped is None:
            return self.permit.ran_out()
        if self.stopped == LicenseSuspended.default_code:
            remedy = "If the vendor has reinstated it, connect this computer to the internet."
            return LicenseSuspended("The license is suspended.", remedy=remedy)
        return self.permit.ended("has ended")

    def seconds_left(self, now: Reading) -> float:
        """Return how long the permit is still valid."""
        return 0.0 if self.stopped else self.permit.seconds_left(self.counted(now).high_water_mark.reached)

    def can_start(self, now: Reading, released: Optional[date]) -> bool:
        """Return whether a build of this date can start without a server."""
        return self.seconds_left(now) > 0 and self.permit.claims.covers(released)

    def joined(self, other: HeldPermit, now: Reading) -> HeldPermit:
        """Merge with `other`. The newer permit wins. For the same permit, the further advanced high-water mark wins."""
        if self.permit.follows(other.permit):
            return self
        if other.permit.follows(self.permit):
            return replace(self, permit=other.permit, high_water_mark=other.high_water_mark, stopped=other.stopped)
        high_water_mark = max(
            self.high_water_mark,
            other.high_water_mark,
            key=lambda high_water_mark: (high_water_mark.progress, high_water_mark.reached_by(now)),
        )
        return replace(self, high_water_mark=high_water_mark, stopped=self.stopped or other.stopped)

    def renewed(self, permit: Permit, high_water_mark: HighWaterMark) -> HeldPermit:
        """Return a copy with the server's new permit, if that permit is newer."""
        return (
            replace(self, permit=permit, high_water_mark=high_water_mark, stopped=None)
            if permit.follows(self.permit)
            else self
        )
