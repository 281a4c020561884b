//! Closed usage hours on disk. A separate bitmap records which hours exist. Hours without usage have no record, so
//! without the bitmap an hour that a flipped bit in redb's pages has hidden would look like an hour without usage.

use std::ops::{Bound, Range};

use ledger::history::UsageHour;
use ledger::id::LicenseId;
use ledger::row::{Row, RowKey, Table as Rows};
use ledger::time::Hour;
use redb::{ReadableTable, Table, TableDefinition, WriteTransaction};
use serde::{Deserialize, Serialize};

use super::section::Section;
use super::view::{FILE, View};
use crate::codec::{self, Kind};
use crate::error::{Context, Error};

/// The bitmap, keyed by license and chunk number. It has one bit per hour, the lowest bit first.
pub(super) const INDEX: TableDefinition<&[u8], &[u8]> = TableDefinition::new("closed_usage_index");

/// The number of hours in one chunk of the bitmap, which is about three weeks.
const CHUNK_HOURS: u32 = 512;

type Bits = [u8; CHUNK_HOURS as usize / 8];

/// Records which hours exist.
pub(super) struct Index<'tx> {
    table: Table<'tx, &'static [u8], &'static [u8]>,
    /// The chunk that is being changed.
    chunk: Option<(RowKey, Bits)>,
}

impl<'tx> Index<'tx> {
    pub(super) fn open(tx: &'tx WriteTransaction) -> Result<Self, Error> {
        Ok(Self {
            table: tx.open_table(INDEX).context(FILE, "write")?,
            chunk: None,
        })
    }

    /// Marks the hour with this key as existing. This is cheap if the hours come in order.
    pub(super) fn record(&mut self, key: &[u8]) -> Result<(), Error> {
        self.set(key, true)
    }

    /// Sets whether the hour with this key exists.
    fn set(&mut self, key: &[u8], is_there: bool) -> Result<(), Error> {
        let (license, hour) = parse(key)?;
        let key = chunk_key(license, hour / CHUNK_HOURS);
        if self.chunk.as_ref().is_none_or(|(current, _)| *current != key) {
            self.write_chunk()?;
            let before = self.table.get(&key.to_bytes()[..]).context(FILE, "read")?;
            let bits = before.map_or(Ok([0; _]), |wrapped| bits(&key.to_bytes(), wrapped.value()))?;
            self.chunk = Some((key, bits));
        }
        if let Some((_, bits)) = &mut self.chunk {
            let bit = hour % CHUNK_HOURS;
            let (byte, mask) = (&mut bits[bit as usize / 8], 1 << (bit % 8));
            *byte = if is_there { *byte | mask } else { *byte & !mask };
        }
        Ok(())
    }

    pub(super) fn finish(mut self) -> Result<(), Error> {
        self.write_chunk()
    }

    fn write_chunk(&mut self) -> Result<(), Error> {
        if let Some((key, bits)) = self.chunk.take() {
            let key = key.to_bytes();
            if bits == [0; _] {
                self.table.remove(&key[..]).context(FILE, "write")?;
                return Ok(());
            }
            let wrapped = codec::wrap(Kind::UsageIndex, &key, &bits);
            self.table.insert(&key[..], &wrapped[..]).context(FILE, "write")?;
        }
        Ok(())
    }
}

/// Builds the bitmap for a file from a release that did not write one.
pub(super) fn prepare(tx: &WriteTransaction) -> Result<(), Error> {
    let hours = tx.open_table(Section::ClosedUsage.table()).context(FILE, "read")?;
    let mut index = Index::open(tx)?;
    for row in hours.range(..).context(FILE, "read")? {
        index.record(row.context(FILE, "read")?.0.value())?;
    }
    index.finish()
}

/// Deletes the hours after `now`, which were dated by a wrong clock. Otherwise they would count as usage when that date
/// is reached.
pub(super) fn drop_after(tx: &WriteTransaction, now: Hour) -> Result<(), Error> {
    let mut table = tx.open_table(Section::ClosedUsage.table()).context(FILE, "write")?;
    let mut index = Index::open(tx)?;
    let mut behind = Vec::new();
    while let Some(key) = key_behind(&table, &behind)? {
        let (license, hour) = parse(&key)?;
        if hour > now.get() {
            table.remove(&key[..]).context(FILE, "write")?;
            index.set(&key, false)?;
        }
        behind = RowKey::UsageHour(license, now).to_bytes().to_vec();
    }
    index.finish()
}

/// The first key after `behind`.
fn key_behind(
    table: &impl ReadableTable<&'static [u8], &'static [u8]>,
    behind: &[u8],
) -> Result<Option<Vec<u8>>, Error> {
    let rest = (Bound::Excluded(behind), Bound::Unbounded);
    let mut rows = table.range(rest).context(FILE, "read")?;
    let key = |(key, _): (redb::AccessGuard<'_, &[u8]>, _)| key.value().to_vec();
    rows.next().transpose().context(FILE, "read").map(|row| row.map(key))
}

/// The maximum number of rows and licenses that a sweep visits per checkpoint.
const SWEPT_AT_ONCE: usize = 1_000;

/// A sweep that deletes the old hours of all licenses.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Sweep {
    /// Hours before this one are deleted, or are being deleted.
    before: u32,
    /// The key after which the sweep continues; `None` if it is complete.
    behind: Option<Vec<u8>>,
}

