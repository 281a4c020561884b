"""The seat that applications use: the class for threads, and what it shares with the one for asyncio."""

from __future__ import annotations

import contextlib
import math
import os
import threading
from dataclasses import dataclass, replace
from datetime import datetime
from types import MappingProxyType, TracebackType
from typing import Iterator, List, Mapping, Optional, Type

from . import _exit
from ._activated import ActivatedMachine
from ._announcer import Announcer, Callback, Callbacks, PositionCallback
from ._checks import Checks
from ._claims import Entitlement
from ._clock import Clock, SystemClock
from ._dates import parse_time, utc
from ._engine import Engine, chance, new_request_id
from ._errors import SeatLost, UsherError
from ._exchange import Exchange, Identity
from ._http import Transport
from ._loan_files import LoanFiles
from ._log import log, redacted
from ._messages import Ending, Kept
from ._permit_calls import PermitCalls
from ._protocol import PASS_OVER_SECONDS, Pace, Protocol
from ._reactivation import Reactivation
from ._settings import Day, Settings, new_instance, read_day
from ._slots import own_slot
from ._state import Phase, Standing, State
from ._store import Store
from ._use import NOTHING

RELEASE_SECONDS = 5.0
_NO_ENTITLEMENTS: Mapping[str, Entitlement] = MappingProxyType({})


@dataclass(frozen=True)
class LicenseInfo:
    """The seat's license. `plan_name` and `expires_at` are for display: the server does not sign them."""

    id: str
    customer: str
    product: str
    plan: str
    plan_name: Optional[str]
    expires_at: Optional[datetime]


