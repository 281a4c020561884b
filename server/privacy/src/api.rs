//! The API calls for personal data. They name the person in the body instead of the URL, so that no e-mail address ends
//! up in a proxy's log.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::cluster::ApiToken;
use ledger::document::DocumentKey;
use ledger::id::DocumentId;
use ledger::people::Role;
use ledger::site::AT_SITE;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::access::Vendor::{Owner, Support};
use usher_api::auth::access::staff;
use usher_api::auth::api_token::stops_with;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::Json;
use usher_api::http::problem::ApiError;
use usher_api::http::text::Handle;
use usher_api::routes::{Routes, routes};
use usher_licenses::catalogue::customers::with_address;
use usher_node::documents::Transaction;
use usher_node::personal::Whose;
use utoipa::ToSchema;

use crate::page::{Cursor, PersonalData};
use crate::records::Records;
use crate::rows::{Rows, is_removed_by};
use crate::subject::Subject;
use crate::{erase, export};

/// The maximum number of addresses for which a report's notes search other customers with the same address.
const ADDRESSES_LOOKED_UP: usize = 20;

pub fn routes() -> Routes<Api> {
    Routes::default()
        .protected(routes!(export_personal_data), staff(Support))
        .protected(routes!(preview_erasure), staff(Owner))
        .protected(routes!(erase_personal_data), staff(Owner))
}

/// Whose data to erase. Send `customer` or `person`.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct ErasureRequest {
    /// The id or reference of a customer. This includes its people.
    customer: Option<Handle>,
    /// The id or the e-mail address of a person, who need not have an account. At a site, also an account name.
    person: Option<Handle>,
}

/// Whose data to export. Send `customer` or `person`.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct PersonalDataRequest {
    /// The id or reference of a customer. This includes its people.
    customer: Option<Handle>,
    /// The id or the e-mail address of a person, who need not have an account. At a site, also an account name.
    person: Option<Handle>,
    /// The `next_cursor` of the previous page.
    cursor: Option<Handle>,
}

/// What an erasure removes.
#[derive(Serialize, ToSchema)]
struct ErasureReport {
    /// The id of the customer or the person, if there is one. Keep it, to repeat the erasure after a restore.
    id: Option<String>,
    /// The customer's name, or the addresses of the person.
    name: String,
    people: usize,
    /// The number of activated computers. Their names are erased, and they keep working.
    computers: usize,
    /// The number of running sessions. Their names are erased, and they end only if they use a named seat.
    sessions: usize,
    named_seats: usize,
    /// The number of licenses whose rules are removed, or whose rules name the person.
    rules: usize,
    /// The number of audit records that are replaced by their hashes.
    audit_records: usize,
    /// What must be done first. The erasure is refused until this is empty.
    obstacles: Vec<String>,
    /// What else you may have to do.
    notes: Vec<String>,
}

async fn named(api: &Api, customer: Option<&str>, person: Option<&str>) -> Result<Subject, ApiError> {
    api.cluster().barrier().await?;
    match (customer, person) {
        (Some(customer), None) => api.cluster().ledger(|ledger| Subject::customer(ledger, customer)),
        (None, Some(person)) => api.cluster().ledger(|ledger| Subject::person(ledger, person)),
        _ => Err(ApiError::field("customer", "send either this or `person`")),
    }
}

/// Records a call in the audit log, with an id but never with an address.
async fn audit_request(
    api: &Api,
    caller: &Caller,
    action: &'static str,
    subject: &Subject,
    whose: &Whose,
) -> Result<(), ApiError> {
    caller.check_still_in(api)?;
    let mut transaction = Transaction::default();
    transaction.audit(action, subject.id(whose).as_deref());
    erase::apply(api, caller.one_of_many(api, transaction.command())).await
}

