"""Seats and loans on three real nodes."""

from __future__ import annotations

import time

import pytest
from usher_kit import require_isolation, until

from .machine import HOUR, Machine
from .program import ONE_ROUND, Sdk
from .vendor import Vendor

QUICK_BEATS = ("--heartbeat", "1s", "--ttl", "5m")
CORES = ("--seats", "unlimited", "--unit", "cores=64")


@pytest.mark.bindings
def test_a_seat_from_acquire_to_release(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    entitlements = (f"--entitlement={one}" for one in ("gpu", "projects=20", "edition=studio"))
    sold = vendor.sell(machine, "--name", "Studio", *QUICK_BEATS, *entitlements)
    program = machine.run(sdk, real_time=True, product="conformance").acquire()
    seat = program.seat
    assert (seat["state"], seat["reason"]) == ("active", None)
    assert seat["entitlements"] == {"gpu": True, "projects": 20, "edition": "studio"}
    assert [seat["license"][name] for name in ("id", "product", "plan_name")] == [sold["id"], "conformance", "Studio"]

    other = machine.run(sdk, real_time=True, hardware_id="another-machine")
    error = other.error("acquire")
    assert (error["code"], error["limit"], error["in_use"]) == ("SEAT_LIMIT_REACHED", 1, 1)
    program.wait_for_contact(seat["last_contact"])
    assert program.seat["session"] == seat["session"]
    program.release()
    assert (program.state(), program.seat["entitlements"]) == ("idle", {})

    vendor.cluster.command("session", "revoke", other.acquire().seat["session"], "--reason", "stolen")
    while (change := other.event())["state"] != "lost":
        pass
    assert change["reason"]["code"] == "SESSION_REVOKED"


def test_a_seat_survives_the_leader(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    vendor.sell(machine, *QUICK_BEATS)
    leader = vendor.cluster.leader()
    urls = sorted(vendor.cluster.urls, key=lambda url: url != leader.url)
    program = machine.run(sdk, real_time=True, url=",".join(urls)).acquire()
    session = program.seat["session"]
    leader.kill()
    try:
        program.wait_for_contact(time.time())
        # The first answer may have been sent before the kill.
        program.wait_for_contact(program.seat["last_contact"])
    finally:
        leader.start()
    assert program.seat["session"] == session
    assert {change["state"] for change in iter(lambda: program.do("event", 0), {})} <= {"active", "degraded"}


def test_a_loan_needs_no_network_settings(sdk: Sdk, machine: Machine, vendor: Vendor, closed: str) -> None:
    require_isolation()
    program = machine.run(sdk, {"all_proxy": f"socks://{closed}/"})
    file = vendor.lend(machine, program)
    program.set(url="https://license.example", acquire_timeout=ONE_ROUND)
    assert program.refusal() == "CONFIGURATION"
    session = program.do("borrow-import", file)["session"]
    seat = program.acquire().seat
    assert (seat["state"], seat["session"], seat["entitlements"]["gpu"]) == ("active", session, True)
    machine.advance(47 * HOUR)
    assert program.state() == "active"
    machine.set_back(47 * HOUR)
    machine.advance(2 * HOUR)
    assert program.state() == "lost"


@pytest.mark.bindings
def test_the_doctor_finds_a_revoked_license(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    sold = vendor.sell(machine)
    program = machine.run(sdk, real_time=True, timeout=30)
    assert (diagnosis := program.do("doctor"))["ok"], diagnosis
    vendor.cluster.command("license", "revoke", sold["id"], "--reason", "refunded")
    diagnosis = program.do("doctor")
    assert not diagnosis["ok"]
    assert [finding["check"] for finding in diagnosis["findings"] if finding["verdict"] == "fail"] == ["license"]
    assert program.refusal() == "LICENSE_REVOKED"


def test_jobs_keep_their_places_when_the_leader_is_killed(sdk: Sdk, machine: Machine, vendor: Vendor) -> None:
    sold = vendor.sell(machine, *CORES, *QUICK_BEATS, "--counted-feature", "solver=24:cores")
    leader = vendor.cluster.leader()
    machine.options["url"] = ",".join(sorted(vendor.cluster.urls, key=lambda url: url != leader.url))
    holder = machine.run(sdk, real_time=True, use="solver=2", project="wing ö").acquire()
    (session,) = vendor.cluster.must("GET", f"/sessions?license={sold['id']}")["items"]
    holder.wait_for_contact(holder.seat["last_contact"])
    assert (holder.seat["units"], session["project"]) == ({"cores": 48}, "wing ö")
    first, second = (machine.run(sdk, real_time=True, use="cores=64") for _ in range(2))
    error = first.error("acquire")
    assert (error["code"], error["unit"], error["in_use"]) == ("UNIT_LIMIT_REACHED", "cores", 48)
    first.set(wait=600).queue(1)
    second.set(wait=600).queue(2)
    leader.kill()
    try:
        vendor.cluster.leader()
        holder.release()
        assert first.starts().seat["units"] == {"cores": 64}
        second.moves_to(1)
    finally:
        leader.start()
    second.do("cancel")
    until(lambda: vendor.cluster.must("GET", f"/licenses/{sold['id']}/queue")["total"] == 0, "an empty queue")


def test_a_loan_with_units_serves_one_job(
    first: Sdk, second: Sdk, machine: Machine, vendor: Vendor, closed: str
) -> None:
    sold = vendor.sell(machine, *CORES, "--entitlement", "usher.borrow_days=7")
    one, other = (machine.run_offline(sdk, url=f"http://{closed}", use="cores=8") for sdk in (first, second))
    request, file = machine.folder / "request", machine.folder / "seat.loan"
    request.write_text(one.do("borrow-request")["request"])
    terms = ("--until", "2d", "--use", "cores=16")
    vendor.cluster.command("license", "borrow", sold["id"], "--request", request, *terms, "--out", file)
    one.do("borrow-import", file)
    for use in ("", "cores=17"):
        assert "other units" in one.set(use=use).error("acquire")["message"]
    assert one.set(use="cores=16").acquire().seat["units"] == {"cores": 16}
    assert "another program" in other.error("acquire")["message"]
    one.kill()
    other.acquire().release()
    assert machine.run_offline(first, url=f"http://{closed}", use="cores=1").acquire().state() == "active"


def test_two_loans_with_units_serve_two_jobs(
    first: Sdk, second: Sdk, machine: Machine, vendor: Vendor, closed: str
) -> None:
    sold = vendor.sell(machine, *CORES, "--entitlement", "usher.borrow_days=7")
    one, other, third = (
        machine.run_offline(sdk, url=f"http://{closed}", use="cores=8") for sdk in (first, second, first)
    )
    for days in (1, 2):
        request, file = machine.folder / "request", machine.folder / f"{days}.loan"
        request.write_text(one.do("borrow-request")["request"])
        terms = ("--until", f"{days}d", "--use", "cores=8")
        vendor.cluster.command("license", "borrow", sold["id"], "--request", request, *terms, "--out", file)
        one.do("borrow-import", file)
    assert one.acquire().seat["session"] != other.acquire().seat["session"]
    assert "another program" in third.error("acquire")["message"]
