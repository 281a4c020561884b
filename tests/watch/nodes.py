"""Machines with their own small disks and clocks, in namespaces without a route or a name server."""

from __future__ import annotations

import contextlib
import datetime
import json
import os
import shutil
import signal
import ssl
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from machine import DIRECTLY, Failed, Machine

ROOT = Path(__file__).resolve().parents[2]
NAMES = ["usher-1", "usher-2", "usher-3", "spare"]
WITHIN = 60.0
# Stands for Stripe, the mail server and webhook endpoints. Nothing listens there.
CLOSED_PORT = 9


class Answer(NamedTuple):
    status: int
    body: Any
    headers: Any


class Node(Machine):
    """A machine whose faults can be turned on and off."""

    def __init__(self, folder: Path, usher: Path, name: str) -> None:
        super().__init__(folder / name, usher, f"127.0.1.{NAMES.index(name) + 1}")
        self.name, self.host = name, f"{name}.example"
        self.log = self.home / "server.log"
        self.data.mkdir()
        mount("-t", "tmpfs", "-o", "size=2g,mode=700", "none", self.data)
        self.environment |= {
            "LD_PRELOAD": str(folder / "system.so"),
            "TEST_CLOCK_FILE": str(self.home / "clock"),
            "USHER_NODE__NAME": name,
            "USHER_API__ADVERTISE": f"https://{self.host}:4600",
            "USHER_PEER__ADVERTISE": f"{self.host}:4601",
            "USHER_LIMITS__CONNECTIONS_MAX": "500",
            "USHER_LIMITS__CONNECTIONS_PER_SOURCE_MAX": "500",
            "USHER_LOG__FORMAT": "json",
            "USHER_URL": f"https://{self.host}:4600",
        }

    def json(self, command: str) -> Any:
        """What a command prints as JSON, whatever its exit code."""
        return json.loads(self.run(f"{command} -o json 2> /dev/null || true"))

    def problems(self, command: str = "usher doctor") -> dict[str, str]:
        """The result of each check of `usher doctor` that is not ok."""
        return {found["check"]: found["result"] for found in self.json(command)["checks"] if found["result"] != "ok"}

    def runs(self) -> bool:
        return self._server is not None and self._server.poll() is None

    def kill(self) -> None:
        if self._server is not None:
            self._server.kill()
            self._server.wait()

    def reload(self) -> None:
        assert self._server is not None
        self._server.send_signal(signal.SIGHUP)

    def resize_disk(self, size: str) -> None:
        mount("-o", f"remount,size={size}", self.data)

    def set_clock_ahead(self, seconds: int) -> None:
        (self.home / "clock").write_bytes(bytes(seconds))

    def metrics(self) -> str:
        with DIRECTLY.open(f"http://{self.address}:4602/metrics", timeout=10) as answer:
            return str(answer.read().decode())

    def logged(self, **fields: object) -> list[dict[str, Any]]:
        """The complete log lines with these fields."""
        lines = map(json.loads, self.log.read_text(encoding="utf-8").split("\n")[:-1])
        return [line for line in lines if fields.items() <= line.items()]

    def call(
        self, method: str, path: str, body: object = None, token: str | None = None, wait: float = 20, **more: str
    ) -> Answer:
        headers = {"content-type": "application/json", "sec-fetch-site": "same-origin", **more}
        headers |= {"authorization": f"Bearer {token}"} if token else {}
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"https://{self.host}:4600/api/v1{path}", data, headers, method=method)
        tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=self.environment["USHER_CACERT"]))
        try:
            answer = urllib.request.build_opener(urllib.request.ProxyHandler({}), tls).open(request, timeout=wait)
        except urllib.error.HTTPError as refused:
            answer = refused
        with answer:
            return Answer(answer.status, json.loads(answer.read() or "null"), answer.headers)

    def acquire(self, key: str, device: str = "first-laptop", **more: str) -> Answer:
        return self.call("POST", "/licenses/acquire", {"license_key": key, "hardware_id": device, **more})

    def write_certificate(self, days: int, host: str | None = None) -> str:
        """Writes a TLS certificate that ends in so many days; returns the flags that use it."""
        key, now = ec.generate_private_key(ec.SECP256R1()), datetime.datetime.now(datetime.timezone.utc)
        name = x509.Name.from_rfc4514_string("CN=test")
        dates = [now + datetime.timedelta(days=offset) for offset in (-90, days)]
        builder = x509.CertificateBuilder(name, name, key.public_key(), 1, *dates)
        builder = builder.add_extension(x509.SubjectAlternativeName([x509.DNSName(host or self.host)]), critical=False)
        pem, plain = serialization.Encoding.PEM, serialization.NoEncryption()
        (self.home / "tls.pem").write_bytes(builder.sign(key, hashes.SHA256()).public_bytes(pem))
        (self.home / "tls.key").write_bytes(key.private_bytes(pem, serialization.PrivateFormat.PKCS8, plain))
        (self.home / "tls.key").chmod(0o600)
        return "--set api.tls_cert=tls.pem --set api.tls_key=tls.key"


