"""Measures many live sessions on three nodes of this machine: memory, restart, loss of a disk, simultaneous expiry.

    .venv/bin/python bench/many.py USHER [--before USHER ...] [--sessions N] [--seconds N] [--ends N] [--out FILE]

Each session sends a heartbeat every 300 s. In the meantime, one follower is killed and restarted, and the other is
replaced after the loss of its disk, so that it receives a snapshot. Then, on three new nodes, `--ends` sessions expire
within about a second, besides a small load of acquires and releases. USHER makes the load for all builds.

It takes the p99 of every 2 s and the median of three restarts, and shows the longest sync and hold of the slowest
intervals. On the virtual machine of the published figures, a sync takes 35 to 150 ms every two minutes, even while no
node runs.
"""

from __future__ import annotations

import datetime
import json
import shutil
import statistics
import subprocess
import sys
import threading
import time
from functools import partial
from pathlib import Path
from typing import Any

from harness import arguments_of, tell, write_results
from stalls import Stalls
from usher_kit import Cluster, Member, cluster_on_disk, command, environment, expect, until
from usher_kit.figures import origin_of, record, samples

INTERVAL = 300
# The longest duration, in seconds, for which the load's history still has slots of 2 s.
BEATING = 296
WITHIN = 120.0
# The ttl of the sessions that expire together: longer than acquiring them takes, with time for a measurement before.
TTL = 60
# All of these sessions must expire within this many seconds.
ENDING = 60
RATE = 500
# How many of the slowest intervals are explained.
EXPLAINED = 5
# Restart times of the same node vary by up to 50 %, so the result is the median of this many restarts.
RESTARTS = 3
# The new leader builds a snapshot after about this many seconds: longer than a restart, and far shorter than the
# measurement. The number of log entries in that time depends on how many heartbeats a build puts into one.
SNAPSHOT_AFTER = 60


def restart(node: Member) -> float:
    """Kills and starts a node. Returns how long it took until the node was ready."""
    node.kill()
    time.sleep(1)
    begun = time.monotonic()
    node.start()
    return time.monotonic() - begun


def replace(cluster: Cluster, node: Member) -> tuple[float, float]:
    """Replaces a node that lost its disk. Returns the time until it was ready, and until the cluster had recovered."""
    node.kill()
    time.sleep(1)
    shutil.rmtree(node.data)
    old, begun = node.id, time.monotonic()
    cluster.join(node, cluster.nodes[0], "--replace", old)
    node.start()
    ready = time.monotonic() - begun

    def has_recovered() -> bool:
        view = cluster.must("GET", "/cluster")
        return view["tolerance"] == 1 and view["voters"] == 3 and all(member["id"] != old for member in view["nodes"])

    until(has_recovered, "the cluster recovers", WITHIN, every=0.02)
    return ready, time.monotonic() - begun


def entries_per_second(cluster: Cluster, node: Member, seconds: int) -> float:
    """Waits, and returns how fast the node has applied log entries in the meantime."""
    before: int = cluster.seen_by(node)["applied"]
    time.sleep(seconds)
    after: int = cluster.seen_by(node)["applied"]
    return (after - before) / seconds


def lead_into_snapshot(cluster: Cluster, node: Member, entries: int) -> None:
    """Makes a follower the leader, that many entries before its next snapshot. Otherwise the run would measure none."""
    view = cluster.seen_by(node)
    node.kill()
    node.start(f"raft.snapshot_entries={view['applied'] - view['snapshot'] + entries}")
    cluster.let_lead(node)


def slots(load: dict[str, Any]) -> list[tuple[float, float]]:
    """Returns the start time and the p99 latency of each time slot in which the load got an answer."""
    begun, history = datetime.datetime.fromisoformat(load["begun"]).timestamp(), load["history"]
    return [
        (begun + at * history["slot_ms"] / 1000, p99) for at, p99 in enumerate(history["p99_ms"]) if p99 is not None
    ]


def slowest(intervals: list[tuple[float, float]], load: dict[str, Any], stalls: Stalls) -> list[dict[str, Any]]:
    """Returns the slowest intervals, each with its longest ledger lock times and its longest disk sync."""
    length = load["history"]["slot_ms"] / 1000
    chosen = sorted(intervals, key=lambda interval: -interval[1])[:EXPLAINED]
    return [{"at": at, "p99_ms": p99, "above_ms": stalls.longest_ms(at, at + length)} for at, p99 in chosen]


