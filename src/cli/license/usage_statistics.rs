//! Fetches the statistics that `usher license usage` shows.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};
use serde::Serialize;
use serde_json::{Value, json};

use crate::cli::failure::Failure;
use crate::cli::parse;
use crate::cli::request_body::set;
use crate::client::api::{
    self, ActivationsByDay, ForecastBody, Idle, License, Object, Peaks, UnitUsage, WaitingTimes, WhatIf,
};
use crate::client::{Call, CallError, Client};

/// The minimum number of days that a forecast uses. With fewer, it cannot see differences between weeks.
pub(super) const FORECAST_DAYS: u16 = 91;

/// The maximum number of units for which the server replays the history with larger amounts. If a license has more
/// units, only those with refusals are replayed.
const UNITS_REPLAYED_MAX: usize = 16;

/// The error code for a period with too many records.
const TOO_MANY_RECORDS: &str = "INVALID_REQUEST";

/// The text for a statistic that only the license's site knows.
pub(super) const NOT_REPORTED: &str = "unknown: the site has not reported this";

/// A statistic, or the server's problem document if the period has too many records for it.
pub(super) type OrProblem<T> = Result<T, Value>;

/// The statistics of a license with floating or named seats.
pub(super) struct Statistics {
    pub(super) idle: Idle,
    pub(super) peaks: Peaks,
    /// The effect of more seats.
    pub(super) what_if: OrProblem<WhatIf>,
    pub(super) forecast: OrProblem<ForecastBody>,
    /// `None` for a license without units.
    pub(super) units: Option<UnitUsage>,
    /// The effect of larger amounts, by the name of the unit.
    pub(super) what_if_by_unit: BTreeMap<String, OrProblem<WhatIf>>,
    /// `None` if no request waited.
    pub(super) waiting: Option<WaitingTimes>,
}

impl Statistics {
    /// Fetches the statistics of the last `days`, with the effect of up to `seats` more seats.
    pub(super) async fn fetch(client: &Client, license: &License, days: u16, seats: u64) -> Result<Self, Failure> {
        let id = &license.id();
        let what_if = || since(days, api::get_what_if(id)).with("seats", Some(seats));
        let mut all = Self {
            idle: client
                .call(since(days, api::get_idle_seats(id)))
                .await
                .map_err(fewer_days)?,
            peaks: client.call(since(days, api::get_peaks(id))).await.map_err(fewer_days)?,
            what_if: or_problem(client.call(what_if()).await)?,
            forecast: or_problem(client.call(since(days.max(FORECAST_DAYS), api::get_forecast(id))).await)?,
            units: None,
            what_if_by_unit: BTreeMap::new(),
            waiting: None,
        };
        if license.has_units() {
            let units = client
                .call(since(days, api::get_unit_usage(id)))
                .await
                .map_err(fewer_days)?;
            let has_many = license.units().len() > UNITS_REPLAYED_MAX;
            // Each replay reads the whole history.
            let replayed = units
                .items()
                .into_iter()
                .filter(|item| !has_many || item.refusals() != Some(0));
            for item in replayed.take(UNITS_REPLAYED_MAX) {
                let replay = client.call(what_if().with("unit", Some(item.unit()))).await;
                all.what_if_by_unit.insert(item.unit(), or_problem(replay)?);
            }
            all.units = Some(units);
        }
        let waiting = client.call(since(days, api::get_waiting_times(id))).await;
        all.waiting = Some(waiting.map_err(fewer_days)?).filter(|waiting| waiting.waits() != Some(0));
        Ok(all)
    }

    /// The server's answers in one object, for `--output json`.
    pub(super) fn to_json(&self) -> Value {
        let mut answer = json!({
            "idle": self.idle,
            "peaks": self.peaks,
            "what_if": statistic_json(&self.what_if),
            "forecast": statistic_json(&self.forecast),
        });
        if let Some(units) = &self.units {
            let mut items = units.items();
            for item in &mut items {
                let what_if = self.what_if_by_unit.get(&item.unit()).map(statistic_json);
                set(item.json_mut(), "what_if", what_if);
            }
            answer["units"] = json!(units);
            answer["units"]["items"] = json!(items);
        }
        set(
            &mut answer,
            "waiting",
            self.waiting.as_ref().map(|waiting| json!(waiting)),
        );
        answer
    }
}

/// Fetches the statistics of a license with activations.
pub(super) async fn activations(client: &Client, license: &License, days: u16) -> Result<ActivationsByDay, Failure> {
    let call = since(days, api::get_activations_by_day(&license.id()));
    client.call(call).await.map_err(fewer_days)
}

/// Limits a call to the last `days`.
fn since<T>(days: u16, call: Call<'_, T>) -> Call<'_, T> {
    let from = parse::now() - SignedDuration::from_hours(24 * i64::from(days));
    call.with("from", Some(from.max(Timestamp::UNIX_EPOCH)))
}

/// Replaces the error for too many records, because the server's message names `from`, which this command does not have.
fn fewer_days(error: CallError) -> Failure {
    match error.code() {
        Some(TOO_MANY_RECORDS) => Failure::Usage("too many records in this period; use a smaller --days".to_owned()),
        _ => error.into(),
    }
}

/// Keeps the error for too many records as a result, so that the other statistics are still shown.
fn or_problem<T>(answer: Result<T, CallError>) -> Result<OrProblem<T>, CallError> {
    match answer {
        Err(CallError::Answered(problem)) if problem.code == TOO_MANY_RECORDS => Ok(Err(problem.as_sent)),
        answer => answer.map(Ok),
    }
}

fn statistic_json(statistic: &OrProblem<impl Serialize>) -> Value {
    match statistic {
        Ok(statistic) => json!(statistic),
        Err(problem) => json!({"problem": problem}),
    }
}
