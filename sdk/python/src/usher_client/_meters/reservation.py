"""The checked arguments of `spend` and `reserve`, and the reservations that applications see."""

from __future__ import annotations

import re
from types import TracebackType
from typing import AsyncContextManager, Callable, ContextManager, Optional, Tuple, Type

from .._errors import ConfigurationError
from .account import Taken
from .calls import whole
from .hold import AMOUNT_MAX
from .meter import Meter

_NAME = re.compile(r"[A-Za-z][A-Za-z0-9_-]{0,31}")


def checked_name(name: object) -> str:
    """Return a meter's name in lower case."""
    if not isinstance(name, str) or not _NAME.fullmatch(name):
        raise ConfigurationError("A meter's name has 1 to 32 of a-z, 0-9, _ and -, and begins with a letter.")
    return name.lower()


def checked_amount(amount: object) -> int:
    """Return an amount that a meter can count."""
    try:
        return whole(amount)
    except ValueError:
        raise ConfigurationError(f"An amount is a whole number from 0 to {AMOUNT_MAX}.") from None


class _Reservation:
    def __init__(self, meter: Callable[[], Meter], amount: int) -> None:
        self._find = meter
        self._amount = checked_amount(amount)
        self._open: Optional[Tuple[Meter, Taken]] = None
        self._has_refused = False

    def used(self, cost: int) -> None:
        """State the real cost, which needs no server. For a stream, state the running total after each part.

        The last cost counts, however the block ends. After only an invalid one, the reservation costs its amount.
        """
        if self._open is None:
            raise ConfigurationError("Call used() inside the reservation's `with` block.")
        (_, taken), self._has_refused = self._open, True
        if checked_amount(cost) < (taken.cost or 0):
            raise ConfigurationError(f"used() takes the running total, which was already {taken.cost}; got {cost}.")
        taken.cost = cost

    def _check_closed(self) -> None:
        if self._open is not None:
            raise ConfigurationError("A reservation can be entered only once at a time.")

    def _leave(self, kind: Optional[Type[BaseException]]) -> Optional[Meter]:
        """Settle the reservation, and return its meter if a report must follow."""
        if self._open is None:
            return None
        # The reader of a generator has stopped it, so the work has not failed.
        is_free = kind is not None and not issubclass(kind, GeneratorExit) and not self._has_refused
        (meter, taken), self._open, self._has_refused = self._open, None, False
        return meter if meter.settle(taken, 0 if is_free else taken.due) else None


class Reservation(_Reservation):
    """Sets an amount aside inside a `with` block. Without `used`, the block costs the amount, unless it raises."""

    def __init__(self, meter: Callable[[], Meter], amount: int, block: ContextManager[None]) -> None:
        """Call `Seat.reserve` instead."""
        super().__init__(meter, amount)
        self._block = block

    def __enter__(self) -> Reservation:
        """Reserve the amount, or raise an error such as `MeterLimitReached`."""
        self._check_closed()
        self._block.__enter__()
        try:
            meter = self._find()
            self._open = meter, meter.take(self._amount)
        except BaseException:
            self._block.__exit__(None, None, None)
            raise
        return self

    def __exit__(
        self, kind: Optional[Type[BaseException]], error: Optional[BaseException], trace: Optional[TracebackType]
    ) -> None:
        """Settle the reservation."""
        if self._open is not None:
            self._block.__exit__(None, None, None)
        meter = self._leave(kind)
        if meter is not None:
            meter.flush()


class AsyncReservation(_Reservation):
    """A `Reservation` for `async with`. Waits for servers and for the disk happen on another thread."""

    def __init__(self, meter: Callable[[], Meter], amount: int, block: AsyncContextManager[None]) -> None:
        """Call `AsyncSeat.reserve` instead."""
        super().__init__(meter, amount)
        self._block = block

    async def __aenter__(self) -> AsyncReservation:
        """Reserve the amount, or raise an error. A cancelled wait counts nothing."""
        self._check_closed()
        await self._block.__aenter__()
        try:
            meter = self._find()
            self._open = meter, meter.take_at_once(self._amount) or await self._take(meter)
        except BaseException:
            await self._block.__aexit__(None, None, None)
            raise
        return self

    async def _take(self, meter: Meter) -> Taken:
        import asyncio

        waiting = asyncio.get_running_loop().run_in_executor(None, meter.take, self._amount)
        try:
            return await asyncio.shield(waiting)
        except asyncio.CancelledError:
            waiting.add_done_callback(lambda done: done.exception() or meter.settle(done.result(), 0))
            raise

    async def __aexit__(
        self, kind: Optional[Type[BaseException]], error: Optional[BaseException], trace: Optional[TracebackType]
    ) -> None:
        """Settle the reservation."""
        import asyncio

        if self._open is not None:
            await self._block.__aexit__(None, None, None)
        meter = self._leave(kind)
        if meter is not None:
            await asyncio.to_thread(meter.flush)
