"""One request at a time for each session, in the order of arrival, across all workers.

Two requests at once would mix their turns in one conversation.
"""

from __future__ import annotations

import secrets
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from fastapi import HTTPException
from filelock import FileLock, Timeout

from orchestration.state_manager import StateManager

WAIT_SECONDS = 10
"""How long a request waits for the ones before it, and how long the caller should wait after a refusal."""
_LOOK_SECONDS = 0.05


@contextmanager
def locked(state: StateManager, session: str) -> Iterator[None]:
    """Hold the session, or answer 404 if it does not exist and 409 if it stays busy. New sessions have no name yet."""
    if not session:
        yield
        return
    file = state.folder / f"{session}.jsonl"
    if file not in state.sessions():
        raise HTTPException(404, f"There is no session {session!r}.")
    ends = time.monotonic() + WAIT_SECONDS
    with _place(file) as place:
        lock = FileLock(file.with_suffix(".lock"))
        try:
            _wait_for_earlier(place, ends)
            # The queue makes the order. Only this lock excludes two requests that arrived at the same moment.
            lock.acquire(timeout=max(0.0, ends - time.monotonic()))
        except Timeout:
            raise HTTPException(
                409,
                "Another request of this session is still running. Send this one again after it, or without `session`.",
                {"Retry-After": str(WAIT_SECONDS)},
            ) from None
        try:
            yield
        finally:
            lock.release()


@contextmanager
def _place(file: Path) -> Iterator[Path]:
    """A place in the session's queue: a locked file whose name contains the time of arrival."""
    place = file.with_suffix(f".{time.monotonic_ns():020}-{secrets.token_hex(2)}.place")
    try:
        with FileLock(place):
            yield place
    finally:
        place.unlink(missing_ok=True)


def _wait_for_earlier(place: Path, ends: float) -> None:
    session = place.name.partition(".")[0]
    for earlier in sorted(place.parent.glob(f"{session}.*.place")):
        if earlier < place:
            # If its worker was killed, the lock is free.
            with FileLock(earlier, poll_interval=_LOOK_SECONDS).acquire(timeout=max(0.0, ends - time.monotonic())):
                earlier.unlink(missing_ok=True)
