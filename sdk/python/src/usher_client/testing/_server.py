"""`FakeUsher`: the seat calls of docs/reference/api.md over real sockets, with a method for each kind of failure."""

from __future__ import annotations

import contextlib
import json
import tempfile
import threading
import time
from collections import deque
from dataclasses import dataclass, field, replace
from pathlib import Path
from types import TracebackType
from typing import Any, Deque, Dict, Iterator, List, Mapping, Optional, Set, Tuple, Type
from urllib.parse import unquote

from .._api import aseat, seat
from .._async_seat import AsyncSeat
from .._claims import Entitlement
from .._clock import Clock, SystemClock
from .._errors import ConfigurationError
from .._pasted import license_key
from .._seat import Seat
from ._activations import Activation, Activations, check_dates
from ._answers import STATUS, problem_answer, rfc3339
from ._clock import ManualClock
from ._ledger import Ledger, Plan, Problem, Session
from ._meters import Meters
from ._node import Answer, Node, Request
from ._sessions import Sessions
from ._tls import make_tls
from ._users import Users
from ._vendor import Vendor

LICENSE_KEY = "CODITECT-FAKE0-TEST0-FAKE0-TEST0-FAKE0-2JXMW"
TRIAL_KEY = "CODITECT-FAKE0-TEST0-FAKE0-TEST0-DEM00-0Q4PB"
_METHODS = {"licenses/heartbeat": ("PUT",), "licenses/release": ("POST", "DELETE")}
_FIELDS = {
    "activations/check": {"permit", "hardware_id", "client"},
    "activations/deactivate": {"permit", "hardware_id", "license_key"},
    "activations/list": {"license_key"},
    "licenses/acquire": {"license_key", "hardware_id", "jwt_token", "request_id", "replaces", "client", "use"},
    "licenses/check": {"license_key"},
    "licenses/heartbeat": {"session_id"},
    "licenses/release": {"session_id"},
    "licenses/wait": {"ticket", "position", "seconds"},
    "meters/open": {"session_id", "permit", "meter", "replaces"},
    "meters/read": {"session_id", "permit", "meter"},
    "meters/report": {"hold_id", "sequence", "total", "ceiling", "ahead", "offline", "not_counted", "end"},
}


@dataclass
class _Refusal:
    code: str
    calls: Tuple[str, ...]
    times: Optional[int]
    members: Mapping[str, Any] = field(default_factory=dict)


