//! Documents, such as offers, subscriptions and outboxes. No decision about seats depends on them.
//!
//! The exceptions are the markers for a [license](crate::site::AT_SITE) and its [meters](crate::site::METERS_AT_SITE) at a site.
//!
//! The ledger does not read their bodies. It only guarantees that a write is atomic, and that it is rejected if a
//! document that the writer read has changed since. A former leader's worker can therefore never overwrite newer work.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{DocumentId, Seq};

/// The maximum number of documents in one command.
pub const WRITES_MAX: usize = 256;

/// The maximum size of all bodies in one command.
pub const BODY_BYTES_MAX: usize = 192 << 10;

/// The name of a kind of document, padded with zeros.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Collection(pub(crate) [u8; 16]);

impl Collection {
    /// The collection with a name of at most 16 bytes. The name is stored, so it must never change.
    pub const fn named(name: &'static str) -> Self {
        let mut bytes = [0; 16];
        bytes.split_at_mut(name.len()).0.copy_from_slice(name.as_bytes());
        Self(bytes)
    }
}

impl fmt::Debug for Collection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(String::from_utf8_lossy(&self.0).trim_end_matches('\0'))
    }
}

/// The key of a document.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct DocumentKey {
    pub collection: Collection,
    /// The document's id within the collection.
    pub id: DocumentId,
}

/// A stored document.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Document {
    pub key: DocumentKey,
    /// The sequence number of the command that last wrote the document. A revision is never reused, even if the
    /// document is deleted and created again.
    pub revision: Seq,
    /// The document's content, as JSON.
    pub body: Arc<str>,
}
