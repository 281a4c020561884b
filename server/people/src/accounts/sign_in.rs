//! Sign-in with an identity provider. The browser is redirected to the provider, returns with a code, and gets the same
//! login as with a password.
//!
//! The state of the sign-in is in an encrypted cookie, so that any node can complete it. Errors are shown on the
//! console's sign-in page.

use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use axum::http::HeaderValue;
use axum::response::Response;
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Command, Proposal};
use ledger::id::{CustomerId, LoginId, PersonId, encode_base32};
use ledger::outcome::{Kind, Outcome};
use ledger::people::{IdentityProvider, ProviderKind, SignInByProvider};
use ledger::time::Span;
use serde::{Deserialize, Serialize};
use usher_api::http::cookie::Cookie;
use usher_api::http::extract::{NoQuery, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::return_to::ReturnTo;
use usher_api::{Api, BASE};
use usher_node::http_client::{CallFailed, shortened};
use utoipa::{IntoParams, ToSchema};
use zeroize::Zeroizing;

use super::browser::{Browser, redirect};
use super::identity_providers::{IdentityProviderKind, secret_cipher};
use super::logins::LIFE;
use super::provider_sign_up::{invited_member, is_foreign_choice, join_or_leave, mark_as_registered};
use super::sign_in_error::{Failed, error_page};
use crate::identity::github;
use crate::identity::issuer::is_issuer;
use crate::identity::providers::{Account, NotVerified, Redeemed};
use crate::identity::sign_in_flow::{FLOW_LIFE, Flow};
use crate::state::PeopleApi;

/// The maximum length of a provider's authorization code.
const CODE_CHARS_MAX: usize = 2_048;

/// The errors that mean that the user cancelled or has no access. All others are faults of the provider or of its
/// settings.
const DENIED: [&str; 5] = [
    "access_denied",
    "account_selection_required",
    "consent_required",
    "interaction_required",
    "login_required",
];

/// The redirect URI for providers, for a node's URL.
pub(crate) fn callback_url(api_url: &str) -> String {
    format!("{}{BASE}/sign-in/callback", api_url.trim_end_matches('/'))
}

/// The public data of a provider, for the sign-in page.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct SignInProvider {
    id: id::ProviderId,
    /// The display name.
    name: String,
    kind: IdentityProviderKind,
}

impl SignInProvider {
    pub(crate) fn of(provider: &IdentityProvider) -> Self {
        Self {
            id: Id(provider.id),
            name: provider.name.to_string(),
            kind: provider.kind.into(),
        }
    }
}

/// All providers with which people can sign in.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct SignInProviders {
    items: Vec<SignInProvider>,
}

/// The start of a sign-in.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct Start {
    /// The provider.
    #[param(value_type = id::ProviderId)]
    provider: id::ProviderId,
    /// The console page to open after the sign-in.
    return_to: Option<ReturnTo>,
}

/// The parameters of a provider's redirect. Other parameters are ignored, because they vary by provider. This type is
/// not in the OpenAPI document.
#[derive(Deserialize)]
pub(crate) struct Back {
    /// The `state` from the start of the sign-in.
    state: Option<String>,
    /// The authorization code.
    code: Option<String>,
    /// The issuer (RFC 9207).
    iss: Option<String>,
    /// The provider's error, if there is no code.
    error: Option<String>,
    /// The provider's description of the error, for the log.
    error_description: Option<String>,
}

/// List the identity providers with which people can sign in.
#[utoipa::path(
    get, path = "/sign-in/providers", tag = "people",
    responses((status = 200, description = "The providers, by name.", body = SignInProviders)),
)]
pub(crate) async fn list_sign_in_providers(
    State(api): State<PeopleApi>,
    _: NoQuery,
) -> Result<Answer<SignInProviders>, ApiError> {
    let look = |ledger: &Ledger| {
        let offered = ledger.providers_for_everybody().filter(|provider| provider.signs_in());
        Some(offered.map(SignInProvider::of).collect::<Vec<_>>())
    };
    let mut items = api.find(look).await?.unwrap_or_default();
    items.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(Answer(SignInProviders { items }))
}

/// Start a sign-in with an identity provider. Redirects the browser to the provider.
#[utoipa::path(
    get, path = "/sign-in/start", tag = "people", params(Start),
    responses((
        status = 303,
        description = "`Location` is the provider's sign-in page, or the console with `sign_in_error` if the provider \
                       is unavailable.",
    )),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(crate) async fn start_sign_in(
    State(api): State<PeopleApi>,
    browser: Browser,
    Query(start): Query<Start>,
) -> Result<Response, ApiError> {
    let Id(id) = start.provider;
    let provider = api
        .find(|ledger| {
            ledger
                .identity_provider(id)
                .filter(|provider| provider.signs_in())
                .cloned()
        })
        .await?;
    let provider = provider.ok_or_else(|| not_found(Kind::IdentityProvider))?;
    let return_to = start
        .return_to
        .filter(|page| !is_foreign_choice(page, &browser.headers));
    let flow = Flow::begin(
        id,
        [api.draw(), api.draw(), api.draw()],
        callback_url(&browser.base),
        return_to.map_or_else(|| "/".to_owned(), |page| page.to_string()),
        api.unix_ms(),
    );
    match authorization(&api, &provider, &flow).await {
        Ok(location) => {
            let cookie = Cookie::SIGN_IN.set(&api, &flow.encrypt(api.lookup(), api.draw()), FLOW_LIFE)?;
            redirect(&location, [cookie])
        }
        Err(cause) => {
            tracing::warn!(provider = %provider.name, %cause, "could not start a sign-in");
            redirect(&error_page(Failed::Provider), [])
        }
    }
}

