"""Where and until when a license can be renewed. A floating seat says neither, so the license server is asked."""

from __future__ import annotations

import contextlib
import ssl
from collections.abc import Mapping
from datetime import datetime

import httpx2

from llm_abstractions.wire import is_loopback

from . import license_settings, product
from .seat_words import Renewal


def ask(environment: Mapping[str, str], seconds: float) -> Renewal | None:
    """What the server says, for display only; None if no server answers."""
    for url in product.servers(environment):
        with contextlib.suppress(httpx2.HTTPError, httpx2.InvalidURL, OSError, ValueError):
            answer = httpx2.post(
                f"{url}/api/v1/licenses/check",
                json={"license_key": license_settings.value(environment, license_settings.KEY)},
                timeout=seconds,
                verify=ssl.create_default_context(cafile=environment.get("USHER_CACERT") or None),
                trust_env=not is_loopback(url),
            )
            status = answer.raise_for_status().json()
            return Renewal(_page(status), _time(status, "expires_at"), _time(status, "late_until"))
    return None


def _page(status: object) -> str | None:
    match status:
        case {"renewal_url": str(found)} if found.isprintable():
            return found
    return None


def _time(status: object, name: str) -> datetime | None:
    text = status.get(name) if isinstance(status, dict) else None
    return datetime.fromisoformat(text).astimezone() if isinstance(text, str) else None
