"""Measures the processor time of a page of each list while one node grows to a million licenses and customers.

.venv/bin/python bench/lists.py USHER [--before USHER] [--sizes N N N]
"""

from __future__ import annotations

import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness import arguments_of, node_on_disk, table, tell
from usher_kit import Client, Node, until
from usher_kit.figures import origin_of, record

IMPORTED_AT_ONCE = 100_000
# Each page is requested `REPEATS` times or for `SECONDS`, whichever ends first.
REPEATS, SECONDS = 30, 0.5
INDEXING_CALLS = 8

PAGES = (
    "/licenses?limit=50",
    "/licenses?sort=customer",
    "/licenses?sort=in_use&order=desc",
    "/licenses?sort=ends&status=active&plan=pro",
    "/licenses?sort=customer&status=revoked",
    "/licenses?sort=customer&customer=CRM-0004711",
    "/licenses?sort=customer&search=CRM-0004711",
    "/licenses?sort=customer&search=no+such+name",
    "/licenses?sort=customer&search=optics",
    "/customers?sort=name",
    "/customers?sort=name&search=buyer4711@example.com",
    "/summary",
)


def page_ms(node: Node, admin: Client, path: str) -> float:
    before = node.processor_seconds()
    admin.must("GET", path)
    return (node.processor_seconds() - before) * 1000


def export_ms(node: Node, admin: Client) -> float:
    """The time for a page of 200 rows while a sorted list is read from its start."""
    before, end, cursor, pages = node.processor_seconds(), time.monotonic() + SECONDS, "", 0
    while cursor is not None and time.monotonic() < end:
        cursor = admin.must("GET", f"/licenses?sort=customer&limit=200{cursor and '&cursor='}{cursor}")["next_cursor"]
        pages += 1
    return (node.processor_seconds() - before) * 1000 / pages


def plan_preview(node: Node, admin: Client) -> dict[str, float]:
    """Previews a change that affects every license, while another client keeps changing the ledger."""
    change = {"seats": 1, "holder": "user"}
    waits: list[float] = []
    before = node.processor_seconds()
    admin.must("POST", "/plans/pro/preview", change)
    alone = (node.processor_seconds() - before) * 1000
    with ThreadPoolExecutor() as pool:
        preview = pool.submit(admin.must, "POST", "/plans/pro/preview", change)
        while not waits or not preview.done():
            start = time.monotonic()
            admin.must("PATCH", "/products/coditect", {"name": f"Coditect {len(waits)}"})
            waits.append((time.monotonic() - start) * 1000)
    return {"preview of a plan's change, ms": alone, "longest other change meanwhile, ms": max(waits)}


def measure(node: Node, admin: Client, usher: Path) -> dict[str, float]:
    node.restart(usher=usher.resolve())
    # The allocator needs a second to return the memory that the node used during startup.
    time.sleep(2)
    figures = {"memory after the start, MiB": node.memory("RssAnon") / 2**20}
    figures["first sorted page after the start, ms"] = page_ms(node, admin, PAGES[1])
    figures["page of a sorted export, ms"] = export_ms(node, admin)
    before = node.processor_seconds()
    figures["first overview after the start, ms"] = page_ms(node, admin, "/summary")
    # A call works on the overview's index for a limited time, and the next one continues.
    for _ in range(INDEXING_CALLS):
        admin.must("GET", "/summary")
    # The node reads the usage of past hours in the background. Wait for that, so that it does not count as page time.
    until(lambda: admin.must("GET", "/summary")["counted_from"], "the past hours", within=300, every=0.1)
    figures["all overviews until it is indexed, ms"] = (node.processor_seconds() - before) * 1000
    for path in PAGES:
        page_ms(node, admin, path)
        end = time.monotonic() + SECONDS
        times = [page_ms(node, admin, path) for _ in range(REPEATS) if time.monotonic() < end]
        figures[f"{path}, ms"] = statistics.median(times)
    figures["memory after all pages, MiB"] = node.memory("RssAnon") / 2**20
    return figures


def main() -> None:
    parser = arguments_of(__doc__)
    parser.add_argument("--before", type=Path, help="another build, which is measured on the same data")
    parser.add_argument("--sizes", type=int, nargs="+", default=[10_000, 100_000, 1_000_000])
    asked = parser.parse_args()
    origin = origin_of(asked.usher)
    results: dict[Path, list[dict[str, float]]] = {usher: [] for usher in (asked.before, asked.usher) if usher}
    with node_on_disk(asked.usher) as (node, admin):
        for stored, size in zip([0, *asked.sizes], asked.sizes):
            tell(f"growing to {size} licenses")
            node.restart()
            before = node.processor_seconds()
            for first in range(stored, size, IMPORTED_AT_ONCE):
                node.command("import", table(node, range(first, min(size, first + IMPORTED_AT_ONCE))))
            imported = (node.processor_seconds() - before) * 1e6 / (size - stored)
            for usher, columns in results.items():
                columns.append(measure(node, admin, usher))
            results[asked.usher][-1] |= {"import of a row, µs": imported, **plan_preview(node, admin)}
    for usher, columns in results.items():
        print(f"\n{usher!s:56}" + "".join(f"{size:12,}" for size in asked.sizes))
        for name in columns[0]:
            print(f"{name:56}" + "".join(f"{column[name]:12.2f}" for column in columns))
    rows = {name: [round(column[name], 2) for column in results[asked.usher]] for name in results[asked.usher][0]}
    record("bench-lists", origin, {"licenses": asked.sizes, "rows": rows}, errors=0)


if __name__ == "__main__":
    main()
