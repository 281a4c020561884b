//! The life of a seat as a state machine: it takes events and returns actions. It has no clock, socket or thread.
//!
//! `sdk/spec/README.md` states its rules and invariants. `traces` checks that it acts exactly as Python's does. Read
//! `start`, `answered`, `woke` and `release` first.

mod answers;
pub(crate) mod backoff;
mod granted;
mod high_water_mark;
#[cfg(test)]
mod invariants;
mod messages;
mod offline;
mod pause;
mod rounds;
mod standing;
#[cfg(test)]
mod traces;
mod waiting;

pub(crate) use granted::{Included, SignedTerms};
pub(crate) use high_water_mark::{HighWaterMark, Jump};
pub(crate) use messages::{Action, Call, Deleted, Ending, HeldLoan, Kept, Missed, Outcome, Queued, Request};
use rounds::Rounds;
pub(crate) use standing::{Phase, Standing, Token};
pub use standing::{State, StateChange};
use waiting::Waiting;

use crate::clock::Reading;
use crate::error::Error;

/// In grace, the high-water mark is saved this often. After a power loss, the next start charges `UNSAVED_SECONDS` for
/// the time since the last save. That value is larger, because a call can block between two saves.
pub(crate) const SAVE_SECONDS: f64 = 20.0;
pub(crate) const UNSAVED_SECONDS: f64 = 60.0;
/// An acquire with an unknown outcome is retried with the same request id for this long.
const SAME_REQUEST_SECONDS: f64 = 240.0;
/// The timeout of one attempt while the application is waiting and other servers remain.
pub(crate) const PASS_OVER_SECONDS: f64 = 3.0;
/// This long before a loan ends, the client asks for an ordinary seat, so that a connected application keeps running.
const HANDOVER_SECONDS: f64 = 30.0;

/// The number of servers, and the timeouts in seconds.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Pace {
    pub(crate) urls: usize,
    pub(crate) timeout: f64,
    pub(crate) acquire_timeout: f64,
    pub(crate) wait: f64,
}

/// A source of random numbers in [0, 1), or of request ids.
pub(crate) type Source<T> = Box<dyn FnMut() -> T + Send>;

pub(crate) struct Protocol {
    standing: Standing,
    pace: Pace,
    chance: Source<f64>,
    new_id: Source<String>,
    announced: State,
    /// The code of the refusal that was announced as the cause of the grace.
    cause: Option<String>,
    kept: Kept,
    is_discarded: bool,
    /// During a release: the seat's last standing, if its token is still stored.
    leaving: Option<Standing>,
    /// The loan that is in use.
    loan: Option<HeldLoan>,
    session: Option<String>,
    request_id: String,
    /// When this request id was first sent with an unknown outcome.
    first_unknown: Option<Reading>,
    rounds: Rounds,
    waiting: Waiting,
    maybe_sent: bool,
    /// Three times on the boot clock: when the next call is due (`due`), when to stop acquiring or releasing
    /// (`give_up`), and when the token was last saved (`saved`).
    due: Option<f64>,
    give_up: f64,
    saved: f64,
    /// From a pause until an acquire succeeds: the paused seat, and whether its token may still be used offline.
    paused: Option<Standing>,
    resumes_offline: bool,
    /// The actions of the current event.
    actions: Vec<Action>,
}

/// The events.
impl Protocol {
    pub(crate) fn new(pace: Pace, chance: Source<f64>, new_id: Source<String>) -> Self {
        Self {
            standing: Standing::default(),
            pace,
            chance,
            new_id,
            announced: State::Idle,
            cause: None,
            kept: Kept::default(),
            is_discarded: false,
            leaving: None,
            loan: None,
            session: None,
            request_id: String::new(),
            first_unknown: None,
            rounds: Rounds::new(pace.urls),
            waiting: Waiting::default(),
            maybe_sent: false,
            due: None,
            give_up: 0.0,
            saved: 0.0,
            paused: None,
            resumes_offline: false,
            actions: Vec::new(),
        }
    }

    pub(crate) const fn standing(&self) -> &Standing {
        &self.standing
    }

    /// The state that was last reported to the application.
    pub(crate) const fn announced(&self) -> State {
        self.announced
    }

