//! The seat that applications use.

use std::fmt;
use std::net::Shutdown;
use std::sync::Arc;
use std::thread::{Builder, JoinHandle};
use std::time::{Duration, Instant, SystemTime};

pub use trust::EntitlementValue as Entitlement;

use crate::attempts::Attempts;
use crate::clock::{Reading, moment};
use crate::error::Error;
use crate::meter::Meters;
use crate::options::Options;
use crate::product_file::Prefix;
use crate::progress::{Progress, Shared};
use crate::protocol::{Deleted, Ending, Phase, Standing, State, StateChange};
use crate::system;
use crate::warnings::Warnings;

pub(crate) const RELEASE_WITHIN: Duration = Duration::from_secs(5);
/// How long `check` waits for a server after a sleep.
const WAKE_WITHIN: Duration = Duration::from_secs(5);
/// How long a close waits for the check of a permit that is overdue by a whole interval.
const LAST_CHECK_WITHIN: Duration = Duration::from_secs(2);

/// A seat, which a background thread keeps until it is released or dropped.
///
/// Any thread may call any method. In the child of a `fork`, the seat is idle, and dropping it releases nothing.
#[must_use = "the seat is released when it is dropped"]
pub struct Seat {
    shared: Arc<Shared>,
    pub(crate) meters: Arc<Meters>,
    hardware_id: String,
    pub(crate) options: Options,
    pub(crate) prefix: Prefix,
    warnings: Warnings,
    pub(crate) process: u32,
    thread: Option<JoinHandle<()>>,
}

impl Options {
    /// Acquires the seat. An activated machine starts from its permit, and does not wait for the network. Otherwise,
    /// without a network, a borrowed seat is used, or the stored token while its grace lasts.
    pub fn acquire(&self) -> Result<Seat, Error> {
        let seat = self.start()?;
        seat.wait(Duration::MAX)?;
        Ok(seat)
    }

    /// Starts to acquire the seat and returns immediately. [`Seat::wait`] has the result; dropping the seat cancels it.
    pub fn start(&self) -> Result<Seat, Error> {
        let (warnings, mut options) = (Warnings::default(), self.clone());
        let (engine, kept, attempts, meters, prefix) = warnings.collect(|| {
            self.with_settings(|settings| {
                warnings.rename_with(&settings.prefix);
                options.server_choice = Some(settings.server_choice.clone());
                let mut attempts = Attempts::new(settings);
                let (engine, kept) = attempts.prepare()?;
                let meters = Meters::new(&engine, settings, &warnings);
                Ok((engine, kept, attempts, meters, settings.prefix.clone()))
            })
        })?;
        let theirs = warnings.clone();
        let (shared, hardware_id) = (engine.shared.clone(), engine.exchange.verifier.hardware_id.clone());
        let thread = system::spawn(Builder::new().name("usher-seat".to_owned()), move || {
            theirs.collect(|| engine.run(|engine| attempts.work(engine, kept)));
        });
        let thread = thread.map_err(|error| Error::configuration(format!("No thread can be started: {error}.")))?;
        Ok(Seat {
            shared,
            meters,
            hardware_id,
            options,
            prefix,
            warnings,
            process: std::process::id(),
            thread: Some(thread),
        })
    }
}

impl Seat {
    /// Waits for the result of [`Options::start`]. Returns `false` if there is none yet after `timeout`.
    pub fn wait(&self, timeout: Duration) -> Result<bool, Error> {
        let shared = self
            .shared()
            .ok_or_else(|| Error::lost("SEAT_LOST", "The seat belongs to the parent process."))?;
        let started = shared
            .wait_until(timeout, |progress| progress.started.is_some())
            .started
            .clone();
        let started = started.transpose().map_err(|error| self.prefix.in_error(error))?;
        Ok(started.is_some())
    }

    /// Asks the server for the license's current terms, for example after a purchase, and waits for the answer. After
    /// an error the seat is still held, unless the server has ended it.
    pub fn refresh(&self) -> Result<(), Error> {
        let failure = self.shared().and_then(|shared| shared.ask(Duration::MAX));
        match failure.or_else(|| self.reason().filter(|_| !self.state().is_entitled())) {
            Some(error) => Err(self.prefix.in_error(error)),
            None => self.entitled().inspect(|()| self.meters.refill()),
        }
    }

