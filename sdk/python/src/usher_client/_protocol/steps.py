"""The protocol's state, and the steps that its events share: calling, saving, announcing and ending."""

from __future__ import annotations

from dataclasses import replace
from typing import Callable, List, Optional

from .._backoff import CEILING_SECONDS, Chance, pause
from .._clock import Reading
from .._errors import UsherError
from .._frozen import frozen
from .._messages import (
    Action,
    Announce,
    Call,
    Ending,
    Failed,
    Forget,
    GiveBack,
    HeldLoan,
    Kept,
    Kind,
    Released,
    Save,
    Send,
)
from .._offline import naming_loan
from .._state import Phase, Standing, State, StateChange
from .._waiting import Waiting
from .rounds import Rounds

# In grace, the high-water mark is saved every `SAVE_SECONDS`. After a power loss, the next start charges
# `UNSAVED_SECONDS` for the time since the last save (see `_high_water_mark`). The second value is larger, because a
# call can block between two saves.
SAVE_SECONDS = 20.0
UNSAVED_SECONDS = 60.0
# An acquire with an unknown outcome is retried with the same request id for this long. After that, a session from the
# first attempt has almost expired. A new id then takes no second seat, because the sessions of one holder share a seat.
SAME_REQUEST_SECONDS = 240.0
START_CEILING_SECONDS = 3.0
# How long to try to release a seat whose token cannot be verified.
GIVE_BACK_SECONDS = 2.0
# The timeout of one attempt of an acquire or a release while other servers remain, because the application is waiting.
# The last server of a round gets all the remaining time.
PASS_OVER_SECONDS = 3.0


@frozen
class Pace:
    """The number of servers, and the timeouts in seconds."""

    urls: int
    timeout: float = 10.0
    acquire_timeout: float = 30.0
    wait: float = 0.0


