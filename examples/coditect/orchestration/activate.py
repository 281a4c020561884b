"""`coditect activate`: enter the license key once, check it, and keep it."""

from __future__ import annotations

import json
import os
import sys
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from usher_client import LicenseNotStarted, LimitReached, UserRequired, UsherError

from . import license_settings, product, seat_words, settings
from .doctor import diagnosis
from .places import settings_home
from .seat_keeper import RELEASE_SECONDS, SeatKeeper, prepare
from .terminal.ink import fitted

_KEY, _URL, _ROOT = "CODITECT_LICENSE_KEY", "CODITECT_LICENSE_API_URL", "CODITECT_LICENSE_ROOT"


def activate(key: str, url: str, root: str) -> int:
    """Ask for missing values, acquire a seat with them, and store them if that worked."""
    key = key or _asked("License key: ")
    if not key:
        sys.stderr.write("Give the license key that you received: coditect activate CODITECT-…\n")
        sys.stderr.write(f"You can buy one at {product.shop_url(os.environ)}\n")
        return 1
    values = {_KEY: key, _URL: url or ",".join(product.servers(os.environ))}
    if product.packaged_root() is None:
        if (text := _root_text(root)) is None:
            return 1
        values[_ROOT] = text
    elif root:
        sys.stderr.write("--root is ignored: this package contains the vendor's root.\n")
    try:
        _try(values)
    except UsherError as error:
        # These refusals show that the server knows the key, but not that it is a key of this product.
        stores = isinstance(error, LicenseNotStarted | LimitReached | UserRequired) and not _has_working_key()
        if isinstance(error, LicenseNotStarted):
            then = "The key works from then on." if stores else "Run `coditect activate` with this key again then."
            _say(f"{seat_words.not_started(error)} {then}")
        else:
            _say(seat_words.not_accepted(error, {**os.environ, **values}))
        if stores:
            _store(values)
        else:
            _say("Nothing was stored. Your settings are unchanged.")
        return 1
    if not _store(values):
        return 1
    # This stores a token, so that the first start can be offline if the plan allows it.
    seat = SeatKeeper(os.environ)
    seat.ask_again()
    _say(seat.sentence())
    seat.release()
    return 0


def _try(values: dict[str, str]) -> None:
    """Acquire and release a seat in an empty state folder: no stored token helps, and none is deleted."""
    with_values = partial(prepare, os.environ, key=values[_KEY], url=values[_URL], root=values.get(_ROOT))
    with TemporaryDirectory() as empty:
        seat = with_values(hardware_id=with_values().hardware_id, state_dir=empty).acquire()
        seat.release(RELEASE_SECONDS)


def _has_working_key() -> bool:
    """Whether a key is set up that the server has not reported as unknown, expired, suspended or revoked."""
    if not license_settings.is_set_up(os.environ):
        return False
    return not any(one.check == "license" and one.verdict == "fail" for one in diagnosis(os.environ).findings)


def _store(values: dict[str, str]) -> bool:
    """Store the values; whether the next start uses them."""
    try:
        sys.stdout.write(f"Stored in {settings.keep(os.environ, values)}\n")
    except OSError as error:
        where = error.filename or settings_home(os.environ)
        sys.stderr.write(f"Not stored: {where}: {error.strerror}. Set {', '.join(values)} yourself.\n")
        return False
    settings.load(os.environ)
    winners = _winners(values)
    for name in winners:
        sys.stderr.write(f"The variable {name} has another value, and has priority. Remove it to use this one.\n")
    return not winners


def _winners(values: dict[str, str]) -> list[str]:
    """The variables that a start would use in place of the stored values."""
    differs = {
        license_settings.KEY: license_settings.value(os.environ, license_settings.KEY) != values[_KEY].strip(),
        license_settings.URL: product.servers(os.environ) != product.servers(values),
        license_settings.ROOT: _ROOT in values and _root_text("") != values[_ROOT],
    }
    return [license_settings.source(os.environ, group) for group, is_other in differs.items() if is_other]


def _say(text: str) -> None:
    sys.stdout.write(f"{fitted(text)}\n")


def _root_text(root: str) -> str | None:
    """The text is kept, not the path: the file may be in a downloads folder."""
    root = root or license_settings.value(os.environ, license_settings.ROOT)
    root = root or _asked("Root file (the vendor publishes it): ")
    if not root:
        sys.stderr.write("Give the root file that the vendor publishes: --root FILE\n")
        return None
    try:
        text = root if root.lstrip().startswith("{") else Path(root).expanduser().read_text("utf-8")
        return json.dumps(json.loads(text), separators=(",", ":"))
    except (OSError, ValueError) as error:
        sys.stderr.write(f"{root} is not a root file: {error}\n")
        return None


def _asked(question: str) -> str:
    if not sys.stdin.isatty():
        return ""
    try:
        return input(question).strip()
    except EOFError:  # Ctrl-D.
        sys.stdout.write("\n")
        return ""
