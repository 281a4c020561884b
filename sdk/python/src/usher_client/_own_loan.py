"""`seat.borrow()`: turns the running session into a loan. See sdk/spec/idle.md."""

from __future__ import annotations

import contextlib
from dataclasses import replace
from typing import Any, List, Mapping, Optional

from ._allowance import BORROWED, Allowance
from ._clock import Clock
from ._dates import utc
from ._engine import Engine, new_request_id
from ._errors import ClockTampered, ConfigurationError, UsherError, most_telling
from ._exchange import Exchange
from ._loans import NO_DIRECTORY, Loan, Loans, _described, send_return_code
from ._messages import Call, Denied, Granted, Kind, Missed
from ._problems import from_problem
from ._protocol import PASS_OVER_SECONDS
from ._settings import Settings

DAYS_MAX = 365
_MAYBE_LENT = "The server may have lent the seat already: borrow again to get that loan."
_STILL_LENT = "The seat stays taken until you return the loan."
_TOO_OLD = "The license server is too old for this; its administrator can upgrade it, or lend you a seat."


def checked_days(days: object) -> int:
    """Return the length of a loan."""
    if isinstance(days, bool) or not isinstance(days, int) or not 1 <= days <= DAYS_MAX:
        error = ConfigurationError(f"days must be a whole number from 1 to {DAYS_MAX}.")
        raise error._for_user(f"Choose from 1 to {DAYS_MAX} days.", "retry")
    return days


def borrow(engine: Engine, settings: Settings, clock: Clock, days: int) -> Loan:
    """Get and store a loan, and let the seat continue on it."""
    if settings.state_dir is None:
        raise ConfigurationError(NO_DIRECTORY)
    borrowing = Loans(settings.scope, settings.license, settings.machine, settings.verifier, settings.state_dir, clock)
    running = engine.standing.allowance
    extended = None if running is None else borrowing._code_of(running.claims.sid)
    _take_offline_amounts(engine, extended)
    if running is not None and extended and running.claims.exp >= clock.now().wall + days * 86_400:
        allowance, loan = running, _described(running)
    else:
        wanted = {"request": borrowing.request(), "days": days}
        with contextlib.closing(engine.own_exchange(settings.transport())) as exchange:
            allowance = _ask(exchange, settings, running, {**wanted, "extends": extended} if extended else wanted)
        try:
            _check_clock(allowance, clock.now().wall)
            stored = borrowing._store(allowance, replaced=extended if exchange.has_replaced_loan else None)
        except UsherError as error:
            # After an extension, the new loan holds the seat of the running one.
            if not exchange.has_replaced_loan:
                if not _return_unused(borrowing, settings, allowance.claims.sid):
                    error._add(_STILL_LENT)
                engine.refresh()
            raise
        loan = borrowing.current() or stored
        engine.use_loans(borrowing._files)
        engine.refresh()
        # The running loan did not know of a change of the plan.
        if extended and running is not None and running.display.meters != allowance.display.meters:
            _take_offline_amounts(engine, borrowing._code_of(allowance.claims.sid))
    failing = [name for name in allowance.display.meters or () if not _can_spend(engine, name)]
    return replace(loan, unavailable_meters=tuple(failing))


def _check_clock(granted: Allowance, now: float) -> None:
    if now >= granted.claims.exp:
        ends = f"{utc(granted.claims.exp):%Y-%m-%d %H:%M} UTC"
        ahead = f"The loan would end at {ends}, so this machine's clock is ahead, or the server's is behind."
        raise ClockTampered(ahead, remedy="Correct the clock.")


def _return_unused(borrowing: Loans, settings: Settings, session: str) -> bool:
    """Return a loan that was not stored. The result is False if that failed."""
    try:
        if code := borrowing._withdraw(session):
            with contextlib.closing(settings.transport()) as transport:
                send_return_code(transport, code)
    except UsherError:
        return False
    return True


def _take_offline_amounts(engine: Engine, loan_code: Optional[str]) -> None:
    engine.loan_code = loan_code
    try:
        engine.prepare_meters(again=True)
        allowance = engine.standing.allowance
        for name in (allowance and allowance.display.meters) or ():
            engine.meters.named(name).report_for_loan()
    finally:
        engine.loan_code = None


def _can_spend(engine: Engine, name: str) -> bool:
    try:
        return engine.meters.named(name).balance().left != 0
    except UsherError:
        return False


def _ask(exchange: Exchange, settings: Settings, running: Optional[Allowance], wanted: Mapping[str, Any]) -> Allowance:
    """Ask each server once. The request is stored, so a repetition gets the same loan."""
    missed: List[Missed] = []
    replaces = None if running is None or running.session_id == BORROWED else running.session_id
    for server, timeout in exchange.choice.round(settings.timeout, PASS_OVER_SECONDS):
        outcome = exchange.borrow(Call(Kind.ACQUIRE, server, timeout, new_request_id(), replaces=replaces), wanted)
        if isinstance(outcome, Granted):
            return outcome.allowance
        if isinstance(outcome, Denied):
            if outcome.error.http_status == 405:
                raise from_problem(403, {"code": "LOAN_REFUSED", "detail": _TOO_OLD}, None)
            raise outcome.error
        if isinstance(outcome, Missed):
            missed.append(outcome)
    error = most_telling([attempt.error for attempt in missed], missed[-1].error)
    if any(attempt.maybe_sent for attempt in missed):
        error._add(_MAYBE_LENT)
    raise error
