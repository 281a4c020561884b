"""What the tests share: a clean environment, folders of their own, and no way out of this machine."""

from __future__ import annotations

import ipaddress
import os
import socket
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import usher_client
from usher_client.testing import FakeUsher

from orchestration.orchestrator import ProjectOrchestrator
from stand_ins import StandIn

from .recorder import Recorder

Make = Callable[..., ProjectOrchestrator]

_FOREIGN = ("USHER_", "CODITECT_", "ANTHROPIC_", "OPENAI_", "GEMINI_", "GOOGLE_", "OLLAMA_", "LMSTUDIO_", "XDG_")
_OTHERS = ("HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "NO_PROXY", "COLUMNS", "LINES")


@pytest.fixture(autouse=True)
def clean(monkeypatch: pytest.MonkeyPatch, tmp_path_factory: pytest.TempPathFactory) -> None:
    """Nothing of the machine that runs the tests may decide how they end."""
    for name in list(os.environ):
        if name.upper().startswith(_FOREIGN) or name.upper() in _OTHERS:
            monkeypatch.delenv(name)
    home = tmp_path_factory.mktemp("home")
    monkeypatch.setenv("HOME", str(home))
    monkeypatch.setenv("USHER_FINGERPRINT", "machine-of-the-tests")
    monkeypatch.setenv("USHER_STATE_DIR", str(home / "usher"))
    # Providers have to be named: their default addresses belong to the machine.
    monkeypatch.setenv("CODITECT_PROVIDERS", "claude")


@pytest.fixture(autouse=True)
def only_loopback(monkeypatch: pytest.MonkeyPatch) -> None:
    """A test that would reach another machine fails instead."""
    connect = socket.socket.connect

    def guarded(self: socket.socket, address: Any) -> None:
        if isinstance(address, tuple) and not ipaddress.ip_address(address[0]).is_loopback:
            raise AssertionError(f"a test wanted to connect to {address}")
        connect(self, address)

    monkeypatch.setattr(socket.socket, "connect", guarded)


@pytest.fixture(autouse=True)
def no_seat_stays(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """A seat that outlives its test would send heartbeats to a port that a later test may use."""
    prepare = usher_client.seat
    seats: list[usher_client.Seat] = []

    def recorded(*arguments: Any, **more: Any) -> usher_client.Seat:
        seat = prepare(*arguments, **more)
        seats.append(seat)
        return seat

    monkeypatch.setattr(usher_client, "seat", recorded)
    yield
    for seat in seats:
        seat.release(0.1)


@pytest.fixture
def project(tmp_path: Path) -> Path:
    """A small project."""
    folder = tmp_path / "project"
    (folder / "src").mkdir(parents=True)
    (folder / "README.md").write_text("# Sample\n\nA project for tests.\n")
    (folder / "src/app.py").write_text('def greet(name):\n    return "Hello " + name\n')
    return folder


@pytest.fixture(scope="module")
def usher() -> Iterator[FakeUsher]:
    with FakeUsher(seats=100) as server:
        yield server


@pytest.fixture
def make(project: Path, usher: FakeUsher, monkeypatch: pytest.MonkeyPatch) -> Iterator[Make]:
    made: list[ProjectOrchestrator] = []

    def start(
        server: StandIn, surface: Recorder | None = None, provider: str = "claude", **more: object
    ) -> ProjectOrchestrator:
        for name, value in {**server.environment(provider), **usher.environment}.items():
            monkeypatch.setenv(name, value)
        one = ProjectOrchestrator(project, surface=surface or Recorder(), environment=os.environ, **more)  # type: ignore[arg-type]
        one.seat.begin()
        made.append(one)
        return one

    yield start
    for one in made:
        one.close()
