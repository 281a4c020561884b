//! The invariants of statements. Those about a license's whole life are in `tests/sale/lives.rs`.

use crate::catalogue::{License, LicenseStatus};
use crate::command::Command;
use crate::document::LicenseChange;
use crate::id::LicenseId;
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::{LicenseBefore, Step};
use crate::ledger::Ledger;
use crate::sale::{Cause, Statement, Suspension, Terms};
use crate::time::At;
use crate::version::Feature;

/// RowFollowsStatements: a license's row has the terms that follow from its statements.
pub(crate) fn row_follows_statements(ledger: &Ledger) -> Verdict {
    let stands = |license: &&License| !matches!(license.status, LicenseStatus::Revoked { .. });
    ledger.licenses(None).filter(stands).try_for_each(|license| {
        let (dates, statements) = (ledger.catalogue.own_dates(license.id), ledger.statements(license));
        let row = Terms {
            plan: license.plan,
            seats: license.seats,
            expires_at: license.expires_at,
            late: dates.late,
            updates_until: dates.updates_until,
            status: license.status.clone(),
        };
        require("RowFollowsStatements", row == statements.terms(), || {
            format!("{row:?} does not follow from {statements:?}")
        })
    })
}

/// LiftsOnlyItsOwn: a suspension ends only if its source says so. Staff can override the others, but not remove them.
pub(crate) fn lifts_only_its_own(step: Step<'_>) -> Verdict {
    let command = license_command(&step.proposal.command);
    for (id, was) in &step.before.licenses {
        let license = step.after.catalogue.known_terms(*id).license;
        let statements = match &command {
            _ if matches!(license.status, LicenseStatus::Revoked { .. }) => continue,
            _ if !step.after.supports(Feature::Sales) => continue,
            Command::StateLicense(state) if state.license.license.id() == *id => state.statements.clone(),
            Command::ReinstateLicense { license } if license == id => vec![Statement::Reinstate { all: true }],
            Command::UndoChange { license, .. } if license == id => vec![Statement::Reinstate { all: true }],
            _ if command.installs_grant() => vec![Statement::Suspended(Cause::NotGranted, false)],
            _ => Vec::new(),
        };
        let remaining = step.after.statements(license).suspensions;
        for &Suspension {
            cause, is_overridden, ..
        } in &was.statements.suspensions
        {
            let is_lifted = statements.iter().any(|statement| match *statement {
                Statement::Suspended(own, false) => own == cause,
                Statement::Reinstate { .. } => cause.is_staffs(),
                _ => false,
            });
            let may_override = is_overridden || statements.contains(&Statement::Reinstate { all: true });
            let stays = |it: &Suspension| it.cause == cause && (may_override || !it.is_overridden);
            require("LiftsOnlyItsOwn", is_lifted || remaining.iter().any(stays), || {
                format!("{command:?} has lifted {cause:?}")
            })?;
        }
    }
    Ok(())
}

/// FallsBackOnlyAfterItsEnd: a license gets the free plan only after its end, and not if it is stopped, unredeemed or
/// at a site, or if another license of its customer and product has fallen back. It keeps the plan only while it has ended.
pub(crate) fn falls_back_only_after_its_end(step: Step<'_>) -> Verdict {
    let after = step.after;
    let fallen = || after.licenses(None).filter(|it| after.fallen_back(it.id).is_some());
    let owner = |it: &License| (it.customer, after.catalogue.known_terms(it.id).product.id);
    fallen().filter(|it| !it.is_revoked()).try_for_each(|license| {
        let (id, statements) = (license.id, after.statements(license));
        let was_free = (step.before.licenses.get(&id)).is_some_and(|was| was.statements.free.is_some());
        let may_begin = license.status == LicenseStatus::Active
            && !after.is_redeemable(id)
            && !after.is_at_site(id)
            && fallen().filter(|other| owner(other) == owner(license)).count() == 1;
        let end = statements.paid_terms().expires_at.unwrap_or(At::MAX);
        let holds = end <= after.at() && !statements.is_contested && (was_free || may_begin);
        require("FallsBackOnlyAfterItsEnd", holds, || {
            format!("{statements:?} at {:?}", after.at())
        })
    })
}

/// How many more audit leaves a step may have, because licenses were reduced, or have got or lost the free plan.
pub(crate) fn timed_leaves(step: Step<'_>) -> usize {
    let is_changed = |(id, was): &(&LicenseId, &LicenseBefore)| {
        was.statements.free.as_ref().map(|it| it.plan) != step.after.fallen_back(**id).map(|it| it.plan)
            || (was.statements.next.is_some() && step.after.sales.stored(**id).is_none_or(|it| it.next.is_none()))
    };
    4 * step.before.licenses.iter().filter(is_changed).count()
}

/// A command, or the statements that it makes together with documents.
pub(crate) fn license_command(command: &Command) -> Command {
    if let Command::WriteDocuments(write) = command
        && let Some(state @ LicenseChange::State(_)) = &write.license
    {
        return state.clone().into();
    }
    command.clone()
}

/// For a command with statements, or an undo: the least number of audit leaves, and how many more it may have. Each value
/// that has changed needs a leaf; those that the command names may have one.
pub(crate) fn leaves(step: Step<'_>) -> Option<(usize, usize)> {
    let (id, settings) = match license_command(&step.proposal.command) {
        Command::StateLicense(state) => (state.license.license.id(), state.license.settings.len()),
        Command::UndoChange { license, .. } => (license, 0),
        _ => return None,
    };
    let (row, dates) = (step.after.license(id)?, step.after.dates(id));
    let Some(was) = step.before.licenses.get(&id) else {
        return Some((1 + settings, 2));
    };
    let is_active = |license: &License| license.status == LicenseStatus::Active;
    let has_new_dates = (dates.updates_until, dates.late) != (was.dates.updates_until, was.dates.late);
    let differences = [
        has_new_dates,
        has_new_dates || (row.plan, row.seats, row.key) != (was.row.plan, was.row.seats, was.row.key),
        row.expires_at != was.row.expires_at,
        is_active(row) != is_active(&was.row),
    ];
    let (changed, is_new) = (
        differences.iter().filter(|it| **it).count(),
        row.version != was.row.version,
    );
    Some((changed.max(is_new.into()), usize::from(is_new) * (1 + settings)))
}
