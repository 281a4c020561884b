"""Reads tiers.toml, which describes its own format."""

from __future__ import annotations

import tomllib
from collections.abc import Collection
from dataclasses import dataclass, field
from pathlib import Path

# The tiers, from the fewest tests to the most.
TIERS = ("test", "test-more", "test-all")


@dataclass(frozen=True)
class Entry:
    """What the file says about one stage."""

    name: str
    tier: str
    after: list[str] = field(default_factory=list)
    slots: int = 1
    gate: bool = False
    on_disk: bool = False
    paths: list[str] = field(default_factory=list)

    @property
    def targets(self) -> list[str]:
        return [word for word in self.name.split() if "=" not in word]


@dataclass(frozen=True)
class Plan:
    """The whole file."""

    # All stages in the order of the file. Each follows the stages that it needs.
    entries: list[Entry]
    # The paths that select all further stages, and those that need none.
    everything: list[str]
    only_test: list[str]


def expand(paths: list[str], lists: dict[str, list[str]]) -> list[str]:
    """Replaces each `@name` by the list of that name."""
    if unknown := [path[1:] for path in paths if path.startswith("@") and path[1:] not in lists]:
        raise SystemExit(f"[paths] has no list {unknown[0]}")
    return [each for path in paths for each in (lists[path[1:]] if path.startswith("@") else [path])]


def read(file: Path) -> Plan:
    tables = tomllib.loads(file.read_text())
    lists = tables.pop("paths", {})
    entries: dict[str, Entry] = {}
    for tier, stages in tables.items():
        if tier not in TIERS:
            raise SystemExit(f"{file}: [{tier}] is not one of {', '.join(TIERS)}")
        for name, settings in stages.items():
            entry = Entry(name, tier, **settings | {"paths": expand(settings.get("paths", []), lists)})
            if unknown := [needed for needed in entry.after if needed not in entries]:
                raise SystemExit(f"{file}: {name} is after {unknown[0]}, which is not listed before it")
            entries[name] = entry
    return Plan(list(entries.values()), lists.get("everything", []), lists.get("only-test", []))


def names_of(entries: list[Entry], tier: str) -> set[str]:
    return {entry.name for entry in entries if tier in (entry.tier, "test-all")}


def with_needs(entries: list[Entry], names: Collection[str]) -> list[Entry]:
    """The stages of these names and all that they need, in order."""
    wanted = set(names)
    for entry in reversed(entries):
        if entry.name in wanted:
            wanted.update(entry.after)
    return [entry for entry in entries if entry.name in wanted]
