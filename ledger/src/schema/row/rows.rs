//! An in-memory table that tracks its changed rows and its part of the digest.

use std::ops::{Bound, RangeBounds};

use serde::Serialize;

use crate::digest::Sum;
use crate::encoding::encode;
use crate::packed::Packed;
use crate::row::{Keyed, Row, RowKey};

/// A row that is part of the digest.
pub(crate) trait Record: Keyed + Clone + PartialEq + Serialize {
    /// The row's part of the digest: a hash of its table and its bytes.
    fn sum(&self) -> Sum {
        Sum::of(&[&[Self::row_key(self.key()).table().number()], &encode(self)])
    }
}

/// The rows of one table. Rows can only be changed through this type.
#[derive(Debug)]
pub(crate) struct Rows<R: Record> {
    /// The rows are boxed, because they are large and the map moves its entries.
    slots: Packed<R::Key, Box<Slot<R>>>,
    /// Keys of rows that changed since the changes were last taken. A key can occur twice if its row was removed and
    /// added again.
    changed: Vec<R::Key>,
    /// Keys of the rows that the current entry has changed. Collected only for tables where `Table::is_listed` is true.
    touched: Vec<R::Key>,
    sum: Sum,
}

#[derive(Debug)]
struct Slot<R> {
    row: R,
    /// Whether the key is already in `changed`, so that repeated changes add it only once.
    changed: bool,
}

impl<R: Record> Default for Rows<R> {
    fn default() -> Self {
        Self {
            slots: Packed::default(),
            changed: Vec::new(),
            touched: Vec::new(),
            sum: Sum::default(),
        }
    }
}

impl<R: Record> Rows<R> {
    pub(crate) fn get(&self, key: R::Key) -> Option<&R> {
        self.slots.get(key).map(|slot| &slot.row)
    }

    pub(crate) fn contains(&self, key: R::Key) -> bool {
        self.slots.get(key).is_some()
    }

    pub(crate) const fn len(&self) -> usize {
        self.slots.len()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &R> {
        self.slots.iter().map(|(_, slot)| &slot.row)
    }

    pub(crate) fn range(&self, keys: impl RangeBounds<R::Key>) -> impl DoubleEndedIterator<Item = &R> {
        self.slots.range(keys).map(|(_, slot)| &slot.row)
    }

    /// Adds a row or replaces the one with the same key.
    pub(crate) fn put(&mut self, row: R) {
        let key = row.key();
        self.touch(key);
        self.sum += row.sum();
        let before = self.slots.insert(key, Box::new(Slot { row, changed: true }));
        if before.as_ref().is_none_or(|slot| !slot.changed) {
            self.changed.push(key);
        }
        if let Some(slot) = before {
            self.sum -= slot.row.sum();
        }
    }

    pub(crate) fn remove(&mut self, key: R::Key) -> Option<R> {
        let slot = self.slots.remove(key)?;
        self.touch(key);
        if !slot.changed {
            self.changed.push(key);
        }
        self.sum -= slot.row.sum();
        Some(slot.row)
    }

    /// Changes a row in place. `edit` returns by how much the row's part of the digest changes, so that a small change
    /// to a large row needs one short hash instead of two long ones.
    /// The row is not reported in the ledger's recent changes unless the caller also calls [`Self::touch`].
    pub(crate) fn edit(&mut self, key: R::Key, edit: impl FnOnce(&mut R) -> Sum) -> Option<&R> {
        let slot = self.slots.get_mut(key)?;
        self.sum += edit(&mut slot.row);
        if !slot.changed {
            slot.changed = true;
            self.changed.push(key);
        }
        Some(&slot.row)
    }

    /// Reports a row among the ledger's recent changes.
    pub(crate) fn touch(&mut self, key: R::Key) {
        if R::row_key(key).table().is_listed() {
            self.touched.push(key);
        }
    }

    pub(crate) fn take_touched(&mut self) -> impl Iterator<Item = RowKey> {
        self.touched.drain(..).map(R::row_key)
    }

    /// Adds a row from disk with its [`Record::sum`]. The row is not marked as changed. Returns false if the key
    /// already existed.
    pub(crate) fn load(&mut self, row: R, sum: Sum) -> bool {
        self.sum += sum;
        let slot = Box::new(Slot { row, changed: false });
        self.slots.insert(slot.row.key(), slot).is_none()
    }

    pub(crate) const fn sum(&self) -> Sum {
        self.sum
    }

    /// The number of changed keys.
    pub(crate) const fn changed(&self) -> usize {
        self.changed.len()
    }

    /// Moves the changes to `into`, in key order.
    pub(crate) fn take_changes(&mut self, into: &mut Vec<(RowKey, Option<Row>)>) {
        let mut keys = std::mem::take(&mut self.changed);
        keys.sort_unstable();
        keys.dedup();
        into.extend(keys.into_iter().map(|key| {
            let row = self.slots.get_mut(key).map(|slot| {
                slot.changed = false;
                slot.row.clone().into_row()
            });
            (R::row_key(key), row)
        }));
    }
}

pub(crate) fn rows_after<R: Record>(rows: &Rows<R>, after: Option<R::Key>) -> impl Iterator<Item = &R> {
    rows.range((after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded))
}
