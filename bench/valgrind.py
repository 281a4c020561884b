"""Reads the files of callgrind and DHAT."""

from __future__ import annotations

import json
import re
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

ALLOCATOR = re.compile(r"mi_w?(malloc|zalloc|realloc)(_small|_aligned)?")


@dataclass
class Profile:
    """What one thread has done, by function."""

    instructions: Counter[str] = field(default_factory=Counter)
    allocations: Counter[str] = field(default_factory=Counter)


def read_profile(path: Path) -> Profile:
    """Reads a dump of callgrind, which was written without compression."""
    profile, function, called, is_call = Profile(), "", "", False
    for line in path.read_text(errors="replace").splitlines():
        key, _, value = line.partition("=")
        if key == "fn":
            function = value
        elif key == "cfn":
            called = value
        elif key == "calls":
            is_call = True
            if ALLOCATOR.fullmatch(called) and not function.startswith("mi_"):
                profile.allocations[function] += int(value.split()[0])
        elif line[:1].isdigit():
            # The line after a call has the callee's cost. Skip it, because the callee's own lines count that cost.
            if not is_call:
                profile.instructions[function] += sum(map(int, line.split()[1:2]))
            is_call = False
    return profile


def read_copies(path: Path) -> list[tuple[int, list[str]]]:
    """Reads the result of DHAT: the copied bytes of each stack, with its functions from the innermost on."""
    result = json.loads(path.read_text(errors="replace"))
    functions = [re.sub(r"^0x[0-9A-F]+: | \([^()]*\)$", "", frame) for frame in result["ftbl"]]
    return [(point["tb"], [functions[frame] for frame in point["fs"]]) for point in result["pps"]]
