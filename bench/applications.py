"""Measures three nodes under running applications: each calls once in five minutes, on a new TLS connection.

    .venv/bin/python bench/applications.py USHER [--before USHER ...] [--only PART] [--applications N] [--out FILE]

`steady` finds the most applications with no missed and no late heartbeat, by bisection: for SDKs that leave their
connections open, and for those that close them. Half as many then see the leader killed (`failover`), and all nodes
away for ten minutes (`outage`). USHER makes the load for all builds.
"""

from __future__ import annotations

import argparse
import datetime
import json
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

from usher_kit import Cluster, Json, cluster_on_disk, environment, expect

INTERVAL = 300
# Longer than `limits.idle_seconds`, so that connections which are left open reach their full number.
STEADY_SECONDS = 90
AWAY_SECONDS = 600
# The load runs this long before a fault.
BEFORE_FAULT_SECONDS = 10
FEWEST, MOST = 30_000, 1_000_000
# The result is then within 12 % of the true limit.
BISECTIONS = 5
CONNECTIONS = ("leave", "close")

# Does something to the cluster, and returns the time from which the applications can be served again.
Fault = Callable[[Cluster], float]


def kill_leader(cluster: Cluster) -> float:
    cluster.leader().kill()
    return time.time()


def stay_away(cluster: Cluster) -> float:
    for node in cluster.nodes:
        node.kill()
    time.sleep(AWAY_SECONDS)
    cluster.start_together()
    return time.time()


def run(usher: Path, build: Path, connection: str, applications: int, seconds: int, fault: Fault | None = None) -> Json:
    """One measurement on a new cluster."""
    print(f"{build}: {applications} applications that {connection} their connections …", file=sys.stderr)
    with cluster_on_disk(build) as cluster:
        cluster.use_tls()
        words = [
            *(usher, "bench", "live", "--license-key", cluster.facts["bulk_license_key"], "-o", "json"),
            *("--sessions", applications, "--interval", f"{INTERVAL}s", "--duration", f"{seconds}s"),
            *("--connection", connection, "--clients", 256),
            *("--ops-url", ",".join(node["ops"] for node in cluster.facts["nodes"])),
        ]
        pipe, variables = subprocess.PIPE, environment() | cluster.variables
        with subprocess.Popen(list(map(str, words)), env=variables, stdout=pipe, stderr=pipe, text=True) as load:
            try:
                assert load.stderr and load.stdout
                expect(any("are live" in line for line in load.stderr), "the sessions are acquired")
                written = sum(node.bytes_written() for node in cluster.nodes)
                if fault:
                    time.sleep(BEFORE_FAULT_SECONDS)
                    back_at = fault(cluster)
                told = json.load(load.stdout)
            finally:
                load.kill()
        expect(told["sessions"] == applications, "all sessions were acquired", told["acquiring"]["errors"])
        result = {"applications": applications, "errors": told["beating"]["errors"]}
        result |= {name: told[f"heartbeats_{name}"] for name in ("kept", "late", "repeated", "unanswered")}
        result["lost"] = told["sessions_lost"]
        if not fault and not result["errors"]:
            result |= costs(cluster, told, written)
        if fault and told["recovered_at"]:
            result["back_seconds"] = datetime.datetime.fromisoformat(told["recovered_at"]).timestamp() - back_at
    print(json.dumps(result), file=sys.stderr)
    return result


def costs(cluster: Cluster, told: Json, written_before: int) -> Json:
    """What a heartbeat has cost the three nodes together, and the load."""
    calls, processes = told["heartbeats_kept"], told["beating"]["processes"]
    seconds = {it["process"]: it["cpu_seconds"] for it in processes}
    p99s = [p99 for p99 in told["beating"]["history"]["p99_ms"] if p99 is not None]
    return {
        "load_us_per_call": round(seconds.pop("usher bench") / calls * 1e6),
        "nodes_us_per_call": round(sum(seconds.values()) / calls * 1e6),
        "bytes_per_call": (sum(node.bytes_written() for node in cluster.nodes) - written_before) // calls,
        "resident_bytes": max(node.memory() for node in cluster.nodes),
        "worst_p99_ms": max(p99s),
    }


def most_carried(usher: Path, build: Path, connection: str) -> Json:
    """The run with the most applications of which none had to wait."""
    fewest, most, best = FEWEST, MOST, {}
    for step in range(BISECTIONS + 1):
        applications = int(round((fewest * most) ** 0.5, -3)) if step else most
        result = run(usher, build, connection, applications, STEADY_SECONDS)
        if result["late"] + result["repeated"] + result["lost"] == 0:
            fewest, best = applications, result
        else:
            most = applications
        if fewest == most:
            break
    expect(bool(best), f"{build} carries at least {most} applications")
    return best


def measure(usher: Path, build: Path, connection: str, only: str | None, applications: int | None) -> Json:
    figures = {}
    if applications is None:
        figures["steady"] = most_carried(usher, build, connection)
        applications = figures["steady"]["applications"] // 2
    elif only in (None, "steady"):
        figures["steady"] = run(usher, build, connection, applications, STEADY_SECONDS)
    faults = {"failover": (kill_leader, STEADY_SECONDS), "outage": (stay_away, AWAY_SECONDS + INTERVAL)}
    for name, (fault, seconds) in faults.items():
        if only in (None, name):
            figures[name] = run(usher, build, connection, applications, BEFORE_FAULT_SECONDS + seconds, fault)
    return figures


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.split("\n\n")[0])
    parser.add_argument("usher", type=Path)
    parser.add_argument("--before", type=Path, nargs="+", default=[], help="other builds, measured afterwards")
    parser.add_argument("--only", choices=("steady", "failover", "outage"))
    parser.add_argument("--connection", choices=CONNECTIONS, help="only this kind of SDK")
    parser.add_argument("--applications", type=int, help="measure this number, instead of searching for the most")
    parser.add_argument("--out", type=Path)
    arguments = parser.parse_args()
    usher, figures = arguments.usher.resolve(), []
    for connection in [arguments.connection] if arguments.connection else CONNECTIONS:
        for build in [usher, *arguments.before]:
            results = measure(usher, build, connection, arguments.only, arguments.applications)
            figures.append({"build": str(build), "connection": connection, **results})
            print(json.dumps(figures[-1]), flush=True)
            if arguments.out:
                arguments.out.write_text(json.dumps(figures, indent=2) + "\n")


if __name__ == "__main__":
    main()
