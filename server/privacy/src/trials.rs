//! Erases the host names of trials without an account automatically. Their users are not customers, so nobody could
//! request an erasure for them.

use std::collections::BTreeMap;
use std::time::Duration;

use ledger::Ledger;
use ledger::audit::{AuditEvent, AuditLeaf, Topic};
use ledger::command::Proposal;
use ledger::erasure::Personal;
use ledger::history::days_before;
use ledger::id::LicenseId;
use ledger::time::At;
use storage::checkpoint::Order;
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_node::personal::record_thinned;

use crate::erase::{apply, blanking, hiding};
use crate::rows::activations;

/// How long a computer's name is kept after its trial has ended, and how long an audit record with that name is kept.
const KEPT_DAYS: u32 = 90;

const PAUSE: Duration = Duration::from_secs(2);
const PAUSE_AFTER_FAILURE: Duration = Duration::from_secs(600);
const RECORDS_AT_ONCE: usize = 2_000;

/// Runs as long as the server. It works once a day, because each erasure makes every node write a snapshot.
pub async fn run(api: Api) {
    let (worker, mut done) = (api.worker(), At::default());
    // For each license, the index of the first audit record that has not been checked yet.
    let mut next = BTreeMap::new();
    loop {
        let leads = worker.leads_after(PAUSE).await;
        let before = days_before(worker.now(), KEPT_DAYS);
        let has_work = |ledger: &Ledger| ledger.trial_licenses().next().is_some();
        if leads && before > done && api.cluster().ledger(has_work) {
            match erase_before(&api, before, &mut next).await {
                Ok(()) => done = before,
                Err(error) => {
                    tracing::warn!(?error, "could not erase the host names of ended trials");
                    tokio::time::sleep(PAUSE_AFTER_FAILURE).await;
                }
            }
        }
    }
}

/// Whether a record is an activation with a host name. Before cluster version 4, the start of a trial was recorded that
/// way.
fn is_named_start(leaf: &[u8]) -> bool {
    matches!(AuditLeaf::decode(leaf), Ok(AuditLeaf::WithHost { content, .. }) if matches!(content.event, AuditEvent::Activated { .. }))
}

/// Erases the host names of trials that ended before `before`, and the older audit records that have a host name.
async fn erase_before(api: &Api, before: At, next: &mut BTreeMap<LicenseId, u64>) -> Result<(), ApiError> {
    let history = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let end = history.audit_index_at(before).await.map_err(ApiError::internal)?;
    for license in api
        .cluster()
        .ledger(|ledger: &Ledger| ledger.trial_licenses().collect::<Vec<_>>())
    {
        let mut rows = activations(api, license).await;
        rows.retain(|row| {
            let has_name = row.client.as_ref().is_some_and(|client| client.hostname.is_some());
            has_name && row.trial_ends_at.is_some_and(|end| end < before)
        });
        let rows: Vec<_> = rows.iter().map(|row| Personal::Activation(license, row.no)).collect();
        let (mut from, mut indexes) = (next.get(&license).copied().unwrap_or(0), Vec::new());
        let mut has_starts = false;
        while from < end {
            let topics = vec![
                Topic::Activations(license),
                Topic::RefusalsOf(license),
                Topic::Seats(license),
            ];
            let records = history
                .audit_about(topics, from..end, Order::OldestFirst, RECORDS_AT_ONCE)
                .await;
            let records = records.map_err(ApiError::internal)?;
            from = records.last().map_or(end, |last| last.index + 1);
            let has_name = |leaf: &[u8]| matches!(AuditLeaf::decode(leaf), Ok(AuditLeaf::WithHost { .. }));
            indexes.extend(records.iter().filter(|it| has_name(&it.leaf)).map(|it| it.index));
            has_starts |= records.iter().any(|it| is_named_start(&it.leaf));
        }
        if has_starts {
            record_thinned(&api.worker(), &[license].into(), before).await?;
        }
        for command in blanking(&rows).into_iter().chain(hiding(&indexes)) {
            apply(api, Proposal::by_system(command)).await?;
        }
        // The position advances only if this node has all records. Records that it has yet to fetch are then checked in
        // a later run.
        if history.audit_missing() == 0 {
            next.insert(license, from);
        }
    }
    Ok(())
}
