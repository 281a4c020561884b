"""Hold a license seat for as long as this process runs.

```python
import usher_client

with usher_client.seat("CODITECT-…", url="https://license.example", root="vendor-root.json") as seat:
    run(gpu=seat.entitlement("gpu"))
```

Heartbeats on a daemon thread keep the seat, also while the network is down for a time. Every answer is verified against
the vendor's pinned root. The seat is released when the block or the process ends. README.md explains states, offline
use and errors.
"""

from __future__ import annotations

from ._api import aseat, seat
from ._borrowing import Borrowing, Loan
from ._claims import Entitlement
from ._errors import (
    ClockTampered,
    ConfigurationError,
    ConnectionFailed,
    Explained,
    GhostLimitReached,
    HolderLimitReached,
    InvalidRequest,
    LicenseExpired,
    LicenseNotFound,
    LicenseNotStarted,
    LicenseRefused,
    LicenseRevoked,
    LicenseSuspended,
    LimitReached,
    RateLimited,
    Refused,
    RequestTooLate,
    SeatLimitReached,
    SeatLost,
    SeatNotAssigned,
    ServerUnavailable,
    SessionEnded,
    SessionRevoked,
    SignatureInvalid,
    TokenInvalid,
    UserRequired,
    UsherError,
)
from ._exit import exit_on_sigterm
from ._fingerprint import Fingerprint, Grade
from ._login import Login, LoginPage, login
from ._machine import fingerprint
from ._seat import AsyncSeat, LicenseInfo, Seat
from ._state import State, StateChange
from ._version import __version__
from .compat import LicenseClient

__all__ = [
    "AsyncSeat",
    "Borrowing",
    "ClockTampered",
    "ConfigurationError",
    "ConnectionFailed",
    "Entitlement",
    "Explained",
    "Fingerprint",
    "GhostLimitReached",
    "Grade",
    "HolderLimitReached",
    "InvalidRequest",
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
    "RateLimited",
    "Refused",
    "RequestTooLate",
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
    "UserRequired",
    "UsherError",
    "__version__",
    "aseat",
    "exit_on_sigterm",
    "fingerprint",
    "login",
    "seat",
]
