//! Ends all sessions of a license, and keeps its key.

use std::time::Duration;

use axum::extract::State;
use ledger::command::Command;
use ledger::id::LicenseId;
use tokio::time::{Instant, sleep};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;

use super::view::{License, named, shown};
use usher_api::http::request_body::Nothing;

/// How long a call waits until all sessions are removed, so that its response shows the seats as free. This matters
/// only with very many sessions.
const REMOVED_WITHIN: Duration = Duration::from_secs(5);

/// End all sessions and tickets of a license, except loans, to free their memory. Its applications acquire again.
#[utoipa::path(
    post, path = "/licenses/{id}/end-sessions", tag = "licenses",
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn end_license_sessions(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<Nothing>,
) -> Result<Resource<License>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let command = Command::EndSessions { license };
    caller.change(&api, &request.bytes, command).await?;
    wait_for_removal(&api, license).await;
    shown(&api, &caller, license)
}

pub(super) async fn wait_for_removal(api: &Api, license: LicenseId) {
    let end = Instant::now() + REMOVED_WITHIN;
    while api.cluster().ledger(|ledger| ledger.is_closing(license)) && Instant::now() < end {
        sleep(Duration::from_millis(50)).await;
    }
}
