"""A single node migrates older data automatically, and can repeat that after a kill or with a full disk."""

from __future__ import annotations

import json
import tarfile
from pathlib import Path

import pytest
from compat.store import NO_STRIPE, changed
from usher_kit import REPOSITORY, Json, Node, try_command, until

from .files import files

SAMPLES = REPOSITORY / "tests/compat"
# What the node logs before each step.
STEPS = ["copying the data", "copied the data", "recorded the format", "migrated the data"]


def unpack(sample: str, folder: Path) -> Json:
    with tarfile.open(SAMPLES / sample) as archive:
        archive.extractall(folder, filter="tar")
    (folder / "data").chmod(0o700)
    return dict(json.loads((folder / "expected.json").read_text(encoding="utf-8")))


def check_whole(node: Node, expected: Json) -> None:
    node.start(NO_STRIPE)
    api = node.client(expected["token"])
    assert api.must("GET", "/cluster")["cluster_version"] == 5
    assert list(changed(api, expected)) == []


@pytest.mark.parametrize("step", STEPS)
def test_a_migration_that_is_killed_is_repeated_and_leaves_a_whole_copy(
    binary: Path, tmp_path: Path, step: str
) -> None:
    expected = unpack("vendor-6fedc51.tgz", tmp_path)
    with Node(binary, tmp_path, tls=False) as node:
        node.spawn(f"--set={NO_STRIPE}")
        until(lambda: node.check_runs() and step in node.logged(), step, every=0.001)
        node.kill()
        check_whole(node, expected)
        node.stop()

        copy = node.data / "before-upgrade"
        assert "format 4" in (copy / "FORMAT").read_text(encoding="utf-8")
        for name in files(node.data):
            if name.startswith(("raft-log.", "state.", "snap-")):
                (node.data / name).unlink()
        for file in copy.iterdir():
            file.rename(node.data / file.name)
        check_whole(node, expected)


def test_a_migration_without_space_for_the_copy_changes_nothing(binary: Path, tmp_path: Path) -> None:
    expected = unpack("vendor-6fedc51.tgz", tmp_path)
    with Node(binary, tmp_path, tls=False) as node:
        before, small = files(node.data, but="LOCK"), tmp_path / "small"
        small.mkdir()
        # The mount exists only for this command, which hands the directory back afterwards.
        script = """mount -t tmpfs -o size=32m small "$1" && cp -a "$2" "$1" || exit 9
            "$0" server --data "$1/data"; status=$?; rm -r "$2"; cp -a "$1/data" "$2"; exit $status"""
        command = ["unshare", "--map-root-user", "--mount", "sh", "-c", script, binary, small, node.data]
        refused = try_command(*command, variables=node.environment)
        assert refused.returncode == 1 and "MiB free; free some space" in refused.stderr, refused.stderr
        assert files(node.data, but="LOCK") == before
        check_whole(node, expected)
