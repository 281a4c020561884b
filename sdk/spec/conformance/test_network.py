"""Several servers, lost and false answers, TLS and proxies."""

from __future__ import annotations

import json
import runpy
from collections.abc import Callable
from urllib.parse import urlsplit

import pytest
from usher_client.testing import FakeUsher
from usher_kit import REPOSITORY, Cable, require_isolation, until

from .conftest import Serve
from .machine import BEAT, Machine, bodies
from .program import Sdk
from .vendor import Vendor

Proxy = runpy.run_path(str(REPOSITORY / "sdk/python/tests/proxy.py"))["Proxy"]


def test_a_failover_does_not_change_the_state(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    server = serve(nodes=3)
    server.stop_node(0)
    program = machine.run(sdk).acquire()
    server.stop_node(1)
    machine.beat(program)
    server.start_node(0)
    machine.beat(program)
    assert [request.node for request in server.requests[-2:]] == [2, 2]
    assert (program.events(1), program.do("event", 0)) == (["active"], {})


@pytest.mark.parametrize("sell", [Vendor.sell, Vendor.sell_activations], ids=["session", "permit"])
def test_no_connection_stays_open_for_a_call_that_is_minutes_away(
    sdk: Sdk, machine: Machine, vendor: Vendor, sell: Callable[[Vendor, Machine], object]
) -> None:
    sell(vendor, machine)
    cable = Cable(vendor.cluster.urls[0])
    program = machine.run(sdk, url=cable.url).acquire()
    until(lambda: cable.connections == 0, "the client closes its connection, long before the node would", 30)
    assert program.state() == "active"


def test_a_connection_is_kept_for_a_heartbeat_within_a_minute(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    vendor.sell(machine, "--heartbeat", "50s")
    cable = Cable(vendor.cluster.urls[0])
    program = machine.run(sdk, url=cable.url).acquire()
    before = machine.clock.now().wall
    machine.advance(56)
    program.wait_for_contact(before + 1)
    assert (cable.accepted, cable.connections) == (1, 1)


def test_an_acquire_with_lost_answers_takes_only_one_seat(sdk: Sdk, machine: Machine, server: FakeUsher) -> None:
    server.lose_answers(2)
    machine.acquire_with_retries(program := machine.run(sdk))
    assert len(bodies(server, "acquire")) >= 3
    assert [session.name for session in server.sessions] == [program.seat["session"]]


@pytest.mark.parametrize(("status", "body"), [(200, b"<html>Sign in</html>"), (403, b'{"error": "blocked"}')])
def test_a_portal_neither_grants_nor_ends_a_seat(
    sdk: Sdk, machine: Machine, server: FakeUsher, status: int, body: bytes
) -> None:
    server.answer_like_a_portal(status, body)
    program = machine.run_offline(sdk)
    assert program.refusal() == "CONNECTION_FAILED"
    server.allow()
    program.set(acquire_timeout=30).acquire()
    server.answer_like_a_portal(status, body, headers={"Retry-After": "300"})
    machine.advance(BEAT)
    assert program.events(2) == ["active", "degraded"]
    server.allow()
    machine.advance(1)
    assert program.events(1) == ["active"]


def test_a_redirect_is_not_followed(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    server = serve(nodes=2)
    server.answer_like_a_portal(307, headers={"Location": f"{server.urls[1]}/api/v1/licenses/acquire"}, node=0)
    assert machine.run_offline(sdk, url=server.url).refusal() == "CONNECTION_FAILED"
    assert until(lambda: {request.node for request in server.requests}, "the request") == {0}


def test_a_replayed_token_does_not_extend_the_seat(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    serve(offline="strict").replay_answers()
    program = machine.run(sdk).acquire()
    machine.advance(BEAT)
    assert program.events(2) == ["active", "degraded"]
    assert program.seat["reason"]["code"] == "SIGNATURE_INVALID"
    machine.advance(60)
    assert program.state() == "lost"


def test_a_token_under_another_root_is_refused(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    stranger, server = serve(), serve()
    assert machine.run(sdk, root=json.dumps(stranger.root)).refusal() == "SIGNATURE_INVALID"
    until(lambda: server.seats_in_use == 0, "the release of the session")


@pytest.mark.bindings
def test_a_token_of_another_product_is_refused(sdk: Sdk, machine: Machine, server: FakeUsher) -> None:
    server.ignore_header("Usher-Product")
    program = machine.run(sdk, product="another")
    assert program.refusal() == "SIGNATURE_INVALID"
    assert program.set(product=server.plan.product).acquire().state() == "active"


def test_a_token_of_another_machine_is_refused(sdk: Sdk, machine: Machine, server: FakeUsher) -> None:
    server.replay_answers()
    program = machine.run(sdk).acquire()
    assert program.set(hardware_id="another-machine").refusal() == "SIGNATURE_INVALID"


@pytest.mark.bindings
def test_tls_trusts_only_the_named_ca(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    stranger, server = serve(tls=True), serve(tls=True)
    program = machine.run(sdk)
    assert program.refusal() == "CONNECTION_FAILED"
    error = program.set(ca_file=stranger.ca_file).error("acquire")
    assert (error["code"], error["retryable"], server.requests) == ("CONNECTION_FAILED", False, [])
    machine.beat(program.set(ca_file=server.ca_file).acquire())


def test_a_stopped_server_does_not_hide_the_error_of_another(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    untrusted, stopped = serve(tls=True), serve(tls=True)
    stopped.stop_node(0)
    # Name a CA file, because under an emulator, loading the system's CAs takes longer than the attempt's timeout.
    error = machine.run_offline(sdk, url=f"{untrusted.url},{stopped.url}", ca_file=stopped.ca_file).error("acquire")
    # The error is retryable, because the stopped server may come back.
    assert "is not trusted" in error["message"] and error["retryable"]


@pytest.mark.parametrize(
    ("scheme", "asked"),
    [
        ("http", "POST http://license.example:8080/api/v1/"),
        pytest.param("https", "CONNECT license.example:8080 ", marks=pytest.mark.bindings),
    ],
    ids=["http", "https"],
)
def test_calls_go_through_a_proxy(sdk: Sdk, machine: Machine, serve: Serve, scheme: str, asked: str) -> None:
    require_isolation()
    server = serve(tls=scheme == "https", hostnames=("license.example",))
    with Proxy(("127.0.0.1", urlsplit(server.url).port)) as proxy:
        variables = {f"{scheme}_proxy": proxy.url.replace("://", "://me:s%40fe@"), "USHER_CACERT": server.ca_file or ""}
        assert machine.run(sdk, variables, url=f"{scheme}://license.example:8080").acquire().state() == "active"
        assert proxy.asked[0].startswith(asked)
        assert proxy.authorization[0].endswith(": Basic bWU6c0BmZQ==")
