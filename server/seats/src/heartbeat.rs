//! Renews a seat.

use axum::extract::State;
use axum::response::Response;
use ledger::Ledger;
use ledger::id::SessionNo;
use ledger::outcome::Kind;
use serde::Deserialize;
use usher_api::Api;
use usher_api::http::extract::FrequentJson;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::SeenVersion;
use usher_api::http::seat_text::SessionSecret;
use usher_node::keyed_hash::SessionId;
use utoipa::ToSchema;

use crate::after_recovery::soften;
use crate::headers::Protocol;
use crate::measured::{CallKind, Measured};
use crate::refusal::refused;
use crate::response::respond;
use crate::state::SeatsApi;
use crate::{Owner, Seat, check_certificate, expired_with_grant, find_own_session, seat};

/// A session, identified by its secret id.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SessionRequest {
    /// The `session_id` from the acquire response.
    pub(crate) session_id: SessionSecret,
}

/// Renew a seat. The response has the same members as for acquire, with a new token.
#[utoipa::path(
    put,
    path = "/licenses/heartbeat",
    tag = "seats",
    params(("Usher-Protocol" = Option<String>, Header, nullable = false, pattern = "^[0-9]{1,9}$", description = "`2` if the client accepts session token 2.")),
    request_body = SessionRequest,
    responses((status = 200, description = "The renewed session.", body = Seat)),
    extensions(("x-errors" = json!([
        "SESSION_NOT_FOUND", "LICENSE_EXPIRED", "LICENSE_NOT_STARTED", "LICENSE_SUSPENDED", "LICENSE_REVOKED",
        "SESSION_EXPIRED", "SESSION_REVOKED", "SESSION_RELEASED", "CERTIFICATE_EXPIRED", "RECENTLY_RESTORED",
    ]))),
)]
pub(crate) async fn keep_seat(
    State(api): State<SeatsApi>,
    protocol: Protocol,
    // A session has no versions, but the OpenAPI document lists `If-Match` for every PUT, so its format is still
    // validated.
    _: SeenVersion,
    request: FrequentJson<SessionRequest>,
) -> Result<Response, ApiError> {
    let SessionSecret(secret) = request.value.session_id;
    let call = Measured::begin(&api, CallKind::Heartbeat);
    let result = call.end(keep(&api, protocol, &secret).await);
    let result = result.map_err(|error| soften(&api, error));
    api.metrics().heartbeat(match &result {
        Ok(_) => "renewed",
        Err(error) => error.code().name(),
    });
    result.map(|seat| respond(&api, &seat))
}

async fn keep(api: &Api, protocol: Protocol, secret: &SessionId) -> Result<Seat, ApiError> {
    let session = find_own_session(api, secret)
        .await?
        .ok_or_else(|| not_found(Kind::Session))?;
    check_certificate(api)?;
    renew(api, protocol, secret, session).await
}

/// Renews the session of a secret id.
pub(crate) async fn renew(
    api: &Api,
    protocol: Protocol,
    secret: &SessionId,
    session: SessionNo,
) -> Result<Seat, ApiError> {
    let mut beats = api.heartbeat(vec![session]).await?;
    match beats.answers.pop() {
        Some(Ok(allowance)) => {
            let read = |ledger: &Ledger| {
                (
                    ledger.session_terms(&allowance),
                    Owner::of_id(ledger, allowance.license),
                )
            };
            let (terms, owner) = api.cluster().ledger(read);
            seat(
                api,
                protocol,
                secret,
                (&allowance, &terms, owner),
                (beats.seq, beats.at),
            )
        }
        Some(Err(rejection)) => Err(expired_with_grant(api, &rejection, beats.at).unwrap_or_else(|| {
            refused(api, rejection, |ledger| {
                let live = ledger.session(session).map(|live| live.license);
                live.or_else(|| Some(ledger.ended_session(session)?.license))
            })
        })),
        None => Err(ApiError::internal("a heartbeat returned no result")),
    }
}
