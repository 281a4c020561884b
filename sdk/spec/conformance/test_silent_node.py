"""The first node accepts connections and never answers. All calls of a seat share what one of them finds out."""

from __future__ import annotations

import socket
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from usher_client.testing import FakeUsher
from usher_kit import Cable, until

from .conftest import Serve
from .machine import BEAT, HARDWARE, Machine, bodies
from .program import Sdk
from .vendor import Vendor

METERS = {"pages": None, "tokens": 10_000}


def two_nodes(machine: Machine, serve: Serve, **arguments: Any) -> tuple[FakeUsher, Cable]:
    """Starts a server with meters, and returns the cable to its first node too."""
    server = serve(nodes=2, meters=METERS, **arguments)
    cable = Cable(server.url)
    machine.options["url"] = f"{cable.url},{server.urls[1]}"
    return server, cable


def test_use_is_counted_if_the_node_is_silent_from_the_start(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    server, cable = two_nodes(machine, serve)
    cable.silence()
    # This leaves one second for the first node, and does not shorten the calls of meters.
    program = machine.run(sdk, acquire_timeout=2).acquire()
    program.do("spend", "pages", 100)
    program.release(5)
    assert (server.used["pages"], server.seats_in_use, cable.ignored) == (100, 0, 1)


def test_a_reservation_is_settled_where_the_seat_was_refreshed(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    # With such a short token, a heartbeat waits one second for a node.
    server, cable = two_nodes(machine, serve, ttl_seconds=5)
    program = machine.run(sdk).acquire()
    program.do("reserve", "tokens", 8000)
    cable.silence()
    program.do("refresh")
    program.do("used", 100)
    program.release(5)
    assert (server.used["tokens"], bodies(server, "report")[-1].get("end"), cable.ignored) == (100, "close", 1)


def test_a_short_release_gets_past_a_node_that_has_just_gone_silent(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    server, cable = two_nodes(machine, serve)
    program = machine.run(sdk).acquire()
    program.do("reserve", "tokens", 8000)
    cable.silence()
    program.do("used", 100)
    program.do("spend", "pages", 7)
    program.release(2)
    assert (server.used, server.seats_in_use) == ({"pages": 7, "tokens": 100}, 0)


@pytest.mark.parametrize("scheme", ["http", "https"])
def test_use_is_counted_after_a_start_from_a_permit(sdk: Sdk, machine: Machine, serve: Serve, scheme: str) -> None:
    machine.hardware = HARDWARE
    server = serve(seat="activation", meters=METERS, tls=scheme == "https")
    machine.options["ca_file"] = server.ca_file or ""
    program = machine.run(sdk).acquire()
    with socket.create_server(("127.0.0.1", 0)) as silent:
        silent.settimeout(30)
        program.set(url=f"{scheme}://127.0.0.1:{silent.getsockname()[1]},{server.url}").acquire()
        program.do("spend", "pages", 100)
        # The release begins while a call waits for its answer or for the TLS handshake.
        with silent.accept()[0]:
            program.release(2)
    assert server.used["pages"] == 100


def test_heartbeats_and_the_release_follow_a_meter(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    server, cable = two_nodes(machine, serve)
    program = machine.run(sdk, timeout=1).acquire()
    cable.silence()
    program.do("spend", "tokens", 5)
    machine.beat(program)
    program.release()
    assert (server.used["tokens"], server.seats_in_use, cable.ignored) == (5, 0, 1)


def test_a_release_does_not_wait_for_a_heartbeat(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    server, cable = two_nodes(machine, serve)
    program = machine.run(sdk).acquire()
    cable.silence()
    machine.advance(BEAT)
    until(lambda: cable.ignored, "the heartbeat")
    program.release(5)
    assert (server.seats_in_use, cable.ignored) == (0, 1)


def test_the_calls_of_a_permit_follow_its_activation(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    machine.hardware = HARDWARE
    server, cable = two_nodes(machine, serve, seat="activation")
    cable.silence()
    program = machine.run(sdk, timeout=1).acquire()
    program.do("spend", "tokens", 5)
    server.replace_keys()
    # The check is refused, so the client activates the computer again.
    program.do("refresh")
    assert program.do("deactivate")["deactivated"]
    assert (server.used["tokens"], server.activations, cable.ignored) == (5, [], 1)


def test_a_stored_hold_is_reported_before_a_deactivation(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    machine.hardware = HARDWARE
    server, cable = two_nodes(machine, serve, seat="activation")
    machine.run(sdk).acquire().do("reserve", "tokens", 5)
    machine.crash()
    cable.silence()
    assert machine.run(sdk, timeout=1).do("deactivate")["deactivated"]
    assert (server.used["tokens"], cable.ignored) == (5, 1)


def test_a_waiting_seat_takes_its_meters_along(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    server, cable = two_nodes(machine, serve)
    holder = machine.run(sdk, url=server.url, hardware_id="another-machine").acquire()
    cable.silence()
    program = machine.run(sdk, wait=600, acquire_timeout=2).queue(1)
    holder.release()
    program.starts().do("spend", "tokens", 5)
    assert cable.ignored == 1


def test_calls_without_a_seat_wait_for_the_node_once(sdk: Sdk, machine: Machine, serve: Serve, vendor: Vendor) -> None:
    borrower = machine.run(sdk, real_time=True)
    borrower.do("borrow-import", vendor.lend(machine, borrower))
    (code,) = borrower.do("borrow-return")["codes"]
    server, cable = two_nodes(machine, serve, seat="activation", users=True)
    cable.silence()
    borrower.set(url=f"{cable.url},{vendor.cluster.urls[0]}")
    lister, user, begun = machine.run(sdk), machine.run(sdk), time.monotonic()
    with ThreadPoolExecutor() as pool:
        returned, listed = pool.submit(borrower.do, "borrow-send", code), pool.submit(lister.do, "machines")
        user.do("login-finish", server.browser(user.do("login")["url"]))
    assert (returned.result(), listed.result(), cable.ignored) == ({"returned": True}, {"machines": []}, 3)
    assert time.monotonic() - begun < 10, "a call has waited for its whole timeout"
    # A slow node may have taken the code before the client moved on.
    assert borrower.set(url=vendor.cluster.urls[0]).do("borrow-send", code)["returned"]
