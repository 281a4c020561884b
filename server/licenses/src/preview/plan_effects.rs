//! The sentences of a plan's preview.

use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::{HolderPolicy, Plan, PlanTerms};
use usher_api::counting::{LicenseKind, UNLIMITED, grouped};

use super::continues::when_over;
use super::losses::{Losses, Side, needs_use};

/// What can happen to one license. A preview counts the licenses of each effect, and lists them in this order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Effect {
    Stops,
    FallsBack(Arc<str>),
    Seats(u32),
    KeepsSeats,
    OverSeats,
    NobodyAssigned,
    LosesEntitlement(String),
    KeepsEntitlement,
    LessOfUnit(String),
    LessOfMeter(String),
    UsedUp(String),
}

impl Effect {
    pub(super) fn all(old: Side<'_>, new: Side<'_>, losses: &Losses) -> Option<Vec<Self>> {
        let (license, plan) = (new.license, new.ledger.plan(new.license.plan)?);
        let (had, has) = (&old.ledger.plan(old.license.plan)?.terms, &plan.terms);
        let (is_moved, has_other_seats) = (old.license.plan != plan.id, had.seats != has.seats);
        let is_changed = |name: &Arc<str>| had.entitlements.get(name) != has.entitlements.get(name);
        let gets_named_seats = has.holder == HolderPolicy::NamedUser && had.holder != has.holder;
        let effects = [
            losses.stops_working.then_some(Self::Stops),
            (is_moved && !losses.stops_working).then(|| Self::FallsBack(plan.name.clone())),
            (has_other_seats && !is_moved).then(|| license.seats.map_or(Self::Seats(has.seats), |_| Self::KeepsSeats)),
            (losses.seats_over + losses.assigned_over > 0).then_some(Self::OverSeats),
            (gets_named_seats && old.ledger.assigned(license.id) == 0).then_some(Self::NobodyAssigned),
            (!is_moved && license.entitlements.keys().any(is_changed)).then_some(Self::KeepsEntitlement),
        ];
        let of_names = (losses.entitlements.iter().cloned().map(Self::LosesEntitlement))
            .chain(losses.units.iter().map(|it| Self::LessOfUnit(it.name.clone())))
            .chain(losses.meters.iter().map(|it| Self::LessOfMeter(it.name.clone())))
            .chain(losses.used_up.iter().cloned().map(Self::UsedUp));
        Some(effects.into_iter().flatten().chain(of_names).collect())
    }

    pub(super) fn sentence(&self, licenses: u32, kind: LicenseKind) -> String {
        let effect = match self {
            Self::Stops => "stop working.".to_owned(),
            Self::FallsBack(plan) => format!("get the plan {plan} now."),
            Self::Seats(UNLIMITED..) => format!("have unlimited {}.", kind.seats()),
            Self::Seats(1) => format!("have 1 {}.", kind.seats().trim_end_matches('s')),
            Self::Seats(seats) => format!("have {} {}.", grouped((*seats).into()), kind.seats()),
            Self::KeepsSeats => format!("keep the {} that were bought or set.", kind.seats()),
            Self::OverSeats => format!("be over the limit. {}", when_over(kind)),
            Self::NobodyAssigned => "admit nobody new until a seat is assigned.".to_owned(),
            Self::LosesEntitlement(name) => format!("lose {name}, or a part of it."),
            Self::KeepsEntitlement => "keep an own value of a changed entitlement.".to_owned(),
            Self::LessOfUnit(name) => {
                format!("have less of {name}. One that uses more than it has starts nothing new.")
            }
            Self::LessOfMeter(name) => format!("have a smaller allowance of {name}, or none."),
            Self::UsedUp(name) => format!("have no {name} left until the next reset."),
        };
        let plural = if licenses == 1 { "" } else { "s" };
        format!("{} license{plural} will {effect}", grouped(licenses.into()))
    }
}

/// What the new terms mean, whichever licenses the plan has.
pub(super) fn of_terms((before, old): (&Ledger, &Plan), (after, new): (&Ledger, &Plan)) -> Vec<String> {
    let (had, has) = (before.plan_settings(old.id), after.plan_settings(new.id));
    let [trial_before, trial] = [had, has].map(|it| it.activation.and_then(|terms| terms.trial));
    let but_seats = PlanTerms {
        seats: new.terms.seats,
        ..old.terms.clone()
    };
    let has_other_terms = but_seats != new.terms || had.units != has.units || had.activation != has.activation;
    let was_named = old.terms.holder == HolderPolicy::NamedUser;
    let moves_reset =
        (has.meters.iter()).any(|(name, it)| had.meters.get(name).is_some_and(|had| had.period != it.period));
    let sentences = [
        (old.name != new.name, "Customers see the new name."),
        (
            had.updates_days != has.updates_days,
            "New licenses and renewals get this period of updates. Existing licenses keep their dates.",
        ),
        (trial_before != trial, "Running trials keep their ends."),
        (
            had.meters != has.meters,
            "The meters apply at once. What a license has used stays, and so does its own allowance.",
        ),
        (moves_reset, "The next reset moves for a meter with another period."),
        (
            needs_use(after, new.id) && !needs_use(before, old.id),
            "Every start that names no units will be refused. If your application names none yet, set a default use.",
        ),
        (
            has_other_terms && has.activation.is_some(),
            "Computers get the new terms with their next check.",
        ),
        (
            has_other_terms && has.activation.is_none(),
            "No live session ends. The new terms apply from the next heartbeat.",
        ),
        (
            old.terms.holder != new.terms.holder,
            "Live sessions keep their seats, and stay counted as they are.",
        ),
        (
            was_named && new.terms.holder != HolderPolicy::NamedUser,
            "Assigned seats have no effect any more.",
        ),
        (
            has.idle.is_some() && has.idle != had.idle,
            "Applications that mark their work give their seats back after the idle time. Others keep them.",
        ),
        (
            had.idle.is_some() && has.idle.is_none(),
            "Idle applications keep their seats, so the licenses may need more.",
        ),
        (
            has.offline_start && !had.offline_start,
            "A computer can start offline once it has had a seat under the new terms.",
        ),
        (
            had.offline_start && !has.offline_start,
            "A computer on which the application is closed now can still start it offline until its offline time ends.",
        ),
    ];
    let true_ones = sentences.into_iter().filter(|(is_true, _)| *is_true);
    true_ones.map(|(_, sentence)| sentence.to_owned()).collect()
}
