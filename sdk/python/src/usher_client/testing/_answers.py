"""The forms of `FakeUsher`'s refusals and times."""

from __future__ import annotations

from .._dates import utc
from ._ledger import Problem
from ._node import Answer

# Other codes have the status 403.
STATUS = {
    "INVALID_REQUEST": 400,
    "TOKEN_INVALID": 401,
    "UNAUTHENTICATED": 401,
    "USER_REQUIRED": 401,
    "SEAT_NOT_ASSIGNED": 403,
    "LICENSE_NOT_FOUND": 404,
    "NOT_FOUND": 404,
    "SESSION_NOT_FOUND": 404,
    "GHOST_LIMIT_REACHED": 409,
    "HOLDER_LIMIT_REACHED": 409,
    "MOVES_USED_UP": 409,
    "QUEUE_FULL": 409,
    "REQUEST_ID_REUSED": 409,
    "REQUEST_TOO_LATE": 409,
    "RULE_LIMIT_REACHED": 409,
    "SEAT_LIMIT_REACHED": 409,
    "UNIT_LIMIT_REACHED": 409,
    "ACTIVATION_ENDED": 410,
    "SESSION_EXPIRED": 410,
    "SESSION_RELEASED": 410,
    "SESSION_REVOKED": 410,
    "RATE_LIMITED": 429,
    "INTERNAL": 500,
    "NO_LEADER": 503,
    "OVERLOADED": 503,
    "PROVIDER_UNAVAILABLE": 503,
    "OUTCOME_UNKNOWN": 504,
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
