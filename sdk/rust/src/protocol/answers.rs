//! What the protocol does with a grant, a refusal or a missed call.

use std::sync::Arc;

use super::{
    Action, Call, Ending, HighWaterMark, Kept, Missed, Phase, Protocol, Request, Standing, Token, Waiting, backoff,
    offline,
};
use crate::allowance::{Allowance, EPOCH_SHIFT};
use crate::clock::Reading;
use crate::error::{Error, ErrorKind};

/// A token that is this much older than the last one is a replay, because the cluster clock never goes back within an
/// epoch.
const STALE_SECONDS: f64 = 300.0;
pub(super) const START_CEILING_SECONDS: f64 = 3.0;
/// How long to try to release a ticket, or a seat whose token cannot be verified.
const GIVE_BACK_SECONDS: f64 = 2.0;

/// Whether this refusal ends the seat, so that a running application does not retry.
pub(super) fn ends_the_seat(error: &Error) -> bool {
    matches!(
        error.kind(),
        ErrorKind::LicenseRefused | ErrorKind::SeatNotAssigned | ErrorKind::SessionRevoked
    )
}

impl Protocol {
    pub(super) fn granted(
        &mut self,
        call: &Call,
        sent: &Reading,
        now: &Reading,
        allowance: Allowance,
        leader: Option<usize>,
    ) {
        if let Some(why) = self.why_stale(&allowance) {
            return self.missed(call, sent, now, Missed::new(Error::signature(why), true));
        }
        // Count from the first attempt with this request id. If that attempt reached the server, the session began
        // then.
        let begun = self
            .first_unknown
            .as_ref()
            .filter(|_| call.is_acquire())
            .unwrap_or(sent);
        let high_water_mark = HighWaterMark::new(allowance.issued_at(), begun).advanced(now);
        let token = Token {
            allowance: Arc::new(allowance),
            high_water_mark,
        };
        let beat = backoff::next_beat(
            token.allowance.heartbeat_seconds(),
            token.life_left(now),
            (self.chance)(),
        );
        let is_starting = self.standing.phase == Phase::Starting;
        self.session = Some(token.allowance.signed.session_id.clone());
        self.hold(Standing::of(Phase::Holding, Some(token), None));
        self.standing.answered_at = Some(now.wall);
        (self.kept, self.waiting, self.is_discarded) = (Kept::default(), Waiting::default(), false);
        self.rounds.granted(leader);
        self.due = Some(now.boot + beat);
        self.save(now);
        self.actions.extend(is_starting.then_some(Action::Started));
        self.settle(now);
    }

    fn why_stale(&self, allowance: &Allowance) -> Option<String> {
        let last = &self.last_token()?.allowance;
        let (old, new) = (&last.claims, &allowance.claims);
        if old.cluster != new.cluster || old.seq.get() >> EPOCH_SHIFT != new.seq.get() >> EPOCH_SHIFT {
            return None;
        }
        if old.session == new.session && new.seq <= old.seq {
            return Some(format!(
                "The token of {} is not newer than the last one (seq): it was replayed.",
                new.session
            ));
        }
        let is_old = allowance.issued_at() < last.issued_at() - STALE_SECONDS;
        is_old.then(|| "The token is older than the last one from this cluster (iat): it was replayed.".to_owned())
    }

    pub(super) fn denied(&mut self, call: &Call, sent: &Reading, now: &Reading, error: Error) {
        let is_final = matches!(error.kind(), ErrorKind::LicenseRefused | ErrorKind::SeatNotAssigned);
        if call.is_acquire() && error.is_known() && error.kind() != ErrorKind::RequestTooLate {
            self.discard(now, error.kind() == ErrorKind::LimitReached);
        }
        if !call.is_poll() {
            self.leave_queue();
        }
        if call.is_poll() && error.code() == "NOT_FOUND" {
            self.ticket_gone(sent, now);
        } else if call.is_poll() || error.kind() == ErrorKind::RequestTooLate {
            self.missed(call, sent, now, Missed::new(error, false));
        } else if call.may_wait() && error.kind() == ErrorKind::LimitReached {
            self.refused_without_ticket(now, error);
        } else if self.standing.phase == Phase::Starting {
            self.actions.extend(is_final.then_some(Action::Forget));
            self.fail(error);
        } else if ends_the_seat(&error) {
            // A person has ended the seat, so do not retry. The application must acquire again.
            self.over(now, error);
        } else if call.is_acquire() {
            self.refused(now, error);
        } else if error.kind() == ErrorKind::SessionEnded {
            // The server counts an expired session as an offline app, which keeps its units until an acquire replaces
            // the session.
            let expired = self.session.take().filter(|_| error.code() == "SESSION_EXPIRED");
            self.kept.leftover = expired.or(self.kept.leftover.take());
            self.use_new_request_id();
            self.send(now);
        } else {
            self.missed(call, sent, now, Missed::new(error, false));
        }
    }

    /// After a refusal, deletes a token that allows an offline start. Otherwise going offline would bypass the refusal.
    pub(super) fn discard(&mut self, now: &Reading, is_limit: bool) {
        self.resumes_offline = false;
        if let Some(token) = self
            .last_token()
            .filter(|token| !self.is_discarded && token.allowance.starts_offline())
        {
            let is_for_all = !is_limit || token.life_left(now) <= 0.0;
            self.is_discarded = true;
            self.actions.push(Action::Discard { is_for_all });
        }
    }

