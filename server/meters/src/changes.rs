//! What staff change: a license's own allowance, its top-ups, its count and its holds.

use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::{LicenseId, TopUpId};
use ledger::meter::{ChangeMeter, MeterChange, OwnAllowance};
use ledger::outcome::Kind;
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Json};
use usher_api::http::id::{self, Id};
use usher_api::http::meter::{Amount, MeterName};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::SeenVersion;
use usher_api::http::text::{Reason, Reference};
use usher_api::http::time::Timestamp;
use usher_api::time_zone::{self, End};
use usher_licenses::licenses::site_meters::reaches_applications;
use usher_licenses::licenses::view::{named, named_as_seen};
use utoipa::ToSchema;

use crate::license::{LicenseMeter, TopUp};

/// A change of one meter of one license, before it is proposed.
pub(crate) type Checked = Result<ChangeMeter, ApiError>;

/// Finds the meter that a request names.
fn meter_named(ledger: &Ledger, license: LicenseId, MeterName(meter): MeterName) -> Result<Arc<str>, ApiError> {
    let names: Vec<_> = ledger.meters_of(license).map(|it| it.0.clone()).collect();
    let problem = match names.join(", ") {
        _ if names.contains(&meter) => return Ok(meter),
        all if all.is_empty() => {
            "the license's plan has no meters; add one with `usher plan update --meter`".to_owned()
        }
        all => format!("the license's plan has no meter {meter}; it has {all}"),
    };
    Err(ApiError::field("meter", problem))
}

/// The refusal of a change that would not reach the license's site.
fn not_granted() -> ApiError {
    let problem = "the license is at a site whose last grant lacks this limit; renew the grant first, and if that does \
        not help, `usher grant list` says why";
    ApiError::field("meter", problem)
}

/// Checks and proposes a change. Returns the name of its meter.
async fn apply(
    (api, caller, content): (&Api, &Caller, &[u8]),
    check: impl FnOnce(&Ledger) -> Checked,
) -> Result<Arc<str>, ApiError> {
    let change = api.cluster().ledger(check)?;
    let meter = Arc::clone(&change.meter);
    (caller.change(api, content, Command::ChangeMeter(Box::new(change)))).await?;
    Ok(meter)
}

fn shown_meter(api: &Api, license: LicenseId, meter: &Arc<str>) -> Result<Answer<LicenseMeter>, ApiError> {
    let meter = api.cluster().ledger(|ledger| LicenseMeter::of(ledger, license, meter));
    meter.map(Answer).ok_or_else(|| not_found(Kind::Meter))
}

fn shown_top_up(api: &Api, license: LicenseId, id: TopUpId) -> Result<Answer<TopUp>, ApiError> {
    let row = (api.cluster()).ledger(|ledger| Some(TopUp::of(ledger, ledger.top_up(license, id)?)));
    row.map(Answer).ok_or_else(|| not_found(Kind::TopUp))
}

/// A license's own allowance. Without `allowance` and `unlimited`, the plan's applies again.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewAllowance {
    meter: MeterName,
    /// The amount of the whole license for each period.
    allowance: Option<Amount>,
    /// Whether the meter has no limit for this license.
    #[serde(default)]
    unlimited: bool,
}

impl NewAllowance {
    pub(crate) fn change(self, ledger: &Ledger, license: LicenseId) -> Checked {
        let meter = meter_named(ledger, license, self.meter)?;
        let change = MeterChange::Allowance(match (self.allowance, self.unlimited) {
            (Some(_), true) => return Err(ApiError::field("allowance", "give this or `unlimited`, not both")),
            (Some(_), false) if ledger.is_at_site(license) && !ledger.has_meters_at_site(license) => {
                return Err(not_granted());
            }
            (Some(Amount(amount)), false) => Some(OwnAllowance::Amount(amount)),
            (None, unlimited) => unlimited.then_some(OwnAllowance::Unlimited),
        });
        Ok(ChangeMeter { license, meter, change })
    }
}

/// Set a license's own allowance of a meter. What the period has used stays.
#[utoipa::path(
    post, path = "/licenses/{id}/allowance", tag = "meters", request_body = NewAllowance, params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The meter.", body = LicenseMeter)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "METER_NOT_FOUND"]))),
)]
pub(crate) async fn set_allowance(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<NewAllowance>,
) -> Result<Answer<LicenseMeter>, ApiError> {
    let license = named_as_seen(&api, &caller, &text, (seen, &request.bytes)).await?;
    let call = (&api, &caller, &*request.bytes);
    let meter = apply(call, |ledger| request.value.change(ledger, license)).await?;
    shown_meter(&api, license, &meter)
}

/// A top-up to add.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewTopUp {
    meter: MeterName,
    amount: Amount,
    /// Your name for this top-up, such as an order number. The same reference again adds nothing, at any later time.
    reference: Reference,
    /// When the rest lapses. A date without a time means its last moment in the vendor's time zone. Default: never.
    #[schema(value_type = Option<Timestamp>)]
    until: Option<End>,
}

