//! Begins a new period of a license's meters.

use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::LicenseId;
use ledger::meter::Period;
use ledger::sale::{StateLicense, Statement};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::{Resource, SeenVersion};

use super::change::{ExpectedVersion, apply};
use super::view::{License, named};

/// Returns the statement, or why it would have no effect.
pub(super) fn statement(ledger: &Ledger, id: LicenseId) -> Result<Statement, &'static str> {
    let resets = ledger.meters_of(id).any(|(_, meter)| meter.period != Period::Never);
    (resets.then_some(Statement::NewPeriod)).ok_or("the license has no meter with a day, a month or a year")
}

pub(crate) fn command(ledger: &Ledger, id: LicenseId, if_version: Option<u32>) -> Result<Command, ApiError> {
    let refuse = |problem| ApiError::new(Code::Conflict, format!("No period can begin, because {problem}."));
    Ok(StateLicense::new(id, if_version, vec![statement(ledger, id).map_err(refuse)?]).into())
}

/// Begin a new day, month and year of a license's meters now. The open periods close, and the allowances are full again.
#[utoipa::path(
    post, path = "/licenses/{id}/new-period", tag = "licenses", request_body = ExpectedVersion,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn begin_new_period(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: MaybeJson<ExpectedVersion>,
) -> Result<Resource<License>, ApiError> {
    let id = named(&api, &caller, &text).await?;
    let if_version = seen.or(request.value.if_version);
    let command = api.cluster().ledger(|ledger| command(ledger, id, if_version))?;
    apply(&api, &caller, &request.bytes, id, command).await
}
