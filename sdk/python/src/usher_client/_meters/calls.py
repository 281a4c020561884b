"""Sends the calls of meters, and reads their answers."""

from __future__ import annotations

import json
from datetime import timedelta
from typing import Any, Mapping, Optional

from .._dates import minute, parse_time
from .._errors import ConnectionFailed, MeterLimitReached, MeterNotFound, Refused, TokenInvalid, UsherError
from .._exchange import read_answer
from .._http import CallFailed, Transport
from .account import Answer, Call
from .balance import Balance
from .hold import AMOUNT_MAX

_ID_CHARACTERS_MAX = 128
# The length of the day on which summer time ends.
_DAY_MAX = timedelta(hours=25)


def send(transport: Transport, server: int, call: Call, seat: Mapping[str, str], timeout: float, name: str) -> Answer:
    """Make one attempt, or raise its error. `seat` has the `session_id` or the `permit`."""
    body = json.dumps(call.body if call.kind == "report" else {**call.body, **seat}).encode()
    try:
        response = transport.call(server, "POST", f"/api/v1/meters/{call.kind}", body, timeout)
        return _read(call, read_answer(transport.server(server), response), name)
    except CallFailed as failed:
        raise failed.error from failed
    except Refused as error:
        raise _explained(error, name) from None
    except (KeyError, TypeError, ValueError, AttributeError) as error:
        raise ConnectionFailed("The answer is not from the license server.") from error


def whole(value: object) -> int:
    """Return a valid amount, or raise `ValueError`."""
    if isinstance(value, bool) or not isinstance(value, int) or not 0 <= value <= AMOUNT_MAX:
        raise ValueError("it is not an amount")
    return value


def balance_in(error: UsherError, name: str) -> Optional[Balance]:
    """Return the balance of a refusal, if it has a valid one."""
    try:
        return _balance(error._meter, name) if isinstance(error, MeterLimitReached) else None
    except (KeyError, TypeError, ValueError, AttributeError):
        return None


def _read(call: Call, answer: Mapping[str, Any], name: str) -> Answer:
    if call.kind == "open":
        hold_id = answer["hold_id"]
        if not (hold_id.isascii() and 0 < len(hold_id) <= _ID_CHARACTERS_MAX):
            raise ValueError("it is not an id")
        return Answer(hold_id)
    if call.kind == "read":
        return Answer(balance=_balance(answer, name))
    if answer["sequence"] != call.body["sequence"] and "end" not in call.body:
        raise ValueError("it answers another report")
    return Answer("", _balance(answer["meter"], name), *(whole(answer[it]) for it in ("ceiling", "offline", "own")))


def _balance(meter: Mapping[str, Any], name: str) -> Balance:
    allowance, left, overage_left = (meter.get(it) and whole(meter[it]) for it in ("allowance", "left", "overage_left"))
    used, held, overage = (whole(meter[it]) for it in ("used", "held", "overage"))
    unlimited, resets_at = meter["unlimited"] is True, parse_time(meter.get("resets_at"))
    return Balance(name, unlimited, allowance, used, left, held, overage, overage_left, resets_at, confirmed=True)


def _next_reset(error: MeterLimitReached, balance: Optional[Balance]) -> str:
    """A day is not enough for a reset that comes every day."""
    start = parse_time(error._meter.get("started_at")) if balance and isinstance(error._meter, dict) else None
    end = balance and balance.resets_at
    return f"at {minute(end.timestamp())}" if start and end and end - start <= _DAY_MAX else f"on {error.date}"


def _explained(error: Refused, name: str) -> UsherError:
    if isinstance(error, MeterNotFound):
        error.message = f"The license has no meter {name}."
        return error._for_user(f"Your license does not include {name}. Contact the vendor.")
    if isinstance(error, TokenInvalid):
        # These calls send no user token, so TOKEN_INVALID refers to the permit.
        return error._for_user("The license server does not know this computer. Enter the license key.", "enter_key")
    if isinstance(error, MeterLimitReached):
        balance = balance_in(error, name)
        held = f" Computers that are running or offline hold {balance.held} {name}." if balance and balance.held else ""
        reset = f" The next reset is {_next_reset(error, balance)}." if error.date else ""
        buy = f" Buy more at {error.renewal_url}." if error.renewal_url else " Ask the vendor for more."
        return error._for_user(f"Your license does not have enough {name} left.{held}{reset}{buy}")
    return error
