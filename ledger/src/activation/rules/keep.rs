//! Whether an activated machine may run, and the deadlines that each call from the machine extends.

use std::sync::Arc;

use crate::activation::{Activation, Hardware, OVER_SEATS_FOR, Part, Permit, Turnover};
use crate::catalogue::ResolvedLicense;
use crate::id::{ActivationNo, LicenseId};
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::seat::ClientInfo;
use crate::time::{At, SessionTime, Span};

/// How often the time of the last contact is stored.
const SEEN_EVERY: Span = Span::from_secs(86_400);

/// A call from an activated machine: an acquire, a check or a heartbeat.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Contact<'a> {
    pub(crate) fingerprint: Part,
    /// `None` if the machine's client uses sessions instead of a permit.
    pub(crate) hardware: Option<Hardware>,
    pub(crate) client: Option<&'a ClientInfo>,
    pub(crate) return_hash: Option<Part>,
}

impl Ledger {
    /// Rejects a machine whose trial has ended, or whose activation has exceeded the license's seats for too long.
    pub(crate) fn check_may_run(&self, terms: ResolvedLicense<'_>, row: &Activation) -> Result<(), Rejection> {
        self.check_trial(terms, row.trial_ends_at)?;
        let is_late = self.time_over_seats(terms) == Some(Span::default());
        if is_late && self.is_surplus(terms, row) {
            return Err(self.seat_budget(terms, None).no_seat(terms.plan.terms.ttl));
        }
        Ok(())
    }

    pub(crate) fn check_trial(&self, terms: ResolvedLicense<'_>, ends_at: Option<At>) -> Result<(), Rejection> {
        match ends_at.filter(|end| *end <= self.meta.at) {
            Some(expired_at) => Err(Rejection::LicenseExpired {
                expired_at,
                renewal_url: terms.product.renewal_url.clone(),
            }),
            None => Ok(()),
        }
    }

    /// If a license has more activations than seats, returns when the newest machines must stop. A site gets no such
    /// grace period, because it must stay within its grant.
    pub(crate) fn over_seats_until(&self, terms: ResolvedLicense<'_>) -> Option<SessionTime> {
        let (license, now) = (terms.license.id, self.meta.session_time);
        if terms.trial().is_some() || self.activations.count(license) <= terms.limit() {
            return None;
        }
        let until = self.turnover(license).over_seats_until;
        let until = until.unwrap_or(now.after(OVER_SEATS_FOR));
        Some(if self.site().is_some() { until.min(now) } else { until })
    }

    /// If a license has more activations than seats, returns for how long the newest machines still get permits.
    pub fn over_seats_for(&self, license: LicenseId) -> Option<Span> {
        self.time_over_seats(self.catalogue.terms(license)?)
    }

    /// A license that has fallen back to a free plan gets no such time, because nobody pays for it.
    fn time_over_seats(&self, terms: ResolvedLicense<'_>) -> Option<Span> {
        let left = self.over_seats_until(terms)?.since(self.meta.session_time);
        Some(self.fallen_back(terms.license.id).map_or(left, |_| Span::default()))
    }

    /// Starts or ends the grace period in which a license may have more activations than seats. After a change of the
    /// plan, the period starts when the first machine calls.
    pub(crate) fn settle_over_seats(&mut self, license: LicenseId) {
        if let Some(turnover) = self.changed_turnover(license) {
            self.activations.turnover.put(turnover);
        }
    }

    /// Gives a license that has left its free plan the whole grace period, if it has more activations than seats.
    pub(crate) fn restart_over_seats(&mut self, license: LicenseId) {
        if let Some(mut turnover) = self.activations.turnover.get(license).copied() {
            turnover.over_seats_until = None;
            self.activations.turnover.put(turnover);
            self.settle_over_seats(license);
        }
    }

    /// Returns the license's `Turnover` row with an updated `over_seats_until`, or `None` if the stored value is
    /// correct.
    pub(crate) fn changed_turnover(&self, license: LicenseId) -> Option<Turnover> {
        let stored = self
            .activations
            .turnover
            .get(license)
            .and_then(|row| row.over_seats_until);
        if stored.is_none() && self.activations.count(license) == 0 {
            return None;
        }
        let over_seats_until = self.over_seats_until(self.catalogue.known_terms(license));
        (stored != over_seats_until).then(|| Turnover {
            over_seats_until,
            ..self.turnover(license)
        })
    }

