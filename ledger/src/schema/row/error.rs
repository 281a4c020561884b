//! Errors in stored rows.

use crate::encoding::{DecodeError, ROW_VERSION};
use crate::row::Table;

/// Bytes that cannot be decoded as a row. They are damaged, or a newer release wrote them. This release can repair
/// neither.
#[derive(Debug, thiserror::Error)]
pub enum RowError {
    /// A key of the wrong length.
    #[error("a key in table {table} has the wrong length")]
    Key { table: Table },
    /// The row has no bytes.
    #[error("a row in table {table} is empty")]
    Empty { table: Table },
    /// The layout is unknown to this release.
    #[error("a row in table {table} has layout version {version}; this release reads version {ROW_VERSION}")]
    Version {
        table: Table,
        /// The version in the row.
        version: u8,
    },
    /// There are extra bytes after the row.
    #[error("a row in table {table} is followed by {extra} bytes that belong to nothing")]
    TrailingBytes {
        table: Table,
        /// The number of extra bytes.
        extra: usize,
    },
    /// The bytes cannot be decoded.
    #[error("a row in table {table} cannot be read")]
    Malformed {
        table: Table,
        /// The decoding error.
        #[source]
        source: DecodeError,
    },
}
