"""A release is built from its own sources once, and only its binary is kept. A stand-in takes the place of cargo."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

SCRIPT = "tests/upgrade/build-release.sh"
# Like cargo, it builds only if the source is newer than its last build.
CARGO = """#!/bin/bash -e
echo "$(< source)" >> "$BUILDS"
[ "$(< source)" != broken ]
mkdir -p "$CARGO_TARGET_DIR/debug"
[ "$CARGO_TARGET_DIR/built" -nt source ] || cp source "$CARGO_TARGET_DIR/built"
install "$CARGO_TARGET_DIR/built" "$CARGO_TARGET_DIR/debug/usher"
"""


@pytest.fixture(autouse=True)
def clone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("cargo").write_text(CARGO)
    Path("cargo").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    monkeypatch.setenv("BUILDS", str(tmp_path / "builds"))
    monkeypatch.setenv("GIT_COMMITTER_DATE", "2020-01-01T00:00:00Z")
    monkeypatch.delenv("CARGO_TARGET_DIR", raising=False)
    Path(SCRIPT).parent.mkdir(parents=True)
    shutil.copy(Path(__file__).parents[2] / SCRIPT, SCRIPT)
    subprocess.run("git init -q && touch Cargo.toml rust-toolchain.toml", shell=True, check=True)
    for name in ("first", "second", "broken"):
        Path("source").write_text(name)
        commit = "git -c user.name=a -c user.email=a -c commit.gpgsign=false commit -qm a"
        subprocess.run(f"git add . && {commit} && git branch {name}", shell=True, check=True)


def build(*commits: str) -> list[str]:
    """The contents of the binaries."""
    ran = subprocess.run([SCRIPT, *commits], check=True, capture_output=True, text=True)
    return [Path(path).read_text() for path in ran.stdout.splitlines()]


def test_releases_that_share_a_build_get_their_own_binaries_and_leave_nothing_else() -> None:
    assert build("first", "second") == ["first", "second"]
    assert {path.name for path in Path("target").rglob("*") if path.is_file()} == {"usher", "recipe", "lock"}


def test_a_binary_is_kept_across_compilers_until_the_script_changes() -> None:
    build("first")
    Path("rust-toolchain.toml").write_text("newer")
    build("first")
    assert Path("builds").read_text().split() == ["first"]
    with Path(SCRIPT).open("a") as script:
        script.write("# Another recipe.\n")
    build("first")
    assert Path("builds").read_text().split() == ["first", "first"]


@pytest.mark.parametrize(("commit", "status"), [("broken", 1), ("missing", 3)])
def test_a_release_that_cannot_be_built_has_no_binary(commit: str, status: int) -> None:
    with pytest.raises(subprocess.CalledProcessError) as failed:
        build("first", commit)
    assert failed.value.returncode == status
    assert not Path("target/released", commit, "usher").exists()
