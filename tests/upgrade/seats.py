"""The load while the nodes are replaced."""

from __future__ import annotations

from usher_kit import Cluster, Failed
from usher_kit.applications import Applications, Passing

HELD = 20
# Applications that acquire and release all the time.
PASSING = 3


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
