"""What a seat shares with its thread, and what the application's threads ask of it. `_runner` has the thread.

Other threads only read the protocol's `standing`, an immutable value, and request a refresh or a release.
"""

from __future__ import annotations

import abc
import contextlib
import os
import threading
import time
from concurrent.futures import Future
from concurrent.futures import TimeoutError as FutureTimeout
from typing import TYPE_CHECKING, Callable, List, Optional

from ._allowance import BORROWED, Verifier
from ._announcer import Announcer
from ._checks import Checks
from ._clock import Clock
from ._errors import ActivationEnded, UsherError
from ._exchange import Exchange
from ._futures import result_of
from ._gate import Gate
from ._http import Transport
from ._keys import Keys
from ._loan_files import LoanFiles
from ._messages import (
    Deleted,
    Ending,
    Kept,
    Save,
)
from ._other_holds import OtherHolds
from ._protocol import Protocol
from ._state import Phase, Standing, State
from ._store import Record, Store
from ._use import Use
from ._work import Work

if TYPE_CHECKING:
    from ._meters import Meters


class Engine(abc.ABC):
    """One seat from acquire to release, as other threads see it. An instance is never reused."""

    def __init__(
        self,
        protocol: Protocol,
        exchange: Exchange,
        store: Store,
        clock: Clock,
        announcer: Announcer,
        kept: Kept,
        instance: str,
        loans: Optional[LoanFiles],
        verifier: Verifier,
        checks: Checks,
        keys: Keys,
        use: Use,
        warnings: List[str],
        renamed: Callable[[str], str],
        new_meters: Callable[[Engine], Meters],
        other_holds: OtherHolds,
    ) -> None:
        """Connect the parts. Nothing runs yet, but the seat already shows that it is being acquired."""
        self.protocol = protocol
        # Overrides the standing that other threads see, such as before the protocol starts and after the thread fails.
        self._instead: Optional[Standing] = Standing(Phase.STARTING)
        self._loans = loans
        self._verifier = verifier
        self._checks = checks
        self._keys = keys
        self._use = use
        self._warnings = warnings
        self._renamed = renamed
        self._new_meters = new_meters
        self._other_holds = other_holds
        self._meters: Optional[Meters] = None
        self.loan_code: Optional[str] = None
        """The running loan's return code while `borrow` takes the offline amounts. Only then does a loan make calls."""
        self._is_interruptible = False
        self._announced = State.IDLE
        self._announced_terms: object = None
        self._refreshes: List[Future[Optional[UsherError]]] = []
        # The refresh that a meter has asked for. A release waits for it, because a permit outlasts the release.
        self._recheck: Optional[Future[Optional[UsherError]]] = None
        # How long a release waits if a permit is held.
        self._close_seconds: Optional[float] = None
        self.started: Future[None] = Future()
        self._ended: Future[Ending] = Future()
        self._exchange = exchange
        self._store = store
        self._clock = clock
        self._announcer = announcer
        self._kept = kept
        self._instance = instance
        self._wake = threading.Condition()
        self._release_budget: Optional[float] = None
        self._releasing = False
        self._abandoned = False
        self._token_stays = False
        self._gate = Gate()
        self.work = Work()
        # Why the last attempt to end a pause has failed.
        self._refusal: Optional[UsherError] = None
        self._warned_of_clock = False
        self._last_saved: Optional[Save] = None
        self.thread = threading.Thread(target=self._run, name="usher-heartbeat", daemon=True)

    @property
    def standing(self) -> Standing:
        """The immutable snapshot from which the seat's state is calculated."""
        return self._instead or self._checks.standing or self.protocol.shown

    @property
    def is_paused(self) -> bool:
        """Whether the seat was released, and no acquire has succeeded since."""
        return self.standing.phase is Phase.PAUSED

    @property
    def is_untried(self) -> bool:
        """Whether no round of calls has found the seat lost. After a sleep, only the clocks say that it is."""
        return self.standing.phase is Phase.HOLDING and self._announced is not State.LOST

    @property
    def meters(self) -> Meters:
        """The seat's meters. Their code is loaded on first use."""
        if self._meters is None:
            meters = self._new_meters(self)
            with self._wake:
                self._meters = self._meters or meters
        return self._meters

    def own_exchange(self, transport: Transport) -> Exchange:
        """Return an exchange with the seat's credentials, for calls on another thread."""
        return self._exchange.with_transport(transport)

    def use_loans(self, files: LoanFiles) -> None:
        """Look for loans in these files from now on. The first loan of an imported key moves them."""
        if self._loans is None or self._loans.prefix != files.prefix:
            self._loans = files

    def start(self) -> None:
        """Start to acquire; the future `started` gets the result."""
        # After this, the futures cannot be cancelled, so the thread can always set them.
        self.started.set_running_or_notify_cancel()
        self._ended.set_running_or_notify_cancel()
        self.thread.start()

    def release(self, budget: float) -> Future[Ending]:
        """Request a release; the future gets the server's answer.

        A token that must not be used after the release is deleted before this returns. The state file is unlocked
        when the release has finished, even if no caller waits for it.
        """
        seat = self.standing
        if self._checks.standing is not None:
            self._close_seconds = self._checks.close()
        elif not self.is_ending and seat.phase not in (Phase.STARTING, Phase.PAUSED) and not seat.outlasts_release:
            self._forget(Deleted.RELEASED)
        if isinstance(seat.error, ActivationEnded):
            self.give_up_holds()
        with self._wake:
            self._other_holds.close(budget)
            if self._meters is not None:
                self._meters.close(budget)
            if self._release_budget is None:
                self._release_budget = budget
            if self._is_interruptible:
                self._exchange.interrupt()
            self._wake.notify_all()
        self._ended.add_done_callback(lambda _: self.close())
        return self._ended

    def ask(self) -> Future[Optional[UsherError]]:
        """Ask the servers now. The future gets the error of that round. A paused seat acquires."""
        done: Future[Optional[UsherError]] = Future()
        done.set_running_or_notify_cancel()
        with self._wake:
            if self._ended.done() or threading.current_thread() is self.thread:
                done.set_result(None)
            else:
                self._refreshes.append(done)
                self._wake.notify_all()
        return done

    def refresh(self) -> Optional[UsherError]:
        """Wait for the result of `ask`."""
        return result_of(self.ask())

    def refresh_soon(self) -> None:
        """Ask for a refresh, without waiting for it."""
        with self._wake:
            self._recheck = Future()
            self._refreshes.append(self._recheck)
            self._wake.notify_all()

    def prepare_meters(self, *, again: bool = False) -> None:
        """Begin with the meters that the server has named. With `again`, refill their offline amounts."""
        self._other_holds.prepare(self.standing)
        seat = self.standing
        granted = seat.permit or seat.allowance
        is_loan = seat.allowance is not None and seat.allowance.session_id == BORROWED
        if granted is not None and granted.display.meters and (self.loan_code or not is_loan):
            self.meters.prepare(granted.display.meters, again=again)

    def give_up_holds(self) -> None:
        """Let the release return the offline amounts too."""
        if self._meters is not None:
            self._meters.keeps_offline = False

    def _forget(self, why: Deleted) -> bool:
        if why is Deleted.REFUSED:
            self._store.forget_without_lock()
        return self._store.forget(None if self._last_saved is None else why)

    @property
    def is_ending(self) -> bool:
        """Whether a release was requested."""
        return self._release_budget is not None

    def wait_released(self, budget: float) -> Ending:
        """Wait for a requested release. If the timeout expires before the release was sent, cancel the release."""
        if threading.current_thread() is self.thread:
            return Ending.UNKNOWN
        budget = self._after_meters(budget)
        if self._close_seconds is not None:
            with contextlib.suppress(FutureTimeout):
                self._ended.result(
                    timeout=budget if self._recheck in self._refreshes else min(budget, self._close_seconds)
                )
            return Ending.CONFIRMED
        try:
            return self._ended.result(timeout=budget)
        except FutureTimeout:
            ending = Ending.UNSENT if self._gate.call_off() else Ending.UNKNOWN
            self._keep_if_unsent(ending)
            with self._wake:
                self._abandoned = True
                self._wake.notify_all()
            return ending

    def _after_meters(self, budget: float) -> float:
        """Wait for the last reports, and return what is left of a release's time."""
        began = time.monotonic()
        return max(budget - (time.monotonic() - began), budget / 2) if self._finish_meters() else budget

    def _finish_meters(self) -> bool:
        """During a release, wait for the last reports of the meters. Return whether there are meters."""
        if self._meters is not None and self.is_ending:
            self._meters.finish()
        return self._other_holds.finish() or self._meters is not None

    def close(self) -> None:
        """Unlock the state file and the loan."""
        self._store.close()
        self._leave_loan()

    def _leave_loan(self) -> None:
        if self._loans is not None:
            self._loans.leave()

    def after_fork(self) -> None:
        """In a child process: forget the thread and the seat, and change nothing that the parent uses."""
        self.work.after_fork()
        self._store.after_fork()
        if self._loans is not None:
            self._loans.after_fork()
        if self._meters is not None:
            self._meters.after_fork()
        self._announcer.after_fork()

    def _keep_if_unsent(self, ending: Ending) -> None:
        """Store the token again if the server certainly did not receive the release and still holds the seat.

        Otherwise, closing the application while offline would end its grace.
        """
        if ending is Ending.UNSENT:
            with self._store.reopened():
                self._save_again()

    def _save_again(self) -> None:
        saved = self._last_saved
        if saved is not None:
            high_water_mark = saved.high_water_mark.advanced(self._clock.now()).covering(saved.high_water_mark.unsaved)
            self._store.save(Record(saved.allowance, high_water_mark, self._instance))

    @abc.abstractmethod
    def _run(self) -> None:
        """The thread's work."""


def new_request_id() -> str:
    """Return a new request id. The id makes retries of an acquire idempotent."""
    return f"req_{os.urandom(16).hex()}"
