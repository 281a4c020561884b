"""What a desktop application shows and offers: purchases, keys, versions and other computers."""

from __future__ import annotations

import shutil

import pytest
from usher_client.testing import FakeUsher
from usher_kit import until

from .conftest import Serve
from .machine import CHECK, DAY, HARDWARE, Machine, bodies
from .program import Sdk
from .test_clocks import start
from .test_permit_stops import keep_key
from .vendor import Vendor


@pytest.mark.bindings
@pytest.mark.parametrize("kind", ["floating", "activation"])
def test_refresh_picks_up_a_purchase(sdk: Sdk, machine: Machine, vendor: Vendor, kind: str) -> None:
    sold = vendor.sell(machine) if kind == "floating" else vendor.sell_activations(machine)
    program = machine.run(sdk).acquire()
    program.do("refresh")
    assert (program.events(1), program.do("event", 0)) == (["active"], {})
    vendor.cluster.command("license", "update", sold["id"], "--entitlement", "gpu", "--updates-until", "2040-12-31")
    program.do("refresh")
    assert program.seat["entitlements"] == {"gpu": True}
    assert program.event() == {"previous": "active", "state": "active", "reason": None}
    shown = [program.seat["license"][name] for name in ("licensee", "seats", "seats_in_use", "updates_until")]
    assert shown == ["Conformance", 1, 1, "2040-12-31"]
    assert sold["license_key"].endswith(program.seat["license"]["key_hint"])


@pytest.mark.parametrize("kind", ["floating", "activation"])
def test_a_failed_refresh_says_why(sdk: Sdk, machine: Machine, serve: Serve, kind: str) -> None:
    server = serve(seat=kind)
    program = machine.run(sdk).acquire()
    with server.cut_off():
        assert program.error("refresh")["action"] == "retry"
    program.do("refresh")
    assert program.state() == "active"
    server.refuse("LICENSE_REVOKED")
    assert [program.error("refresh")["action"] for _ in "12"] == ["enter_key"] * 2