impl NewTopUp {
    pub(crate) fn change(self, ledger: &Ledger, license: LicenseId) -> Checked {
        let meter = meter_named(ledger, license, self.meter)?;
        if ledger.top_up(license, TopUpId::of(&meter, &self.reference)).is_none() {
            if ledger.meter(license, &meter).is_some_and(|it| it.allowance.is_none()) {
                let problem = "it is unlimited for this license, so a top-up would have no effect";
                return Err(ApiError::field("meter", problem));
            }
            if !reaches_applications(ledger, license, &meter) {
                return Err(not_granted());
            }
        }
        let change = MeterChange::TopUp {
            amount: self.amount.0,
            reference: self.reference.into(),
            until: self.until.map(|end| end.at(&time_zone::of(ledger))),
        };
        Ok(ChangeMeter { license, meter, change })
    }
}

/// Add a top-up to a license. Repeating the call is safe.
#[utoipa::path(
    post, path = "/licenses/{id}/top-ups", tag = "meters", request_body = NewTopUp, params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The top-up with this reference.", body = TopUp)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "METER_NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn add_top_up(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<NewTopUp>,
) -> Result<Answer<TopUp>, ApiError> {
    let license = named_as_seen(&api, &caller, &text, (seen, &request.bytes)).await?;
    let call = (&api, &caller, &*request.bytes);
    let id = TopUpId::of(&request.value.meter.0, &request.value.reference);
    apply(call, |ledger| request.value.change(ledger, license)).await?;
    shown_top_up(&api, license, id)
}

/// A top-up to remove.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct RemovedTopUp {
    top_up: id::TopUpId,
}

impl RemovedTopUp {
    pub(crate) fn change(&self, ledger: &Ledger, license: LicenseId) -> Checked {
        let Id(id) = self.top_up;
        let top_up = ledger
            .top_up(ledger.counted_under(license), id)
            .ok_or_else(|| not_found(Kind::TopUp))?;
        let (meter, change) = (top_up.meter.clone(), MeterChange::RemoveTopUp(id));
        Ok(ChangeMeter { license, meter, change })
    }
}

/// Permanently remove what is left of a top-up. What applications hold of it stays good.
#[utoipa::path(
    post, path = "/licenses/{id}/remove-top-up", tag = "meters", request_body = RemovedTopUp, params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The top-up.", body = TopUp)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "NOT_FOUND"]))),
)]
pub(crate) async fn remove_top_up(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<RemovedTopUp>,
) -> Result<Answer<TopUp>, ApiError> {
    let license = named_as_seen(&api, &caller, &text, (seen, &request.bytes)).await?;
    let call = (&api, &caller, &*request.bytes);
    apply(call, |ledger| request.value.change(ledger, license)).await?;
    shown_top_up(&api, license, request.value.top_up.0)
}

/// A correction of the open period's use.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct LoweredUse {
    meter: MeterName,
    /// How much to take off: first from the overage, then from charged holds, then from the rest.
    by: Amount,
    reason: Reason,
}

impl LoweredUse {
    pub(crate) fn change(self, ledger: &Ledger, license: LicenseId) -> Checked {
        let meter = meter_named(ledger, license, self.meter)?;
        let (by, reason) = (self.by.0, self.reason.into());
        let change = MeterChange::Lower { by, reason };
        Ok(ChangeMeter { license, meter, change })
    }
}

/// Lower what a license has used of a meter in the open period. Closed periods never change.
#[utoipa::path(
    post, path = "/licenses/{id}/lower-use", tag = "meters", request_body = LoweredUse, params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The meter.", body = LicenseMeter)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "METER_NOT_FOUND"]))),
)]
pub(crate) async fn lower_use(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<LoweredUse>,
) -> Result<Answer<LicenseMeter>, ApiError> {
    let license = named_as_seen(&api, &caller, &text, (seen, &request.bytes)).await?;
    let call = (&api, &caller, &*request.bytes);
    let meter = apply(call, |ledger| request.value.change(ledger, license)).await?;
    shown_meter(&api, license, &meter)
}

/// A hold to release.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ReleasedHold {
    hold: id::HoldId,
}

/// End a hold without charging it, for example that of a lost computer. What it has spent and not reported is not
/// counted.
#[utoipa::path(
    post, path = "/licenses/{id}/release-hold", tag = "meters", request_body = ReleasedHold, params(("id" = String, Path, description = "The license's id.")),
    responses((status = 204, description = "The hold has ended.")),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "HOLD_NOT_FOUND"]))),
)]
pub(crate) async fn release_hold(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<ReleasedHold>,
) -> Result<StatusCode, ApiError> {
    let (license, Id(id)) = (named(&api, &caller, &text).await?, request.value.hold);
    let release = |ledger: &Ledger| {
        // The ledger decides about an unknown hold, so that a repeated call gets its stored answer.
        let meter = ledger.hold(id).map_or_default(|hold| hold.meter.clone());
        let change = MeterChange::ReleaseHold(id);
        Ok(ChangeMeter { license, meter, change })
    };
    apply((&api, &caller, &request.bytes), release).await?;
    Ok(StatusCode::NO_CONTENT)
}
