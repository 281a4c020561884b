//! The invariants of activations: each machine has at most one, only certain commands end one, and ending one costs a
//! move.

use std::collections::BTreeSet;

use crate::activation::{Activation, Mover, Part, ReturnedPermits, Turnover};
use crate::catalogue::OldKey;
use crate::command::Command;
use crate::id::{ActivationNo, LicenseId};
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::Step;
use crate::ledger::Ledger;
use crate::outcome::{Outcome, Rejection};
use crate::sale::invariants::license_command;
use crate::seat::SeatRequest;
use crate::seat::invariants::seats::seats_now;
use crate::time::{At, SessionTime, Span};
use crate::version::Feature;

/// OneActivationPerMachine: no two activations of a license have the same hardware or, if they have no hardware, the
/// same fingerprint. On a license with activations, every session belongs to an activation and is not a loan. On other
/// licenses, no session belongs to an activation.
pub(crate) fn one_activation_per_machine(ledger: &Ledger) -> Verdict {
    let mut seen = BTreeSet::new();
    for row in ledger.activations.rows.iter() {
        let [system, board, network] = row.hardware.0;
        let names = match row.hardware.0.iter().flatten().count() {
            0 => vec![([None; 3], Some(row.fingerprint))],
            1 | 2 => vec![(row.hardware.0, None)],
            _ => vec![
                ([system, board, None], None),
                ([system, None, network], None),
                ([None, board, network], None),
            ],
        };
        let is_alone = names.into_iter().all(|name| seen.insert((row.license, name)));
        require("OneActivationPerMachine", is_alone, || {
            format!("{row:?} is a second one")
        })?;
    }
    ledger.sessions(None).try_for_each(|session| {
        let holds = match ledger.activation_terms_of(session.license) {
            Some(_) => {
                ledger.activations.of_holder(session.license, session.holder).is_some()
                    && ledger.loan(session.no).is_none()
            }
            None => ActivationNo::of_holder(session.holder).is_none(),
        };
        require("OneActivationPerMachine", holds, || {
            format!("{session:?} is of the wrong kind")
        })
    })
}

/// PermitKeepsItsSeat, checked on the stored rows: no activation is scheduled to be freed before its permit ends.
pub(crate) fn permits_end_first(ledger: &Ledger) -> Verdict {
    ledger.activations.rows.iter().try_for_each(|row| {
        let holds = row.frees_at == SessionTime::MAX
            || row.permit_until.since(ledger.at()) <= row.frees_at.since(ledger.session_time());
        require("PermitKeepsItsSeat", holds, || {
            format!("{row:?} at {:?}, {:?}", ledger.at(), ledger.session_time())
        })
    })
}

/// PermitKeepsItsSeat: an activation ends only in one of these ways:
///
/// - An accepted command names it.
/// - The license's key is replaced together with its sessions, or the license moves to a plan with floating seats.
/// - It is an ended trial, and a new trial needs its row because the license is full.
/// - At a site, its machine sends a check for a revoked pool.
/// - Its machine has been silent for too long.
///
/// If the permit may still be valid at that point, the activation leaves an offline app.
pub(crate) fn permit_keeps_its_seat(step: Step<'_>) -> Verdict {
    let (after, command) = (step.after, &step.proposal.command);
    for row in step.before.activations.values() {
        let holds = match after.activation(row.license, row.no) {
            Some(kept) => {
                let is_extended = matches!(command, Command::ExtendTrial { activation, .. } if *activation == row.no);
                let by = step.caught_up(row.activated_at);
                // When the cluster clock catches up, a trial that began during the lag keeps the plan's full length,
                // but gets no more than that.
                let length = after.activation_terms_of(row.license).and_then(|terms| terms.trial);
                let whole = row.activated_at.after(by).after(length.unwrap_or_default());
                let end = row.trial_ends_at.map(|end| whole.clamp(end, end.after(by)));
                let is_trial_kept =
                    is_extended || step.is_set_back_before(row.activated_at.after(by)) || kept.trial_ends_at == end;
                is_trial_kept && (kept.permit_until >= row.permit_until || step.set_back_to().is_some())
            }
            None => may_end(step, row) && is_shown(step, row),
        };
        require("PermitKeepsItsSeat", holds, || {
            format!("{command:?} with {:?} changed {row:?}", step.applied.outcome)
        })?;
    }
    Ok(())
}

