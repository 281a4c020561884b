//! Audit records on disk. Which records must exist is stored separately, because a flipped bit in redb's pages can hide
//! records without failing their checksums. An incomplete audit log must not look complete.

use std::ops::Range;

use ledger::audit::AuditRecord;
use redb::{ReadableTable, WriteTransaction};
use serde::{Deserialize, Serialize};

use super::audit_leaves::TABLE;
use super::pruned_hashes::{self, Gone, Stored, wrap_leaf};
use super::view::{FILE, METADATA, View};
use super::{audit_index, runs};
use crate::codec::{self, Kind};
use crate::error::{Context, Error};

const EXTENT: &str = "audit";

/// Which audit records this node has written. Never change this layout; a new layout needs the next version of its
/// envelope.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Extent {
    /// The index after the last record.
    end: u64,
    /// The ranges of records below `end` that are missing because a snapshot skipped them. Each is a start and an end,
    /// in ascending order.
    gaps: Vec<(u64, u64)>,
}

impl Extent {
    /// Adds a new record. If there are missing records before it, they become a gap.
    fn add(&mut self, index: u64) {
        self.cover(index..index + 1);
    }

    /// Marks a range of records as present, either inside a gap or after the last record.
    pub(super) fn cover(&mut self, range: Range<u64>) {
        if range.start > self.end {
            self.gaps.push((self.end, range.start));
        } else if range.start < self.end {
            let rests = |&(from, to): &(u64, u64)| [(from, to.min(range.start)), (from.max(range.end), to)];
            self.gaps = self
                .gaps
                .iter()
                .flat_map(rests)
                .filter(|(from, to)| from < to)
                .collect();
        }
        self.end = self.end.max(range.end);
    }

    /// The missing records of an audit log with `size` records, in order.
    pub(super) fn missing(&self, size: u64) -> impl Iterator<Item = Range<u64>> {
        let gaps = self.gaps.iter().copied().chain([(self.end, size)]);
        gaps.map(|(from, to)| from..to).filter(|gap| !gap.is_empty())
    }

    /// The first index in `range` whose record must exist, if there is one.
    fn first_in(&self, range: Range<u64>) -> Option<u64> {
        let behind_gaps = self.gaps.iter().fold(
            range.start,
            |at, (from, to)| {
                if (*from..*to).contains(&at) { *to } else { at }
            },
        );
        (behind_gaps < range.end.min(self.end)).then_some(behind_gaps)
    }

    /// Call this for a range in which no record was found. Fails if a record must exist there.
    fn check_whole(&self, range: Range<u64>) -> Result<(), Error> {
        let missing = |index| Error::corrupt(FILE, format!("audit leaf {index} is missing"));
        self.first_in(range).map_or(Ok(()), |index| Err(missing(index)))
    }
}

/// Appends records. A record that already exists must be identical to the new one.
pub(super) fn append(tx: &WriteTransaction, records: &[AuditRecord]) -> Result<(), Error> {
    if records.is_empty() {
        return Ok(());
    }
    let mut extent = stored_or_found(tx)?;
    let mut table = tx.open_table(TABLE).context(FILE, "write")?;
    let mut fresh = Vec::with_capacity(records.len());
    for record in records {
        if record.index < extent.end {
            check_same(&table, record)?;
        } else {
            extent.add(record.index);
            fresh.push(record);
        }
    }
    insert(&mut table, fresh.iter().copied())?;
    drop(table);
    audit_index::append(tx, fresh)?;
    store(tx, &extent)
}

/// Writes records to their table.
pub(super) fn insert<'a>(
    table: &mut redb::Table<'_, u64, &'static [u8]>,
    records: impl ExactSizeIterator<Item = &'a AuditRecord>,
) -> Result<(), Error> {
    runs::insert(table, records.map(|record| (record.index, wrap_leaf(record))))
}

