"""Upgrades a cluster from a release to this build, node by node, under load: `make upgrade`.

    run.py RELEASED USHER [--quick]

RELEASED and USHER are two `usher` binaries. With the Python SDK, twenty applications hold a seat and three acquire and
release seats the whole time. After each step every kind of refusal is caused, and all nodes must run, vote and agree on the
audit. No application may lose its seat or see an error.

The nodes are upgraded with the leader first, and all return to the release. A node of each release joins from a snapshot of
the other, and the two releases compare their digests. The rest is upgraded with the leader last. When the joined nodes have
copied the history, all return to the release once more. After a last upgrade, it finishes automatically. The leader is killed
after each step. `--quick` only joins the nodes, upgrades and finishes, and kills no leader.
"""

from __future__ import annotations

import argparse
import itertools
import shutil
import sys
import tempfile
import time
from pathlib import Path

from applications import Applications
from cluster import OTHER_PORTS, READY_WITHIN, Cluster, Failed, Node, expect, try_command, until
from moves import Moved
from refusals import Refusals
from seats import Seats

SHORT_LOG = ("raft.snapshot_entries=100", "raft.log_entries_kept=10")
SHORT_WAIT = "upgrade.wait_seconds=1"


class Upgrade:
    """A cluster with its load, and the steps that it went through."""

    def __init__(self, cluster: Cluster, seats: Seats, usher: Path, kills: bool) -> None:
        self._usher = usher
        self._cluster, self._seats, self._kills = cluster, seats, kills
        self._rounds = itertools.count(1)
        self._received: dict[str, int] = {}
        self._began = time.monotonic()

    def run_on_all(self, usher: Path, label: str, leader_first: bool) -> None:
        """Replaces the binary of each node."""
        leader = self._cluster.leader()
        others = [node for node in self._cluster.nodes if node is not leader]
        for node in [leader, *others] if leader_first else [*others, leader]:
            if node.usher != usher:
                self._cluster.run(node, usher, *self.settings(node, usher))
                self.check(f"{node.name} runs {label}")
                self.kill_leader()

    def settings(self, node: Node, usher: Path) -> tuple[str, ...]:
        """Upgraded nodes want to finish at once, except for the first node."""
        if usher != self._usher:
            return ()
        return (SHORT_WAIT, "upgrade.finish=manual") if node is self._cluster.nodes[0] else (SHORT_WAIT,)

    def join_from_snapshot(self, node: Node, usher: Path, source: Node) -> None:
        """Replaces a node by an empty one, which gets a snapshot that `source` has written."""
        cluster = self._cluster
        cluster.run(source, source.usher, *source.settings, *SHORT_LOG)
        received = self._received.get(source.name, 0)
        while cluster.seen_by(source).get("snapshot", 0) <= received:
            cluster.must("POST", "/customers", {"name": "Fills the log"})
        cluster.let_lead(source)
        node.stop()
        shutil.rmtree(node.data)
        cluster.join(node, usher, source, "--replace", node.id)
        node.start(usher, *self.settings(node, usher))
        # With the default settings, the node has far too few entries to write a snapshot itself.
        self._received[node.name] = cluster.seen_by(node)["snapshot"]
        expect(self._received[node.name] > received and cluster.leader() is source, f"{source.name} sent its snapshot")
        self.check(f"{node.name} joined from a snapshot of the other release")
        self.kill_leader()

    def kill_leader(self) -> None:
        """Kills the leader, and starts it again with the same binary."""
        if self._kills:
            leader = self._cluster.leader()
            leader.kill()
            leader.start(leader.usher, *leader.settings)
            self.check(f"{leader.name} was killed while it led")

    def check(self, step: str) -> None:
        refused = Refusals(self._cluster, next(self._rounds)).provoke()
        self._seats.passing.pause()
        audit = self._cluster.check_whole()
        self._seats.passing.go_on()
        self._seats.check()
        self.report(f"{step}: {refused} refusals, {audit['size']} audit records on each node")

    def report(self, line: str) -> None:
        print(f"{time.monotonic() - self._began:5.0f} s  {line}", flush=True)

    def compare_digests(self, upgraded: Node) -> None:
        """Waits until the only upgraded node has compared everything so far with both others. Nodes do so every 10 s."""
        cluster = self._cluster
        applied = cluster.seen_by(cluster.leader())["applied"]
        others = [node for node in cluster.nodes if node.usher != self._usher]
        expect(len(others) == 2 and upgraded not in others, "two nodes run the release")
        until(lambda: min(map(upgraded.equal_up_to, others)) >= applied, "equal digests", READY_WITHIN)
        self.check(f"both releases have equal digests at entry {min(map(upgraded.equal_up_to, others))}")

    def audit_missing(self, node: Node) -> int | None:
        """The number of audit records that an upgraded node lacks."""
        members = self._cluster.seen_by(node).get("nodes", [])
        return next((member["audit_missing"] for member in members if member["id"] == node.id), None)

    def return_with_copied_history(self, released: Path, label: str) -> None:
        """Lets the release open directories whose history was filled in after a snapshot, and read all of it."""
        cluster = self._cluster
        until(lambda: all(self.audit_missing(node) == 0 for node in cluster.nodes), "the history", READY_WITHIN)
        for node in cluster.nodes:
            fetched = "fetched audit records" in node.logged()
            expect(fetched == (node.name in self._received), f"{node.name} copied history only if it joined")
        history = [record["leaf"] for record in cluster.audit_of(cluster.nodes[0])]
        self.run_on_all(released, label, leader_first=True)
        for node in cluster.nodes:
            leaves = [record["leaf"] for record in cluster.audit_of(node)]
            expect(leaves[: len(history)] == history, f"the release reads the whole history on {node.name}")
        self.report(f"the release reads the first {len(history)} audit records on each node")

    def finish(self, usher: Path, released: Path) -> None:
        """Finishes the upgrade. From then on the release must refuse to start, without a change to the data."""
        cluster, node = self._cluster, self._cluster.nodes[0]
        cluster.let_lead(cluster.nodes[1])
        held = cluster.must("GET", "/cluster/upgrade")
        expect(held["held_by"] == [node.name] and held["finishes_at"] is None, f"the upgrade is held back: {held}")
        target, restarted = held["target_version"], time.monotonic()
        cluster.run(node, usher, "upgrade.wait_seconds=2")
        until(lambda: cluster.must("GET", "/cluster/upgrade")["finished"], "the upgrade to finish", READY_WITHIN)
        expect(time.monotonic() - restarted >= 2, "the leader waits for the node that started last")
        until(lambda: cluster.seen_by(node).get("cluster_version") == target, f"{node.name} to follow", READY_WITHIN)
        node.stop()
        before = files(node.data)
        refused = try_command(released, "server", "--config", node.config)
        if refused.returncode == 0 or f"format {target}" not in refused.stderr + refused.stdout:
            raise Failed(f"the release does not name the newer format: {refused.returncode}\n{refused.stderr}")
        after = files(node.data)
        changed = sorted(name for name in before | after if before.get(name) != after.get(name))
        if changed:
            raise Failed(f"the release changed data of a newer format: {', '.join(changed)}")
        node.start(usher)
        self.check("the upgrade was finished automatically, and the release refuses the data")


