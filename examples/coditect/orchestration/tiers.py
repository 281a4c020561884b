"""What the license's plan includes. Ask before each use: a plan can change while the program runs."""

from __future__ import annotations

from collections.abc import Mapping
from enum import Enum

from . import product
from .seat_keeper import NoSeat, SeatKeeper

# A token omits a flag that is off, and a missing entitlement allows the feature. So "no" needs a value.
_NO = ("0", "no", "off", "false")


class Feature(Enum):
    """A feature that a plan can exclude. The value is the name of its entitlement."""

    REST_API = "rest_api"
    SYNC = "sync"


_TITLES = {Feature.REST_API: "the REST mode", Feature.SYNC: "session sync"}


class NotInPlan(NoSeat):
    """The license's plan excludes the feature. The message says where to upgrade."""


def excludes(value: object) -> bool:
    """Whether the value of an entitlement means "no"."""
    return str(value).strip().lower() in _NO


def refusal(feature: Feature, keeper: SeatKeeper, environment: Mapping[str, str]) -> str:
    """The message if the seat's plan excludes the feature; otherwise, and without a seat, an empty text."""
    seat = keeper.seat
    if seat is None or not excludes(seat.entitlement(feature.value)):
        return ""
    return f"Your plan does not include {_TITLES[feature]}. Upgrade at {product.upgrade_url(environment)}"
