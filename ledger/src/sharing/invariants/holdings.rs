//! The invariants of what sessions, loans and offline apps hold.

use crate::catalogue::LicenseStatus;
use crate::command::Command;
use crate::erasure::Personal;
use crate::id::{LicenseId, SessionNo};
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::Step;
use crate::ledger::Ledger;
use crate::outcome::{Allowance, Outcome};
use crate::seat::EndCause;
use crate::sharing::invariants::count::{Excess, Shares, amounts, granted, plain_seat, used_by_pools};
use crate::sharing::invariants::sums::{Sums, Use};
use crate::sharing::{Charge, Counter, Tenure};
use crate::site::invariants::{ended_additions, ends_beyond_grant, least_room};
use crate::version::Feature;

/// UnitsNeverOversold: no command raises the use of a unit above its amount. Only a grant adds a use, and no use
/// changes while its session lives.
pub(crate) fn units_never_oversold(step: Step<'_>) -> Verdict {
    for row in step.after.sharing.holdings.rows.iter() {
        let before = use_before(step, row.license, row.session);
        let is_valid = before.map_or_else(
            || new_grant(step).is_some_and(|grant| grant.session == row.session),
            |before| {
                let remaining = remaining_charges(step, row.session, before);
                row.demand.charges.iter().all(|charge| remaining.contains(charge))
            },
        );
        require("UnitsNeverOversold", is_valid, || format!("{row:?} was {before:?}"))?;
    }
    require_none("UnitsNeverOversold", step, |excess| matches!(excess, Excess::Use(_)))
}

/// CommitmentsWithinAmount: no grant raises the use plus the unused part of the reservations above the amount. No grant
/// counts more under its reservations than it takes in total.
pub(crate) fn commitments_within_amount(step: Step<'_>) -> Verdict {
    if let Some(row) = new_grant(step).and_then(|grant| step.after.holding(grant.session)) {
        for charge in row.demand.unit_charges() {
            let parts = row.demand.charges.iter().filter(|it| it.is_part_of(&charge.counter));
            let reserved: u64 = parts.map(|part| u64::from(part.count)).sum();
            require("CommitmentsWithinAmount", reserved <= charge.count.into(), || {
                format!("{row:?}")
            })?;
        }
    }
    require_none("CommitmentsWithinAmount", step, |excess| {
        matches!(excess, Excess::Commitment(_))
    })
}

/// ReservationsServeTheirOwn: from version 4, a new session counts only under reservations that its request matches.
pub(crate) fn reservations_serve_their_own(step: Step<'_>) -> Verdict {
    let (after, request) = (step.after, step.proposal.command.seat_request());
    let row = new_grant(step).and_then(|grant| after.holding(grant.session));
    let Some((row, request)) = row.zip(request).filter(|_| after.supports(Feature::SystemUsers)) else {
        return Ok(());
    };
    let asked = after.demand(after.catalogue.known_terms(row.license), &request);
    let matched: Vec<_> = asked
        .into_iter()
        .flatten()
        .flat_map(|it| it.charges)
        .map(|it| it.reserve)
        .collect();
    let is_own = |charge: &Charge| charge.reserve.is_none() || matched.contains(&charge.reserve);
    require(
        "ReservationsServeTheirOwn",
        row.demand.charges.iter().all(is_own),
        || format!("{row:?}"),
    )
}

/// MaximaHold: no grant raises the use under a rule above that rule's maximum.
pub(crate) fn maxima_hold(step: Step<'_>) -> Verdict {
    require_none("MaximaHold", step, |excess| matches!(excess, Excess::Maximum(_)))
}

/// RefusalChangesNoCount: a request that is refused or waits takes nothing, and ends only what has expired.
pub(crate) fn refusal_changes_no_count(step: Step<'_>) -> Verdict {
    if !matches!(step.applied.outcome, Outcome::Rejected(_) | Outcome::Queued(_)) {
        return Ok(());
    }
    let Step { before, after, .. } = step;
    let has_new = after.holding(SessionNo::new(step.applied.seq.get())).is_some();
    require("RefusalChangesNoCount", !has_new, || "it holds units".to_owned())?;
    for (no, one) in before.shares.values().flat_map(|shares| &shares.uses) {
        let stays = match one.tenure {
            Tenure::OfflineApp { until } => until <= after.at() || after.holding(*no).is_some(),
            // A repeated acquire is a heartbeat, and ends its session if the license cannot be used.
            _ if matches!(cause(after, *no), Some(EndCause::LicenseEnded)) => true,
            _ => after.session(*no).is_some() || before.sessions[no].deadline <= after.session_time(),
        };
        require("RefusalChangesNoCount", stays, || format!("{no} has lost {one:?}"))?;
    }
    Ok(())
}

