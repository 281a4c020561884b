//! Replication: connects openraft to the ledger and its storage. No other crate uses openraft.
//!
//! This crate holds the peers and their TLS, joining, the cluster clock, the path of a proposal from any node to the
//! leader and back, linearizable reads, and the membership.
//!
//! It must never decide about seats, or answer for an entry that is not committed. It reads clocks and draws random
//! numbers only through [`platform`].
//!
//! Reading order:
//!
//! 1. [`node`] assembles everything.
//! 2. `batches`, `propose` and `leader` are the path to the log.
//! 3. `log` and `machine` implement openraft's storage traits.
//! 4. `peers` and `server` are the two ends of a connection.
//! 5. `clock` is the cluster clock, and `outage` pauses session time after an outage.
//! 6. `stopped` begins a new epoch, and `fence` keeps out nodes that do not belong to it.
//! 7. [`bootstrap`] lets empty nodes create or find their cluster.
//!
//! # Time
//!
//! The leader stamps each entry with the cluster clock and session time, both measured with its boot clock. It writes
//! an entry every half second, and an entry advances session time by at most two seconds, so time without a leader does
//! not count. After an outage, session time pauses while the applications return (decision 5).
//!
//! # Snapshots
//!
//! A snapshot is due after a number of entries or of bytes. All nodes reach that point at the same entry, so one long
//! write would stop the cluster. A snapshot is therefore written in pieces with pauses, and the log is then purged in
//! small steps. Before the leader adds a node to a long log, it takes a snapshot without pauses. A node that catches up
//! from a snapshot fetches the skipped audit records from its peers afterwards.
//!
//! # Joining and leaving
//!
//! A one-time token admits a node. The number of the admitting command becomes the node's id, and is never reused. A
//! loop on the leader adapts the Raft membership to the ledger: a new node starts as a learner, and becomes a voter
//! when it has caught up. A replacement takes over the vote of the lost node in one joint change (decision 3). Empty
//! nodes with a shared secret get a token from the leader, or create the cluster if all of them are empty (decision
//! 11).
//!
//! # Epochs
//!
//! A cluster that continues from one survivor or from a backup begins a new epoch with one voter. The epoch is in the
//! top bits of every sequence number. Before they vote, and then every second, nodes ask each other for their epoch and
//! for what they have acknowledged. This keeps out nodes of earlier epochs, copies of a node, and reverted disks
//! (decision 10).

mod appends;
mod audit_gaps;
mod batches;
pub mod bootstrap;
mod clock;
mod compare_ledgers;
mod digests;
mod discovery;
mod entry_cache;
mod erasures;
mod error;
mod facts;
mod feed;
mod fence;
mod frame;
#[cfg(feature = "fuzzing")]
#[doc(hidden)]
pub mod fuzzing;
mod holds;
mod identity;
mod inquiry;
mod join;
mod joining_snapshot;
mod leader;
mod leader_transfer;
mod link;
mod log;
mod log_sizes;
mod machine;
mod members;
mod network;
mod node;
mod outage;
mod peers;
mod pending_connections;
pub mod platform;
mod propose;
mod purge;
mod reads;
mod recovery;
pub mod runtime;
mod server;
mod snapshot_memory;
mod status;
mod stopped;
mod stored;
#[cfg(test)]
mod suite;
mod supported_version;
mod tls;
mod turns;
mod types;
mod wire;

pub use batches::{Beat, Beats};
pub use clock::STEP_UNPROVEN_MAX;
pub use discovery::{Discovery, SharedSecret};
pub use error::ProposeError;
pub use feed::{SessionChanges, SessionUpdate};
pub use fence::{Exclusion, Notice};
pub use holds::{HOLD_BOUNDS, HoldCounts, Holder};
pub use identity::{Authority, Identity, IdentityError, NodeKey};
pub use join::{JoinError, JoinToken, Joiner, ParseJoinTokenError, join, join_secret_hash, number_for_name};
pub use members::VOTERS_TARGET;
pub use node::{Cluster, Node, NodeConfig, PrepareError, RemovalError, StartError, StopRisk, Tuning, prepare};
pub use snapshot_memory::SnapshotMemory;
pub use status::{ClusterStatus, KnownLeader};
pub use stopped::{EpochError, NewEpoch, StoppedNode};
pub use supported_version::SupportedVersion;
pub use wire::{Member, MemberList, NodeFacts};
