"""Counts how much of a token's time is used, so that setting a clock back does not extend it.

A mark means: the cluster's clock had reached at least `reached` when this machine's clocks showed `at`. From then on,
time is added by the clock that moved more. The state file keeps the mark; sdk/spec/state-files.md has the rules.

- The time for which the application runs always counts. Up to `unsaved` seconds of it may follow the last save.
- A wall clock that went back adds nothing until it is right again: `at.wall` goes on with the boot clock meanwhile.

So an offline client can never use more time than its grace, whatever happens to the clocks. If the state file is lost,
the token is lost too, which ends the grace.
"""

from __future__ import annotations

import math
from dataclasses import replace
from typing import Optional, Tuple

from ._clock import Reading
from ._frozen import frozen

# Clocks are often corrected by small steps. Only a larger one counts as setting the clock back or ahead.
SET_BACK_TOLERANCE_SECONDS = 120.0
# The boot clock of macOS can step back by microseconds.
BOOT_TOLERANCE_SECONDS = 1.0


@frozen
class Jump:
    """A step of the wall clock that the boot clock did not make. A machine that was off makes such steps too."""

    before: float
    """The time at which it began."""
    seconds: float
    """What is still counted of it."""
    is_forgiven: bool = False


@frozen
class Mark:
    """A time of the cluster's clock, and this machine's clocks at that moment."""

    reached: float
    at: Reading
    unsaved: float = 0.0
    jump: Optional[Jump] = None
    """The largest one so far, or the one that was forgiven. Only a permit stores it."""

    def reached_by(self, now: Reading) -> float:
        """Return the time that the cluster's clock has reached at least by `now`."""
        return self.reached + max(now.wall - self.at.wall, self._running(now)[1])

    def _running(self, now: Reading) -> Tuple[float, float]:
        """Return the seconds that have certainly passed, and those for which the application may have run."""
        moved = now.boot - self.at.boot
        if now.boot_id == self.at.boot_id and moved >= -BOOT_TOLERANCE_SECONDS:
            return max(moved, 0.0), max(moved, 0.0)
        # A container gets a new id at each start, while its boot clock is that of the host.
        return (moved, max(moved, self.unsaved)) if moved >= 0 else (now.boot, now.boot + self.unsaved)

    def advanced(self, now: Reading) -> Mark:
        """Return the same mark, moved to `now`."""
        (passed, charged), jump = self._running(now), self.jump
        step = now.wall - self.at.wall - charged
        if not self.has_forgiven and step > (jump.seconds if jump else SET_BACK_TOLERANCE_SECONDS):
            jump = Jump(min(self.at.wall, self.reached), step)
        return Mark(self.reached_by(now), replace(now, wall=max(now.wall, self.at.wall + passed)), jump=jump)

    @property
    def has_forgiven(self) -> bool:
        """Whether a jump was taken back."""
        return self.jump is not None and self.jump.is_forgiven

    @property
    def progress(self) -> float:
        """It grows each time that a part of a jump is taken back."""
        return -math.floor(self.jump.seconds) if self.jump and self.jump.is_forgiven else -math.inf

    def without_jump(self, now: Reading) -> Optional[Mark]:
        """Return the mark at `now` without its jump, as far as the clock has returned from it."""
        mark = self.advanced(now)
        jump = mark.jump
        if jump is None or jump.seconds <= 0 or not mark.set_back(now):
            return None
        if now.wall < jump.before - SET_BACK_TOLERANCE_SECONDS:
            return None
        seconds = min(mark.at.wall - now.wall, jump.seconds)
        at = replace(now, wall=mark.at.wall - seconds)
        return Mark(mark.reached - seconds, at, jump=Jump(jump.before, jump.seconds - seconds, is_forgiven=True))

    def covering(self, seconds: float) -> Mark:
        """Return the mark to save when the next save is up to `seconds` away."""
        return replace(self, unsaved=seconds)

    def set_back(self, now: Reading) -> bool:
        """Return whether the wall clock is behind a time that it has already shown."""
        return now.wall < self.at.wall - SET_BACK_TOLERANCE_SECONDS
