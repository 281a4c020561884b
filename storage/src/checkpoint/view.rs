//! A view of the state file as of one moment, and the position of a checkpoint.

use std::ops::Bound;

use ledger::audit::ClockCorrections;
use ledger::meta::Meta;
use ledger::row::{Row, Table};
use redb::{ReadOnlyTable, ReadTransaction, ReadableTable, ReadableTableMetadata, TableDefinition, TableError};
use serde::{Deserialize, Serialize};

use super::section::Section;
use super::wrapped_rows::WrappedRows;
use crate::codec::{self, Kind};
use crate::error::{Context, Error};

pub(crate) const FILE: &str = "state.redb";

pub(super) const METADATA: TableDefinition<&str, &[u8]> = TableDefinition::new("marks");

pub(super) const POSITION_KEY: &str = "checkpoint";

/// The log position that a checkpoint's rows correspond to. Never change this layout; a new layout needs the next
/// version of its envelope.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CheckpointPosition {
    /// The index of the last entry that was applied to the rows.
    pub(crate) applied_index: u64,
    /// The encoded log id of the last applied entry.
    pub(crate) applied: Vec<u8>,
    /// The encoded Raft membership as of the last applied entry.
    pub(crate) membership: Vec<u8>,
    /// The ledger's digest after the last applied entry.
    pub(crate) digest: [u8; 32],
}

pub(super) fn wrap_position(position: &CheckpointPosition) -> Vec<u8> {
    let payload =
        postcard::to_vec(position).expect("the position is plain data of known lengths, which postcard takes");
    codec::wrap(Kind::Checkpoint, POSITION_KEY.as_bytes(), &payload)
}

/// A table with bytes as keys and values.
pub(super) type Bytes = ReadOnlyTable<&'static [u8], &'static [u8]>;

/// The state as of the moment when this view was created.
pub(crate) struct View {
    pub(super) tx: ReadTransaction,
}

impl View {
    /// The position of the rows. `None` if there is no checkpoint.
    pub(crate) fn position(&self) -> Result<Option<CheckpointPosition>, Error> {
        let metadata = self.tx.open_table(METADATA).context(FILE, "read")?;
        let Some(wrapped) = metadata.get(POSITION_KEY).context(FILE, "read")? else {
            return Ok(None);
        };
        let payload = codec::open(Kind::Checkpoint, POSITION_KEY.as_bytes(), wrapped.value())
            .map_err(|broken| broken.of(FILE, "the checkpoint's position"))?;
        ledger::encoding::decode(payload)
            .map(Some)
            .map_err(|error| Error::corrupt(FILE, format!("the checkpoint's position: {error}")))
    }

    /// The number of rows in a section.
    pub(crate) fn count(&self, section: Section) -> Result<u64, Error> {
        let table = self.section(section)?;
        table.map_or(Ok(0), |table| table.len().context(FILE, "read"))
    }

    /// Reads and verifies the rows of a section after a key. Returns about `bytes_max` bytes of them, but at least one
    /// row if any is left.
    pub(crate) fn rows(&self, section: Section, after: Option<&[u8]>, bytes_max: usize) -> Result<WrappedRows, Error> {
        let (mut rows, mut bytes) = (WrappedRows::new(section), 0);
        let Some(table) = self.section(section)? else {
            return Ok(rows);
        };
        let from = after.map_or(Bound::Unbounded, Bound::Excluded);
        for row in table.range((from, Bound::Unbounded)).context(FILE, "read")? {
            let (key, wrapped) = row.context(FILE, "read")?;
            section.open(FILE, key.value(), wrapped.value())?;
            bytes += key.value().len() + wrapped.value().len();
            rows.push(key.value(), wrapped.value());
            if bytes >= bytes_max {
                break;
            }
        }
        Ok(rows)
    }

    /// The ledger's `Meta` row. `None` if nothing was applied.
    pub(crate) fn meta(&self) -> Result<Option<Meta>, Error> {
        Ok(match self.small_table(Table::Meta)?.pop() {
            Some(Row::Meta(meta)) => Some(meta),
            _ => None,
        })
    }

    /// When the cluster clock was set back.
    pub(super) fn clock_corrections(&self) -> Result<ClockCorrections, Error> {
        let rows = self.small_table(Table::Epochs)?;
        Ok(ClockCorrections::of(rows.iter().filter_map(|row| match row {
            Row::Epoch(epoch) => Some(epoch),
            _ => None,
        })))
    }

    fn small_table(&self, table: Table) -> Result<Vec<Row>, Error> {
        let section = Section::Ledger(table);
        let rows = self.rows(section, None, usize::MAX)?;
        rows.iter()
            .map(|(key, wrapped)| section.read(FILE, key, wrapped))
            .collect()
    }

    pub(super) fn ledger_rows(&self) -> Result<impl Iterator<Item = Result<Row, Error>>, Error> {
        let mut rows = Vec::new();
        for section in Section::all().filter(|section| matches!(section, Section::Ledger(_))) {
            let Some(table) = self.section(section)? else { continue };
            let range = table.range_owned(..).context(FILE, "read")?;
            rows.push(range.map(move |row| {
                let (key, wrapped) = row.context(FILE, "read")?;
                section.read(FILE, key.value(), wrapped.value())
            }));
        }
        Ok(rows.into_iter().flatten())
    }

    /// Checks that the file has no rows. Call this if it has no position, because rows without a position cannot be
    /// used.
    pub(super) fn check_empty(&self) -> Result<(), Error> {
        for section in Section::all() {
            if self.count(section)? > 0 {
                return Err(Error::corrupt(
                    FILE,
                    format!("{section} has rows, and the checkpoint's position is missing"),
                ));
            }
        }
        Ok(())
    }

    /// The table of a section. `None` if the section has never had a row.
    fn section(&self, section: Section) -> Result<Option<Bytes>, Error> {
        match self.tx.open_table(section.table()) {
            Err(TableError::TableDoesNotExist(_)) if section.is_optional() => Ok(None),
            opened => opened.map(Some).context(FILE, "read"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bytes_of_a_position_are_frozen() {
        let position = CheckpointPosition {
            applied_index: 300,
            applied: vec![1, 2],
            membership: vec![3],
            digest: [4; 32],
        };
        let written = wrap_position(&position)
            .iter()
            .fold(String::new(), |text, byte| text + &format!("{byte:02x}"));
        let digest = "04".repeat(32);
        assert_eq!(written, format!("010827000000828ff290ac020201020103{digest}"));
    }
}
