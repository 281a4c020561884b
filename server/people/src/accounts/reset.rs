//! Resets a person's access: afterwards, none of the account's earlier credentials works.
//!
//! The person is disabled first and gets the new role last, and each step requires the version that the previous step
//! produced. After an interruption or a concurrent change, the old holder is therefore locked out or still has the old
//! role, and never has the new role.

use std::collections::BTreeSet;

use ledger::Ledger;
use ledger::cluster::{ApiToken, Scope};
use ledger::command::Command;
use ledger::id::{ApiTokenId, PersonId};
use ledger::outcome::Outcome;
use ledger::people::{NO_PASSWORD, Person, UpdatePerson};
use usher_api::auth::api_token::{creator, has_ended};
use usher_api::auth::steps::Steps;
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;
use usher_node::documents::Transaction;

use super::invitations::{Link, version_after};
use super::team;
use crate::identity::resets::Resets;
use crate::sign_up::confirmed::Confirmed;

/// The two names of the first step. The name that was used shows a repeated call whether the person was enabled before
/// the reset.
const LOCK_ENABLED: &str = "lock enabled";
const LOCK_DISABLED: &str = "lock disabled";

/// The maximum number of rounds for revoking API tokens. One round is not enough, because a token can create another
/// token until it is revoked.
const TOKEN_ROUNDS_MAX: usize = 8;

/// Whether an earlier attempt of this call began a reset.
pub(super) fn has_begun(steps: &Steps<'_>) -> bool {
    steps.has_run(LOCK_ENABLED) || steps.has_run(LOCK_DISABLED)
}

/// Resets the access and applies the change. Returns the new link, unless the person is disabled afterwards.
pub(super) async fn run(steps: &Steps<'_>, person: &Person, update: UpdatePerson) -> Result<Option<Link>, ApiError> {
    let (id, role) = (person.id, update.role);
    let was_enabled = steps.has_run(LOCK_ENABLED) || (person.disabled_at.is_none() && !steps.has_run(LOCK_DISABLED));
    let disabled = update.disabled.unwrap_or(!was_enabled);
    team::check_owner_stays(steps.api, person)?;
    check_admin_token_stays(steps, id)?;
    let lock = Command::UpdatePerson(UpdatePerson {
        role: None,
        disabled: Some(true),
        forget_totp: false,
        ..update
    });
    let first = if was_enabled { LOCK_ENABLED } else { LOCK_DISABLED };
    let version = version_after(&steps.begin(first, lock).await?)?;
    let version = remove_credentials(steps, id, version).await?;
    let unlock = Command::UpdatePerson(UpdatePerson {
        id,
        if_version: Some(version),
        email: None,
        name: None,
        role,
        disabled: Some(disabled),
        // The second factor is removed only now, after the password is gone.
        forget_totp: true,
    });
    let version = version_after(&step(steps, "unlock", unlock).await?)?;
    if disabled {
        return Ok(None);
    }
    let invite = Link::command(steps.api, steps.caller, id, version);
    let version = version_after(&steps.run("invite", invite).await??)?;
    Ok(Some(Link::new(steps.api, steps.caller, id, version)))
}

/// Removes the credentials that disabling a person leaves in place. Returns the person's new version.
async fn remove_credentials(steps: &Steps<'_>, person: PersonId, version: u32) -> Result<u32, ApiError> {
    let if_version = Some(version);
    step(steps, "unlink", Command::UnlinkIdentities { person, if_version }).await?;
    let clear = Command::SetPassword {
        person,
        if_version: version,
        password: NO_PASSWORD.into(),
        keep: None,
    };
    let version = version_after(&step(steps, "clear password", clear).await?)?;
    revoke_api_tokens(steps, person).await?;
    let command = steps.api.cluster().ledger(|ledger| {
        let mut transaction = Transaction::default();
        Resets::add(ledger, &mut transaction, person);
        Confirmed::forget(ledger, &mut transaction, person);
        transaction.audit("reset_access", Some(&person.to_string()));
        transaction.command()
    });
    step(steps, "end user tokens", command).await?;
    Ok(version)
}

async fn revoke_api_tokens(steps: &Steps<'_>, person: PersonId) -> Result<(), ApiError> {
    for _ in 0..TOKEN_ROUNDS_MAX {
        let tokens = steps.api.cluster().ledger(|ledger| tokens_of(ledger, steps, person));
        if tokens.is_empty() {
            return Ok(());
        }
        for id in tokens {
            step(steps, &id.to_string(), Command::RevokeApiToken { id }).await?;
        }
    }
    Err(interrupted())
}

/// Returns the valid API tokens that a person created, directly or through another of their tokens. The result is empty
/// for callers who are not staff, because only staff may revoke tokens.
fn tokens_of(ledger: &Ledger, steps: &Steps<'_>, person: PersonId) -> BTreeSet<ApiTokenId> {
    if steps.caller.customer().is_some() {
        return BTreeSet::new();
    }
    let is_theirs = |token: &ApiToken| creator(ledger, token.id) == Some(person);
    let valid = ledger.api_tokens(None).filter(|token| !has_ended(token, ledger));
    valid.filter(|token| is_theirs(token)).map(|token| token.id).collect()
}

/// Fails early if the reset would revoke the last admin token. The ledger would refuse that, and the reset would stop
/// halfway.
fn check_admin_token_stays(steps: &Steps<'_>, person: PersonId) -> Result<(), ApiError> {
    let has_all = steps.api.cluster().ledger(|ledger| {
        let theirs = tokens_of(ledger, steps, person);
        let administers = |token: &&ApiToken| token.scope == Scope::Admin && !has_ended(token, ledger);
        let mut admins = ledger.api_tokens(None).filter(administers).peekable();
        admins.peek().is_some() && admins.all(|token| theirs.contains(&token.id))
    });
    if has_all {
        let detail = "This change revokes the API tokens that the person created, and no other admin token exists. Let \
                      another owner create one first. Nothing was changed.";
        return Err(ApiError::new(Code::Conflict, detail));
    }
    Ok(())
}

async fn step(steps: &Steps<'_>, name: &str, command: Command) -> Result<Outcome, ApiError> {
    steps.run(name, command).await?.map_err(|_| interrupted())
}

fn interrupted() -> ApiError {
    ApiError::new(
        Code::Conflict,
        "The person was changed at the same time, so the reset of their access stopped halfway. They have their old role \
         and may be disabled. Repeat the change, then enable them.",
    )
}
