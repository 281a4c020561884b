"""A stand-in for `encrypt` and `decrypt` of Google Cloud KMS on loopback, with one key and one service account."""

from __future__ import annotations

import base64
import json
import os
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric import padding, rsa
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

KEY = "projects/acme/locations/europe/keyRings/usher/cryptoKeys/seal"


class Kms(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.primary, self.oldest_enabled = 1, 1
        self.permitted = {"encrypt", "decrypt"}
        self.damages_answers = False
        self.encrypted: dict[bytes, tuple[int, str]] = {}
        self._account = rsa.generate_private_key(65537, 2048)

    def credentials(self) -> str:
        key = self._account.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()
        account = {"type": "service_account", "client_email": "usher@acme.example", "private_key_id": "1"}
        return json.dumps({**account, "private_key": key})

    def _accepts(self, authorization: str) -> bool:
        signed, _, signature = authorization.removeprefix("Bearer ").rpartition(".")
        try:
            raw = base64.urlsafe_b64decode(f"{signature}==")
            self._account.public_key().verify(raw, signed.encode(), padding.PKCS1v15(), SHA256())
        except InvalidSignature:
            return False
        claims = json.loads(base64.urlsafe_b64decode(signed.split(".")[1] + "=="))
        return bool(claims["exp"] > time.time() and claims["scope"].endswith("/auth/cloud-platform"))

    def answer(self, path: str, authorization: str, body: Any) -> tuple[int, Any]:
        resource, _, method = path.partition(":")
        if not self._accepts(authorization):
            return _error(401, "invalid credentials")
        if resource != f"/v1/{KEY}" or method not in self.permitted:
            return _error(403, "permission denied")
        if method == "encrypt":
            self.encrypted[ciphertext := os.urandom(113)] = self.primary, body["plaintext"]
            name = f"{KEY}/cryptoKeyVersions/{self.primary}"
            return 200, {"name": name, "ciphertext": base64.b64encode(ciphertext).decode()}
        version, plaintext = self.encrypted[base64.b64decode(body["ciphertext"])]
        if version < self.oldest_enabled:
            return _error(400, f"version {version} is not enabled")
        if self.damages_answers:
            plaintext = base64.b64encode(os.urandom(32)).decode()
        return 200, {"plaintext": plaintext, **({"usedPrimary": True} if version == self.primary else {})}


def _error(status: int, message: str) -> tuple[int, Any]:
    return status, {"error": {"code": status, "message": message}}


class _Handler(BaseHTTPRequestHandler):
    server: Kms

    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["content-length"])))
        status, answer = self.server.answer(self.path, self.headers.get("authorization", ""), body)
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())
