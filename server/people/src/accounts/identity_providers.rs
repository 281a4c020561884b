//! Identity providers (OpenID Connect, Google, GitHub).

use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::ProviderId;
use ledger::outcome::Kind;
use ledger::people::{
    CreateIdentityProvider, IdentityProvider as Row, ProviderKind, ProviderTerms, SetProvider, UpdateIdentityProvider,
};
use ledger::write::Write;
use pasted::name;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Json, MaybeJson, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::page::{Limit, Page, fill};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::{Edit, Resource, SeenVersion, given};
use usher_api::http::text::{Audience, ClientId, Handle, IssuerUrl, Name, ScopeName};
use usher_api::http::time::Timestamp;
use usher_node::cipher::Cipher;
use usher_node::http_client::Address;
use usher_node::keyed_hash::LookupKey;
use utoipa::{IntoParams, ToSchema};

use super::person::customer;
use super::secret_text::{ClientSecretText, KeySetText};
use super::sign_in::callback_url;
use crate::identity::github::GITHUB;
use crate::identity::issuer::GOOGLE;
use crate::identity::providers::DISCOVERY;
use crate::state::PeopleApi;

/// The protocol of a provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum IdentityProviderKind {
    /// OpenID Connect, configured by the issuer's discovery document.
    Oidc,
    /// Google, with OpenID Connect.
    Google,
    /// GitHub or GitHub Enterprise.
    Github,
}

impl From<ProviderKind> for IdentityProviderKind {
    fn from(kind: ProviderKind) -> Self {
        match kind {
            ProviderKind::Oidc | ProviderKind::OidcWithTrustedEmail => Self::Oidc,
            ProviderKind::Google => Self::Google,
            ProviderKind::GitHub => Self::Github,
        }
    }
}

impl From<IdentityProviderKind> for ProviderKind {
    fn from(kind: IdentityProviderKind) -> Self {
        match kind {
            IdentityProviderKind::Oidc => Self::Oidc,
            IdentityProviderKind::Google => Self::Google,
            IdentityProviderKind::Github => Self::GitHub,
        }
    }
}

/// An identity provider, without its secret.
#[allow(clippy::struct_excessive_bools, reason = "they are independent settings")]
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct IdentityProvider {
    id: id::ProviderId,
    /// The display name on the sign-in button. Unique.
    name: String,
    kind: IdentityProviderKind,
    /// The issuer URL. It cannot be changed.
    issuer: String,
    /// This server's client ID at the provider. Without it, people cannot sign in with this provider.
    client_id: Option<String>,
    /// Whether a client secret is stored. The secret is never shown.
    has_secret: bool,
    /// The scopes to request at sign-in.
    scopes: Vec<String>,
    /// Whether to create a customer account for unknown users when they sign in.
    self_registration: bool,
    /// Whether the provider's tokens are accepted as `jwt_token` when a seat is acquired.
    accept_on_acquire: bool,
    /// The audience (`aud`) that tokens in an acquire must have.
    audience: Option<String>,
    /// Whether the e-mail addresses of all the provider's accounts count as verified.
    trust_email: bool,
    /// The provider's public keys, if they are configured here instead of fetched.
    #[schema(value_type = Option<Object>)]
    keys: Option<Value>,
    /// The only customer on whose licenses the provider's tokens are accepted. Omitted if they are accepted for all
    /// customers.
    #[serde(skip_serializing_if = "Option::is_none")]
    customer: Option<id::CustomerId>,
    /// The name of `customer`.
    #[serde(skip_serializing_if = "Option::is_none")]
    customer_name: Option<String>,
    /// The token claim that lists the user's groups. Omitted if none is set.
    #[serde(skip_serializing_if = "Option::is_none")]
    groups_claim: Option<String>,
    /// The redirect URI to register at the provider.
    redirect_uri: String,
    created_at: Timestamp,
    /// Starts at 1 and increases with every change. Also sent as `ETag`.
    version: u32,
}

