//! The activation calls that staff and a customer's admins make.

use axum::Json as Answer;
use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use ledger::activation::{EndActivation, Part};
use ledger::command::Command;
use ledger::id::{ActivationNo, LicenseId, SessionHash};
use ledger::outcome::{Kind, Outcome};
use ledger::seat::{Acquire, Acquirer, Detail};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, Json, MaybeJson};
use usher_api::http::machine::ActivationId;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::text::LoanText;
use usher_api::http::time::Timestamp;
use usher_api::time_zone::End;
use usher_licenses::licenses::view::named;
use usher_licenses::sessions::codes::{MachineRequest, returned_by};
use usher_node::keyed_hash::fingerprint_hash;
use utoipa::ToSchema;

use super::hardware::{Candidates, Reported};
use super::list::{Activation, is_floating};
use super::permit::{Asked, permit};
use crate::check_certificate;
use crate::refusal::refused;

fn check_has_activations(api: &Api, license: LicenseId) -> Result<(), ApiError> {
    let terms = api
        .cluster()
        .ledger(|ledger| ledger.activation_terms_of(license).copied());
    terms.map(drop).ok_or_else(is_floating)
}

fn shown(api: &Api, license: LicenseId, no: ActivationNo) -> Result<Activation, ApiError> {
    let shown = |ledger: &Ledger| {
        Some(Activation::of(
            ledger,
            ledger.activation(license, no)?,
            ledger.surplus(license),
        ))
    };
    api.cluster().ledger(shown).ok_or_else(|| not_found(Kind::Activation))
}

fn return_hash(api: &Api, license: LicenseId, code: &SessionHash) -> Part {
    api.lookup().part(license, code.as_bytes())
}

/// The request of a machine without a network.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ActivateRequest {
    /// The text that the machine printed, `borrow_…`.
    request: LoanText,
}

/// An activation with its permit.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Activated {
    #[serde(flatten)]
    activation: Activation,
    /// The content of the permit's file for the machine.
    file: String,
}

/// Activate a machine that has no network. An already activated machine gets a new permit and takes no second seat.
#[utoipa::path(
    post, path = "/licenses/{id}/activate", tag = "licenses", request_body = ActivateRequest,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The activation and its file.", body = Activated)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "SEAT_LIMIT_REACHED", "LICENSE_EXPIRED", "LICENSE_NOT_STARTED", "LICENSE_SUSPENDED",
        "LICENSE_REVOKED", "FINGERPRINT_NOT_ALLOWED", "CERTIFICATE_EXPIRED",
    ]))),
)]
pub(super) async fn activate_machine(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<ActivateRequest>,
) -> Result<Answer<Activated>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let machine = MachineRequest::parse(&request.value.request)?;
    check_has_activations(&api, license)?;
    let too_old = || {
        ApiError::field(
            "request",
            "the application that made this request does not support activations; update the application",
        )
    };
    let reported = machine
        .hardware
        .as_deref()
        .and_then(Reported::parse)
        .ok_or_else(too_old)?;
    let candidates = machine
        .candidates
        .as_deref()
        .and_then(Candidates::parse)
        .unwrap_or_default();
    let (parts, _) = reported
        .parts(&machine.hardware_id)
        .or_known(&api, license, &candidates)
        .await?;
    let is_for_all_accounts = machine.all_accounts;
    let for_permit = parts.for_permit(
        &api,
        license,
        None,
        Some(return_hash(&api, license, &machine.session())),
    );
    check_certificate(&api)?;
    let ask = Acquire {
        license,
        // This acquire creates no session. Use a unique hash, so that it does not match an existing session.
        session: SessionHash::from_bytes(caller.derive(&api, "activation")),
        by_fingerprint: api.lookup().holder(license, &machine.hardware_id, None),
        by_instance: None,
        fingerprint: fingerprint_hash(&machine.hardware_id),
        replaces: None,
        client: Some(machine.client()),
    };
    let command = Acquirer::Machine(ask).with(vec![Detail::Permit(for_permit)]);
    let outcome = caller.decide(&api, &request.bytes, command).await?;
    let Outcome::Permitted(permitted) = outcome.map_err(|rejection| refused(&api, rejection, |_| Some(license)))?
    else {
        return Err(ApiError::new(
            Code::Conflict,
            "The license was changed at the same time. Try again.",
        ));
    };
    let (seq, at) = api.cluster().ledger(|ledger| (ledger.seq(), ledger.at()));
    let asked = Asked {
        parts,
        nonce: String::new(),
        is_for_all_accounts,
    };
    let permit = permit(&api, &permitted, &asked, seq, at)?;
    Ok(Answer(Activated {
        activation: shown(&api, license, permitted.activation)?,
        file: serde_json::to_string_pretty(&permit).map_err(ApiError::internal)? + "\n",
    }))
}

