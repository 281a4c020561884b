//! Activating a machine, and the sessions of clients that know no permits.

use crate::activation::rules::keep::Contact;
use crate::activation::{Activation, BEYOND_SEATS, Deactivation, Hardware, Mover, Part};
use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::Terms;
use crate::command::Command;
use crate::id::{ActivationNo, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::{Outcome, Rejection};
use crate::seat::rules::acquire::Claim;
use crate::seat::rules::machine::Placement;
use crate::seat::{Asked, EndCause};
use crate::time::{At, SessionTime};

/// The seat that a machine gets.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Seat {
    /// The one that it holds.
    Own(ActivationNo),
    Free,
    /// That of a machine that the request names.
    Replacing(ActivationNo),
    /// The row of an ended trial.
    Dropping(ActivationNo),
}

impl<'a> From<Asked<'a>> for Contact<'a> {
    fn from(asked: Asked<'a>) -> Self {
        Self {
            fingerprint: Part::of(asked.ask.by_fingerprint),
            hardware: asked.permit.map(|permit| permit.hardware),
            client: asked.ask.client.as_deref(),
            return_hash: asked.permit.and_then(|permit| permit.return_hash),
        }
    }
}

impl Ledger {
    /// Rejects an acquire on a usable license whose seats are activations, if its machine gets none. Changes nothing.
    pub(crate) fn check_activation(&self, terms: Terms<'_>, asked: Asked<'_>) -> Result<Seat, Rejection> {
        if asked.permit.is_some_and(|permit| permit.is_chosen) && !terms.activation_terms().allows_chosen_fingerprints {
            return Err(Rejection::FingerprintNotAllowed);
        }
        let Some(own) = self.activation_of(terms.license.id, asked.into()) else {
            return self.find_free_activation(terms, asked.permit.and_then(|permit| permit.replaces));
        };
        self.check_may_run(terms, own)?;
        if asked.permit.is_none() {
            let claim = self.claim_on(own.no, asked);
            self.check_holder_limit(
                terms,
                claim,
                self.sessions.of_holder(own.license, own.no.holder()).len(),
            )?;
        }
        Ok(Seat::Own(own.no))
    }

    /// Whether a command is the acquire of a machine that is activated already.
    pub fn is_activated(&self, command: &Command) -> bool {
        let own = command
            .acquire()
            .and_then(|asked| self.activation_of(asked.ask.license, asked.into()));
        own.is_some()
    }

    /// A client that measures hardware takes over an activation by its fingerprint only if that has no hardware yet.
    fn activation_of(&self, license: LicenseId, contact: Contact<'_>) -> Option<&Activation> {
        let by_fingerprint = self.activations.with_fingerprint(license, contact.fingerprint);
        let Some(hardware) = contact.hardware else {
            return by_fingerprint;
        };
        let measured = self
            .activations
            .with_hardware(license, hardware)
            .min_by_key(|row| row.no);
        measured.or(by_fingerprint.filter(|row| row.hardware.is_empty()))
    }

    /// Finds a seat for a machine that holds none.
    pub(crate) fn find_free_activation(
        &self,
        terms: Terms<'_>,
        replaces: Option<ActivationNo>,
    ) -> Result<Seat, Rejection> {
        let license = terms.license.id;
        let (in_use, limit) = (self.activations.count(license), terms.limit());
        if terms.trial().is_some() && in_use >= limit {
            let ended = self.activations.ended_trial(license, self.meta.at);
            return ended.map(Seat::Dropping).ok_or_else(|| self.no_free_activation(terms));
        }
        let free = if in_use < limit {
            self.check_allotment_seats(terms)
        } else {
            Err(self.no_free_activation(terms))
        };
        let named = replaces.filter(|no| in_use <= limit && self.activations.get(license, *no).is_some());
        match (free, named) {
            (Ok(()), _) => Ok(Seat::Free),
            (Err(_), Some(no)) => self.check_move(terms, Mover::Application).map(|()| Seat::Replacing(no)),
            (Err(rejection), None) => Err(rejection),
        }
    }

    /// Answers an acquire with a permit, or with a session on top of the machine's activation.
    pub(crate) fn activate(&mut self, actor: Actor, asked: Asked<'_>, seat: Seat) -> Outcome {
        let (license, contact) = (asked.ask.license, Contact::from(asked));
        self.start_term(license, None);
        let trial = self.catalogue.known_terms(license).trial();
        let no = self.take(
            actor,
            license,
            seat,
            contact,
            trial.map(|span| self.meta.at.after(span)),
        );
        if asked.permit.is_some() {
            return Outcome::Permitted(self.renew_permit(license, no, contact));
        }
        self.record_contact(license, no, contact);
        let claim = self.claim_on(no, asked);
        Outcome::Granted(self.take_seat(actor, asked.ask, claim, None))
    }

    /// Takes a seat. A new row has no deadlines until the caller has stored the contact.
    pub(crate) fn take(
        &mut self,
        actor: Actor,
        license: LicenseId,
        seat: Seat,
        contact: Contact<'_>,
        trial_ends_at: Option<At>,
    ) -> ActivationNo {
        match seat {
            Seat::Own(no) => return no,
            Seat::Free => {}
            Seat::Replacing(no) => {
                self.spend_move(license, Mover::Application);
                self.deactivate(actor, license, no, Deactivation::Replaced);
            }
            Seat::Dropping(no) => self.deactivate(Actor::System, license, no, Deactivation::TrialDropped),
        }
        let (no, at) = (ActivationNo::new(self.meta.seq.get()), self.meta.at);
        self.activations.put(Activation {
            license,
            no,
            fingerprint: contact.fingerprint,
            hardware: Hardware::default(),
            client: None,
            activated_at: at,
            seen_at: at,
            permit_until: at,
            frees_at: SessionTime::default(),
            trial_ends_at,
            return_hash: None,
        });
        let event = AuditEvent::Activated {
            license,
            activation: no,
            in_use: self.activations.count(license),
        };
        self.record_of_client(actor, contact.client, event);
        no
    }

    fn claim_on(&self, no: ActivationNo, asked: Asked<'_>) -> Claim {
        let own = self.sessions.of_holder(asked.ask.license, no.holder());
        Claim {
            place: Placement::of(no.holder()),
            replaced: asked.ask.replaces.filter(|session| own.contains(session)),
        }
    }

    /// A heartbeat is a contact of the session's machine. The session ends if that may not run.
    pub(crate) fn record_heartbeat_contact(&mut self, actor: Actor, session: SessionNo) -> Result<(), Rejection> {
        let live = self.sessions.live.get(session);
        let Some(row) = live.and_then(|live| self.activations.of_holder(live.license, live.holder)) else {
            return Ok(());
        };
        let (license, no, fingerprint) = (row.license, row.no, row.fingerprint);
        match self.check_may_run(self.catalogue.known_terms(license), row) {
            Ok(()) => {
                let contact = Contact {
                    fingerprint,
                    hardware: None,
                    client: None,
                    return_hash: None,
                };
                self.record_contact(license, no, contact);
                Ok(())
            }
            Err(expired @ Rejection::LicenseExpired { .. }) => {
                self.end_session(actor, session, EndCause::LicenseEnded);
                Err(expired)
            }
            Err(_) => {
                let reason = || BEYOND_SEATS.into();
                self.end_session(actor, session, EndCause::Revoked { reason: reason() });
                Err(Rejection::SessionRevoked { reason: reason() })
            }
        }
    }
}
