"""The seat for asyncio. Other programs do not load this module, because importing asyncio is slow."""

from __future__ import annotations

import asyncio
import contextlib
import inspect
from types import TracebackType
from typing import TYPE_CHECKING, Any, Awaitable, Callable, List, Optional, Set, Type

from ._activated import ActivatedMachine
from ._announcer import Announcer, Callback, Callbacks, Event, PositionCallback, log_failure
from ._attempts import Attempts
from ._block import AsyncWorking
from ._clock import Clock
from ._errors import UsherError
from ._log import log
from ._seat import RELEASE_SECONDS, _Seat
from ._settings import Settings

if TYPE_CHECKING:
    from ._loans import Loan
    from ._meters import AsyncReservation, Balance


class AsyncSeat(_Seat):
    """A seat for asyncio. Its heartbeats run on a separate thread, so a busy event loop does not lose the seat."""

    _loop: Optional[asyncio.AbstractEventLoop] = None

    def __init__(
        self,
        settings: Settings,
        on_state: Optional[Callback],
        on_lost: Optional[Callback],
        clock: Optional[Clock],
        on_position: Optional[PositionCallback] = None,
    ) -> None:
        """Callbacks and `jwt_token` may be coroutine functions."""
        super().__init__(settings, on_state, on_lost, clock, on_position)
        settings.user_token.wait_for = self._wait_for
        # An event loop keeps only weak references to its tasks.
        self._tasks: Set[asyncio.Future[object]] = set()

    async def acquire(self) -> AsyncSeat:
        """Acquire the seat or raise an error. Without a network, the stored token is used while its grace lasts."""
        attempts = Attempts(self._given, self._clock)
        while True:
            try:
                return await self._acquire(attempts.settings)
            except UsherError as error:
                attempts.failed(error)

    async def _acquire(self, settings: Settings) -> AsyncSeat:
        with self._claim():
            self._loop = asyncio.get_running_loop()
            if self._engine is not None:
                await asyncio.to_thread(self._stop, RELEASE_SECONDS)
            # `_start` only reads and writes small files, so it runs on the event loop. On another thread, a
            # cancellation could leak a seat.
            engine = self._start(settings)
        try:
            with self._settings.explaining():
                await asyncio.wrap_future(engine.started)
        except BaseException as error:
            self._give_up(engine, error)
            raise
        return self

    async def release(self, timeout: float = RELEASE_SECONDS) -> None:
        """Release the seat. It may be called twice, and network errors are not raised."""
        await asyncio.to_thread(self._stop, timeout)

    async def refresh(self) -> None:
        """Ask the server for the license's current terms, for example after a purchase.

        A failure raises an error, but does not itself end the seat.
        """
        await asyncio.to_thread(self._refresh)

    def working(self) -> AsyncWorking:
        """Mark work in an `async with` block. Between blocks, the seat is released after the plan's idle time.

        The next block takes a seat again, or raises an error before the work begins.
        """
        return AsyncWorking(self)

    async def borrow(self, days: int) -> Loan:
        """Borrow the seat, so that the application runs without a network. After an error, the seat is as it was."""
        return await asyncio.to_thread(self._borrow, days)

    async def spend(self, meter: str, amount: int) -> None:
        """Count an amount of a meter, or raise an error such as `MeterLimitReached` and count nothing."""
        async with self.reserve(meter, amount):
            pass

    def reserve(self, meter: str, amount: int) -> AsyncReservation:
        """Set an amount aside inside an `async with` block, for work whose cost is known only afterwards."""
        from ._meters import AsyncReservation

        return AsyncReservation(lambda: self._meter(meter), amount, AsyncWorking(self, marks=False))

    async def meter(self, name: str) -> Balance:
        """Ask the server for a meter's balance. Without a server, return the last one."""
        return await asyncio.to_thread(self._meter(name).balance)

    async def machines(self) -> List[ActivatedMachine]:
        """Ask the server for the license's activated machines. The seat need not be acquired."""
        return await asyncio.to_thread(self._machines)

    async def deactivate(self) -> bool:
        """Free this machine's seat, and delete its permits and the kept key. Return False if it has neither."""
        return await asyncio.to_thread(self._deactivate)

    async def __aenter__(self) -> AsyncSeat:
        """Acquire the seat."""
        return await self.acquire()

    async def __aexit__(
        self, kind: Optional[Type[BaseException]], error: Optional[BaseException], trace: Optional[TracebackType]
    ) -> None:
        """Release the seat."""
        await self.release()

    def _announcer(self) -> Announcer:
        given = self._callbacks
        return Announcer(Callbacks(*map(self._on_loop, (given.on_state, given.on_lost, given.on_position))))

    def _on_loop(self, callback: Optional[Callable[[Any], object]]) -> Optional[Callable[[Event], None]]:
        """Wrap a plain or coroutine callback, so that it runs on the event loop that acquired the seat."""
        if callback is None:
            return None

        def on_loop(change: Event) -> None:
            try:
                result = callback(change)
            except Exception:  # noqa: BLE001 - an application error must not end the seat
                log_failure(change)
                return
            if inspect.isawaitable(result):
                task = asyncio.ensure_future(result)
                self._tasks.add(task)
                task.add_done_callback(self._finished)

        def schedule(change: Event) -> None:
            loop = self._loop
            # The loop may have ended.
            with contextlib.suppress(RuntimeError):
                if loop is not None:
                    loop.call_soon_threadsafe(on_loop, change)

        return schedule

    def _wait_for(self, result: Awaitable[Any]) -> Any:
        """Run a coroutine of the application on the event loop, and wait for it on the seat's thread."""

        async def wait() -> Any:
            return await result

        if self._loop is None or self._loop.is_closed():
            getattr(result, "close", lambda: None)()
            raise RuntimeError("its event loop has ended")
        return asyncio.run_coroutine_threadsafe(wait(), self._loop).result(self._settings.acquire_timeout)

    def _finished(self, task: asyncio.Future[object]) -> None:
        self._tasks.discard(task)
        if not task.cancelled() and task.exception() is not None:
            log.error("A state callback failed", exc_info=task.exception())
