"""The errors that this package raises.

The message of an error says what happened, and ``remedy`` what to do next. ``code`` never changes; if the server
answered, it is the ``code`` of its problem. ``retryable`` says whether the same call can succeed later.
"""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING, Any, ClassVar, Dict, Iterable, Optional, Sequence, Tuple, Type, TypeVar

from ._actions import BLOCKED, BY_CODE, CHOOSE_COMPUTER, MISTYPED_KEY, ErrorAction

if TYPE_CHECKING:
    import datetime

    from ._activated import ActivatedMachine


_Error = TypeVar("_Error", bound="UsherError")


def is_frozen() -> bool:
    """Return whether the application is frozen, as by PyInstaller or Nuitka. Its user cannot run Python or `usher`."""
    return bool(getattr(sys, "frozen", False)) or "__compiled__" in globals()


class UsherError(Exception):
    """The base class of all errors of this package."""

    default_code: ClassVar[str] = "USHER_ERROR"
    default_remedy: ClassVar[str] = "Contact the application's vendor and quote the code."
    default_retryable: ClassVar[bool] = False
    # A hint for Python developers that is appended to the default remedy, unless the application is frozen.
    _python_hint: ClassVar[str] = ""

    date: Optional[datetime.date] = None
    """The day on which the license, the trial or the updates ended."""
    renewal_url: Optional[str] = None
    """The page where the user can buy or renew. None if that would not help, or if the product has no such page."""
    machines: Sequence[ActivatedMachine] = ()
    """The activated machines, if all seats are in use and the plan lets the application replace one."""
    _action: Optional[ErrorAction] = None
    _user_message = ""
    # Whether the error says only that a server was not reached.
    _is_unreached = False

    def __init__(
        self,
        message: str,
        *,
        code: Optional[str] = None,
        http_status: Optional[int] = None,
        request_id: Optional[str] = None,
        retryable: Optional[bool] = None,
        remedy: Optional[str] = None,
        retry_after: Optional[float] = None,
    ) -> None:
        """Store the details. A missing code, remedy or `retryable` gets the class's default."""
        super().__init__(message)
        self.message = message
        self.code = self.default_code if code is None else code
        self.http_status = http_status
        self.request_id = request_id
        self.retryable = self.default_retryable if retryable is None else retryable
        hint = f" {self._python_hint}" if self._python_hint and not is_frozen() else ""
        self.remedy = self.default_remedy + hint if remedy is None else remedy
        self.retry_after = retry_after
        self._advised = False

    def __str__(self) -> str:
        """Return what happened, what to do next, and the code to quote when asking for help."""
        quote = self.code if self.request_id is None else f"{self.code}, {self.request_id}"
        return " ".join(part for part in (self._advice(), f"[{quote}]") if part)

    @property
    def action(self) -> ErrorAction:
        """The action that an error dialog should offer."""
        if self._action is not None:
            return self._action
        if self.machines:
            return "choose_computer"
        if isinstance(self, ConnectionFailed) and self.code != "CERTIFICATE_EXPIRED":
            return "retry" if self.retryable else "contact_support"
        return BY_CODE.get(self.code, ("contact_support", ""))[0]

    @property
    def user_message(self) -> str:
        """What happened and what to do, without codes, addresses of servers or names of fields."""
        if self._user_message:
            return self._user_message
        if self.machines:
            return CHOOSE_COMPUTER
        if isinstance(self, ConnectionFailed) and self.code != "CERTIFICATE_EXPIRED":
            is_busy = isinstance(self, (ServerUnavailable, RateLimited))
            return BY_CODE["OVERLOADED" if is_busy else "CONNECTION_FAILED"][1] if self.retryable else BLOCKED
        return BY_CODE.get(self.code, ("", ""))[1] or self._advice()

    def _for_user(self: _Error, message: str, action: Optional[ErrorAction] = None) -> _Error:
        """Set the message for the end user, and optionally override the error code's default action."""
        self._user_message, self._action = message, action or self._action
        return self

    def _add(self, sentence: str) -> None:
        """Append a sentence to the message and to the message for the end user."""
        self._for_user(f"{self.user_message} {sentence}").message += f" {sentence}"

    def _advice(self) -> str:
        """Return what happened and what to do next."""
        return self.message if self._advised or not self.remedy else f"{self.message} {self.remedy}"

    def _speak_for_server(self, detail: str) -> None:
        """Use the server's `detail` as the message. It already contains advice, so the remedy is not added."""
        self.message = detail
        self._advised = True

    def __reduce__(self) -> Tuple[Any, ...]:
        """Pickle an error with all its details, so that multiprocessing can pass it between processes."""
        return (_rebuild, (type(self), self.args, dict(self.__dict__)))


