//! The redb file of the log: entries by index, and the stored positions.
//!
//! It uses one-phase commits with one fsync per transaction, because clients wait for them. After a crash, redb uses
//! the newer of its last two commits whose pages all have valid checksums. Acknowledged changes therefore survive, and
//! an unacknowledged change survives completely or not at all.

use std::ops::Range;

use redb::{
    Database, ReadOnlyTable, ReadableDatabase, ReadableTable, ReadableTableMetadata, TableDefinition, WriteTransaction,
};

use crate::codec::{self, Kind};
use crate::disk::{Backend, File};
use crate::error::{Context, Error};
use crate::gathered::Gathered;

pub(crate) const FILE: &str = "raft-log.redb";

const ENTRIES: TableDefinition<u64, &[u8]> = TableDefinition::new("entries");
const METADATA: TableDefinition<&str, &[u8]> = TableDefinition::new("marks");

/// The size of redb's cache. It can be small, because the `raft` crate caches the recent entries: only the branch pages
/// need caching here.
const CACHE_BYTES: usize = 4 << 20;

/// The key of a single value in the metadata table, such as the vote.
#[derive(Debug, Clone, Copy)]
struct MetadataKey {
    name: &'static str,
    kind: Kind,
}

const VOTE: MetadataKey = MetadataKey {
    name: "vote",
    kind: Kind::Vote,
};
const COMMITTED: MetadataKey = MetadataKey {
    name: "committed",
    kind: Kind::Committed,
};
const PURGED: MetadataKey = MetadataKey {
    name: "purged",
    kind: Kind::Purged,
};
const WAL_CYCLE: MetadataKey = MetadataKey {
    name: "wal-cycle",
    kind: Kind::WalCycle,
};

/// The contents of the log when it is opened.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LogState {
    /// The last vote that was saved.
    pub vote: Option<Vec<u8>>,
    /// The stored committed position, which may be behind the actual one.
    pub committed: Option<Vec<u8>>,
    /// The index and id of the last purged entry.
    pub purged: Option<(u64, Vec<u8>)>,
    /// The index of the first entry.
    pub first: Option<u64>,
    /// The index of the last entry.
    pub last: Option<u64>,
}

impl LogState {
    /// The index that the next entry must have; `None` if any is allowed.
    pub(super) fn next(&self) -> Option<u64> {
        let purged = self.purged.as_ref().map(|(index, _)| *index);
        self.last.max(purged).map(|index| index + 1)
    }
}

/// A change of the log.
#[derive(Debug)]
pub(super) enum Change {
    /// Adds entries at the end.
    Append(Vec<(u64, Vec<u8>)>),
    /// Replaces the vote.
    Vote(Vec<u8>),
    /// Replaces the committed position.
    Committed(Vec<u8>),
    /// Removes the entries after an index.
    Truncate(Option<u64>),
    /// Removes the entries up to an index, which has this id.
    Purge(u64, Vec<u8>),
    /// Changes nothing in the log, but forces a redb transaction, which empties the WAL.
    Close,
    /// Changes nothing. Its result confirms that everything before it is durable.
    Nothing,
}

impl Change {
    pub(super) fn bytes(&self) -> usize {
        match self {
            Self::Append(entries) => entries.iter().map(|(_, bytes)| bytes.len()).sum(),
            _ => 0,
        }
    }
}

/// The open file.
pub(super) struct Tables {
    db: Database,
}

impl Tables {
    /// Opens the file and checks every page, so that damage is found before the node takes part in the cluster. The
    /// check is fast, because purging keeps the log small.
    pub(super) fn open(file: Box<dyn File>) -> Result<Self, Error> {
        let db = Database::builder()
            .set_cache_size(CACHE_BYTES)
            .set_check_integrity_on_open(true)
            .create_with_backend(Backend(Box::new(Gathered::new(file))))
            .context(FILE, "open")?;
        let log = Self { db };
        log.create_tables()?;
        Ok(log)
    }