    /// Calls [`Options::deactivate`] with this seat's options. If the result is `true`, the seat is released too.
    /// Unlike that method, this one also ends an activation whose permit could not be saved.
    pub fn deactivate(&self) -> Result<bool, Error> {
        let held = self
            .standing()
            .permit
            .filter(|held| !held.permit.claims.is_trial && !self.has_ended());
        let is_deactivated = self.warnings.collect(|| {
            let is_unsaved = held.map_or(Ok(false), |held| self.options.deactivate_unsaved(&held.permit))?;
            Ok::<_, Error>(is_unsaved || self.options.deactivate()?)
        })?;
        if is_deactivated {
            if self.shared().is_some() {
                self.meters.release(RELEASE_WITHIN, false);
            }
            self.release();
        }
        Ok(is_deactivated)
    }

    /// Problems that did not end the seat, such as an activation that cannot be saved.
    pub fn warnings(&self) -> Vec<String> {
        let all = self.shared().map(|_| self.warnings.all()).unwrap_or_default();
        all.iter().map(|warning| self.prefix.renamed(warning)).collect()
    }

    /// Waits up to `timeout` for a new position in the queue. Positions start at 1. Returns `None` immediately once the
    /// acquire has its result. Only the latest unread position is kept.
    pub fn next_position(&self, timeout: Duration) -> Option<u32> {
        let has_news = |progress: &Progress| progress.moved_to.is_some() || progress.started.is_some();
        let mut progress = self.shared()?.wait_until(timeout, has_news);
        progress.moved_to.take().filter(|_| progress.started.is_none())
    }

    /// The position in the queue; `None` unless the acquire waits there.
    pub fn position(&self) -> Option<u32> {
        self.standing().position
    }

    /// The state now.
    pub fn state(&self) -> State {
        self.state_of(&self.standing())
    }

    /// Returns an error unless the licensed work may continue.
    ///
    /// It does not block, except after a sleep that has outlasted the token: it then gives the server five seconds.
    pub fn check(&self) -> Result<(), Error> {
        self.entitled().or_else(|_| {
            let untried = self.shared().filter(|shared| shared.progress().is_untried());
            untried.and_then(|shared| shared.ask(WAKE_WITHIN));
            self.entitled()
        })
    }

    pub(crate) fn entitled(&self) -> Result<(), Error> {
        let standing = self.standing();
        match (
            self.state_of(&standing),
            self.now().and_then(|now| standing.reason(&now)),
        ) {
            (state, _) if state.is_entitled() => Ok(()),
            (state, Some(why)) => Err(
                Error::lost(why.code(), format!("No seat is held ({state}). {}", why.advice()))
                    .with_remedy("")
                    .shown_as(&why),
            ),
            (state, None) => Err(Error::lost("SEAT_LOST", format!("No seat is held ({state})."))),
        }
    }

    /// The last error; `None` while the seat is active.
    pub fn reason(&self) -> Option<Error> {
        Some(self.prefix.in_error(self.standing().reason(&self.now()?)?))
    }

    /// Waits up to `timeout` for the next state change. Returns `None` immediately when no more changes can come,
    /// because the seat was released or is lost permanently. Up to 64 unread changes are kept.
    pub fn next_event(&self, timeout: Duration) -> Option<StateChange> {
        let mut progress = self
            .shared()?
            .wait_until(timeout, |progress| !progress.events.is_empty() || progress.has_ended());
        progress.events.pop_front()
    }

    /// Whether the state can no longer change. To get a seat again, acquire a new one.
    pub fn has_ended(&self) -> bool {
        self.shared().is_none_or(|shared| shared.progress().has_ended())
    }

    /// When the server last answered, on this machine's clock.
    pub fn last_contact(&self) -> Option<SystemTime> {
        self.standing().answered_at.map(moment)
    }

    /// The name under which the application reads a variable such as `USHER_URL`. A product file gives it a prefix.
    pub fn variable(&self, name: &str) -> String {
        self.prefix.renamed(name)
    }

    /// The machine's fingerprint.
    pub fn hardware_id(&self) -> &str {
        &self.hardware_id
    }

    /// Releases the seat, and waits up to five seconds for the server. It may be called twice. What was spent from
    /// meters is reported first.
    ///
    /// An activated machine keeps its seat and its permit. If the permit's check is overdue, this call waits up to two
    /// seconds for the check, at most once a day.
    pub fn release(&self) {
        self.release_within(RELEASE_WITHIN);
    }

