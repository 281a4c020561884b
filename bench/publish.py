"""Writes the manual's tables of measurements from figures.json.

    .venv/bin/python bench/publish.py [--check]

With `--check` it changes nothing, and exits with 1 if a table differs.
"""

from __future__ import annotations

import argparse
import json
import statistics
import sys
from collections.abc import Iterator

from applications import INTERVAL
from usher_kit import REPOSITORY, Json
from usher_kit.figures import FIGURES

BEGIN = "<!-- Written by `make figures` from bench/figures.json. -->\n"
END = "<!-- End of the generated part. -->\n"

PEERS_WITH_TLS = {
    "usher-tls": "usher: 3 nodes, written to 2 disks, signed, with audit log",
    "etcd-tls": "etcd: 3 nodes, written to 2 disks",
    "classic-tls": "nginx, FastAPI, Redis and PostgreSQL, one of each",
    "floor-tls": "axum with rustls that parses and signs, and stores nothing",
}

PEERS = {
    "usher": "usher",
    "etcd": "etcd",
    "classic": "FastAPI, Redis and PostgreSQL",
    "floor": "axum that only parses and signs",
    "usher-spread": "usher, with clients on all three nodes",
    "etcd-spread": "etcd, with clients on all three nodes",
}

METERS = {
    "usher": "usher: 3 nodes, written to 2 disks",
    "PostgreSQL": "PostgreSQL: a row and an idempotency key, on 1 disk",
    "Redis": "Redis: a Lua script with an idempotency key, on 1 disk",
}

# `BEFORE` is the last release.
RUNNING = {
    "usher": "usher",
    "usher-full": "usher, full handshakes",
    "before1": "usher 0.5.0",
    "before1-full": "usher 0.5.0, full handshakes",
    "etcd": "etcd",
}

LISTS = {
    "/licenses?sort=customer, ms": "sorted by customer",
    "/licenses?sort=ends&status=active&plan=pro, ms": "sorted, and filtered by status and plan",
    "/licenses?sort=customer&search=CRM-0004711, ms": "a search that finds one license",
    "/licenses?sort=customer&search=optics, ms": "a sorted search that finds every eleventh",
    "/summary, ms": "the console's overview",
    "first sorted page after the start, ms": "the first page by customer after a start",
    "all overviews until it is indexed, ms": "all overviews after a start, until the index and the last 30 days are read",
}

Row = tuple[str, ...]


def number(value: float) -> str:
    """At most three significant digits, because no measurement is more exact."""
    rounded = float(f"{value:.3g}")
    return f"{rounded:,.0f}" if rounded >= 100 else f"{value:.0f}" if rounded >= 10 else f"{value:.1f}"


def table(head: Row, rows: list[Row]) -> str:
    lines = [f"| {' | '.join(row)} |\n" for row in (head, *rows)]
    return "".join([lines[0], "|---" * len(head) + "|\n", *lines[1:]])


def origin(runs: list[Json]) -> str:
    described = dict.fromkeys(f"{run['build']} build of {run['commit']} on {run['machine']}" for run in runs)
    return f"\nMeasured with the {', and the '.join(described)}.\n"


def memory(many: Json) -> str:
    return f"{number(max(many['live']['resident_bytes']) / 2**20)} MiB per node"


def headlines(figures: Json) -> str:
    seats, many, peers = (figures[name]["results"] for name in ("bench", "bench-many", "bench-peers"))
    runs = figures["bench-applications steady"]["results"]["runs"]
    carried = max(run["applications"] for run in runs if not (run["errors"] or run["late"]))

    def beside_etcd(load: str) -> str:
        own, etcd = (peers[f"{name}-{load}"]["rate"] for name in ("usher", "etcd"))
        return f"{number(own)}, which is {own / etcd:.1f} times etcd's {number(etcd)}"

    rows: list[Row] = [
        (
            "Running applications, each with a new TLS connection every five minutes",
            f"{carried:,}, with no heartbeat refused or late",
        ),
        (
            "Seat calls per second, each on a new TLS connection, signed and on two disks",
            beside_etcd("tls"),
        ),
        (
            "Seat calls per second on kept connections without TLS, as from a load balancer",
            beside_etcd("spread"),
        ),
        (
            "Time until the cluster answers again after the leader is killed",
            f"{seats['silent_ms']['p99'] / 1000:.1f} s (p99); {seats['lost']} confirmed calls lost",
        ),
        (f"Memory for {many['live']['sessions']:,} live sessions", memory(many)),
    ]
    return table(("measure", "result"), rows)


