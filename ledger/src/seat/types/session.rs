//! Sessions, live and ended, from which seats are counted.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{FingerprintHash, HolderKey, LicenseId, SessionHash, SessionNo};
use crate::seat::types::client::{ClientInfo, SessionClient};
use crate::time::{At, SessionTime};

/// A session: holds a seat until its deadline.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Session {
    /// The session's number in the ledger.
    pub no: SessionNo,
    /// The hash of the session's secret id; unique.
    pub hash: SessionHash,
    pub license: LicenseId,
    /// The holder that the seat is counted for.
    pub holder: HolderKey,
    /// The fingerprint's hash, for the session's tokens.
    pub fingerprint: FingerprintHash,
    /// Information that the client reported.
    pub client: Option<Arc<SessionClient>>,
    /// When the session was granted.
    pub granted_at: At,
    /// The time of the session's last heartbeat.
    pub beat_at: At,
    /// When the session expires without a heartbeat.
    pub deadline: SessionTime,
    /// When a client without contact to the server must stop, according to its latest token. Never after the license's
    /// end.
    pub grace_until: At,
}

impl Session {
    /// The instance, which names the client's process.
    pub(crate) fn instance(&self) -> Option<&str> {
        self.client.as_ref()?.instance()
    }

    /// The memory of a session with its indexes and its machine's hardware hash.
    pub(crate) fn bytes_with(client: Option<&ClientInfo>) -> u64 {
        640 + client.map_or(0, ClientInfo::bytes)
    }

    pub(crate) fn bytes(&self) -> u64 {
        Self::bytes_with(None) + self.client.as_deref().map_or(0, SessionClient::bytes)
    }
}

/// How a session ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum EndCause {
    /// The client released the session.
    Released,
    /// A later acquire of the same holder replaced the session.
    Replaced,
    /// The session received no heartbeat within its ttl.
    Expired,
    /// An operator ended the session.
    Revoked {
        /// The operator's reason.
        reason: Arc<str>,
    },
    /// The session's license expired, was suspended or was revoked.
    LicenseEnded,
}

/// An ended session. It is kept for [`REMEMBERED_FOR`](crate::time::REMEMBERED_FOR), and as long as it has an
/// [`OfflineApp`]. Late requests then get the real reason for the end, and a delayed duplicate of its acquire takes no
/// seat.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndedSession {
    /// The session's number in the ledger.
    pub no: SessionNo,
    /// The hash of the session's secret id.
    pub hash: SessionHash,
    pub license: LicenseId,
    /// The holder that its seat was counted for.
    pub holder: HolderKey,
    /// How the session ended.
    pub cause: EndCause,
    /// When the session ended, by the cluster's clock.
    pub ended_at: At,
    /// When this row is deleted.
    pub forget_at: SessionTime,
}

impl EndedSession {
    /// The memory of an ended session with its index entries.
    pub(crate) const BYTES: u64 = 240;
}

/// An offline app: a holder whose last session has expired, but whose token is still in its grace period.
/// Each holder is counted only once. While it has another live session, it has a seat and is not an offline app.
/// Releasing that other session does not leave an offline app either.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OfflineApp {
    /// The license that the application may still be using.
    pub license: LicenseId,
    pub holder: HolderKey,
    /// The last expired session.
    pub session: SessionNo,
    /// The end of the grace period, when the application must have stopped.
    pub grace_until: At,
}

impl OfflineApp {
    /// The memory of an offline app with its index entries and its machine's hardware hash.
    pub(crate) const BYTES: u64 = 480;
}

/// The seats of a license at one moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Seats {
    /// The seat limit, including overage and extra seats.
    pub limit: u32,
    /// The part of `limit` that is overage.
    pub overage: u32,
    /// Seats in use: activations, or else holders with a live session.
    pub in_use: u32,
    /// Live sessions.
    pub sessions: u32,
    /// Holders whose session expired while the grace period of its token continues, and ended activations whose
    /// permit may still run.
    pub offline_apps: u32,
}

/// A session that was found by its secret or its public name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SessionState<'a> {
    Live(&'a Session),
    /// The session has ended and is still stored.
    Ended(&'a EndedSession),
}
