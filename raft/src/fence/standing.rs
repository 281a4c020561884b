//! What nodes tell each other about their epoch, their process and their logs.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use ledger::Ledger;
use ledger::id::{EpochId, NodeId, Seq};
use ledger::time::At;
use serde::{Deserialize, Serialize};

/// The epoch that a node belongs to. The default is the one in which the cluster was created.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct NodeEpoch {
    pub number: u16,
    /// When the epoch began, and its id. `None` in the first epoch, and on a node that has not received the ledger yet.
    pub begun: Option<(At, EpochId)>,
}

impl NodeEpoch {
    pub(crate) fn of(ledger: &Ledger, node: NodeId) -> Self {
        let epoch = ledger.epoch();
        Self {
            // Without an epoch in the ledger, use the epoch in the node's id, which is the sequence number of its
            // admission.
            number: epoch.map_or(Seq::new(node.get()).epoch(), |epoch| epoch.number),
            begun: epoch.map(|epoch| (epoch.began_at, epoch.id)),
        }
    }

    /// Whether the two are certainly different epochs.
    pub(crate) fn differs(self, other: Self) -> bool {
        self.number != other.number || self.begun.zip(other.begun).is_some_and(|(ours, theirs)| ours != theirs)
    }

    /// This epoch's id, if it is newer than `other`. Two restores of one backup have the same number; the one that
    /// began later is newer.
    pub(crate) fn newer_than(self, other: Self) -> Option<EpochId> {
        let is_newer = self.differs(other) && (self.number, self.begun) > (other.number, other.begun);
        self.begun.filter(|_| is_newer).map(|(_, id)| id)
    }
}

/// One process of a node, from its start to its end.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Run {
    /// A random number, chosen when the process starts.
    pub id: u64,
    /// The time since the start.
    pub uptime_ms: u64,
}

/// What a node says about itself when it connects.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Greeting {
    pub epoch: NodeEpoch,
    pub run: Run,
    /// The last committed entry that the receiver has acknowledged, as far as the sender knows.
    pub acknowledged: u64,
    /// Whether the connection is only an inquiry. It asks for the [`Standing`] of whichever node is at this address, in
    /// any epoch.
    pub inquires: bool,
}

/// A node's answer to an inquiry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Standing {
    pub node: NodeId,
    pub epoch: NodeEpoch,
    /// The last entry that the node has; 0 if it has no data.
    pub log_end: u64,
    /// The audit records that the node lacks.
    pub audit_gaps: Vec<Range<u64>>,
    /// The last committed entry that each member has acknowledged, as far as the answering node knows.
    pub acknowledged: BTreeMap<NodeId, u64>,
    /// The newer epochs that began while the answering node's epoch still had a running majority. Its nodes do not stop
    /// for them.
    pub refused: BTreeSet<EpochId>,
    /// Whether the asking node runs twice, and the asking process started later.
    pub asker_is_twin: bool,
    /// Whether the asking node was removed. A removed node gets no more entries, so its own ledger may never show this.
    pub asker_is_removed: bool,
}
