"""The messages between the protocol and the engine: calls, their outcomes, and actions."""

from __future__ import annotations

from dataclasses import field, replace
from datetime import date
from enum import Enum
from typing import Optional, Union

from ._allowance import Allowance
from ._clock import Reading
from ._errors import UsherError
from ._frozen import frozen
from ._high_water_mark import HighWaterMark
from ._permit import Permit
from ._state import StateChange


class Kind(Enum):
    """The calls of a seat's life."""

    ACQUIRE = "acquire"
    HEARTBEAT = "heartbeat"
    RELEASE = "release"
    WAIT = "wait"


@frozen
class Call:
    """One attempt at one server.

    An acquire uses `request_id`, `replaces`, `may_wait` and `resumes`. The other calls use `session_id`. For a poll
    of the queue, `session_id` is the ticket, `position` is the last known one, and `seconds` is how long the server
    may hold the poll.
    """

    kind: Kind
    url: int
    timeout: float
    request_id: str = ""
    session_id: str = field(default="", repr=False)
    replaces: Optional[str] = field(default=None, repr=False)
    may_wait: bool = False
    position: Optional[int] = None
    seconds: int = 0
    resumes: bool = False


@frozen
class Granted:
    """The server has granted the seat, and its answer was verified.

    `leader` is the index of the server to which the call was forwarded, if that server is in the list.
    """

    allowance: Allowance
    leader: Optional[int] = None


@frozen
class Permitted:
    """The server has activated the machine. The protocol of sessions ends here."""

    permit: Permit


@frozen
class Queued:
    """The request has a place in the queue. Only the answer to an acquire has the `ticket`."""

    position: int
    is_ready: bool
    ticket: Optional[str] = field(default=None, repr=False)
    retry_after: Optional[float] = None


@frozen
class Done:
    """The server confirmed a release."""


@frozen
class Denied:
    """The server has refused the request."""

    error: UsherError


@frozen
class Missed:
    """There was no valid answer. `maybe_sent` says whether the server may have executed the call.

    `session_id` is the session in an acquire's answer that could not be verified: the server may hold it.
    """

    error: UsherError
    maybe_sent: bool
    session_id: str = field(default="", repr=False)


Outcome = Union[Granted, Queued, Done, Denied, Missed]


@frozen
class HeldLoan:
    """The verified token of a borrowed seat, and how much of it is used."""

    code: str = field(repr=False)
    allowance: Allowance
    high_water_mark: HighWaterMark

    def seconds_left(self, now: Reading) -> float:
        """Return how long the token is still valid."""
        return self.allowance.claims.exp - self.high_water_mark.reached_by(now)


class Deleted(Enum):
    """Why the last token was deleted. The value is the extension of a marker file beside the state file."""

    RELEASED = "released"
    REFUSED = "refused"


@frozen
class Kept:
    """The content of the state directory at the start."""

    allowance: Optional[Allowance] = None
    high_water_mark: Optional[HighWaterMark] = None
    leftover: Optional[str] = None
    """The session id that a crashed or exited process left behind."""
    loan: Optional[HeldLoan] = None
    deleted: Optional[Deleted] = None
    """Why there is no token."""
    uncovered: Optional[Allowance] = None
    """A token or loan that is not used, because this build was released after the license's updates ended."""
    has_unusable: bool = False
    """Whether a token or a loan is not used, because it is for other units or serves another process."""
    other_loan: Optional[str] = None
    """The error text about a valid loan that does not cover the requested units."""

    def covering(self, released: Optional[date]) -> Kept:
        """Return a copy without the token or loan whose updates do not cover a build of this date."""
        kept = self
        if self.allowance is not None and not self.allowance.claims.covers(released):
            kept = replace(kept, allowance=None, high_water_mark=None, uncovered=self.allowance)
        if self.loan is not None and not self.loan.allowance.claims.covers(released):
            kept = replace(kept, loan=None, uncovered=self.loan.allowance)
        return kept


@frozen
class Send:
    """Make this call and report its outcome."""

    call: Call


@frozen
class GiveBack:
    """Make this release once, and ignore its outcome."""

    call: Call


@frozen
class Save:
    """Write the state file."""

    allowance: Allowance
    high_water_mark: HighWaterMark


@frozen
class Forget:
    """Delete the stored token, unless it is kept for an offline start. Nothing is saved after this."""


@frozen
class Discard:
    """Delete the stored token, because a server has refused a seat. The token of a later grant is saved again."""

    is_for_all: bool
    """Whether to invalidate a token that another process owns, too.

    False for a limit error while the token is still valid, because the other process may hold the seat.
    """


@frozen
class Keep:
    """Keep the stored token for an offline start. Its session has ended."""


@frozen
class LeaveSession:
    """End a session while the application runs on: keep or delete its stored token, and then make the release once."""

    release: Call
    keeps_token: bool


@frozen
class CheckLoan:
    """Save the used time of this loan, and report whether the machine still has it and which loan ends last."""

    loan: HeldLoan


@frozen
class Announce:
    """Call the application's callbacks."""

    change: StateChange


@frozen
class Moved:
    """Report the new position in the queue to the application."""

    position: int


@frozen
class Started:
    """The acquire has succeeded."""


@frozen
class Failed:
    """The acquire has failed; the protocol is idle again."""

    error: UsherError


class Ending(Enum):
    """How a release ended."""

    CONFIRMED = "confirmed"
    """The server has confirmed the release, or there was nothing to release."""
    UNKNOWN = "unknown"
    """The server may have received the release. If not, the seat becomes free when its ttl ends."""
    UNSENT = "unsent"
    """The server has certainly not received the release."""


@frozen
class Released:
    """The release has ended; the protocol is idle again."""

    ending: Ending


Action = Union[
    Send, GiveBack, Save, Forget, Discard, Keep, LeaveSession, CheckLoan, Announce, Moved, Started, Failed, Released
]
