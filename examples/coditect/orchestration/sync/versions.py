"""Names on the server: `PROJECT/SESSION.SIZE.DIGEST.jsonl`.

A name determines its content, so two computers never overwrite each other's work, and no locks or ETags are needed.
"""

from __future__ import annotations

import hashlib
import re
import unicodedata
from dataclasses import dataclass
from pathlib import Path

LARGEST_BYTES = 32 * 1024 * 1024

_SESSION = re.compile(r"[0-9]{8}-[0-9]{6}-[0-9a-f]{4}")
_NAME = re.compile(rf"({_SESSION.pattern})\.([1-9][0-9]{{0,11}})\.([0-9a-f]{{32}})\.jsonl")
_ORIGIN = re.compile(r'^\[remote "origin"\][^\[]*?^\s*url\s*=\s*(\S+)', re.MULTILINE)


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


def project_folder(project: Path) -> str:
    """A name that is the same on each computer: from the Git origin's owner and repository, or else the folder."""
    try:
        origin = _ORIGIN.search((project / ".git/config").read_text("utf-8", "replace"))
    except OSError:
        origin = None
    if origin is None:
        name = project.resolve().name
    else:
        path = re.sub(r"^\w+://[^/]*/", "", origin[1]).rstrip("/").removesuffix(".git")
        name = "/".join(re.split("[:/]", path)[-2:])
    name = unicodedata.normalize("NFC", name)
    readable = re.sub("[^A-Za-z0-9]+", "-", name).strip("-")[:60] or "project"
    return f"{readable}-{hashlib.sha256(name.encode('utf-8', 'replace')).hexdigest()[:8]}"
