//! The API of a sealed node.

use std::sync::Arc;

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::response::IntoResponse;
use ledger::time::Span;
use raft::platform::Entropy;
use tokio::time::timeout;
use usher_node::limits::ApiLimits;

use super::code::Code;
use super::middleware::{CallIds, HEADERS, REQUEST_ID};
use super::problem::ApiError;

/// The error text. It omits why the node is sealed: the reason contains paths and key names, and callers are not
/// authenticated.
const DETAIL: &str = "This node is sealed: it cannot decrypt its keys yet. Try another node. On this node, `usher seal \
                      status` shows the reason.";

const BODY_BYTES_MAX: usize = 64 << 10;

/// Refuses every request as temporarily unavailable.
pub fn router(entropy: &dyn Entropy, limits: ApiLimits) -> Router {
    let ids = Arc::new(CallIds::new(entropy));
    Router::new().fallback(async move |body: Body| {
        // Read the body first. Closing a connection with unread data resets it, and the client may lose the response.
        let _ = timeout(limits.body_within, to_bytes(body, BODY_BYTES_MAX)).await;
        let (id, error) = (
            ids.next(),
            ApiError::new(Code::NodeSealed, DETAIL).retry_after(Span::from_secs(1)),
        );
        let carrier = (HEADERS, [(REQUEST_ID, id.clone())], error.clone()).into_response();
        error.render(&id, carrier)
    })
}
