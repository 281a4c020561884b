"""CODITECT in a real terminal, as a user has it."""

from __future__ import annotations

import contextlib
import fcntl
import os
import re
import signal
import struct
import subprocess
import sys
import termios
import threading
import time
from collections.abc import Mapping
from functools import partial
from pathlib import Path

import pyte

DEADLINE_SECONDS = 30.0
COLUMNS, LINES = 110, 40
_ESCAPES = re.compile(r"\x1b(\[[0-9;?]*[a-zA-Z]|\][^\x07]*\x07|[=>()][0-9A-Z]?)")


class Screen(pyte.Screen):
    """A screen that knows faint text, as a colour."""

    def select_graphic_rendition(self, *attributes: int, **more: bool) -> None:
        """Set the colours of what is written next."""
        super().select_graphic_rendition(*attributes, **more)
        if 2 in attributes:
            self.cursor.attrs = self.cursor.attrs._replace(fg="faint")


class Terminal:
    """The program on a pseudo-terminal. A context manager: it does not outlive its block."""

    def __init__(
        self, project: Path, environment: Mapping[str, str], *program: str, kind: str = "xterm-256color"
    ) -> None:
        ours, theirs = os.openpty()
        fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", LINES, COLUMNS, 0, 0))
        variables = {**os.environ, **environment, "TERM": kind, "PYTHONWARNINGS": "error"}
        self.begun = time.monotonic()
        self._process = subprocess.Popen(
            [sys.executable, *(program or ("-m", "orchestration.cli"))],
            cwd=project,
            env={**variables, "PYTHONPATH": environment.get("PYTHONPATH", str(Path(__file__).parents[1]))},
            stdin=theirs,
            stdout=theirs,
            stderr=theirs,
            start_new_session=True,
            # Tests in the background of a shell ignore Ctrl-C, and so would the program.
            preexec_fn=partial(signal.signal, signal.SIGINT, signal.SIG_DFL),
        )
        os.close(theirs)
        self._ours = ours
        self._text = ""
        self.screen = Screen(COLUMNS, LINES)
        self._stream = pyte.Stream(self.screen)
        self._read_to = 0
        self._more = threading.Condition()
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()

    def __enter__(self) -> Terminal:
        return self

    def __exit__(self, *_: object) -> None:
        self._process.kill()
        self._process.wait()
        self._reader.join()
        os.close(self._ours)

    def _read(self) -> None:
        while True:
            try:
                data = os.read(self._ours, 65_536)
            except OSError:  # The program has ended.
                data = b""
            with self._more:
                self._text += data.decode("utf-8", "replace")
                self._stream.feed(data.decode("utf-8", "replace"))
                self._more.notify_all()
            if not data:
                return
            if b"\x1b[6n" in data:  # Where is the cursor?
                os.write(self._ours, f"\x1b[{self.screen.cursor.y + 1};{self.screen.cursor.x + 1}R".encode())

    @property
    def text(self) -> str:
        """Everything that was shown, without colours."""
        return _ESCAPES.sub("", self._text).replace("\r", "")

    def see(self, pattern: str) -> str:
        """Wait until this appears after what was seen last; what came before it."""
        deadline = time.monotonic() + DEADLINE_SECONDS
        with self._more:
            while True:
                found = re.compile(pattern).search(self.text, self._read_to)
                if found:
                    before = self.text[self._read_to : found.end()]
                    self._read_to = found.end()
                    return before
                left = deadline - time.monotonic()
                shown = self._text
                waiting = left > 0 and (self._more.wait(min(left, 1.0)) or self._process.poll() is None)
                # Text can arrive between the end of the wait and getting the lock back.
                if left <= 0 or not (waiting or self._text != shown):
                    raise AssertionError(f"{pattern!r} did not appear after:\n{self.text[self._read_to :]}")

    def shows(self, pattern: str, seconds: float = DEADLINE_SECONDS) -> None:
        """Wait until a line of the screen has this: the line below the prompt changes in place."""
        deadline = time.monotonic() + seconds
        with self._more:
            while not any(re.search(pattern, line) for line in self.screen.display):
                if time.monotonic() > deadline:
                    shown = "\n".join(line.rstrip() for line in self.screen.display if line.strip())
                    raise AssertionError(f"{pattern!r} is not on the screen:\n{shown}")
                self._more.wait(0.5)

    def reads_keys(self) -> bool:
        """Whether the program reads single keys. A dumb terminal shows the prompt before that."""
        return not termios.tcgetattr(self._ours)[3] & termios.ICANON

    def type(self, text: str) -> None:
        """Type a line."""
        self.press(f"{text}\r")

    def press(self, keys: str) -> None:
        """Press keys."""
        os.write(self._ours, keys.encode())

    def send(self, number: int) -> None:
        """Send a signal."""
        self._process.send_signal(number)

    def kill(self, number: int = signal.SIGKILL) -> None:
        """Send a signal, by default one that ends the program without warning, and wait for the end."""
        self._process.send_signal(number)
        self._process.wait(DEADLINE_SECONDS)

    def interrupt(self) -> int:
        """Press Ctrl-C until the program ends; its exit code. Python misses a signal just before it reads a line."""
        for _ in range(10):
            self._process.send_signal(signal.SIGINT)
            with contextlib.suppress(subprocess.TimeoutExpired):
                return self._process.wait(DEADLINE_SECONDS / 3)
        raise AssertionError(f"Ctrl-C did not end the program after:\n{self.text}")

    def processor_seconds(self) -> float:
        """How long the program has kept a processor busy, on Linux."""
        fields = Path(f"/proc/{self._process.pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def end(self) -> int:
        """Wait for the program's end; its exit code."""
        return self._process.wait(DEADLINE_SECONDS)


def run(
    project: Path, environment: dict[str, str], *arguments: str, piped: str = "", seconds: float = 60
) -> subprocess.CompletedProcess[str]:
    """Run the command line as a script does, without a terminal."""
    return subprocess.run(
        [sys.executable, "-W", "error", "-m", "orchestration.cli", *arguments],
        cwd=project,
        env={**os.environ, "PYTHONPATH": str(Path(__file__).parents[1]), **environment},
        input=piped,
        capture_output=True,
        text=True,
        timeout=seconds,
        check=False,
    )