    /// Learns the seat's current server, which other calls change too. It precedes `start`, `woke` and `release`.
    pub(crate) fn follow(&mut self, url: usize) {
        self.rounds.follow(url);
    }

    /// The application requests a seat.
    pub(crate) fn start(&mut self, now: &Reading, kept: Kept) -> Vec<Action> {
        let loan = kept.loan.clone().filter(|loan| loan.token.life_left(now) > 0.0);
        self.standing = Standing::of(Phase::Starting, None, None);
        (self.kept, self.is_discarded) = (kept, false);
        self.rounds.restart();
        self.give_up = now.boot + self.pace.acquire_timeout;
        self.waiting = Waiting::new(now.boot, self.pace.wait);
        self.use_new_request_id();
        match loan {
            Some(loan) => self.count(loan, now),
            None => self.send(now),
        }
        self.take_actions()
    }

    /// A call has ended; `sent` is the clocks' reading from just before it.
    pub(crate) fn answered(&mut self, call: &Call, sent: &Reading, now: &Reading, outcome: Outcome) -> Vec<Action> {
        match outcome {
            Outcome::Missed(missed) => self.missed(call, sent, now, missed),
            Outcome::Done => self.leave(true, false),
            other if self.standing.phase == Phase::Releasing => {
                self.leave(
                    true,
                    matches!(other, Outcome::Denied(error) if answers::ends_the_seat(&error)),
                );
            }
            Outcome::Granted { allowance, leader } => self.granted(call, sent, now, *allowance, leader),
            Outcome::Queued(queued) => self.queued(call, sent, now, queued),
            Outcome::Denied(error) => self.denied(call, sent, now, error),
        }
        self.take_actions()
    }

    /// The loan files were read again, because other processes can extend or return loans. `latest` is the loan that
    /// ends last, and `is_held` is `false` if `loan` was returned.
    pub(crate) fn loan_checked(
        &mut self,
        loan: HeldLoan,
        now: &Reading,
        latest: Option<HeldLoan>,
        is_held: bool,
    ) -> Vec<Action> {
        let other = latest.filter(|latest| latest.code != loan.code && latest.token.life_left(now) > 0.0);
        let is_later = |other: &HeldLoan| other.token.allowance.expires_at() > loan.token.allowance.expires_at();
        let is_starting = self.standing.phase == Phase::Starting;
        let has_time = loan.token.life_left(now) > HANDOVER_SECONDS;
        if let Some(mut next) = other.filter(|other| is_later(other) || !is_held) {
            // Keep the later high-water mark, so that switching to another loan does not restore used time.
            if loan.token.high_water_mark.reached_by(now) > next.token.high_water_mark.reached_by(now) {
                next.token.high_water_mark = loan.token.high_water_mark;
            }
            self.count(next, now);
        } else if is_held && (is_starting || has_time) {
            self.hold(Standing::of(Phase::Holding, Some(loan.token.clone()), None));
            (self.loan, self.kept) = (Some(loan), Kept::default());
            self.actions.extend(is_starting.then_some(Action::Started));
            self.settle(now);
        } else {
            (self.loan, self.kept.loan) = (None, None);
            if has_time && !is_starting {
                self.over(now, Error::lost("LOAN_RETURNED", "The borrowed seat was returned."));
            } else {
                self.send(now);
            }
        }
        self.take_actions()
    }

    /// Time has passed.
    pub(crate) fn woke(&mut self, now: &Reading) -> Vec<Action> {
        if let Some(loan) = &self.loan {
            if self.loan_due_in(now) <= 0.0 {
                self.count(loan.clone(), now);
            }
            return self.take_actions();
        }
        self.advance(now);
        if self.due.is_some_and(|due| now.boot >= due || self.has_ended_early(now)) {
            if self.waiting.is_on {
                self.wait_on(now, 0.0);
            } else {
                self.send(now);
            }
            return self.take_actions();
        }
        // An active seat changes its state only after a failed round. So after a suspend, the servers are asked first.
        if self.standing.phase == Phase::Holding && self.announced != State::Active {
            self.settle(now);
        }
        if self.announced == State::Grace && now.boot - self.saved >= SAVE_SECONDS {
            self.save(now);
        }
        self.take_actions()
    }

