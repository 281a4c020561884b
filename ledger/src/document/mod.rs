//! Documents: replicated state that the ledger stores and does not interpret.

mod types {
    pub(super) mod commands;
    pub(super) mod rows;
}

pub(crate) mod rules {
    pub(crate) mod read;
    pub(crate) mod write;
}

pub use types::commands::{AuditNote, DocumentWrite, LicenseAction, LicenseChange, WriteDocuments};
pub use types::rows::{BODY_BYTES_MAX, Collection, Document, DocumentKey, WRITES_MAX};
