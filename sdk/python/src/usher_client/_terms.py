"""The read-only properties of a seat: its state and its license."""

from __future__ import annotations

import math
from abc import ABC, abstractmethod
from dataclasses import dataclass
from datetime import date, datetime
from types import MappingProxyType
from typing import Mapping, Optional, Sequence

from ._claims import Entitlement
from ._clock import Clock
from ._dates import parse_time, utc
from ._entitlements import is_on
from ._errors import SeatLost, UsherError
from ._settings import Day, read_day
from ._state import Standing, State
from ._use import NOTHING

_NO_ENTITLEMENTS: Mapping[str, Entitlement] = MappingProxyType({})


@dataclass(frozen=True)
class LicenseInfo:
    """The seat's license. The fields from `plan_name` to `key_hint` are not signed, so use them only for display."""

    id: str
    customer: str
    product: str
    plan: str
    plan_name: Optional[str]
    expires_at: Optional[datetime]
    licensee: Optional[str] = None
    """The customer's name. A trial has none."""
    seats: Optional[int] = None
    seats_in_use: Optional[int] = None
    """The seats in use at the server's last answer, for a text such as "2 of 3 computers"."""
    key_hint: Optional[str] = None
    """The last characters of the license key."""
    updates_until: Optional[date] = None
    """The last release date that the license covers."""


