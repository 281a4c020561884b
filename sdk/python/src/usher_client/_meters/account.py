"""All decisions about one meter in one process: what fits, which call is next, and what its answer means. No I/O.

The process spends from its `own` hold. The `others` are on their way to their end: those of ended processes, and
those of an ended seat.
"""

from __future__ import annotations

import copy
import math
from dataclasses import dataclass, field, replace
from typing import Any, Dict, List, NamedTuple, Optional, Set, Tuple, Union

from .._backoff import CEILING_SECONDS, Chance, pause, respect
from .._errors import (
    ActivationEnded,
    HoldEnded,
    LicenseRefused,
    MeterLimitReached,
    MeterNotFound,
    Refused,
    SessionEnded,
    UsherError,
)
from .balance import Balance
from .hold import AMOUNT_MAX, Hold

QUIET_SECONDS = 2.0
# The server charges a hold that is silent for a week.
KEEP_ALIVE_SECONDS = 86_400.0
_REFUSED_PAUSE_SECONDS_MAX = 3600.0
# How often a hold can end, or an answer can be too small, before the waiting calls fail.
_SETBACKS_MAX = 3


class Stated(NamedTuple):
    """What a token or a balance says about the meter. `token` is the `seq` and `iat` of the token of that time."""

    token: Tuple[int, int]
    unlimited: bool


@dataclass(eq=False)
class Taken:
    """An open reservation, and the holds that it is taken from. A spend is one that is settled at once."""

    amount: int
    parts: List[Tuple[Hold, int]]
    cost: Optional[int] = None
    """What the application has stated so far."""

    @property
    def due(self) -> int:
        """What the reservation costs if it ends now."""
        return self.amount if self.cost is None else self.cost


@dataclass(eq=False)
class Wish:
    """A call of the application that waits for a server. Without an amount, it waits for the balance."""

    amount: Optional[int]
    result: Union[Taken, Balance, UsherError, None] = None


@dataclass
class Call:
    """One attempt of `open`, `report` or `read`, and the wishes that it speaks for."""

    kind: str
    hold: Hold
    body: Dict[str, Any] = field(repr=False)
    wishes: List[Wish]


@dataclass
class Answer:
    """The members of a successful answer. `open` has only `hold_id`, and `read` only `balance`."""

    hold_id: str = field(default="", repr=False)
    balance: Optional[Balance] = None
    ceiling: int = 0
    offline: int = 0
    own: int = 0


