"""What an acquire reports about its usage: units and counted features, the project, and the system user."""

from __future__ import annotations

import os
import re
import sys
from types import MappingProxyType
from typing import Any, Mapping, Optional

from ._errors import ConfigurationError

Use = Mapping[str, int]

NOTHING: Use = MappingProxyType({})
NAMES_MAX = 16
COUNT_MAX = 1_000_000_000
_USER_VARIABLES = ("LOGNAME", "USER", "USERNAME")


def read_use(use: Optional[Mapping[Any, Any]]) -> Use:
    """Return a checked copy of the argument `use`, with its names in lower case."""
    given, named = dict(use or {}), {}
    if len(given) > NAMES_MAX:
        raise ConfigurationError(f"use has {len(given)} names; it may have {NAMES_MAX}.")
    for name, count in given.items():
        if not isinstance(name, str) or not re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9_./+-]{0,39}", name):
            raise ConfigurationError(
                f"use names {name!r:.50}; a name has 1 to 40 of A-Z, a-z, 0-9, _, -, ., / and +, and starts with a "
                "letter or a digit."
            )
        if name.lower() == "seats":
            raise ConfigurationError("use names seats; leave it out, because every session takes one seat.")
        if name.lower() in named:
            raise ConfigurationError(f"use names {name!r} twice.")
        if not isinstance(count, int) or isinstance(count, bool) or not 1 <= count <= COUNT_MAX:
            raise ConfigurationError(f"use: the count of {name} must be a whole number from 1 to {COUNT_MAX:,}.")
        named[name.lower()] = count
    return MappingProxyType(named)


def explain_other_loan(loan: Use, use: Use) -> str:
    """Explain why a loan does not cover a request.

    The text lists both uses, because the loan's token does not state what a counted feature costs.
    """
    held, wanted = _spelled(loan), _spelled(use)
    return f"This computer has a loan for {held}, but the program asks for {wanted}. Borrow with the same --use."


def _spelled(use: Use) -> str:
    return ",".join(f"{name}={count}" for name, count in sorted(use.items())) or "no named units"


def system_user(env: Mapping[str, str]) -> Optional[str]:
    """Return the user name from the environment variables."""
    return next((env[name] for name in _USER_VARIABLES if env.get(name, "").strip()), None)


def account_name() -> Optional[str]:
    """Return the name of the account that runs this process, or else its number after a `#`. No variable changes it."""
    try:
        if sys.platform == "win32":
            return os.getlogin()
        import pwd

        try:
            return pwd.getpwuid(os.getuid()).pw_name
        except KeyError:
            return f"#{os.getuid()}"
    except OSError:
        return None
