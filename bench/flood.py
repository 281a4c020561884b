"""Floods three nodes with one customer's keys, and measures what the nodes store and what another customer notices.

    .venv/bin/python bench/flood.py USHER [--seconds N] [--out FILE]

Each node may allocate 400 MB. The phases are: no load; invalid requests at full speed, which only take processor time;
acquires with a revoked key; acquires and releases with a valid key. The last two take `--seconds` each.
Compare the other customer's p99 in those with that of the second phase, "busy cores".
"""

from __future__ import annotations

import contextlib
import itertools
import json
import multiprocessing
import re
import selectors
import socket
import sys
import time
import urllib.parse
from collections import Counter
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Any

from harness import arguments_of, tell, write_results
from usher_kit import Cluster, Failed, Node, cluster_on_disk, expect
from usher_kit.figures import samples

CAP_BYTES = 400_000_000
CONNECTIONS = 64
SEATS = 100
# A full budget equals this many hours of refills.
HOURS_SAVED = 4
# Each second, the other customer starts this many sessions, is refused once, and reads one statistic.
ROUNDS_PER_SECOND = 10
LIMITED_WITHIN = 120
MIB = 2**20


class Flooder:
    """One connection that sends its next call as soon as the last one is answered."""

    def __init__(self, url: str, key: str, number: int) -> None:
        address = urllib.parse.urlsplit(url)
        self.socket = socket.create_connection((address.hostname, address.port))
        self._acquire = self._request("acquire", {"license_key": key, "hardware_id": f"flooding-machine-{number}"})
        self._received = b""
        self.socket.sendall(self._acquire)

    @staticmethod
    def _request(verb: str, body: dict[str, str]) -> bytes:
        text = json.dumps(body)
        head = f"POST /api/v1/licenses/{verb} HTTP/1.1\r\nHost: usher\r\nContent-Type: application/json\r\n"
        return f"{head}Content-Length: {len(text)}\r\n\r\n{text}".encode()

    def receive(self) -> str | None:
        """Reads what has arrived. After a complete answer, sends the next call and returns the answer's code."""
        part = self.socket.recv(65_536)
        if not part:
            raise ConnectionError("the node closed the connection")
        self._received += part
        head, _, body = self._received.partition(b"\r\n\r\n")
        length = re.search(rb"content-length: (\d+)", head)
        if not length or len(body) < int(length[1]):
            return None
        self._received, answer = b"", json.loads(body)
        session = answer.get("session_id")
        self.socket.sendall(self._request("release", {"session_id": session}) if session else self._acquire)
        return "granted" if session else str(answer.get("code", "released"))


def flood(urls: list[str], key: str, parent: Connection) -> None:
    """Runs until the parent sends something, and answers with the number of each result."""
    results: Counter[str] = Counter()
    selector = selectors.DefaultSelector()
    selector.register(parent, selectors.EVENT_READ)
    try:
        for number in range(CONNECTIONS):
            flooder = Flooder(urls[number % len(urls)], key, number)
            selector.register(flooder.socket, selectors.EVENT_READ, flooder)
        while all(ready := [event.data for event, _ in selector.select()]):
            results.update(filter(None, map(Flooder.receive, ready)))
    except OSError as error:
        results[repr(error)] += 1
    parent.recv()
    parent.send(results)


@contextlib.contextmanager
def flooding(cluster: Cluster, key: str | None, results: dict[str, int]) -> Iterator[None]:
    """Floods from another process, so that the other customer's calls do not wait for this interpreter."""
    if key is None:
        yield
        return
    ours, theirs = multiprocessing.Pipe()
    process = multiprocessing.Process(target=flood, args=(cluster.urls, key, theirs))
    process.start()
    try:
        yield
        ours.send("stop")
        results.update(ours.recv())
    finally:
        process.kill()
        process.join()


def sell(cluster: Cluster, name: str, seats: int) -> tuple[str, str]:
    """The id and the key of a new customer's license."""
    customer = cluster.must("POST", "/customers", {"name": name})["id"]
    sold = cluster.must("POST", "/licenses", {"plan": "flood", "customer": customer, "seats": seats})
    return sold["id"], sold["license_key"]