class Nodes:
    """Three machines for a cluster with backups, and a spare one."""

    def __init__(self, folder: Path, usher: Path) -> None:
        self.all = [Node(folder, usher, name) for name in NAMES]
        *self.members, self.spare = self.all
        self.first = self.members[0]
        self.backups, self.recovery_key = folder / "backups", folder / "recovery.key"
        self.root_key = self.first.json(f"usher key root create --out {folder}/root")["private_key"]
        public = self.first.json(f"usher backup key --out {self.recovery_key}")["recovery_key"]
        self.founded: dict[str, Any] = {}
        self.set(
            USHER_BACKUP__RECOVERY_KEY=public,
            USHER_BACKUP__DESTINATION=str(self.backups),
            USHER_BACKUP__INTERVAL_SECONDS="3",
            USHER_RAFT__SNAPSHOT_ENTRIES="100",
            USHER_RAFT__LOG_ENTRIES_KEPT="10",
            USHER_STRIPE__API_URL=f"http://127.0.0.1:{CLOSED_PORT}",
            USHER_WEBHOOKS__ALLOWED_NETWORKS="127.0.0.1",
        )

    def set(self, **variables: str) -> None:
        for node in self.all:
            node.environment |= variables

    def bootstrap_flags(self, node: Node) -> str:
        """Writes a bootstrap secret on a member's machine; returns the flags that use it."""
        (node.home / "secret").write_text("seven quiet owls guard our little harbour")
        (node.home / "secret").chmod(0o600)
        peers = ",".join(f"{member.host}:4601" for member in self.members)
        settings = [f"peers={peers}", "secret_file=secret", f"root_key_file={self.root_key}"]
        return " ".join(f"--set bootstrap.{setting}" for setting in settings)

    def form(self) -> None:
        first = self.first
        self.founded = first.json(f"usher init --root-key {self.root_key}")
        self.set(USHER_TOKEN=self.founded["admin_token"], USHER_CACERT=self.founded["ca_file"])
        first.run("usher server")
        for node in self.members[1:]:
            token = self.admin("POST", "/cluster/join-tokens", {})["token"]
            node.run(f"usher join {first.host}:4601 --token {token}\nusher server")
        first.run("usher product create coditect --name CODITECT")
        first.run("usher plan create coditect pro --name Pro --seats 1")
        first.run("usher customer create 'Canary Customer' --reference EXAMPLE-1")
        self.wait_until_healthy()

    def admin(self, method: str, path: str, body: object = None) -> Any:
        answer = next(filter(Node.runs, self.members)).call(method, path, body, self.founded["admin_token"])
        expect(answer.status < 300, f"{method} {path} succeeds", answer.body)
        return answer.body

    def sell(self, plan: str = "pro") -> tuple[str, str]:
        """The id and the key of a new license."""
        made = self.admin("POST", "/licenses", {"plan": f"coditect:{plan}", "customer": "EXAMPLE-1"})
        return made["id"], made["license_key"]

    def wait_until_healthy(self) -> list[Node]:
        """Returns the members, the leader first."""

        def healthy() -> Any:
            view = self.admin("GET", "/cluster")
            return view["tolerance"] == 1 and view

        roles = {node["name"]: node["role"] for node in until(healthy, "three healthy nodes")["nodes"]}
        return sorted(self.members, key=lambda node: roles[node.name] != "leader")

    def certify(self, expires: str) -> None:
        """Installs a certificate of the cluster on all members."""
        certificate = self.first.run(
            f"usher key certify --root-key {self.root_key} --data {self.first.data} --expires {expires}"
        )
        for node in self.members:
            (node.home / "certificate").write_text(certificate, encoding="utf-8")
            node.run(f"usher key install certificate --data {node.data}")
            node.reload()

    @contextlib.contextmanager
    def backups_denied(self) -> Iterator[None]:
        self.backups.mkdir(exist_ok=True)
        mount("-o", "bind,ro", self.backups, self.backups)
        try:
            yield
        finally:
            subprocess.run(["umount", "--lazy", self.backups], check=True)


@contextlib.contextmanager
def isolated(usher: Path) -> Iterator[Nodes]:
    """Starts this program again in new namespaces, and creates the machines there."""
    if "TEST_FOLDER" not in os.environ:
        unshare = ["unshare", "--mount", "--net", *(["--map-root-user"] if os.geteuid() else [])]
        if not shutil.which("ip") or subprocess.run([*unshare, "true"], check=False).returncode:
            print("SKIPPED: this test needs `ip`, and mount and network namespaces")
            sys.exit(0)
        with tempfile.TemporaryDirectory(prefix="usher-watch-") as made:
            sys.exit(subprocess.call([*unshare, sys.executable, *sys.argv], env={**os.environ, "TEST_FOLDER": made}))
    folder = Path(os.environ["TEST_FOLDER"])
    folder.chmod(0o755)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    subprocess.run(["cc", "-shared", "-fPIC", "-o", folder / "system.so", ROOT / "tests/watch/system.c"], check=True)
    nodes = Nodes(folder, usher.resolve())
    hosts = "".join(f"{node.address} {node.host}\n" for node in nodes.all)
    for name, text in (("hosts", hosts), ("nsswitch.conf", "hosts: files\n")):
        (folder / name).write_text(text, encoding="utf-8")
        mount("--bind", folder / name, f"/etc/{name}")
    try:
        yield nodes
    except Failed:
        for node in filter(lambda node: node.log.exists(), nodes.all):
            print(f"--- {node.name}", *node.log.read_text(encoding="utf-8").splitlines()[-8:], sep="\n")
        raise
    finally:
        for node in nodes.all:
            node.kill()


def mount(*arguments: str | Path) -> None:
    subprocess.run(["mount", *arguments], check=True)


def expect(holds: object, claim: str, seen: object = "") -> None:
    if not holds:
        raise Failed(f"not true: {claim}", str(seen))


def until(reached: Callable[[], Any], what: str) -> Any:
    deadline = time.monotonic() + WITHIN
    while not (result := reached()):
        expect(time.monotonic() < deadline, f"within {WITHIN:.0f} s: {what}")
        time.sleep(0.2)
    return result
