"""Offline starts from a token that is kept after a release, and the reason that is reported during a grace."""

from __future__ import annotations

import os
import sys

import pytest
from usher_client.testing import FakeUsher
from usher_kit.released import extract

from .conftest import Serve
from .machine import HOUR, Machine, bodies
from .program import ONE_ROUND, Sdk
from .vendor import Vendor


@pytest.fixture
def server(serve: Serve) -> FakeUsher:
    return serve(offline_start=True, entitlements={"gpu": True})


@pytest.mark.bindings
def test_a_closed_program_starts_offline_until_its_grace_ends(sdk: Sdk, machine: Machine, server: FakeUsher) -> None:
    machine.run(sdk).acquire().release()
    assert server.seats_in_use == 0
    with server.cut_off():
        for hours in (12, 11):
            machine.reboot(hours * HOUR)
            program = machine.run_offline(sdk).acquire()
            assert (program.state(), program.seat["entitlements"]) == ("grace", {"gpu": True})
            assert program.seat["reason"]["code"] == "CONNECTION_FAILED"
            program.release()
        machine.reboot(2 * HOUR)
        assert "grace has ended" in machine.run_offline(sdk).error("acquire")["message"]


def test_a_plan_on_a_real_server_allows_an_offline_start(
    sdk: Sdk, machine: Machine, vendor: Vendor, closed: str
) -> None:
    vendor.sell(machine, "--offline-start")
    machine.run(sdk, real_time=True).acquire().release()
    machine.run(sdk, real_time=True, hardware_id="another-machine").acquire()
    offline = {"url": f"http://{closed}", "acquire_timeout": ONE_ROUND}
    assert machine.run(sdk, None, real_time=True, **offline).acquire().state() == "degraded"
    machine.crash()
    assert machine.run(sdk, real_time=True).refusal() == "SEAT_LIMIT_REACHED"
    assert "refused a seat" in machine.run(sdk, None, real_time=True, **offline).error("acquire")["message"]


def test_an_offline_start_takes_a_seat_as_soon_as_a_server_answers(
    sdk: Sdk, machine: Machine, server: FakeUsher
) -> None:
    machine.run(sdk).acquire().release()
    with server.cut_off():
        machine.reboot(HOUR)
        program = machine.run_offline(sdk).acquire()
    machine.tick_until(lambda: program.state() == "active", "a seat")
    assert server.seats_in_use == 1
    assert "replaces" not in bodies(server, "acquire")[-1]


@pytest.mark.parametrize("code", ["RATE_LIMITED", "NO_LEADER", "INTERNAL"])
def test_a_busy_server_does_not_end_the_offline_start(sdk: Sdk, machine: Machine, server: FakeUsher, code: str) -> None:
    machine.run(sdk).acquire().release()
    server.refuse(code)
    for _ in range(2):
        program = machine.run_offline(sdk).acquire()
        program.release()


@pytest.mark.bindings
def test_a_grace_reports_its_cause_and_a_refusal_prevents_the_next_offline_start(
    sdk: Sdk, machine: Machine, server: FakeUsher
) -> None:
    machine.run(sdk).acquire().release()
    machine.reboot(HOUR)
    server.refuse("SEAT_LIMIT_REACHED", "acquire")

    def cause_becomes(code: str) -> None:
        machine.tick_until(lambda: program.seat["reason"]["code"] == code, code, step=5)
        change = program.event()
        assert (change["previous"], change["state"], change["reason"]["code"]) == ("grace", "grace", code)

    with server.cut_off():
        program = machine.run_offline(sdk).acquire()
        assert program.events(1) == ["grace"]
    cause_becomes("SEAT_LIMIT_REACHED")
    with server.cut_off():
        cause_becomes("CONNECTION_FAILED")
        program.release(ONE_ROUND)
        assert "refused a seat" in machine.run_offline(sdk).error("acquire")["message"]


def test_a_grant_after_a_refusal_allows_the_offline_start_again(sdk: Sdk, machine: Machine, server: FakeUsher) -> None:
    program = machine.run(sdk).acquire()
    server.refuse("SEAT_LIMIT_REACHED", "acquire", times=1)
    machine.advance(HOUR)
    assert program.events(2) == ["active", "grace"]
    machine.advance(1)
    assert program.events(1) == ["active"]
    program.release()
    with server.cut_off():
        machine.run_offline(sdk).acquire()


def test_the_offline_start_ends_when_the_plan_stops_allowing_it(sdk: Sdk, machine: Machine, server: FakeUsher) -> None:
    machine.run(sdk).acquire().release()
    server.plan.offline_start = False
    machine.run(sdk).acquire().release()
    with server.cut_off():
        assert "released its seat" in machine.run_offline(sdk).error("acquire")["message"]


