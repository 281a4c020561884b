"""The state file: the last token and how much of it is used up, so that a restart without a network works within grace.

There is one file per license key, machine, product and named instance. Only its owner can read it, and it is replaced
atomically. It never contains the license key. A keyed checksum protects its content: a damaged or edited file counts as
no file. Deleting the file deletes the token too, so nobody gains time by that. A file that cannot be deleted is
emptied.

If the plan allows an offline start, a release renames the file instead of deleting it. Earlier versions do not know
that name, and would not delete the token after a refusal.

Several processes can share the file. The process that holds the lock beside it is the owner: only the owner writes the
file, and only the owner takes over the session of a process that has crashed. The system releases the lock when the
process ends, and the next process that asks becomes the owner.

On a file system without locks (some network homes), a client cannot know whether the process that wrote the file still
runs. There every process writes, the last one wins, and no session is taken over: it ends with its ttl.
"""

from __future__ import annotations

import contextlib
import errno
import hashlib
import hmac
import json
import os
import sys
import threading
from pathlib import Path
from typing import Any, Dict, Iterator, Mapping, Optional, Sequence, Set

from . import _pasted
from ._allowance import Allowance, Verifier
from ._clock import Clock, Reading
from ._errors import SignatureInvalid
from ._files import (
    BROKEN,
    erase,
    is_open_elsewhere,
    make_directory,
    open_lock,
    read_private,
    rename,
    replace_private,
)
from ._frozen import frozen
from ._log import log
from ._mark import Mark
from ._messages import Deleted
from ._variables import STATE_VARIABLES, find

VERSION = 1


@frozen
class Record:
    """The content of the file."""

    allowance: Allowance
    mark: Mark
    instance: str
    is_kept: bool = False
    """Whether its session was released, and the token is kept for an offline start."""


class StateName:
    """What a state file belongs to. Its name and the key of its checksum follow from that."""

    def __init__(self, license_key: str, hardware_id: str, product: str, instance: str) -> None:
        """Take the four texts as they are: other spellings belong to other files."""
        scope = json.dumps([license_key, hardware_id, product, instance]).encode("utf-8")
        self.stem = hashlib.sha256(scope).hexdigest()[:32]
        self._key = hashlib.sha256(b"usher state file v1\0" + scope).digest()

    def checksum(self, body: object) -> str:
        """Return the keyed checksum of a file's body."""
        text = json.dumps(body, sort_keys=True, separators=(",", ":"))
        return hmac.new(self._key, text.encode("utf-8"), hashlib.sha256).hexdigest()


def default_directory(env: Mapping[str, str]) -> Optional[Path]:
    """Return the platform's directory for such files; None if this user has none."""
    given = find(env, STATE_VARIABLES)
    if given is not None:
        return _pasted.path(given.text)
    if sys.platform == "win32":
        return Path(env["LOCALAPPDATA"]) / "usher" if env.get("LOCALAPPDATA") else None
    if env.get("XDG_STATE_HOME"):
        return Path(env["XDG_STATE_HOME"]) / "usher"
    try:
        home = Path.home()
    except RuntimeError:
        return None
    return home / "Library/Application Support/usher" if sys.platform == "darwin" else home / ".local/state/usher"


