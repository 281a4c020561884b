"""`FakeUsher` answers like the server, so that customers can rely on their tests."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Dict

import pytest

import usher_client
from tests.conftest import DEADLINE_SECONDS, eventually
from usher_client import State, _problems
from usher_client._settings import Settings
from usher_client.testing import FakeUsher, ManualClock, Plan

ERRORS = (Path(__file__).parents[3] / "docs/reference/errors.md").read_text(encoding="utf-8")
API = (Path(__file__).parents[3] / "docs/reference/api.md").read_text(encoding="utf-8")


def documented_statuses() -> Dict[str, int]:
    """Return every code and its status from the table in docs/reference/errors.md."""
    rows = re.findall(r"^\| (`[A-Z_`, ]+`) \| ([45]\d\d)\b", ERRORS, re.MULTILINE)
    return {code: int(status) for codes, status in rows for code in re.findall(r"[A-Z_]+", codes)}


@pytest.mark.parametrize("code", sorted(_problems._BY_CODE))
@pytest.mark.usefixtures("whole_attempts")
def test_every_refusal_has_the_documented_status(server: FakeUsher, code: str) -> None:
    # The tiny `acquire_timeout` below keeps the client from retrying a retryable code.
    server.refuse(code, times=1)
    seat = server.seat(timeout=DEADLINE_SECONDS, acquire_timeout=0.001)
    with pytest.raises(usher_client.UsherError) as refusal:
        seat.acquire()
    assert refusal.value.code == code
    assert refusal.value.http_status == documented_statuses()[code]


@pytest.mark.parametrize(
    "fact", [{"app": "a\nb"}, {"os": "\udcff"}, {"sdk": "x" * 129}, {"version": 7}, {"colour": "red"}]
)
def test_fake_usher_refuses_invalid_client_facts(
    server: FakeUsher, monkeypatch: pytest.MonkeyPatch, fact: Dict[str, object]
) -> None:
    monkeypatch.setattr(Settings, "client_facts", lambda settings, instance: fact)
    with pytest.raises(usher_client.InvalidRequest) as refusal:
        server.seat().acquire()
    assert refusal.value.http_status == 400


def test_the_session_lasts_for_the_ttl_and_the_token_ends_earlier(clock: ManualClock) -> None:
    """As in the API: a plan's `ttl_seconds` is 360 by default, and an answer's `ttl_seconds` is 350."""
    assert re.search(r'"ttl_seconds": 350,\n', API)
    with FakeUsher(clock=clock, offline="strict") as server, server.seat() as seat:
        granted = server.now()
        assert server.plan == Plan(offline="strict", ttl_seconds=360)
        assert seat.expires_at is not None
        assert seat.expires_at.timestamp() == int(granted) + 350
        assert server.sessions[0].expires_at == granted + 360
        with server.cut_off():
            clock.advance(355)
            eventually(lambda: seat.state is State.LOST)
            assert server.seats_in_use == 1
            clock.advance(5)
            assert server.seats_in_use == 0


@pytest.mark.parametrize(("ttl", "token"), [(6, 5), (12, 10), (60, 50), (360, 350), (10_000, 9_980), (86_400, 86_335)])
def test_a_token_ends_before_its_session_as_on_the_server(ttl: float, token: float) -> None:
    assert Plan(ttl_seconds=ttl).token_seconds == token
