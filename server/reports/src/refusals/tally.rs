//! The most common causes of the latest refusals.

use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::audit::Topic;
use ledger::time::At;
use serde::Serialize;
use storage::checkpoint::Order;
use usher_api::Api;
use usher_api::http::problem::ApiError;
use utoipa::ToSchema;

use super::cause::{Cause, kind_of};
use super::walk;

/// How often a cause occurred.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct CommonRefusal {
    /// The cause's title, as in the list of refusals.
    title: String,
    attempts: u64,
}

/// The causes of the latest few hundred attempts since a time, the most common first.
pub(crate) async fn most_common(api: &Api, since: At) -> Result<Vec<CommonRefusal>, ApiError> {
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let first = file.audit_index_at(since).await.map_err(ApiError::internal)?;
    let range = first..api.cluster().ledger(Ledger::audit_size).max(first);
    let mut counts = BTreeMap::<_, u64>::new();
    for refused in walk::read(file, &[Topic::Refusals], range, Order::NewestFirst).await? {
        let kind = api.cluster().ledger(|ledger| kind_of(ledger, refused.license));
        *counts.entry(Cause::of(kind, &refused.rejection).title()).or_default() += 1;
    }
    let counts = counts
        .into_iter()
        .map(|(title, attempts)| CommonRefusal { title, attempts });
    let mut common: Vec<_> = counts.collect();
    common.sort_by_key(|refusal| std::cmp::Reverse(refusal.attempts));
    Ok(common)
}
