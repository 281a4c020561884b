"""The contents of a data directory, to compare them byte for byte."""

from __future__ import annotations

from pathlib import Path


def files(folder: Path, but: str = "") -> dict[str, bytes]:
    """Returns the contents of all files below a folder, except those with one name."""
    found = [path for path in folder.rglob("*") if path.is_file() and path.name != but]
    return {str(path.relative_to(folder)): path.read_bytes() for path in found}
