//! The data of a customer or a person as JSON. It has no passwords, keys or other secrets.

use std::collections::BTreeSet;

use ledger::Ledger;
use ledger::activation::Activation;
use ledger::audit::{AuditEvent, AuditLeaf};
use ledger::catalogue::{Customer, License, LicenseStatus};
use ledger::command::Command;
use ledger::id::{DocumentId, encode_base32};
use ledger::meter::TopUp;
use ledger::people::{Identity, IdentityProvider, Login, Person, User};
use ledger::seat::{Assignment, ClientInfo, Session};
use ledger::sharing::{LicenseRules, Requester, Subject, Ticket};
use serde_json::{Value, json};
use usher_api::auth::role::RoleName;
use usher_api::http::meter::Balance;
use usher_api::http::problem::ApiError;
use usher_api::{Api, Timestamp};
use usher_licenses::sharing::removed_users;
use usher_node::personal::Whose;

use crate::page::{Cursor, Lists, Page, PersonalData, Place};
use crate::records::Records;
use crate::rows::{Rows, is_named, team_of};

/// The most audit records on one page.
const RECORDS_MAX: usize = 10_000;

/// How many audit records are read from disk at once.
const RECORDS_AT_ONCE: usize = 256;

/// Returns one page of an export. The ledger's rows come first, and then the audit records.
pub(crate) async fn page(api: &Api, whose: &Whose, cursor: Cursor) -> Result<PersonalData, ApiError> {
    let (mut records, mut page) = (Records::new(api, whose), Page::new(api));
    let from = match cursor {
        Cursor::Rows(from) => {
            // All audit records must be read first, because they lead to the rows.
            records.read(api, |_| false).await?;
            let rows = Rows::of(api, whose, &records).await;
            if let Some(next) = add_rows(api, whose, &rows, &records, &mut page, from).await? {
                return Ok(page.finish(Some(next)));
            }
            0
        }
        Cursor::Records(from) => {
            let is_enough = |indexes: &[u64]| starting_at(indexes, from).len() > RECORDS_MAX;
            records.read(api, is_enough).await?;
            from
        }
    };
    let next = add_records(api, starting_at(&records.indexes, from), &mut page).await?;
    Ok(page.finish(next))
}

fn starting_at(indexes: &[u64], from: u64) -> &[u64] {
    &indexes[indexes.partition_point(|index| *index < from)..]
}

/// Adds audit records to a page. Returns the cursor of the first record that does not fit.
async fn add_records(api: &Api, indexes: &[u64], page: &mut Page) -> Result<Option<Cursor>, ApiError> {
    let runs = indexes[..indexes.len().min(RECORDS_MAX)].chunk_by(|one, next| one + 1 == *next);
    let runs: Vec<_> = runs.flat_map(|run| run.chunks(RECORDS_AT_ONCE)).collect();
    for run in runs {
        let history = api.cluster().history();
        let found = history.audit(run[0]..run[0] + run.len() as u64, run.len()).await;
        for record in found.map_err(ApiError::internal)? {
            if page.is_full() {
                return Ok(Some(Cursor::Records(record.index)));
            }
            let mut shown = usher_reports::audit::exported(&record)?;
            if let Some(texts) = texts(&record.leaf) {
                shown["texts"] = texts;
            }
            page.add(|it| &mut it.audit_records, &shown)?;
        }
    }
    Ok(indexes.get(RECORDS_MAX).copied().map(Cursor::Records))
}