/// OfflineAppsKeepTheirUnits: a session keeps its units while it is live, and after it expires until its grace period
/// ends. Only three things free the units earlier: the session's release, a grant that replaces it, or a smaller grant
/// at a site. A revoked session may also keep its units, until its next heartbeat or until staff revoke it. No other
/// ended session keeps any.
pub(crate) fn offline_apps_keep_their_units(step: Step<'_>) -> Verdict {
    let Step { before, after, .. } = step;
    for (no, one) in before.shares.values().flat_map(|shares| &shares.uses) {
        let charges = remaining_charges(step, *no, one);
        let units: Vec<_> = charges.iter().filter(|it| !it.is_of_seat()).collect();
        let is_revoked = matches!(cause(after, *no), Some(EndCause::Revoked { .. }));
        let until = match one.tenure {
            Tenure::OfflineApp { until } => Some(until),
            _ if after.session(*no).is_some() => None,
            _ if is_revoked => after.holding(*no).map(|_| before.sessions[no].grace_until),
            _ => (cause(after, *no) == Some(&EndCause::Expired)).then(|| before.sessions[no].grace_until),
        };
        let is_ended_early = match &step.proposal.command {
            Command::Release { session } => session == no,
            Command::Heartbeat { sessions } => is_revoked && sessions.contains(no),
            Command::RevokeSession { session, .. } => {
                is_revoked && session == no && after.is_staff(step.proposal.actor)
            }
            _ if ends_beyond_grant(step) => true,
            _ => replaced(step) == Some(*no),
        };
        let is_valid = match (after.holding(*no), until) {
            (None, _) if units.is_empty() => true,
            (None, None) => after.session(*no).is_none(),
            (None, Some(until)) => until <= after.at() || is_ended_early,
            (Some(row), None) => after.session(*no).is_some() && row.demand.charges == charges,
            (Some(row), Some(until)) => {
                let is_offline_app = matches!(row.tenure, Tenure::OfflineApp { until: own } if own == until || step.set_back_to().is_some());
                is_offline_app && row.demand.charges.iter().eq(units)
            }
        };
        require("OfflineAppsKeepTheirUnits", is_valid, || {
            format!("{no} had {one:?}, and has {:?}", after.holding(*no))
        })?;
    }
    Ok(())
}

/// The charges that a session must still have after a step. An erasure removes the name under which a per-user,
/// per-host or per-project maximum counts.
fn remaining_charges(step: Step<'_>, no: SessionNo, before: &Use) -> Vec<Charge> {
    let is_done = step.applied.outcome == Outcome::Done && !step.is_remembered();
    let is_erased = matches!(&step.proposal.command, Command::Erase(erase) if is_done && erase.rows.contains(&Personal::Session(no)));
    let remaining = |charge: &Charge| Charge {
        each: charge.each.clone().filter(|_| !is_erased),
        ..charge.clone()
    };
    before.charges.iter().map(remaining).collect()
}

/// WithinGrant, for units: the pools of an allotment together neither have nor use more than the grant.
pub(crate) fn units_within_grant(ledger: &Ledger) -> Verdict {
    for allotment in ledger.site().into_iter().flat_map(|site| &site.allotments) {
        let pools = || allotment.pools.iter().copied();
        let Some(first) = pools().next() else { continue };
        let stands = |pool: &LicenseId| {
            let status = ledger.license(*pool).map(|license| &license.status);
            !matches!(status, Some(LicenseStatus::Revoked { .. }))
        };
        let offered: Vec<_> = pools().filter(stands).flat_map(|pool| amounts(ledger, pool)).collect();
        let used = used_by_pools(ledger, pools());
        let charges = pools().flat_map(|pool| ledger.holdings_of(pool));
        let counters = charges.flat_map(|row| &row.demand.charges).map(|it| &it.counter);
        for counter in counters.chain(offered.iter().map(|(counter, _)| counter)) {
            let has: i64 = offered
                .iter()
                .filter(|(own, _)| own == counter)
                .map(|(_, has)| has)
                .sum();
            let (taken, most) = (used.total(counter), granted(ledger, first, counter));
            let ended = ended_additions(ledger, allotment).filter_map(|it| it.units.get(counter.name()));
            let running_on: i64 = ended.map(|count| i64::from(*count)).sum();
            require(
                "WithinGrant",
                *counter == Counter::Seats || (has <= most && taken <= most + running_on),
                || format!("the pools have {has} and use {taken} of {most} {counter}"),
            )?;
        }
    }
    Ok(())
}

