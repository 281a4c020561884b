"""Compares several builds in short alternating rounds: their acquires and restarts while their ledgers grow.

    .venv/bin/python bench/alternating.py USHER BUILD [BUILD ...] [--sessions N] [--load USHER] [--calls ROUNDS]

The speed of a shared machine changes within minutes, so `many.py` cannot show a difference of a few percent. Here, all
clusters run at the same time, and each gets its load in turn. A million sessions need up to 4 GiB for each build.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import signal
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

from many import restart
from usher_kit import Cluster, cluster_on_disk, command, environment, until

# The sessions of one round. The calls of a paused load must not time out during the rounds of the other builds.
STEP = 10_000
RESTARTS = 6

T = TypeVar("T")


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


@contextlib.contextmanager
def loaded(build: Path, usher: Path, sessions: int) -> Iterator[Loaded]:
    """Three nodes with a paused load. Its sessions outlast the run with hardly any heartbeats."""
    with cluster_on_disk(build) as nodes:
        nodes.command("plan", "create", "coditect", "long", "--seats", sessions, "--ttl", "1h", "--heartbeat", "50m")
        customer = nodes.command("customer", "create", "Rounds")["id"]
        key = nodes.command("license", "create", "--plan", "long", "--customer", customer)["license_key"]
        words = f"bench live --license-key {key} --sessions {sessions} --clients 256 --spread --interval 50m".split()
        with subprocess.Popen([usher, *words], env=environment() | nodes.variables, stderr=subprocess.DEVNULL) as load:
            try:
                load.send_signal(signal.SIGSTOP)
                yield Loaded(nodes, load)
            finally:
                load.kill()


def call_seconds(usher: Path, nodes: Cluster, *options: str) -> float:
    """The seconds for each call, in a short run of the load of `bench/peers`."""
    words = f"bench --license-key {nodes.facts['bulk_license_key']} --clients 64 --warmup 200ms --duration 1s".split()
    return 1 / float(command(usher, *words, *options, variables=nodes.variables)["runs"][0]["rate"])


def compare(name: str, builds: dict[Path, T], rounds: int, measure: Callable[[T, int], float]) -> None:
    """Prints each build's mean, and the quartiles of its time divided by the first build's in the same round."""
    print(f"{name}: {rounds} rounds …", file=sys.stderr)
    times = [[measure(build, number) for build in builds.values()] for number in range(1, rounds + 1)]
    for at, path in enumerate(builds):
        mean = statistics.mean(each[at] for each in times)
        ratios = [round(ratio, 3) for ratio in statistics.quantiles(each[at] / each[0] for each in times)]
        print(json.dumps({"build": str(path), f"{name}_seconds": mean, "times_the_first": ratios}), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.split("\n\n")[0])
    parser.add_argument("builds", type=Path, nargs="+")
    parser.add_argument("--sessions", type=int, default=500_000)
    parser.add_argument("--load", type=Path, help="the build that makes the load; by default the first")
    parser.add_argument("--calls", type=int, metavar="ROUNDS", help="compare the calls of bench/peers instead")
    arguments = parser.parse_args()
    if arguments.sessions < 2 * STEP:
        parser.error(f"--sessions must be at least {2 * STEP}")
    if arguments.calls is not None and arguments.calls < 2:
        parser.error("--calls must be at least 2")
    usher, rounds = (arguments.load or arguments.builds[0]).resolve(), arguments.sessions // STEP
    with contextlib.ExitStack() as stack:
        if arguments.calls:
            clusters = {it: stack.enter_context(cluster_on_disk(it)) for it in arguments.builds}
            compare("spread_call", clusters, arguments.calls, lambda nodes, _: call_seconds(usher, nodes, "--spread"))
            compare("call", clusters, arguments.calls, lambda nodes, _: call_seconds(usher, nodes))
            return
        builds = {it: stack.enter_context(loaded(it.resolve(), usher, arguments.sessions)) for it in arguments.builds}
        compare("acquire", builds, rounds, lambda build, number: build.acquire_up_to(number * STEP))
        compare("restart", builds, RESTARTS, lambda build, _: restart(build.nodes.nodes[1]))


if __name__ == "__main__":
    main()
