//! Limited customers in `usher status`. They do not change the exit code, because the cluster serves all others.

use serde_json::Value;

use crate::client::{Call, Client};

/// The limits for customers; `null` if the node does not report them, as earlier releases do not.
pub(super) async fn look(client: &Client, within: std::time::Duration) -> Value {
    let call = Call::get("/cluster/limits").once().within(within);
    client.call(call).await.unwrap_or_default()
}
