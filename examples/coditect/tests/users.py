"""Signing in to a `FakeUsher` without a browser."""

from __future__ import annotations

import threading

import httpx2
import usher_client
from usher_client.testing import FakeUsher


def sign_in(usher: FakeUsher) -> None:
    """Store a login, as `coditect login` does."""

    def allow(page: usher_client.LoginPage) -> None:
        threading.Thread(target=lambda: httpx2.get(usher.browser(page.url), trust_env=False), daemon=True).start()

    usher_client.login(usher.url, on_page=allow)