impl Sweep {
    /// Continues the sweep. A completed one starts again when the limit has advanced.
    pub(super) fn advance(&mut self, tx: &WriteTransaction, kept_from: Hour) -> Result<(), Error> {
        if self.behind.is_none() && kept_from.get() > self.before {
            (self.before, self.behind) = (kept_from.get(), Some(Vec::new()));
        }
        let Some(behind) = &mut self.behind else { return Ok(()) };
        let mut table = tx.open_table(Section::ClosedUsage.table()).context(FILE, "write")?;
        let mut index = Index::open(tx)?;
        for _ in 0..SWEPT_AT_ONCE {
            let Some(key) = key_behind(&table, behind)? else {
                self.behind = None;
                break;
            };
            let (license, hour) = parse(&key)?;
            if hour < self.before {
                table.remove(&key[..]).context(FILE, "write")?;
                index.set(&key, false)?;
                *behind = key;
            } else {
                // The remaining hours of this license are newer, so skip to the next license.
                *behind = RowKey::UsageHour(license, Hour::new(u32::MAX)).to_bytes().to_vec();
            }
        }
        index.finish()
    }
}

impl View {
    pub(super) fn usage(&self, license: LicenseId, hours: &Range<Hour>, limit: usize) -> Result<Vec<UsageHour>, Error> {
        if hours.is_empty() {
            return Ok(Vec::new());
        }
        let key = |hour| RowKey::UsageHour(license, hour).to_bytes();
        let (from, to) = (key(hours.start), key(hours.end));
        let table = self.tx.open_table(Section::ClosedUsage.table()).context(FILE, "read")?;
        let rows = table.range(&from[..]..&to[..]).context(FILE, "read")?;
        let mut found = Vec::new();
        for row in rows.take(limit) {
            let (key, wrapped) = row.context(FILE, "read")?;
            match Section::ClosedUsage.read(FILE, key.value(), wrapped.value())? {
                Row::UsageHour(hour) => found.push(hour),
                _ => unreachable!("the section's rows are read as usage hours"),
            }
        }
        let recorded = self.recorded(license, hours, limit)?;
        if found.iter().map(|hour| hour.hour.get()).ne(recorded.iter().copied()) {
            let what = format!(
                "{} closed hours of {license} are found where {} were written",
                found.len(),
                recorded.len()
            );
            return Err(Error::corrupt(FILE, what));
        }
        Ok(found)
    }

    /// The hours that must exist in a range, at most `limit` of them.
    fn recorded(&self, license: LicenseId, hours: &Range<Hour>, limit: usize) -> Result<Vec<u32>, Error> {
        let table = self.tx.open_table(INDEX).context(FILE, "read")?;
        let key = |hour: u32| chunk_key(license, hour / CHUNK_HOURS).to_bytes();
        let (from, to) = (key(hours.start.get()), key(hours.end.get() - 1));
        let mut recorded = Vec::new();
        for row in table.range(&from[..]..=&to[..]).context(FILE, "read")? {
            let (key, wrapped) = row.context(FILE, "read")?;
            let (bits, (_, chunk)) = (bits(key.value(), wrapped.value())?, parse(key.value())?);
            let set = (0..CHUNK_HOURS).filter(|bit| bits[*bit as usize / 8] & (1 << (bit % 8)) != 0);
            let there = set.map(|bit| chunk * CHUNK_HOURS + bit);
            recorded.extend(there.filter(|hour| hours.contains(&Hour::new(*hour))));
            if recorded.len() >= limit {
                recorded.truncate(limit);
                break;
            }
        }
        Ok(recorded)
    }
}

fn chunk_key(license: LicenseId, chunk: u32) -> RowKey {
    RowKey::UsageHour(license, Hour::new(chunk))
}

fn parse(key: &[u8]) -> Result<(LicenseId, u32), Error> {
    match RowKey::from_bytes(Rows::UsageHours, key) {
        Ok(RowKey::UsageHour(license, hour)) => Ok((license, hour.get())),
        _ => Err(Error::corrupt(
            FILE,
            format!("a usage hour has a key of {} bytes", key.len()),
        )),
    }
}

fn bits(key: &[u8], wrapped: &[u8]) -> Result<Bits, Error> {
    codec::open(Kind::UsageIndex, key, wrapped)
        .map_err(|broken| broken.of(FILE, "the index of the closed usage hours"))?
        .try_into()
        .map_err(|_| {
            Error::corrupt(
                FILE,
                "a chunk of the index of the closed usage hours has another length",
            )
        })
}
