//! Creates the first admin of an unopened customer: a customer that never had people. Each command is chosen from the
//! ledger's state, so a repeated request, or another link, continues where an interrupted one stopped.

use std::sync::Arc;

use ledger::Ledger;
use ledger::command::Command;
use ledger::id::{CustomerId, SecretHash};
use ledger::outcome::Rejection;
use ledger::people::{CreatePerson, NewInvitation, Role};
use usher_node::keyed_hash::LookupKey;

use super::confirmed::{Confirmed, confirmed_email};
use super::link::LIFE;
use super::sign_in_link::SignInLink;
use super::unopened::{is_unopened, next_to_free_address};

/// A hash that matches no password. It distinguishes a person who signs in by link from a person whose access was
/// reset.
pub(crate) const UNCHOSEN_PASSWORD: &str =
    "$argon2id$v=19$m=19456,t=2,p=1$BBBBBBBBBBBBBBBBBBBBBA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/// Returns the next command, or `None` once the person can sign in. `invitation` is a random hash, because the ledger
/// requires an invitation for a new person.
pub(super) fn next(
    ledger: &Ledger,
    lookup: &LookupKey,
    link: &SignInLink,
    customer: CustomerId,
    name: Option<&Arc<str>>,
    invitation: SecretHash,
) -> Result<Option<Command>, Rejection> {
    let email = Arc::clone(&link.email);
    Ok(Some(match ledger.person_by_email(&email) {
        Some(own) if own.id == link.person && own.password.is_some() => return Ok(None),
        Some(own) if own.id == link.person => Command::SetPassword {
            person: own.id,
            if_version: own.version,
            password: UNCHOSEN_PASSWORD.into(),
            keep: None,
        },
        _ if !is_unopened(ledger, customer) => return Err(Rejection::InvitationInvalid),
        Some(other) if other.role.customer().is_none() || confirmed_email(ledger, other.id).is_some() => {
            return Err(Rejection::InvitationInvalid);
        }
        Some(other) => next_to_free_address(ledger, lookup, other),
        None if !Confirmed::is(ledger, link.person, &email) => Confirmed::record(ledger, link.person, email).command(),
        None => Command::CreatePerson(CreatePerson {
            id: link.person,
            email,
            name: Arc::clone(name.unwrap_or(&ledger.customer(customer).ok_or(Rejection::InvitationInvalid)?.name)),
            role: Role::MemberAdmin(customer),
            invitation: NewInvitation {
                secret: invitation,
                expires_at: ledger.at().after(LIFE),
            },
        }),
    }))
}
