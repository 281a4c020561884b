//! One round of checks, and what its result does to the permit and the kept key.

use std::net::TcpStream;
use std::time::Duration;

use super::{ACTIVATION_ENDED, FLOATING, Keeper};
use crate::error::Error;
use crate::exchange::Exchange;
use crate::files::{KeptKey, NEXT_KEY_DELETED, PermitFiles};
use crate::net::Transport;
use crate::permit::calls::{Check, NOT_NEWER};
use crate::permit::{HeldPermit, Stop, reactivation};
use crate::progress::Shared;
use crate::protocol::State;
use crate::settings::KeySource;
use crate::warnings::warning;

/// The only refusals that end a permit.
const ENDING: [&str; 2] = [ACTIVATION_ENDED, "LICENSE_REVOKED"];
const ASK_FOR_KEY: &str =
    "The license server has no activation of this computer. Enter the license key to activate it again.";

/// How a round of checks ended without a permit.
pub(super) enum Failure {
    /// The permit has ended, and its file is deleted.
    Ended(Error),
    /// The permit is still the credential for the next check.
    Left(Error),
}

impl Keeper {
    /// Asks each server once, and stores the result. While other servers remain, an attempt times out after `pass_over`
    /// seconds.
    pub(super) fn round(&mut self, exchange: &mut Exchange, shared: &Shared, pass_over: f64) -> Result<(), Failure> {
        shared.change(|progress| progress.is_checking = true);
        let answer = match self.ask(exchange, shared, pass_over) {
            // The server has lost the activation, so acquire again. During a start, the caller does that instead. If
            // the acquire fails, keep the check's error, because a refused acquire must not end or stop the permit.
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
            Err(mut error) if error.is_refusal() && ENDING.contains(&error.code()) => {
                if error.code() == ACTIVATION_ENDED && self.forget_kept_key(error.end_reason()) {
                    error = error.followed_by(NEXT_KEY_DELETED);
                }
                if error.end_reason() == Some("deactivated") && !self.is_trial() {
                    self.files.iter().for_each(PermitFiles::record_deactivation);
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

    /// Whether the start's key belongs to the permit, and neither the key nor the permit has been deleted since.
    fn may_use(&self, key: &str) -> bool {
        self.has_key(key) && !self.stored.iter().any(|stored| stored.file.is_gone())
    }

    pub(super) fn has_key(&self, key: &str) -> bool {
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

    /// Deletes the saved keys if a person ended the activation. Otherwise a later start would activate again. Returns
    /// whether a next key was deleted.
    fn forget_kept_key(&mut self, reason: Option<&str>) -> bool {
        let (Some(kept), Some(stored)) = (&self.kept_key, &self.stored) else {
            return false;
        };
        self.has_forgotten_key = match kept.read() {
            None => reason == Some("deactivated") && !self.is_trial() && kept.has_any(),
            Some(key) => stored.is_of(&key) && !matches!(reason, None | Some("freed" | FLOATING)),
        };
        self.has_forgotten_key && kept.give_up().inspect_err(|error| warning!("{error}")).unwrap_or(false)
    }

    fn ask(&self, exchange: &mut Exchange, shared: &Shared, pass_over: f64) -> Result<HeldPermit, Error> {
        let may_send = |socket: &TcpStream| {
            let mut progress = shared.progress();
            progress.heartbeat = socket.try_clone().ok();
            progress.may_check()
        };
        let check = Check {
            last: &self.held.permit,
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
                // A repeated permit can name other hardware parts, but gives no more time, so keep the high-water mark.
                if held.permit.rank() == check.last.rank() {
                    (held.high_water_mark, held.stopped) = (self.held.high_water_mark.clone(), self.held.stopped);
                }
                Ok(held)
            })
    }
}
