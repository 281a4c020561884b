"""The activated computers of a sample."""

from __future__ import annotations

from pathlib import Path

import usher_client
from usher_client.testing import hardware
from usher_kit import Json


def seat_of(computer: str, key: str, folder: Path, **options: object) -> usher_client.Seat:
    """The seat of a computer of the sample, with its hardware and its state files."""
    settings: Json = {"root": folder / "data/vendor-root.json", "state_dir": folder / computer, **options}
    with hardware(f"system of {computer}", f"board of {computer}", f"adapter of {computer}"):
        return usher_client.seat(key, hardware_id=f"the-{computer}", **settings)
