"""Fixtures and the final report of `make install-test`."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import manual
import pytest
from application import Application
from hosts import debian_image
from shell import sh
from usher_kit import podman


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--packages", type=Path, default=manual.ROOT / "dist", help="the output of `make packages`")
    parser.addoption("--downloads", type=Path, default=manual.ROOT / "target/install-test", help="keeps Debian's files")


@pytest.fixture(scope="session")
def dist(pytestconfig: pytest.Config) -> Path:
    return pytestconfig.option.packages.resolve()


@pytest.fixture(scope="session")
def engine() -> Iterator[None]:
    with podman.configured():
        yield


@pytest.fixture(scope="session")
def debian(engine: None, pytestconfig: pytest.Config) -> str:
    return debian_image(pytestconfig.option.downloads.resolve())


@pytest.fixture(scope="session")
def application(dist: Path, tmp_path_factory: pytest.TempPathFactory) -> Application:
    return Application(tmp_path_factory.mktemp("application"), manual.block("pip install ./"), dist)


@pytest.fixture(scope="session")
def usher(dist: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The binary of the tarball."""
    folder = tmp_path_factory.mktemp("tarball")
    sh(f"tar -xf usher-[0-9]*-linux-*.tar.gz --strip-components 1 -C '{folder}'", dist)
    return folder / "bin/usher"


@pytest.fixture
def figures(request: pytest.FixtureRequest) -> Iterator[dict[str, str]]:
    """Measurements for the final report."""
    measured: dict[str, str] = {}
    yield measured
    request.node.user_properties.extend(measured.items())


@pytest.fixture(scope="session", autouse=True)
def every_block_is_run(request: pytest.FixtureRequest) -> Iterator[None]:
    yield
    is_complete = not request.config.option.keyword and all(Path(one).is_dir() for one in request.config.args)
    if is_complete and not request.session.testsfailed:
        assert not manual.unused, f"no test runs {', '.join(map(str, manual.unused))}"


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    for report in terminalreporter.getreports(""):
        for name, value in report.user_properties:
            terminalreporter.line(f"{name:48} {value}")
