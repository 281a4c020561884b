"""The blocks in which an application works, and the idle time between them. See sdk/spec/idle.md."""

from __future__ import annotations

import math
import threading


class Work:
    """Counts the open blocks of a seat. Times are seconds since the boot."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        """Held while the seat pauses. So a block either prevents the pause, or finds the seat paused."""
        self._open = 0
        self._ended_at = -math.inf
        self._is_marked = False

    def begin(self, *, marks: bool) -> None:
        """Open a block. A seat pauses only after a block that `marks` the application's work."""
        with self.lock:
            self._open += 1
            self._is_marked |= marks

    def end(self, now: float) -> None:
        """Close a block."""
        with self.lock:
            self._open -= 1
            self._ended_at = now

    def resumed(self, now: float) -> None:
        """A seat is held again, so the idle time begins again."""
        with self.lock:
            self._ended_at = now

    @property
    def idle_since(self) -> float:
        """When the last block ended; infinite if the seat must not pause."""
        return self._ended_at if self._is_marked and not self._open else math.inf

    def after_fork(self) -> None:
        """In a child: replace the lock, which another thread of the parent may have held."""
        self.lock = threading.Lock()
