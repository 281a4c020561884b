//! The ops listener of a node that is sealed or migrates its data. The node is live, because a restart would not help.

use axum::Router;
use axum::http::{HeaderMap, StatusCode};
use axum::routing::get;
use raft::Cluster;

use super::exposition;

/// The probes. `why` returns the current reason why the node is not ready.
pub(crate) fn probes(why: impl Fn() -> String + Clone + Send + Sync + 'static) -> Router {
    let not_ready = async move || (StatusCode::SERVICE_UNAVAILABLE, format!("{}\n", why()));
    Router::new()
        .route("/livez", get(async || "ok\n"))
        .route("/readyz", get(not_ready))
}

/// The routes of a sealed node. `why` returns the current reason why it is sealed.
pub(crate) fn sealed(cluster: Cluster, why: impl Fn() -> String + Clone + Send + Sync + 'static) -> Router {
    let metrics = async move |headers: HeaderMap| {
        let text = format!(
            "# TYPE usher_sealed gauge\nusher_sealed 1\n\
             # TYPE usher_raft_has_majority gauge\nusher_raft_has_majority {}\n# EOF\n",
            u8::from(cluster.hears_majority().await)
        );
        exposition::response(&headers, text)
    };
    probes(move || format!("sealed: {}", why())).route("/metrics", get(metrics))
}
