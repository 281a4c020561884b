"""`Seat`, the blocking API for applications, and the base class that it shares with `AsyncSeat`."""

from __future__ import annotations

import contextlib
import copy
import os
import threading
from concurrent.futures import TimeoutError as FutureTimeout
from dataclasses import replace
from types import TracebackType
from typing import TYPE_CHECKING, Iterator, List, Optional, Type

from . import _exit
from ._activated import ActivatedMachine
from ._announcer import Announcer, Callback, Callbacks, PositionCallback
from ._attempts import Attempts
from ._block import Working
from ._clock import Clock, SystemClock
from ._engine import Engine
from ._errors import ConfigurationError, SeatLost, UsherError
from ._futures import result_of
from ._log import log, redacted
from ._messages import Ending
from ._network import importing
from ._permit import Permit
from ._settings import Settings
from ._start import assemble, loans_of, open_store, permit_calls
from ._state import Phase, Standing
from ._terms import Terms

if TYPE_CHECKING:
    from ._loans import Loan
    from ._meters import Balance, Meters, Reservation
    from ._meters.meter import Meter

RELEASE_SECONDS = 5.0
# How long `check` waits for a server after a sleep.
WAKE_SECONDS = 5.0

_FILES_STAY = (
    "The seat is free, but its files on this computer cannot be changed. Check the free space, and that your folders "
    "can be written."
)


