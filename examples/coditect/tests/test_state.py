"""A session survives crashes, and changes can be undone."""

from __future__ import annotations

import json
import os
import resource
import subprocess
import sys
from pathlib import Path

import pytest

from llm_abstractions.conversation import ModelTurn, ToolCall, ToolResult, Usage, UserTurn
from orchestration import export
from orchestration.in_use import InUse
from orchestration.state_manager import INTERRUPTED, Journal, StateManager, read

CALL = ToolCall("call_1", "Bash", {"command": "make"})


@pytest.fixture
def journal(tmp_path: Path) -> Journal:
    journal = StateManager(tmp_path / "sessions").new(tmp_path)
    journal.turn(UserTurn("Build it, please", hint="- agent x"))
    journal.turn(ModelTurn("Running make.", (CALL,), "claude", "m", [{"type": "thinking", "signature": "c2ln"}]))
    return journal


def test_what_was_said_is_read_back_exactly(journal: Journal) -> None:
    journal.turn(UserTurn(results=(ToolResult("call_1", "Bash", "ok \u2028 ü"),)))
    journal.used("m", Usage(10, 2, 3, 4), 0.5)
    again = read(journal.session.file)
    assert again.turns == journal.session.turns
    assert (again.usage, again.dollars, again.title) == (Usage(10, 2, 3, 4), 0.5, "Build it, please")


def test_a_call_that_was_open_at_the_crash_is_answered(journal: Journal) -> None:
    last = read(journal.session.file).turns[-1]
    assert last == UserTurn(results=(ToolResult("call_1", "Bash", INTERRUPTED, failed=True),))


@pytest.mark.parametrize("torn", [b'{"kind": "turn", "by": "us', b"\0\0\0\0", b'"text"', b'{"kind": "turn"}'])
def test_a_torn_end_costs_only_itself_and_the_file_goes_on(journal: Journal, torn: bytes) -> None:
    file = journal.session.file
    with file.open("ab") as out:
        out.write(torn)
    session = read(file)
    assert len(session.turns) == 3
    Journal(session).turn(UserTurn("Go on"))
    again = read(file)
    assert again.turns[-1] == UserTurn("Go on")
    # With the answer to the open call, which is not in the file.
    assert again.turns == session.turns


def test_a_full_disk_is_reported_once_and_nothing_is_lost(journal: Journal) -> None:
    journal.turn(UserTurn(results=(ToolResult("call_1", "Bash", "ok"),)))
    problems: list[str] = []
    journal.report = problems.append
    size = journal.session.file.stat().st_size
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    # The system now writes only a part of the next line. Python ignores the signal that comes with it.
    resource.setrlimit(resource.RLIMIT_FSIZE, (size + 10, limits[1]))
    try:
        journal.turn(UserTurn("One"))
        journal.turn(UserTurn("Two"))
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)
    assert [problem.partition(": ")[0] for problem in problems] == ["This session is not saved"]
    assert journal.session.file.stat().st_size == size
    journal.turn(UserTurn("Three"))
    again = read(journal.session.file)
    assert (again.turns, again.torn) == (journal.session.turns, 0)


def test_nothing_is_written_before_something_is_said(tmp_path: Path) -> None:
    state = StateManager(tmp_path / "sessions")
    state.new(tmp_path).close()
    assert not (tmp_path / "sessions").exists()
    assert state.load() is None


def test_a_session_that_a_program_has_open_has_not_crashed(journal: Journal) -> None:
    assert not read(journal.session.file).crashed
    journal.close()
    assert not read(journal.session.file).crashed


def test_a_crash_is_noticed_though_another_program_has_the_same_process_id(tmp_path: Path) -> None:
    begin_and_crash = (
        "import os, sys, pathlib; from orchestration import state_manager as s; from llm_abstractions import"
        " conversation as c; s.StateManager(pathlib.Path(sys.argv[1])).new(pathlib.Path()).turn(c.UserTurn('Hi'));"
        " os._exit(0)"
    )
    subprocess.run([sys.executable, "-c", begin_and_crash, str(tmp_path)], cwd=Path(__file__).parents[1], check=True)
    (file,) = StateManager(tmp_path).sessions()
    with file.open("a") as out:
        out.write(json.dumps({"kind": "cleared", "process": os.getpid()}) + "\n")
    assert read(file).crashed


def test_two_programs_never_continue_one_session(journal: Journal) -> None:
    state = StateManager(journal.session.file.parent)
    assert state.load() is None
    with pytest.raises(InUse, match="open in another window"):
        state.load(journal.session.id)
    journal.close()
    again = state.load()
    assert again is not None
    with pytest.raises(InUse):
        state.load(journal.session.id)
    again.close()


def test_the_files_are_the_users_alone(journal: Journal) -> None:
    assert journal.session.file.stat().st_mode & 0o077 == 0
    assert journal.session.file.parent.stat().st_mode & 0o077 == 0


def test_exports_have_all_turns_and_never_replace_a_file(journal: Journal, tmp_path: Path) -> None:
    journal.turn(UserTurn(results=(ToolResult("call_1", "Bash", "```\nfence\n```"),)))
    document = export.write(journal.session, tmp_path / "talk.md").read_text()
    assert "Build it, please" in document
    assert "````\n```\nfence\n```\n````" in document
    assert "agent x" not in document
    lines = export.write(journal.session, tmp_path / "talk.jsonl").read_text().splitlines()
    assert [json.loads(line)["by"] for line in lines] == ["user", "model", "user"]
    with pytest.raises(FileExistsError):
        export.write(journal.session, tmp_path / "talk.md")
