"""Chooses the server with which a round of calls begins. "Rounds and timing" in sdk/spec/README.md has the rule."""

from __future__ import annotations

import math
from typing import List, Tuple


class ServerChoice:
    """All threads of a seat share it. It has no lock, so it is safe after a fork. A race only reorders a round."""

    def __init__(self, count: int) -> None:
        """`count` is the number of servers."""
        self.count = count
        self.current = 0

    def answered(self, index: int) -> None:
        """Stay with this server."""
        self.current = index

    def missed(self, index: int) -> None:
        """Move on from this server, unless another call has done so."""
        if self.current == index:
            self.current = (index + 1) % self.count

    def round(self, timeout: float, pass_over: float = math.inf) -> List[Tuple[int, float]]:
        """Return each server with the timeout of its attempt, which is at most `pass_over` while others remain."""
        first = self.current
        *others, last = ((first + step) % self.count for step in range(self.count))
        return [*((index, min(timeout, pass_over)) for index in others), (last, timeout)]
