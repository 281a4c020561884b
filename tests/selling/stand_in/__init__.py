"""A stand-in for the parts of Stripe that usher uses. See ../README.md."""

from .form import Json, Refused
from .server import Stripe
from .store import API_VERSION, DAY, HOUR
from .webhooks import Endpoint, sign

__all__ = ["API_VERSION", "DAY", "HOUR", "Endpoint", "Json", "Refused", "Stripe", "sign"]
