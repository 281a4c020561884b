"""How sessions are listed."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from datetime import UTC, datetime
from pathlib import Path

from .state_manager import read


def titles(files: Iterable[Path]) -> dict[str, str]:
    """The title for each name. Equal titles, as after two computers continued a session, get the time of last use."""
    found = {file: read(file).title for file in files}
    counts = Counter(found.values())
    return {
        file.stem: f"({_details(file)}) {title}" if counts[title] > 1 or _is_other(file) else title
        for file, title in found.items()
    }


def _details(file: Path) -> str:
    used = datetime.fromtimestamp(file.stat().st_mtime, UTC).astimezone()
    return f"{used:%d %b %H:%M}{', from another computer' if _is_other(file) else ''}"


def _is_other(file: Path) -> bool:
    """Whether sync has stored it beside this computer's version."""
    return "-other" in file.stem
