//! The audit log: one leaf for every change, grant, rejection and end of a session. Heartbeats are counted in usage
//! hours instead.
//!
//! Leaves are hashed into a tree whose checkpoints are signed, so their layout must never change: a new layout becomes
//! a new variant of [`AuditLeaf`]. Sessions appear with their public name.

mod corrections;
mod topic;

pub use corrections::ClockCorrections;
pub use topic::Topic;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::activation::Deactivation;
use crate::actor::Actor;
use crate::command::Command;
use crate::history::History;
use crate::id::{ActivationNo, CustomerId, HolderKey, LicenseId, PersonId, ProviderId, Seq, SessionName, SessionNo};
use crate::meter::{Balance, MeterEvent};
use crate::outcome::Rejection;
use crate::people::User;
use crate::seat::EndCause;
use crate::sharing::{Counts, Departure, Requester, UnitUse};
use crate::time::{At, Span};

/// A leaf with its index and its canonical bytes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AuditRecord {
    /// The leaf's index in the tree, starting at 0.
    pub index: u64,
    /// The hashed bytes: [`AuditLeaf`] in postcard.
    pub leaf: Vec<u8>,
}

/// The content of a leaf, by layout version.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AuditLeaf {
    /// The first layout.
    V1(LeafV1),
    /// A grant, an end or a refusal with the name of the computer.
    WithHost {
        /// The content, as in the first layout.
        content: LeafV1,
        /// The host name that the client reported.
        host: Arc<str>,
    },
}

/// A leaf of the first layout.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeafV1 {
    /// The leaf's index in the tree, starting at 0.
    pub index: u64,
    /// The command that caused the leaf.
    pub seq: Seq,
    /// When the command was applied, by the cluster's clock.
    pub at: At,
    /// Who sent the command. This is the cluster itself for events such as an expired session.
    pub actor: Actor,
    pub event: AuditEvent,
}

/// An event.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AuditEvent {
    /// A new session was granted.
    Granted {
        license: LicenseId,
        /// The session's public name.
        session: SessionName,
        /// The session's number.
        no: SessionNo,
        /// The holder that the seat is counted for.
        holder: HolderKey,
        /// The seats in use after the grant.
        in_use: u32,
    },
    /// A session ended.
    Ended {
        license: LicenseId,
        /// The session's public name.
        session: SessionName,
        /// The session's number.
        no: SessionNo,
        cause: EndCause,
    },
    /// The catalogue or the cluster was changed by this command.
    Changed {
        /// The proposed command. Secrets are already hashed; hashes of passwords and encrypted secrets of second
        /// factors are omitted.
        command: Command,
    },
    /// A command was rejected.
    Refused {
        /// The rejected command, by [`Command::name`].
        command: Arc<str>,
        /// The license, for an acquire.
        license: Option<LicenseId>,
        /// The holder that the plan would count, as in `Granted`. If the plan finds none, this is the user, or else the
        /// machine. The earliest builds always stored the machine.
        holder: Option<HolderKey>,
        rejection: Rejection,
    },
    /// The session in the previous `Granted` leaf belongs to a user whose token was verified.
    Identified {
        license: LicenseId,
        /// The session's public name.
        session: SessionName,
        /// The session's number.
        no: SessionNo,
        user: Arc<User>,
    },
    /// History was deleted at the end of its retention time.
    Dropped {
        /// The kind of history.
        history: History,
        /// Everything older than this was deleted.
        before: At,
    },
    /// An account at an identity provider was linked to a person, by the sign-in in the next leaf.
    Linked {
        provider: ProviderId,
        person: PersonId,
        /// The new customer, if the sign-in created the person and a customer.
        customer: Option<CustomerId>,
    },
    /// A machine was activated.
    Activated {
        license: LicenseId,
        activation: ActivationNo,
        /// The number of the license's activations afterwards.
        in_use: u32,
    },
    /// An activation ended.
    Deactivated {
        license: LicenseId,
        activation: ActivationNo,
        cause: Deactivation,
        /// The number of the license's activations afterwards.
        in_use: u32,
    },
    /// The units and seats that the session in the previous `Granted` leaf holds on a license with units, rules or a
    /// queue.
    Charged {
        license: LicenseId,
        /// The session's public name.
        session: SessionName,
        /// The session's number.
        no: SessionNo,
        holder: HolderKey,
        /// The units and counted features that the session named.
        named: Counts,
        units: Vec<UnitUse>,
        requester: Requester,
        /// How long the request waited in the queue, if it had a ticket.
        waited: Option<Span>,
    },
    /// A ticket ended without a session.
    LeftQueue {
        license: LicenseId,
        holder: HolderKey,
        /// The units that the request would have used.
        units: Counts,
        requester: Requester,
        waited: Span,
        cause: Departure,
    },
    /// The session in the previous `Ended` leaf kept its seat through an outage, and its client never confirmed that.
    Unconfirmed {
        license: LicenseId,
        /// The session's public name.
        session: SessionName,
        /// The session's number.
        no: SessionNo,
        /// When the session would have ended without the outage. Reports count it until then.
        until: At,
    },
    /// Something has happened to a meter of a license.
    Meter {
        event: MeterEvent,
        license: LicenseId,
        /// The balance afterwards, or the last one of a closed period.
        balance: Box<Balance>,
    },
    /// The session in the previous `Granted` leaf belongs to an application that was paused until then.
    Resumed {
        license: LicenseId,
        /// The session's public name.
        session: SessionName,
        /// The session's number.
        no: SessionNo,
    },
}

