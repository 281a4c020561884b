//! The invariants. Each has a checker function of the same name in the `invariants` module of its subject.
//!
//! A checker examines either a ledger or one step: the state before, the command, its result, and the state after.
//! Checkers look only at rows and results, not at how a decision was made. They read every row, so they are for tests,
//! simulations and audits of a copy, not for serving requests.

pub(crate) mod broken;
mod denial;
pub(crate) mod step;

pub use crate::history::invariants::audit_complete;
pub use broken::Broken;
pub use step::{Before, Step};

use crate::activation::invariants::{
    moves_are_bounded, one_activation_per_machine, permit_keeps_its_seat, permits_end_first,
};
use crate::catalogue::invariants::dates::{first_use_once, redeemed_once, signed_within_terms, term_starts_once};
use crate::catalogue::invariants::temporary::{ends_on_its_date, leak_is_closed, replaced_key_gets_nothing};
use crate::cluster::invariants::clock_monotone;
use crate::erasure::invariants::erases_only_names;
use crate::history::invariants::{kept_as_said, usage_shows_held_seats};
use crate::invariants::broken::{Verdict, require};
use crate::invariants::denial::honest_denial;
use crate::ledger::Ledger;
use crate::loan::invariants::{loans_hold_a_seat, loans_outlast_their_tokens};
use crate::meter::invariants::{check_meters, holds_are_paid};
use crate::people::invariants::{an_owner_stays, customer_providers_sign_nobody_in, logins_are_of_enabled_people};
use crate::sale::invariants::{falls_back_only_after_its_end, lifts_only_its_own, row_follows_statements};
use crate::seat::invariants::assigned::{named_seats_are_assigned, never_overassigned, unassigned_at_once};
use crate::seat::invariants::lasting::ends_with_additions;
use crate::seat::invariants::machines::{
    few_computers_per_user, hardware_hashes_are_kept, one_hardware_hash_per_holder,
};
use crate::seat::invariants::seats::{live_or_ended, offline_apps_hold_no_seat, one_seat_per_holder};
use crate::seat::invariants::sessions::{never_expired_early, never_oversold, released_once, token_ends_first};
use crate::sharing::invariants::all::check_sharing;
use crate::site::invariants::{served_in_one_place, within_grant};

/// Checks every invariant of a ledger.
pub fn check_ledger(ledger: &Ledger) -> Verdict {
    one_seat_per_holder(ledger)?;
    one_hardware_hash_per_holder(ledger)?;
    one_activation_per_machine(ledger)?;
    permits_end_first(ledger)?;
    offline_apps_hold_no_seat(ledger)?;
    live_or_ended(ledger)?;
    usage_shows_held_seats(ledger)?;
    logins_are_of_enabled_people(ledger)?;
    customer_providers_sign_nobody_in(ledger)?;
    within_grant(ledger)?;
    holds_are_paid(ledger)?;
    row_follows_statements(ledger)?;
    indexes_follow_rows(ledger)?;
    digest_follows_rows(ledger)
}

/// Checks every invariant of a step.
pub fn check_step(step: Step<'_>) -> Verdict {
    clock_monotone(step)?;
    never_oversold(step)?;
    check_sharing(step)?;
    check_meters(step)?;
    served_in_one_place(step.after, &step.before.used_at_sites)?;
    loans_hold_a_seat(step)?;
    ends_with_additions(step)?;
    hardware_hashes_are_kept(step)?;
    few_computers_per_user(step)?;
    never_overassigned(step)?;
    named_seats_are_assigned(step)?;
    unassigned_at_once(step)?;
    never_expired_early(step)?;
    loans_outlast_their_tokens(step)?;
    permit_keeps_its_seat(step)?;
    moves_are_bounded(step)?;
    signed_within_terms(step)?;
    term_starts_once(step)?;
    first_use_once(step)?;
    redeemed_once(step)?;
    lifts_only_its_own(step)?;
    falls_back_only_after_its_end(step)?;
    released_once(step)?;
    honest_denial(step)?;
    token_ends_first(step)?;
    an_owner_stays(step)?;
    kept_as_said(step)?;
    erases_only_names(step)?;
    ends_on_its_date(step)?;
    leak_is_closed(step)?;
    replaced_key_gets_nothing(step)?;
    audit_complete(step)
}

/// Every index equals one that is newly built from the rows.
pub fn indexes_follow_rows(ledger: &Ledger) -> Verdict {
    require("IndexesFollowRows", ledger.indexes_follow_rows(), || {
        "an index differs from its rows".to_owned()
    })
}

/// ReplicasAgree, checked on one node: the incrementally updated digest equals the digest that is calculated from all
/// rows.
pub fn digest_follows_rows(ledger: &Ledger) -> Verdict {
    let loaded = Ledger::from_rows(ledger.rows());
    require(
        "DigestFollowsRows",
        loaded.as_ref().is_ok_and(|loaded| loaded.digest() == ledger.digest()),
        || {
            format!(
                "kept up {}, from rows {:?}",
                ledger.digest(),
                loaded.map(|loaded| loaded.digest())
            )
        },
    )
}
