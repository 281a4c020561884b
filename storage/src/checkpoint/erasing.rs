//! Replaces erased audit records with their hashes. The ledger lists the records to erase. Each checkpoint replaces
//! ("sweeps") a bounded number of them. Until then, reads already show an erased record as its hash.

use std::collections::BTreeSet;
use std::ops::Range;

use ledger::erasure::Erasure;
use ledger::id::Seq;
use ledger::row::{Row, RowKey, Table};
use redb::{ReadableTable, WriteTransaction};
use serde::{Deserialize, Serialize};

use super::audit_index;
use super::audit_leaves::TABLE;
use super::progress::{LEAVES_AT_ONCE, store, stored_in};
use super::pruned_hashes::{self, Gone, Stored};
use super::section::Section;
use super::view::{FILE, METADATA, View};
use crate::error::{Context, Error};

const PROGRESS: &str = "erasing";
const ERASURES: Section = Section::Ledger(Table::Erasures);

/// How many bytes of `Erasure` rows one checkpoint reads. That normally lists more records than one checkpoint can
/// sweep.
const ROW_BYTES_AT_ONCE: usize = 32 << 10;

/// How far this node has got with erasing. Never change this layout; a new layout needs the next version of its
/// envelope.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Progress {
    /// Every erasure up to this one is complete.
    done: Seq,
    /// How many records of the next erasure are already swept.
    records: usize,
}

/// The work of one checkpoint.
pub(super) struct Sweep {
    progress: Progress,
    rows: Vec<Erasure>,
}

/// The indexes of erased records.
pub(super) struct Erased(BTreeSet<u64>);

impl Erased {
    pub(super) fn contains(&self, index: u64) -> bool {
        self.0.contains(&index)
    }

    /// Replaces a record with its hash if it was erased.
    pub(super) fn hide(&self, stored: Stored) -> Stored {
        match stored {
            Stored::Leaf(record) if self.contains(record.index) => Stored::Gone(Gone::of(&record)),
            other => other,
        }
    }
}

impl View {
    fn erasing(&self) -> Result<Progress, Error> {
        let metadata = self.tx.open_table(METADATA).context(FILE, "read")?;
        Ok(stored_in(&metadata, PROGRESS)?.unwrap_or_default())
    }

    fn erasures(&self, after: Seq, bytes_max: usize) -> Result<Vec<Erasure>, Error> {
        let after = RowKey::Erasure(after).to_bytes();
        let mut found = Vec::new();
        for (key, wrapped) in self.rows(ERASURES, Some(&after), bytes_max)?.iter() {
            if let Row::Erasure(row) = ERASURES.read(FILE, key, wrapped)? {
                found.push(row);
            }
        }
        Ok(found)
    }

    fn erased_after(&self, after: Seq, range: &Range<u64>) -> Result<Erased, Error> {
        let rows = self.erasures(after, usize::MAX)?;
        Ok(Erased(rows.iter().flat_map(|row| row.within(range)).copied().collect()))
    }

    /// The erased records in a range that may not have been swept yet.
    pub(super) fn unswept(&self, range: &Range<u64>) -> Result<Erased, Error> {
        self.erased_after(self.erasing()?.done, range)
    }

    /// All erased records in a range. A segment from a peer may still contain them, because the peer may not have
    /// applied the erasure yet.
    pub(super) fn erased(&self, range: &Range<u64>) -> Result<Erased, Error> {
        self.erased_after(Seq::default(), range)
    }

    pub(super) fn next_sweep(&self) -> Result<Sweep, Error> {
        let progress = self.erasing()?;
        let rows = self.erasures(progress.done, ROW_BYTES_AT_ONCE)?;
        Ok(Sweep { progress, rows })
    }
}

impl Sweep {
    /// Sweeps the next batch of records. Returns the last erasure that is complete.
    pub(super) fn run(self, tx: &WriteTransaction) -> Result<Seq, Error> {
        let Self { mut progress, rows } = self;
        if rows.is_empty() {
            return Ok(progress.done);
        }
        let mut table = tx.open_table(TABLE).context(FILE, "write")?;
        let (mut dropped, mut left) = (Vec::new(), LEAVES_AT_ONCE);
        for row in rows {
            for index in row.records.iter().skip(progress.records).take(left) {
                let found = table.get(index).context(FILE, "read")?;
                let found = found.map(|wrapped| Stored::of(*index, wrapped.value())).transpose()?;
                if let Some(record) = found.and_then(Stored::leaf) {
                    pruned_hashes::drop_leaf(&mut table, &record)?;
                    dropped.push(record);
                }
                (progress.records, left) = (progress.records + 1, left - 1);
            }
            if progress.records < row.records.len() {
                break;
            }
            (progress.done, progress.records) = (row.no, 0);
        }
        drop(table);
        audit_index::drop_entries(tx, &dropped)?;
        store(tx, PROGRESS, &progress).map(|()| progress.done)
    }
}
