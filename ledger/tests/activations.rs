//! Tests activations mixed with all other commands, and the answers that a node gives without proposing a command.

use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::audit::{AuditEvent, AuditLeaf};
use ledger::command::{Command, Entry, Proposal};
use ledger::invariants::check_ledger;
use ledger::outcome::{Outcome, Rejection};
use ledger::row::Row;
use ledger::seat::Preview;
use ledger::time::At;
use proptest::prelude::*;

use crate::random::activations::run;
use crate::random::{Caller, Run, START, apply_checked, config, proposal};
use crate::{examples, reach};

/// How often each kind of answer or event occurred.
type Seen = BTreeMap<&'static str, u32>;

/// Applies a run, and checks every invariant.
fn check(run: Run, seen: &mut Seen) {
    let (mut ledger, mut caller) = (Ledger::new(), Caller::new());
    let mut tally = |what| *seen.entry(what).or_default() += 1;
    for command in run.start {
        let applied = apply_checked(&mut ledger, START, &proposal(Actor::System, command));
        assert!(!matches!(applied.outcome, Outcome::Rejected(_)), "{applied:?}");
    }
    for event in run.events {
        for (at, proposal) in caller.proposals(event, &ledger) {
            let expected = without_command(&mut ledger, at, &proposal);
            let applied = apply_checked(&mut ledger, at, &proposal);
            if let Some((outcome, rows)) = expected {
                assert_eq!(applied.outcome, outcome, "{proposal:?}");
                assert_eq!(rows.as_ref().map(|_| lasting_rows(&ledger)), rows, "{proposal:?}");
                tally(if matches!(outcome, Outcome::Permitted(_)) {
                    "permit without a command"
                } else {
                    "refusal without a command"
                });
            }
            match (&proposal.command, &applied.outcome) {
                (_, Outcome::Rejected(rejection)) => tally(rejection.code()),
                (Command::CheckPermit(_), Outcome::Permitted(permit))
                    if permit.activation.get() == applied.seq.get() =>
                {
                    tally("recreated");
                }
                (command, _) => tally(command.name()),
            }
            caller.hear(&applied);
        }
        check_ledger(&ledger).unwrap();
        for record in ledger.take_changes().audit {
            if let AuditEvent::Deactivated { cause, .. } = AuditLeaf::decode(&record.leaf).unwrap().content().event {
                tally(cause.name());
            }
        }
    }
}

/// The answer that a node would give at this time without proposing the command. If the command must then change no
/// rows, also returns the rows that it must leave.
fn without_command(ledger: &mut Ledger, at: At, proposal: &Proposal) -> Option<(Outcome, Option<Vec<Row>>)> {
    ledger.apply(&Entry::at(at, Vec::new()));
    if proposal.not_after.is_some_and(|limit| limit < ledger.at()) {
        return None;
    }
    let outcome = match (&proposal.command, ledger.preview(proposal)) {
        (Command::CheckPermit(check), _) => ledger.checked_without_change(check)?,
        // Skip this refusal: its numbers may still include extra seats that have just expired.
        (_, Preview::Refusal(Rejection::SeatNotAssigned { .. })) => return None,
        (_, Preview::Refusal(rejection)) => return Some((Outcome::Rejected(rejection), None)),
        _ => Outcome::Permitted(ledger.permitted_without_change(proposal)?),
    };
    // If items have expired, the command may end them in place of the next tick, so the rows are not compared.
    Some((outcome, (!ledger.is_behind()).then(|| lasting_rows(ledger))))
}

/// All rows except those that any entry may change or delete.
fn lasting_rows(ledger: &Ledger) -> Vec<Row> {
    let lasts = |row: &Row| !matches!(row, Row::Meta(_) | Row::Answer(_) | Row::EndedSession(_));
    ledger.rows().filter(lasts).collect()
}

proptest! {
    #![proptest_config(config(128))]

    #[test]
    fn invariants_hold_and_answers_without_a_command_match_the_commands_result(run in run(1..200)) {
        check(run, &mut Seen::new());
    }
}

#[test]
fn the_random_commands_reach_every_answer_and_every_cause_of_deactivation() {
    let ends = examples::activations::deactivations()
        .into_iter()
        .map(ledger::activation::Deactivation::name);
    let answers = [
        "permit without a command",
        "refusal without a command",
        "recreated",
        "ACTIVATION_ENDED",
        "FINGERPRINT_NOT_ALLOWED",
        "MOVES_USED_UP",
        "UPDATES_ENDED",
    ];
    let (mut missing, mut seen) = (ends.chain(answers).collect::<Vec<_>>(), Seen::new());
    reach::all(&run(150..151), |run| {
        check(run, &mut seen);
        missing.retain(|what| seen.get(*what).is_none_or(|count| *count < 3));
        missing.clone()
    });
}

#[test]
fn before_version_3_a_check_gets_the_same_answer_with_or_without_a_command() {
    let mut ledger = Ledger::from_rows(
        examples::rows()
            .into_iter()
            .filter(|row| !matches!(row, Row::EndedSession(_) | Row::OfflineApp(_))),
    )
    .unwrap();
    let mut commands = examples::commands().into_iter().map(|(_, command)| command);
    let check = commands
        .find(|command| matches!(command, Command::CheckPermit(_)))
        .unwrap();
    let (at, proposal) = (ledger.at(), Proposal::by_system(check));
    let expected = without_command(&mut ledger, at, &proposal).map(|(outcome, _)| outcome);
    assert_eq!(
        expected,
        Some(ledger.apply(&Entry::at(at, vec![proposal])).remove(0).outcome)
    );
}
