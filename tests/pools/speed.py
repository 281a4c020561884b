"""How quickly freed cores reach the first ticket, and what a long queue with many rules costs another license.

python -m tests.pools.speed USHER [--rounds N]
"""

from __future__ import annotations

import argparse
import contextlib
import json
import multiprocessing
import os
import statistics
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from usher_kit import Cluster, Json, until
from usher_kit.cluster import cluster_on_disk
from usher_kit.figures import samples

from .pool import CORES, Pool, sell

HAND_OVERS, WAITERS, RULES = 300, 1_000, 1_000
# A measurement lasts at least as long as a long poll, so that it includes the cost of renewing the polls.
RATE, SECONDS = 300, 25


def hand_over(pool: Pool) -> Json:
    """Measures the time from the start of a release until the waiting client holds its verified seat."""
    holder, times = pool.seat("first", CORES).acquire(), []
    with ThreadPoolExecutor(1) as thread:
        for number in range(HAND_OVERS):
            is_queued = threading.Event()
            waiter = pool.seat(f"next-{number}", CORES, wait=60, on_position=lambda _, it=is_queued: it.set())
            acquired = thread.submit(waiter.acquire)
            is_queued.wait()
            time.sleep(0.05)
            start = time.perf_counter()
            holder.release()
            holder = acquired.result()
            times.append((time.perf_counter() - start) * 1000)
    holder.release()
    cuts = statistics.quantiles(times, n=100)
    return {"p50_ms": round(cuts[49], 1), "p99_ms": round(cuts[98], 1)}


def wait(pool: Pool) -> None:
    with ThreadPoolExecutor(WAITERS) as threads:
        for number in range(WAITERS):
            threads.submit(pool.seat(f"waiter-{number}", 1, wait=3600).acquire)
            time.sleep(0.01)


@contextlib.contextmanager
def crowded(cluster: Cluster, code: str) -> Iterator[None]:
    """A full license with many rules and many waiting clients. Revoking it ends its tickets."""
    pool = sell(cluster, code)
    limit = {"effect": "maximum", "unit": "cores", "count": CORES}
    rules = [{**limit, "match": {"hosts": [f"rack-{number}-*"]}} for number in range(RULES)]
    cluster.must("PUT", f"/licenses/{pool.license}/rules", {"rules": rules})
    clients = multiprocessing.get_context("spawn").Process(target=wait, args=(pool,))
    with pool.seat("holder", CORES):
        clients.start()
        try:
            path = f"/licenses/{pool.license}"
            until(lambda: cluster.must("GET", path).get("waiting") == WAITERS, "all clients wait", within=180, every=1)
            yield
        finally:
            clients.kill()
            cluster.must("POST", f"/licenses/{pool.license}/revoke", {"reason": "measured"})


def cpu_per_call(cluster: Cluster, plain: Pool) -> float:
    """Returns the CPU microseconds that all three nodes together spend on one call for a license without units."""

    def used() -> float:
        stats = (Path(f"/proc/{node.pid}/stat").read_text().rpartition(")")[2].split() for node in cluster.nodes)
        return sum(int(stat[11]) + int(stat[12]) for stat in stats) / os.sysconf("SC_CLK_TCK")

    before = used()
    load = ["--rate", RATE, "--duration", f"{SECONDS}s", "--warmup", "0s"]
    answers: int = cluster.command("bench", "--license-key", plain.key, *load)["runs"][0]["answers"]
    return (used() - before) / samples(answers, "seat calls") * 1e6


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("usher", type=Path)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    with cluster_on_disk(options.usher) as cluster:
        found = {"hand_over": hand_over(sell(cluster))}
        plain, alone, beside = sell(cluster, "plain", "--offline=strict"), [], []
        for number in range(options.rounds):
            alone.append(cpu_per_call(cluster, plain))
            with crowded(cluster, f"crowded-{number}"):
                beside.append(cpu_per_call(cluster, plain))
    found["cpu_per_call"] = {
        "calls_per_second": RATE,
        "alone_us": [round(cpu) for cpu in alone],
        "beside_the_queue_us": [round(cpu) for cpu in beside],
        "ratio": round(sum(beside) / sum(alone), 3),
    }
    print(json.dumps(found, indent=2))


if __name__ == "__main__":
    main()