def files(folder: Path) -> dict[str, bytes]:
    """The contents of all files but LOCK, which names the last process that opened the directory."""
    found = [path for path in folder.rglob("*") if path.is_file() and path.name != "LOCK"]
    return {str(path.relative_to(folder)): path.read_bytes() for path in found}


def upgrade(released: Path, usher: Path, quick: bool) -> None:
    old, new = (try_command(binary, "--version").stdout.strip() for binary in (released, usher))
    with (
        tempfile.TemporaryDirectory(prefix="usher-upgrade-") as folder,
        Cluster(released, Path(folder) / "cluster", OTHER_PORTS) as cluster,
        Applications(cluster) as applications,
        Seats(cluster, applications) as seats,
    ):
        steps = Upgrade(cluster, seats, usher, kills=not quick)
        if not quick:
            steps.check(f"three nodes run {old}")
            steps.run_on_all(usher, new, leader_first=True)
            steps.run_on_all(released, old, leader_first=False)
        first, second, third = cluster.nodes
        steps.join_from_snapshot(second, usher, source=first)
        steps.join_from_snapshot(third, released, source=second)
        if not quick:
            steps.compare_digests(second)
        cluster.let_lead(first)
        steps.run_on_all(usher, new, leader_first=False)
        moved = Moved(cluster)
        steps.report(
            "a corrected address and a move end the old link, login and password before the upgrade is finished"
        )
        if not quick:
            steps.return_with_copied_history(released, old)
            moved.check()
            steps.run_on_all(usher, new, leader_first=False)
        steps.finish(usher, released)
        moved.accept()
        print(f"no seat was lost; {sum(seats.passing.passed.values())} seats were acquired and released")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("released", type=Path)
    parser.add_argument("usher", type=Path)
    parser.add_argument("--quick", action="store_true", help="upgrade once, with the leader last")
    arguments = parser.parse_args()
    try:
        upgrade(arguments.released.resolve(), arguments.usher.resolve(), arguments.quick)
    except Failed as failed:
        print(f"upgrade: {failed}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
