"""The life of a seat as a state machine: it takes events and returns actions. It has no clock, socket or thread.

`_engine` runs it: that module reads the clocks, makes the calls and reports the answers. Every event comes with the
clocks' readings at that moment. Read `start`, `answered`, `woke` and `release` first. With a borrowed seat it makes no
calls until shortly before the loan ends. An acquire that waits in the queue stays in the phase STARTING.

Each of these invariants has a property test of its name:

- TokenTimeNeverGrows: a token's time counts from when its request was first sent, by the faster clock.
- GraceIsBounded: whatever the clocks do, an offline client is entitled for at most its grace and one minute.
- ForgetBeforeRelease: unless the token is lenient and has no units, it is deleted before the server receives the
  release.
- RefusalEndsOfflineStart: after a refused acquire, no token for an offline start is stored until the next grant.
- ActiveUntilTried: an ACTIVE application learns of a worse state only after every server was tried.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Callable, Dict, List, Optional, Set

from ._allowance import Allowance
from ._backoff import CEILING_SECONDS, Chance, next_beat, pause, respect
from ._claims import EPOCH_SHIFT
from ._clock import Reading
from ._errors import (
    LicenseRefused,
    LimitReached,
    RequestTooLate,
    SeatLost,
    SeatNotAssigned,
    SessionEnded,
    SessionRevoked,
    SignatureInvalid,
    UsherError,
    is_known,
)
from ._mark import Mark
from ._messages import (
    Action,
    Announce,
    Call,
    CheckLoan,
    Denied,
    Discard,
    Done,
    Ending,
    Failed,
    Forget,
    GiveBack,
    Granted,
    HeldLoan,
    Keep,
    Kept,
    Kind,
    Missed,
    Moved,
    Outcome,
    Queued,
    Released,
    Save,
    Send,
    Started,
)
from ._offline import explained
from ._state import Phase, Standing, State, StateChange
from ._waiting import HASTY_SECONDS, Waiting

# In grace the mark is saved this often. A machine that loses power loses at most `UNSAVED_SECONDS` of the count, which
# are charged at the next start (see `_mark`). The difference leaves time for calls that block between two saves.
SAVE_SECONDS = 20.0
UNSAVED_SECONDS = 60.0
# An acquire with an unknown outcome is repeated under its id for this long. After that, its session has little of its
# life left, and a new id costs nothing because one holder's sessions share a seat.
SAME_REQUEST_SECONDS = 240.0
# Within an epoch the cluster's clock never goes back, so a token that is this much older than the last one is a replay.
# An operator who recovers a cluster begins a new epoch and may correct its clock.
STALE_SECONDS = 300
START_CEILING_SECONDS = 3.0
# How long to try to release a seat whose token cannot be verified.
GIVE_BACK_SECONDS = 2.0
# The application waits for an acquire or a release, so a server that does not answer is skipped while there are others.
# The last server of a round gets all the remaining time.
PASS_OVER_SECONDS = 3.0
# After a call to a server failed, it is not followed as the leader for this many grants: a firewall may be in the way.
AVOID_GRANTS = 20
# This long before a loan ends, the client asks for an ordinary seat, so that a connected application keeps running.
HANDOVER_SECONDS = 30.0
# The server sets a ticket's share aside for this long.
TURN_SECONDS = 10.0
_FINAL = (LicenseRefused, SeatNotAssigned, SessionRevoked)


@dataclass(frozen=True)
class Pace:
    """How many servers there are and how patient the client is; seconds."""

    urls: int
    timeout: float = 10.0
    acquire_timeout: float = 30.0
    wait: float = 0.0


class Protocol:
    """One seat's state machine. Only `standing` may be used from other threads."""

    def __init__(self, pace: Pace, *, chance: Chance, new_id: Callable[[], str]) -> None:
        """Start idle; `chance` returns numbers in [0, 1), `new_id` new request ids."""
        self.standing = Standing()
        self._pace = pace
        self._chance = chance
        self._new_id = new_id
        self._announced = State.IDLE
        # The code of the refusal that was announced as the cause of the grace.
        self._cause: Optional[str] = None
        self._kept = Kept()
        self._is_discarded = False
        # During a release: the seat, if its token is still stored.
        self._leaving: Optional[Standing] = None
        self._loan: Optional[HeldLoan] = None
        self._session: Optional[str] = None
        self._request_id = ""
        self._first_unknown: Optional[Reading] = None
        self._url = 0
        self._leader: Optional[int] = None
        # While the first heartbeat to the leader is unanswered: the server that named it.
        self._named_by: Optional[int] = None
        self._avoided: Dict[int, int] = {}
        self._tried: Set[int] = set()
        self._patience: Dict[int, float] = {}
        self._rounds = 0
        self._maybe_sent = False
        self._due: Optional[float] = None
        self._give_up = 0.0
        self._begun = 0.0
        self._waiting: Optional[Waiting] = None
        self._saved = 0.0

    # Events.

    def start(self, now: Reading, kept: Kept) -> List[Action]:
        """The application requests a seat."""
        self.standing = Standing(Phase.STARTING)
        self._kept, self._is_discarded = kept, False
        self._session = None
        self._first_round()
        self._give_up = now.boot + self._pace.acquire_timeout
        self._begun, self._waiting = now.boot, None
        self._use_new_request_id()
        has_loan = kept.loan is not None and kept.loan.seconds_left(now) > 0
        return [*self._settle(now), self._count(kept.loan, now) if kept.loan and has_loan else self._send(now)]

    def loan_checked(self, loan: HeldLoan, now: Reading, latest: Optional[HeldLoan], *, is_held: bool) -> List[Action]:
        """The files were read, in which other processes extend and return loans. `latest` ends last."""
        if latest is not None and latest.code != loan.code and latest.seconds_left(now) > 0:
            is_later = latest.allowance.claims.exp > loan.allowance.claims.exp
            if is_later or not is_held:
                # The time that was counted stays used.
                mark = loan.mark if loan.mark.reached_by(now) > latest.mark.reached_by(now) else latest.mark
                return [self._count(replace(latest, mark=mark), now)]
        starting = self.standing.phase is Phase.STARTING
        if is_held and (starting or loan.seconds_left(now) > HANDOVER_SECONDS):
            self._loan, self._kept = loan, Kept()
            self.standing = Standing(Phase.HOLDING, loan.allowance, loan.mark)
            return [*([Started()] if starting else []), *self._settle(now)]
        self._loan = None
        if starting:
            self._kept = replace(self._kept, loan=None)
        elif loan.seconds_left(now) > HANDOVER_SECONDS:
            return self._over(now, SeatLost("The borrowed seat was returned.", code="LOAN_RETURNED"))
        return [self._send(now)]

    def answered(self, call: Call, sent: Reading, now: Reading, outcome: Outcome) -> List[Action]:
        """A call has ended; `sent` is the clocks' reading from just before it."""
        self._named_by = None
        if isinstance(outcome, Missed):
            return self._missed(call, sent, now, outcome)
        if self.standing.phase is Phase.RELEASING or isinstance(outcome, Done):
            is_ended = isinstance(outcome, Denied) and isinstance(outcome.error, _FINAL)
            return self._leave(is_answered=True, is_ended=is_ended) + self._idle(Ending.CONFIRMED)
        if isinstance(outcome, Granted):
            return self._granted(call, sent, now, outcome)
        if isinstance(outcome, Queued):
            return self._discard(now, is_limit=True) + self._queued(call, sent, now, outcome)
        error = outcome.error
        is_refusal = call.kind is Kind.ACQUIRE and is_known(error) and not isinstance(error, RequestTooLate)
        discard = self._discard(now, is_limit=isinstance(error, LimitReached)) if is_refusal else []
        return discard + self._denied(call, sent, now, error)

    def woke(self, now: Reading) -> List[Action]:
        """Time has passed."""
        if self._loan is not None:
            return [self._count(self._loan, now)] if self._loan_due_in(now) <= 0 else []
        self._advance(now)
        if self._due is not None and (now.boot >= self._due or self._ended_early(now)):
            return [self._send(now)] if self._waiting is None else self._wait_on(self._waiting, now, 0.0)
        actions: List[Action] = []
        # An ACTIVE seat changes only after a failed round: after suspend, the servers are asked first.
        if self.standing.phase is Phase.HOLDING and self._announced is not State.ACTIVE:
            actions += self._settle(now)
        if self._announced is State.GRACE and now.boot - self._saved >= SAVE_SECONDS:
            actions += self._save(now)
        return actions

    def _ended_early(self, now: Reading) -> bool:
        """Return whether the token ended before its heartbeat was due, because the wall clock was set forward."""
        seat = self.standing
        answered = seat.phase is Phase.HOLDING and not seat.failing and seat.refusal is None
        return answered and seat.life_left(now) <= 0

    def release(self, now: Reading, budget: float) -> List[Action]:
        """The application releases the seat and waits up to `budget` seconds."""
        phase, self._loan = self.standing.phase, None
        session = self._session or (self._kept.leftover if phase is Phase.HOLDING else None)
        if self._waiting is not None:
            session, self._waiting = self._waiting.ticket, None
        self._leaving = self.standing if self.standing.outlasts_release else None
        self.standing = Standing(Phase.RELEASING, error=self.standing.error)
        forget: List[Action] = [Forget()] if self._leaving is None else []
        # While starting, the file's token belongs to an earlier run. Cancelling the acquire does not release it.
        actions = [] if phase is Phase.STARTING else forget + self._settle(now)
        if phase is Phase.OVER or session is None:
            return actions + self._leave(is_answered=False) + self._idle(Ending.CONFIRMED)
        self._session = session
        if self._named_by is not None:
            self._url, self._named_by = self._named_by, None
        self._give_up = now.boot + budget
        self._first_round()
        self._maybe_sent = False
        return [*actions, self._send(now)]

    def wake_in(self, now: Reading) -> Optional[float]:
        """Return after how many seconds `woke` has something to do; None if never."""
        if self._loan is not None:
            return max(self._loan_due_in(now), 0.0)
        waits = [] if self._due is None else [self._due - now.boot]
        if self.standing.phase is Phase.HOLDING:
            waits += [left for left in (self.standing.life_left(now), self.standing.grace_left(now)) if left > 0]
            if self._announced is State.GRACE:
                waits.append(self._saved + SAVE_SECONDS - now.boot)
        return max(min(waits), 0.0) if waits else None

    # A borrowed seat.

    def _count(self, loan: HeldLoan, now: Reading) -> CheckLoan:
        self._saved = now.boot
        return CheckLoan(replace(loan, mark=loan.mark.advanced(now).covering(UNSAVED_SECONDS)))

    def _loan_due_in(self, now: Reading) -> float:
        return min(self._saved + SAVE_SECONDS - now.boot, self.standing.life_left(now) - HANDOVER_SECONDS)

    # Waiting for a seat or for units.

    def _full(self) -> Waiting:
        """A server has answered that the license is full. From now on, missed calls do not end the acquire."""
        self._waiting = self._waiting or Waiting(self._begun, self._begun + self._pace.wait)
        self._give_up = max(self._give_up, self._waiting.until)
        self._tried.clear()
        self._rounds = 0
        return self._waiting

    def _queued(self, call: Call, sent: Reading, now: Reading, queued: Queued) -> List[Action]:
        waiting, is_turn = self._full(), queued.is_ready and call.kind is Kind.WAIT
        # No earlier acquire has taken the seat. But just after one, a server may not know yet that it has.
        if not is_turn or (self._first_unknown and sent.boot - self._first_unknown.boot > TURN_SECONDS):
            self._first_unknown = None
        moved: List[Action] = [Moved(queued.position)] if queued.position != waiting.position else []
        waiting.ticket = queued.ticket or waiting.ticket
        waiting.position, waiting.refusal = queued.position, None
        waiting.has_place, waiting.polls = True, not queued.is_ready
        self.standing = Standing(Phase.STARTING, position=queued.position)
        is_hasty = not moved and now.boot - sent.boot < HASTY_SECONDS
        wait = waiting.pause_after_answer(
            None if queued.is_ready else queued.retry_after, self._chance, is_hasty=is_hasty
        )
        # A turn that the last poll reports is still taken.
        return [*moved, self._send(now)] if is_turn and not wait else moved + self._wait_on(waiting, now, wait)

    def _ticket_gone(self, sent: Reading, now: Reading) -> List[Action]:
        waiting = self._full()
        waiting.has_place = waiting.polls = False
        wait = waiting.pause_after_answer(None, self._chance, is_hasty=now.boot - sent.boot < HASTY_SECONDS)
        return self._wait_on(waiting, now, wait)

    def _refused_without_ticket(self, now: Reading, refusal: LimitReached) -> List[Action]:
        waiting = self._full()
        self._use_new_request_id()
        self.standing = Standing(Phase.STARTING, error=refusal)
        return self._wait_on(waiting, now, waiting.pause_after_refusal(refusal, self._chance))

    def _missed_while_waiting(self, waiting: Waiting, call: Call, now: Reading, error: UsherError) -> List[Action]:
        if call.kind is Kind.ACQUIRE and not error.retryable:
            return self._leave_queue() + self._fail(error)
        # A poll shows whether a missed acquire has taken the seat.
        waiting.polls = waiting.has_place
        following = self._askable(now.boot)
        if following:
            self._url = following[0]
        return self._wait_on(waiting, now, 0.0 if following else self._next_round(now, START_CEILING_SECONDS))

    def _wait_on(self, waiting: Waiting, now: Reading, wait: float) -> List[Action]:
        """Make the next call after `wait` seconds, or fail if the time has ended."""
        if now.boot >= waiting.until:
            return self._leave_queue() + self._fail(waiting.timed_out(now.boot, self.standing.error))
        if wait <= 0:
            return [self._send(now)]
        self._due = min(now.boot + wait, waiting.until)
        return []

    def _leave_queue(self) -> List[Action]:
        waiting = self._waiting
        if waiting is None or waiting.ticket is None:
            return []
        ticket, waiting.ticket = waiting.ticket, None
        waiting.has_place = waiting.polls = False
        return [self._give_back(self._url, ticket)]

    # Answers.

    def _granted(self, call: Call, sent: Reading, now: Reading, granted: Granted) -> List[Action]:
        allowance = granted.allowance
        why_stale = self._why_stale(allowance)
        if why_stale:
            return self._missed(call, sent, now, Missed(SignatureInvalid(why_stale, reason="stale"), maybe_sent=True))
        # If an earlier attempt with this id reached the server, the session began then.
        begun = self._first_unknown if call.kind is Kind.ACQUIRE and self._first_unknown else sent
        mark = Mark(float(allowance.claims.iat), begun).advanced(now)
        starting = self.standing.phase is Phase.STARTING
        self.standing = Standing(Phase.HOLDING, allowance, mark, answered_at=now.wall)
        self._session, self._waiting = allowance.session_id, None
        self._kept, self._is_discarded = Kept(), False
        self._first_round()
        self._leader = None if granted.leader in self._avoided else granted.leader
        self._avoided = {url: grants - 1 for url, grants in self._avoided.items() if grants > 1}
        self._due = now.boot + next_beat(allowance.claims.hb, self.standing.life_left(now), self._chance)
        return [*self._save(now), *([Started()] if starting else []), *self._settle(now)]

    def _why_stale(self, allowance: Allowance) -> Optional[str]:
        last = self.standing.allowance or self._kept.allowance
        if last is None or last.claims.iss != allowance.claims.iss:
            return None
        if last.claims.seq >> EPOCH_SHIFT != allowance.claims.seq >> EPOCH_SHIFT:
            return None
        if last.claims.sid == allowance.claims.sid and allowance.claims.seq <= last.claims.seq:
            return f"The token of {allowance.claims.sid} is not newer than the last one (seq): it was replayed."
        if allowance.claims.iat < last.claims.iat - STALE_SECONDS:
            return "The token is older than the last one from this cluster (iat): it was replayed."
        return None

    def _denied(self, call: Call, sent: Reading, now: Reading, error: UsherError) -> List[Action]:
        if call.kind is Kind.WAIT and error.code == "NOT_FOUND":
            return self._ticket_gone(sent, now)
        if call.kind is Kind.WAIT:
            return self._missed(call, sent, now, Missed(error, maybe_sent=False))
        if isinstance(error, RequestTooLate):
            return self._leave_queue() + self._missed(call, sent, now, Missed(error, maybe_sent=False))
        if call.may_wait and isinstance(error, LimitReached):
            return self._leave_queue() + self._refused_without_ticket(now, error)
        if self.standing.phase is Phase.STARTING:
            forget: List[Action] = [Forget()] if isinstance(error, (LicenseRefused, SeatNotAssigned)) else []
            return self._leave_queue() + forget + self._fail(error)
        # After a person has ended it, a seat comes back only when the application calls acquire() again.
        if isinstance(error, _FINAL):
            return self._over(now, error)
        if call.kind is Kind.HEARTBEAT:
            if not isinstance(error, SessionEnded):
                return self._missed(call, sent, now, Missed(error, maybe_sent=False))
            if error.code == "SESSION_EXPIRED":
                # Its ghost keeps its units until an acquire replaces it.
                self._kept = replace(self._kept, leftover=self._session)
            self._session = None
            self._use_new_request_id()
            return [self._send(now)]
        self._use_new_request_id()
        self.standing = replace(self.standing, refusal=error, error=error, failing=False)
        self._tried.clear()
        self._rounds += 1
        wait = pause(self._rounds, 0.0, self._chance)
        # All servers share one ledger and would answer the same. The session has ended, even if its token has not.
        patience = respect(error.retry_after, 0.0, self._chance) if error.retry_after else 0.0
        self._due = now.boot + max(wait, patience)
        return self._settle(now)

    def _missed(self, call: Call, sent: Reading, now: Reading, missed: Missed) -> List[Action]:
        if not missed.session_id:
            return self._go_on(call, sent, now, missed)
        # Release the session, or its seat stays taken until the ttl ends. Only the server that named it is asked.
        return [self._give_back(call.url, missed.session_id), *self._go_on(call, sent, now, missed)]

    def _give_back(self, url: int, session_id: str) -> GiveBack:
        return GiveBack(Call(Kind.RELEASE, url, min(self._pace.timeout, GIVE_BACK_SECONDS), session_id=session_id))

    def _go_on(self, call: Call, sent: Reading, now: Reading, missed: Missed) -> List[Action]:
        error = missed.error
        self._maybe_sent = self._maybe_sent or missed.maybe_sent
        if (isinstance(error, RequestTooLate) and call.kind is not Kind.WAIT) or missed.session_id:
            self._use_new_request_id()
        elif call.kind is Kind.ACQUIRE and missed.maybe_sent and self._first_unknown is None:
            self._first_unknown = sent
        self.standing = replace(self.standing, error=error)
        self._tried.add(call.url)
        self._avoided[call.url] = AVOID_GRANTS
        if error.retry_after:
            self._patience[call.url] = now.boot + respect(error.retry_after, self._left(now), self._chance)
        if self._waiting is not None:
            return self._missed_while_waiting(self._waiting, call, now, error)
        following = self._askable(now.boot)
        if following:
            self._url = following[0]
            return [self._send(now)]
        if self.standing.phase is Phase.STARTING:
            return self._start_failed(now, error)
        if self.standing.phase is Phase.RELEASING:
            return self._release_failed(now, error)
        self.standing = replace(self.standing, failing=True)
        self._due = now.boot + self._next_round(now)
        self._advance(now)
        return self._settle(now)

    # Rounds: every server is asked once, starting with the one that answered last or the leader that it named.

    def _first_round(self) -> None:
        """Start over. The first round asks every server, also those that asked to wait."""
        self._tried.clear()
        self._patience.clear()
        self._rounds = 0

    def _askable(self, boot: float) -> List[int]:
        """Return the servers that this round has not tried yet and that may be asked at `boot`, in order."""
        order = [(self._url + step) % self._pace.urls for step in range(1, self._pace.urls + 1)]
        return [url for url in order if url not in self._tried and self._patience.get(url, boot) <= boot]

    def _next_round(self, now: Reading, ceiling: float = CEILING_SECONDS) -> float:
        """End a failed round and return the seconds until the next one."""
        self._rounds += 1
        self._tried.clear()
        soonest = min(self._patience.get(url, now.boot) for url in range(self._pace.urls))
        wait = pause(self._rounds, self._left(now), self._chance, ceiling)
        begins = max(now.boot + wait, soonest)
        self._url = self._askable(begins)[0]
        return begins - now.boot

    def _last_token(self) -> Standing:
        """Return the current token, or else the stored one."""
        kept = Standing(allowance=self._kept.allowance, mark=self._kept.mark)
        return self.standing if self.standing.allowance is not None else kept

    def _left(self, now: Reading) -> float:
        """Return the remaining life of the current or stored token, or else of its grace."""
        token = self._last_token()
        life = token.life_left(now)
        return life if life > 0 else token.grace_left(now)

    # The effect of a failed round in each phase.

    def _start_failed(self, now: Reading, error: UsherError) -> List[Action]:
        cached = Standing(Phase.HOLDING, self._kept.allowance, self._kept.mark, failing=True, error=error)
        usable = cached.state(now).entitled
        wait = self._next_round(now, START_CEILING_SECONDS)
        if usable:
            self.standing = cached
            self._advance(now)
            self._due = now.boot + wait
            return [*self._save(now), Started(), *self._settle(now)]
        if now.boot + wait < self._give_up and error.retryable:
            self._due = now.boot + wait
            return []
        return self._fail(explained(error, self._kept, now))

    def _release_failed(self, now: Reading, error: UsherError) -> List[Action]:
        wait = self._next_round(now, START_CEILING_SECONDS)
        if error.retryable and now.boot + wait < self._give_up:
            self._due = now.boot + wait
            return []
        return self._idle(Ending.UNKNOWN if self._maybe_sent else Ending.UNSENT)

    # Steps.

    def _send(self, now: Reading) -> Send:
        self._due = None
        # Only a heartbeat tries the leader: the application waits for the other calls.
        if self._leader is not None and self.standing.phase is Phase.HOLDING:
            self._url, self._named_by = self._leader, self._url
        self._leader = None
        call = Call(Kind.ACQUIRE, self._url, self._attempt_seconds(now))
        if self.standing.phase is Phase.RELEASING:
            return Send(replace(call, kind=Kind.RELEASE, session_id=self._session or ""))
        if self._session is not None:
            return Send(replace(call, kind=Kind.HEARTBEAT, session_id=self._session))
        waiting = self._waiting
        if waiting is not None and waiting.polls:
            seconds = waiting.poll_seconds(now.boot)
            timeout = seconds + min(self._pace.timeout, PASS_OVER_SECONDS)
            poll = Call(Kind.WAIT, self._url, timeout, session_id=waiting.ticket or "")
            return Send(replace(poll, position=waiting.position, seconds=seconds))
        is_old = self._first_unknown and now.boot - self._first_unknown.boot > SAME_REQUEST_SECONDS
        if is_old and not (waiting and waiting.has_place):
            self._use_new_request_id()
        may_wait = self._pace.wait > 0 and self.standing.phase is Phase.STARTING
        return Send(replace(call, request_id=self._request_id, replaces=self._kept.leftover, may_wait=may_wait))

    def _attempt_seconds(self, now: Reading) -> float:
        """Return how long one attempt may take. It never takes all the remaining time."""
        if self.standing.phase in (Phase.STARTING, Phase.RELEASING):
            left = self._give_up - now.boot
            if any(url != self._url for url in self._askable(now.boot)):
                return min(self._pace.timeout, PASS_OVER_SECONDS, max(left / 2, 1.0))
            return min(self._pace.timeout, max(left, 1.0))
        left = self.standing.life_left(now)
        return min(self._pace.timeout, max(left / 4, 1.0)) if left > 0 else self._pace.timeout

    def _use_new_request_id(self) -> None:
        self._request_id = self._new_id()
        self._first_unknown = None

    def _advance(self, now: Reading) -> None:
        if self.standing.mark is not None:
            self.standing = replace(self.standing, mark=self.standing.mark.advanced(now))

    def _save(self, now: Reading) -> List[Action]:
        allowance, mark = self.standing.allowance, self.standing.mark
        if allowance is None or mark is None:
            return []
        self._saved = now.boot
        unsaved = max(self.standing.life_left(now), 0.0) + UNSAVED_SECONDS
        return [] if self._is_discarded else [Save(allowance, mark.covering(unsaved))]

    def _discard(self, now: Reading, *, is_limit: bool) -> List[Action]:
        """A server has no seat for this application, so the next start must not succeed by avoiding the server."""
        token = self._last_token()
        if self._is_discarded or token.allowance is None or not token.allowance.starts_offline:
            return []
        self._is_discarded = True
        return [Discard(is_for_all=not is_limit or token.life_left(now) <= 0)]

    def _leave(self, *, is_answered: bool, is_ended: bool = False) -> List[Action]:
        """Decide about a token that is still stored: a server has confirmed the release, or there was no session."""
        seat, self._leaving = self._leaving, None
        if seat is None or seat.allowance is None:
            return []
        if seat.allowance.starts_offline and seat.refusal is None:
            return [Discard(is_for_all=True) if is_ended else Keep()]
        return [Forget()] if is_answered or seat.refusal is not None else []

    def _settle(self, now: Reading) -> List[Action]:
        """Announce the state if it has changed, or the cause of the grace."""
        seat = self.standing
        state, previous = seat.state(now), self._announced
        cause = seat.refusal.code if state is State.GRACE and seat.refusal and seat.is_refused else None
        if state is previous and cause == self._cause:
            return []
        self._announced, self._cause = state, cause
        reason = None if state in (State.ACTIVE, State.IDLE) else seat.reason
        announce: List[Action] = [Announce(StateChange(previous, state, reason))]
        return announce + (self._save(now) if state is State.GRACE and previous is not state else [])

    def _over(self, now: Reading, error: UsherError) -> List[Action]:
        self.standing = replace(self.standing, phase=Phase.OVER, error=error)
        self._due = None
        return [Forget(), *self._settle(now)]

    def _fail(self, error: UsherError) -> List[Action]:
        self.standing = Standing(error=error)
        self._due = self._waiting = None
        return [Failed(error)]

    def _idle(self, ending: Ending) -> List[Action]:
        self.standing = Standing(error=self.standing.error)
        self._session = self._due = None
        return [Released(ending)]
