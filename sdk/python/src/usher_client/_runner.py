"""Runs the protocol: one daemon thread per seat reads the clocks, makes the calls and writes the state file.

All calls and all protocol steps run on this thread, so they need no lock. A daemon thread never keeps the
application's process alive. The thread logs its errors and does not raise them. On an activated machine, it runs
`_checks` instead of the protocol.
"""

from __future__ import annotations

import logging
import math
from dataclasses import replace
from typing import Deque, List, Optional

from . import _pasted
from ._allowance import BORROWED
from ._backoff import KEEP_CONNECTION_SECONDS
from ._checks import unusable
from ._clock import Reading
from ._dates import minute
from ._engine import Engine
from ._errors import ConfigurationError, LimitReached, Refused, SeatLost, UsherError, mistyped_key
from ._holder import naming_copy
from ._log import log
from ._messages import (
    Action,
    Announce,
    Call,
    CheckLoan,
    Deleted,
    Discard,
    Ending,
    Failed,
    Forget,
    GiveBack,
    HeldLoan,
    Keep,
    Kept,
    Kind,
    LeaveSession,
    Missed,
    Moved,
    Permitted,
    Released,
    Save,
    Send,
    Started,
)
from ._offline import not_covered
from ._state import Phase, Standing, State, StateChange
from ._store import Record

# How often this process tries to take over the state file while another process owns it.
TAKE_OVER_SECONDS = 2.0
_LEVELS = {
    State.IDLE: logging.INFO,
    State.ACTIVE: logging.INFO,
    State.PAUSED: logging.INFO,
    State.DEGRADED: logging.WARNING,
    State.GRACE: logging.WARNING,
    State.LOST: logging.ERROR,
}


