//! The command that writes documents.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::catalogue::{CreateLicense, PutLicense, SetLicense, UpdateLicense};
use crate::document::DocumentKey;
use crate::id::{LicenseId, Seq};
use crate::sale::StateLicense;
use crate::time::At;
use crate::version::Feature;

/// Write documents and change at most one license, atomically.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WriteDocuments {
    /// The documents, each at most once.
    pub writes: Vec<DocumentWrite>,
    /// A change of a license. The audit log shows it like the command with the same effect.
    pub license: Option<LicenseChange>,
    /// The audit record for the document writes. With `None`, they are not audited, which suits the progress of a job
    /// queue.
    pub note: Option<AuditNote>,
}

/// The change of one document.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DocumentWrite {
    pub key: DocumentKey,
    /// The revision that the caller read; `None` if the document did not exist.
    pub if_revision: Option<Seq>,
    /// The new content; `None` deletes the document.
    pub body: Option<Arc<str>>,
}

/// The description of a change of documents. Their bodies never enter the audit log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditNote {
    /// What was done, named like a command: `create_webhook_endpoint`.
    pub action: Arc<str>,
    /// The id of the object that was changed.
    pub subject: Option<Arc<str>>,
}

/// A change of a license together with documents.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LicenseChange {
    /// Create the license.
    Create(CreateLicense),
    /// Change the license's plan, seats, entitlements or key.
    Update(UpdateLicense),
    /// Change the license's state or end.
    Act {
        license: LicenseId,
        /// The version that the caller read; the command is rejected if it has changed.
        if_version: u32,
        /// What to do.
        action: LicenseAction,
    },
    /// Create or change the license, together with its further dates.
    Set(Box<SetLicense>),
    /// Create or change the license, with any of its settings.
    Put(Box<PutLicense>),
    /// State facts about the license.
    State(Box<StateLicense>),
}

impl WriteDocuments {
    pub(crate) fn needs(&self) -> Feature {
        match &self.license {
            None | Some(LicenseChange::Create(_) | LicenseChange::Update(_) | LicenseChange::Act { .. }) => {
                Feature::Documents
            }
            Some(LicenseChange::Set(_)) => Feature::LicenseDates,
            Some(LicenseChange::Put(put)) => put.needs(),
            Some(LicenseChange::State(_)) => Feature::Sales,
        }
    }
}

/// A change of a license's state or end. From cluster version 6, only a revocation is accepted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LicenseAction {
    /// Suspend the license for a reason.
    Suspend(Arc<str>),
    /// End the license's suspension.
    Reinstate,
    /// Revoke the license for a reason.
    Revoke(Arc<str>),
    /// Set the license's end.
    Extend(Option<At>),
}
