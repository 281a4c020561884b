//! What the seat's thread and the application share.

use std::collections::VecDeque;
use std::net::TcpStream;
use std::sync::{Condvar, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use crate::clock::{Clock, Reading};
use crate::error::Error;
use crate::files::{PermitFile, Store};
use crate::protocol::{Deleted, Ending, Included, Phase, Request, Standing, State, StateChange, Token};

/// The most events that are queued for the application. Beyond that, the oldest is dropped.
const EVENTS_MAX: usize = 64;

/// What the thread and the application share.
pub(crate) struct Shared {
    pub(crate) clock: Clock,
    progress: Mutex<Progress>,
    changed: Condvar,
    pub(crate) file: Mutex<StateFile>,
    /// Lets the meters act on the published token or permit.
    pub(crate) on_terms: OnceLock<Box<dyn Fn() + Send + Sync>>,
}

#[derive(Default)]
pub(crate) struct Progress {
    pub(crate) standing: Standing,
    pub(crate) events: VecDeque<StateChange>,
    /// The state of the last event.
    pub(crate) announced: Option<State>,
    /// The license's terms at the last event.
    included: Option<Included>,
    pub(crate) refreshes: Refreshes,
    pub(crate) work: Work,
    /// A new position in the queue that the application has not read yet.
    pub(crate) moved_to: Option<u32>,
    /// The result of the acquire.
    pub(crate) started: Option<Result<(), Error>>,
    /// The seconds that the application waits for the release that it has requested.
    pub(crate) release_within: Option<f64>,
    /// Whether the release is sent (`true`) or cancelled (`false`). It is set only once, which settles the race between
    /// the two.
    pub(crate) is_release_sent: Option<bool>,
    /// Whether the application has stopped waiting.
    pub(crate) is_abandoned: bool,
    /// The socket of a heartbeat, poll or check in progress. A release shuts the socket down instead of waiting for the
    /// call.
    pub(crate) heartbeat: Option<TcpStream>,
    /// The file of the seat's permit.
    pub(crate) permit_file: Option<PermitFile>,
    /// Whether a round of checks is under way, and whether a release waits for one.
    pub(crate) is_checking: bool,
    pub(crate) awaits_check: bool,
    /// How the thread has ended.
    pub(crate) ended: Option<Ending>,
}

/// The blocks in which the application works. The seat pauses under the same lock, so a block either prevents the pause
/// or finds the seat paused.
#[derive(Default)]
pub(crate) struct Work {
    pub(crate) open: usize,
    /// When the last block ended, on the boot clock.
    pub(crate) ended_at: f64,
    /// Whether the application marks its work. Otherwise it is never paused.
    pub(crate) is_marked: bool,
}

impl Work {
    /// The seconds until this idle time ends; infinite if the seat must not pause.
    pub(crate) fn pause_in(&self, idle_seconds: Option<f64>, now: &Reading) -> f64 {
        let idle = idle_seconds.filter(|_| self.is_marked && self.open == 0);
        idle.map_or(f64::INFINITY, |idle| self.ended_at + idle - now.boot)
    }
}

/// The calls of `refresh`, which are numbered from 1.
#[derive(Default)]
pub(crate) struct Refreshes {
    pub(crate) asked: u64,
    pub(crate) answered: u64,
    /// The error of the round that answered the last `refresh`.
    pub(crate) error: Option<Error>,
}

impl Refreshes {
    /// Asks for a refresh, and returns its number.
    pub(crate) const fn ask(&mut self) -> u64 {
        self.asked += 1;
        self.asked
    }

    /// The number of the last `refresh` call, if it still waits for a round.
    pub(crate) fn wanted(&self) -> Option<u64> {
        (self.asked > self.answered).then_some(self.asked)
    }

    /// Gives the result of a round to the `refresh` calls up to number `wanted`, which arrived before the round began.
    pub(crate) fn answer(&mut self, wanted: Option<u64>, error: Option<Error>) {
        if let Some(wanted) = wanted {
            (self.answered, self.error) = (wanted, error);
        }
    }
}

impl Progress {
    /// Whether the thread can stop retrying a release, because the application no longer waits. The release of a
    /// cancelled acquire is still sent once.
    pub(crate) const fn stops_releasing(&self) -> bool {
        self.is_abandoned && self.is_release_sent.is_some()
    }

    /// Whether the state can no longer change.
    pub(crate) const fn has_ended(&self) -> bool {
        self.ended.is_some() || self.is_abandoned
    }

    /// Whether no round of calls has found the seat lost. After a sleep, only the clocks say that it is.
    pub(crate) fn is_untried(&self) -> bool {
        self.standing.phase == Phase::Holding && self.announced != Some(State::Lost) && self.release_within.is_none()
    }

    /// Whether the thread may check its permit.
    pub(crate) const fn may_check(&self) -> bool {
        self.release_within.is_none() || (self.awaits_check && !self.is_abandoned)
    }

    pub(crate) fn announce(&mut self, change: Option<StateChange>) {
        let Some(mut change) = change else { return };
        change.previous = self.announced.replace(change.state).unwrap_or(change.previous);
        self.included = Included::of(&self.standing);
        self.events.push_back(change);
        self.events.drain(..self.events.len().saturating_sub(EVENTS_MAX));
    }

    /// Announces a change of the license's terms, as an event in which the state stays the same.
    pub(crate) fn announce_terms(&mut self, now: &Reading) {
        let is_held = self.release_within.is_none() && self.standing.phase == Phase::Holding;
        if let Some(state) = self.announced.filter(|state| is_held && state.is_entitled())
            && Included::of(&self.standing) != self.included
        {
            let reason = self.standing.reason(now).filter(|_| state != State::Active);
            self.announce(Some(StateChange {
                previous: state,
                state,
                reason,
            }));
        }
    }

    /// Called just before the first byte of a call is sent. Returns `false` to cancel the call.
    pub(crate) fn may_send(&mut self, request: &Request, socket: &TcpStream) -> bool {
        match request {
            Request::Acquire { .. } => true,
            Request::Release { .. } => *self.is_release_sent.get_or_insert(true),
            Request::Heartbeat { .. } | Request::Wait { .. } => {
                self.heartbeat = socket.try_clone().ok();
                self.release_within.is_none()
            }
        }
    }
}

/// The state file, and the last token that the protocol asked to save.
pub(crate) struct StateFile {
    pub(crate) store: Store,
    pub(crate) instance: String,
    pub(crate) last: Option<Token>,
}

impl Shared {
    pub(crate) fn new(clock: Clock, store: Store, instance: String) -> Self {
        let progress = Progress {
            standing: Standing::of(Phase::Starting, None, None),
            ..Progress::default()
        };
        Self {
            clock,
            progress: progress.into(),
            changed: Condvar::new(),
            on_terms: OnceLock::new(),
            file: StateFile {
                store,
                instance,
                last: None,
            }
            .into(),
        }
    }

    pub(crate) fn progress(&self) -> MutexGuard<'_, Progress> {
        self.progress.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn change(&self, change: impl FnOnce(&mut Progress)) {
        change(&mut self.progress());
        self.changed.notify_all();
    }

    /// Asks the servers now, and waits up to `timeout` for the error of that round. A paused seat acquires.
    pub(crate) fn ask(&self, timeout: Duration) -> Option<Error> {
        let mut number = 0;
        self.change(|progress| number = progress.refreshes.ask());
        let is_answered = |progress: &Progress| progress.refreshes.answered >= number;
        let progress = self.wait_until(timeout, |progress| is_answered(progress) || progress.has_ended());
        progress.refreshes.error.clone().filter(|_| is_answered(&progress))
    }

    pub(crate) fn prepare_meters(&self) {
        if let Some(prepare) = self.on_terms.get() {
            prepare();
        }
    }

    pub(crate) fn wait_until(
        &self,
        timeout: Duration,
        is_done: impl Fn(&Progress) -> bool,
    ) -> MutexGuard<'_, Progress> {
        let waited = self
            .changed
            .wait_timeout_while(self.progress(), timeout, |progress| !is_done(progress));
        waited.unwrap_or_else(PoisonError::into_inner).0
    }

    pub(crate) fn file(&self) -> MutexGuard<'_, StateFile> {
        self.file.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Deletes the token. Returns `false` if it is still there.
    pub(crate) fn forget(&self, why: Deleted) -> bool {
        let mut file = self.file();
        if why == Deleted::Refused {
            file.store.forget_without_lock();
        }
        let why = file.last.as_ref().map(|_| why);
        file.store.forget(why)
    }

    /// Unlocks the state file. If the release was certainly not sent, the token is stored again, because closing the
    /// application while offline must not end its grace.
    pub(crate) fn close(&self, ending: Ending) {
        // Hold the mutex for both steps, so that the other thread cannot delete the token in between.
        let mut file = self.file();
        if ending == Ending::Unsent {
            file.store.reopen();
            file.save_again(&self.clock);
        }
        file.store.close();
    }
}

impl StateFile {
    pub(crate) fn save_again(&mut self, clock: &Clock) {
        if let Some(last) = &self.last {
            let high_water_mark = last
                .high_water_mark
                .advanced(&clock.now())
                .covering(last.high_water_mark.unsaved);
            self.store
                .save(&last.with_high_water_mark(high_water_mark), &self.instance);
        }
    }
}
