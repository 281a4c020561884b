"""What the protocol does with a grant, a refusal or a missed call."""

from __future__ import annotations

from dataclasses import replace
from typing import List, Optional

from .._allowance import Allowance
from .._backoff import next_beat, pause, respect
from .._claims import EPOCH_SHIFT
from .._clock import Reading
from .._errors import (
    LicenseRefused,
    LimitReached,
    RequestTooLate,
    SeatNotAssigned,
    SessionEnded,
    SessionRevoked,
    SignatureInvalid,
    UsherError,
)
from .._high_water_mark import HighWaterMark
from .._messages import Action, Call, Discard, Ending, Forget, Granted, Keep, Kept, Kind, Missed, Started
from .._offline import explained
from .._state import Phase, Standing
from .queueing import Queueing
from .steps import START_CEILING_SECONDS

# A token that is this much older than the last one is a replay, because the cluster clock never goes back within an
# epoch. A recovery begins a new epoch, and may set the clock back.
STALE_SECONDS = 300
# The refusals that end a seat.
FINAL = (LicenseRefused, SeatNotAssigned, SessionRevoked)


class Answers(Queueing):
    """The part of `Protocol` that handles the outcome of a call."""

    def _granted(self, call: Call, sent: Reading, now: Reading, granted: Granted) -> List[Action]:
        allowance = granted.allowance
        why_stale = self._why_stale(allowance)
        if why_stale:
            return self._missed(call, sent, now, Missed(SignatureInvalid(why_stale, reason="stale"), maybe_sent=True))
        # Count from the first attempt with this request id. If that attempt reached the server, the session began then.
        begun = self._first_unknown if call.kind is Kind.ACQUIRE and self._first_unknown else sent
        high_water_mark = HighWaterMark(float(allowance.claims.iat), begun).advanced(now)
        starting = self.standing.phase is Phase.STARTING
        self._hold(Standing(Phase.HOLDING, allowance, high_water_mark, answered_at=now.wall))
        self._session, self._waiting = allowance.session_id, None
        self._kept, self._is_discarded = Kept(), False
        self._rounds.granted(granted.leader)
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
        # A person has ended the seat, so do not retry. The application must call acquire() again.
        if isinstance(error, FINAL):
            return self._over(now, error)
        if call.kind is Kind.HEARTBEAT:
            if not isinstance(error, SessionEnded):
                return self._missed(call, sent, now, Missed(error, maybe_sent=False))
            if error.code == "SESSION_EXPIRED":
                # The server counts the expired session as an offline app, which keeps its units until an acquire
                # replaces the session.
                self._kept = replace(self._kept, leftover=self._session)
            self._session = None
            self._use_new_request_id()
            return [self._send(now)]
        self._use_new_request_id()
        self.standing = replace(self.standing, refusal=error, error=error, failing=False)
        self._rounds.end()
        wait = pause(self._rounds.failed, 0.0, self._chance)
        # Wait instead of trying the next server, because all servers share one ledger and would refuse too. The session
        # has ended, even if its token is still valid.
        requested_wait = respect(error.retry_after, 0.0, self._chance) if error.retry_after else 0.0
        self._due = now.boot + max(wait, requested_wait)
        return self._settle(now)

    def _discard(self, now: Reading, *, is_limit: bool) -> List[Action]:
        """After a refusal, delete a token that allows an offline start. Otherwise going offline would bypass the
        refusal.
        """
        token, self._resumes_offline = self._last_token(), False
        if self._is_discarded or token.allowance is None or not token.allowance.starts_offline:
            return []
        self._is_discarded = True
        return [Discard(is_for_all=not is_limit or token.life_left(now) <= 0)]

    def _leave(self, *, is_answered: bool, is_ended: bool = False) -> List[Action]:
        """Keep or delete the stored token, after a confirmed release or if there was no session to release."""
        seat, self._leaving = self._leaving, None
        if seat is None or seat.allowance is None:
            return []
        if seat.allowance.starts_offline and seat.refusal is None:
            return [Discard(is_for_all=True) if is_ended else Keep()]
        return [Forget()] if is_answered or seat.refusal is not None else []

    def _missed(self, call: Call, sent: Reading, now: Reading, missed: Missed) -> List[Action]:
        if not missed.session_id:
            return self._go_on(call, sent, now, missed)
        # Release the session of the unverifiable answer, or its seat stays taken until the ttl ends. Ask only the
        # server that sent the answer.
        return [self._give_back(call.url, missed.session_id), *self._go_on(call, sent, now, missed)]

    def _go_on(self, call: Call, sent: Reading, now: Reading, missed: Missed) -> List[Action]:
        error = missed.error
        self._maybe_sent = self._maybe_sent or missed.maybe_sent
        if (isinstance(error, RequestTooLate) and call.kind is not Kind.WAIT) or missed.session_id:
            self._use_new_request_id()
        elif call.kind is Kind.ACQUIRE and missed.maybe_sent and self._first_unknown is None:
            self._first_unknown = sent
        reported = self._rounds.to_report(call.url, error)
        self.standing = replace(self.standing, error=reported)
        until = now.boot + respect(error.retry_after, self._left(now), self._chance) if error.retry_after else None
        self._rounds.missed(call.url, until)
        if self._waiting is not None:
            return self._missed_while_waiting(self._waiting, call, now, error)
        if self._rounds.move_on(now.boot):
            return [self._send(now)]
        if self.standing.phase is Phase.STARTING:
            return self._start_failed(now, reported, may_repeat=error.retryable)
        if self.standing.phase is Phase.RELEASING:
            return self._release_failed(now, error)
        self.standing = replace(self.standing, failing=True)
        self._due = now.boot + self._next_round(now)
        self._advance(now)
        return self._settle(now)

    def _start_failed(self, now: Reading, error: UsherError, *, may_repeat: bool) -> List[Action]:
        cached = Standing(Phase.HOLDING, self._kept.allowance, self._kept.high_water_mark, failing=True, error=error)
        usable = cached.state(now).entitled
        wait = self._next_round(now, START_CEILING_SECONDS)
        if usable:
            # A pause has deleted this token from the disk, where it would allow an offline start.
            self._is_discarded |= bool(self._paused and cached.allowance and not cached.allowance.starts_offline)
            self._hold(cached)
            self._advance(now)
            self._due = now.boot + wait
            return [*self._save(now), Started(), *self._settle(now)]
        if now.boot + wait < self._give_up and may_repeat:
            self._due = now.boot + wait
            return []
        return self._fail(explained(error, self._kept, now))

    def _release_failed(self, now: Reading, error: UsherError) -> List[Action]:
        wait = self._next_round(now, START_CEILING_SECONDS)
        if error.retryable and now.boot + wait < self._give_up:
            self._due = now.boot + wait
            return []
        return self._idle(Ending.UNKNOWN if self._maybe_sent else Ending.UNSENT)
