//! The lines of an export. Each line has one canonical form, so a verifier can serialise it again and compare the
//! bytes.

use ledger::audit::{AuditRecord, LeafError};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use trust::{AuditHash, AuditPage};
use utoipa::ToSchema;

use crate::audit::record::Record as ExportedRecord;

/// The version of the format. It must change if an existing kind of record is written differently.
pub(crate) const FORMAT: &str = "usher-audit-1";

/// A signed checkpoint of the audit log. It is also the first line of an export.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = AuditCheckpoint)]
pub struct SignedTreeHead {
    /// The version of the format: `usher-audit-1`.
    pub format: String,
    /// The number of records.
    pub size: u64,
    /// The signed size, root and time: a compact JWS.
    pub signed: String,
    /// The cluster's certificates, starting with the one that the root key signed.
    pub chain: Vec<String>,
}

impl SignedTreeHead {
    pub fn new(size: u64, signed: String, chain: Vec<String>) -> Self {
        Self {
            format: FORMAT.to_owned(),
            size,
            signed,
            chain,
        }
    }

    /// Returns the checkpoint as a line of an export, with the line break.
    pub fn line(&self) -> String {
        line(self)
    }
}

/// A complete subtree whose records were deleted after their retention period.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Deleted {
    #[serde(rename = "deleted")]
    pub(crate) records: u64,
    pub(crate) index: u64,
    pub(crate) hash: String,
}

/// A complete subtree whose records were all erased, because they had personal data.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Erased {
    #[serde(rename = "erased")]
    pub(super) records: u64,
    pub(super) index: u64,
    pub(super) hash: String,
}

/// The last line of a page: the signed hash of its other lines.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct PageEnd {
    pub(super) page: String,
}

/// A page that is being written.
#[derive(Debug, Default)]
pub struct Page(String);

impl Page {
    /// Appends the line of a record.
    pub fn add_record(&mut self, record: &AuditRecord) -> Result<(), LeafError> {
        self.0 += &line(&ExportedRecord::decode(record)?);
        Ok(())
    }

    pub(crate) fn add_deleted(&mut self, deleted: &Deleted) {
        self.0 += &line(deleted);
    }

    pub(crate) fn add_erased(&mut self, Deleted { records, index, hash }: Deleted) {
        self.0 += &line(&Erased { records, index, hash });
    }

    /// The lines with their signature.
    pub fn finish(self, sign: impl FnOnce(&AuditPage) -> String) -> String {
        let page = sign(&claims_of(Sha256::new_with_prefix(&self.0)));
        self.0 + &line(&PageEnd { page })
    }
}

/// Returns the claims to sign for a page, given the hash of its lines.
pub(super) fn claims_of(lines: Sha256) -> AuditPage {
    AuditPage {
        sha256: AuditHash(lines.finalize().into()),
    }
}

pub(super) fn line(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("lines are plain data whose maps have text keys") + "\n"
}
