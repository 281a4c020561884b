//! Where and how often a node makes backups.

use backup::{Location, PublicKey, Retention};
use ledger::time::Span;

/// Where and how often a node makes backups.
#[derive(Debug, Clone)]
pub struct BackupSettings {
    /// The folder for the backups.
    pub destination: Location,
    /// The public key for which backups are encrypted.
    pub recovery_key: PublicKey,
    /// The leader makes a new backup when the last good backup reaches this age.
    pub interval: Span,
    /// Which backups are kept; `None` if nothing is ever deleted.
    pub retention: Option<Retention>,
}