impl IdentityProvider {
    fn of(ledger: &Ledger, provider: &Row, redirect_uri: String) -> Self {
        let customer = ledger.provider_customer(provider.id);
        let terms = &provider.terms;
        let text = |text: &Option<Arc<str>>| text.as_deref().map(str::to_owned);
        Self {
            id: Id(provider.id),
            name: provider.name.to_string(),
            kind: provider.kind.into(),
            issuer: provider.issuer.to_string(),
            client_id: text(&terms.client_id),
            has_secret: provider.client_secret.is_some(),
            scopes: terms.scopes.iter().map(ToString::to_string).collect(),
            self_registration: terms.self_registration,
            accept_on_acquire: terms.accept_on_acquire,
            audience: text(&terms.audience),
            trust_email: provider.kind == ProviderKind::OidcWithTrustedEmail,
            keys: terms.keys.as_deref().and_then(|keys| serde_json::from_str(keys).ok()),
            customer: customer.map(Id),
            customer_name: customer.and_then(|id| Some(ledger.customer(id)?.name.to_string())),
            groups_claim: ledger.groups_claim(provider.id).map(str::to_owned),
            redirect_uri,
            created_at: Timestamp(provider.created_at),
            version: provider.version,
        }
    }
}

/// An identity provider to add.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewIdentityProvider {
    name: Name,
    kind: IdentityProviderKind,
    /// The issuer URL, as in the provider's tokens. Optional for Google and GitHub.
    issuer: Option<IssuerUrl>,
    /// This server's client ID at the provider.
    client_id: Option<ClientId>,
    /// The client secret. It is stored encrypted and never shown.
    client_secret: Option<ClientSecretText>,
    /// The scopes to request at sign-in. The default depends on `kind`.
    #[serde(default, deserialize_with = "given")]
    #[schema(value_type = Vec<ScopeName>, required = false, max_items = 16)]
    scopes: Option<Vec<ScopeName>>,
    /// Whether to create a customer account for unknown users when they sign in.
    #[serde(default)]
    self_registration: bool,
    /// Whether the provider's tokens are accepted as `jwt_token` when a seat is acquired.
    #[serde(default)]
    accept_on_acquire: bool,
    /// The audience (`aud`) that tokens in an acquire must have. Required with `accept_on_acquire`.
    audience: Option<Audience>,
    /// The provider's public keys as a JSON Web Key Set, if this server cannot fetch them.
    keys: Option<KeySetText>,
    /// Whether the addresses of all accounts count as verified, even if the provider does not say so. Only for `oidc`.
    /// Use it only if the provider's users cannot choose their own address.
    #[serde(default)]
    trust_email: bool,
    /// The id or reference of the only customer on whose licenses the provider's tokens are accepted. Such a provider
    /// has no `client_id`, and nobody can sign in with it. The customer cannot be changed.
    customer: Option<Handle>,
    /// The token claim that lists the user's groups, for the rules of licenses.
    groups_claim: Option<Name>,
}

/// Changes to an identity provider. Omitted fields are not changed.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct IdentityProviderChange {
    /// The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
    if_version: Option<u32>,
    name: Option<Name>,
    /// This server's client ID at the provider. `null` removes it; people can then no longer sign in with this
    /// provider.
    #[serde(default)]
    #[schema(value_type = Option<ClientId>)]
    client_id: Edit<ClientId>,
    /// The client secret. `null` removes it.
    #[serde(default)]
    #[schema(value_type = Option<ClientSecretText>)]
    client_secret: Edit<ClientSecretText>,
    /// The scopes to request at sign-in.
    #[serde(default, deserialize_with = "given")]
    #[schema(value_type = Vec<ScopeName>, required = false, max_items = 16)]
    scopes: Option<Vec<ScopeName>>,
    /// Whether to create a customer account for unknown users when they sign in.
    #[serde(default, deserialize_with = "given")]
    #[schema(value_type = bool, required = false)]
    self_registration: Option<bool>,
    /// Whether the provider's tokens are accepted as `jwt_token` when a seat is acquired.
    #[serde(default, deserialize_with = "given")]
    #[schema(value_type = bool, required = false)]
    accept_on_acquire: Option<bool>,
    /// The audience (`aud`) that tokens in an acquire must have. `null` removes it.
    #[serde(default)]
    #[schema(value_type = Option<Audience>)]
    audience: Edit<Audience>,
    /// The provider's public keys, if this server cannot fetch them. `null` removes them, and they are fetched again.
    #[serde(default)]
    #[schema(value_type = Option<KeySetText>)]
    keys: Edit<KeySetText>,
    /// Whether the addresses of all accounts count as verified. Only for `oidc`. Linked accounts stay linked.
    #[serde(default, deserialize_with = "given")]
    #[schema(value_type = bool, required = false)]
    trust_email: Option<bool>,
    /// The token claim that lists the user's groups. `null` removes it.
    #[serde(default)]
    #[schema(value_type = Option<Name>)]
    groups_claim: Edit<Name>,
}

