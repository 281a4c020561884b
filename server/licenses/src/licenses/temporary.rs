//! What a license has only until a date: extra seats, and its previous key.

use axum::extract::State;
use ledger::catalogue;
use ledger::command::Command;
use ledger::id::LicenseId;
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Json, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::{Resource, SeenVersion};
use usher_api::http::time::Timestamp;
use usher_api::time_zone::End;
use utoipa::ToSchema;

use super::view::{License, named, named_as_seen, shown};

/// Extra seats until a date.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewExtraSeats {
    /// The license's expected version. If the current version differs, the change fails with a conflict.
    if_version: Option<u32>,
    /// The number of seats in addition to the license's own or its plan's.
    #[schema(minimum = 1, maximum = 10_000_000)]
    seats: u32,
    /// When the extra seats end. A date without a time means its last moment in the vendor's time zone.
    #[schema(value_type = Timestamp)]
    until: End,
}

impl NewExtraSeats {
    pub(crate) fn command(&self, api: &Api, license: LicenseId) -> Command {
        let (seats, until, if_version) = (self.seats, self.until.at(&api.time_zone()), self.if_version);
        let extra = catalogue::ExtraSeats { license, seats, until };
        Command::SetExtraSeats { extra, if_version }
    }
}

/// Give a license extra seats until a date. They replace any existing extra seats, and end automatically.
#[utoipa::path(
    post, path = "/licenses/{id}/extra-seats", tag = "licenses", request_body = NewExtraSeats,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn set_extra_seats(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<NewExtraSeats>,
) -> Result<Resource<License>, ApiError> {
    let license = named_as_seen(&api, &caller, &text, (seen, &request.bytes)).await?;
    let command = request.value.command(&api, license);
    caller.change(&api, &request.bytes, command).await?;
    shown(&api, &caller, license)
}

/// End a license's extra seats now. Live sessions continue.
#[utoipa::path(
    post, path = "/licenses/{id}/end-extra-seats", tag = "licenses",
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn end_extra_seats(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: MaybeJson<Nothing>,
) -> Result<Resource<License>, ApiError> {
    let license = named_as_seen(&api, &caller, &text, (seen, &request.bytes)).await?;
    let command = Command::EndExtraSeats { license };
    caller.change(&api, &request.bytes, command).await?;
    shown(&api, &caller, license)
}

/// Stop accepting a license's previous key now. Live sessions continue.
#[utoipa::path(
    post, path = "/licenses/{id}/end-previous-key", tag = "licenses",
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn end_previous_key(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<Nothing>,
) -> Result<Resource<License>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let command = Command::EndPreviousKey { license };
    caller.change(&api, &request.bytes, command).await?;
    shown(&api, &caller, license)
}
