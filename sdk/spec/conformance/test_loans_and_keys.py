"""A computer that has a loan, and gets another key."""

from __future__ import annotations

import pytest
from usher_kit import Json

from .machine import Machine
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
    program.set(license_key=key).acquire().do("refresh")
    assert program.seat["session"] == loan


def test_a_deactivation_needs_the_loan_to_be_returned(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    _, loan, program = borrowed(sdk, machine, vendor, product="conformance", keep_key="true")
    program.set(license_key="").acquire()
    assert "Return it first." in program.error("deactivate")["user_message"]
    assert (program.state(), program.seat["session"]) == ("active", loan)
    program.do("borrow-return")
    assert program.do("deactivate")["deactivated"]
