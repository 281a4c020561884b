"""The permit files: one for each license of a machine, shared by all its programs.

A file's name does not depend on the key or the hardware, so the file survives a new key and a replaced part. Readers
list the directory. Any program may write a file, and holds its lock only during the write.
"""

from __future__ import annotations

import contextlib
import json
import os
import time
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any, Callable, Dict, Iterator, List, Mapping, Optional, Tuple

from ._actions import UNSAVED
from ._allowance import Display, Verifier
from ._ed25519 import decode
from ._errors import ConfigurationError
from ._files import BROKEN, erase, make_directory, read_private, replace_private
from ._high_water_mark import HighWaterMark, Jump
from ._kept_key import KeptKey
from ._log import log
from ._machine import prefix
from ._permit import HeldPermit, Issue, Permit
from ._store import (
    StateName,
    _decoded,
    _encoded,
    _FileLock,
    _high_water_mark_from_json,
    _high_water_mark_to_json,
    is_empty,
)
from ._system_files import is_of_administrator

LOCK_SECONDS = 1.0
# The kinds of file that one permit can have. Release 0.3.0 knows only the first, so it cannot use a stopped permit.
_VALID, _STOPPED, _JUMP = "permit", "stopped", "jump"


def key_hash(key: str) -> str:
    """Return the hash under which a permit file records the key that acquired the permit."""
    return StateName("permit key", key, "", "").stem


