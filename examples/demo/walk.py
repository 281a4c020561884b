"""Runs the main licensing scenarios on a cluster of three nodes, with the Python SDK, and prints the results.

python examples/demo/walk.py path/to/usher
"""

from __future__ import annotations

import logging
import shutil
import signal
import sys
import tempfile
import threading
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any, Callable

import usher_client
from apps import App
from catalogue import SHORT_TTL_SECONDS, Catalogue
from usher_client.testing import hardware
from usher_kit import Cable, Cluster, until

CLIENTS = 50
LAPTOP, DESKTOP = "laptop-of-ada", "desktop-of-ada"


class Walk:
    """The scenarios, in order."""

    def __init__(self, cluster: Cluster, states: Path) -> None:
        self._cluster, self._states = cluster, states
        self._catalogue = Catalogue(cluster)

    def _app(self, device: str, key: str, urls: list[str] | None = None) -> App:
        return App(device, key, urls or self._cluster.urls, self._cluster.root_file, self._states)

    def happy_path(self) -> None:
        """an application starts, sends heartbeats and ends"""
        key = self._catalogue.license("short", seats=1)["license_key"]
        with self._app(LAPTOP, key) as app:
            held = app.wait("held")
            took = held["at"] - app.begun
            tell(f"seat acquired after {took:.2f} s, including the start of Python; entitlement gpu = {held['gpu']}")
            time.sleep(2.5)
            tell(f"seat released in {app.close() * 1000:.0f} ms, after two heartbeats")

    def seat_limit(self) -> None:
        """one seat, two devices"""
        key = self._catalogue.license("pro", seats=1)["license_key"]
        with self._app(LAPTOP, key) as laptop:
            laptop.wait("held")
            tell("the laptop acquires the seat")
            with self._app(DESKTOP, key) as desktop:
                refused = desktop.wait("refused")
            tell(f"the desktop is refused: {refused['code']}, {refused['in_use']} of {refused['limit']} in use")
            laptop.close()
        with self._app(DESKTOP, key) as desktop:
            desktop.wait("held")
            tell("the laptop releases the seat, and the desktop acquires it")
            desktop.close()

    def crash(self) -> None:
        """an application is killed and cannot release its seat (ttl 6 s)"""
        key = self._catalogue.license("short", seats=1)["license_key"]
        with self._app(LAPTOP, key) as app:
            app.wait("held")
            app.kill()
        with self._app(LAPTOP, key) as again:
            held = again.wait("held")
            tell(f"killed; after a restart, the same device has its seat again in {held['at'] - again.begun:.2f} s")
            again.kill()
        begun = time.monotonic()
        until(lambda: self._takes_seat(DESKTOP, key), "the seat is free again", every=0.2)
        check(time.monotonic() - again.begun >= SHORT_TTL_SECONDS, "the seat was freed before its ttl had passed")
        tell(f"killed again; another device acquires the seat after {time.monotonic() - begun:.1f} s")

    def _takes_seat(self, device: str, key: str) -> bool:
        """Whether an application gets a seat, which it releases immediately."""
        with self._app(device, key) as app:
            return bool(app.wait("held", "refused")["event"] == "held")

    def offline(self) -> None:
        """the network connection is lost (token life 5 s, offline grace 60 s)"""
        key = self._catalogue.license("short", seats=1)["license_key"]
        cable = Cable(self._cluster.urls[0])
        with self._app(LAPTOP, key, [cable.url]) as app:
            app.wait("held")
            cable.cut()
            begun = time.monotonic()
            app.wait("state", state="grace")
            tell(f"after {time.monotonic() - begun:.1f} s the application is in its offline grace, and continues")
            app.kill()
        with self._app(LAPTOP, key, [cable.url]) as again:
            held = again.wait("held")
            check(held["state"] == "grace", f"it started in {held['state']}")
            tell("killed and restarted without a network: it runs, in its offline grace")
            cable.mend()
            begun = time.monotonic()
            again.wait("state", state="active")
            tell(f"{time.monotonic() - begun:.1f} s after the connection is back, it is active again")
            again.close()

    def expiry(self) -> None:
        """the license expires"""
        now = datetime.now(timezone.utc)
        start, end = now - timedelta(days=365), now + timedelta(seconds=2)
        sold = self._catalogue.license("pro", seats=1, starts_at=start.isoformat(), expires_at=end.isoformat())
        until(lambda: self._cluster.must("GET", f"/licenses/{sold['id']}")["status"] == "expired", "the license ends")
        with self._app(LAPTOP, sold["license_key"]) as app:
            refused = app.wait("refused")
        tell(f"{refused['code']}: {refused['message']}")
        check(refused["renewal_url"] is not None, "the refusal does not say where to renew")

    def activation(self) -> None:
        """pay once, three computers, a year of updates"""
        updates_end = datetime.now(timezone.utc) + timedelta(days=365)
        key = self._catalogue.license("home", seats=3, updates_until=updates_end.isoformat())["license_key"]
        cable = Cable(self._cluster.urls[0])

        def start(computer: str, **options: Any) -> float:
            """Starts and closes the application, and returns the seconds until it had its seat."""
            begun, state_dir = time.monotonic(), str(self._states / computer)
            with hardware(f"{computer}-system", f"{computer}-board", f"{computer}-adapter"):
                seat = usher_client.seat(
                    key, url=cable.url, root=self._cluster.root_file, state_dir=state_dir, **options
                )
            with seat:
                return time.monotonic() - begun

        for computer in ("laptop", "desktop", "old-laptop"):
            start(computer)
        try:
            start("new-laptop")
            check(False, "a fourth computer was activated")
        except usher_client.SeatLimitReached as refused:
            tell(f"three are activated and closed; a fourth is refused, and is shown {len(refused.machines)} computers")
            start("new-laptop", replace=refused.machines[-1].id)
            tell("it replaces one of them, without the vendor")
        cable.cut()
        tell(f"without a network, the laptop starts from its permit in {start('laptop') * 1000:.0f} ms")
        try:
            start("laptop", released=(updates_end + timedelta(days=2)).date(), acquire_timeout=1)
            check(False, "a build after the end of updates has started")
        except usher_client.UpdatesEnded as refused:
            tell(f"a build after the end of updates is refused, also offline: {refused.code}")
        start("laptop")
        tell("the covered build still starts")

    def leader_killed(self) -> None:
        """50 clients send a heartbeat every second while the leader is killed"""
        key = self._catalogue.license("short", seats=CLIENTS)["license_key"]
        lost: list[str] = []
        seats = [
            usher_client.seat(
                key,
                url=self._cluster.urls,
                root=self._cluster.root_file,
                hardware_id=f"workstation-{number:02}",
                state_dir=str(self._states / "fifty"),
                on_lost=lambda change: lost.append(str(change.reason)),
            )
            for number in range(CLIENTS)
        ]
        with ThreadPoolExecutor(CLIENTS) as starting:
            list(starting.map(usher_client.Seat.acquire, seats))
        sessions = [seat.session for seat in seats]
        gaps = Gaps(seats)
        time.sleep(2)
        leader = self._cluster.leader()
        begun = time.monotonic()
        leader.kill()
        self._cluster.leader()
        took = time.monotonic() - begun
        time.sleep(5)
        longest = gaps.stop()
        tell(f"leader {leader.url} killed; another node leads after {took:.2f} s")
        rows = [longest[start : start + 10] for start in range(0, CLIENTS, 10)]
        tell("longest time between two answered heartbeats of each client, in seconds (normally 1.0):")
        for row in rows:
            tell("  " + " ".join(f"{gap:4.1f}" for gap in row))
        kept = sum(seat.session == before and seat.state.entitled for seat, before in zip(seats, sessions))
        check(not lost and kept == CLIENTS, f"{CLIENTS - kept} clients lost their seat: {lost}")
        tell(f"all {kept} clients still have the same session; the longest gap was {max(longest):.1f} s of a 6.0 s ttl")
        for seat in seats:
            seat.release()


