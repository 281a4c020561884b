//! Keeps a seat on a permit: counts its time, shares its file with other processes, and checks it with the server.

use std::io;
use std::net::TcpStream;
use std::time::Duration;

use super::calls::{self, Check, NOT_NEWER};
use super::{HeldPermit, Stop, reactivation, schedule};
use crate::clock::{Clock, Reading};
use crate::digest::chance;
use crate::error::{Error, ErrorKind};
use crate::exchange::Exchange;
use crate::files::{KeptKey, PermitFiles, StoredPermit};
use crate::net::Transport;
use crate::progress::{Progress, Shared};
use crate::protocol::{Ending, PASS_OVER_SECONDS, Phase, SAVE_SECONDS, Standing, State, StateChange, UNSAVED_SECONDS};
use crate::settings::KeySource;
use crate::start::{SPARE_AFTER_SECONDS, Start};
use crate::warnings::warning;

/// The only refusals that end a permit.
const ENDING: [&str; 2] = [ACTIVATION_ENDED, "LICENSE_REVOKED"];
const ACTIVATION_ENDED: &str = "ACTIVATION_ENDED";
const FLOATING: &str = "floating";
const ASK_FOR_KEY: &str =
    "The license server has no activation of this computer. Enter the license key to activate it again.";

/// Why a stored permit does not start the seat.
pub(crate) struct NotStarted {
    pub(crate) error: Error,
    /// Whether an acquire with the key can still succeed.
    pub(crate) may_acquire: bool,
}

/// How the time on a permit has ended.
#[derive(PartialEq, Eq)]
pub(crate) enum Held {
    /// The seat was released or is lost.
    ToTheEnd,
    /// The license has floating seats now, which the key can acquire. The application has not been told yet.
    UntilFloating,
}

pub(crate) struct Keeper {
    held: HeldPermit,
    /// The permit's file as it was last read, unless it could not be stored.
    stored: Option<StoredPermit>,
    /// The time for one attempt at one server.
    timeout: f64,
    files: Option<PermitFiles>,
    source: KeySource,
    kept_key: Option<KeptKey>,
    has_forgotten_key: bool,
    has_asked_for_key: bool,
    announced: State,
    /// The permit's age at which the next check is due, and at which the file is read again.
    check_age: f64,
    sync_age: f64,
    /// How many rounds have failed in a row, and when the next one begins, on the boot clock.
    failed: u32,
    retry_at: f64,
    /// Why the last of these rounds failed.
    failure: Option<Error>,
    answered_at: Option<f64>,
}

/// How a round of checks ended without a permit.
enum Failure {
    /// The permit has ended, and its file is deleted.
    Ended(Error),
    /// The permit is still the credential for the next check.
    Left(Error),
}

impl Keeper {
    pub(crate) fn new(held: HeldPermit, stored: Option<StoredPermit>, start: &Start) -> Self {
        let mut keeper = Self {
            held,
            stored,
            timeout: start.timeout,
            files: start.files.clone(),
            source: start.source,
            kept_key: start.key_files.clone(),
            has_forgotten_key: false,
            has_asked_for_key: false,
            announced: State::Idle,
            check_age: 0.0,
            sync_age: f64::NEG_INFINITY,
            failed: 0,
            retry_at: 0.0,
            failure: None,
            answered_at: None,
        };
        keeper.schedule();
        keeper
    }

    /// A keeper of a permit that an earlier run has stored.
    pub(crate) fn resumed(stored: &StoredPermit, start: &Start, exchange: &Exchange) -> Self {
        let (own, now) = (stored.adopted(), exchange.clock.now());
        let StoredPermit { held, tried, .. } = own.as_ref().unwrap_or(stored);
        let claims = &held.permit.claims;
        let has_changed = claims.hardware != exchange.verifier.parts.for_permit(claims).bound_to(claims);
        let is_doubtful =
            has_changed || held.permit.has_ended_by(held.mark.reached_by(&now)) || held.mark.is_set_back(&now);
        let since_attempt = tried.map(|wall| (now.wall - wall).abs());
        let is_due = is_doubtful
            || start.kept_key.is_some()
            || schedule::is_due_at_start(held.permit.check_every(), held.age(&now), since_attempt);
        let mut keeper = Self::new(held.clone(), own.clone(), start);
        if is_due {
            keeper.check_age = f64::NEG_INFINITY;
        }
        keeper
    }

