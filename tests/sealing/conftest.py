"""Tests of sealing with real processes: `make sealing`. USHER is the binary, and RELEASED that of release 53e2513."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from sealed_nodes import Node


@pytest.fixture
def nodes(tmp_path: Path) -> Iterator[list[Node]]:
    assert not subprocess.check_output(["ip", "route"]), "these tests need a network namespace without a route"
    usher = Path(os.environ["USHER"]).resolve()
    # The path is too long for the address of a Unix socket.
    made = [Node(tmp_path / f"{'long' * 25}-{number}", usher, f"127.0.0.{number}") for number in (11, 12, 13)]
    yield made
    for node in made:
        node.kill()
        print(f"--- {node.address}", *node.logged().splitlines()[-15:], sep="\n")


@pytest.fixture
def node(nodes: list[Node]) -> Node:
    return nodes[0]
