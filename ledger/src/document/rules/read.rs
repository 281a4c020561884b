//! Reading documents.

use std::ops::Bound;

use crate::document::{Collection, Document, DocumentKey};
use crate::id::DocumentId;
use crate::ledger::Ledger;

impl Ledger {
    pub fn document(&self, key: DocumentKey) -> Option<&Document> {
        self.documents.get(key)
    }

    /// The documents of a collection in the order of their ids, from the one that follows `after`.
    pub fn documents(
        &self,
        collection: Collection,
        after: Option<DocumentId>,
    ) -> impl DoubleEndedIterator<Item = &Document> {
        let key = |id| DocumentKey { collection, id };
        let end = |byte| Bound::Included(key(DocumentId::from_bytes([byte; DocumentId::BYTES])));
        self.documents
            .range((after.map_or(end(0), |id| Bound::Excluded(key(id))), end(0xff)))
    }
}