    /// The application releases the seat and waits up to `budget` seconds.
    pub(crate) fn release(&mut self, now: &Reading, budget: f64) -> Vec<Action> {
        let phase = self.standing.phase;
        let leftover = self.kept.leftover.clone().filter(|_| phase == Phase::Holding);
        let was_paused = self.paused.take().is_some();
        self.loan = None;
        let ticket = std::mem::take(&mut self.waiting).ticket;
        self.session = self
            .session
            .take()
            .or(leftover)
            .or(ticket)
            .filter(|_| phase != Phase::Over);
        self.leaving = self.standing.outlasts_release().then(|| self.standing.clone());
        self.standing = Standing::of(Phase::Releasing, None, self.standing.error.take());
        // While starting, the file's token belongs to an earlier run. Cancelling the acquire does not release it.
        if phase != Phase::Starting || was_paused {
            self.actions
                .extend((self.leaving.is_none() && !was_paused).then_some(Action::Forget));
            self.settle(now);
        }
        if self.session.is_none() {
            self.leave(false, false);
            return self.take_actions();
        }
        self.rounds.restart();
        self.give_up = now.boot + budget;
        self.maybe_sent = false;
        self.send(now);
        self.take_actions()
    }

    /// The seconds until `woke` has something to do, or `None` if nothing is scheduled.
    pub(crate) fn wake_in(&self, now: &Reading) -> Option<f64> {
        if self.loan.is_some() {
            return Some(self.loan_due_in(now).max(0.0));
        }
        let mut waits: Vec<f64> = self.due.iter().map(|due| due - now.boot).collect();
        if let (Phase::Holding, Some(token)) = (self.standing.phase, &self.standing.token) {
            waits.extend(
                [token.life_left(now), token.grace_left(now)]
                    .into_iter()
                    .filter(|left| *left > 0.0),
            );
            waits.extend((self.announced == State::Grace).then_some(self.saved + SAVE_SECONDS - now.boot));
        }
        waits.into_iter().reduce(f64::min).map(|wait| wait.max(0.0))
    }

    /// The seconds until the next call; infinite if none is planned.
    pub(crate) fn call_in(&self, now: &Reading) -> f64 {
        self.due.map_or(f64::INFINITY, |due| due - now.boot)
    }

    /// Whether a start is in progress and could fall back on the stored token if no server answers.
    pub(crate) fn can_start_offline(&self, now: &Reading) -> bool {
        let stored = || Standing {
            is_failing: true,
            ..Standing::of(Phase::Holding, self.kept.token.clone(), None)
        };
        self.standing.phase == Phase::Starting && !self.waiting.is_on && stored().state(now).is_entitled()
    }
}

/// The steps that the events share.
impl Protocol {
    fn take_actions(&mut self) -> Vec<Action> {
        std::mem::take(&mut self.actions)
    }

    /// Whether the token ended before its heartbeat was due, because the wall clock was set forward.
    fn has_ended_early(&self, now: &Reading) -> bool {
        let seat = &self.standing;
        seat.phase == Phase::Holding && !seat.is_failing && seat.refusal.is_none() && seat.life_left(now) <= 0.0
    }

    /// Ends a failed round and returns the seconds until the next one.
    fn next_round(&mut self, now: &Reading, ceiling: f64) -> f64 {
        self.rounds.end();
        let wait = backoff::pause(self.rounds.failed, self.left(now), (self.chance)(), ceiling);
        self.rounds.plan(now.boot, wait)
    }

    fn last_token(&self) -> Option<&Token> {
        self.standing.token.as_ref().or(self.kept.token.as_ref())
    }

    /// The remaining life of the current or stored token, or else of its grace.
    fn left(&self, now: &Reading) -> f64 {
        self.last_token().map_or(0.0, |token| {
            let life = token.life_left(now);
            if life > 0.0 { life } else { token.grace_left(now) }
        })
    }

