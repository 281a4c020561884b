"""The seats of one license, by the rules of docs/reference/api.md, without sockets or threads."""

from __future__ import annotations

from dataclasses import dataclass, field
from types import MappingProxyType
from typing import Any, Collection, Dict, List, Mapping, Optional, Tuple, Union

from .._claims import Entitlement
from ._units import Share, in_use
from ._vendor import new_id


@dataclass
class Plan:
    """The license's terms. A change of a field takes effect with the next answer.

    `ttl_seconds` is how long a session without heartbeats keeps its seat, as in the API's plans. Its token ends a
    little earlier. The fields from `seat` on are for activations, dates and units; times are seconds since 1970.
    """

    seats: int = 1
    ttl_seconds: float = 360
    heartbeat_seconds: int = 300
    offline: str = "lenient"
    grace_seconds: int = 86_400
    entitlements: Mapping[str, Entitlement] = field(default_factory=dict)
    product: str = "coditect"
    code: str = "pro"
    name: str = "Pro"
    license_expires_at: Optional[float] = None
    seat: str = "floating"
    offline_for_seconds: Optional[int] = 30 * 86_400
    """How long a permit is valid offline. None means unlimited."""
    check_every_seconds: int = 86_400
    moves: int = 5
    allow_chosen_fingerprints: bool = True
    """On by default, unlike on a real server, because tests often run in containers."""
    trial_seconds: int = 14 * 86_400
    late_seconds: int = 0
    updates_until: Optional[float] = None
    renewal_url: Optional[str] = None
    units: Mapping[str, int] = field(default_factory=dict)
    """The amount of each unit."""
    largest: Collection[str] = ()
    """The units of which only a machine's largest use counts. The others add up."""
    counted_features: Mapping[str, Tuple[str, int]] = field(default_factory=dict)
    """The unit and the cost of each counted feature."""
    default_use: Optional[Mapping[str, int]] = field(default_factory=dict)
    """The use that is charged to a request without `use`. If None, such a request is refused."""
    has_queue: bool = True
    offline_start: bool = False
    idle_seconds: Optional[int] = None
    """The time without work after which an application pauses."""
    meters: Mapping[str, Optional[int]] = field(default_factory=dict)
    """The allowance of each meter. None means unlimited."""
    offline_amounts: Mapping[str, int] = field(default_factory=dict)
    """How much of each meter a process may hold for offline use."""
    meters_reset_at: Optional[float] = None
    """The reset that balances and refusals name. The fake resets nothing."""

    @property
    def idle_claims(self) -> Dict[str, Any]:
        """The claims `idl` and `iof`, if applications pause."""
        is_uncounted = self.offline == "lenient" and not self.units and self.grace_seconds > 0
        return {"idl": self.idle_seconds, **({"iof": True} if is_uncounted else {})} if self.idle_seconds else {}

    @property
    def meter_claims(self) -> Dict[str, Any]:
        """The claim `unl`, if a meter is unlimited."""
        unlimited = [name for name, allowance in self.meters.items() if allowance is None]
        return {"unl": unlimited} if unlimited else {}

    @property
    def meter_members(self) -> Dict[str, Any]:
        """The member `meters` of an answer, if there are any."""
        meters = {name: {"offline": self.offline_amounts.get(name, 0)} for name in self.meters}
        return {"meters": meters} if meters else {}

    @property
    def token_seconds(self) -> float:
        """How long a token is valid: it ends before the server gives the seat to another client."""
        return self.ttl_seconds - max(min(10.0, self.ttl_seconds / 6), min(65.0, self.ttl_seconds / 500))


@dataclass
class Session:
    """One session, which holds a seat."""

    session_id: str = field(repr=False)
    name: str
    hardware_id: str
    client: Mapping[str, str]
    iat: float
    seq: int
    expires_at: float
    use: Mapping[str, int] = field(default_factory=dict)
    """The `use` of the session's request."""
    units: Mapping[str, int] = field(default_factory=dict)

    def is_live(self, now: float) -> bool:
        """Return whether the session still holds its seat."""
        return now < self.expires_at


@dataclass(frozen=True)
class Wanted:
    """The members of an acquire."""

    hardware_id: str
    request_id: str
    replaces: Optional[str]
    client: Mapping[str, str]
    use: Mapping[str, int]


