//! `usher license remove-user`: everything that must happen when a person leaves.

use clap::Args;
use ledger::sharing::REMOVED_USERS as GROUP;
use serde::Serialize;
use serde_json::json;

use crate::cli::cells::{text, yes};
use crate::cli::listing::all_items;
use crate::cli::output::{Cell, Output, remark};
use crate::cli::resource::{Column, table};
use crate::cli::seat_kind::has_activations;
use crate::cli::session::revoke_all;
use crate::cli::{Answered, Failure};
use crate::client::api::{self, License, LicenseRules, Object, RuleGroup, RuleWarning, Session};
use crate::client::{CallError, Client};

#[derive(Debug, Args)]
#[group(skip)]
pub(super) struct RemoveUser {
    /// The person's e-mail address, their account name in the operating system, or both
    #[arg(value_name = "NAME", required = true)]
    names: Vec<String>,

    #[command(flatten)]
    from: Scope,
}

#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
struct Scope {
    /// From this license; can be repeated
    #[arg(long, value_name = "ID")]
    license: Vec<String>,

    /// From all licenses of this customer
    #[arg(long, value_name = "CUSTOMER")]
    customer: Option<String>,

    /// From all licenses that you can see, such as the pools of a site
    #[arg(long)]
    all: bool,
}

/// What the command did on one license.
#[derive(Serialize)]
struct Removal {
    license: String,
    customer: String,
    customer_id: String,
    unassigned: bool,
    sessions_ended: usize,
    has_unnamed_sessions: bool,
}

const COLUMNS: &[Column<Removal>] = &[
    ("LICENSE", |item| Cell::new(&item.license)),
    ("CUSTOMER", |item| Cell::new(&item.customer)),
    ("UNASSIGNED", |item| yes(item.unassigned)),
    ("SESSIONS ENDED", |item| Cell::number(item.sessions_ended)),
];

impl RemoveUser {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let names: Vec<_> = self
            .names
            .iter()
            .map(|name| pasted::name(name).to_lowercase())
            .collect();
        if names.iter().any(|name| name.is_empty() || name.contains(['*', ','])) {
            return Err(Failure::Usage(
                "NAME: give each name separately, without * or a comma".to_owned(),
            ));
        }
        for number in names.iter().filter(|name| name.parse::<u32>().is_ok()) {
            remark(&format!(
                "If {number} is the number of an account without a name, remove '#{number}' too."
            ));
        }
        let (licenses, mut done) = (self.from.licenses(client).await?, Vec::new());
        let has_several_customers = licenses
            .iter()
            .any(|it| it.customer().id() != licenses[0].customer().id());
        if self.from.all
            && has_several_customers
            && names.iter().any(|name| !name.contains('@'))
            && !is_site(client).await?
        {
            let problem = "--all: other customers can have the same account name; use --customer or --license";
            return Err(Failure::Usage(problem.to_owned()));
        }
        for license in licenses {
            if has_activations(&license.seat()) {
                remark(&format!(
                    "{} counts computers; `usher license activations` lists them.",
                    license.id()
                ));
            } else if license.status() != "revoked" {
                done.push(remove(client, &license, &names).await?);
            }
        }
        let mut disabled = Vec::new();
        for address in names.iter().filter(|name| name.contains('@')) {
            disabled.extend(disable(client, address, &done).await?.then_some(address));
        }
        output.answer(&json!({"items": done, "disabled": disabled}), |page| {
            table(*page, COLUMNS, &done)
        })?;
        for address in &disabled {
            remark(&format!("The account of {address} is disabled."));
        }
        for license in done.iter().filter(|it| it.has_unnamed_sessions) {
            let id = &license.license;
            remark(&format!(
                "{id} has sessions without a name, which continue. `usher session list --license {id}` shows their hosts, \
                 and `usher session revoke` ends one."
            ));
        }
        if names.iter().all(|name| name.contains('@')) {
            remark(
                "If this person has another account name, remove that name too: usher knows a user's e-mail address \
                 only if the user signs in.",
            );
        }
        Ok(())
    }
}