class _Seat:
    """What both classes share. The properties never block and may be read from any thread."""

    def __init__(
        self,
        settings: Settings,
        on_state: Optional[Callback],
        on_lost: Optional[Callback],
        clock: Optional[Clock],
        on_position: Optional[PositionCallback] = None,
    ) -> None:
        self._settings = settings
        self._clock = clock or SystemClock()
        self._callbacks = Callbacks(on_state, on_lost, on_position)
        self._engine: Optional[Engine] = None
        self._claimed_by: Optional[int] = None
        self._guard = threading.RLock()

    @property
    def state(self) -> State:
        """The state now."""
        return self._standing.state(self._clock.now())

    @property
    def reason(self) -> Optional[UsherError]:
        """Why the seat is not ACTIVE. In GRACE, a `Refused` means that the server answers and has no seat for it."""
        return None if self.state is State.ACTIVE else self._standing.reason

    @property
    def entitlements(self) -> Mapping[str, Entitlement]:
        """The license's features and limits; empty while no seat is held."""
        claims = self._standing.claims
        return claims.ent if claims is not None and self.state.entitled else _NO_ENTITLEMENTS

    def entitlement(self, name: str, default: Optional[Entitlement] = None) -> Optional[Entitlement]:
        """Return one feature or limit: `True`, a number or a text; `default` if the license does not have it."""
        return self.entitlements.get(name, default)

    @property
    def units(self) -> Mapping[str, int]:
        """The units that the seat holds, with counted features at their cost; empty while no seat is held."""
        allowance = self._standing.allowance
        if allowance is None or not self.state.entitled:
            return NOTHING
        return MappingProxyType(dict(allowance.display.units or allowance.claims.use))

    @property
    def position(self) -> Optional[int]:
        """The position in the queue, from 1; None unless the acquire waits there."""
        return self._standing.position

    @property
    def expires_at(self) -> Optional[datetime]:
        """When the current token ends, on the cluster's clock. Every heartbeat or check extends it."""
        claims = self._standing.claims
        return None if claims is None or claims.exp is None else utc(claims.exp)

    @property
    def offline_until(self) -> Optional[datetime]:
        """Until when this seat may be used without a connection, on the cluster's clock; None if there is no end."""
        allowance = self._standing.allowance
        return self.expires_at if allowance is None else utc(allowance.claims.gex)

    @property
    def last_contact(self) -> Optional[datetime]:
        """When the server last answered, on this machine's clock; None if it has not answered since `acquire()`."""
        seconds = self._standing.answered_at
        return None if seconds is None else utc(seconds)

    @property
    def license(self) -> Optional[LicenseInfo]:
        """The seat's license; None before the first acquire."""
        standing = self._standing
        granted = standing.permit or standing.allowance
        if granted is None:
            return None
        claims, display = granted.claims, granted.display
        return LicenseInfo(
            claims.lic, claims.cus, claims.aud, claims.plan, display.plan_name, parse_time(display.license_expires_at)
        )

    @property
    def session(self) -> Optional[str]:
        """The session's public name, which the operator sees too. An activated machine has no session."""
        allowance = self._standing.allowance
        return None if allowance is None else allowance.claims.sid

    @property
    def activation(self) -> Optional[str]:
        """This machine's `id` among the license's machines; None unless it is activated."""
        permit = self._standing.permit
        return None if permit is None else permit.claims.act

    @property
    def trial(self) -> bool:
        """Whether the seat is a trial."""
        permit = self._standing.permit
        return permit is not None and permit.claims.trial

    @property
    def days_left(self) -> Optional[int]:
        """The days until the trial or the license ends, rounded up; None if the server has signed no end."""
        left = self._standing.term_left(self._clock.now())
        return None if left is None else math.ceil(max(left, 0) / 86_400)

    @property
    def overdue(self) -> bool:
        """Whether the license has ended. The seat is held until its late period ends too."""
        return self.days_left == 0 and not self.trial

    @property
    def renewal_url(self) -> Optional[str]:
        """The page where the user of an activated machine can buy or renew, if the product has one."""
        permit = self._standing.permit
        return None if permit is None else permit.renewal_url

    @property
    def updates_until(self) -> Optional[datetime]:
        """The latest release date that the license covers; None if it covers all."""
        claims = self._standing.claims
        return None if claims is None or claims.upd is None else utc(claims.upd)

    def covers(self, released: Day) -> bool:
        """Return whether the license covers a build of this date. An updater asks this before it installs one."""
        day, claims = read_day("released", released), self._standing.claims
        return claims is not None and claims.covers(day)

    def forget_key(self) -> None:
        """Delete the key that `keep_key` has stored. The machine stays activated."""
        self._settings.keys.kept.forget()

    @property
    def hardware_id(self) -> str:
        """The machine's fingerprint, by which seats are counted."""
        return self._settings.fingerprint.value

    def check(self) -> None:
        """Raise `SeatLost` unless this process may run."""
        state = self.state
        if not state.entitled:
            why = self._standing.reason
            told = f" {why._advice()}" if why is not None else ""
            raise SeatLost(f"No seat is held ({state.value}).{told}", code=why.code if why else None) from why

    @property
    def _standing(self) -> Standing:
        engine = self._engine
        return Standing() if engine is None else engine.standing

    def __repr__(self) -> str:
        return (
            f"<{type(self).__name__} {self.state.value} {self.session or '-'} {redacted(self._settings.license.key)}>"
        )

    # Activations.

    def _machines(self) -> List[ActivatedMachine]:
        key = self._settings.with_kept_key().keys.entered
        if key is None:
            raise self._settings.no_key()
        return self._permit_calls().machines(key)

    def _deactivate(self) -> bool:
        choice = self._settings.with_kept_key().choose()
        held = choice.permit or next(iter(choice.others), None)
        if held is None:
            return False
        self._permit_calls().deactivate(held.permit)
        self._settings.permit_files().give_up(held)
        self._stop(RELEASE_SECONDS)
        self.forget_key()
        return True

    def _permit_calls(self) -> PermitCalls:
        settings = self._settings
        transport = Transport(settings.servers, settings.authorities, settings.machine.mark)
        return PermitCalls(transport, Pace(len(settings.servers), settings.timeout), settings.verifier, self._clock)

    # The engine's life.

    @contextlib.contextmanager
    def _claim(self) -> Iterator[None]:
        """Let only one caller at a time replace the engine."""
        with self._guard:
            # After a fork, a claim of the parent does not count: its thread does not run in the child.
            claimed = self._claimed_by == os.getpid()
            # An acquire that was interrupted releases its seat in the background. The next one waits for that.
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

    def _start(self) -> Engine:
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
        self._settings = self._settings.with_kept_key()
        self._settings.machine.remember()
        store = self._new_store()
        try:
            return self._engine_with(store)
        except BaseException:
            store.close()
            raise

    def _new_store(self) -> Store:
        settings, hardware_id = self._settings, self._settings.fingerprint.value
        if not settings.use:
            name, *former = settings.license.names(hardware_id)
            return Store(settings.state_dir, name, former)

        def is_useful(store: Store) -> bool:
            record = store.load(settings.verifier, self._clock)
            return record is not None and record.allowance.claims.covers_use(settings.use)

        return own_slot(settings.state_dir, lambda number: settings.license.slot(hardware_id, number), is_useful)

    def _engine_with(self, store: Store) -> Engine:
        settings, hardware_id = self._settings, self._settings.fingerprint.value
        verifier, choice, now = settings.verifier, settings.choose(), self._clock.now()
        if choice.key is None and choice.permit is None:
            raise settings.no_key()
        owner = store.own()
        record = store.load(verifier, self._clock)
        # After a crash, the next process uses the instance name of the crashed one, so that it gets the same seat.
        instance = settings.instance or (record.instance if owner and record else new_instance())
        facts = settings.client_facts(instance)
        identity = Identity(
            settings.license.key, hardware_id, settings.user_token, facts, settings.headers, settings.use
        )
        pace = Pace(len(settings.servers), settings.timeout, settings.acquire_timeout, settings.wait)
        if any(held.can_start(now, settings.released) for held in choice.others):
            pace = replace(pace, acquire_timeout=min(pace.acquire_timeout, PASS_OVER_SECONDS))
        loans = LoanFiles.find(settings.state_dir, settings.license, hardware_id) if settings.state_dir else None
        loan = loans.latest(verifier, self._clock, settings.use) if loans else None
        # The lock of the file decides which process a token serves if its units add up.
        claims = record.allowance.claims if record else None
        usable = record if claims and claims.covers_use(settings.use) and (owner or not claims.sum) else None
        kept = Kept(
            usable.allowance if usable else None,
            usable.mark if usable else None,
            record.allowance.session_id if record and owner and not record.is_kept else None,
            loan,
            store.why_empty(),
            has_unusable=usable is not record or (loans is not None and loans.has_unusable),
        )
        transport = Transport(settings.servers, settings.authorities, settings.machine.mark)
        files, calls = settings.permit_files(), self._permit_calls()
        headers = {name: value for name, value in identity.headers.items() if name != "Usher-Replace"}
        again = Exchange(transport, replace(identity, headers=headers), verifier, self._clock)
        reactivation = Reactivation(again, pace, self._clock, new_request_id)
        return Engine(
            Protocol(pace, chance=chance(), new_id=new_request_id),
            Exchange(transport, identity, verifier, self._clock),
            store,
            self._clock,
            self._announcer(),
            kept.covering(settings.released),
            instance,
            loans,
            verifier,
            Checks(
                choice,
                settings.keys,
                settings.released,
                verifier.parts,
                files,
                calls,
                reactivation,
                facts,
                self._clock,
                chance(),
            ),
            settings.keys,
            settings.use,
        )

    def _announcer(self) -> Announcer:
        return Announcer(self._callbacks)

    def _give_up(self, engine: Engine, error: BaseException) -> None:
        """End a failed acquire. If it was interrupted, a seat that is still granted is released at once."""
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
        """Start to release the seat; None if there is none."""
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
        with self._claim():
            # Release a seat that was lost before.
            self._stop(RELEASE_SECONDS)
            engine = self._start()
        try:
            engine.started.result()
        except BaseException as error:
            self._give_up(engine, error)
            raise
        return self

    def release(self, timeout: float = RELEASE_SECONDS) -> None:
        """Release the seat. It may be called twice, and network errors are not raised."""
        self._stop(timeout)

    def machines(self) -> List[ActivatedMachine]:
        """Ask the server for the license's activated machines. The seat need not be acquired."""
        return self._machines()

    def deactivate(self) -> bool:
        """Free this machine's seat, and delete its permit and the kept key. Return False if it is not activated."""
        return self._deactivate()

    def __enter__(self) -> Seat:
        """Acquire the seat."""
        return self.acquire()

    def __exit__(
        self, kind: Optional[Type[BaseException]], error: Optional[BaseException], trace: Optional[TracebackType]
    ) -> None:
        """Release the seat."""
        self.release()
