"""How the worker with the seat tells the other workers whether commands may run."""

from __future__ import annotations

import contextlib
import json
import sys
from dataclasses import asdict, dataclass
from pathlib import Path

from orchestration.tools.writing import replace


@dataclass(frozen=True)
class State:
    """What a worker needs to know about the seat."""

    licensed: bool = False
    detail: str = "Asking for a license seat…"
    excluded: str = ""
    warning: str = ""
    credits: str = ""
    """How to reach the credits, if the plan has any."""


class SeatFile:
    """A file with the state. A full disk still takes empty files, so there a file's name gives the answer."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._marks = {True: path.with_suffix(".licensed"), False: path.with_suffix(".unlicensed")}
        self._written: State | None = None

    def read(self) -> State:
        """The last state that any worker has written."""
        if (own := self._written) is not None:
            return own
        with contextlib.suppress(OSError, ValueError, TypeError):
            return State(**json.loads(self._path.read_text("utf-8")))
        unwritten = f"cannot be written to {self._path.parent}."
        if self._marks[True].exists():
            return State(licensed=True, detail=f"Licensed. The details {unwritten} Make room on that disk.")
        if self._marks[False].exists():
            return State(detail=f"No license seat. The reason is in the server's log, because it {unwritten}")
        return State()

    def write(self, state: State) -> None:
        """Publish the state. After a failure no worker reads an earlier one, and the next call tries again."""
        is_new, self._written = state != self._written, state
        content = json.dumps(asdict(state)).encode()
        may_run = state.licensed and not state.excluded
        with contextlib.suppress(OSError):
            self._marks[not may_run].unlink(missing_ok=True)
            if not self._marks[may_run].exists():
                self._marks[may_run].touch(0o600)
        try:
            if not self._path.exists() or self._path.read_bytes() != content:
                replace(self._path, content)
        except OSError:
            with contextlib.suppress(OSError):
                self._path.unlink(missing_ok=True)
                if is_new and not may_run:
                    sys.stderr.write(f"{state.excluded or state.detail}\n")

    def remove(self) -> None:
        """No worker holds the seat."""
        self._written = None
        for file in (*self._marks.values(), self._path):
            file.unlink(missing_ok=True)