impl IdentityProviderChange {
    /// Applies the change to existing settings.
    fn apply(&mut self, terms: ProviderTerms) -> ProviderTerms {
        ProviderTerms {
            client_id: edited(&mut self.client_id, terms.client_id),
            scopes: self.scopes.take().map_or(terms.scopes, texts),
            self_registration: self.self_registration.unwrap_or(terms.self_registration),
            accept_on_acquire: self.accept_on_acquire.unwrap_or(terms.accept_on_acquire),
            audience: edited(&mut self.audience, terms.audience),
            keys: edited(&mut self.keys, terms.keys),
        }
    }
}

fn edited<T: Into<Arc<str>>>(edit: &mut Edit<T>, before: Option<Arc<str>>) -> Option<Arc<str>> {
    match std::mem::take(edit) {
        Edit::Keep => before,
        Edit::Clear => None,
        Edit::Set(value) => Some(value.into()),
    }
}

fn texts(scopes: Vec<ScopeName>) -> Vec<Arc<str>> {
    scopes.into_iter().map(Into::into).collect()
}

/// Pagination of the list of identity providers.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct IdentityProviderQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(value_type = Option<id::ProviderId>)]
    cursor: Option<id::ProviderId>,
}

/// The encryption of client secrets.
pub(crate) fn secret_cipher(lookup: &LookupKey) -> Cipher {
    Cipher::new(lookup, b"client secret")
}

fn encrypt_secret(api: &Api, provider: ProviderId, secret: &ClientSecretText) -> Arc<[u8]> {
    let cipher = secret_cipher(api.lookup());
    cipher
        .encrypt(provider.as_bytes(), secret.0.as_bytes(), api.draw())
        .into()
}

/// Finds a provider by id or name. Includes everything that was acknowledged before the call.
pub(super) async fn named(api: &Api, text: &str) -> Result<Row, ApiError> {
    api.cluster().barrier().await?;
    let find = |ledger: &Ledger| {
        let by_id = name(text).parse().ok().and_then(|id| ledger.identity_provider(id));
        by_id.or_else(|| ledger.identity_provider_by_name(text)).cloned()
    };
    api.cluster()
        .ledger(find)
        .ok_or_else(|| not_found(Kind::IdentityProvider))
}

fn shown(api: &Api, id: ProviderId) -> Result<Resource<IdentityProvider>, ApiError> {
    let redirect_uri = callback_url(&api.own_url());
    let show = |ledger: &Ledger| {
        let provider = ledger.identity_provider(id)?;
        Some(Resource::at_version(
            IdentityProvider::of(ledger, provider, redirect_uri),
            provider.version,
        ))
    };
    api.cluster()
        .ledger(show)
        .ok_or_else(|| not_found(Kind::IdentityProvider))
}

