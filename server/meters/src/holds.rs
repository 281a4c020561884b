//! The calls of applications: open a hold, report to it, and read a balance.

use axum::Json as Answer;
use axum::extract::State;
use ledger::actor::Actor;
use ledger::command::{Command, Proposal};
use ledger::id::{HoldId, HolderKey, LicenseId};
use ledger::meter::{self, OpenHold, Report};
use ledger::outcome::{Applied, Kind, Outcome, Rejection};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::shares::QUOTA_FREE_IN;
use usher_api::http::code::Code;
use usher_api::http::extract::FrequentJson;
use usher_api::http::meter::{Amount, Balance, MeterName};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::seat_text::SessionSecret;
use usher_api::http::text::{Artefact, LoanText};
use usher_node::limits::quota::{Quota, seats_of};
use usher_node::limits::tally::{Limit, Subject};
use utoipa::ToSchema;

use crate::hold_secret::HoldSecret;
use crate::spender::{Seat, refused, shown};

/// The most holds of one computer for one meter. A trial gets fewer, because anyone can start one.
const HOLDS_MAX: usize = 10_000;
const HOLDS_ON_TRIAL_MAX: usize = 32;

/// A hold to open, for the seat with this `session_id`, `permit` or `loan`.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewHold {
    session_id: Option<SessionSecret>,
    permit: Option<Artefact>,
    /// The return code of a borrowed seat. The loan goes on.
    loan: Option<LoanText>,
    meter: MeterName,
    /// The hold that was answered with `HOLD_LOST`.
    replaces: Option<HoldSecret>,
}

/// A new hold. Its total is 0, and it holds nothing.
#[derive(Serialize, ToSchema)]
pub(crate) struct OpenedHold {
    /// The hold's secret id. It ends after ten minutes without a first report.
    hold_id: String,
}

/// Open a hold, through which one process spends from one meter. A repetition opens another hold, which ends unused.
#[utoipa::path(
    post, path = "/meters/open", tag = "meters", request_body = NewHold,
    responses((status = 200, description = "The hold.", body = OpenedHold)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "LICENSE_EXPIRED", "LICENSE_NOT_STARTED", "LICENSE_SUSPENDED", "LICENSE_REVOKED",
        "SESSION_NOT_FOUND", "ACTIVATION_ENDED", "SEAT_LIMIT_REACHED", "METER_NOT_FOUND", "TOKEN_INVALID", "RATE_LIMITED",
    ]))),
)]
pub(crate) async fn open_hold(
    State(api): State<Api>,
    request: FrequentJson<NewHold>,
) -> Result<Answer<OpenedHold>, ApiError> {
    let new = request.value;
    let seat = Seat::of_application(
        &api,
        new.session_id.as_ref(),
        new.permit.as_deref(),
        new.loan.as_deref(),
    )
    .await?;
    let computer = checked(&api, seat, &new.meter).await?;
    let (seats, quota) = check_room(&api, seat.license, &new.meter, computer)?;
    let charge = api.charge(1, api.limits().customers.sessions(seats), quota);
    let taken = api.shares().holds.take(seat.license, computer, charge, api.boot_ms());
    taken.map_err(|exceeded| {
        let problem = "Too many holds were opened with this license.";
        api.limited(Subject::License(seat.license), Limit::Sessions, problem, exceeded.wait)
    })?;
    open(&api, Actor::Client, seat, new.meter, new.replaces).await
}

/// Refuses a seat that cannot spend from a meter, without a command. Returns its computer.
pub(crate) async fn checked(api: &Api, seat: Seat, MeterName(meter): &MeterName) -> Result<HolderKey, ApiError> {
    let check = || {
        api.cluster()
            .ledger(|ledger| ledger.check_spender(seat.license, seat.spender, meter))
    };
    if let Ok((_, computer)) = check() {
        return Ok(computer);
    }
    api.cluster().barrier().await?;
    let (_, computer) = check().map_err(|rejection| refused(api, seat.license, &rejection))?;
    Ok(computer)
}

