"""Measures acquires on three nodes while a burst of Stripe's webhooks creates licenses.

    tests/kit/without-network.sh .venv/bin/python -m tests.selling.burst target/dist/usher

The webhooks go to the leader, each on a new connection, in two ways. "in turn": eight senders each wait for an answer,
so the server sets the pace. "at once": all are sent before the first answer is read.

The senders and the stand-in take the place of Stripe's machines, so they run at idle priority, and the requests are
signed in advance. The nodes and the clients that take seats run at normal priority.

The exit status is 1 if a p99 is more than 1.5 times that of the calm seconds before the bursts.
"""

import argparse
import contextlib
import http.client
import json
import multiprocessing
import os
import socket
import statistics
import sys
import tempfile
import time
import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import urlsplit

from usher_kit import figures, require_isolation

from .servers import three_nodes
from .stand_in import Endpoint, Json, Stripe, sign
from .vendor import Vendor

CLIENTS, SENDERS = 2, 8
CALM_SECONDS, PAUSE_SECONDS = 5, 0.005
RATIO_MAX = 1.5

# After this long without a call to Stripe, the billing worker counts as idle. Its own pauses are shorter.
QUIET_SECONDS = 1

Period = tuple[float, float]
Sender = Callable[[Endpoint, list[bytes]], list[bytes]]


def take_seats(url: str, key: str, samples: Path) -> None:
    """Acquires seats in a loop, and writes the start and end time of each acquire to `samples`."""
    connection = http.client.HTTPConnection(urlsplit(url).netloc)

    def post(action: str, body: Json) -> Json:
        connection.request("POST", f"/api/v1/licenses/{action}", json.dumps(body), {"content-type": "application/json"})
        return dict(json.loads(connection.getresponse().read() or "{}"))

    with samples.open("a", buffering=1) as file:
        while True:
            start = time.monotonic()
            session = post("acquire", {"license_key": key, "hardware_id": uuid.uuid4().hex})["session_id"]
            file.write(f"{start} {time.monotonic()}\n")
            post("release", {"session_id": session})
            time.sleep(PAUSE_SECONDS)


def run_at_idle_priority() -> None:
    """Sets idle scheduling priority for all threads of this process, including future ones."""
    for thread in Path("/proc/self/task").iterdir():
        with contextlib.suppress(ProcessLookupError):
            os.sched_setscheduler(int(thread.name), os.SCHED_IDLE, os.sched_param(0))


def prepare(endpoint: Endpoint, event: Json) -> bytes:
    url, body = urlsplit(endpoint.urls[0]), endpoint.body(event)
    head = (
        f"POST {url.path} HTTP/1.1\r\nhost: {url.netloc}\r\nconnection: close\r\ncontent-type: application/json\r\n"
        f"stripe-signature: {sign(body, endpoint.secret)}\r\ncontent-length: {len(body)}\r\n\r\n"
    )
    return head.encode() + body


def send_at_once(endpoint: Endpoint, requests: list[bytes]) -> list[bytes]:
    """Sends all requests before reading any answer. Returns the answers."""
    url = urlsplit(endpoint.urls[0])
    with contextlib.ExitStack() as opened:
        connections = [opened.enter_context(socket.create_connection((url.hostname, url.port))) for _ in requests]
        for connection, request in zip(connections, requests, strict=True):
            connection.sendall(request)
        return [opened.enter_context(connection.makefile("rb")).read() for connection in connections]


def send_in_turn(endpoint: Endpoint, requests: list[bytes]) -> list[bytes]:
    with ThreadPoolExecutor(SENDERS) as pool:
        return list(pool.map(lambda request: send_at_once(endpoint, [request])[0], requests))


WAYS: dict[str, Sender] = {"in turn": send_in_turn, "at once": send_at_once}


def wait_for_jobs(vendor: Vendor) -> float:
    """Waits for the billing jobs, and returns the time of the last call to Stripe.

    It polls the node only after the calls have stopped, because polling adds load.
    """
    calls = [time.monotonic()]
    vendor.stripe.before = lambda _: calls.append(time.monotonic())
    while time.monotonic() - calls[-1] < QUIET_SECONDS or vendor.usher.must("GET", "/billing/settings")["pending"]:
        time.sleep(QUIET_SECONDS)
    return calls[-1]


def one_round(vendor: Vendor, webhooks: int, send: Sender) -> dict[str, Period]:
    endpoint = vendor.endpoint
    endpoint.mode, endpoint.held = "hold", []
    while len(endpoint.held) < webhooks:
        vendor.stripe.complete_checkout(vendor.start())
    requests = [prepare(endpoint, event) for event in endpoint.held[:webhooks]]
    time.sleep(CALM_SECONDS + 1)
    start = time.monotonic()
    answers = send(endpoint, requests)
    received = time.monotonic()
    refused = [answer for answer in answers if b"accepted" not in answer]
    assert not refused, f"{len(refused)} webhooks were not accepted, such as {refused[0]!r}"
    return {
        "calm": (start - CALM_SECONDS, start),
        "receiving": (start, received),
        "until done": (start, wait_for_jobs(vendor)),
    }


def report(way: str, samples: Path, rounds: list[dict[str, Period]]) -> float:
    """Prints the results. Returns the highest ratio of a p99 during a burst to the p99 without one."""
    calls = [tuple(map(float, line.split())) for line in samples.read_text().splitlines()]
    p99 = {}
    for name in rounds[0]:
        periods = [each[name] for each in rounds]
        ms = [(end - start) * 1000 for start, end in calls if any(a <= start < b for a, b in periods)]
        # Quantiles need two values.
        figures.samples(ms[1:], f"acquire in the period {name}")
        p99[name] = statistics.quantiles(ms, n=100, method="inclusive")[98]
        print(
            f"{way}: {name:<11}{statistics.mean(b - a for a, b in periods):5.1f} s a round, {len(ms):6} acquires, "
            f"p50 {statistics.median(ms):.1f} ms, p99 {p99[name]:.1f} ms = {p99[name] / p99['calm']:.2f} x calm"
        )
    return max(p99.values()) / p99["calm"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("usher", type=Path)
    parser.add_argument("--webhooks", type=int, default=500)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    require_isolation()
    stripe = Stripe()
    with (
        tempfile.TemporaryDirectory() as folder,
        three_nodes(options.usher.resolve(), Path(folder), f"stripe.api_url={stripe.url}") as nodes,
    ):
        vendor, samples = Vendor(nodes, stripe), Path(folder) / "samples"
        leader = nodes.cluster.leader().url
        arguments = (leader, vendor.buy().key, samples)
        vendor.settle()
        vendor.endpoint.urls = [f"{leader}/api/v1/billing/webhook"]
        spawn = multiprocessing.get_context("spawn")
        clients = [spawn.Process(target=take_seats, args=arguments, daemon=True) for _ in range(CLIENTS)]
        for client in clients:
            client.start()
        run_at_idle_priority()
        rounds: dict[str, list[dict[str, Period]]] = {way: [] for way in WAYS}
        for _ in range(options.rounds):
            for way, send in WAYS.items():
                rounds[way].append(one_round(vendor, options.webhooks, send))
        for client in clients:
            assert client.is_alive(), "an acquire failed"
            client.kill()
        worst = max(report(way, samples, rounds[way]) for way in WAYS)
    if worst > RATIO_MAX:
        sys.exit(f"the p99 of an acquire rose to {worst:.2f} x calm; the limit is {RATIO_MAX}")


if __name__ == "__main__":
    main()
