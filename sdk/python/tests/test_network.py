"""Connections: several addresses, TLS, proxies, captive portals, and misbehaving servers."""

from __future__ import annotations

import contextlib
import datetime
import os
import socket
import ssl
import struct
import sys
import threading
import time
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any, Callable, Dict, Iterator, List

import pytest

import usher_client
from tests.conftest import DEADLINE_SECONDS, IS_WINDOWS, beat, calls, eventually, state_of
from tests.proxy import Proxy
from usher_client import ConfigurationError, ConnectionFailed, State
from usher_client._address import Server
from usher_client._allowance import Allowance
from usher_client._http import CallFailed, Transport, _first_to_answer
from usher_client._proxies import proxy_for
from usher_client._tls import Authorities
from usher_client.testing import FakeUsher, ManualClock

QUICK: Dict[str, Any] = {"timeout": DEADLINE_SECONDS, "acquire_timeout": 0.4}


# Several addresses.


def test_an_unreachable_server_is_skipped(clock: ManualClock) -> None:
    with FakeUsher(nodes=3, clock=clock) as server:
        server.stop_node(0)
        with server.seat() as seat:
            beat(seat, clock)
            assert seat.state is State.ACTIVE
        assert {request.node for request in server.requests} == {1}


@pytest.mark.usefixtures("whole_attempts")
def test_an_expired_certificate_is_reported_although_the_last_server_is_stopped(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("usher_client.testing._tls._DAY", datetime.timedelta(0))
    with FakeUsher(tls=True) as expired, FakeUsher() as stopped:
        stopped.stop_node(0)
        seat = expired.seat(url=[expired.url, stopped.url], timeout=DEADLINE_SECONDS, acquire_timeout=0.001)
        with pytest.raises(ConnectionFailed, match=r"has expired.*Check this computer's clock"):
            seat.acquire()


def test_a_server_that_does_not_answer_is_skipped_quickly(
    clock: ManualClock, monkeypatch: pytest.MonkeyPatch, timeouts: List[float]
) -> None:
    monkeypatch.setattr("usher_client._protocol.steps.PASS_OVER_SECONDS", 0.3)
    with FakeUsher(clock=clock) as server, socket.create_server(("127.0.0.1", 0)) as frozen:
        # The machine accepts connections, but the server does not answer.
        url = [f"http://127.0.0.1:{frozen.getsockname()[1]}", server.url]
        with server.seat(url=url) as seat:
            assert seat.state is State.ACTIVE
            assert timeouts == [0.3, 10.0]


def names_leader(monkeypatch: pytest.MonkeyPatch, leader: Callable[[FakeUsher], str]) -> None:
    respond = FakeUsher._respond

    def naming(server: FakeUsher, request: Any) -> Any:
        answer = respond(server, request)
        return answer and replace(answer, headers={**answer.headers, "Usher-Leader": leader(server)})

    monkeypatch.setattr(FakeUsher, "_respond", naming)


def test_heartbeats_move_to_the_leader_but_a_release_does_not(
    clock: ManualClock, monkeypatch: pytest.MonkeyPatch
) -> None:
    names_leader(monkeypatch, lambda server: server.urls[2] + "/")
    with FakeUsher(nodes=3, clock=clock) as server:
        with server.seat():
            pass
        with server.seat() as seat:
            beat(seat, clock)
        assert [request.node for request in server.requests] == [0, 0, 0, 2, 2]


@pytest.mark.parametrize("named", ["{}", "no URL", "http://[", ""])
def test_a_leader_that_is_not_in_the_list_is_ignored(
    clock: ManualClock, monkeypatch: pytest.MonkeyPatch, named: str
) -> None:
    names_leader(monkeypatch, lambda server: named.format(server.urls[2]))
    with FakeUsher(nodes=3, clock=clock) as server:
        with server.seat(url=server.urls[:2]) as seat:
            beat(seat, clock)
        assert [request.node for request in server.requests] == [0, 0, 0]


def test_addresses_may_be_given_as_a_list_or_in_one_text(clock: ManualClock) -> None:
    with FakeUsher(nodes=2, clock=clock) as server:
        server.stop_node(0)
        for url in (server.urls, ", ".join(server.urls), server.urls[1] + "/"):
            with server.seat(url=url) as seat:
                assert seat.state is State.ACTIVE


@pytest.mark.parametrize(("heartbeat", "connections"), [(50, 1), (300, 4)])
def test_a_connection_is_kept_only_for_a_call_within_a_minute(
    clock: ManualClock, monkeypatch: pytest.MonkeyPatch, heartbeat: int, connections: int
) -> None:
    opened: List[socket.socket] = []

    def recording(*given: Any) -> socket.socket:
        opened.append(_first_to_answer(*given))
        return opened[-1]

    monkeypatch.setattr("usher_client._http._first_to_answer", recording)
    with FakeUsher(clock=clock, heartbeat_seconds=heartbeat) as server, server.seat() as seat:
        for _ in range(3):
            seat.refresh()
        assert (len(server.requests), len(opened)) == (4, connections)
        eventually(lambda: (opened[-1].fileno() == -1) == (heartbeat > 60))


class SlowNames:
    """A name server that finds every name on this machine, but answers only while `is_answering` is set."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.asked: List[str] = []
        self.is_answering, resolve = threading.Event(), socket.getaddrinfo

        def slowly(host: str, *more: Any) -> Any:
            self.asked.append(host)
            assert self.is_answering.wait(DEADLINE_SECONDS), "the start has waited for the name server"
            return resolve("127.0.0.1", *more)

        monkeypatch.setattr("socket.getaddrinfo", slowly)


def test_a_start_with_a_stored_token_does_not_wait_for_the_name_server(
    server: FakeUsher, clock: ManualClock, monkeypatch: pytest.MonkeyPatch
) -> None:
    earlier = server.seat().acquire()
    with server.cut_off():
        earlier.release(timeout=0.001)
    names = SlowNames(monkeypatch)
    urls = [server.url.replace("127.0.0.1", f"{name}.example") for name in "abc"]
    with server.seat(url=urls, timeout=1) as seat:
        assert (seat.state, names.asked) == (State.DEGRADED, ["a.example", "b.example", "c.example"])
        names.is_answering.set()
        seat.refresh()
        assert (state_of(seat), len(names.asked)) == (State.ACTIVE, 3), "a late lookup serves the next attempt"


def test_a_start_with_nothing_stored_waits_for_the_name_server(
    server: FakeUsher, monkeypatch: pytest.MonkeyPatch
) -> None:
    names = SlowNames(monkeypatch)
    threading.Timer(1.2, names.is_answering.set).start()
    with server.seat(url=server.url.replace("127.0.0.1", "a.example"), timeout=1, acquire_timeout=0.001) as seat:
        assert seat.state is State.ACTIVE


def test_a_closed_connection_is_replaced(clock: ManualClock) -> None:
    with FakeUsher(clock=clock) as server, server.seat() as seat:
        server.stop_node(0)
        server.start_node(0)
        beat(seat, clock)
        assert seat.state is State.ACTIVE


# TLS.


@pytest.fixture
def secure(clock: ManualClock) -> Iterator[FakeUsher]:
    with FakeUsher(tls=True, clock=clock, hostnames=("localhost", "license.example")) as fake:
        yield fake


def test_a_private_ca_is_trusted_when_named(secure: FakeUsher, monkeypatch: pytest.MonkeyPatch) -> None:
    with secure.seat() as seat:
        assert seat.state is State.ACTIVE
    assert secure.ca_file is not None
    for variable in ("USHER_CACERT", "SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE"):
        for other in ("USHER_CACERT", "SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE"):
            monkeypatch.delenv(other, raising=False)
        monkeypatch.setenv(variable, secure.ca_file)
        with secure.seat(ca_file=None) as seat:
            assert seat.state is State.ACTIVE


@pytest.mark.usefixtures("whole_attempts")
def test_an_untrusted_certificate_is_explained(secure: FakeUsher, tmp_path: Path) -> None:
    with FakeUsher(tls=True) as stranger:
        with pytest.raises(ConnectionFailed) as failure:
            secure.seat(ca_file=stranger.ca_file, **QUICK, clock=stranger.clock).acquire()
        assert "not trusted" in str(failure.value)
        assert failure.value.reason == "certificate"
        assert f"only those in {stranger.ca_file} (ca_file)" in failure.value.message
        directory = Authorities(tmp_path, {}).context()
        assert directory.verify_mode is ssl.CERT_REQUIRED


@pytest.mark.usefixtures("whole_attempts")
def test_https_on_a_port_without_tls_is_explained() -> None:
    with FakeUsher() as plain, pytest.raises(ConnectionFailed) as failure:
        plain.seat(url=plain.url.replace("http:", "https:"), **QUICK).acquire()
    assert "does not speak TLS" in str(failure.value)
    assert f"use {plain.url}." in failure.value.remedy


@pytest.mark.usefixtures("whole_attempts")
def test_a_proxy_that_requires_https_is_explained(server: FakeUsher) -> None:
    server.answer_like_a_portal(400, b"Client sent an HTTP request to an HTTPS server.\n")
    with FakeUsher() as realtime, pytest.raises(ConnectionFailed, match="This port speaks TLS"):
        server.seat(**QUICK, clock=realtime.clock).acquire()


def test_a_private_ca_needs_no_authority_key_identifier(monkeypatch: pytest.MonkeyPatch) -> None:
    """Python 3.13 requires this extension by default, but the certificates of private CAs often lack it."""
    monkeypatch.setattr("usher_client._tls._asking_system", lambda: None)
    monkeypatch.setattr("usher_client.testing._tls.HAS_AUTHORITY_KEY_IDENTIFIER", False)
    with FakeUsher(tls=True) as server:
        with server.seat(acquire_timeout=5) as seat:
            assert seat.state is State.ACTIVE
        assert server.ca_file is not None
        strict = Authorities(None, {"SSL_CERT_FILE": server.ca_file})
        strict.context().verify_flags |= ssl.VERIFY_X509_STRICT
        transport = Transport([Server.parse(server.url)], strict)
        with pytest.raises(CallFailed) as failed:
            transport.call(0, "GET", "/api/v1/branding", None, 5)
        assert "renew the certificate" in failed.value.error.remedy
        assert "USHER_CACERT" in failed.value.error.remedy


@pytest.mark.usefixtures("whole_attempts")
def test_a_python_without_ca_certificates_uses_those_of_certifi_or_names_the_cause(
    secure: FakeUsher, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Python from python.org has no CAs on macOS until `Install Certificates.command` is run."""
    monkeypatch.setattr("ssl.get_default_verify_paths", lambda: SimpleNamespace(cafile=None, capath=None))
    monkeypatch.setattr("ssl.SSLContext.load_default_certs", lambda *_: None)
    monkeypatch.setattr("usher_client._tls._certifi", lambda: None)
    monkeypatch.setattr("usher_client._tls._asking_system", lambda: None)
    monkeypatch.setattr("usher_client._tls._BUNDLES", ())
    with FakeUsher() as realtime, pytest.raises(ConnectionFailed) as failure:
        secure.seat(ca_file=None, **QUICK, clock=realtime.clock).acquire()
    assert "this Python has no CA certificates" in str(failure.value)
    assert "Install Certificates.command" in failure.value.remedy
    assert secure.ca_file is not None
    for name, found in {"_certifi": lambda: Path(str(secure.ca_file)), "_BUNDLES": ("/none", secure.ca_file)}.items():
        with monkeypatch.context() as patch:
            patch.setattr(f"usher_client._tls.{name}", found)
            with secure.seat(ca_file=None) as seat:
                assert seat.state is State.ACTIVE


def test_the_ca_of_a_company_needs_no_extensions_of_the_strict_mode(monkeypatch: pytest.MonkeyPatch) -> None:
    """Python enables the strict mode from 3.13 on."""
    strict = ssl.create_default_context()
    strict.verify_flags |= ssl.VERIFY_X509_STRICT
    monkeypatch.setattr("ssl.create_default_context", lambda: strict)
    assert not Authorities(None, {}).context().verify_flags & ssl.VERIFY_X509_STRICT


@pytest.mark.parametrize("system", ["darwin", "win32"])
def test_macos_and_windows_verify_certificates_themselves(monkeypatch: pytest.MonkeyPatch, system: str) -> None:
    truststore = pytest.importorskip("truststore")
    monkeypatch.setattr("usher_client._tls.sys", SimpleNamespace(platform=system))
    context = Authorities(None, {}).context()
    assert isinstance(context, truststore.SSLContext)
    assert (context.check_hostname, context.verify_mode) == (True, ssl.CERT_REQUIRED)
    monkeypatch.setattr("usher_client._network._first_process", 0)
    assert not isinstance(Authorities(None, {}).context(), truststore.SSLContext), "in a forked child"


def test_the_ca_of_a_product_file_does_not_depend_on_the_system(
    secure: FakeUsher, monkeypatch: pytest.MonkeyPatch
) -> None:
    system = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    monkeypatch.setattr("usher_client._tls._asking_system", lambda: system)
    with secure.seat(product_file=secure.product_file, ca_file=None) as seat:
        assert (seat.state, system.get_ca_certs()) == (State.ACTIVE, [])


@pytest.mark.usefixtures("whole_attempts")
def test_a_certificate_for_another_name_is_refused(secure: FakeUsher) -> None:
    with Proxy(("127.0.0.1", _port(secure))) as proxy, pytest.MonkeyPatch.context() as patch:
        patch.setenv("HTTPS_PROXY", proxy.url)
        with FakeUsher() as realtime, pytest.raises(ConnectionFailed, match="not trusted"):
            secure.seat(url="https://other.example", **QUICK, clock=realtime.clock).acquire()


def test_an_unreadable_ca_file_is_named_in_the_error(server: FakeUsher, tmp_path: Path) -> None:
    missing = tmp_path / "none.pem"
    with FakeUsher(tls=True) as secure, pytest.raises(ConfigurationError, match=r"none\.pem \(ca_file\)"):
        secure.seat(ca_file=missing).acquire()
    assert Authorities(None, {"SSL_CERT_FILE": str(missing)}).context() is not None


@pytest.mark.parametrize("variable", ["SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE"])
def test_the_ca_variables_of_other_programs_add_to_the_system_cas(
    secure: FakeUsher, monkeypatch: pytest.MonkeyPatch, variable: str
) -> None:
    monkeypatch.setattr("usher_client._tls._asking_system", lambda: None)
    system = SimpleNamespace(openssl_cafile=secure.ca_file, capath=None)
    monkeypatch.setattr("ssl.get_default_verify_paths", lambda: system)

    def load_as_the_system_does(context: ssl.SSLContext, *_: object) -> None:
        context.load_verify_locations((not IS_WINDOWS and os.environ.get("SSL_CERT_FILE")) or secure.ca_file)

    monkeypatch.setattr("ssl.SSLContext.load_default_certs", load_as_the_system_does)
    with FakeUsher(tls=True) as company, FakeUsher(tls=True) as stranger:
        monkeypatch.setenv(variable, str(company.ca_file))
        for trusted in (secure, company):
            trusted.seat(ca_file=None).acquire().release()
        with pytest.raises(ConnectionFailed, match=rf"the system's and those in .*ca\.pem \({variable}\)"):
            stranger.seat(ca_file=None).acquire()
        monkeypatch.setenv("USHER_CACERT", str(company.ca_file))
        with pytest.raises(ConnectionFailed, match=r"only those in .* \(USHER_CACERT\)"):
            secure.seat(ca_file=None).acquire()


def test_an_untrusted_certificate_is_final_only_if_all_servers_have_one(timeouts: List[float]) -> None:
    with FakeUsher(tls=True) as server, FakeUsher(tls=True, nodes=2) as stranger:
        with pytest.raises(ConnectionFailed, match="not trusted") as failure:
            server.seat(url=stranger.urls).acquire()
        assert (failure.value.retryable, len(timeouts)) == (False, 2)
        server.refuse("NO_LEADER", times=1)
        server.seat(url=[server.url, stranger.url]).acquire().release()


@pytest.mark.parametrize(
    ("location", "shown", "remedy"),
    [
        ("{}/base/api/v1/licenses/acquire", "{}/base", "use that URL"),
        ("{}/sign-in?ticket=secret", "{}/sign-in", "in a browser"),
        ("https://ann:secret@license.example/", "another address", "in a browser"),
        ("https://license.example/\x1b[2J", "another address", "in a browser"),
        ("https://license.example/" + "x" * 300, "another address", "in a browser"),
        ("javascript:run()", "another address", "in a browser"),
        ("http://[", "another address", "in a browser"),
    ],
    ids=["moved", "portal", "password", "escape", "long", "script", "broken"],
)
def test_a_redirect_is_reported_and_not_followed(clock: ManualClock, location: str, shown: str, remedy: str) -> None:
    with FakeUsher(nodes=2, clock=clock) as server:
        server.answer_like_a_portal(308, headers={"Location": location.format(server.urls[1])}, node=0)
        with pytest.raises(ConnectionFailed) as failure:
            server.seat(url=server.url).acquire()
        assert failure.value.message == f"{server.url} redirects to {shown.format(server.urls[1])}."
        assert remedy in failure.value.remedy
        assert [request.node for request in server.requests] == [0]


# Proxies.


def _port(server: FakeUsher) -> int:
    return Server.parse(server.url).port


def test_https_goes_through_the_proxy_of_the_environment(secure: FakeUsher, monkeypatch: pytest.MonkeyPatch) -> None:
    with Proxy(("127.0.0.1", _port(secure))) as proxy:
        monkeypatch.setenv("HTTPS_PROXY", proxy.url.replace("://", "://me:s%40fe@"))
        with secure.seat(url="https://license.example") as seat:
            assert seat.state is State.ACTIVE
        assert all(line.startswith("CONNECT license.example:443 HTTP/1.") for line in proxy.asked)
        assert proxy.authorization[0] == "Proxy-Authorization: Basic bWU6c0BmZQ=="


def test_http_goes_through_the_proxy_of_the_environment(server: FakeUsher, monkeypatch: pytest.MonkeyPatch) -> None:
    with Proxy(("127.0.0.1", _port(server))) as proxy:
        monkeypatch.setenv("http_proxy", proxy.url.replace("://", "://me:safe@"))
        with server.seat(url="http://license.example:8080") as seat:
            assert seat.state is State.ACTIVE
        assert proxy.asked[0].startswith("POST http://license.example:8080/api/v1/licenses/acquire")
        assert proxy.authorization


def test_loopback_and_no_proxy_go_directly(server: FakeUsher, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ALL_PROXY", "http://127.0.0.1:9")
    monkeypatch.setenv("HTTP_PROXY", "http://127.0.0.1:9")
    with server.seat() as seat:
        assert seat.state is State.ACTIVE


BAD_PROXIES = ["socks5://127.0.0.1:9", "http://p:abc", "http://me:secret@a..b:3128", "http://", "http://[::1", "p:0"]


@pytest.mark.parametrize("proxy", BAD_PROXIES)
@pytest.mark.parametrize("variable", ["HTTPS_PROXY", "all_proxy"])
def test_an_unusable_proxy_is_reported_before_anything_is_sent(
    server: FakeUsher, monkeypatch: pytest.MonkeyPatch, variable: str, proxy: str
) -> None:
    monkeypatch.setenv(variable, proxy)
    with pytest.raises(ConfigurationError, match="HTTPS_PROXY") as mistake:
        server.seat(url="https://license.example").acquire()
    assert "http://host:port" in str(mistake.value)
    assert "secret" not in str(mistake.value)
    with server.seat() as seat:
        assert seat.state is State.ACTIVE
    monkeypatch.setenv("NO_PROXY", "license.example")
    assert proxy_for(Server.parse("https://license.example")) is None


@pytest.mark.parametrize("proxy", BAD_PROXIES)
def test_a_broken_proxy_setting_is_a_missed_call(
    server: FakeUsher, clock: ManualClock, monkeypatch: pytest.MonkeyPatch, proxy: str
) -> None:
    with Proxy(("127.0.0.1", _port(server))) as good:
        monkeypatch.setenv("HTTP_PROXY", good.url)
        with server.seat(url="http://license.example") as seat:
            monkeypatch.setenv("HTTP_PROXY", proxy)
            clock.advance(300)
            eventually(lambda: seat.state is State.DEGRADED)
            assert isinstance(seat.reason, ConfigurationError)
            monkeypatch.setenv("HTTP_PROXY", good.url)
            clock.advance(13)
            eventually(lambda: seat.state is State.ACTIVE)


# Answers that do not come from usher, or come from a later version.


@pytest.mark.parametrize("code", ["RESTORED_RECENTLY", "LICENSE_NOT_FOUND", "SEAT_NOT_ASSIGNED"])
def test_a_status_of_500_or_above_is_never_final(server: FakeUsher, clock: ManualClock, code: str) -> None:
    with server.seat() as seat:
        server.refuse(code, status=503)
        clock.advance(300)
        eventually(lambda: seat.state is State.DEGRADED)
        assert seat.reason is not None
        assert (seat.reason.code, seat.reason.http_status) == (code, 503)
        assert list(server.state_dir.glob("*.json")) != []
        server.allow()
        clock.advance(13)
        eventually(lambda: seat.state is State.ACTIVE)
    server.refuse(code, times=2, status=503)
    with FakeUsher() as realtime, server.seat(clock=realtime.clock) as seat:
        assert seat.state is State.ACTIVE


@pytest.mark.parametrize("status", [200, 302, 403, 404, 511])
def test_a_captive_portal_does_not_end_the_seat(server: FakeUsher, clock: ManualClock, status: int) -> None:
    with server.seat() as seat:
        server.answer_like_a_portal(status)
        clock.advance(300)
        eventually(lambda: seat.state is State.DEGRADED)
        assert "not an answer of usher" in str(seat.reason)
        clock.advance(90)
        assert state_of(seat) is State.GRACE
        server.allow()
        clock.advance(70)
        eventually(lambda: seat.state is State.ACTIVE)


def test_an_unexpected_failure_is_a_missed_call_and_the_heartbeats_continue(
    server: FakeUsher, clock: ManualClock, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    with server.seat() as seat:
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(Allowance, "from_answer", _unforeseen)
            clock.advance(300)
            eventually(lambda: seat.state is State.DEGRADED)
        assert "ZeroDivisionError" in str(seat.reason)
        assert "has failed unexpectedly" in caplog.text
        clock.advance(13)
        eventually(lambda: seat.state is State.ACTIVE)
    assert server.seats_in_use == 0


def _unforeseen(*_: object) -> None:
    raise ZeroDivisionError


@pytest.mark.parametrize("retry_after", [10**400, 1e300, -1, True, "soon", None, [3]])
def test_an_invalid_number_in_a_problem_does_not_end_the_seat(
    server: FakeUsher, clock: ManualClock, retry_after: object
) -> None:
    with server.seat() as seat:
        server.refuse("OVERLOADED", times=1, retry_after=retry_after)
        clock.advance(300)
        eventually(lambda: seat.state is State.DEGRADED)
        clock.advance(13)
        eventually(lambda: seat.state is State.ACTIVE)


@pytest.mark.parametrize("retry_after", ["120", "300", "86400", "Wed, 21 Oct 2037 07:28:00 GMT", "²", "-1", "9" * 400])
def test_the_retry_after_of_a_load_balancer_does_not_end_the_seat(clock: ManualClock, retry_after: str) -> None:
    """With 50 s left of a strict token, one address answers 503 with Retry-After, and the others work."""
    changes: List[usher_client.StateChange] = []
    with FakeUsher(clock=clock, nodes=3, offline="strict") as server, server.seat(on_state=changes.append) as seat:
        server.answer_like_a_portal(503, headers={"Retry-After": retry_after}, node=0)
        clock.advance(300)
        eventually(lambda: calls(server).count("heartbeat") == 2)
        eventually(lambda: seat.expires_at is not None and seat.expires_at.timestamp() > server.now() + 340)
        assert [request.node for request in server.requests] == [0, 0, 1]
        assert [change.state for change in changes] == [State.ACTIVE]


def test_the_only_server_behind_a_balancer_is_asked_again_before_the_seat_is_lost(clock: ManualClock) -> None:
    with FakeUsher(clock=clock, offline="strict") as server, server.seat() as seat:
        server.answer_like_a_portal(503, headers={"Retry-After": "120"})
        clock.advance(300)
        eventually(lambda: seat.state is State.DEGRADED)
        server.allow()
        clock.advance(13)
        eventually(lambda: seat.state is State.ACTIVE)


@pytest.mark.parametrize(
    "body",
    [
        b"{}",
        b'{"session_id": 1, "signed_token": "x", "chain": []}',
        b'{"session_id": "sid_1", "signed_token": "x", "chain": [1]}',
        b'{"session_id": "sid_1", "signed_token": "x", "chain": []}',
        b"[]",
        b"\xff",
    ],
)
@pytest.mark.usefixtures("whole_attempts")
def test_an_answer_without_a_verified_token_grants_nothing(body: bytes) -> None:
    with FakeUsher() as server:
        server.answer_like_a_portal(200, body)
        with pytest.raises((usher_client.SignatureInvalid, ConnectionFailed)):
            server.seat(**QUICK).acquire()


def test_a_200_that_is_not_from_usher_does_not_confirm_a_release(server: FakeUsher) -> None:
    seat = server.seat().acquire()
    server.answer_like_a_portal(200, b"{}")
    seat.release(timeout=0.2)
    assert server.seats_in_use == 1


def _raw_server(answer: Callable[[socket.socket], None]) -> tuple[str, socket.socket]:
    listening = socket.create_server(("127.0.0.1", 0))

    def serve() -> None:
        while True:
            try:
                connection, _ = listening.accept()
            except OSError:
                return
            with connection:
                connection.recv(65_536)
                with contextlib.suppress(OSError):
                    answer(connection)

    threading.Thread(target=serve, daemon=True).start()
    return f"http://127.0.0.1:{listening.getsockname()[1]}", listening


def _endless(connection: socket.socket) -> None:
    connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n\r\n")
    while True:
        connection.sendall(b"x" * 65_536)


def _dripping(connection: socket.socket) -> None:
    connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\n")
    stop = threading.Event()
    while not stop.wait(0.02):
        connection.sendall(b" ")


def _garbage(connection: socket.socket) -> None:
    connection.sendall(b"\x00\x01\x02 what\r\n\r\n")


def _silent(connection: socket.socket) -> None:
    while connection.recv(65_536):
        pass


@pytest.mark.parametrize(
    ("answer", "seconds", "says"),
    [
        (_endless, 20.0, "longer than"),
        (_dripping, 0.4, "in time"),
        (_garbage, 20.0, "cannot be reached"),
        (_silent, 0.4, "in time"),
    ],
)
@pytest.mark.usefixtures("whole_attempts")
def test_a_misbehaving_server_is_abandoned_in_time(
    answer: Callable[[socket.socket], None], seconds: float, says: str
) -> None:
    url, listening = _raw_server(answer)
    with FakeUsher() as server, listening, pytest.raises(ConnectionFailed, match=says) as failure:
        server.seat(url=url, timeout=seconds, acquire_timeout=0.3).acquire()
    assert (failure.value.reason == "timeout") == (says == "in time")


def _tls_alert(connection: socket.socket) -> None:
    # The alert with which rustls answers a plain HTTP request: fatal, decode_error.
    connection.sendall(b"\x15\x03\x03\x00\x02\x022")
    # Closing with unread data would reset the connection.
    connection.shutdown(socket.SHUT_WR)
    while connection.recv(65_536):
        pass


def _tls_alert_and_reset(connection: socket.socket) -> None:
    time.sleep(0.1)
    connection.sendall(b"\x15\x03\x03\x00\x02\x022")
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    connection.close()


# Windows discards what it has received when the connection is reset.
@pytest.mark.parametrize("answer", [_tls_alert] if sys.platform == "win32" else [_tls_alert, _tls_alert_and_reset])
@pytest.mark.usefixtures("whole_attempts")
def test_plain_http_on_a_tls_port_is_explained(answer: Callable[[socket.socket], None]) -> None:
    url, listening = _raw_server(answer)
    with FakeUsher() as server, listening, pytest.raises(ConnectionFailed) as failure:
        server.seat(url=url, **QUICK).acquire()
    assert f"This port speaks TLS: use {url.replace('http:', 'https:')}" in str(failure.value)


@pytest.mark.usefixtures("whole_attempts")
def test_a_name_that_does_not_exist_is_explained() -> None:
    with FakeUsher() as server, pytest.raises(ConnectionFailed, match="cannot be resolved"):
        server.seat(url="http://license.invalid", **QUICK).acquire()


def test_a_seat_granted_after_a_release_is_released() -> None:
    with FakeUsher() as server:
        server.latency_seconds = 0.2
        seat = server.seat()
        errors: List[BaseException] = []

        def acquire() -> None:
            try:
                seat.acquire()
            except usher_client.UsherError as error:
                errors.append(error)

        thread = threading.Thread(target=acquire)
        thread.start()
        eventually(lambda: calls(server) or seat._engine is not None)
        seat.release()
        thread.join()
        eventually(lambda: server.seats_in_use == 0)
        assert errors == [] or isinstance(errors[0], usher_client.SeatLost)


def test_a_certificate_for_another_name_does_not_blame_the_ca() -> None:
    with FakeUsher(tls=True, hostnames=("wifi.example",)) as fake:
        url = fake.url.replace("127.0.0.1", "localhost")
        with pytest.raises(ConnectionFailed) as caught:
            fake.seat(url=url).acquire()
    assert "sign-in page" in caught.value.remedy
    assert "CA" not in caught.value.message + caught.value.remedy
