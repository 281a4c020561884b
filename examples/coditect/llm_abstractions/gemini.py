"""Gemini, by `streamGenerateContent`."""

from __future__ import annotations

import re
import uuid
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .conversation import (
    Answer,
    Ending,
    Json,
    ModelTurn,
    Question,
    ToolCall,
    ToolResult,
    Turn,
    Usage,
    UserTurn,
    integer,
)
from .errors import AnswerCut
from .provider import Model, Provider
from .wire import Wire

# One answer may take several requests; this many is far more than the longest needs.
CONTINUATIONS = 20
_ENDINGS = {"STOP": Ending.COMPLETE, "MAX_TOKENS": Ending.TOO_LONG}
# The model has produced broken output. Every other ending is a refusal.
_FAILURES = ("MALFORMED_FUNCTION_CALL", "UNEXPECTED_TOOL_CALL", "MALFORMED_RESPONSE")


class GeminiLLM(Provider):
    """Gemini."""

    name = "gemini"
    title = "Gemini"
    key_variable = "GEMINI_API_KEY"

    @classmethod
    def from_environment(cls, environment: Mapping[str, str]) -> GeminiLLM | None:
        """`GOOGLE_API_KEY` or `GEMINI_API_KEY`; `GOOGLE_GEMINI_BASE_URL` without a version."""
        key = environment.get("GOOGLE_API_KEY") or environment.get(cls.key_variable)
        if not key:
            return None
        url = environment.get("GOOGLE_GEMINI_BASE_URL") or "https://generativelanguage.googleapis.com"
        return cls(Wire(cls.title, url, {"x-goog-api-key": key}))

    def models(self) -> list[Model]:
        """The models that generate text, the highest version first."""
        found = self.wire.get("/v1/models?pageSize=1000").get("models", [])
        models = [
            Model(
                model["name"].removeprefix("models/"),
                window=integer(model, "inputTokenLimit"),
                longest_answer=integer(model, "outputTokenLimit"),
            )
            for model in found
            if "generateContent" in model.get("supportedGenerationMethods", ["generateContent"])
        ]
        return sorted(models, key=_version, reverse=True)

    def answer(self, question: Question) -> Iterator[str | Answer]:
        """Stream one answer, over as many requests as the provider needs."""
        parts: list[Json] = []
        used = Usage()
        body = _body(question)
        for _ in range(CONTINUATIONS):
            finish, token = "", None
            counts: Json = {}
            path = f"/v1/models/{question.model}:streamGenerateContent?alt=sse"
            for chunk in self.wire.events(path, body):
                counts = chunk.get("usageMetadata") or counts
                if (chunk.get("promptFeedback") or {}).get("blockReason"):
                    finish = "BLOCKED"
                for candidate in (chunk.get("candidates") or [])[:1]:
                    yield from _take(parts, (candidate.get("content") or {}).get("parts") or [])
                    token = candidate.get("continuationToken") or token
                    finish = candidate.get("finishReason") or finish
            if not finish:
                raise AnswerCut("Gemini's answer was cut off. Ask again.")
            if finish in _FAILURES:
                raise AnswerCut(f"Gemini has produced a broken answer ({finish}). Ask again.")
            used += _usage(counts)
            if finish != "CONTINUATION" or token is None:
                yield _answer(question.model, parts, used, finish)
                return
            body["continuationToken"] = token
        raise AnswerCut(f"Gemini did not finish its answer in {CONTINUATIONS} requests. Ask for less at once.")


def _version(model: Model) -> tuple[int, ...]:
    found = re.search(r"\d+(?:\.\d+)*", model.name)
    return tuple(int(part) for part in found[0].split(".")) if found else ()


def _take(parts: list[Json], new: Sequence[Json]) -> Iterator[str]:
    """Keep the parts as they are; pieces of one text are joined, and a signature stays with its part."""
    for part in new:
        if "text" in part and not part.get("thought"):
            yield part["text"]
        before = parts[-1] if parts else {}
        if set(part) <= {"text", "thought"} and set(before) == set(part) and "text" in part:
            before["text"] += part["text"]
        else:
            parts.append(dict(part))


def _answer(model: str, parts: list[Json], usage: Usage, finish: str) -> Answer:
    calls = []
    for part in parts:
        if call := part.get("functionCall"):
            calls.append(ToolCall(call.get("id") or f"call_{uuid.uuid4().hex}", call["name"], call.get("args") or {}))
    text = "".join(part["text"] for part in parts if "text" in part and not part.get("thought"))
    ending = _ENDINGS.get(finish, Ending.REFUSED)
    if calls and ending is Ending.COMPLETE:
        ending = Ending.TOOLS
    return Answer(ModelTurn(text, tuple(calls), GeminiLLM.name, model, parts), usage, ending)


def _usage(counts: Mapping[str, Any]) -> Usage:
    cached = integer(counts, "cachedContentTokenCount")
    read = integer(counts, "promptTokenCount") + integer(counts, "toolUsePromptTokenCount")
    written = integer(counts, "candidatesTokenCount") + integer(counts, "thoughtsTokenCount")
    return Usage(max(0, read - cached), cached, 0, written)


def _body(question: Question) -> Json:
    body: Json = {"contents": _contents(question.turns)}
    if question.system:
        body["systemInstruction"] = {"parts": [{"text": question.system}]}
    if question.tools:
        body["tools"] = [
            {
                "functionDeclarations": [
                    {"name": tool.name, "description": tool.description, "parametersJsonSchema": tool.parameters}
                    for tool in question.tools
                ]
            }
        ]
    return body


def _contents(turns: Sequence[Turn]) -> list[Json]:
    contents: list[Json] = []
    own: dict[str, bool] = {}
    for turn in turns:
        if isinstance(turn, UserTurn):
            parts = [_result(result, own) for result in turn.results]
            if turn.text:
                parts.append({"text": turn.said})
            contents.append({"role": "user", "parts": parts})
            continue
        if turn.provider == GeminiLLM.name:
            parts = turn.raw
            given = {part["functionCall"].get("id") for part in parts if "functionCall" in part}
            own.update({call.id: call.id in given for call in turn.calls})
        else:
            parts = _foreign_parts(turn)
        if parts:
            contents.append({"role": "model", "parts": parts})
    return contents


def _result(result: ToolResult, own: Mapping[str, bool]) -> Json:
    """The result of a call. Gemini matches by the id that it gave itself, else by name and order."""
    if result.call_id not in own:
        return {"text": f"[{result.name} answered: {result.text}]"}
    answered: Json = {"name": result.name, "response": {"error" if result.failed else "result": result.text}}
    if own[result.call_id]:
        answered["id"] = result.call_id
    return {"functionResponse": answered}


def _foreign_parts(turn: ModelTurn) -> list[Json]:
    """An answer of another provider: its calls become text, since Gemini refuses calls that it has not signed."""
    text = [turn.text] if turn.text else []
    return [{"text": said} for said in (*text, *(f"[{call.name} {call.arguments}]" for call in turn.calls))]
