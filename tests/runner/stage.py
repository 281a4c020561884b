"""One target of the Makefile as a stage of a run: its process, its output and its result."""

from __future__ import annotations

import contextlib
import enum
import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

# `SKIPPED: <what>: <why>`, or, from `pytest -rs`, `SKIPPED [count] <where>: <why>`.
SKIP = re.compile(r"^[ \t]*SKIPPED:? (.+)$", re.MULTILINE)
# The time that an interrupted stage has to stop its servers.
STOP_SECONDS = 20


class Result(enum.Enum):
    PASSED = "passed"
    SKIPS = "with skips"
    FAILED = "FAILED"
    STOPPED = "stopped"
    RUNNING = "running"
    NOT_RUN = "not run"


def lower_priority() -> None:
    os.setpriority(os.PRIO_PROCESS, 0, 19)
    # Linux may share the processor between sessions first.
    with contextlib.suppress(OSError):
        Path("/proc/self/autogroup").write_text("19")


class Stage:
    def __init__(self, name: str, *, is_idle: bool = False) -> None:
        self.name = name
        self.target = name.split()[0]
        self.result = Result.NOT_RUN
        self.seconds = 0.0
        self.skips: list[str] = []
        self._is_idle = is_idle
        self._bytes_printed = 0

    @property
    def is_pending(self) -> bool:
        return self.result in (Result.NOT_RUN, Result.RUNNING)

    def start(self, logs: Path) -> None:
        # A file, because a server that outlives the stage would keep a pipe open.
        self.log = logs / f"{len(list(logs.iterdir())) + 1:02}-{self.target}.log"
        self._began = time.monotonic()
        with self.log.open("w") as log:
            print(f"== make {self.name}", file=log, flush=True)
            self._process = subprocess.Popen(
                # An earlier stage has built everything, and `build` would wait for cargo's lock.
                ["make", "--no-print-directory", "--assume-old=build", *self.name.split()],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
                preexec_fn=lower_priority if self._is_idle else None,
            )
        self.result = Result.RUNNING

    def poll(self) -> None:
        """Sets the result if the stage has ended."""
        self.seconds = time.monotonic() - self._began
        status = self._process.poll()
        if status is None:
            return
        self.skips = list(dict.fromkeys(SKIP.findall(self.log.read_text(errors="replace"))))
        if status != 0 or (self.skips and os.environ.get("CI")):
            self.result = Result.FAILED
        else:
            self.result = Result.SKIPS if self.skips else Result.PASSED

    def print_output(self) -> None:
        """Prints what the stage has written since the last call."""
        if self.result is Result.NOT_RUN:
            return
        with self.log.open("rb") as log:
            log.seek(self._bytes_printed)
            self._bytes_printed += sys.stdout.buffer.write(log.read())
        sys.stdout.flush()

    def interrupt(self) -> None:
        """Sends what Ctrl-C sends, so that the tests stop their servers."""
        self._signal(signal.SIGINT)

    def finish_stopping(self) -> None:
        """Waits for an interrupted stage, and kills what is left of it."""
        with contextlib.suppress(subprocess.TimeoutExpired):
            self._process.wait(STOP_SECONDS)
        self._signal(signal.SIGKILL)
        self._process.wait()
        self.result = Result.STOPPED

    def _signal(self, number: int) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self._process.pid, number)
