//! Heartbeat batches, for gateways that send heartbeats for many applications.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::id::{Seq, SessionNo};
use ledger::outcome::{Allowance, Rejection};
use ledger::seat::SessionState;
use ledger::time::At;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::FrequentJson;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::seat_text::SessionSecret;
use usher_api::http::time::Timestamp;
use utoipa::ToSchema;

use crate::after_recovery::soften;
use crate::headers::Protocol;
use crate::measured::{CallKind, Measured};
use crate::state::SeatsApi;
use crate::{check_certificate, sign, terms_of};

/// The maximum body size of this call.
const BODY_BYTES_MAX: usize = 1024 * 1024;

/// The maximum number of sessions per call.
const SESSIONS_MAX: usize = 10_000;

/// How many tokens are signed before the task yields to other calls. One takes about 20 µs.
const SIGNED_AT_A_TIME: usize = 64;

/// A batch of heartbeats.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct BatchRequest {
    /// Up to 10,000 values of `session_id` from acquire.
    #[schema(max_items = 10_000)]
    session_ids: Vec<SessionSecret>,
    /// Whether to return a new token for each renewed session.
    #[serde(default)]
    tokens: bool,
}

/// The response to a batch: one result per session id, in the order of the request.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct BatchAnswer {
    results: Vec<Beat>,
}

/// The result for one session.
#[derive(Debug, Default, Serialize, ToSchema)]
pub(crate) struct Beat {
    /// The session's public name, if it was renewed.
    #[serde(skip_serializing_if = "Option::is_none")]
    session: Option<id::SessionName>,
    /// Whether the session was renewed, and the token signed if one was requested.
    ok: bool,
    /// When the session's token expires, if it was renewed.
    #[serde(skip_serializing_if = "Option::is_none")]
    expires_at: Option<Timestamp>,
    /// A new token, if requested.
    #[serde(skip_serializing_if = "Option::is_none")]
    signed_token: Option<String>,
    /// The error code, if `ok` is `false`.
    #[serde(skip_serializing_if = "Option::is_none")]
    code: Option<Code>,
}

/// Renew many seats. Each session has its own result.
#[utoipa::path(
    put,
    path = "/licenses/heartbeats",
    tag = "seats",
    params((
        "Usher-Protocol" = Option<String>, Header, nullable = false, pattern = "^[0-9]{1,9}$",
        description = "`2` if the applications accept session token 2.",
    )),
    request_body = BatchRequest,
    responses((status = 200, description = "One result per id, in the same order.", body = BatchAnswer)),
    extensions(("x-errors" = json!(["CERTIFICATE_EXPIRED"]))),
)]
pub(crate) async fn keep_seats(
    State(api): State<SeatsApi>,
    _: Caller,
    protocol: Protocol,
    request: FrequentJson<BatchRequest, BODY_BYTES_MAX>,
) -> Result<Answer<BatchAnswer>, ApiError> {
    Measured::begin(&api, CallKind::Heartbeat).end(keep_all(&api, protocol, request.value).await)
}

async fn keep_all(
    api: &Api,
    protocol: Protocol,
    BatchRequest { session_ids, tokens }: BatchRequest,
) -> Result<Answer<BatchAnswer>, ApiError> {
    if session_ids.len() > SESSIONS_MAX {
        let problem = format!("{} ids; the maximum is {SESSIONS_MAX} per call", session_ids.len());
        return Err(ApiError::field("session_ids", problem));
    }
    let sessions = find_all(api, &session_ids).await?;
    let known: Vec<SessionNo> = sessions.iter().flatten().copied().collect();
    if known.is_empty() {
        let results = sessions
            .iter()
            .map(|_| failed(api, &Rejection::SessionNotFound.into()))
            .collect();
        return Ok(Answer(BatchAnswer { results }));
    }
    if tokens {
        check_certificate(api)?;
    }
    let beats = api.heartbeat(known).await?;
    let mut answers = beats.answers.into_iter();
    let mut results = Vec::with_capacity(sessions.len());
    for session in sessions {
        let answer = session
            .and_then(|_| answers.next())
            .unwrap_or(Err(Rejection::SessionNotFound));
        let seq = tokens.then_some(beats.seq);
        let beat = answer
            .map_err(|rejection| soften(api, rejection.into()))
            .and_then(|allowance| kept(api, protocol, &allowance, seq, beats.at));
        results.push(beat.unwrap_or_else(|error| failed(api, &error)));
        if tokens && results.len().is_multiple_of(SIGNED_AT_A_TIME) {
            tokio::task::yield_now().await;
        }
    }
    Ok(Answer(BatchAnswer { results }))
}

/// Finds the sessions of the secret ids, in order. Waits for the leader at most once, no matter how many are unknown on
/// this node.
async fn find_all(api: &Api, secrets: &[SessionSecret]) -> Result<Vec<Option<SessionNo>>, ApiError> {
    let hashes: Vec<_> = secrets.iter().map(|SessionSecret(secret)| secret.hash()).collect();
    let look = |ledger: &Ledger| -> Vec<Option<SessionNo>> {
        hashes
            .iter()
            .map(|hash| ledger.session_by_hash(hash).map(SessionState::no))
            .collect()
    };
    let found = api.cluster().ledger(look);
    if found.iter().all(Option::is_some) {
        return Ok(found);
    }
    api.cluster().barrier().await?;
    Ok(api.cluster().ledger(look))
}

/// Builds the result for a renewed session. If the caller asked for a token, `token` is the heartbeat command's `seq`.
fn kept(api: &Api, protocol: Protocol, allowance: &Allowance, token: Option<Seq>, at: At) -> Result<Beat, ApiError> {
    let signed = token
        .map(|seq| {
            // If the session needs the larger token, its client accepts that token: otherwise the acquire would have
            // failed.
            let is_small = api
                .cluster()
                .ledger(|ledger| ledger.fits_small_token(allowance.license));
            let protocol = if is_small { protocol } else { Protocol::Second };
            sign(api, protocol, allowance, &terms_of(api, allowance), (seq, at))
        })
        .transpose()?;
    api.metrics().heartbeat("renewed");
    let expires_at = signed
        .as_ref()
        .map_or_else(|| api.signer().expires_at(allowance, at), |signed| signed.expires_at);
    Ok(Beat {
        session: Some(Id(allowance.hash.public())),
        ok: true,
        expires_at: Some(Timestamp(expires_at)),
        signed_token: signed.map(|signed| signed.token),
        code: None,
    })
}

fn failed(api: &Api, error: &ApiError) -> Beat {
    let code = error.code();
    api.metrics().heartbeat(code.name());
    if let Some(cause) = error.cause() {
        tracing::error!(cause, "a session was renewed, but its token could not be signed");
    }
    Beat {
        code: Some(code),
        ..Beat::default()
    }
}
