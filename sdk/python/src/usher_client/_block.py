"""The `with` blocks of `working()`. A reservation of a meter is one too."""

from __future__ import annotations

import copy
from concurrent.futures import Future
from typing import Callable, Optional, Protocol

from ._clock import Clock
from ._engine import Engine
from ._errors import SeatLost, UsherError
from ._futures import result_of
from ._settings import Settings
from ._state import State

_HOLDING = (State.ACTIVE, State.DEGRADED, State.GRACE)


class _Seat(Protocol):
    """What a block needs of its seat."""

    _engine: Optional[Engine]
    _clock: Clock
    _settings: Settings

    def _check_work(self) -> None: ...


class _Block:
    __slots__ = ("_end", "_marks", "_seat")

    def __init__(self, seat: _Seat, *, marks: bool = True) -> None:
        self._seat = seat
        self._marks = marks
        self._end: Optional[Callable[[float], None]] = None

    def _begin(self) -> Optional[Future[Optional[UsherError]]]:
        """Open the block. Return the result of a round of calls, if the work must wait for one."""
        seat = self._seat
        engine = seat._engine
        if engine is None:
            self._end = None
            return _NO_ROUND
        self._end = engine.work.end
        engine.work.begin(marks=self._marks)
        if engine.standing.state(seat._clock.now()) in _HOLDING:
            return None
        return engine.ask() if engine.is_paused or engine.is_untried else _NO_ROUND

    def _check(self, error: Optional[UsherError]) -> None:
        """After that round: raise an error unless the work may begin."""
        engine = self._seat._engine
        with self._seat._settings.scope.renaming():
            if engine is not None and engine.is_paused:
                raise copy.copy(error) if error else SeatLost("The paused seat could not be taken again.")
            self._seat._check_work()

    def _close(self) -> None:
        if self._end is not None:
            self._end(self._seat._clock.now().boot)


_NO_ROUND: Future[Optional[UsherError]] = Future()
_NO_ROUND.set_result(None)


class Working(_Block):
    """Marks work that needs the seat, inside a `with` block."""

    __slots__ = ()

    def __enter__(self) -> None:
        """Take a seat again if it was paused, or raise an error such as `SeatLimitReached`."""
        asked = self._begin()
        if asked is not None:
            try:
                self._check(result_of(asked))
            except BaseException:
                self._close()
                raise

    def __exit__(self, *_: object) -> None:
        """The idle time begins when the last block ends."""
        self._close()


class AsyncWorking(_Block):
    """`Working` for `async with`."""

    __slots__ = ()

    async def __aenter__(self) -> None:
        """Take a seat again if it was paused, or raise an error such as `SeatLimitReached`."""
        asked = self._begin()
        if asked is not None:
            import asyncio

            try:
                self._check(await asyncio.wrap_future(asked))
            except BaseException:
                self._close()
                raise

    async def __aexit__(self, *_: object) -> None:
        """The idle time begins when the last block ends."""
        self._close()
