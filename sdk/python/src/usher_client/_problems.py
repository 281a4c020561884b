"""Turns a server's problem documents into errors, and checks their texts before a user sees them."""

from __future__ import annotations

import re
from typing import Any, Dict, Mapping, Optional, Type

from ._activated import read_machines
from ._dates import parse_day, parse_time, readable
from ._errors import (
    ActivationEnded,
    ConnectionFailed,
    DeniedByRule,
    Explained,
    FingerprintNotAllowed,
    GhostLimitReached,
    HoldEnded,
    HolderLimitReached,
    InvalidRequest,
    LicenseExpired,
    LicenseNotFound,
    LicenseNotStarted,
    LicenseRefused,
    LicenseRevoked,
    LicenseSuspended,
    LimitReached,
    MeterLimitReached,
    MeterNotFound,
    MovesUsedUp,
    QueueFull,
    RateLimited,
    Refused,
    RequestTooLate,
    RuleLimitReached,
    SeatLimitReached,
    SeatNotAssigned,
    ServerUnavailable,
    SessionEnded,
    SessionRevoked,
    TokenInvalid,
    UnitLimitReached,
    UpdatesEnded,
    UseRequired,
    UserRequired,
    UseTooLarge,
    UsherError,
    WrongProduct,
    is_frozen,
    mistyped_key,
)

# Words that show that a server's message is meant for its operator.
_FOR_OPERATORS = re.compile(r"\bnodes?\b|\busher [a-z]|python", re.IGNORECASE)

_BY_CODE: Mapping[str, Type[UsherError]] = {
    # Written by `make reference` from sdk/spec/interface.toml.
    "ACTIVATION_ENDED": ActivationEnded,
    "CERTIFICATE_EXPIRED": ServerUnavailable,
    "DENIED_BY_RULE": DeniedByRule,
    "FINGERPRINT_NOT_ALLOWED": FingerprintNotAllowed,
    "GHOST_LIMIT_REACHED": GhostLimitReached,
    "HOLDER_LIMIT_REACHED": HolderLimitReached,
    "HOLD_LOST": HoldEnded,
    "HOLD_NOT_FOUND": HoldEnded,
    "INTERNAL": ServerUnavailable,
    "INVALID_REQUEST": InvalidRequest,
    "LICENSE_EXPIRED": LicenseExpired,
    "LICENSE_NOT_FOUND": LicenseNotFound,
    "LICENSE_NOT_STARTED": LicenseNotStarted,
    "LICENSE_REVOKED": LicenseRevoked,
    "LICENSE_SUSPENDED": LicenseSuspended,
    "LOAN_REFUSED": Refused,
    "METER_LIMIT_REACHED": MeterLimitReached,
    "METER_NOT_FOUND": MeterNotFound,
    "MOVES_USED_UP": MovesUsedUp,
    "NO_LEADER": ServerUnavailable,
    "OUTCOME_UNKNOWN": ServerUnavailable,
    "OVERLOADED": ServerUnavailable,
    "PROVIDER_UNAVAILABLE": ServerUnavailable,
    "QUEUE_FULL": QueueFull,
    "RATE_LIMITED": RateLimited,
    "REQUEST_ID_REUSED": RequestTooLate,
    "REQUEST_TOO_LATE": RequestTooLate,
    "RULE_LIMIT_REACHED": RuleLimitReached,
    "SEAT_LIMIT_REACHED": SeatLimitReached,
    "SEAT_NOT_ASSIGNED": SeatNotAssigned,
    "SESSION_EXPIRED": SessionEnded,
    "SESSION_NOT_FOUND": SessionEnded,
    "SESSION_RELEASED": SessionEnded,
    "SESSION_REVOKED": SessionRevoked,
    "TOKEN_INVALID": TokenInvalid,
    "UNAUTHENTICATED": UserRequired,
    "UNIT_LIMIT_REACHED": UnitLimitReached,
    "UPDATES_ENDED": UpdatesEnded,
    "USER_REQUIRED": UserRequired,
    "USE_REQUIRED": UseRequired,
    "USE_TOO_LARGE": UseTooLarge,
    "WRONG_PRODUCT": WrongProduct,
    # End of the generated part.
}


# Request Timeout, Too Early, Too Many Requests.
_LATER = frozenset({408, 425, 429})
_LOST_ACTIVATION = (404, "NOT_FOUND", "activation")


