//! Lets a user borrow a seat with the credentials of an acquire.

use axum::Json as Answer;
use axum::extract::State;
use axum::http::HeaderMap;
use ledger::Ledger;
use ledger::id::{SessionHash, SessionNo};
use ledger::outcome::Outcome;
use ledger::seat::SessionState;
use ledger::time::Span;
use ledger::version::Feature;
use serde::{Deserialize, Serialize};
use usher_api::auth::lookup_limit::Source;
use usher_api::http::code::Code;
use usher_api::http::counts::CountsBody;
use usher_api::http::extract::{Json, Object};
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::text::LoanText;
use usher_api::http::time::Timestamp;
use usher_licenses::sessions::codes::{MachineRequest, loan_of};
use utoipa::ToSchema;

use super::borrow::{check_possible, depends_on_system_user, end_of, file};
use crate::acquire::Attempt;
use crate::admission::admit;
use crate::headers::Protocol;
use crate::request::AcquireRequest;
use crate::state::SeatsApi;
use crate::wants::Address;

/// A user's request to borrow a seat.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct OwnLoanRequest {
    /// The body of an acquire. Name the running session in `replaces`: the loan takes its place.
    #[schema(value_type = AcquireRequest)]
    seat: Object<AcquireRequest>,
    /// The machine's request, `borrow_…`. Store its return code before you send it.
    request: LoanText,
    /// The length of the loan. It ends earlier if the license does.
    #[schema(minimum = 1, maximum = 365)]
    days: u16,
    /// The return code of the loan on which the application runs. The new loan gets its units instead of `seat.use`,
    /// and takes its place unless it ends earlier.
    extends: Option<LoanText>,
}

/// A seat that its user has borrowed.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct OwnLoan {
    /// The public name of the loan's session.
    session: id::SessionName,
    /// When the loan's token expires.
    until: Timestamp,
    /// The content of the token file.
    file: String,
    /// Whether the loan in `extends` has ended. Delete its token if so.
    replaced: bool,
}

