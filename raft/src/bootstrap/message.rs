//! The question and the answer on a bootstrap connection. Add new variants at the end.

use std::collections::BTreeSet;

use ledger::id::{ClusterId, NodeId};
use serde::{Deserialize, Serialize};

/// What a node asks its configured peers.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Question {
    /// Asks what data the peer has.
    Look,
    /// Like `Look`, but sent by an empty node that wants to join. The leader may answer with an invitation.
    Apply { name: String, address: String },
}

/// A peer's answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Answer {
    /// The node has no data.
    Empty(Emptiness),
    /// The node belongs to a cluster.
    Member {
        cluster: ClusterId,
        is_forming: bool,
        /// Whether the node is not a voter and its cluster is still forming.
        is_provisional: bool,
        /// Why the node sends no invitation.
        remark: String,
    },
    /// The node leads a cluster, and the asking node may join it.
    Invited(Invitation),
}

/// What an empty node says about itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Emptiness {
    /// A random number, chosen each time the node starts to wait. Two answers with the same value prove that the node
    /// was empty all the time in between.
    pub run: u64,
    pub name: String,
    pub address: String,
    pub peers: BTreeSet<String>,
    /// Why no new cluster must be created.
    pub objection: Option<String>,
}

/// The permission to join a cluster.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Invitation {
    /// A [`JoinToken`](crate::JoinToken) as text.
    pub token: String,
    /// The silent voter that has the joining node's name or address.
    pub replaces: Option<NodeId>,
    /// Whether the cluster is still [forming](super::forming).
    pub is_forming: bool,
}

impl std::fmt::Debug for Invitation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Invitation(replaces {:?})", self.replaces)
    }
}
