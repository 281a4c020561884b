"""Puts the parts together: a project, a model, the tools, a session on disk and the license seat."""

from __future__ import annotations

import contextlib
import os
import threading
import uuid
from collections.abc import Mapping, Sequence
from functools import partial
from pathlib import Path

from llm_abstractions.catalogue import Catalogue
from llm_abstractions.conversation import Json, ToolCall, Usage, UserTurn
from llm_abstractions.errors import ProviderError
from llm_abstractions.provider import Provider

from . import log, money
from .agent_registry import Agent
from .executor import Executor, Limits
from .insertions import insert
from .instructions import hint, system_prompt
from .library import Library
from .licensed_work import LicensedWork
from .loop import Loop
from .money import OverBudget
from .places import sessions_folder, settings_home
from .plain import PlainSurface
from .seat_keeper import SeatKeeper
from .state_manager import Journal, StateManager
from .surface import Surface
from .sync.background import Sync
from .talks import Aside, Spoken, briefly
from .tools.delegation import Task, TodoWrite, UseSkill
from .tools.reading import LS, Glob, Grep, Read
from .tools.shell import Bash
from .tools.tool import ToolError
from .tools.web import WebFetch, WebSearch
from .tools.workspace import Workspace
from .tools.writing import Edit, Write, replace

_SUMMARY = (
    "Summarise this conversation for yourself, so that the work can go on from the summary alone: the task, what was "
    "decided and why, the files that matter with their paths, what is done, and what comes next."
)


