//! Limited customers in `usher status`. They do not change the exit code, because the cluster serves all others.

use crate::client::Client;
use crate::client::api::{self, LimitsView};

/// Fetches the limits for customers. The result is empty if the call fails.
pub(super) async fn look(client: &Client, within: std::time::Duration) -> LimitsView {
    let call = api::get_limits().once().within(within);
    client.call(call).await.unwrap_or_default()
}