/// The issuer of a new provider. Google and GitHub have a default.
fn issuer(kind: IdentityProviderKind, given: Option<IssuerUrl>) -> Result<Arc<str>, ApiError> {
    let given: Option<Arc<str>> = given.map(Into::into);
    let issuer = match (kind, given) {
        (IdentityProviderKind::Google, None) => GOOGLE.into(),
        // A mock of Google on loopback is allowed, for development and tests.
        (IdentityProviderKind::Google, Some(other))
            if &*other != GOOGLE && !Address::parse(&other).is_ok_and(|address| address.is_here()) =>
        {
            return Err(ApiError::field("issuer", format!("Google's is {GOOGLE}; leave it out")));
        }
        (IdentityProviderKind::Github, None) => GITHUB.into(),
        (IdentityProviderKind::Oidc, None) => {
            return Err(ApiError::field("issuer", "missing; give the provider's issuer URL"));
        }
        (_, Some(given)) => given,
    };
    if issuer.contains(['?', '#']) {
        return Err(ApiError::field("issuer", "expected a URL without a query or fragment"));
    }
    if let Some(meant) = issuer.trim_end_matches('/').strip_suffix(DISCOVERY) {
        let problem =
            format!("this is the address of the discovery document; give the issuer, which is probably {meant}");
        return Err(ApiError::field("issuer", problem));
    }
    match Address::parse(&issuer) {
        Ok(_) => Ok(issuer),
        Err(failed) => Err(ApiError::field("issuer", failed.to_string())),
    }
}

/// The protocol of a new provider.
fn protocol(new: &NewIdentityProvider) -> Result<ProviderKind, ApiError> {
    match (new.trust_email, new.kind) {
        (false, kind) => Ok(kind.into()),
        (true, IdentityProviderKind::Oidc) => Ok(ProviderKind::OidcWithTrustedEmail),
        (true, _) => Err(ApiError::field("trust_email", "only for the kind `oidc`")),
    }
}

fn default_scopes(kind: IdentityProviderKind) -> Vec<Arc<str>> {
    let scopes: &[&str] = match kind {
        IdentityProviderKind::Oidc | IdentityProviderKind::Google => &["openid", "email", "profile"],
        IdentityProviderKind::Github => &["read:user", "user:email"],
    };
    scopes.iter().map(|scope| Arc::from(*scope)).collect()
}

/// List identity providers, in id order.
#[utoipa::path(
    get, path = "/identity-providers", tag = "people", params(IdentityProviderQuery),
    responses((status = 200, description = "A page of identity providers.", body = Page<IdentityProvider>)),
)]
pub(crate) async fn list_identity_providers(
    State(api): State<PeopleApi>,
    _: Caller,
    Query(query): Query<IdentityProviderQuery>,
) -> Result<Answer<Page<IdentityProvider>>, ApiError> {
    let redirect_uri = callback_url(&api.own_url());
    let page = fill(
        &api,
        query.limit,
        query.cursor.map(|Id(id)| id),
        |id| id.to_string(),
        |ledger, after, filling| {
            let _ = ledger.identity_providers(after).try_for_each(|provider| {
                let item = IdentityProvider::of(ledger, provider, redirect_uri.clone());
                filling.look_at(provider.id, Some(item))
            });
        },
    );
    page.await.map(Answer)
}

