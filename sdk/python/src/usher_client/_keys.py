"""The keys of an application: the one that the user entered, its kept copy, and the trial's. They select its permit."""

from __future__ import annotations

import contextlib
import json
from dataclasses import dataclass, field
from datetime import date
from pathlib import Path
from typing import List, Optional, Sequence, Tuple

from . import _pasted
from ._clock import Reading
from ._errors import ConfigurationError
from ._files import BROKEN, erase, make_directory, read_private, replace_private
from ._frozen import frozen
from ._log import log
from ._permit import HeldPermit
from ._permit_files import PermitFiles, key_hash
from ._store import StateName
from ._trust import Roots


class KeptKey:
    """The file with the key that the user entered.

    It is named by the product and by each pinned root, so that no other vendor's product of that name sends it.
    """

    def __init__(self, directory: Optional[Path], product: Optional[str], roots: Roots) -> None:
        """Open nothing yet. Without a directory and a product there is no file."""
        self._paths: List[Path] = []
        if directory is not None and product is not None:
            self._paths = [directory / f"key-{StateName('key', product, kid, '').stem}.json" for kid in sorted(roots)]

    def read(self) -> Optional[str]:
        """Return the key; None if there is none or its file is damaged."""
        return next((kept[0] for kept in map(_read, self._paths) if kept), None)

    def read_for(self, hardware: str, permits: PermitFiles) -> Optional[str]:
        """Return the key, unless it has activated only other hardware and was not entered on this one."""
        key, entered_on = next(filter(None, map(_read, self._paths)), (None, None))
        return None if key and entered_on != hardware and permits.is_of_other_hardware(key) else key

    def write(self, key: str, hardware: str) -> None:
        """Keep a key that was entered on this hardware. A failure is logged."""
        try:
            for path in self._paths:
                if _read(path) != (key, hardware):
                    make_directory(path.parent)
                    replace_private(path, json.dumps({"v": 1, "key": key, "hardware": hardware}))
        except (OSError, ValueError) as error:
            log.warning("The license key cannot be kept (%s): the user may have to enter it again", error)

    def forget(self) -> None:
        """Delete the key. Raise `ConfigurationError` if that fails."""
        for path in self._paths:
            try:
                with contextlib.suppress(FileNotFoundError):
                    erase(path)
            except OSError as error:
                raise ConfigurationError(f"The license key in {path} cannot be deleted: {error}.") from error


def _read(path: Path) -> Optional[Tuple[str, object]]:
    with contextlib.suppress(ConfigurationError, *BROKEN):
        kept = json.loads(read_private(path))
        if kept["v"] == 1:
            return _pasted.license_key(kept["key"], "The kept key"), kept.get("hardware")
    return None


@frozen
class Choice:
    """What a start uses."""

    key: Optional[str] = field(repr=False)
    """The key for an acquire."""
    permit: Optional[HeldPermit] = None
    others: Sequence[HeldPermit] = ()
    """The paid permits of other keys, for when this key does not start the application."""
    fallback: Optional[HeldPermit] = None
    """A paid permit that does not cover this build. It is checked before the trial starts."""
    is_for_all_accounts: bool = False
    """Whether the permit that is acquired is stored for all accounts."""


@dataclass(frozen=True, repr=False)
class Keys:
    """The keys in their normal form. `is_kept` is the option `keep_key`."""

    entered: Optional[str]
    trial: Optional[str]
    kept: KeptKey
    is_kept: bool
    is_given: bool
    """Whether the entered key is that of the argument, a variable or the system-wide file."""
    is_argument: bool = False
    file: Optional[Path] = None
    """The system-wide file, if it has a key and neither the argument nor a variable does."""

    @property
    def is_explicit(self) -> bool:
        """Whether the argument or a variable names the key. Its refusal then fails the start."""
        return self.is_given and self.file is None

    @property
    def note(self) -> str:
        """Where the key is from, if the system-wide file has one."""
        if self.file is None or self.entered is None:
            return ""
        if self.is_given:
            return f"The license key is from {self.file}."
        return f"The entered license key is used instead of that in {self.file}, until you deactivate it."

    def choose(self, permits: Sequence[HeldPermit], released: Optional[date], now: Reading) -> Choice:
        """Choose among the application's permits, of which the latest comes first."""

        def permit_of(key: Optional[str]) -> Optional[HeldPermit]:
            return next((held for held in permits if key and held.key == key_hash(key)), None)

        paid = [held for held in permits if not held.permit.claims.trial]
        covering = next((held for held in paid if held.permit.claims.covers(released)), None)
        own, trial = permit_of(self.entered), permit_of(self.trial)
        # Another version of the application may have kept its key.
        is_outdated = not self.is_given and own is not None and not own.permit.claims.covers(released)
        has_trial = self.trial is not None and (trial is None or trial.seconds_left(now) > 0)
        if self.entered is not None and not (is_outdated and (covering or has_trial)):
            return Choice(
                self.entered, own, [] if own and self.is_explicit else [one for one in paid if one is not own]
            )
        if covering or (paid and not has_trial):
            own = covering or paid[0]
            return Choice(None, own, [one for one in paid if one is not own])
        return Choice(self.trial, trial, fallback=next(iter(paid), None))

    def still_has(self, key: str) -> bool:
        """Return whether the key of a start may still be used. A kept key can be deleted while the application runs."""
        return self.is_given or key != self.entered or self.kept.read() == key

    def keep(self, hardware: str) -> None:
        """Keep the entered key, with which a start has succeeded."""
        if self.is_kept and self.is_explicit and self.entered is not None:
            self.kept.write(self.entered, hardware)
