//! The vendor's branding. It can be read without authentication, because the sign-in page shows it.

use axum::extract::State;
use licensing::branding::Branding as Row;
use licensing::command::{Command, SetBranding};
use licensing::ledger::Ledger;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{MaybeJson, NoQuery};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::{Resource, SeenVersion};
use usher_api::http::text::{Colour, Name, Support};
use utoipa::ToSchema;

/// The vendor's branding on the sign-in page and in the customer portal.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Branding {
    /// The vendor's display name.
    name: Option<String>,
    /// The colour of buttons and highlights, such as `#0b7a5e`.
    colour: Option<String>,
    /// The support contact: an e-mail address or an `https://` URL.
    support: Option<String>,
    /// Increases with every change; 0 if the branding was never set.
    version: u32,
}

impl Branding {
    fn of(row: &Row) -> Self {
        Self {
            name: row.name.as_deref().map(str::to_owned),
            colour: row.colour.as_deref().map(str::to_owned),
            support: row.support.as_deref().map(str::to_owned),
            version: row.version,
        }
    }
}

/// The new branding. It replaces the existing one completely: missing members are removed.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewBranding {
    /// The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
    if_version: Option<u32>,
    name: Option<Name>,
    colour: Option<Colour>,
    support: Option<Support>,
}

fn shown(api: &Api) -> Resource<Branding> {
    let branding = Branding::of(&api.cluster().ledger(Ledger::branding));
    let version = branding.version;
    Resource::at_version(branding, version)
}

/// Get the branding. Requires no authentication, and works without a quorum.
#[utoipa::path(
    get, path = "/branding", tag = "meta",
    responses((status = 200, description = "The branding.", body = Branding)),
)]
pub(crate) async fn get_branding(State(api): State<Api>, _: NoQuery) -> Resource<Branding> {
    shown(&api)
}

/// Set the branding.
#[utoipa::path(
    put, path = "/branding", tag = "meta", request_body = NewBranding, security(("api_token" = [])),
    responses((status = 200, description = "The updated branding.", body = Branding)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn set_branding(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    request: MaybeJson<NewBranding>,
) -> Result<Resource<Branding>, ApiError> {
    let new = request.value;
    let command = Command::SetBranding(SetBranding {
        if_version: seen.or(new.if_version),
        name: new.name.map(Into::into),
        colour: new.colour.map(Into::into),
        support: new.support.map(Into::into),
    });
    caller.change(&api, &request.bytes, command).await?;
    Ok(shown(&api))
}
