//! What a license has only until a date: extra seats, and its previous key.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{LicenseId, SecretHash};
use crate::time::At;

/// The reason that clients read when their session is ended together with a key.
pub const KEY_REPLACED: &str = "the license key was replaced; ask for the new one";

/// Seats that a license has in addition to its own or its plan's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExtraSeats {
    pub license: LicenseId,
    /// The number of extra seats.
    pub seats: u32,
    /// When the extra seats end.
    pub until: At,
}

/// A key that was replaced and still works. A license has at most one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PreviousKey {
    pub license: LicenseId,
    /// The keyed hash of the key; unique among current and previous keys.
    pub key: SecretHash,
    /// The last characters of the key.
    pub key_hint: Arc<str>,
    /// When the key stops working.
    pub until: At,
}

/// Give a license a new key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplaceKey {
    pub license: LicenseId,
    /// The version that the caller read; the command is rejected if it has changed.
    pub if_version: Option<u32>,
    /// The keyed hash of the new key.
    pub key: SecretHash,
    /// The last characters of the new key.
    pub key_hint: Arc<str>,
    /// What happens to the old key.
    pub old: OldKey,
}

/// What happens to a key that is replaced.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum OldKey {
    /// The old key keeps working until this time.
    WorksUntil(At),
    /// The old key stops working, and all sessions of the license end, except borrowed ones.
    EndsWithSessions,
}
