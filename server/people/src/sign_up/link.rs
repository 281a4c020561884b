//! Links that confirm an address or reset a password, and the mails that carry them.

use std::sync::Arc;

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{CustomerId, DocumentId, PersonId};
use ledger::people::Person;
use ledger::time::{At, Hour, Span};
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, Stored, Transaction};
use usher_node::encrypted::Encrypted;
use usher_node::keyed_hash::LookupKey;
use usher_notices::mail::Kind;
use usher_notices::mail::message::Message;

use super::confirmed::Confirmed;
use super::registered::is_replaceable;
use crate::accounts::mail_limit::{counted_as, links_per_hour};

/// The lifetime of a link.
pub(super) const LIFE: Span = Span::from_secs(86_400);

/// A link. The document's id is a keyed hash of its secret.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Link {
    /// The address to which the link was sent.
    pub(crate) email: Arc<str>,
    /// The page to open afterwards.
    pub(crate) return_to: String,
    /// The person that the link creates, or to whom it was sent.
    pub(crate) person: PersonId,
    /// The customer that the link creates; `None` if the link is for an existing account.
    pub(crate) customer: Option<CustomerId>,
    /// The member of another customer who has the address without having confirmed it.
    pub(crate) replaces: Option<PersonId>,
    /// Whether the person was created. If they are removed later, the link must not create them again.
    pub(crate) is_used: bool,
    /// For a password reset: the person's version when the link was sent.
    pub(crate) resets: Option<u32>,
    /// When the link expires.
    pub(crate) expires_at: At,
}

impl Document for Link {
    const COLLECTION: Collection = Collection::named("email_links");
}

impl Link {
    /// The link with this secret, unless it has expired.
    pub(crate) fn find(ledger: &Ledger, lookup: &LookupKey, secret: &str) -> Option<Stored<Self>> {
        documents::get::<Self>(ledger, id_of(lookup, secret)).filter(|link| ledger.at() < link.value.expires_at)
    }
}

/// A request for a link.
pub(crate) struct Request<'a> {
    pub(crate) lookup: &'a LookupKey,
    /// The random secret of the new link.
    pub(crate) secret: &'a str,
    pub(crate) email: &'a str,
    pub(crate) return_to: &'a str,
}

impl Request<'_> {
    /// Returns the transaction with the mail for a sign-up request. Every address gets a mail, and only that mail shows
    /// whether the address has an account. The transaction is empty if the address has reached its limit of mails.
    pub(crate) fn sign_up(&self, ledger: &Ledger) -> Transaction {
        let mut link = self.link(ledger, PersonId::from_bytes(derive(self.lookup, "person", self.secret)));
        link.customer = Some(CustomerId::from_bytes(derive(self.lookup, "customer", self.secret)));
        let mut message = Message::new(Kind::SignUp, Some(self.email), "/sign-up", ledger.at());
        match ledger.person_by_email(self.email) {
            None => {}
            Some(person) if is_unfinished(ledger, person) => {
                (link.person, link.customer, link.is_used) = (person.id, person.role.customer(), true);
            }
            Some(person) if is_replaceable(ledger, person) => {
                link.replaces = Some(person.id);
                (message.kind, message.customer) = (Kind::AddressInUse, person.role.customer());
            }
            Some(_) => (message.kind, message.path) = (Kind::AccountExists, self.return_to.to_owned()),
        }
        self.send(ledger, message, &link)
    }

    /// The link with which a signed-in person confirms their address.
    pub(crate) fn confirmation(&self, ledger: &Ledger, person: PersonId) -> Transaction {
        let message = Message::new(Kind::Confirmation, Some(self.email), "/confirm-email", ledger.at());
        self.send(ledger, message, &self.link(ledger, person))
    }

    pub(super) fn link(&self, ledger: &Ledger, person: PersonId) -> Link {
        Link {
            email: self.email.into(),
            return_to: self.return_to.to_owned(),
            person,
            customer: None,
            replaces: None,
            is_used: false,
            resets: None,
            expires_at: ledger.at().after(LIFE),
        }
    }

    pub(super) fn send(&self, ledger: &Ledger, mut message: Message, link: &impl Document) -> Transaction {
        let (kind, object) = (message.kind, counted_as(self.email));
        let first = u64::from(Hour::of(ledger.at()).get()) * links_per_hour(kind);
        let mut ids = (first..first + links_per_hour(kind)).map(|attempt| Message::id(kind, &object, attempt));
        let mut transaction = Transaction::default();
        if let Some(id) = ids.find(|id| !documents::exists::<Message>(ledger, *id)) {
            if kind.has_secret_link() {
                message.secret = Some(Encrypted::new(self.lookup, self.secret));
                transaction.put(id_of(self.lookup, self.secret), None, link);
            }
            message.queue(ledger, &mut transaction, id);
        }
        transaction
    }
}

/// Whether a sign-up created the person and stopped before it set the password.
pub(super) fn is_unfinished(ledger: &Ledger, person: &Person) -> bool {
    let is_unused = person.password.is_none() && person.signed_in_at.is_none() && person.disabled_at.is_none();
    is_unused && Confirmed::is(ledger, person.id, &person.email)
}

/// The id of the link with this secret.
pub(super) fn id_of(lookup: &LookupKey, secret: &str) -> DocumentId {
    DocumentId::from_bytes(derive(lookup, "link", secret))
}

pub(super) fn derive(lookup: &LookupKey, purpose: &str, secret: &str) -> [u8; 16] {
    let hash = lookup.derive(purpose, b"sign-up", secret);
    std::array::from_fn(|at| hash[at])
}
