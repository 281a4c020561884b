//! Compares the cluster clock with the nodes' system clocks, and accepts the confirmation that a large clock step
//! needs.

use axum::Json as Answer;
use axum::extract::State;
use ledger::command::Command;
use ledger::time::{At, Span};
use raft::STEP_UNPROVEN_MAX;
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::Json;
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;
use utoipa::ToSchema;

use super::status::{ClusterView, view};

/// How far a confirmed time may differ from the system clocks. A date alone is precise enough, in any time zone.
pub const CONFIRMED_WITHIN: Span = Span::from_secs(2 * 86_400);

/// The current time, from a reliable source.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Confirmation {
    /// The current time, or today's date. It may differ from the system clocks of the nodes by up to two days.
    time: Timestamp,
}

/// Confirm that the system clocks of the nodes are right. The cluster clock then steps forward to their time, which
/// cannot be undone. This is necessary only if the system clocks are more than seven days ahead of the cluster clock
/// and are not synchronised with a time server.
#[utoipa::path(
    post, path = "/cluster/clock/confirm", tag = "cluster", request_body = Confirmation,
    responses((status = 200, description = "The cluster after the step.", body = ClusterView)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn confirm_clock(
    State(api): State<Api>,
    caller: Caller,
    request: Json<Confirmation>,
) -> Result<Answer<ClusterView>, ApiError> {
    api.cluster().barrier().await?;
    let status = api.cluster().status_by_leader().await;
    let to = checked(status.system_time, request.value.time.0)?;
    if to > status.at.after(STEP_UNPROVEN_MAX) {
        let from = status.at;
        let command = Command::StepClock { from, to };
        caller.change(&api, &request.bytes, command).await?;
    }
    Ok(Answer(view(&api).await))
}

/// Returns the time of the system clocks, or an error if the confirmed time disagrees with it.
fn checked(system_time: Option<At>, confirmed: At) -> Result<At, ApiError> {
    let conflict = |detail: String| Err(ApiError::new(Code::Conflict, detail));
    let Some(system) = system_time else {
        return conflict(
            "The system clocks of most nodes are not known at the moment. Try again in a few seconds.".to_owned(),
        );
    };
    if system.since(confirmed).max(confirmed.since(system)) > CONFIRMED_WITHIN {
        return conflict(format!(
            "The system clocks of the nodes show {}, but the confirmed time is {}. Correct the clocks that are wrong.",
            Timestamp(system),
            Timestamp(confirmed)
        ));
    }
    Ok(system)
}
