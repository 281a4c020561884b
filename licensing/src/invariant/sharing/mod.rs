//! The invariants of units, rules and queues. `count` counts a license anew from its rows; the others use only that.

mod count;
mod denial;
mod holdings;
mod queue;

pub(super) use count::Shares;
pub(super) use denial::is_true_of_shares;
pub use holdings::{
    commitments_within_amount, ghosts_keep_their_units, maxima_hold, refusal_changes_no_count, units_never_oversold,
};
pub(super) use holdings::{is_beyond_granted_units, units_within_grant};
pub(super) use queue::tickets_left;
pub use queue::{first_ticket_not_overtaken, no_fitting_ticket_waits, set_aside_is_kept, tickets_keep_their_place};

use crate::invariant::broken::Verdict;
use crate::invariant::step::Step;

/// Checks every invariant of this module.
pub(super) fn check_sharing(step: Step<'_>) -> Verdict {
    refusal_changes_no_count(step)?;
    ghosts_keep_their_units(step)?;
    units_never_oversold(step)?;
    commitments_within_amount(step)?;
    maxima_hold(step)?;
    tickets_keep_their_place(step)?;
    set_aside_is_kept(step)?;
    first_ticket_not_overtaken(step)?;
    no_fitting_ticket_waits(step)
}
