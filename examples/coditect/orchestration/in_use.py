"""Marks the file of a session that a program has open. The system removes the mark when the program ends.

A process id in the file is not enough: after a crash, another program can get the same one.
"""

from __future__ import annotations

import os
import sys
from pathlib import Path

# Windows denies access to the marked byte, so it is one that no session reaches.
_BYTE = 1 << 40


class InUse(Exception):
    """Another program has the session open."""


def mark(path: Path) -> int:
    """Mark the file until the returned descriptor is closed. A file system without locks marks nothing."""
    descriptor = os.open(path, os.O_RDWR)
    try:
        _lock(descriptor)
    except (BlockingIOError, PermissionError):
        os.close(descriptor)
        raise InUse(f"The session {path.stem} is open in another window. Close it there first.") from None
    except OSError:
        """Without locks, two programs could continue one session. Its file stays readable."""
    return descriptor


def marked(path: Path) -> bool:
    """Whether a program has the file open."""
    try:
        os.close(mark(path))
    except InUse:
        return True
    except OSError:  # It cannot be written, so nobody continues it.
        return False
    return False


def _lock(descriptor: int) -> None:
    if sys.platform == "win32":
        import msvcrt

        os.lseek(descriptor, _BYTE, os.SEEK_SET)
        msvcrt.locking(descriptor, msvcrt.LK_NBLCK, 1)
    else:
        import fcntl

        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
