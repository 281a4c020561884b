from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from .world import World


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "old_release: needs a release before the last, so only `make upgrade` runs it")


def built_beside(released: Path, commit: str) -> Path:
    path = released.parent.with_name(commit) / "usher"
    if not path.is_file():
        pytest.skip(f"the release {commit} is not built; `make upgrade` builds it")
    return path


@pytest.fixture(scope="session")
def release_0_3(released: Path) -> Path:
    """The binary of 0.3.0, whose sites support only some of a license's terms."""
    return built_beside(released, "7f370ce")


@pytest.fixture(scope="session")
def release_0_4(released: Path) -> Path:
    """The binary of 0.4.0, the last release without meters."""
    return built_beside(released, "6fedc51")


@pytest.fixture(params=[pytest.param("release_0_3", marks=pytest.mark.old_release), "released"])
def each_release(request: pytest.FixtureRequest) -> Path:
    """Runs a test once with the binary of 0.3.0, and once with that of the latest release."""
    return Path(request.getfixturevalue(request.param))


@pytest.fixture
def world(binary: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[World]:
    monkeypatch.chdir(tmp_path)
    world = World(binary, tmp_path)
    world.offline.usher("key root create --out .")
    yield world
    world.close()
