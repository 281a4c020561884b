//! Records which customers have signed up themselves. Anyone can be the admin of such a customer, so membership in its
//! team proves nothing about an address.

use ledger::Ledger;
use ledger::command::Command;
use ledger::document::Collection;
use ledger::id::{CustomerId, DocumentId, encode_base32};
use ledger::people::{Person, UpdatePerson};
use ledger::time::At;
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, Transaction};
use usher_node::keyed_hash::LookupKey;

use super::confirmed::confirmed_email;

/// The marker of a self-registered customer. The document has the customer's id, and is written before the customer is
/// created.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Registered {
    /// When the sign-up began.
    pub(super) at: At,
    /// Whether a purchase without an account created the customer. Stored since cluster version 4.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_guest: bool,
}

impl Document for Registered {
    const COLLECTION: Collection = Collection::named("self_registered");
}

impl Registered {
    pub(crate) fn mark(transaction: &mut Transaction, customer: CustomerId, at: At) {
        transaction.put(
            DocumentId::from_bytes(*customer.as_bytes()),
            None,
            &Self { at, is_guest: false },
        );
    }
}

/// Returns the transaction that marks the future customer of a guest. It is empty if the marker exists.
pub fn mark_guest(ledger: &Ledger, customer: CustomerId) -> Transaction {
    let mut transaction = Transaction::default();
    if !is_registered(ledger, customer) {
        let mark = Registered {
            at: ledger.at(),
            is_guest: true,
        };
        transaction.put(DocumentId::from_bytes(*customer.as_bytes()), None, &mark);
    }
    transaction
}

/// Whether a purchase without an account created this customer.
pub fn is_guest(ledger: &Ledger, customer: CustomerId) -> bool {
    documents::get::<Registered>(ledger, DocumentId::from_bytes(*customer.as_bytes()))
        .is_some_and(|mark| mark.value.is_guest)
}

/// Whether a customer has signed up themselves.
pub(crate) fn is_registered(ledger: &Ledger, customer: CustomerId) -> bool {
    documents::exists::<Registered>(ledger, DocumentId::from_bytes(*customer.as_bytes()))
}

/// Whether a stranger may have added this person's address to their own team. The address's real owner must still be
/// able to sign up.
pub(crate) fn is_replaceable(ledger: &Ledger, person: &Person) -> bool {
    person.role.customer().is_some_and(|team| is_registered(ledger, team))
        && confirmed_email(ledger, person.id).is_none()
}

/// Returns the command that frees the address of a [replaceable](is_replaceable) person. A disabled person is not
/// removed but gets a [`placeholder`] address, so that they stay blocked from the team's seats.
pub(crate) fn free_address(ledger: &Ledger, lookup: &LookupKey, person: &Person) -> Command {
    let (id, if_version) = (person.id, Some(person.version));
    let team = person.role.customer().filter(|_| person.disabled_at.is_some());
    match team.map(|team| placeholder(lookup, team, &person.email)) {
        Some(email) if ledger.person_by_email(&email).is_none() => Command::UpdatePerson(UpdatePerson {
            id,
            if_version,
            email: Some(email.into()),
            name: None,
            role: None,
            disabled: None,
            forget_totp: false,
        }),
        _ => Command::RemovePerson { id, if_version },
    }
}

/// Returns the address that replaces a freed address in a team. It contains a keyed hash, so nobody can take it in
/// advance.
pub fn placeholder(lookup: &LookupKey, team: CustomerId, email: &str) -> String {
    let hash = lookup.derive("freed address", team.as_bytes(), email);
    let name: String = email
        .chars()
        .take_while(|character| *character != '@')
        .take(64)
        .collect();
    format!("{name}@{}.invalid", encode_base32(&hash[..10]))
}
