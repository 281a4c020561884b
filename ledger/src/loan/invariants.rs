//! What NeverOversold and NeverExpiredEarly mean for borrowed seats.

use crate::command::Command;
use crate::id::LicenseId;
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::Step;
use crate::ledger::Ledger;
use crate::outcome::Outcome;
use crate::seat::Session;
use crate::sharing::invariants::holdings::is_beyond_granted_units;
use crate::site::invariants::ends_beyond_grant;
use crate::time::Span;

/// NeverOversold: the token of a loan belongs to a borrowed session of its machine, and lasts no longer than the license
/// allows. No other machine has borrowed the same seat, and users take no more loans than the rules allow.
pub(crate) fn loans_hold_a_seat(step: Step<'_>) -> Verdict {
    let request = step.proposal.command.seat_request().filter(|it| it.loan.is_some());
    let (Some(borrow), Outcome::Granted(allowance)) = (request, &step.applied.outcome) else {
        return Ok(());
    };
    let is_new = !step.before.sessions.contains_key(&allowance.session);
    let is_allowed =
        step.after.self_borrowed(borrow.license) <= step.after.seat_rules(borrow.license).self_borrow as usize;
    let limit = Span::from_secs(step.after.borrow_days(allowance.license) * 86_400);
    let holder = step.after.session(allowance.session).map(|session| session.holder);
    let mut on_seat = step
        .after
        .sessions_of(allowance.license, None)
        .filter(|other| Some(other.holder) == holder);
    let is_alone =
        on_seat.all(|other| other.fingerprint == allowance.fingerprint || step.after.loan(other.no).is_none());
    let holds = is_alone
        && (is_allowed || !is_new || borrow.lent.is_some())
        && step
            .after
            .loan(allowance.session)
            .is_some_and(|loan| loan.license == borrow.license)
        && allowance.fingerprint == *borrow.fingerprint
        && allowance.grace_until.since(step.after.at()) <= limit;
    require("NeverOversold", holds, || format!("{allowance:?} for {borrow:?}"))
}

/// NeverExpiredEarly: a borrowed session keeps its deadline. Before its token expires, it ends only if the loan is
/// returned, replaced or written off, or if a site's new grant has too few seats even for the loans.
pub(crate) fn loans_outlast_their_tokens(step: Step<'_>) -> Verdict {
    let has_expired = |it: &Session| it.deadline <= step.after.session_time() && it.grace_until <= step.after.at();
    for before in step.before.loans.iter().filter_map(|no| step.before.sessions.get(no)) {
        let holds = match (step.after.session(before.no), &step.proposal.command) {
            (Some(after), _) => after.deadline == before.deadline && step.after.loan(before.no).is_some(),
            (None, Command::EndLoan { session, .. }) => *session == before.no,
            (None, _) if is_extended(step, before) => true,
            (None, Command::Tick) if has_expired(before) => true,
            (None, _) if ends_beyond_grant(step) => {
                has_only_loans(step.after, before.license) || is_beyond_granted_units(step, before.license, before.no)
            }
            (None, _) => has_expired(before),
        };
        require("NeverExpiredEarly", holds, || {
            format!("{:?} changed the borrowed {before:?}", step.proposal.command)
        })?;
    }
    Ok(())
}

/// Whether a loan of the same machine has taken the place of `old`, for at least as long.
fn is_extended(step: Step<'_>, old: &Session) -> bool {
    let request = step.proposal.command.seat_request();
    let (Some(request), Outcome::Granted(new)) = (request, &step.applied.outcome) else {
        return false;
    };
    request.replaces == Some(old.no)
        && step.after.loan(new.session).is_some()
        && new.fingerprint == old.fingerprint
        && new.grace_until >= old.grace_until
}

/// Whether every seat in use of a pool is borrowed.
fn has_only_loans(ledger: &Ledger, pool: LicenseId) -> bool {
    let borrowed = || {
        ledger
            .loans_of(pool, None)
            .filter_map(|loan| ledger.session(loan.session))
    };
    ledger
        .sessions_of(pool, None)
        .all(|session| borrowed().any(|loan| loan.holder == session.holder))
}
