//! Usage statistics of a license, calculated from its history: as JSON, or as a table for spreadsheets.

#![allow(clippy::cast_precision_loss, reason = "figures for people show a few digits")]

mod activations;
mod body;
mod query;
mod replay;
mod report;
mod shared;
mod site_chargeback;

use axum::extract::State;
use ledger::Ledger;
use ledger::id::LicenseId;
use ledger::time::{At, Hour, Span};
use usher_analytics::duration::durations;
use usher_analytics::forecast::{days, forecast};
use usher_analytics::heat::heat;
use usher_analytics::history::History;
use usher_analytics::peaks::peaks;
use usher_analytics::shared::Sharing;
use usher_api::auth::access::Vendor::Auditor;
use usher_api::auth::access::staff;
use usher_api::auth::caller::Caller;
use usher_api::auth::cost::Cost;
use usher_api::http::extract::{InPath, Query};
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;
use usher_api::routes::{Routes, routes};
use usher_licenses::licenses::view::named;

use crate::history::license_history::calculate;
use crate::state::ReportsApi;
use body::{AboutFigure, Curve, ForecastBody, HeatMap, Idle, Peaks, Versions, WhatIf};
use query::{FormatQuery, HoldSeconds, LocalQuery, MinutesAhead, MoreSeats, PeriodQuery, UnitStep, WhatIfQuery};
use replay::{Question, replayed};
use report::Report;

pub use body::date;
pub use query::schemas;

pub use body::with_meters;

#[rustfmt::skip]
pub fn routes() -> Routes<ReportsApi> {
    Routes::default()
        .protected(routes!(get_peaks), staff(Auditor).members(Cost::History))
        .protected(routes!(get_heat_map), staff(Auditor).members(Cost::History))
        .protected(routes!(get_duration_curve), staff(Auditor).members(Cost::History))
        .protected(routes!(get_idle_seats), staff(Auditor).members(Cost::History))
        .protected(routes!(get_what_if), staff(Auditor).members(Cost::History))
        .protected(routes!(get_forecast), staff(Auditor).members(Cost::History))
        .protected(routes!(get_versions), staff(Auditor).members(Cost::History))
        .protected(routes!(activations::get_activations_by_day), staff(Auditor).members(Cost::History))
        .protected(routes!(shared::get_unit_usage), staff(Auditor).members(Cost::History))
        .protected(routes!(shared::get_waiting_times), staff(Auditor).members(Cost::History))
        .protected(routes!(shared::get_chargeback), staff(Auditor).admins(Cost::History))
        .protected(routes!(site_chargeback::get_site_chargeback), staff(Auditor))
}

/// Calculates a statistic from a license's history in a period, and adds the fields that all statistics have.
async fn statistic<T: Send + 'static>(
    api: &ReportsApi,
    caller: &Caller,
    license: &str,
    (from, to): (Option<Timestamp>, Option<Timestamp>),
    make: impl FnOnce(&History) -> T + Send + 'static,
) -> Result<(AboutFigure, T), ApiError> {
    let license = named(api, caller, license).await?;
    let at = |time: Option<Timestamp>| time.map(|Timestamp(at)| at);
    let turn = caller.turn()?;
    let (history, result) = calculate(api, turn, license, at(from), at(to), make).await?;
    Ok((about(api, license, &history).await, result))
}

async fn about(api: &ReportsApi, license: LicenseId, history: &History) -> AboutFigure {
    let last = Hour::of(At::from_ms(history.period.to.ms().saturating_sub(1)));
    let hours = Hour::of(history.period.from)..Hour::new(last.get() + 1);
    let counted = api.tally().refusals(api.cluster(), license, hours).await;
    let counted = counted.iter().map(|(.., calls)| calls).sum();
    api.cluster()
        .ledger(|ledger| AboutFigure::of(ledger, license, history, counted))
}

/// Show the exact peak of each hour, with the capacity and the refusals.
#[utoipa::path(
    get, path = "/licenses/{id}/analytics/peaks", tag = "analytics",
    params(("id" = String, Path, description = "The license's id."), PeriodQuery),
    responses((status = 200, description = "The hours, in order.",
               content((Peaks = "application/json"), (String = "text/csv")))),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn get_peaks(
    State(api): State<ReportsApi>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<PeriodQuery>,
) -> Result<Report<Peaks>, ApiError> {
    let make = |history: &History| (history.seats_while_valid, peaks(history));
    let (about, (seats, rows)) = statistic(&api, &caller, &text, (query.from, query.to), make).await?;
    Ok(Report::of(query.format, Peaks::of(about, &rows, seats)))
}

/// Show which hours of the week are busy.
#[utoipa::path(
    get, path = "/licenses/{id}/analytics/heat-map", tag = "analytics",
    params(("id" = String, Path, description = "The license's id."), LocalQuery),
    responses((status = 200, description = "The 168 hours of the week, from Monday 0:00 on.",
               content((HeatMap = "application/json"), (String = "text/csv")))),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn get_heat_map(
    State(api): State<ReportsApi>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<LocalQuery>,
) -> Result<Report<HeatMap>, ApiError> {
    let MinutesAhead(ahead) = query.utc_offset;
    let make = move |history: &History| heat(history, ahead);
    let (about, cells) = statistic(&api, &caller, &text, (query.from, query.to), make).await?;
    Ok(Report::of(query.format, HeatMap::of(about, ahead, &cells)))
}

