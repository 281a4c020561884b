"""The protocol on a machine with a borrowed seat: no calls until shortly before the loan ends, then the usual ones."""

from __future__ import annotations

from dataclasses import replace
from typing import Callable, List, Optional

from ._allowance import Verifier, utc
from ._backoff import Chance
from ._clock import Reading
from ._errors import ClockTampered, ConnectionFailed, SeatLost, UsherError
from ._loan_files import HeldLoan, LoanFiles
from ._messages import Action, Started
from ._protocol import SAVE_SECONDS, UNSAVED_SECONDS, Kept, Pace, Protocol
from ._state import Phase, Standing

# This long before the loan ends, the client asks for an ordinary seat, so that a connected application keeps running.
HANDOVER_SECONDS = 30.0


class LoanProtocol(Protocol):
    """Starts with the token of a loan."""

    def __init__(
        self,
        pace: Pace,
        loan: HeldLoan,
        files: LoanFiles,
        verifier: Verifier,
        *,
        chance: Chance,
        new_id: Callable[[], str],
    ) -> None:
        """Other processes change `files` when the loan is extended or returned."""
        super().__init__(pace, chance=chance, new_id=new_id)
        self._loan = loan
        self._files = files
        self._verifier = verifier
        self._is_borrowing = False
        self._is_set_back = False

    def start(self, now: Reading, kept: Kept) -> List[Action]:
        """Use the loan if it is valid, and otherwise request a seat."""
        has_time = self._loan.seconds_left(now) > 0
        self._is_set_back = has_time and self._loan.mark.set_back(now)
        self._is_borrowing = has_time and not self._is_set_back and self._count(now)
        if not self._is_borrowing:
            return super().start(now, kept)
        return [Started(), *self._settle(now)]

    def woke(self, now: Reading) -> List[Action]:
        """Time has passed."""
        if not self._is_borrowing:
            return super().woke(now)
        if self.standing.life_left(now) <= HANDOVER_SECONDS and not self._extend(now):
            self._is_borrowing = False
            self._use_new_request_id()
            return [self._send(now)]
        if now.boot - self._saved >= SAVE_SECONDS and not self._count(now):
            return self._over(now, SeatLost("The borrowed seat was returned.", code="LOAN_RETURNED"))
        return []

    def wake_in(self, now: Reading) -> Optional[float]:
        """Return after how many seconds `woke` has something to do."""
        if not self._is_borrowing:
            return super().wake_in(now)
        return max(min(self._saved + SAVE_SECONDS - now.boot, self.standing.life_left(now) - HANDOVER_SECONDS), 0.0)

    def _extend(self, now: Reading) -> bool:
        """Continue with a later loan, if one was imported. The time that was counted stays used."""
        later = self._files.latest(self._verifier, now)
        if later is None or later.allowance.claims.exp <= self._loan.allowance.claims.exp:
            return False
        self._loan = replace(later, mark=max(later.mark, self._loan.mark, key=lambda mark: mark.reached_by(now)))
        return self._count(now)

    def _count(self, now: Reading) -> bool:
        """Record the time that has passed. Return whether the machine still has the loan."""
        self._loan = replace(self._loan, mark=self._loan.mark.advanced(now).covering(UNSAVED_SECONDS))
        self._saved = now.boot
        if not self._files.keep(self._loan):
            return False
        self.standing = Standing(Phase.HOLDING, self._loan.allowance, self._loan.mark)
        return True

    def _fail(self, error: UsherError) -> List[Action]:
        if isinstance(error, ConnectionFailed) and self._is_set_back:
            what = "The borrowed seat cannot be used, because this machine's clock was set back."
            error = ClockTampered(what, remedy="Correct the clock.")
        elif isinstance(error, ConnectionFailed):
            error.message += (
                f" The borrowed seat was valid until {utc(self._loan.allowance.claims.exp):%Y-%m-%d %H:%M} UTC."
            )
        return super()._fail(error)
