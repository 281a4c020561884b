"""The files of borrowed seats: one with the return codes, and a state file for each token.

A token is valid only while its code is listed as held. So one atomic write invalidates all tokens, even if a running
application saves a token again afterwards.

The files are named by the key's prefix, so they survive a new license key. A key that was imported from another
system has an arbitrary prefix. Its loans are therefore stored under the product that their token names, and the
codes file of the key's prefix points there.

A loan belongs to the key with which it was stored. For a start with another key, it is only a spare.
"""

from __future__ import annotations

import contextlib
import json
import re
from dataclasses import asdict, dataclass, field, replace
from datetime import date
from pathlib import Path
from typing import Dict, Iterator, List, Optional

from ._actions import UNSAVED
from ._allowance import Verifier
from ._clock import Clock
from ._dates import minute
from ._errors import ConfigurationError
from ._files import BROKEN, make_directory, read_private, replace_private
from ._log import log
from ._machine import License, prefix
from ._messages import HeldLoan
from ._permit_files import key_hash
from ._store import Record, StateName, Store
from ._use import Use, explain_other_loan

# Error messages mention an expired loan for this long after its end.
MENTIONED_SECONDS = 7 * 86_400
PREFIX_CHARACTERS_MAX = 16


@dataclass(frozen=True, repr=False)
class Codes:
    """This machine's return codes: of the open request, of the held loans, and of the returned loans."""

    requested: Optional[str] = None
    held: List[str] = field(default_factory=list)
    returned: List[str] = field(default_factory=list)
    keys: Dict[str, str] = field(default_factory=dict)
    """The hash of each held loan's key, by its code. A loan without one serves every key."""


def product_prefix(product: str) -> str:
    """Return the key prefix that a product usually has."""
    return re.sub(r"[^A-Za-z0-9]", "", product).upper()[:PREFIX_CHARACTERS_MAX]


