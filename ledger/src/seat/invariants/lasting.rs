//! The invariant of loans and permits, which the server cannot take back once they are signed.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::activation::{OVER_SEATS_FOR, Permit};
use crate::id::LicenseId;
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::Step;
use crate::ledger::Ledger;
use crate::outcome::Outcome;
use crate::seat::Session;
use crate::sharing::Counter;
use crate::sharing::invariants::count::{Shares, amounts};
use crate::sharing::invariants::sums::Sums;
use crate::time::At;
use crate::version::Feature;

/// EndsWithAdditions: if a new loan or permit needs its license's extra seats or additions, it does not outlast them. A
/// permit may outlast them by the grace period in which a license may have more activations than seats.
pub(crate) fn ends_with_additions(step: Step<'_>) -> Verdict {
    let ledger = step.after;
    let holds = match &step.applied.outcome {
        _ if !ledger.supports(Feature::LastingSeats) => true,
        Outcome::Granted(allowance) if allowance.session.get() == step.applied.seq.get() => {
            let loan = ledger.loan(allowance.session).and(ledger.session(allowance.session));
            loan.is_none_or(|loan| loan_fits(ledger, loan))
        }
        Outcome::Permitted(permit) => permit.is_trial || permit_fits(ledger, permit),
        _ => true,
    };
    require("EndsWithAdditions", holds, || {
        format!("{:?} at {:?}", step.applied.outcome, ledger.at())
    })
}

/// The extra seats and additions of a license that have not expired, each with its end and amount.
fn additions(ledger: &Ledger, license: LicenseId) -> Vec<(Counter, At, i64)> {
    let extra = ledger
        .extra_seats(license)
        .map(|it| (Counter::Seats, it.until, it.seats.into()));
    let units = ledger.current_units(license).additions;
    let units = units
        .iter()
        .map(|it| (Counter::Unit(Arc::clone(&it.unit)), it.until, it.count.into()));
    let reduced = ledger.license(license).and_then(|it| ledger.seats_lost(it));
    let reduced = reduced.map(|(at, seats)| (Counter::Seats, at, seats.into()));
    units.chain(extra).chain(reduced).collect()
}

fn loan_fits(ledger: &Ledger, loan: &Session) -> bool {
    let (shares, additions) = (Shares::of(ledger, loan.license), additions(ledger, loan.license));
    let amounts = amounts(ledger, loan.license);
    let mut outlasted = additions.iter().filter(|(_, end, _)| *end < loan.grace_until);
    outlasted.all(|(counter, end, _)| {
        let ended = additions.iter().filter(|it| it.0 == *counter && it.1 <= *end);
        let left = amounts.get(counter).unwrap_or(&0) - ended.map(|it| it.2).sum::<i64>();
        let loans = ledger
            .loans_of(loan.license, None)
            .filter_map(|it| ledger.session(it.session));
        let lasting = loans.filter(|it| it.grace_until > *end);
        if *counter == Counter::Seats {
            let holders: BTreeSet<_> = lasting.map(|it| it.holder).collect();
            return i64::try_from(holders.len()).is_ok_and(|held| held <= left);
        }
        let held = Sums::of(lasting.filter_map(|it| shares.uses.get(&it.no))).total(counter);
        Sums::of(shares.uses.get(&loan.no)).total(counter) == 0 || held <= left
    })
}

/// Whether a permit ends in time for the end of the extra seats. The oldest activations keep the regular seats, so
/// their permits are not limited.
fn permit_fits(ledger: &Ledger, permit: &Permit) -> bool {
    let Some((extra, seats)) = ledger.extra_seats(permit.license).zip(ledger.seats(permit.license)) else {
        return true;
    };
    let older = ledger
        .activations_of(permit.license, None)
        .filter(|row| row.no < permit.activation);
    older.count() < seats.limit.saturating_add(seats.overage).saturating_sub(extra.seats) as usize
        || permit
            .until
            .is_some_and(|until| until <= extra.until.after(OVER_SEATS_FOR))
}
