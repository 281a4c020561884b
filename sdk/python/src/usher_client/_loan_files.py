"""The files of borrowed seats: one with the return codes, and a state file for each token.

A token counts only while its code is listed as held. So one atomic write gives up all tokens, even if a running
application saves one again afterwards. The files belong to the product's key prefix, and survive a new license key.
"""

from __future__ import annotations

import contextlib
import json
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Iterator, List, Optional

from ._allowance import Allowance, Verifier
from ._clock import Reading
from ._errors import ConfigurationError
from ._files import BROKEN, read_private, replace_private
from ._log import log
from ._machine import License, prefix
from ._mark import Mark
from ._store import Record, StateName, Store

# For this long after its end, errors mention a loan.
MENTIONED_SECONDS = 7 * 86_400


@dataclass(frozen=True, repr=False)
class Codes:
    """This machine's return codes: of its open request, of its tokens, and those that it has shown."""

    requested: Optional[str] = None
    held: List[str] = field(default_factory=list)
    returned: List[str] = field(default_factory=list)


@dataclass(frozen=True)
class HeldLoan:
    """A verified token, and how much of it is used."""

    code: str = field(repr=False)
    allowance: Allowance
    mark: Mark

    def seconds_left(self, now: Reading) -> float:
        """Return how long the token is still valid."""
        return self.allowance.claims.exp - self.mark.reached_by(now)


class LoanFiles:
    """The loans of one product on this machine."""

    def __init__(self, directory: Path, license_: License, hardware_id: str) -> None:
        """Open nothing yet."""
        self._directory = directory
        self._scope = (prefix(license_.key), hardware_id, "loan")
        self._path = directory / f"loans-{StateName(*self._scope, '').stem}.json"

    def codes(self) -> Codes:
        """Return the codes; none if the file is missing. Raise `ConfigurationError` if it cannot be read."""
        try:
            kept = json.loads(read_private(self._path))
            return Codes(kept["requested"], list(kept["held"]), list(kept["returned"]))
        except (FileNotFoundError, NotADirectoryError):
            return Codes()
        except BROKEN as error:
            raise ConfigurationError(
                f"{self._path} cannot be read: {error}. If it is damaged, delete it and have its loans written off."
            ) from error

    def set_codes(self, codes: Codes) -> None:
        """Replace the codes, and delete the tokens that are no longer held."""
        dropped = set(self.codes().held) - set(codes.held)
        try:
            self._directory.mkdir(mode=0o700, parents=True, exist_ok=True)
            replace_private(self._path, json.dumps(asdict(codes)))
        except OSError as error:
            raise ConfigurationError(f"{self._path} cannot be written: {error}. Check USHER_STATE_DIR.") from error
        for code in dropped:
            with self._store(code) as store:
                store.own()
                store.forget()

    def load(self, code: str, verifier: Verifier, now: Reading) -> Optional[HeldLoan]:
        """Return the token of a code, if it is undamaged and verifies."""
        with self._store(code) as store:
            record = store.load(verifier, now)
        return None if record is None else HeldLoan(code, record.allowance, record.mark)

    def held(self, verifier: Verifier, now: Reading) -> List[HeldLoan]:
        """Return the held loans, starting with the one that ends last."""
        loans = filter(None, (self.load(code, verifier, now) for code in self.codes().held))
        return sorted(loans, key=lambda loan: -loan.allowance.claims.exp)

    def latest(self, verifier: Verifier, now: Reading) -> Optional[HeldLoan]:
        """Return the loan that ends last, unless it ended long ago. An unreadable file counts as no loan."""
        try:
            return next(
                (loan for loan in self.held(verifier, now) if loan.seconds_left(now) > -MENTIONED_SECONDS), None
            )
        except ConfigurationError as error:
            log.info("No borrowed seat is used: %s", error)
            return None

    def save(self, loan: HeldLoan) -> None:
        """Store a token, unless another process is storing it at this moment."""
        with self._store(loan.code) as store:
            store.save(Record(loan.allowance, loan.mark, ""))

    def keep(self, loan: HeldLoan) -> bool:
        """Save the used time of a loan. Return False if it was returned; a failed read is not a return."""
        with contextlib.suppress(ConfigurationError):
            if loan.code not in self.codes().held:
                return False
        self.save(loan)
        return True

    @contextlib.contextmanager
    def _store(self, code: str) -> Iterator[Store]:
        with contextlib.closing(Store(self._directory, StateName(*self._scope, code))) as store:
            yield store
