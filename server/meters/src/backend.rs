//! The calls with which the vendor's backend spends for an application.

use axum::Json as Answer;
use axum::extract::State;
use ledger::command::Command;
use ledger::meter::Spend;
use ledger::outcome::Outcome;
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::Json;
use usher_api::http::meter::{Amount, Balance, MeterName};
use usher_api::http::problem::ApiError;
use usher_api::http::text::Artefact;
use utoipa::ToSchema;

use crate::hold_secret::HoldSecret;
use crate::holds::{OpenedHold, check_room, checked, open};
use crate::spender::{Seat, refused, shown};

/// A hold to open for an application.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewBackendHold {
    /// The application's session token or permit.
    token: Artefact,
    meter: MeterName,
    /// The hold that was answered with `HOLD_LOST`.
    replaces: Option<HoldSecret>,
}

/// Open a hold for the application with this token. The backend then reports to it as an application does.
#[utoipa::path(
    post, path = "/meters/holds", tag = "meters", request_body = NewBackendHold,
    responses((status = 200, description = "The hold.", body = OpenedHold)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "LICENSE_EXPIRED", "LICENSE_NOT_STARTED", "LICENSE_SUSPENDED", "LICENSE_REVOKED",
        "SESSION_NOT_FOUND", "ACTIVATION_ENDED", "SEAT_LIMIT_REACHED", "METER_NOT_FOUND", "TOKEN_INVALID", "RATE_LIMITED",
    ]))),
)]
pub(crate) async fn open_backend_hold(
    State(api): State<Api>,
    caller: Caller,
    request: Json<NewBackendHold>,
) -> Result<Answer<OpenedHold>, ApiError> {
    let new = request.value;
    let seat = Seat::of_token(&api, &new.token).await?;
    let computer = checked(&api, seat, &new.meter).await?;
    check_room(&api, seat.license, &new.meter, computer)?;
    caller.check_still_in(&api)?;
    open(&api, caller.who().actor(), seat, new.meter, new.replaces).await
}

/// An amount to spend for an application.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewSpend {
    /// The application's session token or permit.
    token: Artefact,
    meter: MeterName,
    amount: Amount,
}

/// Spend an amount for the application with this token. With an `Idempotency-Key`, the call is safe to repeat for ten
/// minutes. The server keeps each answer for that time, so use a hold for high rates.
#[utoipa::path(
    post, path = "/meters/spend", tag = "meters", request_body = NewSpend,
    responses((status = 200, description = "The balance afterwards.", body = Balance)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "LICENSE_EXPIRED", "LICENSE_NOT_STARTED", "LICENSE_SUSPENDED", "LICENSE_REVOKED",
        "SESSION_NOT_FOUND", "ACTIVATION_ENDED", "SEAT_LIMIT_REACHED", "METER_NOT_FOUND", "TOKEN_INVALID", "METER_LIMIT_REACHED",
    ]))),
)]
pub(crate) async fn spend(
    State(api): State<Api>,
    caller: Caller,
    request: Json<NewSpend>,
) -> Result<Answer<Balance>, ApiError> {
    let NewSpend { token, meter, amount } = request.value;
    let outcome = if let Some(outcome @ Outcome::Metered(_)) = caller.stored_outcome(&api, &request.bytes) {
        // A repetition gets its answer even if the token has expired since.
        outcome
    } else {
        let Seat { license, spender } = Seat::of_token(&api, &token).await?;
        let spend = Spend {
            license,
            spender,
            meter: meter.0,
            amount: amount.0,
        };
        let decided = caller
            .decide(&api, &request.bytes, Command::Spend(Box::new(spend)))
            .await?;
        decided.map_err(|rejection| refused(&api, license, &rejection))?
    };
    let Outcome::Metered(receipt) = outcome else {
        return Err(ApiError::internal(format!(
            "unexpected outcome of a spend: {outcome:?}"
        )));
    };
    Ok(Answer(shown(&api, receipt.license, receipt.balance)))
}