/// Checks a record that is written a second time: it must equal the stored record, unless that was deleted since.
fn check_same(table: &impl ReadableTable<u64, &'static [u8]>, record: &AuditRecord) -> Result<(), Error> {
    let index = record.index;
    let before = table.get(index).context(FILE, "read")?;
    let before = before.map(|wrapped| Stored::of(index, wrapped.value())).transpose()?;
    match before.and_then(Stored::leaf) {
        Some(before) if before == *record => Ok(()),
        Some(_) => Err(refused(format!(
            "audit leaf {index} is there already, with other content"
        ))),
        None if pruned_hashes::covering(table, index)?.is_some() => Ok(()),
        None => Err(refused(format!(
            "audit leaf {index} is behind the newest and was not there"
        ))),
    }
}

/// Builds the stored [`Extent`] for a file from a release that did not write one.
pub(super) fn prepare(tx: &WriteTransaction) -> Result<(), Error> {
    let extent = stored_or_found(tx)?;
    store(tx, &extent)
}

/// The index after the last record.
pub(super) fn end(tx: &WriteTransaction) -> Result<u64, Error> {
    stored_or_found(tx).map(|extent| extent.end)
}

pub(super) fn stored_or_found(tx: &WriteTransaction) -> Result<Extent, Error> {
    if let Some(extent) = stored(&tx.open_table(METADATA).context(FILE, "read")?)? {
        return Ok(extent);
    }
    let mut extent = Extent::default();
    let table = tx.open_table(TABLE).context(FILE, "read")?;
    for row in table.range(..).context(FILE, "read")? {
        extent.add(row.context(FILE, "read")?.0.value());
    }
    Ok(extent)
}

fn stored(metadata: &impl ReadableTable<&'static str, &'static [u8]>) -> Result<Option<Extent>, Error> {
    let Some(wrapped) = metadata.get(EXTENT).context(FILE, "read")? else {
        return Ok(None);
    };
    let payload = codec::open(Kind::AuditExtent, EXTENT.as_bytes(), wrapped.value())
        .map_err(|broken| broken.of(FILE, "the extent of the audit log"))?;
    ledger::encoding::decode(payload)
        .map(Some)
        .map_err(|error| Error::corrupt(FILE, format!("the extent of the audit log: {error}")))
}

pub(super) fn store(tx: &WriteTransaction, extent: &Extent) -> Result<(), Error> {
    let payload = postcard::to_vec(extent).expect("the extent is plain data, which postcard takes");
    let wrapped = codec::wrap(Kind::AuditExtent, EXTENT.as_bytes(), &payload);
    let mut metadata = tx.open_table(METADATA).context(FILE, "write")?;
    metadata.insert(EXTENT, &wrapped[..]).context(FILE, "write")?;
    Ok(())
}

/// For fuzzing: decodes an [`Extent`] and encodes it again.
#[cfg(feature = "fuzzing")]
pub(crate) fn extent_again(payload: &[u8]) -> Option<Vec<u8>> {
    crate::fuzzing::bytes::again::<Extent>(payload)
}

/// Which audit records a node has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Kept {
    /// The index from which on no record is missing.
    pub whole_from: u64,
    /// The index after the last record.
    pub end: u64,
}

impl View {
    /// Which records exist.
    pub(super) fn kept(&self) -> Result<Kept, Error> {
        let extent = self.extent()?;
        Ok(Kept {
            whole_from: extent.gaps.last().map_or(0, |(_, to)| *to),
            end: extent.end,
        })
    }

    pub(super) fn extent(&self) -> Result<Extent, Error> {
        stored(&self.tx.open_table(METADATA).context(FILE, "read")?)?
            .ok_or_else(|| Error::corrupt(FILE, "the extent of the audit log is missing"))
    }

    pub(super) fn audit(&self, range: Range<u64>, limit: usize) -> Result<Vec<AuditRecord>, Error> {
        let mut found = Vec::new();
        self.walk(&range, |stored| {
            found.extend(stored.leaf());
            found.len() < limit
        })?;
        Ok(found)
    }

