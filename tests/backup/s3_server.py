"""Backups to a real S3 server, MinIO on loopback, with the variables of docs/backup.md: `make buckets`.

    s3_server.py USHER MINIO

The test refuses to run unless loopback is its only network.
"""

from __future__ import annotations

import contextlib
import json
import re
import socket
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

import boto3
import trustme
from buckets import SESSIONS, is_isolated

MANUAL = Path(__file__).resolve().parents[2] / "docs/backup.md"
BUCKET, DESTINATION = "backups", "s3://backups/usher"
USER, PASSWORD = "usher", "a-secret-for-this-test"
PORT = 9000
WITHIN = 600


def until(reached: Callable[[], object], what: str) -> None:
    deadline = time.monotonic() + WITHIN
    while not reached():
        assert time.monotonic() < deadline, what
        time.sleep(0.2)


def of_the_manual(folder: Path) -> tuple[dict[str, str], dict[str, str]]:
    """The variables for HTTPS with a private CA and for plain HTTP, with this test's host, keys and file."""
    text = MANUAL.read_text(encoding="utf-8").replace("s3.example.com", "localhost").replace("/etc/usher", str(folder))
    blocks = re.findall(r"^```ini\n(.*?)^```", text, flags=re.DOTALL | re.MULTILINE)
    https, http = (dict(line.split("=", 1) for line in block.splitlines()) for block in blocks)
    https["AWS_SECRET_ACCESS_KEY"] = PASSWORD
    return https, without(https, "AWS_CA_BUNDLE") | http


def without(variables: dict[str, str], *names: str) -> dict[str, str]:
    return {name: value for name, value in variables.items() if name not in names}


@contextlib.contextmanager
def minio(binary: str, folder: Path, scheme: str) -> Iterator[None]:
    """A server with an empty bucket. With HTTPS, its authority is in company-ca.pem."""
    certificates, authority = folder / "certificates", trustme.CA()
    certificates.mkdir()
    authority.cert_pem.write_to_path(folder / "company-ca.pem")
    if scheme == "https":
        issued = authority.issue_cert("localhost")
        issued.cert_chain_pems[0].write_to_path(certificates / "public.crt")
        issued.private_key_pem.write_to_path(certificates / "private.key")
    settings = {"ROOT_USER": USER, "ROOT_PASSWORD": PASSWORD, "UPDATE": "off", "BROWSER": "off"}
    environment = {f"MINIO_{name}": value for name, value in settings.items()} | {"HOME": str(folder)}
    command = [binary, "server", "--quiet", f"--address=127.0.0.1:{PORT}", f"--certs-dir={certificates}", "objects"]
    with subprocess.Popen(command, cwd=folder, env=environment) as server:
        try:
            until(lambda: listens(PORT), "MinIO listens")
            keys = {"aws_access_key_id": USER, "aws_secret_access_key": PASSWORD, "region_name": "us-east-1"}
            url, trusted = f"{scheme}://localhost:{PORT}", str(folder / "company-ca.pem")
            boto3.client("s3", endpoint_url=url, verify=trusted, **keys).create_bucket(Bucket=BUCKET)
            yield
        finally:
            server.kill()


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Usher:
    """The program, with no other environment than the given variables."""

    def __init__(self, binary: str, folder: Path) -> None:
        self._binary, self._folder, self._token = Path(binary).resolve(), folder, ""
        self._key = json.loads(self.says("backup key --out key -o json", {}))["recovery_key"]

    def says(self, line: str, variables: dict[str, str], code: int = 0) -> str:
        environment = {"USHER_TOKEN": self._token, **variables}
        words = [self._binary, *line.split()]
        ran = subprocess.run(words, cwd=self._folder, env=environment, capture_output=True, text=True, timeout=WITHIN)
        assert ran.returncode == code, f"usher {line}: {ran.returncode} {ran.stdout} {ran.stderr}"
        assert PASSWORD not in ran.stdout + ran.stderr
        return ran.stderr if code == 1 and not ran.stdout else ran.stdout

    @contextlib.contextmanager
    def server(self, variables: dict[str, str]) -> Iterator[Any]:
        settings = {"destination": DESTINATION, "recovery_key": self._key, "keep_last": 1, "keep_days": 0}
        flags = [f"--set=backup.{name}={value}" for name, value in settings.items()]
        words = [self._binary, "server", "--dev", "-o", "json", "--data", "data", f"--seats={SESSIONS}", *flags]
        with (
            (self._folder / "log").open("a") as log,
            subprocess.Popen(words, cwd=self._folder, env=variables, stdout=subprocess.PIPE, stderr=log) as server,
        ):
            try:
                assert server.stdout
                facts = json.loads(b"".join(iter(server.stdout.__next__, b"}\n")) + b"}")
                self._token = facts["admin_token"]
                yield facts
            finally:
                server.terminate()


