"""Three nodes on this machine, each of which can run another binary than the others."""

from __future__ import annotations

import contextlib
import json
import os
import re
import signal
import subprocess
import time
import urllib.error
import urllib.request
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

READY_WITHIN = 60.0
STOPS_WITHIN = 30.0
ANSWERS_WITHIN = 20.0
# Also logs the result of each comparison of two ledgers.
LOG_FILTER = "info,raft::compare_ledgers=debug"
# Above the ports that `usher demo` chooses, so that tests beside this one do not take those of its stopped nodes.
OTHER_PORTS = "--base-port=5300"
DIRECTLY = urllib.request.build_opener(urllib.request.ProxyHandler({}))

Facts = dict[str, Any]


class Failed(Exception):
    """The cluster did something that it must not do."""


class Node:
    """A node: its addresses and files, and the process that runs it."""

    def __init__(self, facts: Facts, usher: Path) -> None:
        self.usher = usher
        self.settings: tuple[str, ...] = ()
        self.id: int = facts["node_id"]
        self.name: str = facts["name"]
        self.api: str = facts["api"]
        self.peer: str = facts["peer"]
        self._ops: str = facts["ops"]
        self.config = Path(facts["config_file"])
        self.data = self.config.parent / "data"
        self.log = Path(facts["log_file"])
        self._pid: int = facts["pid"]
        self._process: subprocess.Popen[bytes] | None = None

    @property
    def pid(self) -> int:
        return self._pid

    def runs(self) -> bool:
        if self._process is not None:
            return self._process.poll() is None
        # A process of `usher demo`. Nobody may have collected its exit status.
        state = subprocess.run(["ps", "-o", "stat=", "-p", str(self._pid)], check=False, capture_output=True, text=True)
        return state.stdout.strip()[:1] not in ("", "Z")

    def start(self, usher: Path, *settings: str) -> None:
        self.usher, self.settings = usher, settings
        with self.log.open("ab") as log:
            self._process = subprocess.Popen(
                [usher, "server", "--config", self.config, *(f"--set={setting}" for setting in settings)],
                env={**environment(), "USHER_LOG": LOG_FILTER},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
        self._pid = self._process.pid
        until(self.is_ready, f"{self.name} to be ready", READY_WITHIN)

    def stop(self, how: signal.Signals = signal.SIGTERM) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.kill(self._pid, how)
        until(lambda: not self.runs(), f"{self.name} to stop", STOPS_WITHIN)

    def kill(self) -> None:
        self.stop(signal.SIGKILL)

    def is_ready(self) -> bool:
        if not self.runs():
            raise Failed(f"{self.name} stopped:\n{self.last_words()}")
        with contextlib.suppress(OSError), DIRECTLY.open(f"{self._ops}/readyz", timeout=1):
            return True
        return False

    def logged(self) -> str:
        return self.log.read_text(encoding="utf-8", errors="replace")

    def last_words(self) -> str:
        return "\n".join(self.logged().splitlines()[-8:])

    def equal_up_to(self, other: Node) -> int:
        """The last entry at which this node found the same digest on another. The release does not log this."""
        entries = re.findall(rf"two ledgers are equal node={other.id} index=(\d+)", self.logged())
        return max(map(int, entries), default=0)


class Cluster:
    """What `usher demo --detach` of a release starts."""

    def __init__(self, released: Path, folder: Path, *options: str) -> None:
        self.folder = folder
        facts = command(released, "demo", "--detach", "--data", folder, *options)
        self.nodes = [Node(node, released) for node in facts["nodes"]]
        self.root = Path(facts["root_file"]).read_text(encoding="utf-8")
        self.token: str = facts["admin_token"]

    def __enter__(self) -> Cluster:
        return self

    def __exit__(self, *_: object) -> None:
        for node in self.nodes:
            with contextlib.suppress(Failed):
                node.kill()

    def call(self, method: str, path: str, body: Facts | None = None, **headers: str) -> tuple[int, Any]:
        """The status and the answer of a call by the administrator. It is applied once, even if it is repeated."""
        headers = {"idempotency_key": uuid.uuid4().hex, **headers}
        return self.send(method, path, body, authorization=f"Bearer {self.token}", **headers)

    def must(self, method: str, path: str, body: Facts | None = None) -> Any:
        """The answer of an administrator's call that has to succeed."""
        status, answer = self.call(method, path, body)
        if status >= 300:
            raise Failed(f"{method} {path}: {status} {answer}")
        return answer

    def send(self, method: str, path: str, body: Facts | None = None, **headers: str) -> tuple[int, Any]:
        """The status and the answer of a call, by the first node that gives a final one."""
        deadline = time.monotonic() + ANSWERS_WITHIN
        while time.monotonic() < deadline:
            for node in self.nodes:
                with contextlib.suppress(OSError):
                    status, answer = ask(node.api, method, path, body, headers)
                    if status < 500:
                        return status, answer
            time.sleep(0.05)
        raise Failed(f"{method} {path}: no node answers within {ANSWERS_WITHIN:.0f} s")

    def seen_by(self, node: Node) -> Any:
        """The cluster as a node sees it."""
        headers = {"authorization": f"Bearer {self.token}"}
        with contextlib.suppress(OSError):
            status, answer = ask(node.api, "GET", "/cluster", None, headers)
            return answer if status == 200 else {}
        return {}

    def audit_of(self, node: Node) -> list[Facts]:
        """All audit records that a node has on its disk."""
        records: list[Facts] = []
        headers, path = {"authorization": f"Bearer {self.token}"}, "/audit?limit=200"
        while True:
            status, page = ask(node.api, "GET", path, None, headers)
            expect(status == 200, f"{node.name} lists its audit records: {page}")
            records += page["items"]
            if page["next_after"] is None:
                return records
            path = f"/audit?limit=200&after={page['next_after']}"

    def leader(self) -> Node:
        """The node that leads, once all nodes agree on it."""
        found: list[Node] = []

        def is_known() -> bool:
            seen = {self.seen_by(node).get("leader") for node in self.nodes}
            found[:] = [node for node in self.nodes if {node.id} == seen]
            return bool(found)

        until(is_known, "a leader", READY_WITHIN)
        return found[0]

    def let_lead(self, node: Node) -> None:
        if self.leader() is not node:
            self.must("POST", "/cluster/transfer", {"to": node.id})
            until(lambda: self.leader() is node, f"{node.name} to lead", READY_WITHIN)

    def run(self, node: Node, usher: Path, *settings: str) -> None:
        """Stops a node and starts it with another binary or other settings."""
        node.stop()
        node.start(usher, *settings)

    def join(self, node: Node, usher: Path, through: Node, *options: object) -> None:
        """Admits a node without data."""
        token = self.must("POST", "/cluster/join-tokens", {})["token"]
        node.id = command(usher, "join", through.peer, "--token", token, "--config", node.config, *options)["node"]

    def check_whole(self) -> Facts:
        """Waits until all nodes run, vote and have the same audit; what they agree on."""
        agreed: list[Facts] = []

        def is_whole() -> bool:
            for node in self.nodes:
                if not node.runs():
                    raise Failed(f"{node.name} stopped:\n{node.last_words()}")
            seen = [self.seen_by(node) for node in self.nodes]
            agreed[:] = [view.get("audit", {}) for view in seen]
            roots = {audit["root"] for audit in agreed if audit.get("size") == agreed[0].get("size")}
            if len(roots) > 1:
                raise Failed(f"the nodes have different audits: {agreed}")
            same_size = len({audit.get("size") for audit in agreed}) == 1
            return same_size and all(view.get("tolerance") == 1 and view.get("voters") == 3 for view in seen)

        until(is_whole, "three nodes that agree", READY_WITHIN)
        for node in self.nodes:
            expect("two ledgers differ" not in node.logged(), f"{node.name} found no different digest")
        return agreed[0]


def ask(
    url: str, method: str, path: str, body: Facts | None, headers: dict[str, str], timeout: float = 5
) -> tuple[int, Any]:
    request = urllib.request.Request(
        f"{url}/api/v1{path}",
        method=method,
        headers={
            "content-type": "application/json",
            **{name.replace("_", "-"): text for name, text in headers.items()},
        },
        data=None if body is None else json.dumps(body).encode(),
    )
    try:
        with DIRECTLY.open(request, timeout=timeout) as answer:
            return answer.status, json.loads(answer.read() or b"null")
    except urllib.error.HTTPError as refused:
        return refused.code, json.loads(refused.read() or b"null")


def command(usher: Path, *arguments: object) -> Any:
    """What a command prints as JSON."""
    run = try_command(usher, *arguments, "-o", "json")
    if run.returncode != 0:
        raise Failed(f"usher {' '.join(map(str, arguments))} exited with {run.returncode}:\n{run.stderr}")
    return json.loads(run.stdout)


def try_command(usher: Path, *arguments: object, **more: str) -> subprocess.CompletedProcess[str]:
    words = [str(usher), *map(str, arguments)]
    return subprocess.run(
        words, check=False, env={**environment(), **more}, capture_output=True, text=True, timeout=READY_WITHIN * 2
    )


def environment() -> dict[str, str]:
    """The environment without settings of usher and without proxies."""
    setting = re.compile(r"USHER_|CODITECT_|\w+_PROXY$", re.IGNORECASE)
    return {name: value for name, value in os.environ.items() if not setting.match(name)}


def expect(holds: bool, claim: str) -> None:
    if not holds:
        raise Failed(f"not true: {claim}")


def until(reached: Callable[[], bool], what: str, within: float) -> None:
    deadline = time.monotonic() + within
    while not reached():
        if time.monotonic() > deadline:
            raise Failed(f"waited {within:.0f} s for {what}")
        time.sleep(0.05)
