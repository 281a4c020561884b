"""What a scripted model answers."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

Json = dict[str, Any]


@dataclass(frozen=True)
class Call:
    """A tool call."""

    name: str
    arguments: Json = field(default_factory=dict)
    id: str = "call_1"


@dataclass(frozen=True)
class Reply:
    """One answer, or one failure."""

    text: str = ""
    calls: tuple[Call, ...] = ()
    thinking: str = ""
    ending: str = ""
    """Another ending than the usual one, in the provider's own words."""
    status: int = 200
    headers: tuple[tuple[str, str], ...] = ()
    error: str = ""
    """With status 200 the error comes inside the stream, after the text."""
    cut: str = ""
    """`quietly`: the connection ends as after a whole answer. `broken`: in the middle of a chunk. `silent`: it stays
    open, and nothing more comes."""
    field: str = ""
    """The field that an error names."""
    input_tokens: int = 1_000
    cached_tokens: int = 200
    output_tokens: int = 50

    def pieces(self) -> list[str]:
        """The text as it arrives: cut at spaces, so that no piece is a whole answer."""
        words = self.text.split(" ")
        return [word if number == 0 else f" {word}" for number, word in enumerate(words)] if self.text else []

    def half_pieces(self) -> list[str]:
        """What arrives of a cut answer."""
        return self.pieces()[: max(1, len(self.pieces()) // 2)] if self.text else []


def sse(event: Json, name: str = "") -> bytes:
    """One server-sent event."""
    return (f"event: {name}\n" if name else "").encode() + b"data: " + json.dumps(event).encode() + b"\n\n"


def halves(text: str) -> Iterator[str]:
    """A text in two pieces, as providers split the arguments of a call."""
    yield text[: len(text) // 2]
    yield text[len(text) // 2 :]
