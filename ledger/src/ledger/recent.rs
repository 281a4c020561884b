//! What the latest entries have changed, for readers that keep their own indexes. It is not part of the state, and no
//! rule depends on it.

use std::collections::VecDeque;

use crate::id::{LicenseId, Seq};
use crate::row::RowKey;

/// How many changes are kept: several seconds of the highest load.
const KEPT_MAX: usize = 1 << 16;

/// Something that has changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Change {
    /// A row of a [listed](crate::row::Table::is_listed) table was added, changed or removed. A customer also counts
    /// as changed when a license moves away from it.
    Row(RowKey),
    /// A session of this license has started or ended.
    Sessions(LicenseId),
}

/// A cursor into the recent changes of one ledger.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ChangePosition {
    /// Identifies the ledger, so that a cursor becomes invalid when a snapshot replaces the ledger.
    loaded_at: Seq,
    count: usize,
}

/// The latest changes, the oldest first.
#[derive(Debug, Default)]
pub struct RecentChanges {
    kept: VecDeque<Change>,
    end: ChangePosition,
}

impl RecentChanges {
    pub(crate) const fn loaded_at(loaded_at: Seq) -> Self {
        Self {
            kept: VecDeque::new(),
            end: ChangePosition { loaded_at, count: 0 },
        }
    }

    pub(crate) fn extend(&mut self, changes: impl IntoIterator<Item = Change>) {
        for change in changes {
            if self.kept.len() == KEPT_MAX {
                self.kept.pop_front();
            }
            self.kept.push_back(change);
            self.end.count += 1;
        }
    }

    /// The position after the latest change.
    pub const fn end(&self) -> ChangePosition {
        self.end
    }

    /// The changes after a position. Returns `None` if some of them have been discarded, or if the position belongs to
    /// another ledger.
    pub fn since(&self, position: ChangePosition) -> Option<impl Iterator<Item = Change>> {
        let missed = self.end.count.checked_sub(position.count)?;
        let first = self.kept.len().checked_sub(missed)?;
        (position.loaded_at == self.end.loaded_at).then(|| self.kept.range(first..).copied())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reader_gets_all_changes_since_its_position_or_none() {
        let mut recent = RecentChanges::default();
        let count = |recent: &RecentChanges, position| recent.since(position).map(Iterator::count);
        let start = recent.end();
        recent.extend(std::iter::repeat_n(Change::Row(RowKey::Meta), KEPT_MAX));
        assert_eq!(count(&recent, start), Some(KEPT_MAX));
        let later = recent.end();
        recent.extend([Change::Row(RowKey::Site)]);
        assert_eq!(count(&recent, start), None);
        assert!(recent.since(later).expect("it is kept").eq([Change::Row(RowKey::Site)]));
        assert_eq!(count(&RecentChanges::loaded_at(Seq::new(7)), start), None);
    }
}
