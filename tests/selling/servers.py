"""Real usher servers, and clients of their API."""

import contextlib
import json
import subprocess
import time
import urllib.error
import urllib.request
import uuid
from collections.abc import Callable, Iterator
from http.cookiejar import CookieJar
from pathlib import Path
from typing import Any, NamedTuple, TypeVar

from cluster import DIRECTLY, Cluster, environment

from stand_in import Endpoint, Json, Stripe

PASSWORD = "a sentence that is long"
WITHIN = 60.0

T = TypeVar("T")


def until(reached: Callable[[], T | None], what: str = "a condition") -> T:
    """The first result that is true."""
    deadline = time.monotonic() + WITHIN
    while not (result := reached()):
        assert time.monotonic() < deadline, f"waited {WITHIN:.0f} s for {what}"
        time.sleep(0.05)
    return result


class Answer(NamedTuple):
    status: int
    body: Any


class Client:
    """Calls the API with a token, or with cookies as a browser does."""

    def __init__(self, urls: list[str], token: str | None = None) -> None:
        self.urls, self.token = urls, token
        cookies = urllib.request.HTTPCookieProcessor(CookieJar())
        self._opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), cookies)

    def call(self, method: str, path: str, body: Json | None = None, idempotency_key: str | None = None) -> Answer:
        """The answer of the first node that can be reached."""
        headers = {"content-type": "application/json", "sec-fetch-site": "same-origin"}
        headers["idempotency-key"] = idempotency_key or uuid.uuid4().hex
        headers |= {"authorization": f"Bearer {self.token}"} if self.token else {}
        data = None if body is None else json.dumps(body).encode()
        for url in self.urls:
            with contextlib.suppress(OSError):
                return self._send(urllib.request.Request(f"{url}/api/v1{path}", data, headers, method=method))
        return Answer(503, "no node can be reached")

    def must(self, method: str, path: str, body: Json | None = None) -> Any:
        """The body of a call that has to succeed. It is repeated while the cluster is unavailable."""
        key, deadline = uuid.uuid4().hex, time.monotonic() + WITHIN
        while (answer := self.call(method, path, body, key)).status in (503, 504) and time.monotonic() < deadline:
            time.sleep(0.1)
        assert answer.status < 300, f"{method} {path}: {answer}"
        return answer.body

    def _send(self, request: urllib.request.Request) -> Answer:
        try:
            answer = self._opener.open(request, timeout=WITHIN)
        except urllib.error.HTTPError as refused:
            answer = refused
        with answer:
            return Answer(answer.status, json.loads(answer.read() or "null"))


class Usher(Client):
    """The owner's view of one or three nodes. `folder` contains all their data and logs."""

    def __init__(self, urls: list[str], token: str, folder: Path) -> None:
        super().__init__(urls, token)
        self.url, self.folder = urls[0], folder

    def connect(self, stripe: Stripe, thin: bool = False, **settings: object) -> Endpoint:
        """Does what docs/selling.md describes under "Connect Stripe"."""
        types = self.must("GET", "/billing/settings")["webhook_events"]
        endpoint = stripe.add_endpoint(*(f"{url}/api/v1/billing/webhook" for url in self.urls), types=types, thin=thin)
        self.must(
            "PATCH", "/billing/settings", {"api_key": stripe.key, "webhook_secrets": [endpoint.secret], **settings}
        )
        return endpoint

    def person(self, email: str, role: str = "member-admin", customer: str | None = None) -> Client:
        """An invited person who is signed in."""
        person = {"email": email, "name": email.split("@")[0].title(), "role": role, "customer": customer}
        secret = self.must("POST", "/people", person)["link"].split("#")[1]
        client = Client(self.urls)
        client.must("POST", "/setup", {"secret": secret, "password": PASSWORD})
        client.must("POST", "/logins", {"email": email, "password": PASSWORD})
        return client


class OneNode(Usher):
    def __init__(self, facts: Json, folder: Path) -> None:
        super().__init__([facts["url"]], facts["admin_token"], folder)
        self.facts = facts

    def metrics(self) -> str:
        with DIRECTLY.open(f"{self.facts['ops_url']}/metrics", timeout=WITHIN) as answer:
            return str(answer.read().decode())


class ThreeNodes(Usher):
    def __init__(self, cluster: Cluster) -> None:
        super().__init__([node.api for node in cluster.nodes], cluster.token, cluster.folder)
        self.cluster = cluster

    @contextlib.contextmanager
    def leader_killed(self) -> Iterator[None]:
        """The block begins without a leader. The killed node is started again after it."""
        leader = self.cluster.leader()
        leader.kill()
        yield
        leader.start(leader.usher, *leader.settings)


@contextlib.contextmanager
def one_node(binary: Path, folder: Path, *settings: str) -> Iterator[OneNode]:
    """`usher server --dev`, which has the product `coditect`."""
    options = [f"--{port}-listen=127.0.0.1:0" for port in ("api", "peer", "ops")] + [f"--set={s}" for s in settings]
    command = [str(binary), "server", "--dev", "--output=json", f"--data={folder / 'data'}", *options]
    log = folder / "server.log"
    with (
        log.open("a") as errors,
        subprocess.Popen(command, env=environment(), stdout=subprocess.PIPE, stderr=errors, text=True) as server,
    ):
        try:
            printed = ""
            while not printed.endswith("\n}\n"):
                line = server.stdout.readline() if server.stdout else ""
                assert line, log.read_text()
                printed += line
            yield OneNode(json.loads(printed), folder)
        finally:
            server.kill()


@contextlib.contextmanager
def three_nodes(binary: Path, folder: Path, *settings: str) -> Iterator[ThreeNodes]:
    with Cluster(binary, folder / "cluster") as cluster:
        for node in cluster.nodes if settings else []:
            cluster.run(node, binary, *settings)
        yield ThreeNodes(cluster)
