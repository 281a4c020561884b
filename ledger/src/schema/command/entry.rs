//! Log entries: commands with their time and their senders. The rules of [`command`](super) apply.

use serde::{Deserialize, Serialize};

use crate::actor::Actor;
use crate::command::Command;
use crate::id::RequestId;
use crate::time::{At, SessionTime};

/// A log entry: commands that share a time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The leader's cluster clock when it created the entry. `apply` never lets the clock go backward.
    pub at: At,
    /// The commands, in order.
    pub proposals: Vec<Proposal>,
    /// Session time as measured by the leader on its own machine when it created the entry. The ledger's session time
    /// never exceeds it, even if the clock is stepped or jumps after a change of leader.
    pub session_time: SessionTime,
}

impl Entry {
    /// Creates an entry whose session time equals its cluster clock.
    pub const fn at(at: At, proposals: Vec<Proposal>) -> Self {
        Self {
            at,
            proposals,
            session_time: SessionTime::MAX,
        }
    }
}

/// A command with its sender and the data for detecting repetitions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proposal {
    /// The sender.
    pub actor: Actor,
    /// Detects a repeated request; `None` for commands that are idempotent anyway.
    pub request: Option<Request>,
    /// The command is rejected after this time, so that a delayed duplicate changes nothing.
    pub not_after: Option<At>,
    pub command: Command,
}

impl Proposal {
    /// Creates a proposal from the cluster itself. It has no request id, so the command must be idempotent.
    pub const fn by_system(command: Command) -> Self {
        Self {
            actor: Actor::System,
            request: None,
            not_after: None,
            command,
        }
    }
}

/// The id of a request and the hash of its content.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// The id, hashed by the API together with the sender and the resource.
    pub id: RequestId,
    /// A hash of the request's content. A request that reuses an id with different content is rejected.
    pub content: [u8; 8],
}
