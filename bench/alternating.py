"""Compares several builds in short alternating rounds: their acquires and restarts while their ledgers grow.

    .venv/bin/python bench/alternating.py USHER BUILD [BUILD ...] [--sessions N] [--load USHER]
        [--calls ROUNDS | --ends ROUNDS | --waits ROUNDS]

The speed of a shared machine changes within minutes, so `many.py` cannot show a difference of a few percent. Here, all
clusters run at the same time, and each gets its load in turn. A million sessions need up to 4 GiB for each build.
The load uses kept connections without TLS; `make bench-running` shows what real applications cost.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import signal
import statistics
import subprocess
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

from harness import sell, tell
from many import RATE, restart, slots
from usher_kit import Cluster, cluster_on_disk, command, environment, expect, until
from usher_kit.figures import samples

# The sessions of one round. The calls of a paused load must not time out during the rounds of the other builds.
STEP = 10_000
RESTARTS = 6
# The sessions that expire together in one round, and their ttl in seconds. Acquiring them must take less.
ENDS = 25_000
ENDS_TTL = 10

T = TypeVar("T")
# The seconds that one round has measured, by name.
Times = dict[str, float]


@dataclass(frozen=True)
class Loaded:
    nodes: Cluster
    load: subprocess.Popen[bytes]

    def acquire_up_to(self, sessions: int) -> float:
        """Returns the seconds for each new session."""
        live = self.nodes.nodes[0].live_sessions
        before, begun = live(), time.monotonic()
        self.load.send_signal(signal.SIGCONT)
        until(lambda: live() >= sessions, f"{sessions} sessions are live", 60, every=0.1)
        self.load.send_signal(signal.SIGSTOP)
        return (time.monotonic() - begun) / (live() - before)


def new_license_key(nodes: Cluster, plan: str, seats: int, ttl: str, heartbeat: str) -> str:
    nodes.command("plan", "create", "coditect", plan, "--seats", seats, "--ttl", ttl, "--heartbeat", heartbeat)
    return str(sell(nodes, plan, seats, plan)["license_key"])


@contextlib.contextmanager
def loaded(build: Path, usher: Path, sessions: int) -> Iterator[Loaded]:
    """Three nodes with a paused load. Its sessions outlast the run with hardly any heartbeats."""
    with cluster_on_disk(build) as nodes:
        key = new_license_key(nodes, "long", sessions, "1h", "50m")
        words = f"bench live --license-key {key} --sessions {sessions} --clients 256 --spread --interval 50m".split()
        with subprocess.Popen([usher, *words], env=environment() | nodes.variables, stderr=subprocess.DEVNULL) as load:
            try:
                load.send_signal(signal.SIGSTOP)
                yield Loaded(nodes, load)
            finally:
                load.kill()


def call_seconds(usher: Path, nodes: Cluster, *options: str) -> float:
    """Returns the seconds per call in a short run of the same load that `bench/peers` uses."""
    words = f"bench --license-key {nodes.facts['bulk_license_key']} --clients 64 --warmup 200ms --duration 1s".split()
    return 1 / float(command(usher, *words, *options, variables=nodes.variables)["runs"][0]["rate"])


def batched_seconds(usher: Path, nodes: Cluster) -> float:
    """The seconds for each heartbeat in batches."""
    words = f"bench batch --license-key {nodes.facts['bulk_license_key']} --sessions 4000 --clients 4 --duration 1s"
    return 1 / float(command(usher, *words.split(), variables=nodes.variables)["heartbeats_rate"])


def waits(usher: Path, nodes: Cluster) -> Times:
    """What clients wait for: the p99 of acquires at a fixed rate, and the longest silence of two failovers."""
    words = f"bench --license-key {nodes.facts['bulk_license_key']} --rate {RATE} --mix acquire --warmup 200ms --duration 2s"
    calls = command(usher, *words.split(), variables=nodes.variables)["runs"][0]["calls"]
    demo = nodes.folder.with_name("demo.json")
    demo.write_text(json.dumps(nodes.facts))
    silent = nodes.command("bench", "failover", "--demo", demo, "--kills", 2)["silent_ms"]
    return {"acquire_p99": samples(calls.get("acquire"), "acquire")["p99_ms"] / 1000, "failover": silent["max"] / 1000}


def expire(usher: Path, nodes: Cluster, number: int) -> Times:
    """Measures a mass expiry: the time from 1 % to 99 % of the sessions expired, and the p99 latency of other calls.

    The p99 is taken for each 0.1 s of the first 3 s.
    """
    live, key = nodes.nodes[1].live_sessions, new_license_key(nodes, f"short-{number}", ENDS, f"{ENDS_TTL}s", "3s")
    words = f"bench batch --license-key {key} --sessions {ENDS} --per-call 5000 --duration 1s"
    command(usher, *words.split(), variables=nodes.variables)
    # The load of an earlier round leaves a few sessions.
    others = live() - ENDS
    expect(others >= 0, "the sessions are acquired within their ttl")
    until(lambda: live() < others + ENDS * 0.99, "the first sessions have ended", 2 * ENDS_TTL, every=0.05)
    begun, own = time.monotonic(), nodes.facts["bulk_license_key"]
    words = f"bench --license-key {own} --rate {RATE} --clients 32 --mix acquire --spread --warmup 200ms --duration 3s"
    with ThreadPoolExecutor() as pool:
        load = pool.submit(command, usher, *words.split(), variables=nodes.variables)
        until(lambda: live() <= others + ENDS * 0.01, "the sessions have ended", 120, every=0.05)
        took = time.monotonic() - begun
    p99s = [p99 / 1000 for _, p99 in samples(slots(load.result()["runs"][0]), "acquire")]
    return {"expiry": took, "median_p99": statistics.median(p99s), "worst_p99": max(p99s)}


def compare(builds: dict[Path, T], rounds: int, measure: Callable[[T, int], Times]) -> None:
    """Prints each build's mean times, and the quartiles of its per-round ratios to the first build."""
    tell(f"{rounds} rounds")
    times = [[measure(build, number) for build in builds.values()] for number in range(1, rounds + 1)]
    for name in times[0][0]:
        for at, path in enumerate(builds):
            mean = statistics.mean(each[at][name] for each in times)
            ratios = [round(it, 3) for it in statistics.quantiles(each[at][name] / each[0][name] for each in times)]
            print(json.dumps({"build": str(path), f"{name}_seconds": mean, "times_the_first": ratios}), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.split("\n\n")[0])
    parser.add_argument("builds", type=Path, nargs="+")
    parser.add_argument("--sessions", type=int, default=500_000)
    parser.add_argument("--load", type=Path, help="the build that makes the load; by default the first")
    instead = parser.add_mutually_exclusive_group()
    instead.add_argument("--ends", type=int, metavar="ROUNDS", help="compare sessions that expire together instead")
    instead.add_argument("--calls", type=int, metavar="ROUNDS", help="compare seat calls and batches instead")
    instead.add_argument("--waits", type=int, metavar="ROUNDS", help="compare the acquire p99 and failovers instead")
    arguments = parser.parse_args()
    if arguments.sessions < 2 * STEP:
        parser.error(f"--sessions must be at least {2 * STEP}")
    if any(it is not None and it < 2 for it in (arguments.calls, arguments.ends, arguments.waits)):
        parser.error("--calls, --ends and --waits must be at least 2")
    usher, rounds = (arguments.load or arguments.builds[0]).resolve(), arguments.sessions // STEP
    with contextlib.ExitStack() as stack:
        if arguments.calls or arguments.ends or arguments.waits:
            clusters = {it: stack.enter_context(cluster_on_disk(it)) for it in arguments.builds}
            if arguments.ends:
                compare(clusters, arguments.ends, lambda nodes, number: expire(usher, nodes, number))
                return
            if arguments.waits:
                compare(clusters, arguments.waits, lambda nodes, _: waits(usher, nodes))
                return
            compare(clusters, arguments.calls, lambda nodes, _: {"spread_call": call_seconds(usher, nodes, "--spread")})
            compare(clusters, arguments.calls, lambda nodes, _: {"call": call_seconds(usher, nodes)})
            compare(clusters, arguments.calls, lambda nodes, _: {"batched": batched_seconds(usher, nodes)})
            return
        builds = {it: stack.enter_context(loaded(it.resolve(), usher, arguments.sessions)) for it in arguments.builds}
        compare(builds, rounds, lambda build, number: {"acquire": build.acquire_up_to(number * STEP)})
        compare(builds, RESTARTS, lambda build, _: {"restart": restart(build.nodes.nodes[1])})


if __name__ == "__main__":
    main()