class _Seat(Terms):
    """The base class of `Seat` and `AsyncSeat`."""

    def __init__(
        self,
        settings: Settings,
        on_state: Optional[Callback],
        on_lost: Optional[Callback],
        clock: Optional[Clock],
        on_position: Optional[PositionCallback] = None,
    ) -> None:
        self._given = settings
        # The settings of the last attempt to acquire, which may have another key.
        self._settings = settings
        self._clock = clock or SystemClock()
        self._callbacks = Callbacks(on_state, on_lost, on_position)
        self._engine: Optional[Engine] = None
        self._claimed_by: Optional[int] = None
        self._guard = threading.RLock()
        self._warnings = list(settings.warnings)

    @property
    def warnings(self) -> List[str]:
        """Problems since the last `acquire()` that did not end the seat, such as an activation that was not saved."""
        return list(map(self._settings.scope.renamed, self._warnings))

    def forget_key(self) -> None:
        """Delete the key that `keep_key` has stored. The machine stays activated."""
        self._settings.keys.kept.forget()

    @property
    def hardware_id(self) -> str:
        """The machine's fingerprint, by which seats are counted."""
        return self._settings.fingerprint.value

    @property
    def _standing(self) -> Standing:
        engine = self._engine
        return Standing() if engine is None else engine.standing

    def __repr__(self) -> str:
        return (
            f"<{type(self).__name__} {self.state.value} {self.session or '-'} {redacted(self._settings.license.key)}>"
        )

    def check(self) -> None:
        """Raise `SeatLost` unless the licensed work may continue.

        It does not block, except after a sleep that has outlasted the token: it then gives the server five seconds.
        """
        engine = self._engine
        if self.state.entitled:
            return
        if engine is not None and engine.is_untried:
            with contextlib.suppress(FutureTimeout):
                result_of(engine.ask(), WAKE_SECONDS)
        self._raise_unless_entitled()

    def _borrow(self, days: int) -> Loan:
        with importing:
            from ._own_loan import borrow, checked_days

        days = checked_days(days)
        with self._settings.scope.renaming(), Working(self, marks=False):
            return borrow(self._running(), self._settings, self._clock, days)

    def _running(self) -> Engine:
        engine = self._engine
        if engine is None or not (self.state.entitled or self.reason or engine.is_untried):
            raise SeatLost("No seat is held.")._for_user(
                "The application holds no seat of the license. Start it again."
            )
        return engine

    def _check_work(self) -> None:
        self._running()
        self._raise_unless_entitled()

    def _refresh(self) -> None:
        engine = self._engine
        error = None if engine is None else engine.refresh()
        error = error or (None if self.state.entitled else self.reason)
        with self._settings.scope.renaming():
            if error is not None:
                raise copy.copy(error)
            self._raise_unless_entitled()
        if engine is not None:
            engine.prepare_meters(again=True)

    # Meters.

    def _meter(self, name: str) -> Meter:
        from ._meters import checked_name

        name, engine = checked_name(name), self._running()
        self.check()
        return engine.meters.named(name)

    def _new_meters(self, engine: Engine) -> Meters:
        with importing:
            from ._meters import Meters

        return Meters(engine, self._settings, self._clock)

    # Activations.

    def _machines(self) -> List[ActivatedMachine]:
        with self._settings.scope.renaming():
            key = self._given.with_kept_key().keys.entered
            if key is None:
                raise self._settings.no_key()
            return permit_calls(self._settings, self._clock).machines(key)[0]

    def _deactivate(self) -> bool:
        settings = replace(self._given.with_kept_key(), is_for_all_accounts=False)
        keys, files, choice = settings.keys, settings.permit_files(), settings.choose(self._clock.now())
        running = self._standing.permit if self._standing.phase is Phase.HOLDING else None
        if running is not None and not running.claims.trial and files.of_license(running.claims.lic) is None:
            # The running seat's permit has no file, because saving it failed. Deactivate only this permit.
            with settings.scope.renaming(), log.collecting(self._warnings):
                self._end_activation(settings, running)
                self._stop_deactivated()
                if keys.kept.has_any():
                    keys.kept.give_up()
            return True
        paid = [held for held in files.of_application(settings.license.key) if not held.permit.claims.trial]
        # Sort the permit that a start uses first. With a given key and without `keep_key`, only that permit is
        # deactivated.
        paid.sort(key=lambda held: choice.permit is None or held.permit.token != choice.permit.permit.token)
        # Skip permits for all accounts. They do not belong to this user, unless a start uses them.
        paid[1:] = [] if keys.is_given and not keys.is_kept else [one for one in paid[1:] if not one.permit.claims.all]
        if choice.fallback is not None or not (paid or (keys.is_kept and keys.kept.has_any())):
            return False
        with settings.scope.renaming(), log.collecting(self._warnings):
            if loans := loans_of(settings, choice):
                loans.require_none(settings.verifier, self._clock)
            for held in paid:
                self._end_activation(settings, held.permit)
                try:
                    files.give_up(held, is_ended_by_server=True)
                except ConfigurationError as error:
                    raise error._for_user(_FILES_STAY, "retry") from None
                keys.kept.give_up()
                self._stop_deactivated()
            self._stop_deactivated()
            keys.kept.give_up()
        return True

    def _end_activation(self, settings: Settings, permit: Permit) -> None:
        with importing:
            from ._meters.leftovers import report_leftovers

        report_leftovers(settings, permit.claims.lic, permit, self._clock.now().boot_id, RELEASE_SECONDS)
        permit_calls(self._settings, self._clock).deactivate(permit, settings.keys.entered)

    def _stop_deactivated(self) -> None:
        if self._engine is not None:
            self._engine.give_up_holds()
        self._stop(RELEASE_SECONDS)

    # Starting and stopping the engine.

    @contextlib.contextmanager
    def _claim(self) -> Iterator[None]:
        """Let only one caller at a time replace the engine."""
        with self._guard:
            # Compare the process id: after a fork, the parent's claim is void, because its thread does not run in the
            # child.
            claimed = self._claimed_by == os.getpid()
            # An interrupted acquire releases its seat in the background. That engine does not count as running: the
            # next acquire waits for its release.
            running = self._engine is not None and not self._engine.is_ending
            if claimed or (running and (self._standing.phase is Phase.STARTING or self.state.entitled)):
                raise UsherError(
                    "This seat is already held, or being acquired.", code="ALREADY_HELD", remedy="Call release() first."
                )
            self._claimed_by = os.getpid()
        try:
            yield
        finally:
            with self._guard:
                self._claimed_by = None

    def _start(self, settings: Settings) -> Engine:
        self._settings = settings
        self._warnings = list(self._settings.warnings)
        with log.collecting(self._warnings, self._settings.scope.renamed), self._settings.explaining():
            engine = self._new_engine()
        with self._guard:
            self._engine = engine
            _exit.remember(self)
        try:
            engine.start()
        except BaseException:
            # The start was interrupted, or the interpreter is shutting down and starts no more threads.
            engine.release(RELEASE_SECONDS)
            self._drop(engine)
            raise
        return engine

    def _new_engine(self) -> Engine:
        if not self._settings.keys.is_next:
            self._settings = self._settings.with_kept_key()
        self._settings.machine.remember()
        store = open_store(self._settings, self._clock)
        try:
            return assemble(self._settings, store, self._clock, self._announcer(), self._warnings, self._new_meters)
        except BaseException:
            store.close()
            raise

    def _announcer(self) -> Announcer:
        return Announcer(self._callbacks)

    def _give_up(self, engine: Engine, error: BaseException) -> None:
        """Clean up after a failed acquire. If it was interrupted, release any seat that the server still grants."""
        if isinstance(error, UsherError):
            self._drop(engine)
        else:
            engine.release(RELEASE_SECONDS)

    def _drop(self, engine: Engine) -> None:
        """Remove an engine that holds no seat."""
        with self._guard:
            if self._engine is engine:
                self._engine = None
        _exit.forget(self)
        engine.close()

    def _ask_to_stop(self, budget: float) -> Optional[Engine]:
        """Begin the release without waiting. Return the engine, or None if no seat is held."""
        with self._guard:
            engine, self._engine = self._engine, None
        _exit.forget(self)
        if engine is not None:
            engine.release(budget)
        return engine

    def _stop(self, budget: float) -> None:
        """Release the seat and wait up to `budget` seconds."""
        engine = self._ask_to_stop(budget)
        if engine is not None:
            self._finish(engine, budget)

    @staticmethod
    def _finish(engine: Engine, budget: float) -> None:
        ending = engine.wait_released(budget)
        engine.close()
        if ending is not Ending.CONFIRMED:
            log.warning("The server has not confirmed the release: the seat becomes free when its ttl ends")

    def _after_fork(self) -> None:
        """In a child process: hold no seat."""
        engine, self._engine = self._engine, None
        self._guard = threading.RLock()
        if engine is not None:
            engine.after_fork()


