"""The integration document's `cli.py`: one session, and signals that end it."""

from __future__ import annotations

import os
import signal
from collections.abc import Iterator
from pathlib import Path

import pytest
from usher_client.testing import FakeUsher, eventually

from llm_abstractions.license_client import LicenseClient
from orchestration.orchestrator import ProjectOrchestrator
from orchestration.seat_keeper import SeatKeeper
from orchestration.terminal.session import TerminalSession

from .terminal import Terminal
from .tokens import EXPIRED
from .users import sign_in
from .wheel import DRAFTED

BOTH = pytest.mark.parametrize("program", [(), ("-c", DRAFTED)], ids=["cli", "LicenseClient"])


@pytest.fixture
def usher() -> Iterator[FakeUsher]:
    with FakeUsher() as server:
        yield server


def variables(usher: FakeUsher) -> dict[str, str]:
    return {
        "CODITECT_LICENSE_KEY": usher.license_key,
        "CODITECT_LICENSE_API_URL": usher.url,
        "CODITECT_LICENSE_ROOT": usher.environment["USHER_ROOT"],
    }


@BOTH
@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM, signal.SIGHUP])
def test_a_signal_ends_the_program_and_its_one_session(
    usher: FakeUsher, project: Path, program: tuple[str, ...], number: int
) -> None:
    with Terminal(project, variables(usher), *program) as user:
        user.shows("· licensed")
        assert len(usher.sessions) == 1
        user.kill(number)
        assert "Traceback" not in user.text
    assert usher.sessions == []


@BOTH
def test_sigint_ends_the_program_in_a_dumb_terminal(usher: FakeUsher, project: Path, program: tuple[str, ...]) -> None:
    with Terminal(project, variables(usher), *program, kind="dumb") as user:
        eventually(lambda: usher.sessions)
        user.see("> ")
        eventually(user.reads_keys)
        user.kill(signal.SIGINT)
        assert "Traceback" not in user.text
    assert usher.sessions == []


@BOTH
def test_ctrl_c_stops_a_command_and_keeps_the_seat(usher: FakeUsher, project: Path, program: tuple[str, ...]) -> None:
    with Terminal(project, variables(usher), *program) as user:
        user.shows("· licensed")
        (session,) = usher.sessions
        user.type("!touch begun; sleep 60")
        eventually((project / "begun").exists)
        user.send(signal.SIGINT)
        user.see(r"Stopped\.")
        # This lasts longer than the SDK's client waits after a signal before it releases a seat.
        user.type("!sleep 2; echo $((6 * 7))")
        user.see("42")
        assert [one.name for one in usher.sessions] == [session.name]


def test_a_seat_may_report_while_the_terminal_is_set_up(project: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    reports: list[None] = []
    monkeypatch.setattr(SeatKeeper, "report_to", lambda _, on_change: reports.append(on_change("")))
    TerminalSession(ProjectOrchestrator(project))
    assert len(reports) == 1


def test_an_expired_token_is_named_and_a_login_replaces_it(project: Path) -> None:
    with FakeUsher(users=True) as usher:
        environment = variables(usher) | {"CODITECT_JWT_TOKEN": EXPIRED}
        with Terminal(project, environment, "-c", DRAFTED) as user:
            user.see("The token in CODITECT_JWT_TOKEN expired at 2023-11-14")
            assert user.end() == 1
        sign_in(usher)
        with Terminal(project, environment, "-c", DRAFTED) as user:
            user.see(r"Licensed: Pro\.")


def test_the_client_refuses_a_key_of_another_product(project: Path) -> None:
    with FakeUsher(product="icons") as usher, Terminal(project, variables(usher), "-c", DRAFTED) as user:
        user.see("Failed to acquire license")
        assert (user.end(), usher.sessions) == (1, [])


def test_the_orchestrator_uses_the_key_and_the_address_of_the_client(usher: FakeUsher, project: Path) -> None:
    code = DRAFTED.replace('os.getenv("CODITECT_LICENSE_KEY")', repr(usher.license_key))
    code = code.replace("https://license.coditect.ai", usher.url)
    with Terminal(project, {"USHER_ROOT": usher.environment["USHER_ROOT"]}, "-c", code) as user:
        user.see(r"Licensed: Pro\.")


def test_the_client_names_the_fingerprint_of_its_seat(usher: FakeUsher, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("USHER_FINGERPRINT")
    for name, value in usher.environment.items():
        monkeypatch.setenv(name, value)
    monkeypatch.setenv("CODITECT_LICENSE_API_URL", usher.url)
    named = LicenseClient(usher.url).get_hardware_id()
    seat = SeatKeeper(os.environ)
    seat.require()
    (session,) = usher.sessions
    seat.release()
    assert session.hardware_id == named


def test_the_client_names_the_variable_of_an_incomplete_token(usher: FakeUsher, project: Path) -> None:
    usher.refuse("INVALID_REQUEST", "acquire", detail="jwt_token: expected a signed JWT")
    with Terminal(project, variables(usher) | {"CODITECT_JWT_TOKEN": "eyJhbGci..."}, "-c", DRAFTED) as user:
        assert "CODITECT_JWT_TOKEN is not a complete token" in user.see("Failed to acquire license")
