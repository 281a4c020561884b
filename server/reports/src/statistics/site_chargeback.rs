//! The chargeback of all pools of a site, for one month.

use std::sync::Arc;

use axum::extract::State;
use ledger::Ledger;
use ledger::id::LicenseId;
use ledger::time::At;
use usher_analytics::history::History;
use usher_analytics::shared::Sharing;
use usher_analytics::shared::chargeback::chargeback;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::Query;
use usher_api::http::problem::ApiError;
use usher_api::time_zone::Month;
use usher_licenses::licenses::pools;

use super::body::{ChargebackBy, ChargedPool, SiteChargeback};
use super::query::SiteChargebackQuery;
use super::report::Report;
use super::shared::of_license;
use crate::state::ReportsApi;

/// Show the sessions, seat-hours and unit-hours of a month for all pools of a site, by user, project or group, and
/// what each pool has used of the meters.
#[utoipa::path(
    get, path = "/grant/chargeback", tag = "sites", params(SiteChargebackQuery),
    responses((status = 200, description = "A row for each pool and name, in order.",
               content((SiteChargeback = "application/json"), (String = "text/csv")))),
    extensions(("x-errors" = json!(["CONFLICT"]))),
)]
pub(super) async fn get_site_chargeback(
    State(api): State<ReportsApi>,
    caller: Caller,
    Query(query): Query<SiteChargebackQuery>,
) -> Result<Report<SiteChargeback>, ApiError> {
    api.cluster().barrier().await?;
    let (now, zone) = (api.cluster().ledger(Ledger::at), api.time_zone());
    let month = query.month.as_deref().map_or(Some(Month::of(now, &zone)), Month::parse);
    let month = month.ok_or_else(|| ApiError::field("month", "expected a year and a month, such as 2027-01"))?;
    let bounds = month.bounds(&zone).filter(|(from, _)| *from <= now);
    let (from, to) = bounds.ok_or_else(|| ApiError::field("month", "expected this month or an earlier one"))?;
    if api.cluster().ledger(|ledger| ledger.site().is_none()) {
        let detail = "This cluster is not a site. Ask for the chargeback of a license instead.";
        return Err(ApiError::new(Code::Conflict, detail));
    }
    let (by, turn) = (
        query.by.unwrap_or(ChargebackBy::User),
        Arc::new(api.read_turn(None).await?),
    );
    let mut all = SiteChargeback::new(month, zone.iana_name().unwrap_or("UTC"), (from, to.min(now)), by);
    for (pool, license) in api.cluster().ledger(|ledger| pools_before(ledger, to)) {
        let make = move |history: &History, sharing: &Sharing| chargeback(history, sharing, by.into());
        let (asker, period) = ((&caller, Arc::clone(&turn)), (Some(from), Some(to)));
        let (about, accounts) = of_license(&api, asker, license, period, &[by.into()], make).await?;
        all.add_sessions(&pool, about, accounts);
        api.cluster().ledger(|ledger| all.add_meters(ledger, pool, (from, to)));
    }
    Ok(Report::of(query.format, all))
}

/// The pools that were created before `end`, by name. Revoked ones are included, because they may have been used.
fn pools_before(ledger: &Ledger, end: At) -> Vec<(ChargedPool, LicenseId)> {
    let created = pools::all(ledger).filter(|pool| pool.created_at < end);
    let mut found: Vec<_> = created.map(|pool| (ChargedPool::of(ledger, pool), pool.id)).collect();
    found.sort_unstable();
    found
}
