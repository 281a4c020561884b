//! The preview of a change of a license's meter.

use axum::Json as Answer;
use axum::extract::State;
use ledger::command::Command;
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::only_change;
use usher_licenses::licenses::view::named;
use usher_licenses::preview::license::LicensePreview;
use usher_licenses::preview::losses::Detail;
use utoipa::ToSchema;

use crate::changes::{LoweredUse, NewAllowance, NewTopUp, RemovedTopUp};

/// The change to preview. Give exactly one member, with the body of the call that makes the change.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PreviewedMeterChange {
    allowance: Option<NewAllowance>,
    lower_use: Option<LoweredUse>,
    top_up: Option<NewTopUp>,
    remove_top_up: Option<RemovedTopUp>,
}

/// Show what a change of a meter would do to a license. Nothing is changed.
#[utoipa::path(
    post, path = "/licenses/{id}/meters/preview", tag = "meters", request_body = PreviewedMeterChange,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The license before and after the change.", body = LicensePreview)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "METER_NOT_FOUND", "NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn preview_meter_change(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<PreviewedMeterChange>,
) -> Result<Answer<LicensePreview>, ApiError> {
    let (license, given) = (named(&api, &caller, &text).await?, request.value);
    let changes = api.cluster().ledger(|ledger| {
        [
            given.allowance.map(|it| it.change(ledger, license)),
            given.lower_use.map(|it| it.change(ledger, license)),
            given.top_up.map(|it| it.change(ledger, license)),
            given.remove_top_up.map(|it| it.change(ledger, license)),
        ]
    });
    let command = Command::ChangeMeter(Box::new(only_change(changes, "allowance")??));
    LicensePreview::of(&api, &caller, license, &command, Detail::All).map(Answer)
}
