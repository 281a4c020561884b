//! Epochs. A cluster begins a new epoch when it continues from one copy of its ledger, without its earlier majority.

use serde::{Deserialize, Serialize};

use crate::cluster::{NewNode, Node};
use crate::id::{ClusterId, EpochId, NodeId};
use crate::time::{At, SessionTime, Span};

/// For this long after the start of an epoch, operators may still be repeating lost changes. The time is measured in
/// session time, because the epoch may begin long before its first node starts, or with a clock that is set forward
/// later.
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
        /// The correct time, to which the clock was set.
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
    /// The epoch's number, which is in the top bits of every [`Seq`](crate::id::Seq).
    pub number: u16,
    /// The epoch's random id. It distinguishes two epochs with the same number that began from two copies of the
    /// ledger.
    pub id: EpochId,
    /// Why the epoch began.
    pub cause: EpochCause,
    /// The time of the last entry in the copy that the epoch began from. Changes after this time are lost.
    pub continues_from: At,
    /// When the epoch began.
    pub began_at: At,
    /// The epoch's first node.
    pub node: NodeId,
    /// The end of the epoch's first day, in which operators repeat lost changes.
    pub settles_at: SessionTime,
}

/// The first command of an epoch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BeginEpoch {
    /// The epoch's number: one more than that of the epoch before.
    pub number: u16,
    /// The epoch's random id.
    pub id: EpochId,
    /// Why the epoch begins.
    pub cause: EpochCause,
    /// The time of the last entry in the copy of the ledger.
    pub continues_from: At,
    /// The only node that remains a member.
    pub node: FirstNode,
    /// A new cluster id, if the restored cluster is a copy that runs beside the original.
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
