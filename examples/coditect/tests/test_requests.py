"""Whole requests: a scripted provider, real tools, a seat of a real license server in this process."""

from __future__ import annotations

from io import StringIO
from pathlib import Path
from typing import cast
from unittest.mock import Mock

import pytest
from usher_client import ConnectionFailed, SeatLimitReached
from usher_client.testing import FakeUsher

from llm_abstractions import wire
from llm_abstractions.conversation import ModelTurn, UserTurn
from llm_abstractions.errors import AnswerCut, ProviderError
from orchestration import export, one_answer
from orchestration.in_use import InUse
from orchestration.library import Library
from orchestration.money import OverBudget
from orchestration.orchestrator import ProjectOrchestrator
from orchestration.plain import PlainSurface
from orchestration.surface import Consent
from stand_ins import Call, Reply, StandIn

from .conftest import Make
from .recorder import Recorder

EDIT = Call("Edit", {"file_path": "src/app.py", "old_string": '"Hello "', "new_string": '"Hi "'})


def test_a_change_is_made_after_consent_and_undone(make: Make, project: Path) -> None:
    surface = Recorder()
    with StandIn([Reply("I will change it.", (EDIT,)), Reply("Done.")]) as server:
        one = make(server, surface)
        assert one.ask("Say hi") == "Done."
    assert surface.asked == ["Change src/app.py"]
    assert surface.said == "I will change it.Done."
    assert '"Hi "' in (project / "src/app.py").read_text()
    assert one.undo() == "Restored src/app.py."
    assert '"Hello "' in (project / "src/app.py").read_text()
    assert one.undo() == "There is no change to undo."


@pytest.mark.parametrize("ending", ["MALFORMED_FUNCTION_CALL", "UNEXPECTED_TOOL_CALL", "MALFORMED_RESPONSE"])
def test_broken_output_of_gemini_is_asked_for_again(make: Make, monkeypatch: pytest.MonkeyPatch, ending: str) -> None:
    monkeypatch.setenv("CODITECT_PROVIDERS", "gemini")
    with StandIn([Reply(ending=ending), Reply("Done."), Reply("Half", ending=ending)]) as server:
        one = make(server, provider="gemini")
        assert one.ask("Say hi") == "Done."
        with pytest.raises(AnswerCut, match=f"broken answer .{ending}"):
            one.ask("Again")


def test_a_refused_change_is_not_made_and_the_model_hears_it(make: Make, project: Path) -> None:
    with StandIn([Reply(calls=(EDIT,)), Reply("As you wish.")]) as server:
        make(server, Recorder(Consent.NO)).ask("Say hi")
        assert "The user refused" in str(server.questions[-1])
    assert '"Hello "' in (project / "src/app.py").read_text()


def test_a_file_that_stays_as_it_is_needs_no_consent(make: Make, project: Path) -> None:
    same = Call("Write", {"file_path": "README.md", "content": (project / "README.md").read_text()})
    surface = Recorder()
    with StandIn([Reply(calls=(same,)), Reply("Done.")]) as server:
        one = make(server, surface)
        one.ask("Write the README")
    assert (surface.asked, surface.done) == ([], ["Leave README.md as it is"])
    assert one.journal.session.changes == []


def test_undo_never_overwrites_what_the_user_wrote_since(make: Make, project: Path) -> None:
    with StandIn([Reply(calls=(EDIT,)), Reply("Done.")]) as server:
        one = make(server)
        one.ask("Say hi")
    (project / "src/app.py").write_text("mine")
    assert "has been changed since" in one.undo()
    assert (project / "src/app.py").read_text() == "mine"


def test_consent_for_the_session_is_asked_once_and_not_for_other_agents(make: Make) -> None:
    calls = [Call("Write", {"file_path": f"{n}.txt", "content": "x"}, f"c{n}") for n in range(3)]
    task = Call("Task", {"subagent_type": "debugger", "prompt": "Write"}, "t")
    replies = [
        Reply(calls=(calls[0], calls[1])),
        Reply(calls=(task,)),
        Reply(calls=(calls[2],)),
        Reply("ok"),
        Reply("ok"),
    ]
    surface = Recorder(Consent.SESSION)
    with StandIn(replies) as server:
        make(server, surface).ask("Write three files")
    assert surface.asked == ["Create 0.txt", "Create 2.txt"]


