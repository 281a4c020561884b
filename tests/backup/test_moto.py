"""Backups in S3 and Google Cloud Storage, against moto on loopback: `make buckets`.

Google's XML API has the same calls as S3, so moto serves both. It checks no signatures.
"""

from __future__ import annotations

import io
import json
import logging
import threading
from pathlib import Path
from typing import Any

from moto.server import create_backend_app
from werkzeug.serving import make_server

from .buckets import SECRET, SESSIONS, BackedUp

ENDPOINT = "http://127.0.0.1:9001"
ACCOUNT = {"private_key": "", "private_key_id": "", "client_email": "", "disable_oauth": True}
CREDENTIALS = {
    "AWS_ENDPOINT": ENDPOINT,
    "AWS_ALLOW_HTTP": "true",
    "AWS_ACCESS_KEY_ID": "test",
    "AWS_SECRET_ACCESS_KEY": SECRET,
    "GOOGLE_SERVICE_ACCOUNT_KEY": json.dumps({**ACCOUNT, "gcs_base_url": ENDPOINT}),
}


class Service:
    """An S3 mock (moto) that can be told to deny one HTTP method."""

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


def check(node: BackedUp, service: Service, destination: str) -> None:
    made = node.json("backup create")
    assert made["bytes"] > 8 << 20, made
    service.denied = "PUT"
    assert f"cannot write {destination}" in node.json("backup create", code=1)["detail"]
    assert node.json(f"backup verify {destination} --key-file key", CREDENTIALS)["location"] == made["location"]
    service.denied = "DELETE"
    node.json("backup create")
    assert "cannot delete" in node.json("status", code=2)["backups"]["warnings"][0]
    service.denied = ""
    last = node.json("backup create")["location"]
    assert [backup["location"] for backup in node.json(f"backup list {destination}", CREDENTIALS)["items"]] == [last]
    node.json(f"backup restore {last} --key-file key --copy --data copy-{destination[:2]}", CREDENTIALS)


def test_backups_are_written_verified_restored_and_deleted(binary: Path, tmp_path: Path) -> None:
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    service, node = Service(), BackedUp(binary, tmp_path)
    service.moto.test_client().put(f"{ENDPOINT}/example", headers={"content-length": "0"})
    threading.Thread(target=make_server("127.0.0.1", 9001, service, threaded=True).serve_forever, daemon=True).start()
    for number, destination in enumerate(["s3://example/of/usher", "gs://example/usher"]):
        with node.serving(destination, CREDENTIALS) as facts:
            if number == 0:
                node.says(f"bench sessions --count {SESSIONS} --clients 512 --license-key {facts['license_key']}")
            check(node, service, destination)
