"""The export that is synchronized: the lines of a session's file that make up its conversation.

File changes are left out. `/undo` writes to the paths in them, so they must never come from a server.
"""

from __future__ import annotations

import json
from datetime import datetime
from typing import Any

# A shape is a type, an object with exactly these members, a list of one shape, or a tuple of alternatives.
_RESULT = {"call_id": str, "name": str, "text": str, "failed": bool}
_CALL = {"id": str, "name": str, "arguments": dict}
_USER = {"text": str, "results": [_RESULT], "hint": str}
_MODEL = {"text": str, "calls": [_CALL], "provider": str, "model": str, "raw": object}
_USAGE = {"input": int, "cached": int, "cache_written": int, "output": int}
_EVENT = (
    {"at": str, "kind": "turn", "by": "user", "turn": (_USER | {"wants_answer": bool}, _USER)},
    {"at": str, "kind": "turn", "by": "model", "turn": (_MODEL | {"partial": bool}, _MODEL)},
    {"at": str, "kind": "usage", "model": str, "usage": _USAGE, "dollars": (float, int, None)},
    {"at": str, "kind": "cleared"},
)
_LARGEST_NUMBER = 10**12


def conversation(content: bytes) -> bytes:
    """The lines that are well-formed events of a conversation. The result only grows when the file grows."""
    return b"".join(line + b"\n" for line in content.split(b"\n") if _is_event(line))


def last_time(export: bytes) -> float:
    """When the last event happened, in seconds since 1970; 0 if it does not say."""
    try:
        return max(0.0, datetime.fromisoformat(json.loads(export.rsplit(b"\n", 2)[-2])["at"]).timestamp())
    except (ValueError, OverflowError, OSError):
        return 0.0


def _is_event(line: bytes) -> bool:
    try:
        return _fits(json.loads(line), _EVENT)
    except (ValueError, RecursionError):
        return False


def _fits(value: Any, shape: object) -> bool:
    match shape:
        case tuple():
            return any(_fits(value, one) for one in shape)
        case list():
            return isinstance(value, list) and all(_fits(item, shape[0]) for item in value)
        case dict():
            same_members = isinstance(value, dict) and value.keys() == shape.keys()
            return same_members and all(_fits(value[name], one) for name, one in shape.items())
        case type() if shape in (int, float):
            return type(value) is shape and abs(value) < _LARGEST_NUMBER
        case type():
            return isinstance(value, shape)
    return bool(value == shape)
