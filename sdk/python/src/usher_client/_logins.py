"""The file in which `login` keeps the user's tokens: one for each server, readable by this user only."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any, Dict, Optional, Sequence

from ._address import Server
from ._files import BROKEN, make_directory, read_private, replace_private

VERSION = 1
_NAME = "logins.json"


def stored_login(directories: Sequence[Optional[Path]], servers: Sequence[Server]) -> Optional[str]:
    """Return the token that was stored for one of these servers; None if there is none."""
    for directory in directories:
        logins = {} if directory is None else _load(directory)
        for server in servers:
            token = logins.get(str(server))
            if isinstance(token, str):
                return token
    return None


def store_login(directory: Path, servers: Sequence[Server], token: str) -> Path:
    """Store a token for these servers, and return the file's path."""
    make_directory(directory)
    logins = {**_load(directory), **{str(server): token for server in servers}}
    path = directory / _NAME
    replace_private(path, json.dumps({"v": VERSION, "logins": logins}))
    return path


def _load(directory: Path) -> Dict[str, Any]:
    try:
        kept = json.loads(read_private(directory / _NAME))
        return dict(kept["logins"]) if kept["v"] == VERSION else {}
    except BROKEN:
        return {}
