//! Changes to licenses.

use axum::extract::State;
use licensing::command::{Command, UpdateLicense};
use licensing::id::LicenseId;
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Json, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::{Nothing, ReasonRequest};
use usher_api::http::resource::{Edit, Resource, SeenVersion};
use usher_api::http::text::Handle;
use usher_api::http::time::{Timestamp, end};
use utoipa::ToSchema;

use super::view::{License, named, shown};
use crate::catalogue::entitlements::{EntitlementsBody, check_field};
use crate::catalogue::plans::plan_of_request;

/// Changes to a license. Missing members are not changed. Reducing the seats below the number in use ends no session,
/// but no seat is granted until enough are released.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct LicenseChange {
    /// The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
    if_version: Option<u32>,
    /// Another plan of the same product.
    plan: Option<Handle>,
    /// The license's own number of seats. `null` uses the plan's number.
    #[serde(default)]
    #[schema(value_type = Option<u32>, maximum = 10_000_000)]
    seats: Edit<u32>,
    /// The license's own entitlements. Replaces all existing ones.
    entitlements: Option<EntitlementsBody>,
}

/// A new end date.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Extension {
    /// When the license expires; `null` means never. The new end can be earlier than the current one. A date without a
    /// time means its last moment in UTC.
    #[serde(deserialize_with = "end")]
    #[schema(required)]
    expires_at: Option<Timestamp>,
}

/// Change a license's plan, seats or entitlements.
#[utoipa::path(
    patch, path = "/licenses/{id}", tag = "licenses", request_body = LicenseChange, security(("api_token" = [])),
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn change_license(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<LicenseChange>,
) -> Result<Resource<License>, ApiError> {
    let id = named(&api, &caller, &text).await?;
    let change = request.value;
    if let Some(new) = &change.entitlements {
        let stored = api
            .cluster()
            .ledger(|ledger| Some(ledger.license(id)?.entitlements.clone()));
        check_field(&new.0, &stored.unwrap_or_default())?;
    }
    let find = |plan: &Handle| api.cluster().ledger(|ledger| plan_of_request(ledger, plan));
    let command = Command::UpdateLicense(UpdateLicense {
        id,
        if_version: seen.or(change.if_version),
        plan: change.plan.as_ref().map(find).transpose()?,
        seats: change.seats.into_command(),
        entitlements: change.entitlements.map(|body| (*body.0).clone()),
        key: None,
    });
    caller.change(&api, &request.bytes, command).await?;
    shown(&api, id)
}

/// Suspend a license. Live sessions continue until their next heartbeat.
#[utoipa::path(
    post, path = "/licenses/{id}/suspend", tag = "licenses", request_body = ReasonRequest, security(("api_token" = [])),
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn suspend_license(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<ReasonRequest>,
) -> Result<Resource<License>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let reason = request.value.reason.into();
    apply(
        &api,
        &caller,
        &request.bytes,
        license,
        Command::SuspendLicense { license, reason },
    )
    .await
}

/// Reinstate a suspended license.
#[utoipa::path(
    post, path = "/licenses/{id}/reinstate", tag = "licenses", security(("api_token" = [])),
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn reinstate_license(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<Nothing>,
) -> Result<Resource<License>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    apply(
        &api,
        &caller,
        &request.bytes,
        license,
        Command::ReinstateLicense { license },
    )
    .await
}

/// Revoke a license permanently. Live sessions continue until their next heartbeat.
#[utoipa::path(
    post, path = "/licenses/{id}/revoke", tag = "licenses", request_body = ReasonRequest, security(("api_token" = [])),
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn revoke_license(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<ReasonRequest>,
) -> Result<Resource<License>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let reason = request.value.reason.into();
    apply(
        &api,
        &caller,
        &request.bytes,
        license,
        Command::RevokeLicense { license, reason },
    )
    .await
}

/// Change when a license expires, to a later or earlier date.
#[utoipa::path(
    post, path = "/licenses/{id}/extend", tag = "licenses", request_body = Extension, security(("api_token" = [])),
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn extend_license(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<Extension>,
) -> Result<Resource<License>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let expires_at = request.value.expires_at.map(|Timestamp(at)| at);
    apply(
        &api,
        &caller,
        &request.bytes,
        license,
        Command::ExtendLicense { license, expires_at },
    )
    .await
}

async fn apply(
    api: &Api,
    caller: &Caller,
    content: &[u8],
    license: LicenseId,
    command: Command,
) -> Result<Resource<License>, ApiError> {
    caller.change(api, content, command).await?;
    shown(api, license)
}
