//! Reads documents without delaying seat calls.

use ledger::document::Document as Row;
use ledger::id::DocumentId;
use raft::Cluster;

use crate::documents::{self, Document, Stored};

/// The number of rows that are read per lock of the ledger.
const ROWS_PER_LOCK: usize = 1_000;

/// The rows of a large collection in the order of their ids, not yet decoded.
pub async fn rows<T: Document>(cluster: &Cluster) -> Vec<Row> {
    let mut rows: Vec<Row> = Vec::new();
    loop {
        let (count, after) = (rows.len(), rows.last().map(|row| row.key.id));
        cluster.ledger(|ledger| rows.extend(ledger.documents(T::COLLECTION, after).take(ROWS_PER_LOCK).cloned()));
        if rows.len() < count + ROWS_PER_LOCK {
            return rows;
        }
        tokio::task::yield_now().await;
    }
}

/// Reads one document from this node's ledger.
pub fn read<T: Document>(cluster: &Cluster, id: DocumentId) -> Option<Stored<T>> {
    cluster.ledger(|ledger| documents::get(ledger, id))
}
