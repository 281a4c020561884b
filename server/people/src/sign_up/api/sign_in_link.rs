//! The sign-in with a mailed link.

use axum::Json as Answer;
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::SET_COOKIE;
use axum::response::{IntoResponse, Response};
use licensing::outcome::Rejection;
use licensing::people::Person;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::lookup_limit::Source;
use usher_api::http::code::Code;
use usher_api::http::email_text::Email;
use usher_api::http::extract::{Json, NoQuery};
use usher_api::http::problem::ApiError;
use usher_api::http::return_to::ReturnTo;
use usher_node::documents::{CommitError, Stored, Transaction};
use utoipa::ToSchema;

use super::finish::{MailedLink, SignUp};
use super::request::{LinkRequested, mail_later};
use crate::accounts::logins::{Visitor, begin_login, check_second_factor};
use crate::accounts::secret_text::{Code6, InvitationText};
use crate::sign_up::sign_in_link::SignInLink;
use crate::state::PeopleApi;

/// Whether the sign-in with a link is on.
#[derive(Serialize, ToSchema)]
pub(super) struct SignInLinkOptions {
    /// Whether customers' people can ask for a link. This needs an SMTP server.
    by_mail: bool,
}

/// A request for a link that signs in.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewSignInLink {
    email: Email,
    /// The page to open afterwards. Default: `/`.
    return_to: Option<ReturnTo>,
}

/// A link that signs in.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct LinkLogin {
    /// The part of the link after the `#`.
    secret: InvitationText,
    /// The code from the authenticator app, if the account has a second factor.
    totp: Option<Code6>,
}

/// Get whether people can sign in with a mailed link.
#[utoipa::path(
    get, path = "/sign-in/link", tag = "people",
    responses((status = 200, description = "Whether links are sent.", body = SignInLinkOptions)),
)]
pub(super) async fn get_sign_in_link(State(api): State<PeopleApi>, _: NoQuery) -> Answer<SignInLinkOptions> {
    Answer(SignInLinkOptions {
        by_mail: api.cluster().ledger(SignInLink::is_offered),
    })
}

/// Mail a link that signs in, at most three times per hour to one address. Only customers' people with a confirmed
/// address and no account at an identity provider get one.
#[utoipa::path(
    post, path = "/sign-in/link", tag = "people", request_body = NewSignInLink,
    responses((status = 202, description = "The same response for every address.", body = LinkRequested)),
    extensions(("x-errors" = json!(["FORBIDDEN", "RATE_LIMITED"]))),
)]
pub(super) async fn start_sign_in_link(
    State(api): State<PeopleApi>,
    visitor: Visitor,
    request: Json<NewSignInLink>,
) -> Result<(StatusCode, Answer<LinkRequested>), ApiError> {
    api.limit_links(visitor.source().0)?;
    api.cluster().barrier().await?;
    if !api.cluster().ledger(SignInLink::is_offered) {
        let detail = "This server sends no links for signing in. Use your password.";
        return Err(ApiError::new(Code::Forbidden, detail));
    }
    let NewSignInLink { email, return_to } = request.value;
    Ok(mail_later(&api, "sign-in-link", email, return_to, SignInLink::send))
}

async fn usable(api: &Api, source: Source, secret: &InvitationText) -> Result<(Stored<SignInLink>, Person), ApiError> {
    let found = source
        .find_standing(api, |ledger| SignInLink::find(ledger, api.lookup(), &secret.0))
        .await?;
    Ok(found.ok_or(Rejection::InvitationInvalid)?)
}

fn answer(link: SignInLink) -> Answer<SignUp> {
    Answer(SignUp {
        email: link.email.to_string(),
        return_to: link.return_to,
    })
}

/// Check a link that signs in without using it.
#[utoipa::path(
    post, path = "/sign-in/link/preview", tag = "people", request_body = MailedLink,
    responses((status = 200, description = "The link is valid.", body = SignUp)),
    extensions(("x-errors" = json!(["INVITATION_INVALID", "RATE_LIMITED"]))),
)]
pub(super) async fn preview_sign_in_link(
    State(api): State<PeopleApi>,
    source: Source,
    request: Json<MailedLink>,
) -> Result<Answer<SignUp>, ApiError> {
    let (link, _) = usable(&api, source, &request.value.secret).await?;
    Ok(answer(link.value))
}

/// Sign in with a link. It works once; a missing or wrong second factor does not use it up.
#[utoipa::path(
    post, path = "/sign-in/link/finish", tag = "people", request_body = LinkLogin,
    responses((status = 201, description = "The person is signed in. `Set-Cookie` has the login.", body = SignUp)),
    extensions(("x-errors" = json!([
        "INVITATION_INVALID", "SIGN_IN_REFUSED", "TOTP_REQUIRED", "FORBIDDEN", "REQUEST_TOO_LATE", "RATE_LIMITED",
    ]))),
)]
pub(super) async fn finish_sign_in_link(
    State(api): State<PeopleApi>,
    visitor: Visitor,
    request: Json<LinkLogin>,
) -> Result<Response, ApiError> {
    let LinkLogin { secret, totp } = request.value;
    let (link, person) = usable(&api, visitor.source(), &secret).await?;
    let attempt = api.attempt(visitor.source(), &person.email)?;
    let (attempt, totp_step) = check_second_factor(&api, attempt, &person, totp)?;
    attempt.succeeded(&api);
    api.limit_change(person.id)?;
    // Of two concurrent calls, only one can delete the link.
    let mut transaction = Transaction::default();
    transaction.delete(&link);
    match api.worker().commit(transaction).await {
        Err(CommitError::Rejected(Rejection::DocumentChanged)) => return Err(Rejection::InvitationInvalid.into()),
        other => other?,
    }
    let (_, cookie) = begin_login(&api, &visitor, &person, totp_step).await?;
    Ok((StatusCode::CREATED, [(SET_COOKIE, cookie)], answer(link.value)).into_response())
}
