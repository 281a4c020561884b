//! The name and the contact address of a customer, which its admins may change.

use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use ledger::catalogue::UpdateCustomer;
use ledger::command::Command;
use ledger::id::CustomerId;
use ledger::outcome::Kind;
use serde::Deserialize;
use usher_api::auth::caller::Caller;
use usher_api::http::email_text::Email;
use usher_api::http::extract::{InPath, Json};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::text::Name;
use usher_licenses::catalogue::customers::{customer_id, has_address};
use utoipa::ToSchema;

use crate::sign_up::confirmed::confirmed_email;
use crate::state::PeopleApi;

/// A customer's name and contact address.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct CustomerContact {
    /// The expected version of the customer. If the current version differs, the change fails with a conflict.
    if_version: Option<u32>,
    name: Name,
    /// The contact address. A customer's admin can keep it, or choose one that a person of the team has confirmed.
    email: Email,
}

/// Whether an address is known to belong to a customer. Imports and adoptions give licenses to the customer that has
/// their address, so a team must not be able to name a stranger's.
fn is_own(ledger: &Ledger, id: CustomerId, address: &str) -> bool {
    let member = ledger.person_by_email(&address.to_lowercase());
    member.is_some_and(|person| person.role.customer() == Some(id) && confirmed_email(ledger, person.id).is_some())
        || ledger.customer(id).is_some_and(|row| has_address(row, address))
}

/// Set a customer's name and contact address.
#[utoipa::path(
    put, path = "/customers/{id}/contact", tag = "catalogue", request_body = CustomerContact,
    params(("id" = String, Path, description = "The customer's id or reference.")),
    responses((status = 204, description = "The customer has this name and address.")),
    extensions(("x-errors" = json!(["NOT_FOUND", "CONFLICT"]))),
)]
pub(crate) async fn set_customer_contact(
    State(api): State<PeopleApi>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<CustomerContact>,
) -> Result<StatusCode, ApiError> {
    api.cluster().barrier().await?;
    let id = api.cluster().ledger(|ledger| customer_id(ledger, &text));
    let id = id
        .filter(|id| caller.sees(*id))
        .ok_or_else(|| not_found(Kind::Customer))?;
    let contact = request.value;
    if caller.customer().is_some() && !api.cluster().ledger(|ledger| is_own(ledger, id, &contact.email)) {
        let problem = "expected an address that a person of your team has confirmed";
        return Err(ApiError::field("email", problem));
    }
    let command = Command::UpdateCustomer(UpdateCustomer {
        id,
        if_version: contact.if_version,
        name: Some(contact.name.into()),
        email: Some(Some(contact.email.into())),
        reference: None,
    });
    caller.change(&api, &request.bytes, command).await?;
    Ok(StatusCode::NO_CONTENT)
}
