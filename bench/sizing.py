"""Measures the memory, disk space and processor time that one more license, session or activation takes on one node.

.venv/bin/python bench/sizing.py USHER [COUNT]

Each kind is created twice on a new node. Only the second time counts, when the node's caches are full.
"""

from __future__ import annotations

import hashlib
import http.client
import json
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from harness import large_license, node_on_disk, table
from usher_kit import Client, Json, Node, expect
from usher_kit.figures import origin_of, record

CONNECTIONS = 16
PROGRAM = {"app": "Studio", "version": "4.2.0", "os": "Linux", "sdk": "usher-python/0.3.0"}


def licenses(node: Node, _: Client, numbers: range) -> None:
    for first in numbers[::5_000]:
        node.command("import", table(node, range(first, min(first + 5_000, numbers.stop))))


def seats(plan: str, node: Node, admin: Client, numbers: range, *, release: bool = False) -> None:
    """Acquires as the SDKs do, with a hardware hash, hardware parts and a host name."""
    key = large_license(admin, plan)

    def run(part: range) -> None:
        connection = http.client.HTTPConnection(node.addresses.api)

        def post(call: str, body: Json, headers: dict[str, str]) -> Json:
            headers["Content-Type"] = "application/json"
            connection.request("POST", f"/api/v1/licenses/{call}", json.dumps(body).encode(), headers)
            response = connection.getresponse()
            answer: Json = json.load(response)
            expect(response.status == 200, f"the {call} succeeds", answer)
            return answer

        for number in part:
            mark = hashlib.sha256(str(number).encode()).hexdigest()
            client = {**PROGRAM, "hostname": f"desk-{number:07}", "instance": mark[:32]}
            body = {"license_key": key, "hardware_id": mark, "client": client}
            hardware = ",".join(mark[start : start + 32] for start in (0, 16, 32))
            seat = post("acquire", body, {"Usher-Protocol": "2", "Usher-Machine": mark, "Usher-Hardware": hardware})
            if release:
                post("release", {"session_id": seat["session_id"]}, {})
        connection.close()

    with ThreadPoolExecutor(CONNECTIONS) as pool:
        list(pool.map(run, (numbers[first::CONNECTIONS] for first in range(CONNECTIONS))))


KINDS: dict[str, Callable[[Node, Client, range], None]] = {
    "license with its customer": licenses,
    "live session": partial(seats, "pro"),
    "released session": partial(seats, "pro", release=True),
    "activation": partial(seats, "home"),
}


def usage(node: Node, admin: Client) -> tuple[float, float, float]:
    # Reading the history writes a checkpoint. Then wait for the allocator to return its memory.
    admin.must("GET", "/audit?limit=1")
    time.sleep(3)
    return node.memory("RssAnon"), (node.data / "state.redb").stat().st_blocks * 512, node.processor_seconds() * 1e6


def main(usher: str, count: str = "100000") -> None:
    size, origin, items = int(count), origin_of(Path(usher)), {}
    print(f"{'':28}{'MEMORY, B':>12}{'DISK, B':>12}{'CPU, µS':>12}{'EMPTY NODE, MIB':>18}{'BUSY, MIB':>12}")
    for name, create in KINDS.items():
        with node_on_disk(Path(usher)) as (node, admin):
            admin.must("POST", "/plans", {"product": "coditect", "code": "home", "name": "Home", "seat": "activation"})
            empty = node.memory("RssAnon")
            create(node, admin, range(size))
            before = usage(node, admin)
            create(node, admin, range(size, 2 * size))
            memory, disk, processor = ((end - start) / size for start, end in zip(before, usage(node, admin)))
            busy = (before[0] - memory * size) / 2**20
            print(f"{name:28}{memory:12.0f}{disk:12.0f}{processor:12.0f}{empty >> 20:18}{busy:12.0f}", flush=True)
            items[name] = {"memory_bytes": round(memory), "disk_bytes": round(disk), "processor_us": round(processor)}
    record("bench-sizing", origin, {"count": size, "items": items}, errors=0)


if __name__ == "__main__":
    main(*sys.argv[1:])
