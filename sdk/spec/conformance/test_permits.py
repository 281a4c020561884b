"""Permits over days of offline time, and with servers that fail."""

from __future__ import annotations

import json
import re
import shutil
import threading
from pathlib import Path

import pytest
from usher_client.testing import FakeUsher
from usher_client.testing._node import Answer, Request
from usher_client.testing._vendor import Key
from usher_kit import WITHIN, require_isolation, until

from .conftest import Serve
from .machine import CHECK, DAY, HOUR, Machine, bodies
from .program import ONE_ROUND, Program, Sdk

TABLE = re.findall(
    r"^\| `(\w+)` \| (end|stop|leave) \|$",
    Path(__file__).parents[1].joinpath("permits.md").read_text("utf-8"),
    re.MULTILINE,
)


class Silence:
    """Makes a server accept requests and not answer them."""

    def __init__(self, server: FakeUsher) -> None:
        self.reached, self.ended = threading.Event(), threading.Event()
        self._respond = server._respond
        for node in server._nodes:
            assert node._server is not None
            node._server.respond = self._hold

    def _hold(self, request: Request) -> Answer | None:
        self.reached.set()
        self.ended.wait(2 * WITHIN)
        return self._respond(request)


@pytest.mark.bindings
def test_a_start_from_a_permit_needs_no_network(sdk: Sdk, machine: Machine, activating: FakeUsher, closed: str) -> None:
    require_isolation()
    first = machine.run(sdk).acquire()
    seat = first.seat
    assert (seat["state"], seat["session"], seat["activation"]) == ("active", None, activating.activations[0].id)
    assert (seat["trial"], seat["days_left"], seat["overdue"], seat["updates_until"]) == (False, None, False, None)
    first.release()
    assert first.events(2) == ["active", "idle"]
    assert first.acquire().seat["entitlements"] == {"gpu": True}
    first.release()
    assert [request.path for request in activating.requests] == ["/api/v1/licenses/acquire"]

    machine.reboot(29 * DAY)
    program = machine.run(sdk, {"all_proxy": f"socks://{closed}/"}, url="https://license.example").acquire()
    assert (program.state(), program.seat["offline_until"]) == ("active", seat["offline_until"])
    machine.advance(DAY)
    assert program.events(2) == ["active", "lost"]
    assert program.seat["reason"]["code"] == program.refusal() == "PERMIT_EXPIRED"
    assert program.set(url=activating.url).acquire().state() == "active"
    assert len(bodies(activating, "acquire")) == 1


