"""Clusters in network namespaces with only a loopback interface, so that only files can pass between them."""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

from usher_kit import REPOSITORY, Addresses, Network, Node, try_command, until


class Installation:
    """Nodes and their administrator's terminal. All terminals share one folder, through which files are carried."""

    def __init__(self, usher: Path, home: Path, network: Network, subnet: int) -> None:
        self.home, self.network = home, network
        self.environment = {"PATH": f"{usher.parent}:{os.environ['PATH']}", "HOME": str(home)}
        self.nodes = {n: Node(usher, home / str(n), Addresses.on(f"127.0.{subnet}.{n}")) for n in (1, 2, 3)}
        for number, node in self.nodes.items():
            node.wrapper = network.enter
            node.set(node__name=f"node-{number}")

    def url(self, node: int = 1) -> str:
        return self.nodes[node].url

    def shell(self, script: str, node: int = 1) -> subprocess.CompletedProcess[str]:
        variables = self.nodes[node].environment | self.environment
        return try_command(*self.network.enter, "bash", "-euc", script, variables=variables)

    def run(self, script: str, node: int = 1) -> str:
        done = self.shell(script, node)
        assert done.returncode == 0, f"{script}\n{done.stdout}{done.stderr}"
        return done.stdout

    def usher(self, arguments: str, node: int = 1) -> Any:
        return json.loads(self.run(f"usher -o json {arguments}", node) or "null")

    def said(self, arguments: str) -> str:
        """All that a command prints, in one line."""
        return " ".join(self.run(f"exec 2>&1; usher {arguments}").split())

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

    def found(self, init: str = "usher init --root vendor-root.json", backups: bool = False) -> None:
        if backups:
            key = self.usher(f"backup key --out {self.home.name}.key")["recovery_key"]
            self.environment |= {"USHER_BACKUP__RECOVERY_KEY": key, "USHER_BACKUP__DESTINATION": f"{self.home}/backups"}
        made = json.loads(self.run(f"USHER_OUTPUT=json {init}"))
        self.environment |= {
            "USHER_URL": self.url(),
            "USHER_TOKEN": made["admin_token"],
            "USHER_CACERT": made["ca_file"],
        }
        self.start()

    def join(self, node: int) -> None:
        self.usher(f"join {self.nodes[1].addresses.peer} --token {self.usher('cluster join-token')['token']}", node)
        self.start(node)

    def start(self, node: int = 1) -> None:
        server = self.nodes[node]
        server.environment |= self.environment
        server.spawn()
        # Poll with a command inside the server's network namespace, which this process cannot reach.
        until(lambda: server.check_runs() and self.shell(f"usher product list --url {server.url}").returncode == 0)

    def leader(self) -> int:
        def named() -> int:
            nodes = json.loads(self.get(f"{self.url()}/api/v1/cluster"))["nodes"]
            return next((int(node["name"][-1]) for node in nodes if node["role"] == "leader"), 0)

        return until(named)

    def metrics(self) -> str:
        return self.get(f"http://{self.nodes[1].addresses.ops}/metrics")

    def clone_to(self, other: Installation) -> None:
        """Copies the disk of a single node, as a snapshot of its virtual machine would."""
        server = self.nodes[1]
        server.send_signal(signal.SIGSTOP)
        os.waitpid(server.pid, os.WUNTRACED)
        shutil.copytree(server.data, other.nodes[1].data, ignore=shutil.ignore_patterns("*.sock"))
        server.send_signal(signal.SIGCONT)
        other.environment = dict(self.environment)
        other.start()

    def seats(self, key: str, *machines: str, node: int = 1, sdk: Path = REPOSITORY) -> list[str]:
        """Starts an application on each machine, and returns its edition or error. Acquired seats are not released."""
        program = f"PYTHONPATH={sdk}/sdk/python/src {sys.executable} {Path(__file__).with_name('application.py')}"
        return self.run(f"{program} {self.url(node)} {key} {' '.join(machines)}").splitlines()

    def wait_certified(self) -> None:
        until(lambda: not self.usher("grant status")["uncertified"])

    def acquire(self, key: str) -> str:
        """Makes one acquire with curl and returns the answer. The SDK would retry for a while if the server cannot
        sign.
        """
        body = json.dumps({"license_key": key, "hardware_id": "machine-of-curl"})
        post = f"-H 'Content-Type: application/json' -d '{body}' {self.url()}/api/v1/licenses/acquire"
        return self.run(f'curl -sS --cacert "$USHER_CACERT" {post}')


class World:
    """A vendor whose root key is on a machine without a network, and its sites."""

    def __init__(self, usher: Path, folder: Path) -> None:
        self._usher, self._folder = usher, folder
        self._all: list[Installation] = []
        self.offline = self.cluster("offline", 9)

    def cluster(
        self, name: str, subnet: int = 2, network: Network | None = None, usher: Path | None = None
    ) -> Installation:
        self._all.append(Installation(usher or self._usher, self._folder / name, network or Network(), subnet))
        return self._all[-1]

    def close(self) -> None:
        for installation in self._all:
            for node in installation.nodes.values():
                node.kill()
        for network in {installation.network for installation in self._all}:
            network.close()

    def site(self, name: str = "site", usher: Path | None = None, backups: bool = False) -> Installation:
        site = self.cluster(name, usher=usher)
        site.found(backups=backups)
        return site

    def vendor(
        self, certified: bool = True, usher: Path | None = None, backups: bool = False
    ) -> tuple[Installation, str]:
        """The vendor's cluster, and a license of 4 seats with an overage of 1."""
        vendor = self.cluster("vendor", 1, usher=usher)
        vendor.found(backups=backups)
        if certified:
            own = vendor.usher("key show")
            subject = f"--cluster {own['cluster']} --public-key {own['public_key']}"
            self.offline.usher(f"key certify --root-key vendor-root.key.json --sites {subject} --out certificate")
            vendor.usher("key install certificate")
            vendor.wait_certified()
        vendor.usher("product create cad --name CAD --key-prefix CAD")
        vendor.usher("plan create cad pro --name Pro --seats 4 --overage-max 1")
        vendor.usher("customer create Acme --reference acme")
        return vendor, vendor.usher("license create --plan cad:pro --customer acme --entitlement edition=gold")["id"]
