"""The life of a seat as a state machine: it takes events and returns actions. It has no clock, socket or thread.

`_runner` runs the state machine: it reads the clocks, makes the calls and reports the answers. Every event comes
with the clocks' readings at that moment. Read `start`, `answered`, `woke` and `release` first. With a borrowed seat,
no calls are made until shortly before the loan ends. An acquire that waits in the queue stays in the phase STARTING.

This module handles the events. It builds on `answers`, `queueing`, `steps` and `rounds`; each of those uses only the
ones after it.

Each of these invariants has a property test of the same name:

- TokenTimeNeverGrows: a token's time counts from when its request was first sent, by the faster clock.
- GraceIsBounded: whatever the clocks do, an offline client is entitled for at most its grace and one minute.
- ForgetBeforeRelease: unless the token is lenient and has no units, it is deleted before the server receives the
  release.
- RefusalEndsOfflineStart: after a refused acquire, no token for an offline start is stored until the next grant.
- ActiveUntilTried: an ACTIVE application learns of a worse state only after every server was tried.
"""

from __future__ import annotations

from dataclasses import replace
from typing import List, Optional

from .._clock import Reading
from .._errors import LimitReached, RequestTooLate, SeatLost
from .._messages import (
    Action,
    Call,
    CheckLoan,
    Denied,
    Done,
    Ending,
    Forget,
    Granted,
    HeldLoan,
    Kept,
    Kind,
    LeaveSession,
    Missed,
    Outcome,
    Queued,
    Started,
)
from .._problems import is_known
from .._state import Phase, Standing, State
from .answers import FINAL, Answers
from .steps import PASS_OVER_SECONDS, SAVE_SECONDS, UNSAVED_SECONDS, Pace

__all__ = ["PASS_OVER_SECONDS", "SAVE_SECONDS", "UNSAVED_SECONDS", "Pace", "Protocol"]

# This long before a loan ends, the client asks for an ordinary seat, so that a connected application keeps running.
HANDOVER_SECONDS = 30.0
# A seat pauses only with a token that it has got within this time.
FRESH_SECONDS = 5.0


