//! The single row about the ledger itself: its sequence number, its times and the frontier of its audit tree.

use serde::{Deserialize, Serialize};

use crate::id::{ClusterId, Seq};
use crate::merkle::Frontier;
use crate::time::{At, SessionTime};
use crate::version::ClusterVersion;

/// The ledger's state after its last entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Meta {
    /// The cluster's id; `None` until it was created.
    pub cluster: Option<ClusterId>,
    /// The cluster version, which selects the commands and rules in use. Every member supports it.
    pub cluster_version: ClusterVersion,
    /// The sequence number of the last command, with the recovery epoch in its top bits.
    pub seq: Seq,
    /// The cluster's clock as of the last entry.
    pub at: At,
    /// Session time as of the last entry.
    pub session_time: SessionTime,
    /// The frontier of the audit tree: sufficient for appending leaves and computing the root.
    pub audit: Frontier,
}

impl Default for Meta {
    fn default() -> Self {
        Self {
            cluster: None,
            cluster_version: ClusterVersion::V1,
            seq: Seq::default(),
            at: At::default(),
            session_time: SessionTime::default(),
            audit: Frontier::default(),
        }
    }
}
