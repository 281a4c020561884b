//! Finds the sessions that only an outage kept alive. Reports count them until they would have ended without it.

use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::audit::{AuditEvent, LeafV1, Topic};
use ledger::id::{LicenseId, SessionNo};
use ledger::time::At;
use storage::checkpoint::{Order, StateFile};
use usher_analytics::history::{Held, Period};
use usher_api::Api;
use usher_api::http::page::ROWS_PER_LOCK;
use usher_api::http::problem::ApiError;

use super::cache::RECORDS_MAX;
use super::period_records::too_many;
use super::scan::{decode, scan};

/// Whether an outage may have raised the ledger's own count of seats in a period. Only the first records after the
/// period's start are read.
pub(super) async fn is_within(file: &StateFile, license: LicenseId, period: Period) -> Result<bool, ApiError> {
    let start = file.audit_index_at(period.from).await.map_err(ApiError::internal)?;
    let first = file.audit_about(
        vec![Topic::Unconfirmed(license)],
        start..u64::MAX,
        Order::OldestFirst,
        100,
    );
    for record in first.await.map_err(ApiError::internal)? {
        if matches!(decode(&record)?.event, AuditEvent::Unconfirmed { until, .. } if until < period.to) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Those of the `live` sessions that have sent no heartbeat since an outage, each with the time until which it counts.
/// A heartbeat may still arrive, and then the outage counts as use.
pub(super) async fn waiting(api: &Api, live: &[Held]) -> BTreeMap<SessionNo, At> {
    let mut found = BTreeMap::new();
    for part in live.chunks(ROWS_PER_LOCK) {
        let end = |ledger: &Ledger, held: &Held| Some((held.no, ledger.unconfirmed_since(held.no)?));
        api.cluster()
            .ledger(|ledger| found.extend(part.iter().filter_map(|held| end(ledger, held))));
        tokio::task::yield_now().await;
    }
    found
}

/// Adds the unconfirmed sessions that have ended since `from` to those that are [`waiting`]. In this order, a session that ends
/// between the two reads is not missed.
pub(super) async fn with_ended(
    api: &Api,
    license: LicenseId,
    from: At,
    mut waiting: BTreeMap<SessionNo, At>,
) -> Result<BTreeMap<SessionNo, At>, ApiError> {
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let records = file.audit_index_at(from).await.map_err(ApiError::internal)?..u64::MAX;
    let add = |_, leaf: &LeafV1| {
        if let AuditEvent::Unconfirmed { no, until, .. } = leaf.event {
            waiting.insert(no, until.min(leaf.at));
        }
    };
    if scan(file, vec![Topic::Unconfirmed(license)], records, RECORDS_MAX, add).await? {
        return Ok(waiting);
    }
    Err(too_many("from", RECORDS_MAX, "since then"))
}
