"""What only Python's meters have to show. sdk/spec/conformance has the cases against the real server."""

from __future__ import annotations

import asyncio
import contextlib
import json
import os
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Iterator, List

import pytest

from tests.conftest import Program, calls, eventually
from usher_client import ConfigurationError, ConnectionFailed, MeterLimitReached, SeatLost
from usher_client.testing import FakeUsher, ManualClock


@pytest.fixture
def server(clock: ManualClock) -> Iterator[FakeUsher]:
    with FakeUsher(clock=clock, nodes=2, meters={"pages": 1000, "tokens": None}) as fake:
        yield fake


def stored(server: FakeUsher) -> Any:
    (file,) = server.state_dir.glob("hold-*.json")
    assert file.stat().st_size == 512
    return json.loads(file.read_bytes())


def test_threads_spend_exactly_the_allowance(server: FakeUsher) -> None:
    def spend_all(amount: int) -> int:
        spent = 0
        with contextlib.suppress(MeterLimitReached):
            while True:
                seat.spend("pages", amount)
                spent += amount
        return spent

    with server.seat() as seat, ThreadPoolExecutor(6) as pool:
        assert sum(pool.map(spend_all, [1, 1, 2, 3, 7, 50])) == 1000
    assert server.used["pages"] == 1000


def test_a_refusal_names_the_reset_and_the_shop(server: FakeUsher) -> None:
    server.plan.meters_reset_at, server.plan.renewal_url = 1_801_440_000, "https://shop.example/more"
    with server.seat() as seat, pytest.raises(MeterLimitReached) as refused:
        seat.spend("Pages", 1001)
    assert (refused.value.action, refused.value.retryable) == ("renew", False)
    assert refused.value.user_message == (
        "Your license does not have enough pages left. The next reset is on 2027-02-01. "
        "Buy more at https://shop.example/more."
    )


def test_a_reservation_costs_its_amount_unless_it_is_used_or_fails(server: FakeUsher) -> None:
    with server.seat() as seat:
        with seat.reserve("pages", 100):
            assert seat.meter("pages").left == 900
        with seat.reserve("pages", 100) as call:
            call.used(20)
            call.used(50)
        with pytest.raises(ZeroDivisionError), seat.reserve("pages", 100):
            raise ZeroDivisionError
        with pytest.raises(ConfigurationError, match="inside"):
            seat.reserve("pages", 100).used(1)
        with seat.reserve("pages", 3):
            seat.release()
        with pytest.raises(SeatLost):
            seat.spend("pages", 1)
    assert server.used["pages"] == 153


@pytest.mark.parametrize("amount", [True, 1.0, "1", None])
def test_an_amount_is_an_int(server: FakeUsher, amount: Any) -> None:
    with server.seat() as seat, pytest.raises(ConfigurationError, match="whole number"):
        seat.spend("pages", amount)


@pytest.mark.parametrize("cost", [2.5, None, -1])
def test_after_a_refused_cost_a_reservation_costs_its_amount(server: FakeUsher, cost: Any) -> None:
    with server.seat() as seat:
        reservation = seat.reserve("pages", 10)
        with pytest.raises(ConfigurationError, match="whole number"), reservation:
            reservation.used(cost)
        with pytest.raises(ZeroDivisionError), reservation:
            raise ZeroDivisionError
        with reservation:
            with pytest.raises(ConfigurationError):
                reservation.used(cost)
            reservation.used(3)
    assert server.used["pages"] == 13


def test_a_release_joins_no_thread(server: FakeUsher, monkeypatch: pytest.MonkeyPatch) -> None:
    """Two threads wait for the last report, and before Python 3.13 two joins of one thread can raise an error."""
    joined: List[object] = []
    with monkeypatch.context() as patch, server.seat() as seat:
        seat.spend("pages", 1)
        patch.setattr(threading.Thread, "join", lambda thread, *_: joined.append(thread))
    assert (joined, server.used["pages"]) == ([], 1)


def test_a_quiet_process_reports_gives_back_and_syncs(server: FakeUsher, clock: ManualClock) -> None:
    with server.seat() as seat:
        for _ in range(100):
            seat.spend("pages", 1)
        assert calls(server).count("report") < 10
        assert (stored(server)["total"], stored(server)["unsynced"]) == (100, "boot-1")
        clock.advance(2)
        eventually(lambda: [stored(server)[name] for name in ("booked", "ceiling", "unsynced")] == [100, 100, None])


def test_an_idle_hold_is_reported_daily(server: FakeUsher, clock: ManualClock) -> None:
    server.plan.seat, server.plan.offline_amounts = "activation", {"pages": 50}
    with server.seat() as seat:
        eventually(lambda: "report" in calls(server))
        assert seat.meter("pages").confirmed
        assert server._meters.balance("pages")["held"] == 50
        reports = calls(server).count("report")
        clock.advance(hours=24)
        eventually(lambda: calls(server).count("report") > reports)


def test_a_check_brings_the_offline_amount_to_an_activated_machine(server: FakeUsher) -> None:
    server.plan.seat = "activation"
    server.seat().acquire().release()
    server.plan.offline_amounts = {"pages": 50}
    with server.seat() as seat:
        assert "open" not in calls(server)
        seat.refresh()
    with server.cut_off(), server.seat() as seat:
        seat.spend("pages", 50)


