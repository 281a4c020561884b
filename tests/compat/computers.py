"""Simulated computers that use the licenses in a recorded data directory (a sample)."""

from __future__ import annotations

from pathlib import Path

import usher_client
from usher_client.testing import hardware
from usher_kit import Answer, Client, Json


def seat_of(computer: str, key: str, folder: Path, **options: object) -> usher_client.Seat:
    """The seat of a computer of the sample, with its hardware and its state files."""
    settings: Json = {"root": folder / "data/vendor-root.json", "state_dir": folder / computer, **options}
    with hardware(f"system of {computer}", f"board of {computer}", f"adapter of {computer}"):
        return usher_client.seat(key, hardware_id=f"the-{computer}", **settings)


def start_job(api: Client, key: str, user: str, computer: str, **use: int) -> Answer:
    job = {"license_key": key, "hardware_id": f"the-computer-{computer}", "use": use}
    headers = {"usher_protocol": "2", "usher_user": user, "usher_account": user}
    answer = api.anonymous().call("POST", "/licenses/acquire", job, **headers)
    # The first entry after a long stop moves the cluster's clock past the request's deadline. An SDK repeats it too.
    if answer.body.get("code") == "REQUEST_TOO_LATE":
        return api.anonymous().call("POST", "/licenses/acquire", job, **headers)
    return answer


def spend(api: Client, key: str, amount: int) -> Answer:
    """Spends from the meter `scans`, as the vendor's backend does."""
    seat = api.anonymous().must("POST", "/licenses/acquire", {"license_key": key, "hardware_id": "the-scanner"})
    return api.call("POST", "/meters/spend", {"token": seat["signed_token"], "meter": "scans", "amount": amount})
