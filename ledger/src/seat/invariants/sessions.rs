//! The invariants of a step that starts, renews or ends sessions.

use crate::activation::invariants::{is_beyond_seats, is_stopped};
use crate::catalogue::OldKey;
use crate::catalogue::invariants::dates::{is_usable, last_signed};
use crate::command::Command;
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::Step;
use crate::outcome::Outcome;
use crate::seat::EndCause;
use crate::seat::invariants::seats::seats_now;
use crate::sharing::invariants::holdings::is_beyond_granted_units;
use crate::site::invariants::{ends_beyond_grant, is_full};

/// NeverOversold: no seat is granted when the license's seats in use have reached its seats plus overage, and seats are
/// granted one at a time. At a site, the same holds for all pools of an allotment together.
pub(crate) fn never_oversold(step: Step<'_>) -> Verdict {
    for license in step.after.licenses(None) {
        let Some(after) = step.after.seats(license.id) else {
            continue;
        };
        let before = step.before.seats.get(&license.id).map_or(0, |seats| seats.in_use);
        let limit = seats_now(step.after, license.id).saturating_add(after.overage);
        let allotment = step.after.site().and_then(|site| site.allotment_of(license.id));
        let is_allotted = allotment.is_none_or(|all| all.sum(|pool| step.after.seats_in_use(pool)) <= all.limit);
        let is_valid = is_within_limit(before, after.in_use, limit) && (after.in_use <= before || is_allotted);
        require("NeverOversold", is_valid, || {
            format!("{} went from {before} to {} of {limit} seats", license.id, after.in_use)
        })?;
    }
    Ok(())
}

/// Whether a change of seats in use is allowed: down by any number, up by one within the limit.
const fn is_within_limit(before: u32, after: u32, limit: u32) -> bool {
    after <= before || (after == before + 1 && after <= limit)
}

/// NeverExpiredEarly: a session ends before its deadline only in these cases:
///
/// - It is released or replaced, or an operator ends it.
/// - Its license ends, or moves to a plan with another kind of seat.
/// - Its seat is unassigned, or its key or its activation ends.
/// - A site's new grant has no seat for it.
pub(crate) fn never_expired_early(step: Step<'_>) -> Verdict {
    for (no, session) in &step.before.sessions {
        if step.after.session(*no).is_some() {
            continue;
        }
        let cause = step.after.ended_session(*no).map(|ended| &ended.cause);
        let activation = step.after.activations.of_holder(session.license, session.holder);
        let is_floating = step.after.activation_terms_of(session.license).is_none();
        let was_floating = step.before.licenses[&session.license].is_floating;
        let is_valid = match (cause, &step.proposal.command) {
            (Some(cause), _) if step.closing_of(session).is_some_and(|closing| closing.cause == *cause) => true,
            (Some(EndCause::Replaced), Command::EndSessions { license }) => session.license == *license,
            (Some(EndCause::Replaced), _) if is_floating != was_floating => true,
            (Some(EndCause::Revoked { .. }), _)
                if !is_floating && activation.is_none_or(|row| is_stopped(step.after, row)) =>
            {
                true
            }
            (Some(EndCause::Expired), _) => session.deadline <= step.after.session_time(),
            (
                Some(EndCause::Released),
                Command::Release { session }
                | Command::EndLoan {
                    session,
                    written_off: None,
                },
            )
            | (
                Some(EndCause::Revoked { .. }),
                Command::RevokeSession { session, .. }
                | Command::EndLoan {
                    session,
                    written_off: Some(_),
                },
            ) => session == no,
            (Some(EndCause::Revoked { .. }), Command::UnassignSeat { license, holder, .. }) => {
                (session.license, session.holder) == (*license, *holder)
            }
            (Some(EndCause::Revoked { .. }), Command::ReplaceKey(replace)) => {
                (replace.license, replace.old) == (session.license, OldKey::EndsWithSessions)
            }
            (Some(EndCause::Revoked { .. }), _) if ends_beyond_grant(step) => {
                let allotment = step.after.site().and_then(|site| site.allotment_of(session.license));
                let has_seat = activation.is_some_and(|row| !is_beyond_seats(step.after, row))
                    && is_usable(step.after, session.license);
                allotment.is_none_or(|it| !has_seat && is_full(step.after, it))
                    || is_beyond_granted_units(step, session.license, *no)
            }
            (Some(EndCause::Replaced), command) => {
                command.acquire().is_some_and(|request| request.replaces == Some(*no))
            }
            (Some(EndCause::LicenseEnded), _) => {
                let trial_end = activation.and_then(|row| row.trial_ends_at);
                !is_usable(step.after, session.license) || trial_end.is_some_and(|end| end <= step.after.at())
            }
            _ => false,
        };
        require("NeverExpiredEarly", is_valid, || {
            format!(
                "session {no} with deadline {:?} ended by {cause:?} at {:?}",
                session.deadline,
                step.after.session_time()
            )
        })?;
    }
    Ok(())
}

/// ReleasedOnce: a release that reports that it ended a session did so, and ended sessions do not become live again.
pub(crate) fn released_once(step: Step<'_>) -> Verdict {
    if let (Command::Release { session }, Outcome::Released { by_this }) =
        (&step.proposal.command, &step.applied.outcome)
    {
        let is_remembered = step.is_remembered();
        let was_live = step.before.sessions.contains_key(session);
        require("ReleasedOnce", is_remembered || !by_this || was_live, || {
            format!("session {session} was not live")
        })?;
        let is_live = step.after.session(*session).is_some();
        require("ReleasedOnce", is_remembered || !is_live, || {
            format!("session {session} lives on")
        })?;
    }
    for session in step.after.sessions(None) {
        let came_from = step.before.sessions.contains_key(&session.no) || session.no.get() == step.applied.seq.get();
        require(
            "ReleasedOnce",
            came_from && !step.before.ended.contains(&session.no),
            || format!("session {} came from nowhere", session.no),
        )?;
    }
    Ok(())
}

/// TokenEndsFirst: a token expires before its session does. The grace period does not end before the token expires.
/// Neither lasts beyond [`last_signed`].
pub(crate) fn token_ends_first(step: Step<'_>) -> Verdict {
    let grants: Vec<_> = match &step.applied.outcome {
        Outcome::Granted(allowance) => vec![allowance],
        Outcome::Beats(beats) => beats.iter().flatten().collect(),
        _ => return Ok(()),
    };
    for allowance in grants {
        let Some(session) = step.after.session(allowance.session) else {
            // A heartbeat batch may renew a session twice, but must never end a session that it has renewed.
            return require("TokenEndsFirst", false, || {
                format!("session {} was granted and is gone", allowance.session)
            });
        };
        let token = allowance.token_until.since(step.after.at());
        let is_valid = token < session.deadline.since(step.after.session_time())
            && allowance.grace_until >= allowance.token_until
            && allowance.grace_until == session.grace_until
            && allowance.grace_until <= last_signed(step.after, allowance.license);
        require("TokenEndsFirst", is_valid, || format!("{allowance:?} for {session:?}"))?;
    }
    Ok(())
}
