"""`version.py` on a copy of the files that have the version."""

from __future__ import annotations

import shutil
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest

REPOSITORY = Path(__file__).parents[2]
CURRENT = tomllib.loads((REPOSITORY / "Cargo.toml").read_text())["workspace"]["package"]["version"]
NEW = "10.20.30"
COPIED = (
    *("Cargo.*", "chaos-tests/fuzz/Cargo.lock", "docs/openapi.json", "docs/operate/*.md", "scripts/version.py"),
    *("Dockerfile", "docs/start/*.md", "sdk/dotnet/sample/**/*.csproj"),
    *("packaging/helm/usher/Chart.yaml", "packaging/kustomize/*", "sdk/Cargo.*", "sdk/*/README.md", "sdk/java/pom.xml"),
    *("sdk/dotnet/*.props", "sdk/node/package*.json", "sdk/python/src/*/_version.py"),
)


@pytest.fixture
def copy(tmp_path: Path) -> Path:
    for file in (file for pattern in COPIED for file in REPOSITORY.glob(pattern)):
        (target := tmp_path / file.relative_to(REPOSITORY)).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, target)
    return tmp_path


def run(copy: Path, argument: str) -> str:
    """Runs `version.py` in the copy, and returns its error message or an empty string."""
    done = subprocess.run([sys.executable, copy / "scripts/version.py", argument], capture_output=True, text=True)
    assert (done.returncode != 0) == bool(done.stderr)
    return done.stderr


def contents(copy: Path) -> dict[str, str]:
    return {str(file.relative_to(copy)): file.read_text() for file in copy.rglob("*") if file.is_file()}


def test_a_version_is_set_everywhere_and_nothing_else_changes(copy: Path) -> None:
    before = contents(copy)
    assert run(copy, NEW) + run(copy, "--check") == ""
    after = contents(copy)
    assert {name: text.replace(NEW, CURRENT) for name, text in after.items()} == before
    for name in (
        "docs/operate/install.md",
        "docs/start/sell-your-app.md",
        "packaging/kustomize/usher.yaml",
        "sdk/dotnet/README.md",
        "sdk/dotnet/sample/studio/Studio.csproj",
        "sdk/java/README.md",
    ):
        assert CURRENT not in after[name]
    assert "together with those of 0.5.0" in after["docs/operate/upgrade.md"]
    for package in tomllib.loads(after["Cargo.lock"])["package"]:
        assert (package["version"] == NEW) == ("source" not in package)


def test_check_reports_the_file_whose_version_differs(copy: Path) -> None:
    (copy / "sdk/java/pom.xml").write_text(f"<project>\n  <version>{NEW}</version>")
    assert run(copy, "--check").startswith(f"sdk/java/pom.xml:2: {NEW}\n")


def test_nothing_is_written_if_a_pattern_does_not_match_or_the_version_is_invalid(copy: Path) -> None:
    assert "three numbers" in run(copy, "1.2")
    (copy / "sdk/java/pom.xml").write_text("")
    before = contents(copy)
    assert "sdk/java/pom.xml has no version" in run(copy, NEW)
    assert contents(copy) == before
