//! The ids and keys of sold licenses. They are derived, so every node and every retry gets the same id and key, even
//! after a restore. A key can also be shown again without being stored.

use ledger::Ledger;
use ledger::catalogue::{CreateLicense, Entitlements};
use ledger::id::{CustomerId, LicenseId, PlanId};
use pasted::LicenseKey;
use usher_node::keyed_hash::LookupKey;

pub(crate) fn derive(lookup: &LookupKey, purpose: &str, name: &str) -> [u8; 16] {
    let bytes = lookup.derive(purpose, b"billing", name);
    std::array::from_fn(|at| bytes[at])
}

/// Derives the license id for a sale. `sale` identifies the sale, and is for example a subscription's id.
pub(crate) fn license_id(lookup: &LookupKey, sale: &str) -> LicenseId {
    LicenseId::from_bytes(derive(lookup, "license id", sale))
}

/// The key with which a license is created.
pub(crate) fn first(lookup: &LookupKey, ledger: &Ledger, license: LicenseId, plan: PlanId) -> Option<LicenseKey> {
    let product = ledger.product(ledger.plan(plan)?.product)?;
    Some(LicenseKey::new(
        &product.key_prefix,
        derive(lookup, "license key", &license.to_string()),
    ))
}

/// Returns the key of a trial, or of a license that billing created and whose key was not rotated.
pub fn current(lookup: &LookupKey, ledger: &Ledger, license: LicenseId) -> Option<LicenseKey> {
    let license = ledger.license(license)?;
    let sold =
        first(lookup, ledger, license.id, license.plan).filter(|key| lookup.license_key(key.reveal()) == license.key);
    sold.or_else(|| usher_licenses::catalogue::trial_key::current(lookup, ledger, license.id))
}

/// Builds the command that creates a license with its derived key, the seats of its plan, and no end. The plan must
/// exist.
pub(crate) fn new_license(
    lookup: &LookupKey,
    ledger: &Ledger,
    id: LicenseId,
    plan: PlanId,
    customer: CustomerId,
) -> CreateLicense {
    let key = first(lookup, ledger, id, plan).expect("plans and products are never deleted");
    CreateLicense {
        id,
        plan,
        customer,
        key: lookup.license_key(key.reveal()),
        key_hint: key.hint().into(),
        seats: None,
        starts_at: None,
        expires_at: None,
        entitlements: Entitlements::new(),
    }
}
