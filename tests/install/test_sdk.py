"""The SDK from its sources. The other tests use the wheel."""

from __future__ import annotations

from pathlib import Path

from application import Application
from manual import REPOSITORY, block


def test_the_last_commit_acquires_a_seat(usher: Path, tmp_path: Path) -> None:
    Application(tmp_path, block("pip install 'git+", REPOSITORY)).check_with_development_server(usher)


def test_the_sdist_acquires_a_seat(usher: Path, dist: Path, tmp_path: Path) -> None:
    Application(tmp_path, "pip install ./usher_client-*.tar.gz", dist).check_with_development_server(usher)
