//! Asks each node whether it runs, and whether it is sealed.

use std::time::Duration;

use futures::future::join_all;

use crate::cli::cells::text;
use crate::client::Client;
use crate::client::api::{self, ClusterView, NodeView};

/// What the nodes report about their sealing.
#[derive(Default)]
pub(super) struct Sealing {
    /// Whether a node did not answer. The leader notices that only after some seconds.
    pub(super) is_any_silent: bool,
    pub(super) is_any_sealed: bool,
    /// A sentence for each node that is sealed, or whose keys are not stored as configured.
    pub(super) warnings: Vec<String>,
}

pub(super) async fn look(client: &Client, cluster: &ClusterView, within: Duration) -> Sealing {
    let nodes = cluster.nodes();
    let ask = async |node: &NodeView| {
        client
            .call(api::get_node(&text(node.id())).once().within(within))
            .await
            .unwrap_or_default()
    };
    let mut sealing = Sealing::default();
    for (node, facts) in nodes.iter().zip(join_all(nodes.iter().map(ask)).await) {
        let node = format!("Node {} ({})", text(node.id()), node.name());
        sealing.is_any_silent |= facts.answers() != Some(true);
        if let Some(why) = facts.sealed() {
            sealing.is_any_sealed = true;
            sealing.warnings.push(format!("{node} is sealed: {why}"));
        } else if let Some(why) = facts.seal_problem() {
            sealing
                .warnings
                .push(format!("{node} has a problem with seal.key: {why}"));
        }
    }
    sealing
}
