//! The invariants of the audit log, of usage hours and of retention.

use crate::activation::invariants as activations;
use crate::catalogue::invariants::dates::terms_started;
use crate::catalogue::invariants::temporary::ended_by_themselves;
use crate::command::Command;
use crate::document::LicenseChange;
use crate::history::{CLOCK_STEP_MAX, History, days_before};
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::{Step, catalogue_changes};
use crate::ledger::Ledger;
use crate::meter::invariants as meters;
use crate::outcome::{Outcome, Rejection};
use crate::sale::invariants as sales;
use crate::seat::rules::unconfirmed::USUAL_DELAY_MAX;
use crate::seat::{EndCause, held_for};
use crate::sharing::invariants::queue::{may_have_lost_its_ticket, tickets_left};
use crate::site::invariants::holders;
use crate::time::{Hour, Span};
use crate::version::Feature;

/// KeptAsSaid: only ticks delete history, never before the end of its retention time, and never within a day after a
/// change of that time or after a clock step of more than two days. Deleted history does not reappear.
pub(crate) fn kept_as_said(step: Step<'_>) -> Verdict {
    let Step {
        before,
        after,
        proposal,
        ..
    } = step;
    let said = &before.retention;
    for history in History::ALL {
        let (was, is) = (said.kept_from.of(history), after.kept_from().of(history));
        let was = step.set_back_to().map_or(was, |to| was.min(days_before(to, 0)));
        let is_time = after.at() >= said.drops_from && after.at().since(before.at) <= CLOCK_STEP_MAX;
        let may_drop = proposal.command == Command::Tick && is_time;
        let days = said.days(history).filter(|_| may_drop);
        let is_old = days.is_some_and(|days| is <= days_before(after.at(), days));
        require("KeptAsSaid", was == is || (is > was && is_old), || {
            format!("{} are kept from {is:?} on, and were from {was:?}", history.name())
        })?;
    }
    Ok(())
}

/// A license with sessions has an open usage hour whose peak is at least the number of their holders.
pub(crate) fn usage_shows_held_seats(ledger: &Ledger) -> Verdict {
    for license in ledger.licenses(None) {
        let held = holders(ledger, license.id);
        let hour = ledger.usage_open(license.id);
        require(
            "UsageShowsHeldSeats",
            held == 0 || hour.is_some_and(|hour| hour.peak >= held),
            || format!("{} holds {held} seats in {hour:?}", license.id),
        )?;
        require(
            "UsageShowsHeldSeats",
            hour.is_none_or(|hour| hour.hour <= Hour::of(ledger.at())),
            || format!("{} has an hour of the future", license.id),
        )?;
    }
    Ok(())
}

