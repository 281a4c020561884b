"""A computer that has a loan, and gets another key."""

from __future__ import annotations

import pytest
from usher_kit import Json

from .machine import DAY, HOUR, Machine
from .program import Program, Sdk
from .test_own_loans import sell, sessions
from .vendor import Vendor


def borrowed(sdk: Sdk, machine: Machine, vendor: Vendor, *terms: str, **options: object) -> tuple[Json, str, Program]:
    """Returns a license, its loan, and a program that keeps keys and has not started."""
    sold = sell(vendor, machine, *terms)
    first = machine.run(sdk).set(**options).acquire()
    loan = first.do("borrow", 7)["session"]
    first.release()
    return sold, loan, machine.run(sdk, product="conformance", keep_key="true")


def test_another_key_is_used_and_kept_during_a_loan(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    basic, loan, program = borrowed(sdk, machine, vendor)
    pro = sell(vendor, machine)
    session = program.set(license_key=pro["license_key"]).acquire().seat["session"]
    program.do("refresh")
    assert sessions(vendor, pro) == [session] == [program.seat["session"]]
    program.release()
    shorter = program.set(license_key="").acquire().do("borrow", 2)["session"]
    assert sessions(vendor, pro) == [shorter] == [program.seat["session"]]
    program.release()
    assert program.set(license_key=basic["license_key"]).acquire().seat["session"] == loan


def test_a_loan_does_not_hide_a_wrong_key(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    _, _, program = borrowed(sdk, machine, vendor)
    assert program.set(license_key="CONFORMANCE-HELLO").error("acquire")["action"] == "enter_key"


def test_only_the_key_of_the_loan_is_kept_without_a_server(
    sdk: Sdk, machine: Machine, vendor: Vendor, closed: str
) -> None:
    sold, loan, program = borrowed(sdk, machine, vendor)
    program.set(url=f"http://{closed}", acquire_timeout=0.001, license_key=sell(vendor, machine)["license_key"])
    seat = program.acquire().seat
    assert (seat["session"], "The borrowed seat of this computer is used" in seat["warnings"][0]) == (loan, True)
    program.release()
    assert program.set(license_key="").refusal() == "KEY_REQUIRED"
    for key in (sold["license_key"], ""):
        seat = program.set(license_key=key).acquire().seat
        assert (seat["session"], seat["warnings"]) == (loan, [])
        program.release()


@pytest.mark.parametrize("holder", ["fingerprint", "fingerprint-and-instance"])
def test_a_replaced_key_starts_while_the_loan_has_the_only_seat(
    sdk: Sdk, machine: Machine, vendor: Vendor, holder: str
) -> None:
    sold, loan, program = borrowed(sdk, machine, vendor, "--holder", holder)
    key = vendor.cluster.must("POST", f"/licenses/{sold['id']}/rotate-key", {})["license_key"]
    program.set(license_key=key, wait=HOUR).acquire().do("refresh")
    assert program.seat["session"] == loan


def test_a_kept_key_whose_permit_has_run_out_falls_back_to_a_loan(
    sdk: Sdk, machine: Machine, vendor: Vendor, closed: str
) -> None:
    vendor.sell_activations(machine, plan={"offline_for_seconds": 3 * DAY})
    machine.run(sdk, product="conformance", keep_key="true").acquire().release()
    _, loan, _ = borrowed(sdk, machine, vendor, product="conformance")
    machine.reboot(5 * DAY)
    away = machine.run_offline(sdk, product="conformance", keep_key="true", license_key="", url=f"http://{closed}")
    assert away.acquire().seat["session"] == loan


def test_a_loan_that_was_imported_without_a_key_serves_any(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    trial_key, importer = sell(vendor, machine)["license_key"], machine.run(sdk)
    loan = importer.do("borrow-import", vendor.lend(machine, importer, license_key="", trial_key=trial_key))
    assert machine.run(sdk).acquire().seat["session"] == loan["session"]


def test_a_loan_keeps_its_offline_amount_while_another_key_is_used(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    meter = ("--meter", "pages=500/month,offline=100")
    basic, _, program = borrowed(sdk, machine, vendor, *meter, product="conformance", keep_key="true")
    program.set(license_key=sell(vendor, machine)["license_key"]).acquire().release()
    program.set(license_key=basic["license_key"]).acquire().do("spend", "pages", 100)


def test_a_loan_does_not_hide_the_choice_of_a_computer(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    borrowed(sdk, machine, vendor)
    vendor.sell_activations(machine)
    machine.run(sdk, hardware_id="another-computer", state_dir=machine.folder / "other").acquire().release()
    machine.hardware = ("a", "b", "c")
    assert machine.run(sdk).error("acquire")["action"] == "choose_computer"


@pytest.mark.parametrize("is_activated", [False, True])
def test_a_deactivation_needs_the_loan_to_be_returned(
    sdk: Sdk, machine: Machine, vendor: Vendor, is_activated: bool
) -> None:
    if is_activated:
        vendor.sell_activations(machine)
        machine.run(sdk, product="conformance").acquire().release()
    _, loan, program = borrowed(sdk, machine, vendor, product="conformance", keep_key="true")
    program.set(license_key="").acquire()
    assert "Return it first." in program.error("deactivate")["user_message"]
    assert (program.state(), program.seat["session"]) == ("active", loan)
    program.do("borrow-return")
    assert program.do("deactivate")["deactivated"]
