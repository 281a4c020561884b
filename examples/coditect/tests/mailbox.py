"""An SMTP server on loopback that keeps the mails it receives."""

from __future__ import annotations

import email
import email.policy
import re
import socketserver
import threading
from collections.abc import Iterator
from contextlib import contextmanager

from usher_kit import until


class Mailbox(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Session)
        self.texts: list[str] = []

    def settings(self) -> dict[str, object]:
        """The body of `PUT /mail/settings`."""
        address = {"host": "127.0.0.1", "port": self.server_address[1]}
        return {**address, "tls": "none", "allow_unencrypted": True, "from": "licenses@vendor.example"}

    def secret(self) -> str:
        """Wait for a mail with a link, and return the part after the #."""
        return str(until(lambda: re.findall(r"^http\S+#(\S+)", "\n".join(self.texts), re.MULTILINE), "a link")[0])


class _Session(socketserver.StreamRequestHandler):
    server: Mailbox

    def handle(self) -> None:
        self.wfile.write(b"220 mailbox\r\n")
        for line in self.rfile:
            if line.upper().startswith(b"QUIT"):
                self.wfile.write(b"221 bye\r\n")
                return
            if line.upper().startswith(b"DATA"):
                self.wfile.write(b"354 go on\r\n")
                self._receive()
            self.wfile.write(b"250 OK\r\n")

    def _receive(self) -> None:
        lines = []
        for line in self.rfile:
            if line == b".\r\n":
                break
            lines.append(line.removeprefix(b"."))
        body = email.message_from_bytes(b"".join(lines), policy=email.policy.default).get_body(("plain",))
        self.server.texts.append(body.get_content() if body else "")


@contextmanager
def mailbox() -> Iterator[Mailbox]:
    with Mailbox() as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