def _rebuild(cls: Type[UsherError], args: Tuple[Any, ...], state: Dict[str, Any]) -> UsherError:
    error = cls.__new__(cls, *args)
    error.args = args
    error.__dict__.update(state)
    return error


class ConfigurationError(UsherError):
    """An argument, a variable or a file on this machine is wrong or missing."""

    default_code = "CONFIGURATION"
    default_remedy = ""
    reason = ""
    """A stable identifier of the mistake in a parsed text. All SDKs use the same identifiers."""


class KeyRequired(ConfigurationError):
    """The application keeps the user's license key, and the user has not entered one."""

    default_code = "KEY_REQUIRED"
    default_remedy = "Enter the license key that you received with your purchase."


def unreached(message: str, reason: str = "") -> ConnectionFailed:
    """Return the error for a server that was not reached."""
    error = ConnectionFailed(message)
    error._is_unreached, error.reason = True, reason
    return error


def most_telling(earlier: Iterable[UsherError], last: UsherError) -> UsherError:
    """Return the error to report when all servers have failed. Prefer the error of a server that was reached."""
    return next((error for error in (last, *earlier) if not error._is_unreached), last)


def misread(reason: str, message: str) -> ConfigurationError:
    """Return the error for a text that cannot be read."""
    error = ConfigurationError(message)
    error.reason = reason
    return error


def mistyped_key(error: _Error) -> _Error:
    """Make the error report a mistyped key, with the action `enter_key`."""
    return error._for_user(MISTYPED_KEY, "enter_key")


class ConnectionFailed(UsherError):
    """None of the servers gave a valid answer."""

    default_code = "CONNECTION_FAILED"
    default_remedy = "Check the network, the URL and any proxy."
    _python_hint = "`python -m usher_client doctor` finds the cause."
    default_retryable = True
    reason = ""
    """`timeout` if the server did not answer in time. A longer `acquire_timeout` may then help."""


class ServerUnavailable(ConnectionFailed):
    """A server answered that it cannot serve now: no leader, overloaded, outcome unknown, internal error."""

    default_code = "UNAVAILABLE"
    default_remedy = "Try again soon. If the error stays, tell the operator of the license server."
    _python_hint = ""


class RateLimited(ConnectionFailed):
    """The client has sent too many requests."""

    default_code = "RATE_LIMITED"
    default_remedy = "Wait a moment, then try again."
    _python_hint = ""


class SignatureInvalid(UsherError):
    """An answer is not signed under the pinned vendor root, or its claims break a rule."""

    default_code = "SIGNATURE_INVALID"
    default_remedy = "Check that the URL is that of your own license server for this product."
    _python_hint = "Check that `root` is the file that the vendor published for it."

    def __init__(self, message: str, *, reason: str = "", **details: Any) -> None:
        """`reason` is a stable identifier of the failed check. All SDKs use the same identifiers."""
        super().__init__(message, **details)
        self.reason = reason


class ClockTampered(UsherError):
    """This machine's clock is behind, or it was once so far ahead that the stored token counts as expired."""

    default_code = "CLOCK_TAMPERED"
    default_remedy = "Connect to the license server once."


class PermitExpired(UsherError):
    """This activated machine was offline for longer than its plan allows."""

    default_code = "PERMIT_EXPIRED"
    default_remedy = "Connect this computer to the internet once."
    default_retryable = True


class SeatLost(UsherError):
    """The seat that this process held is gone."""

    default_code = "SEAT_LOST"
    default_remedy = "Stop the licensed work."
    _python_hint = "Call `acquire()` to request a new seat."


class Refused(UsherError):
    """The server has refused the request."""

    default_code = "REFUSED"
    # The kind of resource that the server has not found.
    _resource: Optional[str] = None


class InvalidRequest(Refused):
    """The server did not understand the request."""

    default_code = "INVALID_REQUEST"
    default_remedy = "Contact the application's vendor and quote the code."
    _python_hint = "Check the arguments of `seat()`, then the versions of the SDK and the server."


