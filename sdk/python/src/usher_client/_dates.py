"""Times of tokens and answers as datetimes."""

from __future__ import annotations

import re
from datetime import date, datetime, timedelta, timezone
from typing import Optional

_TIME = re.compile(r"(\d{4}-\d\d-\d\d)T(\d\d:\d\d):\d\d(?:\.\d+)?Z")


def utc(seconds: float) -> datetime:
    """Return seconds since 1970 as a datetime in UTC."""
    # Avoid `fromtimestamp`: on Windows it fails after the year 3000, and a license may end in 9999.
    return datetime(1970, 1, 1, tzinfo=timezone.utc) + timedelta(seconds=seconds)


def parse_time(text: Optional[str]) -> Optional[datetime]:
    """Return an RFC 3339 time as a datetime; None if there is none or it is invalid."""
    try:
        return datetime.fromisoformat(text.replace("Z", "+00:00")) if text else None
    except ValueError:
        return None


def parse_day(text: Optional[str]) -> Optional[date]:
    """Return a text such as 2027-01-31 as a date; None if there is none or it is invalid."""
    try:
        return date.fromisoformat(text) if text else None
    except ValueError:
        return None


def minute(seconds: float) -> str:
    """Return a time as messages show it."""
    return f"{utc(seconds):%Y-%m-%d %H:%M} UTC"


def readable(text: str) -> str:
    """Write the RFC 3339 times in a server's text as messages show them."""
    return _TIME.sub(r"\1 \2 UTC", text)