fn may_end(step: Step<'_>, row: &Activation) -> bool {
    let (after, license) = (step.after, row.license);
    match (&license_command(&step.proposal.command), &step.applied.outcome) {
        _ if was_closed(step, row) => true,
        (Command::CheckPermit(check), Outcome::Rejected(Rejection::LicenseRevoked { .. })) => {
            let is_own = row.hardware.is_same(&check.hardware) || row.no == check.presented.activation;
            after.site().is_some() && check.license == license && is_own
        }
        (_, Outcome::Rejected(_)) => false,
        (Command::Tick, _) => row.frees_at <= after.session_time() && row.permit_until <= after.at(),
        (Command::EndActivation(end), _) => {
            (end.license, end.activation) == (license, row.no) && (end.by == Mover::Staff || !after.is_trial(license))
        }
        (Command::ReplaceKey(replace), _) => {
            (replace.license, replace.old) == (license, OldKey::EndsWithSessions) && !after.is_trial(license)
        }
        (
            Command::UpdateLicense(_)
            | Command::SetLicense(_)
            | Command::PutLicense(_)
            | Command::StateLicense(_)
            | Command::UndoChange { .. }
            | Command::PutGrant(_)
            | Command::PutGrantPart(_)
            | Command::InstallGrant(_)
            | Command::InstallGrantWith(_)
            | Command::InstallGrantWithUnits(_),
            _,
        ) => after.activation_terms_of(license).is_none(),
        (command, _) => {
            let is_named = command.acquire().and_then(|request| request.permit?.replaces) == Some(row.no);
            let gave_seat = after
                .activation(license, ActivationNo::new(step.applied.seq.get()))
                .is_some();
            let is_full = of(after, license).count() >= limit_now(after, license) as usize;
            gave_seat && row.trial_ends_at.map_or(is_named, |end| end <= after.at() && is_full)
        }
    }
}

/// Whether an earlier command has ended an activation together with its key.
fn was_closed(step: Step<'_>, row: &Activation) -> bool {
    row.no.get() < turnover_before(step, row.license).closed_by.get()
}

/// Whether the permit of an ended activation is accounted for: it was returned, has expired, or is counted as an
/// offline app.
fn is_shown(step: Step<'_>, row: &Activation) -> bool {
    let after = step.after;
    if matches!(step.proposal.command, Command::EndActivation(end) if end.is_returned) && !was_closed(step, row) {
        let returned = after.activations.returned.get(row.license);
        !after.supports(Feature::CountedPermits)
            || row.permit_until <= after.at()
            || returned
                .is_some_and(|it| it.ends.contains(&row.permit_until) || it.ends.len() == ReturnedPermits::COUNTED_MAX)
    } else if row.permit_until == At::MAX {
        after.turnover(row.license).endless_ghosts > turnover_before(step, row.license).endless_ghosts
    } else {
        let offline_app = after.offline_apps.get(row.license, row.no.holder());
        let is_presented =
            matches!(&step.proposal.command, Command::CheckPermit(check) if check.presented.activation == row.no);
        row.permit_until <= after.at()
            || is_presented
            || offline_app.is_some_and(|offline_app| offline_app.grace_until == row.permit_until)
    }
}

