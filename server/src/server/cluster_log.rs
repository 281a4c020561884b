//! Logs changes of the cluster's health, each once: the leader, the majority, and nodes that stop answering.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use ledger::id::NodeId;
use raft::{Cluster, ClusterStatus};
use tokio::time::sleep;
use usher_node::metrics::Metrics;

const LOOK_EVERY: Duration = Duration::from_millis(500);

/// A problem is logged only after this many checks in a row, so that a normal election causes no warning.
const CHECKS_BEFORE_WARNING: u32 = 6;

/// A node that has not responded for this long counts as silent.
const SILENT_MS: u64 = 3_000;

#[derive(Default)]
struct Seen {
    /// The last leader and its term.
    leader: Option<(NodeId, u64)>,
    looks_at_leader: u32,
    looks_without_majority: u32,
    silent: BTreeSet<NodeId>,
}

/// Watches the cluster while the server runs.
pub(super) async fn run((cluster, metrics): (Cluster, Arc<Metrics>)) {
    let mut seen = Seen::default();
    loop {
        sleep(LOOK_EVERY).await;
        let status = cluster.status();
        seen.leader(&status, &metrics);
        seen.majority(&status);
        if status.leader != Some(status.node) {
            seen.silent.clear();
        } else if seen.looks_at_leader >= CHECKS_BEFORE_WARNING {
            seen.peers(&status, &cluster);
        }
    }
}

impl Seen {
    fn leader(&mut self, status: &ClusterStatus, metrics: &Metrics) {
        let Some(leader) = status.leader else { return };
        let before = self.leader.replace((leader, status.term));
        if before == self.leader {
            self.looks_at_leader = self.looks_at_leader.saturating_add(1);
            return;
        }
        self.looks_at_leader = 0;
        tracing::info!(%leader, term = status.term, "a leader was elected");
        if before.is_some() {
            metrics.leader_changed();
        }
    }

    fn majority(&mut self, status: &ClusterStatus) {
        let mut members = status.member_list.members.iter();
        let leader = members.find(|member| status.leader == Some(member.node) && member.node != status.node);
        let follows = leader
            .and_then(|leader| leader.heard_ms_ago)
            .is_some_and(|ms| ms <= SILENT_MS);
        if follows || status.tolerance().is_some() {
            if std::mem::take(&mut self.looks_without_majority) >= CHECKS_BEFORE_WARNING {
                tracing::info!(applied = status.applied, "this node reaches a majority again");
            }
            return;
        }
        self.looks_without_majority = self.looks_without_majority.saturating_add(1);
        if self.looks_without_majority == CHECKS_BEFORE_WARNING {
            tracing::warn!(
                applied = status.applied,
                "this node reaches no majority and grants no seats; run `usher doctor`"
            );
        }
    }

    fn peers(&mut self, status: &ClusterStatus, cluster: &Cluster) {
        let members = status.member_list.members.iter();
        for member in members.filter(|member| member.node != status.node) {
            let (peer, applied) = (member.node, status.applied);
            let name = || cluster.ledger(|ledger| ledger.node(peer).map(|node| node.name.to_string()));
            // A learner that has never responded is not a problem: it has joined, but has not been started yet.
            let is_silent = member.heard_ms_ago.map_or(member.voter, |ms| ms > SILENT_MS);
            if is_silent && self.silent.insert(peer) {
                tracing::warn!(%peer, name = name(), applied, "a node does not answer");
            } else if !is_silent && self.silent.remove(&peer) {
                tracing::info!(%peer, name = name(), applied, "a node answers again");
            }
        }
    }
}