    /// Keeps or deletes a token that is still stored, after a confirmed release or if there was no session to release.
    pub(super) fn leave(&mut self, is_answered: bool, is_ended: bool) {
        if let Some(seat) = self.leaving.take() {
            let is_refused = seat.refusal.is_some();
            if !is_refused && seat.token.is_some_and(|token| token.allowance.starts_offline()) {
                self.actions.push(if is_ended {
                    Action::Discard { is_for_all: true }
                } else {
                    Action::Keep
                });
            } else if is_answered || is_refused {
                self.actions.push(Action::Forget);
            }
        }
        self.idle(Ending::Confirmed);
    }

    /// Handles a refused acquire after the session has ended. It waits instead of trying the next server, because all
    /// servers share one ledger and would refuse too.
    fn refused(&mut self, now: &Reading, error: Error) {
        self.use_new_request_id();
        self.rounds.end();
        let wait = backoff::pause(self.rounds.failed, 0.0, (self.chance)(), backoff::CEILING_SECONDS);
        let requested_wait = error
            .requested_wait()
            .map_or(0.0, |seconds| backoff::respect(seconds, 0.0, (self.chance)()));
        self.due = Some(now.boot + wait.max(requested_wait));
        (self.standing.refusal, self.standing.is_failing) = (Some(error.clone()), false);
        self.standing.error = Some(error);
        self.settle(now);
    }

    pub(super) fn missed(&mut self, call: &Call, sent: &Reading, now: &Reading, missed: Missed) {
        let Missed {
            error,
            maybe_sent,
            session_id,
        } = missed;
        self.maybe_sent |= maybe_sent;
        if (error.kind() == ErrorKind::RequestTooLate && !call.is_poll()) || session_id.is_some() {
            self.use_new_request_id();
        } else if call.is_acquire() && maybe_sent && self.first_unknown.is_none() {
            self.first_unknown = Some(sent.clone());
        }
        // Release the session of the unverifiable answer, or its seat stays taken until the ttl ends. Ask only the
        // server that sent the answer.
        if let Some(session_id) = session_id {
            self.give_back(call.url, session_id);
        }
        let reported = self.rounds.report(call.url, &error);
        self.standing.error = Some(reported.clone());
        let left = self.left(now);
        let retry_at = error
            .requested_wait()
            .map(|seconds| now.boot + backoff::respect(seconds, left, (self.chance)()));
        self.rounds.missed(call.url, retry_at);
        if self.waiting.is_on {
            return self.missed_while_waiting(call, now, error);
        }
        let following = self.rounds.askable(now.boot).next();
        match (following, self.standing.phase) {
            (Some(url), _) => {
                self.rounds.url = url;
                self.send(now);
            }
            (None, Phase::Starting) => self.start_failed(now, reported, error.is_retryable()),
            (None, Phase::Releasing) => self.release_failed(now, &error),
            (None, _) => {
                self.standing.is_failing = true;
                self.due = Some(now.boot + self.next_round(now, backoff::CEILING_SECONDS));
                self.advance(now);
                self.settle(now);
            }
        }
    }

    pub(super) fn give_back(&mut self, url: usize, session_id: String) {
        self.actions
            .push(Action::GiveBack(self.single_release(url, session_id)));
    }

    /// A release that is not repeated.
    pub(super) fn single_release(&self, url: usize, session_id: String) -> Call {
        Call {
            request: Request::Release { session_id },
            url,
            timeout: self.pace.timeout.min(GIVE_BACK_SECONDS),
        }
    }

    fn start_failed(&mut self, now: &Reading, error: Error, may_repeat: bool) {
        let mut stored = Standing::of(Phase::Holding, self.kept.token.clone(), Some(error.clone()));
        stored.is_failing = true;
        let due = now.boot + self.next_round(now, START_CEILING_SECONDS);
        if stored.state(now).is_entitled() {
            // A pause has deleted this token from the disk, where it would allow an offline start.
            let starts_offline = stored.token.as_ref().is_some_and(|it| it.allowance.starts_offline());
            self.is_discarded |= self.paused.is_some() && !starts_offline;
            self.hold(stored);
            self.advance(now);
            self.due = Some(due);
            self.save(now);
            self.actions.push(Action::Started);
            self.settle(now);
        } else if due < self.give_up && may_repeat {
            self.due = Some(due);
        } else {
            self.fail(offline::explained(error, &self.kept, now));
        }
    }

    fn release_failed(&mut self, now: &Reading, error: &Error) {
        let due = now.boot + self.next_round(now, START_CEILING_SECONDS);
        if error.is_retryable() && due < self.give_up {
            self.due = Some(due);
        } else {
            self.idle(self.unconfirmed());
        }
    }

    /// Ends a release that waits for its next attempt.
    pub(crate) fn stop_releasing(&mut self) -> Vec<Action> {
        self.idle(self.unconfirmed());
        self.take_actions()
    }

    const fn unconfirmed(&self) -> Ending {
        if self.maybe_sent {
            Ending::Unknown
        } else {
            Ending::Unsent
        }
    }
}
