//! A ledger that is checkpointed, crashed and reloaded from its rows equals one that stayed in memory.

use std::collections::BTreeMap;

use ledger::actor::Actor;
use ledger::audit::{AuditLeaf, AuditRecord};
use ledger::command::{Command, Entry};
use ledger::history::UsageHour;
use ledger::invariants::check_ledger;
use ledger::merkle::Frontier;
use ledger::outcome::Applied;
use ledger::row::{Row, RowKey, Table};
use ledger::{Changes, Ledger};
use proptest::prelude::*;

use crate::random::{Caller, Run, START, config, meters, proposal, run};

/// A simulated disk: the encoded rows, and the append-only history.
#[derive(Clone, Default)]
struct Store {
    rows: BTreeMap<(u8, Vec<u8>), Vec<u8>>,
    audit: Vec<AuditRecord>,
    usage: Vec<UsageHour>,
}

impl Store {
    fn checkpoint(&mut self, changes: Changes) {
        assert!(
            changes.rows.is_sorted_by(|one, next| one.0 < next.0),
            "rows come in key order, each once"
        );
        for (key, row) in changes.rows {
            let place = (key.table().number(), key.to_bytes().to_vec());
            match row {
                Some(row) => {
                    assert_eq!(row.key(), key);
                    self.rows.insert(place, row.encode());
                }
                None => _ = self.rows.remove(&place),
            }
        }
        self.audit.extend(changes.audit);
        self.usage.extend(changes.usage);
    }

    fn rows(&self) -> impl Iterator<Item = Row> {
        self.rows.iter().map(|((table, key), bytes)| {
            let table = Table::from_number(*table).unwrap();
            let row = Row::decode(table, bytes).unwrap();
            assert_eq!(RowKey::from_bytes(table, key).unwrap(), row.key());
            row
        })
    }

    fn load(&self) -> Ledger {
        Ledger::from_rows(self.rows()).unwrap()
    }
}

/// A log with the answers and the digest after each entry, from a ledger that never leaves memory.
struct Log {
    entries: Vec<Entry>,
    answers: Vec<Vec<Applied>>,
    ledger: Ledger,
    history: Changes,
}

fn record(run: Run) -> Log {
    let (mut ledger, mut caller) = (Ledger::new(), Caller::new());
    let proposals = run.start.into_iter().map(|command| proposal(Actor::System, command));
    let mut entries = vec![Entry::at(START, proposals.collect())];
    let mut answers = vec![ledger.apply(&entries[0])];
    for event in run.events {
        for (at, proposal) in caller.proposals(event, &ledger) {
            let entry = Entry::at(at, vec![proposal]);
            let applied = ledger.apply(&entry);
            caller.hear(&applied[0]);
            entries.push(entry);
            answers.push(applied);
        }
    }
    let history = ledger.take_changes();
    Log {
        entries,
        answers,
        ledger,
        history,
    }
}

/// What a node does at a point of its log.
#[derive(Debug, Clone, Copy)]
enum Fate {
    GoesOn,
    Checkpoints,
    /// The node loses its memory and replays the log from its last checkpoint.
    Crashes,
    /// The node gets all rows from a peer as a snapshot.
    Installs,
}

fn fates() -> impl Strategy<Value = Vec<Fate>> {
    let fate = prop_oneof![
        6 => Just(Fate::GoesOn),
        3 => Just(Fate::Checkpoints),
        1 => Just(Fate::Crashes),
        1 => Just(Fate::Installs),
    ];
    prop::collection::vec(fate, 1..30)
}

proptest! {
    #![proptest_config(config(128))]

    #[test]
    fn checkpoints_and_crashes_change_nothing(
        run in prop_oneof![5 => run(1..80), 1 => meters::run(1..80)],
        fates in fates(),
    ) {
        let log = record(run);
        let (mut ledger, mut store, mut applied_in_store) = (Ledger::new(), Store::default(), 0);
        let mut fates = fates.into_iter().cycle();
        for (index, entry) in log.entries.iter().enumerate() {
            prop_assert_eq!(&ledger.apply(entry), &log.answers[index]);
            match fates.next().unwrap() {
                Fate::GoesOn => {}
                Fate::Checkpoints => {
                    store.checkpoint(ledger.take_changes());
                    applied_in_store = index + 1;
                    let loaded = store.load();
                    prop_assert_eq!(loaded.digest(), ledger.digest());
                    prop_assert!(!loaded.has_changes() && loaded.changed_rows() == 0);
                }
                Fate::Crashes => {
                    ledger = store.load();
                    check_ledger(&ledger).unwrap();
                    for missed in applied_in_store..=index {
                        prop_assert_eq!(&ledger.apply(&log.entries[missed]), &log.answers[missed]);
                    }
                }
                Fate::Installs => {
                    store.checkpoint(ledger.take_changes());
                    applied_in_store = index + 1;
                    ledger = Ledger::from_rows(ledger.rows()).unwrap();
                }
            }
        }
        store.checkpoint(ledger.take_changes());
        prop_assert_eq!(ledger.digest(), log.ledger.digest());
        prop_assert_eq!(store.load().digest(), log.ledger.digest());
        prop_assert!(store.rows().eq(log.ledger.rows()));
        prop_assert_eq!(&store.audit, &log.history.audit);
        prop_assert_eq!(&store.usage, &log.history.usage);
    }

    #[test]
    fn a_batch_has_the_same_effect_as_its_proposals_in_separate_entries(
        run in run(1..60),
    ) {
        let log = record(run);
        let mut together: Vec<Entry> = Vec::new();
        for entry in log.entries {
            // A command that sets the clock back is the last of its entry.
            let goes_on = |last: &Entry| !last.proposals.iter().any(|last| matches!(last.command, Command::BeginEpochFrom(_)));
            match together.last_mut() {
                Some(last) if last.at == entry.at && goes_on(last) => last.proposals.extend(entry.proposals),
                _ => together.push(entry),
            }
        }
        let mut ledger = Ledger::new();
        let answers: Vec<Applied> = together.iter().flat_map(|entry| ledger.apply(entry)).collect();
        prop_assert_eq!(answers, log.answers.into_iter().flatten().collect::<Vec<_>>());
        prop_assert_eq!(ledger.digest(), log.ledger.digest());
        prop_assert_eq!(ledger.take_changes().audit, log.history.audit);
    }

    #[test]
    fn the_audit_can_be_rebuilt_from_its_leaves(
        run in run(1..60),
    ) {
        let log = record(run);
        let mut frontier = Frontier::default();
        for (index, record) in (0..).zip(&log.history.audit) {
            let (leaf, _) = AuditLeaf::decode(&record.leaf).unwrap().into_parts();
            prop_assert_eq!((record.index, leaf.index), (index, index));
            frontier.append(&record.leaf);
        }
        prop_assert_eq!(frontier.size(), log.ledger.audit_size());
        prop_assert_eq!(frontier.root(), log.ledger.audit_root());
    }
}
