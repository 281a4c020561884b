//! What can be known about a backup without its key. Later releases may add members.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

/// The description at the start of a backup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    /// The id of the cluster.
    pub cluster: String,
    /// The cluster clock at the last change that the backup contains.
    pub at: Timestamp,
    /// How often the cluster had been restored or recovered.
    pub epoch: u16,
    /// The node that wrote the backup.
    pub node: u64,
    /// The release of usher that wrote it.
    pub version: String,
    /// The cluster version. A release must support it to restore the backup.
    pub cluster_version: u32,
    /// The digest of the ledger.
    pub digest: String,
    /// The size of the audit log, including records that were deleted or are missing.
    pub audit_records: u64,
    /// The audit records that the node had not fetched from the others yet.
    pub audit_missing: u64,
    /// The public half of the key that opens the backup.
    pub recovery_key: String,
}

/// The file that is written beside a backup after it was read back. It marks the backup as good.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Receipt {
    /// A copy of the backup's manifest.
    #[serde(flatten)]
    pub manifest: Manifest,
    /// The size of the backup.
    pub bytes: u64,
    /// Its SHA-256 in hexadecimal.
    pub sha256: String,
}