def test_a_check_in_the_same_second_stores_its_permit(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    vendor.sell_activations(machine)
    program, permits = machine.run(sdk).acquire(), set()
    for _ in range(4):
        program.do("refresh")
        permits.add(machine.permit["permit"])
    assert len(permits) == 4


def test_a_start_checks_the_permit_unless_a_recent_start_has_tried(
    sdk: Sdk, machine: Machine, activating: FakeUsher
) -> None:
    def expect(checks: bool, **options: object) -> None:
        activating.requests.clear()
        program = machine.run(sdk).set(**options).acquire()
        program.events(1)
        if checks:
            until(lambda: bodies(activating, "check"), "the check")
        # No further event is expected. The wait only gives a check time to arrive, or to be answered.
        program.do("event", 0.3)
        machine.crash()
        assert bool(bodies(activating, "check")) == checks

    activating.refuse("INTERNAL", "check")
    expect(False)
    expect(False)
    machine.advance(601)
    expect(True)
    expect(False)
    expect(True, product="coditect", keep_key="true")


def test_a_replayed_answer_does_not_restart_the_offline_time(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    activating.replay_answers()
    assert start(machine, sdk) == "active"
    shutil.rmtree(machine.folder / "state")
    machine.reboot(29 * DAY)
    assert start(machine, sdk) == "SIGNATURE_INVALID"


def test_added_parts_do_not_make_a_new_computer(sdk: Sdk, machine: Machine, vendor: Vendor, closed: str) -> None:
    sold = vendor.sell_activations(machine)
    assert start(machine, sdk) == "active"
    machine.hardware = ("system", "board,a-disk", "adapter,a-radio")
    assert start(machine, sdk, url=f"http://{closed}") == "active"
    machine.run(sdk).acquire().do("refresh")
    machine.crash()
    # The system is installed again, which also deletes the permit.
    machine.hardware = ("system-2", *machine.hardware[1:])
    shutil.rmtree(machine.folder / "state")
    machine.run(sdk).acquire().do("refresh")
    assert len(vendor.activations(sold)) == 1


@pytest.mark.bindings
def test_too_many_replaced_parts_are_reported(sdk: Sdk, machine: Machine, vendor: Vendor, closed: str) -> None:
    vendor.sell_activations(machine)
    assert start(machine, sdk) == "active"
    machine.hardware = (HARDWARE[0], "board-2", "adapter-2")
    assert "hardware has changed" in machine.run_offline(sdk, url=f"http://{closed}").error("acquire")["user_message"]
    program = machine.run(sdk)
    findings = {one["check"]: one["detail"] for one in program.do("doctor")["findings"]}
    assert "hardware has changed" in findings["permit"] and "probably this computer" in findings["activation"]
    error = program.error("acquire")
    assert (error["action"], error["machines"][0]["probably_this"]) == ("choose_computer", True)
    assert error["user_message"].endswith("Choose the one that this computer replaces.")
    assert program.set(replace=error["machines"][0]["id"]).acquire().seat["warnings"] == []
    assert program.do("deactivate")["deactivated"]
    assert "hardware" not in machine.run_offline(sdk, url=f"http://{closed}").error("acquire")["user_message"]


def test_the_doctor_explains_a_computer_that_was_replaced(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    assert start(machine, sdk) == "active"
    activating.end_activations()
    before, report = machine.permit, machine.run(sdk).do("doctor")
    failed = [one["detail"] for one in report["findings"] if one["verdict"] == "fail"]
    assert (["deactivated" in detail for detail in failed], machine.permit) == ([True], before)


@pytest.mark.bindings
def test_a_mistyped_key_is_recognised_without_a_network(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    key, program = activating.license_key, machine.run_offline(sdk)
    with activating.cut_off():
        for typed in (key[:-1] + "0", key[:-1], key[:-1] + "\u0416"):
            error = program.set(license_key=typed).error("acquire")
            assert (error["action"], "typing error" in error["user_message"]) == ("enter_key", True), typed
    assert program.set(license_key=key).acquire().seat["warnings"] == []
    with activating.cut_off():
        assert "typing error" in program.set(license_key=key[:-1] + "0").acquire().seat["warnings"][0]


def test_an_activation_that_cannot_be_saved_is_a_warning(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    (machine.folder / "state").touch()
    assert any("without a network" in warning for warning in machine.run(sdk).acquire().seat["warnings"])


def test_a_folder_that_cannot_be_created_is_reported_with_the_cause(
    sdk: Sdk, machine: Machine, activating: FakeUsher
) -> None:
    # Use a dangling link, because permissions would not stop root. Creating the folder fails, and a write then finds no
    # folder.
    (machine.folder / "state").symlink_to("nowhere")
    warnings = machine.run(sdk).acquire().seat["warnings"]
    cause = "File already exists" if sdk.name == "wine" else "File exists"
    assert warnings and all(cause in warning for warning in warnings), warnings


def test_two_versions_each_use_the_permit_that_covers_them(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    old = vendor.sell_activations(machine, updates_until="2026-06-30")
    new = vendor.sell_activations(machine)
    machine.options |= {"product": "conformance", "keep_key": "true", "released": "2026-07-01"}
    assert start(machine, sdk) == start(machine, sdk, license_key=old["license_key"], released="2026-01-01") == "active"
    program = machine.run(sdk, license_key="").acquire()
    assert program.seat["license"]["id"] == new["id"]
    assert program.do("deactivate")["deactivated"]
    assert (vendor.activations(old), vendor.activations(new), program.refusal()) == ([], [], "KEY_REQUIRED")


@pytest.mark.parametrize("keeps", ["true", "false"])
def test_the_owner_of_an_old_version_can_try_the_new_one(
    sdk: Sdk, machine: Machine, activating: FakeUsher, keeps: str
) -> None:
    activating.plan.updates_until = 1_800_057_600  # 2027-01-16 00:00 UTC
    machine.options |= {"product": "coditect", "keep_key": keeps}
    assert start(machine, sdk) == "active"
    machine.options |= {"license_key": "", "trial_key": activating.trial_key, "released": "2027-02-01"}
    with activating.cut_off():
        error = machine.run_offline(sdk).error("acquire")
    assert (error["code"], error["action"], error["date"]) == ("UPDATES_ENDED", "renew", "2027-01-16")
    program = machine.run(sdk).acquire()
    assert (program.seat["trial"], program.do("deactivate")["deactivated"]) == (True, False)
    machine.reboot(DAY)
    with activating.cut_off():
        assert machine.run_offline(sdk).acquire().seat["trial"]
    machine.reboot(DAY)
    activating.plan.updates_until = None
    assert not machine.run(sdk).acquire().seat["trial"]


def test_a_refunded_upgrade_falls_back_to_the_first_license(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    home, pro = vendor.sell_activations(machine), vendor.sell_activations(machine)
    machine.options |= {"product": "conformance", "keep_key": "true"}
    assert start(machine, sdk, license_key=home["license_key"]) == "active"
    program = machine.run(sdk).acquire()
    vendor.cluster.must("POST", f"/licenses/{pro['id']}/revoke", {"reason": "refund"})
    assert program.error("refresh")["code"] == "LICENSE_REVOKED"
    seat = program.set(license_key="").acquire().seat
    assert (seat["license"]["id"], "was revoked" in seat["warnings"][0]) == (home["id"], True)
    assert program.set(license_key=pro["license_key"]).refusal() == "LICENSE_REVOKED"


def test_a_permit_with_only_a_disk_does_not_match_an_installed_system(
    sdk: Sdk, machine: Machine, vendor: Vendor
) -> None:
    vendor.sell_activations(machine)
    machine.hardware = ("-", "a-disk-of-many", "-")
    assert start(machine, sdk) == "active"
    machine.hardware = ("system", "a-disk-of-many", "adapter")
    assert start(machine, sdk) == "SEAT_LIMIT_REACHED"


def test_deactivate_keeps_a_trial_and_forgets_the_key_of_a_floating_license(
    sdk: Sdk, machine: Machine, server: FakeUsher
) -> None:
    trial = machine.run(sdk, license_key="", trial_key=server.trial_key).acquire()
    assert (trial.do("deactivate")["deactivated"], trial.state()) == (False, "active")
    keep_key(machine, sdk)
    program = machine.run(sdk).acquire()
    assert (program.do("deactivate")["deactivated"], server.seats_in_use) == (True, 0)
    assert program.refusal() == "KEY_REQUIRED"


def test_a_deactivation_is_not_undone_after_a_long_time(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    keep_key(machine, sdk)
    activating.end_activations()
    machine.reboot(31 * DAY)
    assert [start(machine, sdk), start(machine, sdk)] == ["ACTIVATION_ENDED", "KEY_REQUIRED"]


@pytest.mark.parametrize("seats", [1, 0])
def test_a_running_program_moves_to_a_floating_seat(
    sdk: Sdk, machine: Machine, activating: FakeUsher, seats: int
) -> None:
    program = machine.run(sdk).acquire()
    activating.plan.seat, activating.plan.seats = "floating", seats
    machine.advance(CHECK)
    change = [program.event(), program.event()][1]
    if seats == 0:
        assert (change["state"], change["reason"]["code"], program.state()) == ("lost", "SEAT_LIMIT_REACHED", "lost")
        return
    assert (change["previous"], change["state"]) == ("active", "active")
    assert until(lambda: program.seat["session"], "the session") == activating.sessions[0].name
    program.release()
    assert activating.sessions == []


def test_an_activation_that_was_not_saved_can_be_deactivated(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    (machine.folder / "state").touch()
    program = machine.run(sdk, product="coditect", keep_key="true").acquire()
    assert (program.do("deactivate")["deactivated"], activating.activations, program.state()) == (True, [], "idle")


def test_a_missing_file_is_not_reported_as_the_wrong_file(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    error = machine.run(sdk).error("borrow-import", machine.folder / "missing")
    assert (error["action"], "cannot be read" in error["user_message"]) == ("retry", True)


def test_a_loan_whose_certificate_has_expired_causes_no_warning(
    sdk: Sdk, machine: Machine, vendor: Vendor, closed: str, capfd: pytest.CaptureFixture[str]
) -> None:
    program = machine.run(sdk)
    program.do("borrow-import", vendor.lend(machine, program))
    machine.reboot(50 * 365 * DAY)
    assert start(machine, sdk, url=f"http://{closed}") == "CONNECTION_FAILED"
    assert "certificate has expired" not in capfd.readouterr().err
