"""Runs usher's command line."""

from __future__ import annotations

import json
import os
import re
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .checks import Failed

REPOSITORY = Path(__file__).resolve().parents[3]
ENDS_WITHIN = 120.0

_SETTING = re.compile(r"USHER_|CODITECT_|AWS_|GOOGLE_|\w+_PROXY$", re.IGNORECASE)


def built_usher() -> Path:
    """The binary that the variable USHER names, or else the debug build."""
    target = Path(os.environ.get("CARGO_TARGET_DIR") or REPOSITORY / "target")
    return Path(os.environ.get("USHER") or target / "debug/usher").resolve()


def environment() -> dict[str, str]:
    """The variables of this process, without usher's settings, cloud credentials and proxies."""
    return {name: value for name, value in os.environ.items() if not _SETTING.match(name)}


def try_command(
    *words: object,
    variables: Mapping[str, str] | None = None,
    cwd: Path | None = None,
    within: float | None = ENDS_WITHIN,
) -> subprocess.CompletedProcess[str]:
    """Runs a command that may fail."""
    return subprocess.run(
        list(map(str, words)),
        cwd=cwd,
        env={**environment(), **(variables or {})},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=within,
        check=False,
    )


def command(
    *words: object,
    variables: Mapping[str, str] | None = None,
    cwd: Path | None = None,
    within: float | None = ENDS_WITHIN,
) -> Any:
    """Runs a command of usher that must succeed, and returns its JSON."""
    ran = try_command(*words, "-o", "json", variables=variables, cwd=cwd, within=within)
    if ran.returncode != 0:
        raise Failed(f"`{' '.join(ran.args)}` exited with {ran.returncode}:\n{ran.stdout}{ran.stderr}")
    return json.loads(ran.stdout or "null")
