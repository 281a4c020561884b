//! The changes that the WAL can hold: new entries and the committed position. All other changes are rare and go to
//! redb.

use serde::{Deserialize, Serialize};

use super::table::Change;
use super::wal::FILE;
use crate::error::Error;

/// The contents of one WAL record, or of several consecutive ones. It is encoded with postcard.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Record {
    /// New entries with their indexes, in order.
    pub(super) entries: Vec<(u64, Vec<u8>)>,
    /// A newer committed position.
    committed: Option<Vec<u8>>,
}

impl Record {
    /// The record of these changes; `None` if the WAL cannot hold one of them.
    pub(super) fn of(changes: &[Change]) -> Option<Self> {
        let mut record = Self::default();
        for change in changes {
            match change {
                Change::Append(entries) => record.entries.extend_from_slice(entries),
                Change::Committed(committed) => record.committed = Some(committed.clone()),
                Change::Nothing => {}
                Change::Vote(_) | Change::Truncate(_) | Change::Purge(..) | Change::Close => return None,
            }
        }
        Some(record)
    }

    /// Adds the record that follows this one.
    pub(super) fn extend(&mut self, later: Self) {
        self.entries.extend(later.entries);
        self.committed = later.committed.or(self.committed.take());
    }

    pub(super) fn is_empty(&self) -> bool {
        self.entries.is_empty() && self.committed.is_none()
    }

    /// Converts the record back to changes with the same effect.
    pub(super) fn changes(&self) -> Vec<Change> {
        let mut changes = vec![Change::Append(self.entries.clone())];
        changes.extend(self.committed.clone().map(Change::Committed));
        changes
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        postcard::to_vec(self).expect("integers and bytes can be encoded")
    }

    pub(super) fn decode(bytes: &[u8]) -> Result<Self, Error> {
        ledger::encoding::decode(bytes)
            .map_err(|why| Error::corrupt(FILE, format!("a record cannot be decoded: {why}")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bytes_of_a_record_are_frozen() {
        let changes = [
            Change::Append(vec![(300, b"ab".to_vec())]),
            Change::Committed(b"c".to_vec()),
        ];
        let record = Record::of(&changes).expect("the WAL holds both");
        let bytes = [1, 0xac, 2, 2, b'a', b'b', 1, 1, b'c'];
        assert_eq!(record.encode(), bytes);
        assert_eq!(Record::decode(&bytes).expect("it is whole"), record);
    }
}