def test_the_offline_start_ends_when_a_person_ends_the_session(sdk: Sdk, machine: Machine, server: FakeUsher) -> None:
    program = machine.run(sdk).acquire()
    server.refuse("SESSION_REVOKED", "heartbeat")
    machine.tick_until(lambda: program.state() == "lost", "the end", step=100)
    program.release()
    with server.cut_off():
        assert "refused a seat" in machine.run_offline(sdk).error("acquire")["message"]


@pytest.mark.parametrize("what", ["session", "license"])
def test_the_offline_start_ends_if_a_person_acted_just_before_the_close(
    sdk: Sdk, machine: Machine, vendor: Vendor, closed: str, what: str
) -> None:
    sold = vendor.sell(machine, "--offline-start")
    program = machine.run(sdk, real_time=True, url=vendor.cluster.leader().url).acquire()
    vendor.cluster.command(
        what, "revoke", sold["id"] if what == "license" else program.seat["session"], "--reason=test"
    )
    program.release()
    assert (
        "refused a seat" in program.set(url=f"http://{closed}", acquire_timeout=ONE_ROUND).error("acquire")["message"]
    )


def test_the_json_of_a_gateway_is_not_a_refusal(sdk: Sdk, machine: Machine, server: FakeUsher) -> None:
    machine.run(sdk).acquire().release()
    server.answer_like_a_portal(403, b'{"code": "FORBIDDEN", "message": "blocked"}')
    machine.run(sdk).acquire()


def test_an_unknown_error_code_does_not_end_the_offline_start(sdk: Sdk, machine: Machine, server: FakeUsher) -> None:
    machine.run(sdk).acquire().release()
    server.refuse("access_denied", status=403)
    assert machine.run(sdk).refusal() == "access_denied"
    with server.cut_off():
        machine.run_offline(sdk).acquire()


@pytest.mark.parametrize(("code", "starts"), [("LICENSE_REVOKED", False), ("HOLDER_LIMIT_REACHED", True)])
def test_a_second_programs_refusal_ends_the_offline_start_unless_the_first_has_the_seat(
    first: Sdk, second: Sdk, machine: Machine, server: FakeUsher, code: str, starts: bool
) -> None:
    owner = machine.run(first).acquire()
    server.refuse(code, "acquire")
    assert machine.run(second).refusal() == code
    owner.release()
    with server.cut_off():
        assert ("error" not in machine.run_offline(second).ask("acquire")) == starts
    server.allow()
    machine.run(first).acquire().release()
    machine.crash()
    with server.cut_off():
        machine.run_offline(second).acquire()


def test_a_save_by_a_program_in_grace_does_not_undo_another_programs_refusal(
    first: Sdk, second: Sdk, machine: Machine, server: FakeUsher, closed: str
) -> None:
    machine.run(first).acquire().release()
    machine.reboot(HOUR)
    assert machine.run_offline(first, url=f"http://{closed}").acquire().state() == "grace"
    server.refuse("SEAT_LIMIT_REACHED", "acquire")
    assert machine.run(second).refusal() == "SEAT_LIMIT_REACHED"
    (lock,) = machine.folder.glob("state/*.lock")
    before = lock.with_suffix(".json").read_bytes()
    machine.tick_until(lambda: lock.with_suffix(".json").read_bytes() != before, "the next save", step=20)
    machine.crash()
    with server.cut_off():
        assert "refused a seat" in machine.run_offline(second).error("acquire")["message"]


def test_the_program_that_closes_last_keeps_its_token(sdk: Sdk, machine: Machine, server: FakeUsher) -> None:
    server.plan.offline_start = False
    owner = machine.run(sdk).acquire()
    server.plan.offline_start = True
    last = machine.run(sdk).acquire()
    owner.release()
    last.release()
    with server.cut_off():
        machine.run_offline(sdk).acquire()


def obeying_permissions(sdk: Sdk) -> Sdk:
    """Drops the capability with which root can write to read-only files."""
    limited = "setpriv --bounding-set=-dac_override --inh-caps=-dac_override " if os.geteuid() == 0 else ""
    return Sdk(sdk.name, limited + sdk.command)


@pytest.mark.parametrize(
    ("before", "code"),
    [("closed", "SEAT_LIMIT_REACHED"), ("running", "LICENSE_REVOKED"), ("crashed without it", "LICENSE_REVOKED")],
)
def test_a_refusal_empties_the_token_in_a_read_only_folder(
    sdk: Sdk, machine: Machine, server: FakeUsher, before: str, code: str
) -> None:
    sdk, folder = obeying_permissions(sdk), machine.folder / "state"
    server.plan.offline_start = before != "crashed without it"
    program = machine.run(sdk).acquire()
    if before == "closed":
        program.release()
    if before != "running":
        machine.crash()
        next(folder.glob("*.lock")).chmod(0o400)
    folder.chmod(0o500)
    server.refuse(code, "acquire")
    assert machine.run(sdk).refusal() == code
    with server.cut_off():
        assert machine.run_offline(sdk).refusal() == "CONNECTION_FAILED"


