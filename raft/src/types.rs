//! openraft's type parameters, the same for production and simulation.

use std::fmt;
use std::sync::Arc;

use ledger::command::Entry;
use ledger::outcome::Applied;
use openraft::alias;
use serde::{Deserialize, Serialize};

/// The commands of a log entry. Shared by the log's cache, the replication and `apply`.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Batch(pub Arc<Entry>);

impl fmt::Display for Batch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} commands at {}", self.0.proposals.len(), self.0.at.ms())
    }
}

/// The outcomes of a batch, one per command; none for raft's own entries.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Answers(pub Vec<Applied>);

openraft::declare_raft_types!(
    /// The configuration. Leader ids are the standard ones, so that a term has one leader and can be used for fencing.
    pub(crate) TypeConfig:
        D = Batch,
        R = Answers,
        NodeId = u64,
        Node = openraft::impls::BasicNode,
        LeaderId = openraft::impls::leader_id_std::LeaderId<u64, u64>,
        AsyncRuntime = crate::runtime::Runtime,
);

/// A position in the log.
pub(crate) type LogId = alias::LogIdOf<TypeConfig>;
/// A vote for a leader of a term.
pub(crate) type Vote = alias::VoteOf<TypeConfig>;
/// An entry of the log.
pub(crate) type LogEntry = alias::EntryOf<TypeConfig>;
/// The members as of an entry.
pub(crate) type Membership = alias::StoredMembershipOf<TypeConfig>;
/// The range that a snapshot covers.
pub(crate) type SnapshotMeta = alias::SnapshotMetaOf<TypeConfig>;
/// The contents of an entry.
pub(crate) type Payload = openraft::EntryPayload<Batch, openraft::Membership<u64, openraft::impls::BasicNode>>;
