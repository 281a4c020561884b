"""A cluster is upgraded from the release RELEASED to this build, node by node, under load.

With the Python SDK, twenty applications hold a seat and three acquire and release seats the whole time. Computers are
activated too, and jobs wait for cores. After each step every kind of refusal is caused, and all nodes must run, vote and
agree on the audit. No application may lose its seat or see an error.
"""

from __future__ import annotations

import itertools
import json
import re
import shutil
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from usher_kit import Cluster, Failed, Member, expect, try_command, until
from usher_kit.applications import Applications

from .files import files
from .refusals import Refusals
from .seats import Seats

# Also logs the result of each comparison of two ledgers.
LOG_FILTER = "info,raft::compare_ledgers=debug"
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

    def run_on_all(self, usher: Path, leader_first: bool) -> None:
        """Replaces the binary of each node."""
        leader = self._cluster.leader()
        others = [node for node in self._cluster.nodes if node is not leader]
        for node in [leader, *others] if leader_first else [*others, leader]:
            if node.usher != usher:
                node.restart(*self.settings(node, usher), usher=usher)
                self.check(f"{node.name} runs {'this build' if usher == self._usher else 'the release'}")
                self.kill_leader()

    def settings(self, node: Member, usher: Path) -> tuple[str, ...]:
        """Upgraded nodes try to finish the upgrade at once, except for the first node, which is set to manual."""
        if usher != self._usher:
            return ()
        return (SHORT_WAIT, "upgrade.finish=manual") if node is self._cluster.nodes[0] else (SHORT_WAIT,)

    def join_from_snapshot(self, node: Member, usher: Path, source: Member) -> None:
        """Replaces a node by an empty one, which gets a snapshot that `source` has written."""
        cluster = self._cluster
        source.restart(*source.settings, *SHORT_LOG)
        received = self._received.get(source.name, 0)
        while cluster.seen_by(source).get("snapshot", 0) <= received:
            cluster.must("POST", "/customers", {"name": "Fills the log"})
        cluster.let_lead(source)
        node.stop()
        shutil.rmtree(node.data)
        node.usher = usher
        cluster.join(node, source, "--replace", node.id)
        node.start(*self.settings(node, usher))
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
            leader.start(*leader.settings)
            self.check(f"{leader.name} was killed while it led")

    def check(self, step: str) -> None:
        refused = Refusals(self._cluster, next(self._rounds)).provoke()
        self._seats.pause()
        audit = self._cluster.wait_until_agreed()
        self._seats.go_on()
        self._seats.check()
        self.report(f"{step}: {refused} refusals, {audit['size']} audit records on each node")

    def report(self, line: str) -> None:
        print(f"{time.monotonic() - self._began:5.0f} s  {line}", flush=True)

    def compare_digests(self, upgraded: Member) -> None:
        """Waits until the only upgraded node has compared its ledger digest with both other nodes, which it does every
        10 s.
        """
        cluster = self._cluster
        applied = cluster.seen_by(cluster.leader())["applied"]
        others = [node for node in cluster.nodes if node.usher != self._usher]
        expect(len(others) == 2 and upgraded not in others, "two nodes run the release")
        until(lambda: min(equal_up_to(upgraded, other) for other in others) >= applied, "equal digests")
        self.check(f"both releases have equal digests at entry {applied}")

    def audit_missing(self, node: Member) -> int | None:
        """The number of audit records that an upgraded node lacks."""
        members = self._cluster.seen_by(node).get("nodes", [])
        return next((member["audit_missing"] for member in members if member["id"] == node.id), None)

    def return_with_copied_history(self, released: Path) -> None:
        """Rolls back to the release, which must read all audit history that nodes copied after a snapshot."""
        cluster = self._cluster
        until(lambda: all(self.audit_missing(node) == 0 for node in cluster.nodes), "the history")
        for node in cluster.nodes:
            fetched = "fetched audit records" in node.logged()
            expect(fetched == (node.name in self._received), f"{node.name} copied history only if it joined")
        history = [record["leaf"] for record in cluster.audit_of(cluster.nodes[0])]
        self.run_on_all(released, leader_first=True)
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
        target, key_file = held["target_version"], node.data.parent / "recovery.key"
        key = json.loads(try_command(usher, "backup", "key", "--out", key_file, "-o", "json").stdout)["recovery_key"]
        backups = f"backup.recovery_key={key}", f"backup.destination={node.data.parent / 'backups'}"
        restarted = time.monotonic()
        node.restart("upgrade.wait_seconds=2", *backups, usher=usher)
        held = until(lambda: None if (seen := cluster.must("GET", "/cluster/upgrade"))["held_by"] else seen)
        expect(held["waits_for_backup"] and held["finishes_at"] is None, f"the upgrade waits for a backup: {held}")
        node.client(cluster.token).must("POST", "/cluster/backups", {})
        until(lambda: cluster.must("GET", "/cluster/upgrade")["finished"], "the upgrade finishes")
        expect(time.monotonic() - restarted >= 2, "the leader waits for the node that started last")
        until(lambda: cluster.seen_by(node).get("cluster_version") == target, f"{node.name} follows")
        node.stop()
        before = files(node.data, but="LOCK")
        refused = try_command(released, "server", "--config", node.config)
        if refused.returncode == 0 or f"format {target}" not in refused.stderr + refused.stdout:
            raise Failed(f"the release does not name the newer format: {refused.returncode}\n{refused.stderr}")
        after = files(node.data, but="LOCK")
        changed = sorted(name for name in before | after if before.get(name) != after.get(name))
        if changed:
            raise Failed(f"the release changed data of a newer format: {', '.join(changed)}")
        node.start()
        self.check("the upgrade was finished automatically, and the release refuses the data")


