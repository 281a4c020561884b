"""Hold a license seat for as long as this process runs.

```python
import usher_client

with usher_client.seat("CODITECT-…", product_file=PRODUCT_FILE) as seat:
    run(gpu=seat.allows("gpu"))
```

Heartbeats on a daemon thread keep the seat, also while the network is down for a time. Every answer is verified against
the vendor's pinned root. The seat is released when the block or the process ends. README.md explains states, offline
use and errors.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

# Import logging before `_exit`. Exit hooks run in reverse order, so the release at exit can then still log.
from . import _log  # noqa: F401
from ._actions import ErrorAction
from ._errors import (
    ActivationEnded,
    ClockTampered,
    ConfigurationError,
    ConnectionFailed,
    DeniedByRule,
    Explained,
    FingerprintNotAllowed,
    GhostLimitReached,
    HoldEnded,
    HolderLimitReached,
    InvalidRequest,
    KeyRequired,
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
    PermitExpired,
    QueueFull,
    RateLimited,
    Refused,
    RequestTooLate,
    RuleLimitReached,
    SeatLimitReached,
    SeatLost,
    SeatNotAssigned,
    ServerUnavailable,
    SessionEnded,
    SessionRevoked,
    SignatureInvalid,
    TokenInvalid,
    UnitLimitReached,
    UpdatesEnded,
    UseRequired,
    UserRequired,
    UseTooLarge,
    UsherError,
    WaitTimedOut,
    WrongProduct,
)
from ._exit import exit_on_sigterm
from ._version import __version__

if TYPE_CHECKING:
    from ._activated import ActivatedMachine
    from ._api import aseat, seat
    from ._async_seat import AsyncSeat
    from ._backend import VerifiedToken, verify_token
    from ._borrowing import Borrowing
    from ._claims import Entitlement
    from ._doctor import Diagnosis, doctor
    from ._findings import Finding
    from ._fingerprint import Fingerprint, Grade
    from ._loans import Loan
    from ._login import Login, LoginPage, login
    from ._machine import fingerprint
    from ._meters import AsyncReservation, Balance, Reservation
    from ._seat import Seat
    from ._state import State, StateChange
    from ._terms import LicenseInfo
    from .compat import LicenseClient
else:

    def __getattr__(name: str) -> object:
        """Import a public name on first use. Plain import statements let tools such as PyInstaller find the modules."""
        if name in ("aseat", "seat"):
            from . import _api as module
        elif name == "ActivatedMachine":
            from . import _activated as module
        elif name == "AsyncSeat":
            from . import _async_seat as module
        elif name in ("VerifiedToken", "verify_token"):
            from . import _backend as module
        elif name == "Borrowing":
            from . import _borrowing as module
        elif name == "Loan":
            from . import _loans as module
        elif name == "Entitlement":
            from . import _claims as module
        elif name == "Finding":
            from . import _findings as module
        elif name in ("Diagnosis", "doctor"):
            from . import _doctor as module
        elif name in ("Fingerprint", "Grade"):
            from . import _fingerprint as module
        elif name in ("Login", "LoginPage", "login"):
            from . import _login as module
        elif name == "fingerprint":
            from . import _machine as module
        elif name == "LicenseInfo":
            from . import _terms as module
        elif name in ("AsyncReservation", "Balance", "Reservation"):
            from . import _meters as module
        elif name == "Seat":
            from . import _seat as module
        elif name in ("State", "StateChange"):
            from . import _state as module
        elif name in ("LicenseClient", "compat"):
            import usher_client.compat as module
        else:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return globals().setdefault(name, getattr(module, name, module))

    def __dir__() -> list[str]:
        return sorted({*globals(), *__all__})


__all__ = [
    "ActivatedMachine",
    "ActivationEnded",
    "AsyncReservation",
    "AsyncSeat",
    "Balance",
    "Borrowing",
    "ClockTampered",
    "ConfigurationError",
    "ConnectionFailed",
    "DeniedByRule",
    "Diagnosis",
    "Entitlement",
    "ErrorAction",
    "Explained",
    "Finding",
    "Fingerprint",
    "FingerprintNotAllowed",
    "GhostLimitReached",
    "Grade",
    "HoldEnded",
    "HolderLimitReached",
    "InvalidRequest",
    "KeyRequired",
    "LicenseClient",
    "LicenseExpired",
    "LicenseInfo",
    "LicenseNotFound",
    "LicenseNotStarted",
    "LicenseRefused",
    "LicenseRevoked",
    "LicenseSuspended",
    "LimitReached",
    "Loan",
    "Login",
    "LoginPage",
    "MeterLimitReached",
    "MeterNotFound",
    "MovesUsedUp",
    "PermitExpired",
    "QueueFull",
    "RateLimited",
    "Refused",
    "RequestTooLate",
    "Reservation",
    "RuleLimitReached",
    "Seat",
    "SeatLimitReached",
    "SeatLost",
    "SeatNotAssigned",
    "ServerUnavailable",
    "SessionEnded",
    "SessionRevoked",
    "SignatureInvalid",
    "State",
    "StateChange",
    "TokenInvalid",
    "UnitLimitReached",
    "UpdatesEnded",
    "UseRequired",
    "UseTooLarge",
    "UserRequired",
    "UsherError",
    "VerifiedToken",
    "WaitTimedOut",
    "WrongProduct",
    "__version__",
    "aseat",
    "doctor",
    "exit_on_sigterm",
    "fingerprint",
    "login",
    "seat",
    "verify_token",
]
