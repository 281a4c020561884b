//! Records which e-mail addresses are proven to belong to the people who have them.

use std::sync::Arc;

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{DocumentId, PersonId};
use ledger::time::At;
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, Stored, Transaction};

/// The address that a person has confirmed with a link. The document has the person's id.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Confirmed {
    /// The confirmed address. The confirmation is valid only while the person still has this address.
    pub(super) email: Arc<str>,
    /// When the address was confirmed.
    pub(super) at: At,
}

impl Document for Confirmed {
    const COLLECTION: Collection = Collection::named("confirmed_emails");
}

impl Confirmed {
    fn of(ledger: &Ledger, person: PersonId) -> Option<Stored<Self>> {
        documents::get(ledger, DocumentId::from_bytes(*person.as_bytes()))
    }

    pub(super) fn is(ledger: &Ledger, person: PersonId, email: &str) -> bool {
        Self::of(ledger, person).is_some_and(|confirmed| *confirmed.value.email == *email)
    }

    /// Adds the deletion of a person's confirmation to a transaction.
    pub(crate) fn forget(ledger: &Ledger, transaction: &mut Transaction, person: PersonId) {
        if let Some(stored) = Self::of(ledger, person) {
            transaction.delete(&stored);
        }
    }

    /// The transaction that confirms an address.
    pub(crate) fn record(ledger: &Ledger, person: PersonId, email: Arc<str>) -> Transaction {
        let revision = Self::of(ledger, person).map(|stored| stored.revision);
        let mut transaction = Transaction::default();
        transaction.put(
            DocumentId::from_bytes(*person.as_bytes()),
            revision,
            &Self { email, at: ledger.at() },
        );
        transaction.audit("confirm_email", Some(&person.to_string()));
        transaction
    }
}

/// The person's current address, if an identity provider has verified it or a mailed link has confirmed it.
pub fn confirmed_email(ledger: &Ledger, person: PersonId) -> Option<Arc<str>> {
    let email = &ledger.person(person)?.email;
    let is_verified = ledger.identities_of(person).any(|identity| identity.email == *email);
    (is_verified || Confirmed::is(ledger, person, email)).then(|| Arc::clone(email))
}

/// Normalises an address, so that variants which usually reach the same mailbox are equal. Removes a `+tag`, and for
/// Gmail also dots.
pub fn mailbox(email: &str) -> String {
    let (local, domain) = email.rsplit_once('@').unwrap_or((email, ""));
    let local = local.split_once('+').map_or(local, |(name, _)| name);
    match domain {
        "gmail.com" | "googlemail.com" => format!("{}@gmail.com", local.replace('.', "")),
        _ => format!("{local}@{domain}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plus_tags_and_gmail_dots_map_to_the_same_mailbox() {
        assert_eq!(mailbox("a.nn+2@googlemail.com"), "ann@gmail.com");
        assert_eq!(mailbox("a.nn+2+3@example.com"), "a.nn@example.com");
    }
}
