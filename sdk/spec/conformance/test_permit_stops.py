"""When a user must enter the license key again after the server has stopped a permit."""

from __future__ import annotations

import pytest
from usher_client._store import StateName
from usher_client.testing import FakeUsher

from .machine import CHECK, DAY, HOUR, Machine, bodies
from .program import Sdk
from .test_clocks import start
from .test_offline_start import obeying_permissions
from .test_product_file import UNDER_WINE
from .vendor import Vendor


def keep_key(machine: Machine, sdk: Sdk) -> None:
    """Activates with the key. Later starts have only the stored copy of the key."""
    machine.options |= {"keep_key": "true"}
    machine.options.setdefault("product", "coditect")
    # A single round gives the server only a second, which a busy computer can miss.
    assert start(machine, sdk, acquire_timeout=30) == "active"
    machine.options["license_key"] = ""


def lose(machine: Machine, sdk: Sdk) -> str:
    """Runs the application until its next check stops it, and returns the code."""
    program = machine.run(sdk).acquire()
    machine.advance(CHECK)
    assert program.events(2) == ["active", "lost"]
    code = str(program.seat["reason"]["code"])
    machine.crash()
    return code


@pytest.mark.parametrize("code", ["LICENSE_SUSPENDED", "LICENSE_EXPIRED"])
def test_a_stopped_permit_is_renewed_without_the_key(
    first: Sdk, second: Sdk, machine: Machine, activating: FakeUsher, code: str
) -> None:
    assert start(machine, first) == "active"
    machine.options |= {"license_key": "", "product": "coditect", "trial_key": activating.trial_key}
    (file,) = (machine.folder / "state").glob("permit-*.json")
    copy = file.read_bytes()
    activating.refuse(code)
    assert lose(machine, first) == start(machine, second) == code
    # No `permit-*.json` may remain, because release 0.3.0 would start from it.
    assert list(file.parent.glob("permit-*.json")) == []
    file.write_bytes(copy)
    with activating.cut_off():
        assert start(machine, second) == code
    activating.allow()
    assert start(machine, second) == "active"
    with activating.cut_off():
        assert start(machine, first) == "active"
    assert len(bodies(activating, "acquire")) == 1


def test_a_running_program_regains_its_seat_after_a_suspension_ends(
    sdk: Sdk, machine: Machine, activating: FakeUsher
) -> None:
    activating.plan.offline_for_seconds = None
    program = machine.run(sdk).acquire()
    activating.refuse("LICENSE_SUSPENDED")
    machine.advance(CHECK)
    assert (program.events(2), program.state()) == (["active", "lost"], "lost")
    activating.allow()
    machine.advance(HOUR)
    assert program.events(1) == ["active"]


@pytest.mark.parametrize("code", ["LICENSE_SUSPENDED", "LICENSE_REVOKED"])
def test_a_replayed_answer_does_not_undo_a_stop(sdk: Sdk, machine: Machine, activating: FakeUsher, code: str) -> None:
    activating.replay_answers()
    assert start(machine, sdk) == "active"
    activating.refuse(code, "check", times=1)
    assert lose(machine, sdk) == code
    assert start(machine, sdk) in (code, "SIGNATURE_INVALID")


def test_a_kept_key_does_not_undo_a_deactivation(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    keep_key(machine, sdk)
    activating.end_activations()
    assert lose(machine, sdk) == "ACTIVATION_ENDED"
    assert (start(machine, sdk), activating.activations) == ("KEY_REQUIRED", [])
    assert start(machine, sdk, license_key=activating.license_key) == "active"


def test_an_automatically_freed_activation_is_made_again_with_the_kept_key(
    sdk: Sdk, machine: Machine, activating: FakeUsher
) -> None:
    keep_key(machine, sdk)
    machine.reboot(91 * DAY)
    activating.end_activations()
    assert start(machine, sdk) == "active"


def test_a_kept_key_activates_no_other_hardware(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    activating.plan.seats = 2
    keep_key(machine, sdk)
    machine.hardware = ("system", "board-2", "adapter-2")
    assert (start(machine, sdk), len(activating.activations)) == ("KEY_REQUIRED", 1)
    assert start(machine, sdk, license_key=activating.license_key) == "active"

    # The user has entered the key on this hardware, so the kept key is used here even after the permit is gone.
    program = machine.run(sdk).acquire()
    activating.end_activations()
    machine.advance(91 * DAY)
    machine.tick_until(lambda: (program.seat["reason"] or {}).get("code") == "ACTIVATION_ENDED", "the end", step=60)
    assert start(machine, sdk) == "active"


def test_a_kept_key_survives_a_move_to_a_floating_plan(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    floating = vendor.sell(machine)["plan"]["id"]
    sold = vendor.sell_activations(machine)
    machine.options["product"] = "conformance"
    keep_key(machine, sdk)
    vendor.cluster.must("PATCH", f"/licenses/{sold['id']}", {"plan": floating})
    machine.reboot(31 * DAY)
    assert machine.run(sdk).acquire().seat["session"] is not None
    machine.crash()
    assert start(machine, sdk) == "active"


@pytest.mark.parametrize("command", ["deactivate", "refresh"])
def test_a_program_that_names_no_product_deletes_the_kept_key_too(
    sdk: Sdk, machine: Machine, activating: FakeUsher, command: str
) -> None:
    keep_key(machine, sdk)
    tool = machine.run(sdk, product="", keep_key="false", license_key=activating.license_key).acquire()
    if command == "refresh":
        activating.end_activations()
    tool.ask(command)
    assert (start(machine, sdk), activating.activations) == ("KEY_REQUIRED", [])


@pytest.mark.skipif(UNDER_WINE, reason="Wine's server opens the files, and keeps the rights of root")
def test_a_permit_that_cannot_be_saved_after_a_check_has_a_warning(
    sdk: Sdk, machine: Machine, activating: FakeUsher
) -> None:
    machine.run(sdk).acquire().release()
    (machine.folder / "state").chmod(0o500)
    program = machine.run(obeying_permissions(sdk)).acquire()
    machine.advance(HOUR)
    program.do("refresh")
    assert sum("activation cannot be saved" in warning for warning in program.seat["warnings"]) == 1


@pytest.mark.parametrize("is_left_by_0_4", [False, True])
def test_a_deactivation_on_a_full_disk_leaves_no_permit(
    sdk: Sdk, machine: Machine, activating: FakeUsher, is_left_by_0_4: bool
) -> None:
    activating.plan.offline_for_seconds = None
    keep_key(machine, sdk)
    program, state = machine.run(sdk).acquire(), machine.folder / "state"
    (file,) = state.glob("permit-*.json")
    seat, permit = program.seat, file.read_bytes()
    record = state / f"returned-{StateName('returned', seat['license']['id'], seat['activation'], '').stem}.json"
    if is_left_by_0_4:
        program.do("deactivate")
        record.unlink()
        file.write_bytes(permit)
    else:
        # The disk has room for the license's record, but not for that of the activation.
        record.mkdir()
        program.do("deactivate")
        record.rmdir()
    machine.advance(HOUR)
    assert machine.run(sdk, license_key=activating.license_key).acquire().do("deactivate")["deactivated"]
    with activating.cut_off():
        assert start(machine, sdk) == "KEY_REQUIRED"
