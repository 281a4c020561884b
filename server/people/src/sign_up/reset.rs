//! Links that replace a forgotten password.
//!
//! Using such a link does not mark the address as confirmed, so that its owner can still leave a stranger's team.

use ledger::Ledger;
use ledger::people::Person;
use ledger::time::{At, Span};
use usher_node::documents::Transaction;
use usher_notices::mail::Kind;
use usher_notices::mail::message::Message;

use super::link::{Link, Request};
use crate::identity::resets::is_newer_than;

/// The lifetime of a link.
const LIFE: Span = Span::from_secs(3_600);

/// Whether a person may reset their password by mail. Access to a mailbox must not open the vendor's console, nor add a
/// password that bypasses an identity provider.
fn may_reset(person: &Person) -> bool {
    person.role.customer().is_some() && person.has_password() && person.disabled_at.is_none()
}

/// Returns the transaction that stores the link and queues its mail. It is empty if the address gets no link.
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

/// Returns the person's version if the link can still reset their password. Any change of the person makes the link
/// invalid, and using the link is such a change.
pub(crate) fn version(ledger: &Ledger, link: &Link) -> Option<u32> {
    let person = ledger.person(link.person)?;
    let is_same = person.email == link.email && may_reset(person) && !is_newer_than(ledger, person, sent_at(link));
    link.resets.filter(|sent| *sent == person.version && is_same)
}

fn sent_at(link: &Link) -> At {
    At::from_ms(link.expires_at.ms().saturating_sub(LIFE.ms()))
}

#[cfg(test)]
mod tests {
    use ledger::catalogue::CreateCustomer;
    use ledger::command::{Command, Entry, Proposal};
    use ledger::id::{CustomerId, PersonId, SecretHash};
    use ledger::people::{CreatePerson, NewInvitation, Role};

    use super::*;

    const ID: PersonId = PersonId::from_bytes([1; 16]);
    const TEAM: CustomerId = CustomerId::from_bytes([1; 16]);

    /// A ledger in which the person has version 2.
    fn with_person(email: &str, role: Role, at: At) -> Ledger {
        let team = CreateCustomer {
            id: TEAM,
            name: "Team".into(),
            email: None,
            reference: None,
        };
        let (secret, expires_at) = (SecretHash::from_bytes([1; 32]), at.after(LIFE));
        let person = CreatePerson {
            id: ID,
            email: email.into(),
            name: "Eve".into(),
            role,
            invitation: NewInvitation { secret, expires_at },
        };
        let password = Command::SetPassword {
            person: ID,
            if_version: 1,
            password: "$argon2id$hash".into(),
            keep: None,
        };
        let commands = [Command::CreateCustomer(team), Command::CreatePerson(person), password];
        let mut ledger = Ledger::new();
        ledger.apply(&Entry::at(at, commands.map(Proposal::by_system).into()));
        ledger
    }

    #[test]
    fn a_link_does_not_work_for_another_person_with_the_same_id_and_version() {
        let (email, member, sent) = ("eve@example.com", Role::Member(TEAM), At::from_ms(1_000));
        let link = Link {
            email: email.into(),
            return_to: "/".into(),
            person: ID,
            customer: None,
            replaces: None,
            is_used: false,
            resets: Some(2),
            expires_at: sent.after(LIFE),
        };
        assert_eq!(version(&with_person(email, member, sent), &link), Some(2));
        for (email, role, at) in [
            ("new.hire@example.com", member, sent),
            (email, Role::Operator, sent),
            (email, member, At::from_ms(1_001)),
        ] {
            assert_eq!(version(&with_person(email, role, at), &link), None);
        }
    }
}