    /// Takes over from the session protocol, whose acquire was answered `now`, and which has announced this state.
    pub(crate) fn after(self, announced: State, now: &Reading) -> Self {
        Self {
            announced,
            answered_at: Some(now.wall),
            ..self
        }
    }

    pub(crate) fn is_trial(&self) -> bool {
        self.held.permit.claims.is_trial
    }

    /// Decides whether the seat starts from a stored permit. It is checked first if it does not allow that.
    pub(crate) fn start(&mut self, start: &Start, exchange: &mut Exchange, shared: &Shared) -> Result<(), NotStarted> {
        let released = start.released;
        if self.held.allow_start(released, &shared.clock.now()).is_ok() {
            return Ok(());
        }
        // A start that is refused has seen the time too. A file that is gone leaves the decision to the server.
        let _ = self.sync(&shared.clock);
        if start.spare.is_some() {
            self.timeout = start.timeout.min(SPARE_AFTER_SECONDS);
        }
        let result = self.round(exchange, shared, PASS_OVER_SECONDS);
        self.timeout = start.timeout;
        let (error, may_acquire) = match result {
            Err(Failure::Ended(error)) => {
                let has_key = !self.has_forgotten_key || self.source != KeySource::Kept;
                (error.clone(), has_key && error.code() == ACTIVATION_ENDED)
            }
            Err(Failure::Left(error)) if error.is_refusal() => (error.clone(), Stop::of(&error).is_none()),
            result => match (self.held.allow_start(released, &shared.clock.now()), result) {
                (Ok(()), _) => return Ok(()),
                (Err(error), Err(Failure::Left(failure))) => (error.after_check(&failure), false),
                (Err(error), _) => (error, false),
            },
        };
        Err(NotStarted { error, may_acquire })
    }

    /// Holds the seat until it is released or has ended.
    pub(crate) fn run(mut self, exchange: &mut Exchange, shared: &Shared) -> Held {
        // A permit needs no token file, so another process may own it.
        shared.close(Ending::Confirmed);
        self.count(&shared.clock.now());
        self.publish(shared, None, &shared.clock.now());
        match self.hold(exchange, shared) {
            Err(error)
                if error.end_reason() == Some(FLOATING)
                    && shared.progress().release_within.is_none()
                    && self.has_key(&exchange.license_key) =>
            {
                return Held::UntilFloating;
            }
            Err(error) => self.publish(shared, Some(error), &shared.clock.now()),
            Ok(()) => {}
        }
        Held::ToTheEnd
    }

    fn hold(&mut self, exchange: &mut Exchange, shared: &Shared) -> Result<(), Error> {
        let is_closing = |progress: &Progress| progress.release_within.is_some();
        loop {
            let mut now = shared.clock.now();
            self.count(&now);
            let (is_last, may_check, refresh) = {
                let progress = shared.progress();
                (is_closing(&progress), progress.may_check(), progress.refreshes.wanted())
            };
            let is_wanted = is_last || refresh.is_some();
            if is_wanted || self.held.age(&now) >= self.sync_age || self.check_in(&now) <= 0.0 {
                self.sync(&shared.clock)?;
                now = shared.clock.now();
                // An active seat is lost only after the servers were asked.
                if !self.held.has_run_out(&now) {
                    self.publish(shared, None, &now);
                }
            }
            if may_check && (is_wanted || self.check_in(&now) <= 0.0) {
                self.check(exchange, shared)?;
                shared.change(|progress| progress.refreshes.answer(refresh, self.failure.clone()));
                if is_closing(&shared.progress()) {
                    return Ok(());
                }
            } else if is_last {
                return Ok(());
            } else {
                let due = self.check_in(&now).min(self.sync_age - self.held.age(&now));
                shared.progress().standing.permit = Some(self.held.clone());
                let has_work = |progress: &Progress| is_closing(progress) || progress.refreshes.wanted().is_some();
                drop(shared.wait_until(shared.clock.slice(due), has_work));
            }
        }
    }

