"""The load while the nodes are replaced."""

from __future__ import annotations

import time
from contextlib import ExitStack

from usher_client import Seat
from usher_kit import Cluster, Failed, Json, expect
from usher_kit.applications import Applications, Passing

HELD = 20
# The number of applications that acquire and release seats in a loop.
PASSING = 3
# The number of computers that keep their activation and check it every second.
COMPUTERS = 3
# Only one of these jobs fits at a time, so the others wait.
JOBS, CORES, JOB_SECONDS = 3, 8, 0.3


class Seats:
    """Applications that keep their seats, and others that come and go. A context manager."""

    def __init__(self, cluster: Cluster, applications: Applications) -> None:
        self._cluster, self._applications = cluster, applications
        self._running = ExitStack()
        cluster.must("POST", "/products", {"code": "load", "name": "Load", "key_prefix": "LOAD"})
        cluster.must("POST", "/customers", {"name": "Load", "reference": "LOAD"})
        self._license = self._sell("load", seats=HELD + PASSING, ttl_seconds=15, heartbeat_seconds=1, offline="strict")
        names = [f"machine-{number:02}" for number in range(HELD + PASSING)]
        self._sessions = {applications.start(self._license["license_key"], name).session for name in names[:HELD]}
        self._passing = {"seats": Passing(applications, self._license["license_key"], names[HELD:])}
        self._activations: dict[Seat, str | None] = {}
        self._positions: list[int] = []
        self._add_computers()
        self._add_jobs()

    def _sell(self, plan: str, **terms: object) -> Json:
        self._cluster.must("POST", "/plans", {"product": "load", "code": plan, "name": plan, **terms})
        return dict(self._cluster.must("POST", "/licenses", {"plan": f"load:{plan}", "customer": "LOAD"}))

    def _add_computers(self) -> None:
        terms = {"seat": "activation", "check_every_seconds": 1, "moves": 100_000, "allow_chosen_fingerprints": True}
        key = self._sell("desk", seats=COMPUTERS + 1, **terms)["license_key"]
        computers = [self._applications.start(key, f"computer-{number}") for number in range(COMPUTERS)]
        self._activations = {seat: seat.activation for seat in computers}
        self._passing["activations"] = Passing(self._applications, key, ["moving-computer"], Seat.deactivate)

    def _add_jobs(self) -> None:
        key = self._sell("cores", seats=JOBS, units={"cores": {"amount": CORES}})["license_key"]
        names = [f"machine-of-job-{number}" for number in range(JOBS)]
        options = {"use": {"cores": CORES}, "wait": 120, "on_position": self._positions.append}
        self._passing["jobs"] = Passing(self._applications, key, names, lambda _: time.sleep(JOB_SECONDS), **options)

    def __enter__(self) -> Seats:
        for passing in self._passing.values():
            self._running.enter_context(passing)
        return self

    def __exit__(self, *_: object) -> None:
        self._running.close()

    def pause(self) -> None:
        """Starts no more applications until `go_on`."""
        for passing in self._passing.values():
            passing.pause()

    def go_on(self) -> None:
        for passing in self._passing.values():
            passing.go_on()

    def check(self) -> None:
        """Fails if an application saw an error, or no longer has the session or activation with which it started."""
        self._applications.check()
        for passing in self._passing.values():
            passing.check()
        live = self._cluster.must("GET", f"/sessions?license={self._license['id']}&limit=100")["items"]
        if ended := self._sessions - {session["session"] for session in live}:
            raise Failed(f"{len(ended)} of {HELD} sessions have ended")
        expect(all(seat.activation == first for seat, first in self._activations.items()), "activations are kept")

    def report(self) -> None:
        """Prints how many applications, computers and jobs ran. Fails if a part of the load did nothing."""
        counts = {name: sum(passing.passed.values()) for name, passing in self._passing.items()}
        counts["places in the queue"] = len(self._positions)
        print("came and went:", ", ".join(f"{count} {name}" for name, count in counts.items()))
        expect(all(counts.values()), "each part of the load ran", counts)