/// AuditComplete: exactly one leaf for each grant, end, change and rejection, and no others.
pub fn audit_complete(step: Step<'_>) -> Verdict {
    let Step {
        before,
        proposal,
        applied,
        after,
        ..
    } = step;
    let ended = before
        .sessions
        .keys()
        .filter(|no| after.session(**no).is_none())
        .count();
    let kept_from = after.kept_from();
    let dropped = |history: &History| kept_from.of(*history) != before.retention.kept_from.of(*history);
    let stated = sales::leaves(step).filter(|_| !matches!(applied.outcome, Outcome::Rejected(_)));
    let (stated, named) = stated.unzip();
    let said = match (&proposal.command, &applied.outcome) {
        (Command::Tick, Outcome::Done) => {
            // Extra seats and previous keys that expire are subtracted here, because their leaves are counted below.
            let for_additions = catalogue_changes(after) - before.catalogue_changes - ended_by_themselves(step).len();
            History::ALL.into_iter().filter(dropped).count() + for_additions
        }
        (
            Command::Heartbeat { .. }
            | Command::NoteUse { .. }
            | Command::CheckPermit(_)
            | Command::KeepTicket { .. }
            | Command::PassOverTicket { .. }
            | Command::NoteClockLag { .. }
            | Command::OpenHold(_)
            | Command::Report(_)
            | Command::Spend(_),
            _,
        )
        | (_, Outcome::Rejected(Rejection::DocumentChanged) | Outcome::Permitted(_) | Outcome::Queued(_)) => 0,
        (Command::WriteDocuments(write), Outcome::Done) => {
            let settings = match &write.license {
                Some(LicenseChange::Set(_)) => 1,
                Some(LicenseChange::Put(put)) => put.settings.len(),
                _ => 0,
            };
            stated.unwrap_or(usize::from(write.license.is_some()) + settings) + usize::from(write.note.is_some())
        }
        // The session's user, its loan, its units and the pause before it each have a separate leaf.
        (command, Outcome::Granted(allowance)) => {
            let is_charged = after.holding(allowance.session).is_some();
            let details = command
                .seat_request()
                .map(|it| [it.user.is_some(), it.loan.is_some(), it.resumes, is_charged]);
            (1 + details.into_iter().flatten().filter(|has| *has).count())
                * usize::from(allowance.session.get() == applied.seq.get())
        }
        (_, Outcome::Rejected(_)) => 1,
        (Command::ChangeMeter(_), _) => usize::from(meters::is_new_change(step)),
        // The plan or license has one leaf, and each of its settings has another.
        (Command::SetPlan(_) | Command::SetPlanUnits(_) | Command::SetLicense(_), _) => 2,
        (Command::PutPlan(put), _) => 1 + put.settings.len(),
        (Command::PutLicense(put), _) => 1 + put.settings.len(),
        (command, _) if command.installs_grant() || step.set_back_to().is_some() => {
            1 + catalogue_changes(after) - before.catalogue_changes
        }
        // A new link to a provider's account has a separate leaf.
        (Command::SignInByProvider(_), _) => 1 + after.identities.links.iter().count().saturating_sub(before.links),
        (
            Command::Release { .. }
            | Command::RevokeSession { .. }
            | Command::EndLoan { .. }
            | Command::EndActivation(_)
            | Command::LeaveQueue { .. }
            | Command::RestartTurns
            | Command::ImportUse(_)
            | Command::Erase(_),
            _,
        ) => 0,
        _ => stated.unwrap_or(1),
    };
    let leaves = usize::try_from(after.audit_size() - before.audit_size).unwrap_or(usize::MAX);
    let expected = if step.is_remembered() {
        0
    } else {
        let of_activations = activations::begun(step).count() + activations::ended(step).count();
        let of_meters = meters::events(step).count();
        ended
            + said
            + of_meters
            + ended_by_themselves(step).len()
            + of_activations
            + terms_started(step)
            + tickets_left(step)
    };
    // One extra leaf is allowed: the request's ticket can be refused while the license is settled, before the acquire
    // is granted.
    let (least, most) = unconfirmed(step);
    let most = most + named.unwrap_or(0) + sales::timed_leaves(step) + usize::from(may_have_lost_its_ticket(step));
    require(
        "AuditComplete",
        (expected + least..=expected + most).contains(&leaves),
        || {
            format!(
                "{leaves} leaves, not {expected}, for {:?} answered {:?}",
                proposal.command, applied.outcome
            )
        },
    )
}

/// The least and the most `Unconfirmed` leaves of a step. The two differ if the step also changed a session's terms.
fn unconfirmed(Step { before, after, .. }: Step<'_>) -> (usize, usize) {
    let ended = after
        .sessions
        .ended
        .iter()
        .filter(|_| after.supports(Feature::ConfirmedUse));
    let (mut least, mut most) = (0, 0);
    for (ended, session) in ended.filter_map(|ended| Some((ended, before.sessions.get(&ended.no)?))) {
        let is_late = |held: Span| {
            let until = match (before.loans.contains(&ended.no), &ended.cause) {
                (true, _) => session.grace_until,
                (false, EndCause::Released) => after.at(),
                (false, _) => session.beat_at.after(held),
            };
            until.after(USUAL_DELAY_MAX) < after.at()
        };
        let was = is_late(before.licenses[&session.license].held_for);
        let is = is_late(held_for(&after.catalogue.known_terms(session.license).plan.terms));
        least += usize::from(was && is);
        most += usize::from(was || is);
    }
    (least, most)
}
