"""`coditect activate`: enter the license key once, check it, and keep it."""

from __future__ import annotations

import json
import os
import sys
from pathlib import Path

from . import product, settings
from .seat_keeper import SeatKeeper
from .terminal.ink import fitted


def activate(key: str, url: str, root: str) -> int:
    """Ask for missing values, acquire a seat with them, and store them if that worked."""
    key = key or _asked("License key: ")
    if not key:
        sys.stderr.write("Give the license key that you received: coditect activate CODITECT-…\n")
        return 1
    url = url or os.environ.get("CODITECT_LICENSE_API_URL", "") or product.LICENSE_URL
    root = root or os.environ.get("CODITECT_LICENSE_ROOT", "") or _asked("Root file (the vendor publishes it): ")
    if not root:
        sys.stderr.write("Give the root file that the vendor publishes: --root FILE\n")
        return 1
    try:
        # The text is kept, not the path: the file may be in a downloads folder.
        text = root if root.lstrip().startswith("{") else Path(root).expanduser().read_text("utf-8")
        kept_root = json.dumps(json.loads(text), separators=(",", ":"))
    except (OSError, ValueError) as error:
        sys.stderr.write(f"{root} is not a root file: {error}\n")
        return 1
    values = {"CODITECT_LICENSE_KEY": key, "CODITECT_LICENSE_API_URL": url, "CODITECT_LICENSE_ROOT": kept_root}
    os.environ.update(values)
    seat = SeatKeeper(os.environ)
    seat.begin()
    seat.wait(60)
    sys.stdout.write(f"{fitted(seat.sentence())}\n")
    works = seat.entitled or (seat.error is not None and seat.error.retryable)
    if works:
        try:
            sys.stdout.write(f"Stored in {settings.keep(os.environ, values)}\n")
        except OSError as error:
            sys.stderr.write(f"Not stored: {error.filename}: {error.strerror}. Set {', '.join(values)} yourself.\n")
            works = False
    seat.release()
    return 0 if works and seat.error is None else 1


def _asked(question: str) -> str:
    if not sys.stdin.isatty():
        return ""
    try:
        return input(question).strip()
    except EOFError:  # Ctrl-D.
        sys.stdout.write("\n")
        return ""
