//! Runs the protocol: one thread for each seat reads the clocks, makes the calls and writes the state file.
//!
//! Other threads read what it publishes in [`Shared`], and request a release there.

use std::collections::VecDeque;
use std::net::TcpStream;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use crate::clock::Clock;
use crate::error::Error;
use crate::exchange::{Exchange, Reply};
use crate::files::{PermitFile, SeatLoans, Store};
use crate::permit::{HeldPermit, Keeper, NotStarted};
use crate::protocol::{
    Action, Call, Deleted, Ending, Kept, Phase, Protocol, Request, Standing, State, StateChange, Token,
};
use crate::start::Start;

/// While another process owns the state file, this one tries to take it over this often.
const TAKE_OVER_SECONDS: f64 = 2.0;

/// Beyond this many events that nobody has pulled, the oldest is dropped.
const EVENTS_MAX: usize = 64;

/// What the thread and the application share.
pub(crate) struct Shared {
    pub(crate) clock: Clock,
    progress: Mutex<Progress>,
    changed: Condvar,
    pub(crate) file: Mutex<StateFile>,
}

#[derive(Default)]
pub(crate) struct Progress {
    pub(crate) standing: Standing,
    pub(crate) events: VecDeque<StateChange>,
    /// The state of the last event.
    pub(crate) announced: Option<State>,
    /// The position in the queue, until it is pulled.
    pub(crate) moved_to: Option<u32>,
    /// The result of the acquire.
    pub(crate) started: Option<Result<(), Error>>,
    /// The seconds that the application waits for the release that it has requested.
    pub(crate) release_within: Option<f64>,
    /// Whether the release is sent or cancelled. It is decided once, even if both happen at the same moment.
    pub(crate) is_release_sent: Option<bool>,
    /// Whether the application has stopped waiting.
    pub(crate) is_abandoned: bool,
    /// The socket of a heartbeat, poll or check that is under way. A release shuts it down, and does not wait for it.
    pub(crate) heartbeat: Option<TcpStream>,
    /// The file of the seat's permit.
    pub(crate) permit_file: Option<PermitFile>,
    /// Whether a round of checks is under way, and whether a release waits for one.
    pub(crate) is_checking: bool,
    pub(crate) awaits_check: bool,
    /// How the thread has ended.
    pub(crate) ended: Option<Ending>,
}

impl Progress {
    /// Whether the thread need not go on with a release. That of a cancelled acquire is still sent once.
    const fn stops_releasing(&self) -> bool {
        self.is_abandoned && self.is_release_sent.is_some()
    }

    /// Whether the state can no longer change.
    pub(crate) const fn has_ended(&self) -> bool {
        self.ended.is_some() || self.is_abandoned
    }

    /// Whether the thread may check its permit.
    pub(crate) const fn may_check(&self) -> bool {
        self.release_within.is_none() || (self.awaits_check && !self.is_abandoned)
    }

    pub(crate) fn announce(&mut self, change: Option<StateChange>) {
        self.announced = change.as_ref().map(|change| change.state).or(self.announced);
        self.events.extend(change);
        self.events.drain(..self.events.len().saturating_sub(EVENTS_MAX));
    }

