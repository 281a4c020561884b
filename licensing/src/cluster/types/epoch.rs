//! Epochs: a cluster begins a new one when it continues from a copy of its ledger, without the majority that it had before.

use serde::{Deserialize, Serialize};

use crate::cluster::{NewNode, Node};
use crate::id::{ClusterId, EpochId, NodeId};
use crate::time::{At, SessionTime, Span};

/// How long after the start of an epoch the ledger is expected to lack changes. It is measured in session time, because
/// the epoch may begin long before its first node starts, or with a clock that is set forward later.
pub const UNSETTLED_FOR: Span = Span::from_secs(86_400);

/// Why an epoch began.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum EpochCause {
    /// The ledger was restored from a backup.
    Restored,
    /// One node continued after the majority was lost.
    MajorityLost,
    /// The cluster clock was ahead and was set back. This is the only exception to ClockMonotone.
    ClockSetBack {
        /// The right time.
        to: At,
    },
}

impl EpochCause {
    /// The time to which the clock was set back, if it was.
    pub const fn set_back_to(self) -> Option<At> {
        match self {
            Self::ClockSetBack { to } => Some(to),
            Self::Restored | Self::MajorityLost => None,
        }
    }
}

/// An epoch. Nodes of an earlier epoch are not members of the cluster any more.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Epoch {
    /// Its number, which is in the top bits of every [`Seq`](crate::id::Seq).
    pub number: u16,
    /// Its random id: two epochs with the same number that began from two copies have different ids.
    pub id: EpochId,
    /// Why it began.
    pub cause: EpochCause,
    /// The time of the last entry before it. Later changes are lost.
    pub continues_from: At,
    /// When it began.
    pub began_at: At,
    /// Its first node.
    pub node: NodeId,
    /// The end of its first day, in which operators repeat lost changes.
    pub settles_at: SessionTime,
}

/// The first command of an epoch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BeginEpoch {
    /// The epoch's number: one more than that of the epoch before.
    pub number: u16,
    /// Its random id.
    pub id: EpochId,
    /// Why it begins.
    pub cause: EpochCause,
    /// The time of the last entry in the copy of the ledger.
    pub continues_from: At,
    /// The only node that remains a member.
    pub node: FirstNode,
    /// A new id for the cluster, if it is a copy that runs beside the original.
    pub cluster: Option<ClusterId>,
}

/// The first node of an epoch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FirstNode {
    /// A member that kept its data.
    Survivor(NodeId),
    /// A new node, for a restored ledger.
    New(NewNode),
}

impl FirstNode {
    /// Whether a row is this node.
    pub(crate) fn is(&self, node: &Node) -> bool {
        matches!(self, Self::Survivor(id) if *id == node.id)
    }
}
