"""Makes a test's process another machine."""

from __future__ import annotations

import contextlib
from typing import Iterator, Optional

from .. import _parts


@contextlib.contextmanager
def hardware(system: Optional[str], board: Optional[str], adapter: Optional[str]) -> Iterator[None]:
    """Give these ids to the seats that are prepared inside the block.

    Two equal ids make the same machine for an activation, and three for a floating seat.
    Several disks or adapters are separated by commas.
    """
    before, _parts.ids_of_test = _parts.ids_of_test, (system, board, adapter)
    try:
        yield
    finally:
        _parts.ids_of_test = before
