//! What `remove-user` and `restore-user` share: their arguments, and the group of removed users in a license's rules.

use clap::Args;
use futures::{StreamExt, TryStreamExt, stream};
use ledger::sharing::REMOVED_USERS as GROUP;
use serde_json::json;

use super::which::id_of;
use crate::cli::Failure;
use crate::cli::listing::all_items;
use crate::cli::output::remark;
use crate::client::api::{self, License, LicenseRules, Object, RuleGroup};
use crate::client::{CallError, Client};

#[derive(Debug, Args)]
#[group(skip)]
pub(super) struct Users {
    /// The person's e-mail address, their account name in the operating system, or both
    #[arg(value_name = "NAME", required = true)]
    names: Vec<String>,

    #[command(flatten)]
    from: Scope,
}

#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
struct Scope {
    /// On this license or pool; can be repeated
    #[arg(long, value_name = "LICENSE")]
    license: Vec<String>,

    /// On all licenses of this customer
    #[arg(long, value_name = "CUSTOMER")]
    customer: Option<String>,

    /// On all licenses that you can see; at a site, also on pools that are created later
    #[arg(long)]
    all: bool,
}

/// The names that a command changes, and where.
pub(super) struct Reach {
    pub(super) names: Vec<String>,
    pub(super) licenses: Vec<License>,
    /// Whether the change also holds for the pools that a site creates later.
    pub(super) has_later_pools: bool,
}

impl Users {
    /// Records the change for a site's later pools, and only then lists the licenses. A pool that is created meanwhile
    /// therefore gets the change in one of the two ways.
    pub(super) async fn begin(&self, client: &Client, is_removal: bool) -> Result<Reach, Failure> {
        let names: Vec<_> = (self.names.iter().map(|name| pasted::name(name).to_lowercase())).collect();
        if names.iter().any(|name| name.is_empty() || name.contains(['*', ','])) {
            return Err(Failure::Usage(
                "NAME: give each name separately, without * or a comma".to_owned(),
            ));
        }
        let is_site = self.from.all && is_site(client).await?;
        let has_later_pools = is_site && change_later_pools(client, &names, is_removal).await?;
        let licenses = self.from.licenses(client).await?;
        let has_several_customers = licenses
            .iter()
            .any(|it| it.customer().id() != licenses[0].customer().id());
        if self.from.all && !is_site && has_several_customers && names.iter().any(|name| !name.contains('@')) {
            let problem = "--all: other customers can have the same account name; use --customer or --license";
            return Err(Failure::Usage(problem.to_owned()));
        }
        Ok(Reach {
            names,
            licenses,
            has_later_pools,
        })
    }
}

impl Scope {
    async fn licenses(&self, client: &Client) -> Result<Vec<License>, Failure> {
        if self.license.is_empty() {
            return Ok(all_items(client, api::list_licenses().with("customer", self.customer.as_ref())).await?);
        }
        let mut named = Vec::new();
        for license in &self.license {
            named.push(client.call(api::get_license(&id_of(client, license).await?)).await?);
        }
        Ok(named)
    }
}

/// Whether the caller is staff of a site. A department's admin decides only about its own pools.
async fn is_site(client: &Client) -> Result<bool, CallError> {
    match client.call(api::get_grant()).await {
        Err(error) if error.code() == Some("FORBIDDEN") => Ok(false),
        answer => Ok(answer?.grant().exists()),
    }
}

async fn change_later_pools(client: &Client, names: &[String], is_removal: bool) -> Result<bool, CallError> {
    let body = json!({"names": names, "removed": is_removal});
    match client.call(api::change_removed_users(&body)).await {
        Err(error) if error.code() == Some("NOT_FOUND") => {
            remark("warning: the server is too old to apply this to pools that are created later.");
            Ok(false)
        }
        answer => answer.map(|_| true),
    }
}

/// Adds the names to a license's group of removed users, and moves the rule that denies this group to the first
/// position. Returns the new rules.
pub(super) async fn deny(client: &Client, license: &str, names: &[String]) -> Result<LicenseRules, CallError> {
    let old = client.call(api::get_rules(license)).await?;
    let [mut users, mut system_users] = members_without(&old, names);
    users.extend(names.iter().filter(|name| name.contains('@')).cloned());
    // Every name is also added as a system user, because an account name from a directory service can look like an
    // address.
    system_users.extend_from_slice(names);
    save(client, license, &old, [users, system_users]).await
}

/// Works on several licenses at once, so that their changes share commits. The results are in the same order.
pub(super) async fn for_each<T>(
    licenses: &[License],
    work: impl AsyncFn(&License) -> Result<T, CallError>,
) -> Result<Vec<T>, CallError> {
    const AT_ONCE: usize = 8;
    let started = licenses.iter().map(|license| work(license));
    stream::iter(started).buffered(AT_ONCE).try_collect().await
}

/// Takes the names out of a license's group of removed users. Returns whether it had one of them.
pub(super) async fn allow(client: &Client, license: &str, names: &[String]) -> Result<bool, CallError> {
    let old = client.call(api::get_rules(license)).await?;
    let rest = members_without(&old, names);
    if rest == members_without(&old, &[]) {
        return Ok(false);
    }
    save(client, license, &old, rest).await.map(|_| true)
}

/// The users and the system users of the group.
fn members_without(rules: &LicenseRules, names: &[String]) -> [Vec<String>; 2] {
    let own = rules.groups().into_iter().find(|group| group.name() == GROUP);
    let members = own.as_ref().map_or_default(RuleGroup::members);
    [members.users(), members.system_users()].map(|mut list| {
        list.retain(|known| !names.contains(known));
        list
    })
}

/// Saves the rules with these users and system users in the group. A group without members is removed, with its rule.
async fn save(
    client: &Client,
    license: &str,
    old: &LicenseRules,
    [users, system_users]: [Vec<String>; 2],
) -> Result<LicenseRules, CallError> {
    let (own, mut groups): (Vec<_>, Vec<_>) = old.groups().into_iter().partition(|group| group.name() == GROUP);
    let mut members = own.first().map_or_default(RuleGroup::members);
    members.json_mut()["users"] = json!(users);
    members.json_mut()["system_users"] = json!(system_users);
    let mut rules = old.rules();
    rules.retain(|rule| rule.effect() != "deny" || rule.r#match().groups() != [GROUP]);
    let mut lists = members.json().as_object().into_iter().flatten();
    if lists.any(|(_, list)| list.as_array().is_some_and(|list| !list.is_empty())) {
        groups.push(json!({"name": GROUP, "members": members}).into());
        rules.insert(0, json!({"effect": "deny", "match": {"groups": [GROUP]}}).into());
    }
    let new = json!({
        "if_version": old.version(), "patience_seconds": old.patience_seconds(), "groups": groups, "rules": rules,
    });
    client.call(api::set_rules(license, &new)).await
}
