"""Measures seat calls, failover, memory and restart on three nodes of this machine, and prints a table.

    .venv/bin/python bench/overview.py USHER [--kills N] [--sessions N] [--out FILE]

docs/internals/measuring.md explains the results.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import subprocess
import sys
from collections.abc import Callable

from harness import arguments_of, tell, write_results
from usher_kit import REPOSITORY, Cluster, Json, cluster_on_disk, try_command
from usher_kit.figures import NO_SAMPLES, origin_of, record, samples


def measure(cluster: Cluster, asked: argparse.Namespace) -> Json:
    demo = cluster.folder.with_name("demo.json")
    demo.write_text(json.dumps(cluster.facts))
    key = ("--license-key", cluster.facts["bulk_license_key"])
    ops = ("--ops-url", ",".join(node["ops"] for node in cluster.facts["nodes"]))
    times = ("--duration", asked.duration, "--warmup", asked.warmup)
    end = ("--count", asked.calls, "--duration", "10m", "--warmup", "0s") if asked.calls else times
    tell("measuring seat calls")
    seats = cluster.command("bench", *key, "--clients", asked.clients, *end, *ops)
    scheduled = cluster.command("bench", *key, "--rate", asked.rates, "--clients", 256, *times)
    tell(f"killing the leader {asked.kills} times")
    failover = cluster.command("bench", "failover", "--demo", demo, "--kills", asked.kills)
    tell(f"acquiring {asked.sessions} sessions")
    sessions = cluster.command("bench", "sessions", *key, "--count", asked.sessions, *ops)
    restart = cluster.command("bench", "failover", "--demo", demo, "--kills", 1)
    return {
        "version": try_command(cluster.usher, "--version").stdout.strip(),
        "machine": seats["machine"],
        "seats": seats["runs"],
        "open": scheduled["runs"],
        "failover": failover,
        "sessions": sessions,
        "restart_seconds": restart["kills"][0]["ready_ms"] / 1000,
    }


def verify_us(rounds: int) -> Json:
    """How long the Python SDK takes to verify each kind of answer."""
    script = [sys.executable, str(REPOSITORY / "sdk/python/bench/verify.py"), "--rounds", str(rounds)]
    rows = re.findall(r"(?m)^(.+?) +median +(\d+) µs +p99 +(\d+) µs", subprocess.check_output(script, text=True))
    return {name: {"median": int(median), "p99": int(p99)} for name, median, p99 in rows}


def lost(failover: Json) -> int:
    return sum(failover[f"{kind}_lost"] for kind in ("sessions", "acquires", "releases"))


def print_runs(heading: str, load: Callable[[Json], float], runs: list[Json]) -> None:
    print(f"\n{heading:>9} {'CALLS/S':>8} {'ACQUIRE P50/P99 MS':>20} {'HEARTBEAT P50/P99 MS':>21} {'ERRORS':>7}")
    for run in runs:
        took = {kind: "{p50_ms:.1f} / {p99_ms:.1f}".format_map(times) for kind, times in run["calls"].items()}
        acquire, beat = took.get("acquire", NO_SAMPLES), took.get("heartbeat", NO_SAMPLES)
        print(f"{load(run):9g} {run['rate']:8.0f} {acquire:>20} {beat:>21} {sum(run['errors'].values()):7}")


def print_table(results: Json) -> None:
    failover, sessions = results["failover"], results["sessions"]
    print(f"\n{results['version']}, three nodes and the load beside them on {os.cpu_count()} CPUs")
    print_runs("CLIENTS", lambda run: run["clients"], results["seats"])
    print_runs("OFFERED/S", lambda run: run["offered"]["rate"], results["open"])
    silent = "silent p50 {p50:.0f} ms, p99 {p99:.0f} ms, max {max:.0f} ms".format_map(failover["silent_ms"])
    print(
        f"\nleader killed {len(failover['kills'])} times   {silent}; {lost(failover)} sessions and acknowledged calls "
        f"lost, {failover['acquires_checked'] + failover['releases_checked']} calls checked"
    )
    print(f"{sessions['sessions']} sessions stay   acquired at {sessions['acquiring']['rate']:.0f}/s")
    for process in sessions["acquiring"]["processes"]:
        before, after = (process[when] / 2**20 for when in ("resident_bytes_before", "resident_bytes"))
        print(f"memory of {process['process']:22}   {before:.0f} MiB before, {after:.0f} MiB with them")
    print(f"restart of a node     {results['restart_seconds']:.2f} s until it is ready")
    print(
        "the SDK verifies      in {median} µs (median), p99 {p99} µs".format_map(
            next(iter(results["verify_us"].values()))
        )
    )


def main() -> None:
    parser = arguments_of(__doc__, has_out=True)
    parser.add_argument(
        "--clients", default="1,64,256,1000", help="numbers of concurrent clients, one measurement each"
    )
    parser.add_argument("--rates", default="500,1000,2000", help="calls per second on a schedule, one measurement each")
    parser.add_argument("--duration", default="10s", help="the length of each measurement")
    parser.add_argument("--calls", type=int, help="measure each number of clients for this many calls instead")
    parser.add_argument("--warmup", default="2s", help="the warm-up before each measurement")
    parser.add_argument("--kills", type=int, default=50, help="how often the leader is killed")
    parser.add_argument("--sessions", type=int, default=100_000, help="live sessions, to measure memory and restart")
    parser.add_argument("--rounds", type=int, default=2_000, help="how often the SDK verifies each chain")
    asked = parser.parse_args()
    origin = origin_of(asked.usher)
    with cluster_on_disk(asked.usher) as cluster:
        results = measure(cluster, asked)
    results["verify_us"] = verify_us(asked.rounds)
    print_table(results)
    write_results(asked.out, results)
    if not origin:
        return

    failover, most = results["failover"], max(results["seats"], key=lambda run: run["clients"])
    p99 = {kind: samples(most["calls"].get(kind), kind)["p99_ms"] for kind in ("acquire", "heartbeat")}
    published = {"kills": len(failover["kills"]), "silent_ms": failover["silent_ms"], "lost": lost(failover)}
    published["most_clients"] = {"clients": most["clients"], "p99_ms": p99}
    record("bench", origin, published, sum(most["errors"].values()))


if __name__ == "__main__":
    main()
