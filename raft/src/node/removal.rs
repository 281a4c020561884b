//! Checks whether the cluster can lose a node. A removal is permanent. If it cost the cluster its majority, the cluster
//! could never answer again.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::join_all;
use ledger::id::NodeId;
use openraft::rt::WatchReceiver;
use tokio::time::{Instant, timeout_at};

use super::cluster::Cluster;
use crate::members::is_majority;
use crate::wire::Request;

/// How long a voter may take to answer.
const ANSWERS_WITHIN: Duration = Duration::from_secs(2);

/// Why a node must not be removed now.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RemovalError {
    /// There is no other voter.
    #[error(
        "node {node} is the only node that votes, so the cluster would stop permanently without it. First add \
         another node with `usher join`, and wait until it votes"
    )]
    OnlyVoter { node: NodeId },
    /// There is no majority of the remaining voters that answers.
    #[error(
        "the cluster would stop answering without node {node}: {} of {remaining} voters that would remain answer now, \
         which is no majority. First restart {}, or remove the nodes that are lost",
        remaining - silent.len(),
        names(silent)
    )]
    NoMajority {
        node: NodeId,
        /// How many voters would remain.
        remaining: usize,
        /// The remaining voters that do not answer.
        silent: Vec<NodeId>,
    },
}

/// Why a node should not be stopped now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum StopRisk {
    /// The other voters that answer and are up to date do not form a majority.
    #[error("the other nodes that answer and are up to date are no majority, so no seat would be granted")]
    NoMajority,
    /// The node has audit records that no other running node has.
    #[error("it has audit records that no other running node has; wait until they are copied")]
    LastHistory,
}

fn names(nodes: &[NodeId]) -> String {
    let names: Vec<String> = nodes.iter().map(|node| format!("node {node}")).collect();
    names.join(" and ")
}

impl Cluster {
    /// Asks the voters that would remain without `node` whether they are available. A node that is already removed or
    /// unknown can be removed again, which changes nothing.
    ///
    /// # Errors
    ///
    /// Without `node`, the cluster would stop answering.
    pub async fn check_removal(&self, node: NodeId) -> Result<(), RemovalError> {
        let leaves = |id: NodeId| self.ledger(|ledger| ledger.node(id).is_some_and(|node| node.removed_at.is_some()));
        let voters: BTreeSet<NodeId> = {
            let metrics = self.raft.metrics();
            let metrics = metrics.borrow_watched();
            let membership = metrics.membership_config.membership();
            membership.voter_ids().map(NodeId::new).collect()
        };
        if !voters.contains(&node) || leaves(node) {
            return Ok(());
        }
        let rest = voters.into_iter().filter(|voter| *voter != node && !leaves(*voter));
        let rest: Vec<NodeId> = rest.collect();
        if rest.is_empty() {
            return Err(RemovalError::OnlyVoter { node });
        }
        let answering = join_all(rest.iter().map(|voter| self.answers(*voter))).await;
        let silent = rest.iter().zip(&answering).filter(|(_, answers)| !**answers);
        let silent: Vec<NodeId> = silent.map(|(voter, _)| *voter).collect();
        if is_majority(rest.len() - silent.len(), rest.len()) {
            return Ok(());
        }
        Err(RemovalError::NoMajority {
            node,
            remaining: rest.len(),
            silent,
        })
    }

    /// Checks that the cluster keeps its majority and its history while `node` is stopped.
    pub async fn check_stop(&self, node: NodeId) -> Result<(), StopRisk> {
        let status = self.status_by_leader().await;
        // Also ask the other nodes directly, because the leader takes a few seconds to notice that a node has stopped.
        let mut others = status.dependable();
        others.remove(&node);
        let asked = others
            .into_iter()
            .map(|other| async move { self.answers(other).await.then_some(other) });
        let others: BTreeSet<NodeId> = join_all(asked).await.into_iter().flatten().collect();
        let holds = |voters: &BTreeSet<NodeId>| is_majority(voters.intersection(&others).count(), voters.len());
        if status.tolerance().is_none() || !status.member_list.quorums.iter().all(holds) {
            return Err(StopRisk::NoMajority);
        }
        let histories = self.peers.fence.histories();
        let missing = histories.missing();
        // A node that has just received its snapshot has not reported its gaps yet, and must not count as having the
        // history.
        let others: Vec<NodeId> = others.into_iter().filter(|other| missing.contains_key(other)).collect();
        if histories.have_more(&[node], &others) {
            return Err(StopRisk::LastHistory);
        }
        Ok(())
    }

    /// Whether a node answers on a new connection.
    async fn answers(&self, node: NodeId) -> bool {
        if node == self.me {
            return true;
        }
        let by = Instant::now() + ANSWERS_WITHIN;
        let ask = async {
            let mut connection = self.peers.connect(node).await.ok()?;
            connection.call(&Request::Digests, by).await.ok()
        };
        matches!(timeout_at(by, ask).await, Ok(Some(_)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_says_who_is_missing_and_what_to_do() {
        let error = RemovalError::NoMajority {
            node: NodeId::new(2),
            remaining: 4,
            silent: vec![NodeId::new(3), NodeId::new(5)],
        };
        assert_eq!(
            error.to_string(),
            "the cluster would stop answering without node 2: 2 of 4 voters that would remain answer now, which is no \
             majority. First restart node 3 and node 5, or remove the nodes that are lost"
        );
    }
}