@pytest.mark.bindings
def test_a_clock_that_is_set_back_gains_no_days(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    machine.run(sdk).acquire()
    with activating.cut_off():
        machine.reboot(29 * DAY)
        # A short run counts too.
        machine.run(sdk).acquire().release(ONE_ROUND)
        machine.crash()
        # Set the clock back further than it had advanced. Returning exactly to the earlier time would be forgiven once.
        machine.set_back(40 * DAY)
        machine.reboot(0)
        program = machine.run(sdk).acquire()
        machine.advance(DAY)
        assert program.state() == "lost"
        assert program.events(2) == ["active", "lost"]
        program.release(ONE_ROUND)
        # Wait for the release, because a check that is still running would save its high-water mark with the changed
        # clock.
        assert program.events(1) == ["idle"]
        machine.set_back(DAY)
        assert program.refusal() == "CLOCK_TAMPERED"


def test_a_check_restores_a_permit_after_the_clock_was_set_forward(
    sdk: Sdk, machine: Machine, activating: FakeUsher
) -> None:
    program = machine.run(sdk).acquire()
    with activating.cut_off():
        machine.set_back(-400 * DAY)
        assert program.events(2) == ["active", "lost"]
        machine.set_back(400 * DAY)
    machine.advance(HOUR)
    assert program.events(1) == ["active"]
    with activating.cut_off():
        machine.reboot(29 * DAY)
        assert machine.run(sdk).acquire().state() == "active"


def test_an_endless_permit_outlives_the_certificate(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    server = serve(seat="activation", certificate={"exp": int(machine.clock.true) + DAY})
    server.plan.offline_for_seconds = None
    program = machine.run(sdk).acquire()
    assert program.seat["offline_until"] is None
    machine.advance(3650 * DAY)
    program.wait_for_contact(machine.clock.true - 1)
    with server.cut_off():
        for seconds in (-36_500 * DAY, 50_000 * DAY):
            machine.set_back(seconds)
            program.release(ONE_ROUND)
            assert program.acquire().state() == "active"
        withdrawn = {**server.root, "withdrawn": [server._vendor._cluster.kid]}
        program.release(ONE_ROUND)
        assert program.set(root=json.dumps(withdrawn), acquire_timeout=ONE_ROUND).refusal() == "CONNECTION_FAILED"


def test_a_state_folder_copied_to_another_machine_does_not_start(
    sdk: Sdk, machine: Machine, activating: FakeUsher
) -> None:
    program = machine.run_offline(sdk).acquire()
    program.release()
    program.set(state_dir=shutil.copytree(machine.folder / "state", machine.folder / "copied-state"))
    # A clone of the disk has the same system, and claims the same fingerprint.
    program.do("hardware", "system", "board-2", "adapter-2")
    with activating.cut_off():
        assert program.refusal() == "CONNECTION_FAILED"
    assert program.refusal() == "SEAT_LIMIT_REACHED"
    program.do("hardware", "system", "board", "adapter")
    with activating.cut_off():
        program.acquire()


def test_a_second_replaced_part_ends_the_activation(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    program = machine.run_offline(sdk).acquire()
    for adapter in ("adapter-2", "adapter-3"):
        program.do("hardware", "system", "board", adapter)
        program.set(hardware_id=f"fingerprint-of-{adapter}").acquire().wait_for_contact(0)
    assert len(bodies(activating, "acquire")) == 1
    program.do("hardware", "system", "board-2", "adapter-3")
    assert program.acquire().events(2) == ["active", "lost"]
    assert (program.seat["reason"]["code"], program.refusal()) == ("ACTIVATION_ENDED", "SEAT_LIMIT_REACHED")


def test_passing_the_measured_fingerprint_in_a_variable_keeps_the_activation(
    sdk: Sdk, machine: Machine, serve: Serve
) -> None:
    server = serve(seat="activation")
    del machine.options["hardware_id"]
    activation = machine.run(sdk).acquire().seat["activation"]
    # `usher run` sets the variable in this way.
    variables = {"USHER_FINGERPRINT": str(bodies(server, "acquire")[0]["hardware_id"])}
    for options in ({}, {"state_dir": machine.folder / "other", "product": "coditect"}):
        assert machine.run(sdk, variables, real_time=False, **options).acquire().seat["activation"] == activation
    assert machine.run(sdk, {"USHER_FINGERPRINT": "0" * 64}).refusal() == "SEAT_LIMIT_REACHED"


def test_a_missing_state_folder_does_not_count_as_a_deactivation(
    sdk: Sdk, machine: Machine, activating: FakeUsher
) -> None:
    state, program = machine.folder / "state", machine.run(sdk).acquire()

    def check() -> None:
        """Waits for one check. The time moves in one step, so the program has stopped writing when this returns."""
        machine.advance(CHECK)
        program.wait_for_contact(machine.clock.true - 1)

    check()
    away = state.rename(machine.folder / "unmounted")
    check()
    assert (program.state(), state.exists()) == ("active", False)
    away.rename(state)
    check()
    next(state.glob("permit-*.json")).unlink()
    machine.advance(21)
    assert program.events(2) == ["active", "lost"]


def test_a_running_program_repairs_a_damaged_file(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    program = machine.run(sdk).acquire()
    key, (file,) = machine.permit["key"], (machine.folder / "state").glob("permit-*.json")
    machine.advance(CHECK)
    program.wait_for_contact(machine.clock.true - 1)
    file.write_text("[]")
    machine.tick_until(lambda: file.read_text() != "[]", "the repair", step=21)
    assert (program.state(), machine.permit["key"]) == ("active", key)


def test_a_permit_that_has_run_out_says_why_it_was_not_renewed(
    sdk: Sdk, machine: Machine, activating: FakeUsher
) -> None:
    program = machine.run(sdk).acquire()
    activating.refuse("INTERNAL", status=500)
    machine.advance(31 * DAY)
    assert program.events(2) == ["active", "lost"]
    for error in (program.seat["reason"], program.error("acquire")):
        assert (error["code"], "INTERNAL" in error["message"]) == ("PERMIT_EXPIRED", True)


def test_an_unrecognized_permit_does_not_ask_to_sign_in(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    program = machine.run(sdk, product="coditect").acquire()
    program.release()
    machine.advance(31 * DAY)
    activating.refuse("TOKEN_INVALID", status=401)
    for command in ("acquire", "deactivate"):
        error = program.set(license_key="").error(command)
        assert (error["code"], "does not recognize" in error["message"]) == ("TOKEN_INVALID", True)


def test_an_acquired_permit_must_cover_the_build(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    activating.plan.updates_until = 1_800_057_600  # 2027-01-16 00:00 UTC
    activating.ignore_header("Usher-Released")
    assert machine.run(sdk, released="2027-01-17").refusal() == "UPDATES_ENDED"


def test_a_used_up_file_cannot_be_imported_again(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    program, file = machine.run(sdk).acquire(), machine.folder / "carried"
    file.write_text(json.dumps(machine.permit))
    program.do("borrow-import", file)
    with activating.cut_off():
        machine.advance(31 * DAY)
        assert program.events(2) == ["active", "lost"]
        assert program.error("borrow-import", file)["code"] == "CONFIGURATION"
        machine.set_back(31 * DAY)
        assert "used up" in program.error("borrow-import", file)["message"]


def test_only_the_specified_codes_end_or_stop_a_permit(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    program = machine.run_offline(sdk)
    assert len(TABLE) == 6
    for code, status, effect in [*((code, None, effect) for code, effect in TABLE), ("LICENSE_REVOKED", 503, "leave")]:
        assert program.acquire().events(1) == ["active"]
        activating.requests.clear()
        activating.refuse(code, "check", times=1, status=status)
        machine.advance(CHECK)
        if effect != "leave":
            assert program.event()["reason"]["code"] == code
            with activating.cut_off():
                assert program.refusal() == ("CONNECTION_FAILED" if effect == "end" else code)
        else:
            machine.tick_until(lambda: len(bodies(activating, "check")) == 2, "another check", step=5)
            program.wait_for_contact(machine.clock.true - CHECK / 2)
            assert program.do("event", 0) == {}, code


def test_a_replayed_permit_gains_no_days(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    activating.replay_answers()
    program = machine.run(sdk).acquire()
    program.release()
    machine.advance(30 * DAY)
    assert program.refusal() == "PERMIT_EXPIRED"
    # The acquire of another key gets the replayed permit too.
    assert program.set(license_key=activating.trial_key).refusal() == "SIGNATURE_INVALID"
    machine.set_back(30 * DAY)
    assert program.refusal() == "SIGNATURE_INVALID"


def test_a_close_waits_for_an_overdue_check_once_a_day(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    program = machine.run(sdk, timeout=4 * WITHIN).acquire()
    program.release()
    silence = Silence(activating)
    try:
        machine.advance(2 * DAY)
        program.acquire()
        assert silence.reached.wait(WITHIN)
        program.release(0.05)
        waited = until(lambda: machine.permit["waited"], "the time of the wait")
        assert waited == pytest.approx(machine.clock.now().wall, abs=0.01)
        machine.advance(23 * HOUR)
        program.acquire().release(2 * WITHIN)
        assert machine.permit["waited"] == waited
    finally:
        machine.crash()
        silence.ended.set()
    machine.advance(HOUR + 1)
    before, activating.latency_seconds = machine.permit["permit"], 0.3
    machine.run(sdk).acquire().release()
    assert machine.permit["permit"] != before


@pytest.mark.bindings
def test_a_wrong_key_does_not_delete_a_permit(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    program = machine.run_offline(sdk, product="coditect", keep_key="true", license_key="")
    assert program.refusal() == "KEY_REQUIRED"
    activation = program.set(license_key=activating.license_key).acquire().seat["activation"]
    assert program.set(license_key=activating.license_key[:-1] + "0").refusal() == "LICENSE_NOT_FOUND"
    with activating.cut_off():
        assert program.acquire().seat["activation"] == activation
        assert program.set(license_key="").acquire().seat["activation"] == activation
    assert [listed["id"] for listed in program.do("machines")["machines"]] == [activation]

    other = Key()
    program.set(root=json.dumps({"keys": [{**other.jwk, "kid": other.kid}]}))
    assert program.refusal() == "KEY_REQUIRED", "another vendor's product of the same name must not find the key"
    program.set(root=machine.options["root"]).do("forget-key")
    assert program.error("machines")["code"] == "KEY_REQUIRED"
    assert program.acquire().seat["activation"] == activation


@pytest.mark.bindings
def test_a_trial_counts_its_days_and_leads_to_the_shop(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    shop = activating.plan.renewal_url = "https://vendor.example/shop"
    program = machine.run(sdk, license_key="", trial_key=activating.trial_key).acquire()
    assert [program.seat[name] for name in ("trial", "days_left", "renewal_url")] == [True, 14, shop]
    with activating.cut_off():
        machine.advance(13.5 * DAY)
        assert program.seat["days_left"] == 1
        machine.advance(DAY)
        assert (program.events(2), program.seat["overdue"]) == (["active", "lost"], False)
        errors = [program.error("acquire")]
    errors.append(program.error("acquire"))
    assert [(error["code"], error["renewal_url"]) for error in errors] == [("LICENSE_EXPIRED", shop)] * 2


def test_an_overdue_start_learns_of_a_renewal(sdk: Sdk, machine: Machine, activating: FakeUsher) -> None:
    activating.plan.license_expires_at, activating.plan.late_seconds = machine.clock.true + HOUR, 7 * DAY
    program = machine.run(sdk).acquire()
    program.release()
    machine.advance(2 * HOUR)
    activating.plan.license_expires_at = machine.clock.true + 30 * DAY
    program.acquire()
    until(lambda: not program.seat["overdue"], "the renewal")


def dates(program: Program) -> list[object]:
    return [program.seat[name] for name in ("state", "days_left", "overdue")]


@pytest.mark.parametrize("kind", ["floating", pytest.param("activation", marks=pytest.mark.bindings)])
def test_license_and_update_dates_apply_without_a_network(sdk: Sdk, machine: Machine, serve: Serve, kind: str) -> None:
    flags = {f"feature-{number}": True for number in range(150)}
    server = serve(seat=kind, entitlements=flags, grace_seconds=7 * DAY)
    server.plan.license_expires_at, server.plan.late_seconds = machine.clock.true + 1.5 * DAY, 7 * DAY
    server.plan.updates_until = 1_800_057_600  # 2027-01-16 00:00 UTC
    program = machine.run_offline(sdk, released="2027-01-16").acquire()
    assert (dates(program), program.seat["entitlements"]) == (["active", 2, False], flags)
    assert [program.do("covers", day)["covers"] for day in ("2027-01-16", "2027-01-17")] == [True, False]
    with server.cut_off():
        program.release(ONE_ROUND)
        assert program.set(released="2027-01-17").refusal() == "UPDATES_ENDED"
    assert program.refusal() == "UPDATES_ENDED"
    with server.cut_off():
        machine.advance(2 * DAY)
        assert dates(program.set(released="2027-01-16").acquire())[1:] == [0, True]
