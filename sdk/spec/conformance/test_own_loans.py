"""Users who borrow their running seat, from a real cluster."""

from __future__ import annotations

import json
from datetime import UTC, datetime, timedelta

import pytest
from usher_client.testing import FakeUsher
from usher_kit import Json, until

from .machine import DAY, Machine
from .metering import booked
from .program import Sdk
from .vendor import Vendor


def sell(vendor: Vendor, machine: Machine, *terms: str, self_borrow: int = 1) -> Json:
    sold = vendor.sell(machine, "--entitlement", "usher.borrow_days=7", *terms)
    if self_borrow:
        vendor.cluster.command("license", "rules", "self-borrow", sold["id"], self_borrow)
    return sold


def sessions(vendor: Vendor, sold: Json) -> list[str]:
    return [one["session"] for one in vendor.cluster.must("GET", f"/sessions?license={sold['id']}")["items"]]


@pytest.mark.bindings
def test_the_only_seat_becomes_a_loan_that_starts_offline(
    sdk: Sdk, machine: Machine, vendor: Vendor, closed: str
) -> None:
    meters = ("--meter", "pages=500/month,offline=100", "--meter", "images=10/month")
    sold = sell(vendor, machine, *meters)
    program = machine.run(sdk).acquire()
    program.do("reserve", "images", 8)
    program.do("used", 2)
    loan = program.do("borrow", 7)
    assert booked(vendor, sold, "images") == (2, 0)
    (hold,) = (it for it in vendor.cluster.must("GET", f"/licenses/{sold['id']}/holds")["items"] if it["held"])
    assert datetime.fromisoformat(hold["charged_at"]) > datetime.now(UTC) + timedelta(days=13)
    assert (loan["unavailable_meters"], program.seat["session"]) == (["images"], loan["session"])
    until(lambda: sessions(vendor, sold) == [loan["session"]], "the end of the first session")
    program.do("spend", "pages", 60)
    program.release()
    machine.reboot(2 * DAY)
    away = machine.run_offline(sdk, url=f"http://{closed}").acquire()
    assert (away.state(), away.seat["session"]) == ("active", loan["session"])
    assert away.seat["meters"] == ["images", "pages"]
    away.do("spend", "pages", 40)


