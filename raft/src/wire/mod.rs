//! The messages between peers. On each connection, requests and replies strictly alternate.
//!
//! These messages are not stored, but nodes of two releases exchange them during an upgrade. Add new requests at the
//! end, and send them only to peers that support them. Add fields only at the end of [`Hello`], [`JoinRequest`] and
//! [`Reply`], where a node ignores what it does not know. A breaking change must increase [`PROTOCOL`].

mod consensus;

use std::collections::BTreeSet;
use std::ops::Range;

use ledger::command::Proposal;
use ledger::id::{ClusterId, JoinTokenId, NodeId};
use ledger::outcome::{Allowance, Applied, Outcome};
use ledger::seat::SessionTerms;
use openraft::raft::{
    AppendEntriesRequest, SnapshotResponse, TransferLeaderRequest, TransferLeaderResponse, VoteResponse,
};
use serde::{Deserialize, Deserializer, Serialize};

pub(crate) use self::consensus::{Appended, Candidacy};
use crate::fence::standing::{Greeting, Standing};
use crate::identity::{Authority, spki_hash, spki_of};
use crate::supported_version::SupportedVersion;
use crate::tls::Certificate;
use crate::types::{TypeConfig, Vote};

/// The version of this protocol. Both ends must use the same.
pub(crate) const PROTOCOL: u16 = 1;

/// The first frame of a peer connection.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Hello {
    /// The sender's [`PROTOCOL`].
    pub protocol: u16,
    /// The cluster to which the sender belongs.
    pub cluster: ClusterId,
    /// The sender.
    pub from: NodeId,
    /// The expected receiver.
    pub to: NodeId,
    /// The newest cluster version that the sender supports.
    pub supports: SupportedVersion,
    /// The sender's epoch and run. A node that sends none is too old, and is told so.
    #[serde(deserialize_with = "if_present")]
    pub greeting: Option<Greeting>,
    /// The sender's configured address, once its peer port is open.
    #[serde(deserialize_with = "if_present")]
    pub address: Option<String>,
}

/// Decodes an optional trailing field. If the message ends before the field, returns the default.
#[allow(clippy::unnecessary_wraps, reason = "serde requires this signature")]
fn if_present<'de, D: Deserializer<'de>, T: Deserialize<'de> + Default>(from: D) -> Result<T, D::Error> {
    Ok(T::deserialize(from).unwrap_or_default())
}

/// A request to a peer.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Request {
    /// Replicates entries, or is a heartbeat.
    Append(AppendEntriesRequest<TypeConfig>),
    Vote(Candidacy),
    /// Asks whether the peer would vote for the sender.
    PreVote(Candidacy),
    /// Transfers leadership.
    Transfer(TransferLeaderRequest<TypeConfig>),
    /// Starts a snapshot, which follows in chunks.
    SnapshotBegin {
        /// The leader's vote.
        vote: Vote,
    },
    /// The next bytes of the snapshot.
    SnapshotChunk(#[serde(with = "crate::frame::bytes")] Vec<u8>),
    /// The snapshot is complete and must be installed. Repeated until the installation is finished.
    SnapshotEnd,
    /// Proposes these commands, if the peer is the leader.
    Propose(Vec<Proposal>),
    /// Asks for the index up to which the log must be applied for a linearizable read.
    ReadIndex,
    /// Asks for the newest digests of the peer's ledger, with their positions.
    Digests,
    /// Asks the leader which members are up to date.
    MemberList,
    /// Asks for facts that only the peer knows.
    Facts,
    /// Transfers leadership to this node, or to the most up-to-date voter.
    HandOver(Option<NodeId>),
    /// Asks for the first audit records in this range that the peer has.
    Audit(Range<u64>),
}

/// A reply with the replier's wall clock, from which a leader knows its voters' clocks.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Reply {
    /// The replier's wall clock, milliseconds since 1970.
    pub wall_ms: u64,
    answer: Answer,
    /// Whether the wall clock is synchronised with a time service. Nodes check this only if the clock is far ahead of
    /// the cluster clock, and send `false` otherwise.
    #[serde(deserialize_with = "if_present")]
    pub is_synchronised: bool,
    /// The terms of the sessions that the answer grants, in order. A node of 0.5.0 sends none.
    #[serde(deserialize_with = "if_present")]
    terms: Vec<Option<Box<SessionTerms>>>,
}

impl Reply {
    pub(crate) fn new(wall_ms: u64, is_synchronised: bool, mut answer: Answer) -> Self {
        let terms = answer.grants().map(|allowance| allowance.terms.take()).collect();
        Self {
            wall_ms,
            answer,
            is_synchronised,
            terms,
        }
    }

    pub(crate) fn into_answer(mut self) -> Answer {
        for (allowance, terms) in self.answer.grants().zip(self.terms) {
            allowance.terms = terms;
        }
        self.answer
    }
}

