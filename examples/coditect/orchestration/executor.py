"""Runs the model's tool calls: checks them, asks for consent, and turns every failure into an answer."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass

from llm_abstractions.conversation import ToolCall, ToolResult, ToolSpec

from .allowance import covers
from .seat_keeper import NoSeat
from .surface import Consent, Surface
from .tools.tool import Plan, Tool, ToolError

REFUSED = "The user refused this call. Do not repeat it; ask what they want instead."


@dataclass(frozen=True)
class Limits:
    """Who calls, and what it may call."""

    agent: str = ""
    tools: tuple[str, ...] | None = None
    """The only tools offered; None for all."""
    denied: Sequence[str] = ()
    """Tools that are never offered."""
    allowed: Sequence[str] = ()
    """Calls that need no question."""
    reads_only: bool = False


class Executor:
    """The tools of one session, and what the user has agreed to."""

    def __init__(
        self, tools: Sequence[Tool], surface: Surface, working: Callable[[], AbstractContextManager[None]] = nullcontext
    ) -> None:
        """A tool runs inside `working`. The wait for the user's consent is outside of it."""
        self._working = working
        self._tools: Mapping[str, Tool] = {tool.name: tool for tool in tools}
        self._surface = surface
        self._agreed: set[tuple[str, str, str]] = set()

    def offered(self, limits: Limits) -> list[ToolSpec]:
        """The tools that a model sees."""
        return [tool.spec for tool in self._tools.values() if _may(tool, limits)]

    def execute(self, call: ToolCall, limits: Limits) -> ToolResult:
        """Run one call. Only Ctrl-C and a refused seat get out of here as exceptions."""
        tool = self._tools.get(call.name)
        if tool is None or not _may(tool, limits):
            names = ", ".join(spec.name for spec in self.offered(limits))
            return _result(call, f"There is no tool {call.name!r} here. Available: {names}.", failed=True)
        plan = Plan(call.name)
        try:
            tool.check(call.arguments)
            plan = tool.plan(call.arguments)
            if plan.asks and not self._agrees(call, plan, limits):
                return _result(call, REFUSED, failed=True)
            if plan.changes_file and tool.plan(call.arguments) != plan:
                raise ToolError("The file changed while the user was asked. Read it again.")
            with self._working():
                self._surface.begins(plan, limits.agent)
                output = tool.run(call.arguments)
        except NoSeat:
            self._surface.ends(plan, "Not run, because there is no license seat.", failed=True)
            raise
        except (ToolError, OSError, ValueError) as error:
            self._surface.ends(plan, str(error), failed=True)
            return _result(call, str(error), failed=True)
        self._surface.ends(plan, output, failed=False)
        return _result(call, output)

    def _agrees(self, call: ToolCall, plan: Plan, limits: Limits) -> bool:
        if not plan.warning and covers(limits.allowed, call):
            return True
        # What one agent may do, another has to ask for again.
        covered = (limits.agent, "" if plan.changes_file else call.name, plan.remember)
        if plan.remember and covered in self._agreed:
            return True
        answer = self._surface.consent(plan, limits.agent)
        if answer is Consent.SESSION and plan.remember:
            self._agreed.add(covered)
        return answer is not Consent.NO


def _may(tool: Tool, limits: Limits) -> bool:
    if tool.name in limits.denied or (limits.reads_only and not tool.reads_only):
        return False
    return limits.tools is None or tool.name in limits.tools


def _result(call: ToolCall, text: str, *, failed: bool = False) -> ToolResult:
    return ToolResult(call.id, call.name, text, failed)