    /// Moves the mark to `now`. If that takes a jump back, what was planned for a later age is due at once.
    fn count(&mut self, now: &Reading) {
        let mark = self.held.counted(now);
        if mark.reached < self.held.mark.reached {
            (self.sync_age, self.check_age) = (f64::NEG_INFINITY, f64::NEG_INFINITY);
        }
        self.held.mark = mark;
    }

    /// The seconds until the next round.
    fn check_in(&self, now: &Reading) -> f64 {
        let planned = if self.failed > 0 {
            self.retry_at - now.boot
        } else {
            self.check_age - self.held.age(now)
        };
        if self.announced == State::Active {
            planned.min(self.held.life_left(now))
        } else {
            planned
        }
    }

    fn schedule(&mut self) {
        let permit = &self.held.permit;
        self.check_age = schedule::check_age(permit.check_every(), permit.expires_at() - permit.issued_at(), chance());
        (self.failed, self.failure, self.has_asked_for_key) = (0, None, false);
    }

    fn check(&mut self, exchange: &mut Exchange, shared: &Shared) -> Result<(), Error> {
        self.stored
            .iter()
            .for_each(|stored| stored.file.note_attempt(&shared.clock.now()));
        let failure = match self.round(exchange, shared, self.timeout) {
            Ok(()) => None,
            Err(Failure::Ended(error)) => return Err(error),
            Err(Failure::Left(error)) => Some(error),
        };
        let mut now = shared.clock.now();
        if failure.is_some() || self.held.has_run_out(&now) {
            if let Some(error) = &failure {
                log::info!("The permit was not renewed: {error}");
            }
            self.failed = self.failed.saturating_add(1);
            let (every, left) = (self.held.permit.check_every(), self.held.life_left(&now));
            let patience = failure.as_ref().and_then(Error::patience);
            self.failure = failure;
            self.retry_at = now.boot + schedule::pause(self.failed, every, left, patience, chance());
        }
        // The permit may have run out during the round. That is saved before it is announced.
        if self.held.has_run_out(&now) {
            self.sync(&shared.clock)?;
            now = shared.clock.now();
        }
        self.publish(shared, None, &now);
        Ok(())
    }

    /// Asks each server once, and stores the result. A server is skipped after `pass_over` seconds if there are others.
    fn round(&mut self, exchange: &mut Exchange, shared: &Shared, pass_over: f64) -> Result<(), Failure> {
        shared.change(|progress| progress.is_checking = true);
        let answer = match self.ask(exchange, shared, pass_over) {
            // A start acquires anyway. A refused acquire must not end or stop the permit, so the check's error stays.
            Err(error) if error.is_activation_lost() && self.announced != State::Idle => {
                self.activate_again(exchange, shared).map_err(|failure| {
                    if shared.progress().may_check() && !std::mem::replace(&mut self.has_asked_for_key, true) {
                        warning!("{ASK_FOR_KEY} {}", failure.message());
                    }
                    error
                })
            }
            answer => answer,
        };
        shared.change(|progress| (progress.is_checking, progress.heartbeat) = (false, None));
        match answer {
            Ok(held) => {
                let now = shared.clock.now();
                (self.held, self.answered_at) = (held, Some(now.wall));
                self.schedule();
                self.sync(&shared.clock).map_err(Failure::Ended)
            }
            Err(error) if error.is_refusal() && ENDING.contains(&error.code()) => {
                if error.code() == ACTIVATION_ENDED {
                    self.forget_kept_key(error.end_reason(), exchange, &shared.clock.now());
                }
                self.stored
                    .iter()
                    .for_each(|stored| stored.file.delete_unless_newer(&self.held.permit));
                Err(Failure::Ended(error))
            }
            Err(error) => {
                if let Some(stop) = Stop::of(&error) {
                    self.held.stopped = Some(stop);
                    self.sync(&shared.clock).map_err(Failure::Ended)?;
                }
                Err(Failure::Left(error))
            }
        }
    }

