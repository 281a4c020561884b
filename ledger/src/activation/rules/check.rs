//! Renewing a permit, and recreating an activation that a restore has lost.

use crate::activation::rules::keep::Contact;
use crate::activation::rules::start::Seat;
use crate::activation::{CheckPermit, Deactivation, Permit, Presented, Recreated};
use crate::actor::Actor;
use crate::catalogue::rules::usable::check_usable;
use crate::command::{Command, Proposal};
use crate::id::{Seq, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::not_found;
use crate::seat::OfflineApp;
use crate::seat::rules::acquire::Admitted;
use crate::seat::rules::preview::Preview;
use crate::time::Span;
use crate::validate;
use crate::version::Feature;

/// If a machine with an endless permit finds no seat at a check, it is listed as an offline app for this long.
const ENDLESS_LISTED_FOR: Span = Span::from_secs(30 * 86_400);

/// The precision of the times in a permit.
const SECOND: Span = Span::from_secs(1);

impl<'a> From<&'a CheckPermit> for Contact<'a> {
    fn from(check: &'a CheckPermit) -> Self {
        Self {
            fingerprint: check.fingerprint,
            hardware: Some(check.hardware),
            client: check.client.as_deref(),
            return_hash: None,
        }
    }
}

impl Ledger {
    pub(crate) fn check_permit(&mut self, actor: Actor, check: &CheckPermit) -> Result<Outcome, Rejection> {
        let license = check.license;
        self.check_presented(check)?;
        self.settle(license);
        self.remove_closed_activations(license, |ledger| {
            let own = ledger.activation_for(license, check.presented.activation, check.hardware);
            own.map(|row| row.no)
        });
        if let Some(no) = self.stopped_by(check) {
            self.deactivate(Actor::System, license, no, Deactivation::Ended);
        }
        let found = self.seat_of_permit(check, self.meta.seq);
        if let Some(offline_app) = self.offline_app_of_permit(check, &found) {
            self.offline_apps.add(offline_app);
        }
        let seat = found?;
        if !matches!(seat, Seat::Own(_)) {
            let no = check.presented.activation;
            self.activations.recreated.put(Recreated { license, no });
        }
        let ends_at = check.presented.ends_at;
        self.start_term(license, ends_at);
        let is_trial = self.catalogue.known_terms(license).trial().is_some();
        let no = self.take(actor, license, seat, check.into(), ends_at.filter(|_| is_trial));
        self.end_offline_app(license, check.presented.activation.holder());
        Ok(Outcome::Permitted(self.renew_permit(license, no, check.into())))
    }

    /// Returns the result of a check that would change nothing, and so needs no command. Returns `None` if the check
    /// must be proposed.
    pub fn checked_without_change(&self, check: &CheckPermit) -> Option<Outcome> {
        if let Err(rejection) = self.check_version_of(check).and_then(|()| self.check_presented(check)) {
            return Some(Outcome::Rejected(rejection));
        }
        let terms = self.catalogue.known_terms(check.license);
        if self.has_overdue(check.license) || self.stopped_by(check).is_some() {
            return None;
        }
        let found = self.seat_of_permit(check, self.meta.seq.next());
        if self.offline_app_of_permit(check, &found).is_some() {
            return None;
        }
        match found {
            Err(rejection) => Some(Outcome::Rejected(rejection)),
            Ok(Seat::Own(no)) => {
                let row = self.activation(check.license, no)?;
                let offline_app = self
                    .offline_apps
                    .get(check.license, check.presented.activation.holder());
                let is_current = offline_app.is_none() && self.after_contact(terms, row, check.into()).is_none();
                is_current.then(|| Outcome::Permitted(self.permit(terms, row)))
            }
            Ok(Seat::Free | Seat::Replacing(_) | Seat::Dropping(_)) => None,
        }
    }

    /// Returns the permit for an acquire from an activated machine, if the command would change nothing.
    pub fn permitted_without_change(&self, proposal: &Proposal) -> Option<Box<Permit>> {
        let request = &proposal.command.acquire().filter(|request| request.permit.is_some())?;
        let terms = self
            .catalogue
            .terms(request.license)
            .filter(|terms| !self.has_overdue(terms.license.id))?;
        if self.preview(proposal) != Preview::Undecided
            || proposal.request.is_some_and(|request| self.has_answered(request.id))
        {
            return None;
        }
        let Ok(Admitted::Activation(Seat::Own(no))) = self.check_claim(request) else {
            return None;
        };
        let row = self.activation(request.license, no)?;
        let is_current =
            self.after_contact(terms, row, request.into()).is_none() && terms.dates.waiting_term().is_none();
        is_current.then(|| self.permit(terms, row))
    }

