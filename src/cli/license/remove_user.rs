//! `usher license remove-user`: everything that must happen when a person leaves.

use ledger::sharing::is_same_account;
use serde::Serialize;
use serde_json::json;

use super::removed_users::{Reach, Users, deny, for_each};
use crate::cli::Answered;
use crate::cli::cells::{minute, text, yes};
use crate::cli::listing::all_items;
use crate::cli::output::{Cell, Output, remark};
use crate::cli::resource::{Column, table};
use crate::cli::seat_kind::has_activations;
use crate::cli::session::revoke_all;
use crate::client::api::{self, License, Loan, Object, RuleWarning, Session};
use crate::client::{CallError, Client};

/// What the command did on one license.
#[derive(Serialize)]
struct Removal {
    license: String,
    customer: String,
    customer_id: String,
    unassigned: bool,
    sessions_ended: usize,
    has_unnamed_sessions: bool,
    /// The person's open loans. Only their return or their date ends them.
    loans: Vec<Loan>,
}

const COLUMNS: &[Column<Removal>] = &[
    ("LICENSE", |item| Cell::new(&item.license)),
    ("CUSTOMER", |item| Cell::new(&item.customer)),
    ("UNASSIGNED", |item| yes(item.unassigned)),
    ("SESSIONS ENDED", |item| Cell::number(item.sessions_ended)),
    ("OPEN LOANS", |item| Cell::number(item.loans.len())),
];

pub(super) async fn run(client: &Client, output: Output, users: &Users) -> Answered {
    let Reach {
        names,
        licenses,
        has_later_pools,
    } = users.begin(client, true).await?;
    for number in names.iter().filter(|name| name.parse::<u32>().is_ok()) {
        remark(&format!(
            "If {number} is the number of an account without a name, remove '#{number}' too."
        ));
    }
    let mut floating = Vec::new();
    for license in licenses {
        if has_activations(&license.seat()) {
            remark(&format!(
                "{} counts computers; `usher license activations` lists them.",
                license.pool().unwrap_or_else(|| license.id())
            ));
        } else if license.status() != "revoked" {
            floating.push(license);
        }
    }
    let done = for_each(&floating, async |license| remove(client, license, &names).await).await?;
    let mut disabled = Vec::new();
    for address in names.iter().filter(|name| name.contains('@')) {
        disabled.extend(disable(client, address, &done).await?.then_some(address));
    }
    let answer = json!({"items": done, "disabled": disabled, "later_pools": has_later_pools});
    output.answer(&answer, |page| table(*page, COLUMNS, &done))?;
    for address in &disabled {
        remark(&format!("The account of {address} is disabled."));
    }
    done.iter().for_each(remark_on_rest);
    if has_later_pools {
        remark(
            "New pools of floating seats will deny these names too. `usher license restore-user` undoes the removal.",
        );
    }
    if names.iter().all(|name| name.contains('@')) {
        remark(
            "If this person has another account name, remove that name too: usher knows a user's e-mail address only \
             if the user signs in.",
        );
    }
    Ok(())
}

/// Says what may still run on a license.
fn remark_on_rest(removal: &Removal) {
    let id = &removal.license;
    for loan in &removal.loans {
        let (session, until) = (loan.session(), minute(loan.until()));
        remark(&format!(
            "The computer {} has a loan of {} until {}. Have it returned, or free the seat with `usher license write-off \
             {session}`. A named seat stays assigned until you then repeat this command.",
            loan.host().unwrap_or_else(|| "of this person".to_owned()),
            loan.pool().as_ref().unwrap_or(id),
            until.as_text()
        ));
    }
    if removal.has_unnamed_sessions {
        remark(&format!(
            "{id} has sessions without a name, which continue. `usher session list --license {id}` shows their hosts, and \
             `usher session revoke` ends one."
        ));
    }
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
    let is_account =
        |known: Option<String>, name: &str| known.is_some_and(|known| is_same_account(&known.to_lowercase(), name));
    let is_address = |known: Option<String>, name: &str| text(known).to_lowercase() == name;
    let mut loans: Vec<Loan> = all_items(client, api::list_loans(&id)).await?;
    loans.retain(|loan| {
        names
            .iter()
            .any(|name| is_account(loan.system_user(), name) || is_address(loan.email(), name))
    });
    let (mut unassigned, mut ended) = (false, 0);
    for name in names {
        let is_own = |it: &Session| is_account(it.system_user(), name) || is_address(it.user().email(), name);
        ended += revoke_all(client, (&id, name), is_own, "this user was removed from the license")
            .await?
            .len();
        let is_borrowed = loans.iter().any(|loan| is_address(loan.email(), name));
        if name.contains('@') && !is_borrowed && license.seats().assigned() != Some(0) {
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
        loans,
    })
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
