"""`cargo install --git` of the last commit. It compiles everything, so only `make cargo-install-test` runs it."""

from __future__ import annotations

import os
from pathlib import Path

from application import Application
from manual import REPOSITORY, block
from shell import sh


def path_without_node(folder: Path) -> Path:
    """A directory with links to all programs except those of Node.js."""
    folder.mkdir()
    programs = {one.name: one for directory in reversed(os.get_exec_path()) for one in Path(directory).glob("*")}
    for name in programs.keys() - {"node", "nodejs", "npm"}:
        (folder / name).symlink_to(programs[name].absolute())
    return folder


def test_a_server_installed_without_node_grants_a_seat(tmp_path: Path) -> None:
    application = Application(tmp_path, block("pip install 'git+", REPOSITORY))
    script = f"""
        unset RUSTFLAGS CARGO_TARGET_DIR USHER_UI USHER_UI_DIST
        export CARGO_INSTALL_ROOT='{tmp_path}' PATH='{path_without_node(tmp_path / "path")}'
        {block("cargo install", REPOSITORY)}
    """
    sh(script, tmp_path, timeout=2 * 3600)
    assert os.listdir(tmp_path / "bin") == ["usher"]
    application.check_with_development_server(tmp_path / "bin/usher")
