//! Ends a loan early: by the machine's return code, or by an operator.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Command, Proposal};
use ledger::id::{SessionHash, SessionNo};
use ledger::outcome::Outcome;
use ledger::seat::{EndCause, SessionState};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, Json};
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::ReasonRequest;
use usher_api::http::resource::Resource;
use usher_api::http::text::LoanText;
use usher_api::http::time::Timestamp;
use usher_licenses::sessions::codes::returned_by;
use usher_licenses::sessions::view::{Session, named, shown};
use utoipa::ToSchema;

/// A request to return a borrowed seat.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ReturnRequest {
    /// One or more codes, `return_…`, as `python -m usher_client borrow return` prints them.
    return_code: LoanText,
}

/// The loans that have ended.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Returned {
    /// The public names of the loans' sessions. Unknown return codes are ignored.
    sessions: Vec<id::SessionName>,
    /// Those of the loans that had ended before this call. Their codes freed no seat. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    already_ended: Vec<EndedLoan>,
}

/// A loan that had ended before its return code arrived.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct EndedLoan {
    /// The public name of the loan's session.
    session: id::SessionName,
    /// When the loan ended.
    ended_at: Timestamp,
    /// Whether the loan was returned or replaced. Otherwise it expired, was written off, or ended with a grant.
    returned: bool,
}

impl EndedLoan {
    fn of(session: SessionState<'_>) -> Option<Self> {
        let SessionState::Ended(ended) = session else {
            return None;
        };
        Some(Self {
            session: Id(ended.hash.public()),
            ended_at: Timestamp(ended.ended_at),
            returned: matches!(ended.cause, EndCause::Released | EndCause::Replaced),
        })
    }
}

/// Return a borrowed seat. The return code authorises the call. For ten minutes, repeating it is not an error.
#[utoipa::path(
    post, path = "/licenses/return", tag = "seats", request_body = ReturnRequest,
    responses((status = 200, description = "The loan has ended.", body = Returned)),
    extensions(("x-errors" = json!(["SESSION_NOT_FOUND"]))),
)]
pub(super) async fn return_seat(
    State(api): State<Api>,
    request: Json<ReturnRequest>,
) -> Result<Answer<Returned>, ApiError> {
    let hashes = returned_by(&request.value.return_code)?;
    api.cluster().barrier().await?;
    let (mut sessions, mut already_ended) = (Vec::new(), Vec::new());
    for hash in hashes {
        if !end_returned(&api, &hash).await? {
            let ended = |ledger: &Ledger| EndedLoan::of(ledger.session_by_hash(&hash)?);
            let Some(ended) = api.cluster().ledger(ended) else {
                continue;
            };
            already_ended.push(ended);
        }
        sessions.push(Id(hash.public()));
    }
    if sessions.is_empty() {
        let unknown = "No loan has this return code, so no seat was freed. Either the loan has already ended, or the \
                       code is mistyped. For an activated computer, enter the code in the portal or with \
                       `usher license deactivate`.";
        return Err(ApiError::new(Code::SessionNotFound, unknown));
    }
    Ok(Answer(Returned {
        sessions,
        already_ended,
    }))
}

/// Ends a loan if it is still active. Returns whether this call ended it.
async fn end_returned(api: &Api, hash: &SessionHash) -> Result<bool, ApiError> {
    let live = api
        .cluster()
        .ledger(|ledger| live_loan(ledger, ledger.session_by_hash(hash)));
    let Some(session) = live? else { return Ok(false) };
    let proposal = Proposal {
        actor: Actor::Client,
        ..Proposal::by_system(Command::EndLoan {
            session,
            written_off: None,
        })
    };
    let applied = api.propose(proposal).await?;
    match applied.outcome {
        Outcome::Rejected(rejection) => Err(rejection.into()),
        Outcome::Released { by_this: false } => {
            // A concurrent call has ended the loan, and the caller reads how.
            api.cluster().wait_for_command(applied.seq).await?;
            Ok(false)
        }
        _ => Ok(true),
    }
}

/// Write off the borrowed seat of a lost machine. The seat is free immediately, although the machine's token works until
/// its end. A session that has already ended is returned unchanged.
#[utoipa::path(
    post, path = "/sessions/{id}/write-off", tag = "sessions", request_body = ReasonRequest,
    params(("id" = String, Path, description = "The session's public name, `ses_…`.")),
    responses((status = 200, description = "The ended session.", body = Session)),
    extensions(("x-errors" = json!(["SESSION_NOT_FOUND", "SESSION_EXPIRED", "SESSION_REVOKED", "SESSION_RELEASED"]))),
)]
pub(super) async fn write_off_seat(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<ReasonRequest>,
) -> Result<Resource<Session>, ApiError> {
    let name = named(&api, &caller, &text).await?;
    if let Some(session) = api
        .cluster()
        .ledger(|ledger| live_loan(ledger, ledger.session_by_name(&name)))?
    {
        let written_off = Some(request.value.reason.into());
        caller
            .change(&api, &request.bytes, Command::EndLoan { session, written_off })
            .await?;
    }
    shown(&api, name)
}

/// Returns the number of a borrowed session; `None` if it has ended.
fn live_loan(ledger: &Ledger, session: Option<SessionState<'_>>) -> Result<Option<SessionNo>, ApiError> {
    let Some(SessionState::Live(session)) = session else {
        return Ok(None);
    };
    match ledger.loan(session.no) {
        Some(loan) => Ok(Some(loan.session)),
        None => Err(ApiError::new(
            Code::Conflict,
            "This seat is not borrowed. Revoke the session instead.",
        )),
    }
}