class Steps:
    """The data of `Protocol`, and its steps."""

    def __init__(self, pace: Pace, *, chance: Chance, new_id: Callable[[], str]) -> None:
        """Start idle; `chance` returns numbers in [0, 1), `new_id` new request ids."""
        self.standing = Standing()
        self._pace = pace
        self._chance = chance
        self._new_id = new_id
        self._announced = State.IDLE
        # The code of the refusal that was announced as the cause of the grace.
        self._cause: Optional[str] = None
        self._kept = Kept()
        self._is_discarded = False
        # During a release: the seat's last standing, if its token is still stored.
        self._leaving: Optional[Standing] = None
        self._loan: Optional[HeldLoan] = None
        self._session: Optional[str] = None
        self._request_id = ""
        self._first_unknown: Optional[Reading] = None
        self._rounds = Rounds(pace.urls)
        self._maybe_sent = False
        self._due: Optional[float] = None
        self._give_up = 0.0
        self._begun = 0.0
        self._waiting: Optional[Waiting] = None
        self._saved = 0.0
        # From a pause until an acquire succeeds: the paused seat, and whether its token may still be used offline.
        self._paused: Optional[Standing] = None
        self._resumes_offline = False

    def _send(self, now: Reading) -> Send:
        self._due = None
        url = self._rounds.choose(may_try_leader=self.standing.phase is Phase.HOLDING)
        call = Call(Kind.ACQUIRE, url, self._attempt_seconds(now))
        if self.standing.phase is Phase.RELEASING:
            return Send(replace(call, kind=Kind.RELEASE, session_id=self._session or ""))
        if self._session is not None:
            return Send(replace(call, kind=Kind.HEARTBEAT, session_id=self._session))
        waiting = self._waiting
        if waiting is not None and waiting.polls:
            seconds = waiting.poll_seconds(now.boot)
            timeout = seconds + min(self._pace.timeout, PASS_OVER_SECONDS)
            poll = Call(Kind.WAIT, url, timeout, session_id=waiting.ticket or "")
            return Send(replace(poll, position=waiting.position, seconds=seconds))
        is_old = self._first_unknown and now.boot - self._first_unknown.boot > SAME_REQUEST_SECONDS
        if is_old and not (waiting and waiting.has_place):
            self._use_new_request_id()
        may_wait = self._pace.wait > 0 and self.standing.phase is Phase.STARTING
        call = replace(call, request_id=self._request_id, replaces=self._kept.leftover)
        return Send(replace(call, may_wait=may_wait, resumes=self._paused is not None))

    def _attempt_seconds(self, now: Reading) -> float:
        """Return the timeout of one attempt. It leaves time for other servers and for retries."""
        if self.standing.phase in (Phase.STARTING, Phase.RELEASING):
            left = self._give_up - now.boot
            if any(url != self._rounds.url for url in self._rounds.askable(now.boot)):
                return min(self._pace.timeout, PASS_OVER_SECONDS, max(left / 2, 1.0))
            return min(self._pace.timeout, max(left, 1.0))
        left = self.standing.life_left(now)
        return min(self._pace.timeout, max(left / 4, 1.0)) if left > 0 else self._pace.timeout

    def _give_back(self, url: int, session_id: str) -> GiveBack:
        return GiveBack(Call(Kind.RELEASE, url, min(self._pace.timeout, GIVE_BACK_SECONDS), session_id=session_id))

    def _use_new_request_id(self) -> None:
        self._request_id = self._new_id()
        self._first_unknown = None

    def _next_round(self, now: Reading, ceiling: float = CEILING_SECONDS) -> float:
        """End a failed round and return the seconds until the next one."""
        self._rounds.end()
        return self._rounds.plan(now.boot, pause(self._rounds.failed, self._left(now), self._chance, ceiling))

    def _last_token(self) -> Standing:
        """Return the current token, or else the stored one."""
        kept = Standing(allowance=self._kept.allowance, high_water_mark=self._kept.high_water_mark)
        return self.standing if self.standing.allowance is not None else kept

    def _left(self, now: Reading) -> float:
        """Return the remaining life of the current or stored token, or else of its grace."""
        token = self._last_token()
        life = token.life_left(now)
        return life if life > 0 else token.grace_left(now)

    def _advance(self, now: Reading) -> None:
        if self.standing.high_water_mark is not None:
            self.standing = replace(self.standing, high_water_mark=self.standing.high_water_mark.advanced(now))

    def _save(self, now: Reading) -> List[Action]:
        allowance, high_water_mark = self.standing.allowance, self.standing.high_water_mark
        if allowance is None or high_water_mark is None:
            return []
        self._saved = now.boot
        unsaved = max(self.standing.life_left(now), 0.0) + UNSAVED_SECONDS
        return [] if self._is_discarded else [Save(allowance, high_water_mark.covering(unsaved))]

    def _settle(self, now: Reading) -> List[Action]:
        """Announce a change of the state, or a change of the reason for the grace state."""
        seat = self.standing
        state, previous = seat.state(now), self._announced
        cause = seat.refusal.code if state is State.GRACE and seat.refusal and seat.is_refused else None
        if state is previous and cause == self._cause:
            return []
        self._announced, self._cause = state, cause
        reason = None if state in (State.ACTIVE, State.IDLE, State.PAUSED) else seat.reason
        announce: List[Action] = [Announce(StateChange(previous, state, reason))]
        return announce + (self._save(now) if state is State.GRACE and previous is not state else [])

    def _hold(self, standing: Standing) -> None:
        self.standing, self._paused = standing, None

    def _over(self, now: Reading, error: UsherError) -> List[Action]:
        self.standing = replace(self.standing, phase=Phase.OVER, error=error)
        self._due = None
        return [Forget(), *self._settle(now)]

    def _fail(self, error: UsherError) -> List[Action]:
        error = naming_loan(error, self._kept)
        self.standing = self._paused or Standing(error=error)
        self._due = self._waiting = None
        return [Failed(error)]

    def _idle(self, ending: Ending) -> List[Action]:
        self.standing = Standing(error=self.standing.error)
        self._session = self._due = None
        return [Released(ending)]