/// The members of the cluster as seen by one node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberList {
    /// The node whose view this is. Only a leader knows which members are up to date.
    pub seen_by: NodeId,
    /// All nodes in the membership.
    pub members: Vec<Member>,
    /// The sets of voters. A majority of each must agree; there are two sets during a change of voters.
    pub quorums: Vec<BTreeSet<NodeId>>,
}

/// A member as seen by the node in [`seen_by`](MemberList::seen_by).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    /// The node's number.
    pub node: NodeId,
    /// Whether the node votes.
    pub voter: bool,
    /// The number of entries that the member does not have yet. Only a leader knows this.
    pub lag: Option<u64>,
    /// By how many milliseconds the member's wall clock was ahead of that of `seen_by`, when it was last heard.
    pub clock_offset_ms: Option<i64>,
    /// The time since the member's last answer. Only a leader contacts all members regularly.
    pub heard_ms_ago: Option<u64>,
}

/// Facts that only the node itself knows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeFacts {
    /// The newest entry of the node's log.
    pub last_log: u64,
    /// The newest entry that the node has applied.
    pub applied: u64,
    /// The size of the node's log on disk.
    pub log_bytes: u64,
    /// The free space on the disk with the node's data, if the system reports it.
    pub disk_free_bytes: Option<u64>,
    /// The node's wall clock, milliseconds since 1970.
    pub wall_ms: u64,
    /// Further facts from the server, opaque here.
    pub about: Vec<u8>,
}

/// The answer to a [`Request`].
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Answer {
    Append(Appended),
    /// The answer to `Vote` and `PreVote`.
    Vote(VoteResponse<TypeConfig>),
    Transfer(TransferLeaderResponse<TypeConfig>),
    /// To `SnapshotBegin` and `SnapshotChunk`: continue. To `SnapshotEnd`: the installation is in progress, ask again.
    GoOn,
    /// The final answer to `SnapshotEnd`.
    Snapshot(SnapshotResponse<TypeConfig>),
    Proposed(Result<Vec<Applied>, ProposeRefusal>),
    /// To `ReadIndex`: the index to wait for; `None` from a node that does not lead.
    ReadIndex(Option<u64>),
    /// The answer to `Digests`: each digest with the index of the entry after which it was taken.
    Digests(Vec<(u64, ledger::digest::Digest)>),
    /// This node cannot answer, because openraft has stopped.
    Stopped,
    /// To `MemberList`; `None` from a node that does not lead.
    MemberList(Option<MemberList>),
    Facts(NodeFacts),
    /// To `HandOver`: success, or the reason for a failure.
    HandedOver(Result<(), String>),
    /// To `Audit`: an encoded segment.
    Audit(#[serde(with = "crate::frame::bytes")] Vec<u8>),
    /// The answer to every request on an inquiry's connection.
    Standing(Standing),
}

impl Answer {
    fn grants(&mut self) -> impl Iterator<Item = &mut Allowance> {
        let applied = match self {
            Self::Proposed(Ok(applied)) => &mut applied[..],
            _ => &mut [],
        };
        applied.iter_mut().filter_map(|applied| match &mut applied.outcome {
            Outcome::Granted(allowance) => Some(&mut **allowance),
            _ => None,
        })
    }
}

/// Why a forwarded proposal has no outcome.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ProposeRefusal {
    /// The node does not lead; nothing was proposed.
    NotLeader,
    /// The batch was proposed, and its outcome is unknown.
    Unknown,
}

/// The only frame that a joining node sends.
#[derive(Serialize, Deserialize)]
pub(crate) struct JoinRequest {
    /// The sender's [`PROTOCOL`].
    pub protocol: u16,
    pub token: JoinTokenId,
    /// The token's secret.
    pub secret: [u8; 16],
    /// The node's name.
    pub name: String,
    /// The address of the node's peer port.
    pub peer_address: String,
    pub api_url: String,
    /// The node's public key, a P-256 point.
    pub public_key: Vec<u8>,
    pub replaces: Option<NodeId>,
    /// The newest cluster version that the node supports.
    pub supports: SupportedVersion,
}

impl JoinRequest {
    /// Whether the sender has proved with its certificate that it owns the key in the request.
    pub(crate) fn is_of(&self, certificate: &Certificate) -> bool {
        certificate.spki() == Some(spki_hash(&spki_of(&self.public_key)))
    }
}

/// The maximum length of the join frame.
pub(crate) const JOIN_BYTES_MAX: usize = 16 << 10;

/// The answer to a joining node.
#[derive(Serialize, Deserialize)]
pub(crate) enum JoinReply {
    /// The node is admitted.
    Admitted {
        /// The node's number.
        node: NodeId,
        cluster: ClusterId,
        /// The cluster's certificate authority.
        authority: Authority,
        /// The node's certificate, DER.
        certificate: Vec<u8>,
        /// The server's own secrets, opaque here.
        secrets: Vec<u8>,
    },
    /// The node is refused, for this reason.
    Refused(String),
    /// The cluster cannot admit the node now, for this reason. The node may retry with the same key.
    NotNow(String),
}
