"""The product's renewal page. A refusal contains it, but a granted seat does not, so the license server is asked."""

from __future__ import annotations

import contextlib
import ssl
from collections.abc import Mapping

import httpx2

from llm_abstractions.wire import is_loopback

from . import license_settings, product


def page(environment: Mapping[str, str], seconds: float) -> str | None:
    """The address; None if the product has none or no server answers."""
    for url in product.servers(environment):
        with contextlib.suppress(httpx2.HTTPError, httpx2.InvalidURL, OSError, ValueError):
            answer = httpx2.post(
                f"{url}/api/v1/licenses/check",
                json={"license_key": license_settings.value(environment, license_settings.KEY)},
                timeout=seconds,
                verify=ssl.create_default_context(cafile=environment.get("USHER_CACERT") or None),
                trust_env=not is_loopback(url),
            )
            match answer.raise_for_status().json():
                case {"renewal_url": str(found)} if found.isprintable():
                    return found
            return None
    return None
