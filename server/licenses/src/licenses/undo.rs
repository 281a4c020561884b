//! Undoes the last change of a license.

use axum::extract::State;
use ledger::command::Command;
use ledger::id::LicenseId;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::{Resource, SeenVersion};

use super::change::{ExpectedVersion, apply};
use super::view::{License, named};

pub(crate) const fn command(license: LicenseId, if_version: Option<u32>) -> Command {
    Command::UndoChange { license, if_version }
}

/// Undo the last change of a license. That is possible while the license has `can_undo`.
#[utoipa::path(
    post, path = "/licenses/{id}/undo", tag = "licenses", request_body = ExpectedVersion,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn undo_license_change(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: MaybeJson<ExpectedVersion>,
) -> Result<Resource<License>, ApiError> {
    let id = named(&api, &caller, &text).await?;
    let command = command(id, seen.or(request.value.if_version));
    apply(&api, &caller, &request.bytes, id, command).await
}