class RequestTooLate(Refused):
    """The request's id can no longer be used. The client repeats the request with a new id."""

    default_code = "REQUEST_TOO_LATE"
    default_remedy = "Try again."
    default_retryable = True


class UserRequired(Refused):
    """The plan counts users, so the server needs the user's token."""

    default_code = "USER_REQUIRED"
    default_remedy = "Sign in."
    _python_hint = "`python -m usher_client login` signs you in."


class TokenInvalid(UserRequired):
    """The server does not accept the `jwt_token`, for example because it has expired."""

    default_code = "TOKEN_INVALID"
    default_remedy = "Sign in again."


class Explained(Refused):
    """A refusal with a page that explains it to the user, at ``explanation_url``."""

    unit: Optional[str] = None
    """The unit that the refusal is about."""
    wanted: Optional[int] = None
    """How much of the unit the request needs."""
    rule: Optional[int] = None
    """The number of the administrator's rule that decided, from 1."""

    def __init__(self, message: str, *, explanation_url: Optional[str] = None, **details: Any) -> None:
        """`explanation_url` is the page that explains this refusal."""
        super().__init__(message, **details)
        self.explanation_url = explanation_url

    def __str__(self) -> str:
        """Append the explanation's URL to the text. It comes last, so that terminals show it as a link."""
        said = super().__str__()
        return said if self.explanation_url is None else f"{said} Why: {self.explanation_url}"


class SeatNotAssigned(Explained):
    """The license's seats are assigned to named users, and this user has none."""

    default_code = "SEAT_NOT_ASSIGNED"
    default_remedy = "Ask the person who manages your licenses to assign you a seat."


class DeniedByRule(SeatNotAssigned):
    """A rule of the license's administrator denies this request."""

    default_code = "DENIED_BY_RULE"
    default_remedy = "Ask the person who manages your licenses for access."


class UseTooLarge(Explained):
    """The request can never fit: it needs more of a unit than the license has, or than a rule allows."""

    default_code = "USE_TOO_LARGE"
    default_remedy = "Run a smaller job, or ask the person who manages your licenses for more."
    limit: Optional[int] = None
    """The most that a request can get."""


class UseRequired(Explained):
    """The plan counts units and has no default use, and the application has named none."""

    default_code = "USE_REQUIRED"
    default_remedy = "Ask the vendor for a version of the application that supports this license."
    _python_hint = "Pass `use=` to `seat()`."


class LimitReached(Explained):
    """The license's limit is reached."""

    default_code = "LIMIT_REACHED"
    default_retryable = True

    def __init__(
        self, message: str, *, limit: Optional[int] = None, in_use: Optional[int] = None, **details: Any
    ) -> None:
        """`limit` is how many the license allows, `in_use` how many are taken."""
        super().__init__(message, **details)
        self.limit = limit
        self.in_use = in_use


class SeatLimitReached(LimitReached):
    """Every seat of the license is in use. Its subclasses are the other reasons why a license is full."""

    default_code = "SEAT_LIMIT_REACHED"
    default_remedy = "Free a seat on another computer, or buy more seats."


class UnitLimitReached(SeatLimitReached):
    """Not enough of a unit is free now."""

    default_code = "UNIT_LIMIT_REACHED"
    default_remedy = "Try again when another job has ended, or run a smaller job."


class RuleLimitReached(SeatLimitReached):
    """A maximum in the rules of the license's administrator is reached now."""

    default_code = "RULE_LIMIT_REACHED"
    default_remedy = "Try again when another job has ended, or ask the person who manages your licenses."


class QueueFull(SeatLimitReached):
    """The license is full, and too many requests are already waiting."""

    default_code = "QUEUE_FULL"
    default_remedy = "Try again later."


class WaitTimedOut(SeatLimitReached):
    """The license was still full when the time of `wait` ended."""

    default_code = "WAIT_TIMED_OUT"
    default_remedy = "Try again later, or wait longer."
    position: Optional[int] = None
    """The last position in the queue, from 1; None if the server gave no ticket."""


class GhostLimitReached(LimitReached):
    """Too many devices are offline and keep their seats for their offline grace."""

    default_code = "GHOST_LIMIT_REACHED"
    default_remedy = "Connect one of the offline devices to the network, or wait until its grace ends."


