//! The invariants of units, rules and queues. The module `count` recounts a license from its rows, and the checkers use
//! only those counts.

use crate::invariants::broken::Verdict;
use crate::invariants::step::Step;
use crate::sharing::invariants::holdings::{
    commitments_within_amount, maxima_hold, offline_apps_keep_their_units, refusal_changes_no_count,
    reservations_serve_their_own, units_never_oversold,
};
use crate::sharing::invariants::queue::{
    first_ticket_not_overtaken, no_fitting_ticket_waits, set_aside_is_kept, tickets_keep_their_place,
};

/// Checks every invariant of this module.
pub(crate) fn check_sharing(step: Step<'_>) -> Verdict {
    refusal_changes_no_count(step)?;
    offline_apps_keep_their_units(step)?;
    units_never_oversold(step)?;
    commitments_within_amount(step)?;
    reservations_serve_their_own(step)?;
    maxima_hold(step)?;
    tickets_keep_their_place(step)?;
    set_aside_is_kept(step)?;
    first_ticket_not_overtaken(step)?;
    no_fitting_ticket_waits(step)
}
