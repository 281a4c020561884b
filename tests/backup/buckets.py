"""Backups in S3 and Google Cloud Storage, against moto on loopback: `make buckets`.

    buckets.py USHER

Google's XML API has the same calls as S3, so moto serves both. It checks no signatures. The test refuses to run unless
loopback is its only network.
"""

from __future__ import annotations

import io
import json
import logging
import subprocess
import sys
import tempfile
import threading
from pathlib import Path
from typing import Any

from moto.server import create_backend_app
from werkzeug.serving import make_server

ENDPOINT = "http://127.0.0.1:9000"
# Enough for a backup that is uploaded in two parts.
SESSIONS = 62_000


class Service:
    """moto, which can deny one method."""

    def __init__(self) -> None:
        self.moto = create_backend_app("s3")
        self.denied = ""

    def __call__(self, request: dict[str, Any], respond: Any) -> Any:
        request["wsgi.input"] = io.BytesIO(request["wsgi.input"].read(int(request.get("CONTENT_LENGTH") or 0)))
        if request["REQUEST_METHOD"] == self.denied:
            respond("403 Forbidden", [])
            return [b"<Error><Code>AccessDenied</Code></Error>"]
        request.setdefault("HTTP_AUTHORIZATION", "Bearer")
        return self.moto(request, respond)


class Usher:
    """The program, with no other environment than the test's credentials."""

    def __init__(self, binary: str, folder: str) -> None:
        account = {"private_key": "", "private_key_id": "", "client_email": "", "disable_oauth": True}
        self._binary, self._folder = Path(binary).resolve(), folder
        self.environment = {
            "USHER_OUTPUT": "json",
            "AWS_ENDPOINT": ENDPOINT,
            "AWS_ALLOW_HTTP": "true",
            "AWS_ACCESS_KEY_ID": "test",
            "AWS_SECRET_ACCESS_KEY": "test",
            "GOOGLE_SERVICE_ACCOUNT_KEY": json.dumps({**account, "gcs_base_url": ENDPOINT}),
        }

    def start(self, line: str) -> subprocess.Popen[str]:
        words = [self._binary, *line.split()]
        return subprocess.Popen(words, cwd=self._folder, env=self.environment, stdout=subprocess.PIPE, text=True)

    def __call__(self, line: str, code: int = 0) -> Any:
        process = self.start(line)
        out = process.communicate()[0]
        assert process.returncode == code, f"usher {line}: {out}"
        return json.loads(out)


def check(usher: Usher, service: Service, destination: str) -> None:
    made = usher("backup create")
    assert made["bytes"] > 8 << 20, made
    service.denied = "PUT"
    assert f"cannot write {destination}" in usher("backup create", 1)["detail"]
    assert usher(f"backup verify {destination} --key-file key")["location"] == made["location"]
    service.denied = "DELETE"
    usher("backup create")
    assert "cannot delete" in usher("status", 2)["backups"]["warnings"][0]
    service.denied = ""
    last = usher("backup create")["location"]
    assert [backup["location"] for backup in usher(f"backup list {destination}")["items"]] == [last]
    usher(f"backup restore {last} --key-file key --copy --data copy-{destination[:2]}")
    print(f"{destination}: {made['bytes']} bytes written, verified, restored and deleted", flush=True)


def is_isolated() -> bool:
    routes = subprocess.run(["ip", "route", "show", "table", "all"], check=True, capture_output=True, text=True).stdout
    return all(" dev lo " in route for route in routes.splitlines())


def main() -> None:
    if len(sys.argv) != 2 or not is_isolated():
        sys.exit(__doc__)
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    service = Service()
    service.moto.test_client().put(f"{ENDPOINT}/example", headers={"content-length": "0"})
    threading.Thread(target=make_server("127.0.0.1", 9000, service, threaded=True).serve_forever, daemon=True).start()
    with tempfile.TemporaryDirectory(prefix="usher-buckets-") as folder:
        usher = Usher(sys.argv[1], folder)
        key = usher("backup key --out key")["recovery_key"]
        for number, destination in enumerate(["s3://example/of/usher", "gs://example/usher"]):
            settings = {"destination": destination, "recovery_key": key, "keep_last": 1, "keep_days": 0}
            flags = " ".join(f"--set backup.{name}={value}" for name, value in settings.items())
            with usher.start(f"server --dev --data data --seats {SESSIONS} {flags}") as server:
                try:
                    assert server.stdout
                    facts = json.loads("".join(iter(server.stdout.__next__, "}\n")) + "}")
                    usher.environment["USHER_TOKEN"] = facts["admin_token"]
                    if number == 0:
                        usher(f"bench sessions --count {SESSIONS} --clients 512 --license-key {facts['license_key']}")
                    check(usher, service, destination)
                finally:
                    server.terminate()


if __name__ == "__main__":
    main()