class PermitFiles:
    """The permits of this machine that verify under the application's root."""

    def __init__(self, directory: Optional[Path], verifier: Verifier, system: Optional[Path] = None) -> None:
        """If `directory` is None, nothing is stored. `system` is the directory for all accounts."""
        self._directory = directory
        self._verifier = verifier
        self._system = None if system is None else PermitFiles(system, verifier)
        self._has_warned = False

    def of_application(self, key: str) -> List[HeldPermit]:
        """Return the permits of the application's product, or else of the key's prefix; the latest comes first."""
        return [held for held in self._all() if self._verifier.product or held.prefix == prefix(key)]

    def of_license(self, license_id: str) -> Optional[HeldPermit]:
        """Return the permit of a license."""
        return next((held for held in self._all() if held.permit.claims.lic == license_id), None)

    def is_of_other_hardware(self, key: str) -> bool:
        """Return whether this key has permits here, all of which are for other machines."""
        found = []
        for body, said in stored_permits(self._directory):
            with contextlib.suppress(*BROKEN):
                if body["key"] == key_hash(key):
                    found.append(self._is_for_this_machine(said))
        return bool(found) and not any(found)

    def why_none(self, key: str) -> str:
        """If an unusable file was probably the application's paid permit, return an explanation. Else return ""."""
        product, parts = self._verifier.product, self._verifier.parts
        for files in filter(None, (self, self._system)):
            for body, said in stored_permits(files._directory):
                with contextlib.suppress(*BROKEN):
                    is_ours = said["aud"] == product if product else body["prefix"] == prefix(key)
                    has_part = any(parts.named_by(said["lic"], said["hw"]))
                    has_ended = _exists(self._path("returned", StateName("returned", said["lic"], "", "").stem))
                    if is_ours and has_part and not (said.get("trial") or has_ended or self._is_for_this_machine(said)):
                        return "This computer was activated, but too much of its hardware has changed."
        if any(_is_forbidden(self._path(_VALID, name)) for name in _names(self._directory)):
            return f"An activation in {self._directory} belongs to another account, and cannot be read."
        own = self._damage("the license server can restore it")
        return own or (self._system._damage("an administrator can activate it again") if self._system else "")

    def _damage(self, remedy: str) -> str:
        """Describe a permit that has no intact file, or return "".

        An empty file may belong to a deactivated permit, because a file that cannot be deleted is emptied.
        """
        found = [
            {_condition(self._path(kind, name), kind) for kind in (_VALID, _STOPPED)}
            for name in _names(self._directory)
        ]
        for damage in ("damaged", "empty"):
            if any(damage in conditions and "intact" not in conditions for conditions in found):
                return (
                    f"An activation in {self._directory} is {damage}. Unless this computer was deactivated, {remedy}."
                )
        return ""

    def add(self, permit: Permit, high_water_mark: HighWaterMark, key: str, code: Optional[str] = None) -> HeldPermit:
        """Store a permit that was acquired or imported with `key`, and return the file's resulting content."""
        held = HeldPermit(self._prepare(permit), permit, high_water_mark, key_hash(key), prefix(key))
        if not permit.claims.trial:
            with contextlib.suppress(OSError, ValueError):
                erase(self._deactivation())
        with self._locked(held.name):
            stored = self._read(held.name)
            if stored is not None:
                held = replace(stored.renewed(permit, high_water_mark), key=held.key, prefix=held.prefix)
            if code is not None and code not in held.return_codes:
                held = replace(held, return_codes=(*held.return_codes, code))
            self._write(held)
        return held

    def adopt(self, held: HeldPermit) -> HeldPermit:
        """Give this account its own copy of a permit for all accounts."""
        if not held.is_shared:
            return held
        held = replace(held, name=self._prepare(held.permit), is_shared=False)
        with self._locked(held.name):
            stored = self._read(held.name)
            if stored is not None and stored.permit.claims.iat >= held.permit.claims.iat:
                return stored
            self._write(held)
        return held

    def share(self, permit: Permit, high_water_mark: HighWaterMark, key: str) -> None:
        """Store a permit for all accounts. Raise `ConfigurationError` if that fails."""
        if self._system is None:
            return
        name = next((held.name for held in self._shared(permit)), _usual_name(permit))
        body = _encoded(
            _body_of(HeldPermit(name, permit, high_water_mark, "", prefix(key))), StateName(_VALID, "", "", "")
        )
        try:
            replace_private(self._system._path(_VALID, name), body, is_for_all=True)
        except (OSError, ValueError) as error:
            failure = ConfigurationError(f"The activation for all accounts cannot be stored: {error}.")
            raise failure._for_user(UNSAVED, "retry") from error

    def _shared(self, of_license: Optional[Permit] = None) -> Iterator[HeldPermit]:
        system = self._system
        if system is None:
            return
        for name in _names(system._directory):
            held = system._read_as(_VALID, name) if is_of_administrator(system._path(_VALID, name)) else None
            if held is not None and (of_license is None or held.permit.claims.lic == of_license.claims.lic):
                yield replace(held, high_water_mark=replace(held.high_water_mark, jump=None), is_shared=True)

    def _prepare(self, permit: Permit) -> str:
        """Create the directory, and return the name of the permit's files."""
        if self._directory is None:
            return _usual_name(permit)
        with self._quietly():
            make_directory(self._directory)
        known = next((held.name for held in self._own() if held.permit.claims.lic == permit.claims.lic), None)
        if known is None and _is_forbidden(self._path(_VALID, _usual_name(permit))):
            # Accounts that share the directory must not replace each other's files.
            return os.urandom(16).hex()
        return known or _usual_name(permit)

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
        """Return whether the permit's file exists. After an I/O error, the file counts as existing."""
        # Check `_VALID` twice, because another program may be moving the permit between the two files.
        return self._directory is not None and any(
            _exists(self._path(kind, held.name)) for kind in (_VALID, _STOPPED, _VALID)
        )

    def is_gone(self, held: HeldPermit) -> bool:
        """Return whether the permit's file was deleted. A missing directory may be an unreachable share, so it does not
        count.
        """
        if self._directory is None or self.has(held):
            return False
        # Check the file again, because the directory may have become reachable just now.
        return os.path.isdir(self._directory) and not self.has(held)  # noqa: PTH112 - never raises

    def has_wait(self, held: HeldPermit) -> bool:
        """Return whether the permit's file has the same `waited` as `held`."""
        stored = self._read(held.name)
        return stored is not None and stored.waited == held.waited

    def end(self, held: HeldPermit) -> None:
        """Delete a permit that the server has ended, unless another program has stored a newer one."""
        if self._directory is None:
            return
        with self._locked(held.name):
            stored = self._read(held.name)
            if stored is not None and not stored.permit.follows(held.permit):
                with self._quietly():
                    self._record_end(held.permit, held.permit.claims.act)
                with self._quietly():
                    self._erase(held.name, _VALID, _STOPPED, _JUMP)

    def record_deactivation(self) -> None:
        """Record that a person has deactivated this computer. This only improves the error message of a later start."""
        with contextlib.suppress(OSError, ValueError):
            replace_private(self._deactivation(), "{}")

    def was_deactivated(self) -> bool:
        """Return whether a person has deactivated this computer since a paid permit was last stored."""
        with contextlib.suppress(OSError, ValueError):
            return bool(read_private(self._deactivation()))
        return False

    def _deactivation(self) -> Path:
        verifier = self._verifier
        if verifier.product is None:
            raise FileNotFoundError("the application names no product")
        name = StateName("deactivated", verifier.product, min(verifier.roots), verifier.parts.header)
        return self._path("deactivated", name.stem)

    def kept_key(self, permit: Permit) -> KeptKey:
        """Return the key files of the permit's product, even if this program names no product."""
        return KeptKey(self._directory, permit.claims.aud, self._verifier.roots)

    def give_up(self, held: HeldPermit, *, is_ended_by_server: bool = False) -> None:
        """Delete a permit, and record its end so that it cannot be imported again; or raise `ConfigurationError`.

        If the server has ended the permit, it is deleted even without that record. Its kept key is deleted too,
        because the next start would activate this machine again.
        """
        if self._directory is None:
            return
        kept = self.kept_key(held.permit)
        if (key := kept.read()) and key_hash(key) == held.key:
            kept.give_up()
        try:
            self._delete(self.adopt(held), is_ended_by_server=is_ended_by_server)
        except OSError as error:
            raise ConfigurationError(f"The activation in {self._directory} cannot be deleted: {error}.") from error

    def _delete(self, held: HeldPermit, *, is_ended_by_server: bool) -> None:
        license_id, unrecorded = held.permit.claims.lic, None
        # The license's record is about to be replaced, and may be all that disables an earlier permit.
        for earlier in filter(None, map(self._read, _names(self._directory))):
            if earlier.permit.claims.lic == license_id and self.has_ended(earlier.permit):
                self._erase(earlier.name, _VALID, _STOPPED, _JUMP)
        with self._locked(held.name):
            permit = (self._read(held.name) or held).permit
            try:
                self._record_end(permit, permit.claims.act)
                self._record_end(permit, "")
            except OSError as error:
                if not is_ended_by_server:
                    raise
                unrecorded = error
            self._erase(held.name, _VALID, _STOPPED, _JUMP)
        for shared in self._shared(permit):
            # A failure is harmless, because each account then learns of the deactivation at its next check.
            with contextlib.suppress(OSError):
                (self._system or self)._erase(shared.name, _VALID)
        if unrecorded and self.of_license(license_id):
            raise unrecorded

    def was_given_up(self, permit: Permit) -> bool:
        """Return whether this machine has returned this permit, or a later one of its license."""
        last = self._last_ended(permit, "")
        return self.has_ended(permit) or (last is not None and not permit.issue.follows(last))

    def has_ended(self, permit: Permit) -> bool:
        """Return whether this permit, or a later one of its activation, was returned or was ended by the server."""
        last = self._last_ended(permit, permit.claims.act)
        # The license's record must match exactly, because it may come from another machine that shares the directory.
        return permit.issue == self._last_ended(permit, "") or (last is not None and not permit.issue.follows(last))

    def _last_ended(self, permit: Permit, activation: str) -> Optional[Issue]:
        with contextlib.suppress(*BROKEN):
            last = json.loads(read_private(self._returned(permit, activation)))
            return Issue(str(last["iss"]), int(last["seq"]), int(last["iat"]))
        return None

    def _record_end(self, permit: Permit, activation: str) -> None:
        replace_private(self._returned(permit, activation), json.dumps(asdict(permit.issue)))

    def _returned(self, permit: Permit, activation: str) -> Path:
        return self._path("returned", StateName("returned", permit.claims.lic, activation, "").stem)

    def _path(self, kind: str, name: str) -> Path:
        if self._directory is None:
            raise FileNotFoundError("there is no state directory")
        return self._directory / f"{kind}-{name}.json"

    def _body(self, kind: str, name: str) -> Dict[str, Any]:
        return _decoded(self._path(kind, name), StateName(kind, "", "", ""))

    def _write_body(self, kind: str, name: str, body: Mapping[str, Any]) -> None:
        replace_private(self._path(kind, name), _encoded(body, StateName(kind, "", "", "")))

    def _erase(self, name: str, *kinds: str) -> None:
        for kind in kinds:
            with contextlib.suppress(FileNotFoundError):
                erase(self._path(kind, name))

    def _own(self) -> Iterator[HeldPermit]:
        return (held for held in map(self._read, _names(self._directory)) if held and not self.has_ended(held.permit))

    def _all(self) -> List[HeldPermit]:
        found = list(self._own())
        for shared in self._shared():
            own = next((held for held in found if held.permit.claims.lic == shared.permit.claims.lic), None)
            if self.has_ended(shared.permit) or (own and own.permit.claims.iat >= shared.permit.claims.iat):
                continue
            if own is None:
                found.append(shared)
            else:
                found[found.index(own)] = replace(shared, key=own.key, return_codes=own.return_codes)
        return sorted(found, key=lambda held: (held.stopped is not None, -held.permit.claims.iat))

    def _read(self, name: str) -> Optional[HeldPermit]:
        valid, stopped = self._read_as(_VALID, name), self._read_as(_STOPPED, name)
        return valid if stopped is None or (valid and valid.permit.follows(stopped.permit)) else stopped

    def _read_as(self, kind: str, name: str) -> Optional[HeldPermit]:
        try:
            return self._held(name, self._body(kind, name))
        except FileNotFoundError:
            return None
        except (*BROKEN, IndexError) as error:
            # Log at debug level only, because files of other vendors and products are normal in this directory.
            log.debug("The file %s-%s is not used: %s", kind, name, error)
            return None

    def _is_for_this_machine(self, said: Mapping[str, Any]) -> bool:
        return self._verifier.parts.has_permit(said["lic"], said["hw"])

    def _jump(self, name: str, issue: Issue) -> Optional[Jump]:
        with contextlib.suppress(*BROKEN):
            body = self._body(_JUMP, name)
            if body["permit"] == asdict(issue):
                return Jump(float(body["before"]), float(body["seconds"]), bool(body["is_forgiven"]))
        return None

    def _held(self, name: str, body: Dict[str, Any]) -> Optional[HeldPermit]:
        token, chain = str(body["permit"]), tuple(map(str, body["chain"]))
        # Compare the hardware before verifying. A shared home directory has many permits, and signature checks are
        # slow.
        said = _unverified(token)
        if not self._is_for_this_machine(said):
            return None
        claims, shown = self._verifier.verify_permit(token, chain, said["iat"]), body["display"]
        display = Display(**{member: shown.get(member) for member in Display.__dataclass_fields__})
        permit = Permit(claims, token, chain, display, shown.get("renewal_url"))
        return HeldPermit(
            name,
            permit,
            replace(_high_water_mark_from_json(body["mark"]), jump=self._jump(name, permit.issue)),
            str(body["key"]),
            str(body["prefix"]),
            None if body["waited"] is None else float(body["waited"]),
            tuple(map(str, body["return_codes"])),
            body.get("stopped"),
            None if body.get("tried") is None else float(body["tried"]),
        )

    def _write(self, held: HeldPermit) -> None:
        permit = held.permit
        body = _body_of(held)
        if self._directory is None:
            return
        jump = held.high_water_mark.jump
        with self._quietly():
            if jump is not None and jump != self._jump(held.name, permit.issue):
                self._write_body(_JUMP, held.name, {"permit": asdict(permit.issue), **asdict(jump)})
        with self._quietly():
            if held.stopped is None:
                self._write_body(_VALID, held.name, body)
                self._erase(held.name, _STOPPED)
                return
            try:
                self._write_body(_STOPPED, held.name, {**body, "stopped": held.stopped})
            finally:
                self._erase(held.name, _VALID)

    @contextlib.contextmanager
    def _locked(self, name: str) -> Iterator[None]:
        """Lock the permit's files, or continue unlocked after a timeout. Atomic writes keep the files intact."""
        lock, deadline = None, time.monotonic() + LOCK_SECONDS
        with contextlib.suppress(OSError, ValueError):
            while self._directory is not None and time.monotonic() < deadline:
                lock = _FileLock.take(self._directory / f"{_VALID}-{name}.lock")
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