    /// Creates the tables of a new file; changes nothing in an existing one.
    fn create_tables(&self) -> Result<(), Error> {
        let tx = self.db.begin_write().context(FILE, "create")?;
        tx.open_table(ENTRIES).context(FILE, "create")?;
        tx.open_table(METADATA).context(FILE, "create")?;
        tx.commit().context(FILE, "sync")
    }

    /// Writes all changes in one durable transaction, with the WAL's next cycle if there is a WAL.
    pub(super) fn write<'a>(
        &self,
        changes: impl IntoIterator<Item = &'a Change>,
        wal_cycle: Option<u64>,
    ) -> Result<(), Error> {
        let tx = self.db.begin_write().context(FILE, "write")?;
        {
            let mut entries = tx.open_table(ENTRIES).context(FILE, "write")?;
            for change in changes {
                apply(change, &mut entries, &tx)?;
            }
        }
        if let Some(cycle) = wal_cycle {
            let mut metadata = tx.open_table(METADATA).context(FILE, "write")?;
            set(&mut metadata, WAL_CYCLE, &cycle.to_le_bytes())?;
        }
        tx.commit().context(FILE, "sync")
    }

    /// The entries as they are now.
    pub(super) fn view(&self) -> Result<View, Error> {
        let tx = self.db.begin_read().context(FILE, "read")?;
        tx.open_table(ENTRIES).map(View).context(FILE, "read")
    }

    /// The cycle of the WAL whose records follow this file; `None` if the log has no WAL.
    pub(super) fn wal_cycle(&self) -> Result<Option<u64>, Error> {
        let tx = self.db.begin_read().context(FILE, "read")?;
        let metadata = tx.open_table(METADATA).context(FILE, "read")?;
        let parse = |bytes: Vec<u8>| {
            let bytes = bytes.try_into().map(u64::from_le_bytes);
            bytes.map_err(|_| Error::corrupt(FILE, "the cycle of the WAL is not a number"))
        };
        get(&metadata, WAL_CYCLE)?.map(parse).transpose()
    }

    /// The contents of the file.
    pub(super) fn state(&self) -> Result<LogState, Error> {
        let tx = self.db.begin_read().context(FILE, "read")?;
        let entries = tx.open_table(ENTRIES).context(FILE, "read")?;
        let metadata = tx.open_table(METADATA).context(FILE, "read")?;
        let index = |row: Option<(redb::AccessGuard<'_, u64>, _)>| row.map(|(index, _)| index.value());
        let state = LogState {
            vote: get(&metadata, VOTE)?,
            committed: get(&metadata, COMMITTED)?,
            purged: get(&metadata, PURGED)?.map(|bytes| parse_purged(&bytes)).transpose()?,
            first: index(entries.first().context(FILE, "read")?),
            last: index(entries.last().context(FILE, "read")?),
        };
        check_no_gap(&state, entries.len().context(FILE, "read")?)?;
        Ok(state)
    }
}

