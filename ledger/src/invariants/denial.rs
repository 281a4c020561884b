//! The invariant of refusals.

use crate::activation::invariants::{self as activations, allowance_of_moves, is_stopped};
use crate::activation::{CheckPermit, Mover};
use crate::catalogue::HolderPolicy;
use crate::catalogue::invariants::dates::is_usable;
use crate::catalogue::invariants::temporary::has_replaced_key;
use crate::command::Command;
use crate::id::LicenseId;
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::{Step, assigned};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::seat::SeatRequest;
use crate::seat::invariants::machines::{exceeds_computers, may_join};
use crate::sharing::invariants::denial::is_true_of_shares;
use crate::site::invariants::is_true_of_allotment;
use crate::time::Span;

/// HonestDenial: the numbers in a rejection match the ledger, and they justify the rejection.
pub(crate) fn honest_denial(step: Step<'_>) -> Verdict {
    let (after, command) = (step.after, &step.proposal.command);
    let Outcome::Rejected(rejection) = &step.applied.outcome else {
        return Ok(());
    };
    let is_too_new = !after.supports(command.needs()) && matches!(rejection, Rejection::NotAllowed { .. });
    let is_honest = match (command.acquire().as_ref(), command) {
        _ if step.is_remembered() || is_too_new => true,
        (Some(request), _) if after.activation_terms_of(request.license).is_some() => {
            is_true_of_machine(after, request, rejection)
        }
        (Some(request), _) => {
            (is_true(after, request, rejection) || is_true_of_allotment(after, request.license, rejection))
                && after
                    .asker(command)
                    .is_some_and(|holder| is_true_of_shares(after, request, holder, rejection))
        }
        (None, Command::CheckPermit(check)) => is_true_of_permit(after, check, rejection),
        (None, Command::EndActivation(end)) => is_true_of_moves(after, end.license, end.by, rejection),
        (None, _) => true,
    };
    require("HonestDenial", is_honest, || {
        format!(
            "{rejection:?} with {:?}",
            command.acquire().and_then(|request| after.seats(request.license))
        )
    })
}

/// Whether a rejection's statements about an acquire are true for the ledger.
fn is_true(ledger: &Ledger, request: &SeatRequest<'_>, rejection: &Rejection) -> bool {
    let (user, by_address) = (request.user, request.by_address);
    let (Some(seats), Some(license)) = (ledger.seats(request.license), ledger.license(request.license)) else {
        let is_about_the_request = matches!(rejection, Rejection::RequestTooLate | Rejection::RequestIdReused);
        return is_about_the_request || *rejection == (Rejection::NotFound { kind: Kind::License });
    };
    let plan = ledger.plan(license.plan);
    let holder = plan.and_then(|plan| match plan.terms.holder {
        HolderPolicy::Fingerprint => Some(request.by_fingerprint),
        HolderPolicy::FingerprintAndInstance => request.by_instance.or(Some(request.by_fingerprint)),
        HolderPolicy::User => Some(user?.by_user),
        HolderPolicy::UserAndFingerprint => Some(user?.by_user_and_fingerprint),
        HolderPolicy::NamedUser => by_address,
        HolderPolicy::SystemUser | HolderPolicy::SystemUserAndFingerprint => request.holder(plan.terms.holder),
    });
    let own = || {
        let sessions = ledger.sessions_of(request.license, None);
        sessions.filter(|session| may_join(ledger, request, holder, (session.holder, session.no)))
    };
    let sessions = own().count();
    let has_offline_app = ledger
        .offline_apps_of(request.license)
        .any(|offline_app| may_join(ledger, request, holder, (offline_app.holder, offline_app.session)));
    let offline_apps_of_others = ledger.offline_apps_of(request.license).count() - usize::from(has_offline_app);
    match rejection {
        Rejection::SeatLimitReached { limit, in_use, .. } => {
            (*limit, *in_use) == (seats.limit, seats.in_use) && in_use >= limit && sessions == 0
        }
        Rejection::GhostLimitReached {
            limit,
            in_use,
            offline_apps,
            ..
        } => {
            let is_free = *in_use == seats.in_use && seats.in_use < seats.limit && sessions == 0;
            is_free && *offline_apps as usize == offline_apps_of_others && in_use + offline_apps >= *limit
        }
        Rejection::HolderLimitReached { limit, in_use, .. } => {
            let sessions_of = |holder| {
                ledger
                    .sessions_of(request.license, None)
                    .filter(move |one| one.holder == holder)
            };
            own().any(|session| sessions_of(session.holder).count() == *in_use as usize) && in_use >= limit
        }
        Rejection::ComputerLimitReached { limit } => exceeds_computers(ledger, request, *limit),
        Rejection::LicenseExpired { .. }
        | Rejection::LicenseNotStarted { .. }
        | Rejection::LicenseSuspended { .. }
        | Rejection::LicenseRevoked { .. } => !is_usable(ledger, request.license),
        Rejection::UserRequired => holder.is_none() && user.is_none(),
        Rejection::SeatNotAssigned { assigned, .. } => {
            let is_named = plan.is_some_and(|plan| plan.terms.holder == HolderPolicy::NamedUser);
            let holders = self::assigned(ledger, request.license);
            is_named && *assigned as usize == holders.len() && !holder.is_some_and(|holder| holders.contains(&holder))
        }
        Rejection::UpdatesEnded { updates_until, .. } => {
            ledger.dates(request.license).updates_until == Some(*updates_until)
                && request.released > Some(*updates_until)
        }
        Rejection::NotFound { kind: Kind::License } => {
            ledger.is_at_site(request.license) || has_replaced_key(ledger, request)
        }
        Rejection::FingerprintNotAllowed | Rejection::MovesUsedUp { .. } | Rejection::ActivationEnded => false,
        _ => true,
    }
}

