//! One-time links: the set-up link for the first owner, and invitations to choose a password.

use axum::extract::State;
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Command, Proposal};
use ledger::id::PersonId;
use ledger::outcome::{Outcome, Rejection};
use ledger::people::AcceptInvitation;
use raft::ProposeError;
use serde::Deserialize;
use usher_api::http::email_text::Email;
use usher_api::http::extract::Json;
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::text::Name;
use utoipa::ToSchema;

use super::invitations::usable;
use super::logins::Visitor;
use super::me::{Me, find};
use super::secret_text::{InvitationText, NewPassword};
use crate::state::PeopleApi;

/// The data for using a link.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SetUp {
    /// The part of the link after the `#`.
    secret: InvitationText,
    /// The first owner's e-mail address. Optional for an invitation, and then it must be the invited person's address.
    email: Option<Email>,
    /// The first owner's name. Optional for an invitation, where it replaces the existing name.
    name: Option<Name>,
    password: NewPassword,
}

/// Choose a password with a set-up or invitation link. The link works only once. Afterwards, sign in.
#[utoipa::path(
    post, path = "/setup", tag = "people", request_body = SetUp,
    responses((status = 200, description = "The person who can now sign in.", body = Me)),
    extensions(("x-errors" = json!([
        "FORBIDDEN", "INVITATION_INVALID", "CONFLICT", "ALREADY_EXISTS", "REQUEST_ID_REUSED", "REQUEST_TOO_LATE",
        "RATE_LIMITED",
    ]))),
)]
pub(crate) async fn set_up(
    State(api): State<PeopleApi>,
    visitor: Visitor,
    request: Json<SetUp>,
) -> Result<Resource<Me>, ApiError> {
    let SetUp {
        secret,
        email,
        name,
        password,
    } = request.value;
    let hash = api.lookup().invitation(&secret.0);
    let look = |ledger: &Ledger| usable(ledger, &secret.0, &hash).map(|invitation| invitation.person);
    let invited = visitor.source().find(&api, look).await?;
    let invited = invited.ok_or(Rejection::InvitationInvalid)?;
    let first = || {
        let bytes = api.lookup().derive("first owner", b"", &secret.0);
        PersonId::from_bytes(std::array::from_fn(|at| bytes[at]))
    };
    if invited.is_none() {
        for (field, missing) in [("email", email.is_none()), ("name", name.is_none())] {
            if missing {
                return Err(ApiError::field(field, "missing; it is required for the first owner"));
            }
        }
    }
    let person = invited.unwrap_or_else(first);
    let command = Command::AcceptInvitation(AcceptInvitation {
        secret: hash,
        person,
        email: email.map(Into::into),
        name: name.map(Into::into),
        password: api.hash_password(password.0).await?,
    });
    // The body is part of the request id's scope, so that a corrected form counts as a new request.
    let scope = [b"set up", &request.bytes[..]].concat();
    let proposal = Proposal {
        actor: Actor::Person(person),
        request: Some(api.lookup().request(&scope, &secret.0, &request.bytes)),
        not_after: Some(api.valid_until()),
        command,
    };
    if let Outcome::Rejected(rejection) = api.cluster().propose(proposal).await?.outcome {
        return Err(rejection.into());
    }
    api.cluster()
        .barrier()
        .await
        .map_err(|_| ProposeError::OutcomeUnknown)?;
    find(&api, person).map(|person| Resource::plain(Me::person(&person)))
}