class Neighbour:
    """Another customer, whose calls must all work."""

    def __init__(self, cluster: Cluster) -> None:
        self._clients = [(node.client(timeout=5), node.client(cluster.token, timeout=5)) for node in cluster.nodes]
        self._rounds = itertools.count()
        _, self._key = sell(cluster, "Neighbour", 1_000)
        self.full, self._full_key = sell(cluster, "Neighbour with one seat", 1)
        cluster.anonymous().must(
            "POST", "/licenses/acquire", {"license_key": self._full_key, "hardware_id": "the-only-seat"}
        )

    def round(self, phase: Phase) -> None:
        number = next(self._rounds)
        application, admin = self._clients[number % 3]

        def call(name: str, status: int, path: str, body: dict[str, str] | None = None) -> Any:
            begun = time.monotonic()
            answered, answer = application.call("POST", path, body) if body else admin.call("GET", path)
            phase.ms.setdefault(name, []).append((time.monotonic() - begun) * 1_000)
            expect(answered == status, f"the other customer's {name} works: {answered} {answer}")
            return answer

        machine = {"hardware_id": f"neighbour-{number}"}
        seat = call("acquire", 200, "/licenses/acquire", {"license_key": self._key, **machine})
        call("release", 200, "/licenses/release", {"session_id": seat["session_id"]})
        phase.neighbour_records += 2
        if number % ROUNDS_PER_SECOND == 0:
            refusal = call("refusal", 409, "/licenses/acquire", {"license_key": self._full_key, **machine})
            expect("explanation_url" in refusal, "the other customer's refusal is recorded")
            phase.neighbour_records += 1
            call("figure", 200, f"/licenses/{self.full}/analytics/peaks")


