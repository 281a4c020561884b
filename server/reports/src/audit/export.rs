//! Signed checkpoints and exports of the audit log.

use std::collections::BTreeSet;
use std::ops::Range;

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::audit::{AuditEvent, AuditLeaf};
use ledger::merkle::Frontier;
use ledger::outcome::Outcome;
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use storage::checkpoint::{Gone, StateFile};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{MaybeJson, Query};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_node::documents::Transaction;
use utoipa::{IntoParams, ToSchema};

use super::record::action;
use super::{After, CHUNK};
use crate::audit_export::{Deleted, Page, SignedTreeHead};

/// The name of the record with which a checkpoint ends.
const ACTION: &str = "create_audit_checkpoint";

/// Sign a checkpoint of the audit log. A third party that keeps the checkpoint can verify that later exports contain
/// the same history. Each call adds a record to the log, and the checkpoint ends with that record.
#[utoipa::path(
    post, path = "/audit/checkpoints", tag = "audit",
    responses((status = 200, description = "The checkpoint.", body = SignedTreeHead)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn create_audit_checkpoint(
    State(api): State<Api>,
    caller: Caller,
    _: MaybeJson<Nothing>,
) -> Result<Answer<SignedTreeHead>, ApiError> {
    if let Some(advice) = api.signer().certificate_missing() {
        return Err(ApiError::new(Code::Conflict, advice));
    }
    // Retention never deletes a change, so the tree up to this record can always be calculated again.
    let mut transaction = Transaction::default();
    transaction.audit(ACTION, None);
    let before = api.cluster().ledger(|ledger| ledger.audit_tree().clone());
    let applied = api.propose(caller.one_of_many(&api, transaction.command())).await?;
    if let Outcome::Rejected(rejection) = applied.outcome {
        return Err(rejection.into());
    }
    api.cluster().barrier().await?;
    let history = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let (tree, at) = extended(before, history).await?;
    let signed = api.signer().sign_tree_head(&tree, at);
    Ok(Answer(SignedTreeHead::new(
        tree.size(),
        signed,
        api.signer().chain().to_vec(),
    )))
}

/// Extends `tree` with the following records, up to and including the next checkpoint record. Also returns the time of
/// that record.
async fn extended(mut tree: Frontier, history: &StateFile) -> Result<(Frontier, At), ApiError> {
    loop {
        let records = history
            .audit(tree.size()..u64::MAX, CHUNK)
            .await
            .map_err(ApiError::internal)?;
        if records.is_empty() {
            return Err(lacks(tree.size()));
        }
        for record in records {
            if record.index != tree.size() {
                return Err(lacks(tree.size()));
            }
            tree.append(&record.leaf);
            let leaf = AuditLeaf::decode(&record.leaf).map_err(ApiError::internal)?;
            if matches!(&leaf.content().event, AuditEvent::Changed { command } if action(command) == ACTION) {
                return Ok((tree, leaf.content().at));
            }
        }
    }
}

/// The part of the audit log to export.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct ExportQuery {
    /// 0 for the first page, then the `next` of the previous page.
    start: After,
    /// The `size` of the export's checkpoint.
    size: After,
}

/// A page of an export.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct AuditExportPage {
    /// At most 1,000 records and their signature, as JSON Lines. Append them to the file unchanged.
    lines: String,
    /// The value of `start` for the next page; `null` on the last page.
    next: Option<u64>,
}

/// Get a signed page of the audit log. An export is a checkpoint followed by all pages up to its size.
#[utoipa::path(
    get, path = "/audit/export", tag = "audit", params(ExportQuery),
    responses((status = 200, description = "The page.", body = AuditExportPage)),
    extensions(("x-errors" = json!(["CONFLICT"]))),
)]
pub(super) async fn export_audit(
    State(api): State<Api>,
    _: Caller,
    Query(query): Query<ExportQuery>,
) -> Result<Answer<AuditExportPage>, ApiError> {
    let (After(start), After(size)) = (query.start, query.size);
    if start >= size || size > api.cluster().ledger(Ledger::audit_size) {
        return Err(ApiError::field("size", "give the size of a checkpoint, above `start`"));
    }
    let erased = |range: &Range<u64>| api.cluster().ledger(|ledger| ledger.erased_records(range));
    let mut history = api.cluster().history();
    if history.audit_kept().await.map_err(ApiError::internal)?.end < size {
        // Another node has signed the checkpoint.
        history = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    }
    let (page, next) = read_page(history, start, size, erased).await?;
    Ok(Answer(AuditExportPage {
        lines: page.finish(|claims| api.signer().sign_audit_page(claims)),
        next: (next < size).then_some(next),
    }))
}

/// The page that begins at `start`, and the index after it.
async fn read_page(
    history: &StateFile,
    start: u64,
    size: u64,
    erased: impl Fn(&Range<u64>) -> BTreeSet<u64>,
) -> Result<(Page, u64), ApiError> {
    let range = start..size.min(start + CHUNK as u64);
    // Records are read before hashes. A record that is deleted between the two reads is then found twice instead of
    // being missed.
    let records = history.audit(range.clone(), CHUNK).await.map_err(ApiError::internal)?;
    let hashes = history
        .audit_gone(range.clone(), CHUNK)
        .await
        .map_err(ApiError::internal)?;
    if hashes.iter().any(|gone| gone.first < start || gone.end() > size) {
        return Err(ApiError::new(
            Code::Conflict,
            "Records were deleted during the export. Start it again.",
        ));
    }
    let erased = erased(&(start..hashes.last().map_or(start, Gone::end)));
    let (mut records, mut hashes) = (records.iter(), hashes.iter().peekable());
    let (mut page, mut index) = (Page::default(), start);
    while index < range.end {
        if let Some(gone) = hashes.next_if(|gone| gone.first == index) {
            let subtree = Deleted {
                records: gone.end() - index,
                index,
                hash: gone.hash.to_string(),
            };
            if (index..gone.end()).all(|index| erased.contains(&index)) {
                page.add_erased(subtree);
            } else {
                page.add_deleted(&subtree);
            }
            index = gone.end();
        } else {
            let record = records
                .find(|record| record.index == index)
                .ok_or_else(|| lacks(index))?;
            page.add_record(record).map_err(ApiError::internal)?;
            index += 1;
        }
    }
    Ok((page, index))
}

fn lacks(index: u64) -> ApiError {
    let detail =
        format!("This node does not have audit record {index} yet. Try again or use another node; see `usher status`.");
    ApiError::new(Code::Overloaded, detail).retry_after(Span::from_secs(1))
}
