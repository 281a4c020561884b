//! Counts how often a person's access was reset. User tokens and login codes are not stored, so a reset cannot delete
//! them. Instead, each contains the count from when it was created, and works only while the count is unchanged.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{DocumentId, PersonId};
use ledger::people::Person;
use ledger::time::At;
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, Stored, Transaction};

/// A person's reset count. The document has the person's id.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Resets {
    count: u32,
}

impl Document for Resets {
    const COLLECTION: Collection = Collection::named("access_resets");
}

impl Resets {
    pub(crate) fn of(ledger: &Ledger, person: PersonId) -> u32 {
        Self::stored(ledger, person).map_or(0, |stored| stored.value.count)
    }

    pub(crate) fn add(ledger: &Ledger, transaction: &mut Transaction, person: PersonId) {
        let count = Self::of(ledger, person).saturating_add(1);
        let read = Self::stored(ledger, person).map(|stored| stored.revision);
        transaction.put(DocumentId::from_bytes(*person.as_bytes()), read, &Self { count });
    }

    fn stored(ledger: &Ledger, person: PersonId) -> Option<Stored<Self>> {
        documents::get(ledger, DocumentId::from_bytes(*person.as_bytes()))
    }
}

/// Whether a person was created after the time `made` of a link or token for their id. The link or token then belonged
/// to an earlier person with the same id. An id is reused if a caller repeats an idempotency key after the key has been
/// forgotten.
pub fn is_newer_than(ledger: &Ledger, person: &Person, made: At) -> bool {
    // A creation time in the future is ignored. It can be left over after the cluster's clock was set back.
    made < person.created_at && person.created_at <= ledger.at()
}
