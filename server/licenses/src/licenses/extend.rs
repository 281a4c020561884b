//! Changes the end of a license: to a date, or by a duration.

use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::LicenseId;
use ledger::outcome::Kind;
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::clocks::today_is_unknown;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::{Edit, Resource};
use usher_api::http::text::Handle;
use usher_api::http::time::Timestamp;
use usher_api::time_zone::{self, End};
use utoipa::ToSchema;

use super::change::apply_to_current;
use super::view::{License, named};

/// A new end. Give one of the two fields.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Extension {
    /// When the license expires; `null` means never. The new end can be earlier than the current one. A date without a
    /// time means its last moment in the vendor's time zone.
    #[serde(default)]
    #[schema(value_type = Option<Timestamp>)]
    expires_at: Edit<End>,
    /// A duration such as `1y`, `6mo` or `30d`. It counts from the current end, or from now if that has passed. The end
    /// of a month stays the end of a month.
    by: Option<Handle>,
}

/// Change when a license expires: to a later or earlier date, or by a duration.
#[utoipa::path(
    post, path = "/licenses/{id}/extend", tag = "licenses", request_body = Extension,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn extend_license(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<Extension>,
) -> Result<Resource<License>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let command = || match (&request.value.expires_at, &request.value.by) {
        (Edit::Keep, None) => Err(ApiError::field(
            "expires_at",
            "missing; give a date, null for no end, or `by`",
        )),
        (Edit::Keep, Some(by)) => Ok((api.cluster().ledger(|ledger| renewal(&api, ledger, license, by))?, true)),
        (_, Some(_)) => Err(ApiError::field("by", "give this or `expires_at`, not both")),
        (end, None) => {
            let expires_at = end.clone().apply(None).map(|end| end.at(&api.time_zone()));
            Ok((Command::ExtendLicense { license, expires_at }, false))
        }
    };
    apply_to_current(&api, caller, &request.bytes, license, command).await
}

fn renewal(api: &Api, ledger: &Ledger, id: LicenseId, by: &str) -> Result<Command, ApiError> {
    let refuse = |fault| ApiError::field("by", format!("it {fault}"));
    let by = pasted::term(by).map_err(refuse)?;
    let license = ledger.license(id).ok_or_else(|| not_found(Kind::License))?;
    let Some(end) = license.expires_at else {
        let problem = match ledger.dates(id).term {
            Some(_) => "the license's term starts with its first use; extend it afterwards, or give it an end date",
            None => "the license never ends; to limit it, give it an end date",
        };
        return Err(ApiError::field("by", problem));
    };
    if let Some(problem) = today_is_unknown(api, ledger) {
        return Err(ApiError::field("by", problem));
    }
    let end = pasted::after(Timestamp(end.max(ledger.at())).into(), by, &time_zone::of(ledger)).map_err(refuse)?;
    Ok(Command::RenewLicense {
        license: id,
        if_version: license.version,
        expires_at: Timestamp::try_from(end).map_err(ApiError::internal)?.0,
    })
}
