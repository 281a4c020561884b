//! The hashes of deleted audit records, which keep the audit tree complete. The hashes of two siblings are merged into
//! that of their parent, and so on upwards, so a long run of deleted records leaves only a few hashes.

use ledger::audit::AuditRecord;
use ledger::merkle::TreeHash;
use redb::{AccessGuard, ReadableTable, Table};

use super::view::FILE;
use crate::codec::{self, Kind};
use crate::error::{Context, Error};

/// The hash of a complete subtree whose records were deleted. It is stored at the index of its first record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Gone {
    /// The index of the subtree's first record.
    pub first: u64,
    /// The subtree's height: it covers 2^`level` records.
    pub level: u8,
    /// The hash of the subtree.
    pub hash: TreeHash,
}

/// The height of every valid subtree is less than this. A much greater height would overflow the record count.
const LEVELS_MAX: u8 = 63;

impl Gone {
    /// The hash of one record.
    pub(super) fn of(record: &AuditRecord) -> Self {
        let (first, hash) = (record.index, TreeHash::leaf(&record.leaf));
        Self { first, level: 0, hash }
    }

    /// The index after the subtree's last record.
    pub const fn end(&self) -> u64 {
        self.first + (1 << self.level)
    }

    /// The index of the sibling subtree's first record.
    const fn other(&self) -> u64 {
        self.first ^ (1 << self.level)
    }

    fn wrap(&self) -> Vec<u8> {
        let payload = [&[self.level][..], self.hash.as_bytes()].concat();
        codec::wrap(Kind::AuditGone, &self.first.to_be_bytes(), &payload)
    }

    fn open(first: u64, wrapped: &[u8]) -> Result<Self, Error> {
        let part = || format!("the hash of dropped audit leaf {first}");
        let payload = codec::open(Kind::AuditGone, &first.to_be_bytes(), wrapped);
        let payload = payload.map_err(|broken| broken.of(FILE, &part()))?;
        let read = || {
            let (level, hash) = payload.split_first()?;
            let fits = *level < LEVELS_MAX && first.trailing_zeros() >= u32::from(*level);
            let hash = TreeHash::from_bytes(hash.try_into().ok().filter(|_| fits)?);
            let level = *level;
            Some(Self { first, level, hash })
        };
        read().ok_or_else(|| Error::corrupt(FILE, format!("{} is malformed", part())))
    }
}

/// Puts a record into its envelope.
pub(super) fn wrap_leaf(record: &AuditRecord) -> Vec<u8> {
    codec::wrap(Kind::AuditLeaf, &record.index.to_be_bytes(), &record.leaf)
}

/// The value at an index of the audit log.
#[derive(Debug)]
pub(super) enum Stored {
    Leaf(AuditRecord),
    Gone(Gone),
}

impl Stored {
    pub(super) fn open((index, wrapped): &(AccessGuard<'_, u64>, AccessGuard<'_, &[u8]>)) -> Result<Self, Error> {
        Self::of(index.value(), wrapped.value())
    }

    pub(super) fn of(index: u64, wrapped: &[u8]) -> Result<Self, Error> {
        if wrapped.get(1) == Some(&(Kind::AuditGone as u8)) {
            Gone::open(index, wrapped).map(Self::Gone)
        } else {
            opened(index, wrapped).map(Self::Leaf)
        }
    }

    /// The value in its envelope.
    pub(super) fn wrap(&self) -> Vec<u8> {
        match self {
            Self::Leaf(record) => wrap_leaf(record),
            Self::Gone(gone) => gone.wrap(),
        }
    }

    /// The record, if it is one.
    pub(super) fn leaf(self) -> Option<AuditRecord> {
        match self {
            Self::Leaf(record) => Some(record),
            Self::Gone(_) => None,
        }
    }

    /// The index of the first record that this value covers.
    pub(super) const fn first(&self) -> u64 {
        match self {
            Self::Leaf(record) => record.index,
            Self::Gone(gone) => gone.first,
        }
    }

    /// The index after the last record that this value covers.
    pub(super) const fn end(&self) -> u64 {
        match self {
            Self::Leaf(record) => record.index + 1,
            Self::Gone(gone) => gone.end(),
        }
    }
}

/// Takes an audit record out of its envelope.
pub(super) fn opened(index: u64, wrapped: &[u8]) -> Result<AuditRecord, Error> {
    let leaf = codec::open(Kind::AuditLeaf, &index.to_be_bytes(), wrapped)
        .map_err(|broken| broken.of(FILE, &format!("audit leaf {index}")))?;
    Ok(AuditRecord {
        index,
        leaf: leaf.to_vec(),
    })
}

/// The hash that covers the record at an index, if it was deleted.
pub(super) fn covering(table: &impl ReadableTable<u64, &'static [u8]>, index: u64) -> Result<Option<Gone>, Error> {
    let Some(row) = table.range(..=index).context(FILE, "read")?.next_back() else {
        return Ok(None);
    };
    match Stored::open(&row.context(FILE, "read")?)? {
        Stored::Gone(gone) if gone.first <= index && index < gone.end() => Ok(Some(gone)),
        _ => Ok(None),
    }
}

/// Replaces a record with its hash.
pub(super) fn drop_leaf(table: &mut Table<'_, u64, &'static [u8]>, record: &AuditRecord) -> Result<(), Error> {
    put(table, Gone::of(record))
}

/// Stores a hash, merged with its neighbours.
pub(super) fn put(table: &mut Table<'_, u64, &'static [u8]>, mut gone: Gone) -> Result<(), Error> {
    while let Some(other) = gone_at(table, gone.other())?.filter(|other| other.level == gone.level) {
        let (left, right) = if other.first < gone.first {
            (other, gone)
        } else {
            (gone, other)
        };
        table.remove(right.first).context(FILE, "write")?;
        gone = Gone {
            first: left.first,
            level: left.level + 1,
            hash: TreeHash::node(left.hash, right.hash),
        };
    }
    table.insert(gone.first, &gone.wrap()[..]).context(FILE, "write")?;
    Ok(())
}

fn gone_at(table: &Table<'_, u64, &'static [u8]>, index: u64) -> Result<Option<Gone>, Error> {
    let Some(wrapped) = table.get(index).context(FILE, "read")? else {
        return Ok(None);
    };
    match Stored::of(index, wrapped.value())? {
        Stored::Gone(gone) => Ok(Some(gone)),
        Stored::Leaf(_) => Ok(None),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bytes_of_a_hash_are_frozen_and_a_misplaced_hash_is_rejected() {
        let gone = Gone {
            first: 8,
            level: 3,
            hash: TreeHash::from_bytes([7; 32]),
        };
        let wrapped = gone.wrap();
        let payload = codec::open(Kind::AuditGone, &8_u64.to_be_bytes(), &wrapped);
        assert_eq!(payload, Ok(&[&[3_u8][..], &[7; 32]].concat()[..]));
        assert_eq!(Gone::open(8, &wrapped).expect("it is sound"), gone);
        assert!(matches!(Gone::open(16, &wrapped), Err(Error::Corrupt { .. })));
        let misplaced = Gone { level: 4, ..gone };
        assert!(matches!(Gone::open(8, &misplaced.wrap()), Err(Error::Corrupt { .. })));
    }
}
