//! Random runs by the generators of the crate's own tests, always the same ones.

use licensing::command::{Actor, Command, Entry, Proposal};
use licensing::time::Span;
use proptest::collection::vec;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;

use crate::format::Log;
use crate::log::{Recording, START, VERSION};
use crate::random::cluster::raise;
use crate::random::{self, Caller, proposal};

const RUNS: usize = 24;
const EVENTS: usize = 160;

pub(crate) fn record() -> Vec<Log> {
    let mut runner = TestRunner::deterministic();
    (0..RUNS).map(|_| run(&mut runner)).collect()
}

fn run(runner: &mut TestRunner) -> Log {
    let tree = (random::run(EVENTS..EVENTS + 1), vec(0_u8..4, EVENTS)).new_tree(runner);
    let (run, batches) = tree.expect("the strategies reject nothing").current();
    let (mut log, mut caller) = (Recording::at_first_version("random"), Caller::new());
    let commands = run.start.into_iter().map(within_release);
    let proposals = commands.map(|command| proposal(Actor::System, command)).collect();
    log.apply(&Entry::at(START, proposals));
    let mut waiting: Vec<Proposal> = Vec::new();
    for (event, batched) in run.events.into_iter().zip(batches) {
        for (at, mut proposal) in caller.proposals(event, &log.ledger) {
            proposal.command = within_release(proposal.command);
            log.at = log.at.max(at);
            waiting.push(proposal);
            // A quarter of the commands share an entry with the next one.
            if batched > 0 {
                let mut entry = Entry::at(log.at, std::mem::take(&mut waiting));
                if batched == 1 {
                    entry.session_time = log.ledger.session_time().after(Span::from_ms(600));
                }
                for applied in log.apply(&entry) {
                    caller.hear(&applied);
                }
            }
        }
    }
    log.finish()
}

/// Later versions have other rules.
fn within_release(command: Command) -> Command {
    if command == raise(VERSION + 1) {
        raise(VERSION)
    } else {
        command
    }
}