def failover_rows(results: Json) -> Iterator[Row]:
    for run in results["runs"]:
        yield (
            f"Leader killed under {run['applications']:,} running applications",
            f"{run['lost']:,} sessions lost; {run['late']:,} of {run['kept']:,} heartbeats late",
        )


def outage_rows(results: Json) -> Iterator[Row]:
    for run in results["runs"]:
        yield (
            f"All nodes away for ten minutes under {run['applications']:,} running applications",
            f"{run['lost']:,} sessions lost; {run['unanswered']:,} applications not back in five minutes; "
            f"the last one came back after {number(run['back_seconds'])} s",
        )


def seat_rows(seats: Json) -> Iterator[Row]:
    silent, p99 = seats["silent_ms"], seats["most_clients"]["p99_ms"]
    yield (
        f"Leader killed {seats['kills']} times under 64 clients: time without an answer",
        f"p50 {number(silent['p50'])} ms, p99 {number(silent['p99'])} ms; {seats['lost']} sessions and confirmed calls lost",
    )
    yield (
        f"Seat calls of {seats['most_clients']['clients']:,} clients without pauses, which saturate the cluster",
        f"acquire p99 {number(p99['acquire'])} ms, heartbeat p99 {number(p99['heartbeat'])} ms",
    )


def many_rows(many: Json) -> Iterator[Row]:
    live, ends = many["live"], many["ends"]
    beats, acquires = live["heartbeat_p99_ms"], ends["acquire_p99_ms"]
    snapshot = ", with a snapshot among them" if beats["includes_snapshot"] else ""
    yield (
        f"{live['sessions']:,} live sessions with hardware hashes and host names",
        f"{memory(many)}; {number(live['calls_per_second_while_acquiring'])} acquires and heartbeats per second "
        "while clients on all nodes acquire them",
    )
    yield (
        "Their heartbeats, every 300 s",
        f"{live['sessions_lost']} sessions lost; {live['heartbeats_late']:,} of {live['heartbeats_kept']:,} heartbeats late. "
        f"The p99 of {len(beats['each'])} intervals of {beats['slot'] / 1000:g} s{snapshot}: "
        f"median {number(beats['median'])} ms, at most {number(beats['longest'])} ms, {sum(p99 > 50 for p99 in beats['each'])} above 50 ms",
    )
    yield (
        "Restart of one of these nodes",
        f"ready after {number(live['restart_seconds'])} s; after the loss of its disk {number(live['empty_node_whole_seconds'])} s, "
        f"with a p99 of up to {number(max(beats['each_during_recovery']))} ms in the meantime",
    )
    yield "Heartbeats in batches, without tokens", f"{number(ends['beats_per_second'])} per second"
    yield (
        f"{ends['sessions']:,} sessions expire within a second",
        f"99 % have ended after {number(ends['gone_in_seconds'])} s; acquire p99 {number(acquires['ending']['median'])} ms "
        f"in the meantime, {number(acquires['calm']['median'])} ms otherwise (medians of the intervals)",
    )


def measurements(figures: Json) -> str:
    parts = {
        "bench-applications failover": failover_rows,
        "bench-applications outage": outage_rows,
        "bench": seat_rows,
        "bench-many": many_rows,
    }
    rows: list[Row] = [
        (*row, f"`make {name.split()[0]}`") for name, of in parts.items() for row in of(figures[name]["results"])
    ]
    return table(("", "result", "command"), rows) + origin([figures[name] for name in parts])


def comparison(figures: Json) -> str:
    run = figures["bench-peers"]

    def row(name: str, label: str) -> Row:
        system = run["results"][name]
        acquire = system["calls"]["acquire"]
        return (
            label,
            f"{number(system['rate'])} ({number(system['rate_min'])} to {number(system['rate_max'])})",
            f"{number(acquire['p50_ms'])}, {number(acquire['p99_ms'])} ms",
            f"{number(system['cpu_us_per_call']['system'])} µs",
            "" if name in ("usher", "usher-tls") else f"{system['usher_ratio']:.2f}",
        )

    head = ("calls per second", "acquire p50, p99", "CPU per call", "first row's calls ÷ its calls")
    loads = {"a new TLS connection for each call": PEERS_WITH_TLS, "kept connections without TLS": PEERS}
    tables = [table((load, *head), [row(*peer) for peer in peers.items()]) for load, peers in loads.items()]
    method = "All figures are medians of {rounds} rounds of {duration} with {clients} clients.\n"
    return "\n".join(tables) + origin([run]) + method.format_map(run["results"]["load"])


