//! Errors when loading rows.

use crate::row::{RowKey, Table};

/// Inconsistent rows. They were lost, duplicated or changed on disk or during transfer. The node must get them again,
/// from a snapshot of its peers or from a backup.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LoadError {
    /// A row occurs twice.
    #[error("the row {row:?} comes twice; restore this node from its peers or a backup")]
    Twice {
        /// The row's key.
        row: RowKey,
    },
    /// There are rows, but the `Meta` row is missing.
    #[error("the meta row is missing; restore this node from its peers or a backup")]
    NoMeta,
    /// A row refers to one that does not exist.
    #[error("the row {row:?} refers to {missing:?}, which is missing; restore this node from its peers or a backup")]
    Dangling { row: RowKey, missing: RowKey },
    /// Two rows have the same value where it must be unique.
    #[error("two rows of table {table} have the same {field}; restore this node from its peers or a backup")]
    Clash { table: Table, field: &'static str },
    /// A row has contradictory contents.
    #[error("the row {row:?} cannot be: {problem}; restore this node from its peers or a backup")]
    Impossible { row: RowKey, problem: &'static str },
}
