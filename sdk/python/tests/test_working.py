"""What only Python's blocks have: `async with`, generators, threads and forks. The conformance cases have the rules."""

from __future__ import annotations

import asyncio
import os
import threading
from typing import Iterator

import pytest

from usher_client import Seat, State
from usher_client.testing import FakeUsher, ManualClock, eventually

IDLE = 300


@pytest.fixture
def server(clock: ManualClock) -> Iterator[FakeUsher]:
    with FakeUsher(clock=clock, idle_seconds=IDLE, ttl_seconds=86_400, meters={"tokens": 10_000}) as fake:
        yield fake


def test_an_async_block_takes_a_paused_seat_again(server: FakeUsher, clock: ManualClock) -> None:
    async def work() -> None:
        async with server.aseat() as seat:
            async with seat.working():
                pass
            clock.advance(IDLE + 1)
            eventually(lambda: not server.sessions)
            async with seat.working():
                assert (seat.state, len(server.sessions)) == (State.ACTIVE, 1)

    asyncio.run(work())


def test_a_block_that_races_with_the_pause_always_has_a_session(server: FakeUsher, clock: ManualClock) -> None:
    with server.seat() as seat:
        for turn in range(60):
            with seat.working():
                assert seat.session in [session.name for session in server.sessions]
            clock.advance(IDLE + 1)
            threading.Event().wait(turn % 12 / 1000)
        assert sum(request.path.endswith("/release") for request in server.requests) > 0


def test_a_generator_that_its_reader_stops_costs_what_it_has_delivered(server: FakeUsher) -> None:
    def stream(seat: Seat) -> Iterator[int]:
        with seat.reserve("tokens", 8_000) as call:
            for delivered in range(50, 8_000, 50):
                call.used(delivered)
                yield delivered

    with server.seat() as seat:
        for delivered in stream(seat):
            if delivered == 4_950:
                break
    assert server.used == {"tokens": 4_950}


@pytest.mark.not_on_windows("it has no fork")
@pytest.mark.filterwarnings("ignore:This process")
def test_a_child_of_a_fork_leaves_the_block_without_ending_its_parents(server: FakeUsher, clock: ManualClock) -> None:
    with server.seat() as seat:
        block = seat.working()
        with block:
            if (child := os.fork()) == 0:
                block.__exit__()
                os._exit(seat.state is not State.IDLE)
            assert os.waitpid(child, 0)[1] == 0
            clock.advance(IDLE + 1)
            seat.refresh()
            assert (seat.state, len(server.sessions)) == (State.ACTIVE, 1)
