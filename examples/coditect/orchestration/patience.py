"""Tells the user when the license server is slow."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager

QUIET_SECONDS = 1.0

Say = Callable[[str], None]
"""Shows the user a line."""


@contextmanager
def announced_wait(say: Say) -> Iterator[None]:
    """Say so if the block takes long."""
    patience = threading.Timer(QUIET_SECONDS, say, ["Waiting for the license server…"])
    patience.daemon = True
    patience.start()
    try:
        yield
    finally:
        patience.cancel()
