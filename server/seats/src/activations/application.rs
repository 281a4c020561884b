//! The activation calls that applications make. The permit authorises them, except that listing machines needs the
//! license key.

use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::{IntoResponse, Response};
use ledger::Ledger;
use ledger::activation::{CheckPermit, EndActivation, Mover, Part, Presented};
use ledger::catalogue::LicenseStatus;
use ledger::command::Command;
use ledger::id::{ActivationNo, LicenseId};
use ledger::outcome::{Applied, Kind, Outcome, Rejection};
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use trust::is_permit_signed_by;
use usher_api::Api;
use usher_api::auth::lookup_limit::Source;
use usher_api::http::activation_refusals::ended_because;
use usher_api::http::code::Code;
use usher_api::http::extract::{FrequentJson, Json, maybe_object};
use usher_api::http::machine::Machine;
use usher_api::http::problem::ApiError;
use usher_api::http::seat_text::KeyText;
use usher_api::http::text::{Artefact, HardwareId};
use usher_licenses::licenses::activation_ends;
use usher_node::limits::CustomerLimits;
use usher_node::limits::budget::Charge;
use usher_node::limits::quota::Quota;
use usher_node::limits::tally::{Limit, Subject};
use utoipa::{IntoParams, ToSchema};

use super::hardware::Candidates;
use super::permit::{Asked, Permit, permit, recognise};
use crate::after_recovery::if_restored;
use crate::after_recovery::soften;
use crate::call::by_client;
use crate::headers::ClientHeaders;
use crate::license_key::license_of;
use crate::measured::{CallKind, Measured};
use crate::refusal::{machines, refused};
use crate::request::ClientBody;
use crate::{SeatsInUse, check_certificate};

/// The headers of calls with a permit, for the OpenAPI document.
#[derive(IntoParams)]
#[into_params(parameter_in = Header)]
#[allow(dead_code, reason = "`ClientHeaders` reads it")]
struct HardwareHeader {
    /// The hashes of the machine's three hardware parts, or `chosen` if the client has set its fingerprint itself.
    #[param(
        rename = "Usher-Hardware",
        pattern = "^(chosen|[0-9a-f]{32},([0-9a-f]{32})?,([0-9a-f]{32})?|,[0-9a-f]{32},([0-9a-f]{32})?|,,[0-9a-f]{32})$"
    )]
    hardware: String,
    /// Up to four alternative hashes for each hardware part, as in an acquire.
    #[param(
        rename = "Usher-Hardware-Candidates",
        pattern = "^([0-9a-f]{32}(\\.[0-9a-f]{32}){0,3})?(,([0-9a-f]{32}(\\.[0-9a-f]{32}){0,3})?){2}$",
        nullable = false
    )]
    candidates: Option<String>,
    /// A random nonce, which the new permit repeats in its claim `non`.
    #[param(rename = "Usher-Nonce", pattern = "^[0-9a-f]{32}$", nullable = false)]
    nonce: Option<String>,
}

/// A machine's permit.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PermitRequest {
    /// The machine's last permit, even if it has expired.
    permit: Artefact,
    /// The machine's fingerprint.
    hardware_id: HardwareId,
    /// Information about the client.
    #[serde(default, deserialize_with = "maybe_object")]
    client: Option<ClientBody>,
    /// The license key. It is needed only to deactivate a permit for all accounts, which has the claim `all`.
    license_key: Option<KeyText>,
}

impl PermitRequest {
    fn read(&self, api: &Api, headers: &HeaderMap) -> Result<(LicenseId, Presented, Asked, Candidates), ApiError> {
        let missing = || {
            ApiError::field(
                "Usher-Hardware",
                "missing; send the machine's parts, as for the acquire",
            )
        };
        let ClientHeaders {
            hardware,
            nonce,
            candidates,
            ..
        } = ClientHeaders::read(headers)?;
        let parts = hardware.as_ref().ok_or_else(missing)?.parts(&self.hardware_id);
        let (license, presented, is_for_all_accounts) = recognise(api, &self.permit, &parts)?;
        let nonce = nonce.unwrap_or_default();
        Ok((
            license,
            presented,
            Asked {
                parts,
                nonce,
                is_for_all_accounts,
            },
            candidates,
        ))
    }
}

/// Renew a permit. After an error, the presented permit stays valid, unless the code is `ACTIVATION_ENDED` or the
/// license is revoked, suspended or expired.
#[utoipa::path(
    post, path = "/activations/check", tag = "seats", request_body = PermitRequest,
    params(HardwareHeader),
    responses((status = 200, description = "A new permit.", body = Permit)),
    extensions(("x-errors" = json!([
        "TOKEN_INVALID", "ACTIVATION_ENDED", "NOT_FOUND", "LICENSE_NOT_FOUND", "SEAT_LIMIT_REACHED", "LICENSE_EXPIRED",
        "LICENSE_NOT_STARTED", "LICENSE_SUSPENDED", "LICENSE_REVOKED", "CERTIFICATE_EXPIRED", "RECENTLY_RESTORED",
        "RATE_LIMITED",
    ]))),
)]
pub(crate) async fn check_permit(
    State(api): State<Api>,
    headers: HeaderMap,
    request: FrequentJson<PermitRequest>,
) -> Result<Response, ApiError> {
    let result = Measured::begin(&api, CallKind::Heartbeat).end(check(&api, &headers, request.value).await);
    let result = result.map_err(|error| soften(&api, error));
    api.metrics()
        .heartbeat(result.as_ref().map_or_else(|error| error.code().name(), |_| "renewed"));
    result.map(|permit| Answer(&permit).into_response())
}