class ProjectOrchestrator:
    """CODITECT for one project. Without arguments it works in the current folder, in the terminal."""

    def __init__(
        self,
        project: Path | None = None,
        *,
        surface: Surface | None = None,
        environment: Mapping[str, str] | None = None,
        seat: SeatKeeper | None = None,
        library: Library | None = None,
        state: StateManager | None = None,
        model: str = "",
        budget: float | None = None,
        reads_only: bool = False,
    ) -> None:
        self.environment = os.environ if environment is None else environment
        self.workspace = Workspace(project or Path.cwd())
        self.project = self.workspace.root
        self.seat = seat or SeatKeeper.of_client or SeatKeeper(self.environment)
        self.work = LicensedWork(self.seat, self.environment, lambda line: self.surface.notice(line))
        self.library = library or Library(self.project, self.environment)
        self.catalogue = Catalogue(settings_home(self.environment) / "models.toml")
        self.state = state or StateManager(sessions_folder(self.environment, self.project))
        self.journal = self._reporting(self.state.new(self.project))
        self.sync = Sync(self.environment, self.project, self.state, self.seat)
        self.budget = budget
        self._unpriced: set[str] = set()
        self.wish = model or self.environment.get("CODITECT_MODEL", "")
        self.agent: Agent | None = None
        self._reads_only = reads_only
        self.surface: Surface = surface or PlainSurface()
        self._answering: tuple[Provider, str] | None = None
        self._finding = threading.RLock()
        self._executor: Executor | None = None

    def run(self) -> int:
        """The terminal mode, as `python -m orchestration.cli` starts it; the exit code."""
        from .terminal.foreground import foreground

        log.begin(self.environment)
        with foreground():
            return self._run()

    def _run(self) -> int:
        from .terminal.ink import fitted
        from .terminal.session import TerminalSession

        if not self.seat.check_start(lambda line: self.surface.notice(fitted(line))):
            self.close()
            return 1
        try:
            with self.work.block():
                pass  # From now on, the seat can pause.
            return TerminalSession(self).run()
        finally:
            # Also after a signal, which skips `close`.
            self.journal.save()
            self._end_sync()

    # Who answers.

    def answering(self) -> tuple[Provider, str]:
        """The provider and the model, found when first needed. Another thread may already be looking."""
        with self._finding:
            return self._answering or self.choose(self.wish)

    @property
    def known_model(self) -> str:
        """The model's name if it has been found; never waits."""
        return self._answering[1] if self._answering else ""

    def choose(self, wish: str) -> tuple[Provider, str]:
        """Change the model; the conversation continues."""
        from llm_abstractions import llm_factory

        with self._finding:
            found = llm_factory.choose(self.environment, wish, self.catalogue)
            if self._answering is not None:
                self._answering[0].close()
            self._answering, self.wish = found, wish
        found[0].report_waits_to(self._waits)
        return found

    def _waits(self, reason: str, seconds: float) -> None:
        self.surface.notice(f"{reason} Trying again in {seconds:.0f} s.")

    # What the user asks.

    def ask(self, text: str, *, agent: Agent | None = None) -> str:
        """One request in words. Text with `@file` includes the file."""
        agent = agent or self.agent
        return self._ask(text, agent, self._limits(agent))

    def _ask(self, text: str, agent: Agent | None, limits: Limits, model: str = "") -> str:
        self.work.require()
        text = self._inserted(text, limits)
        self.journal.turn(UserTurn(text, hint=hint(text, self.library.agents, self.library.skills)))
        return self._loop(agent, model).run(self._talk(), system_prompt(self.project, agent), limits)

    def command(self, line: str) -> str:
        """One slash command, such as `/review src/app.py`."""
        name, _, arguments = line.strip().partition(" ")
        command = self.library.commands.find(name)
        self.work.require()
        agent = (self.library.agents.get(command.agent) if command.agent else None) or self.agent
        # A project that was only just cloned must not decide what runs without a question.
        allowed = command.allowed if command.origin != "project" else ()
        limits = self._limits(agent, allowed, command.denied)
        return self._ask(command.template.fill(arguments), agent, limits, command.model)

    def shell(self, command: str) -> str:
        """A command that the user runs. The model sees it with the next request."""
        output = Bash(self.workspace, self.environment).run({"command": command})
        self.journal.turn(UserTurn(f"I ran `{command}`:\n{output}", wants_answer=False))
        return output

    def again(self) -> str:
        """Answer the last turn once more, after a cut or a stop."""
        self.work.require()
        limits = self._limits(self.agent)
        return self._loop(self.agent, "").run(self._talk(), system_prompt(self.project, self.agent), limits)

    def compact(self) -> str:
        """Replace the conversation by its summary."""
        self.work.require()
        talk = Aside([*map(briefly, self.journal.session.turns), UserTurn(_SUMMARY)], self._count)
        summary = self._loop(None, "", quiet=True).run(talk, "", Limits(tools=()))
        self.journal.forget()
        self.journal.turn(UserTurn(f"Summary of our conversation so far:\n\n{summary}", wants_answer=False))
        return summary

    def undo(self) -> str:
        """Undo the last file change, unless the file has changed since."""
        while self.journal.session.changes:
            change = self.journal.session.changes[-1]
            path = Path(change.path)
            try:
                found = self.workspace.read(path).exact if path.exists() else None
            except (ToolError, OSError) as error:
                return f"Not undone: {error}"
            if found == change.before:
                # It could not be written, or the user has reverted it. The change before it can still be undone.
                self.journal.undone(change)
                continue
            if found != change.after:
                return f"Not undone: {self.workspace.shown(path)} has been changed since. Use your version control."
            if change.before is None:
                path.unlink()
            else:
                replace(path, change.before.encode())
            self.journal.undone(change)
            return f"{'Removed' if change.before is None else 'Restored'} {self.workspace.shown(path)}."
        return "There is no change to undo."

    def resume(self, name: str = "") -> Journal | None:
        """Continue an earlier session. Raises `InUse` if another program has it open.

        The current session stays open unless another one takes its place.
        """
        found = self.state.load(name, self.journal)
        if found is not None and found is not self.journal:
            self.journal.close()
            self.journal = self._reporting(found)
        return found

    def _reporting(self, journal: Journal) -> Journal:
        journal.report = lambda problem: self.surface.notice(problem)
        return journal

    def close(self) -> None:
        """End the session, close the connections and give the seat back."""
        self.journal.close()
        if self._answering is not None:
            self._answering[0].close()
        try:
            self._end_sync()
        finally:
            self.seat.release()

    def _end_sync(self) -> None:
        self.sync.end(self.journal.session.file)
        with contextlib.suppress(OSError):  # The window may be gone.
            for line in self.sync.news():
                self.surface.notice(line)

    # The parts of a request.

    @property
    def executor(self) -> Executor:
        """The tools."""
        if self._executor is None:
            space = self.workspace
            self._executor = Executor(
                [
                    Read(space),
                    Write(space, lambda *change: self.journal.change(*change)),
                    Edit(space, lambda *change: self.journal.change(*change)),
                    Glob(space),
                    Grep(space),
                    LS(space),
                    Bash(space, self.environment),
                    TodoWrite(),
                    Task(self._delegate),
                    UseSkill(self._skill),
                    WebFetch(),
                    WebSearch(self.environment.get("CODITECT_SEARCH_URL", "")),
                ],
                self.surface,
                self.work.block,
            )
        return self._executor

    def _loop(self, agent: Agent | None, model: str, *, quiet: bool = False) -> Loop:
        provider, standard = self.answering()
        wish = model or (agent.model if agent is not None else "")
        chosen = standard
        if wish not in ("", "inherit"):
            try:
                # An agent's `sonnet` means the middle model of whichever provider answers.
                chosen = self.catalogue.choose(provider.name, provider.models(), wish) or standard
            except ProviderError:
                chosen = standard
        if provider.local:
            chosen = standard  # Loading another model takes a local server minutes.
        if agent is not None and provider.window and len(agent.prompt) / 4 > provider.window / 2:
            self.surface.notice(f"{agent.name} fills more than half of this model's window. Expect it to forget.")
        stream = partial(self.work.answer, provider.answer)
        return Loop(provider, chosen, self.executor, self.surface, self.work.require, stream, self._afford, quiet)

    def _limits(self, agent: Agent | None, allowed: Sequence[str] = (), denied: Sequence[str] = ()) -> Limits:
        if agent is None:
            return Limits(denied=denied, allowed=allowed, reads_only=self._reads_only)
        return Limits(agent.name, agent.tools, (*agent.denied, *denied), allowed, self._reads_only)

    def _inserted(self, text: str, limits: Limits) -> str:
        def call(name: str, given: Json) -> str:
            return self.executor.execute(ToolCall(uuid.uuid4().hex, name, given), limits).text

        return insert(text, lambda path: self.workspace.path(path).is_file(), call)

    def _delegate(self, name: str, prompt: str) -> str:
        """The Task tool: another agent, with a separate conversation."""
        agent = self.library.agents.get(name)
        if agent is None:
            near = ", ".join(one.name for one in self.library.agents.matching(f"{name} {prompt}", 5))
            raise ToolError(f"There is no agent {name!r}." + (f" These fit: {near}." if near else ""))
        # Agents that could delegate to agents might never finish.
        limits = self._limits(agent, denied=("Task",))
        talk = Aside([UserTurn(prompt)], self._count)
        return self._loop(agent, "", quiet=True).run(talk, system_prompt(self.project, agent), limits)

    def _skill(self, name: str) -> str | None:
        skill = self.library.skills.get(name)
        return None if skill is None else skill.instructions()

    def _talk(self) -> Spoken:
        return Spoken(self.journal, self._count, self.answering()[0].window, self.surface.notice)

    def _count(self, model: str, usage: Usage) -> None:
        provider = self.answering()[0]
        dollars = self.catalogue.cost(provider.name, model, usage, local=provider.local)
        if dollars is None and self.budget is not None and model not in self._unpriced:
            self._unpriced.add(model)
            self.surface.notice(f"{model} has no known price, so the budget does not limit it. Add one to models.toml.")
        self.journal.used(model, usage, dollars)
        self.surface.spent(usage, dollars)

    def _afford(self) -> None:
        spent = self.journal.session.dollars
        if self.budget is not None and spent >= self.budget:
            cost, limit = money.exactly(spent), money.exactly(self.budget)
            raise OverBudget(f"This session has cost {cost}, and its limit is {limit}. /budget changes it.")
