//! Extra seats and previous keys, with indexes by end and by key.

use std::collections::{BTreeMap, BTreeSet};

use crate::catalogue::{ExtraSeats, PreviousKey};
use crate::id::{LicenseId, SecretHash};
use crate::row::rows::Rows;
use crate::row::{LoadError, Table};
use crate::time::At;

/// Extra seats and previous keys.
#[derive(Debug, Default)]
pub(crate) struct Temporary {
    pub(crate) seats: Rows<ExtraSeats>,
    pub(crate) keys: Rows<PreviousKey>,
    index: Index,
}

#[derive(Debug, Default, PartialEq, Eq)]
struct Index {
    seat_ends: BTreeSet<(At, LicenseId)>,
    key_ends: BTreeSet<(At, LicenseId)>,
    by_key: BTreeMap<SecretHash, LicenseId>,
}

impl Temporary {
    /// Finds a previous key, even if it has expired.
    pub(crate) fn by_key(&self, key: &SecretHash) -> Option<&PreviousKey> {
        self.keys.get(*self.index.by_key.get(key)?)
    }

    /// The license whose extra seats or previous key expired first, if any have expired.
    pub(crate) fn due(&self, at: At) -> Option<LicenseId> {
        let firsts = [self.index.seat_ends.first(), self.index.key_ends.first()];
        let (until, license) = firsts.into_iter().flatten().min()?;
        (*until <= at).then_some(*license)
    }

    /// Whether the extra seats or the previous key of a license have reached their end.
    pub(crate) fn is_due(&self, license: LicenseId, at: At) -> bool {
        self.seats.get(license).is_some_and(|row| row.until <= at)
            || self.keys.get(license).is_some_and(|row| row.until <= at)
    }

    pub(crate) fn put_seats(&mut self, extra: ExtraSeats) {
        self.remove_seats(extra.license);
        self.index.seat_ends.insert((extra.until, extra.license));
        self.seats.put(extra);
    }

    pub(crate) fn remove_seats(&mut self, license: LicenseId) -> Option<ExtraSeats> {
        let extra = self.seats.remove(license)?;
        self.index.seat_ends.remove(&(extra.until, license));
        Some(extra)
    }

    pub(crate) fn put_key(&mut self, previous: PreviousKey) {
        self.remove_key(previous.license);
        self.index.key_ends.insert((previous.until, previous.license));
        self.index.by_key.insert(previous.key, previous.license);
        self.keys.put(previous);
    }

    pub(crate) fn remove_key(&mut self, license: LicenseId) -> Option<PreviousKey> {
        let previous = self.keys.remove(license)?;
        self.index.key_ends.remove(&(previous.until, license));
        self.index.by_key.remove(&previous.key);
        Some(previous)
    }

    /// Builds the indexes from loaded rows. `is_current` says whether a key is the current one of any license.
    pub(crate) fn build_index(&mut self, is_current: impl Fn(&SecretHash) -> bool) -> Result<(), LoadError> {
        self.index = self.index_of_rows();
        if self.index.by_key.len() != self.keys.len() || self.index.by_key.keys().any(is_current) {
            return Err(LoadError::Clash {
                table: Table::PreviousKeys,
                field: "key",
            });
        }
        Ok(())
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.index == self.index_of_rows()
    }

    fn index_of_rows(&self) -> Index {
        Index {
            seat_ends: self.seats.iter().map(|row| (row.until, row.license)).collect(),
            key_ends: self.keys.iter().map(|row| (row.until, row.license)).collect(),
            by_key: self.keys.iter().map(|row| (row.key, row.license)).collect(),
        }
    }
}
