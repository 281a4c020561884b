//! The kind of a plan's seats, and licenses that move to a plan of another kind.

use crate::activation::{ActivationTerms, Deactivation};
use crate::actor::Actor;
use crate::catalogue::{HolderPolicy, License, PlanTerms};
use crate::id::{LicenseId, PlanId};
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::reject::not_allowed;
use crate::seat::EndCause;
use crate::time::Span;
use crate::validate::{self, invalid};

const SHORTEST: Span = Span::from_secs(2);
const LONGEST: Span = Span::from_secs(3_660 * 86_400);
const MOVES_MAX: u32 = 10_000_000;

/// The kind of seat: `None` for floating, `Some(false)` for activations, `Some(true)` for a trial.
pub(crate) fn kind_of(terms: Option<&ActivationTerms>) -> Option<bool> {
    terms.map(|terms| terms.trial.is_some())
}

/// Rejects activation settings that are out of range, or contradict each other or the plan's terms.
pub(crate) fn validate_terms(activation: &ActivationTerms, terms: &PlanTerms) -> Result<(), Rejection> {
    for (field, span) in [
        ("offline_for_seconds", activation.offline_for),
        ("check_every_seconds", Some(activation.check_every)),
        ("free_after_seconds", activation.free_after),
        ("moves_period_seconds", Some(activation.moves_period)),
        ("trial_seconds", activation.trial),
    ] {
        let shortest = if field == "check_every_seconds" {
            Span::from_secs(1)
        } else {
            SHORTEST
        };
        validate::optional(span.as_ref(), |span| validate::span(field, *span, shortest, LONGEST))?;
    }
    let refuse = |field, problem: &str| Err(invalid(field, problem.to_owned()));
    match (activation.offline_for, activation.free_after) {
        (None, Some(_)) => refuse(
            "free_after_seconds",
            "a machine that runs offline forever never frees its seat",
        ),
        (Some(offline), Some(free)) if free <= offline => {
            refuse("free_after_seconds", "give a longer time than a machine runs offline")
        }
        (Some(offline), _) if activation.check_every >= offline => {
            refuse("check_every_seconds", "give a shorter time than a machine runs offline")
        }
        _ if activation.moves.is_some_and(|moves| moves > MOVES_MAX) => refuse("moves", "give at most 10000000"),
        _ if terms.holder != HolderPolicy::Fingerprint => {
            refuse("holder", "activations count machines; give fingerprint")
        }
        _ => Ok(()),
    }
}

impl Ledger {
    /// Rejects a change of the kind of seat if the plan has licenses.
    pub(crate) fn check_plan_keeps_kind(&self, plan: PlanId, after: Option<&ActivationTerms>) -> Result<(), Rejection> {
        if self.changes_kind(plan, after) {
            let problem = "the plan has licenses, so its kind of seat cannot change; create another plan";
            return Err(invalid("seat", problem.to_owned()));
        }
        Ok(())
    }

    /// Whether these settings would change the kind of a plan that has licenses.
    pub(crate) fn changes_kind(&self, plan: PlanId, activation: Option<&ActivationTerms>) -> bool {
        kind_of(self.activation_terms(plan)) != kind_of(activation)
            && self.licenses(None).any(|license| license.plan == plan)
    }

    /// Whether two plans have the same kind of seats.
    pub fn is_same_kind(&self, one: PlanId, other: PlanId) -> bool {
        kind_of(self.activation_terms(one)) == kind_of(self.activation_terms(other))
    }

    /// Rejects a move to another plan that the license's trials or loans do not allow.
    pub(crate) fn check_plan_change(&self, license: &License, to: PlanId) -> Result<(), Rejection> {
        let is_trial = |plan| kind_of(self.activation_terms(plan)) == Some(true);
        if license.plan != to && (is_trial(license.plan) || is_trial(to)) {
            return Err(not_allowed(
                "the key of a trial is public, so no license moves from or to its plan",
            ));
        }
        if !self.is_same_kind(license.plan, to) && self.rules(license.id).is_some_and(|row| !row.rules.rules.is_empty())
        {
            return Err(not_allowed(
                "rules apply only to floating seats; remove the license's rules first",
            ));
        }
        if !self.is_same_kind(license.plan, to) && self.loan_count(license.id) > 0 {
            return Err(not_allowed(
                "activations cannot be borrowed; return the license's loans first",
            ));
        }
        Ok(())
    }

    /// Frees all seats of a license before it moves to a plan of the other kind. Running clients acquire again.
    pub(crate) fn leave_kind(&mut self, actor: Actor, license: LicenseId) {
        self.deactivate_all(actor, license, Deactivation::PlanChanged);
        let live: Vec<_> = self.sessions_of(license, None).map(|session| session.no).collect();
        for no in live {
            self.end_session(actor, no, EndCause::Replaced);
        }
    }
}