    /// Like [`Self::audit`], but returns the newest records first.
    pub(super) fn audit_back(&self, range: Range<u64>, limit: usize) -> Result<Vec<AuditRecord>, Error> {
        let mut found = Vec::new();
        if range.is_empty() {
            return Ok(found);
        }
        let (extent, table) = (self.extent()?, self.tx.open_table(TABLE).context(FILE, "read")?);
        let (mut next, erased) = (range.end, self.unswept(&range)?);
        for row in table.range(range.clone()).context(FILE, "read")?.rev() {
            let stored = Stored::open(&row.context(FILE, "read")?)?;
            let (first, end) = (stored.first(), stored.end());
            extent.check_whole(end..next)?;
            // The hash of deleted records may extend beyond the end of the range. That is not an overlap.
            let overlaps = end > next && next < range.end;
            if first >= next || overlaps || end > extent.end || extent.first_in(first..first + 1).is_none() {
                return Err(out_of_place(first));
            }
            next = first;
            found.extend(erased.hide(stored).leaf());
            if found.len() == limit {
                return Ok(found);
            }
        }
        let gone = pruned_hashes::covering(&table, range.start)?;
        extent.check_whole(gone.map_or(range.start, |gone| gone.end())..next)?;
        Ok(found)
    }

    /// The hashes of deleted records in a range, at most `limit` of them.
    pub(super) fn gone(&self, range: &Range<u64>, limit: usize) -> Result<Vec<Gone>, Error> {
        let mut found = Vec::new();
        self.walk(range, |stored| {
            if let Stored::Gone(gone) = stored {
                found.push(gone);
            }
            found.len() < limit
        })?;
        Ok(found)
    }

    /// Passes each record of a range to `take`, until that returns false. Deleted records are passed as their hashes.
    /// Fails if an expected record is missing.
    pub(super) fn walk(&self, range: &Range<u64>, mut take: impl FnMut(Stored) -> bool) -> Result<(), Error> {
        if range.is_empty() {
            return Ok(());
        }
        let (extent, table) = (self.extent()?, self.tx.open_table(TABLE).context(FILE, "read")?);
        let (mut next, erased) = (range.start, self.unswept(range)?);
        // A hash is stored at the index of its first record, which may be before the range.
        if let Some(gone) = pruned_hashes::covering(&table, range.start)?.filter(|gone| gone.first < range.start) {
            next = gone.end();
            if !take(Stored::Gone(gone)) {
                return Ok(());
            }
        }
        if next >= range.end {
            return Ok(());
        }
        for row in table.range(next..range.end).context(FILE, "read")? {
            let stored = Stored::open(&row.context(FILE, "read")?)?;
            let (first, end) = (stored.first(), stored.end());
            extent.check_whole(next..first)?;
            if first < next || end > extent.end || extent.first_in(first..first + 1).is_none() {
                return Err(out_of_place(first));
            }
            next = end;
            if !take(erased.hide(stored)) {
                return Ok(());
            }
        }
        extent.check_whole(next..range.end)
    }
}

fn out_of_place(index: u64) -> Error {
    Error::corrupt(FILE, format!("audit leaf {index} is out of place"))
}

fn refused(what: String) -> Error {
    Error::Refused {
        file: FILE.to_owned(),
        what,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_that_a_snapshot_skipped_are_not_expected_but_all_others_are() {
        let mut extent = Extent::default();
        for index in [0, 1, 5, 6, 9] {
            extent.add(index);
        }
        assert_eq!((extent.end, &extent.gaps[..]), (10, &[(2, 5), (7, 9)][..]));
        let expected: Vec<u64> = (0..20)
            .filter(|index| extent.first_in(*index..index + 1).is_some())
            .collect();
        assert_eq!(expected, [0, 1, 5, 6, 9]);
        assert_eq!(
            (extent.first_in(2..20), extent.first_in(7..9), extent.first_in(10..20)),
            (Some(5), None, None)
        );
    }

    #[test]
    fn the_bytes_of_an_extent_are_frozen() {
        let extent = Extent {
            end: 300,
            gaps: vec![(2, 5)],
        };
        assert_eq!(postcard::to_vec(&extent).expect("it is plain data"), [172, 2, 1, 2, 5]);
    }
}
