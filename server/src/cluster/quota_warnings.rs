//! Warnings about licenses that use much memory, and about computers that have no free seat after a restore.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use ledger::Ledger;
use ledger::id::LicenseId;
use usher_node::limits::quota::{SESSION_BYTES, Space, beyond_seats, seats_of};

/// The maximum number of licenses that one kind of warning names.
const NAMED_MAX: usize = 5;

pub(super) fn all(ledger: &Ledger, space: Space) -> Vec<String> {
    let quota = quota(space).into_iter().chain(trials(ledger, space));
    quota.chain(largest(ledger, space)).chain(displaced(ledger)).collect()
}

/// Warns if the room for the sessions of all licenses runs out.
pub(super) fn quota(Space { size, stored, .. }: Space) -> Option<String> {
    (stored > size / 4 * 3).then(|| {
        format!(
            "This node stores as much as {} sessions and has room for {}. The licenses with the most for their seats are \
             limited first. Give the nodes more memory, or raise limits.sessions_stored_max if it is set.",
            stored / SESSION_BYTES,
            size / SESSION_BYTES
        )
    })
}

fn trials(ledger: &Ledger, space: Space) -> Option<String> {
    let (share, stored) = space.of_trials(ledger);
    let largest = ledger
        .trial_licenses()
        .max_by_key(|license| ledger.stored_bytes_of(*license))?;
    (stored > share / 4 * 3).then(|| {
        let in_use = ledger.seats_in_use(largest);
        let has_more_seats = ledger.seats(largest).is_some_and(|seats| seats.limit > in_use);
        let recycle =
            format!(", or let new trials replace ended ones: `usher license update {largest} --seats {in_use}`");
        format!(
            "Trials use {} % of their share of the memory; when it is used up, new trials are refused. If a flood of \
             trials is the cause, delete them with `usher license deactivate {largest} --trials-since TIME`. \
             Otherwise, give the nodes more memory{}.",
            stored * 100 / share.max(1),
            if has_more_seats { &recycle } else { "" }
        )
    })
}

/// Warns about licenses whose memory beyond their seats' allowance has reached half of what they may use.
fn largest(ledger: &Ledger, space: Space) -> impl Iterator<Item = String> {
    let least = (space.free / 2).max(space.size / 20);
    let beyond = |license| {
        Some((
            beyond_seats(ledger.stored_bytes_of(license), seats_of(ledger, license)?),
            license,
        ))
    };
    // This search measures only sessions, tickets and activations. Use a twentieth of the threshold, because the
    // largest sessions take up to 20 times as much memory in total.
    let candidates = ledger
        .licenses_storing(least / 20)
        .filter(|license| !ledger.is_trial(*license));
    let large: BTreeSet<_> = candidates
        .filter_map(beyond)
        .filter(|(bytes, _)| *bytes >= least)
        .map(Reverse)
        .collect();
    large.into_iter().take(NAMED_MAX).map(|Reverse((bytes, license))| {
        format!(
            "{} takes {} MiB of memory more than its seats account for. If a flood is the cause, free the memory with \
             `usher license end-sessions {license}`, and then `usher license release-hold {license} --all`.",
            named(ledger, license),
            bytes.div_ceil(1 << 20)
        )
    })
}

fn displaced(ledger: &Ledger) -> impl Iterator<Item = String> {
    ledger.displaced_machines().take(NAMED_MAX).map(|(license, count)| {
        let computers = if count == 1 {
            "a computer".to_owned()
        } else {
            format!("{count} computers")
        };
        format!(
            "{} has no free seat for {computers} whose activation a restore has lost. A computer that was deactivated \
             since the backup may hold the seat. Ask the customer which computer in `usher license activations \
             {license}` is unused, and free it with `usher license deactivate`, which costs the customer no move. If \
             the customer has bought seats since the backup, add them again instead.",
            named(ledger, license)
        )
    })
}

fn named(ledger: &Ledger, license: LicenseId) -> String {
    let customer = ledger.license(license).and_then(|row| ledger.customer(row.customer));
    format!(
        "License {license} of {}",
        customer.map_or("", |customer| &customer.name)
    )
}