/// Show for which share of the time at least N seats were in use.
#[utoipa::path(
    get, path = "/licenses/{id}/analytics/duration-curve", tag = "analytics",
    params(("id" = String, Path, description = "The license's id."), PeriodQuery),
    responses((status = 200, description = "The points of the curve, starting at 0 seats.",
               content((Curve = "application/json"), (String = "text/csv")))),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn get_duration_curve(
    State(api): State<ReportsApi>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<PeriodQuery>,
) -> Result<Report<Curve>, ApiError> {
    let (about, found) = statistic(&api, &caller, &text, (query.from, query.to), durations).await?;
    Ok(Report::of(query.format, Curve::of(about, &found)))
}

/// Show how many seats were never needed.
#[utoipa::path(
    get, path = "/licenses/{id}/analytics/idle", tag = "analytics",
    params(("id" = String, Path, description = "The license's id."), PeriodQuery),
    responses((status = 200, description = "Seats in use compared with the capacity.",
               content((Idle = "application/json"), (String = "text/csv")))),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn get_idle_seats(
    State(api): State<ReportsApi>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<PeriodQuery>,
) -> Result<Report<Idle>, ApiError> {
    let both = |history: &_| (durations(history), usher_analytics::pauses::paused_ms(history));
    let (about, (found, paused_ms)) = statistic(&api, &caller, &text, (query.from, query.to), both).await?;
    Ok(Report::of(query.format, Idle::of(about, &found, paused_ms)))
}

/// Show how many refusals and waits more seats, or more of a unit, would have avoided. The recorded history is replayed.
#[utoipa::path(
    get, path = "/licenses/{id}/analytics/what-if", tag = "analytics",
    params(("id" = String, Path, description = "The license's id."), WhatIfQuery),
    responses((status = 200, description = "A row for each number of additional seats.",
               content((WhatIf = "application/json"), (String = "text/csv")))),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn get_what_if(
    State(api): State<ReportsApi>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<WhatIfQuery>,
) -> Result<Report<WhatIf>, ApiError> {
    let given = query.hold_seconds.map(|HoldSeconds(seconds)| Span::from_secs(seconds));
    let (MoreSeats(rows), unit, step) = (query.seats, query.unit, query.step.map(|UnitStep(step)| step));
    let question = Question {
        hold: given,
        rows,
        unit: unit.map(|unit| (*unit).into()),
        step,
        spare_bytes: api.metrics().memory().spare_for_read(),
    };
    let make = move |history: &History, sharing: &Sharing| replayed(history, sharing, question);
    let (about, found) = shared::statistic(&api, &caller, &text, (query.from, query.to), &[], make).await?;
    Ok(Report::of(query.format, WhatIf::of(about, found?)))
}

/// Show when the daily peaks will reach the capacity, if the trend continues.
#[utoipa::path(
    get, path = "/licenses/{id}/analytics/forecast", tag = "analytics",
    params(("id" = String, Path, description = "The license's id."), LocalQuery),
    responses((status = 200, description = "The trend of the daily peaks and the day it reaches the capacity.",
               content((ForecastBody = "application/json"), (String = "text/csv")))),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn get_forecast(
    State(api): State<ReportsApi>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<LocalQuery>,
) -> Result<Report<ForecastBody>, ApiError> {
    // A trend needs more than the 30 days that the other statistics use by default.
    let from = query.from.unwrap_or_else(|| {
        let end = query
            .to
            .map_or_else(|| api.cluster().ledger(Ledger::at), |Timestamp(at)| at);
        Timestamp(At::from_ms(end.ms().saturating_sub(FORECAST_MS)))
    });
    let MinutesAhead(ahead) = query.utc_offset;
    let make = move |history: &History| {
        let days = days(history, ahead);
        let capacity = durations(history).capacity;
        (forecast(&days.peaks, capacity), days, capacity)
    };
    let (about, (found, days, capacity)) = statistic(&api, &caller, &text, (Some(from), query.to), make).await?;
    Ok(Report::of(
        query.format,
        ForecastBody::of(about, capacity, &days, found),
    ))
}

/// The default period of a forecast: 13 weeks.
const FORECAST_MS: u64 = 91 * 86_400_000;

/// Show which versions of the application hold seats now. They are not part of the history.
#[utoipa::path(
    get, path = "/licenses/{id}/analytics/versions", tag = "analytics",
    params(("id" = String, Path, description = "The license's id."), FormatQuery),
    responses((status = 200, description = "The versions, most used first.",
               content((Versions = "application/json"), (String = "text/csv")))),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn get_versions(
    State(api): State<ReportsApi>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<FormatQuery>,
) -> Result<Report<Versions>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    Ok(Report::of(query.format, Versions::of(&api, license).await))
}
