"""The kit's part of every pytest run: fixtures, and a line for each test that was skipped."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from .commands import built_usher
from .network import require_isolation


@pytest.fixture(scope="session")
def binary() -> Path:
    """The binary to test. Tests that use it run only without a network."""
    require_isolation()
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
