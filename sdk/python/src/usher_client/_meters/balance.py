"""What is used and left of a meter."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import Optional


@dataclass(frozen=True)
class Balance:
    """A meter of the license, in its present period."""

    name: str
    unlimited: bool = False
    allowance: Optional[int] = None
    """For each period. None if the meter is unlimited."""
    used: int = 0
    """By all computers."""
    left: Optional[int] = None
    """Of the allowance and the top-ups, without overage and what others hold. None if the meter is unlimited."""
    held: int = 0
    """What other processes and open reservations have set aside. It is not a part of `left`."""
    overage: int = 0
    """The part of `used` that is overage."""
    overage_left: Optional[int] = 0
    """None if the overage has no limit."""
    resets_at: Optional[datetime] = None
    confirmed: bool = False
    """False if no server has answered. `left` is then what this process can still spend."""
