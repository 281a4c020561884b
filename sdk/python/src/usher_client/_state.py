"""The states of a seat, and how they follow from its token and the clocks."""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum
from typing import Optional, Union

from ._allowance import LENIENT, Allowance
from ._claims import PermitClaims, SessionClaims
from ._clock import Reading
from ._errors import UsherError
from ._frozen import frozen
from ._high_water_mark import HighWaterMark
from ._permit import Permit


class State(str, Enum):
    """The state of a seat. `entitled` says whether the licensed work may continue."""

    IDLE = "idle"
    """No seat is held: it was not acquired yet, or it was released."""
    ACTIVE = "active"
    """The seat is held: the server answers, or the seat is borrowed or activated."""
    DEGRADED = "degraded"
    """The token is still valid, but no server answered the last call."""
    GRACE = "grace"
    """The session has ended, and the offline grace is still running. `reason` says why there is no new one."""
    LOST = "lost"
    """The seat is lost."""
    PAUSED = "paused"
    """The application was idle, and has given its seat back. The next `working()` block takes one again."""

    @property
    def entitled(self) -> bool:
        """Whether the licensed work may continue."""
        return self not in _NOT_ENTITLED


_NOT_ENTITLED = (State.IDLE, State.LOST)


class Phase(Enum):
    """What the protocol is doing."""

    IDLE = "idle"
    STARTING = "starting"
    HOLDING = "holding"
    PAUSED = "paused"
    OVER = "over"
    RELEASING = "releasing"


@dataclass(frozen=True)
class StateChange:
    """A change of the state, with the error that caused it, if there was one.

    In GRACE, a change of the cause is reported too: the server begins to refuse a seat, or stops answering.
    A change of the license's terms, such as a new plan, is reported with `previous` equal to `state`.
    """

    previous: State
    state: State
    reason: Optional[UsherError] = None


@frozen
class Standing:
    """An immutable snapshot from which the seat's state is calculated. Any thread may read it."""

    phase: Phase = Phase.IDLE
    allowance: Optional[Allowance] = None
    high_water_mark: Optional[HighWaterMark] = None
    failing: bool = False
    """Whether the last round of calls ended without an answer."""
    refusal: Optional[UsherError] = None
    """Why the server refused a new seat after the session had ended, or has stopped the permit."""
    error: Optional[UsherError] = None
    """The last error."""
    answered_at: Optional[float] = None
    """When the server last granted a token, on this machine's wall clock."""
    permit: Optional[Permit] = None
    """The permit of an activated machine, which has no `allowance`."""
    position: Optional[int] = None
    """The position in the queue, while the acquire waits there."""

    @property
    def claims(self) -> Union[SessionClaims, PermitClaims, None]:
        """The claims of the token or the permit."""
        granted = self.permit or self.allowance
        return None if granted is None else granted.claims

    @property
    def terms(self) -> object:
        """The license's plan, entitlements and dates. The application gets an event when they change."""
        claims, granted = self.claims, self.permit or self.allowance
        if claims is None or granted is None:
            return None
        return claims.plan, dict(claims.ent), claims.end, claims.upd, granted.display.license_expires_at

    @property
    def is_refused(self) -> bool:
        """Whether the last round of calls ended with the refusal of a new seat."""
        return self.phase is Phase.HOLDING and self.refusal is not None and not self.failing

    @property
    def reason(self) -> Optional[UsherError]:
        """Why the seat is not active. A refusal takes precedence over the error of a server that is down."""
        return self.refusal if self.is_refused else self.error

    @property
    def outlasts_release(self) -> bool:
        """Whether the stored token stays until a server has confirmed the release."""
        return self.phase is Phase.HOLDING and self.allowance is not None and self.allowance.is_plain_lenient

    def state(self, now: Reading) -> State:
        """Return the state at `now`. A token ends by the clock, even if no thread was running."""
        if self.phase is not Phase.HOLDING:
            return {Phase.OVER: State.LOST, Phase.PAUSED: State.PAUSED}.get(self.phase, State.IDLE)
        if self.permit is not None:
            is_valid = self.refusal is None and self.permit.seconds_left(self._reached(now)) > 0
            return State.ACTIVE if is_valid else State.LOST
        if self.refusal is None and self.life_left(now) > 0:
            return State.DEGRADED if self.failing else State.ACTIVE
        if self._may_use_grace() and self.grace_left(now) > 0:
            return State.GRACE
        return State.LOST

    def _may_use_grace(self) -> bool:
        """Return whether grace applies. After a refusal, only a lenient client may use it; a strict token has none."""
        return self.refusal is None or (self.allowance is not None and self.allowance.claims.off == LENIENT)

    def life_left(self, now: Reading) -> float:
        """Return for how many seconds the token is still valid."""
        return self.allowance.claims.exp - self._reached(now) if self.allowance else 0.0

    def grace_left(self, now: Reading) -> float:
        """Return how many seconds of offline grace are left. The token's life is a part of it."""
        return self.allowance.claims.gex - self._reached(now) if self.allowance else 0.0

    def term_left(self, now: Reading) -> Optional[float]:
        """Return the seconds until the license or the trial ends; None if no end is stated."""
        claims = self.claims
        return None if claims is None or claims.end is None else claims.end - self._reached(now)

    def _reached(self, now: Reading) -> float:
        return self.high_water_mark.reached_by(now) if self.high_water_mark else float("inf")
