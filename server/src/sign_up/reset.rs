//! Links that replace a forgotten password.
//!
//! Such a link does not confirm the address: its owner must still be able to leave a stranger's team.

use licensing::ledger::Ledger;
use licensing::person::Person;
use licensing::time::Span;

use super::link::{Link, Request};
use crate::documents::Transaction;
use crate::mail::Kind;
use crate::mail::message::Message;

/// The lifetime of a link.
const LIFE: Span = Span::from_secs(3_600);

/// A mailbox must not give access to the vendor's console, nor add a password that bypasses an identity provider.
fn may_reset(person: &Person) -> bool {
    person.role.customer().is_some() && person.has_password() && person.disabled_at.is_none()
}

/// The link and its mail. The transaction is empty if the address gets none.
pub(crate) fn send(ledger: &Ledger, request: &Request<'_>) -> Transaction {
    let Some(person) = ledger.person_by_email(request.email).filter(|person| may_reset(person)) else {
        return Transaction::default();
    };
    let link = Link {
        resets: Some(person.version),
        expires_at: ledger.at().after(LIFE),
        ..request.link(ledger, person.id)
    };
    let message = Message {
        customer: person.role.customer(),
        date: Some(link.expires_at),
        ..Message::new(Kind::PasswordReset, Some(request.email), "/reset-password", ledger.at())
    };
    request.send(ledger, message, &link)
}

/// The version of the person, if the link can reset their password. Any change of the person ends it, including its use.
pub(crate) fn version(ledger: &Ledger, link: &Link) -> Option<u32> {
    let current = ledger.person(link.person)?.version;
    link.resets.filter(|sent| *sent == current)
}
