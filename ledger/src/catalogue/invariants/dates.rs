//! The invariants of signed tokens and permits, and of the dates of licenses.

use crate::activation::OVER_SEATS_FOR;
use crate::activation::invariants::{begun, is_stopped, turnover_before};
use crate::catalogue::{FALLS_BACK_WITHIN, FirstUse, LicenseStatus};
use crate::command::Command;
use crate::id::{ActivationNo, LicenseId};
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::Step;
use crate::ledger::Ledger;
use crate::outcome::{Allowance, Outcome};
use crate::time::At;

/// A token or a permit that a step has issued.
#[derive(Debug, Clone, Copy)]
struct Signed {
    license: LicenseId,
    activation: Option<ActivationNo>,
    until: At,
}

fn signed(step: Step<'_>) -> Vec<Signed> {
    let token = |allowance: &Allowance| Signed {
        license: allowance.license,
        activation: step
            .after
            .session(allowance.session)
            .and_then(|session| ActivationNo::of_holder(session.holder)),
        until: allowance.grace_until,
    };
    match &step.applied.outcome {
        Outcome::Granted(allowance) => vec![token(allowance)],
        Outcome::Beats(beats) => beats.iter().flatten().map(|allowance| token(allowance)).collect(),
        Outcome::Permitted(permit) => vec![Signed {
            license: permit.license,
            activation: Some(permit.activation),
            until: permit.until.unwrap_or(At::MAX),
        }],
        _ => Vec::new(),
    }
}

/// The end of a license with its late period; [`At::MAX`] if it has none.
pub(crate) fn last_moment(ledger: &Ledger, license: LicenseId) -> At {
    let end = ledger.license(license).and_then(|license| license.expires_at);
    end.map_or(At::MAX, |end| end.after(ledger.dates(license).late))
}

/// The latest end of a license's tokens and permits.
pub(crate) fn last_signed(ledger: &Ledger, license: LicenseId) -> At {
    let (end, terms) = (last_moment(ledger, license), ledger.catalogue.known_terms(license));
    (terms.settings.falls_back_to).map_or(end, |_| end.after(FALLS_BACK_WITHIN))
}

/// SignedWithinTerms: no token or permit is valid beyond [`last_signed`]. For an activation,
/// none is valid beyond the trial's end, the plan's offline time or the row's `permit_until`, and none is issued after
/// the activation has lost its seat.
pub(crate) fn signed_within_terms(step: Step<'_>) -> Verdict {
    let after = step.after;
    for one in signed(step) {
        let is_covered = |no| {
            let row = after.activation(one.license, no)?;
            let offline = after.activation_terms_of(one.license)?.offline_for;
            let ends = [
                Some(row.permit_until),
                row.trial_ends_at,
                offline.map(|span| after.at().after(span)),
            ];
            let is_within = ends.into_iter().flatten().all(|end| one.until <= end);
            Some(is_within && one.until > after.at() && is_usable(after, one.license) && !is_stopped(after, row))
        };
        let holds = one.until <= last_signed(after, one.license)
            && one.activation.is_none_or(|no| is_covered(no) == Some(true));
        require("SignedWithinTerms", holds, || format!("{one:?} at {:?}", after.at()))?;
    }
    for row in begun(step) {
        let trial = after.activation_terms_of(row.license).and_then(|terms| terms.trial);
        let end = match &step.proposal.command {
            Command::CheckPermit(check) => trial.and(check.presented.ends_at),
            _ => trial.map(|span| after.at().after(span)),
        };
        let is_given = signed(step).iter().any(|one| one.activation == Some(row.no));
        let holds = is_given && row.trial_ends_at == end && trial.is_some() == end.is_some();
        require("SignedWithinTerms", holds, || format!("{row:?} has begun"))?;
    }
    builds_are_covered(step)?;
    excess_ends(step)
}

/// A build that was released after the license's updates ended gets no new session and no permit.
fn builds_are_covered(step: Step<'_>) -> Verdict {
    let Some(request) = step.proposal.command.acquire() else {
        return Ok(());
    };
    let is_new = match &step.applied.outcome {
        Outcome::Granted(allowance) => allowance.session.get() == step.applied.seq.get(),
        outcome => matches!(outcome, Outcome::Permitted(_)),
    };
    let dates = request.released.zip(step.after.dates(request.license).updates_until);
    let holds = !is_new || dates.is_none_or(|(released, until)| released <= until);
    require("SignedWithinTerms", holds, || {
        format!("(released, updates until) is {dates:?}")
    })
}

/// The grace period for having more activations than seats starts with its full length, and moves only when
/// the license leaves a free plan.
fn excess_ends(step: Step<'_>) -> Verdict {
    let rows = step.after.activations.turnover.iter();
    rows.filter(|_| step.after.site().is_none()).try_for_each(|row| {
        let whole = step.after.session_time().after(OVER_SEATS_FOR);
        let expected = turnover_before(step, row.license).over_seats_until.unwrap_or(whole);
        let was_free = (step.before.licenses.get(&row.license)).is_some_and(|it| it.statements.free.is_some());
        let holds = (row.over_seats_until).is_none_or(|until| until == expected || (was_free && until == whole));
        require("SignedWithinTerms", holds, || format!("{row:?}, not {expected:?}"))
    })
}

