//! The invariant of erasures.

use crate::command::Command;
use crate::erasure::Personal;
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::Step;
use crate::outcome::Outcome;
use crate::seat::{ClientInfo, Session};
use crate::sharing::Requester;

/// ErasesOnlyNames: after an erasure, the rows that it lists contain no names of computers or users, and no session or
/// activation has ended.
pub(crate) fn erases_only_names(step: Step<'_>) -> Verdict {
    let (Command::Erase(erase), Outcome::Done) = (&step.proposal.command, &step.applied.outcome) else {
        return Ok(());
    };
    let (before, after) = (step.before, step.after);
    let is_nameless =
        |client: Option<&ClientInfo>| client.is_none_or(|it| it.hostname.is_none() && it.instance.is_none());
    let is_blank = |row: &Personal| match *row {
        Personal::Session(no) => {
            let requester = after.holding(no).map(|holding| &holding.demand.requester);
            let client = after.session(no).and_then(|it| Some(it.client.as_ref()?.info()));
            is_nameless(client.as_ref())
                && after.user_of(no).is_none()
                && requester.is_none_or(|requester| *requester == Requester::default())
        }
        Personal::Activation(license, no) => {
            is_nameless(after.activation(license, no).and_then(|row| row.client.as_deref()))
        }
        _ => true,
    };
    // Sessions that had already expired may end in this step, because serving a queue removes them first.
    let is_running = |session: &&Session| session.deadline > after.session_time() && step.closing_of(session).is_none();
    let mut running = before.sessions.values().filter(is_running);
    let all_stay = running.all(|session| after.session(session.no).is_some())
        && (!before.closings.is_empty() || before.activations.len() == after.activation_count());
    require(
        "ErasesOnlyNames",
        all_stay && (step.is_remembered() || erase.rows.iter().all(is_blank)),
        || format!("after {erase:?}"),
    )
}