/// Refuses a hold for which its computer or its license has no room. Returns the license's seats and memory quota.
pub(crate) fn check_room(
    api: &Api,
    license: LicenseId,
    meter: &MeterName,
    computer: HolderKey,
) -> Result<(u64, Quota), ApiError> {
    let (seats, quota, is_full) = api.cluster().ledger(|ledger| {
        let (seats, space) = (seats_of(ledger, license).unwrap_or(0), api.space(ledger));
        let (quota, most) = if ledger.is_trial(license) {
            (Quota::of_trials(ledger, true, false, space), HOLDS_ON_TRIAL_MAX)
        } else {
            (Quota::of_license(ledger, license, seats, space), HOLDS_MAX)
        };
        (seats, quota, ledger.hold_count(license, &meter.0, computer) >= most)
    });
    let (limit, problem) = match quota.left {
        _ if is_full => (Limit::Sessions, "This computer has too many holds."),
        0 => (
            Limit::Memory,
            "This license has used up its share of the server's memory.",
        ),
        _ => return Ok((seats, quota)),
    };
    Err(api.limited(Subject::License(license), limit, problem, QUOTA_FREE_IN))
}

pub(crate) async fn open(
    api: &Api,
    actor: Actor,
    Seat { license, spender }: Seat,
    MeterName(meter): MeterName,
    replaces: Option<HoldSecret>,
) -> Result<Answer<OpenedHold>, ApiError> {
    // A lost hold gets its row's id again, so that a restore of a later backup continues that backup's total.
    let lost = replaces.and_then(|old| api.cluster().ledger(|ledger| old.random_if_lost(ledger)));
    let random = lost.unwrap_or_else(|| api.draw());
    let open = OpenHold {
        license,
        spender,
        meter,
        hold: HoldId::of(&random),
        repairs: lost.is_some(),
    };
    let applied = propose(api, actor, Command::OpenHold(Box::new(open))).await?;
    // The row exists already only if a lost hold is opened again twice.
    if let Outcome::Rejected(rejection) = &applied.outcome
        && !matches!(rejection, Rejection::AlreadyExists { .. })
    {
        return Err(refused(api, license, rejection));
    }
    let hold_id = HoldSecret::new(random, &applied).reveal();
    Ok(Answer(OpenedHold { hold_id }))
}

async fn propose(api: &Api, actor: Actor, command: Command) -> Result<Applied, ApiError> {
    let proposal = Proposal {
        actor,
        request: None,
        not_after: Some(api.valid_until()),
        command,
    };
    Ok(api.propose(proposal).await?)
}

/// A hold's running total, and the ceiling that its client needs.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct UseReport {
    hold_id: HoldSecret,
    /// From 1, and higher for each report. A report with an older number changes nothing.
    sequence: Amount,
    /// Everything that was spent through this hold.
    total: Amount,
    /// The total up to which the client wants to spend, at least `total`. It gets all of it, or a refusal.
    ceiling: Amount,
    /// How much more the client would like to hold. It gets a small share of what is left.
    #[serde(default)]
    ahead: Amount,
    /// Whether the hold should also have the meter's offline amount.
    #[serde(default)]
    offline: bool,
    /// The running total of costs beyond twice their reservation, which are only shown.
    #[serde(default)]
    not_counted: Amount,
    end: Option<HoldEnd>,
}

/// Ends the hold: `close` releases what it holds, and `abandon` charges it.
#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum HoldEnd {
    Close,
    Abandon,
}

/// A hold after a report.
#[derive(Serialize, ToSchema)]
pub(crate) struct ReportedHold {
    /// The report's number. Believe only the answer to the newest report.
    sequence: u64,
    /// The total up to which the client may spend.
    ceiling: u64,
    /// How much of the meter's offline amount this hold may keep.
    offline: u64,
    /// What this hold has of the allowance and the top-ups. It is not a part of the meter's `left`.
    own: u64,
    meter: Balance,
}

