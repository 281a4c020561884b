"""Applications that leave their TLS connections open, at a node that allows few connections: `make flood`."""

import http.client
import json
import socket
import ssl
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
import usher_client
from harness import large_license
from usher_kit import Json, Node

LIMIT = 20


class Server(Node):
    # The arguments with which the SDK acquires a seat at this node.
    given: Json


@pytest.fixture
def node(binary: Path, tmp_path: Path) -> Iterator[Server]:
    with Server(binary, tmp_path / "node") as node:
        founded = node.init()
        node.start(f"limits.connections_max={LIMIT}")
        admin = node.client(founded["admin_token"])
        admin.must("POST", "/products", {"code": "coditect", "name": "CODITECT", "key_prefix": "CODITECT"})
        admin.must("POST", "/plans", {"product": "coditect", "code": "pro", "name": "Pro"})
        node.given = {"license_key": large_license(admin), "url": node.url}
        node.given |= {"root": founded["root_file"], "ca_file": founded["ca_file"]}
        yield node


def metric(node: Node, name: str) -> int:
    return next(int(line.split()[1]) for line in node.metrics().splitlines() if line.startswith(f"usher_{name} "))


def test_idle_connections_do_not_block_new_acquires(node: Server, tmp_path: Path) -> None:
    tls, left_open = ssl.create_default_context(cafile=node.given["ca_file"]), []
    for number in range(3 * LIMIT):
        connection = http.client.HTTPSConnection(
            node.addresses.api, context=tls, source_address=(f"127.1.0.{number}", 0)
        )
        body = json.dumps({"license_key": node.given["license_key"], "hardware_id": f"machine-number-{number}"})
        connection.request("POST", "/api/v1/licenses/acquire", body, {"Content-Type": "application/json"})
        assert "signed_token" in json.load(connection.getresponse())
        left_open.append(connection)
    with usher_client.seat(**node.given, state_dir=tmp_path, acquire_timeout=0.001):
        assert node.live_sessions() == 3 * LIMIT + 1
    for connection in left_open:
        connection.close()


def test_the_python_sdk_resumes_its_tls_session(node: Server, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    resumed, handshake = [], ssl.SSLSocket.do_handshake

    def watched(sock: ssl.SSLSocket) -> None:
        handshake(sock)
        resumed.append(sock.session_reused)

    monkeypatch.setattr(ssl.SSLSocket, "do_handshake", watched)
    with usher_client.seat(**node.given, state_dir=tmp_path) as seat:
        for _ in range(2):
            seat.refresh()
    assert resumed[:3] == [False, True, True]


@pytest.mark.parametrize("options", [("close",), ("close", "--resume-tls"), ("leave",)], ids=" ".join)
def test_bench_can_open_a_new_connection_for_each_call(node: Server, options: tuple[str, ...]) -> None:
    key = ("--license-key", node.given["license_key"])
    calls = ("--clients", 2, "--warmup", "0s", "--mix", "acquire", "--count", 3 * LIMIT)
    (run,) = node.command("bench", *key, *calls, "--connection", *options)["runs"]
    assert (run["errors"], run["answers"] >= 3 * LIMIT) == ({}, True)
    assert (metric(node, "connections_evicted_total") > 0) == (options[0] == "leave")


def test_live_sessions_repeat_their_heartbeats_after_an_outage(node: Server) -> None:
    words = ["bench", "live", "--license-key", node.given["license_key"], "--sessions", "8", "--clients", "2"]
    words += ["--interval", "1s", "--duration", "8s", "--connection", "close", "-o", "json"]
    pipe = subprocess.PIPE
    with subprocess.Popen([node.usher, *words], env=node.environment, stdout=pipe, stderr=pipe, text=True) as load:
        assert load.stdout and load.stderr
        assert any("are live" in line for line in load.stderr)
        node.kill()
        # A quick restart could fall between two heartbeats, so keep the node down until a heartbeat has failed.
        host, _, port = node.addresses.api.rpartition(":")
        with socket.create_server((host, int(port))) as away:
            away.settimeout(60)
            away.accept()[0].close()
        node.start()
        told = json.load(load.stdout)
    assert (told["heartbeats_repeated"] > 0, told["sessions_lost"]) == (True, 0), told