class FakeUsher:
    """A license server in this process, with one license and a trial. A context manager; `close` ends it."""

    def __init__(
        self,
        *,
        seats: int = 1,
        entitlements: Optional[Mapping[str, Entitlement]] = None,
        offline: str = "lenient",
        ttl_seconds: float = 360,
        heartbeat_seconds: int = 300,
        grace_seconds: int = 86_400,
        product: str = "coditect",
        nodes: int = 1,
        clock: Optional[Clock] = None,
        tls: bool = False,
        hostnames: Tuple[str, ...] = ("localhost",),
        certificate: Optional[Mapping[str, Any]] = None,
        users: bool = False,
        seat: str = "floating",
        units: Optional[Mapping[str, int]] = None,
        offline_start: bool = False,
        meters: Optional[Mapping[str, Optional[int]]] = None,
        idle_seconds: Optional[int] = None,
    ) -> None:
        """Create keys and listen. `certificate` overrides claims of the cluster's certificate.

        With `users`, an acquire needs the token of a user who has signed in with `login()`. With `seat="activation"`,
        machines are activated. `units` are amounts such as `{"cores": 64}`. `meters` are allowances such as
        `{"pages": 500}`, with None for unlimited. `plan` has the other terms, and `trial_key` starts a trial.
        """
        self.clock: Clock = clock or SystemClock()
        self.plan = Plan(seats, ttl_seconds, heartbeat_seconds, offline, grace_seconds, entitlements or {}, product)
        if seat not in ("floating", "activation"):
            raise ValueError(f'seat is {seat!r}; give "floating" or "activation".')
        self.plan.seat = seat
        self.plan.units = dict(units or {})
        self.plan.offline_start = offline_start
        self.plan.idle_seconds = idle_seconds
        self.plan.meters = dict(meters or {})
        self.license_key = LICENSE_KEY
        self.trial_key = TRIAL_KEY
        self.latency_seconds = 0.0
        self.requests: List[Request] = []
        self._vendor = Vendor(self.now(), certificate=certificate)
        self._ledger = Ledger(self.plan)
        self._activations = Activations(self._ledger, self._vendor, self.now)
        self._meters = Meters(self.plan, self._check_seat)
        self._users = Users(self.now)
        self._needs_user = users
        self._guard = threading.Condition()
        self._sessions = Sessions(self._ledger, self._vendor, self.now, self._guard)
        self._ignored_headers: Set[str] = set()
        self._refusals: Deque[_Refusal] = deque()
        self._lost_answers = 0
        self._foreign: Dict[int, Answer] = {}
        self._replay: Optional[Answer] = None
        self._directory = tempfile.TemporaryDirectory(prefix="fake-usher-")
        directory = Path(self._directory.name)
        context = make_tls(directory, list(hostnames)) if tls else None
        self._scheme = "https" if tls else "http"
        self._nodes = [Node(index, self._respond, context) for index in range(nodes)]

    # Addresses, settings and state.

    @property
    def url(self) -> str:
        """The first node's URL."""
        return self.urls[0]

    @property
    def urls(self) -> List[str]:
        """The URLs of all nodes."""
        return [f"{self._scheme}://127.0.0.1:{node.port}" for node in self._nodes]

    @property
    def root(self) -> Dict[str, Any]:
        """The vendor's root, as `seat(root=…)` takes it."""
        return self._vendor.root

    @property
    def cluster(self) -> str:
        """The cluster's id, as `verify_token(cluster=…)` takes it."""
        return self._vendor.cluster_id

    @property
    def ca_file(self) -> Optional[str]:
        """The file with the CA's certificate, if the server uses TLS."""
        path = Path(self._directory.name) / "ca.pem"
        return str(path) if path.exists() else None

    @property
    def product_file(self) -> str:
        """The text for `seat(product_file=…)`. Its variables have the prefix `FAKE`."""
        file = {"product": self.plan.product, "urls": self.urls, "variable_prefix": "FAKE", "root": self.root}
        ca = Path(self.ca_file).read_text(encoding="ascii").replace("\n", "") if self.ca_file else None
        return json.dumps({**file, "ca": ca, "trial_key": self.trial_key if self.plan.seat == "activation" else None})

    @property
    def state_dir(self) -> Path:
        """A directory for state files, which is deleted with the server."""
        return Path(self._directory.name) / "state"

    @property
    def environment(self) -> Dict[str, str]:
        """The environment variables for a program that uses this server."""
        variables = {
            "USHER_LICENSE_KEY": self.license_key,
            "USHER_URL": ",".join(self.urls),
            "USHER_ROOT": json.dumps(self.root),
            "USHER_STATE_DIR": str(self.state_dir),
        }
        return {**variables, "USHER_CACERT": self.ca_file} if self.ca_file else variables

    def seat(self, license_key: Optional[str] = None, **overrides: Any) -> Seat:
        """Prepare a seat of this server; `overrides` are arguments of `usher_client.seat`. The key `""` is no key."""
        return seat(self.license_key if license_key is None else license_key, **self._arguments(overrides))

    def aseat(self, license_key: Optional[str] = None, **overrides: Any) -> AsyncSeat:
        """Prepare a seat for asyncio."""
        return aseat(self.license_key if license_key is None else license_key, **self._arguments(overrides))

    def _arguments(self, overrides: Mapping[str, Any]) -> Dict[str, Any]:
        return {
            "url": self.urls,
            "root": self.root,
            "ca_file": self.ca_file,
            "state_dir": self.state_dir,
            "clock": self.clock,
            **overrides,
            # Replace the application's product file with the fake's, so that a test can pass the application's settings
            # unchanged.
            **({"product_file": self.product_file} if overrides.get("product_file") else {}),
        }

    def now(self) -> float:
        """Return the cluster's time. For a `ManualClock` this is its true time, which `set_wall` does not change."""
        return self.clock.true if isinstance(self.clock, ManualClock) else self.clock.now().wall

    @property
    def sessions(self) -> List[Session]:
        """The sessions that hold a seat."""
        with self._guard:
            return self._ledger.live(self.now())

    @property
    def seats_in_use(self) -> int:
        """How many seats are held."""
        with self._guard:
            return self._ledger.seats_in_use(self.now()) + len(self._activations.paid)

    @property
    def units_in_use(self) -> Dict[str, int]:
        """How much of each unit the sessions hold."""
        with self._guard:
            return self._ledger.units_in_use(self.now())

    @property
    def used(self) -> Dict[str, int]:
        """How much of each meter the clients have reported. A release and `seat.meter()` report at once."""
        with self._guard:
            return {name: self._meters.used[name] for name in self.plan.meters}

    @property
    def waiting(self) -> int:
        """How many requests wait in the queue."""
        with self._guard:
            return len(self._ledger.queue(self.now()))

    @property
    def activations(self) -> List[Activation]:
        """The activated machines, without those on trial."""
        with self._guard:
            return self._activations.paid

    def browser(self, page: str, *, allow: bool = True) -> str:
        """Act as the user on the page of a `login()`, and return the URL to which the browser is redirected."""
        with self._guard:
            return self._users.answer(page, allow=allow)

    # Failures.

    def refuse(self, code: str, *calls: str, times: Optional[int] = None, **members: Any) -> None:
        """Refuse `calls` with a problem of this `code`.

        The calls are `acquire`, `heartbeat`, `release`, `wait`, `check`, `deactivate` and `list`, and for meters
        `open`, `report` and `read`; by default all. For the next `times` calls, or until `allow`. `members` go into
        the problem, such as `retry_after=3` or, for a code that only later servers know, `status=503`.
        """
        with self._guard:
            self._refusals.append(_Refusal(code, calls, times, members))

    def allow(self) -> None:
        """End `refuse`, `answer_like_a_portal` and `replay_answers`."""
        with self._guard:
            self._refusals.clear()
            self._foreign.clear()
            self._replay = None

    def lose_answers(self, times: int = 1) -> None:
        """Execute the next calls, but close their connections without an answer."""
        with self._guard:
            self._lost_answers = times

    def answer_like_a_portal(
        self,
        status: int = 200,
        body: bytes = b"<html>Please log in</html>",
        *,
        headers: Optional[Mapping[str, str]] = None,
        node: Optional[int] = None,
    ) -> None:
        """Answer every call like a captive portal or a proxy, at one node or at all nodes, until `allow`."""
        with self._guard:
            foreign = Answer(status, raw=("text/html", body), headers=headers or {})
            self._foreign.update(dict.fromkeys(range(len(self._nodes)) if node is None else [node], foreign))

    def replay_answers(self) -> None:
        """Record the next granted answer, and send it instead of all later grants until `allow`."""
        with self._guard:
            self._replay = Answer(0)

    def ignore_header(self, name: str) -> None:
        """Ignore a header of all later requests, as if a proxy had removed it."""
        with self._guard:
            self._ignored_headers.add(name.lower())

    def revoke_sessions(self) -> None:
        """End every session, as an operator does. The seats are lost at their next heartbeat."""
        with self._guard:
            self._ledger.revoke_all()

    def end_activations(self) -> None:
        """Deactivate every machine, as the customer does in the portal. Each learns of it at its next check."""
        with self._guard:
            for activation in self._activations.paid:
                activation.has_ended = True

    def replace_keys(self) -> None:
        """Move to new cluster keys, from a backup that has no activations. The root and the license key stay."""
        with self._guard:
            self._vendor.replace_cluster()
            self._activations.lose()

    @contextlib.contextmanager
    def cut_off(self) -> Iterator[None]:
        """Make all nodes unreachable inside the block."""
        for node in self._nodes:
            node.stop()
        try:
            yield
        finally:
            for node in self._nodes:
                node.start()

    def stop_node(self, index: int) -> None:
        """Make a node unreachable."""
        self._nodes[index].stop()

    def start_node(self, index: int) -> None:
        """Start the node again."""
        self._nodes[index].start()

    def close(self) -> None:
        """Stop, and delete the state files."""
        self._sessions.is_closed = True
        for node in self._nodes:
            node.close()
        # A permit check of a released seat may still be using the files.
        with contextlib.suppress(OSError):
            self._directory.cleanup()

    def __enter__(self) -> FakeUsher:
        """Return the server, which is already listening."""
        return self

    def __exit__(
        self, kind: Optional[Type[BaseException]], error: Optional[BaseException], trace: Optional[TracebackType]
    ) -> None:
        """Stop."""
        self.close()

    # Requests.

    def _respond(self, request: Request) -> Optional[Answer]:
        self.requests.append(request)
        if self.latency_seconds:
            time.sleep(self.latency_seconds)
        with self._guard:
            if self._ignored_headers:
                known = {name: value for name, value in request.headers.items() if name not in self._ignored_headers}
                request = replace(request, headers=known)
            if request.node in self._foreign:
                return self._foreign[request.node]
            try:
                body = self._serve(request)
                answer = Answer(202 if "ticket" in body else 200, body)
            except Problem as problem:
                answer = problem_answer(problem)
            if not request.path.endswith("/wait"):
                self._guard.notify_all()
            answer = self._replayed(answer)
            answer = replace(answer, headers={**answer.headers, "Usher-Time": rfc3339(self.now())})
            if self._lost_answers > 0:
                self._lost_answers -= 1
                return None
            return answer

    def _replayed(self, answer: Answer) -> Answer:
        if self._replay is None or answer.status != 200 or "chain" not in answer.body:
            return answer
        if self._replay.status == 0:
            self._replay = answer
        return self._replay

    def _serve(self, request: Request) -> Dict[str, Any]:
        if request.path == "/api/v1/branding":
            return {"name": "FakeUsher"}
        if request.path == "/api/v1/user-tokens":
            return self._users.redeem(request.body)
        route = request.path.removeprefix("/api/v1/")
        call = route.rpartition("/")[2]
        allowed = _METHODS.get(route, ("POST",)) if route in _FIELDS else ()
        if request.method not in allowed:
            raise Problem("INVALID_REQUEST", 405 if allowed else 404, "No such call")
        unknown = sorted(set(request.body) - _FIELDS[route])
        if unknown:
            errors = [{"field": name, "problem": "is not a known member"} for name in unknown]
            raise Problem("INVALID_REQUEST", 400, "The request is not understood", errors=errors)
        self._refuse_if_planned(call)
        if route.startswith("meters/"):
            return self._meters.serve(call, request.body)
        key = _normal(request.body.get("license_key"))
        needs_key = "license_key" in (request.body if call == "deactivate" else _FIELDS[route])
        if needs_key and key not in (self.license_key, self.trial_key):
            raise Problem("LICENSE_NOT_FOUND", 404, "No license has this key")
        if unquote(request.headers.get("usher-product", self.plan.product)) != self.plan.product:
            raise Problem("WRONG_PRODUCT", 403, f"This license key is for {self.plan.product}")
        is_trial = key == self.trial_key
        if route.startswith("activations/") or (call == "acquire" and (is_trial or self.plan.seat == "activation")):
            return self._activations.serve(call, request, is_trial=is_trial)
        if call == "check":
            ends, late, updates = self.plan.license_expires_at, self.plan.late_seconds, self.plan.updates_until
            return {
                "status": "active" if ends is None or self.now() < ends + late else "expired",
                "expires_at": ends and rfc3339(ends),
                **({"late_until": rfc3339(ends + late)} if ends and late else {}),
                "updates_until": updates and rfc3339(updates),
            }
        if call == "acquire":
            check_dates(self.plan, request)
            if self._needs_user:
                self._users.check(request.body.get("jwt_token"), request.body.get("request_id"))
        return self._sessions.serve(call, request)

    def _check_seat(self, body: Mapping[str, Any]) -> None:
        if "permit" in body:
            if not self._activations.is_active(body["permit"]):
                raise Problem("ACTIVATION_ENDED", 410, "This computer was deactivated")
        elif all(session.session_id != body.get("session_id") for session in self._ledger.live(self.now())):
            raise Problem("SESSION_NOT_FOUND", 404, "No such session")

    def _refuse_if_planned(self, call: str) -> None:
        refusal = next((told for told in self._refusals if not told.calls or call in told.calls), None)
        if refusal is None:
            return
        if refusal.times is not None:
            refusal.times -= 1
            if refusal.times <= 0:
                self._refusals.remove(refusal)
        members = dict(refusal.members)
        status = members.pop("status", None) or STATUS.get(refusal.code, 403)
        raise Problem(refusal.code, status, f"Configured to answer {refusal.code}", **members)


def _normal(key: object) -> Optional[str]:
    try:
        return license_key(str(key), "license_key")
    except ConfigurationError:
        return None
