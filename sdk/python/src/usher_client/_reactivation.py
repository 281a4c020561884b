"""Activates a machine again while its application runs, after the server has lost the activation."""

from __future__ import annotations

from typing import Callable, Tuple

from ._clock import Clock, Reading
from ._errors import Refused, most_telling
from ._exchange import Exchange
from ._messages import Call, Denied, Granted, Kind, Missed, Permitted
from ._permit import Permit


class Reactivation:
    """Acquires again with the key that the seat started with. Used by one thread only."""

    def __init__(self, exchange: Exchange, timeout: float, clock: Clock, new_id: Callable[[], str]) -> None:
        """`exchange` must not send `Usher-Replace`: only a person may take the seat of another machine."""
        self._exchange = exchange
        self._timeout = timeout
        self._clock = clock
        self._new_id = new_id

    def acquire(self) -> Tuple[Permit, Reading]:
        """Try each server once. Return the permit and the time of its request, or raise the most informative error."""
        request_id = self._new_id()
        errors = []
        try:
            for url, timeout in self._exchange.choice.round(self._timeout):
                sent = self._clock.now()
                outcome = self._exchange.make(Call(Kind.ACQUIRE, url, timeout, request_id), lambda: True)
                if isinstance(outcome, Permitted):
                    return outcome.permit, sent
                if isinstance(outcome, Granted):
                    release = Call(Kind.RELEASE, url, timeout, session_id=outcome.allowance.session_id)
                    self._exchange.make(release, lambda: True)
                if not isinstance(outcome, Missed):
                    break
                errors.append(outcome.error)
        finally:
            self._exchange.close()
        if isinstance(outcome, (Denied, Missed)):
            raise most_telling(errors, outcome.error)
        raise Refused("The license no longer activates computers.", remedy="Start the application again.")
