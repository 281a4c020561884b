from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from .world import World


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "old_release: needs a release before the last, so only `make upgrade` runs it")


@pytest.fixture(scope="session")
def release_0_4(released: Path) -> Path:
    """The binary of 0.4.0, whose sites are too old to get a grant."""
    path = released.parent.with_name("6fedc51") / "usher"
    if not path.is_file():
        pytest.skip("release 0.4.0 is not built; `make upgrade` builds it")
    return path


@pytest.fixture
def world(binary: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[World]:
    monkeypatch.chdir(tmp_path)
    world = World(binary, tmp_path)
    world.offline.usher("key root create --out .")
    yield world
    world.close()
