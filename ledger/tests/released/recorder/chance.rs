//! Random runs from the generators of the crate's own tests, with a fixed seed.

use std::iter::repeat_with;

use ledger::actor::Actor;
use ledger::command::{Entry, Proposal};
use ledger::time::Span;
use proptest::collection::vec;
use proptest::strategy::{BoxedStrategy, Strategy, ValueTree};
use proptest::test_runner::TestRunner;

use crate::format::Log;
use crate::log::{Recording, START, VERSION};
use crate::random::{self, Caller, Run, activations, lists, meters, proposal, sharing};

const SHORT: usize = 160;
const LONG: usize = 800;

pub(crate) fn record() -> Vec<Log> {
    let (runner, mut logs) = (&mut TestRunner::deterministic(), Vec::new());
    let mut add = |count, runs: BoxedStrategy<Run>| {
        logs.extend(repeat_with(|| run(runner, &runs)).flatten().take(count));
    };
    add(12, random::run(SHORT..SHORT + 1).boxed());
    add(3, lists::upgraded(activations::run(LONG..LONG + 1)).boxed());
    add(6, sharing::run(LONG..LONG + 1).boxed());
    add(12, meters::run(LONG..LONG + 1).boxed());
    logs
}

fn run(runner: &mut TestRunner, runs: impl Strategy<Value = Run>) -> Option<Log> {
    let tree = (runs, vec(0_u8..4, LONG)).new_tree(runner);
    let (run, batches) = tree.expect("the strategies reject nothing").current();
    let (mut log, mut caller) = (Recording::at_first_version("random"), Caller::new());
    let commands = run.start.into_iter();
    let proposals = commands.map(|command| proposal(Actor::System, command)).collect();
    log.apply(&Entry::at(START, proposals));
    let mut waiting: Vec<Proposal> = Vec::new();
    for (event, batched) in run.events.into_iter().zip(batches) {
        for (at, proposal) in caller.proposals(event, &log.ledger) {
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
    // Keep only the runs that reach this release's version. The records of earlier releases cover the others.
    (log.ledger.cluster_version().get() == VERSION).then(|| log.finish())
}
