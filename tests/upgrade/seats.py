"""The load while the nodes are replaced."""

from __future__ import annotations

import threading

from applications import Applications
from cluster import Cluster, Failed
from usher_client import UsherError

HELD = 20
# Applications that acquire and release all the time, and how long each waits between two seats.
PASSING = 3
PAUSE_SECONDS = 0.2


class Seats:
    """Twenty applications that keep a seat each, and three that acquire and release seats. A context manager."""

    def __init__(self, cluster: Cluster, applications: Applications) -> None:
        self._cluster, self._applications = cluster, applications
        cluster.must("POST", "/products", {"code": "load", "name": "Load", "key_prefix": "LOAD"})
        terms = {"seats": HELD + PASSING, "ttl_seconds": 15, "heartbeat_seconds": 1, "offline": "strict"}
        cluster.must("POST", "/plans", {"product": "load", "code": "load", "name": "Load", **terms})
        cluster.must("POST", "/customers", {"name": "Load", "reference": "LOAD"})
        self._license = cluster.must("POST", "/licenses", {"plan": "load:load", "customer": "LOAD"})
        self._over = threading.Event()
        self._acquiring = threading.Event()
        self._acquiring.set()
        self._errors: list[str] = []
        self.passed = 0
        names = [f"machine-{number:02}" for number in range(HELD + PASSING)]
        self._sessions = {applications.start(self._license["license_key"], name).session for name in names[:HELD]}
        self._passing = [threading.Thread(target=self._pass, args=(name,)) for name in names[HELD:]]

    def __enter__(self) -> Seats:
        for application in self._passing:
            application.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._over.set()
        self._acquiring.set()
        for application in self._passing:
            application.join()

    def _pass(self, name: str) -> None:
        seat = self._applications.seat(self._license["license_key"], name)
        try:
            while not self._over.wait(PAUSE_SECONDS):
                self._acquiring.wait()
                with seat:
                    self.passed += 1
        except UsherError as error:
            self._errors.append(f"{name}: {error}")

    def pause(self) -> None:
        """Acquires no more seats until `go_on`. Held seats are kept."""
        self._acquiring.clear()

    def go_on(self) -> None:
        self._acquiring.set()

    def check(self) -> None:
        """Fails if an application saw an error, or no longer has the session with which it started."""
        self._applications.check()
        if self._errors:
            raise Failed("applications got no seat:\n" + "\n".join(self._errors))
        live = self._cluster.must("GET", f"/sessions?license={self._license['id']}&limit=100")["items"]
        if ended := self._sessions - {session["session"] for session in live}:
            raise Failed(f"{len(ended)} of {HELD} sessions have ended")
