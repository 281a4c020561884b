//! The manifest: a backup's metadata, which is readable without the key. Later releases may add JSON members.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

/// The description at the start of a backup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    /// The id of the cluster.
    pub cluster: String,
    /// The cluster clock at the last change that the backup contains.
    pub at: Timestamp,
    /// The epoch's number: how often the cluster had been restored or recovered.
    pub epoch: u16,
    /// The epoch's id. It distinguishes two copies of a cluster that reach the same epoch number. The first epoch has
    /// no id.
    pub epoch_id: Option<String>,
    /// When the backup's epoch began. If another epoch has a backup after this time, both epochs were running at once.
    pub epoch_since: Option<Timestamp>,
    /// The node that wrote the backup.
    pub node: u64,
    /// The release of usher that wrote the backup.
    pub version: String,
    /// The cluster version. A release must support it to restore the backup.
    pub cluster_version: u32,
    /// The digest of the ledger.
    pub digest: String,
    /// The size of the audit log, including records that were deleted or are missing.
    pub audit_records: u64,
    /// The hash of the last audit record. It shows whether a ledger continues this backup. Releases before 0.5.0 omit it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_audit_hash: Option<String>,
    /// The number of audit records that the node had not yet fetched from its peers.
    pub audit_missing: u64,
    /// The public half of the key that opens the backup.
    pub recovery_key: String,
}

impl Manifest {
    /// Whether the backup was made in the epoch with this number and id.
    pub fn is_of_epoch(&self, number: u16, id: Option<&str>) -> bool {
        (self.epoch, self.epoch_id.as_deref()) == (number, id)
    }

    pub(crate) fn shares_epoch_with(&self, other: &Self) -> bool {
        self.is_of_epoch(other.epoch, other.epoch_id.as_deref())
    }

    /// Whether the backup is of an earlier epoch than `other`, and was made before the epoch of `other` began.
    pub(crate) fn precedes_epoch_of(&self, other: &Self) -> bool {
        self.epoch < other.epoch && Some(self.at) <= other.epoch_since
    }
}

/// The file that is written beside a backup after it was read back. It marks the backup as good.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Receipt {
    /// A copy of the backup's manifest.
    #[serde(flatten)]
    pub manifest: Manifest,
    /// The size of the backup.
    pub bytes: u64,
    /// The backup's SHA-256 in hexadecimal.
    pub sha256: String,
    /// Whether a node has found that the backup has changes which its ledger lacks.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_lost_changes: bool,
}