/// The entries at one moment.
pub(super) struct View(ReadOnlyTable<u64, &'static [u8]>);

impl View {
    /// The entries of a range, with their indexes.
    pub(super) fn entries(
        &self,
        range: Range<u64>,
    ) -> Result<impl Iterator<Item = Result<(u64, Vec<u8>), Error>>, Error> {
        Ok(self.0.range(range).context(FILE, "read")?.map(|row| {
            let (index, wrapped) = row.context(FILE, "read")?;
            Ok((index.value(), entry(index.value(), wrapped.value())?.to_vec()))
        }))
    }
}

type Entries<'tx> = redb::Table<'tx, u64, &'static [u8]>;
type MetadataTable<'tx> = redb::Table<'tx, &'static str, &'static [u8]>;

fn apply(change: &Change, entries: &mut Entries<'_>, tx: &WriteTransaction) -> Result<(), Error> {
    // Open the metadata table only if needed, because a commit writes the root of every table that was opened.
    let metadata = || tx.open_table(METADATA).context(FILE, "write");
    match change {
        Change::Append(new) => {
            for (index, bytes) in new {
                let mut place = entries
                    .insert_reserve(index, codec::wrapped_len(bytes))
                    .context(FILE, "write")?;
                codec::wrap_into(Kind::LogEntry, &index.to_be_bytes(), bytes, place.as_mut());
            }
            Ok(())
        }
        Change::Vote(vote) => set(&mut metadata()?, VOTE, vote),
        Change::Committed(committed) => set(&mut metadata()?, COMMITTED, committed),
        Change::Truncate(after) => {
            let first = after.map_or(0, |index| index + 1);
            entries.retain_in(first.., |_, _| false).context(FILE, "truncate")
        }
        Change::Purge(index, id) => purge(*index, id, entries, &mut metadata()?),
        Change::Close | Change::Nothing => Ok(()),
    }
}

/// Removes the entries up to `index`. Purging up to the same or an earlier index again changes nothing.
fn purge(index: u64, id: &[u8], entries: &mut Entries<'_>, metadata: &mut MetadataTable<'_>) -> Result<(), Error> {
    let before = get(metadata, PURGED)?
        .map(|payload| parse_purged(&payload))
        .transpose()?;
    if before.is_some_and(|(before, _)| before >= index) {
        return Ok(());
    }
    entries.retain_in(..=index, |_, _| false).context(FILE, "purge")?;
    set(metadata, PURGED, &purged(index, id))
}

fn entry(index: u64, wrapped: &[u8]) -> Result<&[u8], Error> {
    codec::open(Kind::LogEntry, &index.to_be_bytes(), wrapped)
        .map_err(|broken| broken.of(FILE, &format!("log entry {index}")))
}

fn set(metadata: &mut MetadataTable<'_>, key: MetadataKey, payload: &[u8]) -> Result<(), Error> {
    let wrapped = codec::wrap(key.kind, key.name.as_bytes(), payload);
    metadata.insert(key.name, &wrapped[..]).context(FILE, "write")?;
    Ok(())
}

fn get(metadata: &impl ReadableTable<&'static str, &'static [u8]>, key: MetadataKey) -> Result<Option<Vec<u8>>, Error> {
    let Some(wrapped) = metadata.get(key.name).context(FILE, "read")? else {
        return Ok(None);
    };
    codec::open(key.kind, key.name.as_bytes(), wrapped.value())
        .map(|payload| Some(payload.to_vec()))
        .map_err(|broken| broken.of(FILE, key.name))
}

fn purged(index: u64, id: &[u8]) -> Vec<u8> {
    [&index.to_le_bytes(), id].concat()
}

fn parse_purged(payload: &[u8]) -> Result<(u64, Vec<u8>), Error> {
    let (index, id) = payload
        .split_first_chunk()
        .ok_or_else(|| Error::corrupt(FILE, "the purged position is too short"))?;
    Ok((u64::from_le_bytes(*index), id.to_vec()))
}

/// Decodes the purged position, and encodes the result.
#[cfg(feature = "fuzzing")]
pub(crate) fn purged_again(payload: &[u8]) -> Option<Vec<u8>> {
    let (index, id) = parse_purged(payload).ok()?;
    Some(purged(index, &id))
}

/// Checks that the entries have no gaps and start directly after the purged ones.
fn check_no_gap(state: &LogState, count: u64) -> Result<(), Error> {
    let purged = state.purged.as_ref().map(|(index, _)| *index);
    let sound = match (state.first, state.last) {
        (Some(first), Some(last)) => {
            last.checked_sub(first) == count.checked_sub(1) && purged.is_none_or(|purged| first == purged + 1)
        }
        _ => count == 0,
    };
    if sound {
        return Ok(());
    }
    let what = format!(
        "{count} entries from {:?} to {:?} behind {purged:?} leave a gap",
        state.first, state.last
    );
    Err(Error::corrupt(FILE, what))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bytes_of_the_purged_position_are_frozen() {
        assert_eq!(purged(0x0102, b"id"), [2, 1, 0, 0, 0, 0, 0, 0, b'i', b'd']);
        assert_eq!(parse_purged(&purged(7, b"")).expect("it is whole"), (7, Vec::new()));
        assert!(parse_purged(&[0; 7]).is_err());
    }
}