/// Borrow a seat as its user, if the license's rules allow that. The call takes the headers of an acquire. Repeating the
/// machine's request returns the same loan, with its original end.
#[utoipa::path(
    post, path = "/licenses/borrow", tag = "seats", request_body = OwnLoanRequest,
    responses((status = 200, description = "The loan and its token file.", body = OwnLoan)),
    extensions(("x-errors" = json!([
        "LOAN_REFUSED", "TOKEN_INVALID", "USER_REQUIRED", "LICENSE_NOT_FOUND", "SEAT_LIMIT_REACHED", "GHOST_LIMIT_REACHED",
        "HOLDER_LIMIT_REACHED", "SEAT_NOT_ASSIGNED", "LICENSE_EXPIRED", "LICENSE_NOT_STARTED", "LICENSE_SUSPENDED",
        "LICENSE_REVOKED", "SESSION_EXPIRED", "SESSION_REVOKED", "SESSION_RELEASED", "REQUEST_ID_REUSED",
        "REQUEST_TOO_LATE", "RATE_LIMITED", "PROVIDER_UNAVAILABLE", "CERTIFICATE_EXPIRED", "NO_LICENSES_YET",
        "UPDATES_ENDED", "FINGERPRINT_NOT_ALLOWED", "FORBIDDEN", "UNIT_LIMIT_REACHED", "RULE_LIMIT_REACHED",
        "DENIED_BY_RULE", "USE_TOO_LARGE", "USE_REQUIRED", "WRONG_PRODUCT",
    ]))),
)]
pub(crate) async fn borrow_own_seat(
    State(api): State<SeatsApi>,
    source: Source,
    address: Address,
    headers: HeaderMap,
    request: Json<OwnLoanRequest>,
) -> Result<Answer<OwnLoan>, ApiError> {
    let OwnLoanRequest {
        seat: Object(mut seat),
        request,
        days,
        extends,
    } = request.value;
    let extended = extends.map(|code| loan_of("extends", &code)).transpose()?;
    let machine = MachineRequest::parse(&request)?;
    if *machine.hardware_id != *seat.hardware_id {
        return Err(ApiError::field(
            "request",
            "it is from another machine than `seat.hardware_id`",
        ));
    }
    if let Some(extended) = &extended {
        api.cluster().barrier().await?;
        // For a repetition, the new loan has already replaced the old one.
        let units = |ledger: &Ledger| {
            let loan = live(ledger, &machine.session()).or_else(|| live(ledger, extended))?;
            Some(ledger.holding(loan).map_or_default(|it| it.demand.named.clone()))
        };
        if let Some(units) = api.cluster().ledger(units) {
            seat.named = Some(CountsBody(units));
        }
    }
    let mut attempt = Attempt::check(&api, (source, address), &headers, seat).await?;
    let license = attempt.license.id;
    let until = api.cluster().ledger(|ledger| {
        if !ledger.supports(Feature::ReturningSeats) {
            return Err(refused(
                "the server's upgrade is not finished; its administrator can finish it, or lend you a seat",
            ));
        }
        match ledger.borrow_days(license) {
            _ if ledger.activation_terms_of(license).is_some() => {
                return Err(refused("an activated computer works offline without a loan"));
            }
            0 => {
                return Err(refused(
                    "this license has no seats that can be borrowed; the vendor can allow that",
                ));
            }
            most if !(1..=most).contains(&days.into()) => {
                return Err(refused(&format!(
                    "a loan of this license lasts 1 to {most} days; the vendor can allow more"
                )));
            }
            _ => {}
        }
        if !attempt.call.has_system_user() && depends_on_system_user(ledger, license) {
            return Err(ApiError::field(
                "Usher-User",
                "missing; the license's rules for loans depend on it",
            ));
        }
        let wanted = ledger.at().after(Span::from_secs(u64::from(days) * 86_400));
        let license_end = ledger
            .license(license)
            .and_then(|it| it.expires_at)
            .filter(|end| *end > ledger.at());
        Ok(end_of(
            ledger,
            license,
            license_end.map_or(wanted, |end| end.min(wanted)),
        ))
    })?;
    check_possible(&api, license, until).map_err(for_user)?;
    attempt.call.borrow(machine.session(), until, extended);
    let mut proposal = attempt.proposal().await?;
    // A repetition finds the loan itself, and a refusal must not outlast its cause.
    proposal.request = None;
    let work = api.begin_work(&proposal.command).await;
    admit(&api, source, license, &proposal).await.map_err(for_user)?;
    let command = proposal.command.clone();
    let applied = api.propose_begun(proposal, work).await?;
    api.cluster().wait_for_command(applied.seq).await?;
    match &applied.outcome {
        Outcome::Granted(allowance) => Ok(Answer(OwnLoan {
            session: Id(allowance.hash.public()),
            until: Timestamp(allowance.grace_until),
            file: file(&api, Protocol::numbered(machine.protocol), allowance)?,
            replaced: extended.is_some_and(|old| api.cluster().ledger(|ledger| live(ledger, &old)).is_none()),
        })),
        Outcome::Rejected(rejection) => Err(for_user(attempt.refusal(&command, &applied, rejection))),
        other => Err(ApiError::internal(format!("unexpected outcome of a loan: {other:?}"))),
    }
}

fn live(ledger: &Ledger, loan: &SessionHash) -> Option<SessionNo> {
    match ledger.session_by_hash(loan)? {
        SessionState::Live(session) => Some(session.no),
        SessionState::Ended(_) => None,
    }
}

fn refused(why: &str) -> ApiError {
    ApiError::new(Code::LoanRefused, format!("The seat cannot be borrowed: {why}."))
}

/// Gives the refusals that only a loan can get one code, with a text for the user.
fn for_user(error: ApiError) -> ApiError {
    match (error.code(), error.problem_of("until")) {
        (_, Some(problem)) => refused(&format!(
            "{problem}. Choose fewer days, or ask the license's administrator"
        )),
        (Code::Conflict, _) => ApiError::new(Code::LoanRefused, error.detail()),
        _ => error,
    }
}
