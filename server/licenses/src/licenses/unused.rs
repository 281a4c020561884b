//! The licenses of a batch that no application has used yet.

use ledger::Ledger;
use ledger::id::LicenseId;

/// The reason with which a batch suspends them. Applications show it. It also marks the licenses that reinstating the
/// batch may change, so never reword it.
pub const WITHDRAWN: &str = "this key was withdrawn before its first use";

/// A site does not report a first use, so its licenses count as used.
pub fn is_unused(ledger: &Ledger, id: LicenseId) -> bool {
    ledger.is_unused(id) && !ledger.is_at_site(id)
}
