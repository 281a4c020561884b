"""One call: builds the request, sends it, and decides what the answer means.

Only an answer in usher's own format counts. A captive portal's page, a proxy's 404 or a truncated answer is a missed
call and never a refusal, so a hotel's Wi-Fi login page cannot end a seat. The Retry-After header of such an answer
is ignored too.
"""

from __future__ import annotations

import json
from dataclasses import field
from typing import Any, Callable, Dict, Iterator, List, Mapping, Optional, Union

from ._address import Server
from ._allowance import BORROWED, Allowance, Verifier
from ._clock import Clock
from ._errors import (
    ConfigurationError,
    ConnectionFailed,
    Refused,
    SignatureInvalid,
    UserRequired,
    UsherError,
)
from ._frozen import frozen
from ._http import CallFailed, Response, Transport, hints_at_tls
from ._log import log
from ._messages import Call, Denied, Done, Granted, Kind, Missed, Outcome, Permitted, Queued
from ._permit import Permit, new_nonce
from ._problems import from_problem
from ._strict_json import text, whole
from ._use import Use
from ._user_token import UserToken

_METHODS = {Kind.ACQUIRE: "POST", Kind.HEARTBEAT: "PUT", Kind.RELEASE: "POST", Kind.WAIT: "POST"}
# With these codes the command was certainly not executed. After any other failed acquire the outcome is unknown.
_NOT_DONE = frozenset({"NO_LEADER", "OVERLOADED", "PROVIDER_UNAVAILABLE", "RATE_LIMITED"})


@frozen
class Identity:
    """What an acquire says about the license, the machine, the user and the application."""

    license_key: str = field(repr=False)
    hardware_id: str = field(repr=False)
    user_token: UserToken = field(repr=False)
    client: Mapping[str, str]
    headers: Mapping[str, str]
    use: Use


class _RequestIds:
    """The request ids of one acquire, for each user token that it tries.

    The server stores the refusal USER_REQUIRED under the request id, so the next user token needs a new id. In all
    other cases the id stays the same, even for a renewed user token, because an attempt with an unknown outcome may
    have taken a seat under that id.
    """

    def __init__(self, first: str) -> None:
        self.first = first
        self._refused: List[Optional[str]] = []

    def of(self, user_token: Optional[str]) -> str:
        """Return the request id under which this token was refused, or else the first id that has no refusal."""
        number = [*self._refused, user_token].index(user_token)
        return f"{self.first}_{number}" if number else self.first

    def refuse(self, user_token: Optional[str]) -> None:
        """Record that the server answered USER_REQUIRED to this token."""
        if user_token not in self._refused:
            self._refused.append(user_token)