class Gaps:
    """Measures the time between answers to each seat's heartbeats."""

    def __init__(self, seats: list[usher_client.Seat]) -> None:
        self._seats, self._stop = seats, threading.Event()
        self._longest = [0.0] * len(seats)
        self._thread = threading.Thread(target=self._watch, daemon=True)
        self._thread.start()

    def _watch(self) -> None:
        heard = [seat.last_contact for seat in self._seats]
        while not self._stop.wait(0.02):
            for number, seat in enumerate(self._seats):
                now, before = seat.last_contact, heard[number]
                if now is not None and before is not None and now != before:
                    self._longest[number] = max(self._longest[number], (now - before).total_seconds())
                heard[number] = now

    def stop(self) -> list[float]:
        self._stop.set()
        self._thread.join()
        return self._longest


def tell(text: str) -> None:
    print(f"    {text}", flush=True)


def check(good: bool, otherwise: str) -> None:
    if not good:
        raise RuntimeError(otherwise)


def walk(usher: str, data: Path) -> None:
    print("Starting three nodes on loopback, with their data on disk …", flush=True)
    with Cluster(Path(usher).absolute(), data / "cluster", "--days", 0) as cluster:
        for node in cluster.nodes:
            tell(f"{node.url}  (process {node.pid})")
        steps = Walk(cluster, data / "apps")
        scenarios: list[Callable[[], None]] = [
            steps.happy_path,
            steps.seat_limit,
            steps.crash,
            steps.offline,
            steps.expiry,
            steps.activation,
            steps.leader_killed,
        ]
        for number, scenario in enumerate(scenarios, start=1):
            print(f"\n{number}. {scenario.__name__.replace('_', ' ').capitalize()}: {scenario.__doc__}", flush=True)
            started = time.monotonic()
            scenario()
            print(f"    done in {time.monotonic() - started:.1f} s", flush=True)


def main() -> int:
    if len(sys.argv) != 2:
        print(__doc__, file=sys.stderr)
        return 64
    # So that SIGTERM also ends the nodes and applications.
    usher_client.exit_on_sigterm()
    # The SDK's warnings are expected here, and the scenarios print their own results.
    logging.getLogger("usher_client").setLevel(logging.CRITICAL)
    data = Path(tempfile.mkdtemp(prefix="usher-demo-"))
    begun = time.monotonic()
    try:
        walk(sys.argv[1], data)
    except (KeyboardInterrupt, SystemExit) as asked:
        print("\nInterrupted. All applications and nodes are stopped.", file=sys.stderr)
        shutil.rmtree(data, ignore_errors=True)
        return 128 + (signal.SIGINT if isinstance(asked, KeyboardInterrupt) else signal.SIGTERM)
    except Exception as error:
        (data / "failure.txt").write_text(traceback.format_exc(), encoding="utf-8")
        print(f"\nFAILED: {type(error).__name__}: {error}", file=sys.stderr)
        print(f"The nodes' logs and a traceback are in {data}", file=sys.stderr)
        return 1
    shutil.rmtree(data, ignore_errors=True)
    print(f"\nAll scenarios succeeded in {time.monotonic() - begun:.0f} s, with real server processes.")
    print("`usher demo` starts three nodes that keep running. Open the address of any node for the console.")
    return 0


if __name__ == "__main__":
    sys.exit(main())
