//! A log: commands of several entries, applied to an empty ledger.
//!
//! Property: `apply` returns an outcome for every command. Afterwards all rules for ledgers and steps hold, and a
//! ledger that is loaded from its rows before each entry gives the same answers and digest as the one in memory.

use ledger::Ledger;
use ledger::audit::AuditLeaf;
use ledger::command::Entry;
use ledger::invariants::{Before, Step, check_ledger, check_step};
use ledger::row::Row;

use crate::memory::bounded;

/// Longer logs take more time and do not find more.
const PROPOSALS_MAX: usize = 64;

/// Checks the property.
pub fn check(bytes: &[u8]) {
    let entries = bounded(bytes, || read(bytes));
    let (mut ledger, mut stepped) = (Ledger::new(), Ledger::new());
    for entry in &entries {
        let rows: Vec<Row> = ledger.rows().map(|row| reread(&row)).collect();
        let mut loaded = Ledger::from_rows(rows).expect("a ledger can be loaded from its rows");
        let applied = ledger.apply(entry);
        assert_eq!(applied.len(), entry.proposals.len());
        assert_eq!(loaded.apply(entry), applied);
        assert_eq!(loaded.digest(), ledger.digest());
        assert_eq!(check_ledger(&ledger), Ok(()));
        for leaf in ledger.take_changes().audit {
            AuditLeaf::decode(&leaf.leaf).expect("a leaf that was written is read");
        }
        step(&mut stepped, entry);
    }
}

/// Applies each proposal as a separate entry with the same time, because the step invariants are about single commands.
fn step(ledger: &mut Ledger, entry: &Entry) {
    for proposal in &entry.proposals {
        let before = Before::of(ledger);
        let one = Entry {
            at: entry.at,
            proposals: vec![proposal.clone()],
            session_time: entry.session_time,
        };
        for applied in &ledger.apply(&one) {
            let step = Step {
                before: &before,
                at: entry.at,
                session_time: entry.session_time,
                proposal,
                applied,
                after: ledger,
            };
            assert_eq!(check_step(step), Ok(()));
        }
        ledger.take_changes();
    }
}

fn reread(row: &Row) -> Row {
    Row::decode(row.key().table(), &row.encode()).expect("a row that was written is read")
}

/// The entries that can be decoded.
fn read(mut bytes: &[u8]) -> Vec<Entry> {
    let (mut entries, mut proposals) = (Vec::new(), 0);
    while let Ok((entry, rest)) = postcard::take_from_bytes::<Entry>(bytes) {
        proposals += entry.proposals.len().max(1);
        if proposals > PROPOSALS_MAX {
            break;
        }
        entries.push(entry);
        bytes = rest;
    }
    entries
}
