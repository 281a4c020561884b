"""User tokens that have expired."""

from __future__ import annotations

import base64

import pytest

from .conftest import Serve
from .machine import HOUR, Machine, bodies
from .program import Sdk
from .vendor import Vendor

# A server without identity providers ignores other tokens than its own.
PARTS = ('{"alg":"Ed25519","typ":"usher-user+jwt","kid":"%s"}' % ("A" * 43), '{"exp":1700000000}', "signature")
EXPIRED = ".".join(base64.urlsafe_b64encode(part.encode()).decode().rstrip("=") for part in PARTS)
VARIABLE = {"CODITECT_JWT_TOKEN": EXPIRED}


@pytest.mark.bindings
def test_an_expired_variable_is_named_and_does_not_hide_a_login(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    server = serve(users=True)
    program = machine.run(sdk, VARIABLE)
    error = program.error("acquire")
    assert error["code"] == "TOKEN_INVALID"
    assert "The token in CODITECT_JWT_TOKEN expired at 2023-11-14 22:13 UTC." in error["message"]
    assert [body.get("jwt_token") for body in bodies(server, "acquire")] == [EXPIRED, None]
    program.do("login-finish", server.browser(program.do("login")["url"]))
    assert program.acquire().state() == "active"


def test_an_expired_variable_does_not_stop_a_plan_of_machines(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    vendor.sell(machine)
    assert machine.run(sdk, VARIABLE, real_time=True).acquire().state() == "active"


def test_an_expired_token_of_the_application_is_refused(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    vendor.sell(machine)
    assert machine.run(sdk, real_time=True, jwt_token=EXPIRED).refusal() == "TOKEN_INVALID"


def test_a_program_in_its_grace_gets_a_seat_after_a_login(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    server = serve(users=True, grace_seconds=1_000 * HOUR)
    program = machine.run(sdk, VARIABLE)
    program.do("login-finish", server.browser(program.do("login")["url"]))
    program.acquire()
    machine.advance(31 * 24 * HOUR)
    assert program.events(2) == ["active", "grace"]
    assert program.seat["reason"]["code"] == "TOKEN_INVALID"
    program.do("login-finish", server.browser(program.do("login")["url"]))
    machine.tick_until(lambda: program.state() == "active", "a seat", step=5)
