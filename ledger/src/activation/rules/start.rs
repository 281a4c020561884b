//! Activating a machine, and the sessions of clients that do not support permits.

use crate::activation::rules::keep::Contact;
use crate::activation::{Activation, BEYOND_SEATS, Deactivation, Hardware, Mover, Part};
use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::ResolvedLicense;
use crate::command::Command;
use crate::id::{ActivationNo, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::{Outcome, Rejection};
use crate::seat::rules::machine::{Claim, Placement};
use crate::seat::{EndCause, SeatRequest};
use crate::sharing::rules::demand::check_no_use;
use crate::time::{At, SessionTime};

/// The seat that a machine gets.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Seat {
    /// The machine already has this activation.
    Own(ActivationNo),
    Free,
    /// The machine takes the seat of this activation, which the request asks to replace.
    Replacing(ActivationNo),
    /// The machine takes the row of this ended trial.
    Dropping(ActivationNo),
}

impl<'a> From<&SeatRequest<'a>> for Contact<'a> {
    fn from(request: &SeatRequest<'a>) -> Self {
        Self {
            fingerprint: Part::of(request.by_fingerprint),
            hardware: request.permit.map(|permit| permit.hardware),
            client: request.client,
            return_hash: request.permit.and_then(|permit| permit.return_hash),
        }
    }
}

impl Ledger {
    /// Finds the seat for an acquire on a license with activations, or rejects the acquire. The caller has checked that
    /// the license is usable. Changes nothing.
    pub(crate) fn check_activation(
        &self,
        terms: ResolvedLicense<'_>,
        request: &SeatRequest<'_>,
    ) -> Result<Seat, Rejection> {
        check_no_use(request.named)?;
        if request.permit.is_some_and(|permit| permit.is_chosen) && !terms.activation_terms().allows_chosen_fingerprints
        {
            return Err(Rejection::FingerprintNotAllowed);
        }
        let Some(own) = self.activation_of(terms.license.id, request.into()) else {
            return self.find_free_activation(terms, request.permit.and_then(|permit| permit.replaces));
        };
        self.check_may_run(terms, own)?;
        if request.permit.is_none() {
            let claim = self.claim_on(own.no, request);
            self.check_holder_limit(terms, claim)?;
        }
        Ok(Seat::Own(own.no))
    }

    /// Whether a command is the acquire of a machine that is activated already.
    pub fn is_activated(&self, command: &Command) -> bool {
        let own = command
            .acquire()
            .and_then(|request| self.activation_of(request.license, (&request).into()));
        own.is_some()
    }

    /// Finds the machine's activation, by its hardware if the client measures it, otherwise by its fingerprint. A
    /// client that measures hardware matches by fingerprint only if that activation has no hardware yet.
    pub(crate) fn activation_of(&self, license: LicenseId, contact: Contact<'_>) -> Option<&Activation> {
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

    /// Whether a new trial would take the row of one that has ended.
    pub fn drops_trial(&self, license: LicenseId) -> bool {
        let terms = self.catalogue.terms(license).filter(|terms| terms.trial().is_some());
        terms.is_some_and(|terms| matches!(self.find_free_activation(terms, None), Ok(Seat::Dropping(_))))
    }

    /// Counts the live sessions on the activation of the machine that sends this acquire.
    pub fn sessions_on_activation(&self, command: &Command) -> usize {
        let own = command
            .acquire()
            .and_then(|request| self.activation_of(request.license, (&request).into()));
        own.map_or(0, |row| self.sessions.of_holder(row.license, row.no.holder()).len())
    }

    /// Finds a seat for a machine that has none: a free seat, the seat of an ended trial, or the seat of the activation
    /// that the request asks to replace.
    pub(crate) fn find_free_activation(
        &self,
        terms: ResolvedLicense<'_>,
        replaces: Option<ActivationNo>,
    ) -> Result<Seat, Rejection> {
        let Err(rejection) = self.check_free_seat(terms, None) else {
            return Ok(Seat::Free);
        };
        let (license, own) = (terms.license.id, self.seat_budget(terms, None));
        if terms.trial().is_some() && own.free() == 0 {
            return self
                .activations
                .ended_trial(license, self.meta.at)
                .map(Seat::Dropping)
                .ok_or(rejection);
        }
        // If the license has more activations than seats, ending one frees no seat, so nothing can be replaced.
        let named = replaces.filter(|no| own.in_use <= own.limit && self.activations.get(license, *no).is_some());
        let no = named.ok_or(rejection)?;
        self.check_moves(terms, Mover::Application, 1)
            .map(|()| Seat::Replacing(no))
    }

    /// Answers an acquire with a permit, or with a session on top of the machine's activation.
    pub(crate) fn activate(&mut self, actor: Actor, request: &SeatRequest<'_>, seat: Seat) -> Outcome {
        let (license, contact) = (request.license, Contact::from(request));
        self.start_term(license, None);
        let trial = self.catalogue.known_terms(license).trial();
        let no = self.take(
            actor,
            license,
            seat,
            contact,
            trial.map(|span| self.meta.at.after(span)),
        );
        if request.permit.is_some() {
            return Outcome::Permitted(self.renew_permit(license, no, contact));
        }
        self.record_contact(license, no, contact);
        let claim = self.claim_on(no, request);
        Outcome::Granted(self.take_seat(actor, request, claim))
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
                self.spend_moves(license, Mover::Application, 1);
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
        self.record_with_host(actor, contact.client.and_then(|it| it.hostname.clone()), event);
        no
    }

    fn claim_on(&self, no: ActivationNo, request: &SeatRequest<'_>) -> Claim {
        let own = self.sessions.of_holder(request.license, no.holder());
        Claim {
            place: Placement::of(no.holder()),
            replaced: request.replaces.filter(|session| own.contains(session)),
        }
    }

    /// Records a heartbeat as a contact from the session's activated machine. Ends the session if the machine may not
    /// run any more.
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
