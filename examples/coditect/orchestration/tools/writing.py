"""Tools that change files: Write and Edit. Each change is kept, so that it can be undone."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Callable
from pathlib import Path

from llm_abstractions.conversation import Json

from .tool import Plan, Tool, ToolError
from .workspace import Text, Workspace

Keep = Callable[[Path, str | None, str | None], object]
"""Called with the file, its exact text before and after, just before the change."""


class _Writing(Tool):
    def __init__(self, workspace: Workspace, keep: Keep) -> None:
        self.workspace = workspace
        self._keep = keep

    def _planned(self, path: Path, before: str | None, after: str) -> Plan:
        warning = self.workspace.warning(path)
        if before == after and not warning:
            return Plan(f"Leave {self.workspace.shown(path)} as it is", before=before, after=after, changes_file=True)
        verb = "Create" if before is None else "Change"
        # Consent for the session covers ordinary files of the project, nothing else.
        remember = "" if warning else "file changes in this project"
        return Plan(
            f"{verb} {self.workspace.shown(path)}",
            asks=True,
            remember=remember,
            before=before,
            after=after,
            changes_file=True,
            warning=warning,
        )

    def _existing(self, path: Path) -> Text | None:
        return self.workspace.read(path) if path.exists() or path.is_symlink() else None

    def _write(self, path: Path, found: Text | None, after: str) -> None:
        if found is not None and found.text == after:
            return
        content = (found or Text("")).encode(after)
        self._keep(path, None if found is None else found.exact, content.decode())
        try:
            replace(path, content)
        except OSError as error:
            raise ToolError(f"{self.workspace.shown(path)} cannot be written: {error.strerror}.") from None


class Write(_Writing):
    """Writes a whole file."""

    name = "Write"
    description = "Create a file, or replace its whole text. Use Edit for a change of some lines."
    parameters = {"file_path": {"type": "string"}, "content": {"type": "string"}}
    required = ("file_path", "content")

    def plan(self, given: Json) -> Plan:
        """Show the whole difference."""
        path = self.workspace.path(given["file_path"])
        found = self._existing(path)
        return self._planned(path, None if found is None else found.text, given["content"])

    def run(self, given: Json) -> str:
        """Write, and create the folders above."""
        path = self.workspace.path(given["file_path"])
        self._write(path, self._existing(path), given["content"])
        return f"Wrote {self.workspace.shown(path)}."


class Edit(_Writing):
    """Replaces a text in a file."""

    name = "Edit"
    description = (
        "Replace `old_string` by `new_string` in a file. `old_string` must occur exactly once, with its white space; "
        "with `replace_all` every occurrence is replaced."
    )
    parameters = {
        "file_path": {"type": "string"},
        "old_string": {"type": "string"},
        "new_string": {"type": "string"},
        "replace_all": {"type": "boolean"},
    }
    required = ("file_path", "old_string", "new_string")

    def plan(self, given: Json) -> Plan:
        """Show the difference."""
        path = self.workspace.path(given["file_path"])
        found = self.workspace.read(path)
        return self._planned(path, found.text, _replaced(found.text, given))

    def run(self, given: Json) -> str:
        """Replace, as planned: the file is read again, since it may have changed during the question."""
        path = self.workspace.path(given["file_path"])
        found = self.workspace.read(path)
        self._write(path, found, _replaced(found.text, given))
        return f"Changed {self.workspace.shown(path)}."


def _replaced(text: str, given: Json) -> str:
    old, new = given["old_string"].replace("\r\n", "\n"), given["new_string"].replace("\r\n", "\n")
    count = text.count(old) if old else 0
    if old == new:
        raise ToolError("`old_string` and `new_string` are the same.")
    if count == 0:
        raise ToolError("`old_string` does not occur in the file. Read it again and copy the text exactly.")
    if count > 1 and not given.get("replace_all"):
        raise ToolError(f"`old_string` occurs {count} times. Add lines around it, or set `replace_all`.")
    return text.replace(old, new)


def replace(path: Path, content: bytes) -> None:
    """Write a file in one step: a crash leaves the old text or the new one. Links and permissions stay."""
    path = path.resolve()
    path.parent.mkdir(parents=True, exist_ok=True)
    mode = path.stat().st_mode & 0o7777 if path.exists() else 0o666 & ~_umask()
    handle, name = tempfile.mkstemp(dir=path.parent, prefix=f".{path.name}.")
    try:
        with os.fdopen(handle, "wb") as out:
            out.write(content)
        Path(name).chmod(mode)
        Path(name).replace(path)
    except BaseException:
        Path(name).unlink(missing_ok=True)
        raise


def _umask() -> int:
    current = os.umask(0o022)
    os.umask(current)
    return current