@dataclass
class Phase:
    """What was measured during one kind of load. Memory and disk are those of the largest node."""

    name: str
    seconds: float = 0
    results: dict[str, int] = field(default_factory=dict)
    ms: dict[str, list[float]] = field(default_factory=dict)
    memory_mib: list[float] = field(default_factory=list)
    disk_growth_mib: float = 0
    records: int = 0
    neighbour_records: int = 0

    def p99(self, call: str) -> float:
        times = sorted(samples(self.ms.get(call), f"{call} in the phase {self.name}"))
        return times[len(times) * 99 // 100]


def memory_mib(node: Node) -> float:
    return node.memory() / MIB


def disk_mib(node: Node) -> float:
    blocks = 0
    for file in node.data.rglob("*"):
        with contextlib.suppress(FileNotFoundError):
            blocks += file.stat().st_blocks
    return blocks * 512 / MIB


def measure(
    cluster: Cluster, neighbour: Neighbour, phase: Phase, seconds: float, key: str | None, limited: str | None = None
) -> Phase:
    """Floods with a key for some time, and then until the license `limited` is listed as limited."""

    def is_listed() -> bool:
        return any(item["license"] == limited for item in cluster.must("GET", "/cluster/limits")["limited"])

    tell(f"{phase.name} for {seconds:.0f} s")
    records, disks = cluster.must("GET", "/cluster")["audit"]["size"], [disk_mib(node) for node in cluster.nodes]
    begun = time.monotonic()
    with flooding(cluster, key, phase.results):
        while phase.seconds < seconds or (limited and not is_listed()):
            expect(phase.seconds < seconds + LIMITED_WITHIN, "the operator sees who is limited")
            for _ in range(ROUNDS_PER_SECOND):
                time.sleep(1 / ROUNDS_PER_SECOND)
                neighbour.round(phase)
            phase.memory_mib.append(max(map(memory_mib, cluster.nodes)))
            phase.seconds = time.monotonic() - begun
    phase.records = cluster.must("GET", "/cluster")["audit"]["size"] - records - phase.neighbour_records
    phase.disk_growth_mib = max(disk_mib(node) - before for node, before in zip(cluster.nodes, disks, strict=True))
    return phase


def check(phase: Phase, results: set[str], records_per_hour: int) -> None:
    expect(set(phase.results) == results, f"the flood got exactly {results}: {phase.results}")
    # `CONNECTIONS` allows for the audit records of calls that were still in flight when the previous phase ended.
    bound = 3 * records_per_hour * (HOURS_SAVED + phase.seconds / 3_600) + CONNECTIONS
    expect(phase.records <= bound, f"{phase.records} audit records are within the budgets' {bound:.0f}")


def run_phases(cluster: Cluster, seconds: float) -> list[Phase]:
    cluster.wait_until_agreed()
    cluster.must("POST", "/products", {"code": "flood", "name": "Flood", "key_prefix": "FLOOD"})
    plan = {"product": "flood", "code": "flood", "name": "Flood", "seats": 1, "ttl_seconds": 86_400}
    cluster.must("POST", "/plans", plan)
    neighbour = Neighbour(cluster)
    (revoked, revoked_key), (valid, valid_key) = (sell(cluster, name, SEATS) for name in ("Revoked", "Valid"))
    cluster.must("POST", f"/licenses/{revoked}/revoke", {"reason": "The key was published."})
    limits = cluster.must("GET", "/cluster/limits")["settings"]

    calm = measure(cluster, neighbour, Phase("calm"), seconds / 5, None)
    busy = measure(cluster, neighbour, Phase("busy cores"), seconds / 5, "")
    refusals = measure(cluster, neighbour, Phase("refusals"), seconds, revoked_key, revoked)
    check(refusals, {"LICENSE_REVOKED"}, limits["refusals_per_hour"] + SEATS)
    churn = measure(cluster, neighbour, Phase("churn"), seconds, valid_key, valid)
    sessions_per_hour = min(limits["sessions_per_seat_hour"] * (SEATS + 10), limits["sessions_per_hour_max"])
    check(churn, {"granted", "released", "RATE_LIMITED"}, 2 * sessions_per_hour)
    stored = cluster.must("GET", "/cluster/limits")["sessions_stored"]
    expect(stored <= limits["sessions_stored_max"], f"{stored} sessions fit into the room")
    # The flooded license's statistics keep its records in memory, unless there are too many to be read.
    for node in cluster.nodes:
        status, answer = node.client(cluster.token, timeout=60).call("GET", f"/licenses/{valid}/analytics/peaks")
        most = re.match(r"from: more than (\d+) records", answer.get("detail", ""))
        expect(
            status == 200 or (most and int(most[1]) < churn.records),
            f"the flooded license's figures are answered: {status} {answer}",
        )
    churn.memory_mib.append(max(map(memory_mib, cluster.nodes)))
    cluster.wait_until_agreed()
    return [calm, busy, refusals, churn]


def run(usher: Path, seconds: float, *settings: str) -> list[Phase]:
    with cluster_on_disk(usher) as cluster:
        for node in cluster.nodes:
            node.wrapper = ["prlimit", f"--data={CAP_BYTES}"]
        cluster.restart(*settings)
        try:
            return run_phases(cluster, seconds)
        finally:
            # If a node has crashed, report the crash. The error of a failed call would not show the cause.
            for node in cluster.nodes:
                node.check_runs()


def report(phases: list[Phase]) -> None:
    print(f"\n{'PHASE':11}{'CALLS/S':>8}{'RECORDS':>9}{'DISK MIB':>10}  MEMORY MIB AFTER EACH QUARTER, AND MAXIMUM")
    for phase in phases:
        memory = samples(phase.memory_mib, f"memory in the phase {phase.name}")
        quarters = " ".join(f"{memory[(len(memory) - 1) * quarter // 4]:4.0f}" for quarter in (1, 2, 3, 4))
        rate, disk = sum(phase.results.values()) / phase.seconds, phase.disk_growth_mib
        print(f"{phase.name:11}{rate:8.0f}{phase.records:9}{disk:+10.1f}  {quarters}, {max(memory):4.0f}")
    calm, busy, *_ = phases
    print("\nThe other customer's p99 in ms, and its ratios to `calm` and to `busy cores`")
    for call in calm.ms:
        cells = (
            f"{phase.name} {phase.p99(call):.1f} ({phase.p99(call) / calm.p99(call):.1f}, "
            f"{phase.p99(call) / busy.p99(call):.1f})"
            for phase in phases
        )
        print(f"{call:9}" + "".join(f"{cell:32}" for cell in cells).rstrip())


def main() -> None:
    parser = arguments_of(__doc__, has_out=True)
    parser.add_argument("--seconds", type=float, default=600, help="the duration of each flood")
    options = parser.parse_args()
    phases = run(options.usher, options.seconds)
    report(phases)
    write_results(options.out, [asdict(phase) for phase in phases])


if __name__ == "__main__":
    try:
        main()
    except Failed as failure:
        sys.exit(f"flood: {failure}")