class HolderLimitReached(LimitReached):
    """This machine or user already has as many sessions as the plan allows."""

    default_code = "HOLDER_LIMIT_REACHED"
    default_remedy = "Close another copy of the application on this machine."


class LicenseRefused(Refused):
    """The license is not valid now. The server refuses every machine until that changes."""

    default_code = "LICENSE_REFUSED"

    def __init__(self, message: str, *, renewal_url: Optional[str] = None, **details: Any) -> None:
        """`renewal_url` is the page where the license can be renewed, if the product has one."""
        super().__init__(message, **details)
        self.renewal_url = renewal_url


class LicenseNotFound(LicenseRefused):
    """No license has this key."""

    default_code = "LICENSE_NOT_FOUND"
    default_remedy = "Compare the license key with the one that you received."


class LicenseExpired(LicenseRefused):
    """The license has expired."""

    default_code = "LICENSE_EXPIRED"
    default_remedy = "Renew the license, or buy one after a trial."


class LicenseNotStarted(LicenseRefused):
    """The license starts in the future."""

    default_code = "LICENSE_NOT_STARTED"
    default_remedy = "Wait for its first day, or ask the vendor for an earlier start."
    # The license's start in seconds since 1970, or 0 if the server did not say.
    _starts = 0.0


class LicenseSuspended(LicenseRefused):
    """The vendor has suspended the license."""

    default_code = "LICENSE_SUSPENDED"
    default_remedy = "Ask the vendor how to use it again."


class LicenseRevoked(LicenseRefused):
    """The vendor has revoked the license permanently."""

    default_code = "LICENSE_REVOKED"
    default_remedy = "Ask the vendor for a new license."


class SessionEnded(Refused):
    """The session has expired or was released."""

    default_code = "SESSION_EXPIRED"
    default_remedy = "The client requests a new seat automatically."


class SessionRevoked(Refused):
    """An operator has ended this session. The client does not request a new seat automatically."""

    default_code = "SESSION_REVOKED"
    default_remedy = "Ask the operator of the license server for the reason."
    _python_hint = "`acquire()` requests a new seat."


class UpdatesEnded(Refused):
    """This build was released after the license's updates ended. Earlier builds keep working."""

    default_code = "UPDATES_ENDED"
    default_remedy = "Renew the updates, or install an earlier version."
    updates_until: Optional[datetime.datetime] = None
    """The latest release date that the license covers."""


class ActivationEnded(Refused):
    """This machine was deactivated or replaced. A start with the key activates it again if a seat is free."""

    default_code = "ACTIVATION_ENDED"
    default_remedy = "Enter the license key to activate this computer again."
    # The member `reason` of the server's answer.
    _why: Optional[str] = None


class WrongProduct(Refused, SignatureInvalid):
    """The key or token is for another product. It is also a `SignatureInvalid`, like a failed verification."""

    default_code = "WRONG_PRODUCT"
    default_remedy = "Enter the key of this application."

    def __init__(self, message: str, **details: Any) -> None:
        """Set `reason` to the value that a failed verification reports."""
        super().__init__(message, **details)
        self.reason = "wrong_product"

    _python_hint = ""


class MovesUsedUp(Refused):
    """The license was moved between machines too often; `retry_after` says when it can move again."""

    default_code = "MOVES_USED_UP"
    default_remedy = "Try again later, or ask the vendor to free a seat."


class MeterLimitReached(Refused):
    """Too little is left of a meter. `date` is the day of its next reset, and `renewal_url` sells more."""

    default_code = "METER_LIMIT_REACHED"
    default_remedy = "Buy more, or wait for the next reset."
    # The member `meter` of the server's answer.
    _meter: Any = None


class MeterNotFound(Refused):
    """The license has no meter of this name."""

    default_code = "METER_NOT_FOUND"
    default_remedy = "Ask the vendor for a license that includes it."


class HoldEnded(Refused):
    """The server no longer has this process's hold of a meter. The client opens another one."""

    default_code = "HOLD_NOT_FOUND"
    default_remedy = "Try again."


class FingerprintNotAllowed(Refused):
    """The plan accepts only machines that are identified by their hardware, not by a chosen name."""

    default_code = "FINGERPRINT_NOT_ALLOWED"
    default_remedy = "Run the application outside a container and without USHER_FINGERPRINT, or ask the vendor."
