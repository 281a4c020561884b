//! `usher license remove-user`: everything that must happen when a person leaves.

use clap::Args;
use licensing::sharing::REMOVED_USERS as GROUP;
use serde_json::{Value, json};

use super::units_view::items;
use super::view::KIND;
use crate::cli::output::{Cell, Output, remark};
use crate::cli::resource::{Listing, Paging, cell, number, text, yes};
use crate::cli::seat_kind::has_activations;
use crate::cli::session::revoke_all;
use crate::cli::{Answered, Failure};
use crate::client::{Call, CallError, Client, segment};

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
            .any(|it| it["customer"]["id"] != licenses[0]["customer"]["id"]);
        if self.from.all
            && has_several_customers
            && names.iter().any(|name| !name.contains('@'))
            && !is_site(client).await?
        {
            let problem = "--all: other customers can have the same account name; use --customer or --license";
            return Err(Failure::Usage(problem.to_owned()));
        }
        for license in licenses {
            if has_activations(&license) {
                remark(&format!(
                    "{} counts computers; `usher license activations` lists them.",
                    text(&license, "/id")
                ));
            } else if license["status"] != "revoked" {
                done.push(remove(client, &license, &names).await?);
            }
        }
        let mut disabled = Vec::new();
        for address in names.iter().filter(|name| name.contains('@')) {
            disabled.extend(disable(client, address, &done).await?.then_some(address));
        }
        let row = |item: &Value| -> Vec<Cell> {
            vec![
                cell(item, "/license"),
                cell(item, "/customer"),
                yes(item["unassigned"] == true),
                number(item, "/sessions_ended"),
            ]
        };
        let rows: Vec<_> = done.iter().map(row).collect();
        let headings = ["LICENSE", "CUSTOMER", "UNASSIGNED", "SESSIONS ENDED"];
        output.answer(&json!({"items": done, "disabled": disabled}), |page| {
            page.table(&headings, &rows)
        })?;
        for address in &disabled {
            remark(&format!("The account of {address} is disabled."));
        }
        for license in done.iter().filter(|it| it["has_unnamed_sessions"] == true) {
            let id = text(license, "/license");
            remark(&format!(
                "{id} has sessions without a name, which continue. `usher session list --license {id}` shows their hosts, \
                 and `usher session revoke` ends one."
            ));
        }
        if names.iter().all(|name| name.contains('@')) {
            remark(
                "If this person has another account name, remove that too: an address is known only where users sign in.",
            );
        }
        Ok(())
    }
}

impl Scope {
    async fn licenses(&self, client: &Client) -> Result<Vec<Value>, CallError> {
        if self.license.is_empty() {
            let call = || Call::get(KIND.path).with("customer", self.customer.as_ref());
            return Ok(Listing::fetch(client, &Paging::all(), ("cursor", "next_cursor"), call)
                .await?
                .items);
        }
        let mut named = Vec::new();
        for license in &self.license {
            named.push(KIND.get(client, license).await?);
        }
        Ok(named)
    }
}

async fn is_site(client: &Client) -> Result<bool, CallError> {
    Ok(!client.call(Call::get("/grant")).await?["grant"].is_null())
}

/// The rule comes first, so that an application whose session ends gets no new one.
async fn remove(client: &Client, license: &Value, names: &[String]) -> Result<Value, CallError> {
    let id = text(license, "/id");
    let rules = deny(client, &id, names).await?;
    for warning in items(&rules, "warnings").map(|it| text(it, "/problem")) {
        if warning.contains("removed users") {
            remark(&format!("{id}: {warning}."));
        }
    }
    let (mut unassigned, mut ended) = (false, 0);
    for name in names {
        let is_own = |it: &Value| {
            ["/system_user", "/user/email"]
                .iter()
                .any(|member| text(it, member).to_lowercase() == *name)
        };
        ended += revoke_all(client, (&id, name), is_own, "this user was removed from the license")
            .await?
            .len();
        if name.contains('@') && license["seats"]["assigned"] != 0 {
            match KIND.act(client, &id, "unassign", &json!({"email": name})).await {
                Err(error) if error.code() == Some("NOT_FOUND") => {}
                done => unassigned = done.map(|_| true)?,
            }
        }
    }
    let sessions = client.call(Call::get("/sessions").with("license", Some(&id))).await?;
    let has_unnamed = items(&sessions, "items").any(|it| it["system_user"].is_null() && it["user"].is_null());
    Ok(json!({
        "license": id, "customer": license["customer"]["name"], "customer_id": license["customer"]["id"],
        "unassigned": unassigned, "sessions_ended": ended, "has_unnamed_sessions": has_unnamed,
    }))
}

/// Adds names to the group, and makes the rule that denies it the first. Returns the new rules.
async fn deny(client: &Client, license: &str, names: &[String]) -> Result<Value, CallError> {
    let path = format!("{}/rules", KIND.one(license));
    let old = client.call(Call::get(&path)).await?;
    let (own, mut groups): (Vec<_>, Vec<_>) = items(&old, "groups").cloned().partition(|group| group["name"] == GROUP);
    let mut members = own.first().map_or(Value::Null, |group| group["members"].clone());
    for name in names {
        // An account from a directory can look like an address.
        for member in name
            .contains('@')
            .then_some("users")
            .into_iter()
            .chain(["system_users"])
        {
            let others = items(&members, member).filter(|known| *known != name.as_str());
            members[member] = others.cloned().chain([json!(name)]).collect();
        }
    }
    groups.push(json!({"name": GROUP, "members": members}));
    let is_own = |rule: &&Value| rule["effect"] == "deny" && rule["match"]["groups"] == json!([GROUP]);
    let first = json!({"effect": "deny", "match": {"groups": [GROUP]}});
    let rules: Vec<_> = [&first]
        .into_iter()
        .chain(items(&old, "rules").filter(|rule| !is_own(rule)))
        .collect();
    let new = json!({"if_version": old["version"], "patience_seconds": old["patience_seconds"], "groups": groups, "rules": rules});
    client.call(Call::put(&path, &new)).await
}

/// Disables the account with this address, if it belongs to one of these licenses' customers.
async fn disable(client: &Client, address: &str, licenses: &[Value]) -> Result<bool, CallError> {
    let path = format!("/people/{}", segment(address));
    let person = match client.call(Call::get(&path)).await {
        Err(error) if matches!(error.code(), Some("NOT_FOUND" | "FORBIDDEN")) => return Ok(false),
        person => person?,
    };
    if !licenses.iter().any(|it| it["customer_id"] == person["customer"]) {
        remark(&format!(
            "{address} also has an account; `usher person disable` disables it."
        ));
        return Ok(false);
    }
    client
        .call(Call::patch(&path, &json!({"disabled": true})))
        .await
        .map(|_| true)
}
