"""One sentence for each licensing state, with the next step for the user."""

from __future__ import annotations

import re
from datetime import datetime, timedelta

from usher_client import LicenseInfo, SeatLimitReached, State, UserRequired, UsherError

from .product import RENEWAL_URL, WARN_DAYS

_CODES = re.compile(r" \[[A-Z][A-Z_]+(, [^\]]+)?\]")
STILL_WORKS = "You can still read, search, export and change settings."
NO_KEY = (
    "No license key is set up. Run `coditect activate` with the key that you received, or set CODITECT_LICENSE_KEY. "
    f"{STILL_WORKS}"
)
NO_ROOT = (
    "The vendor's root file is not set up, so the license server cannot be verified. Run `coditect activate` with the "
    f"file that the vendor publishes, or set CODITECT_LICENSE_ROOT. {STILL_WORKS}"
)


def held(license: LicenseInfo | None, now: datetime) -> str:  # noqa: A002 - the word that the SDK uses
    """A seat, and the end of the license when it is near."""
    if license is None:
        return "Licensed."
    said = f"Licensed: {license.plan_name or license.plan}."
    ends = license.expires_at
    if ends is not None and ends - now < timedelta(days=WARN_DAYS):
        said += f" The license ends {moment(ends, now)}. Renew it at {RENEWAL_URL}"
    return said


def offline(until: datetime | None, now: datetime) -> str:
    """No server answers, and the signed grace runs."""
    if until is None:
        return "The license server cannot be reached. CODITECT keeps trying."
    return f"Offline: the license server cannot be reached. You can continue to work until {moment(until, now)}."


def refused(error: UsherError) -> str:
    """Why there is no seat. The SDK's text already says what to do next."""
    if isinstance(error, UserRequired):
        return f"This license is for people who have signed in. Type /login. {STILL_WORKS}"
    if isinstance(error, SeatLimitReached) and error.limit:
        return f"No license seat: {_full(error)} {STILL_WORKS}{_why(error)}"
    return f"No license seat: {calm(error)} {STILL_WORKS}"


def _full(error: SeatLimitReached) -> str:
    """How many seats there are, and two ways to one."""
    said = "the only one is in use." if error.limit == 1 else f"all {error.limit} are in use."
    if not error.retry_after:
        return f"{said} Close CODITECT on another device."
    # After a crash a seat is held until its session ends.
    wait = f"{error.retry_after / 60:.0f} min" if error.retry_after > 90 else f"{error.retry_after:.0f} s"
    return f"{said} Close CODITECT on another device, or try again in {wait}."


def _why(error: SeatLimitReached) -> str:
    """The URL of the page that explains this refusal, on a separate line because it is long."""
    return f"\nWhy: {error.explanation_url}" if error.explanation_url else ""


def calm(error: UsherError) -> str:
    """The SDK's text without the codes for the support, which /license and /doctor show."""
    return _CODES.sub("", str(error))


def lost(error: UsherError | None) -> str:
    """A seat that this program held is gone."""
    why = f" {calm(error)}" if error is not None else ""
    return f"The license seat was lost.{why} Your work is saved. {STILL_WORKS} /license requests a new one."


def badge(state: State, until: datetime | None, now: datetime) -> str:
    """Two or three words for the line below the prompt."""
    if state is State.ACTIVE:
        return "licensed"
    if state.entitled:
        return "offline" if until is None else f"offline, licensed until {moment(until, now)}"
    return "no seat: read-only"


def moment(at: datetime, now: datetime) -> str:
    """A time as people say it, in this machine's zone."""
    local, today = at.astimezone(), now.astimezone()
    days = (local.date() - today.date()).days
    if days in (0, 1):
        return f"{local:%H:%M} {('today', 'tomorrow')[days]}"
    return f"on {local.day} {local:%B %Y}" if abs(days) > 6 else f"{local:%A, %H:%M}"
