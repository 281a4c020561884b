"""Names on the server: `PROJECT/SESSION.SIZE.DIGEST.jsonl`.

A name determines its content, so two computers never overwrite each other's work, and no locks or ETags are needed.
"""

from __future__ import annotations

import hashlib
import re
from dataclasses import dataclass
from pathlib import Path

LARGEST_BYTES = 32 * 1024 * 1024
OPEN_HERE = "was continued on another computer, but is open here"
"""Part of the message about a newer version that cannot be stored. The terminal holds a question back for it."""

_SESSION = re.compile(r"[0-9]{8}-[0-9]{6}-[0-9a-f]{4}")
_NAME = re.compile(rf"({_SESSION.pattern})\.([1-9][0-9]{{0,11}})\.([0-9a-f]{{32}})\.jsonl")


@dataclass(frozen=True)
class Version:
    """One state of a session's export."""

    session: str
    size: int
    digest: str

    @classmethod
    def of(cls, session: str, export: bytes) -> Version:
        """The version that has this content."""
        return cls(session, len(export), hashlib.sha256(export).hexdigest()[:32])

    @classmethod
    def parse(cls, name: str) -> Version | None:
        """None for any other name. Only the digits and letters that pass here become part of a path."""
        found = _NAME.fullmatch(name)
        return None if found is None else cls(found[1], int(found[2]), found[3])

    @property
    def name(self) -> str:
        """The name of its file on the server."""
        return f"{self.session}.{self.size}.{self.digest}.jsonl"

    def is_in(self, export: bytes) -> bool:
        """Whether the export is this version or continues it."""
        return self == Version.of(self.session, export[: self.size])


def session_of(file: Path) -> str:
    """The session of a local file, which is also that of its other versions; empty if the file was renamed."""
    found = _SESSION.match(file.stem)
    return "" if found is None else found[0]
