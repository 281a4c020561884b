"""Three nodes of a release before 0.5.0 reach this build by `upgrade.from_older`.

`make upgrade` runs the first test with each such release. The second has stored data of 0.4.0, and needs no old binary.
"""

from __future__ import annotations

import json
import shutil
import tarfile
import time
from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path

from usher_kit import Addresses, Client, Cluster, Node, try_command, until

from .files import files

FROM_OLDER = "--set=upgrade.from_older=true"
# The folders of three killed nodes, with the addresses, the admin token and the licenses in `facts.json`.
SAMPLE = Path(__file__).with_name("cluster-6fedc51.tgz")


def format_of(node: Node) -> str:
    return (node.data / "FORMAT").read_text(encoding="utf-8").splitlines()[1]


def check_refusal(node: Node, usher: Path) -> None:
    before = files(node.data)
    refused = try_command(usher, "server", variables=node.environment)
    assert refused.returncode == 1, refused.stderr
    assert "install usher 0.5.0" in refused.stderr and "upgrade.from_older = true" in refused.stderr
    assert files(node.data) == before


def wait_for_warning(node: Node, text: str) -> None:
    until(lambda: node.check_runs() and text in node.logged(since_start=True), text)


def start_majority(nodes: Sequence[Node], usher: Path) -> None:
    """Starts two of three nodes, which elect a leader but must not raise the version."""
    formats = [format_of(node) for node in nodes]
    for node in nodes[:2]:
        node.usher = usher
        node.spawn(FROM_OLDER)
        wait_for_warning(node, "waiting for node")
    for node in nodes[:2]:
        wait_for_warning(node, f"({nodes[2].name}) to run")
        assert node.ops("/livez").status == 200 and node.ops("/readyz").status == 503
    # That nothing happens cannot be waited for. An election takes less than half a second.
    time.sleep(1.5)
    assert [format_of(node) for node in nodes] == formats


def start_last(nodes: Sequence[Node], usher: Path) -> None:
    nodes[2].usher = usher
    nodes[2].spawn(FROM_OLDER)
    for node in nodes:
        node.wait_until_ready()
    assert [format_of(node) for node in nodes] == ["format 5"] * 3


def test_a_stopped_cluster_of_a_release_keeps_its_sessions_and_can_return(
    binary: Path, released: Path, tmp_path: Path
) -> None:
    with Cluster(released, tmp_path / "cluster") as cluster:
        cluster.must("POST", "/products", {"code": "kept", "name": "Kept", "key_prefix": "KEPT"})
        cluster.must("POST", "/plans", {"product": "kept", "code": "one", "name": "One", "seats": 1})
        customer = cluster.must("POST", "/customers", {"name": "Kept"})["id"]
        key = cluster.must("POST", "/licenses", {"plan": "kept:one", "customer": customer})["license_key"]
        application, nodes = cluster.anonymous(), cluster.nodes
        # The last node misses the acquire, so the logs end differently.
        nodes[2].kill()
        seat = application.must("POST", "/licenses/acquire", {"license_key": key, "hardware_id": "machine-1"})
        heartbeat = {"session_id": seat["session_id"]}
        for node in nodes:
            node.kill()
            check_refusal(node, binary)

        start_majority(nodes, binary)
        start_last(nodes, binary)
        application.must("PUT", "/licenses/heartbeat", heartbeat)
        refused = application.retry("POST", "/licenses/acquire", {"license_key": key, "hardware_id": "machine-2"})
        assert refused.body["code"] == "SEAT_LIMIT_REACHED"
        cluster.wait_until_agreed()

        # The way back, as the manual describes it.
        for node in nodes:
            node.stop()
        for node in nodes:
            for pattern in ("raft-log.*", "state.redb", "snap-*"):
                for file in node.data.glob(pattern):
                    file.unlink()
            for file in (node.data / "before-upgrade").iterdir():
                shutil.move(file, node.data / file.name)
            node.usher = released
        cluster.start_together()
        application.must("PUT", "/licenses/heartbeat", heartbeat)


def test_stored_nodes_are_migrated_only_when_all_run_even_if_they_are_killed_meanwhile(
    binary: Path, tmp_path: Path
) -> None:
    with tarfile.open(SAMPLE) as archive:
        archive.extractall(tmp_path, filter="tar")
    facts = json.loads((tmp_path / "facts.json").read_text(encoding="utf-8"))
    with ExitStack() as running:
        nodes = [
            running.enter_context(Node(binary, tmp_path / name, Addresses(*addresses), tls=False))
            for name, addresses in facts["nodes"].items()
        ]
        for node in nodes:
            check_refusal(node, binary)
        assert "one of two ways" in try_command(binary, "doctor", variables=nodes[0].environment).stdout
        # A recovery that is refused, here for its number, is no consent.
        recovery = ["--set=recover.epoch=9", "--set=recover.node=one", "--set=node.name=one"]
        refused = try_command(binary, "server", *recovery, variables=nodes[0].environment)
        assert refused.returncode == 1 and "one of two ways" in refused.stderr, refused.stderr
        start_majority(nodes, binary)
        for node in nodes:
            node.kill()
        start_majority(nodes, binary)
        start_last(nodes, binary)

        api = Client([node.url for node in nodes], facts["admin_token"])
        assert [item["id"] for item in api.must("GET", "/licenses")["items"]] == facts["licenses"]
        assert all((node.data / "before-upgrade/state.redb").exists() for node in nodes)
        assert api.must("POST", "/cluster/upgrade/finish", {})["cluster_version"] == 6
        until(lambda: not any((node.data / "before-upgrade").exists() for node in nodes), "the copies are deleted")
