"""A running driver process, and the commands that the cases send to it."""

from __future__ import annotations

import json
import os
import select
import shlex
import signal
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass

from usher_kit import WITHIN, Json, environment, until

# A timeout that is shorter than any pause, so that an acquire or a release makes only one round.
ONE_ROUND = 0.001


@dataclass(frozen=True)
class Sdk:
    """An SDK, and the command line of its driver."""

    name: str
    command: str


class DriverBroken(Exception):
    """The driver has stopped or does not answer."""


class Program:
    """One process of an application. Its standard error goes into the case's output."""

    def __init__(self, sdk: Sdk, variables: Mapping[str, str]) -> None:
        self._sdk = sdk
        self._process = subprocess.Popen(
            shlex.split(sdk.command),
            env={**environment(), **variables},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            start_new_session=True,
        )

    @property
    def runs(self) -> bool:
        return self._process.returncode is None

    def kill(self) -> None:
        """Ends the program as a crash does, together with an emulator that runs it."""
        if self.runs:
            os.killpg(self._process.pid, signal.SIGKILL)
            self._process.communicate()

    def ask(self, *words: object) -> Json:
        """Runs a command that may fail."""
        self.send(*words)
        return self.answer(str(words[0]))

    def send(self, *words: object) -> None:
        """Starts a command. `answer` waits for its end."""
        commands = self._process.stdin
        assert commands
        commands.write("\t".join(map(str, words)).encode() + b"\n")
        commands.flush()

    def answer(self, command: str) -> Json:
        answers = self._process.stdout
        assert answers
        line = b""
        while not line.endswith(b"\n"):
            part = os.read(answers.fileno(), 65_536) if select.select([answers], [], [], WITHIN)[0] else b""
            if not part:
                self.kill()
                raise DriverBroken(f"the driver of {self._sdk.name} did not answer `{command}`")
            line += part
        return dict(json.loads(line))

    def do(self, *words: object) -> Json:
        """Runs a command that must succeed."""
        answer = self.ask(*words)
        assert "error" not in answer, f"`{words[0]}` failed: {answer['error']}"
        return answer

    def error(self, *words: object) -> Json:
        """Runs a command that must fail, and returns its error."""
        answer = self.ask(*words)
        assert "error" in answer, f"`{words[0]}` succeeded"
        return dict(answer["error"])

    def set(self, **options: object) -> Program:
        for name, value in options.items():
            self.do("set", name, value)
        return self

    def acquire(self) -> Program:
        self.do("acquire")
        return self

    def refusal(self) -> str:
        """The code with which an acquire fails."""
        return str(self.error("acquire")["code"])

    def release(self, within: float = WITHIN / 2) -> None:
        self.do("release", within)

    @property
    def seat(self) -> Json:
        return self.do("state")

    def state(self) -> str:
        return str(self.seat["state"])

    def event(self) -> Json:
        """Waits for the next change of state."""
        change = self.do("event", WITHIN / 2)
        assert change, f"the state did not change: {self.seat}"
        return change

    def events(self, count: int) -> list[str]:
        return [self.event()["state"] for _ in range(count)]

    def queue(self, position: int) -> Program:
        """Starts an acquire that waits at this position."""
        self.do("start")
        self.moves_to(position)
        return self

    def moves_to(self, position: int) -> None:
        assert self.do("position", WITHIN / 2) == {"position": position}

    def starts(self) -> Program:
        """Waits until the acquire that `start` began has its seat."""
        assert self.do("wait", WITHIN / 2)["started"]
        return self

    def wait_for_contact(self, after: float) -> None:
        """Waits for a grant later than this time of the program's wall clock."""
        until(lambda: (self.seat["last_contact"] or 0) > after, "a new token")
