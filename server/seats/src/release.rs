//! Releases a seat.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Command, Proposal};
use ledger::outcome::{Outcome, Rejection};
use serde::Serialize;
use usher_api::Api;
use usher_api::http::extract::FrequentJson;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::seat_text::SessionSecret;
use usher_node::keyed_hash::SessionId;
use utoipa::ToSchema;

use crate::heartbeat::SessionRequest;
use crate::measured::{CallKind, Measured};
use crate::state::SeatsApi;

/// The session has ended.
#[derive(Debug, Serialize, ToSchema)]
#[allow(clippy::struct_field_names, reason = "these are the names in the API")]
pub(crate) struct Released {
    /// The session's public name.
    session: id::SessionName,
    /// Whether this call ended the session. `false` if it had already ended or never existed.
    released: bool,
    /// The error code, such as `SESSION_REVOKED`, if the session's next heartbeat would have been refused permanently.
    /// The client must then not keep a token for an offline start.
    #[serde(skip_serializing_if = "Option::is_none")]
    refusal: Option<&'static str>,
}

/// Release a seat, or give up a ticket. Repeating the call changes nothing and is not an error.
#[utoipa::path(
    delete,
    path = "/licenses/release",
    tag = "seats",
    request_body = SessionRequest,
    responses((status = 200, description = "The session has ended.", body = Released)),
    extensions(("x-errors" = json!(["REQUEST_TOO_LATE"]))),
)]
pub(crate) async fn release_seat(
    State(api): State<SeatsApi>,
    request: FrequentJson<SessionRequest>,
) -> Result<Answer<Released>, ApiError> {
    release(&api, request.value).await
}

/// Release a seat. For clients and proxies that drop the body of a DELETE request.
#[utoipa::path(
    post,
    path = "/licenses/release",
    tag = "seats",
    request_body = SessionRequest,
    responses((status = 200, description = "The session has ended.", body = Released)),
    extensions(("x-errors" = json!(["REQUEST_TOO_LATE"]))),
)]
pub(crate) async fn release_seat_by_post(
    State(api): State<SeatsApi>,
    request: FrequentJson<SessionRequest>,
) -> Result<Answer<Released>, ApiError> {
    release(&api, request.value).await
}

async fn release(api: &Api, request: SessionRequest) -> Result<Answer<Released>, ApiError> {
    let SessionSecret(secret) = request.session_id;
    let released = Measured::begin(api, CallKind::Release).end(end(api, &secret).await)?;
    if released {
        api.metrics().release();
    }
    let hash = secret.hash();
    let refusal = api.cluster().ledger(|ledger| ledger.final_refusal(&hash));
    Ok(Answer(Released {
        session: Id(hash.public()),
        released,
        refusal: refusal.map(|rejection| ApiError::from(rejection).code().name()),
    }))
}

/// Ends the session or the ticket if it exists. Returns whether this call ended it.
async fn end(api: &Api, secret: &SessionId) -> Result<bool, ApiError> {
    let hash = secret.hash();
    let release = |ledger: &Ledger| {
        Some(Command::Release {
            session: ledger.session_by_hash(&hash)?.no(),
        })
    };
    let leave = |ledger: &Ledger| {
        Some(Command::LeaveQueue {
            ticket: ledger.ticket_by_hash(&hash)?.no,
        })
    };
    let Some(command) = api.find(|ledger| release(ledger).or_else(|| leave(ledger))).await? else {
        api.metrics().unknown_session();
        return Ok(false);
    };
    let is_ticket = matches!(command, Command::LeaveQueue { .. });
    let has_ended = ended_by(api, command).await?;
    if has_ended || !is_ticket {
        return Ok(has_ended);
    }
    // The ticket may have just become a session, so try to release that session.
    match api.find(release).await? {
        Some(command) => ended_by(api, command).await,
        None => Ok(false),
    }
}

async fn ended_by(api: &Api, command: Command) -> Result<bool, ApiError> {
    let proposal = Proposal {
        actor: Actor::Client,
        request: None,
        not_after: Some(api.valid_until()),
        command,
    };
    match api.propose(proposal).await?.outcome {
        Outcome::Released { by_this } => Ok(by_this),
        // The session was deleted between the lookup and the command.
        Outcome::Rejected(Rejection::SessionNotFound) => Ok(false),
        Outcome::Rejected(rejection) => Err(rejection.into()),
        other => Err(ApiError::internal(format!(
            "unexpected outcome of a release: {other:?}"
        ))),
    }
}
