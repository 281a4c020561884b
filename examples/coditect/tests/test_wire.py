"""Answers that no provider's protocol has."""

from __future__ import annotations

import contextlib
import socket
import ssl
import threading
import time
from pathlib import Path

import pytest

from llm_abstractions.errors import AnswerCut, Unreachable
from llm_abstractions.wire import Wire

from .certificates import certificate

DAMAGED = b"HTTP/1.1 200 OK\r\ncontent-encoding: gzip\r\ncontent-length: 7\r\n\r\ndamaged"
EMPTY = b"HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}"


def test_a_damaged_compressed_answer_counts_as_cut() -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:

        def answer() -> None:
            connection, _ = server.accept()
            with connection:
                connection.recv(65_536)
                connection.sendall(DAMAGED)

        thread = threading.Thread(target=answer)
        thread.start()
        wire = Wire("Claude", f"http://127.0.0.1:{server.getsockname()[1]}")
        with pytest.raises(AnswerCut, match="broke during the answer"):
            list(wire.lines("/v1/messages", {}))
        wire.close()
        thread.join()


def test_a_server_may_close_an_idle_connection_just_as_a_request_arrives() -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:

        def answer() -> None:
            for _ in range(2):
                with server.accept()[0] as connection:
                    connection.recv(65_536)
                    connection.sendall(EMPTY)
                    connection.recv(65_536)

        threading.Thread(target=answer, daemon=True).start()
        with contextlib.closing(Wire("Ollama", f"http://127.0.0.1:{server.getsockname()[1]}")) as wire:
            assert wire.get("/api/tags") == {}
            time.sleep(1.1)
            assert wire.get("/api/tags") == {}


@pytest.mark.parametrize(
    ("host", "trust", "advice"),
    [
        ("localhost", "NOTHING", "is not trusted. Set SSL_CERT_FILE"),
        ("ai.example", "SSL_CERT_FILE", "for another name"),
    ],
)
def test_a_refused_certificate_is_not_reported_as_an_outage(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, host: str, trust: str, advice: str
) -> None:
    file = certificate(tmp_path, host)
    monkeypatch.setenv(trust, str(file))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(file)
    with context.wrap_socket(socket.create_server(("127.0.0.1", 0)), server_side=True) as server:

        def shake_hands() -> None:
            with contextlib.suppress(OSError):
                server.accept()[0].close()

        thread = threading.Thread(target=shake_hands)
        thread.start()
        wire = Wire("Ollama", f"https://localhost:{server.getsockname()[1]}")
        with contextlib.closing(wire), pytest.raises(Unreachable, match=advice):
            wire.get("/api/tags")
        thread.join()
