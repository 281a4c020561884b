"""Nodes that can be started without their seal key."""

from __future__ import annotations

import json
import secrets
import ssl
import subprocess
import time
from collections.abc import Callable
from contextlib import closing
from http.client import HTTPConnection, HTTPSConnection
from pathlib import Path
from typing import Any

import blocks
from machine import Machine

ROOT = Path(__file__).resolve().parents[2]


def until(reached: Callable[..., object], *arguments: object) -> None:
    deadline = time.monotonic() + 90
    while not reached(*arguments):
        assert time.monotonic() < deadline, "the condition was not reached"
        time.sleep(0.1)


def new_key() -> str:
    return secrets.token_urlsafe(32)


class Node(Machine):
    def __init__(self, home: Path, usher: Path, address: str) -> None:
        super().__init__(home, usher, address)
        self.key_file, self.url = home / "seal.key", f"https://{address}:4600"
        self.environment = {name: value for name, value in self.environment.items() if "GOOGLE" not in name}
        # No elections on a busy machine.
        self.set(node__name=address, raft__election_min_ms=600, raft__election_max_ms=900)

    def set(self, **settings: object) -> None:
        self.environment |= {f"USHER_{name.upper()}": str(value) for name, value in settings.items()}

    def write_keys(self, *lines: str) -> None:
        unfinished = self.home / "unfinished"
        unfinished.touch(0o600)
        unfinished.write_text("".join(f"{line}\n" for line in lines))
        unfinished.rename(self.key_file)

    def use_key_file(self) -> str:
        self.set(seal__key=f"file:{self.key_file}")
        self.write_keys(key := new_key())
        return key

    def follow_manual(self, beginning: str) -> None:
        """Runs a block of docs/sealing.md."""
        (block,) = (one for one in blocks.read(ROOT, ROOT / "docs/sealing.md")[0] if one.text.startswith(beginning))
        self.run(block.text.replace("/mnt/keys", str(self.home)))

    def json(self, command: str) -> Any:
        """What a command prints, whatever its exit code."""
        return json.loads(self.run(f"{command} -o json 2> /dev/null || true") or "{}")

    def fails(self, command: str) -> str:
        return self.run(f"if {command}; then exit 1; fi")

    def init(self, command: str = "usher init") -> None:
        founded = self.json(f"{command} --root-out root")
        self.set(url=self.url, token=founded["admin_token"], cacert=founded["ca_file"])

    def start(self, binary: Path | None = None) -> None:
        """Starts the server, or kills it and starts it again."""
        self.kill()
        with (self.home / "server.log").open("ab") as log:
            command = [str(binary or self._usher), "server"]
            self._server = subprocess.Popen(command, cwd=self.home, env=self.environment, stdout=log, stderr=log)

    def kill(self) -> None:
        if self._server is not None:
            self._server.kill()
            self._server.wait()

    def exit_code(self) -> int:
        assert self._server is not None
        return self._server.wait(60)

    def logged(self) -> str:
        log = self.home / "server.log"
        return log.read_text() if log.exists() else ""

    def ops(self, path: str) -> str:
        """The status and the text of an answer of the ops listener."""
        try:
            with closing(HTTPConnection(self.address, 4602, timeout=30)) as connection:
                connection.request("GET", path)
                answer = connection.getresponse()
                return f"{answer.status} {answer.read().decode()}"
        except OSError as error:
            return str(error)

    def wait_until_ready(self) -> None:
        until(lambda: self.ops("/readyz").startswith("200"))

    def wait_until_sealed(self, reason: str) -> None:
        until(lambda: (answer := self.ops("/readyz")).startswith("503 sealed: ") and reason in answer)

    def wait_for_problem(self, problem: str) -> None:
        until(lambda: problem in (self.json("usher seal status").get("problem") or ""))

    def stored(self) -> Any:
        return json.loads((self.data / "keys.json").read_bytes())

    def sell(self) -> str:
        self.run("usher product create cad --name CAD; usher plan create cad pro --name Pro --seats 100000")
        return str(self.json("usher license create --plan cad:pro --new-customer Acme")["license_key"])

    def acquire(self, key: str) -> tuple[int, Any]:
        return self.call("POST", "acquire", license_key=key, hardware_id=secrets.token_hex())

    def call(self, method: str, name: str, **members: str) -> tuple[int, Any]:
        trusted, body = ssl.create_default_context(cafile=self.data / "cluster-ca.pem"), json.dumps(members)
        with closing(HTTPSConnection(self.address, 4600, context=trusted, timeout=60)) as connection:
            connection.request(method, f"/api/v1/licenses/{name}", body, {"content-type": "application/json"})
            answer = connection.getresponse()
            return answer.status, json.load(answer)

    def grants(self, key: str) -> bool:
        return "session_id" in self.acquire(key)[1]


def configure_bootstrap(nodes: list[Node]) -> None:
    root = nodes[0].home / nodes[0].json("usher key root create --out root")["private_key"]
    (secret := nodes[0].home / "secret").write_text(new_key())
    for node in nodes:
        node.set(
            bootstrap__peers=",".join(f"{peer.address}:4601" for peer in nodes),
            bootstrap__expect=len(nodes),
            bootstrap__secret_file=secret,
            bootstrap__root_key_file=root,
        )
