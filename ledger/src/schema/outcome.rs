//! The results of commands. Nodes send them to each other, so the compatibility rules of the module `command` apply:
//! variants and fields must never change.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::activation::Permit;
use crate::catalogue::{Entitlements, OfflineMode};
use crate::id::{CustomerId, FingerprintHash, LicenseId, NodeId, Seq, SessionHash, SessionNo};
use crate::meter::Balance;
use crate::seat::SessionTerms;
use crate::sharing::QueuePosition;
use crate::time::{At, Span};

pub use super::rejection::{Kind, Rejection};

/// The result of a command, with its position in the log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Applied {
    /// The command's sequence number; later commands have higher ones.
    pub seq: Seq,
    /// When the command was applied, by the cluster's clock.
    pub at: At,
    /// The result.
    pub outcome: Outcome,
}

/// The result of a command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// The command succeeded and returns nothing.
    Done,
    /// A seat was granted to a session.
    Granted(Box<Allowance>),
    /// One result per session of a heartbeat, in order.
    Beats(Vec<Result<Box<Allowance>, Rejection>>),
    /// The session or the activation has ended.
    Released {
        /// Whether this command ended the session or activation. `false` if it had already ended.
        by_this: bool,
    },
    /// A row was created or changed.
    Changed { version: u32 },
    /// A node was admitted.
    Admitted {
        /// The node's number.
        node: NodeId,
    },
    /// The command was rejected. Rejections are deterministic, replicated and recorded in the audit log.
    Rejected(Rejection),
    /// A permit was issued to an activated machine.
    Permitted(Box<Permit>),
    /// The request waits in the license's queue.
    Queued(QueuePosition),
    /// Use of a meter was booked.
    Metered(Box<Receipt>),
}

/// What a session may use, and until when: the data for the response to a client and for its token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Allowance {
    /// The session's number in the ledger.
    pub session: SessionNo,
    /// The hash of the session's secret id.
    pub hash: SessionHash,
    pub license: LicenseId,
    pub customer: CustomerId,
    /// The product's code, which is the audience of the token.
    pub product: Arc<str>,
    /// The plan's code.
    pub plan: Arc<str>,
    /// The plan's display name.
    pub plan_name: Arc<str>,
    /// The fingerprint's hash, for the token.
    pub fingerprint: FingerprintHash,
    /// When the token expires. This is before the session ends.
    pub token_until: At,
    /// When a client without contact to the server must stop.
    pub grace_until: At,
    /// The plan's grace period, for display.
    pub grace: Span,
    /// What happens while the client has no contact to the server.
    pub offline: OfflineMode,
    /// The interval between heartbeats.
    pub heartbeat: Span,
    /// The license's end.
    pub license_until: Option<At>,
    /// The number of seats that the license has.
    pub seats: u32,
    /// The number of seats in use, including this session's seat.
    pub in_use: u32,
    /// The license's entitlements.
    pub entitlements: Arc<Entitlements>,
    /// The session's terms at the moment of an acquire; `None` for a heartbeat. Nodes send them beside the outcome,
    /// whose bytes cannot change. A leader of 0.5.0 sends none.
    #[serde(skip)]
    pub terms: Option<Box<SessionTerms>>,
}

/// The answer to a report or a spend.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Receipt {
    pub license: LicenseId,
    /// The hold's ceiling.
    pub ceiling: u64,
    /// How much of the offline amount the hold may keep.
    pub offline: u64,
    /// What the hold has of the allowance and the top-ups.
    pub own: u64,
    pub balance: Balance,
    /// Why the hold has not got the ceiling that it needs. Its total was booked anyway.
    pub refusal: Option<Rejection>,
}
