"""A customer's machine: its programs share a state directory and the clocks."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Mapping
from pathlib import Path

from usher_client.testing import FakeUsher, ManualClock
from usher_kit import Json, until

from .program import ONE_ROUND, Program, Sdk

# With the default plan of `FakeUsher`, a heartbeat is due after this time, and the token has 60 s left.
BEAT = 290.5
HOUR = 3600
DAY = 24 * HOUR
# By default, a check is due after this time.
CHECK = 1.1 * DAY + 1

HARDWARE = ("system", "board", "adapter")


class Machine:
    """Moves the clocks of its programs together with `clock`, which a `FakeUsher` can use."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.clock = ManualClock()
        self.options: dict[str, object] = {"hardware_id": "machine-of-the-case", "state_dir": folder / "state"}
        self.hardware: tuple[str, ...] = ()
        self._programs: list[Program] = []

    def use(self, server: FakeUsher) -> None:
        self.options |= {
            "license_key": server.license_key,
            "url": ",".join(server.urls),
            "root": json.dumps(server.root),
        }

    def run(
        self, sdk: Sdk, variables: Mapping[str, str] | None = None, *, real_time: bool = False, **options: object
    ) -> Program:
        """Starts a program with the test's folders, so that no case touches the real user's default state directory."""
        folders = {"USHER_STATE_DIR": str(self.folder / "default"), "USHER_SYSTEM_DIR": str(self.folder / "system")}
        program = Program(sdk, {**folders, **(variables or {})})
        return self.adopt(program, real_time=real_time, **options)

    def run_offline(self, sdk: Sdk, **options: object) -> Program:
        """Starts a program that does not wait for a server."""
        return self.run(sdk, None, real_time=False, **{"acquire_timeout": ONE_ROUND, **options})

    def adopt(self, program: Program, *, real_time: bool = False, **options: object) -> Program:
        """Gives a program this machine's options and clocks."""
        self._programs.append(program)
        if not real_time:
            now = self.clock.now()
            program.do("clock", now.wall, now.boot, now.boot_id)
        if self.hardware:
            program.do("hardware", *self.hardware)
        return program.set(**{**self.options, **options})

    def disown(self, program: Program) -> None:
        self._programs.remove(program)

    def advance(self, seconds: float) -> None:
        self.clock.advance(seconds)
        self._tell("advance", seconds)

    def set_back(self, seconds: float) -> None:
        self.clock.set_wall(self.clock.now().wall - seconds)
        self._tell("wall", self.clock.now().wall)

    def reboot(self, off_seconds: float) -> None:
        self.crash()
        self.clock.reboot(off_seconds)

    def crash(self) -> None:
        for program in self._programs:
            program.kill()

    def beat(self, program: Program) -> None:
        """Moves the time to the next heartbeat, and waits for its token."""
        before = self.clock.now().wall
        self.advance(BEAT)
        program.wait_for_contact(before + 1)

    def check(self, *programs: Program) -> None:
        """Moves the time to the next check at a real node, and waits for its permits."""
        before, second = self.clock.now().wall, int(time.time())
        # Wait for the next second, because a permit of the same second would not be newer.
        until(lambda: time.time() >= second + 1, "the next second")
        self.advance(CHECK)
        self.tick_until(
            lambda: all((one.seat["last_contact"] or 0) > before + 1 for one in programs), "a check", step=60
        )

    def loss(self, program: Program) -> str:
        """Returns the code with which a check at a real node ends the seat. A busy node may need several rounds."""
        self.tick_until(lambda: program.state() == "lost", "the loss of the seat", step=60)
        assert program.events(2) == ["active", "lost"]
        return str(program.seat["reason"]["code"])

    @property
    def permit(self) -> Json:
        """The body of the only permit's file."""
        (file,) = (self.folder / "state").glob("permit-*.json")
        return dict(json.loads(file.read_bytes())["body"])

    def tick_until(self, reached: Callable[[], object], what: str, step: float = 0.25) -> None:
        """Moves the time in small steps, so that the pauses between rounds end."""

        def tick() -> object:
            self.advance(step)
            return reached()

        until(tick, what)

    def acquire_with_retries(self, program: Program) -> None:
        program.set(acquire_timeout=HOUR).do("start")
        self.tick_until(lambda: program.do("wait", 0)["started"], "the seat")

    def _tell(self, *words: object) -> None:
        for program in self._programs:
            if program.runs:
                program.do(*words)


def bodies(server: FakeUsher, call: str) -> list[Mapping[str, object]]:
    """The bodies of the requests for a call such as `acquire` or `check`."""
    return [request.body for request in server.requests if request.path.endswith(f"/{call}")]