/// Adds rows to a page. Returns the cursor of the first row that does not fit.
async fn add_rows(
    api: &Api,
    whose: &Whose,
    rows: &Rows,
    records: &Records<'_>,
    page: &mut Page,
    from: Place,
) -> Result<Option<Cursor>, ApiError> {
    let (mails, webhook_events) = usher_notices::personal::export(&api.worker(), whose).await;
    let (payments, subscriptions) = usher_billing::api::sales_of(api, &whose.customers).await;
    let rules = |row: &LicenseRules| {
        let team = api.cluster().ledger(|ledger| team_of(ledger, row.license));
        let subjects = row.rules.subjects();
        let theirs = subjects.filter(|it| !whose.customers.is_empty() || is_named(whose, it, team));
        json!({"license": row.license.to_string(), "values": theirs.filter_map(Subject::text).collect::<Vec<_>>()})
    };
    // A site's list of removed users is for the rules of licenses that do not exist yet.
    let removed = Some(removed_users::about(api, whose)).filter(|names| !names.is_empty());
    let removed = removed.map(|names| json!({"license": null, "values": names}));
    let rules: Vec<_> = removed.into_iter().chain(rows.rules.iter().map(rules)).collect();
    let of_license = |it: &Value| it["license"].as_str().unwrap_or("later").to_owned();
    let number = |no: u64| format!("{no:020}");
    let (sale, document) = (
        |it: &Value| it["id"].as_str().unwrap_or_default().to_owned(),
        |it: &(DocumentId, Value)| it.0.to_string(),
    );
    let seat = |it: &Assignment| format!("{}{}", it.license, encode_base32(it.holder.as_bytes()));
    let activation = |it: &Activation| format!("{}{}", it.license, number(it.no.get()));
    let mut lists = Lists::new(page, from);
    lists.add(
        |it| &mut it.customers,
        &rows.customers,
        |it| it.id.to_string(),
        customer,
    )?;
    lists.add(|it| &mut it.people, &rows.people, |it| it.0.id.to_string(), person)?;
    lists.add(
        |it| &mut it.identity_providers,
        &rows.providers,
        |it| it.id.to_string(),
        provider,
    )?;
    lists.add(
        |it| &mut it.licenses,
        &rows.licenses,
        |it| it.id.to_string(),
        |it| api.cluster().ledger(|ledger| license(ledger, it)),
    )?;
    lists.add(|it| &mut it.payments, &payments, sale, Value::clone)?;
    lists.add(|it| &mut it.subscriptions, &subscriptions, sale, Value::clone)?;
    lists.add(|it| &mut it.rules, &rules, of_license, Value::clone)?;
    lists.add(|it| &mut it.named_seats, &rows.assignments, seat, named_seat)?;
    lists.add(|it| &mut it.computers, &rows.activations, activation, computer)?;
    lists.add(|it| &mut it.mails, &mails, document, |it| it.1.clone())?;
    lists.add(
        |it| &mut it.webhook_events,
        &webhook_events,
        document,
        |it| it.1.clone(),
    )?;
    // Tickets come before sessions. A ticket that becomes a session between two pages is then exported twice instead of
    // not at all.
    lists.add(|it| &mut it.shares, &rows.tickets, |it| number(it.0.no.get()), ticket)?;
    lists.add(
        |it| &mut it.shares,
        &rows.holdings,
        |it| number(it.session.get()),
        |it| share(&it.demand.requester),
    )?;
    lists.add(
        |it| &mut it.sessions,
        &rows.sessions,
        |it| number(it.0.no.get()),
        session,
    )?;
    add_meters(rows, records, &mut lists)?;
    Ok(lists.next.map(Cursor::Rows))
}

fn add_meters(rows: &Rows, records: &Records<'_>, lists: &mut Lists<'_>) -> Result<(), ApiError> {
    lists.add(
        |it| &mut it.meters,
        &rows.balances,
        |(license, it)| format!("{license}{}", it.meter),
        |(license, it)| json!({"license": license.to_string(), "meter": Balance::from(it)}),
    )?;
    lists.add(
        |it| &mut it.top_ups,
        &rows.top_ups,
        |it| format!("{}{}", it.license, it.id),
        top_up,
    )?;
    lists.add(
        |it| &mut it.meter_periods,
        &records.periods,
        |(index, ..)| format!("{index:020}"),
        |(_, license, it)| json!({"license": license.to_string(), "meter": Balance::from(&**it)}),
    )
}

fn top_up(row: &TopUp) -> Value {
    json!({
        "license": row.license.to_string(), "meter": row.meter, "reference": row.reference, "amount": row.amount,
        "used": row.used, "added_at": Timestamp(row.added_at), "until": row.until.map(Timestamp), "removed": row.is_removed,
    })
}

fn customer(row: &Customer) -> Value {
    json!({
        "id": row.id.to_string(), "name": row.name, "email": row.email, "reference": row.reference,
        "created_at": Timestamp(row.created_at),
    })
}