    /// Returns the activation as it must be stored after a call from its machine. Returns `None` if nothing needs to be
    /// written, because the stored deadlines still cover the new permit or token.
    pub(crate) fn after_contact(
        &self,
        terms: ResolvedLicense<'_>,
        row: &Activation,
        contact: Contact<'_>,
    ) -> Option<Activation> {
        let (at, now) = (self.meta.at, self.meta.session_time);
        let (plan, activation) = (&terms.plan.terms, terms.activation_terms());
        let seat_ends = self.seat_ends(terms, row).unwrap_or(At::MAX);
        let signed_until = |at: At| {
            let until = terms.runs_until(row, at).unwrap_or(At::MAX);
            match contact.hardware {
                Some(_) => until.min(seat_ends),
                None => until.min(at.after(plan.grace.max(plan.ttl))),
            }
        };
        let frees_at = |now: SessionTime| match activation.free_after {
            Some(span) if activation.trial.is_none() => now.after(span),
            _ => SessionTime::MAX,
        };
        // Only the first hardware measurement is stored. If it followed each replaced part, the activation could move
        // to a different machine step by step.
        let hardware = contact
            .hardware
            .filter(|_| row.hardware.is_empty())
            .unwrap_or(row.hardware);
        let return_hash = contact.return_hash.or(row.return_hash);
        let is_current = signed_until(at) <= row.permit_until
            && frees_at(now) <= row.frees_at
            && at.since(row.seen_at) < SEEN_EVERY
            && (hardware, return_hash) == (row.hardware, row.return_hash);
        if is_current {
            return None;
        }
        let permit_until = row.permit_until.max(signed_until(at.after(activation.slack())));
        let permit_ends = match permit_until {
            At::MAX => SessionTime::MAX,
            until => now.after(until.since(at)),
        };
        let promised = Some(row.frees_at).filter(|frees_at| *frees_at < SessionTime::MAX);
        Some(Activation {
            fingerprint: contact.fingerprint,
            hardware,
            seen_at: at,
            permit_until,
            frees_at: frees_at(now.after(activation.slack()))
                .max(permit_ends)
                .max(promised.unwrap_or_default()),
            return_hash,
            ..row.clone()
        })
    }

    /// Stores a contact of an activated machine, if anything must be stored.
    pub(crate) fn record_contact(&mut self, license: LicenseId, no: ActivationNo, contact: Contact<'_>) {
        let terms = self.catalogue.known_terms(license);
        let is_trial = terms.trial().is_some();
        let row = self.activations.get(license, no);
        let Some(mut row) = row.and_then(|row| self.after_contact(terms, row, contact)) else {
            return;
        };
        if let Some(client) = contact.client {
            // Anybody can start a trial, so a trial's row stores only the host name, to limit memory.
            let detail = |text: &Option<Arc<str>>| text.clone().filter(|_| !is_trial);
            // The host name of an erased customer is not stored again: a background check must not undo the erasure.
            let is_erased = self.license(row.license).is_some_and(|it| self.is_erased(it.customer));
            row.client = self.share_client(Some(&ClientInfo {
                hostname: client.hostname.clone().filter(|_| !is_erased),
                app: detail(&client.app),
                version: detail(&client.version),
                os: detail(&client.os),
                ..ClientInfo::default()
            }));
        }
        self.activations.put(row);
    }

    pub(crate) fn permit(&self, terms: ResolvedLicense<'_>, row: &Activation) -> Box<Permit> {
        let ends = [terms.runs_until(row, self.meta.at), self.seat_ends(terms, row)];
        Box::new(Permit {
            activation: row.no,
            activated_at: row.activated_at,
            license: row.license,
            customer: terms.license.customer,
            product: Arc::clone(&terms.product.code),
            plan: Arc::clone(&terms.plan.code),
            plan_name: Arc::clone(&terms.plan.name),
            until: ends.into_iter().flatten().min(),
            check_every: terms.activation_terms().check_every,
            ends_at: terms.ends_for(row),
            updates_until: terms.dates.updates_until,
            is_trial: row.trial_ends_at.is_some(),
            seats: terms.seats(),
            in_use: self.activations.count(row.license),
            entitlements: Arc::clone(terms.entitlements),
        })
    }

    /// Stores a contact and returns the permit for it.
    pub(crate) fn renew_permit(&mut self, license: LicenseId, no: ActivationNo, contact: Contact<'_>) -> Box<Permit> {
        self.record_contact(license, no, contact);
        let row = self
            .activations
            .get(license, no)
            .expect("the caller has found or made it");
        self.permit(self.catalogue.known_terms(license), row)
    }
}