/// Whether a site's grant had to end this session: together with the remaining sessions, it would exceed the granted
/// units. For a loan, only the other loans are counted.
/// If the grant also had too few seats, it is unknown which sessions survived the check of units, so any session with
/// units is accepted.
pub(crate) fn is_beyond_granted_units(step: Step<'_>, license: LicenseId, no: SessionNo) -> bool {
    let allotment = step.after.site().and_then(|site| site.allotment_of(license));
    // Several purchases can end in one tick, and it is unknown which sessions survived the first of them. So the use
    // before the tick is checked instead.
    if let Some(allotment) = allotment.filter(|_| step.proposal.command == Command::Tick) {
        let before = allotment.pools.iter().filter_map(|pool| step.before.shares.get(pool));
        let used = before.fold(Sums::default(), |all, it| all.with(&it.held(), |count| count));
        let mut units = use_before(step, license, no).into_iter().flat_map(|it| &it.charges);
        return allotment.sum(|pool| step.before.seats.get(&pool).map_or(0, |seats| seats.in_use))
            > least_room(step.after, allotment)
            || units.any(|it| !it.is_of_seat() && used.total(&it.counter) > granted(step.after, license, &it.counter));
    }
    let (Some(allotment), Some(ended)) = (allotment, use_before(step, license, no)) else {
        return false;
    };
    let comes_first = |one: &&Use| one.tenure == Tenure::Loan || one.tenure == ended.tenure;
    let used = allotment.pools.iter().fold(Sums::default(), |all, pool| {
        let shares = Shares::of(step.after, *pool);
        let uses = shares.uses.values().filter(comes_first);
        all.with(&Sums::of(uses.chain((*pool == license).then_some(ended))), |count| {
            count
        })
    });
    let seats = allotment.sum(|pool| step.before.seats.get(&pool).map_or(0, |seats| seats.in_use));
    let mut units = ended.charges.iter().filter(|it| it.takes_amount() && !it.is_of_seat());
    units.any(|it| {
        seats > least_room(step.after, allotment) || used.total(&it.counter) > granted(step.after, license, &it.counter)
    })
}

/// The grant of a step that started a session.
pub(crate) fn new_grant(step: Step<'_>) -> Option<&Allowance> {
    match &step.applied.outcome {
        Outcome::Granted(allowance) if allowance.session.get() == step.applied.seq.get() => Some(allowance),
        _ => None,
    }
}

/// The session or offline app that a step's grant has replaced.
pub(crate) fn replaced(step: Step<'_>) -> Option<SessionNo> {
    let new = step.after.session(new_grant(step)?.session)?;
    let no = step.proposal.command.acquire()?.replaces?;
    let (until, was_live) = match use_before(step, new.license, no) {
        Some(one) if one.holder != new.holder => return None,
        Some(&Use {
            tenure: Tenure::OfflineApp { until },
            ..
        }) => (until, false),
        _ => (step.before.sessions.get(&no)?.grace_until, true),
    };
    let was_offline_app = || use_before(step, new.license, no).is_some() && until > step.after.at();
    match cause(step.after, no) {
        Some(EndCause::Replaced) if was_live => Some(no),
        _ => (step.after.session(no).is_none() && was_offline_app()).then_some(no),
    }
}

fn cause(ledger: &Ledger, no: SessionNo) -> Option<&EndCause> {
    ledger.ended_session(no).map(|ended| &ended.cause)
}

fn use_before(step: Step<'_>, license: LicenseId, no: SessionNo) -> Option<&Use> {
    step.before.shares.get(&license)?.uses.get(&no)
}

/// Requires that a step's grant exceeds no limit of the given kind. The grant is compared with the license's state
/// immediately before it, so items that expired in the same step cannot hide an excess.
fn require_none(invariant: &'static str, step: Step<'_>, is_of_kind: impl Fn(&Excess) -> bool) -> Verdict {
    let Some(row) = new_grant(step).and_then(|grant| step.after.holding(grant.session)) else {
        return Ok(());
    };
    let shares = Shares::of(step.after, row.license);
    let old = replaced(step).map(|no| {
        let old = use_before(step, row.license, no).cloned();
        let mut old = old.unwrap_or_else(|| plain_seat(row.holder, Tenure::Session));
        let had_seat = cause(step.after, no) == Some(&EndCause::Replaced);
        old.charges.retain(|it| had_seat || !it.is_of_seat());
        old
    });
    let others = shares.uses.iter().filter(|(no, _)| **no != row.session);
    let before = shares.sums(others.map(|(_, one)| one).chain(&old));
    let excess = shares.exceeded(&before, &shares.held()).into_iter().find(is_of_kind);
    require(invariant, excess.is_none(), || {
        format!("session {} exceeds {excess:?} of {shares:?}", row.session)
    })
}
