//! Scans the whole audit log, because its index has no topic for people.

use std::ops::ControlFlow;

use ledger::audit::{AuditLeaf, AuditRecord, LeafV1};
use usher_api::Api;
use usher_api::http::problem::ApiError;

const RECORDS_AT_ONCE: usize = 2_000;

/// Visits every record from the index `from` on, including those of the commands that this node has just applied. Returns the
/// index at which to continue.
pub(crate) async fn scan(
    api: &Api,
    mut from: u64,
    mut visit: impl FnMut(&AuditRecord, &LeafV1) -> ControlFlow<()>,
) -> Result<u64, ApiError> {
    let history = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    loop {
        let records = history.audit(from..u64::MAX, RECORDS_AT_ONCE).await;
        let records = records.map_err(ApiError::internal)?;
        for record in &records {
            from = record.index + 1;
            let leaf = AuditLeaf::decode(&record.leaf).map_err(ApiError::internal)?;
            if visit(record, leaf.content()).is_break() {
                return Ok(from);
            }
        }
        if records.len() < RECORDS_AT_ONCE {
            return Ok(from);
        }
    }
}
