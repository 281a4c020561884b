//! Checks a license key without taking a seat.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::outcome::Kind;
use serde::{Deserialize, Serialize};
use usher_api::auth::lookup_limit::Source;
use usher_api::free_plan::sold_end;
use usher_api::http::extract::Json;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::seat_text::KeyText;
use usher_api::http::suspension::Suspension;
use usher_api::http::time::Timestamp;
use usher_licenses::catalogue::license_status::Status;
use usher_licenses::licenses::view::{FellBack, reason};
use usher_licenses::sharing::status::PresentUse;
use utoipa::ToSchema;

use crate::license_key::license_of;
use crate::state::SeatsApi;
use usher_notices::mail::portal_url;

/// A key to check.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct KeyCheck {
    /// The license key.
    license_key: KeyText,
    /// Also report how much of the license is used now.
    #[serde(default)]
    with_use: bool,
}

/// What the holder of a key may know about its license. It is not signed, and grants nothing.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct KeyStatus {
    status: Status,
    /// The code of the license's product.
    product: String,
    /// Whether the key is that of a trial.
    trial: bool,
    /// The operator's reason for the suspension or revocation.
    reason: Option<String>,
    /// Why the license is suspended. Omitted if it is not.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    suspensions: Vec<Suspension>,
    starts_at: Timestamp,
    /// When the license expires; `null` means never.
    expires_at: Option<Timestamp>,
    /// The end of the late period, in which the license still works after `expires_at`. Missing if it has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    late_until: Option<Timestamp>,
    /// The end of the license's updates. Builds that were released later are refused. `null` if all builds are covered.
    updates_until: Option<Timestamp>,
    /// The paid plan that has ended, if the license is now on the free plan that follows it. Omitted otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    fell_back: Option<FellBack>,
    /// The page where the license can be renewed.
    renewal_url: Option<String>,
    /// The license's current usage. It is present only with `with_use`, and never for a trial.
    #[serde(rename = "use", skip_serializing_if = "Option::is_none")]
    present_use: Option<PresentUse>,
}

/// Check a license key, for diagnosis. No seat is taken and nothing is recorded.
#[utoipa::path(
    post, path = "/licenses/check", tag = "seats", request_body = KeyCheck,
    responses((status = 200, description = "The status of the key's license.", body = KeyStatus)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "RATE_LIMITED", "NO_LICENSES_YET"]))),
)]
pub(crate) async fn check_license_key(
    State(api): State<SeatsApi>,
    source: Source,
    request: Json<KeyCheck>,
) -> Result<Answer<KeyStatus>, ApiError> {
    let id = license_of(&api, source, &request.value.license_key.0).await?;
    api.cluster().barrier().await?;
    let with_use = request.value.with_use;
    let _work = if with_use {
        Some(
            api.begin_read(id, api.cluster().ledger(|ledger| PresentUse::work(ledger, id)))
                .await,
        )
    } else {
        None
    };
    let status = |ledger: &Ledger| {
        let license = ledger.license(id)?;
        let product = ledger.product(ledger.plan(license.plan)?.product)?;
        let status = Status::of(ledger, license);
        let can_be_renewed = sold_end(ledger, license).is_some() && matches!(status, Status::Active | Status::Expired);
        let portal = || portal_url(ledger, id).filter(|_| can_be_renewed);
        let late_until = ledger
            .usable_until(license)
            .filter(|it| Some(*it) != license.expires_at);
        Some(KeyStatus {
            status,
            product: product.code.to_string(),
            trial: ledger.is_trial(id),
            reason: reason(&license.status),
            suspensions: Suspension::active(ledger, license),
            starts_at: Timestamp(license.starts_at),
            expires_at: license.expires_at.map(Timestamp),
            late_until: late_until.map(Timestamp),
            updates_until: ledger.dates(id).updates_until.map(Timestamp),
            fell_back: FellBack::of(ledger, license),
            renewal_url: product.renewal_url.as_deref().map(str::to_owned).or_else(portal),
            present_use: with_use
                .then(|| PresentUse::of(ledger, id, status == Status::Active))
                .flatten(),
        })
    };
    api.cluster()
        .ledger(status)
        .map(Answer)
        .ok_or_else(|| not_found(Kind::License))
}
