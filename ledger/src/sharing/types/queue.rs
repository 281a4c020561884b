//! The queue of a license: tickets in the order of their priority, then of their arrival.
//!
//! A ticket belongs to an acquire. Its client repeats that acquire to take the seat, so no session starts for a client
//! that is gone.

use std::cmp::Reverse;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::footprint::text_bytes;
use crate::id::{HolderKey, LicenseId, Seq, SessionHash, SessionNo, TicketNo};
use crate::sharing::{Counter, Demand};
use crate::time::{At, SessionTime, Span};

/// The maximum number of tickets of a license. It is limited because each release scans all of them.
pub const TICKETS_MAX: u32 = 2_000;

/// The maximum weighted size of a queue. Each ticket adds one for each counter and each rule that it is counted in. For
/// example, 2,000 tickets fit if each names up to five units, and 700 if each names sixteen.
pub const QUEUE_SUMS_MAX: u32 = 12_000;

/// The maximum number of tickets for each user of a holder. If the plan allows fewer sessions per holder, that number
/// applies.
pub const TICKETS_PER_HOLDER_MAX: u32 = 256;

/// How long a share stays set aside for its ticket.
pub const TURN: Span = Span::from_secs(10);

/// How long a blocking ticket keeps blocking after its client last asked, if its connection has ended. A client that is
/// still waiting polls more often than this.
pub const ABSENCE: Span = Span::from_secs(30);

/// The state of a ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Turn {
    /// The ticket does not fit.
    Waiting,
    /// The ticket does not fit, and freed units are kept for it. A license has at most one such ticket.
    Blocking,
    /// The ticket's share is set aside until this time.
    Ready { until: SessionTime },
    /// The client did not take its share. The ticket is skipped until the client asks again.
    Missed,
}

/// An acquire that waits.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ticket {
    pub license: LicenseId,
    pub no: TicketNo,
    /// The hash of the ticket's secret, which becomes the secret of its session.
    pub hash: SessionHash,
    pub holder: HolderKey,
    /// The session or offline app that the ticket would replace.
    pub replaces: Option<SessionNo>,
    pub demand: Demand,
    pub turn: Turn,
    /// When the ticket arrived, by the cluster's clock.
    pub joined_at: At,
    /// When the ticket arrived, in session time.
    pub since: SessionTime,
    /// When the ticket's client last asked.
    pub asked_at: SessionTime,
    /// When the ticket expires unless its client asks again.
    pub deadline: SessionTime,
    /// From when the ticket may block. Until then, smaller requests may pass it. `None` once that time has passed.
    pub blocks_from: Option<SessionTime>,
    /// The command at which the ticket first became the blocking ticket.
    pub blocking_since: Option<Seq>,
}

/// The order of tickets: the least is served first.
pub type Rank = (Reverse<i8>, TicketNo);

impl Ticket {
    pub const fn rank(&self) -> Rank {
        (Reverse(self.demand.priority), self.no)
    }

    /// Whether the ticket's share is set aside.
    pub const fn is_ready(&self) -> bool {
        matches!(self.turn, Turn::Ready { .. })
    }

    /// The ticket's next deadline, at which it changes without a command.
    pub(crate) fn due(&self) -> SessionTime {
        let turn = match self.turn {
            Turn::Ready { until } => Some(until),
            Turn::Waiting | Turn::Blocking | Turn::Missed => None,
        };
        turn.into_iter().chain(self.blocks_from).fold(self.deadline, Ord::min)
    }
}

/// The instance that a ticket's client has named. A job scheduler uses it to find the tickets of a killed job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TicketInstance {
    pub ticket: TicketNo,
    pub instance: Arc<str>,
}

impl TicketInstance {
    /// The memory of the row without its text.
    const ROW_BYTES: u64 = 64;

    pub(crate) fn bytes(&self) -> u64 {
        Self::ROW_BYTES + text_bytes([&self.instance])
    }
}

/// The answer to a client that waits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueuePosition {
    pub ticket: TicketNo,
    /// The ticket's position, from 1.
    pub position: u32,
    /// Whether the ticket's share is set aside.
    pub is_ready: bool,
}

/// Why a ticket ended without a session.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Departure {
    /// The client left the queue.
    GaveUp,
    /// The client stopped asking.
    Lapsed,
    /// The license has changed, so that the ticket can never be served.
    Refused,
    /// An admin ended the ticket.
    Ended,
}

/// What a ticket waits for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Obstacle {
    pub counter: Counter,
    /// The position of the rule whose maximum is reached; `None` if not enough is free.
    pub rule: Option<u32>,
}
