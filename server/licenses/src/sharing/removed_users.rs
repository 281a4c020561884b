//! The users who were removed from a whole site.
//!
//! The rules of each pool deny them, so the ledger decides as for any other rule. The list here says which names the
//! rules of a new pool begin with. It never changes the rules of an existing pool, which a person may have edited.

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::document::Collection;
use ledger::id::{DocumentId, LicenseId};
use ledger::outcome::{Outcome, Rejection};
use ledger::sharing::{Counter, Effect, Group, PutRules, REMOVED_USERS, Rule, RuleChanges, Rules, Subject};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::Json;
use usher_api::http::problem::ApiError;
use usher_api::http::text::RuleValue;
use usher_node::documents::{self, Document, Transaction};
use usher_node::personal::{Personal, Whose};
use utoipa::ToSchema;

use super::rules_body::{in_both_forms, value};

/// The most names in one call.
const NAMES_AT_ONCE_MAX: usize = 100;

/// The most removed users of a site. Their names must fit into the rules of a pool.
const NAMES_MAX: usize = 2_000;

/// A name that no pool of the site may serve.
#[derive(Serialize, Deserialize)]
pub struct RemovedUser {
    name: Arc<str>,
}

impl Document for RemovedUser {
    const COLLECTION: Collection = Collection::named("removed_users");
}

impl Personal for RemovedUser {
    fn is_about(&self, _: DocumentId, whose: &Whose) -> bool {
        whose.is_person(&self.name, None)
    }
}

fn names(api: &Api) -> BTreeSet<Arc<str>> {
    let all = api.cluster().ledger(documents::all::<RemovedUser>);
    all.map(|stored| stored.value.name).collect()
}

/// The names under which a person is a removed user.
pub fn about(api: &Api, whose: &Whose) -> Vec<Arc<str>> {
    names(api)
        .into_iter()
        .filter(|name| whose.is_person(name, None))
        .collect()
}

/// Names to add to the site's removed users, or to take out.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct RemovedUsersChange {
    /// E-mail addresses, or account names in the operating system.
    #[schema(max_items = 100)]
    names: Vec<RuleValue>,
    /// `true` adds the names, and `false` takes them out.
    removed: bool,
}

/// The users who were removed from the whole site.
#[derive(Serialize, ToSchema)]
pub(super) struct RemovedUsers {
    names: Vec<String>,
}

/// Change which users the rules of a site's new pools deny. Existing pools keep their rules: `usher license
/// remove-user --all` changes those too.
#[utoipa::path(
    post, path = "/grant/removed-users", tag = "sites", request_body = RemovedUsersChange,
    responses((status = 200, description = "All removed users of the site.", body = RemovedUsers)),
)]
pub(super) async fn change_removed_users(
    State(api): State<Api>,
    caller: Caller,
    request: Json<RemovedUsersChange>,
) -> Result<Answer<RemovedUsers>, ApiError> {
    let (given, is_removal) = (read(&request.value.names)?, request.value.removed);
    api.cluster().barrier().await?;
    if api.cluster().ledger(|ledger| ledger.site().is_none()) {
        let detail = "This cluster is not a site. Deny users in the rules of each license.";
        return Err(ApiError::new(Code::Conflict, detail));
    }
    if is_removal && names(&api).union(&given).count() > NAMES_MAX {
        let problem = format!("a site keeps at most {NAMES_MAX} removed users; erase or restore earlier ones");
        return Err(ApiError::field("names", problem));
    }
    let mut transaction = Transaction::default();
    transaction.audit(if is_removal { "remove_users" } else { "restore_users" }, None);
    for name in given {
        let hash = api.lookup().derive("removed user", &[], &name);
        let id = DocumentId::from_bytes(std::array::from_fn(|at| hash[at]));
        match api.cluster().ledger(|ledger| documents::get::<RemovedUser>(ledger, id)) {
            None if is_removal => _ = transaction.put(id, None, &RemovedUser { name }),
            Some(stored) if !is_removal => _ = transaction.delete(&stored),
            _ => {}
        }
    }
    caller.commit(&api, &request.bytes, transaction).await?;
    let names = names(&api).iter().map(ToString::to_string).collect();
    Ok(Answer(RemovedUsers { names }))
}

fn read(names: &[RuleValue]) -> Result<BTreeSet<Arc<str>>, ApiError> {
    let refuse = |problem: &str| ApiError::field("names", problem);
    if names.len() > NAMES_AT_ONCE_MAX {
        return Err(refuse(&format!("give at most {NAMES_AT_ONCE_MAX}")));
    }
    if names.iter().any(|name| name.contains(['*', ','])) {
        return Err(refuse("give each name separately, without * or a comma"));
    }
    names.iter().map(|name| value(name).map_err(refuse)).collect()
}

/// Gives a new pool the rule that denies the site's removed users. Call it before the pool's key is shown.
pub async fn deny_in_new_pool(api: &Api, caller: &Caller, pool: LicenseId) -> Result<(), ApiError> {
    if api.cluster().ledger(|ledger| ledger.site().is_none()) {
        return Ok(());
    }
    api.cluster().barrier().await?;
    let (names, is_new) = (names(api), |ledger: &Ledger| {
        ledger.rules(pool).is_none() && ledger.uses_rules(pool)
    });
    if names.is_empty() || !api.cluster().ledger(is_new) {
        return Ok(());
    }
    let rules = denying(&names);
    let command = Command::PutRules(Box::new(PutRules {
        license: pool,
        if_version: Some(0),
        changes: RuleChanges::between(&Rules::default(), &rules),
        rules: Arc::new(rules),
        combine: true,
        shows_names: false,
    }));
    let applied = api.propose(caller.one_of_many(api, command)).await?;
    match applied.outcome {
        // A repetition of this call has set the rules.
        Outcome::Rejected(Rejection::VersionConflict { .. }) => Ok(()),
        Outcome::Rejected(rejection) => Err(rejection.into()),
        _ => Ok(api.cluster().wait_for_command(applied.seq).await?),
    }
}

/// Every name counts as a system user too, because an account name from a directory service can look like an address.
fn denying(names: &BTreeSet<Arc<str>>) -> Rules {
    let addresses = names.iter().filter(|name| name.contains('@')).cloned();
    let subjects = (addresses.map(Subject::User)).chain(names.iter().cloned().map(Subject::SystemUser));
    let members: BTreeSet<_> = subjects.flat_map(in_both_forms).collect();
    Rules {
        groups: vec![Group {
            name: REMOVED_USERS.into(),
            members: Some(Vec::from_iter(members)),
        }],
        rules: vec![Rule {
            effect: Effect::Deny,
            counter: Counter::Seats,
            subjects: Some(vec![Subject::Group(REMOVED_USERS.into())]),
        }],
        ..Rules::default()
    }
}
