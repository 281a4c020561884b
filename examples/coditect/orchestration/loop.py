"""One request of the user: the model answers, its tools run, until it has nothing more to call."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Callable, Generator
from contextlib import closing
from dataclasses import dataclass, field
from typing import Protocol

from llm_abstractions.conversation import (
    Answer,
    Ending,
    ModelTurn,
    Question,
    ToolCall,
    ToolResult,
    Turn,
    Usage,
    UserTurn,
)
from llm_abstractions.errors import AnswerCut, NoTools, ProviderError, TooLarge
from llm_abstractions.provider import Provider

from .cut import Cut
from .executor import Executor, Limits
from .state_manager import INTERRUPTED
from .surface import Surface

SAME_CALLS = 4
STEPS = 50
CUTS = 2
_SENTENCES = {
    Ending.TOO_LONG: "The answer reached the model's longest length. Ask it to continue.",
    Ending.WINDOW_FULL: "The conversation no longer fits the model's window. /compact shortens it.",
    Ending.REFUSED: "The model declined to answer this. Rephrase it, or start a new conversation with /clear.",
}
_NEVER_FITS = (
    "Shortening the request did not help. Use a model with a larger window, or shorter project notes and agents."
)


class Talk(Protocol):
    """The conversation so far; `turn` adds to it."""

    @property
    def turns(self) -> list[Turn]:
        """All turns."""

    def turn(self, turn: Turn) -> None:
        """Add a turn."""

    def used(self, model: str, usage: Usage) -> None:
        """Count an answer."""


@dataclass
class Loop:
    """The model, its tools and the checks before each step. `licensed` raises if no seat is held."""

    provider: Provider
    model: str
    executor: Executor
    surface: Surface
    licensed: Callable[[], None]
    stream: Callable[[Question], Generator[str | Answer, None, None]]
    """The provider's `answer`, with what the license adds to it."""
    afford: Callable[[], None] = lambda: None
    """Raises when the session has cost what the user set as its limit."""
    quiet: bool = False
    """Whether the text is a report to another agent, not to the user."""
    _seen: Counter[str] = field(default_factory=Counter)
    _cut: Cut = field(default_factory=Cut)

    def run(self, talk: Talk, system: str, limits: Limits) -> str:
        """Answer the last turn; the model's last text."""
        steps = 0
        while True:
            self.licensed()
            self.afford()
            answer = self._ask_adapted(talk, system, limits)
            talk.used(self.model, answer.usage)
            talk.turn(answer.turn)
            if sentence := _SENTENCES.get(self._ending(answer)):
                self.surface.notice(sentence)
            if answer.ending is Ending.PAUSED:
                continue
            if not answer.turn.calls:
                return answer.turn.text
            talk.turn(UserTurn(results=self._call(answer.turn.calls, limits, talk)))
            if self._repeats(answer.turn.calls):
                self.surface.notice(
                    f"Stopped: the model made the same call {SAME_CALLS} times. Enter what it should do instead."
                )
                return answer.turn.text
            steps += 1
            if steps % STEPS == 0 and not self.surface.go_on(f"{steps} steps so far. Continue?"):
                return answer.turn.text

    def _ending(self, answer: Answer) -> Ending:
        """Local servers report a full window and the limit on the answer with the same word."""
        is_full = 0 < self.provider.window <= answer.usage.total_input + answer.usage.output
        return Ending.WINDOW_FULL if answer.ending is Ending.TOO_LONG and is_full else answer.ending

    def _ask_adapted(self, talk: Talk, system: str, limits: Limits) -> Answer:
        """One answer. A request that the model cannot take is repeated without tools, or shorter."""
        before = self._cut
        while True:
            tools = [] if self.model in self.provider.without_tools else self.executor.offered(limits)
            try:
                answer = self._ask(talk, Question(self.model, self._cut.apply(talk.turns), system, tools))
            except NoTools:
                if not tools:
                    raise
                self.provider.without_tools.add(self.model)
                self.surface.notice(self.provider.no_tools_message(self.model))
            except TooLarge as error:
                if (deeper := self._cut.deeper(talk.turns)) is None:
                    raise TooLarge(f"{error} {_NEVER_FITS}") from None
                self._cut = deeper
            else:
                if self._cut != before:
                    self.surface.notice(self._cut.sentence())
                return answer

    def _ask(self, talk: Talk, question: Question) -> Answer:
        """One answer. A stream that breaks before its first word is asked for again."""
        for attempt in range(CUTS + 1):
            said = ""
            try:
                with closing(self.stream(question)) as pieces:
                    for piece in pieces:
                        if isinstance(piece, Answer):
                            return piece
                        said += piece
                        if not self.quiet:
                            self.surface.text(piece)
            except ProviderError as error:
                if said:
                    talk.turn(self._partial(said, "This answer was cut off."))
                if said or attempt == CUTS or not isinstance(error, AnswerCut):
                    raise
            except KeyboardInterrupt:
                talk.turn(self._partial(said, "The user stopped this answer."))
                raise
        raise AssertionError("the last attempt returns or raises")

    def _partial(self, said: str, why: str) -> ModelTurn:
        return ModelTurn(f"{said}\n\n[{why}]".strip(), model=self.model, partial=True)

    def _call(self, calls: tuple[ToolCall, ...], limits: Limits, talk: Talk) -> tuple[ToolResult, ...]:
        results: list[ToolResult] = []
        try:
            for call in calls:
                self.licensed()
                results.append(self.executor.execute(call, limits))
        except BaseException:
            # Every call needs an answer, or the provider refuses the conversation from here on.
            left = (ToolResult(call.id, call.name, INTERRUPTED, failed=True) for call in calls[len(results) :])
            talk.turn(UserTurn(results=(*results, *left)))
            raise
        return tuple(results)

    def _repeats(self, calls: tuple[ToolCall, ...]) -> bool:
        keys = [f"{call.name} {json.dumps(call.arguments, sort_keys=True)}" for call in calls]
        self._seen = Counter({key: self._seen[key] + 1 for key in keys})
        return any(count >= SAME_CALLS for count in self._seen.values())
