"""A proxy before the nodes, as the integration document has one, that can fail as such proxies do."""

from __future__ import annotations

import contextlib
import http.client
import itertools
import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Literal
from urllib.parse import urlsplit

Fault = Literal["none", "disconnects", "hangs", "503", "slow"]
DELAY_SECONDS = 0.3


class Ingress(ThreadingHTTPServer):
    """Sends each request to the next node."""

    def __init__(self, urls: list[str]) -> None:
        super().__init__(("127.0.0.1", 0), _Forward)
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        self.nodes = itertools.cycle([urlsplit(url).netloc for url in urls])
        self.fault: Fault = "none"

    @contextlib.contextmanager
    def failing(self, fault: Fault) -> Iterator[None]:
        self.fault = fault
        try:
            yield
        finally:
            self.fault = "none"


class _Forward(BaseHTTPRequestHandler):
    server: Ingress

    def do_POST(self) -> None:
        body, fault = self.rfile.read(int(self.headers.get("Content-Length", 0))), self.server.fault
        with contextlib.suppress(OSError):  # The client has stopped waiting.
            if fault == "hangs":
                self.rfile.read()
            elif fault == "503":
                self.send_error(503)
            elif fault != "disconnects":
                self._forward(body, DELAY_SECONDS if fault == "slow" else 0.0)

    do_PUT = do_GET = do_DELETE = do_POST  # noqa: N815 - the names are Python's

    def _forward(self, body: bytes, delay: float) -> None:
        time.sleep(delay)
        with contextlib.closing(http.client.HTTPConnection(next(self.server.nodes), timeout=30)) as node:
            node.request(self.command, self.path, body, dict(self.headers))
            answer = node.getresponse()
            content = answer.read()
        time.sleep(delay)
        self.send_response_only(answer.status)
        for name, value in answer.getheaders():
            if name.lower() not in ("connection", "transfer-encoding"):
                self.send_header(name, value)
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, *_: object) -> None:
        """Keep the output of the tests clean."""


@contextlib.contextmanager
def ingress(urls: list[str]) -> Iterator[Ingress]:
    with Ingress(urls) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
