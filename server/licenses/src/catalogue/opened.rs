//! The marker of customers that have had people, or whose purchases were added to another customer's account.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{CustomerId, DocumentId};
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document};

/// The marker of a customer that has had people, or was merged into another. The document has the customer's id.
#[derive(Serialize, Deserialize)]
pub struct Opened {
    /// After a merge: the customer that received the licenses and payments.
    pub into: Option<CustomerId>,
}

impl Document for Opened {
    const COLLECTION: Collection = Collection::named("opened_customers");
}

/// The id of a customer's marker.
pub const fn id(customer: CustomerId) -> DocumentId {
    DocumentId::from_bytes(*customer.as_bytes())
}

/// The customer into which this one was merged.
pub fn merged_into(ledger: &Ledger, customer: CustomerId) -> Option<CustomerId> {
    documents::get::<Opened>(ledger, id(customer))?.value.into
}
