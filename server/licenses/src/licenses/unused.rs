//! The licenses of a batch that no application has used yet.

use ledger::Ledger;
use ledger::id::LicenseId;

/// A site does not report a first use, so its licenses count as used.
pub fn is_unused(ledger: &Ledger, id: LicenseId) -> bool {
    ledger.is_unused(id) && !ledger.is_at_site(id)
}
