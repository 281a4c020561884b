//! How indexes read the rows of a list.

use ledger::{Change, Ledger};

use crate::http::sort_key::SortKey;

/// The values by which one list is sorted and filtered.
pub trait Column: Copy + PartialEq + Send + Sync + 'static {
    /// The id of a row.
    type Id: Copy + Ord + Send + Sync;

    /// Whether the list is indexed even when memory is low. Set this for rows that are large and slow to read.
    const IS_ALWAYS_INDEXED: bool = false;

    /// The ids of the rows after an id, in order.
    fn ids(ledger: &Ledger, after: Option<Self::Id>) -> impl Iterator<Item = Self::Id>;

    fn exists(ledger: &Ledger, id: Self::Id) -> bool;

    /// A row's value in this column.
    fn key(self, ledger: &Ledger, id: Self::Id) -> Option<SortKey>;

    /// Whether this column's values are slow to read. If so, an outdated value is read again only when a call needs it.
    fn is_slow(self) -> bool {
        false
    }

    /// For a column whose value changes as time passes: another column that holds the time of each row's next change,
    /// in milliseconds.
    fn changes_at(self) -> Option<Self> {
        None
    }

    /// Passes each searchable text of a row to `found`.
    fn texts(_ledger: &Ledger, _id: Self::Id, _found: impl FnMut(&str)) {}

    /// The rows whose values or texts may be different after a change.
    fn outdated_by(ledger: &Ledger, change: Change) -> Outdated<Self>;

    /// Additional rows that a change makes outdated. This is only called while this column has an index.
    fn also_outdated_by(self, _ledger: &Ledger, _change: Change) -> Outdated<Self> {
        Outdated::None
    }
}

/// Rows that must be read again.
pub enum Outdated<C: Column> {
    None,
    One(C::Id),
    Many(Vec<C::Id>),
    /// All rows, but only in the columns for which the function returns true.
    Columns(fn(C) -> bool),
}