def last_snapshot(node: Member) -> float:
    """When the node has last built a snapshot; 0 if it never has."""
    lines = node.metrics().splitlines()
    return sum(float(line.split()[-1]) for line in lines if line.startswith("usher_snapshot_last_timestamp"))


def live(usher: Path, nodes: Cluster, sessions: int, seconds: int) -> dict[str, Any]:
    """Measures live sessions with heartbeats, while one follower is killed and another loses its disk."""
    key, ops = nodes.facts["bulk_license_key"], ",".join(node["ops"] for node in nodes.facts["nodes"])
    words = [
        usher,
        *("bench", "live", "--license-key", key, "--sessions", sessions, "--clients", 256, "--spread"),
        *("--interval", f"{INTERVAL}s", "--duration", f"{seconds}s", "--ops-url", ops, "-o", "json"),
    ]
    tell(f"acquiring {sessions} sessions")
    bench = subprocess.Popen(
        list(map(str, words)),
        env=environment() | nodes.variables,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )
    try:
        assert bench.stderr and bench.stdout
        if not any("are live" in line for line in bench.stderr):
            sys.exit(f"the sessions were not acquired: usher bench live exited with {bench.wait()}")
        first, killed, lost = nodes.nodes
        expect(nodes.leader() is first, "the first node is still the leader; if not, run the measurement again")
        tell("killing and restarting one follower")
        restarts = []
        for _ in range(RESTARTS):
            time.sleep(8)
            restarts.append(restart(killed))
        entry_rate = entries_per_second(nodes, first, 8)
        tell("replacing the other follower after the loss of its disk")
        lost_at = time.time()
        ready, whole = replace(nodes, lost)
        whole_at = time.time()
        lead_into_snapshot(nodes, killed, round(entry_rate * SNAPSHOT_AFTER))
        tell("sending heartbeats to the end of the interval")
        calm_from, stalls = time.time(), Stalls(nodes.nodes)
        with stalls.watching():
            told = json.loads(bench.stdout.read())
    finally:
        if bench.poll() is None:
            bench.kill()
        bench.wait()
    before = told["acquiring"]["processes"]
    intervals = [(at, p99) for at, p99 in slots(told["beating"]) if at >= calm_from]
    calm = [p99 for _, p99 in intervals]
    expect(bool(calm), "the heartbeats outlast the recovery; if not, raise --seconds")
    includes_snapshot = last_snapshot(killed) >= calm_from
    if not includes_snapshot:
        print("warning: the leader reports no snapshot in the measured intervals", file=sys.stderr)
    return {
        "sessions": told["sessions"],
        "calls_per_second_while_acquiring": told["acquiring"]["rate"],
        "resident_bytes": [process["resident_bytes"] for process in before if process["process"] != "usher bench"],
        "restart_seconds": statistics.median(restarts),
        "each_restart_seconds": restarts,
        "empty_node_ready_seconds": ready,
        "empty_node_whole_seconds": whole,
        "heartbeat_p99_ms": {
            "slot": told["beating"]["history"]["slot_ms"],
            "median": statistics.median(calm),
            "longest": max(calm),
            "each": calm,
            "each_during_recovery": [p99 for at, p99 in slots(told["beating"]) if lost_at <= at < whole_at],
            "slowest": slowest(intervals, told["beating"], stalls),
            "includes_snapshot": includes_snapshot,
        },
        "heartbeats_kept": told["heartbeats_kept"],
        "heartbeats_late": told["heartbeats_late"],
        "heartbeats_unanswered": told["heartbeats_unanswered"],
        "sessions_lost": told["sessions_lost"],
    }


def gone_at(nodes: Cluster, begin: float, count: int, gone: list[float]) -> None:
    """Records when a follower has at most 1 % of the sessions left, besides those of the load."""
    time.sleep(max(0.0, begin - time.time()))
    while time.time() < begin + ENDING:
        if nodes.nodes[1].live_sessions() < count // 100 + 256:
            break
        time.sleep(0.5)
    gone.append(time.time() - begin)