def backups_work(usher: Usher, variables: dict[str, str], sessions: int) -> None:
    # As `echo KEY | base64` stores them in a Kubernetes Secret.
    with usher.server({name: f"{value}\n" for name, value in variables.items()}) as facts:
        usher.says(f"bench sessions --count {sessions} --clients 512 --license-key {facts['license_key']}", {})
        usher.says("backup create", {})
        last = json.loads(usher.says("backup create -o json", {}))
        assert json.loads(usher.says("status -o json", {}, 2))["backups"]["warnings"] == []
    listed = json.loads(usher.says(f"backup list {DESTINATION} -o json", variables))["items"]
    assert [backup["location"] for backup in listed] == [last["location"]], "older backups are deleted"
    usher.says(f"backup verify {DESTINATION} --key-file key", variables)
    usher.says(f"backup restore {DESTINATION} --key-file key --copy --data copy", variables)
    print(f"{variables['AWS_ENDPOINT']}: {last['bytes']} bytes written, verified, restored and deleted", flush=True)


def mistake_is_named(usher: Usher, variables: dict[str, str], words: str) -> None:
    """A command, a requested backup and `usher status` all give the reason, and none prints XML."""
    with usher.server(variables):
        said = [usher.says("backup create", {}, 1), usher.says("status", {}, 2)]
    for text in [*said, usher.says(f"backup list {DESTINATION}", variables, 1)]:
        assert words in text and "<" not in text, text
    print(f"  {said[0].strip()}", flush=True)


class BadCredentials(BaseHTTPRequestHandler):
    """A pod's source of credentials. Its token does not fit into a header, and the S3 library panics on that."""

    def do_GET(self) -> None:
        self.send_response_only(200)
        self.end_headers()
        keys = {"AccessKeyId": USER, "SecretAccessKey": "x", "Token": "a\nb", "Expiration": "2999-01-01T00:00:00Z"}
        self.wfile.write(json.dumps(keys).encode())


def a_panic_is_reported(usher: Usher, variables: dict[str, str], folder: Path) -> None:
    source = HTTPServer(("127.0.0.1", 0), BadCredentials)
    threading.Thread(target=source.serve_forever, daemon=True).start()
    (folder / "token").write_text("token")
    variables = without(variables, "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY") | {
        "AWS_CONTAINER_CREDENTIALS_FULL_URI": f"http://127.0.0.1:{source.server_port}",
        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": str(folder / "token"),
    }
    with usher.server(variables) as facts:
        assert "internal error" in usher.says("backup create", {}, 1)
        assert "the worker `backups` has failed" in usher.says("status", {}, 2)
        checks = json.loads(usher.says("doctor --data data -o json", {}, 1))["checks"]
        assert {"workers", "backup"} <= {check["check"] for check in checks if check["result"] == "fail"}, checks
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{facts['ops_url']}/metrics") as answer:
            assert 'usher_worker_failing{worker="backups"} 1' in answer.read().decode()
    print("a panic shows in `backup create`, `status`, `doctor` and the metrics", flush=True)


def main() -> None:
    if len(sys.argv) != 3 or not is_isolated():
        sys.exit(__doc__)
    binary, server = sys.argv[1], str(Path(sys.argv[2]).resolve())
    with tempfile.TemporaryDirectory(prefix="usher-s3-") as made, minio(server, folder := Path(made), "http"):
        usher, (_, http) = Usher(binary, folder), of_the_manual(folder)
        backups_work(usher, http, sessions=10)
        mistake_is_named(usher, without(http, "AWS_ALLOW_HTTP"), "AWS_ALLOW_HTTP=true")
        mistake_is_named(usher, http | {"AWS_ENDPOINT": f"localhost:{PORT}"}, "the variable AWS_ENDPOINT")
        mistake_is_named(usher, http | {"AWS_SECRET_ACCESS_KEY": "wrong"}, "SignatureDoesNotMatch: The request")
        assert "NoSuchBucket: The specified" in usher.says("backup list s3://other/usher", http, 1)
        a_panic_is_reported(usher, http, folder)
    with tempfile.TemporaryDirectory(prefix="usher-s3-") as made, minio(server, folder := Path(made), "https"):
        usher, (https, _) = Usher(binary, folder), of_the_manual(folder)
        backups_work(usher, https, sessions=SESSIONS)
        untrusted = without(https, "AWS_CA_BUNDLE")
        mistake_is_named(usher, untrusted, "AWS_CA_BUNDLE")
        usher.says(f"backup list {DESTINATION}", untrusted | {"SSL_CERT_FILE": https["AWS_CA_BUNDLE"]})


if __name__ == "__main__":
    main()