/// Like [`is_true`], for a license whose seats are activations.
fn is_true_of_machine(ledger: &Ledger, request: &SeatRequest<'_>, rejection: &Rejection) -> bool {
    let (license, own) = (request.license, activations::own(ledger, request));
    let named = request
        .permit
        .and_then(|permit| ledger.activation(license, permit.replaces?));
    let may_replace = !ledger.is_trial(license)
        && named.is_some()
        && ledger.seats_in_use(license) <= activations::limit_now(ledger, license);
    match (rejection, own) {
        (Rejection::SeatLimitReached { .. }, Some(own)) => is_stopped(ledger, own),
        (Rejection::SeatLimitReached { .. }, None) => !may_replace && is_full(ledger, license, rejection),
        (Rejection::MovesUsedUp { .. }, None) => {
            may_replace && is_true_of_moves(ledger, license, Mover::Application, rejection)
        }
        (Rejection::HolderLimitReached { limit, in_use, .. }, Some(own)) => {
            let sessions = ledger
                .sessions_of(license, None)
                .filter(|session| session.holder == own.no.holder());
            request.permit.is_none() && sessions.count() == *in_use as usize && in_use >= limit
        }
        (Rejection::LicenseExpired { expired_at, .. }, Some(own)) if own.trial_ends_at == Some(*expired_at) => {
            *expired_at <= ledger.at()
        }
        (Rejection::FingerprintNotAllowed, _) => {
            let is_allowed = ledger
                .activation_terms_of(license)
                .is_some_and(|terms| terms.allows_chosen_fingerprints);
            !is_allowed && request.permit.is_some_and(|permit| permit.is_chosen)
        }
        (Rejection::GhostLimitReached { .. } | Rejection::HolderLimitReached { .. }, _) => false,
        _ => is_true(ledger, request, rejection),
    }
}

/// Whether a license or its allotment is as full as the rejection states, and has no ended trial whose seat could be
/// reused.
fn is_full(ledger: &Ledger, license: LicenseId, rejection: &Rejection) -> bool {
    let (Rejection::SeatLimitReached { limit, in_use, .. }, Some(seats)) = (rejection, ledger.seats(license)) else {
        return false;
    };
    let mut trials = activations::of(ledger, license).filter_map(|row| row.trial_ends_at);
    let is_own_limit = (*limit, *in_use) == (seats.limit, seats.in_use) && in_use >= limit;
    (is_own_limit && trials.all(|end| end > ledger.at())) || is_true_of_allotment(ledger, license, rejection)
}

/// Whether the rejection of a permit check is true. A rejection that stops the machine must have a reason in the
/// ledger.
fn is_true_of_permit(ledger: &Ledger, check: &CheckPermit, rejection: &Rejection) -> bool {
    let license = check.license;
    let own: Vec<_> = activations::of(ledger, license)
        .filter(|row| {
            row.hardware.is_same(&check.hardware) || (row.hardware.is_empty() && row.no == check.presented.activation)
        })
        .collect();
    match rejection {
        Rejection::ActivationEnded => own.is_empty(),
        Rejection::SeatLimitReached { .. } if own.is_empty() => is_full(ledger, license, rejection),
        Rejection::SeatLimitReached { .. } => own.iter().any(|row| is_stopped(ledger, row)),
        Rejection::LicenseExpired { .. } => {
            let lost = check.presented.ends_at.filter(|_| own.is_empty());
            let mut ends = own.iter().filter_map(|row| row.trial_ends_at).chain(lost);
            !is_usable(ledger, license) || ends.any(|end| end <= ledger.at())
        }
        Rejection::LicenseSuspended { .. } | Rejection::LicenseRevoked { .. } => !is_usable(ledger, license),
        _ => true,
    }
}

/// Whether no move is left, and the next move refills exactly at the rejection's `retry_after`.
fn is_true_of_moves(ledger: &Ledger, license: LicenseId, by: Mover, rejection: &Rejection) -> bool {
    let Rejection::MovesUsedUp { limit, retry_after, .. } = rejection else {
        return true;
    };
    let full_at = match by {
        Mover::Application => ledger.turnover(license).key_moves_full_at,
        Mover::Portal => ledger.turnover(license).portal_moves_full_at,
        Mover::Staff => return false,
    };
    allowance_of_moves(ledger, license).is_some_and(|(moves, cost)| {
        let owed = full_at.since(ledger.session_time());
        let wait = moves
            .checked_sub(1)
            .map(|others| owed.less(Span::from_ms(others * cost.ms())));
        moves == u64::from(*limit) && wait == *retry_after && wait != Some(Span::default())
    })
}
