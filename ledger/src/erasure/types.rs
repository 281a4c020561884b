//! The command that erases personal data, and the row that it leaves.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::id::{ActivationNo, ApiTokenId, LicenseId, Seq, SessionNo};
use crate::time::At;

/// The text that replaces an erased reason or the name of an API token.
pub const ERASED: &str = "erased";

/// The name of an erased customer. While a customer has this name, its activations store no host names.
pub const ERASED_CUSTOMER: &str = "Erased customer";

/// The most audit records that one command lists.
pub const RECORDS_MAX: usize = 4_096;

/// Remove texts from rows and from the history. It changes no seat, date or amount, and can be repeated.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Erase {
    /// Rows that do not exist are skipped.
    pub rows: Vec<Personal>,
    /// The indexes of the audit records to erase, in ascending order.
    pub records: Arc<[u64]>,
}

/// The personal data to erase from one row.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Personal {
    /// The reason why a license is suspended or revoked.
    Reason(LicenseId),
    /// The rules of a license that cannot use rules. Rules that are in effect are replaced by an ordinary change
    /// instead.
    UnusedRules(LicenseId),
    /// The names of a session's computer, user and project, and the reason for its end.
    Session(SessionNo),
    /// The name of an activated computer.
    Activation(LicenseId, ActivationNo),
    /// The name of an API token.
    ApiToken(ApiTokenId),
    /// An address or reason, given by its hash, wherever it occurs in the stored results of requests.
    Answers(TextHash),
}

/// A short hash of a text to erase, so that the command does not write the text to the log again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct TextHash([u8; 8]);

impl TextHash {
    pub fn of(text: &str) -> Self {
        let hash = Sha256::digest(text);
        Self(std::array::from_fn(|at| hash[at]))
    }
}

/// The permanent record of an `Erase` command. With it, a node that was down, or that fetches history later, erases the
/// same audit records.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Erasure {
    /// The number of the command.
    pub no: Seq,
    pub at: At,
    /// The indexes of the erased audit records, in ascending order.
    pub records: Arc<[u64]>,
}
