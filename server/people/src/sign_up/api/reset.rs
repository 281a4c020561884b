//! The reset of a forgotten password with a mailed link.

use axum::Json as Answer;
use axum::extract::State;
use axum::http::StatusCode;
use ledger::actor::Actor;
use ledger::command::{Command, Proposal};
use ledger::outcome::{Outcome, Rejection};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::lookup_limit::Source;
use usher_api::http::code::Code;
use usher_api::http::email_text::Email;
use usher_api::http::extract::{Json, NoQuery};
use usher_api::http::problem::ApiError;
use usher_api::http::return_to::ReturnTo;
use usher_notices::mail::{Kind, can_send};
use utoipa::ToSchema;

use super::finish::{MailedLink, SignUp, answer, find};
use super::request::{LinkRequested, mail_later};
use crate::accounts::logins::Visitor;
use crate::accounts::secret_text::{InvitationText, NewPassword};
use crate::sign_up::link::Link;
use crate::sign_up::registered::is_replaceable;
use crate::sign_up::reset;
use crate::sign_up::shop::is_open;
use crate::state::PeopleApi;

/// The ways to reset a password without an administrator.
#[derive(Serialize, ToSchema)]
pub(super) struct PasswordResetOptions {
    /// Whether customers' people can ask for a link. This needs an SMTP server.
    by_mail: bool,
}

/// A request for a link that resets a password.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewPasswordReset {
    email: Email,
    /// The page to open afterwards. Default: `/`.
    return_to: Option<ReturnTo>,
}

/// The account whose password a link resets.
#[derive(Serialize, ToSchema)]
pub(super) struct PasswordResetPreview {
    email: String,
    /// The page to open afterwards.
    return_to: String,
    /// Whether a stranger may have added the address to their own team. Warn the person, who can leave that team by
    /// signing up.
    can_leave_team: bool,
}

/// A link and the new password.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct PasswordReset {
    /// The part of the link after the `#`.
    secret: InvitationText,
    password: NewPassword,
}

/// List the ways to reset a forgotten password.
#[utoipa::path(
    get, path = "/password-reset", tag = "people",
    responses((status = 200, description = "The ways to reset a password.", body = PasswordResetOptions)),
)]
pub(super) async fn get_password_reset(State(api): State<PeopleApi>, _: NoQuery) -> Answer<PasswordResetOptions> {
    Answer(PasswordResetOptions {
        by_mail: api.cluster().ledger(can_send),
    })
}

/// Mail a link that resets a password, at most three times per hour to one address. The vendor's staff, disabled people
/// and people without a password get none.
#[utoipa::path(
    post, path = "/password-reset", tag = "people", request_body = NewPasswordReset,
    responses((status = 202, description = "The same response for every address.", body = LinkRequested)),
    extensions(("x-errors" = json!(["FORBIDDEN", "RATE_LIMITED"]))),
)]
pub(super) async fn start_password_reset(
    State(api): State<PeopleApi>,
    visitor: Visitor,
    request: Json<NewPasswordReset>,
) -> Result<(StatusCode, Answer<LinkRequested>), ApiError> {
    api.limit_links(visitor.source().0, Kind::PasswordReset, &request.value.email)?;
    api.cluster().barrier().await?;
    if !api.cluster().ledger(can_send) {
        let detail = "This server sends no mail. Ask your team admin or the vendor for a link.";
        return Err(ApiError::new(Code::Forbidden, detail));
    }
    let NewPasswordReset { email, return_to } = request.value;
    Ok(mail_later(
        &api,
        "password-reset",
        email,
        return_to,
        |ledger, request, _| reset::send(ledger, request),
    ))
}

/// A link that can reset a password, and the version of its person.
async fn usable(api: &Api, source: Source, secret: &InvitationText) -> Result<(Link, u32), ApiError> {
    let link = find(api, source, secret).await?;
    let version = api.cluster().ledger(|ledger| reset::version(ledger, &link));
    Ok((link, version.ok_or(Rejection::InvitationInvalid)?))
}

/// Check a link that resets a password without using it.
#[utoipa::path(
    post, path = "/password-reset/preview", tag = "people", request_body = MailedLink,
    responses((status = 200, description = "The link is valid.", body = PasswordResetPreview)),
    extensions(("x-errors" = json!(["INVITATION_INVALID", "RATE_LIMITED"]))),
)]
pub(super) async fn preview_password_reset(
    State(api): State<PeopleApi>,
    source: Source,
    request: Json<MailedLink>,
) -> Result<Answer<PasswordResetPreview>, ApiError> {
    let (link, _) = usable(&api, source, &request.value.secret).await?;
    let can_leave_team = api.cluster().ledger(|ledger| {
        ledger
            .person(link.person)
            .is_some_and(|person| is_replaceable(ledger, person))
            && is_open(ledger)
    });
    Ok(Answer(PasswordResetPreview {
        email: link.email.to_string(),
        return_to: link.return_to,
        can_leave_team,
    }))
}

/// Set a new password and end all logins. The link works once, and a second factor remains. Afterwards, sign in.
#[utoipa::path(
    post, path = "/password-reset/finish", tag = "people", request_body = PasswordReset,
    responses((status = 200, description = "The password is changed.", body = SignUp)),
    extensions(("x-errors" = json!([
        "FORBIDDEN", "INVITATION_INVALID", "CONFLICT", "ALREADY_EXISTS", "REQUEST_ID_REUSED", "REQUEST_TOO_LATE",
        "RATE_LIMITED",
    ]))),
)]
pub(super) async fn finish_password_reset(
    State(api): State<PeopleApi>,
    visitor: Visitor,
    request: Json<PasswordReset>,
) -> Result<Answer<SignUp>, ApiError> {
    let PasswordReset { secret, password } = request.value;
    let (link, if_version) = usable(&api, visitor.source(), &secret).await?;
    let password = api.hash_password(password.0).await?;
    let proposal = Proposal {
        actor: Actor::Person(link.person),
        request: Some(api.lookup().request(b"reset password", &api.draw_name(), b"")),
        not_after: Some(api.valid_until()),
        command: Command::SetPassword {
            person: link.person,
            if_version,
            password,
            keep: None,
        },
    };
    match api.cluster().propose(proposal).await?.outcome {
        Outcome::Rejected(late @ Rejection::RequestTooLate) => Err(late.into()),
        Outcome::Rejected(_) => Err(Rejection::InvitationInvalid.into()),
        _ => Ok(answer(link)),
    }
}
