"""The releases that scripts/releases.txt lists."""

from __future__ import annotations

from dataclasses import dataclass

from usher_kit import REPOSITORY


@dataclass(frozen=True)
class Release:
    version: str
    full_commit: str
    date: str
    data_format: int

    @property
    def commit(self) -> str:
        """The short commit hash, as used in the names of the release's recordings and build."""
        return self.full_commit[:7]


_LINES = (REPOSITORY / "scripts/releases.txt").read_text(encoding="utf-8").splitlines()
RELEASES = [
    Release(version, commit, date, int(data_format))
    for version, commit, date, data_format in (line.split() for line in _LINES if line[:1].isdigit())
]


def commits() -> list[str]:
    """The short commit hashes of the releases, oldest first."""
    return [one.commit for one in RELEASES]


def with_kept_interface() -> list[str]:
    """The short commit hashes of the releases whose programs must keep working: 0.5.0 and later."""
    return [one.commit for one in RELEASES if one.data_format >= 5]
