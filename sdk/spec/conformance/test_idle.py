"""Seats that pause between the application's blocks of work, and `check` after a sleep."""

from __future__ import annotations

import pytest
from usher_client.testing import FakeUsher
from usher_kit import until

from .conftest import Serve
from .machine import BEAT, DAY, HOUR, Machine, bodies
from .program import ONE_ROUND, Program, Sdk

# Longer than one heartbeat, and shorter than two.
IDLE = 400


@pytest.fixture
def idling(serve: Serve) -> FakeUsher:
    return serve(entitlements={"gpu": True}, idle_seconds=IDLE, meters={"pages": 100})


def pauses(program: Program, machine: Machine, server: FakeUsher, *others: Program) -> Program:
    """Works once, and then rests for the idle time."""
    program.do("work")
    program.do("rest")
    machine.beat(program)
    for other in others:
        other.wait_for_contact(machine.clock.now().wall - 1)
    assert program.state() == "active"
    machine.advance(IDLE - BEAT + 1)
    until(lambda: program.state() == "paused" and len(server.sessions) == len(others), "the pause")
    return program


@pytest.mark.bindings
def test_an_idle_seat_pauses_and_the_next_block_takes_one_again(sdk: Sdk, machine: Machine, idling: FakeUsher) -> None:
    program = pauses(machine.run(sdk).acquire(), machine, idling)
    calls = len(idling.requests)
    machine.advance(3 * DAY)
    program.do("check")
    assert (program.state(), program.do("allows", "gpu")["allows"], len(idling.requests)) == ("paused", True, calls)
    program.do("work")
    assert (program.events(3), len(idling.sessions)) == (["active", "paused", "active"], 1)
    assert [one.headers.get("usher-resumes") for one in idling.requests if "acquire" in one.path] == [None, "true"]


@pytest.mark.bindings
def test_a_seat_stays_while_any_block_is_open_and_blocks_make_no_calls(
    sdk: Sdk, machine: Machine, idling: FakeUsher
) -> None:
    program = machine.run(sdk).acquire()
    for command in ("work", "work", "rest"):
        program.do(command)
    assert len(idling.requests) == 1
    for _ in range(3):
        machine.beat(program)
    assert (program.state(), bodies(idling, "release")) == ("active", [])
    program.do("rest")
    pauses(program, machine, idling)


def test_a_program_without_blocks_is_never_paused(sdk: Sdk, machine: Machine, idling: FakeUsher) -> None:
    program = machine.run(sdk).acquire()
    program.do("spend", "pages", 1)
    for _ in range(3):
        machine.beat(program)
    assert (program.state(), bodies(idling, "release")) == ("active", [])


@pytest.mark.bindings
def test_a_refusal_comes_before_the_work_and_is_no_lost_seat(sdk: Sdk, machine: Machine, idling: FakeUsher) -> None:
    program = pauses(machine.run(sdk).acquire(), machine, idling)
    with idling.seat(hardware_id="another-machine"):
        assert program.error("work")["code"] == "SEAT_LIMIT_REACHED"
        program.do("check")
    program.do("work")
    assert program.events(3) == ["active", "paused", "active"]


def test_a_spend_takes_a_seat_again_and_a_reservation_keeps_it(sdk: Sdk, machine: Machine, idling: FakeUsher) -> None:
    program = pauses(machine.run(sdk).acquire(), machine, idling)
    program.do("reserve", "pages", 10)
    for _ in range(3):
        machine.beat(program)
    assert program.state() == "active"
    program.do("used", 7)
    pauses(program, machine, idling).release()
    assert idling.used == {"pages": 7}


def test_a_block_replaces_the_session_whose_release_was_missed(sdk: Sdk, machine: Machine, idling: FakeUsher) -> None:
    program = machine.run(sdk).acquire()
    program.do("work")
    program.do("rest")
    idling.refuse("NO_LEADER", "release", times=9)
    machine.beat(program)
    machine.advance(IDLE - BEAT + 1)
    until(lambda: program.state() == "paused", "the pause")
    program.do("work")
    assert [session.name for session in idling.sessions] == [program.seat["session"]]


def test_a_paused_seat_has_its_whole_grace_from_the_pause(sdk: Sdk, machine: Machine, idling: FakeUsher) -> None:
    program = pauses(machine.run_offline(sdk).acquire(), machine, idling)
    with idling.cut_off():
        machine.advance(DAY - 5)
        program.do("work")
        assert program.state() == "grace"
        machine.advance(10)
        assert program.error("check")["code"] == "CONNECTION_FAILED"


