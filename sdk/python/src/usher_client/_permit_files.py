"""The files of permits: one for each license of a machine, shared by all its programs.

A file is not named by the key or the hardware, so it survives a new key and a replaced part. Readers list the files.
Any program may write one, under a lock that it holds only meanwhile.
"""

from __future__ import annotations

import contextlib
import json
import os
import time
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any, Callable, Dict, Iterator, List, Optional

from ._allowance import Display, Verifier
from ._ed25519 import decode
from ._errors import ConfigurationError
from ._files import BROKEN, erase, read_private, replace_private
from ._log import log
from ._machine import prefix
from ._mark import Mark
from ._parts import is_same_machine
from ._permit import HeldPermit, Issue, Permit
from ._store import StateName, _decoded, _encoded, _FileLock, _mark_from_json, _mark_to_json, is_empty

LOCK_SECONDS = 1.0
_CHECKSUM = StateName("permit", "", "", "")


def key_hash(key: str) -> str:
    """Return the value by which a file knows the key that acquired its permit."""
    return StateName("permit key", key, "", "").stem


class PermitFiles:
    """The permits of this machine that verify under the application's root."""

    def __init__(self, directory: Optional[Path], verifier: Verifier) -> None:
        """Open nothing yet. Without a directory nothing is stored."""
        self._directory = directory
        self._verifier = verifier
        self._has_warned = False

    def of_application(self, key: str) -> List[HeldPermit]:
        """Return the permits of the application's product, or else of the key's prefix; the latest comes first."""
        return [held for held in self._all() if self._verifier.product or held.prefix == prefix(key)]

    def of_license(self, license_id: str) -> Optional[HeldPermit]:
        """Return the permit of a license."""
        return next((held for held in self._all() if held.permit.claims.lic == license_id), None)

    def add(self, permit: Permit, mark: Mark, key: str, code: Optional[str] = None) -> HeldPermit:
        """Store a permit that a key has acquired or imported, and return what its file has then."""
        known = self.of_license(permit.claims.lic)
        name = known.name if known else f"permit-{StateName('permit', permit.claims.lic, permit.claims.act, '').stem}"
        held = HeldPermit(name, permit, mark, key_hash(key), prefix(key))
        if self._directory is not None:
            with contextlib.suppress(OSError, ValueError):
                self._directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        with self._locked(name):
            stored = self._read(name)
            if stored is not None:
                newest = held if permit.follows(stored.permit) else stored
                held = replace(stored, permit=newest.permit, mark=newest.mark, key=held.key, prefix=held.prefix)
            if code is not None and code not in held.return_codes:
                held = replace(held, return_codes=(*held.return_codes, code))
            self._write(held)
        return held

    def update(self, held: HeldPermit, change: Callable[[HeldPermit], HeldPermit]) -> HeldPermit:
        """Apply `change` to the file's content, or to `held` if the file is damaged. A missing file stays missing."""
        if not self.has(held):
            return change(held)
        with self._locked(held.name):
            stored = self._read(held.name)
            changed = change(stored or held)
            if changed != stored and self.has(held):
                self._write(changed)
        return changed

    def has(self, held: HeldPermit) -> bool:
        """Return whether its file exists. A failed attempt to find out is not a deletion."""
        if self._directory is None:
            return False
        path = self._directory / f"{held.name}.json"
        try:
            path.stat()
        except (FileNotFoundError, NotADirectoryError, ValueError):
            return False
        except OSError:
            return True
        return not is_empty(path)

    def is_gone(self, held: HeldPermit) -> bool:
        """Return whether its file was deleted. In a directory that is missing too, it may only be out of reach."""
        if self._directory is None or self.has(held):
            return False
        # The directory may have come back just now.
        return os.path.isdir(self._directory) and not self.has(held)  # noqa: PTH112 - never raises

    def has_wait(self, held: HeldPermit) -> bool:
        """Return whether its file has the same `waited`."""
        stored = self._read(held.name)
        return stored is not None and stored.waited == held.waited

    def stop(self, held: HeldPermit) -> None:
        """Delete a permit that the server has stopped, unless another program has stored a newer one."""
        if self._directory is None:
            return
        with self._locked(held.name), self._quietly():
            stored = self._read(held.name)
            if stored is not None and not stored.permit.follows(held.permit):
                erase(self._directory / f"{held.name}.json")

    def give_up(self, held: HeldPermit) -> None:
        """Delete a permit, so that it cannot be imported again. Raise `ConfigurationError` if that fails."""
        if self._directory is None:
            return
        with self._locked(held.name):
            permit = (self._read(held.name) or held).permit
            try:
                replace_private(self._directory / _returned(permit), json.dumps(asdict(permit.issue)))
                with contextlib.suppress(FileNotFoundError):
                    erase(self._directory / f"{held.name}.json")
            except OSError as error:
                raise ConfigurationError(f"The activation in {self._directory} cannot be deleted: {error}.") from error

    def was_given_up(self, permit: Permit) -> bool:
        """Return whether this machine has returned this permit, or a later one of its license."""
        with contextlib.suppress(*BROKEN):
            if self._directory is not None:
                return not permit.issue.follows(Issue(**json.loads(read_private(self._directory / _returned(permit)))))
        return False

    def _all(self) -> List[HeldPermit]:
        try:
            names = [] if self._directory is None else os.listdir(self._directory)  # noqa: PTH208 - it is faster
        except (OSError, ValueError):
            return []
        stems = sorted(name[:-5] for name in names if name.startswith("permit-") and name.endswith(".json"))
        return sorted(filter(None, map(self._read, stems)), key=lambda held: -held.permit.claims.iat)

    def _read(self, name: str) -> Optional[HeldPermit]:
        if self._directory is None:
            return None
        try:
            return self._held(name, _decoded(self._directory / f"{name}.json", _CHECKSUM))
        except (*BROKEN, IndexError) as error:
            # Files of other vendors and products are usual here.
            log.debug("The file %s is not used: %s", name, error)
            return None

    def _held(self, name: str, body: Dict[str, Any]) -> Optional[HeldPermit]:
        token, chain = str(body["permit"]), tuple(map(str, body["chain"]))
        # A home directory that many machines share has many permits, and signatures take the most time.
        said = json.loads(decode(token.split(".")[1]) or b"")
        if not is_same_machine(said["hw"], self._verifier.parts.bound_to(said["lic"])):
            return None
        claims, shown = self._verifier.verify_permit(token, chain, said["iat"]), body["display"]
        display = Display(**{member: shown.get(member) for member in Display.__dataclass_fields__})
        return HeldPermit(
            name,
            Permit(claims, token, chain, display, shown.get("renewal_url")),
            _mark_from_json(body["mark"]),
            str(body["key"]),
            str(body["prefix"]),
            None if body["waited"] is None else float(body["waited"]),
            tuple(map(str, body["return_codes"])),
        )

    def _write(self, held: HeldPermit) -> None:
        permit = held.permit
        body = {
            "permit": permit.token,
            "chain": list(permit.chain),
            "display": {**permit.display.to_json(), "renewal_url": permit.renewal_url},
            "mark": _mark_to_json(held.mark),
            "key": held.key,
            "prefix": held.prefix,
            "waited": held.waited,
            "return_codes": list(held.return_codes),
        }
        if self._directory is not None:
            with self._quietly():
                replace_private(self._directory / f"{held.name}.json", _encoded(body, _CHECKSUM))

    @contextlib.contextmanager
    def _locked(self, name: str) -> Iterator[None]:
        """Files are replaced atomically, so a writer that does not get the lock cannot damage one."""
        lock, deadline = None, time.monotonic() + LOCK_SECONDS
        with contextlib.suppress(OSError, ValueError):
            while self._directory is not None and time.monotonic() < deadline:
                lock = _FileLock.take(self._directory / f"{name}.lock")
                if lock is not None:
                    break
                time.sleep(0.005)
        try:
            yield
        finally:
            if lock is not None:
                lock.unlock()

    @contextlib.contextmanager
    def _quietly(self) -> Iterator[None]:
        try:
            yield
        except (OSError, ValueError) as error:
            if not self._has_warned:
                log.warning("The activation cannot be saved (%s): a start without a network may not work", error)
            self._has_warned = True


def _returned(permit: Permit) -> str:
    return f"returned-{StateName('returned', permit.claims.lic, '', '').stem}.json"
