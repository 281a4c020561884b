"""`coditect sessions` and `coditect export`. The work belongs to the user, so they need no license."""

from __future__ import annotations

import os
import sys
from pathlib import Path

from . import export
from .places import sessions_folder
from .session_list import titles
from .state_manager import StateManager, read
from .terminal.ink import plain


def list_sessions(project: Path) -> int:
    """Print the name and title of each session, the last used first; the exit code."""
    files = _files(project)
    if not files:
        sys.stderr.write(f"{project} has no sessions. For another project, run `coditect -C FOLDER sessions`.\n")
    for name, title in titles(files).items():
        sys.stdout.write(f"{name}  {plain(title)}\n")
    return 0


def export_session(project: Path, name: str, output: Path | None) -> int:
    """Print the latest session whose name begins with `name`, or write it to a new file; the exit code."""
    file = next(iter(_files(project, name)), None)
    if file is None:
        sys.stderr.write(f"{project} has no such session. `coditect sessions` lists them.\n")
        return 1
    session = read(file, whole=True)
    if output is not None:
        sys.stderr.write(f"Wrote {export.write(session, output)}.\n")
    else:
        text = export.markdown(session)
        sys.stdout.write(plain(text) if sys.stdout.isatty() else text)
    return 0


def _files(project: Path, name: str = "") -> list[Path]:
    return StateManager(sessions_folder(os.environ, project)).sessions(name)