def meters(figures: Json) -> str:
    measured = figures["bench-meters"]
    one, _ = runs = measured["results"]["runs"]

    def cell(rounds: list[Json], name: str) -> str:
        rates = [each[name] for each in rounds]
        return f"{number(statistics.median(rates))} ({number(min(rates))} to {number(max(rates))})"

    rows: list[Row] = [(label, *(cell(run["rounds"], name) for run in runs)) for name, label in METERS.items()]
    method = "The figures are medians of {rounds} rounds of {duration} with {clients} clients.\n"
    return (
        table(("spends per second", "on one license", "on 1,000 licenses"), rows)
        + origin([measured])
        + method.format_map(measured["results"]["load"])
        + f"\nThe largest node had {one['mib_before']} MiB before {number(one['spends'])} more spends, and {one['mib_after']} MiB "
        f"after them. In Python, a spend from a hold needs no call, and takes {number(one['from_hold_us'])} µs in the best of five runs.\n"
    )


def applications(figures: Json) -> str:
    measured = figures["bench-running"]

    def row(run: Json) -> Row:
        leader, follower, _ = run["cores"]
        rate = run["applications"] / INTERVAL
        return (
            f"{run['applications']:,}",
            RUNNING[run["system"]],
            f"{leader:.3f}, {follower:.3f}",
            f"{number(sum(run['cores']) / rate * 1e6)} µs" if rate else "",
            f"{number(run['bytes_per_second'] / 1000)} KB/s",
            f"{run['resident_mib']} MiB",
        )

    head = ("applications", "system", "cores of the leader, of a follower", "all nodes, for a heartbeat")
    rows = [row(run) for run in measured["results"]["runs"] if run["system"] in RUNNING]
    return table((*head, "written by a node", "memory of a node"), rows) + origin([measured])


def coverage(figures: Json) -> str:
    run = figures["coverage"]
    crates, python = run["results"]["crates"], run["results"]["python"]
    server = {count: sum(crate[count] for crate in crates.values()) for count in ("covered", "lines")}
    least = min(crates, key=lambda name: crates[name]["covered"] / crates[name]["lines"])
    parts = {"the server": server, f"its least covered crate, in `{least}`": crates[least], "the Python SDK": python}
    rows: list[Row] = [
        (name, f"{part['lines']:,}", f"{100 * part['covered'] // part['lines']} %") for name, part in parts.items()
    ]
    return table(("", "lines of code", "run by tests"), rows) + origin([run])


def items(figures: Json) -> str:
    run = figures["bench-sizing"]
    rows: list[Row] = [
        (
            name,
            f"{number(item['memory_bytes'])} bytes",
            f"{number(item['disk_bytes'])} bytes",
            f"{number(item['processor_us'] / 1000)} ms",
        )
        for name, item in run["results"]["items"].items()
    ]
    return table(("item", "memory", "disk", "processor time to create it"), rows) + origin([run])


def permits(figures: Json) -> str:
    run = figures["bench-permits"]
    row = (f"{run['results']['activations']:,}", number(run["results"]["checks_per_core_second"]))
    return table(("activations", "checks per second with one core"), [row]) + origin([run])


def lists(figures: Json) -> str:
    run = figures["bench-lists"]
    head = ("licenses", *(f"{size:,}" for size in run["results"]["licenses"]))
    rows: list[Row] = [
        (label, *(f"{number(ms)} ms" for ms in run["results"]["rows"][name])) for name, label in LISTS.items()
    ]
    return table(head, rows) + origin([run])


PAGES = {
    "README.md": [headlines],
    "docs/internals/evidence.md": [coverage, measurements, comparison, meters],
    "docs/operate/sizing.md": [applications, items, permits, lists],
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--check", action="store_true", help="fail if a table differs, and change nothing")
    checks, figures = parser.parse_args().check, json.loads(FIGURES.read_text(encoding="utf-8"))
    for name, tables in PAGES.items():
        before = (REPOSITORY / name).read_text(encoding="utf-8")
        text, *parts = before.split(BEGIN)
        for write, part in zip(tables, parts, strict=True):
            text += f"{BEGIN}\n{write(figures)}\n{part[part.index(END) :]}"
        if not checks:
            (REPOSITORY / name).write_text(text, encoding="utf-8")
        elif text != before:
            sys.exit(f"{name} differs from bench/figures.json. Run `make figures`.")


if __name__ == "__main__":
    main()