impl AuditEvent {
    /// Whether this only records the start or the end of a session.
    pub(crate) const fn is_routine(&self) -> bool {
        matches!(
            self,
            Self::Granted { .. }
                | Self::Ended { .. }
                | Self::Identified { .. }
                | Self::Charged { .. }
                | Self::Resumed { .. }
        )
    }

    /// Whether the event is deleted when its own time is older than the retention of [`History::Sessions`]. This
    /// applies to a rejected acquire, a ticket that left its queue, a sign-in, `Unconfirmed`, and the start or end of an activation,
    /// which names a computer. It is false for the records of a session, which age by the session's end. It is also
    /// false for the permission for a user token, which is kept forever as the only record of that token.
    pub fn ages_like_sessions(&self) -> bool {
        match self {
            Self::Refused { license, .. } => license.is_some(),
            Self::Activated { .. } | Self::Deactivated { .. } | Self::LeftQueue { .. } | Self::Unconfirmed { .. } => {
                true
            }
            Self::Changed { command } => matches!(
                command,
                Command::SignIn(_) | Command::SignInByProvider(_) | Command::SignOut { .. }
            ),
            Self::Granted { .. }
            | Self::Ended { .. }
            | Self::Identified { .. }
            | Self::Charged { .. }
            | Self::Resumed { .. }
            | Self::Dropped { .. }
            | Self::Meter { .. }
            | Self::Linked { .. } => false,
        }
    }
}

impl AuditLeaf {
    /// The content, regardless of the layout.
    pub const fn content(&self) -> &LeafV1 {
        let (Self::V1(content) | Self::WithHost { content, .. }) = self;
        content
    }

    /// The content, and the host name if the leaf has one.
    pub fn into_parts(self) -> (LeafV1, Option<Arc<str>>) {
        match self {
            Self::V1(content) => (content, None),
            Self::WithHost { content, host } => (content, Some(host)),
        }
    }

    /// The canonical bytes.
    pub fn encode(&self) -> Vec<u8> {
        // 128 bytes are enough for the record of an acquire. An empty buffer would have to grow four times.
        let mut bytes = Vec::with_capacity(128);
        postcard::to_extend(self, &mut bytes).expect("a leaf is plain data of known lengths, which postcard takes");
        bytes
    }

    /// Decodes canonical bytes.
    pub fn decode(bytes: &[u8]) -> Result<Self, LeafError> {
        match postcard::take_from_bytes(bytes) {
            Ok((leaf, [])) => Ok(leaf),
            Ok((_, rest)) => Err(LeafError::TrailingBytes { extra: rest.len() }),
            Err(error) => Err(LeafError::Malformed { source: error.into() }),
        }
    }
}

/// Bytes that this release cannot decode as an audit leaf.
#[derive(Debug, thiserror::Error)]
pub enum LeafError {
    /// There are extra bytes after the leaf.
    #[error("an audit leaf is followed by {extra} bytes that belong to nothing")]
    TrailingBytes {
        /// The number of extra bytes.
        extra: usize,
    },
    /// The bytes are not a leaf, or have a newer layout.
    #[error("an audit leaf cannot be read; a newer release may have written it")]
    Malformed {
        /// The decoding error.
        #[source]
        source: crate::encoding::DecodeError,
    },
}
