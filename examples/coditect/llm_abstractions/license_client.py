"""The license client under the name that the first draft of this application gave it.

New code uses `usher_client.seat`, as `orchestration/seat_keeper.py` does: it explains every refusal.
"""

from __future__ import annotations

import asyncio
import contextlib
import os
from collections.abc import Callable
from typing import cast

import usher_client

from orchestration import license_settings, product, seat_words, settings
from orchestration.seat_keeper import SeatKeeper, prepare


class LicenseClient(usher_client.LicenseClient):
    """The SDK's client with this application's settings, root and product. `ProjectOrchestrator()` uses its seat.

    The arguments become variables of this process. So an expired token does not hide a later `coditect login`.
    """

    def __init__(
        self,
        license_api_url: str,
        license_key: str | None = None,
        jwt_token: str | Callable[[], str] | None = None,
        *,
        release_on_signal: bool = True,
    ) -> None:
        settings.load(os.environ)
        super().__init__(license_api_url, license_key, jwt_token, release_on_signal=release_on_signal)
        if self.api_url and self.api_url != product.LICENSE_URL:
            os.environ["CODITECT_LICENSE_API_URL"] = self.api_url
        _set(license_settings.KEY, license_key)
        _set(license_settings.TOKEN, None if callable(jwt_token) else jwt_token)
        self._keeper = SeatKeeper(os.environ, jwt_token if callable(jwt_token) else None)

    def get_hardware_id(self) -> str:
        """Return the machine's fingerprint for this product, also before a seat is held."""
        with contextlib.suppress(usher_client.UsherError):
            return (self._keeper.seat or prepare(os.environ)).hardware_id
        return super().get_hardware_id()

    def _new_seat(self) -> usher_client.AsyncSeat:
        return cast("usher_client.AsyncSeat", _KeptSeat(self._keeper))


class _KeptSeat:
    """A keeper's current seat, in the form that the SDK's client uses."""

    def __init__(self, keeper: SeatKeeper) -> None:
        self._keeper = keeper

    async def acquire(self) -> _KeptSeat:
        await asyncio.to_thread(self._keeper.ask_again)
        if (error := self._keeper.error) is not None:
            if seat_words.is_about_token_text(error):
                raise usher_client.ConfigurationError(seat_words.incomplete_token(os.environ)) from error
            raise error
        SeatKeeper.of_client = self._keeper
        return self

    async def release(self) -> None:
        await asyncio.to_thread(self._keeper.release)

    def __getattr__(self, name: str) -> object:
        return getattr(self._keeper.seat, name)


def _set(group: tuple[str, ...], text: str | None) -> None:
    """Set the group's CODITECT variable, or its first one if another variable would have priority."""
    if text and text != license_settings.value(os.environ, group):
        os.environ[group[0] if license_settings.source(os.environ, group[:2]) else group[2]] = text