class Account:
    """Times are seconds since the boot. Only one call may be in progress (NewestAnswer)."""

    def __init__(self, name: str, chance: Chance, *, takes_offline: bool = True) -> None:
        self.name = name
        self.own = Hold()
        self.others: List[Hold] = []
        self.wishes: List[Wish] = []
        self.is_unlimited = False
        self.claimed = Stated((0, 0), unlimited=False)
        self.stated: Optional[Stated] = None
        self.is_closing = False
        self.takes_offline = self.keeps_offline = takes_offline
        # Whether the offline amount must be asked for, even during a release.
        self.wants_offline = False
        self._has_given_up = False
        self.balance: Optional[Balance] = None
        self.due = math.inf
        self.changed_at = self._answered_at = -math.inf
        self._chance = chance
        self._open: Set[Taken] = set()
        # What was spent in each recent quarter of a second.
        self._recent: Dict[int, int] = {}
        self._rounds = self._setbacks = 0
        self._asks_singly = False

    @property
    def holds(self) -> List[Hold]:
        return [self.own, *self.others]

    @property
    def room(self) -> int:
        """How much can be spent without a call."""
        return sum(hold.room for hold in self.holds)

    def adopt(self, hold: Hold, now: float, *, as_own: bool) -> None:
        """Take over the hold of a process that has ended. The work of its reservations may have been done."""
        hold.total, hold.reserved = min(hold.total + hold.reserved, AMOUNT_MAX), 0
        hold.owes_report = hold.hold_id is not None
        if as_own:
            hold.owes_report |= self.own.owes_report
            self.own = hold
        else:
            self.others.append(hold)
            self.own.owes_report |= hold.offline > 0
        self._soon(now)

    def weigh(self, stored: Optional[Stated] = None) -> None:
        """Decide whether the meter is unlimited. A balance, also a stored one, overrules all but a later token."""
        if stored is not None and (self.stated is None or stored.token > self.stated.token):
            self.stated = stored
        stated = self.stated or self.claimed
        self.is_unlimited = (stated if stated.token >= self.claimed.token else self.claimed).unlimited

    def _learn(self, balance: Balance) -> None:
        self.balance, self.stated = balance, Stated(self.claimed.token, balance.unlimited)
        self.weigh()

    # The application's calls.

    def take(self, amount: int, now: float) -> Optional[Taken]:
        """Reserve the amount if it fits (WithinCeiling). While servers answer, it does not pass a waiting amount."""
        is_behind = not self._rounds and any(wish.amount for wish in self.wishes)
        return None if is_behind and not self.is_unlimited else self._take(amount, now)

    def _take(self, amount: int, now: float) -> Optional[Taken]:
        if amount > self.room and not self.is_unlimited:
            return None
        taken, rest = Taken(amount, []), amount
        for hold in self.holds:
            part = rest if self.is_unlimited else min(rest, hold.room)
            if part or (not amount and hold is self.own):
                taken.parts.append((hold, part))
                hold.reserved += part
                rest -= part
        self._open.add(taken)
        self.changed_at = now
        return taken

    def settle(self, taken: Taken, cost: int, now: float) -> bool:
        """Count the cost of a reservation. Return False if it was already settled."""
        if taken not in self._open:
            return False
        self._open.remove(taken)
        counted = rest = min(cost, 2 * taken.amount)
        last = taken.parts[-1][0] if taken.amount else self.own
        for hold, part in taken.parts:
            share = rest if hold is last else min(rest, part)
            hold.total, hold.reserved, rest = min(hold.total + share, AMOUNT_MAX), hold.reserved - part, rest - share
        last.not_counted = min(last.not_counted + cost - counted, AMOUNT_MAX)
        self._recent[int(now * 4)] = self._recent.get(int(now * 4), 0) + counted
        self.changed_at = now
        self._forget_old_use(now)
        self._soon(now)
        # Only an answer shows that the meter has got a limit.
        if self.is_unlimited and self.own.has_news and not self._rounds and now >= self._answered_at + QUIET_SECONDS:
            self.due = now
        return True

    def close(self, now: float, error: UsherError) -> None:
        """Begin the release. Waiting calls fail with `error`, and open reservations count as used."""
        for wish in list(self.wishes):
            self._finish(wish, copy.copy(error))
        for taken in list(self._open):
            self.settle(taken, taken.due, now)
        self.is_closing = True

    def stop_holding_ahead(self) -> None:
        """Let the next report keep only the open reservations and the offline amount."""
        self._recent.clear()

    def stored_balance(self) -> Optional[Balance]:
        """Return the balance to show without a server."""
        if self.is_unlimited:
            last = self.balance or Balance(self.name)
            return replace(last, unlimited=True, allowance=None, left=None, confirmed=False)
        return self.balance and replace(self.balance, unlimited=False, left=self.room, confirmed=False)

    # Calls to the server.

    def next_call(self, now: float) -> Optional[Call]:
        """Return the call to make now. Its hold must be saved before it is sent."""
        if self._has_given_up or not (self.wishes or self.is_closing or now >= self.due):
            return None
        is_kept = self.keeps_offline and (self.own.offline or self.wants_offline or not self.own.sequence)
        if self.is_closing and not is_kept:
            self._retire()
        self.others = [hold for hold in self.others if not hold.is_empty]
        hold = next((hold for hold in self.others if hold.has_news or not hold.reserved), self.own)
        wishes = self.wishes[:1] if self._asks_singly else list(self.wishes)
        needed = sum(wish.amount or 0 for wish in wishes)
        if hold is self.own and not (hold.has_news or needed):
            if wishes and hold.hold_id is None:
                return Call("read", hold, {"meter": self.name}, wishes)
            if not wishes and (self.is_closing or hold.ceiling <= hold.total):
                self._plan(now)
                return None
        if hold.hold_id is None or hold.is_lost:
            return Call("open", hold, {"meter": self.name, **({"replaces": hold.hold_id} if hold.is_lost else {})}, [])
        if hold is not self.own:
            return Call("report", hold, hold.last_report(), [])
        self._forget_old_use(now)
        recent = 0 if self.is_closing or self.is_unlimited or not hold.is_stored else sum(self._recent.values())
        if not recent and not needed:
            hold.lower()
        ahead = min(max(recent - (0 if needed else hold.room), 0), AMOUNT_MAX)
        # A report for the balance asks for nothing, so that it cannot be refused.
        raises = not self.is_unlimited and (needed or not wishes)
        body = hold.report(
            hold.reserved + needed if raises else 0, ahead=ahead, offline=hold.is_stored and self.takes_offline
        )
        return Call("report", hold, body, wishes)

    def answered(self, call: Call, answer: Answer, now: float) -> None:
        """Apply a successful answer."""
        hold, balance, self._answered_at = call.hold, answer.balance, now
        if balance is None:
            hold.opened(answer.hold_id)
            hold.owes_report = True
            return
        self._learn(balance)
        if call.kind == "report":
            hold.confirm(call.body)
            hold.ceiling, hold.offline = answer.ceiling, answer.offline
            self.wants_offline &= hold is not self.own
            if "end" in call.body:
                hold.ended()
        if hold is self.own:
            self._plan(now)
        self._grant(now)
        if balance.left is not None:
            left = max(balance.left + answer.own - hold.reserved - hold.total + hold.booked, 0)
            balance = replace(balance, left=left, held=max(balance.held + balance.left - left, 0))
        for wish in call.wishes:
            if wish.amount is None:
                self._finish(wish, balance)
        if any(wish in self.wishes for wish in call.wishes):
            self._set_back(MeterLimitReached(f"The amount does not fit into the meter {self.name}."), now)
        elif hold is self.own:
            self._setbacks = 0

    def refused(self, call: Call, error: UsherError, now: float, balance: Optional[Balance] = None) -> None:
        """Apply a refusal, as the table in the specification says. `balance` is that of its problem."""
        self._answered_at = now
        if balance is not None:
            self._learn(balance)
            for wish in call.wishes:
                if wish.amount is None:
                    self._finish(wish, balance)
        hold, is_seat_ended = call.hold, isinstance(error, (SessionEnded, ActivationEnded))
        is_booked = is_seat_ended or isinstance(error, (MeterLimitReached, MeterNotFound, LicenseRefused))
        if call.kind != "report" or not (is_booked or isinstance(error, HoldEnded) or error.code == "CONFLICT"):
            hold.owes_report &= hold.hold_id is not None
            self.failed(error, now)
        elif not is_booked:
            had_offline = hold.offline > 0
            hold.is_lost = error.code == "HOLD_LOST"
            if not hold.is_lost:
                hold.ended()
            self.own.owes_report |= had_offline
            if hold is self.own or not hold.is_empty:
                self._set_back(error, now)
        elif hold is not self.own or is_seat_ended:
            hold.confirm(call.body)
            hold.offline = 0
            if hold is self.own:
                self._retire()
            self._set_back(error, now)
        else:
            hold.confirm(call.body)
            self._setbacks, self.wants_offline = 0, False
            self._plan(now)
            self._asks_singly = self._asks_singly or len(call.wishes) > 1
            if len(call.wishes) == 1:
                self._finish(call.wishes[0], error)
            self._grant(now)

    def failed(self, error: UsherError, now: float) -> None:
        """End a round that has achieved nothing: the waiting calls fail unless they fit, and reports pause."""
        self._grant(now)
        for wish in list(self.wishes):
            self._finish(wish, copy.copy(error))
        self._rounds, self._setbacks = self._rounds + 1, 0
        longest = _REFUSED_PAUSE_SECONDS_MAX if isinstance(error, Refused) else CEILING_SECONDS
        wait = max(pause(self._rounds, 0, self._chance, longest), respect(error.retry_after or 0, 0, self._chance))
        self.due, self._has_given_up = now + wait, self.is_closing

    def _set_back(self, error: UsherError, now: float) -> None:
        self._setbacks += 1
        if self._setbacks >= _SETBACKS_MAX:
            self.failed(error, now)

    def _retire(self) -> None:
        self.others.append(self.own)
        self.own = Hold()

    def _grant(self, now: float) -> None:
        for wish in list(self.wishes):
            taken = None if wish.amount is None else self._take(wish.amount, now)
            if taken is not None:
                self._finish(wish, taken)

    def _finish(self, wish: Wish, result: Union[Taken, Balance, UsherError]) -> None:
        if wish in self.wishes:
            self.wishes.remove(wish)
            wish.result = result
        self._asks_singly &= bool(self.wishes)

    def _plan(self, now: float) -> None:
        self._rounds = 0
        self.due = now + KEEP_ALIVE_SECONDS if any(hold.ceiling > hold.total for hold in self.holds) else math.inf
        self._soon(now)

    def _soon(self, now: float) -> None:
        """Plan a report if there is something to report, but do not shorten the pause after a failed round."""
        has_work = self.own.has_news or any(hold.has_news or not hold.reserved for hold in self.others)
        if has_work:
            self.due = min(self.due, now + (CEILING_SECONDS if self._rounds else QUIET_SECONDS))

    def _forget_old_use(self, now: float) -> None:
        while self._recent and (oldest := next(iter(self._recent))) <= (now - QUIET_SECONDS) * 4:
            del self._recent[oldest]