/// The machine to deactivate: by its id, or by its return code.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DeactivateRequest {
    activation: Option<ActivationId>,
    /// The code, `return_…`, that a machine without a network printed when it gave up its permit. With this code, the
    /// machine is not counted as possibly still running.
    return_code: Option<LoanText>,
}

/// Deactivate a machine. Its seat is free immediately, and the application stops at its next check. If a customer makes
/// the call, it uses one move. Deactivating an activation that has already ended is not an error.
#[utoipa::path(
    post, path = "/licenses/{id}/deactivate", tag = "licenses", request_body = DeactivateRequest,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 204, description = "The machine holds no seat.")),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "NOT_FOUND", "MOVES_USED_UP"]))),
)]
pub(super) async fn deactivate_machine(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<DeactivateRequest>,
) -> Result<StatusCode, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let codes = request.value.return_code.as_deref().map(returned_by).transpose()?;
    check_has_activations(&api, license)?;
    let activation = match (request.value.activation, &codes) {
        (Some(ActivationId(no)), None) => no,
        (None, Some(codes)) => returned(&api, license, codes)?,
        _ => return Err(ApiError::field("activation", "give either this or `return_code`")),
    };
    let end = EndActivation {
        license,
        activation,
        by: api.cluster().ledger(|ledger| ledger.mover(caller.who().actor())),
        is_returned: request.value.return_code.is_some(),
    };
    caller.change(&api, &request.bytes, Command::EndActivation(end)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Finds the activation that has one of these return codes. A machine that has renewed its permit file prints several.
fn returned(api: &Api, license: LicenseId, codes: &[SessionHash]) -> Result<ActivationNo, ApiError> {
    let hashes: Vec<_> = codes.iter().map(|code| return_hash(api, license, code)).collect();
    let found = api.cluster().ledger(|ledger| {
        let mut rows = ledger.activations_of(license, None);
        Some(
            rows.find(|row| row.return_hash.is_some_and(|hash| hashes.contains(&hash)))?
                .no,
        )
    });
    let detail = "No computer of this license has this return code, so no seat was freed. Either the code was already \
                  used, or it is mistyped.";
    found.ok_or_else(|| ApiError::new(Code::NotFound, detail).missing(Kind::Activation))
}

/// A new end for one machine's trial.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct TrialExtension {
    activation: ActivationId,
    /// The trial's new end. A date without a time means the last moment of that day in the vendor's time zone.
    #[schema(value_type = Timestamp)]
    ends_at: End,
}

/// Change when one machine's trial ends, even after it has ended.
#[utoipa::path(
    post, path = "/licenses/{id}/extend-trial", tag = "licenses", request_body = TrialExtension,
    params(("id" = String, Path, description = "The id of the trial's license.")),
    responses((status = 200, description = "The activation.", body = Activation)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "NOT_FOUND"]))),
)]
pub(super) async fn extend_trial(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<TrialExtension>,
) -> Result<Answer<Activation>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let TrialExtension {
        activation: ActivationId(activation),
        ends_at,
    } = request.value;
    let ends_at = ends_at.at(&api.time_zone());
    caller
        .change(
            &api,
            &request.bytes,
            Command::ExtendTrial {
                license,
                activation,
                ends_at,
            },
        )
        .await?;
    shown(&api, license, activation).map(Answer)
}