def is_known(error: UsherError) -> bool:
    """Return whether this is one of usher's error codes. A gateway can send other codes in the same format."""
    return error.code in _BY_CODE


def is_activation_lost(error: UsherError) -> bool:
    """Return whether the server has no record of an activation, so that only the license key can make a new one."""
    return isinstance(error, Refused) and (error.http_status, error.code, error._resource) == _LOST_ACTIVATION


def from_problem(status: int, problem: Mapping[str, object], retry_after: Optional[float]) -> UsherError:
    """Turn a problem+json answer into its error.

    The status decides whether the error is retryable, even for a code that a later server version adds. The statuses
    408, 425, 429, and 500 and above are retryable.
    """
    code = _text(problem.get("code")) or "UNKNOWN"
    cls = _BY_CODE.get(code, Refused)
    if status in _LATER or (status >= 500 and not issubclass(cls, ConnectionFailed)):
        cls = RateLimited if status == 429 else ServerUnavailable
    title, detail = for_user(problem.get("title")), for_user(problem.get("detail"))
    seconds = _number(problem.get("retry_after"))
    details: Dict[str, Any] = {
        "code": code,
        "http_status": status,
        "request_id": _text(problem.get("request_id")),
        "retry_after": retry_after if seconds is None else seconds,
    }
    if issubclass(cls, LimitReached):
        details["limit"] = _whole(problem.get("limit"))
        details["in_use"] = _whole(problem.get("in_use"))
    if issubclass(cls, Explained):
        details["explanation_url"] = web_address(problem.get("explanation_url"))
    if issubclass(cls, LicenseRefused):
        details["renewal_url"] = _text(problem.get("renewal_url"))
        if details["renewal_url"]:
            details["remedy"] = f"Renew the license at {details['renewal_url']}."
    error = cls(f"{title.rstrip('.')}." if title else f"The server answered {status} with the code {code}.", **details)
    if detail:
        error._speak_for_server(detail)
    _add_details(error, problem)
    if isinstance(error, UserRequired):
        # Append our own remedy, because the server's detail names a command that the application's users may not have.
        error._advised = False
    return error


def _add_details(error: UsherError, problem: Mapping[str, object]) -> None:
    error.date = parse_day(_text(problem.get("date")))
    faults = problem.get("errors")
    if isinstance(faults, list) and any(isinstance(one, dict) and one.get("field") == "license_key" for one in faults):
        mistyped_key(error)
    if isinstance(error, ActivationEnded):
        error._why = _text(problem.get("reason"))
    if isinstance(error, LicenseNotStarted):
        starts = parse_time(_text(problem.get("starts_at")))
        error._starts = starts.timestamp() if starts else 0.0
    if isinstance(error, Refused):
        error._resource = _text(problem.get("resource"))
    if isinstance(error, Explained):
        error.unit = _text(problem.get("unit"))
        error.wanted, error.rule = _whole(problem.get("wanted")), _whole(problem.get("rule"))
    if isinstance(error, UseTooLarge):
        error.limit = _whole(problem.get("limit"))
    if isinstance(error, SeatLimitReached):
        error.machines = read_machines(problem.get("machines"))
    if isinstance(error, UpdatesEnded):
        error.updates_until = parse_time(_text(problem.get("updates_until")))
    if isinstance(error, MeterLimitReached):
        error._meter = problem.get("meter")
    if isinstance(error, (UpdatesEnded, MeterLimitReached)):
        error.renewal_url = web_address(problem.get("renewal_url"))


def for_user(value: object) -> Optional[str]:
    """Return a text of the server, unless it would mean nothing to the user of a frozen application."""
    text = _text(value)
    return None if text and is_frozen() and _FOR_OPERATORS.search(text) else text and readable(text)


def _text(value: object) -> Optional[str]:
    return value if isinstance(value, str) and value else None


def web_address(value: object) -> Optional[str]:
    """Return an address that is safe to show. One with spaces or control characters could mislead the user."""
    text = _text(value)
    if text is None or not text.startswith(("https://", "http://")) or not text.isascii() or not text.isprintable():
        return None
    return None if " " in text else text


def _number(value: object) -> Optional[float]:
    """Return a number, at most a billion: JSON integers can be too large for a float."""
    if isinstance(value, bool) or not isinstance(value, (int, float)) or not value >= 0:
        return None
    return float(min(value, 1e9))


def _whole(value: object) -> Optional[int]:
    return value if isinstance(value, int) and not isinstance(value, bool) else None