fn provider(row: &IdentityProvider) -> Value {
    json!({"name": row.name, "issuer": row.issuer})
}

fn named_seat(row: &Assignment) -> Value {
    json!({"license": row.license.to_string(), "email": row.email, "assigned_at": Timestamp(row.assigned_at)})
}

fn computer(row: &Activation) -> Value {
    json!({
        "license": row.license.to_string(), "client": client(row.client.as_deref()),
        "activated_at": Timestamp(row.activated_at), "seen_at": Timestamp(row.seen_at),
    })
}

fn session((row, user): &(Session, Option<User>)) -> Value {
    let user = user
        .as_ref()
        .map(|it| json!({"issuer": it.issuer, "account": it.account, "email": it.email}));
    let reported = row.client.as_ref().map(|it| it.info());
    json!({
        "license": row.license.to_string(), "client": client(reported.as_ref()), "user": user,
        "granted_at": Timestamp(row.granted_at),
    })
}

/// Returns the names and addresses in a record's command. An audit export has them only inside the encoded leaf.
fn texts(leaf: &[u8]) -> Option<Value> {
    let AuditEvent::Changed { command } = AuditLeaf::decode(leaf).ok()?.into_parts().0.event else {
        return None;
    };
    Some(match command {
        Command::CreateCustomer(it) => json!({"name": it.name, "email": it.email, "reference": it.reference}),
        Command::UpdateCustomer(it) => json!({"name": it.name, "email": it.email, "reference": it.reference}),
        Command::CreatePerson(it) => json!({"name": it.name, "email": it.email}),
        Command::UpdatePerson(it) => json!({"name": it.name, "email": it.email}),
        Command::AcceptInvitation(it) => json!({"name": it.name, "email": it.email}),
        Command::CreateApiToken { name, .. } | Command::IssueApiToken { name, .. } => json!({"name": name}),
        _ => return None,
    })
}

fn person((row, logins, accounts): &(Person, Vec<Login>, Vec<Identity>)) -> Value {
    let login = |it: &Login| json!({"created_at": Timestamp(it.created_at), "agent": it.agent, "address": it.address});
    let account =
        |it: &Identity| json!({"provider": it.provider.to_string(), "account": it.account, "email": it.email});
    json!({
        "id": row.id.to_string(), "name": row.name, "email": row.email, "role": RoleName::from(row.role),
        "created_at": Timestamp(row.created_at), "logins": logins.iter().map(login).collect::<Vec<_>>(),
        "accounts": accounts.iter().map(account).collect::<Vec<_>>(),
    })
}

/// What staff wrote when they suspended a license, including the note that an undo would restore.
pub(crate) fn notes(ledger: &Ledger, license: &License) -> BTreeSet<String> {
    let earlier = ledger.last_change(license.id).map(|last| &last.statements.suspensions);
    let present = ledger.statements(license).suspensions;
    let suspensions = present.iter().chain(earlier.into_iter().flatten());
    suspensions
        .filter_map(|it| Some(it.note.as_deref()?.to_owned()))
        .collect()
}

fn license(ledger: &Ledger, row: &License) -> Value {
    let reason = match &row.status {
        LicenseStatus::Active => None,
        LicenseStatus::Suspended { reason } | LicenseStatus::Revoked { reason } => Some(reason),
    };
    json!({
        "id": row.id.to_string(), "plan": row.plan.to_string(), "key_hint": row.key_hint, "reason": reason,
        "suspension_notes": notes(ledger, row),
        "starts_at": Timestamp(row.starts_at), "expires_at": row.expires_at.map(Timestamp),
    })
}

fn client(client: Option<&ClientInfo>) -> Option<Value> {
    client.map(|it| json!({"hostname": it.hostname, "instance": it.instance, "app": it.app, "version": it.version, "os": it.os}))
}

fn ticket((it, instance): &(Ticket, Option<String>)) -> Value {
    let mut shown = share(&it.demand.requester);
    shown["instance"] = json!(instance);
    shown
}

fn share(it: &Requester) -> Value {
    json!({"user": it.user, "system_user": it.system_user, "host": it.host, "project": it.project, "group": it.group})
}
