"""Runs commands and waits for their effects."""

from __future__ import annotations

import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

T = TypeVar("T")
BASH = ("bash", "-e", "-o", "pipefail", "-c")


def sh(script: str, folder: Path | None = None, timeout: float = 600) -> str:
    """Runs a script on this machine and returns its standard output."""
    done = subprocess.run(
        [*BASH, script], cwd=folder, input="", capture_output=True, text=True, timeout=timeout, check=False
    )
    if done.returncode != 0:
        raise RuntimeError(f"{script}\nexited with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout.strip()


def eventually(attempt: Callable[[], T | None], seconds: float = 60) -> T:
    """Repeats an attempt until its commands succeed and it returns neither None nor False."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            result = attempt()
            if result is None or result is False:
                raise RuntimeError(f"the condition is not met after {seconds} s")
            return result
        except RuntimeError:
            if time.monotonic() > deadline:
                raise
        time.sleep(0.5)
