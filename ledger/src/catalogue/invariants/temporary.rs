//! The invariants of extra seats and key changes.

use crate::catalogue::OldKey;
use crate::command::Command;
use crate::id::LicenseId;
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::Step;
use crate::ledger::Ledger;
use crate::outcome::Outcome;
use crate::seat::SeatRequest;
use crate::time::At;
use crate::version::Feature;
use crate::write::Write;

/// The command of a step, if it was accepted.
fn accepted(step: Step<'_>) -> Option<&Command> {
    let is_accepted = matches!(step.applied.outcome, Outcome::Changed { .. } | Outcome::Done) && !step.is_remembered();
    is_accepted.then_some(&step.proposal.command)
}

/// The license that a command gives a new key without an overlap.
fn with_new_key(command: &Command) -> Option<LicenseId> {
    match command.license_write()?.license {
        Write::Update(update) => update.key.map(|_| update.id),
        Write::Create(_) => None,
    }
}

/// The end dates of the extra seats and previous keys that a step ended automatically, and not because its command
/// asked for it.
pub(crate) fn ended_by_themselves(step: Step<'_>) -> Vec<At> {
    let (seats_of, key_of) = match accepted(step) {
        Some(Command::EndExtraSeats { license }) => (Some(*license), None),
        Some(Command::EndPreviousKey { license }) => (None, Some(*license)),
        Some(Command::ReplaceKey(replace)) => (None, Some(replace.license)),
        Some(Command::WriteDocuments(write)) => (None, write.license.clone().and_then(|it| with_new_key(&it.into()))),
        Some(command) if command.installs_grant() => return Vec::new(),
        command => (None, command.and_then(with_new_key)),
    };
    let after = &step.after.catalogue.temporary;
    let seats = step.before.extra_seats.iter();
    let seats = seats.filter(|row| !after.seats.contains(row.license) && seats_of != Some(row.license));
    let keys = step.before.previous_keys.iter();
    let keys = keys.filter(|row| !after.keys.contains(row.license) && key_of != Some(row.license));
    seats.map(|row| row.until).chain(keys.map(|row| row.until)).collect()
}

/// EndsOnItsDate: extra seats and previous keys never end automatically before their date, and no key works after its
/// date.
pub(crate) fn ends_on_its_date(step: Step<'_>) -> Verdict {
    let at = step.after.at();
    // At a site, a pool's extra seats may end early: they end with the grant's addition that they were taken from.
    let is_fitted = step.after.site().is_some()
        && step.proposal.command == Command::Tick
        && step.after.supports(Feature::WholeGrants);
    for until in ended_by_themselves(step) {
        require("EndsOnItsDate", until <= at || is_fitted, || {
            format!("ended at {at:?}, before {until:?}")
        })?;
    }
    for previous in step.after.catalogue.temporary.keys.iter() {
        let found = step.after.license_by_key(&previous.key).map(|license| license.id);
        let expected = (previous.until > at).then_some(previous.license);
        require("EndsOnItsDate", found == expected, || {
            format!("a key until {:?} finds {found:?} at {at:?}", previous.until)
        })?;
    }
    Ok(())
}

/// LeakIsClosed: after a key was replaced together with its sessions, the license has no previous key, and only its
/// loans and trials continue. Ended sessions and activations whose rows wait for a tick to remove them are never
/// renewed.
pub(crate) fn leak_is_closed(step: Step<'_>) -> Verdict {
    let is_closed = |no| {
        step.before
            .sessions
            .get(&no)
            .is_some_and(|it| step.closing_of(it).is_some())
    };
    let renews_closed = match &step.applied.outcome {
        Outcome::Granted(allowance) => is_closed(allowance.session),
        Outcome::Beats(beats) => beats.iter().flatten().any(|allowance| is_closed(allowance.session)),
        Outcome::Permitted(permit) => step.after.is_closed(permit.license, permit.activation),
        _ => false,
    };
    require("LeakIsClosed", !renews_closed, || {
        format!("{:?} had ended", step.applied.outcome)
    })?;
    let license = match accepted(step) {
        Some(Command::ReplaceKey(replace)) if replace.old == OldKey::EndsWithSessions => replace.license,
        _ => return Ok(()),
    };
    let mut sessions = step.after.sessions_of(license, None);
    let mut activations = step.after.activations_of(license, None);
    let is_closing = |no| step.after.is_closing(license) && step.after.is_closed(license, no);
    let holds = activations.all(|row| row.trial_ends_at.is_some() || is_closing(row.no))
        && sessions.all(|session| step.after.loan(session.no).is_some() || step.after.closing_of(session.no).is_some())
        && step.after.previous_key(license).is_none();
    require("LeakIsClosed", holds, || {
        format!("{license} has a session, an activation or a previous key")
    })
}

/// ReplacedKeyGetsNothing: an acquire with a key that has ended gets no session, permit or ticket.
pub(crate) fn replaced_key_gets_nothing(step: Step<'_>) -> Verdict {
    let request = step.proposal.command.acquire();
    let is_replaced = request.is_some_and(|request| has_replaced_key(step.after, &request));
    let is_refused = matches!(step.applied.outcome, Outcome::Rejected(_));
    require(
        "ReplacedKeyGetsNothing",
        !is_replaced || is_refused || step.is_remembered(),
        || format!("{:?} was answered {:?}", step.proposal.command, step.applied.outcome),
    )
}

/// Whether the key in a request does not belong to the request's license.
pub(crate) fn has_replaced_key(ledger: &Ledger, request: &SeatRequest<'_>) -> bool {
    let finds = |key| ledger.license_by_key(key).map(|license| license.id);
    request.key.is_some_and(|key| finds(key) != Some(request.license))
}