class Runner(Engine):
    """An engine with its thread."""

    def _run(self) -> None:
        died = False
        try:
            with log.collecting(self._warnings, self._renamed):
                self._loop()
        except BaseException as error:  # noqa: BLE001 - a daemon thread must not end without a message
            died = True
            log.critical("The heartbeat thread has failed: the seat ends with its token", exc_info=True)
            what = f"The client failed: {type(error).__name__}: {error}."
            failure = SeatLost(what, remedy=UsherError.default_remedy)
            self._instead = replace(self.standing, failing=True, error=failure)
            if not self.started.done():
                self.started.set_exception(failure)
        finally:
            self._finish_meters()
            if self.protocol.standing.phase is Phase.OVER:
                self._store.close()
            self._leave_loan()
            self._announcer.close()
            self._exchange.close()
            if not self.started.done():
                self.started.set_exception(SeatLost("The seat was released while it was being acquired."))
            if not self._ended.done():
                # A thread that crashed may have held a session that was never released, so the result is unknown.
                self._ended.set_result(Ending.UNKNOWN if died or self._gate.was_sent else Ending.CONFIRMED)
            with self._wake:
                self._answer(len(self._refreshes), None)

    def _answer(self, refreshes: int, error: Optional[UsherError]) -> None:
        """Give the result to the first `refreshes` callers of `refresh`, which arrived before the round began."""
        for _ in range(refreshes):
            self._refreshes.pop(0).set_result(error)

    def _loop(self) -> None:
        try:
            if not self._resume_permit():
                self._hold_session()
        except UsherError as error:
            if self.started.done():
                raise
            self._instead = Standing(error=error)
            self.started.set_exception(error)
        while self._checks.standing is not None:
            self._hold_permit(self._checks.standing)
            if not self._checks.is_floating_now:
                return
            # The application keeps seeing the permit's standing until the acquire of a session has a result.
            self._instead, self._kept = self._checks.standing, Kept()
            self._checks.standing, self._checks.is_floating_now = None, False
            self._store.reopen()
            self._hold_session()

    def _resume_permit(self) -> bool:
        """Return False if the start needs a session or a loan."""
        if self._kept.loan is not None and self._kept.loan.seconds_left(self._clock.now()) > 0:
            return False
        try:
            return self._checks.resume()
        except UsherError as error:
            if self._keys.is_explicit or not self._take_spare_loan(unusable(error)):
                raise
            return False

    def _hold_permit(self, first: Standing) -> None:
        checks, self._instead = self._checks, None
        self._store.close()
        self._exchange.close()
        if not self.started.done():
            is_trial = first.permit is not None and first.permit.claims.trial
            if first.permit is not None and checks.is_of_key and not is_trial:
                self._keys.keep(first.permit.claims.lic, self._verifier.parts.header, self._clock.now())
            elif is_trial and checks.why_not_paid is not None:
                log.warning("The trial is used instead of the license. %s", checks.why_not_paid.user_message)
            self.prepare_meters()
            self.started.set_result(None)
        while not checks.is_floating_now:
            self._announce(checks.settled)
            with self._wake:
                if not self.is_ending and not self._refreshes:
                    self._clock.wait(self._wake, 3600.0 if checks.is_over else checks.wake_in(self._clock.now()))
                refreshes = len(self._refreshes)
            if self.is_ending:
                checks.finish()
                if self._finish_meters() and self._recheck in self._refreshes:
                    checks.refresh()
                checks.is_floating_now = False
                self._announce(State.IDLE)
                return
            if refreshes:
                error = checks.standing.error if checks.standing and checks.is_over else checks.refresh()
                if not checks.is_floating_now:
                    self._announce(checks.settled)
                    self._answer(refreshes, error)
            elif not checks.is_over:
                checks.work()

    def _announce(self, state: State) -> None:
        """Notify the application if the state has changed, or if the license's terms have changed."""
        self.prepare_meters()
        if state is not self._announced or (state.entitled and self.standing.terms != self._announced_terms):
            reason = None if state in (State.ACTIVE, State.IDLE, State.PAUSED) else self.standing.reason
            self._do(Announce(StateChange(self._announced, state, reason)))

    def _hold_session(self) -> None:
        self.protocol.follow(self._exchange.choice.current)
        actions, refreshes = self.protocol.start(self._clock.now(), self._kept), 0
        if not self.started.done():
            self._instead = None
        while True:
            self._perform(actions)
            refreshes = self._answer_round(refreshes)
            if self._is_over():
                return
            if self.protocol.call_in(self._clock.now()) > KEEP_CONNECTION_SECONDS and not self._must_release():
                self._exchange.close()
            if self._must_release():
                actions, refreshes = self._begin_release(), 0
                continue
            with self._wake:
                is_resuming = self.is_paused and self.protocol.standing.phase is Phase.STARTING
                if (is_resuming or not self._refreshes) and not self._must_release():
                    self._clock.wait(self._wake, self._sleep_seconds())
                refreshes = len(self._refreshes)
            if self._store.is_shared:
                self._save_again()
            self._watch_clock()
            self.protocol.follow(self._exchange.choice.current)
            actions = [] if self._must_release() else self._woke(is_asked=refreshes > 0 and not is_resuming)

    def _answer_round(self, refreshes: int) -> int:
        """Answer the callers of `ask` whose round has ended. Return how many still wait for this round."""
        seat = self.standing
        if self._checks.standing is not None or (self.is_paused and self.protocol.standing.phase is Phase.STARTING):
            return refreshes
        if seat.phase is Phase.HOLDING:
            self._announce(self._announced)
        failure, self._refusal = self._refusal, None
        with self._wake:
            # A caller who has asked during a failed acquire gets its error too, instead of another wait.
            error = failure or (seat.reason if seat.failing or seat.is_refused else None)
            self._answer(len(self._refreshes) if failure else refreshes, error)
        return 0

    def _pause_in(self, now: Reading) -> float:
        idle = self.protocol.idle_seconds
        return math.inf if idle is None else self.work.idle_since + idle - now.boot

    def _sleep_seconds(self) -> float:
        now = self._clock.now()
        wait, longest = self.protocol.wake_in(now), TAKE_OVER_SECONDS if self._store.is_shared else 3600.0
        return max(min(longest if wait is None else wait, longest, self._pause_in(now)), 0.0)

    def _woke(self, *, is_asked: bool) -> List[Action]:
        now, protocol = self._clock.now(), self.protocol
        # After a sleep beyond the idle time, nobody needs the seat that a call would take.
        if is_asked and (self._pause_in(now) > 0 or self.standing.life_left(now) > 0):
            if self.is_paused:
                self._store.reopen()
                self._store.own()
            return protocol.hurry(now, self._latest_loan())
        if self._pause_in(now) > 0:
            seat = self.standing
            if seat.phase is Phase.HOLDING and protocol.call_in(now) <= 0 and seat.state(now) is not State.ACTIVE:
                # Another program may have borrowed the seat.
                loan = self._latest_loan()
                if loan is not None and seat.claims is not None and loan.allowance.claims.lic == seat.claims.lic:
                    return protocol.hurry(now, loan)
            return protocol.woke(now)
        if not protocol.is_ready_to_pause(now):
            return protocol.hurry(now)
        with self.work.lock:
            return protocol.pause(now) if self._pause_in(now) <= 0 else []

    def _latest_loan(self) -> Optional[HeldLoan]:
        self._loans, claims = self._loans and self._loans.followed(), self.standing.claims
        running = None if claims is None else claims.lic
        return self._loans.latest(self._verifier, self._clock, self._use, running) if self._loans else None

    def _leave_session(self, action: LeaveSession) -> None:
        """Unlock the state file too, so that another program of this computer can store its token."""
        if action.keeps_token:
            self._do(Keep())
        is_gone = action.keeps_token or self._forget(Deleted.RELEASED)
        self._last_saved = None
        self._store.close()
        if is_gone:
            self._do(GiveBack(action.release))

    def _begin_release(self) -> List[Action]:
        """The reports come first: they need the session, and may find that the current server is silent."""
        self._releasing = True
        budget = self._after_meters(self._release_budget or 0.0)
        self.protocol.follow(self._exchange.choice.current)
        return self.protocol.release(self._clock.now(), budget)

    def _must_release(self) -> bool:
        return self._release_budget is not None and not self._releasing

    def _is_over(self) -> bool:
        phase = self.protocol.standing.phase
        if self._abandoned or self._checks.standing is not None:
            return True
        return phase is Phase.OVER or (phase is Phase.IDLE and not self._must_release()) or self._ended.done()

    def _perform(self, actions: List[Action]) -> None:
        pending = Deque[Action](actions)
        while pending:
            action = pending.popleft()
            if isinstance(action, CheckLoan):
                pending.extend(self._check(action.loan))
            elif not isinstance(action, Send):
                self._do(action)
            elif self._must_release():
                return
            else:
                pending.extend(self._send(action.call))

    def _send(self, call: Call) -> List[Action]:
        may_send = {Kind.RELEASE: self._gate.ask, Kind.ACQUIRE: _always}.get(call.kind, self._until_release)
        sent = self._clock.now()
        if call.kind is Kind.RELEASE and self._token_stays:
            # Do not send the release (invariant ForgetBeforeRelease). Otherwise the seat would be free while its token
            # could still be used offline.
            unsent = Missed(UsherError("The stored token cannot be deleted."), maybe_sent=False)
            return self.protocol.answered(call, sent, sent, unsent)
        has_spare = not self.started.done() and (self.protocol.can_start_offline(sent) or self._has_spare())
        outcome = self._exchange.make(call, may_send, has_spare=has_spare)
        with self._wake:
            self._is_interruptible = False
        log.debug("%s at server %d: %s", call.kind.value, call.url, type(outcome).__name__)
        if call.kind is Kind.HEARTBEAT and isinstance(outcome, Missed) and self._must_release():
            return []
        if isinstance(outcome, Permitted):
            self._checks.accept(outcome.permit, sent, is_start=not self.started.done())
            self._store.forget()
            return []
        return self.protocol.answered(call, sent, self._clock.now(), outcome)

    def _has_spare(self) -> bool:
        return self._checks.has_spare or bool(self._loans and self._loans.spares)

    def _until_release(self) -> bool:
        """Called just before a poll or a heartbeat is sent. From then on, a release interrupts it."""
        with self._wake:
            self._is_interruptible = not self.is_ending
            return self._is_interruptible

    def _check(self, loan: HeldLoan) -> List[Action]:
        is_held = self._loans is not None and self._loans.keep(loan)
        return self.protocol.loan_checked(loan, self._clock.now(), self._latest_loan(), is_held=is_held)

    def _do(self, action: Action) -> None:
        if isinstance(action, GiveBack):
            outcome = self._exchange.make(action.call, _always)
            log.debug("Releasing once at server %d: %s", action.call.url, type(outcome).__name__)
        elif isinstance(action, Save):
            self._leave_loan()
            if self._last_saved is None and self.started.done() and not self.is_ending:
                self._store.reopen()
            self._last_saved = action
            self._store.save(Record(action.allowance, action.high_water_mark, self._instance))
        elif isinstance(action, Forget):
            self._token_stays = not self._forget(Deleted.RELEASED if self._releasing else Deleted.REFUSED)
        elif isinstance(action, Discard):
            self._last_saved = None
            self._store.discard(is_for_all=action.is_for_all)
        elif isinstance(action, LeaveSession):
            self._leave_session(action)
        elif isinstance(action, Keep):
            if self._store.is_shared:
                self._save_again()
            self._store.keep()
        elif isinstance(action, Announce):
            change = replace(action.change, previous=self._announced)
            self._announced, self._announced_terms = change.state, self.standing.terms
            self._log_change(change)
            self._announcer.announce(change)
        elif isinstance(action, Moved):
            log.info("Waiting for the license, at position %d in the queue", action.position)
            self._announcer.announce(action.position)
        elif isinstance(action, Started) and self.started.done():
            self._instead = None
            self.work.resumed(self._clock.now().boot)
        elif isinstance(action, Started):
            allowance, loans, loan = self.standing.allowance, self._loans, self._kept.loan
            is_of_key = loans is not None and loan is not None and loans.key_of(loan) == loans.key
            if allowance is not None and (allowance.session_id != BORROWED or is_of_key):
                self._keys.keep(allowance.claims.lic, self._verifier.parts.header, self._clock.now())
            self.started.set_result(None)
        elif isinstance(action, Failed):
            self._fail(action.error)
        elif isinstance(action, Released):
            self._keep_if_unsent(action.ending)
            self._ended.set_result(action.ending)

    def _fail(self, error: UsherError) -> None:
        if self.is_paused:
            self._refusal = error
            self._store.close()
            return
        if self.started.done():
            self._instead = replace(self.standing, phase=Phase.OVER, error=error)
            self._announce(State.LOST)
            return
        if self._store.is_shared:
            error = naming_copy(error, self._kept, self._clock.now())
        if self._checks.why_not_paid is not None:
            error = self._checks.why_not_paid
        elif isinstance(error, Refused):
            if not self._keys.is_explicit and self._checks.resume_other(unusable(error)):
                return
            # The loan itself may fill the license, if this key has replaced its key.
            is_full = isinstance(error, LimitReached) and not error.machines
            if (is_full or not self._keys.is_explicit) and self._resume_loan(unusable(error)):
                return
        else:
            is_mistyped = _pasted.is_mistyped_key(self._keys.entered or "")
            why = "has a typing error" if is_mistyped else "could not be checked, because no server answered"
            if self._checks.resume_other(why) or self._resume_loan(why):
                return
            if self._kept.uncovered is not None:
                error = not_covered(self._kept.uncovered.claims)
            elif is_mistyped and self._keys.is_given:
                error = mistyped_key(ConfigurationError(f"The license key has a mistyped character. {error.message}"))
        self.started.set_exception(error)

    def _take_spare_loan(self, why: str) -> bool:
        """Choose the loan of another key for the start, if there is one. `why` says what is wrong with this key."""
        loan = self._loans.take_spare() if self._loans else None
        if loan is not None:
            log.warning("The license key %s. The borrowed seat of this computer is used", why)
            self._kept = Kept(loan=loan)
        return loan is not None

    def _resume_loan(self, why: str) -> bool:
        """After a failed acquire, start again with a spare loan. Return whether there is one."""
        if has_loan := self._take_spare_loan(why):
            self._perform(self.protocol.start(self._clock.now(), self._kept))
        return has_loan

    def _log_change(self, change: StateChange) -> None:
        reason = f": {change.reason}" if change.reason else ""
        if change.state is State.GRACE or (change.previous, change.state) == (State.IDLE, State.DEGRADED):
            now = self._clock.now()
            reason += f" Work can continue until {minute(now.wall + self.standing.grace_left(now))}."
        log.log(_LEVELS[change.state], "Seat: %s → %s%s", change.previous.value, change.state.value, reason)

    def _watch_clock(self) -> None:
        high_water_mark = self.protocol.standing.high_water_mark
        if high_water_mark is not None and not self._warned_of_clock and high_water_mark.set_back(self._clock.now()):
            self._warned_of_clock = True
            log.warning("This machine's clock was set back. That does not extend the offline grace")


def _always() -> bool:
    return True