/// The provider's authorization URL.
async fn authorization(api: &PeopleApi, provider: &IdentityProvider, flow: &Flow) -> Result<String, CallFailed> {
    let scopes = provider.terms.scopes.join(" ");
    let challenge = flow.challenge();
    let client_id = provider.terms.client_id.as_deref().unwrap_or_default();
    let mut parameters = vec![
        ("response_type", "code"),
        ("client_id", client_id),
        ("redirect_uri", &flow.redirect_uri),
        ("scope", &scopes),
        ("state", &flow.state),
        ("code_challenge", &challenge),
        ("code_challenge_method", "S256"),
    ];
    Ok(match provider.kind {
        ProviderKind::GitHub => github::authorization(&provider.issuer)?.with(&parameters),
        ProviderKind::Oidc | ProviderKind::OidcWithTrustedEmail | ProviderKind::Google => {
            parameters.push(("nonce", &flow.nonce));
            let discovered = api.providers().discovered(provider).await?;
            discovered.authorization()?.with(&parameters)
        }
    })
}

/// Complete a sign-in after the provider's redirect. Only works in the browser in which it was started.
#[utoipa::path(
    get, path = "/sign-in/callback", tag = "people",
    responses((
        status = 303,
        description = "`Location` is the requested page, with the login cookie in `Set-Cookie`, or the console with \
                       `sign_in_error`.",
    )),
)]
pub(crate) async fn finish_sign_in(
    State(api): State<PeopleApi>,
    browser: Browser,
    Query(back): Query<Back>,
) -> Result<Response, ApiError> {
    let gone = Cookie::SIGN_IN.set(&api, "", Span::from_ms(0))?;
    match signed_in(&api, &browser, back).await {
        Ok((return_to, cookie)) => redirect(&return_to, [cookie, gone]),
        Err(failed) => redirect(&error_page(failed), [gone]),
    }
}

async fn signed_in(api: &PeopleApi, browser: &Browser, back: Back) -> Result<(String, HeaderValue), Failed> {
    let encrypted = Cookie::SIGN_IN.read(api, &browser.headers).ok_or(Failed::Stale)?;
    let flow = Flow::decrypt(api.lookup(), encrypted, api.unix_ms()).ok_or(Failed::Stale)?;
    if back.state.as_deref() != Some(&*flow.state) {
        return Err(Failed::Stale);
    }
    let id = flow.provider();
    let find = |ledger: &Ledger| {
        ledger
            .identity_provider(id)
            .filter(|provider| provider.signs_in())
            .cloned()
    };
    let provider = api
        .find(find)
        .await
        .map_err(|_| Failed::TryAgain)?
        .ok_or(Failed::Stale)?;
    if let Some(error) = &back.error {
        let description = shortened(back.error_description.as_deref().unwrap_or_default());
        tracing::warn!(
            provider = %provider.name, error = ?shortened(error), ?description,
            "the identity provider did not sign a user in"
        );
        let is_denied = DENIED.contains(&&**error);
        return Err(if is_denied { Failed::Denied } else { Failed::Provider });
    }
    let code = back.code.filter(|code| (1..=CODE_CHARS_MAX).contains(&code.len()));
    let code = Zeroizing::new(code.ok_or(Failed::Provider)?);
    let attempt = api
        .attempt_from(browser.visitor.source())
        .map_err(|_| Failed::TooMany)?;
    let account = match account(api, &provider, &flow, &code, back.iss.as_deref()).await {
        Ok(account) => account,
        Err(cause) => {
            tracing::warn!(provider = %provider.name, %cause, "the identity provider's response is invalid");
            return Err(cause.into());
        }
    };
    let cookie = begin_login(api, browser, &provider, &flow, &account).await?;
    attempt.succeeded(api);
    Ok((flow.return_to, cookie))
}

