"""The two kinds of conversation that a loop works on: the session's own, and those that the user does not see."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from itertools import pairwise

from llm_abstractions.conversation import ModelTurn, Turn, Usage, UserTurn

from .state_manager import Journal
from .tools.tool import shortened

NEARLY_FULL = 0.8
LONGEST_SUMMARISED = 1_000

Count = Callable[[str, Usage], None]
"""Adds an answer to the session's costs."""


@dataclass
class Spoken:
    """The session's conversation. Each turn is on disk before the next one."""

    journal: Journal
    count: Count
    window: int
    notice: Callable[[str], None]

    @property
    def turns(self) -> list[Turn]:
        """All turns, except parts of answers that the model was asked for again: they stay in the session only."""
        turns = self.journal.session.turns
        return [turn for turn, after in pairwise([*turns, None]) if turn is not None and not _asked_again(turn, after)]

    def turn(self, turn: Turn) -> None:
        """Add a turn."""
        self.journal.turn(turn)

    def used(self, model: str, usage: Usage) -> None:
        """Count an answer, and warn before the conversation is too long."""
        self.count(model, usage)
        if self.window and usage.total_input > self.window * NEARLY_FULL:
            share = usage.total_input / self.window
            self.notice(f"This conversation fills {share:.0%} of the model's window. /compact shortens it.")


@dataclass
class Aside:
    """The conversation with another agent, or about a summary. Only its cost is kept."""

    turns: list[Turn]
    count: Count

    def turn(self, turn: Turn) -> None:
        """Add a turn."""
        self.turns.append(turn)

    def used(self, model: str, usage: Usage) -> None:
        """Count an answer."""
        self.count(model, usage)


def _asked_again(turn: Turn, after: Turn | None) -> bool:
    return isinstance(turn, ModelTurn) and turn.partial and not isinstance(after, UserTurn)


def briefly(turn: Turn) -> Turn:
    """A turn for the summary: a conversation that has become too long must still fit."""
    if not isinstance(turn, UserTurn):
        return turn
    results = (replace(result, text=shortened(result.text, LONGEST_SUMMARISED)) for result in turn.results)
    return UserTurn(turn.text, tuple(results))
