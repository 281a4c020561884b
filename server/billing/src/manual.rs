//! Identifies the licenses that the vendor manages by hand.

use ledger::Ledger;
use ledger::id::LicenseId;

use crate::record::{LicenseSource, Sale};

/// Whether a license was created by hand or imported, and follows no subscription.
pub fn is_manual(ledger: &Ledger, license: LicenseId) -> bool {
    Sale::of(ledger, license).is_none_or(|sale| matches!(sale.value.source(), LicenseSource::Manual))
}
