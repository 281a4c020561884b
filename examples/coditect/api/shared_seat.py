"""One license seat for a server with any number of workers.

The workers of a server share a lock file. The worker with the lock holds the seat and writes into a state file whether
commands may run; the others read it. If that worker ends, another one gets the lock and the seat.
"""

from __future__ import annotations

import contextlib
import json
import multiprocessing
import os
import sys
import threading
from collections.abc import Mapping
from pathlib import Path

from filelock import FileLock, Timeout

from orchestration.places import private_folder, state_home
from orchestration.seat_keeper import NoSeat, Say, SeatKeeper
from orchestration.tiers import Feature, NotInPlan, refusal
from orchestration.tools.writing import replace

TURN_SECONDS = 0.5
"""How often a worker looks for the lock, and how soon it ends when its server is gone."""
RETRY_SECONDS = 15.0


class SharedSeat(SeatKeeper):
    """The server's seat, as each worker sees it."""

    def __init__(self, environment: Mapping[str, str]) -> None:
        super().__init__(environment)
        folder = private_folder(state_home(environment) / "servers")
        self._lock = FileLock(folder / f"{server()}.lock")
        self._starting = FileLock(folder / "start.lock")
        self._file = folder / f"{server()}.json"
        self._ended = threading.Event()
        self._turn = threading.Thread(target=self._take_turn, name="shared-seat", daemon=True)
        self.report_to(lambda _: self._write())

    def begin(self) -> None:
        """Look for the lock until the worker ends."""
        self._forget_killed_server()
        self._turn.start()

    def standing(self) -> tuple[bool, str]:
        """Whether commands may run, and why or why not."""
        licensed, detail, excluded = self._read()
        return licensed and not excluded, excluded or detail

    def _read(self) -> tuple[bool, str, str]:
        try:
            found = json.loads(self._file.read_text("utf-8"))
            return bool(found["licensed"]), str(found["detail"]), str(found["excluded"])
        except (OSError, ValueError, KeyError):
            return False, "Asking for a license seat…", ""

    def require(self, say: Say = lambda _: None) -> None:  # noqa: ARG002 - this never waits
        """Return if the server holds a seat whose plan includes the REST mode."""
        licensed, detail, excluded = self._read()
        if excluded:
            raise NotInPlan(excluded)
        if not licensed:
            raise NoSeat(detail)

    def release(self) -> None:
        """A request ends; the seat is the server's and stays."""

    def end(self) -> None:
        """The worker ends: give the seat back if it is here."""
        self._ended.set()
        self._turn.join()

    def _forget_killed_server(self) -> None:
        """Remove a state file whose writer was killed. In a container the next server has the same process id.

        The second lock makes a worker that starts at the same time wait until the file is gone.
        """
        with self._starting, contextlib.suppress(Timeout), self._lock.acquire(timeout=0):
            self._file.unlink(missing_ok=True)

    def _take_turn(self) -> None:
        while not self._ended.is_set():
            try:
                with self._lock.acquire(timeout=TURN_SECONDS):
                    self._hold()
            except Timeout:
                continue

    def _hold(self) -> None:
        while not self._ended.is_set():
            if not self.entitled:
                self._ask()
            self._write()
            # The SDK keeps the seat and reports what changes; this only asks again after a refusal.
            self._ended.wait(TURN_SECONDS if self.entitled else RETRY_SECONDS)
        super().release()
        self._file.unlink(missing_ok=True)

    def _write(self) -> None:
        excluded = refusal(Feature.REST_API, self, self._environment)
        state = json.dumps({"licensed": self.entitled, "detail": self.sentence(), "excluded": excluded}).encode()
        try:
            if not self._file.exists() or self._file.read_bytes() != state:
                replace(self._file, state)
        except OSError:
            # Such as a full disk. The next turn tries again; until then no worker may read an old state.
            with contextlib.suppress(OSError):
                self._file.unlink(missing_ok=True)


def server() -> str:
    """A name that all workers of one server share."""
    if named := os.environ.get("CODITECT_SERVER"):
        return Path(named).name
    parent = multiprocessing.parent_process()
    if parent is not None:
        return str(parent.pid)
    return str(os.getppid() if "gunicorn" in sys.modules else os.getpid())


def end_with_server() -> None:
    """End this worker when its server was killed."""
    parent = multiprocessing.parent_process()
    if parent is None:
        return

    def watch() -> None:
        import signal

        parent.join()
        os.kill(os.getpid(), signal.SIGTERM)

    threading.Thread(target=watch, name="server-watch", daemon=True).start()