class Exchange:
    """Makes the protocol's calls. Used by one thread only."""

    def __init__(self, transport: Transport, identity: Identity, verifier: Verifier, clock: Clock) -> None:
        """Keep what every call needs."""
        self.choice = transport.choice
        self._transport = transport
        self._identity = identity
        self._verifier = verifier
        self._clock = clock
        self._nonce = ""
        self._has_spare = False
        self._ids = _RequestIds("")
        # The members that make an acquire the request for a loan.
        self._loan: Optional[Mapping[str, Any]] = None
        self.has_replaced_loan = False

    def with_transport(self, transport: Transport) -> Exchange:
        """Return an exchange for another thread."""
        return Exchange(transport, self._identity, self._verifier, self._clock)

    def borrow(self, call: Call, wanted: Mapping[str, Any]) -> Union[Outcome, Permitted]:
        """Send an acquire as the request for a loan. The allowance of a grant is that of the loan's file."""
        self._loan = wanted
        return self.make(call, lambda: True)

    def make(self, call: Call, may_send: Callable[[], bool], *, has_spare: bool = False) -> Union[Outcome, Permitted]:
        """Send `call` and classify the answer. Never raises, because the heartbeats must continue.

        `has_spare` means that the application is waiting, but could start from a stored token or permit instead.
        """
        self._has_spare = has_spare
        try:
            return self._acquired(call, may_send) if call.kind is Kind.ACQUIRE else self._made(call, may_send, None)
        except (ConfigurationError, ConnectionFailed) as error:
            return Missed(error, maybe_sent=False)
        except Exception as error:  # noqa: BLE001 - an unexpected failure counts as a missed call, and is logged
            log.warning("A call has failed unexpectedly", exc_info=True)
            server = self._transport.server(call.url)
            # Do not use the exception's repr, which shows values that may be secret.
            what = f"The call to {server} failed: {type(error).__name__}: {error}."
            return Missed(ConnectionFailed(what), maybe_sent=True)

    def _acquired(self, call: Call, may_send: Callable[[], bool]) -> Union[Outcome, Permitted]:
        refusal: UsherError = UserRequired("")
        if self._ids.first != call.request_id:
            self._ids = _RequestIds(call.request_id)
        for user_token in self._user_tokens():
            outcome = self._made(call, may_send, user_token)
            if not (isinstance(outcome, Denied) and isinstance(outcome.error, UserRequired)):
                return outcome
            refusal = outcome.error
            if refusal.code == "USER_REQUIRED":
                self._ids.refuse(user_token)
        return Denied(self._identity.user_token.explained(refusal))

    def _made(self, call: Call, may_send: Callable[[], bool], user_token: Optional[str]) -> Union[Outcome, Permitted]:
        path, members = f"/api/v1/licenses/{call.kind.value}", self._body(call, user_token)
        if self._loan is not None:
            path, members = "/api/v1/licenses/borrow", {"seat": members, **self._loan}
        body = json.dumps(members).encode("utf-8")
        headers = {"Usher-Protocol": "2"}
        if call.kind is Kind.ACQUIRE:
            self._nonce = new_nonce()
            headers.update({**self._identity.headers, "Usher-Nonce": self._nonce})
        if call.may_wait:
            headers["Usher-Wait"] = "true"
        if call.resumes:
            headers["Usher-Resumes"] = "true"
        try:
            response = self._transport.call(
                call.url, _METHODS[call.kind], path, body, call.timeout, may_send, headers, has_spare=self._has_spare
            )
        except CallFailed as failed:
            return Missed(failed.error, failed.maybe_sent)
        return self._judge(call, response)

    def interrupt(self) -> None:
        """End the call that is under way. Another thread may call this."""
        self._transport.interrupt()

    def close(self) -> None:
        """Close all connections. A later call opens a new one."""
        self._transport.close()

    def _body(self, call: Call, user_token: Optional[str]) -> Dict[str, Any]:
        if call.kind is Kind.WAIT:
            return {"ticket": call.session_id, "position": call.position, "seconds": call.seconds}
        if call.kind is not Kind.ACQUIRE:
            return {"session_id": call.session_id}
        body: Dict[str, Any] = {
            "license_key": self._identity.license_key,
            "hardware_id": self._identity.hardware_id,
            "request_id": self._ids.of(user_token),
            "client": dict(self._identity.client),
        }
        if user_token:
            body["jwt_token"] = user_token
        if call.replaces:
            body["replaces"] = call.replaces
        if self._identity.use:
            body["use"] = dict(self._identity.use)
        return body

    def _user_tokens(self) -> Iterator[Optional[str]]:
        try:
            yield from self._identity.user_token.choices(self._clock.now().wall)
        except ConfigurationError:
            raise
        except Exception as error:
            log.warning("The function jwt_token has failed", exc_info=True)
            what = f"The function jwt_token failed: {type(error).__name__}: {error}."
            raise ConnectionFailed(what, remedy="The application could not get the user's token.") from error

    def _judge(self, call: Call, response: Response) -> Union[Outcome, Permitted]:
        queued = _queued(call, response)
        if queued is not None:
            return queued
        try:
            answer = read_answer(self._transport.server(call.url), response)
        except UsherError as error:
            return outcome_of_problem(error)
        if self._loan is not None:
            file = _json_object(str(answer.get("file")).encode()) or {}
            self.has_replaced_loan = answer.get("replaced") is True
            answer = {**file, "session_id": BORROWED}
        return self._judge_success(call, answer, self._transport.index_of(response.leader))

    def _judge_success(self, call: Call, answer: Mapping[str, Any], leader: Optional[int]) -> Union[Outcome, Permitted]:
        if call.kind is Kind.RELEASE and isinstance(answer.get("released"), bool):
            refusal = text(answer.get("refusal"))
            return Denied(from_problem(403, {"code": refusal}, None)) if refusal else Done()
        if call.kind in (Kind.RELEASE, Kind.WAIT):
            return Missed(ConnectionFailed(f"The answer to the {call.kind.value} is not from usher."), maybe_sent=True)
        try:
            if call.kind is Kind.ACQUIRE and "permit" in answer:
                return Permitted(Permit.from_call(answer, self._verifier, self._clock.now().wall, self._nonce))
            allowance = Allowance.from_answer(answer, self._verifier, self._clock.now().wall)
            if not allowance.claims.covers_use(self._identity.use):
                raise SignatureInvalid("The token does not cover the units of the request (use).", reason="wrong_use")
            return Granted(allowance, leader)
        except SignatureInvalid as error:
            error.message = f"{self._transport.server(call.url)}: {error.message}"
            # Only the session of an acquire is reported for release. The session of a heartbeat stays held.
            taken = answer.get("session_id") if call.kind is Kind.ACQUIRE else None
            return Missed(error, maybe_sent=True, session_id=taken if isinstance(taken, str) else "")


