from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from random import Random

import pytest

from .rust import Rust


@pytest.fixture
def rust(binary: Path) -> Iterator[Rust]:
    with closing(Rust(binary.parent / "examples/verdicts")) as started:
        yield started


@pytest.fixture
def chance() -> Random:
    return Random(int(os.environ.get("SEED") or 1))
