//! Why a node must stop, and what its operator must know about other nodes.

use std::fmt;

use ledger::Ledger;
use ledger::id::{ClusterId, NodeId};

/// Why this process must not take part in the cluster.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Exclusion {
    /// A newer epoch began without this node.
    #[error(
        "the cluster was restored or recovered without this node: node {by} is in epoch {epoch}. Move this node's data \
         directory away and let it join as a new node with `usher join`"
    )]
    NewerEpoch {
        /// A node of the newer epoch.
        by: NodeId,
        /// The number of the newer epoch.
        epoch: u16,
    },
    /// The node lacks entries that it has acknowledged.
    #[error(
        "node {node} has acknowledged entry {acknowledged}, but this log ends at entry {log_end}: the disk was set back \
         to an earlier state, or it is a copy. Move the data directory away. Unless the original node is running, join \
         as a new node with `usher join --replace {node}`"
    )]
    SetBack {
        node: NodeId,
        /// The last entry that this node acknowledged, according to its peers.
        acknowledged: u64,
        /// The last entry in this node's log.
        log_end: u64,
    },
    /// Another process runs as this node and started earlier.
    #[error(
        "node {0} runs twice, and this process started later. Every node needs its own data directory: move this copy \
         away, and add a node with `usher join`"
    )]
    Twin(NodeId),
    /// The ledger and the keys belong to different clusters.
    #[error(
        "the ledger in the data directory belongs to another cluster: {found}, but keys.json is of {expected}. Move the \
         directory away, and let this machine join with `usher join --replace` and an empty one"
    )]
    OtherCluster {
        /// The cluster of the ledger.
        found: ClusterId,
        /// The cluster of the keys.
        expected: ClusterId,
    },
    /// A majority has another ledger.
    #[error(
        "this node's ledger differs from that of node {from} and of most others at entry {index}; replace this node with \
         `usher join --replace` and an empty data directory"
    )]
    WrongLedger {
        /// A node of the majority.
        from: NodeId,
        /// The first entry that is known to differ.
        index: u64,
    },
    /// The node was excluded in an earlier run, for this reason.
    #[error("{0}")]
    Recorded(String),
}

impl Exclusion {
    /// Checks that a ledger is empty or belongs to the `expected` cluster.
    pub fn check_cluster(ledger: &Ledger, expected: ClusterId) -> Result<(), Self> {
        match ledger.cluster_id() {
            Some(found) if found != expected => Err(Self::OtherCluster { found, expected }),
            _ => Ok(()),
        }
    }
}

/// Something about a node that needs an operator's attention.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Notice {
    /// A node of another epoch is running.
    OtherEpoch {
        node: NodeId,
        /// The number of its epoch.
        epoch: u16,
    },
    /// Two processes ran as this node within the last ten minutes.
    RunsTwice(NodeId),
    /// This node lacks audit records that another one has.
    HistoryIncomplete(NodeId),
    /// The node that reports this was removed.
    Removed(NodeId),
    /// Two nodes have different ledgers after the same entry.
    LedgersDiffer {
        /// The node that reports this.
        ours: NodeId,
        /// The other node.
        theirs: NodeId,
        /// The first entry that is known to differ.
        index: u64,
        /// Whether more voters agree with the node that reports this than differ from it.
        is_confirmed: bool,
    },
}

impl fmt::Display for Notice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::OtherEpoch { node, epoch } => write!(
                f,
                "Node {node} runs in another epoch ({epoch}): the cluster was restored or recovered, and both sides may \
                 grant seats. Decide which side continues. Stop the nodes of the other, move their data away and let \
                 them join again."
            ),
            Self::RunsTwice(node) => write!(
                f,
                "Node {node} runs twice: a copy of its data directory was started. The later process is refused. Find \
                 the copy and delete it."
            ),
            Self::Removed(node) => write!(
                f,
                "Node {node} was removed from its cluster and stays out. To use its machine again, stop the server, empty \
                 its data directory and let it join as a new node."
            ),
            Self::LedgersDiffer {
                ours,
                theirs,
                index,
                is_confirmed,
            } => {
                write!(
                    f,
                    "The ledger of node {theirs} differs from that of node {ours} at entry {index}. "
                )?;
                if *is_confirmed {
                    return write!(
                        f,
                        "Replace node {theirs} with `usher join --replace {theirs}` and an empty data directory."
                    );
                }
                write!(
                    f,
                    "Node {ours} is not ready until another node confirms its ledger. Start the nodes that are down; the \
                     node with the wrong ledger then stops."
                )
            }
            Self::HistoryIncomplete(node) => write!(
                f,
                "The history of node {node} is incomplete; it is copying audit records from the other nodes. Wait for \
                 this before you replace another node."
            ),
        }
    }
}
