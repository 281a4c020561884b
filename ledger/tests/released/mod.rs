//! Replaying the logs of released builds gives the same results with this build.
//!
//! `released/COMMIT.record` has every command and every refusal of a release, with the results. Nodes of both builds
//! can run in one cluster until its version is raised, and a node stops if its ledger differs from the others.
//! Until then, this build must therefore decide exactly as the release did. That includes the texts of refusals,
//! because they are hashed into the audit log. A changed rule must check [`Ledger::supports`] first. See
//! `released/README.md`.

#[path = "recorder/format.rs"]
mod format;

use std::fmt::Write;
use std::fs;
use std::path::Path;

use format::{Log, Results};
use ledger::audit::AuditLeaf;
use ledger::command::Entry;
use ledger::outcome::Applied;
use ledger::version::ClusterVersion;
use ledger::{Changes, Ledger};

/// A release's commit and its cluster version.
type Release = (&'static str, ClusterVersion);

fn releases() -> impl Iterator<Item = Release> {
    let lines = include_str!("../../../scripts/releases.txt").lines();
    lines.filter(|line| !line.starts_with('#')).map(|line| {
        let fields: Vec<_> = line.split(' ').collect();
        (&fields[1][..7], fields[3].parse::<u32>().unwrap().into())
    })
}

fn logs() -> impl Iterator<Item = (Release, Log)> {
    releases().flat_map(|release| {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/released/{}.record", release.0));
        let logs: Vec<Log> = postcard::from_bytes(&fs::read(path).unwrap()).unwrap();
        logs.into_iter().map(move |log| (release, log))
    })
}

#[test]
fn every_version_before_the_newest_has_a_record() {
    let recorded: Vec<_> = releases().map(|(_, version)| version.get()).collect();
    assert!((1..ClusterVersion::NEWEST.get()).all(|version| recorded.contains(&version)));
}

#[test]
fn the_log_of_a_release_gives_the_same_results() {
    for (release, log) in logs() {
        replay(release, &log, |ledger| ledger);
    }
}

/// A restart takes time in proportion to the rows, so a small ledger restarts after each entry, and a large one less
/// often.
#[test]
fn the_log_of_a_release_gives_the_same_results_with_restarts() {
    const ROWS_PER_ENTRY: usize = 50;
    for (release, log) in logs() {
        let mut pause = 0;
        replay(release, &log, |ledger| {
            if pause > 0 {
                pause -= 1;
                return ledger;
            }
            let rows: Vec<_> = ledger.rows().collect();
            pause = rows.len() / ROWS_PER_ENTRY;
            Ledger::from_rows(rows).unwrap()
        });
    }
}

/// Applies a log and compares the results of each entry with the record. `restart` is applied to the ledger after each
/// entry.
fn replay((commit, version): Release, log: &Log, mut restart: impl FnMut(Ledger) -> Ledger) {
    let mut ledger = Ledger::new();
    for (index, step) in log.steps.iter().enumerate() {
        let entry: Entry = postcard::from_bytes(&step.entry).unwrap();
        assert_eq!(
            postcard::to_vec(&entry).unwrap(),
            step.entry,
            "entries keep their bytes"
        );
        let (mut results, answers, changes) = Results::of(&mut ledger, &entry);
        if ledger.cluster_version() > version {
            // Do not compare the digest: the cluster is now at a version that the release did not support.
            results.ledger = step.results.ledger;
        }
        assert!(
            results == step.results,
            "entry {index} of the log \"{}\" has other results than with release {commit}.\n{}\n\
             In a cluster with both builds this stops the nodes of one of them. If the change is wanted, keep the old rule \
             until the cluster supports a new `Feature`.",
            log.name,
            difference(&step.results, &results, &entry, &answers, &changes)
        );
        ledger = restart(ledger);
    }
}

/// Describes how the results differ, including the entry's commands and their results with this build.
fn difference(released: &Results, now: &Results, entry: &Entry, answers: &[Applied], changes: &Changes) -> String {
    let mut text = String::new();
    for (proposal, applied) in entry.proposals.iter().zip(answers) {
        writeln!(text, "{:?}\n  gives {:?}", proposal.command, applied.outcome).unwrap();
    }
    if released.refusals != now.refusals {
        writeln!(text, "refusals then: {:?}", released.refusals).unwrap();
        writeln!(text, "refusals now:  {:?}", now.refusals).unwrap();
    } else if released.answers != now.answers {
        writeln!(text, "The answers differ.").unwrap();
    }
    if released.audit != now.audit {
        let leaves = changes
            .audit
            .iter()
            .map(|record| AuditLeaf::decode(&record.leaf).unwrap());
        writeln!(text, "The audit differs. Now: {:?}", leaves.collect::<Vec<_>>()).unwrap();
    }
    if released.usage != now.usage {
        writeln!(text, "The closed usage hours differ. Now: {:?}", changes.usage).unwrap();
    }
    if released.ledger != now.ledger {
        writeln!(text, "The ledger's rows differ. Changed now: {:?}", changes.rows).unwrap();
    }
    text
}