def test_the_refusal_of_another_key_does_not_end_the_offline_start(
    sdk: Sdk, machine: Machine, server: FakeUsher
) -> None:
    program = machine.run_offline(sdk, product="coditect", keep_key="true").acquire()
    program.release()
    assert program.set(license_key="ANOTHER-KEY").refusal() == "LICENSE_NOT_FOUND"
    with server.cut_off():
        assert program.refusal() == "CONNECTION_FAILED"
        assert program.set(license_key="").acquire().state() == "degraded"


def test_a_program_that_has_lost_its_seat_lets_another_keep_a_token(
    sdk: Sdk, machine: Machine, server: FakeUsher
) -> None:
    lost = machine.run(sdk).acquire()
    server.refuse("SESSION_REVOKED", "heartbeat", times=1)
    machine.tick_until(lambda: lost.state() == "lost", "the end", step=100)
    machine.run(sdk).acquire().release()
    with server.cut_off():
        machine.run_offline(sdk).acquire()


def test_using_a_borrowed_seat_does_not_delete_the_offline_start_token(
    sdk: Sdk, machine: Machine, vendor: Vendor, closed: str
) -> None:
    program = machine.run(sdk, real_time=True)
    file = vendor.lend(machine, program, "--offline-start")
    program.acquire().release()
    program.set(url=f"http://{closed}", acquire_timeout=ONE_ROUND).do("borrow-import", file)
    program.acquire().release()
    program.do("borrow-return")
    assert program.acquire().state() == "degraded"


def test_the_kept_token_survives_when_an_application_begins_to_name_its_product(
    sdk: Sdk, machine: Machine, server: FakeUsher
) -> None:
    machine.run(sdk).acquire().release()
    with server.cut_off():
        machine.run_offline(sdk, product="coditect").acquire()


def test_a_diagnosis_shows_the_kept_token_and_changes_no_file(sdk: Sdk, machine: Machine, server: FakeUsher) -> None:
    machine.run(sdk, real_time=True).acquire().release()
    before = {file: file.read_bytes() for file in machine.folder.glob("state/*")}
    findings = machine.run(sdk, real_time=True).do("doctor")["findings"]
    (state,) = (finding for finding in findings if finding["check"] == "state file")
    assert (state["verdict"], "offline grace left" in state["detail"]) == ("ok", True)
    assert {file: file.read_bytes() for file in machine.folder.glob("state/*")} == before


@pytest.mark.parametrize(
    ("plan", "then"),
    [({}, "degraded"), ({"offline": "reserved"}, None), ({"offline": "strict"}, None), ({"units": {"cores": 8}}, None)],
)
def test_a_release_that_a_proxy_answers_leaves_only_a_plain_lenient_token(
    sdk: Sdk, machine: Machine, serve: Serve, plan: dict[str, object], then: str | None
) -> None:
    server = serve(**plan)
    server.plan.default_use = dict.fromkeys(server.plan.units, 1)
    program = machine.run(sdk).acquire()
    server.answer_like_a_portal(503)
    program.release(1)
    program = machine.run_offline(sdk)
    assert (None if "error" in program.ask("acquire") else program.state()) == then


def test_one_sdk_starts_from_the_token_that_the_other_has_kept(
    first: Sdk, second: Sdk, machine: Machine, server: FakeUsher
) -> None:
    machine.run(first).acquire().release()
    with server.cut_off():
        machine.run_offline(second).acquire().release()
    server.refuse("SEAT_LIMIT_REACHED", "acquire")
    assert machine.run(second).refusal() == "SEAT_LIMIT_REACHED"
    with server.cut_off():
        assert "refused a seat" in machine.run_offline(first).error("acquire")["message"]


def test_a_program_of_release_0_5_shares_the_state_folder(sdk: Sdk, machine: Machine, server: FakeUsher) -> None:
    paths = ["sdk/python/src", "sdk/spec/python_driver.py"]
    extract("f7429d7", machine.folder, *paths)
    source, driver = (machine.folder / path for path in paths)
    old = Sdk("0.5.0", f"env PYTHONPATH={source} {sys.executable} {driver}")

    machine.run(sdk).acquire().release()
    with server.cut_off():
        machine.run_offline(old).acquire().release()
    machine.run(old).acquire().release()
    with server.cut_off():
        machine.run_offline(sdk).acquire().release()
    machine.reboot(20 * HOUR)
    newer = machine.run(old).acquire().seat["session"]
    with server.cut_off():
        machine.reboot(20 * HOUR)
        assert machine.run_offline(sdk).acquire().seat["session"] == newer
