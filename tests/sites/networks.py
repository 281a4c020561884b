"""Clusters in network namespaces with only a loopback interface, so that only files can pass between them."""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

REPOSITORY = Path(__file__).parents[2]
USHER = Path(os.environ.get("USHER", REPOSITORY / "target/debug/usher")).resolve()


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline, "the condition was not met"
        time.sleep(0.1)


class Network:
    """A namespace with its processes."""

    def __init__(self) -> None:
        keep = ["unshare", "--net", "sh", "-c", "ip link set lo up && echo && exec cat"]
        keeper = subprocess.Popen(keep, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert keeper.stdout and keeper.stdout.readline()
        self.processes = [keeper]
        self.enter = ["nsenter", f"--net=/proc/{keeper.pid}/ns/net"]

    def close(self) -> None:
        for process in self.processes:
            process.kill()
            process.communicate()


class Cluster:
    """Nodes and their administrator's terminal. All terminals share one folder, through which files are carried."""

    def __init__(self, home: Path, network: Network, subnet: int) -> None:
        self.home, self.network, self.subnet = home, network, subnet
        self.environment = {"PATH": f"{USHER.parent}:{os.environ['PATH']}", "HOME": str(home)}
        self._servers: dict[int, subprocess.Popen[bytes]] = {}
        home.mkdir()

    def host(self, node: int = 1) -> str:
        return f"127.0.{self.subnet}.{node}"

    def url(self, node: int = 1) -> str:
        return f"https://{self.host(node)}:4600"

    def _settings(self, node: int) -> dict[str, str]:
        return self.environment | {
            "USHER_NODE__NAME": f"node-{node}",
            "USHER_NODE__DATA_DIR": str(self.home / str(node)),
            "USHER_API__LISTEN": f"{self.host(node)}:4600",
            "USHER_PEER__LISTEN": f"{self.host(node)}:4601",
            "USHER_OPS__LISTEN": f"{self.host(node)}:4602",
        }

    def shell(self, script: str, node: int = 1) -> subprocess.CompletedProcess[str]:
        command = [*self.network.enter, "bash", "-euc", script]
        return subprocess.run(command, env=self._settings(node), capture_output=True, text=True, timeout=120)

    def run(self, script: str, node: int = 1) -> str:
        done = self.shell(script, node)
        assert done.returncode == 0, f"{script}\n{done.stdout}{done.stderr}"
        return done.stdout

    def usher(self, arguments: str, node: int = 1) -> Any:
        return json.loads(self.run(f"usher -o json {arguments}", node) or "null")

    def refuses(self, arguments: str, reason: str) -> None:
        done = self.shell(f"usher {arguments}")
        assert done.returncode != 0 and reason in " ".join(done.stderr.split()), done.stdout + done.stderr

    def get(self, url: str) -> str:
        return self.run(f'curl -fsS --cacert "$USHER_CACERT" -H "Authorization: Bearer $USHER_TOKEN" {url}')

    def inspect(self, file: str) -> Any:
        """What the API says about a file."""
        Path("body").write_text(json.dumps({"file": Path(file).read_text()}))
        post = f"-H 'Content-Type: application/json' -d @body {self.url()}/api/v1/grant/inspect"
        return json.loads(self.run(f'curl -sS --cacert "$USHER_CACERT" -H "Authorization: Bearer $USHER_TOKEN" {post}'))

    def found(self, init: str) -> None:
        made = json.loads(self.run(f"USHER_OUTPUT=json {init}"))
        self.environment |= {
            "USHER_URL": self.url(),
            "USHER_TOKEN": made["admin_token"],
            "USHER_CACERT": made["ca_file"],
        }
        self.start()

    def join(self, node: int) -> None:
        self.usher(f"join {self.host()}:4601 --token {self.usher('cluster join-token')['token']}", node)
        self.start(node)

    def start(self, node: int = 1) -> None:
        with (self.home / f"{node}.log").open("a") as log:
            server = subprocess.Popen(
                [*self.network.enter, USHER, "server"], env=self._settings(node), stdout=log, stderr=log
            )
        self._servers[node] = server
        self.network.processes.append(server)
        until(
            lambda: (
                server.poll() is not None or self.shell(f"usher product list --url {self.url(node)}").returncode == 0
            )
        )
        assert server.poll() is None, self.log(node)

    def kill(self) -> None:
        self._servers[1].kill()
        self._servers[1].wait()

    def log(self, node: int = 1) -> str:
        return (self.home / f"{node}.log").read_text()

    def clone_to(self, other: Cluster) -> None:
        """Copies the disk of a single node, as a snapshot of its virtual machine would."""
        server = self._servers[1]
        server.send_signal(signal.SIGSTOP)
        os.waitpid(server.pid, os.WUNTRACED)
        shutil.copytree(self.home / "1", other.home / "1", ignore=shutil.ignore_patterns("*.sock"))
        server.send_signal(signal.SIGCONT)
        other.environment = dict(self.environment)
        other.start()

    def seats(self, key: str, *machines: str, node: int = 1, sdk: Path = REPOSITORY) -> list[str]:
        """What each machine's application gets. Those that get a seat keep it."""
        program = f"PYTHONPATH={sdk}/sdk/python/src {sys.executable} {Path(__file__).with_name('application.py')}"
        return self.run(f"{program} {self.url(node)} {key} {' '.join(machines)}").splitlines()

    def wait_certified(self) -> None:
        until(lambda: not self.usher("grant status")["uncertified"])

    def acquire(self, key: str) -> str:
        """The answer to one call. The SDK would repeat the call for a while if the server cannot sign."""
        body = json.dumps({"license_key": key, "hardware_id": "machine-of-curl"})
        post = f"-H 'Content-Type: application/json' -d '{body}' {self.url()}/api/v1/licenses/acquire"
        return self.run(f'curl -sS --cacert "$USHER_CACERT" {post}')
