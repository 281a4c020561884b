"""Formats the refusals and times in `FakeUsher`'s answers."""

from __future__ import annotations

from .._dates import utc
from ._ledger import Problem
from ._node import Answer

# Other codes have the status 403.
STATUS = {
    "NOT_FOUND": 404,
    # Written by `make reference` from sdk/spec/interface.toml.
    "ACTIVATION_ENDED": 410,
    "CERTIFICATE_EXPIRED": 503,
    "DENIED_BY_RULE": 403,
    "FINGERPRINT_NOT_ALLOWED": 403,
    "GHOST_LIMIT_REACHED": 409,
    "HOLDER_LIMIT_REACHED": 409,
    "HOLD_LOST": 410,
    "HOLD_NOT_FOUND": 404,
    "INTERNAL": 500,
    "INVALID_REQUEST": 400,
    "LICENSE_EXPIRED": 403,
    "LICENSE_NOT_FOUND": 404,
    "LICENSE_NOT_STARTED": 403,
    "LICENSE_REVOKED": 403,
    "LICENSE_SUSPENDED": 403,
    "LOAN_REFUSED": 403,
    "METER_LIMIT_REACHED": 409,
    "METER_NOT_FOUND": 403,
    "MOVES_USED_UP": 409,
    "NO_LEADER": 503,
    "OUTCOME_UNKNOWN": 504,
    "OVERLOADED": 503,
    "PROVIDER_UNAVAILABLE": 503,
    "QUEUE_FULL": 409,
    "RATE_LIMITED": 429,
    "REQUEST_ID_REUSED": 409,
    "REQUEST_TOO_LATE": 409,
    "RULE_LIMIT_REACHED": 409,
    "SEAT_LIMIT_REACHED": 409,
    "SEAT_NOT_ASSIGNED": 403,
    "SESSION_EXPIRED": 410,
    "SESSION_NOT_FOUND": 404,
    "SESSION_RELEASED": 410,
    "SESSION_REVOKED": 410,
    "TOKEN_INVALID": 401,
    "UNAUTHENTICATED": 401,
    "UNIT_LIMIT_REACHED": 409,
    "UPDATES_ENDED": 403,
    "USER_REQUIRED": 401,
    "USE_REQUIRED": 403,
    "USE_TOO_LARGE": 403,
    "WRONG_PRODUCT": 403,
    # End of the generated part.
}


def misunderstood(name: str, problem: str) -> Problem:
    """Return the refusal of an invalid member."""
    errors = [{"field": name, "problem": problem}]
    return Problem("INVALID_REQUEST", 400, "The request is not understood", errors=errors)


def problem_answer(problem: Problem) -> Answer:
    """Return a refusal as problem+json."""
    slug = problem.code.lower().replace("_", "-")
    body = {
        "type": f"https://usher.dev/problems/{slug}",
        "title": problem.title,
        "status": problem.status,
        "code": problem.code,
        "request_id": "req_fake",
        **problem.members,
    }
    retry_after = problem.members.get("retry_after")
    return Answer(problem.status, body, headers={} if retry_after is None else {"Retry-After": str(retry_after)})


def rfc3339(seconds: float) -> str:
    """Return a time as the API writes it."""
    return utc(seconds).isoformat(timespec="milliseconds").replace("+00:00", "Z")