impl Scope {
    async fn licenses(&self, client: &Client) -> Result<Vec<License>, CallError> {
        if self.license.is_empty() {
            return all_items(client, api::list_licenses().with("customer", self.customer.as_ref())).await;
        }
        let mut named = Vec::new();
        for license in &self.license {
            named.push(client.call(api::get_license(license)).await?);
        }
        Ok(named)
    }
}

async fn is_site(client: &Client) -> Result<bool, CallError> {
    Ok(client.call(api::get_grant()).await?.grant().exists())
}

/// Removes the user from one license. The deny rule is saved first, so that an application cannot acquire again when
/// its session is revoked.
async fn remove(client: &Client, license: &License, names: &[String]) -> Result<Removal, CallError> {
    let id = license.id();
    let rules = deny(client, &id, names).await?;
    for warning in rules.warnings().iter().map(RuleWarning::problem) {
        if warning.contains("removed users") {
            remark(&format!("{id}: {warning}."));
        }
    }
    let (mut unassigned, mut ended) = (false, 0);
    for name in names {
        let is_own = |it: &Session| {
            [it.system_user(), it.user().email()]
                .into_iter()
                .any(|known| text(known).to_lowercase() == *name)
        };
        ended += revoke_all(client, (&id, name), is_own, "this user was removed from the license")
            .await?
            .len();
        if name.contains('@') && license.seats().assigned() != Some(0) {
            match client.call(api::unassign_seat(&id, &json!({"email": name}))).await {
                Err(error) if error.code() == Some("NOT_FOUND") => {}
                done => unassigned = done.map(|_| true)?,
            }
        }
    }
    let sessions = client.call(api::list_sessions().with("license", Some(&id))).await?;
    let has_unnamed = sessions
        .items()
        .into_iter()
        .any(|it| it.system_user().is_none() && !it.user().exists());
    Ok(Removal {
        license: id,
        customer: license.customer().name(),
        customer_id: license.customer().id(),
        unassigned,
        sessions_ended: ended,
        has_unnamed_sessions: has_unnamed,
    })
}

/// Adds the names to the group of removed users, and moves the rule that denies this group to the first position.
/// Returns the new rules.
async fn deny(client: &Client, license: &str, names: &[String]) -> Result<LicenseRules, CallError> {
    let old = client.call(api::get_rules(license)).await?;
    let (own, mut groups): (Vec<_>, Vec<_>) = old.groups().into_iter().partition(|group| group.name() == GROUP);
    let mut members = own.first().map_or_default(RuleGroup::members);
    for name in names {
        let with_name = |mut list: Vec<String>| {
            list.retain(|known| known != name);
            list.push(name.clone());
            json!(list)
        };
        if name.contains('@') {
            members.json_mut()["users"] = with_name(members.users());
        }
        // Every name is also added as a system user, because an account name from a directory service can look like an
        // address.
        members.json_mut()["system_users"] = with_name(members.system_users());
    }
    groups.push(json!({"name": GROUP, "members": members}).into());
    let mut rules = old.rules();
    rules.retain(|rule| rule.effect() != "deny" || rule.r#match().groups() != [GROUP]);
    rules.insert(0, json!({"effect": "deny", "match": {"groups": [GROUP]}}).into());
    let new = json!({
        "if_version": old.version(), "patience_seconds": old.patience_seconds(), "groups": groups, "rules": rules,
    });
    client.call(api::set_rules(license, &new)).await
}

/// Disables the account with this address, if it belongs to one of these licenses' customers.
async fn disable(client: &Client, address: &str, licenses: &[Removal]) -> Result<bool, CallError> {
    let person = match client.call(api::get_person(address)).await {
        Err(error) if matches!(error.code(), Some("NOT_FOUND" | "FORBIDDEN")) => return Ok(false),
        person => person?,
    };
    if !licenses
        .iter()
        .any(|it| Some(&it.customer_id) == person.customer().as_ref())
    {
        remark(&format!(
            "{address} also has an account; `usher person disable` disables it."
        ));
        return Ok(false);
    }
    client
        .call(api::change_person(address, &json!({"disabled": true})))
        .await
        .map(|_| true)
}