def _queued(call: Call, response: Response) -> Optional[Queued]:
    """Return the place in the queue, if the answer states one."""
    is_poll = call.kind is Kind.WAIT
    if not ((is_poll and response.status == 200) or (call.may_wait and response.status == 202)):
        return None
    answer = _json_object(response.body) or {}
    position, is_ready = whole(32)(answer.get("position")), answer.get("ready")
    ticket = None if is_poll else text(answer.get("ticket"))
    if not position or not isinstance(is_ready, bool) or not (is_poll or ticket):
        return None
    return Queued(position, is_ready, ticket, whole(32)(answer.get("retry_after")))


def read_answer(server: Server, response: Response) -> Dict[str, Any]:
    """Return the members of a successful answer. Raise its problem, or `ConnectionFailed` if it is not usher's."""
    answer = _json_object(response.body)
    if response.status == 200 and answer is not None:
        return answer
    if answer is not None and _is_problem(response.status, answer):
        raise from_problem(response.status, answer, response.retry_after)
    kind = response.content_type or "no content type"
    path = f" Leave out the path {server.path} unless your proxy uses it." if server.path else ""
    raise hints_at_tls(server, response) or ConnectionFailed(
        f"{server} answered {response.status} ({kind}), which is not an answer of usher.",
        http_status=response.status,
        remedy=f"Check that the URL is the license server's and that no proxy or portal answers instead.{path}",
    )


def _is_problem(status: int, answer: Dict[str, Any]) -> bool:
    """Return whether the answer is an error from usher. A gateway's JSON may have a `code` too, but is no refusal."""
    is_of_usher = answer.get("status") == status and isinstance(answer.get("title"), str)
    return isinstance(answer.get("code"), str) and (500 <= status < 600 or (400 <= status < 500 and is_of_usher))


def outcome_of_problem(error: UsherError) -> Outcome:
    """Return the outcome of a call that the server answered with a problem."""
    return Denied(error) if isinstance(error, Refused) else Missed(error, maybe_sent=error.code not in _NOT_DONE)


def _json_object(body: bytes) -> Optional[Dict[str, Any]]:
    try:
        value = json.loads(body.decode("utf-8"))
    except (ValueError, RecursionError):
        return None
    return value if isinstance(value, dict) else None
