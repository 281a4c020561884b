//! How well the cluster has served seats in the last hour.

use axum::Json as Answer;
use axum::extract::State;
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::NoQuery;
use usher_node::metrics::service_levels::Calls;
use utoipa::ToSchema;

use super::about::ask_all;

/// The seat calls of the last hour. Each node counts in memory, so a restart resets its counts. Available without a
/// quorum.
#[derive(Debug, Default, Serialize, ToSchema)]
pub(crate) struct ServiceLevelsView {
    acquires: SeatCalls,
    /// The heartbeats. A batch counts as one call.
    heartbeats: SeatCalls,
    releases: SeatCalls,
    /// The longest time that a session kept its seat without a heartbeat.
    silence_max_seconds: u64,
    /// The names of the nodes whose calls are missing, because they do not respond.
    nodes_missing: Vec<String>,
}

/// Seat calls of one kind.
#[derive(Debug, Default, Serialize, ToSchema)]
pub(crate) struct SeatCalls {
    count: u64,
    /// Calls that got a server error, or whose client gave up after more than a second. A refusal is not a failure.
    failed: u64,
    /// The total duration of all these calls.
    seconds: f64,
}

impl SeatCalls {
    fn add(&mut self, calls: Calls) {
        self.count += calls.count;
        self.failed += calls.failed;
        self.seconds += calls.seconds;
    }
}

/// Show the number, failures and duration of the seat calls of the last hour, on all nodes together.
#[utoipa::path(
    get, path = "/cluster/service-levels", tag = "cluster",
    responses((status = 200, description = "The statistics of the last hour.", body = ServiceLevelsView)),
)]
pub(crate) async fn get_service_levels(State(api): State<Api>, _: Caller, _: NoQuery) -> Answer<ServiceLevelsView> {
    let mut view = ServiceLevelsView::default();
    for node in ask_all(api.cluster()).await {
        let Some(hour) = node.about.and_then(|about| about.last_hour) else {
            view.nodes_missing.push(node.name);
            continue;
        };
        view.acquires.add(hour.acquires);
        view.heartbeats.add(hour.heartbeats);
        view.releases.add(hour.releases);
        view.silence_max_seconds = view.silence_max_seconds.max(hour.silence_max.ms() / 1_000);
    }
    Answer(view)
}