/// Get everything that is stored about a customer or a person. The call is recorded in the audit log. It reads the
/// whole audit log.
#[utoipa::path(
    post, path = "/personal-data/export", tag = "people", request_body = PersonalDataRequest,
    responses((status = 200, description = "A page of the data.", body = PersonalData)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
async fn export_personal_data(
    State(api): State<Api>,
    caller: Caller,
    request: Json<PersonalDataRequest>,
) -> Result<Answer<PersonalData>, ApiError> {
    let PersonalDataRequest {
        customer,
        person,
        cursor,
    } = request.value;
    let cursor = cursor.as_deref().map(str::parse).transpose()?;
    let _turn = api.read_turn(None).await?;
    let subject = named(&api, customer.as_deref(), person.as_deref()).await?;
    let whose = subject.whose(&api).await?;
    if cursor.is_none() {
        audit_request(&api, &caller, "export_personal_data", &subject, &whose).await?;
    }
    let cursor = cursor.unwrap_or(Cursor::Rows(Default::default()));
    export::page(&api, &whose, cursor).await.map(Answer)
}

/// Show what an erasure would remove, and what blocks it. Nothing is changed.
#[utoipa::path(
    post, path = "/personal-data/preview", tag = "people", request_body = ErasureRequest,
    responses((status = 200, description = "What would be erased.", body = ErasureReport)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
async fn preview_erasure(
    State(api): State<Api>,
    _: Caller,
    request: Json<ErasureRequest>,
) -> Result<Answer<ErasureReport>, ApiError> {
    erasure(api, None, request.value).await
}

/// Erase the names, addresses, host names and reasons of a customer or a person, on every node. This cannot be undone. Licenses
/// and amounts stay. If the call fails, repeat it.
#[utoipa::path(
    post, path = "/personal-data/erase", tag = "people", request_body = ErasureRequest,
    responses((status = 200, description = "What was erased.", body = ErasureReport)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
async fn erase_personal_data(
    State(api): State<Api>,
    caller: Caller,
    request: Json<ErasureRequest>,
) -> Result<Answer<ErasureReport>, ApiError> {
    // The erasure runs in a separate task, so that it continues if the caller or a proxy disconnects.
    let erasing = tokio::spawn(erasure(api, Some(caller), request.value));
    erasing.await.map_err(ApiError::internal)?
}

/// Runs an erasure and reports on it. Without a `caller`, this is a preview and nothing is erased.
async fn erasure(api: Api, caller: Option<Caller>, request: ErasureRequest) -> Result<Answer<ErasureReport>, ApiError> {
    let _turn = api.read_turn(None).await?;
    let subject = named(&api, request.customer.as_deref(), request.person.as_deref()).await?;
    let whose = subject.whose(&api).await?;
    let mut records = Records::new(&api, &whose);
    records.read(&api, |_| false).await?;
    let rows = Rows::of(&api, &whose, &records).await;
    let name = match subject {
        Subject::Customer(id) => rows
            .customers
            .iter()
            .find(|row| row.id == id)
            .map(|row| row.name.to_string()),
        Subject::Person(_) | Subject::Address(_) => None,
    };
    let report = ErasureReport {
        id: subject.id(&whose),
        name: name.unwrap_or_else(|| Vec::from_iter(whose.addresses.clone()).join(", ")),
        people: rows.people.len(),
        computers: rows.activations.len(),
        sessions: rows.sessions.len(),
        named_seats: rows.assignments.len(),
        rules: rows.rules.len(),
        audit_records: records.indexes.len(),
        obstacles: obstacles(&api, &whose, &rows).await,
        notes: notes(&api, &whose, &rows, &records).await?,
    };
    if let Some(caller) = caller {
        if !report.obstacles.is_empty() {
            return Err(ApiError::new(Code::Conflict, report.obstacles.join(" ")));
        }
        audit_request(&api, &caller, "erase_personal_data", &subject, &whose).await?;
        erase::run(&api, &caller, &whose, rows, records).await?;
    }
    Ok(Answer(report))
}

async fn obstacles(api: &Api, whose: &Whose, rows: &Rows) -> Vec<String> {
    let running = usher_billing::api::running_subscriptions(api, &whose.customers)
        .await
        .into_iter();
    let mut found: Vec<_> = running
        .map(|id| format!("The subscription {id} is running. Cancel it, and wait until it has ended."))
        .collect();
    for license in &whose.licenses {
        let id = DocumentId::from_bytes(*license.as_bytes());
        let key = DocumentKey {
            collection: AT_SITE,
            id,
        };
        if api.cluster().ledger(|ledger| ledger.document(key).is_some()) {
            found.push(format!(
                "The license {license} is granted to a site. Remove the site first."
            ));
        }
    }
    for seat in &rows.assignments {
        let is_borrowed = |ledger: &Ledger| {
            let mut loans = ledger.loans_of(seat.license, None);
            loans.any(|loan| {
                ledger
                    .session(loan.session)
                    .is_some_and(|session| session.holder == seat.holder)
            })
        };
        if api.cluster().ledger(is_borrowed) {
            let license = seat.license;
            found.push(format!(
                "A named seat of {license} is borrowed. Have it returned, or write it off."
            ));
        }
    }
    if rows.people.iter().any(|(person, ..)| person.role == Role::Owner) {
        found.push("An owner cannot be erased. Give them another role first.".to_owned());
    }
    let (missing, own) = (api.cluster().audit_missing(), api.cluster().history().audit_missing());
    if missing.values().any(|other| *other < own) {
        found.push("This node is still fetching audit records. Use another node, or try again later.".to_owned());
    }
    found
}

async fn notes(api: &Api, whose: &Whose, rows: &Rows, records: &Records<'_>) -> Result<Vec<String>, ApiError> {
    let mut notes = Vec::new();
    for address in whose.addresses.iter().take(ADDRESSES_LOOKED_UP) {
        let others = with_address(api, address, |_, id| !whose.customers.contains(&id))
            .await?
            .into_iter();
        notes.extend(others.map(|id| format!("The customer {id} has the address {address} too, and keeps it.")));
    }
    notes.extend(whose.unconfirmed.iter().map(|address| {
        format!(
            "{address} is not confirmed, so it is matched only within the person's team. If the address belongs to \
            this person, also erase by this address."
        )
    }));
    if !rows.assignments.is_empty() || !rows.tickets.is_empty() {
        notes.push("Applications on these named seats stop, and waiting ones lose their place.".to_owned());
    }
    api.cluster().ledger(|ledger| {
        let stops = |token: &&ApiToken| whose.people.iter().any(|id| stops_with(token, ledger, *id, None));
        let tokens = ledger.api_tokens(None).filter(stops);
        notes.extend(tokens.map(|token| format!("The API token {} stops working ({}).", token.name, token.id)));
    });
    if rows.rules.iter().any(|row| is_removed_by(api, whose, row)) {
        notes.push("This is a removed user. Once the name is erased, the rules no longer deny it.".to_owned());
    }
    if !records.thinned.is_empty() {
        notes.push("Reports lose the erased sessions and refusals. The hourly usage for invoices stays.".to_owned());
        let note = "A usage report for the vendor keeps each pool's peaks, but can lose a peak of several pools together. Make one first.";
        notes.extend(api.cluster().ledger(|ledger| ledger.site().map(|_| note.to_owned())));
    }
    if usher_billing::api::sales_of(api, &whose.customers).await != (Vec::new(), Vec::new()) {
        notes.push("Stripe keeps its customer, payments and invoices.".to_owned());
    }
    if let Some(ahead) = api.config().backups.report().and_then(|report| report.ahead) {
        notes.push(format!(
            "Backups with changes that the cluster has lost keep this data until you delete them. Their number is {}, \
             and the newest is {}.",
            ahead.count, ahead.newest
        ));
    }
    Ok(notes)
}