    fn activate_again(&self, exchange: &mut Exchange, shared: &Shared) -> Result<HeldPermit, Error> {
        if !self.may_use(&exchange.license_key) {
            return Err(Error::configuration("The application does not have the key."));
        }
        let (held, old) = (
            reactivation::acquire(exchange, shared, self.timeout)?,
            &self.held.permit,
        );
        let has_ended = self.files.iter().any(|files| files.has_ended(&held.permit));
        if has_ended || held.permit.claims.license != old.claims.license || !held.permit.is_newer_than(old) {
            return Err(Error::signature(NOT_NEWER));
        }
        Ok(held.replacing(old))
    }

    /// Whether the key of the start is that of the permit, and neither has been deleted since.
    fn may_use(&self, key: &str) -> bool {
        self.has_key(key) && !self.stored.iter().any(|stored| stored.file.is_gone())
    }

    fn has_key(&self, key: &str) -> bool {
        let has_key = match self.source {
            KeySource::Given | KeySource::Trial => true,
            KeySource::Kept => self
                .kept_key
                .as_ref()
                .and_then(KeptKey::read)
                .is_some_and(|kept| *kept == key),
            KeySource::Missing => false,
        };
        has_key && self.stored.iter().all(|stored| stored.is_of(key))
    }

    /// Deletes the kept key if a person has ended the activation, so that the next start does not undo that.
    fn forget_kept_key(&mut self, reason: Option<&str>, exchange: &mut Exchange, now: &Reading) {
        let (Some(kept), Some(stored)) = (&self.kept_key, &self.stored) else {
            return;
        };
        let Some(key) = kept.read().filter(|key| stored.is_of(key)) else {
            return;
        };
        let timeout = Duration::from_secs_f64(self.timeout);
        let list = |transport: &mut Transport, index, _| calls::list(transport, index, timeout, (&key, None));
        self.has_forgotten_key = match reason {
            Some(reason) => !matches!(reason, "freed" | FLOATING),
            // Servers before 0.4.0 give none. An activation frees itself only after its permit has run out, and a license
            // without a list may have moved to a floating plan.
            None => {
                self.held.has_time(now)
                    && !exchange
                        .transport
                        .round(list)
                        .is_err_and(|error| error.code() == "FORBIDDEN")
            }
        };
        if self.has_forgotten_key
            && let Err(error) = kept.forget()
        {
            warning!("{error}");
        }
    }

    fn ask(&self, exchange: &mut Exchange, shared: &Shared, pass_over: f64) -> Result<HeldPermit, Error> {
        let may_send = |socket: &TcpStream| {
            let mut progress = shared.progress();
            progress.heartbeat = socket.try_clone().ok();
            progress.may_check()
        };
        let check = Check {
            last: &self.held.permit,
            age: self.held.age(&shared.clock.now()),
            verifier: &exchange.verifier,
            facts: &exchange.facts,
            clock: &shared.clock,
            may_send: &may_send,
        };
        exchange
            .transport
            .round(|transport: &mut Transport, index, has_others| {
                if !shared.progress().may_check() {
                    return Err(Error::connection("The call was cancelled before it was sent."));
                }
                let timeout = if has_others {
                    self.timeout.min(pass_over)
                } else {
                    self.timeout
                };
                let sent = shared.clock.now();
                let new = check.make(transport, index, Duration::from_secs_f64(timeout))?;
                let mut held = HeldPermit::granted(new, &sent).replacing(check.last);
                // A permit of the same second can name other parts, but gives no more time.
                if held.permit.rank() == check.last.rank() {
                    (held.mark, held.stopped) = (self.held.mark.clone(), self.held.stopped);
                }
                Ok(held)
            })
    }