/// Create an identity provider. It can be used for sign-in, for tokens when seats are acquired, or both.
#[utoipa::path(
    post, path = "/identity-providers", tag = "people", request_body = NewIdentityProvider,
    responses((status = 201, description = "The identity provider.", body = IdentityProvider)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn create_identity_provider(
    State(api): State<PeopleApi>,
    caller: Caller,
    request: Json<NewIdentityProvider>,
) -> Result<Resource<IdentityProvider>, ApiError> {
    let id = ProviderId::from_bytes(caller.derive(&api, "id"));
    let new = request.value;
    let kind = protocol(&new)?;
    let create = CreateIdentityProvider {
        id,
        name: new.name.into(),
        kind,
        issuer: issuer(new.kind, new.issuer)?,
        terms: ProviderTerms {
            client_id: new.client_id.map(Into::into),
            scopes: new.scopes.map_or_else(|| default_scopes(new.kind), texts),
            self_registration: new.self_registration,
            accept_on_acquire: new.accept_on_acquire,
            audience: new.audience.map(Into::into),
            keys: new.keys.map(Into::into),
        },
        client_secret: new.client_secret.map(|secret| encrypt_secret(&api, id, &secret)),
    };
    let command = if new.customer.is_none() && new.groups_claim.is_none() {
        Command::CreateIdentityProvider(create)
    } else {
        api.cluster().barrier().await?;
        Command::SetProvider(Box::new(SetProvider {
            provider: Write::Create(create),
            trust_email: None,
            customer: customer(&api, &caller, new.customer.as_ref())?,
            groups_claim: new.groups_claim.map(Into::into),
        }))
    };
    caller.change(&api, &request.bytes, command).await?;
    Ok(shown(&api, id)?.created(&format!("/identity-providers/{id}")))
}

/// Get an identity provider.
#[utoipa::path(
    get, path = "/identity-providers/{id}", tag = "people",
    params(("id" = String, Path, description = "The provider's id or name.")),
    responses((status = 200, description = "The identity provider.", body = IdentityProvider)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(crate) async fn get_identity_provider(
    State(api): State<PeopleApi>,
    _: Caller,
    InPath(text): InPath,
) -> Result<Resource<IdentityProvider>, ApiError> {
    let provider = named(&api, &text).await?;
    shown(&api, provider.id)
}

/// Change an identity provider.
#[utoipa::path(
    patch, path = "/identity-providers/{id}", tag = "people", request_body = IdentityProviderChange,
    params(("id" = String, Path, description = "The provider's id or name.")),
    responses((status = 200, description = "The updated identity provider.", body = IdentityProvider)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn change_identity_provider(
    State(api): State<PeopleApi>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<IdentityProviderChange>,
) -> Result<Resource<IdentityProvider>, ApiError> {
    let provider = named(&api, &text).await?;
    let mut change = request.value;
    let given = seen.or(change.if_version);
    let update = UpdateIdentityProvider {
        id: provider.id,
        // The command contains the complete terms, so it must only apply to the version that was read.
        if_version: given.or(Some(provider.version)),
        name: change.name.take().map(Into::into),
        client_secret: match &change.client_secret {
            Edit::Keep => None,
            Edit::Clear => Some(None),
            Edit::Set(secret) => Some(Some(encrypt_secret(&api, provider.id, secret))),
        },
        terms: Some(change.apply(provider.terms)),
    };
    let is_trusted = provider.kind == ProviderKind::OidcWithTrustedEmail;
    let claim = api
        .cluster()
        .ledger(|ledger| ledger.groups_claim(provider.id).map(Arc::from));
    let groups_claim = edited(&mut change.groups_claim, claim.clone());
    let command = match change.trust_email.filter(|wanted| *wanted != is_trusted) {
        trust_email if groups_claim != claim => Command::SetProvider(Box::new(SetProvider {
            provider: Write::Update(update),
            trust_email,
            customer: None,
            groups_claim,
        })),
        Some(trust_email) => Command::UpdateProviderTrust { update, trust_email },
        None => Command::UpdateIdentityProvider(update),
    };
    caller.change(&api, &request.bytes, command).await?;
    shown(&api, provider.id)
}

/// Delete an identity provider. All people with a linked account are signed out.
#[utoipa::path(
    delete, path = "/identity-providers/{id}", tag = "people",
    params(("id" = String, Path, description = "The provider's id or name.")),
    responses((status = 204, description = "The identity provider is deleted.")),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn remove_identity_provider(
    State(api): State<PeopleApi>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<Nothing>,
) -> Result<StatusCode, ApiError> {
    let provider = named(&api, &text).await?;
    let command = Command::RemoveIdentityProvider {
        id: provider.id,
        if_version: None,
    };
    caller.change(&api, &request.bytes, command).await?;
    Ok(StatusCode::NO_CONTENT)
}
