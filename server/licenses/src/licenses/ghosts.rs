//! The offline apps of a license: clients whose session has expired, and which may still run in their offline grace.
//! The API calls them ghosts.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::id::HolderKey;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::page::{Limit, Page, fill, read_cursor};
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;
use utoipa::{IntoParams, ToSchema};

use super::recorded_hosts::recorded_hosts;
use super::view::named;

/// An offline app: a holder whose session has expired, but whose client may still be running.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Ghost {
    holder: id::HolderKey,
    /// The host name that the client reported; `null` if it is not recorded.
    host: Option<String>,
    /// The session, if a customer has revoked it. If your staff revokes it again, the offline app stops counting
    /// against the limit.
    revoked_session: Option<id::SessionName>,
    /// When the offline grace ends.
    grace_until: Timestamp,
}

/// Selects a page of offline apps.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct GhostQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^hld_[0-9a-hjkmnp-tv-z]{25}[048cgmrw]$")]
    cursor: Option<String>,
}

/// List a license's offline apps in holder order. These are clients that went silent and may still run offline.
#[utoipa::path(
    get, path = "/licenses/{id}/ghosts", tag = "licenses",
    params(("id" = String, Path, description = "The license's id."), GhostQuery),
    responses((status = 200, description = "A page of offline apps.", body = Page<Ghost>)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn list_ghosts(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<GhostQuery>,
) -> Result<Answer<Page<Ghost>>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let after: Option<HolderKey> = read_cursor(query.cursor.as_deref(), |text| text.parse().ok())?;
    let cursor = |holder: HolderKey| holder.to_string();
    let page = fill(&api, query.limit, after, cursor, |ledger: &Ledger, after, filling| {
        let mut rest = ledger.offline_apps_after(license, after);
        let _ = rest.try_for_each(|row| filling.look_at(row.holder, Some(row.clone())));
    });
    let page = page.await?;
    let sessions = page.items.iter().map(|row| row.session).collect();
    let history = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let mut hosts = recorded_hosts(history, sessions).await?;
    let items = page.items.iter().map(|row| Ghost {
        holder: Id(row.holder),
        host: hosts.remove(&row.holder),
        revoked_session: api.cluster().ledger(|ledger| {
            let ended = ledger.ended_session(row.session)?;
            ledger.counts_after_revocation(ended).then(|| Id(ended.hash.public()))
        }),
        grace_until: Timestamp(row.grace_until),
    });
    Ok(Answer(Page {
        items: items.collect(),
        next_cursor: page.next_cursor,
        total: None,
    }))
}
