"""The kit's part of every pytest run: fixtures, and a line for each test that was skipped."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from .commands import built_usher
from .network import require_isolation


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "loopback_only: it names no other host to a server, so it needs no namespace")
    config.addinivalue_line("markers", "root: only root can run it, so it belongs in `make test-more`")


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    if item.get_closest_marker("root") and os.geteuid() != 0:
        pytest.skip("it needs root")
    if "binary" in getattr(item, "fixturenames", ()) and not item.get_closest_marker("loopback_only"):
        require_isolation()


@pytest.fixture(scope="session")
def binary() -> Path:
    """The binary to test. Tests that use it run only without a network, unless they are marked `loopback_only`."""
    return built_usher()


@pytest.fixture(scope="session")
def released() -> Path:
    """The binary of an earlier release, which the variable RELEASED names."""
    path = Path(os.environ.get("RELEASED", ""))
    if not path.is_file():
        pytest.skip("the release is not built; `make released` builds it if this clone has its commit")
    return path.resolve()


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """Prints the lines that the runner of `make test` collects."""
    for report in terminalreporter.stats.get("skipped", []):
        _, _, reason = report.longrepr
        terminalreporter.write_line(f"SKIPPED: {report.nodeid}: {' '.join(reason.removeprefix('Skipped: ').split())}")
