//! The list of refusals.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::audit::Topic;
use ledger::history::Refusal as Reason;
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::Query;
use usher_api::http::gap::Gap;
use usher_api::http::id;
use usher_api::http::page::{Limit, PastPage, read_cursor};
use usher_api::http::problem::ApiError;
use usher_api::http::text::{Handle, Search, digits};
use usher_api::http::time::{Timestamp, end, since};
use utoipa::IntoParams;

use super::{Refusal, RefusalReason, walk};
use crate::seen::seen_licenses;

/// Filters for the list of refusals.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct RefusalQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^[0-9]{1,19}$")]
    cursor: Option<String>,
    /// Only refusals of this license.
    #[param(value_type = Option<id::LicenseId>)]
    license: Option<id::LicenseId>,
    /// Only refusals of this customer's licenses: its id or reference.
    customer: Option<Handle>,
    /// Only refusals for this reason.
    reason: Option<RefusalReason>,
    /// Only attempts whose reported host name contains this text, ignoring case.
    host: Option<Search>,
    /// Only refusals at or after this time.
    #[param(value_type = Option<Timestamp>)]
    from: Option<Timestamp>,
    /// Only refusals before this time.
    #[serde(default, deserialize_with = "end")]
    #[param(value_type = Option<Timestamp>)]
    to: Option<Timestamp>,
}

impl RefusalQuery {
    /// The records to search for the refusals that the caller may see.
    fn topics(&self, ledger: &Ledger, caller: &Caller) -> Vec<Topic> {
        match seen_licenses(ledger, caller, self.license, self.customer.as_ref()) {
            Some(licenses) => licenses.into_iter().map(Topic::RefusalsOf).collect(),
            None => vec![Topic::Refusals],
        }
    }
}

/// List refusals, latest first. Attempts of one holder for the same reason count as one refusal if each comes within
/// ten minutes of the previous one. With a selective filter, a page can be short and still have a `next_cursor`.
#[utoipa::path(
    get, path = "/refusals", tag = "refusals", params(RefusalQuery),
    responses((status = 200, description = "A page of refusals.", body = PastPage<Refusal>)),
)]
pub(crate) async fn list_refusals(
    State(api): State<Api>,
    caller: Caller,
    Query(query): Query<RefusalQuery>,
) -> Result<Answer<PastPage<Refusal>>, ApiError> {
    let before: Option<u64> = read_cursor(query.cursor.as_deref(), digits)?;
    let look = |ledger: &Ledger| (query.topics(ledger, &caller), ledger.kept_from().sessions);
    let (topics, kept_from) = api.cluster().ledger(look);
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let index = async |at: Option<Timestamp>, otherwise| match at {
        Some(Timestamp(at)) => file.audit_index_at(at).await.map_err(ApiError::internal),
        None => Ok(otherwise),
    };
    let kept = since(kept_from).max(query.from);
    let start = index(kept, 0).await?;
    let end = index(query.to, i64::MAX.unsigned_abs()).await?;
    let range = start..before.map_or(end, |before| before.min(end));
    let filter = walk::Filter {
        reason: query.reason.map(Reason::from),
        host: query.host.as_deref().unwrap_or_default(),
    };
    let found = walk::rows(file, topics, range, filter, query.limit.get()).await?;
    let shown = |ledger: &Ledger| {
        let is_seen = |row: &&walk::Row| caller.sees_users_from(ledger, row.last.license) <= Some(row.last.at);
        found
            .rows
            .iter()
            .filter(is_seen)
            .filter_map(|row| Refusal::of(ledger, row))
            .collect()
    };
    Ok(Answer(PastPage {
        items: api.cluster().ledger(shown),
        next_cursor: found.next.map(|next| next.to_string()),
        kept_from: since(kept_from),
        gaps: api.cluster().ledger(|ledger| Gap::within(ledger, query.from, query.to)),
    }))
}