    /// Releases the seat. Returns whether the server confirmed the release in time; otherwise the seat expires a few
    /// minutes later.
    pub fn release_within(&self, timeout: Duration) -> bool {
        let Some(shared) = self.shared() else { return true };
        // The meters get half of the time, so that a slow report cannot prevent the release.
        let begun = Instant::now();
        let keeps_offline = self.reason().is_none_or(|reason| reason.code() != "ACTIVATION_ENDED");
        self.meters.release(timeout / 2, keeps_offline);
        let timeout = timeout.saturating_sub(begun.elapsed());
        if shared.progress().standing.permit.is_some() {
            close_permit(shared, timeout.min(LAST_CHECK_WITHIN));
            return true;
        }
        let (has_session, needs_no_deletion) = {
            let progress = shared.progress();
            (
                !matches!(progress.standing.phase, Phase::Starting | Phase::Paused),
                progress.release_within.is_some() || progress.standing.outlasts_release(),
            )
        };
        // Do not delete the stored token without a session, because it belongs to another run.
        let is_token_kept = has_session && !needs_no_deletion && !shared.forget(Deleted::Released);
        shared.change(|progress| {
            progress.release_within.get_or_insert(timeout.as_secs_f64());
            progress.is_release_sent = progress.is_release_sent.or(is_token_kept.then_some(false));
            let _ = progress.heartbeat.take().map(|socket| socket.shutdown(Shutdown::Both));
        });
        let mut progress = shared.wait_until(timeout, Progress::has_ended);
        if let Some(ending) = progress.ended {
            return ending == Ending::Confirmed;
        }
        // An acquire in progress may still be granted, so its release must not be cancelled.
        let is_unsent = has_session && !*progress.is_release_sent.get_or_insert(false);
        drop(progress);
        shared.close(if is_unsent { Ending::Unsent } else { Ending::Unknown });
        shared.change(|progress| progress.is_abandoned = true);
        false
    }

    /// The shared state, or `None` in a forked child. There the seat's thread does not exist, and may have held a mutex
    /// at the fork.
    pub(crate) fn shared(&self) -> Option<&Arc<Shared>> {
        (self.process == std::process::id()).then_some(&self.shared)
    }

    pub(crate) fn now(&self) -> Option<Reading> {
        Some(self.shared()?.clock.now())
    }

    pub(crate) fn standing(&self) -> Standing {
        let progress = self
            .shared()
            .map(|shared| shared.progress())
            .filter(|progress| progress.release_within.is_none());
        progress.map(|progress| progress.standing.clone()).unwrap_or_default()
    }

    pub(crate) fn state_of(&self, standing: &Standing) -> State {
        self.shared()
            .map_or(State::Idle, |shared| standing.state(&shared.clock.now()))
    }
}

/// Stops the thread of a permit, and waits until the used time is saved. It waits for no call except an overdue check.
fn close_permit(shared: &Shared, timeout: Duration) {
    let begun = Instant::now();
    let overdue = {
        let progress = shared.progress();
        let now = shared.clock.now();
        let is_overdue = progress
            .standing
            .permit
            .iter()
            .any(|held| held.stopped.is_none() && held.age(&now) >= 2.0 * held.permit.check_every());
        let is_running = progress.release_within.is_none() && !progress.has_ended();
        progress.permit_file.clone().filter(|_| is_overdue && is_running)
    };
    let awaits_check = overdue.is_some_and(|file| file.claim_wait(&shared.clock.now()));
    shared.change(|progress| {
        progress.release_within.get_or_insert(timeout.as_secs_f64());
        progress.awaits_check |= awaits_check;
        let previous = progress
            .announced
            .filter(|state| *state != State::Idle && !progress.has_ended());
        progress.announce(previous.map(|previous| StateChange {
            previous,
            state: State::Idle,
            reason: None,
        }));
    });
    // Wait until the thread has saved the used time, which it does before it checks or ends. This ignores the caller's
    // timeout, because even a short run must count.
    let has_saved = |progress: &Progress| progress.has_ended() || progress.is_checking;
    drop(shared.wait_until(LAST_CHECK_WITHIN, has_saved));
    if awaits_check {
        drop(shared.wait_until(timeout.saturating_sub(begun.elapsed()), Progress::has_ended));
    }
    shared.change(|progress| {
        progress.is_abandoned = true;
        let _ = progress.heartbeat.take().map(|socket| socket.shutdown(Shutdown::Both));
    });
}

impl Drop for Seat {
    fn drop(&mut self) {
        let thread = self.thread.take();
        let Some(shared) = self.shared() else {
            std::mem::forget(thread);
            self.meters.leave();
            if let Ok(mut file) = self.shared.file.try_lock() {
                file.store.leave();
            }
            return;
        };
        let is_released = shared.progress().release_within.is_some();
        if !is_released {
            self.release();
        }
        // Do not join a thread that still waits for the network. It ends later, and its code stays loaded: see
        // `system::spawn`.
        if let Some(thread) = thread.filter(|_| shared.progress().ended.is_some()) {
            let _ = thread.join();
        }
    }
}

impl fmt::Debug for Seat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Seat")
            .field("state", &self.state())
            .field("session", &self.session())
            .finish_non_exhaustive()
    }
}
