"""The lines of a diagnosis."""

from __future__ import annotations

from dataclasses import dataclass

OK, WARN, FAIL = "ok", "warn", "fail"


@dataclass(frozen=True)
class Finding:
    """One line of the diagnosis. `verdict` is "ok", "warn" or "fail"."""

    check: str
    verdict: str
    detail: str
    remedy: str = ""