def test_what_a_missed_report_has_raised_is_given_back(server: FakeUsher, clock: ManualClock) -> None:
    with server.seat() as seat:
        seat.spend("pages", 1)
        server.lose_answers(3)
        with pytest.raises(ConnectionFailed, match="0 pages can be used"):
            seat.spend("pages", 600)
        server.lose_answers(0)
        clock.advance(2)
        eventually(lambda: server._meters.balance("pages")["held"] == 0)
    assert server.used["pages"] == 1


def test_a_hold_that_a_restore_has_lost_is_replaced_with_its_whole_total(server: FakeUsher) -> None:
    with server.seat() as seat:
        seat.spend("pages", 5)
        seat.meter("pages")
        lost = stored(server)["hold_id"]
        server._meters.used.clear()
        server.refuse("HOLD_LOST", "report", times=1)
        seat.spend("pages", 70)
    assert [it.body.get("replaces") for it in server.requests if it.path.endswith("/open")] == [None, lost]
    assert server.used["pages"] == 75


def test_a_session_that_has_ended_unnoticed_is_replaced(server: FakeUsher) -> None:
    with server.seat() as seat:
        seat.spend("pages", 5)
        server._ledger.release(server.now(), server.sessions[0].session_id)
        seat.spend("pages", 70)
    assert server.used["pages"] == 75


def test_a_server_that_ends_every_hold_causes_no_loop(server: FakeUsher) -> None:
    server.refuse("HOLD_NOT_FOUND", "report")
    with server.seat() as seat, pytest.raises(Exception, match="HOLD_NOT_FOUND"):
        seat.spend("pages", 1)
    assert len(server.requests) < 20


def test_without_a_file_each_spend_is_reported(server: FakeUsher, tmp_path: Path) -> None:
    (tmp_path / "file").touch()
    server.plan.offline_amounts = {"pages": 50}
    with server.seat(state_dir=tmp_path / "file" / "state") as seat:
        for spent in range(1, 5):
            seat.spend("pages", 1)
            assert server.used["pages"] == spent
        assert seat.meter("pages").held == 0


def test_asyncio_waits_and_syncs_on_other_threads(server: FakeUsher, monkeypatch: pytest.MonkeyPatch) -> None:
    syncs: List[threading.Thread] = []

    async def main() -> None:
        async with server.aseat() as seat:
            monkeypatch.setattr(os, "fsync", lambda _: syncs.append(threading.current_thread()))
            with server._guard:
                cancelled = asyncio.ensure_future(seat.spend("pages", 500))
                await asyncio.sleep(0)
                cancelled.cancel()
            await asyncio.gather(*(seat.spend(name, 2) for name in ["pages", "tokens"] * 20))
            async with seat.reserve("pages", 100) as call:
                call.used(7)
            while (await seat.meter("pages")).left != 953:
                pass

    asyncio.run(asyncio.wait_for(main(), 60))
    assert server.used == {"pages": 47, "tokens": 40}
    assert syncs
    assert threading.current_thread() not in syncs


FORKING = """
import os, sys, usher_client

with usher_client.seat() as seat, seat.reserve("pages", 100) as call:
    if os.fork() == 0:
        call.used(50)
        try:
            seat.spend("pages", 1)
        except usher_client.SeatLost:
            seat.acquire().spend("pages", 3)
        sys.exit()
    os.wait()
    call.used(10)
"""


@pytest.mark.not_on_windows("it has no fork")
def test_a_child_has_its_own_hold() -> None:
    with FakeUsher(meters={"pages": 1000}) as server:
        assert Program(FORKING, server.environment).end() == (0, "", "")
        assert server.used == {"pages": 13}
        assert len(list(server.state_dir.glob("hold-*.json"))) == 2


FORK_DURING_IMPORT = """
import os, signal, sys, threading, time, usher_client

def slowly(event, arguments):
    if event == "import" and arguments[0] == "usher_client._meters.hold" and not begun.is_set():
        begun.set()
        time.sleep(0.3)

begun = threading.Event()
sys.addaudithook(slowly)
with usher_client.seat() as seat:
    begun.wait()
    if os.fork() == 0:
        signal.alarm(20)
        seat.acquire().spend("pages", 3)
        sys.exit()
    os.wait()
"""
# Without a usable state directory, a reservation has a report to make when its block ends.
FORK_BEFORE_REPORT = """
import os, signal, sys, usher_client

with usher_client.seat(state_dir=os.devnull) as seat, seat.reserve("pages", 100) as call:
    call.used(3)
    if os.fork() == 0:
        signal.alarm(20)
        sys.exit()
    print(os.wait()[1], end="")
"""


@pytest.mark.not_on_windows("it has no fork")
@pytest.mark.parametrize(
    ("source", "prints"), [(FORK_DURING_IMPORT, ""), (FORK_BEFORE_REPORT, "0")], ids=["import", "report"]
)
def test_a_child_waits_for_no_thread_of_its_parent(source: str, prints: str) -> None:
    with FakeUsher(meters={"pages": 1000}) as server:
        assert Program(source, server.environment).end()[:2] == (0, prints)
        assert server.used == {"pages": 3}
