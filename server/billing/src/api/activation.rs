//! What a customer's members need to start: the download link, the activation text, and the key or whom to ask for it.

use axum::extract::State;
use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{DocumentId, LicenseId};
use ledger::outcome::Kind;
use ledger::people::Role;
use serde::{Deserialize, Serialize};
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, Json, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::Resource;
use usher_licenses::catalogue::activation::Activation;
use usher_licenses::licenses::view::named;
use usher_node::documents::{self, Document, Transaction};
use utoipa::ToSchema;

use super::account::audit_request;
use super::connection::conflict;
use super::state::BillingApi;
use crate::key;

/// The maximum number of team admins in a response.
const ADMINS_MAX: usize = 3;

/// A marker document. While it exists, the members of a license's customer may see the license key.
#[derive(Serialize, Deserialize)]
struct SharedKey {}

impl Document for SharedKey {
    const COLLECTION: Collection = Collection::named("shared_keys");
}

impl SharedKey {
    const fn id(license: LicenseId) -> DocumentId {
        DocumentId::from_bytes(*license.as_bytes())
    }

    fn exists(ledger: &Ledger, license: LicenseId) -> bool {
        documents::exists::<Self>(ledger, Self::id(license))
    }
}

fn may_see_key(ledger: &Ledger, caller: &Caller, license: LicenseId) -> bool {
    match caller.role() {
        Role::Owner | Role::Operator | Role::Support | Role::MemberAdmin(_) => true,
        Role::Member(_) => SharedKey::exists(ledger, license),
        Role::Auditor => false,
    }
}

/// How to start using a license.
#[derive(Serialize, ToSchema)]
pub(crate) struct LicenseActivation {
    /// Where to download the product.
    download_url: Option<String>,
    /// Instructions for using the key. `{key}` is a placeholder for the key.
    activation_text: String,
    /// The vendor's own page for renewals and more seats.
    renewal_url: Option<String>,
    /// Whether the caller can get the key with `show-key`.
    can_show_key: bool,
    /// Whether members may see the key. This has an effect only if the key can be shown again.
    key_shared: bool,
    /// Whom to ask for the key: up to three team admins who have signed in, the earliest first.
    admins: Vec<TeamAdmin>,
}

/// A person who manages a customer's team.
#[derive(Serialize, ToSchema)]
pub(crate) struct TeamAdmin {
    name: String,
    email: String,
}

fn shown(api: &BillingApi, caller: &Caller, id: LicenseId) -> Result<Resource<LicenseActivation>, ApiError> {
    let view = |ledger: &Ledger| {
        let license = ledger.license(id)?;
        let product = ledger.product(ledger.plan(license.plan)?.product)?;
        let activation = Activation::of(ledger, product.id);
        let mut admins: Vec<_> = ledger
            .people_of(license.customer)
            .filter(|person| matches!(person.role, Role::MemberAdmin(_)))
            .filter(|person| person.disabled_at.is_none() && person.signed_in_at.is_some())
            .collect();
        admins.sort_by_key(|person| person.created_at);
        let admins = admins.into_iter().take(ADMINS_MAX).map(|person| TeamAdmin {
            name: person.name.to_string(),
            email: person.email.to_string(),
        });
        Some(LicenseActivation {
            activation_text: activation.text_for(product),
            download_url: activation.download_url,
            renewal_url: product.renewal_url.as_deref().map(str::to_owned),
            can_show_key: may_see_key(ledger, caller, id) && key::current(api.lookup(), ledger, id).is_some(),
            key_shared: SharedKey::exists(ledger, id),
            admins: admins.collect(),
        })
    };
    let view = api.cluster().ledger(view);
    view.map(Resource::plain).ok_or_else(|| not_found(Kind::License))
}

/// Get the download link and the activation text of a license, and how the caller gets its key.
#[utoipa::path(
    get, path = "/licenses/{id}/activation", tag = "licenses",
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "How to start.", body = LicenseActivation)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn get_license_activation(
    State(api): State<BillingApi>,
    caller: Caller,
    InPath(text): InPath,
) -> Result<Resource<LicenseActivation>, ApiError> {
    shown(&api, &caller, named(&api, &caller, &text).await?)
}

/// The key of a sold license.
#[derive(Serialize, ToSchema)]
pub(crate) struct ShownKey {
    key: String,
}

/// Show the key of a trial or a sold license. A sold license's key can be shown only until it is rotated. Members see
/// the key only if it is shared. The audit log records the call.
#[utoipa::path(
    post, path = "/licenses/{id}/show-key", tag = "billing",
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The key.", body = ShownKey)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn show_license_key(
    State(api): State<BillingApi>,
    caller: Caller,
    InPath(text): InPath,
    _: MaybeJson<Nothing>,
) -> Result<Resource<ShownKey>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let (key, may_see) = api.cluster().ledger(|ledger| {
        let key = key::current(api.lookup(), ledger, license);
        (key, may_see_key(ledger, &caller, license))
    });
    let key = key.ok_or_else(shown_once)?;
    if !may_see {
        let detail = "This key is not shared with members. Ask a team admin for it.";
        return Err(ApiError::new(Code::Forbidden, detail));
    }
    audit_request(&api, &caller, "show_license_key", &license.to_string(), b"").await?;
    Ok(Resource::plain(ShownKey {
        key: key.reveal().to_owned(),
    }))
}

fn shown_once() -> ApiError {
    conflict("This key was shown only once. Get it from the person who received it.")
}

/// Who may see a key.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct KeySharing {
    /// Whether all members of the customer may see the key. Members who have seen it can still use it after sharing
    /// ends.
    shared: bool,
}

/// Allow or forbid that members see the key of a sold license.
#[utoipa::path(
    post, path = "/licenses/{id}/share-key", tag = "billing", request_body = KeySharing,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "How to start.", body = LicenseActivation)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn share_license_key(
    State(api): State<BillingApi>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<KeySharing>,
) -> Result<Resource<LicenseActivation>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let (id, subject) = (SharedKey::id(license), license.to_string());
    let (stored, key) = api.cluster().ledger(|ledger| {
        let key = key::current(api.lookup(), ledger, license);
        (documents::get::<SharedKey>(ledger, id), key)
    });
    let mut transaction = Transaction::default();
    match (request.value.shared, stored) {
        (true, None) => {
            key.ok_or_else(shown_once)?;
            transaction
                .put(id, None, &SharedKey {})
                .audit("share_license_key", Some(&subject))
        }
        (false, Some(stored)) => transaction.delete(&stored).audit("unshare_license_key", Some(&subject)),
        _ => return shown(&api, &caller, license),
    };
    caller.commit(&api, &request.bytes, transaction).await?;
    shown(&api, &caller, license)
}
