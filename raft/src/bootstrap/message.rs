//! The question and the answer on a bootstrap connection. Add new variants at the end.

use std::collections::BTreeSet;

use licensing::id::{ClusterId, NodeId};
use serde::{Deserialize, Serialize};

/// What a node asks its configured peers.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Question {
    /// What data do you have?
    Look,
    /// The same from an empty node, which the leader may invite.
    Apply { name: String, address: String },
}

/// A peer's answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Answer {
    /// It has no data.
    Empty(Emptiness),
    /// It belongs to a cluster.
    Member {
        cluster: ClusterId,
        is_forming: bool,
        /// Whether it does not vote, and the cluster is still forming.
        is_provisional: bool,
        /// Why it sends no invitation.
        remark: String,
    },
    /// It leads a cluster, which the applicant may join.
    Invited(Invitation),
}

/// What an empty node says about itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Emptiness {
    /// Drawn whenever the node begins to wait. It was empty between two answers with the same value.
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
    /// The silent voter that had the applicant's name or address.
    pub replaces: Option<NodeId>,
    /// Whether the cluster is still [forming](super::forming).
    pub is_forming: bool,
}

impl std::fmt::Debug for Invitation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Invitation(replaces {:?})", self.replaces)
    }
}
