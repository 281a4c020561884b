"""Measures acquires on three nodes while a burst of Stripe's webhooks creates licenses.

    PYTHONPATH=tests/upgrade unshare --net .venv/bin/python tests/selling/burst.py target/release/usher

Eight senders each send the next webhook, on a new connection, as soon as the last one is answered. They and the
stand-in take the place of Stripe's machines, so they run at idle priority, and the requests are signed in advance.
The nodes and the clients that take seats run at normal priority.
"""

import argparse
import contextlib
import http.client
import json
import multiprocessing
import os
import socket
import statistics
import subprocess
import tempfile
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from urllib.parse import urlsplit

from servers import three_nodes
from stand_in import Endpoint, Json, Stripe, sign
from vendor import Vendor

CLIENTS, SENDERS = 2, 8
CALM_SECONDS, PAUSE_SECONDS = 5, 0.005

Period = tuple[float, float]


def take_seats(url: str, key: str, samples: Path) -> None:
    """Writes the start and the end of each acquire."""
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
    """Applies to all threads of this process, also to later ones."""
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


def send(endpoint: Endpoint, request: bytes) -> bytes:
    url = urlsplit(endpoint.urls[0])
    with socket.socket() as connection, connection.makefile("rb") as answer:
        connection.connect((url.hostname, url.port))
        connection.sendall(request)
        return answer.read()


def one_round(vendor: Vendor, webhooks: int) -> dict[str, Period]:
    endpoint = vendor.endpoint
    endpoint.mode, endpoint.held = "hold", []
    while len(endpoint.held) < webhooks:
        vendor.stripe.complete_checkout(vendor.start())
    requests = [prepare(endpoint, event) for event in endpoint.held[:webhooks]]
    time.sleep(CALM_SECONDS + 1)
    start = time.monotonic()
    with ThreadPoolExecutor(SENDERS) as pool:
        assert all(b"accepted" in answer for answer in pool.map(partial(send, endpoint), requests))
    received = time.monotonic()
    while vendor.usher.must("GET", "/billing/settings")["pending"]:
        time.sleep(0.25)
    return {
        "calm": (start - CALM_SECONDS, start),
        "receiving": (start, received),
        "until done": (start, time.monotonic()),
    }


def report(samples: Path, rounds: list[dict[str, Period]]) -> None:
    calls = [tuple(map(float, line.split())) for line in samples.read_text().splitlines()]
    p99 = {}
    for name in rounds[0]:
        periods = [each[name] for each in rounds]
        ms = [(end - start) * 1000 for start, end in calls if any(a <= start < b for a, b in periods)]
        p99[name] = statistics.quantiles(ms, n=100, method="inclusive")[98]
        print(
            f"{name:<11}{statistics.mean(b - a for a, b in periods):5.1f} s a round, {len(ms):6} acquires, "
            f"p50 {statistics.median(ms):.1f} ms, p99 {p99[name]:.1f} ms = {p99[name] / p99['calm']:.2f} x calm"
        )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("usher", type=Path)
    parser.add_argument("--webhooks", type=int, default=500)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    if Path("/proc/net/route").read_text().splitlines()[1:]:
        parser.error("run this with `unshare --net`")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    stripe = Stripe()
    with (
        tempfile.TemporaryDirectory() as folder,
        three_nodes(options.usher.resolve(), Path(folder), f"stripe.api_url={stripe.url}") as nodes,
    ):
        vendor, samples = Vendor(nodes, stripe), Path(folder) / "samples"
        arguments = (nodes.cluster.leader().api, vendor.buy().key, samples)
        vendor.settle()
        spawn = multiprocessing.get_context("spawn")
        clients = [spawn.Process(target=take_seats, args=arguments, daemon=True) for _ in range(CLIENTS)]
        for client in clients:
            client.start()
        run_at_idle_priority()
        rounds = [one_round(vendor, options.webhooks) for _ in range(options.rounds)]
        for client in clients:
            assert client.is_alive(), "an acquire failed"
            client.kill()
        report(samples, rounds)


if __name__ == "__main__":
    main()
