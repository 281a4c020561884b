//! Prints a summary of a record. Fails if some kind of command was never accepted, or some kind of refusal never
//! occurred.

use std::collections::{BTreeMap, BTreeSet};

use ledger::Ledger;
use ledger::command::{Command, Entry};
use ledger::outcome::{Outcome, Rejection};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::format::{Log, Results, refusals};
use crate::variants::variants;

pub(crate) fn print(logs: &[Log]) {
    let (mut accepted, mut refused) = (BTreeSet::new(), BTreeSet::new());
    let mut texts: BTreeMap<(&str, String), u32> = BTreeMap::new();
    let mut steps = 0;
    for log in logs {
        let mut ledger = Ledger::new();
        for step in &log.steps {
            let entry: Entry = postcard::from_bytes(&step.entry).expect("it was written a moment ago");
            let (_, answers, _) = Results::of(&mut ledger, &entry);
            for (proposal, applied) in entry.proposals.iter().zip(answers) {
                for rejection in refusals(&applied.outcome) {
                    refused.insert(variant(&rejection));
                    *texts
                        .entry((proposal.command.name(), format!("{rejection:?}")))
                        .or_default() += 1;
                }
                if !matches!(applied.outcome, Outcome::Rejected(_)) {
                    accepted.insert(variant(&proposal.command));
                }
            }
            steps += 1;
        }
    }
    for ((command, rejection), times) in &texts {
        println!("{command}: {rejection}: {times}");
    }
    check_all::<Command>("commands accepted", &accepted);
    check_all::<Rejection>("refusals given", &refused);
    println!(
        "{} logs, {steps} entries, {} different refusals",
        logs.len(),
        texts.len()
    );
}

/// An enum's first byte is its variant's number.
fn variant<T: Serialize>(value: &T) -> u8 {
    postcard::to_vec(value).expect("it is plain data, which postcard takes")[0]
}

fn check_all<T: DeserializeOwned>(what: &str, seen: &BTreeSet<u8>) {
    let all = (0..).zip(variants::<T>());
    let missing: Vec<_> = all.filter(|(number, _)| !seen.contains(number)).collect();
    assert!(missing.is_empty(), "{what}: none of the variants {missing:?}");
    println!("{what}: all {} kinds", seen.len());
}