def stored_permits(directory: Optional[Path]) -> Iterator[Tuple[Dict[str, Any], Dict[str, Any]]]:
    """Yield the body and the claims of each permit's file. Nothing is verified."""
    for name in _names(directory):
        for kind in (_VALID, _STOPPED):
            with contextlib.suppress(*BROKEN, IndexError):
                body = _decoded((directory or Path()) / f"{kind}-{name}.json", StateName(kind, "", "", ""))
                yield body, {**_unverified(body["permit"])}


def _names(directory: Optional[Path]) -> List[str]:
    try:
        files = [] if directory is None else os.listdir(directory)  # noqa: PTH208 - it is faster
    except (OSError, ValueError):
        return []
    split = (file[:-5].partition("-") for file in files if file.endswith(".json"))
    return sorted({name for kind, _, name in split if kind in (_VALID, _STOPPED)})


def _condition(path: Path, kind: str) -> Optional[str]:
    """Return `intact`, `damaged` or `empty`; None if the file cannot be read."""
    try:
        _decoded(path, StateName(kind, "", "", ""))
    except OSError:
        return None
    except BROKEN:
        return "empty" if is_empty(path) else "damaged"
    return "intact"


def _usual_name(permit: Permit) -> str:
    return StateName("permit", permit.claims.lic, permit.claims.act, "").stem


def _body_of(held: HeldPermit) -> Dict[str, Any]:
    return {
        "permit": held.permit.token,
        "chain": list(held.permit.chain),
        "display": {**held.permit.display.to_json(), "renewal_url": held.permit.renewal_url},
        "mark": _high_water_mark_to_json(held.high_water_mark),
        "key": held.key,
        "prefix": held.prefix,
        "waited": held.waited,
        "return_codes": list(held.return_codes),
        **({} if held.tried is None else {"tried": held.tried}),
    }


def _is_forbidden(path: Path) -> bool:
    try:
        read_private(path)
    except (OSError, ValueError) as error:
        return isinstance(error, PermissionError)
    return False


def _unverified(token: str) -> Any:
    return json.loads(decode(token.split(".")[1]) or b"")


def _exists(path: Path) -> bool:
    try:
        path.stat()
    except (FileNotFoundError, NotADirectoryError, ValueError):
        return False
    except OSError:
        return True
    return not is_empty(path)
