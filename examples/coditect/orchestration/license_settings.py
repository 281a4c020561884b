"""The variables that a seat depends on. In each group, the SDK uses the first one that is set."""

from __future__ import annotations

import contextlib
import hashlib
from collections.abc import Mapping
from pathlib import Path

from . import product, settings
from .text_files import decoded

KEY = ("USHER_LICENSE_KEY", "USHER_LICENSE_KEY_FILE", "CODITECT_LICENSE_KEY", "CODITECT_LICENSE_KEY_FILE")
TOKEN = ("USHER_JWT_TOKEN", "USHER_JWT_TOKEN_FILE", "CODITECT_JWT_TOKEN", "CODITECT_JWT_TOKEN_FILE")
URL = ("USHER_URL", "CODITECT_LICENSE_API_URL")
ROOT = ("USHER_ROOT", "CODITECT_LICENSE_ROOT")


def source(environment: Mapping[str, str], group: tuple[str, ...]) -> str:
    """The name of the variable that decides; empty if none is set."""
    return next((name for name in group if environment.get(name)), "")


def value(environment: Mapping[str, str], group: tuple[str, ...]) -> str:
    """The text of that variable, or of the file that it names."""
    name = source(environment, group)
    if name.endswith("_FILE"):
        with contextlib.suppress(OSError):
            return decoded(Path(environment[name]).expanduser().read_bytes())[0].strip()
    return environment.get(name, "").strip()


def is_set_up(environment: Mapping[str, str]) -> bool:
    """Whether the user has entered what a seat needs."""
    return bool(source(environment, KEY) and (product.packaged_root() or source(environment, ROOT)))


def digest(environment: Mapping[str, str]) -> str:
    """A text that changes with the key, the server or the root. Tokens are left out: programs replace those."""
    return hashlib.sha256(ascii([value(environment, group) for group in (KEY, URL, ROOT)]).encode()).hexdigest()


def overriding_key(environment: Mapping[str, str]) -> str:
    """The variable that has priority over the key that `coditect activate` stores; empty if there is none."""
    name = source(environment, KEY[:3])
    return "" if name == "CODITECT_LICENSE_KEY" and settings.is_from_file(environment, name) else name
