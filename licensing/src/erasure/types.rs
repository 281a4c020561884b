//! The command that erases personal data, and the row that it leaves.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::id::{ActivationNo, ApiTokenId, LicenseId, Seq, SessionNo};
use crate::time::At;

/// What replaces a reason, or the name of an API token.
pub const ERASED: &str = "erased";

/// The name of an erased customer. While a customer has it, its activations store no host names.
pub const ERASED_CUSTOMER: &str = "Erased customer";

/// The most audit records that one command lists.
pub const RECORDS_MAX: usize = 4_096;

/// Remove texts from rows and from the history. It changes no seat, date or amount, and can be repeated.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Erase {
    /// Rows that do not exist are skipped.
    pub rows: Vec<Personal>,
    /// The indexes of audit records, in order.
    pub records: Arc<[u64]>,
}

/// The texts of a row.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Personal {
    /// The reason why a license is suspended or revoked.
    Reason(LicenseId),
    /// The rules of a license on which they have no effect. Other rules are replaced like any change.
    UnusedRules(LicenseId),
    /// The names of a session's computer, user and project, and the reason for its end.
    Session(SessionNo),
    /// The name of an activated computer.
    Activation(LicenseId, ActivationNo),
    /// The name of an API token.
    ApiToken(ApiTokenId),
    /// This address or reason in the stored answers to repeated requests.
    Answers(TextHash),
}

/// Stands for a text that must not enter the log again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct TextHash([u8; 8]);

impl TextHash {
    pub fn of(text: &str) -> Self {
        let hash = Sha256::digest(text);
        Self(std::array::from_fn(|at| hash[at]))
    }
}

/// The permanent row of a command. A node that was down, or that fetches history later, erases the same records.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Erasure {
    /// The number of the command.
    pub no: Seq,
    pub at: At,
    /// The indexes of audit records, in order.
    pub records: Arc<[u64]>,
}
