//! The statistics for units, the queue and chargeback.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::State;
use ledger::id::LicenseId;
use ledger::time::At;
use usher_analytics::history::History;
use usher_analytics::shared::Sharing;
use usher_analytics::shared::chargeback::{By, chargeback};
use usher_analytics::shared::units::units;
use usher_analytics::shared::waiting::{waits, waits_by_day};
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Query};
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;
use usher_licenses::licenses::view::named;
use usher_node::limits::turns::Turn;

use super::about;
use super::body::{AboutFigure, Chargeback, UnitUsage, WaitingTimes};
use super::query::{ChargebackQuery, LocalQuery, MinutesAhead};
use super::report::Report;
use crate::history::license_history::with_sites;
use crate::history::sharing;
use crate::sites::days;
use crate::sites::known::Needs;
use crate::sites::purchases::Others;
use crate::state::ReportsApi;

/// Like [`super::statistic`], with the records of units and of the queue.
pub(super) async fn statistic<T: Send + 'static>(
    api: &ReportsApi,
    caller: &Caller,
    license: &str,
    period: (Option<Timestamp>, Option<Timestamp>),
    names: &[By],
    make: impl FnOnce(&History, &Sharing) -> T + Send + 'static,
) -> Result<(AboutFigure, T), ApiError> {
    let license = named(api, caller, license).await?;
    let [from, to] = [period.0, period.1].map(|time| time.map(|Timestamp(at)| at));
    of_license(api, (caller, caller.turn()?), license, (from, to), names, make).await
}

/// Like [`statistic`], for a license that the caller may see. The calculation holds the caller's turn.
pub(super) async fn of_license<T: Send + 'static>(
    api: &ReportsApi,
    (caller, turn): (&Caller, Arc<Turn>),
    license: LicenseId,
    (from, to): (Option<At>, Option<At>),
    names: &[By],
    make: impl FnOnce(&History, &Sharing) -> T + Send + 'static,
) -> Result<(AboutFigure, T), ApiError> {
    let mut history = with_sites(api, license, (from, to), Needs::Days).await?;
    let moved_at = api.cluster().ledger(|ledger| caller.sees_users_from(ledger, license));
    if !names.is_empty() && moved_at > Some(history.period.from) {
        history = with_sites(api, license, (moved_at, to), Needs::Days).await?;
    }
    // The period of a license at a site ends with its last report.
    let ends_now = to != Some(history.period.to) && !api.cluster().ledger(|ledger| ledger.is_at_site(license));
    let sharing = sharing::read(api, license, &history, ends_now, names).await?;
    let about = about(api, license, &history).await;
    let calculated = tokio::task::spawn_blocking(move || (make(&history, &sharing), turn)).await;
    Ok((about, calculated.map_err(ApiError::internal)?.0))
}

/// Show the peak and the average use of each unit per day, with its amount and the refusals.
#[utoipa::path(
    get, path = "/licenses/{id}/analytics/units", tag = "analytics",
    params(("id" = String, Path, description = "The license's id."), LocalQuery),
    responses((status = 200, description = "The units by name, each with its days in order.",
               content((UnitUsage = "application/json"), (String = "text/csv")))),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn get_unit_usage(
    State(api): State<ReportsApi>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<LocalQuery>,
) -> Result<Report<UnitUsage>, ApiError> {
    let MinutesAhead(ahead) = query.utc_offset;
    let license = named(&api, &caller, &text).await?;
    // A site reports days in UTC.
    let ahead = if api.cluster().ledger(|ledger| ledger.is_at_site(license)) {
        0
    } else {
        ahead
    };
    let others = api.cluster().ledger(|ledger| Others::of(ledger, license));
    let mut amounts = BTreeMap::new();
    for other in others.included() {
        amounts.insert(other, sharing::unit_amounts(&api, other, None).await?);
    }
    let make = move |history: &History, sharing: &Sharing| {
        let mut found = units(history, sharing, ahead);
        others.add_units(&mut found, &amounts, history.period.to);
        found
    };
    let (about, mut found) = statistic(&api, &caller, &text, (query.from, query.to), &[], make).await?;
    days::add_to(&mut found, api.cluster(), about.license.0);
    Ok(Report::of(query.format, UnitUsage::of(about, &found)))
}

/// Show how long requests waited in the queue, in total and per day.
#[utoipa::path(
    get, path = "/licenses/{id}/analytics/waiting", tag = "analytics",
    params(("id" = String, Path, description = "The license's id."), LocalQuery),
    responses((status = 200, description = "The waits that ended in the period.",
               content((WaitingTimes = "application/json"), (String = "text/csv")))),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn get_waiting_times(
    State(api): State<ReportsApi>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<LocalQuery>,
) -> Result<Report<WaitingTimes>, ApiError> {
    let MinutesAhead(ahead) = query.utc_offset;
    let make = move |history: &History, sharing: &Sharing| {
        (
            waits(sharing, history.period),
            waits_by_day(sharing, history.period, ahead),
        )
    };
    let (about, (total, days)) = statistic(&api, &caller, &text, (query.from, query.to), &[], make).await?;
    Ok(Report::of(query.format, WaitingTimes::of(about, total, &days)))
}

/// Show the sessions, seat-hours and unit-hours of each project, group or user.
#[utoipa::path(
    get, path = "/licenses/{id}/analytics/chargeback", tag = "analytics",
    params(("id" = String, Path, description = "The license's id."), ChargebackQuery),
    responses((status = 200, description = "A row for each name, in order, and then one for sessions without a name.",
               content((Chargeback = "application/json"), (String = "text/csv")))),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn get_chargeback(
    State(api): State<ReportsApi>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<ChargebackQuery>,
) -> Result<Report<Chargeback>, ApiError> {
    let by = query.by;
    let make = move |history: &History, sharing: &Sharing| chargeback(history, sharing, by.into());
    let (about, found) = statistic(&api, &caller, &text, (query.from, query.to), &[by.into()], make).await?;
    Ok(Report::of(query.format, Chargeback::of(about, by, found)))
}
