"""What the vendor of this application decides. A vendor who starts from this example changes this file first."""

from __future__ import annotations

from collections.abc import Mapping

NAME = "coditect"
RENEWAL_URL = "https://coditect.example/renew"
# The license server, unless the environment or the settings name another one.
LICENSE_URL = "https://license.coditect.ai"
WARN_DAYS = 14


def license_url(environment: Mapping[str, str]) -> str | None:
    """The address to pass to the SDK: none if the environment names one, because the SDK reads it there."""
    named = environment.get("USHER_URL") or environment.get("CODITECT_LICENSE_API_URL")
    return None if named else LICENSE_URL


def version() -> str:
    """The installed version; a checkout that was never installed has none."""
    from importlib import metadata

    try:
        return metadata.version("coditect")
    except metadata.PackageNotFoundError:
        return "0.0.0"
