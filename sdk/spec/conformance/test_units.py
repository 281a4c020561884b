"""Counted units, and what a request claims about its project and its user."""

from __future__ import annotations

import pytest

from .conftest import Serve
from .machine import HOUR, Machine, bodies
from .program import ONE_ROUND, Sdk
from .vendor import Vendor


@pytest.mark.bindings
def test_a_job_gets_all_of_its_units_or_none(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    server = serve(units={"cores": 24, "credits": 100})
    server.plan.counted_features = {"solver": ("credits", 25)}
    program = machine.run(sdk, {"LOGNAME": "zoë"}, use="cores=16,solver=1", project="Wing / 7 %").acquire()
    seat, (request,) = program.seat, server.requests
    assert (seat["units"], seat.get("cores", 16)) == ({"cores": 16, "credits": 25}, 16)
    assert request.body["use"] == {"cores": 16, "solver": 1}
    claimed = [request.headers.get(f"usher-{name}") for name in ("user", "project", "wait")]
    assert claimed == ["zo%C3%AB", "Wing%20%2F%207%20%25", None]
    assert request.headers["usher-account"] not in ("", "zo%C3%AB")

    other = machine.run(sdk, {"USHER_PROJECT": "tail"}, use="cores=9,solver=1")
    error = other.error("acquire")
    details = [error[name] for name in ("code", "retryable", "unit", "wanted", "limit", "in_use")]
    assert details == ["UNIT_LIMIT_REACHED", True, "cores", 9, 24, 16]
    assert (server.units_in_use, server.requests[-1].headers["usher-project"]) == (seat["units"], "tail")
    program.release()
    assert (program.seat["units"], server.units_in_use) == ({}, {})

    server.refuse("RULE_LIMIT_REACHED", times=1, rule=3)
    assert other.error("acquire")["rule"] == 3

    server.requests.clear()
    many = ",".join(f"u{number}=1" for number in range(17))
    for use in ("cores=0", "cores=-1", "cores=1000000001", "co res=1", "_a=1", f"{'a' * 41}=1", "Seats=1", many):
        error = other.set(use=use).error("acquire")
        assert (error["code"], error["message"][:3]) == ("CONFIGURATION", "use"), use
    assert other.set(use="", project="a" * 129).refusal() == "CONFIGURATION"
    assert other.set(project="", wait=31 * 24 * HOUR).refusal() == "CONFIGURATION"
    assert not server.requests


def test_jobs_of_one_machine_replace_only_a_crashed_session(
    first: Sdk, second: Sdk, machine: Machine, serve: Serve
) -> None:
    server = serve(units={"cores": 24})
    ending, crashing = (machine.run(sdk, use="cores=8").acquire() for sdk in (first, second))
    job = machine.run(first, use="cores=8").acquire()
    assert not any("replaces" in body for body in bodies(server, "acquire"))
    _, crashed, running = server.sessions
    ending.release()
    crashing.kill()
    ending.set(use="cores=16").acquire()
    assert bodies(server, "acquire")[-1]["replaces"] == crashed.session_id
    assert (server.units_in_use, server.sessions[0], job.state()) == ({"cores": 24}, running, "active")


def test_a_stored_token_serves_one_job_that_it_covers(first: Sdk, second: Sdk, machine: Machine, serve: Serve) -> None:
    server = serve(units={"cores": 64, "credits": 9})
    machine.run(first, use="cores=16").acquire().kill()
    one, other = machine.run_offline(second), machine.run_offline(first, use="cores=8")
    with server.cut_off():
        for use in ("cores=17", "cores=1,credits=1"):
            assert "other units" in one.set(use=use).error("acquire")["message"]
        assert one.set(use="").refusal() == "CONNECTION_FAILED"
        assert one.set(use="cores=8").acquire().seat["units"] == {"cores": 16}
        assert other.refusal() == "CONNECTION_FAILED"
        one.release(ONE_ROUND)
        one.kill()
        assert other.acquire().state() == "degraded"


def test_a_stored_token_for_a_default_use_that_adds_up_serves_one_process(
    sdk: Sdk, machine: Machine, serve: Serve
) -> None:
    server = serve(units={"cores": 64})
    server.plan.default_use = {"cores": 1}
    owner, other = machine.run(sdk).acquire(), machine.run_offline(sdk)
    assert ("use" in bodies(server, "acquire")[0], owner.seat["units"]) == (False, {"cores": 1})
    with server.cut_off():
        assert "another program" in other.error("acquire")["message"]
        owner.kill()
        other.acquire()


def test_an_expired_session_is_replaced(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    server = serve(units={"cores": 64})
    program = machine.run(sdk, use="cores=16").acquire()
    (expired,) = server.sessions
    server.refuse("SESSION_EXPIRED", "heartbeat", times=1)
    machine.beat(program)
    again = bodies(server, "acquire")[-1]
    assert (again["replaces"], again["use"], server.units_in_use) == (expired.session_id, {"cores": 16}, {"cores": 16})


def test_a_token_for_fewer_units_than_requested_is_released(sdk: Sdk, machine: Machine, serve: Serve) -> None:
    server = serve(units={"cores": 64})
    server.replay_answers()
    program = machine.run_offline(sdk, use="cores=1").acquire()
    error = program.set(use="cores=64", state_dir=machine.folder / "other").error("acquire")
    assert (error["code"], "(use)" in error["message"]) == ("SIGNATURE_INVALID", True)
    assert server.requests[-1].path.endswith("/release")


def test_a_refusal_names_a_loan_for_another_use(sdk: Sdk, machine: Machine, vendor: Vendor, closed: str) -> None:
    terms = ("--entitlement", "usher.borrow_days=7", "--unit", "anshpc=16", "--counted-feature", "solve=4:anshpc")
    key = vendor.sell(machine, *terms)["license_key"]
    program = machine.run(sdk, real_time=True, acquire_timeout=0.001)
    request, file = machine.folder / "request", machine.folder / "seat.loan"
    request.write_text(program.do("borrow-request")["request"])
    loan = ("--request", request, "--use", "anshpc=16", "--until", "2d", "--out", file)
    vendor.cluster.command("license", "borrow", key, *loan)
    program.do("borrow-import", file)
    said = "This computer has a loan for anshpc=16, but the program asks for solve=4. Borrow with the same --use."
    assert said in program.set(use="solve=4").error("acquire")["message"]
    assert said in program.set(url=f"http://{closed}").error("acquire")["message"]
    assert program.set(use="anshpc=16").acquire().seat["units"] == {"anshpc": 16}
