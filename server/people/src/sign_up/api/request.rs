//! Requests for a link that confirms an address.

use axum::Json as Answer;
use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use ledger::id::CustomerId;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::OwnCall;
use usher_api::auth::lookup_limit::Source;
use usher_api::http::code::Code;
use usher_api::http::email_text::Email;
use usher_api::http::extract::{Json, NoQuery};
use usher_api::http::problem::ApiError;
use usher_api::http::return_to::ReturnTo;
use usher_licenses::catalogue::customers::with_address;
use usher_node::documents::Transaction;
use usher_node::keyed_hash::invitation_text;
use usher_notices::mail::{Kind, can_send, smtp};
use utoipa::ToSchema;

use crate::accounts::logins::Visitor;
use crate::accounts::me;
use crate::accounts::sign_in::SignInProvider;
use crate::sign_up::link::Request;
use crate::sign_up::shop::is_open;
use crate::sign_up::unopened::is_unopened;
use crate::state::PeopleApi;

/// The ways to sign up. There are none while no plan is for sale.
#[derive(Serialize, ToSchema)]
pub(super) struct SignUpOptions {
    /// Whether sign-up with a password is on. It needs an SMTP server.
    password: bool,
    /// The providers with self-registration. Use `GET /sign-in/start` with one of them.
    providers: Vec<SignInProvider>,
}

/// The start of a sign-up.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewSignUp {
    email: Email,
    /// The page to open afterwards. Default: `/buy`.
    return_to: Option<ReturnTo>,
}

/// A request to confirm one's own address.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewEmailConfirmation {
    /// The page to open afterwards.
    return_to: ReturnTo,
}

/// An empty object. Only the mail shows whether the address has an account.
#[derive(Serialize, ToSchema)]
pub(super) struct LinkRequested {}

/// Queues a link for an existing account in the background, after the response. Otherwise the duration and the errors
/// of the commit would reveal that the address has an account. `send` also receives the unopened customers that have
/// the address.
pub(super) fn mail_later(
    api: &Api,
    worker: &'static str,
    email: Email,
    return_to: Option<ReturnTo>,
    send: impl FnOnce(&Ledger, &Request<'_>, Vec<CustomerId>) -> Transaction + Send + 'static,
) -> (StatusCode, Answer<LinkRequested>) {
    let (workers, api) = (api.metrics().workers(), api.clone());
    workers.spawn_once(worker, async move {
        let is_stored = |email: &str| api.cluster().ledger(|ledger| ledger.person_by_email(email).is_some());
        let request = Request {
            lookup: api.lookup(),
            secret: &invitation_text(&api.draw()),
            email: email.stored(is_stored),
            return_to: return_to.as_deref().unwrap_or("/"),
        };
        let unopened = with_address(&api, request.email, is_unopened).await.unwrap_or_default();
        let transaction = api.cluster().ledger(|ledger| send(ledger, &request, unopened));
        if let Err(error) = api.worker().commit(transaction).await {
            tracing::warn!(%error, worker, "could not queue the mail of a link");
        }
    });
    (StatusCode::ACCEPTED, Answer(LinkRequested {}))
}

pub(super) fn require_password_sign_up(ledger: &Ledger) -> Result<(), ApiError> {
    let detail = "Sign-up with a password is off. It needs a plan that is for sale, and an SMTP server.";
    (can_send(ledger) && is_open(ledger))
        .then_some(())
        .ok_or_else(|| ApiError::new(Code::Forbidden, detail))
}

/// List the ways to sign up.
#[utoipa::path(
    get, path = "/sign-up", tag = "people",
    responses((status = 200, description = "The ways to sign up.", body = SignUpOptions)),
)]
pub(super) async fn get_sign_up(State(api): State<PeopleApi>, _: NoQuery) -> Answer<SignUpOptions> {
    Answer(api.cluster().ledger(|ledger| {
        let is_open = is_open(ledger);
        let mut providers: Vec<_> = ledger.providers_for_everybody().collect();
        providers.retain(|provider| is_open && provider.signs_in() && provider.terms.self_registration);
        providers.sort_by_key(|provider| &provider.name);
        SignUpOptions {
            password: is_open && can_send(ledger),
            providers: providers.into_iter().map(SignInProvider::of).collect(),
        }
    }))
}

/// Start a sign-up with a password. Mails a link, at most three times per hour to one address, and creates no account.
#[utoipa::path(
    post, path = "/sign-up", tag = "people", request_body = NewSignUp,
    responses((status = 202, description = "The same response for every address.", body = LinkRequested)),
    extensions(("x-errors" = json!(["FORBIDDEN", "CONFLICT", "REQUEST_TOO_LATE", "RATE_LIMITED"]))),
)]
pub(super) async fn start_sign_up(
    State(api): State<PeopleApi>,
    visitor: Visitor,
    request: Json<NewSignUp>,
) -> Result<(StatusCode, Answer<LinkRequested>), ApiError> {
    let NewSignUp { email, return_to } = request.value;
    smtp::address(&email).ok_or_else(|| ApiError::field("email", "mail cannot be sent to it; check its spelling"))?;
    api.limit_links(visitor.source().0, Kind::SignUp, &email)?;
    api.cluster().barrier().await?;
    api.cluster().ledger(require_password_sign_up)?;
    let request = Request {
        lookup: api.lookup(),
        secret: &invitation_text(&api.draw()),
        email: &email,
        return_to: return_to.as_deref().unwrap_or("/buy"),
    };
    let transaction = api.cluster().ledger(|ledger| request.sign_up(ledger));
    api.worker().commit(transaction).await?;
    Ok((StatusCode::ACCEPTED, Answer(LinkRequested {})))
}

/// Mail a link that confirms your own address, at most three times per hour.
#[utoipa::path(
    post, path = "/me/email-confirmation", tag = "people", request_body = NewEmailConfirmation,
    responses((status = 202, description = "The mail is queued.", body = LinkRequested)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn request_email_confirmation(
    State(api): State<PeopleApi>,
    own: OwnCall,
    source: Source,
    request: Json<NewEmailConfirmation>,
) -> Result<(StatusCode, Answer<LinkRequested>), ApiError> {
    if !api.cluster().ledger(can_send) {
        let detail = "This server sends no mail. Sign in with an identity provider instead, or ask the vendor.";
        return Err(ApiError::new(Code::Conflict, detail));
    }
    let person = me::find(&api, own.person)?;
    api.limit_links(source.0, Kind::Confirmation, &person.email)?;
    let link = Request {
        lookup: api.lookup(),
        secret: &invitation_text(&api.draw()),
        email: &person.email,
        return_to: &request.value.return_to,
    };
    let mut transaction = api.cluster().ledger(|ledger| link.confirmation(ledger, person.id));
    transaction.audit("request_email_confirmation", Some(&person.id.to_string()));
    own.call.commit(&api, &request.bytes, transaction).await?;
    Ok((StatusCode::ACCEPTED, Answer(LinkRequested {})))
}