    fn send(&mut self, now: &Reading) {
        self.due = None;
        let url = self.rounds.choose(self.standing.phase == Phase::Holding);
        if let Some(poll) = self.waiting.poll(now.boot, url, self.pace.timeout) {
            return self.actions.push(Action::Send(poll));
        }
        let request = match self.session.clone() {
            Some(session_id) if self.standing.phase == Phase::Releasing => Request::Release { session_id },
            Some(session_id) => Request::Heartbeat { session_id },
            None => {
                let is_old = |first: &Reading| now.boot - first.boot > SAME_REQUEST_SECONDS;
                if !self.waiting.has_place && self.first_unknown.as_ref().is_some_and(is_old) {
                    self.use_new_request_id();
                }
                Request::Acquire {
                    request_id: self.request_id.clone(),
                    replaces: self.kept.leftover.clone(),
                    may_wait: self.pace.wait > 0.0 && self.standing.phase == Phase::Starting,
                    resumes: self.paused.is_some(),
                }
            }
        };
        let timeout = self.pace.timeout.min(self.attempt_seconds(now));
        self.actions.push(Action::Send(Call { request, url, timeout }));
    }

    /// The timeout of one attempt. It leaves time for other servers and for retries.
    fn attempt_seconds(&self, now: &Reading) -> f64 {
        if matches!(self.standing.phase, Phase::Starting | Phase::Releasing) {
            let left = self.give_up - now.boot;
            let has_others = self.rounds.askable(now.boot).any(|url| url != self.rounds.url);
            return if has_others {
                (left / 2.0).clamp(1.0, PASS_OVER_SECONDS)
            } else {
                left.max(1.0)
            };
        }
        let left = self.standing.life_left(now);
        if left > 0.0 {
            (left / 4.0).max(1.0)
        } else {
            f64::INFINITY
        }
    }

    fn use_new_request_id(&mut self) {
        self.request_id = (self.new_id)();
        self.first_unknown = None;
    }

    fn count(&mut self, mut loan: HeldLoan, now: &Reading) {
        self.saved = now.boot;
        loan.token.high_water_mark = loan.token.high_water_mark.advanced(now).covering(UNSAVED_SECONDS);
        self.actions.push(Action::CheckLoan(loan));
    }

    fn loan_due_in(&self, now: &Reading) -> f64 {
        (self.saved + SAVE_SECONDS - now.boot).min(self.standing.life_left(now) - HANDOVER_SECONDS)
    }

    fn advance(&mut self, now: &Reading) {
        if let Some(token) = &mut self.standing.token {
            token.high_water_mark = token.high_water_mark.advanced(now);
        }
    }

    fn save(&mut self, now: &Reading) {
        if let Some(token) = &self.standing.token {
            self.saved = now.boot;
            let high_water_mark = token
                .high_water_mark
                .clone()
                .covering(token.life_left(now).max(0.0) + UNSAVED_SECONDS);
            self.actions
                .extend((!self.is_discarded).then(|| Action::Save(token.with_high_water_mark(high_water_mark))));
        }
    }

    /// Announces a change of the state, or a change of the reason for the grace state.
    fn settle(&mut self, now: &Reading) {
        let state = self.standing.state(now);
        let previous = std::mem::replace(&mut self.announced, state);
        let refusal = self.standing.present_refusal().filter(|_| state == State::Grace);
        let cause = refusal.map(|refusal| refusal.code().to_owned());
        if std::mem::replace(&mut self.cause, cause) == self.cause && state == previous {
            return;
        }
        let reason = self
            .standing
            .cause()
            .cloned()
            .filter(|_| !matches!(state, State::Active | State::Idle | State::Paused));
        self.actions.push(Action::Announce(StateChange {
            previous,
            state,
            reason,
        }));
        if state == State::Grace && previous != state {
            self.save(now);
        }
    }

    fn hold(&mut self, standing: Standing) {
        (self.standing, self.paused) = (standing, None);
    }

    fn over(&mut self, now: &Reading, error: Error) {
        (self.standing.phase, self.standing.error) = (Phase::Over, Some(error));
        self.due = None;
        self.actions.push(Action::Forget);
        self.settle(now);
    }

    fn fail(&mut self, error: Error) {
        let error = offline::naming_loan(error, &self.kept);
        self.standing = (self.paused.clone()).unwrap_or_else(|| Standing::of(Phase::Idle, None, Some(error.clone())));
        (self.due, self.waiting) = (None, Waiting::default());
        self.actions.push(Action::Failed(error));
    }

    fn idle(&mut self, ending: Ending) {
        self.standing = Standing::of(Phase::Idle, None, self.standing.error.take());
        (self.session, self.due) = (None, None);
        self.actions.push(Action::Released(ending));
    }
}