    /// Whether the permit's activation may have been lost in a restore. If so, a check that finds no activation for the
    /// machine would try to recreate it.
    pub fn could_recreate(&self, check: &CheckPermit) -> bool {
        self.is_lost(check.presented, self.meta.seq.next())
    }

    /// Rejects a check if the cluster version has no permits. A restore can take the cluster back to such a version.
    fn check_version_of(&self, check: &CheckPermit) -> Result<(), Rejection> {
        if self.supports(Feature::Activations) {
            return Ok(());
        }
        self.check_upgraded(&Command::CheckPermit(Box::new(check.clone())))
    }

    fn check_presented(&self, check: &CheckPermit) -> Result<(), Rejection> {
        self.check_served_here(check.license)?;
        validate::client(check.client.as_deref())
    }

    /// Finds the seat for the permit of a check. `command` is the sequence number that the check has, or would have if
    /// it were proposed.
    fn seat_of_permit(&self, check: &CheckPermit, command: Seq) -> Result<Seat, Rejection> {
        let (terms, presented) = (self.catalogue.known_terms(check.license), check.presented);
        check_usable(terms, self.meta.at)?;
        if let Some(own) = self.activation_for(check.license, presented.activation, check.hardware) {
            return self.check_may_run(terms, own).map(|()| Seat::Own(own.no));
        }
        let is_closed = self.is_before_closing(presented, self.turnover(check.license).closed_by);
        let is_spent = self
            .activations
            .recreated
            .contains((check.license, presented.activation));
        let is_trial_without_end = terms.trial().is_some() && presented.ends_at.is_none();
        if is_closed || is_spent || is_trial_without_end || !self.is_lost(presented, command) {
            return Err(Rejection::ActivationEnded);
        }
        // The restore also lost the license's move to a plan with activations. The answer is "not found" and not
        // "ended", because nobody ended this activation.
        if terms.activation.is_none() {
            return Err(not_found(Kind::Activation));
        }
        // The restore may have lost the end of the trial, or of a term from first use, so the end in the permit is
        // checked.
        if terms.trial().is_some() || terms.dates.waiting_term().is_some() {
            self.check_trial(terms, presented.ends_at.map(|end| end.after(terms.dates.late)))?;
        }
        self.find_free_activation(terms, None)
    }

    /// Whether a permit is older than the command that ended all activations of its license.
    fn is_before_closing(&self, presented: Presented, closed_by: Seq) -> bool {
        // Two restores of one backup use the same sequence numbers. Only the activation time shows that a permit comes
        // from the first restore.
        let epoch = self
            .epochs
            .get(closed_by.epoch())
            .filter(|it| it.number == presented.seq.epoch());
        let is_of_other_restore = epoch.is_some_and(|epoch| presented.activated_at.after(SECOND) <= epoch.began_at);
        presented.seq < closed_by || (is_of_other_restore && self.supports(Feature::RepeatedRestores))
    }

    /// Whether the permit's activation was created in a part of the history that a restore or recovery has lost. An
    /// activation that is missing for any other reason has ended.
    fn is_lost(&self, presented: Presented, command: Seq) -> bool {
        let (made_in, since) = (Seq::new(presented.activation.get()), presented.activated_at);
        let made_by = since.after(SECOND);
        let mut later = self.epochs.iter().filter(|epoch| made_by > epoch.continues_from);
        // Two restores of one backup begin epochs with the same number.
        made_in >= command || later.any(|epoch| made_in.epoch() < epoch.number || made_by <= epoch.began_at)
    }

    /// Returns an offline app to record if a permit's activation was lost and no seat is free to recreate it.
    fn offline_app_of_permit(&self, check: &CheckPermit, found: &Result<Seat, Rejection>) -> Option<OfflineApp> {
        let (license, no) = (check.license, check.presented.activation);
        let is_new = matches!(found, Err(Rejection::SeatLimitReached { .. }))
            && self.activation_for(license, no, check.hardware).is_none()
            && self.activation(license, no).is_none()
            && self.offline_apps.get(license, no.holder()).is_none();
        let listed_until = self
            .supports(Feature::CountedPermits)
            .then(|| self.meta.at.after(ENDLESS_LISTED_FOR));
        let until = check.presented.until.or(listed_until);
        Some(OfflineApp {
            license,
            holder: no.holder(),
            // The offline app gets a new number. After two restores of one backup, the permit's number may belong to a
            // session of another license.
            session: SessionNo::new(self.meta.seq.get()),
            grace_until: until.filter(|until| is_new && *until > self.meta.at)?,
        })
    }
}
