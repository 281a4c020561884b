//! The sealed nodes of a cluster.

use std::time::Duration;

use futures::future::join_all;
use serde_json::Value;

use crate::cli::resource::text;
use crate::client::{Call, Client};

/// What the nodes report about their sealing.
#[derive(Default)]
pub(super) struct Sealing {
    pub(super) is_any_sealed: bool,
    /// A sentence for each node that is sealed, or whose keys are not stored as configured.
    pub(super) warnings: Vec<String>,
}

pub(super) async fn look(client: &Client, cluster: &Value, within: Duration) -> Sealing {
    let nodes = cluster["nodes"].as_array().map(Vec::as_slice).unwrap_or_default();
    let ask = async |node: &Value| {
        let path = format!("/cluster/nodes/{}", node["id"]);
        client
            .call(Call::get(&path).once().within(within))
            .await
            .unwrap_or_default()
    };
    let mut sealing = Sealing::default();
    for (node, facts) in nodes.iter().zip(join_all(nodes.iter().map(ask)).await) {
        let node = format!("Node {} ({})", node["id"], text(node, "/name"));
        if let Some(why) = facts["sealed"].as_str() {
            sealing.is_any_sealed = true;
            sealing.warnings.push(format!("{node} is sealed: {why}"));
        } else if let Some(why) = facts["seal_problem"].as_str() {
            sealing
                .warnings
                .push(format!("{node} has a problem with seal.key: {why}"));
        }
    }
    sealing
}
