//! Suspends, reinstates and revokes licenses.

use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::LicenseId;
use ledger::sale::{Cause, StateLicense, Statement};
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Json, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::ReasonRequest;
use usher_api::http::resource::{Resource, SeenVersion};
use utoipa::ToSchema;

use super::change::apply;
use super::version_5;
use super::view::{License, named_as_seen};

pub(crate) fn suspension(license: LicenseId, request: ReasonRequest) -> Command {
    let reason = request.reason.into();
    Command::SuspendLicense { license, reason }
}

/// Suspend a license, even if it is suspended for another cause. Live sessions continue until their next heartbeat.
#[utoipa::path(
    post, path = "/licenses/{id}/suspend", tag = "licenses", request_body = ReasonRequest,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn suspend_license(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<ReasonRequest>,
) -> Result<Resource<License>, ApiError> {
    let id = named_as_seen(&api, &caller, &text, (seen, &request.bytes)).await?;
    if let Some(first) = api.cluster().ledger(|ledger| version_5::before_suspension(ledger, id)) {
        api.propose(caller.one_of_many(&api, first)).await?;
    }
    apply(&api, &caller, &request.bytes, id, suspension(id, request.value)).await
}

/// Which suspensions to lift.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Reinstatement {
    /// Also override the suspensions that are not from staff, such as a pause. Each stays overridden until it ends.
    #[serde(default)]
    all: bool,
}

impl Reinstatement {
    pub(crate) fn command(&self, ledger: &Ledger, id: LicenseId) -> Command {
        // The grant refuses to be overridden, and says why. Without `all`, the refusal would recommend it.
        let is_not_granted = (ledger.license(id)).is_some_and(|it| ledger.suspended_for(it) == [Cause::NotGranted]);
        let all = self.all || is_not_granted;
        let statements = vec![Statement::Reinstate { all }];
        version_5::reinstatement(ledger, id).unwrap_or_else(|| StateLicense::new(id, None, statements).into())
    }
}

/// Lift the suspensions that staff have made. The license's `suspensions` are those that remain.
#[utoipa::path(
    post, path = "/licenses/{id}/reinstate", tag = "licenses", request_body = Reinstatement,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn reinstate_license(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: MaybeJson<Reinstatement>,
) -> Result<Resource<License>, ApiError> {
    let id = named_as_seen(&api, &caller, &text, (seen, &request.bytes)).await?;
    let command = api.cluster().ledger(|ledger| request.value.command(ledger, id));
    apply(&api, &caller, &request.bytes, id, command).await
}

pub(crate) fn revocation(license: LicenseId, request: ReasonRequest) -> Command {
    let reason = request.reason.into();
    Command::RevokeLicense { license, reason }
}

/// Revoke a license permanently. Live sessions continue until their next heartbeat.
#[utoipa::path(
    post, path = "/licenses/{id}/revoke", tag = "licenses", request_body = ReasonRequest,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn revoke_license(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<ReasonRequest>,
) -> Result<Resource<License>, ApiError> {
    let id = named_as_seen(&api, &caller, &text, (seen, &request.bytes)).await?;
    apply(&api, &caller, &request.bytes, id, revocation(id, request.value)).await
}
