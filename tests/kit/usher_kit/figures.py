"""bench/figures.json: the newest published results of each benchmark. `make figures` writes the manual's tables from it."""

from __future__ import annotations

import json
import os
import re
import subprocess
from pathlib import Path
from typing import TypeVar

from .checks import expect
from .client import Json
from .commands import REPOSITORY

FIGURES = REPOSITORY / "bench" / "figures.json"
NO_SAMPLES = "no samples"

T = TypeVar("T")


def samples(measured: T | None, of: str) -> T:
    """Returns what was measured. Ends the benchmark if that is nothing, as it can be on a busy machine."""
    if not measured:
        raise SystemExit(f"{NO_SAMPLES} of {of}; measure for longer, or on a machine with less load")
    return measured


def origin(build: str) -> Json | None:
    """The commit, build and machine of a run that begins now, or None unless RECORD is set."""
    if not os.environ.get("RECORD"):
        return None
    changed = _git("status", "--porcelain", "--", ".", ":!*.md", ":!bench/*.json")
    expect(not changed, "RECORD=1 measures a commit, so all changes of the code are committed", changed)
    return {"commit": _git("rev-parse", "--short=8", "HEAD"), "build": build, "machine": _machine()}


def origin_of(usher: Path) -> Json | None:
    """Like `origin`, for a benchmark of this binary. Checks that the binary is the one that make has just built."""
    if found := origin("dist"):
        built = Path(os.environ.get("CARGO_TARGET_DIR") or REPOSITORY / "target") / "dist" / "usher"
        expect(usher.resolve() == built.resolve(), "RECORD=1 measures the build that make has just made", usher)
    return found


def record(benchmark: str, origin: Json | None, results: Json, errors: int) -> None:
    """Stores a benchmark's results in figures.json. Does nothing if `origin` is None, as it is without RECORD."""
    if origin:
        expect(errors == 0, "no call of a published run has failed", errors)
        figures = json.loads(FIGURES.read_text(encoding="utf-8")) if FIGURES.exists() else {}
        figures[benchmark] = {**origin, "results": results}
        FIGURES.write_text(json.dumps(dict(sorted(figures.items())), indent=2) + "\n", encoding="utf-8")


def _git(*words: str) -> str:
    return subprocess.run(["git", *words], cwd=REPOSITORY, check=True, capture_output=True, text=True).stdout.strip()


def _machine() -> str:
    model = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text(encoding="utf-8"))
    return f"{os.cpu_count()} cores, {model[1] if model else os.uname().machine}"