    /// Takes a newer permit from the file, or else saves this one with its used time. Fails if the file is gone.
    fn sync(&mut self, clock: &Clock) -> Result<(), Error> {
        // The clocks are read after the file: a mark that is ahead of the boot clock would count as a restart.
        let found = self.stored.clone().map(|last| {
            last.file.clone().locked(|found| match found {
                Ok(stored) => Ok(self.merge(stored, &clock.now())),
                // The file could be read, and its content is damaged.
                Err(error) if error.kind() != io::ErrorKind::NotFound && error.raw_os_error().is_none() => {
                    Ok(self.save(last, &clock.now()))
                }
                Err(error) => Err(error),
            })
        });
        self.sync_age = self.held.age(&self.held.mark.at) + SAVE_SECONDS;
        match found {
            Some(Err(_)) if self.stored.iter().any(|stored| stored.file.is_gone()) => {
                let message = "This machine was deactivated, or its activation has ended.";
                Err(Error::new(
                    ErrorKind::ActivationEnded,
                    ACTIVATION_ENDED,
                    message,
                    "Enter the license key to activate it again.",
                ))
            }
            Some(Err(error) | Ok(Err(error))) => {
                log::debug!("The permit is not saved: {error}");
                Ok(())
            }
            _ => Ok(()),
        }
    }

    fn merge(&mut self, stored: StoredPermit, now: &Reading) -> io::Result<()> {
        // Each of two permits can be newer than the other. The one that a check has replaced does not return.
        let last = self.stored.replace(stored.clone());
        let is_known = last.is_some_and(|last| last.held.permit.text == stored.held.permit.text);
        if !is_known && stored.held.permit.is_newer_than(&self.held.permit) {
            self.held = stored.held;
            self.schedule();
            return Ok(());
        }
        if !self.held.permit.is_newer_than(&stored.held.permit) {
            self.held.join(&stored.held, now);
            self.count(now);
            // An endless permit has no time to save.
            if self.held.permit.expires_at().is_infinite() && self.held.stopped == stored.held.stopped {
                return Ok(());
            }
        }
        self.save(stored, now)
    }

    /// Writes the held permit, with the other members of `stored`.
    fn save(&mut self, mut stored: StoredPermit, now: &Reading) -> io::Result<()> {
        self.count(now);
        stored.held = self.held.clone();
        stored.held.mark.unsaved = UNSAVED_SECONDS;
        stored.write()
    }

    /// Shows the permit to the application, and announces a changed state. With `ended`, the seat is lost permanently.
    fn publish(&mut self, shared: &Shared, ended: Option<Error>, now: &Reading) {
        let phase = if ended.is_some() { Phase::Over } else { Phase::Holding };
        let failure = self.failure.as_ref().filter(|_| self.held.has_run_out(now));
        let explained = |failure: &Error| match Stop::of(failure) {
            Some(_) => failure.clone(),
            None => self.held.why_invalid().after_check(failure),
        };
        let error = ended.or_else(|| failure.map(explained));
        let standing = Standing {
            permit: Some(self.held.clone()),
            answered_at: self.answered_at,
            ..Standing::of(phase, None, error)
        };
        let state = standing.state(now);
        let previous = std::mem::replace(&mut self.announced, state);
        let change = (state != previous).then(|| StateChange {
            previous,
            state,
            reason: standing.reason(now),
        });
        change.iter().for_each(StateChange::log);
        shared.change(|progress| {
            progress.standing = standing;
            progress.permit_file = self.stored.as_ref().map(|stored| stored.file.clone());
            progress.started.get_or_insert(Ok(()));
            progress.announce(change.filter(|_| progress.release_within.is_none()));
            progress.announce_terms(now);
        });
    }
}