    /// Asked just before the first byte of a call is sent.
    fn may_send(&mut self, request: &Request, socket: &TcpStream) -> bool {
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

/// The state file, and what was last meant to be in it.
pub(crate) struct StateFile {
    pub(crate) store: Store,
    instance: String,
    last: Option<Token>,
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

    fn file(&self) -> MutexGuard<'_, StateFile> {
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

    /// Gives up the state file. If the server certainly still holds the seat, the token is stored again: closing the
    /// application while offline must not end its grace.
    pub(crate) fn close(&self, ending: Ending) {
        // In one step, so that the other thread cannot delete the token in between.
        let mut file = self.file();
        if ending == Ending::Unsent {
            file.store.reopen();
            file.save_again(&self.clock);
        }
        file.store.close();
    }
}

impl StateFile {
    fn save_again(&mut self, clock: &Clock) {
        if let Some(last) = &self.last {
            let mark = last.mark.advanced(&clock.now()).covering(last.mark.unsaved);
            self.store.save(&last.with_mark(mark), &self.instance);
        }
    }
}

pub(crate) struct Engine {
    pub(crate) protocol: Protocol,
    pub(crate) exchange: Exchange,
    pub(crate) loans: Option<SeatLoans>,
    pub(crate) start: Start,
    /// The permit with which an acquire was answered. It ends the protocol.
    pub(crate) granted: Option<HeldPermit>,
    pub(crate) shared: Arc<Shared>,
}

impl Engine {
    /// The thread. A panic is a bug of this crate: the seat then ends with its token, and the application goes on.
    pub(crate) fn run(self, kept: Kept) {
        let shared = self.shared.clone();
        let ended = catch_unwind(AssertUnwindSafe(|| self.work(kept)));
        let has_panicked = ended.is_err();
        let (ending, failure) = match ended {
            Ok(Ok(ending)) => (
                ending,
                Error::lost("SEAT_LOST", "The seat was released while it was being acquired."),
            ),
            Ok(Err(failure)) => (Ending::Confirmed, failure),
            Err(_) => (
                Ending::Unknown,
                Error::lost("SEAT_LOST", "The license client has failed."),
            ),
        };
        // Before the application learns the result, so that its next acquire finds the state file free.
        shared.close(ending);
        shared.change(|progress| {
            if has_panicked {
                (progress.standing.is_failing, progress.standing.error) = (true, Some(failure.clone()));
            }
            progress.started.get_or_insert(Err(failure));
            progress.ended = Some(ending);
        });
    }

    /// Returns how the seat has ended, or why the acquire has failed.
    fn work(mut self, kept: Kept) -> Result<Ending, Error> {
        if let Some(stored) = self.start.permit.take() {
            let mut keeper = Keeper::resumed(stored, &self.start, &self.exchange);
            match keeper.start(&self.start, &mut self.exchange, &self.shared) {
                Ok(()) => return Ok(self.hold(keeper)),
                Err(NotStarted { may_acquire: true, .. }) if !self.start.license.key.is_empty() => {}
                Err(NotStarted { error, .. }) => return Err(error),
            }
        }
        let clock = self.shared.clock.clone();
        let mut actions = VecDeque::from(self.protocol.start(&clock.now(), kept));
        loop {
            if let Some(held) = self.granted.take() {
                return self.activated(held);
            }
            let phase = self.protocol.standing().phase;
            let (wanted, is_abandoned) = {
                let progress = self.shared.progress();
                (
                    progress.release_within.filter(|_| phase != Phase::Releasing),
                    progress.stops_releasing(),
                )
            };
            match (actions.pop_front(), wanted) {
                (Some(Action::Failed(error)), _) => return self.failed(error),
                (Some(Action::Released(ending)), _) => return self.finish(Ok(ending)),
                (None | Some(Action::Send(_)), _) if is_abandoned && phase == Phase::Releasing => {
                    return Ok(Ending::Unknown);
                }
                (None | Some(Action::Send(_)), Some(budget)) => {
                    actions = self.protocol.release(&clock.now(), budget).into();
                }
                (Some(action), _) => actions.extend(self.perform(action)),
                (None, None) if phase == Phase::Over => return self.finish(Ok(Ending::Confirmed)),
                (None, None) => actions.extend(self.sleep()),
            }
        }
    }

    /// An acquire was answered with a permit.
    fn activated(&mut self, held: HeldPermit) -> Result<Ending, Error> {
        let replayed = || Error::signature("The permit is not newer than the stored one: it was replayed.");
        if self.start.files.iter().any(|files| files.has_ended(&held.permit)) {
            return Err(replayed());
        }
        self.shared.file().store.forget(None);
        let (held, file) = match &self.start.files {
            Some(files) => {
                let (stored, written) = files.store(held, &self.start.license, None);
                let written =
                    written.inspect_err(|error| log::warn!("{error} A start without a network will not work."));
                (stored.held.clone(), written.is_ok().then_some(stored))
            }
            None => (held, None),
        };
        let now = self.shared.clock.now();
        if self.protocol.standing().phase == Phase::Starting {
            held.permit.cover(self.start.released)?;
            if held.has_run_out(&now) {
                return Err(replayed());
            }
        }
        Ok(self.hold(Keeper::new(held, file, &self.start).after(self.protocol.announced(), &now)))
    }

    /// The first acquire has failed.
    fn failed(&mut self, error: Error) -> Result<Ending, Error> {
        if error.is_refusal() {
            return self.finish(Err(error));
        }
        let Some(spare) = self.start.spare.take() else {
            return self.finish(Err(self.start.uncovered.clone().unwrap_or(error)));
        };
        // No server has confirmed the entered key.
        self.start.kept_key = None;
        Ok(self.hold(Keeper::resumed(spare, &self.start, &self.exchange)))
    }

    fn hold(&mut self, keeper: Keeper) -> Ending {
        if !keeper.is_trial() {
            self.keep_key();
        }
        keeper.run(&mut self.exchange, &self.shared)
    }

    fn keep_key(&mut self) {
        if let Some(kept) = self.start.kept_key.take() {
            kept.keep(&self.start.license.key, &self.exchange.verifier.parts.header());
        }
    }

    fn finish<T>(&self, ending: T) -> T {
        self.publish(|_| ());
        ending
    }

    /// Shows the protocol's standing to the application, together with another change.
    fn publish(&self, change: impl FnOnce(&mut Progress)) {
        self.shared.change(|progress| {
            progress.standing = self.protocol.standing().clone();
            change(progress);
        });
    }

    fn sleep(&mut self) -> Vec<Action> {
        self.publish(|_| ());
        let (shared, is_releasing) = (&self.shared, self.protocol.standing().phase == Phase::Releasing);
        let is_shared = shared.file().store.is_shared();
        let due = self.protocol.wake_in(&shared.clock.now()).unwrap_or(f64::INFINITY);
        // The test that moves a manual clock is waiting for this release, so the next attempt would never be due.
        if is_releasing && due > 0.0 && shared.clock.is_manual() {
            return self.protocol.stop_releasing();
        }
        let slice = shared
            .clock
            .slice(if is_shared { due.min(TAKE_OVER_SECONDS) } else { due });
        let is_wanted = |progress: &Progress| {
            if is_releasing {
                progress.stops_releasing()
            } else {
                progress.release_within.is_some()
            }
        };
        if is_wanted(&shared.wait_until(slice, is_wanted)) {
            return Vec::new();
        }
        if is_shared {
            shared.file().save_again(&shared.clock);
        }
        self.protocol.woke(&shared.clock.now())
    }

    /// Returns the actions that follow from this one.
    fn perform(&mut self, action: Action) -> Vec<Action> {
        match action {
            Action::Send(call) => return self.send(&call),
            Action::CheckLoan(loan) => {
                let is_held = self.loans.as_ref().is_some_and(|loans| loans.files.keep(&loan));
                let latest = self.loans.as_mut().and_then(|loans| loans.latest(&self.shared.clock));
                return self
                    .protocol
                    .loan_checked(loan, &self.shared.clock.now(), latest, is_held);
            }
            Action::GiveBack(call) => drop(self.exchange.make(&call, &|_| true)),
            Action::Save(token) => {
                self.loans.iter_mut().for_each(SeatLoans::leave);
                let StateFile { store, instance, last } = &mut *self.shared.file();
                store.save(last.insert(token), instance);
            }
            // A token that stays on the disk must keep its seat, so the release is not sent.
            Action::Forget if !self.forget() => {
                self.shared
                    .change(|progress| _ = progress.is_release_sent.get_or_insert(false));
            }
            Action::Discard { is_for_all } => {
                let mut file = self.shared.file();
                file.last = None;
                file.store.discard(is_for_all);
            }
            Action::Keep => {
                let mut file = self.shared.file();
                if file.store.is_shared() {
                    file.save_again(&self.shared.clock);
                }
                file.store.keep();
            }
            Action::Announce(change) => {
                change.log();
                self.publish(|progress| progress.announce(Some(change)));
            }
            Action::Moved(position) => {
                log::info!("Waiting for the license, at position {position} in the queue");
                self.publish(|progress| progress.moved_to = Some(position));
            }
            Action::Started => {
                self.keep_key();
                self.publish(|progress| progress.started = Some(Ok(())));
            }
            Action::Forget | Action::Failed(_) | Action::Released(_) => {}
        }
        Vec::new()
    }

    /// Returns `false` if the token is still there.
    fn forget(&self) -> bool {
        let is_release = self.shared.progress().release_within.is_some();
        self.shared.forget(if is_release {
            Deleted::Released
        } else {
            Deleted::Refused
        })
    }

    fn send(&mut self, call: &Call) -> Vec<Action> {
        self.publish(|_| ());
        let shared = &self.shared;
        let may_send = |socket: &TcpStream| shared.progress().may_send(&call.request, socket);
        let sent = shared.clock.now();
        let reply = self.exchange.make(call, &may_send);
        shared.progress().heartbeat = None;
        match reply {
            Reply::Session(outcome) => self.protocol.answered(call, &sent, &shared.clock.now(), outcome),
            Reply::Permit(permit) => {
                self.granted = Some(HeldPermit::granted(*permit, &sent));
                Vec::new()
            }
        }
    }
}