@pytest.mark.bindings
def test_a_refused_loan_says_who_can_allow_it_and_changes_nothing(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    sold = sell(vendor, machine, self_borrow=0)
    program = machine.run(sdk).acquire()
    session = program.seat["session"]
    refusal = program.error("borrow", 3)
    assert (refusal["code"], "administrator" in refusal["user_message"]) == ("LOAN_REFUSED", True)
    for error in (program.error("borrow", days) for days in (0, 366)):
        assert (error["code"], error["user_message"]) == ("CONFIGURATION", "Choose from 1 to 365 days.")
    program.do("refresh")
    assert (program.state(), program.seat["session"], sessions(vendor, sold)) == ("active", session, [session])
    assert program.do("borrow-current") == {"session": None}


def test_borrowing_again_extends_the_loan(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    sell(vendor, machine)
    program = machine.run(sdk).acquire()
    program.do("borrow", 1)
    assert "7 days" in program.error("borrow", 8)["message"]
    longer = program.do("borrow", 7)["session"]
    assert program.do("borrow", 2)["session"] == longer
    machine.advance(6 * DAY)
    assert program.state() == "active"


def test_an_extension_takes_the_place_of_a_loan_with_all_units(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    sold = sell(vendor, machine, "--unit", "cores=8")
    program = machine.run(sdk, use="cores=8").acquire()
    loans = [program.do("borrow", days)["session"] for days in (1, 3, 2)]
    assert (sessions(vendor, sold), program.seat["session"]) == (loans[-1:], loans[-1])
    program.release()
    smaller = machine.run(sdk, use="cores=4").acquire()
    assert [smaller.do("borrow", 4)["session"]] == sessions(vendor, sold)
    smaller.release()
    machine.advance(3.5 * DAY)
    assert program.acquire().state() == "active"
    program.release()
    assert len(program.do("borrow-return")["codes"]) == 1


def test_borrowing_again_refills_the_offline_amounts(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    sold = sell(vendor, machine, "--meter", "pages=500/month,offline=100")
    program = machine.run(sdk).acquire()
    program.do("borrow", 1)
    program.do("spend", "pages", 100)
    program.release()
    assert program.acquire().do("borrow", 2)["unavailable_meters"] == []
    assert booked(vendor, sold, "pages") == (100, 100)
    program.do("spend", "pages", 100)
    assert program.error("spend", "pages", 1)["code"] == "CONNECTION_FAILED"


def test_borrowing_again_after_an_upgrade_takes_the_new_offline_amounts(
    sdk: Sdk, machine: Machine, vendor: Vendor
) -> None:
    sold = sell(vendor, machine)
    program = machine.run(sdk).acquire()
    program.do("borrow", 1)
    larger = sell(vendor, machine, "--meter", "pages=500/month,offline=100")["plan"]["id"]
    vendor.cluster.command("license", "update", sold["id"], "--plan", larger)
    assert program.do("borrow", 2)["unavailable_meters"] == []
    program.do("spend", "pages", 100)


def test_a_refused_extension_keeps_the_holds_through_the_loan(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    sold = sell(vendor, machine, "--meter", "pages=500/month,offline=100")
    program = machine.run(sdk).acquire()
    program.do("borrow", 7)
    assert program.error("borrow", 8)["code"] == "LOAN_REFUSED"
    (hold,) = (it for it in vendor.cluster.must("GET", f"/licenses/{sold['id']}/holds")["items"] if it["held"])
    assert datetime.fromisoformat(hold["charged_at"]) > datetime.now(UTC) + timedelta(days=13)


def test_a_running_program_continues_on_a_loan_that_another_one_took(
    sdk: Sdk, machine: Machine, vendor: Vendor
) -> None:
    sold = sell(vendor, machine, "--offline", "strict")
    running = machine.run(sdk).acquire()
    loan = machine.run(sdk).acquire().do("borrow", 2)["session"]
    machine.advance(DAY / 2)
    until(lambda: running.seat["session"] == loan and sessions(vendor, sold) == [loan], "the change to the loan")
    machine.advance(DAY)
    assert running.state() == "active"


def test_a_loan_from_a_file_names_all_meters(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    program = machine.run(sdk)
    program.do("borrow-import", vendor.lend(machine, program, "--meter", "tokens=500/month"))
    assert program.acquire().seat["meters"] == ["tokens"]


def test_a_later_process_extends_the_loan_on_a_plan_that_counts_processes(
    sdk: Sdk, machine: Machine, vendor: Vendor
) -> None:
    sell(vendor, machine, "--holder", "fingerprint-and-instance")
    machine.run(sdk, instance="monday").acquire().do("borrow", 1)
    machine.run(sdk, instance="tuesday").acquire().do("borrow", 2)


def test_a_returned_loan_counts_until_its_date_except_for_its_computer(
    sdk: Sdk, machine: Machine, vendor: Vendor
) -> None:
    sell(vendor, machine, "--seats", "5")
    program = machine.run(sdk).acquire()
    program.do("borrow", 3)
    program.release()
    (code,) = program.do("borrow-return")["codes"]
    assert program.do("borrow-send", code)["returned"]
    other = machine.run(sdk, hardware_id="another-machine", state_dir=machine.folder / "other").acquire()
    assert other.error("borrow", 3)["code"] == "LOAN_REFUSED"
    program.acquire().do("borrow", 3)


@pytest.mark.parametrize("behind", [-3 * DAY, DAY / 2])
def test_a_loan_that_a_wrong_clock_cannot_use_is_returned(
    sdk: Sdk, machine: Machine, vendor: Vendor, behind: float
) -> None:
    sold = sell(vendor, machine)
    machine.set_back(behind)
    program = machine.run(sdk).acquire()
    error = program.error("borrow", 2)
    assert (error["code"], "clock" in error["message"]) == ("CLOCK_TAMPERED", True)
    assert (program.state(), sessions(vendor, sold)) == ("active", [program.seat["session"]])
    program.release()
    assert sessions(vendor, sold) == []
    machine.set_back(-behind)
    program.acquire().do("borrow", 2)


def test_a_server_without_the_call_is_named_as_too_old(sdk: Sdk, machine: Machine, server: FakeUsher) -> None:
    program = machine.run(sdk).acquire()
    problem = {"status": 405, "code": "INVALID_REQUEST", "title": "Invalid request", "detail": "method: POST is not"}
    server.answer_like_a_portal(status=405, body=json.dumps(problem).encode())
    error = program.error("borrow", 3)
    assert (error["code"], "too old" in error["user_message"]) == ("LOAN_REFUSED", True)


def test_a_diagnosis_shows_the_end_of_a_loan_in_place_of_the_grace(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    sell(vendor, machine)
    program = machine.run(sdk, real_time=True).acquire()
    program.do("borrow", 7)
    findings = {one["check"]: one for one in program.do("doctor")["findings"]}
    loan = findings["borrowed seat"]
    ends = datetime.strptime(loan["detail"], "valid until %Y-%m-%d %H:%M UTC").replace(tzinfo=UTC)
    assert abs(ends - datetime.now(UTC) - timedelta(days=7)) < timedelta(hours=1)
    assert (loan["verdict"], "state file" in findings) == ("ok", False)


def test_a_diagnosis_needs_no_server_during_a_loan(sdk: Sdk, machine: Machine, vendor: Vendor, closed: str) -> None:
    sell(vendor, machine)
    offline = machine.run(sdk, real_time=True, url=f"http://{closed}")
    assert not offline.do("doctor")["ok"]
    machine.run(sdk, real_time=True).acquire().do("borrow", 7)
    assert (diagnosis := offline.do("doctor"))["ok"], diagnosis
