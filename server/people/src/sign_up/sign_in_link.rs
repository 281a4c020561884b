//! Links that sign in without a password. They have their own collection, so no other kind of link can be used as one.

use std::sync::Arc;

use licensing::document::Collection;
use licensing::id::PersonId;
use licensing::ledger::Ledger;
use licensing::people::Person;
use licensing::time::{At, Span};
use licensing::version::Feature;
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, Stored, Transaction};
use usher_node::keyed_hash::LookupKey;
use usher_notices::mail::message::Message;
use usher_notices::mail::{Kind, can_send};

use super::confirmed::Confirmed;
use super::link::{Request, id_of};
use crate::identity::resets::is_newer_than;

/// The lifetime of a link.
const LIFE: Span = Span::from_secs(900);

/// A link. The document's id is a keyed hash of its secret. Using the link deletes it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct SignInLink {
    /// The address to which it was sent.
    pub(crate) email: Arc<str>,
    /// The page to open afterwards.
    pub(crate) return_to: String,
    /// The person that it signs in.
    person: PersonId,
    /// Their version when it was sent.
    version: u32,
    /// When it was requested.
    sent_at: At,
}

impl Document for SignInLink {
    const COLLECTION: Collection = Collection::named("sign_in_links");
}

impl SignInLink {
    pub(crate) fn is_offered(ledger: &Ledger) -> bool {
        can_send(ledger) && ledger.supports(Feature::SignInLinks)
    }

    /// The link and its mail. The transaction is empty if the address gets none.
    pub(crate) fn send(ledger: &Ledger, request: &Request<'_>) -> Transaction {
        let Some(person) = ledger
            .person_by_email(request.email)
            .filter(|person| may_use(ledger, person))
        else {
            return Transaction::default();
        };
        let link = Self {
            email: Arc::clone(&person.email),
            return_to: request.return_to.to_owned(),
            person: person.id,
            version: person.version,
            sent_at: ledger.at(),
        };
        let message = Message {
            customer: person.role.customer(),
            date: Some(link.sent_at.after(LIFE)),
            ..Message::new(Kind::SignIn, Some(request.email), "/sign-in-link", ledger.at())
        };
        request.send(ledger, message, &link)
    }

    /// The link with this secret and its person, unless it has expired or the person has changed.
    pub(crate) fn find(ledger: &Ledger, lookup: &LookupKey, secret: &str) -> Option<(Stored<Self>, Person)> {
        let stored = documents::get::<Self>(ledger, id_of(lookup, secret))?;
        let (link, person) = (&stored.value, ledger.person(stored.value.person)?);
        let is_same = (person.version, &person.email) == (link.version, &link.email)
            && !is_newer_than(ledger, person, link.sent_at);
        (is_same && !link.has_expired(ledger.at()) && may_use(ledger, person)).then(|| (stored, person.clone()))
    }

    /// A time in the future remains after the cluster's clock was set back.
    pub(super) fn has_expired(&self, now: At) -> bool {
        !(self.sent_at..self.sent_at.after(LIFE)).contains(&now)
    }
}

/// A mailbox must not give access to the vendor's console, bypass an identity provider, or lead into a stranger's team.
/// Without a password, a sign-up is unfinished or the person's access was reset.
fn may_use(ledger: &Ledger, person: &Person) -> bool {
    person.role.customer().is_some()
        && person.disabled_at.is_none()
        && person.has_password()
        && Confirmed::is(ledger, person.id, &person.email)
        && ledger.identities_of(person.id).next().is_none()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_works_for_fifteen_minutes() {
        let link = SignInLink {
            email: "ann@example.com".into(),
            return_to: "/".into(),
            person: PersonId::from_bytes([1; 16]),
            version: 1,
            sent_at: At::from_ms(1_000),
        };
        let expired = [999, 1_000, 900_999, 901_000].map(|ms| link.has_expired(At::from_ms(ms)));
        assert_eq!(expired, [true, false, false, true]);
    }
}
