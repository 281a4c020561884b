"""The commands that need no model. Most of them work without a license seat."""

from __future__ import annotations

import shutil
from collections.abc import Callable
from typing import TYPE_CHECKING

from llm_abstractions.errors import ProviderError

from .. import export, money
from ..in_use import InUse
from ..session_list import titles
from .ink import plain, wrapped
from .recap import is_answered, recap

if TYPE_CHECKING:
    from ..orchestrator import ProjectOrchestrator

Say = Callable[[str], None]
ENDS = {"exit": "End CODITECT", "quit": "The same as /exit"}
"""The commands that the session handles itself."""


class Builtins:
    """Each public method is a command; its first line is the help."""

    def __init__(self, orchestrator: ProjectOrchestrator, say: Say) -> None:
        self._orchestrator, self._say = orchestrator, say
        self.crashed = ""
        """The session that the crash notice named. `/resume` continues it, even if sync brings a later one."""
        self.unsent: Callable[[], None] | None = None
        """Sends the last question, if that is not in the session. `/retry` calls it."""

    def table(self) -> dict[str, str]:
        """The names with their help."""
        own = [name for name in vars(type(self)) if not name.startswith("_") and name not in ("table", "run", "words")]
        return {name: (getattr(self, name).__doc__ or "").split("\n")[0].rstrip(".") for name in own}

    def run(self, name: str, rest: str) -> bool:
        """Run a command; False if there is none of this name."""
        if name not in self.table():
            return False
        getattr(self, name)(rest.strip())
        return True

    def words(self, name: str) -> list[str]:
        """What can follow a command."""
        if name == "agent":
            return ["off", *self._orchestrator.library.agents.names()]
        if name == "resume":
            return [file.stem for file in self._orchestrator.state.sessions()[:20]]
        return []

    def help(self, rest: str) -> None:  # noqa: ARG002
        """List all commands."""
        self._rows({f"/{name}": about for name, about in (self.table() | ENDS).items()})
        commands = self._orchestrator.library.commands
        self._say("\nThese ask the model:")
        skills = self._orchestrator.library.skills
        self._rows({f"/{one.name}": one.description for one in commands.all() if skills.get(one.name) is None})
        self._say("\nSkills can be used in the same way; /skills lists them.")
        self._say(
            "\n@agent asks an agent, @path includes a file, !command runs a shell command. Alt-Enter starts a new line."
        )

    def agents(self, rest: str) -> None:
        """List the agents, or those that fit some words."""
        registry = self._orchestrator.library.agents
        self._rows({f"@{a.name}": a.description for a in (registry.matching(rest, 12) if rest else registry.all())})

    def skills(self, rest: str) -> None:
        """List the skills, or those that fit some words."""
        registry = self._orchestrator.library.skills
        self._rows({s.name: s.description for s in (registry.matching(rest, 12) if rest else registry.all())})

    def agent(self, rest: str) -> None:
        """Let one agent answer from now on; `/agent off` ends it."""
        if rest in ("", "off"):
            self._orchestrator.agent = None
            self._say("CODITECT answers again.")
            return
        found = self._orchestrator.library.agents.get(rest.removeprefix("@"))
        if found is None:
            self._say(f"There is no agent {rest!r}. /agents lists them.")
            return
        self._orchestrator.agent = found
        self._say(f"{found.name} answers now. /agent off ends it.")

    def model(self, rest: str) -> None:
        """Show the models, or change to one: `/model claude:opus`."""
        from llm_abstractions import llm_factory

        try:
            if rest:
                provider, model = self._orchestrator.choose(rest)
                self._say(f"{provider.title} answers with {model}.")
                return
            for provider in llm_factory.configured(self._orchestrator.environment):
                try:
                    names = [model.name for model in provider.models()[:12]]
                    self._say(f"{provider.title}: {', '.join(names)}" if names else provider.no_model_message())
                except ProviderError as error:
                    self._say(f"{provider.title}: {error}")
                provider.close()
        except ProviderError as error:
            self._say(str(error))

    def cost(self, rest: str) -> None:  # noqa: ARG002
        """Show what this session has cost, and the token credits that are left."""
        session = self._orchestrator.journal.session
        self._say(money.spent_line(session.usage, session.dollars))
        if session.unpriced:
            self._say("Some answers came from models without a known price and are not included.")
        if self._orchestrator.budget is not None:
            self._say(f"Limit: {money.exactly(self._orchestrator.budget)}")
        self._show_credits()

    def budget(self, rest: str) -> None:
        """Set a limit in dollars for this session: `/budget 2.50`; `/budget off` removes it."""
        try:
            self._orchestrator.budget = None if rest in ("", "off") else money.amount(rest)
        except ValueError:
            self._say(f"{rest!r} is no amount. Example: /budget 2.50")
            return
        limit = self._orchestrator.budget
        self._say("No limit." if limit is None else f"CODITECT stops asking models at {money.exactly(limit)}.")

    def undo(self, rest: str) -> None:  # noqa: ARG002
        """Undo the last file change."""
        self._say(self._orchestrator.undo())

    def sessions(self, rest: str) -> None:  # noqa: ARG002
        """List earlier sessions of this project."""
        self._orchestrator.sync.refresh()
        files = self._orchestrator.state.sessions()[:15]
        self._rows({name: plain(title) for name, title in titles(files).items()} or {"": "No earlier sessions."})

    def resume(self, rest: str) -> None:
        """Continue the last session, or the one with this name."""
        self._orchestrator.sync.refresh()
        name, self.crashed = rest or self.crashed, ""
        if not name and (latest := self._orchestrator.state.latest(self._orchestrator.journal)):
            name = latest.stem
        try:
            found = self._orchestrator.resume(name) if name else None
        except InUse as error:
            self._say(str(error))
            return
        if found is None:
            self._say("There is no such session. /sessions lists them.")
            return
        self.unsent = None
        self._say(recap(found.session))

    def sync(self, rest: str) -> None:  # noqa: ARG002
        """Send and receive this project's sessions now."""
        if summary := self._orchestrator.sync.now():
            self._say(summary)

    def export(self, rest: str) -> None:
        """Write the session to a file: Markdown, or JSON Lines for a name that ends with .jsonl."""
        if not self._has_conversation():
            return
        session = self._orchestrator.journal.session
        path = self._orchestrator.workspace.path(rest or f"coditect-{session.id}.md")
        try:
            self._say(f"Wrote {export.write(session, path)}.")
        except FileExistsError:
            self._say(f"{path} exists already. Give another name: /export NAME")
        except OSError as error:
            self._say(f"{path} cannot be written: {error.strerror}.")

    def upload(self, rest: str) -> None:
        """Send the session to an address that you give."""
        from ..upload import UploadError, upload

        try:
            self._say(upload(self._orchestrator.journal.session, rest, self._orchestrator.environment))
        except UploadError as error:
            self._say(str(error))

    def license(self, rest: str) -> None:  # noqa: ARG002
        """Show the seat and its current plan; request a seat if there is none, or the key has changed."""
        from ..doctor import license_report

        self._orchestrator.seat.ask_again(self._say)
        for line in license_report(self._orchestrator.seat):
            self._say(wrapped(line))
        self._show_credits()

    def borrow(self, rest: str) -> None:
        """Keep the seat for some days without a network: `/borrow 7`; `/borrow off` returns it."""
        work = self._orchestrator.work
        self._say(wrapped(work.give_back() if rest == "off" else work.borrow(rest)))

    def login(self, rest: str) -> None:  # noqa: ARG002
        """Sign in through the browser, for licenses that count people."""
        from ..login import LoginFailed, login

        try:
            self._say(login(self._orchestrator.environment, self._say))
            self._orchestrator.seat.renew(self._say)
            self._say(wrapped(self._orchestrator.seat.sentence()))
        except LoginFailed as error:
            self._say(str(error))

    def doctor(self, rest: str) -> None:  # noqa: ARG002
        """Check the license, sync, the model providers and the agents' files."""
        from ..doctor import LicenseCheck, SyncCheck, report

        check = LicenseCheck(self._orchestrator.environment, self._orchestrator.seat)
        sync = SyncCheck(self._orchestrator.environment, self._orchestrator.project)
        for line in report(self._orchestrator.environment, self._orchestrator.library, check, sync):
            self._say(wrapped(line))

    def retry(self, rest: str) -> None:  # noqa: ARG002
        """Ask again, after an answer was cut off or stopped, or a question was not sent."""
        if self.unsent is not None:
            self.unsent()
        elif self._has_conversation():
            if is_answered(self._orchestrator.journal.session):
                self._say("The last answer is complete. Say what should be different.")
            else:
                self._orchestrator.again()

    def compact(self, rest: str) -> None:  # noqa: ARG002
        """Replace the conversation by a summary, to make room."""
        if self._has_conversation():
            self._say("Summarising…")
            self._orchestrator.compact()
            self._say("The conversation is now a short summary.")

    def clear(self, rest: str) -> None:  # noqa: ARG002
        """Start a new conversation."""
        self._orchestrator.journal.forget()
        self.unsent = None
        self._say("A new conversation.")

    def _show_credits(self) -> None:
        if balance := self._orchestrator.work.balance():
            self._say(wrapped(balance))

    def _has_conversation(self) -> bool:
        if not self._orchestrator.journal.session.turns:
            self._say("There is no conversation yet.")
            return False
        return True

    def _rows(self, rows: dict[str, str]) -> None:
        """Two columns, cut at the terminal's width."""
        if not rows:
            self._say("Nothing found.")
        columns = shutil.get_terminal_size().columns
        width = min(max(map(len, rows), default=0), 34)
        for name, about in rows.items():
            line = f"  {name:{width}}  {' '.join(about.split())}"
            self._say(line if len(line) < columns else f"{line[: columns - 2]}…")
