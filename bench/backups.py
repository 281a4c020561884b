"""Measures a backup of a large cluster: time, size, memory, and the p99 of acquires in the meantime.

    .venv/bin/python bench/backups.py USHER [--sessions N] [--licenses N] [--days N] [--rate N] [--out FILE]

The leader of three nodes writes to a directory on the same disk. Acquires and releases arrive at a fixed rate, measured in
runs of a few seconds before, during and after the backup. The ratio compares the medians of the runs' p99. Then the nodes
are stopped and the backup is restored. The exit code is 1 if the ratio is above 1.5 or a call failed.
"""

from __future__ import annotations

import datetime
import json
import statistics
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from harness import arguments_of, sell, tell, write_results
from usher_kit import Cluster, cluster_on_disk, until
from usher_kit.figures import samples

RUN_SECONDS = 3
CALM_RUNS = 4
RATIO_MAX = 1.5


def turn_on_backups(nodes: Cluster) -> None:
    """Configures backups on the first node, makes it the leader, and waits until its scheduled backup is done."""
    key = nodes.command("backup", "key", "--out", nodes.folder / "recovery.key")["recovery_key"]
    first = nodes.nodes[0]
    first.set(backup__recovery_key=key, backup__destination=nodes.folder / "backups")
    first.restart()
    nodes.let_lead(first)
    until(lambda: nodes.must("GET", "/cluster/backups")["last_good"], "the first backup", 120)


def new_key(nodes: Cluster, seats: int) -> str:
    """The key of a license whose sessions outlast the measurement without heartbeats."""
    return str(sell(nodes, "atlas:team", seats)["license_key"])


def back_up(nodes: Cluster, rate: int) -> dict[str, Any]:
    key, leader, term, errors = new_key(nodes, 1_000), nodes.nodes[0], nodes.must("GET", "/cluster")["term"], []

    def p99() -> float:
        run = nodes.command(
            *("bench", "--license-key", key, "--rate", rate, "--clients", 64, "--mix", "acquire", "--spread"),
            *("--warmup", "200ms", "--duration", f"{RUN_SECONDS}s"),
        )["runs"][0]
        errors.extend(run["errors"])
        return float(samples(run["calls"].get("acquire"), "acquire")["p99_ms"])

    def create() -> dict[str, Any]:
        # Resets the peak of the resident memory.
        Path(f"/proc/{leader.pid}/clear_refs").write_text("5")
        before, begun = leader.memory(), time.monotonic()
        made = nodes.command("backup", "create", "--url", leader.url)
        resident = {"before": before, "peak": leader.memory("VmHWM")}
        return {"seconds": time.monotonic() - begun, "bytes": made["bytes"], "resident_bytes": resident}

    # Discard the first run, during which the nodes are still writing the sessions to disk.
    calm = [p99() for _ in range(CALM_RUNS + 1)][1:]
    tell("making the backup")
    with ThreadPoolExecutor() as pool:
        made, during = pool.submit(create), [p99()]
        while not made.done():
            during.append(p99())
    calm += [p99() for _ in range(CALM_RUNS)]
    return {
        **made.result(),
        "acquire_p99_ms": {"calm": calm, "during": during},
        "ratio": statistics.median(during) / statistics.median(calm),
        "errors": errors,
        "elections": nodes.must("GET", "/cluster")["term"] - term,
    }


def restore(nodes: Cluster) -> dict[str, Any]:
    key, first = nodes.facts["license_key"], nodes.nodes[0]
    for node in nodes.nodes:
        node.kill()
    first.data.rename(first.home / "lost")
    now, begun = datetime.datetime.now(datetime.timezone.utc).isoformat(), time.monotonic()
    restored = first.command("backup", "restore", "--key-file", nodes.folder / "recovery.key", "--now", now)
    first.start()
    nodes.command("bench", "sessions", "--url", first.url, "--license-key", key, "--count", 1, "--clients", 1)
    return {
        "first_seat_seconds": time.monotonic() - begun,
        "sessions": nodes.nodes[0].live_sessions(),
        "audit_records": restored["backup"]["audit_records"],
    }


def main() -> None:
    parser = arguments_of(__doc__, has_out=True)
    parser.add_argument("--sessions", type=int, default=1_000_000)
    parser.add_argument("--licenses", type=int, default=10_000)
    parser.add_argument("--days", type=int, default=90)
    parser.add_argument("--rate", type=int, default=500, help="acquires and releases per second")
    arguments = parser.parse_args()
    tell(f"creating {arguments.days} days of history")
    scale = ("--scale", "--sessions", 0, "--licenses", arguments.licenses, "--days", arguments.days)
    with cluster_on_disk(arguments.usher, *scale) as nodes:
        turn_on_backups(nodes)
        tell(f"acquiring {arguments.sessions} sessions")
        key = new_key(nodes, arguments.sessions)
        nodes.command("bench", "sessions", "--license-key", key, "--count", arguments.sessions, "--clients", 512)
        nodes.let_lead(nodes.nodes[0])
        tell("measuring without a backup")
        figures = {"sessions": nodes.nodes[0].live_sessions(), "days": arguments.days, **back_up(nodes, arguments.rate)}
        tell(f"restoring; so far: {json.dumps(figures)}")
        figures["restore"] = restore(nodes)
    print(json.dumps(figures, indent=2))
    write_results(arguments.out, figures)
    if figures["errors"]:
        sys.exit(f"calls failed: {', '.join(sorted(set(figures['errors'])))}")
    if figures["ratio"] > RATIO_MAX:
        sys.exit(f"the p99 of an acquire rose to {figures['ratio']:.2f} x calm; the limit is {RATIO_MAX}")


if __name__ == "__main__":
    main()
