"""Token credits, pauses and loans, against real nodes."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
import usher_client
from usher_client.testing import FakeUsher, eventually

from api.shared_seat import SharedSeat
from llm_abstractions.errors import AnswerCut
from orchestration.credits import NoCredits
from orchestration.orchestrator import ProjectOrchestrator
from orchestration.seat_keeper import NoSeat
from orchestration.surface import Consent
from stand_ins import Call, Reply, StandIn

from .conftest import Make
from .nodes import Nodes, nodes
from .recorder import Recorder
from .terminal import run

pytestmark = pytest.mark.xdist_group("licensed-work")
# The tokens that the stand-in reports for an answer.
ANSWER = 1_250
TERMS = {"ttl_seconds": 120, "heartbeat_seconds": 1, "offline": "lenient", "grace_seconds": 86_400}


@pytest.fixture(scope="module")
def running(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Nodes]:
    with nodes(tmp_path_factory.mktemp("nodes")) as started:
        yield started


class User:
    def __init__(self, running: Nodes, project: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self._running, self._project, self._patch = running, project, monkeypatch

    def buys(self, code: str, **terms: Any) -> dict[str, Any]:
        return self._running.license(plan=self._running.add_plan(code=code, name=code, **TERMS, **terms))

    def configures(self, sold: dict[str, Any], model: StandIn, *urls: str) -> None:
        licensing = self._running.environment(sold["license_key"], "laptop-of-ada", *urls)
        for name, value in {**model.environment("claude"), **licensing}.items():
            self._patch.setenv(name, value)

    def starts(self, sold: dict[str, Any], model: StandIn, *urls: str) -> Any:
        self.configures(sold, model, *urls)
        one = ProjectOrchestrator(self._project, surface=Recorder(), environment=dict(os.environ))
        one.seat.require()
        return one


@pytest.fixture
def user(running: Nodes, project: Path, monkeypatch: pytest.MonkeyPatch) -> User:
    return User(running, project, monkeypatch)


def meter(running: Nodes, sold: dict[str, Any]) -> dict[str, Any]:
    return dict(running.cluster.must("GET", f"/licenses/{sold['id']}/meters")["items"][0])


def used(running: Nodes, sold: dict[str, Any]) -> int:
    return int(meter(running, sold)["used"])


def test_answers_spend_credits_until_too_few_are_left(user: User, running: Nodes) -> None:
    sold = user.buys("credits", meters={"tokens": {"allowance": 60_000, "period": "month"}})
    with StandIn(
        [Reply("One."), Reply("Two three four five.", cut="quietly"), Reply("Six.", output_tokens=20_000)]
    ) as model:
        one = user.starts(sold, model)
        one.ask("Count")
        assert one.work.balance().startswith("Token credits: 58,750 left, 1,250 used.")
        with pytest.raises(AnswerCut):
            one.ask("Go on")
        one.work.balance()
        assert (before := used(running, sold)) > ANSWER
        one.ask("At length")
        one.work.balance()
        assert used(running, sold) == before + 21_200
        one.seat.seat.spend("tokens", 60_000 - used(running, sold) - 1_000)
        with pytest.raises(NoCredits, match="Buy more at http"):
            one.ask("More")
        assert len(model.questions) == 3


def test_any_worker_of_a_server_spends_the_last_credits(user: User, running: Nodes, project: Path) -> None:
    sold = user.buys("workers", meters={"tokens": {"allowance": 30_000, "period": "month", "offline": 30_000}})
    with StandIn([Reply("One.")]) as model:
        user.configures(sold, model)
        first, second = SharedSeat(os.environ), SharedSeat(os.environ)
        first.begin()
        try:
            eventually(lambda: first.standing()[0] and meter(running, sold)["held"] == 15_000)
            request = ProjectOrchestrator(project, surface=Recorder(), seat=second)
            assert request.ask("Count") == "One."
            assert request.work.balance().startswith("Token credits: 28,750 left, 1,250 used.")
            assert first.seat is not None
            first.seat.spend("tokens", 28_000)
            with pytest.raises(NoCredits, match="Buy more at http"):
                request.ask("More")
        finally:
            first.end()


def test_without_a_meter_an_answer_makes_no_call(make: Make, usher: FakeUsher) -> None:
    with StandIn([Reply("One.")]) as model:
        one = make(model)
        one.ask("Count")
    assert one.work.balance() == ""
    assert not [request.path for request in usher.requests if "meters" in request.path]


def test_the_seat_pauses_while_the_user_is_away(user: User, running: Nodes) -> None:
    sold = user.buys("pausing", idle_seconds=1)
    with StandIn([Reply("One."), Reply("Two.")]) as model:
        ada = user.starts(sold, model)
        ada.ask("Count")
        eventually(lambda: running.seats_in_use(sold["id"]) == 0)
        assert "paused" in ada.seat.badge()
        other: dict[str, Any] = {
            "hardware_id": "laptop-of-bob",
            "root": running.cluster.root_file,
            "url": running.cluster.urls,
        }
        with usher_client.seat(sold["license_key"], **other), pytest.raises(NoSeat, match="is in use"):
            ada.ask("Go on")
        with usher_client.seat(sold["license_key"], **other):
            ada.seat.ask_again()
            assert "is in use" in ada.seat.sentence()
        assert ada.ask("Go on") == "Two."


def test_a_step_that_was_approved_without_a_seat_is_reported_as_not_run(
    user: User, running: Nodes, project: Path
) -> None:
    sold = user.buys("consenting", idle_seconds=1)
    other: dict[str, Any] = {
        "hardware_id": "laptop-of-bob",
        "root": running.cluster.root_file,
        "url": running.cluster.urls,
    }
    write = Reply(calls=(Call("Write", {"file_path": "notes.txt", "content": "Hello"}),))
    with StandIn([write]) as model, ExitStack() as bob:
        ada = user.starts(sold, model)

        def late(*_: object) -> Consent:
            eventually(lambda: running.seats_in_use(sold["id"]) == 0)
            bob.enter_context(usher_client.seat(sold["license_key"], **other))
            return Consent.ONCE

        ada.surface.consent = late
        with pytest.raises(NoSeat, match="is in use"):
            ada.ask("Write")
    assert ada.surface.notices == ["Not run, because there is no license seat."]
    assert not (project / "notes.txt").exists()


def test_a_borrowed_seat_works_without_a_server_and_can_be_returned(user: User, running: Nodes) -> None:
    sold = user.buys("travel", entitlements={"usher.borrow_days": 7})
    with StandIn([Reply("One.")]) as model:
        one = user.starts(sold, model)
        assert one.work.give_back() == "No seat is borrowed."
        assert "administrator" in one.work.borrow("3")
        running.cluster.command("license", "rules", "self-borrow", sold["id"], 1)
        assert one.work.borrow("three").startswith("Say for how many days")
        assert one.work.borrow("3").startswith("The seat is borrowed until")
        one.close()
        away = user.starts(sold, model, "http://127.0.0.1:9")
        assert (away.ask("Count"), away.seat.badge()) == ("One.", "licensed")
        assert away.work.give_back().startswith("The seat stays borrowed")
        away.close()
        back = user.starts(sold, model)
        assert back.work.give_back() == "The borrowed seat is returned. Licensed: travel."


def test_an_answer_that_costs_more_than_is_left_empties_the_balance(user: User) -> None:
    sold = user.buys("last-credits", meters={"tokens": {"allowance": 20_000, "period": "month"}})
    with StandIn([Reply("One.", output_tokens=30_000)]) as model:
        one = user.starts(sold, model)
        one.ask("At length")
        assert one.work.balance().startswith("Token credits: 0 left")
        with pytest.raises(NoCredits):
            one.ask("More")


def test_returning_a_loan_that_the_server_has_lost_takes_a_seat(
    user: User, running: Nodes, monkeypatch: pytest.MonkeyPatch
) -> None:
    sold = user.buys("lost-loan", entitlements={"usher.borrow_days": 7})
    running.cluster.command("license", "rules", "self-borrow", sold["id"], 1)
    with StandIn([]) as model:
        one = user.starts(sold, model)
        one.work.borrow("3")
        running.cluster.command("license", "write-off", one.seat.seat.session, "--reason", "lost")
        # The answer of a server whose backup is older than the loan.
        monkeypatch.setattr(usher_client.Borrowing, "send", lambda *_: False)
        assert one.work.give_back() == "The borrowed seat is returned. Licensed: lost-loan."
        assert one.seat.seat.session in [session["session"] for session in running.sessions(sold["id"])]
        assert one.work.give_back() == "No seat is borrowed."


def test_a_key_of_another_license_is_used_during_a_loan(user: User, running: Nodes, project: Path) -> None:
    old, new = user.buys("lent", entitlements={"usher.borrow_days": 7}), user.buys("bought")
    running.cluster.command("license", "rules", "self-borrow", old["id"], 1)
    with StandIn([]) as model:
        one = user.starts(old, model)
        one.work.borrow("3")

        for sold, plan in ((old, "lent"), (new, "bought")):
            done = run(project, {"CODITECT_LICENSE_KEY": sold["license_key"]}, "activate", sold["license_key"])
            assert (done.returncode, f"Licensed: {plan}." in done.stdout) == (0, True), done.stdout
