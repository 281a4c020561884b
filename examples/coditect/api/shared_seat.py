"""One license seat for a server with any number of workers.

The workers of a server share a lock file. The worker with the lock holds the seat and writes into a state file whether
commands may run; the others read it. If that worker ends, another one gets the lock and the seat. A third
file records that a person has ended the session, so that no worker requests a seat again. A fourth passes a
person's request for a seat to the worker with the lock, and a fifth tells it of a command that the plan excluded.

While the plan excludes the REST mode the server holds no seat, so that a person can use it. It takes one for a moment
to read the plan again.
"""

from __future__ import annotations

import contextlib
import hashlib
import multiprocessing
import os
import signal
import socket
import sys
import threading
import time
from collections.abc import Mapping
from pathlib import Path

from filelock import FileLock, Timeout
from usher_client import Seat, SessionRevoked

from orchestration import seat_words, signals
from orchestration.credits import Credits
from orchestration.patience import Say
from orchestration.places import private_folder, state_home
from orchestration.seat_keeper import NoSeat, SeatKeeper
from orchestration.tiers import Feature, NotInPlan, refusal
from orchestration.tools.writing import replace

from .seat_file import SeatFile, State
from .shared_credits import CreditsServer, SharedCredits

TURN_SECONDS = 0.5
"""How often a worker looks for the lock, and how soon it ends when its server is gone."""
RETRY_SECONDS = 15.0
PLAN_SECONDS = 300.0
"""How often an excluded server reads the plan without a command. A load balancer sends none while `/ready` fails."""