/// TermStartsOnce: a term from first use starts with the license's first token or permit, and with nothing else. After
/// that, its end moves only if an operator changes it, or if the cluster clock was wrong at the term's start and is
/// corrected. If the clock is set back, such a term keeps its remaining time, including its late period.
pub(crate) fn term_starts_once(step: Step<'_>) -> Verdict {
    let (after, at) = (step.after, step.after.at());
    for (license, was) in &step.before.licenses {
        let (dates, end) = (
            after.dates(*license),
            after.license(*license).and_then(|row| row.expires_at),
        );
        // An undo returns the term that an end has replaced.
        let is_undone = was.dates.term.is_none() && matches!(step.proposal.command, Command::UndoChange { .. });
        let is_free = was.statements.free.is_some() || after.fallen_back(*license).is_some();
        let Some(term) = dates.term.filter(|_| !is_undone && !is_free) else {
            continue;
        };
        let is_signed = signed(step).iter().any(|one| one.license == *license);
        let holds = match (was.dates.term.map(|term| term.started_at), term.started_at) {
            (None, _) | (Some(Some(_)), None) => false,
            (Some(None), None) => end.is_none() && !is_signed,
            (Some(None), Some(_)) => {
                let known = match &step.proposal.command {
                    Command::CheckPermit(check) => check.presented.ends_at,
                    _ => None,
                };
                is_signed && end == Some(at.after(term.length).min(known.unwrap_or(At::MAX)))
            }
            (Some(Some(start)), Some(new_start)) => {
                let by = step.caught_up(start);
                let (start, old_end) = (start.after(by), was.row.expires_at.map(|end| end.after(by)));
                if step.is_set_back_before(start) {
                    let remained = old_end.map(|end| end.after(was.dates.late).since(step.before.at.max(step.at)));
                    remained == Some(last_moment(after, *license).since(at))
                } else {
                    (new_start, end) == (start, old_end)
                }
            }
        };
        let keeps_length = was.dates.term.is_some_and(|was| was.length == term.length);
        require("TermStartsOnce", holds && keeps_length, || {
            format!("{was:?} became {term:?} until {end:?} at {at:?}")
        })?;
    }
    Ok(())
}

/// FirstUseOnce: a license that records its first use does so with its first token or permit, and with nothing else.
/// Updates that count from the first use start then, unless they have an end. They move when a clock that lagged then
/// catches up, unless the same step changes the license.
pub(crate) fn first_use_once(step: Step<'_>) -> Verdict {
    let (after, at) = (step.after, step.after.at());
    step.before.licenses.iter().try_for_each(|(license, was)| {
        let is_signed = signed(step).iter().any(|one| one.license == *license);
        let holds = match (was.first_use, after.first_use(*license)) {
            (Some(FirstUse::Waiting { .. }), Some(FirstUse::Waiting { .. })) => !is_signed,
            (Some(FirstUse::Waiting { updates }), Some(FirstUse::At(used))) => {
                let until = was.dates.updates_until.or(updates.map(|length| at.after(length)));
                is_signed && used == at && after.dates(*license).updates_until == until
            }
            (Some(FirstUse::At(used)), now) if was.has_first_updates => {
                let until = was.dates.updates_until.map(|end| end.after(step.caught_up(used)));
                let is_changed = after.license(*license).is_none_or(|row| row.version != was.row.version);
                now == was.first_use && (is_changed || after.dates(*license).updates_until == until)
            }
            (before, now) => before == now,
        };
        require("FirstUseOnce", holds, || {
            format!("{was:?} became {:?}", after.first_use(*license))
        })
    })
}

/// RedeemedOnce: a license that has moved to another customer is not redeemable.
pub(crate) fn redeemed_once(step: Step<'_>) -> Verdict {
    step.before.licenses.iter().try_for_each(|(license, was)| {
        let holds = step.after.is_license_of(was.row.customer, *license) || !step.after.is_redeemable(*license);
        require("RedeemedOnce", holds, || format!("{license} is still redeemable"))
    })
}

/// How many terms, and how many periods of updates, started in a step.
pub(crate) fn terms_started(step: Step<'_>) -> usize {
    let waiting = step
        .before
        .licenses
        .iter()
        .filter(|(_, was)| was.dates.waiting_term().is_some());
    let terms = waiting.filter_map(|(license, _)| step.after.dates(*license).term?.started_at);
    let started = step.before.licenses.iter().filter(|(license, was)| {
        let waited = matches!(was.first_use, Some(FirstUse::Waiting { updates: Some(_) }));
        waited && was.dates.updates_until.is_none() && !step.after.is_unused(**license)
    });
    terms.count() + started.count()
}

pub(crate) fn is_usable(ledger: &Ledger, license: LicenseId) -> bool {
    ledger.license(license).is_some_and(|license| {
        let is_over = last_moment(ledger, license.id) <= ledger.at();
        license.status == LicenseStatus::Active && !is_over && license.starts_at <= ledger.at()
    })
}