def test_resuming_offline_allows_no_offline_start(sdk: Sdk, machine: Machine, idling: FakeUsher) -> None:
    program = pauses(machine.run_offline(sdk).acquire(), machine, idling)
    with idling.cut_off():
        program.do("work")
        program.release(ONE_ROUND)
        assert machine.run_offline(sdk).refusal() == "CONNECTION_FAILED"


def test_use_is_reported_although_the_seat_has_paused(sdk: Sdk, machine: Machine, idling: FakeUsher) -> None:
    program = machine.run(sdk).acquire()
    program.do("work")
    program.do("reserve", "pages", 10)
    idling.refuse("NO_LEADER", "report")
    program.do("used", 5)
    program.do("rest")
    pauses(program, machine, idling)
    idling.allow()
    machine.tick_until(lambda: idling.used == {"pages": 5}, "the report", step=30)
    assert program.state() == "paused"


@pytest.mark.parametrize("obstacle", ["refusal", "strict", "grace"])
def test_without_a_server_a_paused_seat_stays_paused(sdk: Sdk, machine: Machine, serve: Serve, obstacle: str) -> None:
    server = serve(idle_seconds=IDLE, offline="strict" if obstacle == "strict" else "lenient")
    program = pauses(machine.run_offline(sdk).acquire(), machine, server)
    if obstacle == "refusal":
        with server.seat(hardware_id="another-machine"):
            program.error("work")
    with server.cut_off():
        machine.advance(DAY + 1 if obstacle == "grace" else 1)
        assert (program.error("work")["code"], program.state()) == ("CONNECTION_FAILED", "paused")
    program.do("work")


def test_a_seat_does_not_pause_while_no_server_answers(sdk: Sdk, machine: Machine, idling: FakeUsher) -> None:
    program = machine.run(sdk).acquire()
    program.do("work")
    program.do("rest")
    with idling.cut_off():
        machine.advance(BEAT)
        assert program.events(2) == ["active", "degraded"]
        machine.advance(HOUR)
        assert program.events(1) == ["grace"]
        program.do("work")


def test_a_sleep_beyond_the_idle_time_takes_no_seat(sdk: Sdk, machine: Machine, idling: FakeUsher) -> None:
    program = machine.run(sdk).acquire()
    program.do("work")
    program.do("rest")
    machine.advance(2 * DAY)
    program.do("check")
    until(lambda: program.state() == "paused", "the pause")
    assert len(bodies(idling, "acquire")) == 1


def test_two_programs_of_one_computer_pause_on_their_own(
    first: Sdk, second: Sdk, machine: Machine, idling: FakeUsher
) -> None:
    resting, working = machine.run(first).acquire(), machine.run(second).acquire()
    working.do("work")
    pauses(resting, machine, idling, working)
    assert [session.name for session in idling.sessions] == [working.seat["session"]]
    resting.do("work")
    assert (resting.state(), working.state(), len(idling.sessions)) == ("active", "active", 2)


def test_a_block_waits_in_the_queue_if_the_application_does(sdk: Sdk, machine: Machine, idling: FakeUsher) -> None:
    program = pauses(machine.run(sdk, wait=HOUR).acquire(), machine, idling)
    with idling.seat(hardware_id="another-machine"):
        program.send("work")
        until(lambda: idling.waiting == 1, "the ticket")
    assert (program.answer("work"), program.state()) == ({}, "active")


def test_a_paused_seat_is_released_without_a_call(sdk: Sdk, machine: Machine, idling: FakeUsher) -> None:
    program = pauses(machine.run(sdk).acquire(), machine, idling)
    calls = len(idling.requests)
    program.release(ONE_ROUND)
    assert (program.error("work")["code"], len(idling.requests)) == ("SEAT_LOST", calls)


@pytest.mark.bindings
@pytest.mark.parametrize("offline", ["lenient", "strict"])
def test_after_a_sleep_check_asks_the_server_once(sdk: Sdk, machine: Machine, serve: Serve, offline: str) -> None:
    server = serve(offline=offline)
    program = machine.run(sdk).acquire()
    machine.advance(2 * DAY)
    program.do("check")
    with server.cut_off():
        machine.advance(2 * DAY)
        assert program.error("check")["code"] == "CONNECTION_FAILED"
