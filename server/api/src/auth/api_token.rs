//! An API token works only while the person who created it may do all that the token can.
//!
//! This is computed at each call from the person's present role. So it holds for every way in which a person loses
//! access, and enabling the person again brings their tokens back.

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::cluster::{ApiToken, Scope};
use ledger::id::{ApiTokenId, PersonId};
use ledger::people::Role;

/// The person who created a token, directly or through other tokens. Returns `None` for the tokens that the cluster
/// created, and for those created with them.
pub fn creator(ledger: &Ledger, mut token: ApiTokenId) -> Option<PersonId> {
    // The loop ends, because a token is older than the tokens that it created.
    loop {
        match ledger.token_use(token)?.created_by? {
            Actor::Person(person) => return Some(person),
            Actor::Token(parent) => token = parent,
            Actor::System | Actor::Client => return None,
        }
    }
}

/// Whether a role may do all that a token with this scope can. Only staff have tokens.
pub const fn covers(role: Role, scope: Scope) -> bool {
    match scope {
        // A team admin manages people, which of the staff only an owner may.
        Scope::Admin | Scope::As(Role::Owner | Role::MemberAdmin(_)) => matches!(role, Role::Owner),
        Scope::Heartbeats | Scope::Sales(_) | Scope::Meters | Scope::As(Role::Operator | Role::Member(_)) => {
            matches!(role, Role::Owner | Role::Operator)
        }
        Scope::As(Role::Support) => matches!(role, Role::Owner | Role::Operator | Role::Support),
        Scope::As(Role::Auditor) => role.customer().is_none(),
    }
}

/// Whether a token's creator was removed, is disabled, or has a role that does not cover the token.
pub fn is_stopped(token: &ApiToken, ledger: &Ledger) -> bool {
    creator(ledger, token.id).is_some_and(|id| {
        let person = ledger.person(id).filter(|person| person.disabled_at.is_none());
        !person.is_some_and(|person| covers(person.role, token.scope))
    })
}

/// Whether an API token was revoked or has expired.
pub fn has_ended(token: &ApiToken, ledger: &Ledger) -> bool {
    token.revoked_at.is_some() || token.expires_at.is_some_and(|end| end <= ledger.at())
}

/// Whether a token is accepted.
pub fn works(token: &ApiToken, ledger: &Ledger) -> bool {
    !has_ended(token, ledger) && !is_stopped(token, ledger)
}

/// Whether a token works now, and stops if this person is left with the role `left`, or with none.
pub fn stops_with(token: &ApiToken, ledger: &Ledger, person: PersonId, left: Option<Role>) -> bool {
    creator(ledger, token.id) == Some(person)
        && works(token, ledger)
        && !left.is_some_and(|role| covers(role, token.scope))
}