def test_a_script_says_once_that_it_waits_for_a_seat(
    project: Path, usher: FakeUsher, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(one_answer, "POLL_SECONDS", 0.1)
    said = StringIO()
    surface = PlainSurface(err=said)
    usher.refuse("SEAT_LIMIT_REACHED", "acquire", limit=1, in_use=1)
    try:
        one = ProjectOrchestrator(project, surface=surface, environment=usher.environment)
        for name, value in usher.environment.items():
            monkeypatch.setenv(name, value)
        one.seat.begin()
        assert one_answer.answer(one, surface, "Hi", wait=1) == one_answer.NO_SEAT
    finally:
        usher.allow()
    assert said.getvalue().count("Waiting for up to 1 s") == 1


def test_the_same_call_again_and_again_is_stopped(make: Make) -> None:
    surface = Recorder()
    with StandIn([Reply(calls=(Call("LS"),))]) as server:
        make(server, surface).ask("Look")
        assert len(server.questions) == 4
    assert "made the same call 4 times" in surface.notices[0]


def test_after_fifty_steps_the_user_is_asked(make: Make) -> None:
    surface = Recorder()
    steps = iter(range(1000))
    with StandIn(lambda request: Reply(calls=(Call("Glob", {"pattern": str(next(steps))}),))) as server:
        make(server, surface).ask("Look")
        assert len(server.questions) == 50
    assert surface.asked == ["50 steps so far. Continue?"]


def test_a_limit_in_dollars_stops_the_next_question(make: Make) -> None:
    with StandIn([Reply("One")]) as server:
        one = make(server, budget=0.001)
        one.ask("First")
        with pytest.raises(OverBudget, match=r"has cost \$0.00\d\d, and its limit is \$0.0010"):
            one.ask("Second")
        assert len(server.questions) == 1


def test_a_stream_that_breaks_before_its_first_word_is_asked_again(make: Make) -> None:
    with StandIn([Reply(cut="quietly"), Reply("Whole.")]) as server:
        assert make(server).ask("Hi") == "Whole."


@pytest.mark.parametrize(
    ("reply", "reason"),
    [
        (Reply("Half of it only", cut="broken"), "broke during the answer"),
        (Reply("Half of it only", cut="silent"), "sent nothing for"),
        (Reply("Half of", error="overloaded"), "cannot answer at the moment"),
    ],
)
def test_a_cut_answer_is_kept_shown_and_asked_again(
    make: Make, monkeypatch: pytest.MonkeyPatch, reply: Reply, reason: str
) -> None:
    monkeypatch.setattr(wire, "READ_SECONDS", 0.5)
    with StandIn([reply, Reply("Whole.")]) as server:
        one = make(server)
        with pytest.raises(ProviderError, match=reason):
            one.ask("Hi")
        one.close()
        one = make(server)
        assert one.resume() is not None
        assert "Half of\n\n[This answer was cut off.]" in export.markdown(one.journal.session)
        assert one.again() == "Whole."
        # The second question does not end with a part of its answer, but the session still shows that part.
        assert [message["role"] for message in server.questions[1]["messages"]] == ["user"]
        assert [type(turn) for turn in one.journal.session.turns] == [UserTurn, ModelTurn, ModelTurn]


def test_a_session_stays_open_until_another_one_is_resumed(make: Make) -> None:
    with StandIn([Reply("One."), Reply("Two.")]) as server:
        one, other = make(server), make(server)
        one.ask("Hi")
        other.ask("Hello")
    own, others = one.journal.session.id, other.journal.session.id

    def is_still_open() -> None:
        assert one.journal.session.id == own
        with pytest.raises(InUse):
            one.state.load(own)

    assert one.resume("a typing error") is None
    is_still_open()
    with pytest.raises(InUse):
        one.resume(others)
    is_still_open()
    assert one.resume(own) is not None
    is_still_open()
    other.close()
    assert one.resume(others) is not None
    assert other.resume(own) is not None


def test_after_a_cut_the_conversation_can_go_on(make: Make) -> None:
    with StandIn([Reply("Half of it only", cut="broken"), Reply("The rest.")]) as server:
        one = make(server)
        with pytest.raises(AnswerCut):
            one.ask("Hi")
        assert one.ask("Continue") == "The rest."
        assert "Half of" in str(server.questions[1]["messages"][1])


def test_ctrl_c_leaves_a_conversation_that_can_go_on(make: Make, monkeypatch: pytest.MonkeyPatch) -> None:
    surface = Recorder()
    with StandIn([Reply("Let me see", (Call("LS"), Call("Glob", {"pattern": "*"}, "two"))), Reply("Again.")]) as server:
        one = make(server, surface)
        monkeypatch.setattr(surface, "begins", lambda plan, agent: (_ for _ in ()).throw(KeyboardInterrupt))
        with pytest.raises(KeyboardInterrupt):
            one.ask("Look")
        assert len(one.journal.session.turns[-1].results) == 2  # type: ignore[union-attr]
        monkeypatch.undo()
        assert one.ask("Go on") == "Again."


def test_a_file_and_a_commands_output_are_put_into_the_question(make: Make, project: Path) -> None:
    (project / ".claude/commands").mkdir(parents=True)
    (project / ".claude/commands/look.md").write_text(
        "---\nallowed-tools: Bash(echo:*)\n---\nSee !`echo 4$(expr 1 + 1)` and @README.md of a@b.c $ARGUMENTS"
    )
    surface = Recorder()
    with StandIn([Reply("Seen.")]) as server:
        make(server, surface).command("/look now")
        question = str(server.questions[0]["messages"])
    assert "42" in question
    assert "A project for tests." in question
    assert "a@b.c now" in question
    # A project cannot allow itself to run commands.
    assert surface.asked == ["Run echo 4$(expr 1 + 1)"]


def test_a_command_is_not_offered_the_tools_that_its_file_denies(make: Make, project: Path) -> None:
    (project / ".claude/commands").mkdir(parents=True)
    (project / ".claude/commands/look.md").write_text("---\ndisallowed-tools: Bash, Write\n---\nLook around")
    with StandIn([Reply("Seen.")]) as server:
        make(server).command("/look")
        offered = {tool["name"] for tool in server.questions[0]["tools"]}
    assert "Read" in offered
    assert not offered & {"Bash", "Write"}


def test_the_model_hears_only_of_what_fits(make: Make) -> None:
    with StandIn([Reply("Yes.")]) as server:
        make(server).ask("Why is this SQL query slow?")
        question = server.questions[0]
    assert "agent database-specialist" in str(question["messages"])
    assert len(str(question["messages"])) < 2_000
    assert "database-specialist" not in str(question["system"])


def test_a_summary_takes_the_place_of_the_conversation(make: Make) -> None:
    with StandIn([Reply("A long story."), Reply("Short."), Reply("Yes.")]) as server:
        one = make(server)
        one.ask("Tell me")
        one.compact()
        one.ask("And now?")
        question = str(server.questions[-1]["messages"])
    assert "Short." in question
    assert "A long story." not in question


def test_a_window_that_is_nearly_full_is_noticed_and_still_summarised(make: Make, project: Path) -> None:
    (project / "long.txt").write_text("word\n" * 5_000)
    surface = Recorder()
    look = Reply("", (Call("Read", {"file_path": "long.txt"}),))
    with StandIn([look, Reply("Long.", input_tokens=900_000), Reply("Short.")]) as server:
        one = make(server, surface)
        one.ask("Read it")
        assert "fills 90% of the model's window. /compact shortens it." in surface.notices[0]
        one.compact()
        assert len(str(server.questions[1])) > 20_000 > len(str(server.questions[2]))


OURS = Library(Path("/nowhere"), {"HOME": "/nowhere"})


@pytest.mark.parametrize("name", OURS.agents.names())
def test_every_shipped_agent_works(make: Make, name: str) -> None:
    with StandIn([Reply("Let me look.", (Call("Read", {"file_path": "README.md"}),)), Reply("My report.")]) as server:
        one = make(server)
        agent = one.library.agents.get(name)
        assert agent is not None
        assert one.ask("Help me", agent=agent) == "My report."
        question = server.questions[0]
        assert agent.prompt in str(question["system"][0]["text"])
        assert {tool["name"] for tool in question["tools"]} == set(agent.tools or ())
        assert question["model"] == ("claude-opus-5-5" if agent.model == "opus" else "claude-sonnet-5-5")
        assert "A project for tests." in str(server.questions[1]["messages"])


@pytest.mark.parametrize("name", OURS.commands.names())
def test_every_shipped_command_works(make: Make, name: str) -> None:
    with StandIn([Reply("Done as told.")]) as server:
        assert make(server).command(f"/{name} the greeting") == "Done as told."
        assert "the greeting" in str(server.questions[0]["messages"])


@pytest.mark.parametrize("provider", ["openai", "gemini", "ollama", "lmstudio"])
def test_tools_work_with_every_provider(make: Make, project: Path, provider: str) -> None:
    with StandIn([Reply("I will.", (EDIT,), thinking="Hm."), Reply("Done.")]) as server:
        assert make(server, provider=provider).ask("Say hi") == "Done."
    assert '"Hi "' in (project / "src/app.py").read_text()


@pytest.mark.parametrize("outage", [0, 40])
@pytest.mark.parametrize(("free_at", "gets_it"), [(356.5, True), (1_000, False)])
def test_a_script_waits_as_long_as_it_announces(
    monkeypatch: pytest.MonkeyPatch, outage: int, free_at: float, gets_it: bool
) -> None:
    now = 0.0
    seat, surface = Mock(entitled=False), Recorder()

    def sleep(seconds: float) -> None:
        nonlocal now
        now += seconds
        full = SeatLimitReached("Close it on another device.", limit=1, retry_after=max(1, 356 - now))
        seat.entitled, seat.error = now >= free_at, ConnectionFailed("No answer.") if now < outage else full

    sleep(0)
    seat.wait_in_queue = lambda seconds: sleep(min(seconds, free_at - now))
    monkeypatch.setattr(one_answer, "time", Mock(monotonic=lambda: now, sleep=sleep))
    assert one_answer._seated(seat, cast("PlainSurface", surface), None) is gets_it
    assert now == min(free_at, 361)
    assert f"on this computer or another. Waiting for up to {361 - outage} s for a seat" in surface.notices[-1]


def test_a_budget_says_once_that_it_cannot_count_a_model_without_a_price(make: Make) -> None:
    surface = Recorder()
    with StandIn() as server:
        one = make(server, surface, "gemini", model="gemini-3.8-flash", budget=1.0)
        one.ask("One")
        one.ask("Two")
    assert str(surface.notices).count("gemini-3.8-flash has no known price") == 1
