//! The calls that use a mailed link to confirm an address.

use axum::Json as Answer;
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::SET_COOKIE;
use axum::response::{IntoResponse, Response};
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Command, Proposal};
use ledger::id::SecretHash;
use ledger::outcome::{Outcome, Rejection};
use raft::ProposeError;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::OwnCall;
use usher_api::auth::lookup_limit::Source;
use usher_api::http::code::Code;
use usher_api::http::extract::Json;
use usher_api::http::problem::ApiError;
use usher_api::http::text::Name;
use usher_node::documents::CommitError;
use utoipa::ToSchema;

use super::request::require_password_sign_up;
use crate::accounts::logins::{Visitor, begin_login};
use crate::accounts::me;
use crate::accounts::secret_text::{InvitationText, NewPassword};
use crate::sign_up::account::{self, Account};
use crate::sign_up::confirmed::Confirmed;
use crate::sign_up::link::Link;
use crate::state::PeopleApi;

/// An upper bound on the number of commands in a sign-up.
const STEPS_MAX: usize = 8;

/// A link from a mail.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct MailedLink {
    /// The part of the link after the `#`.
    pub(super) secret: InvitationText,
}

/// The data of a new account.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewAccount {
    /// The part of the link after the `#`.
    secret: InvitationText,
    name: Name,
    /// The customer's name. Default: the person's.
    company: Option<Name>,
    password: NewPassword,
}

/// What a link was requested for.
#[derive(Serialize, ToSchema)]
pub(super) struct SignUp {
    pub(super) email: String,
    /// The page to open next.
    pub(super) return_to: String,
}

pub(super) fn answer(link: Link) -> Answer<SignUp> {
    Answer(SignUp {
        email: link.email.to_string(),
        return_to: link.return_to,
    })
}

pub(super) async fn find(api: &Api, source: Source, secret: &InvitationText) -> Result<Link, ApiError> {
    let found = source
        .find_standing(api, |ledger| Link::find(ledger, api.lookup(), &secret.0))
        .await?;
    Ok(found.ok_or(Rejection::InvitationInvalid)?.value)
}

/// Check a sign-up link without using it.
#[utoipa::path(
    post, path = "/sign-up/preview", tag = "people", request_body = MailedLink,
    responses((status = 200, description = "The link is valid.", body = SignUp)),
    extensions(("x-errors" = json!(["INVITATION_INVALID", "RATE_LIMITED"]))),
)]
pub(super) async fn preview_sign_up(
    State(api): State<PeopleApi>,
    source: Source,
    request: Json<MailedLink>,
) -> Result<Answer<SignUp>, ApiError> {
    let link = find(&api, source, &request.value.secret).await?;
    if !api.cluster().ledger(|ledger| account::is_open(ledger, &link)) {
        return Err(Rejection::InvitationInvalid.into());
    }
    Ok(answer(link))
}

/// Finish a sign-up: create a customer and its admin, and sign in. The call can be repeated with the same password.
#[utoipa::path(
    post, path = "/sign-up/finish", tag = "people", request_body = NewAccount,
    responses((status = 201, description = "The account exists. `Set-Cookie` has the login.", body = SignUp)),
    extensions(("x-errors" = json!([
        "FORBIDDEN", "INVITATION_INVALID", "CONFLICT", "ALREADY_EXISTS", "REQUEST_ID_REUSED", "REQUEST_TOO_LATE",
        "RATE_LIMITED",
    ]))),
)]
pub(super) async fn finish_sign_up(
    State(api): State<PeopleApi>,
    visitor: Visitor,
    request: Json<NewAccount>,
) -> Result<Response, ApiError> {
    let new = request.value;
    let link = find(&api, visitor.source(), &new.secret).await?;
    api.cluster().ledger(require_password_sign_up)?;
    if api.cluster().ledger(|ledger| account::is_open(ledger, &link)) {
        create(&api, &new, &link).await?;
    }
    // A used link gives no access. The repeated call is treated as a sign-in with the password, with the same rate
    // limits.
    let attempt = api.attempt(visitor.source(), &link.email)?;
    let person = api.cluster().ledger(|ledger| account::created(ledger, &link).cloned());
    let person = person.ok_or(Rejection::InvitationInvalid)?;
    if !api.password_matches(new.password.0, person.password.clone()).await? {
        return Err(Rejection::InvitationInvalid.into());
    }
    attempt.succeeded(&api);
    api.limit_change(person.id)?;
    let (_, cookie) = begin_login(&api, &visitor, &person, None).await?;
    Ok((StatusCode::CREATED, [(SET_COOKIE, cookie)], answer(link)).into_response())
}

async fn create(api: &PeopleApi, new: &NewAccount, link: &Link) -> Result<(), ApiError> {
    let account = Account {
        name: new.name.clone().into(),
        company: new.company.as_ref().unwrap_or(&new.name).clone().into(),
        password: api.hash_password(new.password.0.clone()).await?,
        invitation: SecretHash::from_bytes(api.draw()),
    };
    let next = |ledger: &Ledger| account.next(ledger, api.lookup(), &new.secret.0);
    run_steps(api, Actor::Person(link.person), next).await
}

/// Proposes the commands that `next` returns, until it returns none.
pub(super) async fn run_steps(
    api: &Api,
    actor: Actor,
    next: impl Fn(&Ledger) -> Result<Option<Command>, CommitError> + Copy,
) -> Result<(), ApiError> {
    let mut rejected = Rejection::DocumentChanged;
    for _ in 0..STEPS_MAX {
        let Some(command) = api.cluster().ledger(next)? else {
            return Ok(());
        };
        let proposal = Proposal {
            actor,
            request: Some(api.lookup().request(b"sign up", &api.draw_name(), b"")),
            not_after: Some(api.valid_until()),
            command,
        };
        // A rejection is not final, because a concurrent request may have made the same step.
        if let Outcome::Rejected(rejection) = api.cluster().propose(proposal).await?.outcome {
            rejected = rejection;
        }
        api.cluster()
            .barrier()
            .await
            .map_err(|_| ProposeError::OutcomeUnknown)?;
    }
    Err(rejected.into())
}

/// Confirm your own address with the link that was mailed to it.
#[utoipa::path(
    post, path = "/me/confirm-email", tag = "people", request_body = MailedLink,
    responses((status = 200, description = "The address is confirmed.", body = SignUp)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn confirm_email(
    State(api): State<PeopleApi>,
    own: OwnCall,
    request: Json<MailedLink>,
) -> Result<Answer<SignUp>, ApiError> {
    let person = me::find(&api, own.person)?;
    let link = api
        .cluster()
        .ledger(|ledger| Link::find(ledger, api.lookup(), &request.value.secret.0));
    let link = link.filter(|link| link.value.person == person.id && link.value.email == person.email);
    let link = link.filter(|link| link.value.resets.is_none());
    let detail = "The link has expired or belongs to another account. Ask for a new link.";
    let link = link.ok_or_else(|| ApiError::new(Code::Conflict, detail))?;
    let transaction = api
        .cluster()
        .ledger(|ledger| Confirmed::record(ledger, person.id, person.email));
    own.call.commit(&api, &request.bytes, transaction).await?;
    Ok(answer(link.value))
}
