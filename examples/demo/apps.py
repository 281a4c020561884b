"""Licensed applications in separate processes."""

from __future__ import annotations

import json
import os
import queue
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path
from typing import Any, Optional

HERE = Path(__file__).parent
# The SDK releases a seat within five seconds.
ENDING_SECONDS = 10
# So long that only a hang reaches it, also on a busy machine.
EVENT_SECONDS = 90


class App:
    """Runs `app.py` on a device of the given name. A context manager: the application ends with its block."""

    def __init__(self, device: str, key: str, urls: list[str], root: str, state_dir: Path) -> None:
        environment = {
            **os.environ,
            "USHER_LICENSE_KEY": key,
            "USHER_URL": ",".join(urls),
            "USHER_ROOT": root,
            "USHER_FINGERPRINT": device,
            "XDG_STATE_HOME": str(state_dir / device),
        }
        self.begun = time.monotonic()
        self._process = subprocess.Popen(
            [sys.executable, str(HERE / "app.py")],
            env=environment,
            # Open while this process runs: the application ends at the end of its input.
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        self._events: queue.Queue[Optional[dict[str, Any]]] = queue.Queue()
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()

    def __enter__(self) -> App:
        return self

    def __exit__(self, *_: object) -> None:
        """End it if it still runs, and kill it if it does not end in time."""
        assert self._process.stdin is not None and self._process.stdout is not None
        self._process.stdin.close()
        try:
            self._process.wait(timeout=ENDING_SECONDS)
        except subprocess.TimeoutExpired:
            self.kill()
        self._reader.join()
        self._process.stdout.close()

    def _read(self) -> None:
        assert self._process.stdout is not None
        for line in self._process.stdout:
            self._events.put(json.loads(line))
        self._events.put(None)

    def wait(self, *events: str, state: Optional[str] = None, seconds: float = EVENT_SECONDS) -> dict[str, Any]:
        """The next event of these kinds (and with this state)."""
        deadline = time.monotonic() + seconds
        while True:
            try:
                seen = self._events.get(timeout=max(0.0, deadline - time.monotonic()))
            except queue.Empty:
                raise RuntimeError(
                    f"the application did not report {events} {state or ''} within {seconds} s"
                ) from None
            if seen is None:
                raise RuntimeError(f"the application ended without reporting {events} {state or ''}")
            if seen["event"] in events and state in (None, seen.get("state")):
                return seen
            if seen["event"] == "refused":
                raise RuntimeError(f"the application was refused: {seen['message']}")

    def close(self) -> float:
        """Ask it to end. Returns how long it took to release its seat."""
        begun = time.monotonic()
        self._process.send_signal(signal.SIGTERM)
        self.wait("released")
        took = time.monotonic() - begun
        self._process.wait()
        return took

    def kill(self) -> None:
        """End it without warning."""
        self._process.kill()
        self._process.wait()
