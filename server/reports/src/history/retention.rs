//! The retention of history.

use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::history::{RETENTION_DAYS_MAX, SESSION_DAYS_MIN, SetRetention, USAGE_DAYS_MIN};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{Json, NoQuery};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::{Resource, SeenVersion};
use usher_api::http::time::{Timestamp, since};
use utoipa::ToSchema;

use super::scan::decode;
use crate::state::ReportsApi;

/// The retention setting, and the history that exists.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Retention {
    /// How many days ended sessions with their users, refusals and sign-ins are kept. `null` means forever.
    session_days: Option<u32>,
    /// How many days hourly usage is kept. `null` means forever.
    usage_days: Option<u32>,
    /// Sessions that ended before this time, and earlier refusals and sign-ins, are deleted. `null` if none are
    /// deleted.
    sessions_from: Option<Timestamp>,
    /// Hourly usage before this time is deleted. `null` if none is deleted.
    usage_from: Option<Timestamp>,
    /// The time of the cluster's first record. `null` if this node was restored from a snapshot and does not have that
    /// record.
    oldest: Option<Timestamp>,
    /// Nothing is deleted before this time. Deletion waits for a day after a change of the setting, and after the clock
    /// has jumped forward by days. `null` if the time has passed.
    drops_from: Option<Timestamp>,
    /// Increases with every change; 0 if the retention was never set.
    version: u32,
    /// The time on the cluster clock.
    at: Timestamp,
}

/// The new retention setting. It replaces the existing one completely: history without a limit is kept forever.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewRetention {
    /// The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
    if_version: Option<u32>,
    /// How many days to keep ended sessions, refusals and sign-ins. Default: forever.
    #[schema(minimum = 7, maximum = 36_500)]
    session_days: Option<u32>,
    /// How many days to keep hourly usage. Default: forever.
    #[schema(minimum = 31, maximum = 36_500)]
    usage_days: Option<u32>,
}

// The OpenAPI schema above repeats these limits.
const _: () = assert!(SESSION_DAYS_MIN == 7 && USAGE_DAYS_MIN == 31 && RETENTION_DAYS_MAX == 36_500);

async fn shown(api: &Api) -> Result<Resource<Retention>, ApiError> {
    let history = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let first = history.audit(0..1, 1).await.map_err(ApiError::internal)?;
    let oldest = first.first().map(decode).transpose()?;
    let look = |ledger: &Ledger| {
        let row = ledger.retention();
        Retention {
            session_days: row.session_days,
            usage_days: row.usage_days,
            sessions_from: since(row.kept_from.sessions),
            usage_from: since(row.kept_from.usage),
            oldest: oldest.map(|leaf| Timestamp(leaf.at)),
            drops_from: (row.drops_from > ledger.at()).then_some(Timestamp(row.drops_from)),
            version: row.version,
            at: Timestamp(ledger.at()),
        }
    };
    let retention = api.cluster().ledger(look);
    let version = retention.version;
    Ok(Resource::at_version(retention, version))
}

/// Get the retention setting.
#[utoipa::path(
    get, path = "/retention", tag = "meta",
    responses((status = 200, description = "The setting, and the start of the stored history.", body = Retention)),
)]
pub(crate) async fn get_retention(
    State(api): State<ReportsApi>,
    _: Caller,
    _: NoQuery,
) -> Result<Resource<Retention>, ApiError> {
    shown(&api).await
}

/// Set how long history is kept. Older history is deleted permanently, starting one day after the change, so you can
/// revert the setting until then. Sending the same setting again changes nothing. Changes of the catalogue, of people
/// and of the cluster are kept forever.
#[utoipa::path(
    put, path = "/retention", tag = "meta", request_body = NewRetention,
    responses((status = 200, description = "The updated setting.", body = Retention)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn set_retention(
    State(api): State<ReportsApi>,
    caller: Caller,
    seen: SeenVersion,
    request: Json<NewRetention>,
) -> Result<Resource<Retention>, ApiError> {
    let NewRetention {
        if_version,
        session_days,
        usage_days,
    } = request.value;
    let command = Command::SetRetention(SetRetention {
        if_version: seen.or(if_version),
        session_days,
        usage_days,
    });
    caller.change(&api, &request.bytes, command).await?;
    shown(&api).await
}