class Store:
    """The state file of one seat. All methods may be called from any thread."""

    def __init__(self, directory: Optional[Path], name: StateName, former: Sequence[StateName] = ()) -> None:
        """Open nothing yet. Without a directory nothing is kept. `former` are names that earlier versions used."""
        self._directory = directory
        self._name = name
        self._former = former
        self._path = None if directory is None else directory / f"{name.stem}.json"
        self._guard = threading.RLock()
        self._lock: Optional[_FileLock] = None
        self._is_closed = False
        self._closed = False
        self._is_forgotten = False
        # The last token that was loaded or saved. Any other is a new grant.
        self._token: Optional[str] = None
        self._warned: Set[str] = set()
        self.computer: Optional[str] = None
        """The machine's mark, if a variable names it. Another computer can have that name, but not its token."""
        self.is_shared = False
        """Whether another process owned the file at the last attempt to take it."""

    @property
    def path(self) -> Optional[Path]:
        """The file's path."""
        return self._path

    def own(self) -> bool:
        """Become the owner if there is none. Return whether no other process can be using the file now."""
        with self._guard:
            if not self._may_write() or self._lock is None or not self._lock.is_exclusive:
                return False
            self._adopt()
            return True

    def _may_write(self) -> bool:
        if self._path is None or self._closed:
            return False
        if self._lock is None:
            with self._quietly():
                make_directory(self._path.parent)
                self._lock = _FileLock.take(self._path.with_suffix(".lock"))
                self.is_shared = self._lock is None
        return self._lock is not None

    def _adopt(self) -> None:
        """Give the file of an earlier version its new name, unless a process still uses it."""
        if self._directory is None or self._path is None or self._is_marked(Deleted.REFUSED):
            return
        stored = [(self._directory / f"{name.stem}.json", self._path, name) for name in self._former]
        for path, to, name in [*stored, *((kept_path(path), kept_path(to), name) for path, to, name in stored)]:
            with contextlib.suppress(*BROKEN):
                if self._path.exists() or kept_path(self._path).exists():
                    return
                lock = _FileLock.take(path.with_suffix(".lock")) if path.exists() else None
                if lock is None:
                    continue
                try:
                    if lock.is_exclusive:
                        replace_private(to, _encoded(_decoded(path, name), self._name))
                        erase(path)
                finally:
                    lock.release()

    def load(self, verifier: Verifier, clock: Clock) -> Optional[Record]:
        """Return the stored or else the kept token, if its file is undamaged and it verifies."""
        if self._path is None:
            return None
        # The owner may move the token to the first file just before the second is read.
        for path in (self._path, kept_path(self._path), self._path):
            try:
                if not is_empty(path):
                    record = self._read(path, verifier, clock)
                    self._token = record.allowance.token
                    return None if record.allowance.starts_offline and self._is_marked(Deleted.REFUSED) else record
            except FileNotFoundError:
                continue
            except BROKEN as error:
                # A token never outlasts its certificate, so this is a usual end.
                has_ended = isinstance(error, SignatureInvalid) and error.reason == "certificate_expired"
                (log.info if has_ended else log.warning)("The state file %s is not used: %s", path, error)
                break
        return None

    def _read(self, path: Path, verifier: Verifier, clock: Clock) -> Record:
        body = _decoded(path, self._name)
        if self.computer and body.get("computer", self.computer) != self.computer:
            raise ValueError("it belongs to another computer")
        mark = _mark_from_json(body["mark"])
        # The clocks are read after the file. A mark from a later moment would look like a restart of the machine.
        allowance = Allowance.from_json(body["grant"], verifier, mark.reached_by(clock.now()))
        return Record(allowance, mark, str(body["instance"]), is_kept=path != self._path)

    def save(self, record: Record) -> None:
        """Replace the file unless another process owns it. Each cause of a failure is logged once."""
        with self._guard:
            if self._path is None or self._is_closed:
                return
            if record.allowance.token != self._token:
                self._token = record.allowance.token
                with contextlib.suppress(OSError, ValueError):
                    _mark_deleted(self._path, None)
            if not self._may_write():
                return
            body = {
                "grant": record.allowance.to_json(),
                "mark": _mark_to_json(record.mark),
                "instance": record.instance,
                **({"computer": self.computer} if self.computer else {}),
            }
            with self._quietly():
                replace_private(self._path, _encoded(body, self._name))
                with contextlib.suppress(FileNotFoundError):
                    erase(kept_path(self._path))

    def why_empty(self) -> Optional[Deleted]:
        """Return why the last token was deleted, if that is known."""
        return next((why for why in Deleted if self._is_marked(why)), None)

    def _is_marked(self, why: Deleted) -> bool:
        return self._path is not None and os.path.exists(self._path.with_suffix(f".{why.value}"))  # noqa: PTH110 - never raises

    def keep(self) -> None:
        """Keep the token for an offline start. Nothing is saved after this. If it cannot be moved, it stays."""
        with self._guard:
            self._is_closed = True
            if self._path is not None and self._lock is not None and not self._is_forgotten:
                with contextlib.suppress(OSError):
                    rename(self._path, kept_path(self._path))

    def forget(self, why: Optional[Deleted] = None) -> bool:
        """Delete the stored token unless another process owns the file; return False if that has failed.

        Nothing is saved after this until `reopened`. Without locks the token may be another process's. That one saves
        it again at its next heartbeat, which is better than keeping a released one.
        """
        with self._guard:
            self._is_closed = True
            if self._path is not None and self._lock is not None and not self._is_forgotten:
                self._is_forgotten = self._erase(self._path, why)
                return self._is_forgotten
            return True

    def forget_without_lock(self) -> None:
        """After a refusal: delete the stored token if the lock cannot be opened, as in a read-only directory."""
        with self._guard:
            if self._path is not None and self._lock is None and not self.is_shared and not self._closed:
                self._erase(self._path, None)

    def discard(self, *, is_for_all: bool) -> None:
        """End the offline start after a refusal. The token of another owner is only marked, if that is possible."""
        with self._guard:
            if self._path is None or self._closed or (self.is_shared and not is_for_all):
                return
            with contextlib.suppress(OSError):
                _mark_deleted(self._path, Deleted.REFUSED)
            if not self.is_shared or not self._is_marked(Deleted.REFUSED):
                self._erase(kept_path(self._path), None)
                self._erase(self._path, None)

    def _erase(self, path: Path, why: Optional[Deleted]) -> bool:
        try:
            erase(path)
        except OSError as error:
            if os.path.isfile(path):  # noqa: PTH113 - never raises
                self._warn(path, "cannot be deleted (%s): its token stays", error)
                return False
        else:
            if why is not None:
                with contextlib.suppress(OSError):
                    _mark_deleted(path, why)
        return True

    @contextlib.contextmanager
    def reopened(self) -> Iterator[None]:
        """Allow a last save and then close, in one step, so that no other thread deletes the token in between."""
        with self._guard:
            self._is_closed = self._is_forgotten = False
            yield
            self.close()

    def reopen(self) -> None:
        """Allow saving again after `close`."""
        with self._guard:
            self._closed = self._is_closed = self._is_forgotten = False

    def close(self) -> None:
        """Give up ownership; nothing is written or deleted after this."""
        with self._guard:
            self._closed = True
            if self._lock is not None:
                self._lock.release()
                self._lock = None

    def after_fork(self) -> None:
        """In a child: close this copy of the lock's descriptor, because the parent still owns the file."""
        self._guard = threading.RLock()
        self.close()

    @contextlib.contextmanager
    def _quietly(self) -> Iterator[None]:
        """A state file that cannot be written must not stop the application: only its offline restart is lost."""
        try:
            yield
        except (OSError, ValueError) as error:
            self._warn(self._path, "cannot be written (%s): a restart without a network may not work", error)

    def _warn(self, path: Optional[Path], what: str, error: BaseException) -> None:
        text = f"The state file %s {what}. {_advice(error)}"
        if text not in self._warned:
            self._warned.add(text)
            log.warning(text, path, error)


