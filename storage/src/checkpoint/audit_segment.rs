//! Segments of the audit log. Snapshots do not contain audit records, so a node gets the ones that it lacks in segments:
//! from a peer, or from a backup.

use std::ops::Range;

use ledger::audit::AuditRecord;
use ledger::merkle::Frontier;
use redb::{ReadableTable, WriteTransaction};

use super::audit_leaves::TABLE;
use super::erasing::Erased;
use super::pruned_hashes::{self, Gone, Stored};
use super::view::{FILE, View};
use super::{audit, audit_index, dropping, unfinished_sessions};
use crate::error::{Context, Error};

/// The approximate size of a segment.
const SEGMENT_BYTES: usize = 256 << 10;

/// A segment's name in error messages.
const NAME: &str = "a segment of the audit log";

/// Consecutive audit records, with hashes in the place of deleted ones.
#[derive(Debug)]
pub struct Segment(Vec<Stored>);

impl Segment {
    /// The indexes of the segment's records; empty if it has none.
    pub fn range(&self) -> Range<u64> {
        self.0.first().map_or(0, Stored::first)..self.0.last().map_or(0, Stored::end)
    }

    /// Encodes the segment as a list of indexes, each with its value in an envelope. Backups contain this format, so it
    /// must never change.
    pub fn to_bytes(&self) -> Vec<u8> {
        let wrapped: Vec<_> = self.0.iter().map(|stored| (stored.first(), stored.wrap())).collect();
        postcard::to_vec(&wrapped).expect("numbers and bytes are plain data, which postcard takes")
    }

    /// Decodes a segment and verifies every checksum.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] if the segment is damaged.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, Error> {
        let wrapped: Vec<(u64, &[u8])> =
            ledger::encoding::decode(bytes).map_err(|error| Error::corrupt(NAME, error.to_string()))?;
        let open = |(index, wrapped): (u64, &[u8])| {
            // Reject absurd indexes. No audit log is that long, and calculating the end of such a record could
            // overflow.
            let stored = Stored::of(index, wrapped).ok().filter(|_| index < 1 << 63);
            stored.ok_or_else(|| Error::corrupt(NAME, format!("record {index} cannot be read")))
        };
        let values = wrapped.into_iter().map(open).collect::<Result<Vec<_>, _>>()?;
        if values.windows(2).any(|pair| pair[0].end() != pair[1].first()) {
            return Err(Error::corrupt(NAME, "its records are not consecutive"));
        }
        Ok(Self(values))
    }

    /// Appends the segment to a tree that ends where it starts.
    pub(crate) fn append_to(&self, tree: &mut Frontier) {
        for stored in &self.0 {
            match stored {
                Stored::Leaf(record) => tree.append(&record.leaf),
                Stored::Gone(gone) => tree.append_subtree(gone.level, gone.hash),
            }
        }
    }
}

impl View {
    /// The number of records in the cluster's audit log, including those that this node lacks.
    pub(super) fn audit_size(&self) -> Result<u64, Error> {
        Ok(self.meta()?.map_or(0, |meta| meta.audit.size()))
    }

    /// The records that this node lacks.
    pub(super) fn audit_gaps(&self) -> Result<Vec<Range<u64>>, Error> {
        Ok(self.extent()?.missing(self.audit_size()?).collect())
    }

    /// The number of records that this node lacks.
    pub(crate) fn audit_missing(&self) -> Result<u64, Error> {
        Ok(self.audit_gaps()?.iter().map(|gap| gap.end - gap.start).sum())
    }

    /// The first run of consecutive records that this node has in a range. A hash of deleted records may extend beyond
    /// the range.
    pub(crate) fn segment(&self, range: &Range<u64>) -> Result<Segment, Error> {
        let (mut values, mut bytes) = (Vec::<Stored>::new(), 0);
        self.walk(range, |stored| {
            if values.last().is_some_and(|last| last.end() != stored.first()) {
                return false;
            }
            bytes += match &stored {
                Stored::Leaf(record) => record.leaf.len(),
                Stored::Gone(gone) => gone.hash.as_bytes().len(),
            };
            values.push(stored);
            bytes < SEGMENT_BYTES
        })?;
        Ok(Segment(values))
    }
}

/// Stores the part of a segment that falls into the first gap which it overlaps. `size` is the number of records in the
/// cluster's audit log.
pub(super) fn fill(tx: &WriteTransaction, segment: Segment, size: u64, erased: &Erased) -> Result<(), Error> {
    let mut extent = audit::stored_or_found(tx)?;
    let offered = segment.range();
    let Some(gap) = extent
        .missing(size)
        .find(|gap| gap.start < offered.end && offered.start < gap.end)
    else {
        return Ok(());
    };
    let is_wanted = |stored: &Stored| gap.start < stored.end() && stored.first() < gap.end && stored.end() <= size;
    let (mut fresh, mut dropped) = (Vec::new(), Vec::new());
    let mut table = tx.open_table(TABLE).context(FILE, "write")?;
    for stored in segment
        .0
        .into_iter()
        .filter(is_wanted)
        .map(|stored| erased.hide(stored))
    {
        extent.cover(stored.first()..stored.end());
        if let Stored::Gone(gone) = stored {
            dropped.extend(replace_with_hash(&mut table, gone)?);
        } else {
            fresh.extend(stored.leaf());
        }
    }
    audit::insert(&mut table, fresh.iter())?;
    drop(table);
    audit_index::drop_entries(tx, &dropped)?;
    audit_index::insert(tx, &fresh)?;
    audit::store(tx, &extent)?;
    dropping::examine_again(tx, gap.start.max(offered.start))?;
    unfinished_sessions::wait_for(tx, gap.end)?;
    if extent.missing(size).next().is_none() {
        // Schedule a sweep for orphaned starts: the peer may have sent a session's start and then deleted its end.
        unfinished_sessions::record_live(tx)?;
    }
    Ok(())
}

/// Stores a hash of deleted records, and returns the local records that it replaces. The peer has deleted them, so they
/// are due for deletion here too.
fn replace_with_hash(table: &mut redb::Table<'_, u64, &'static [u8]>, gone: Gone) -> Result<Vec<AuditRecord>, Error> {
    let mut covered = Vec::new();
    for row in table.range(gone.first..gone.end()).context(FILE, "read")? {
        covered.push(Stored::open(&row.context(FILE, "read")?)?);
    }
    for stored in &covered {
        table.remove(stored.first()).context(FILE, "write")?;
    }
    pruned_hashes::put(table, gone)?;
    Ok(covered.into_iter().filter_map(Stored::leaf).collect())
}
