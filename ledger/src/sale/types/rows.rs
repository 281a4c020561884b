//! What the ledger stores about sales.

use serde::{Deserialize, Serialize};

use crate::catalogue::{Entitlements, Term};
use crate::id::{LicenseId, Seq};
use crate::sale::Statements;

/// The statements of a license whose row and dates do not say everything.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatementsOfLicense {
    pub license: LicenseId,
    pub statements: Statements,
}

/// What a license had before staff last changed it, so that they can undo that change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastChange {
    pub license: LicenseId,
    /// The command that made the change.
    pub by: Seq,
    /// The license's version after the change. The change can be undone only while the license has it.
    pub version: u32,
    pub statements: Statements,
    /// The license's own entitlements.
    pub entitlements: Entitlements,
    /// The term from first use.
    pub term: Option<Term>,
}

impl LastChange {
    /// How many licenses keep their last change. The oldest change is forgotten first.
    pub const KEPT: usize = 1_000;
}
