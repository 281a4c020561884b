"""Compares a project's sessions with the server's folder, and copies what one side lacks.

Nothing records what was sent. The names on the server say it, so an exchange can be cut off at any point.
"""

from __future__ import annotations

import itertools
import json
import os
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from ..in_use import InUse, mark
from ..places import private_folder
from ..state_manager import StateManager, append, first_line
from . import versions
from .events import conversation, last_time
from .versions import Version, session_of
from .webdav import Folder

LARGEST_EXCHANGE_BYTES = 256 * 1024 * 1024
MOST_VERSIONS = 2_000

_CLOSED = json.dumps({"kind": "closed"}).encode() + b"\n"


class Exchange:
    """One listing of the server's folder, and the transfers that follow from it."""

    def __init__(self, folder: Folder, project: Path, state: StateManager, tell: Callable[[str], None]) -> None:
        self._folder, self._project, self._state, self._tell = folder, project, state, tell
        self.sent = self.received = 0
        self.complete = True
        """False if a session was skipped."""
        files = folder.files()
        self._exists = files is not None
        found = ((Version.parse(name), size) for name, size in (files or {}).items())
        # With another size than its name says, a file is an upload that still runs or was cut off.
        self._stored = {version for version, size in found if version is not None and size in (None, version.size)}

    def receive(self) -> None:
        """Fetch the versions that no local file contains."""
        local: dict[str, list[Path]] = {}
        for file in self._state.sessions():
            local.setdefault(session_of(file), []).append(file)
        count = size = 0
        # The longest version of a session comes first, because it usually contains the others.
        for version in sorted(self._stored, key=lambda one: (one.session, one.size, one.digest), reverse=True):
            files = local.setdefault(version.session, [])
            if any(version.is_in(_export(file)) for file in files) or not self._fits(version):
                continue
            count, size = count + 1, size + version.size
            if count > MOST_VERSIONS or size > LARGEST_EXCHANGE_BYTES:
                self._skip("The sync server has more sessions than are fetched at once. /sync fetches the next ones.")
                return
            self._fetch(version, files)

    def send(self, file: Path) -> None:
        """Store the file's export unless the server has it, and delete the versions that it continues."""
        export = _export(file)
        version = Version.of(session_of(file), export)
        if not export or not version.session or version in self._stored or not self._fits(version):
            return
        if not self._exists:
            self._folder.create()
            self._exists = True
        if not self._folder.put(version.name, export):
            self._skip(f"The session {file.stem} is too large for the sync server. Raise the server's upload limit.")
            return
        self.sent += 1
        earlier = {one for one in self._stored if one.session == version.session and one.is_in(export)}
        self._stored = (self._stored - earlier) | {version}
        for one in earlier:
            self._folder.delete(one.name)

    def _fits(self, version: Version) -> bool:
        if version.size > versions.LARGEST_BYTES:
            self._skip(f"The session {version.session} is larger than 32 MiB and is not synchronized. Use /export.")
        return version.size <= versions.LARGEST_BYTES

    def _fetch(self, version: Version, files: list[Path]) -> None:
        export = self._folder.get(version.name, version.size)
        if export is None:
            return
        if not version.is_in(export) or conversation(export) != export:
            self._skip(
                f"{version.name} on the sync server is damaged, or from a newer CODITECT. "
                "Update CODITECT, or delete the file there so that it is sent again."
            )
            return
        behind = next((file for file in files if export.startswith(_export(file))), None)
        if behind is not None:
            with self._state.marking:
                self._extend(behind, export)
            return
        file = self._create(version.session, export)
        if files:
            self._tell(
                f"The session {version.session} was continued on two computers. Both versions are kept: "
                f"/resume {file.stem} continues the other computer's."
            )
        files.append(file)

    def _extend(self, file: Path, export: bytes) -> None:
        try:
            held = mark(file)
        except InUse:
            self._skip(
                f"The session {file.stem} {versions.OPEN_HERE}. "
                "Close it and run `coditect sync` to get the newer part. If you continue here, both versions are kept."
            )
            return
        try:
            have = _export(file)
            if export.startswith(have) and export != have:
                append(file, str(self._project), export[len(have) :] + _CLOSED)
                _set_last_use(file, export)
                self.received += 1
        finally:
            os.close(held)

    def _create(self, session: str, export: bytes) -> Path:
        folder = private_folder(self._state.folder)
        names = itertools.chain([session, f"{session}-other"], (f"{session}-other{n}" for n in itertools.count(2)))
        handle, name = tempfile.mkstemp(dir=folder, suffix=".part")
        part = Path(name)
        try:
            with os.fdopen(handle, "wb") as out:
                out.write(first_line(str(self._project)) + export + _CLOSED)
                out.flush()
                os.fsync(handle)
            _set_last_use(part, export)
            file = next(file for file in (folder / f"{name}.jsonl" for name in names) if not file.exists())
            part.rename(file)
        finally:
            part.unlink(missing_ok=True)
        self.received += 1
        return file

    def _skip(self, reason: str) -> None:
        self.complete = False
        self._tell(reason)


def _export(file: Path) -> bytes:
    return conversation(file.read_bytes())


def _set_last_use(file: Path, export: bytes) -> None:
    at = min(last_time(export), time.time())
    os.utime(file, (at, at))
