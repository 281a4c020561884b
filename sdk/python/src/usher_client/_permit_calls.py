"""The calls of an activated machine: check, deactivate, and list. Each makes one round over the servers."""

from __future__ import annotations

import json
from typing import Any, Callable, List, Mapping, Optional, Tuple, TypeVar

from ._activated import ActivatedMachine, read_machines
from ._allowance import Verifier, read_display
from ._clock import Clock, Reading
from ._errors import ConnectionFailed, Refused, SignatureInvalid, TokenInvalid, UsherError, most_telling
from ._exchange import read_answer
from ._high_water_mark import HighWaterMark
from ._http import CallFailed, Transport
from ._permit import HeldPermit, Permit, new_nonce
from ._protocol import PASS_OVER_SECONDS

_Result = TypeVar("_Result")


class PermitCalls:
    """Each call raises a server's refusal, or else the most informative error. Used by one thread only."""

    def __init__(self, transport: Transport, timeout: float, verifier: Verifier, clock: Clock) -> None:
        self._transport = transport
        self._timeout = timeout
        self._verifier = verifier
        self._clock = clock

    def check(
        self, held: HeldPermit, client: Mapping[str, str], *, is_awaited: bool, has_spare: bool = False
    ) -> Tuple[Permit, HighWaterMark]:
        """Ask the servers for the current permit, and return it with its high-water mark.

        `is_awaited` means that the application is waiting for the result. `has_spare` means that it can start
        without it.
        """
        last = held.permit
        nonce = new_nonce()

        def read(answer: Mapping[str, Any], sent: Reading) -> Tuple[Permit, HighWaterMark]:
            permit = Permit.from_call(answer, self._verifier, self._clock.now().wall, nonce)
            # If nothing has changed, a server signs an identical permit within the same second. That is not a replay.
            is_repeated = permit.issue == last.issue
            if permit.claims.lic != last.claims.lic or not (permit.follows(last) or is_repeated):
                raise SignatureInvalid(
                    "The permit is not a newer one of this license: it was replayed.", reason="stale"
                )
            return permit, permit.answering(sent, last)

        body, headers = {**self._presented(last), "client": dict(client)}, {**self._headers(last), "Usher-Nonce": nonce}
        return self._round("check", body, headers, read, is_awaited=is_awaited, has_spare=has_spare)

    def deactivate(self, permit: Permit, key: Optional[str]) -> None:
        """End the permit's activation, unless it has already ended. An activation for all accounts needs `key`."""
        body = {**self._presented(permit), **({"license_key": key} if key and permit.claims.all else {})}
        self._round("deactivate", body, self._headers(permit), lambda got, _: _member(got, "deactivated", bool))

    def machines(self, key: str) -> Tuple[List[ActivatedMachine], bool]:
        """Return the machines of the key's license, and whether they hold all of its seats."""

        def read(answer: Mapping[str, Any], _: Reading) -> Tuple[List[ActivatedMachine], bool]:
            machines, seats = read_machines(_member(answer, "machines", list)), read_display(answer)
            return machines, seats.seat_limit is not None and (seats.seats_in_use or 0) >= seats.seat_limit

        return self._round("list", {"license_key": key}, self._verifier.parts.headers, read)

    def _presented(self, permit: Permit) -> Mapping[str, str]:
        return {"permit": permit.token, "hardware_id": self._verifier.hardware_id}

    def _headers(self, permit: Permit) -> Mapping[str, str]:
        return self._verifier.parts.for_permit(permit.claims.lic, permit.claims.hw).headers

    def _round(
        self,
        call: str,
        body: Mapping[str, object],
        headers: Mapping[str, str],
        read: Callable[[Mapping[str, Any], Reading], _Result],
        *,
        is_awaited: bool = True,
        has_spare: bool = False,
    ) -> _Result:
        brief = min(self._timeout, PASS_OVER_SECONDS) if is_awaited else self._timeout
        errors: List[UsherError] = []
        try:
            for server, timeout in self._transport.choice.round(brief if has_spare else self._timeout, brief):
                sent = self._clock.now()
                try:
                    return read(self._call(server, call, body, headers, timeout, has_spare=has_spare), sent)
                except UsherError as error:
                    if isinstance(error, Refused):
                        raise
                    errors.append(error)
            raise most_telling(errors, errors[-1])
        finally:
            # Close the connections, because the next call is hours away.
            self._transport.close()

    def _call(
        self,
        server: int,
        call: str,
        body: Mapping[str, object],
        headers: Mapping[str, str],
        timeout: float,
        *,
        has_spare: bool,
    ) -> Mapping[str, Any]:
        path = f"/api/v1/activations/{call}"
        try:
            response = self._transport.call(
                server, "POST", path, json.dumps(body).encode(), timeout, None, headers, has_spare=has_spare
            )
        except CallFailed as failed:
            raise failed.error from failed
        try:
            return read_answer(self._transport.server(server), response)
        except TokenInvalid as error:
            # These calls send no user token, so TOKEN_INVALID refers to the permit.
            raise Refused(
                "The server does not recognize this computer's activation.",
                code=error.code,
                http_status=error.http_status,
                request_id=error.request_id,
                remedy="Check the address of the license server, or enter the license key.",
            )._for_user(
                "The license server does not know this computer. Enter the license key.", "enter_key"
            ) from error


def _member(answer: Mapping[str, Any], name: str, kind: type) -> object:
    if not isinstance(answer.get(name), kind):
        raise ConnectionFailed("The answer is not from the license server.")
    return answer[name]