/// MovesAreBounded: each activation that an application or the portal ends costs that caller one move, unless the
/// license has more activations than seats. A new key costs one move for each permit that stays valid. Nothing else
/// changes the moves, and a caller never spends more moves than one period refills.
pub(crate) fn moves_are_bounded(step: Step<'_>) -> Verdict {
    let (after, now) = (step.after, step.after.session_time());
    let mover = match &step.proposal.command {
        Command::EndActivation(end) => Some(end.by),
        Command::ReplaceKey(_) if after.supports(Feature::CountedPermits) => Some(after.mover(step.proposal.actor)),
        command => command.acquire().map(|_| Mover::Application),
    };
    for license in after.licenses(None).map(|license| license.id) {
        let (was, is) = (turnover_before(step, license), after.turnover(license));
        let is_own = |row: &&Activation| row.license == license && !was_closed(step, row);
        let spent = if is.closed_by == was.closed_by {
            let has_moved = !after.is_trial(license)
                && ended(step).any(|row| is_own(&row))
                && step.before.seats[&license].in_use <= limit_now(after, license);
            u64::from(has_moved)
        } else {
            let rows = step.before.activations.values().filter(is_own);
            rows.filter(|row| row.permit_until > after.at()).count() as u64
        };
        for (by, was, is) in [
            (Mover::Application, was.key_moves_full_at, is.key_moves_full_at),
            (Mover::Portal, was.portal_moves_full_at, is.portal_moves_full_at),
        ] {
            let holds = match allowance_of_moves(after, license).filter(|_| spent > 0 && mover == Some(by)) {
                Some((limit, cost)) => {
                    is == was.max(now).after(Span::from_ms(spent * cost.ms()))
                        && is.since(now).ms() <= limit * cost.ms()
                }
                None => is == was,
            };
            require("MovesAreBounded", holds, || {
                format!("the moves of {by:?} were full at {was:?}, and are at {is:?}")
            })?;
        }
    }
    Ok(())
}

/// The number of moves per period, and the time in which one move refills.
pub(crate) fn allowance_of_moves(ledger: &Ledger, license: LicenseId) -> Option<(u64, Span)> {
    let terms = ledger.activation_terms_of(license)?;
    let limit = u64::from(terms.moves.unwrap_or(seats_now(ledger, license).max(5)));
    Some((limit, Span::from_ms((terms.moves_period.ms() / limit.max(1)).max(1))))
}

pub(crate) fn turnover_before(step: Step<'_>, license: LicenseId) -> Turnover {
    let stored = step.before.turnover.iter().find(|row| row.license == license);
    stored.copied().unwrap_or(Turnover::new(license))
}

/// The activations that ended in a step.
pub(crate) fn ended(step: Step<'_>) -> impl Iterator<Item = &Activation> {
    let before = step.before.activations.values();
    before.filter(move |row| step.after.activation(row.license, row.no).is_none())
}

/// The activations that began in a step.
pub(crate) fn begun(step: Step<'_>) -> impl Iterator<Item = &Activation> {
    let after = step.after.activations.rows.iter();
    after.filter(move |row| !step.before.activations.contains_key(&(row.license, row.no)))
}

/// The activations of a license, the oldest first.
pub(crate) fn of(ledger: &Ledger, license: LicenseId) -> impl Iterator<Item = &Activation> {
    ledger.activations_of(license, None)
}

/// The seats of a license with its overage.
pub(crate) fn limit_now(ledger: &Ledger, license: LicenseId) -> u32 {
    seats_now(ledger, license).saturating_add(ledger.seats(license).map_or(0, |seats| seats.overage))
}

/// Whether older activations take all seats of the license; after a fall back, those that were used later.
pub(crate) fn is_beyond_seats(ledger: &Ledger, row: &Activation) -> bool {
    let comes_first = |other: &&Activation| match ledger.fallen_back(row.license) {
        Some(_) => (other.seen_at, other.no) > (row.seen_at, row.no),
        None => other.no < row.no,
    };
    let ahead = of(ledger, row.license).filter(comes_first).count();
    row.trial_ends_at.is_none() && ahead >= limit_now(ledger, row.license) as usize
}

/// Whether an activation's machine must stop: older activations take all seats, and the license's time to reduce its
/// activations has ended.
pub(crate) fn is_stopped(ledger: &Ledger, row: &Activation) -> bool {
    let until = ledger.turnover(row.license).over_seats_until;
    let has_no_time = ledger.site().is_some() || ledger.fallen_back(row.license).is_some();
    is_beyond_seats(ledger, row) && (has_no_time || until.is_none_or(|until| until <= ledger.session_time()))
}

/// The activation of the machine that sent an acquire.
pub(crate) fn own<'a>(ledger: &'a Ledger, request: &SeatRequest<'_>) -> Option<&'a Activation> {
    let all = || of(ledger, request.license);
    let claimed = all().find(|row| row.fingerprint == Part::of(request.by_fingerprint));
    let Some(permit) = request.permit else { return claimed };
    let measured = all().find(|row| row.hardware.is_same(&permit.hardware));
    measured.or(claimed.filter(|row| row.hardware.is_empty()))
}