@dataclass
class Ticket:
    """A request in the queue."""

    session_id: str = field(repr=False)
    wanted: Wanted
    share: Share
    asked_at: float
    polls: int = 0
    """How many polls the server is holding."""


class Problem(Exception):
    """A refusal, which the server sends as problem+json."""

    def __init__(self, code: str, status: int, title: str, **members: Any) -> None:
        """`members` are added to the problem."""
        super().__init__(code)
        self.code = code
        self.status = status
        self.title = title
        self.members = members


class Ledger:
    """All sessions of the license. Use it only while holding the server's lock."""

    def __init__(self, plan: Plan) -> None:
        """Start without sessions."""
        self.plan = plan
        self.license_id = new_id("lic_")
        self.customer_id = new_id("cus_")
        self._sessions: Dict[str, Session] = {}
        self._by_request: Dict[str, str] = {}
        self._ended: Dict[str, str] = {}
        self._seq = 0
        self._tickets: List[Ticket] = []

    def live(self, now: float) -> List[Session]:
        """Return the sessions that hold a seat."""
        return [session for session in self._sessions.values() if session.is_live(now)]

    def seats_in_use(self, now: float) -> int:
        """Return the number of machines with a session: the sessions of one machine share a seat."""
        return len({session.hardware_id for session in self.live(now)})

    def units_in_use(self, now: float) -> Dict[str, int]:
        """Return how much of each unit the sessions hold."""
        return in_use(self._shares(now), self.plan.largest)

    def acquire(self, now: float, wanted: Wanted, *, may_wait: bool) -> Union[Session, Ticket]:
        """Grant a seat, give a ticket, or refuse. A repeated request returns the same session or ticket."""
        key = f"{wanted.hardware_id} {wanted.request_id}"
        earlier = self._by_request.get(key, "")
        known = self._sessions.get(earlier)
        if known is not None and known.is_live(now):
            return known
        share, ticket = Share(wanted.hardware_id, self._cost(wanted.use)), self.ticket(now, earlier)
        refusal = self._refusal(now, wanted, share, self._set_aside(now, before=ticket))
        if refusal is None:
            self._tickets = [other for other in self._tickets if other is not ticket]
            session = self._grant(now, ticket.session_id if ticket else new_id("sid_"), wanted, share)
            self._by_request[key] = session.session_id
            return session
        if not (may_wait and self.plan.has_queue):
            raise refusal
        if ticket is None:
            ticket = Ticket(new_id("sid_"), wanted, share, now)
            self._tickets.append(ticket)
            self._by_request[key] = ticket.session_id
        ticket.asked_at = now
        return ticket

    def queue(self, now: float) -> List[Ticket]:
        """Return the tickets in queue order. A ticket that was not polled or retried within the ttl is dropped."""
        self._tickets = [one for one in self._tickets if one.polls or now < one.asked_at + self.plan.ttl_seconds]
        return self._tickets

    def ticket(self, now: float, session_id: str) -> Optional[Ticket]:
        """Return the ticket with this secret, if it is in the queue."""
        return next((ticket for ticket in self.queue(now) if ticket.session_id == session_id), None)

    def place(self, now: float, ticket: Ticket) -> Dict[str, Any]:
        """Return the members `position` and `ready` of an answer."""
        refusal = self._refusal(now, ticket.wanted, ticket.share, self._set_aside(now, before=ticket))
        return {"position": self._tickets.index(ticket) + 1, "ready": refusal is None}

    def _set_aside(self, now: float, before: Optional[Ticket]) -> List[Share]:
        """Return the shares reserved for earlier tickets that fit. A smaller request may pass tickets that do not."""
        shares: List[Share] = []
        for ticket in self.queue(now):
            if ticket is before:
                break
            if self._refusal(now, ticket.wanted, ticket.share, shares) is None:
                shares.append(ticket.share)
        return shares

    def _cost(self, use: Mapping[str, int]) -> Dict[str, int]:
        plan = self.plan
        if not use and plan.units and plan.default_use is None:
            raise Problem("USE_REQUIRED", 403, "The request must name its units")
        units: Dict[str, int] = {}
        for name, count in (use or plan.default_use or {}).items():
            unit, cost = plan.counted_features.get(name, (name, 1))
            if unit not in plan.units:
                errors = [{"field": "use", "problem": f"the plan has no unit {name}"}]
                raise Problem("INVALID_REQUEST", 400, f"The plan has no unit {name}", errors=errors)
            units[unit] = units.get(unit, 0) + count * cost
        for unit, count in units.items():
            if count > plan.units[unit]:
                title = f"The request needs {count} {unit}, and the license has {plan.units[unit]}"
                raise Problem("USE_TOO_LARGE", 403, title, unit=unit, wanted=count, limit=plan.units[unit])
        return units

    def _shares(self, now: float, without: Optional[str] = None) -> List[Share]:
        return [Share(one.hardware_id, one.units) for one in self.live(now) if one.session_id != without]

    def _replaced(self, wanted: Wanted) -> Optional[str]:
        return wanted.replaces if wanted.replaces and self._holder_of(wanted.replaces) == wanted.hardware_id else None

    def _refusal(self, now: float, wanted: Wanted, share: Share, set_aside: List[Share]) -> Optional[Problem]:
        taken = [*self._shares(now, without=self._replaced(wanted)), *set_aside]
        others = {one.hardware_id for one in taken} - {share.hardware_id}
        if len(others) >= self.plan.seats:
            return self._seat_limit(now, len(others))
        before, after = in_use(taken, self.plan.largest), in_use([*taken, share], self.plan.largest)
        for unit, count in share.units.items():
            limit = self.plan.units.get(unit, 0)
            if after[unit] > limit:
                members = {"unit": unit, "wanted": count, "limit": limit, "in_use": before.get(unit, 0)}
                return Problem("UNIT_LIMIT_REACHED", 409, f"Fewer than {count} {unit} are free", **members)
        return None

    def _grant(self, now: float, session_id: str, wanted: Wanted, share: Share) -> Session:
        replaced = self._replaced(wanted)
        if replaced is not None:
            self._end(replaced, "SESSION_RELEASED")
        self._seq += 1
        client, ends = MappingProxyType(dict(wanted.client)), now + self.plan.ttl_seconds
        session = Session(
            session_id, new_id("ses_"), wanted.hardware_id, client, now, self._seq, ends, wanted.use, share.units
        )
        self._sessions[session_id] = session
        return session

    def heartbeat(self, now: float, session_id: str) -> Session:
        """Renew a session, or raise the problem that says how it ended."""
        session = self._sessions.get(session_id)
        if session_id in self._ended:
            raise Problem(self._ended[session_id], 410, "The session has ended")
        if session is None:
            raise Problem("SESSION_NOT_FOUND", 404, "No such session")
        if not session.is_live(now):
            raise Problem("SESSION_EXPIRED", 410, "The session has expired")
        self._seq += 1
        session.seq, session.iat = self._seq, now
        session.expires_at = now + self.plan.ttl_seconds
        return session

    def release(self, now: float, session_id: str) -> bool:
        """End a session or a ticket; return False if it had already ended."""
        ticket = self.ticket(now, session_id)
        if ticket is not None:
            self._tickets.remove(ticket)
            return True
        session = self._sessions.get(session_id)
        if session is None or session_id in self._ended or not session.is_live(now):
            return False
        self._end(session_id, "SESSION_RELEASED")
        return True

    def revoke_all(self) -> None:
        """End every session, as an operator does."""
        for session_id in list(self._sessions):
            if session_id not in self._ended:
                self._end(session_id, "SESSION_REVOKED")

    def _end(self, session_id: str, code: str) -> None:
        self._sessions[session_id].expires_at = 0.0
        self._ended[session_id] = code

    def _holder_of(self, session_id: str) -> Optional[str]:
        session = self._sessions.get(session_id)
        return None if session is None or session_id in self._ended else session.hardware_id

    def _seat_limit(self, now: float, in_use: int) -> Problem:
        free_in = min(session.expires_at for session in self.live(now)) - now if self.live(now) else 60
        return Problem(
            "SEAT_LIMIT_REACHED",
            409,
            "Every seat is in use",
            detail=f"All {self.plan.seats} seats of this license are in use. "
            "Close the application on this or another computer.",
            limit=self.plan.seats,
            in_use=in_use,
            retry_after=max(int(free_in), 1),
        )
