"""What the vendor of this application decides. A vendor who starts from this example changes this file first."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

NAME = "coditect"
# The product's code on the license server. Keys of other products are refused.
CODE = "coditect"
# The license server, unless the environment or the settings name another one.
LICENSE_URL = "https://license.coditect.ai"
# Where licenses are sold. Empty: on the license server's page /buy.
SHOP_URL = ""
# Where a customer changes the plan. Empty: in the license server's portal.
UPGRADE_URL = ""
WARN_DAYS = 14
# Written by scripts/package-root.
ROOT_FILE = Path(__file__).with_name("vendor-root.json")


def packaged_root() -> Path | None:
    """The root to pass to the SDK. It overrides the environment, or users could sign their own licenses."""
    return ROOT_FILE if ROOT_FILE.exists() else None


def servers(environment: Mapping[str, str]) -> list[str]:
    """The addresses of the license server."""
    return [url.rstrip("/") for url in _named_url(environment).replace(",", " ").split()] or [LICENSE_URL]


def shop_url(environment: Mapping[str, str]) -> str:
    """Where a user can buy a license."""
    return SHOP_URL or f"{servers(environment)[0]}/buy"


def upgrade_url(environment: Mapping[str, str]) -> str:
    """Where a user can change to a plan that includes more."""
    return UPGRADE_URL or f"{servers(environment)[0]}/portal/billing"


def license_url(environment: Mapping[str, str]) -> str | None:
    """The address to pass to the SDK: none if the environment names one, because the SDK reads it there."""
    return None if _named_url(environment) else LICENSE_URL


def _named_url(environment: Mapping[str, str]) -> str:
    return environment.get("USHER_URL") or environment.get("CODITECT_LICENSE_API_URL") or ""


def version() -> str:
    """The installed version; a checkout that was never installed has none."""
    from importlib import metadata

    try:
        return metadata.version("coditect")
    except metadata.PackageNotFoundError:
        return "0.0.0"