class Terms(ABC):
    """The properties of a seat. They never block and may be read from any thread."""

    _clock: Clock

    @property
    @abstractmethod
    def _standing(self) -> Standing: ...

    @property
    def state(self) -> State:
        """The state now."""
        return self._standing.state(self._clock.now())

    @property
    def reason(self) -> Optional[UsherError]:
        """Why the seat is not ACTIVE. In GRACE, a `Refused` means that the server answers and has no seat for it."""
        return None if self.state is State.ACTIVE else self._standing.reason

    @property
    def entitlements(self) -> Mapping[str, Entitlement]:
        """The license's features and limits; empty while no seat is held."""
        claims = self._standing.claims
        return claims.ent if claims is not None and self.state.entitled else _NO_ENTITLEMENTS

    def entitlement(self, name: str, default: Optional[Entitlement] = None) -> Optional[Entitlement]:
        """Return one feature or limit: `True`, a number or a text; `default` if the license does not have it."""
        return self.entitlements.get(name, default)

    def allows(self, name: str) -> bool:
        """Return whether a seat is held, and this entitlement is present and not 0, false, no or off."""
        return is_on(self.entitlements.get(name))

    def has(self, name: str) -> bool:
        """Return whether a seat is held and this entitlement is present, even as 0. For a feature, use `allows`."""
        return name in self.entitlements

    def integer(self, name: str) -> Optional[int]:
        """Return a limit, if the license has it and a seat is held."""
        value = self.entitlements.get(name)
        return value if isinstance(value, int) and not isinstance(value, bool) else None

    def text(self, name: str) -> Optional[str]:
        """Return a text, such as an edition, if the license has it and a seat is held."""
        value = self.entitlements.get(name)
        return value if isinstance(value, str) else None

    @property
    def units(self) -> Mapping[str, int]:
        """The units that the seat holds, with counted features at their cost; empty while no seat is held."""
        allowance = self._standing.allowance
        if allowance is None or not self.state.entitled:
            return NOTHING
        return MappingProxyType(dict(allowance.display.units or allowance.claims.use))

    @property
    def meters(self) -> Sequence[str]:
        """The names of the license's meters, without a call."""
        granted = self._standing.permit or self._standing.allowance
        if granted is None or not self.state.entitled:
            return ()
        return tuple(sorted({*(granted.display.meters or ()), *granted.claims.unl}))

    @property
    def position(self) -> Optional[int]:
        """The position in the queue, from 1; None unless the acquire waits there."""
        return self._standing.position

    @property
    def expires_at(self) -> Optional[datetime]:
        """When the current token ends, on the cluster's clock. Every heartbeat or check extends it."""
        claims = self._standing.claims
        return None if claims is None or claims.exp is None else utc(claims.exp)

    @property
    def offline_until(self) -> Optional[datetime]:
        """Until when this seat may be used without a connection, on the cluster clock; None if there is no end.

        If this machine's clock was set back, the result for a session is earlier by the time that already counts as
        used.
        """
        standing, now = self._standing, self._clock.now()
        allowance, high_water_mark = standing.allowance, standing.high_water_mark
        if allowance is None:
            return self.expires_at
        used = (
            high_water_mark.reached_by(now) - now.wall
            if high_water_mark is not None and high_water_mark.set_back(now)
            else 0.0
        )
        return utc(max(allowance.claims.gex - math.ceil(max(used, 0.0)), 0))

    @property
    def clock_set_back(self) -> bool:
        """Whether this machine's clock was set back since the server last answered."""
        high_water_mark = self._standing.high_water_mark
        return high_water_mark is not None and high_water_mark.set_back(self._clock.now())

    @property
    def last_contact(self) -> Optional[datetime]:
        """When the server last answered, on this machine's clock; None if it has not answered since `acquire()`."""
        seconds = self._standing.answered_at
        return None if seconds is None else utc(seconds)

    @property
    def license(self) -> Optional[LicenseInfo]:
        """The seat's license; None before the first acquire."""
        standing = self._standing
        granted = standing.permit or standing.allowance
        if granted is None:
            return None
        claims, display = granted.claims, granted.display
        return LicenseInfo(
            claims.lic,
            claims.cus,
            claims.aud,
            claims.plan,
            display.plan_name,
            parse_time(display.license_expires_at),
            display.licensee,
            display.seat_limit,
            display.seats_in_use,
            display.key_hint,
            None if claims.upd is None else utc(claims.upd).date(),
        )

    @property
    def token(self) -> Optional[str]:
        """The signed token or permit, for a program that verifies it a second time."""
        granted = self._standing.permit or self._standing.allowance
        return None if granted is None else granted.token

    @property
    def chain(self) -> Sequence[str]:
        """The token's certificates, from the root down."""
        granted = self._standing.permit or self._standing.allowance
        return () if granted is None else granted.chain

    @property
    def session(self) -> Optional[str]:
        """The session's public name, which the operator sees too. An activated machine has no session."""
        allowance = self._standing.allowance
        return None if allowance is None else allowance.claims.sid

    @property
    def activation(self) -> Optional[str]:
        """This machine's `id` among the license's machines; None unless it is activated."""
        permit = self._standing.permit
        return None if permit is None else permit.claims.act

    @property
    def trial(self) -> bool:
        """Whether the seat is a trial."""
        permit = self._standing.permit
        return permit is not None and permit.claims.trial

    @property
    def days_left(self) -> Optional[int]:
        """The days until the trial or the license ends, rounded up; None if the server has signed no end."""
        left = self._standing.term_left(self._clock.now())
        return None if left is None else math.ceil(max(left, 0) / 86_400)

    @property
    def overdue(self) -> bool:
        """Whether the license has ended. The seat is held until its late period ends too."""
        return self.days_left == 0 and not self.trial

    @property
    def renewal_url(self) -> Optional[str]:
        """The page where the user of an activated machine can buy or renew, if the product has one."""
        permit = self._standing.permit
        return None if permit is None else permit.renewal_url

    @property
    def updates_until(self) -> Optional[datetime]:
        """The latest release date that the license covers; None if it covers all."""
        claims = self._standing.claims
        return None if claims is None or claims.upd is None else utc(claims.upd)

    def covers(self, released: Day) -> bool:
        """Return whether the license covers a build of this date. An updater asks this before it installs one."""
        day, claims = read_day("released", released), self._standing.claims
        return claims is not None and claims.covers(day)

    def _raise_unless_entitled(self) -> None:
        state = self.state
        if not state.entitled:
            why = self._standing.reason
            told = f" {why._advice()}" if why is not None else ""
            lost = SeatLost(f"No seat is held ({state.value}).{told}", code=why.code if why else None)
            if why is not None:
                lost._for_user(why.user_message, why.action)
                lost.date, lost.renewal_url = why.date, why.renewal_url
            raise lost from why