async fn check(api: &Api, headers: &HeaderMap, request: PermitRequest) -> Result<Permit, ApiError> {
    let (license, presented, mut asked, candidates) = request.read(api, headers)?;
    limit_checks(api, license, presented.activation)?;
    // Most checks store nothing and are answered from a read, so first catch up with all acknowledged changes.
    api.cluster().barrier().await?;
    (asked.parts, _) = asked.parts.or_known_here(api, license, &candidates);
    let mut check = CheckPermit {
        license,
        presented,
        hardware: asked.parts.hashed(api, license),
        fingerprint: Part::of(api.lookup().holder(license, &request.hardware_id, None)),
        client: request.client.map(|client| Arc::new(client.into())),
    };
    check_certificate(api)?;
    if let Some(rejection) = trust_no_more_than_proven(api, &request.permit, &mut check)? {
        return Err(Box::pin(explained(api, license, presented, rejection)).await);
    }
    let read = |ledger: &Ledger| {
        let outcome = ledger.checked_without_change(&check)?;
        Some(Applied {
            seq: ledger.seq(),
            at: ledger.at(),
            outcome,
        })
    };
    let applied = match api.cluster().ledger(read) {
        Some(applied) => applied,
        None => {
            api.propose(by_client(api, Command::CheckPermit(Box::new(check))))
                .await?
        }
    };
    match applied.outcome {
        Outcome::Permitted(permitted)
            if presented.until.or(permitted.until).is_none() && api.endless_for(&permitted.product).is_none() =>
        {
            // Fail the check, so that the machine keeps its endless permit instead of getting one that expires.
            let detail =
                "The server has no usable endless certificate for this product. The operator must install one.";
            Err(ApiError::new(Code::CertificateExpired, detail).retry_after(Span::from_secs(3_600)))
        }
        Outcome::Permitted(permitted) => permit(api, &permitted, &asked, applied.seq, applied.at),
        Outcome::Rejected(rejection) => Err(Box::pin(explained(api, license, presented, rejection)).await),
        other => Err(ApiError::internal(format!("unexpected outcome of a check: {other:?}"))),
    }
}

/// Builds the error for a rejected permit check.
async fn explained(api: &Api, license: LicenseId, presented: Presented, rejection: Rejection) -> ApiError {
    if rejection == Rejection::ActivationEnded
        && let Some(reason) = activation_ends::reason(api, license, presented).await
    {
        return ended_because(reason, api.cluster().ledger(|ledger| ledger.is_trial(license)));
    }
    if matches!(rejection, Rejection::NotFound { kind: Kind::Activation })
        && let Some(error) = if_restored(api, "The plan of this license activates no computers")
    {
        return error;
    }
    refused(api, rejection, |_| Some(license)).machines(Vec::new())
}

/// Charges a check to its activation's budget, because each check costs a linearizable read and a signature.
fn limit_checks(api: &Api, license: LicenseId, activation: ActivationNo) -> Result<(), ApiError> {
    let pause = |ledger: &Ledger| {
        ledger
            .activation_terms_of(license)
            .copied()
            .unwrap_or_default()
            .check_every
    };
    let charge = Charge {
        units: 1,
        per_hour: CustomerLimits::checks(api.cluster().ledger(pause)),
        quota: Quota::AMPLE,
    };
    let taken = api
        .shares()
        .checks
        .take((license, activation), (), charge, api.boot_ms());
    let problem = "This computer has checked its permit too often. The permit stays valid.";
    taken.map_err(|exceeded| api.limited(Subject::License(license), Limit::Checks, problem, exceeded.wait))
}

/// Limits what a presented permit may do if the current signing key did not sign it. Returns a rejection if the check
/// must not be proposed.
///
/// A permit's MAC proves only that its issuer had the lookup key, which stays the same when a cluster moves to new
/// keys. The MAC is therefore enough only to renew the existing activation of the same hardware. Anything else, such as
/// recreating a lost activation, needs a signature by the current signing key.
fn trust_no_more_than_proven(api: &Api, permit: &str, check: &mut CheckPermit) -> Result<Option<Rejection>, ApiError> {
    let (own, could_recreate) = api.cluster().ledger(|ledger| {
        let own = ledger.activation_for(check.license, check.presented.activation, check.hardware);
        (
            own.filter(|row| !row.hardware.is_empty()).map(|row| row.no),
            ledger.could_recreate(check),
        )
    });
    let is_plain = own == Some(check.presented.activation) && !could_recreate;
    if is_plain || is_permit_signed_by(permit, &api.signer().key().public()) {
        return Ok(None);
    }
    let Some(own) = own else {
        if let Some(Outcome::Rejected(rejection)) = api.cluster().ledger(|ledger| ledger.checked_without_change(check))
        {
            return Ok(Some(rejection));
        }
        let detail = "The server's keys were replaced, and it has no activation of this computer. Activate it again with the \
                      license key.";
        return Err(ApiError::new(Code::NotFound, detail).missing(Kind::Activation));
    };
    // Clear the permit's dates, so that the command cannot recreate the activation if it ends before the command runs.
    check.presented = Presented {
        activation: own,
        activated_at: At::default(),
        ends_at: None,
        ..check.presented
    };
    Ok(None)
}

