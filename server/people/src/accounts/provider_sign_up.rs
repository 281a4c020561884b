//! A buyer's first sign-in with an identity provider.
//!
//! Anyone who signs up can invite any address into their team. A buyer who silently joined such a team would pay for a
//! stranger's license. So the console shows a warning and asks whether to join or leave the team. It then starts a
//! second sign-in, and passes the answer in `return_to`.

use axum::http::HeaderMap;
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::Proposal;
use ledger::id::{CustomerId, PersonId, SubjectHash};
use ledger::outcome::Outcome;
use ledger::people::{IdentityProvider, Person};
use usher_api::Api;

use super::sign_in_error::Failed;
use crate::sign_up::provider_limit::SignUps;
use crate::sign_up::registered::{Registered, free_address, is_replaceable};
use crate::sign_up::shop::is_open;
use crate::sign_up::unopened::record_leaving;

const JOINS_TEAM: &str = "/?join_team";
const LEAVES_TEAM: &str = "/buy?leave_team";

/// Whether `return_to` contains the choice to join or leave a team, but the request did not come from the console. A
/// link in a mail or on another site must not make that choice.
pub(super) fn is_foreign_choice(return_to: &str, headers: &HeaderMap) -> bool {
    matches!(return_to, JOINS_TEAM | LEAVES_TEAM)
        && headers.get("sec-fetch-site").is_some_and(|site| site != "same-origin")
}

/// Returns the person to whom a provider's account would be linked, if a stranger may have invited that person.
pub(super) fn invited_member(ledger: &Ledger, subject: SubjectHash, email: &str) -> Option<Person> {
    let person = ledger.person_by_email(email)?;
    (ledger.identity(subject).is_none() && is_replaceable(ledger, person) && is_open(ledger)).then(|| person.clone())
}

/// Applies the buyer's choice, or fails with the warning. A disabled member cannot join, and is therefore not asked.
pub(super) async fn join_or_leave(
    api: &Api,
    provider: &IdentityProvider,
    return_to: &str,
    member: &Person,
    newcomer: PersonId,
) -> Result<(), Failed> {
    let is_disabled = member.disabled_at.is_some();
    if provider.terms.self_registration && (is_disabled || return_to == LEAVES_TEAM) {
        leave(api, member, newcomer).await
    } else if is_disabled {
        Err(Failed::Refused)
    } else if return_to == JOINS_TEAM {
        Ok(())
    } else {
        Err(Failed::AddressInTeam)
    }
}

async fn leave(api: &Api, member: &Person, newcomer: PersonId) -> Result<(), Failed> {
    record_leaving(api, member).await.map_err(|_| Failed::TryAgain)?;
    let proposal = Proposal {
        actor: Actor::Person(newcomer),
        request: Some(api.lookup().request(b"leave team", &api.draw_name(), b"")),
        not_after: Some(api.valid_until()),
        command: api
            .cluster()
            .ledger(|ledger| free_address(ledger, api.lookup(), member)),
    };
    let applied = api.cluster().propose(proposal).await.map_err(|_| Failed::TryAgain)?;
    api.cluster().barrier().await.map_err(|_| Failed::TryAgain)?;
    let is_invited_again = api
        .cluster()
        .ledger(|ledger| ledger.person_by_email(&member.email).is_some());
    if is_invited_again || matches!(applied.outcome, Outcome::Rejected(_)) {
        return Err(Failed::TryAgain);
    }
    Ok(())
}

/// Records that the customer which an account is about to create is self-registered. Fails if the account has created
/// too many customers.
pub(super) async fn mark_as_registered(api: &Api, account: SubjectHash, customer: CustomerId) -> Result<(), Failed> {
    let counted = api.cluster().ledger(|ledger| SignUps::count(ledger, account));
    let mut transaction = counted.ok_or(Failed::TooManyCustomers)?;
    Registered::mark(&mut transaction, customer, api.cluster().ledger(Ledger::at));
    api.worker().commit(transaction).await.map_err(|_| Failed::TryAgain)
}