def kept_path(state_file: Path) -> Path:
    """Return where the token is kept for an offline start."""
    return state_file.with_suffix(".kept")


def _mark_deleted(state_file: Path, why: Optional[Deleted]) -> None:
    """Leave the empty file by which an offline start can say why it has no token, and no other."""
    for one in Deleted:
        path = state_file.with_suffix(f".{one.value}")
        if one is why:
            path.touch(mode=0o600)
        else:
            path.unlink(missing_ok=True)


def is_empty(path: Path) -> bool:
    """Return whether the file was emptied because it could not be deleted."""
    with contextlib.suppress(OSError, ValueError):
        return path.is_file() and path.stat().st_size == 0
    return False


def _advice(error: BaseException) -> str:
    if is_open_elsewhere(error):
        return "Another program, such as a virus scanner, has the file open."
    if getattr(error, "errno", None) == errno.ENOSPC:
        return "The disk is full."
    return "Set state_dir or USHER_STATE_DIR to a directory that this user can write to."


def _decoded(path: Path, name: StateName) -> Dict[str, Any]:
    """Return the body of an undamaged file."""
    kept = json.loads(read_private(path))
    body: Dict[str, Any] = kept["body"]
    if kept["v"] != VERSION or not hmac.compare_digest(str(kept["mac"]), name.checksum(body)):
        raise ValueError("its checksum is wrong")
    return body


def _encoded(body: Mapping[str, Any], name: StateName) -> str:
    return json.dumps({"v": VERSION, "body": body, "mac": name.checksum(body)})


def _mark_to_json(mark: Mark) -> Dict[str, Any]:
    at = mark.at
    return {
        "reached": mark.reached,
        "unsaved": mark.unsaved,
        "wall": at.wall,
        "boot": at.boot,
        "boot_id": at.boot_id,
    }


def _mark_from_json(kept: Mapping[str, Any]) -> Mark:
    reading = Reading(float(kept["wall"]), float(kept["boot"]), str(kept["boot_id"]))
    return Mark(float(kept["reached"]), reading, float(kept["unsaved"]))


class _FileLock:
    """An exclusive lock, which the system releases when the process ends, however it ends."""

    def __init__(self, descriptor: int, *, is_exclusive: bool) -> None:
        self._descriptor = descriptor
        self.is_exclusive = is_exclusive

    @classmethod
    def take(cls, path: Path) -> Optional[_FileLock]:
        """Take the lock without waiting; None if another process has it. Some file systems have no locks."""
        descriptor = open_lock(path)
        try:
            if sys.platform == "win32":
                import msvcrt

                msvcrt.locking(descriptor, msvcrt.LK_NBLCK, 1)
            else:
                import fcntl

                fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except (BlockingIOError, PermissionError):
            os.close(descriptor)
            return None
        except OSError as error:
            # The file is replaced atomically, so two writers cannot damage it.
            log.info(
                "The file system of %s has no locks (%s): sessions of crashed processes are not reused", path, error
            )
            return cls(descriptor, is_exclusive=False)
        return cls(descriptor, is_exclusive=True)

    def unlock(self) -> None:
        """End the lock and close the descriptor, even if a forked child has a copy of it."""
        if sys.platform != "win32":
            import fcntl

            with contextlib.suppress(OSError):
                fcntl.flock(self._descriptor, fcntl.LOCK_UN)
        self.release()

    def release(self) -> None:
        """Close this descriptor. The lock ends with its last copy."""
        os.close(self._descriptor)
