"""Counts the units of the fake license."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass
from typing import Collection, Dict, Iterable, Mapping


@dataclass(frozen=True)
class Share:
    """What a session holds, or what a request needs. Each also takes the seat of its machine."""

    hardware_id: str
    units: Mapping[str, int]


def in_use(shares: Iterable[Share], largest: Collection[str]) -> Dict[str, int]:
    """Return the use of each unit. Of the units in `largest`, only each machine's largest use counts."""
    by_machine: Dict[str, Counter[str]] = {}
    for share in shares:
        held = by_machine.setdefault(share.hardware_id, Counter())
        for unit, count in share.units.items():
            held[unit] = max(held[unit], count) if unit in largest else held[unit] + count
    return dict(sum(by_machine.values(), Counter()))
