//! Ending activations, the moves that this costs, and the end of a trial.

use crate::activation::{Activation, DEACTIVATED, Deactivation, EndActivation, Mover, Moves};
use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::Terms;
use crate::id::{ActivationNo, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::{not_allowed, not_found};
use crate::seat::{EndCause, Ghost};
use crate::time::At;
use crate::validate;

impl Ledger {
    /// Ending it again changes nothing and is not an error.
    pub(crate) fn end_activation(&mut self, actor: Actor, end: EndActivation) -> Result<Outcome, Rejection> {
        let (license, no) = (end.license, end.activation);
        self.license(license).ok_or(not_found(Kind::License))?;
        if self.activation(license, no).is_none() {
            return Ok(Outcome::Released { by_this: false });
        }
        self.settle(license);
        self.check_end(end)?;
        if self.over_seats_for(license).is_none() {
            self.spend_move(license, end.by);
        }
        let cause = if end.is_returned {
            Deactivation::Returned
        } else {
            Deactivation::Ended
        };
        self.deactivate(actor, license, no, cause);
        Ok(Outcome::Released { by_this: true })
    }

    /// Rejects the end of an activation by one who has no move left, or who is no staff and ends a trial.
    pub fn check_end(&self, end: EndActivation) -> Result<(), Rejection> {
        let terms = self.catalogue.terms(end.license).ok_or(not_found(Kind::License))?;
        if terms.trial().is_some() && end.by != Mover::Staff {
            return Err(not_allowed("a trial cannot be deactivated"));
        }
        match self.over_seats_until(terms) {
            Some(_) => Ok(()),
            None => self.check_move(terms, end.by),
        }
    }

    pub(crate) fn check_move(&self, terms: Terms<'_>, by: Mover) -> Result<(), Rejection> {
        match self.moves(terms.license.id, by).filter(|moves| moves.left == 0) {
            Some(Moves {
                limit, period, next_in, ..
            }) => Err(Rejection::MovesUsedUp {
                limit,
                period,
                retry_after: (limit > 0).then_some(next_in),
            }),
            None => Ok(()),
        }
    }

    pub(crate) fn spend_move(&mut self, license: LicenseId, by: Mover) {
        let Some(moves) = self.moves(license, by) else { return };
        let (mut turnover, now) = (self.turnover(license), self.meta.session_time);
        let full_at = match by {
            Mover::Application => &mut turnover.key_moves_full_at,
            Mover::Portal | Mover::Staff => &mut turnover.portal_moves_full_at,
        };
        *full_at = now.max(*full_at).after(Moves::cost(moves.limit, moves.period));
        self.activations.turnover.put(turnover);
    }

    /// Ends an activation with its sessions. Every end of an activation goes through this function.
    pub(crate) fn deactivate(&mut self, actor: Actor, license: LicenseId, no: ActivationNo, cause: Deactivation) {
        for session in self.sessions.of_holder(license, no.holder()).to_vec() {
            let cause = match cause {
                // The client acquires again, and so gets a floating seat.
                Deactivation::PlanChanged => EndCause::Replaced,
                _ => EndCause::Revoked {
                    reason: DEACTIVATED.into(),
                },
            };
            self.end_session(actor, session, cause);
        }
        let Some(row) = self.activations.remove(license, no) else {
            return;
        };
        if cause != Deactivation::Returned {
            self.leave_ghost(&row);
        }
        self.settle_over_seats(license);
        let event = AuditEvent::Deactivated {
            license,
            activation: no,
            cause,
            in_use: self.activations.count(license),
        };
        self.record_of_client(actor, row.client.as_deref(), event);
    }

    pub(crate) fn deactivate_all(&mut self, actor: Actor, license: LicenseId, cause: Deactivation) {
        let all: Vec<_> = self.activations.of(license, None).map(|row| row.no).collect();
        for no in all {
            self.deactivate(actor, license, no, cause);
        }
    }

    /// Ends the activations that a leaked key may have made, including those that a restore has lost. Trials stay,
    /// because their machines would get new ones.
    pub(crate) fn close_activations(&mut self, actor: Actor, license: LicenseId) {
        if self
            .activation_terms_of(license)
            .is_some_and(|terms| terms.trial.is_none())
        {
            self.deactivate_all(actor, license, Deactivation::KeyReplaced);
            let mut turnover = self.turnover(license);
            turnover.closed_by = self.meta.seq;
            self.activations.turnover.put(turnover);
        }
    }

    fn leave_ghost(&mut self, row: &Activation) {
        if row.permit_until == At::MAX {
            let mut turnover = self.turnover(row.license);
            turnover.endless_ghosts = turnover.endless_ghosts.saturating_add(1);
            self.activations.turnover.put(turnover);
        } else if row.permit_until > self.meta.at {
            self.ghosts.add(Ghost {
                license: row.license,
                holder: row.no.holder(),
                session: SessionNo::new(row.no.get()),
                grace_until: row.permit_until,
            });
        }
    }

    /// Sets the end of one machine's trial. An earlier end applies from its next check.
    pub(crate) fn extend_trial(
        &mut self,
        license: LicenseId,
        no: ActivationNo,
        ends_at: At,
    ) -> Result<Outcome, Rejection> {
        validate::date("trial_ends_at", ends_at)?;
        let mut row = self
            .activation(license, no)
            .cloned()
            .ok_or(not_found(Kind::Activation))?;
        *row.trial_ends_at
            .as_mut()
            .ok_or_else(|| not_allowed("the license is not a trial"))? = ends_at;
        self.activations.put(row);
        Ok(Outcome::Done)
    }
}