def equal_up_to(node: Member, other: Member) -> int:
    """Returns the last log index at which `node` found its digest equal to `other`'s. The old release does not log
    this.
    """
    return max(map(int, re.findall(rf"two ledgers are equal node={other.id} index=(\d+)", node.logged())), default=0)


@pytest.fixture
def cluster(released: Path, tmp_path: Path) -> Iterator[Cluster]:
    with Cluster(released, tmp_path / "cluster") as started:
        for node in started.nodes:
            node.set(log=LOG_FILTER)
        yield started
        print(*(node.log_tail() for node in started.nodes), sep="\n")


@pytest.fixture
def seats(cluster: Cluster) -> Iterator[Seats]:
    with Applications(cluster) as applications, Seats(cluster, applications) as started:
        yield started
        started.report()


def test_one_way_upgrade_loses_no_seat(binary: Path, released: Path, cluster: Cluster, seats: Seats) -> None:
    steps, (first, second, third) = Upgrade(cluster, seats, binary, kills=False), cluster.nodes
    steps.join_from_snapshot(second, binary, source=first)
    steps.join_from_snapshot(third, released, source=second)
    cluster.let_lead(first)
    steps.run_on_all(binary, leader_first=False)
    steps.finish(binary, released)


def test_back_and_forth_upgrade_with_killed_leaders_loses_no_seat(
    binary: Path, released: Path, cluster: Cluster, seats: Seats
) -> None:
    steps, (first, second, third) = Upgrade(cluster, seats, binary, kills=True), cluster.nodes
    steps.check("three nodes run the release")
    steps.run_on_all(binary, leader_first=True)
    steps.run_on_all(released, leader_first=False)
    steps.join_from_snapshot(second, binary, source=first)
    steps.join_from_snapshot(third, released, source=second)
    steps.compare_digests(second)
    cluster.let_lead(first)
    steps.run_on_all(binary, leader_first=False)
    steps.return_with_copied_history(released)
    steps.run_on_all(binary, leader_first=False)
    steps.finish(binary, released)
