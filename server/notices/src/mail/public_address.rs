//! The address at which customers reach the cluster. It is stored with the settings of billing, as `return_url`, and also
//! applies while Stripe is not connected.

use ledger::Ledger;
use ledger::document::{Collection, DocumentKey};
use serde::Deserialize;
use usher_node::documents::ONLY;

const BILLING_SETTINGS: DocumentKey = DocumentKey {
    collection: Collection::named("billing"),
    id: ONLY,
};

#[derive(Deserialize)]
struct Address {
    return_url: Option<String>,
}

/// The public address, if an owner has set it.
pub(super) fn of(ledger: &Ledger) -> Option<String> {
    let address: Address = serde_json::from_str(&ledger.document(BILLING_SETTINGS)?.body).ok()?;
    address.return_url
}
