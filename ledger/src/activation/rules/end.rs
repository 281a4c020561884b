//! Ending activations, the moves that this costs, and the end of a trial.

use crate::activation::{Activation, DEACTIVATED, Deactivation, EndActivation, Mover, Moves, ReturnedPermits};
use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::ResolvedLicense;
use crate::id::{ActivationNo, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::{not_allowed, not_found};
use crate::seat::{EndCause, OfflineApp};
use crate::time::{At, Span};
use crate::validate;
use crate::version::Feature;

impl Ledger {
    /// Ends an activation. Ending it again changes nothing and is not an error.
    pub(crate) fn end_activation(&mut self, actor: Actor, end: EndActivation) -> Result<Outcome, Rejection> {
        let (license, no) = (end.license, end.activation);
        self.license(license).ok_or(not_found(Kind::License))?;
        self.remove_closed_activations(license, |ledger| Some(ledger.activation(license, no)?.no));
        if self.activation(license, no).is_none() {
            return Ok(Outcome::Released { by_this: false });
        }
        self.settle(license);
        self.check_end(end)?;
        if self.over_seats_for(license).is_none() {
            self.spend_moves(license, end.by, 1);
        }
        let cause = if end.is_returned {
            Deactivation::Returned
        } else {
            Deactivation::Ended
        };
        self.deactivate(actor, license, no, cause);
        Ok(Outcome::Released { by_this: true })
    }

    /// Rejects the end of an activation if the caller has no move left, or if it is a trial and the caller is not
    /// staff.
    pub fn check_end(&self, end: EndActivation) -> Result<(), Rejection> {
        let terms = self.catalogue.terms(end.license).ok_or(not_found(Kind::License))?;
        if terms.trial().is_some() && end.by != Mover::Staff {
            return Err(not_allowed("a trial cannot be deactivated"));
        }
        match self.over_seats_until(terms) {
            Some(_) => Ok(()),
            None => self.check_moves(terms, end.by, 1),
        }
    }

    /// Rejects a caller who has fewer than `count` moves left.
    pub(crate) fn check_moves(&self, terms: ResolvedLicense<'_>, by: Mover, count: u32) -> Result<(), Rejection> {
        let Some(moves) = self.moves(terms.license.id, by).filter(|moves| moves.left < count) else {
            return Ok(());
        };
        let Moves { limit, period, .. } = moves;
        let later = Moves::cost(limit, period).ms() * u64::from(count - moves.left - 1);
        Err(Rejection::MovesUsedUp {
            limit,
            period,
            retry_after: (count <= limit).then(|| Span::from_ms(moves.next_in.ms() + later)),
        })
    }

    pub(crate) fn spend_moves(&mut self, license: LicenseId, by: Mover, count: u32) {
        let Some(moves) = self.moves(license, by).filter(|_| count > 0) else {
            return;
        };
        let (mut turnover, now) = (self.turnover(license), self.meta.session_time);
        let full_at = match by {
            Mover::Application => &mut turnover.key_moves_full_at,
            Mover::Portal | Mover::Staff => &mut turnover.portal_moves_full_at,
        };
        let cost = Moves::cost(moves.limit, moves.period).ms() * u64::from(count);
        *full_at = now.max(*full_at).after(Span::from_ms(cost));
        self.activations.turnover.put(turnover);
    }

    /// Returns the number of moves that a new key costs if it ends all activations: one for each permit that may still
    /// be valid. Rejects a caller who has too few moves.
    pub(crate) fn moves_for_new_key(&self, actor: Actor, license: LicenseId) -> Result<u32, Rejection> {
        let by = self.mover(actor);
        if by == Mover::Staff || !self.supports(Feature::CountedPermits) {
            return Ok(0);
        }
        let count = self.running_permits(license);
        self.check_moves(self.catalogue.known_terms(license), by, count)
            .map(|()| count)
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
        if cause == Deactivation::Returned {
            self.record_return(&row);
        } else {
            self.leave_offline_app(&row);
        }
        self.settle_over_seats(license);
        let event = AuditEvent::Deactivated {
            license,
            activation: no,
            cause,
            in_use: self.activations.count(license),
        };
        self.record_with_host(actor, row.client.as_ref().and_then(|it| it.hostname.clone()), event);
    }

    pub(crate) fn deactivate_all(&mut self, actor: Actor, license: LicenseId, cause: Deactivation) {
        let all: Vec<_> = self.activations.of(license, None).map(|row| row.no).collect();
        for no in all {
            self.deactivate(actor, license, no, cause);
        }
    }

    /// Marks all activations of a license as ended after its key has leaked, including those that a restore has lost.
    /// Trials are exempt, because their machines would otherwise get a new trial.
    pub(crate) fn close_activations(&mut self, license: LicenseId, moves: u32) {
        if self
            .activation_terms_of(license)
            .is_some_and(|terms| terms.trial.is_none())
        {
            self.spend_moves(license, Mover::Portal, moves);
            let mut turnover = self.turnover(license);
            turnover.closed_by = self.meta.seq;
            self.activations.turnover.put(turnover);
        }
    }

    /// Records a returned permit. It is not an offline app, but is still counted, because restoring a copy of the state
    /// folder would bring it back.
    fn record_return(&mut self, row: &Activation) {
        let (license, at) = (row.license, self.meta.at);
        if self.supports(Feature::CountedPermits) && row.permit_until > at {
            let earlier = self
                .activations
                .returned
                .get(license)
                .into_iter()
                .flat_map(|row| &row.ends);
            let mut ends: Vec<At> = earlier
                .copied()
                .filter(|end| *end > at)
                .chain([row.permit_until])
                .collect();
            ends.sort_unstable();
            let ends = ends.split_off(ends.len().saturating_sub(ReturnedPermits::COUNTED_MAX));
            self.activations.returned.put(ReturnedPermits { license, ends });
        }
    }

    fn leave_offline_app(&mut self, row: &Activation) {
        if row.permit_until == At::MAX {
            let mut turnover = self.turnover(row.license);
            turnover.endless_ghosts = turnover.endless_ghosts.saturating_add(1);
            self.activations.turnover.put(turnover);
        } else if row.permit_until > self.meta.at {
            self.offline_apps.add(OfflineApp {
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
