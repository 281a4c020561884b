"""The load while the nodes are replaced."""

from __future__ import annotations

import threading
from collections.abc import Iterable

from applications import Applications
from cluster import Cluster, Failed
from usher_client import UsherError

HELD = 20
# Applications that acquire and release all the time, and how long each waits between two seats.
PASSING = 3
PAUSE_SECONDS = 0.2


class Passing:
    """Applications that acquire and release a seat all the time. A context manager."""

    def __init__(self, applications: Applications, license_key: str, names: Iterable[str]) -> None:
        self._applications, self._license_key = applications, license_key
        self._over = threading.Event()
        self._acquiring = threading.Event()
        self._acquiring.set()
        self.errors: list[str] = []
        # How many seats each application has had.
        self.passed = dict.fromkeys(names, 0)
        self._threads = [threading.Thread(target=self._pass, args=(name,)) for name in self.passed]

    def __enter__(self) -> Passing:
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._over.set()
        self._acquiring.set()
        for thread in self._threads:
            thread.join()

    def _pass(self, name: str) -> None:
        seat = self._applications.seat(self._license_key, name)
        while not self._over.wait(PAUSE_SECONDS):
            self._acquiring.wait()
            try:
                with seat:
                    self.passed[name] += 1
            except UsherError as error:
                self.errors.append(f"{name}: {error}")

    def pause(self) -> None:
        """Acquires no more seats until `go_on`."""
        self._acquiring.clear()

    def go_on(self) -> None:
        self._acquiring.set()

    def check(self) -> None:
        """Fails if an application saw an error."""
        if self.errors:
            raise Failed("applications got no seat:\n" + "\n".join(self.errors))


class Seats:
    """Twenty applications that keep a seat each, and three that acquire and release seats. A context manager."""

    def __init__(self, cluster: Cluster, applications: Applications) -> None:
        self._cluster, self._applications = cluster, applications
        cluster.must("POST", "/products", {"code": "load", "name": "Load", "key_prefix": "LOAD"})
        terms = {"seats": HELD + PASSING, "ttl_seconds": 15, "heartbeat_seconds": 1, "offline": "strict"}
        cluster.must("POST", "/plans", {"product": "load", "code": "load", "name": "Load", **terms})
        cluster.must("POST", "/customers", {"name": "Load", "reference": "LOAD"})
        self._license = cluster.must("POST", "/licenses", {"plan": "load:load", "customer": "LOAD"})
        names = [f"machine-{number:02}" for number in range(HELD + PASSING)]
        self._sessions = {applications.start(self._license["license_key"], name).session for name in names[:HELD]}
        self.passing = Passing(applications, self._license["license_key"], names[HELD:])

    def __enter__(self) -> Seats:
        self.passing.__enter__()
        return self

    def __exit__(self, *_: object) -> None:
        self.passing.__exit__()

    def check(self) -> None:
        """Fails if an application saw an error, or no longer has the session with which it started."""
        self._applications.check()
        self.passing.check()
        live = self._cluster.must("GET", f"/sessions?license={self._license['id']}&limit=100")["items"]
        if ended := self._sessions - {session["session"] for session in live}:
            raise Failed(f"{len(ended)} of {HELD} sessions have ended")
