//! Where and how often a node makes backups.

use backup::{Location, PublicKey, Retention};
use licensing::time::Span;

/// Where and how often a node makes backups.
#[derive(Debug, Clone)]
pub struct BackupSettings {
    /// The folder for the backups.
    pub destination: Location,
    /// The key for which they are encrypted.
    pub recovery_key: PublicKey,
    /// The age of the last good backup at which the leader makes the next one.
    pub interval: Span,
    /// Which backups are kept; `None` if nothing is ever deleted.
    pub retention: Option<Retention>,
}