class LoanFiles:
    """The loans of one product on this machine."""

    def __init__(self, directory: Path, key_prefix: str, hardware_id: str, key: Optional[str]) -> None:
        self.prefix = key_prefix
        self.key = key
        """The hash of the key whose loans are used. With None, all are."""
        self.spares: List[HeldLoan] = []
        """The result of `find_spares`."""
        self._directory = directory
        self._scope = (key_prefix, hardware_id, "loan")
        self._path = directory / f"loans-{StateName(*self._scope, '').stem}.json"
        self._user: Optional[tuple[str, Store]] = None
        self.has_unusable = False
        """Whether `latest` skipped a loan that is still valid."""
        self.other_loan: Optional[str] = None
        """The error text about the first valid loan that does not cover the requested units."""

    @classmethod
    def find(cls, directory: Path, license_: License, hardware_id: str) -> LoanFiles:
        """Return the loan files of the key's prefix, following `moved_to`. Fall back to the product's prefix."""
        own = cls(directory, prefix(license_.key), hardware_id, key_hash(license_.key))
        with contextlib.suppress(*BROKEN):
            if not own._path.exists() and license_.product:
                of_product = own.under(product_prefix(license_.product))
                return of_product if of_product._path.exists() else own
        return own.followed()

    def followed(self) -> LoanFiles:
        """Return the files that `moved_to` names, or else these."""
        with contextlib.suppress(*BROKEN):
            return self.under(str(json.loads(read_private(self._path))["moved_to"]))
        return self

    def under(self, key_prefix: str) -> LoanFiles:
        """Return this machine's files of another prefix."""
        return LoanFiles(self._directory, key_prefix, self._scope[1], self.key)

    def codes(self) -> Codes:
        """Return the codes; none if the file is missing. Raise `ConfigurationError` if it cannot be read."""
        try:
            kept = json.loads(read_private(self._path))
            return Codes(kept["requested"], list(kept["held"]), list(kept["returned"]), dict(kept.get("keys", {})))
        except (FileNotFoundError, NotADirectoryError):
            return Codes()
        except BROKEN as error:
            raise ConfigurationError(
                f"{self._path} cannot be read: {error}. If it is damaged, delete it and have its loans written off."
            ) from error

    def set_codes(self, codes: Codes, moved_to: Optional[str] = None) -> None:
        """Replace the codes, and delete the tokens that are no longer held. A new loan belongs to `key`."""
        pointer, before = {} if moved_to is None else {"moved_to": moved_to}, self.codes()
        dropped = set(before.held) - set(codes.held)
        keys = {code: before.keys.get(code) if code in before.held else self.key for code in codes.held}
        codes = replace(codes, keys={code: key for code, key in keys.items() if key})
        try:
            make_directory(self._directory)
            replace_private(self._path, json.dumps({**asdict(codes), **pointer}))
        except OSError as error:
            failure = ConfigurationError(f"{self._path} cannot be written: {error}. Check USHER_STATE_DIR.")
            raise failure._for_user(UNSAVED, "retry") from error
        for code in dropped:
            with self._store(code) as store:
                store.own()
                store.forget()

    def load(self, code: str, verifier: Verifier, clock: Clock) -> Optional[HeldLoan]:
        """Return the token of a code, if it is undamaged and verifies."""
        with self._store(code) as store:
            record = store.load(verifier, clock)
        return None if record is None else HeldLoan(code, record.allowance, record.high_water_mark)

    def held(self, verifier: Verifier, clock: Clock) -> List[HeldLoan]:
        """Return the held loans, sorted by their end, latest first."""
        loans = filter(None, (self.load(code, verifier, clock) for code in self.codes().held))
        return sorted(loans, key=lambda loan: -loan.allowance.claims.exp)

    def key_of(self, loan: HeldLoan) -> Optional[str]:
        """Return the hash of the key with which a loan was stored, if it is known."""
        with contextlib.suppress(ConfigurationError):
            return self.codes().keys.get(loan.code)
        return None

    def is_of_other_key(self, loan: HeldLoan) -> bool:
        """Return whether a loan is only a spare."""
        return self.key is not None and self.key_of(loan) not in (None, self.key)

    def valid(self, verifier: Verifier, clock: Clock) -> List[HeldLoan]:
        """Return the loans that have not ended, of any key. An unreadable file counts as no loan."""
        with contextlib.suppress(ConfigurationError):
            return [loan for loan in self.held(verifier, clock) if loan.seconds_left(clock.now()) > 0]
        return []

    def find_spares(self, verifier: Verifier, clock: Clock, use: Use, released: Optional[date]) -> None:
        """Set `spares` to the loans of other keys that could start the application."""
        others = filter(self.is_of_other_key, self.valid(verifier, clock))
        self.spares = [
            it for it in others if it.allowance.claims.covers_use(use) and it.allowance.claims.covers(released)
        ]

    def take_spare(self) -> Optional[HeldLoan]:
        """Return the first of `spares` that is free, locked as in `latest`. A later call returns None."""
        spares, self.spares = self.spares, []
        return next((loan for loan in spares if not loan.allowance.claims.sum or self._claim(loan.code)), None)

    def require_none(self, verifier: Verifier, clock: Clock) -> None:
        """Raise an error if the machine has a valid loan."""
        for loan in self.valid(verifier, clock):
            words = f"This computer has a borrowed seat until {minute(loan.allowance.claims.exp)}. Return it first."
            raise ConfigurationError(words)._for_user(words, "retry")

    def latest(self, verifier: Verifier, clock: Clock, use: Use, running: Optional[str] = None) -> Optional[HeldLoan]:
        """Return the loan for `use` that ends last, unless it ended long ago. An unreadable file counts as no loan.

        A loan of another key counts only if its license is `running`, as after the key was replaced.
        A loan whose units add up (the claim `sum`) is locked, so no other process gets it until `leave`.
        """
        try:
            loans, now = self.held(verifier, clock), clock.now()
        except ConfigurationError as error:
            log.info("No borrowed seat is used: %s", error)
            return None
        for loan in loans:
            claims, left = loan.allowance.claims, loan.seconds_left(now)
            if claims.lic != running and self.is_of_other_key(loan):
                continue
            is_suitable = left > -MENTIONED_SECONDS and claims.covers_use(use)
            if is_suitable and (left <= 0 or not claims.sum or self._claim(loan.code)):
                return loan
            self.has_unusable = self.has_unusable or left > 0
            if left > 0 and not is_suitable:
                self.other_loan = self.other_loan or explain_other_loan(claims.use, use)
        return None

    def _claim(self, code: str) -> bool:
        """Lock this loan for this process, and unlock any other loan. Return False if the lock is taken."""
        if self._user is not None and self._user[0] == code:
            return True
        store = Store(self._directory, StateName(*self._scope, f"user {code}"))
        if not store.own():
            store.close()
            return False
        self.leave()
        self._user = (code, store)
        return True

    def leave(self) -> None:
        """Let another process use the loan."""
        user, self._user = self._user, None
        if user is not None:
            user[1].close()

    def after_fork(self) -> None:
        """In a child: close this copy of the lock, because the parent still uses the loan."""
        if self._user is not None:
            self._user[1].after_fork()

    def save(self, loan: HeldLoan) -> None:
        """Store a token, unless another process is storing it at this moment."""
        with self._store(loan.code) as store:
            store.save(Record(loan.allowance, loan.high_water_mark, ""))

    def keep(self, loan: HeldLoan) -> bool:
        """Save the used time of a loan. Return False if the loan was returned. A failed read counts as still held."""
        with contextlib.suppress(ConfigurationError):
            if loan.code not in self.codes().held:
                return False
        self.save(loan)
        return True

    @contextlib.contextmanager
    def _store(self, code: str) -> Iterator[Store]:
        with contextlib.closing(Store(self._directory, StateName(*self._scope, code))) as store:
            yield store