def ends(usher: Path, nodes: Cluster, count: int) -> dict[str, Any]:
    """Lets `count` sessions expire within about a second, and measures the effect on a concurrent load."""
    nodes.command(
        "plan", "create", "coditect", "short", "--seats", count, "--ttl", f"{TTL}s", "--heartbeat", f"{TTL // 3}s"
    )
    customer = nodes.command("customer", "create", "Ends")["id"]

    def license_key(plan: str, seats: int) -> str:
        made = nodes.command("license", "create", "--plan", plan, "--customer", customer, "--seats", seats)
        return str(made["license_key"])

    def bench(*words: object) -> Any:
        return command(usher, "bench", *words, variables=nodes.variables, within=None)

    key, own = license_key("short", count), license_key("pro", 1_000)
    tell(f"sending the last heartbeats of {count} sessions within about a second")
    beats = bench(
        *("batch", "--license-key", key, "--sessions", count, "--per-call", 10_000),
        *("--clients", 4, "--duration", "3s"),
    )
    expect(nodes.nodes[1].live_sessions() >= count, "no session expires early; if one does, lower --ends")
    beaten, term = time.time(), nodes.must("GET", "/cluster")["term"]
    tell(f"waiting {TTL} s until they expire, with {RATE} acquires and releases per second")
    seconds = TTL + ENDING + 20
    gone: list[float] = []
    watch = threading.Thread(target=gone_at, args=(nodes, beaten + TTL, count, gone))
    watch.start()
    stalls = Stalls(nodes.nodes)
    with stalls.watching():
        load = bench(
            *("--license-key", own, "--rate", RATE, "--clients", 256, "--mix", "acquire", "--spread"),
            *("--warmup", "5s", "--duration", f"{seconds}s"),
        )["runs"][0]
    watch.join()
    calm: list[float] = []
    ending: list[float] = []
    for at, p99 in slots(load):
        (ending if 0 <= at - beaten - TTL <= gone[0] else calm).append(p99)
    samples(calm, "acquire while no session ends")
    samples(ending, "acquire while the sessions end")
    return {
        "sessions": count,
        "beats_per_second": beats["heartbeats_rate"],
        "elections": nodes.must("GET", "/cluster")["term"] - term,
        "errors": load["errors"],
        "gone_in_seconds": gone[0],
        "acquire_p99_ms": {
            "slot": load["history"]["slot_ms"],
            "calm": {"median": statistics.median(calm), "longest": max(calm)},
            "ending": {"median": statistics.median(ending), "longest": max(ending), "each": ending},
            "slowest": slowest(slots(load), load, stalls),
        },
    }


def main() -> None:
    parser = arguments_of(__doc__, has_out=True)
    parser.add_argument("--before", type=Path, nargs="+", default=[], help="other builds, measured afterwards")
    parser.add_argument("--sessions", type=int, default=1_000_000)
    parser.add_argument(
        "--seconds", type=int, default=BEATING, help="how long to send heartbeats, including 120 s for a replaced node"
    )
    parser.add_argument("--ends", type=int, default=100_000)
    arguments = parser.parse_args()
    usher = arguments.usher
    origin = origin_of(usher)
    parts = {
        "live": arguments.sessions and partial(live, sessions=arguments.sessions, seconds=arguments.seconds),
        "ends": arguments.ends and partial(ends, count=arguments.ends),
    }
    figures: dict[str, Any] = {}
    for build in [usher, *arguments.before]:
        own = figures if build is usher else figures.setdefault("before", {}).setdefault(str(build), {})
        for name, measure in parts.items():
            if measure:
                with cluster_on_disk(build) as nodes:
                    own[name] = measure(usher, nodes)
                print(json.dumps({"build": str(build), name: own[name]}), flush=True)
                write_results(arguments.out, figures)
        if build is usher and all(parts.values()):
            errors = own["live"]["heartbeats_unanswered"] + sum(own["ends"]["errors"].values())
            if origin:
                expect(own["live"]["heartbeat_p99_ms"]["includes_snapshot"], "a published run includes a snapshot")
            record("bench-many", origin, own, errors)


if __name__ == "__main__":
    main()
