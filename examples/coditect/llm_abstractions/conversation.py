"""What the user, the model and the tools say to each other, in a form that no provider owns."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from typing import Any

Json = dict[str, Any]


@dataclass(frozen=True)
class ToolCall:
    """A tool that the model wants to run."""

    id: str
    name: str
    arguments: Json


@dataclass(frozen=True)
class ToolResult:
    """What a tool answered. `name` repeats the tool, since two providers match results by it."""

    call_id: str
    name: str
    text: str
    failed: bool = False


@dataclass(frozen=True)
class UserTurn:
    """The user's text, or the results of the tools that the model called, or both."""

    text: str = ""
    results: tuple[ToolResult, ...] = ()
    hint: str = ""
    """What the program adds for the model. It is not shown as the user's words."""
    wants_answer: bool = True
    """False for context that the model sees with the next request, such as the output of a shell command."""

    @property
    def said(self) -> str:
        """The text with the hint."""
        return f"{self.text}\n\n{self.hint}" if self.hint else self.text


@dataclass(frozen=True)
class ModelTurn:
    """One answer. `raw` is the provider's own form, returned to it unchanged: it contains signatures."""

    text: str
    calls: tuple[ToolCall, ...] = ()
    provider: str = ""
    model: str = ""
    raw: Any = None
    partial: bool = False
    """Whether the answer was cut off or stopped. Its text then ends with a note that says so."""


Turn = UserTurn | ModelTurn


@dataclass(frozen=True)
class ToolSpec:
    """A tool as a model sees it; `parameters` is a JSON Schema of type object."""

    name: str
    description: str
    parameters: Json


@dataclass(frozen=True)
class Question:
    """Everything that one request to a model contains."""

    model: str
    turns: Sequence[Turn]
    system: str = ""
    tools: Sequence[ToolSpec] = ()


@dataclass(frozen=True)
class Usage:
    """Tokens of one answer. `input` excludes what came from the provider's cache or was written to it."""

    input: int = 0
    cached: int = 0
    cache_written: int = 0
    output: int = 0

    @property
    def total_input(self) -> int:
        """All tokens that the model read."""
        return self.input + self.cached + self.cache_written

    def __add__(self, other: Usage) -> Usage:
        return Usage(
            self.input + other.input,
            self.cached + other.cached,
            self.cache_written + other.cache_written,
            self.output + other.output,
        )


class Ending(Enum):
    """Why the model stopped."""

    COMPLETE = "complete"
    TOOLS = "tools"
    PAUSED = "paused"
    """The provider wants the same messages again, to continue."""
    TOO_LONG = "too long"
    WINDOW_FULL = "window full"
    REFUSED = "refused"


@dataclass(frozen=True)
class Answer:
    """The end of a stream: the whole turn, what it used, and why it ended."""

    turn: ModelTurn
    usage: Usage = field(default_factory=Usage)
    ending: Ending = Ending.COMPLETE


def integer(counts: Mapping[str, Any], name: str) -> int:
    """A count that a provider may leave out or send as null."""
    value = counts.get(name)
    return value if isinstance(value, int) else 0
