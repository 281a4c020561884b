"""The latest session is the one that was used last."""

from __future__ import annotations

import os
import re
from pathlib import Path

import pytest
from usher_client.testing import FakeUsher

from llm_abstractions.conversation import UserTurn
from orchestration.places import sessions_folder
from orchestration.saved_work import list_sessions
from orchestration.state_manager import Journal, Session, StateManager
from stand_ins import Reply, StandIn

from .terminal import Terminal


def earlier(folder: Path, name: str, used_at: int) -> Journal:
    journal = Journal(Session(name, folder / f"{name}.jsonl"))
    journal.turn(UserTurn(f"Topic {name[-4:]}"))
    os.utime(journal.session.file, (used_at, used_at))
    return journal


def test_after_a_crash_the_session_that_was_used_last_continues(usher: FakeUsher, project: Path) -> None:
    folder = sessions_folder(os.environ, project)
    earlier(folder, "20200101-000000-aaaa", 1_000).close()
    earlier(folder, "20200102-000000-bbbb", 2_000).close()
    with StandIn([Reply("Done.")]) as model:
        variables = {**model.environment("claude"), **usher.environment}
        with Terminal(project, variables) as user:
            user.type("/resume 20200101")
            user.see("Continuing 'Topic aaaa'")
            user.type("Go on")
            user.see(r"Done\.")
            user.kill()
        with Terminal(project, variables) as user:
            assert "ended unexpectedly: 'Topic aaaa'" in user.see("/help lists")
            user.type("/resume")
            user.see("Continuing 'Topic aaaa'")


def test_resuming_is_a_use_and_closing_is_not(tmp_path: Path) -> None:
    state = StateManager(tmp_path)
    idle = earlier(tmp_path, "idle", 1_000)
    earlier(tmp_path, "busy", 2_000).close()
    idle.close()
    assert [file.stem for file in state.sessions()] == ["busy", "idle"]
    resumed = state.load("idle")
    assert resumed is not None
    resumed.close()
    assert [file.stem for file in state.sessions()] == ["idle", "busy"]


def test_a_whole_name_wins_over_a_longer_one_that_was_used_later(tmp_path: Path) -> None:
    earlier(tmp_path, "talk", 1_000).close()
    earlier(tmp_path, "talk-other", 2_000).close()
    found = StateManager(tmp_path).load("talk")
    assert found is not None
    found.close()
    assert found.session.id == "talk"


def test_the_list_distinguishes_sessions_with_one_title(project: Path, capsys: pytest.CaptureFixture[str]) -> None:
    for name, used_at in (("20200101-000000-aaaa", 1_000), ("20200101-000000-aaaa-other", 2_000)):
        journal = Journal(Session(name, sessions_folder(os.environ, project) / f"{name}.jsonl"))
        journal.turn(UserTurn("Topic"))
        journal.close()
        os.utime(journal.session.file, (used_at, used_at))
    list_sessions(project)
    other, own = capsys.readouterr().out.splitlines()
    assert re.search(r"\d\d:\d\d, from another computer\) Topic$", other)
    assert re.search(r"\d\d:\d\d\) Topic$", own)
