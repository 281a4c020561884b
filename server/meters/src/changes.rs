//! What staff change: a license's own allowance, its top-ups, its count and its holds.

use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use axum::http::StatusCode;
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
use usher_api::http::text::{Reason, Reference};
use usher_api::http::time::Timestamp;
use usher_api::time_zone::End;
use usher_licenses::licenses::view::named;
use utoipa::ToSchema;

use crate::license::{LicenseMeter, TopUp};

/// One meter of one license, and the call that changes it.
struct Target<'a> {
    api: &'a Api,
    caller: &'a Caller,
    license: LicenseId,
    meter: Arc<str>,
}

impl<'a> Target<'a> {
    /// Finds the meter that a request names.
    async fn named(
        api: &'a Api,
        caller: &'a Caller,
        license: &str,
        MeterName(meter): MeterName,
    ) -> Result<Self, ApiError> {
        let license = named(api, caller, license).await?;
        let names: Vec<_> = (api.cluster()).ledger(|ledger| ledger.meters_of(license).map(|it| it.0.clone()).collect());
        let problem = match names.join(", ") {
            _ if names.contains(&meter) => {
                return Ok(Self {
                    api,
                    caller,
                    license,
                    meter,
                });
            }
            all if all.is_empty() => {
                "the license's plan has no meters; add one with `usher plan update --meter`".to_owned()
            }
            all => format!("the license's plan has no meter {meter}; it has {all}"),
        };
        Err(ApiError::field("meter", problem))
    }

    async fn change(&self, content: &[u8], change: MeterChange) -> Result<(), ApiError> {
        let (license, meter) = (self.license, Arc::clone(&self.meter));
        let command = Command::ChangeMeter(Box::new(ChangeMeter { license, meter, change }));
        self.caller.change(self.api, content, command).await.map(drop)
    }

    fn meter(&self) -> Result<Answer<LicenseMeter>, ApiError> {
        let meter = (self.api.cluster()).ledger(|ledger| LicenseMeter::of(ledger, self.license, &self.meter));
        meter.map(Answer).ok_or_else(|| not_found(Kind::Meter))
    }

    fn top_up(&self, id: TopUpId) -> Result<Answer<TopUp>, ApiError> {
        let row = (self.api.cluster()).ledger(|ledger| Some(TopUp::of(ledger, ledger.top_up(self.license, id)?)));
        row.map(Answer).ok_or_else(|| not_found(Kind::TopUp))
    }

    /// Refuses a change that has no effect because the license is granted to a site.
    fn check_served_here(&self) -> Result<(), ApiError> {
        if self.api.cluster().ledger(|ledger| ledger.is_at_site(self.license)) {
            let problem = "the license is granted to a site, which counts no limited meters; make this one unlimited";
            return Err(ApiError::field("meter", problem));
        }
        Ok(())
    }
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

/// Set a license's own allowance of a meter. What the period has used stays.
#[utoipa::path(
    post, path = "/licenses/{id}/allowance", tag = "meters", request_body = NewAllowance, params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The meter.", body = LicenseMeter)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "METER_NOT_FOUND"]))),
)]
pub(crate) async fn set_allowance(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<NewAllowance>,
) -> Result<Answer<LicenseMeter>, ApiError> {
    let new = request.value;
    let target = Target::named(&api, &caller, &text, new.meter).await?;
    let own = match (new.allowance, new.unlimited) {
        (Some(_), true) => return Err(ApiError::field("allowance", "give this or `unlimited`, not both")),
        (Some(Amount(amount)), false) => target
            .check_served_here()
            .map(|()| Some(OwnAllowance::Amount(amount)))?,
        (None, unlimited) => unlimited.then_some(OwnAllowance::Unlimited),
    };
    target.change(&request.bytes, MeterChange::Allowance(own)).await?;
    target.meter()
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

/// Add a top-up to a license. Repeating the call is safe.
#[utoipa::path(
    post, path = "/licenses/{id}/top-ups", tag = "meters", request_body = NewTopUp, params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The top-up with this reference.", body = TopUp)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "METER_NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn add_top_up(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<NewTopUp>,
) -> Result<Answer<TopUp>, ApiError> {
    let new = request.value;
    let target = Target::named(&api, &caller, &text, new.meter).await?;
    let id = TopUpId::of(&target.meter, &new.reference);
    if target.top_up(id).is_err() {
        let meter = api
            .cluster()
            .ledger(|ledger| ledger.meter(target.license, &target.meter));
        if meter.is_some_and(|meter| meter.allowance.is_none()) {
            return Err(ApiError::field(
                "meter",
                "it is unlimited for this license, so a top-up would have no effect",
            ));
        }
        target.check_served_here()?;
    }
    let change = MeterChange::TopUp {
        amount: new.amount.0,
        reference: new.reference.into(),
        until: new.until.map(|end| end.at(&api.time_zone())),
    };
    target.change(&request.bytes, change).await?;
    target.top_up(id)
}

/// A top-up to remove.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct RemovedTopUp {
    top_up: id::TopUpId,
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
    InPath(text): InPath,
    request: Json<RemovedTopUp>,
) -> Result<Answer<TopUp>, ApiError> {
    let (license, Id(id)) = (named(&api, &caller, &text).await?, request.value.top_up);
    let meter = api
        .cluster()
        .ledger(|ledger| Some(ledger.top_up(license, id)?.meter.clone()));
    let meter = meter.ok_or_else(|| not_found(Kind::TopUp))?;
    let target = Target {
        api: &api,
        caller: &caller,
        license,
        meter,
    };
    target.change(&request.bytes, MeterChange::RemoveTopUp(id)).await?;
    target.top_up(id)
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

/// Lower what a license has used of a meter in the open period. Closed periods never change.
#[utoipa::path(
    post, path = "/licenses/{id}/lower-use", tag = "meters", request_body = LoweredUse, params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The meter.", body = LicenseMeter)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "METER_NOT_FOUND"]))),
)]
pub(crate) async fn lower_use(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<LoweredUse>,
) -> Result<Answer<LicenseMeter>, ApiError> {
    let LoweredUse { meter, by, reason } = request.value;
    let target = Target::named(&api, &caller, &text, meter).await?;
    let change = MeterChange::Lower {
        by: by.0,
        reason: reason.into(),
    };
    target.change(&request.bytes, change).await?;
    target.meter()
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
    let meter = api.cluster().ledger(|ledger| Some(ledger.hold(id)?.meter.clone()));
    // The ledger decides about an unknown hold, so that a repeated call gets its stored answer.
    let target = Target {
        api: &api,
        caller: &caller,
        license,
        meter: meter.unwrap_or_default(),
    };
    target.change(&request.bytes, MeterChange::ReleaseHold(id)).await?;
    Ok(StatusCode::NO_CONTENT)
}
