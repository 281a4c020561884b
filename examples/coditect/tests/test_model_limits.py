"""Models with a small window or without tools, and servers without a model. `real_models.py` uses real servers."""

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path

import pytest

from llm_abstractions.conversation import Json, ModelTurn, ToolCall, ToolResult, Turn, UserTurn
from llm_abstractions.errors import NoModel, Refused
from orchestration import doctor, export
from stand_ins import Call, Reply, StandIn

from .conftest import Make
from .recorder import Recorder

# The first two were recorded from llama-server 9222 and Ollama 0.24.
TOO_LARGE = {
    "lmstudio": "request (13923 tokens) exceeds the available context size (2048 tokens), try increasing it",
    "ollama": "the input length exceeds the context length",
    "claude": "prompt is too long: 215000 tokens > 200000 maximum",
    "openai": "Your input exceeds the context window of this model. Please adjust your input and try again.",
    "gemini": "The input token count (1200000) exceeds the maximum number of tokens allowed (1048576).",
}


def small_window(provider: str, *first: Reply, characters: int = 14_000) -> Callable[[Json], Reply]:
    replies = iter(first)

    def reply(request: Json) -> Reply:
        if len(str(request)) <= characters or (provider == "ollama" and request.get("truncate", True)):
            return next(replies, Reply("Yes."))
        return Reply(status=200 if provider == "openai" else 400, error=TOO_LARGE[provider])

    return reply


@pytest.fixture(autouse=True)
def large_file(project: Path) -> None:
    (project / "big.py").write_text("".join(f"value_{number} = 1\n" for number in range(1_200)))


@pytest.mark.parametrize("provider", TOO_LARGE)
def test_large_files_are_cut_and_the_conversation_continues(make: Make, provider: str) -> None:
    surface = Recorder()
    with StandIn(small_window(provider)) as server:
        one = make(server, surface, provider)
        assert one.ask("Does @big.py differ from @big.py at all?") == "Yes."
        assert "differ from" in str(server.questions[-1])
        assert ["long texts were cut" in notice for notice in surface.notices] == [True]
        assert "value_600 " in export.markdown(one.journal.session)
        assert one.ask("Say yes.") == one.compact() == "Yes."


def test_a_large_result_of_a_tool_is_cut(make: Make) -> None:
    with StandIn(small_window("lmstudio", Reply(calls=(Call("Read", {"file_path": "big.py"}),)))) as server:
        assert make(server, provider="lmstudio").ask("Read it") == "Yes."
    assert "characters left out" in server.questions[-1]["messages"][-1]["content"]


def test_a_long_conversation_loses_its_oldest_requests_with_their_calls(make: Make) -> None:
    surface = Recorder()
    with StandIn(small_window("lmstudio")) as server:
        one = make(server, surface, "lmstudio")
        for name in map(str, range(101)):
            call, result = ToolCall(name, "LS", {}), ToolResult(name, "LS", "src")
            one.journal.session.turns += [UserTurn(f"Step {name}"), ModelTurn("", (call,)), UserTurn(results=(result,))]
        assert one.ask("Say yes.") == "Yes."
    sent = [message["content"] for message in server.questions[-1]["messages"]]
    assert sent[1].startswith("Step ")
    assert "Step 100" in sent
    assert "the oldest messages were left out" in surface.notices[0]


@pytest.mark.parametrize(
    "earlier",
    [
        [UserTurn("Why? " * 100), ModelTurn("Because. " * 100)] * 8,
        [
            UserTurn("Write it"),
            ModelTurn("", (ToolCall("1", "Write", {"content": "x" * 7_000}),)),
            UserTurn(results=(ToolResult("1", "Write", "Done"),)),
        ],
    ],
)
def test_earlier_requests_make_room_before_the_new_one_is_cut(make: Make, earlier: list[Turn]) -> None:
    question = "Mind every word. " * 300 + "Thanks."
    with StandIn(small_window("lmstudio")) as server:
        one = make(server, provider="lmstudio")
        one.journal.session.turns += earlier
        assert one.ask(question) == "Yes."
    assert question in server.questions[-1]["messages"][-1]["content"]


def test_a_window_too_small_for_the_instructions_is_explained(make: Make) -> None:
    with StandIn(small_window("lmstudio", characters=100)) as server, pytest.raises(Refused, match="larger window"):
        make(server, provider="lmstudio").ask("Explain @big.py")


def test_a_model_without_tools_answers_and_the_user_is_told_once(make: Make) -> None:
    surface = Recorder()
    with StandIn([Reply("Yes.")]) as server:
        server.ollama_models = {"smol:latest": ["completion"]}
        one = make(server, surface, "ollama")
        assert one.ask("Hi") == one.ask("Again") == "Yes."
        (notice,) = surface.notices
        assert notice.startswith("smol:latest cannot call tools")
        assert f"Ollama: 1 model\n  {notice}" in "\n".join(doctor.report(os.environ, one.library, []))


def test_a_model_without_tools_is_only_chosen_by_its_name(make: Make) -> None:
    with StandIn() as server:
        one = make(server, provider="ollama")
        assert [one.choose(wish)[1] for wish in ("", "llama4")] == ["qwen4-coder:14b", "llama4:latest"]


@pytest.mark.parametrize("installed", [{}, {"nomic-embed-text:latest": ["embedding"]}])
@pytest.mark.parametrize("wish", ["", "ollama"])
def test_a_server_without_a_model_says_how_to_get_one(make: Make, installed: dict[str, list[str]], wish: str) -> None:
    with StandIn() as server:
        server.ollama_models = installed
        with pytest.raises(NoModel, match=r"Ollama has no model.*`ollama pull "):
            make(server, provider="ollama").choose(wish)


@pytest.mark.parametrize(("tokens", "says"), [(329, "Ask it to continue"), (16_364, "no longer fits")])
def test_the_limit_on_the_answer_is_told_from_a_full_window(make: Make, tokens: int, says: str) -> None:
    surface = Recorder()
    with StandIn([Reply("Once upon", ending="length", input_tokens=tokens, output_tokens=20)]) as server:
        make(server, surface, "ollama").ask("Tell a story")
    assert says in surface.notices[-1]
