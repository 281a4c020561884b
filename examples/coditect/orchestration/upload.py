"""`/upload`: sends a session to an address that the user gives, such as a team's own archive."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping
from urllib.parse import urlsplit

from .export import json_lines
from .plural import counted
from .state_manager import Session

SECONDS = 30.0


class UploadError(Exception):
    """The session was not accepted; the message says why."""


def upload(session: Session, url: str, environment: Mapping[str, str]) -> str:
    """PUT the session as JSON Lines to `URL/ID.jsonl`; `CODITECT_UPLOAD_TOKEN` is sent as a bearer token."""
    import httpx2

    url = url or environment.get("CODITECT_UPLOAD_URL", "")
    if not url:
        raise UploadError("Give an address: /upload https://archive.example/sessions, or set CODITECT_UPLOAD_URL.")
    try:
        parts = urlsplit(url)
        _ = parts.port
    except ValueError:
        raise UploadError("The address cannot be read. In a password, write / as %2F, ? as %3F and # as %23.") from None
    if parts.scheme != "https" and not (parts.scheme == "http" and _is_local(parts.hostname or "")):
        raise UploadError("Sessions contain your code, so the address must begin with https://.")
    if not session.turns:
        raise UploadError("This session is empty.")
    token = environment.get("CODITECT_UPLOAD_TOKEN")
    headers = {"content-type": "application/jsonl", **({"authorization": f"Bearer {token}"} if token else {})}
    target = f"{url.rstrip('/')}/{session.id}.jsonl"
    shown = re.sub("//[^/]*@", "//", target, count=1)
    try:
        answer = httpx2.put(target, content=json_lines(session).encode(), headers=headers, timeout=SECONDS)
    except (httpx2.HTTPError, httpx2.InvalidURL) as error:
        raise UploadError(f"{shown} cannot be reached: {error or type(error).__name__}.") from None
    if not answer.is_success:
        raise UploadError(f"{shown} answered {answer.status_code}. The session stays on this machine.")
    return f"Sent {counted(len(session.turns), 'turn')} to {shown}."


def _is_local(host: str) -> bool:
    try:
        return host == "localhost" or ipaddress.ip_address(host).is_loopback
    except ValueError:
        return False
