//! The invariant of retention.

use crate::command::Command;
use crate::invariant::broken::{Verdict, require};
use crate::invariant::step::Step;
use crate::retention::{CLOCK_STEP_MAX, History, days_before};

/// KeptAsSaid: only ticks delete history, never before the end of its retention time, and never within a day after a
/// change of that time or after a clock step of more than two days. Deleted history does not reappear.
pub fn kept_as_said(step: Step<'_>) -> Verdict {
    let Step {
        before,
        after,
        proposal,
        ..
    } = step;
    let said = &before.retention;
    for history in History::ALL {
        let (was, is) = (said.kept_from.of(history), after.kept_from().of(history));
        let was = step.set_back_to().map_or(was, |to| was.min(days_before(to, 0)));
        let is_time = after.at() >= said.drops_from && after.at().since(before.at) <= CLOCK_STEP_MAX;
        let may_drop = proposal.command == Command::Tick && is_time;
        let days = said.days(history).filter(|_| may_drop);
        let is_old = days.is_some_and(|days| is <= days_before(after.at(), days));
        require("KeptAsSaid", was == is || (is > was && is_old), || {
            format!("{} are kept from {is:?} on, and were from {was:?}", history.name())
        })?;
    }
    Ok(())
}
