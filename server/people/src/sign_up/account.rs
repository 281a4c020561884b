//! Creates a customer and its admin from a link. This takes several commands, and each is chosen from the ledger's state,
//! so a repeated request continues where an interrupted one stopped.

use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::CreateCustomer;
use ledger::command::Command;
use ledger::id::SecretHash;
use ledger::outcome::Rejection;
use ledger::people::{CreatePerson, NewInvitation, Person, Role};
use usher_node::documents::{CommitError, Transaction};
use usher_node::keyed_hash::LookupKey;

use super::confirmed::Confirmed;
use super::link::{Link, is_unfinished};
use super::registered::{Registered, is_replaceable};
use super::unopened::next_to_free_address;

/// What the buyer has entered.
pub(crate) struct Account {
    pub(crate) name: Arc<str>,
    pub(crate) company: Arc<str>,
    /// The hash of the password.
    pub(crate) password: Arc<str>,
    /// A random hash. The ledger requires an invitation for a new person, and nobody knows the secret for this hash.
    pub(crate) invitation: SecretHash,
}

/// Whether a link can still create its account.
pub(crate) fn is_open(ledger: &Ledger, link: &Link) -> bool {
    let is_new = !link.is_used && ledger.person(link.person).is_none();
    link.customer.is_some()
        && match ledger.person_by_email(&link.email) {
            Some(person) if person.id == link.person => is_unfinished(ledger, person),
            // Any replaceable person is accepted, not only the one in `link.replaces`: a stranger could remove that
            // person and invite the address again.
            Some(other) => is_new && link.replaces.is_some() && is_replaceable(ledger, other),
            None => is_new,
        }
}

/// The person that a link has created, if the password alone signs them in.
pub(crate) fn created<'a>(ledger: &'a Ledger, link: &Link) -> Option<&'a Person> {
    let person = ledger.person(link.person)?;
    (person.email == link.email && person.totp.is_none() && person.disabled_at.is_none()).then_some(person)
}

impl Account {
    /// The next command; `None` if the link has nothing left to do.
    pub(crate) fn next(
        &self,
        ledger: &Ledger,
        lookup: &LookupKey,
        secret: &str,
    ) -> Result<Option<Command>, CommitError> {
        let mut stored = Link::find(ledger, lookup, secret).ok_or(Rejection::InvitationInvalid)?;
        let link = &stored.value;
        let Some(customer) = link.customer.filter(|_| is_open(ledger, link)) else {
            return Ok(None);
        };
        let email = Arc::clone(&link.email);
        Ok(Some(match ledger.person_by_email(&email) {
            _ if !Confirmed::is(ledger, link.person, &email) => {
                let mut transaction = Confirmed::record(ledger, link.person, email);
                Registered::mark(&mut transaction, customer, ledger.at());
                transaction.command()
            }
            _ if ledger.customer(customer).is_none() => Command::CreateCustomer(CreateCustomer {
                id: customer,
                name: Arc::clone(&self.company),
                email: Some(email),
                reference: None,
            }),
            Some(other) if other.id != link.person => next_to_free_address(ledger, lookup, other),
            None => Command::CreatePerson(CreatePerson {
                id: link.person,
                email,
                name: Arc::clone(&self.name),
                role: Role::MemberAdmin(customer),
                invitation: NewInvitation {
                    secret: self.invitation,
                    expires_at: link.expires_at,
                },
            }),
            Some(_) if !link.is_used => {
                stored.value.is_used = true;
                let mut transaction = Transaction::default();
                transaction.update(&stored);
                transaction.command()
            }
            Some(person) => Command::SetPassword {
                person: person.id,
                if_version: person.version,
                password: Arc::clone(&self.password),
                keep: None,
            },
        }))
    }
}

#[cfg(test)]
mod tests {
    use ledger::command::{Entry, Proposal};
    use ledger::outcome::Outcome;
    use ledger::version::ClusterVersion;

    use super::*;
    use crate::sign_up::confirmed_email;
    use crate::sign_up::link::{LIFE, Request};

    const EMAIL: &str = "ann@example.com";

    struct World(Ledger, LookupKey);

    impl World {
        fn new() -> Self {
            let mut world = Self(Ledger::new(), LookupKey::from_bytes([1; 32]));
            world.apply(Command::RaiseClusterVersion {
                version: ClusterVersion::V2,
            });
            world.request("first");
            world
        }

        fn apply(&mut self, command: Command) {
            let applied = self
                .0
                .apply(&Entry::at(self.0.at(), vec![Proposal::by_system(command)]));
            assert!(!matches!(applied[0].outcome, Outcome::Rejected(_)), "{applied:?}");
        }

        fn request(&mut self, secret: &str) {
            let request = Request {
                lookup: &self.1,
                secret,
                email: EMAIL,
                return_to: "/",
            };
            self.apply(request.sign_up(&self.0).command());
        }

        fn step(&mut self, secret: &str) -> bool {
            let account = Account {
                name: "Ann".into(),
                company: "Acme".into(),
                password: "$argon2id$hash".into(),
                invitation: self.1.invitation(secret),
            };
            let next = account.next(&self.0, &self.1, secret).unwrap();
            next.map(|command| self.apply(command)).is_some()
        }
    }

    #[test]
    fn an_interrupted_sign_up_is_finished_by_the_same_link_or_a_new_one() {
        for (steps, secret) in (0..5).flat_map(|steps| [(steps, "first"), (steps, "second")]) {
            let mut world = World::new();
            assert!((0..steps).all(|_| world.step("first")));
            world.request("second");
            while world.step(secret) {}
            let person = world.0.person_by_email(EMAIL).unwrap();
            assert!(person.password.is_some() && confirmed_email(&world.0, person.id).is_some());
            // If the first link stopped after creating the customer, a new link cannot find that customer, because it
            // has no person yet. That customer stays unused.
            let unused = usize::from((steps, secret) == (2, "second"));
            assert_eq!(world.0.customers(None).count(), 1 + unused);
            assert!(!world.step("first") && !world.step("second"));
        }
    }

    #[test]
    fn a_link_expires() {
        let World(mut ledger, lookup) = World::new();
        ledger.apply(&Entry::at(
            ledger.at().after(LIFE),
            vec![Proposal::by_system(Command::Tick)],
        ));
        assert!(Link::find(&ledger, &lookup, "first").is_none());
    }
}