/// The account that the provider authenticated.
async fn account(
    api: &PeopleApi,
    provider: &IdentityProvider,
    flow: &Flow,
    code: &str,
    iss: Option<&str>,
) -> Result<Account, NotVerified> {
    let client_id = provider.terms.client_id.as_deref().unwrap_or_default();
    let secret = client_secret(api, provider);
    let redeemed = Redeemed {
        code,
        verifier: &flow.verifier,
        redirect_uri: &flow.redirect_uri,
        nonce: &flow.nonce,
        client_secret: secret.as_deref().map(String::as_str),
    };
    let providers = api.providers();
    match provider.kind {
        ProviderKind::GitHub => {
            let account = providers
                .redeem_at_github(&provider.issuer, client_id, &redeemed)
                .await?;
            Ok(account)
        }
        ProviderKind::Oidc | ProviderKind::OidcWithTrustedEmail | ProviderKind::Google => {
            let names_itself = providers.discovered(provider).await?.names_itself;
            let is_right = iss.map_or(!names_itself, |iss| is_issuer(provider, iss));
            if !is_right {
                return Err(crate::identity::jwt::Refused::Issuer.into());
            }
            providers.redeem(provider, client_id, &redeemed, api.unix_ms()).await
        }
    }
}

fn client_secret(api: &Api, provider: &IdentityProvider) -> Option<Zeroizing<String>> {
    let encrypted = provider.client_secret.as_ref()?;
    let opened = secret_cipher(api.lookup()).decrypt(provider.id.as_bytes(), encrypted)?;
    String::from_utf8(opened.to_vec()).ok().map(Zeroizing::new)
}

/// Creates a login for the account's person, and returns its cookie.
async fn begin_login(
    api: &Api,
    browser: &Browser,
    provider: &IdentityProvider,
    flow: &Flow,
    account: &Account,
) -> Result<HeaderValue, Failed> {
    let subject = api.lookup().subject(provider.id, &account.subject);
    // If the account has several verified addresses, use the one of a known person, or else the primary one.
    let email = api.cluster().ledger(|ledger| {
        let known = account
            .emails
            .iter()
            .find(|email| ledger.person_by_email(email).is_some());
        known.or(account.emails.first()).cloned()
    });
    let newcomer = PersonId::from_bytes(api.draw());
    if let Some(member) = api
        .cluster()
        .ledger(|ledger| invited_member(ledger, subject, email.as_deref()?))
    {
        join_or_leave(api, provider, &flow.return_to, &member, newcomer).await?;
    }
    let person = api.cluster().ledger(|ledger| {
        let linked = ledger.identity(subject).map(|identity| identity.person);
        let by_email = || ledger.person_by_email(email.as_deref()?).map(|person| person.id);
        linked.or_else(by_email).unwrap_or(newcomer)
    });
    api.limit_change(person).map_err(|_| Failed::TooMany)?;
    let customer = CustomerId::from_bytes(api.draw());
    let actor = if person != newcomer {
        Actor::Person(person)
    } else if provider.terms.self_registration && email.is_some() {
        mark_as_registered(api, subject, customer).await?;
        Actor::Person(newcomer)
    } else {
        claimed_actor(api, account)
    };
    let login = LoginId::from_bytes(api.draw());
    let secret: Zeroizing<String> = Zeroizing::new(encode_base32(&api.draw::<20>()));
    let name = [account.name.as_deref(), email.as_deref(), Some("Somebody")];
    let name = name.into_iter().flatten().find_map(plain).unwrap_or_default();
    let command = Command::SignInByProvider(SignInByProvider {
        login,
        secret: api.lookup().login(&secret),
        provider: provider.id,
        subject,
        account: account.subject.as_str().into(),
        email: email.map(Into::into),
        name,
        newcomer: (newcomer, customer),
        expires_at: api.cluster().ledger(Ledger::at).after(LIFE),
        agent: browser.visitor.agent(),
        address: Some(browser.visitor.source().0.to_string().into()),
    });
    let proposal = Proposal {
        actor,
        // The request id is derived from the state only, so a replayed sign-in is rejected as a different request with
        // a used id.
        request: Some(
            api.lookup()
                .request(b"sign in by provider", &flow.state, secret.as_bytes()),
        ),
        not_after: Some(api.valid_until()),
        command,
    };
    let applied = api.cluster().propose(proposal).await.map_err(|_| Failed::TryAgain)?;
    if let Outcome::Rejected(rejection) = applied.outcome {
        let failed = Failed::from(rejection.clone());
        tracing::warn!(
            provider = %provider.name, account = ?account.subject, email = account.claimed_email, %rejection,
            remedy = failed.remedy(), "sign-in rejected"
        );
        return Err(failed);
    }
    api.cluster().barrier().await.map_err(|_| Failed::TryAgain)?;
    Cookie::LOGIN.set(api, &secret, LIFE).map_err(|_| Failed::TryAgain)
}

/// Returns the actor for the audit record of a sign-in that matches no person. That is the person whose address the
/// account claims, or else the system.
fn claimed_actor(api: &Api, account: &Account) -> Actor {
    let claimed = |ledger: &Ledger| Some(ledger.person_by_email(account.claimed_email.as_deref()?)?.id);
    api.cluster().ledger(claimed).map_or(Actor::System, Actor::Person)
}

/// Shortens a provider's text and removes control characters, as the ledger requires.
fn plain(text: &str) -> Option<Arc<str>> {
    let text: String = text
        .chars()
        .filter(|character| pasted::is_readable(*character))
        .take(200)
        .collect();
    let text = text.trim();
    (!text.is_empty()).then(|| text.into())
}