/// Book a hold's running total, and set its ceiling. The total is booked even if the ceiling is refused. Repeating the
/// call is safe.
#[utoipa::path(
    post, path = "/meters/report", tag = "meters", request_body = UseReport,
    responses((status = 200, description = "The total is booked, and the ceiling is granted.", body = ReportedHold)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "LICENSE_EXPIRED", "LICENSE_NOT_STARTED", "LICENSE_SUSPENDED", "LICENSE_REVOKED",
        "SESSION_NOT_FOUND", "ACTIVATION_ENDED", "SEAT_LIMIT_REACHED", "METER_NOT_FOUND", "METER_LIMIT_REACHED", "HOLD_NOT_FOUND", "HOLD_LOST", "CONFLICT",
    ]))),
)]
pub(crate) async fn report_use(
    State(api): State<Api>,
    request: FrequentJson<UseReport>,
) -> Result<Answer<ReportedHold>, ApiError> {
    let it = request.value;
    let hold = it.hold_id.id();
    if api.find(|ledger| ledger.hold(hold).map(drop)).await?.is_none() {
        return Err(
            if api
                .cluster()
                .ledger(|ledger| it.hold_id.random_if_lost(ledger))
                .is_some()
            {
                let detail =
                    "A restore has lost this hold. Open another with `replaces`, and report the whole total again.";
                ApiError::new(Code::HoldLost, detail)
            } else {
                not_found(Kind::Hold)
            },
        );
    }
    let report = Report {
        hold,
        sequence: it.sequence.0,
        total: it.total.0,
        not_counted: it.not_counted.0,
        ceiling: it.ceiling.0,
        ahead: it.ahead.0,
        offline: it.offline,
        end: it.end.map(|end| match end {
            HoldEnd::Close => meter::HoldEnd::Close,
            HoldEnd::Abandon => meter::HoldEnd::Abandon,
        }),
    };
    let receipt = match propose(&api, Actor::Client, Command::Report(report)).await?.outcome {
        Outcome::Metered(receipt) => receipt,
        Outcome::Rejected(rejection) => return Err(rejection.into()),
        other => return Err(ApiError::internal(format!("unexpected outcome of a report: {other:?}"))),
    };
    if let Some(rejection) = &receipt.refusal {
        return Err(refused(&api, receipt.license, rejection));
    }
    Ok(Answer(ReportedHold {
        sequence: report.sequence,
        ceiling: receipt.ceiling,
        offline: receipt.offline,
        own: receipt.own,
        meter: shown(&api, receipt.license, receipt.balance),
    }))
}

/// A meter of the seat with this `session_id`, `permit` or `loan`.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct BalanceRequest {
    session_id: Option<SessionSecret>,
    permit: Option<Artefact>,
    /// The return code of a borrowed seat. The loan goes on.
    loan: Option<LoanText>,
    meter: MeterName,
}

/// Get the balance of a meter, as an application.
#[utoipa::path(
    post, path = "/meters/read", tag = "meters", request_body = BalanceRequest,
    responses((status = 200, description = "The balance.", body = Balance)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "LICENSE_EXPIRED", "LICENSE_NOT_STARTED", "LICENSE_SUSPENDED", "LICENSE_REVOKED",
        "SESSION_NOT_FOUND", "ACTIVATION_ENDED", "SEAT_LIMIT_REACHED", "METER_NOT_FOUND", "TOKEN_INVALID",
    ]))),
)]
pub(crate) async fn read_balance(
    State(api): State<Api>,
    request: FrequentJson<BalanceRequest>,
) -> Result<Answer<Balance>, ApiError> {
    let it = request.value;
    let seat = Seat::of_application(&api, it.session_id.as_ref(), it.permit.as_deref(), it.loan.as_deref()).await?;
    api.cluster().barrier().await?;
    checked(&api, seat, &it.meter).await?;
    let balance = api.cluster().ledger(|ledger| ledger.balance(seat.license, &it.meter.0));
    Ok(Answer(shown(
        &api,
        seat.license,
        balance.ok_or_else(|| not_found(Kind::Meter))?,
    )))
}
