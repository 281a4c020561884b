"""Measures a backup of a large cluster: time, size, memory, and the p99 of acquires in the meantime.

    python3 bench/backup.py USHER [--sessions N] [--licenses N] [--days N] [--rate N] [--out FILE]

The leader of three nodes writes to a directory on the same disk. Acquires and releases arrive at a fixed rate, measured in
runs of a few seconds before, during and after the backup. The ratio compares the medians of the runs' p99. Then the nodes
are stopped and the backup is restored. The exit code is 1 if the ratio is above 1.5 or a call failed.
"""

from __future__ import annotations

import argparse
import datetime
import json
import re
import statistics
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from many import Demo, demo

RUN_SECONDS = 3
CALM_RUNS = 4
RATIO_MAX = 1.5
BEGUN = time.monotonic()


def tell(text: str) -> None:
    print(f"{time.monotonic() - BEGUN:4.0f} s  {text}", file=sys.stderr, flush=True)


def memory(pid: int, name: str) -> int:
    return 1024 * int(re.findall(rf"{name}:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[0])


def turn_on_backups(nodes: Demo) -> None:
    """Makes the first node a leader with backup settings. Its scheduled backup is done before the measurement."""
    key = nodes.run("backup", "key", "--out", nodes.folder / "recovery.key")["recovery_key"]
    with Path(nodes.nodes[0]["config_file"]).open("a") as config:
        config.write(f'\n[backup]\nrecovery_key = "{key}"\ndestination = "{nodes.folder / "backups"}"\n')
    nodes.kill(0)
    nodes.start(0)
    lead(nodes)
    nodes.until(lambda: nodes.ask(0, "/cluster/backups")["last_good"], "the first backup", time.monotonic())


def lead(nodes: Demo) -> None:
    first = nodes.nodes[0]["node_id"]
    if nodes.ask(0, "/cluster")["leader"] != first:
        nodes.run("cluster", "transfer", first)


def sell(nodes: Demo, seats: int) -> str:
    """A license whose sessions outlast the measurement without heartbeats."""
    return str(
        nodes.run("license", "create", "--plan", "atlas:team", "--customer", "EXAMPLE-1", "--seats", seats)[
            "license_key"
        ]
    )


def back_up(nodes: Demo, rate: int) -> dict[str, Any]:
    key, pid, term, errors = sell(nodes, 1_000), nodes.nodes[0]["pid"], nodes.term(), []

    def p99() -> float:
        run = nodes.run(
            *("bench", "--license-key", key, "--rate", rate, "--clients", 64, "--mix", "acquire", "--spread"),
            *("--warmup", "200ms", "--duration", f"{RUN_SECONDS}s"),
        )["runs"][0]
        errors.extend(run["errors"])
        return float(run["calls"]["acquire"]["p99_ms"])

    def create() -> dict[str, Any]:
        # Resets the peak of the resident memory.
        Path(f"/proc/{pid}/clear_refs").write_text("5")
        before, begun = memory(pid, "VmRSS"), time.monotonic()
        made = nodes.run("backup", "create", "--url", nodes.nodes[0]["api"])
        resident = {"before": before, "peak": memory(pid, "VmHWM")}
        return {"seconds": time.monotonic() - begun, "bytes": made["bytes"], "resident_bytes": resident}

    # The first run lets the nodes finish writing the sessions.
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
        "elections": nodes.term() - term,
    }


def restore(nodes: Demo) -> dict[str, Any]:
    key, config = nodes.told["license_key"], Path(nodes.nodes[0]["config_file"])
    for node in range(3):
        nodes.kill(node)
    (config.parent / "data").rename(config.parent / "lost")
    now, begun = datetime.datetime.now(datetime.timezone.utc).isoformat(), time.monotonic()
    restored = nodes.run(
        "backup", "restore", "--config", config, "--key-file", nodes.folder / "recovery.key", "--now", now
    )
    nodes.start(0)
    nodes.run("bench", "sessions", "--url", nodes.nodes[0]["api"], "--license-key", key, "--count", 1, "--clients", 1)
    return {
        "first_seat_seconds": time.monotonic() - begun,
        "sessions": nodes.live_sessions(0),
        "audit_records": restored["backup"]["audit_records"],
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("usher", type=Path)
    parser.add_argument("--sessions", type=int, default=1_000_000)
    parser.add_argument("--licenses", type=int, default=10_000)
    parser.add_argument("--days", type=int, default=90)
    parser.add_argument("--rate", type=int, default=500, help="acquires and releases per second")
    parser.add_argument("--out", type=Path)
    arguments = parser.parse_args()
    tell(f"creating {arguments.days} days of history")
    scale = ("--scale", "--sessions", 0, "--licenses", arguments.licenses, "--days", arguments.days)
    with demo(arguments.usher, *scale) as nodes:
        turn_on_backups(nodes)
        tell(f"acquiring {arguments.sessions} sessions")
        key = sell(nodes, arguments.sessions)
        nodes.run("bench", "sessions", "--license-key", key, "--count", arguments.sessions, "--clients", 512)
        lead(nodes)
        tell("measuring without a backup")
        figures = {"sessions": nodes.live_sessions(0), "days": arguments.days, **back_up(nodes, arguments.rate)}
        tell(f"restoring; so far: {json.dumps(figures)}")
        figures["restore"] = restore(nodes)
    text = json.dumps(figures, indent=2)
    print(text)
    if arguments.out:
        arguments.out.write_text(text + "\n")
    sys.exit(figures["ratio"] > RATIO_MAX or bool(figures["errors"]))


if __name__ == "__main__":
    main()
