//! The invariants of named seats.

use std::collections::BTreeSet;

use crate::catalogue::HolderPolicy;
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::{Step, assigned};
use crate::seat::invariants::seats::seats_now;

/// NeverOverassigned: seats are assigned one at a time, and never more than the license has.
pub(crate) fn never_overassigned(step: Step<'_>) -> Verdict {
    for license in step.after.licenses(None) {
        let before = step.before.assigned.get(&license.id).map_or(0, BTreeSet::len);
        let after = assigned(step.after, license.id).len();
        let seats = seats_now(step.after, license.id) as usize;
        let is_valid = after <= before || (after == before + 1 && after <= seats);
        require("NeverOverassigned", is_valid, || {
            format!("{} went from {before} to {after} of {seats} seats", license.id)
        })?;
    }
    Ok(())
}

/// NamedSeatsAreAssigned: if a plan has named seats, only users with an assigned seat are granted one.
pub(crate) fn named_seats_are_assigned(step: Step<'_>) -> Verdict {
    for session in step.after.sessions(None) {
        if step.before.sessions.contains_key(&session.no) {
            continue;
        }
        let license = step.after.license(session.license);
        let plan = license.and_then(|license| step.after.plan(license.plan));
        let is_named = plan.is_some_and(|plan| plan.terms.holder == HolderPolicy::NamedUser);
        let is_assigned = step.after.assignment(session.license, session.holder).is_some();
        require("NamedSeatsAreAssigned", !is_named || is_assigned, || {
            format!(
                "session {} of {} was granted to somebody else",
                session.no, session.license
            )
        })?;
    }
    Ok(())
}

/// UnassignedAtOnce: unassigning a seat ends its sessions immediately.
pub(crate) fn unassigned_at_once(step: Step<'_>) -> Verdict {
    for (license, before) in &step.before.assigned {
        for holder in before.difference(&assigned(step.after, *license)) {
            let mut held = step.after.sessions_of(*license, None);
            let is_held = held.any(|session| session.holder == *holder && step.after.closing_of(session.no).is_none());
            require("UnassignedAtOnce", !is_held, || {
                format!("{holder} holds a seat of {license} that was taken away")
            })?;
        }
    }
    Ok(())
}
