//! The vendor's branding. It can be read without authentication, because the sign-in page shows it.

use axum::extract::State;
use ledger::Ledger;
use ledger::catalogue::SetBranding;
use ledger::command::Command;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::auth::steps::Steps;
use usher_api::http::extract::{MaybeJson, NoQuery};
use usher_api::http::link::Link;
use usher_api::http::problem::ApiError;
use usher_api::http::resource::{Edit, Resource, SeenVersion};
use usher_api::http::text::{Colour, Name, Support, WebAddress};
use usher_node::documents::{self, ONLY, Transaction};
use usher_notices::branding::{Links, Logo};
use utoipa::ToSchema;

/// The vendor's branding in the shop, on the sign-in page, in the customer portal and in mails.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Branding {
    /// The vendor's display name.
    name: Option<String>,
    /// The colour of buttons and highlights, such as `#0b7a5e`.
    colour: Option<String>,
    /// The support contact: an e-mail address or an `https://` URL.
    support: Option<String>,
    /// The vendor's website.
    website_url: Option<String>,
    /// The vendor's terms of service.
    terms_url: Option<String>,
    /// The vendor's privacy policy.
    privacy_url: Option<String>,
    /// The path of the logo on this server.
    logo_url: Option<String>,
    /// Increases with every change except a change of the logo; 0 if the branding was never set.
    version: u32,
}

impl Branding {
    fn of(ledger: &Ledger, base_path: &str) -> Self {
        let (row, links) = (ledger.branding(), Links::of(ledger));
        Self {
            name: row.name.as_deref().map(str::to_owned),
            colour: row.colour.as_deref().map(str::to_owned),
            support: row.support.as_deref().map(str::to_owned),
            website_url: links.website_url,
            terms_url: links.terms_url,
            privacy_url: links.privacy_url,
            logo_url: Logo::of(ledger).map(|logo| format!("{base_path}{}", logo.path())),
            version: row.version,
        }
    }
}

/// The new branding. Omitting `name`, `colour` or `support` removes that value. Omitting a link keeps it, and `null`
/// removes it.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewBranding {
    /// The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
    if_version: Option<u32>,
    name: Option<Name>,
    colour: Option<Colour>,
    support: Option<Support>,
    #[serde(default)]
    #[schema(value_type = Option<WebAddress>)]
    website_url: Edit<Link>,
    #[serde(default)]
    #[schema(value_type = Option<WebAddress>)]
    terms_url: Edit<Link>,
    #[serde(default)]
    #[schema(value_type = Option<WebAddress>)]
    privacy_url: Edit<Link>,
}

pub(super) fn shown(api: &Api) -> Resource<Branding> {
    let base_path = api.base_path();
    let branding = api.cluster().ledger(|ledger| Branding::of(ledger, &base_path));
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
    put, path = "/branding", tag = "meta", request_body = NewBranding,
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
    let stored = api.cluster().ledger(|ledger| documents::get::<Links>(ledger, ONLY));
    let (before, revision) = stored.map_or_default(|stored| (stored.value, Some(stored.revision)));
    let mut links = before.clone();
    new.website_url.store(&mut links.website_url);
    new.terms_url.store(&mut links.terms_url);
    new.privacy_url.store(&mut links.privacy_url);
    let mut transaction = Transaction::default();
    if links != before {
        transaction
            .put(ONLY, revision, &links)
            .audit("set_branding_links", None);
    }
    let command = Command::SetBranding(SetBranding {
        if_version: seen.or(new.if_version),
        name: new.name.map(Into::into),
        colour: new.colour.map(Into::into),
        support: new.support.map(Into::into),
    });
    Steps::of(&api, &caller, &request.bytes)
        .extended(command, transaction)
        .await?;
    Ok(shown(&api))
}