class Protocol(Answers):
    """One seat's state machine. Only `standing` and `shown` may be used from other threads."""

    @property
    def shown(self) -> Standing:
        """What the application sees. A paused seat stays so until its acquire has succeeded."""
        standing, paused = self.standing, self._paused
        if paused is None or standing.phase is not Phase.STARTING:
            return standing
        return replace(paused, position=standing.position)

    def follow(self, url: int) -> None:
        """Learn the seat's current server, which other calls change too. It precedes `start`, `woke` and `release`."""
        self._rounds.follow(url)

    def start(self, now: Reading, kept: Kept) -> List[Action]:
        """The application requests a seat."""
        self.standing = Standing(Phase.STARTING)
        self._kept, self._is_discarded = kept, False
        self._session = None
        self._rounds.restart()
        self._give_up = now.boot + self._pace.acquire_timeout
        self._begun, self._waiting = now.boot, None
        self._use_new_request_id()
        has_loan = kept.loan is not None and kept.loan.seconds_left(now) > 0
        announce = [] if self._paused else self._settle(now)
        return [*announce, self._count(kept.loan, now) if kept.loan and has_loan else self._send(now)]

    def loan_checked(self, loan: HeldLoan, now: Reading, latest: Optional[HeldLoan], *, is_held: bool) -> List[Action]:
        """The loan files were read again, because other processes can extend or return loans.

        `latest` is the loan that ends last. `is_held` is False if `loan` was returned.
        """
        if latest is not None and latest.code != loan.code and latest.seconds_left(now) > 0:
            is_later = latest.allowance.claims.exp > loan.allowance.claims.exp
            if is_later or not is_held:
                # Keep the later high-water mark, so that switching to another loan does not restore used time.
                high_water_mark = (
                    loan.high_water_mark
                    if loan.high_water_mark.reached_by(now) > latest.high_water_mark.reached_by(now)
                    else latest.high_water_mark
                )
                return [self._count(replace(latest, high_water_mark=high_water_mark), now)]
        starting = self.standing.phase is Phase.STARTING
        if is_held and (starting or loan.seconds_left(now) > HANDOVER_SECONDS):
            self._loan, self._kept = loan, Kept()
            self._hold(Standing(Phase.HOLDING, loan.allowance, loan.high_water_mark))
            return [*([Started()] if starting else []), *self._settle(now)]
        self._loan = None
        if starting:
            self._kept = replace(self._kept, loan=None)
        elif loan.seconds_left(now) > HANDOVER_SECONDS:
            return self._over(now, SeatLost("The borrowed seat was returned.", code="LOAN_RETURNED"))
        return [self._send(now)]

    def answered(self, call: Call, sent: Reading, now: Reading, outcome: Outcome) -> List[Action]:
        """A call has ended; `sent` is the clocks' reading from just before it."""
        if isinstance(outcome, Missed):
            return self._missed(call, sent, now, outcome)
        if self.standing.phase is Phase.RELEASING or isinstance(outcome, Done):
            is_ended = isinstance(outcome, Denied) and isinstance(outcome.error, FINAL)
            return self._leave(is_answered=True, is_ended=is_ended) + self._idle(Ending.CONFIRMED)
        if isinstance(outcome, Granted):
            return self._granted(call, sent, now, outcome)
        if isinstance(outcome, Queued):
            return self._discard(now, is_limit=True) + self._queued(call, sent, now, outcome)
        error = outcome.error
        is_refusal = call.kind is Kind.ACQUIRE and is_known(error) and not isinstance(error, RequestTooLate)
        discard = self._discard(now, is_limit=isinstance(error, LimitReached)) if is_refusal else []
        return discard + self._denied(call, sent, now, error)

    def woke(self, now: Reading) -> List[Action]:
        """Time has passed."""
        if self._loan is not None:
            return [self._count(self._loan, now)] if self._loan_due_in(now) <= 0 else []
        self._advance(now)
        if self._due is not None and (now.boot >= self._due or self._ended_early(now)):
            return [self._send(now)] if self._waiting is None else self._wait_on(self._waiting, now, 0.0)
        actions: List[Action] = []
        # An ACTIVE seat changes its state only after a failed round. So after a suspend, the servers are asked first.
        if self.standing.phase is Phase.HOLDING and self._announced is not State.ACTIVE:
            actions += self._settle(now)
        if self._announced is State.GRACE and now.boot - self._saved >= SAVE_SECONDS:
            actions += self._save(now)
        return actions

    def hurry(self, now: Reading, loan: Optional[HeldLoan] = None) -> List[Action]:
        """The application wants a seat with the license's current terms now. `loan` is the machine's latest one."""
        loan = loan if loan is not None and loan.seconds_left(now) > HANDOVER_SECONDS else None
        if self.standing.phase is Phase.PAUSED:
            token = self.standing if self._resumes_offline else Standing()
            return self.start(now, Kept(token.allowance, token.high_water_mark, self._kept.leftover, loan))
        if self.standing.phase is Phase.HOLDING and loan is not None:
            self._due = None
            return [*self._leave_session(), self._count(self._loan or loan, now)]
        if self.standing.phase is Phase.HOLDING and self._due is not None:
            self._due = now.boot
        return self.woke(now)

    @property
    def idle_seconds(self) -> Optional[int]:
        """After how long without work the seat pauses; None unless it has a session whose server answers."""
        seat = self.standing
        if seat.phase is not Phase.HOLDING or seat.allowance is None or seat.failing or self._session is None:
            return None
        return seat.allowance.claims.idl

    def is_ready_to_pause(self, now: Reading) -> bool:
        """Return False if a heartbeat must come first, so that the grace counts from the pause.

        After a sleep, the session has ended anyway, and a heartbeat would take a seat that nobody needs.
        """
        return now.boot - self._saved < FRESH_SECONDS or self.standing.life_left(now) <= 0

    def pause(self, now: Reading) -> List[Action]:
        """The application has been idle for `idle_seconds`."""
        leave, allowance = self._leave_session(), self.standing.allowance
        self._resumes_offline = allowance is not None and allowance.claims.iof
        self.standing = self._paused = replace(self.standing, phase=Phase.PAUSED, error=None)
        self._due = None
        return [*self._settle(now), *leave]

    def _leave_session(self) -> List[Action]:
        """The next acquire names the session in `replaces`, in case its release is missed."""
        session, allowance = self._session, self.standing.allowance
        if session is None or allowance is None:
            return []
        self._session, self._kept = None, Kept(leftover=session)
        self._use_new_request_id()
        return [LeaveSession(self._give_back(self._rounds.url, session).call, allowance.starts_offline)]

    def _ended_early(self, now: Reading) -> bool:
        """Return whether the token ended before its heartbeat was due, because the wall clock was set forward."""
        seat = self.standing
        answered = seat.phase is Phase.HOLDING and not seat.failing and seat.refusal is None
        return answered and seat.life_left(now) <= 0

    def release(self, now: Reading, budget: float) -> List[Action]:
        """The application releases the seat and waits up to `budget` seconds."""
        phase, self._loan = self.standing.phase, None
        was_paused, self._paused = self._paused is not None, None
        session = self._session or (self._kept.leftover if phase is Phase.HOLDING else None)
        if self._waiting is not None:
            session, self._waiting = self._waiting.ticket, None
        self._leaving = self.standing if self.standing.outlasts_release else None
        self.standing = Standing(Phase.RELEASING, error=self.standing.error)
        forget: List[Action] = [Forget()] if self._leaving is None else []
        # While starting, the file's token belongs to an earlier run. Cancelling the acquire does not release it.
        forget = [] if phase is Phase.STARTING or was_paused else forget
        actions = forget + ([] if phase is Phase.STARTING and not was_paused else self._settle(now))
        if phase is Phase.OVER or session is None:
            return actions + self._leave(is_answered=False) + self._idle(Ending.CONFIRMED)
        self._session = session
        self._give_up = now.boot + budget
        self._rounds.restart()
        self._maybe_sent = False
        return [*actions, self._send(now)]

    def wake_in(self, now: Reading) -> Optional[float]:
        """Return the seconds until `woke` has something to do, or None if nothing is scheduled."""
        if self._loan is not None:
            return max(self._loan_due_in(now), 0.0)
        waits = [] if self._due is None else [self._due - now.boot]
        if self.standing.phase is Phase.HOLDING:
            waits += [left for left in (self.standing.life_left(now), self.standing.grace_left(now)) if left > 0]
            if self._announced is State.GRACE:
                waits.append(self._saved + SAVE_SECONDS - now.boot)
        return max(min(waits), 0.0) if waits else None

    def call_in(self, now: Reading) -> float:
        """Return the seconds until the next call; infinite if none is planned."""
        return float("inf") if self._due is None else self._due - now.boot

    def can_start_offline(self, now: Reading) -> bool:
        """Return whether a start is in progress and could fall back on the stored token if no server answers."""
        stored = Standing(Phase.HOLDING, self._kept.allowance, self._kept.high_water_mark, failing=True)
        return self.standing.phase is Phase.STARTING and self._waiting is None and stored.state(now).entitled

    def _count(self, loan: HeldLoan, now: Reading) -> CheckLoan:
        self._saved = now.boot
        return CheckLoan(replace(loan, high_water_mark=loan.high_water_mark.advanced(now).covering(UNSAVED_SECONDS)))

    def _loan_due_in(self, now: Reading) -> float:
        return min(self._saved + SAVE_SECONDS - now.boot, self.standing.life_left(now) - HANDOVER_SECONDS)
