//! Gets and sets the vendor's time zone.

use axum::extract::State;
use jiff::tz::TimeZone;
use ledger::Ledger;
use ledger::id::Seq;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::document::expected;
use usher_api::http::extract::{Json, NoQuery};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::{Resource, SeenVersion};
use usher_api::time_zone::{self, StoredZone};
use usher_node::documents::{self, ONLY, Transaction};
use utoipa::ToSchema;

/// The time zone for dates without a time. It applies to the start and end of a license, and to the end of extra seats,
/// of a previous key and of a trial. Times without an offset, and `updates_until`, are always in UTC.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct VendorTimeZone {
    /// A name of the IANA database. The default is `UTC`.
    #[schema(pattern = r"^\s*[A-Za-z0-9_/+-]{1,64}\s*$", examples("America/Los_Angeles"))]
    time_zone: String,
}

fn name(zone: &TimeZone) -> String {
    zone.iana_name().unwrap_or("UTC").to_owned()
}

/// The version of the setting, and the revision of its document.
fn stored(ledger: &Ledger) -> (u32, Option<Seq>) {
    documents::get::<StoredZone>(ledger, ONLY).map_or((0, None), |stored| (stored.value.version, Some(stored.revision)))
}

fn shown(api: &Api) -> Resource<VendorTimeZone> {
    api.cluster().ledger(|ledger| {
        let time_zone = name(&time_zone::of(ledger));
        Resource::at_version(VendorTimeZone { time_zone }, stored(ledger).0)
    })
}

/// Get the vendor's time zone.
#[utoipa::path(
    get, path = "/time-zone", tag = "licenses",
    responses((status = 200, description = "The time zone.", body = VendorTimeZone)),
)]
pub(crate) async fn get_time_zone(State(api): State<Api>, _: Caller, _: NoQuery) -> Resource<VendorTimeZone> {
    shown(&api)
}

/// Set the vendor's time zone. Existing licenses keep their start and end.
#[utoipa::path(
    put, path = "/time-zone", tag = "licenses", request_body = VendorTimeZone,
    responses((status = 200, description = "The time zone.", body = VendorTimeZone)),
)]
pub(crate) async fn set_time_zone(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    request: Json<VendorTimeZone>,
) -> Result<Resource<VendorTimeZone>, ApiError> {
    let unknown = "no time zone has this name; give one such as America/Los_Angeles, Europe/Berlin or UTC";
    let zone = time_zone::named(pasted::name(&request.value.time_zone));
    let (version, revision) = api.cluster().ledger(stored);
    let new = StoredZone {
        name: name(&zone.ok_or_else(|| ApiError::field("time_zone", unknown))?),
        version: version + 1,
    };
    let mut transaction = Transaction::default();
    transaction
        .put(ONLY, expected(seen, version, revision), &new)
        .audit("set_time_zone", Some(&new.name));
    caller.commit(&api, &request.bytes, transaction).await?;
    Ok(shown(&api))
}