class Seat(_Seat):
    """A seat for threads. `with` acquires it and releases it. It is also released when the process exits."""

    def acquire(self) -> Seat:
        """Acquire the seat or raise an error. Without a network, the stored token is used while its grace lasts."""
        attempts = Attempts(self._given, self._clock)
        while True:
            try:
                return self._acquire(attempts.settings)
            except UsherError as error:
                attempts.failed(error)

    def _acquire(self, settings: Settings) -> Seat:
        with self._claim():
            # Release a previous seat that was lost.
            self._stop(RELEASE_SECONDS)
            engine = self._start(settings)
        try:
            with self._settings.explaining():
                result_of(engine.started)
        except BaseException as error:
            self._give_up(engine, error)
            raise
        return self

    def release(self, timeout: float = RELEASE_SECONDS) -> None:
        """Release the seat. It may be called twice, and network errors are not raised."""
        self._stop(timeout)

    def refresh(self) -> None:
        """Ask the server for the license's current terms, for example after a purchase.

        A failure raises an error, but does not itself end the seat.
        """
        self._refresh()

    def working(self) -> Working:
        """Mark work in a `with` block. Between blocks, the seat is released after the plan's idle time.

        The next block takes a seat again, or raises an error before the work begins.
        """
        return Working(self)

    def borrow(self, days: int) -> Loan:
        """Borrow the seat, so that the application runs without a network. After an error, the seat is as it was."""
        return self._borrow(days)

    def spend(self, meter: str, amount: int) -> None:
        """Count an amount of a meter, or raise an error such as `MeterLimitReached` and count nothing."""
        with self.reserve(meter, amount):
            pass

    def reserve(self, meter: str, amount: int) -> Reservation:
        """Set an amount aside inside a `with` block, for work whose cost is known only afterwards."""
        from ._meters import Reservation

        return Reservation(lambda: self._meter(meter), amount, Working(self, marks=False))

    def meter(self, name: str) -> Balance:
        """Ask the server for a meter's balance. Without a server, return the last one."""
        return self._meter(name).balance()

    def machines(self) -> List[ActivatedMachine]:
        """Ask the server for the license's activated machines. The seat need not be acquired."""
        return self._machines()

    def deactivate(self) -> bool:
        """Free this machine's seat, and delete its permits and the kept key. Return False if it has neither."""
        return self._deactivate()

    def __enter__(self) -> Seat:
        """Acquire the seat."""
        return self.acquire()

    def __exit__(
        self, kind: Optional[Type[BaseException]], error: Optional[BaseException], trace: Optional[TracebackType]
    ) -> None:
        """Release the seat."""
        self.release()
