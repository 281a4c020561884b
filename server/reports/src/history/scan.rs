//! Reads the audit records of some topics in batches.
//!
//! A decoded record takes hundreds of bytes, and a customer's activity decides how many there are. So callers get one
//! record at a time, and keep only the few bytes that they need.

use std::ops::Range;

use ledger::audit::{AuditLeaf, AuditRecord, LeafV1, Topic};
use ledger::id::{Seq, SessionNo};
use storage::checkpoint::{Order, StateFile};
use usher_api::http::problem::ApiError;

/// How many records are read at a time, so that other reads do not wait long.
const RECORDS_AT_ONCE: usize = 1_000;

/// Calls `visit` with the index and the content of each record, oldest first, with corrected times. Returns `false` if
/// there are more than `records_max`, and then reads none.
pub(super) async fn scan(
    file: &StateFile,
    topics: Vec<Topic>,
    range: Range<u64>,
    records_max: usize,
    mut visit: impl FnMut(u64, &LeafV1),
) -> Result<bool, ApiError> {
    scan_while(file, topics, range, records_max, |index, leaf| {
        visit(index, leaf);
        true
    })
    .await
}

/// Like [`scan`], but also stops and returns `false` when `visit` returns `false`.
pub(super) async fn scan_while(
    file: &StateFile,
    topics: Vec<Topic>,
    range: Range<u64>,
    records_max: usize,
    mut visit: impl FnMut(u64, &LeafV1) -> bool,
) -> Result<bool, ApiError> {
    let count = file.audit_count(topics.clone(), range.clone(), records_max + 1).await;
    if count.map_err(ApiError::internal)? > records_max {
        return Ok(false);
    }
    let corrections = file.clock_corrections().await.map_err(ApiError::internal)?;
    let mut rest = range;
    loop {
        let part = file
            .audit_about(topics.clone(), rest.clone(), Order::OldestFirst, RECORDS_AT_ONCE)
            .await
            .map_err(ApiError::internal)?;
        for record in &part {
            let mut leaf = decode(record)?;
            leaf.at = corrections.time_of(&leaf);
            if !visit(record.index, &leaf) {
                return Ok(false);
            }
        }
        match part.last() {
            Some(last) if part.len() == RECORDS_AT_ONCE => rest.start = last.index + 1,
            _ => return Ok(true),
        }
        tokio::task::yield_now().await;
    }
}

/// Visits the records of the commands that granted some sessions.
pub(crate) async fn visit_grants(
    file: &StateFile,
    sessions: &[SessionNo],
    mut visit: impl FnMut(&LeafV1),
) -> Result<(), ApiError> {
    for numbers in sessions.chunks(1_000) {
        // A session's number is that of the command that granted it.
        let commands = numbers.iter().map(|no| Seq::new(no.get())).collect();
        for record in file.audit_of_commands(commands).await.map_err(ApiError::internal)? {
            visit(&decode(&record)?);
        }
    }
    Ok(())
}

pub(crate) fn decode(record: &AuditRecord) -> Result<LeafV1, ApiError> {
    let leaf = AuditLeaf::decode(&record.leaf).map_err(ApiError::internal)?;
    Ok(leaf.content().clone())
}
