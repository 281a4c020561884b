//! Epochs: a cluster begins a new one when it continues from a copy of its ledger, without the majority that it had before.

use serde::{Deserialize, Serialize};

use crate::audit::LeafV1;
use crate::cluster::Node;
use crate::command::NewNode;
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

/// The moments at which the cluster clock was set back. Audit records are hashed and keep the time that the clock showed.
/// Searches and figures need times in order, so they count a record from the wrong future as written at the correction.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ClockCorrections(Vec<(u16, At)>);

impl ClockCorrections {
    /// The corrections among these epochs.
    pub fn of<'a>(epochs: impl IntoIterator<Item = &'a Epoch>) -> Self {
        let correction = |epoch: &Epoch| Some((epoch.number, epoch.cause.set_back_to()?));
        Self(epochs.into_iter().filter_map(correction).collect())
    }

    /// The corrected time of a record. It is never later than that of the next record.
    pub fn time_of(&self, leaf: &LeafV1) -> At {
        let later = self.0.iter().filter(|(epoch, _)| *epoch > leaf.seq.epoch());
        later.map(|(_, to)| *to).fold(leaf.at, At::min)
    }
}
