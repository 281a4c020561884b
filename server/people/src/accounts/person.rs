//! Finds and removes one person: one of the vendor's staff, or a member of a customer.

use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::{CustomerId, PersonId};
use ledger::outcome::Kind;
use ledger::people::{Person as Row, Role};
use pasted::name;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::auth::role::RoleName;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::Resource;
use usher_api::http::text::Handle;
use usher_licenses::catalogue::customers::customer_id;
use usher_node::email;

use super::person_view::{Person, view};
use super::team;
use crate::sign_up::unopened::record_leaving;
use crate::state::PeopleApi;

/// Finds a person by id or e-mail address. Includes everything that was acknowledged before the call.
pub(super) async fn named(api: &Api, caller: &Caller, text: &str) -> Result<Row, ApiError> {
    api.cluster().barrier().await?;
    let find = |ledger: &Ledger| {
        let by_id = || name(text).parse().ok().and_then(|id| ledger.person(id));
        let by_email = |text: &str| ledger.person_by_email(&email::canonical(text));
        // Version 0.1 stored a full stop after an address as part of it.
        let found = by_id()
            .or_else(|| by_email(text))
            .or_else(|| by_email(&pasted::email(text)));
        found.filter(|person| caller.sees_person(person)).cloned()
    };
    api.cluster().ledger(find).ok_or_else(|| not_found(Kind::Person))
}

fn shown(api: &Api, id: PersonId) -> Result<Resource<Person>, ApiError> {
    let person = view(api, id)?;
    let version = person.version;
    Ok(Resource::at_version(person, version))
}

/// The customer in a request, if the caller may see it. For members, the default is their own customer.
pub(super) fn customer(api: &Api, caller: &Caller, text: Option<&Handle>) -> Result<Option<CustomerId>, ApiError> {
    let Some(text) = text else {
        return Ok(caller.customer());
    };
    let found = api.cluster().ledger(|ledger| customer_id(ledger, text));
    let found = found.filter(|id| caller.sees(*id));
    let unknown = || ApiError::field("customer", "no customer has this id or reference");
    found.map(Some).ok_or_else(unknown)
}

/// The role in a request. Members can only assign the roles of their own customer.
pub(super) fn role(caller: &Caller, name: RoleName, customer: Option<CustomerId>) -> Result<Role, ApiError> {
    let is_member = matches!(name, RoleName::Member | RoleName::MemberAdmin);
    if caller.customer().is_some() && !is_member {
        return Err(ApiError::field("role", "expected member or member-admin"));
    }
    name.at(customer)
}

/// Get a person.
#[utoipa::path(
    get, path = "/people/{id}", tag = "people",
    params(("id" = String, Path, description = "The person's id or e-mail address.")),
    responses((status = 200, description = "The person.", body = Person)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(crate) async fn get_person(
    State(api): State<PeopleApi>,
    caller: Caller,
    InPath(text): InPath,
) -> Result<Resource<Person>, ApiError> {
    let person = named(&api, &caller, &text).await?;
    shown(&api, person.id)
}

/// Returns the version that a change must apply to, if the caller belongs to a customer. Without this condition, the
/// person could move to another customer between the permission check and the change.
pub(super) fn as_seen(caller: &Caller, person: &Row) -> Option<u32> {
    caller.customer().map(|_| person.version)
}

/// Delete a person. They can no longer sign in, and the API tokens that they created stop. The audit log keeps
/// their actions under their id.
#[utoipa::path(
    delete, path = "/people/{id}", tag = "people",
    params(("id" = String, Path, description = "The person's id or e-mail address.")),
    responses((status = 204, description = "The person is deleted.")),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn remove_person(
    State(api): State<PeopleApi>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<Nothing>,
) -> Result<StatusCode, ApiError> {
    let person = named(&api, &caller, &text).await?;
    team::check_admin_stays(&api, &caller, &person)?;
    record_leaving(&api, &person).await?;
    let command = Command::RemovePerson {
        id: person.id,
        if_version: as_seen(&caller, &person),
    };
    caller.change(&api, &request.bytes, command).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// End all logins of a person. They must sign in again.
#[utoipa::path(
    delete, path = "/people/{id}/logins", tag = "people",
    params(("id" = String, Path, description = "The person's id or e-mail address.")),
    responses((status = 204, description = "All logins have ended.")),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn end_logins(
    State(api): State<PeopleApi>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<Nothing>,
) -> Result<StatusCode, ApiError> {
    let person = named(&api, &caller, &text).await?;
    let command = Command::SignOutEverywhere { person: person.id };
    caller.change(&api, &request.bytes, command).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Remove the links to a person's accounts at identity providers, for example if they have a new account there. All
/// their logins end. The next sign-in links an account by its e-mail address again.
#[utoipa::path(
    delete, path = "/people/{id}/identities", tag = "people",
    params(("id" = String, Path, description = "The person's id or e-mail address.")),
    responses((status = 204, description = "The links are removed.")),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn unlink_identities(
    State(api): State<PeopleApi>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<Nothing>,
) -> Result<StatusCode, ApiError> {
    let person = named(&api, &caller, &text).await?;
    let command = Command::UnlinkIdentities {
        person: person.id,
        if_version: as_seen(&caller, &person),
    };
    caller.change(&api, &request.bytes, command).await?;
    Ok(StatusCode::NO_CONTENT)
}
