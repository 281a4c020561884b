//! The sealed nodes of a cluster.

use std::time::Duration;

use futures::future::join_all;
use serde_json::Value;

use crate::cli::resource::text;
use crate::client::{Call, Client};

/// A sentence for each sealed node, with its reason.
pub(super) async fn look(client: &Client, cluster: &Value, within: Duration) -> Vec<String> {
    let ask = async |node: &Value| {
        let path = format!("/cluster/nodes/{}", node["id"]);
        let call = Call::get(&path).once().within(within);
        let facts = client.call(call).await.ok()?;
        let why = facts["sealed"].as_str()?;
        Some(format!(
            "Node {} ({}) is sealed: {why}",
            node["id"],
            text(node, "/name")
        ))
    };
    let answers = join_all(cluster["nodes"].as_array().into_iter().flatten().map(ask)).await;
    answers.into_iter().flatten().collect()
}