/// The result of a deactivation.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Deactivated {
    /// Whether this call ended the activation; `false` if it had ended before.
    deactivated: bool,
}

/// Deactivate the calling machine. This frees its seat and uses one of the license's moves. The client should then
/// delete its permit.
#[utoipa::path(
    post, path = "/activations/deactivate", tag = "seats", request_body = PermitRequest,
    params(HardwareHeader),
    responses((status = 200, description = "The machine holds no seat.", body = Deactivated)),
    extensions(("x-errors" = json!(["TOKEN_INVALID", "MOVES_USED_UP", "FORBIDDEN", "LICENSE_NOT_FOUND", "RATE_LIMITED"]))),
)]
pub(super) async fn deactivate_own_machine(
    State(api): State<Api>,
    source: Source,
    headers: HeaderMap,
    request: Json<PermitRequest>,
) -> Result<Answer<Deactivated>, ApiError> {
    let (license, presented, asked, candidates) = request.value.read(&api, &headers)?;
    let of_key = match &request.value.license_key {
        Some(key) => Some(license_of(&api, source, &key.0).await?),
        None => None,
    };
    if asked.is_for_all_accounts && of_key != Some(license) {
        let detail =
            "This computer is activated for all accounts. Deactivate it with the license key, or in the portal.";
        return Err(ApiError::new(Code::Forbidden, detail));
    }
    api.cluster().barrier().await?;
    let (parts, _) = asked.parts.or_known_here(&api, license, &candidates);
    let hardware = parts.hashed(&api, license);
    // A refusal is answered from a read, so that repeating the call stores nothing.
    let end = api.cluster().ledger(|ledger| {
        if ledger.is_trial(license) {
            return Err(ApiError::new(
                Code::Forbidden,
                "A trial ends on its date, and cannot be deactivated.",
            ));
        }
        let Some(own) = ledger.activation_for(license, presented.activation, hardware) else {
            return Ok(None);
        };
        let end = EndActivation {
            license,
            activation: own.no,
            by: Mover::Application,
            is_returned: true,
        };
        Ok(ledger.check_end(end).map(|()| Some(end))?)
    })?;
    let Some(end) = end else {
        return Ok(Answer(Deactivated { deactivated: false }));
    };
    match api.propose(by_client(&api, Command::EndActivation(end))).await?.outcome {
        Outcome::Rejected(rejection) => Err(rejection.into()),
        outcome => Ok(Answer(Deactivated {
            deactivated: outcome == Outcome::Released { by_this: true },
        })),
    }
}

/// The key of a license.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MachinesRequest {
    license_key: KeyText,
}

/// The machines of a license.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Machines {
    /// At most 100 machines: first the one that is probably the caller, then the others, least recently seen first.
    machines: Vec<Machine>,
    seats: SeatsInUse,
}

/// List the activated machines of a license, if its plan lets applications do that.
#[utoipa::path(
    post, path = "/activations/list", tag = "seats", request_body = MachinesRequest,
    responses((status = 200, description = "The machines.", body = Machines)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "LICENSE_REVOKED", "FORBIDDEN", "RATE_LIMITED", "NO_LICENSES_YET"]))),
)]
pub(super) async fn list_machines(
    State(api): State<Api>,
    source: Source,
    headers: HeaderMap,
    request: Json<MachinesRequest>,
) -> Result<Answer<Machines>, ApiError> {
    let license = license_of(&api, source, &request.value.license_key.0).await?;
    api.cluster().barrier().await?;
    // Refuse the list for a revoked license, because a common reason for revoking is that the key has leaked.
    let status = api
        .cluster()
        .ledger(|ledger| Some(ledger.license(license)?.status.clone()));
    if let Some(LicenseStatus::Revoked { reason }) = status {
        return Err(Rejection::LicenseRevoked {
            reason,
            renewal_url: None,
        }
        .into());
    }
    let headers = ClientHeaders::read(&headers)?;
    let reported = headers.hardware.map(|reported| reported.parts(""));
    let asking = headers.candidates.hashed(&api, license, reported.as_ref());
    let listed = |ledger: &Ledger| {
        let seats = ledger.seats(license)?;
        Some(Machines {
            machines: machines(ledger, license, &asking)?,
            seats: SeatsInUse {
                limit: seats.limit,
                in_use: seats.in_use,
            },
        })
    };
    let detail = "The computers of this license cannot be listed in the application. Ask the license's administrator.";
    api.cluster()
        .ledger(listed)
        .map(Answer)
        .ok_or_else(|| ApiError::new(Code::Forbidden, detail))
}
