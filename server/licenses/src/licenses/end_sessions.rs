//! Ends all sessions of a license, and keeps its key.

use std::time::Duration;

use axum::extract::State;
use futures::future::join_all;
use ledger::command::{Command, Proposal};
use ledger::id::LicenseId;
use ledger::meter::{Hold, HoldEnd, Report};
use tokio::time::{Instant, sleep, timeout};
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

/// The holds that are closed together. Seat calls pass in between.
const HOLDS_AT_ONCE: usize = 250;

/// End all sessions and tickets of a license, except loans, and its empty holds, to free their memory. Its applications
/// acquire again.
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
    // The task continues after the call has answered.
    let closing = tokio::spawn(close_empty_holds(api.clone(), license));
    let ((), closed) = tokio::join!(wait_for_removal(&api, license), timeout(REMOVED_WITHIN, closing));
    closed.unwrap_or(Ok(Ok(()))).map_err(ApiError::internal)??;
    shown(&api, &caller, license)
}

/// Closes each empty hold with the report that its client would send. A client that reports first keeps its hold, and
/// any other opens a new one, so no use is lost.
async fn close_empty_holds(api: Api, license: LicenseId) -> Result<(), ApiError> {
    let mut after = None;
    loop {
        let mut reports = Vec::new();
        api.cluster().ledger(|ledger| {
            for hold in ledger.holds_of(license, after.take()).take(HOLDS_AT_ONCE) {
                reports.extend((hold.held() == 0).then(|| last_report(hold)));
                after = Some(hold.id);
            }
        });
        let close = |report| api.cluster().propose(Proposal::by_system(Command::Report(report)));
        for result in join_all(reports.into_iter().map(close)).await {
            result?;
        }
        if after.is_none() {
            return Ok(());
        }
        tokio::task::yield_now().await;
    }
}

const fn last_report(hold: &Hold) -> Report {
    Report {
        hold: hold.id,
        sequence: hold.sequence.saturating_add(1),
        total: hold.total,
        not_counted: hold.not_counted,
        ceiling: hold.total,
        ahead: 0,
        offline: false,
        end: Some(HoldEnd::Close),
    }
}

pub(super) async fn wait_for_removal(api: &Api, license: LicenseId) {
    let end = Instant::now() + REMOVED_WITHIN;
    while api.cluster().ledger(|ledger| ledger.is_closing(license)) && Instant::now() < end {
        sleep(Duration::from_millis(50)).await;
    }
}
