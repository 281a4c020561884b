"""What the server accepts although a schema excludes it. A schema describes the value to send, but the server first
removes what copy and paste adds around a text (libs/pasted).
"""

from __future__ import annotations

import re
from typing import Any

INVISIBLE = "\u00ad\u034f\u061c\u180e\u200b-\u200f\u202a-\u202e\u2060-\u2064\u2066-\u206f\ufeff"
AROUND = f"\\s{INVISIBLE}\"'`\u2018-\u201f\u00ab\u00bb\u2039\u203a,"
AROUND_ADDRESS = AROUND + r"<>()\[\];:."
FULL_WIDTH = {code: code - 0xFEE0 for code in range(0xFF01, 0xFF5F)}
ADDRESSES = ("email", "to")


def as_read(operation: str, body: Any) -> Any:
    """The body as the server reads it."""
    if operation == "state_sale" and isinstance(body, dict) and body.get("ended") is True:
        # A refund must not fail for a number of seats that it does not use.
        body = body | {"seats": 1} if type(body.get("seats")) is int else body
    return tidy(body)


def tidy(value: Any, member: str = "") -> Any:
    if isinstance(value, dict):
        return {name: tidy(each, name) for name, each in value.items()}
    if isinstance(value, list):
        return [tidy(each) for each in value]
    if not isinstance(value, str):
        return value
    if member not in ADDRESSES:
        return strip(value, AROUND) or value
    line = strip(re.sub(f"[{INVISIBLE}]", "", value).translate(FULL_WIDTH), AROUND_ADDRESS)
    return strip(re.sub("(?is)^.*<|mailto:", "", line), AROUND_ADDRESS)


def strip(text: str, characters: str) -> str:
    return re.sub(rf"^[{characters}]+|[{characters}]+\Z", "", text)