class SharedSeat(SeatKeeper):
    """The server's seat, as each worker sees it."""

    pauses = False

    def __init__(self, environment: Mapping[str, str]) -> None:
        super().__init__(environment)
        self.way_on = "To request a new one, call POST /api/v1/license, or restart the server with `coditect serve`."
        folder = private_folder(state_home(environment) / "servers")
        self._lock = FileLock(folder / f"{server()}.lock")
        self._starting = FileLock(folder / "start.lock")
        self._file = SeatFile(folder / f"{server()}.json")
        self._revocation = revocation_file(environment)
        self._request = folder / f"{server()}.requested"
        self._command = folder / f"{server()}.wanted"
        # The message of the plan for which the seat was given back, and the last one that was printed.
        self._excluded = self._printed = ""
        self._recording = threading.Lock()
        self._writing = threading.Lock()
        self._has_lock = False
        self._credits: CreditsServer | None = None
        self._recorded: Seat | None = None
        self._ended = threading.Event()
        self._turn = threading.Thread(target=self._take_turn, name="shared-seat", daemon=True)
        self.report_to(lambda _: self._write())

    def begin(self) -> None:
        """Look for the lock until the worker ends."""
        self._forget_killed_server()
        self._turn.start()

    def standing(self) -> tuple[bool, str]:
        """Whether commands may run, and why or why not."""
        state = self._file.read()
        return state.licensed and not state.excluded, state.excluded or state.detail

    def warning(self) -> str:
        """Why the server's seat is in its grace, or that the license has ended; otherwise an empty text."""
        return self._file.read().warning

    def require(self, say: Say = lambda _: None) -> None:  # noqa: ARG002 - this never waits
        """Return if the server holds a seat whose plan includes the REST mode."""
        state = self._file.read()
        if state.excluded:
            with contextlib.suppress(OSError):
                self._command.touch(0o600)
            raise NotInPlan(state.excluded)
        if not state.licensed:
            raise NoSeat(state.detail)

    def credits(self) -> Credits | None:
        """The credits of the worker with the lock."""
        if self._has_lock:
            return super().credits()
        contact = self._file.read().credits
        return SharedCredits(contact) if contact else None

    def allow_request(self) -> None:
        """A person wants a seat again. The worker with the lock requests it in its next turn."""
        self._revocation.unlink(missing_ok=True)
        self._request.touch(0o600)

    def release(self) -> None:
        """A request ends; the seat is the server's and stays."""

    def end(self) -> None:
        """The worker ends: give the seat back if it is here."""
        self._ended.set()
        self._turn.join()

    def _forget_killed_server(self) -> None:
        """Remove a state file whose writer was killed. The next server can have the same name.

        The second lock makes a worker that starts at the same time wait until the file is gone.
        """
        with self._starting, contextlib.suppress(Timeout), self._lock.acquire(timeout=0):
            self._file.remove()

    def _take_turn(self) -> None:
        while not self._ended.is_set():
            try:
                with self._lock.acquire(timeout=TURN_SECONDS):
                    self._hold()
            except Timeout:
                continue

    def _hold(self) -> None:
        self._has_lock = True
        retry_at = 0.0
        asked_at = time.monotonic()
        while not self._ended.is_set():
            if self._record_revocation():
                super().release()  # From here on, only the file blocks requests.
            is_needed = self._is_unconfirmed if (is_requested := _take(self._request)) else self._is_due
            if _take(self._command):
                retry_at = min(retry_at, asked_at + RETRY_SECONDS)
            if self._is_blocked():
                retry_at = 0.0
            # The SDK keeps the seat and reports what changes; this only asks after a refusal or with a new key.
            elif is_needed() and (is_requested or time.monotonic() >= retry_at or self._has_new_settings()):
                self._ask(is_needed)
                asked_at, self._excluded = time.monotonic(), ""
                retry_at = 0.0 if self.entitled else asked_at + RETRY_SECONDS
            if self._release_if_excluded():
                retry_at = time.monotonic() + PLAN_SECONDS
            self._write()
            self._ended.wait(TURN_SECONDS)
        self._record_revocation()
        super().release()
        # The SDK's thread may report after this. By then the file can belong to another worker.
        with self._writing:
            self._has_lock = False
            self._file.remove()

    def _release_if_excluded(self) -> bool:
        """Give back a seat whose plan excludes the REST mode, and say so once; whether there was one."""
        if not self.entitled:
            return False
        self._excluded = refusal(Feature.REST_API, self, self._environment)
        if self._excluded and self._excluded != self._printed:
            with contextlib.suppress(OSError):
                sys.stderr.write(f"The server runs no commands and holds no license seat. {self._excluded}\n")
        self._printed = self._excluded
        if self._excluded:
            super().release()
        return bool(self._excluded)

    def _record_revocation(self) -> bool:
        """Write the file once for a revoked seat; whether that is done. If it fails, the seat still blocks requests."""
        with self._recording, contextlib.suppress(OSError):
            if self.revoked and self._recorded is not self.seat:
                replace(self._revocation, self._tried.encode())
                self._recorded = self.seat
        return self.revoked and self._recorded is self.seat

    def _is_blocked(self) -> bool:
        """Whether a person has ended a session that had the present settings."""
        try:
            if self._revocation.read_text("utf-8") == self._settings():
                return True
            self._revocation.unlink()
        except OSError:
            pass
        return False

    def _write(self) -> None:
        """The SDK's thread writes too. Without the lock, a state that was read earlier could be written later."""
        with self._writing:
            if self._has_lock:
                self._write_state()

    def _write_state(self) -> None:
        self._record_revocation()  # First, so that `allow_request` works as soon as a caller sees the state.
        excluded = refusal(Feature.REST_API, self, self._environment) or ("" if self.entitled else self._excluded)
        detail = seat_words.lost(SessionRevoked(""), self.way_on) if self._is_blocked() else self.sentence()
        contact = ""
        if super().credits() is not None:
            # On a full disk, there is no socket until a later turn.
            with contextlib.suppress(OSError):
                self._credits = self._credits or CreditsServer(super().credits)
            contact = self._credits.contact if self._credits else "none"
        self._file.write(State(self.entitled, detail, excluded, super().warning(), contact))


def _take(file: Path) -> bool:
    """Delete a file that another worker may have made; whether it existed."""
    try:
        file.unlink()
    except OSError:
        return False
    return True


def revocation_file(environment: Mapping[str, str]) -> Path:
    """The file that exists after a person has ended this server's session."""
    return state_home(environment) / "servers" / f"{server()}.revoked"


def server() -> str:
    """A name that all workers of one server share, and no other server that sees the same folder."""
    parent = multiprocessing.parent_process()
    process = parent.pid if parent is not None else os.getppid() if "gunicorn" in sys.modules else os.getpid()
    name = Path(os.environ.get("CODITECT_SERVER") or str(process)).name
    return f"{name}-{hashlib.sha256(os.fsencode(_process_space())).hexdigest()[:16]}"


def _process_space() -> str:
    """Where process ids are unique: in one container of one running system. Every container has a process 1."""
    try:
        return f"{Path('/proc/sys/kernel/random/boot_id').read_text()} {Path('/proc/self/ns/pid').readlink()}"
    except OSError:
        return socket.gethostname()


def end_with_server() -> None:
    """End this worker in order when its window is closed, or its server was killed."""
    signals.handle(signals.HANG_UP, lambda *_: signal.raise_signal(signal.SIGTERM))
    parent = multiprocessing.parent_process()
    if parent is None:
        return

    def watch() -> None:
        parent.join()
        os.kill(os.getpid(), signal.SIGTERM)

    threading.Thread(target=watch, name="server-watch", daemon=True).start()
