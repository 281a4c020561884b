//! The usage of a license that is granted to a site.
//!
//! At the site, [`report`] adds up the pools. The vendor stores the [`hours`] of seats and the `days` of units and
//! activations, and `known` keeps the periods that reports have covered. Nothing is known about any other time.

pub(crate) mod days;
pub mod hours;
pub(crate) mod known;
pub mod report;

use licensing::id::LicenseId;
use licensing::ledger::Ledger;
use licensing::time::{At, Span};
use licensing::version::Feature;
use trust::{LicenseUsage, UsedHour};
use usher_analytics::history::Period;
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_node::documents::Transaction;

/// Stores what a report says about a license. Reports may overlap, and be imported in any order.
pub async fn import(api: &Api, license: LicenseId, usage: &LicenseUsage, (from, to): (At, At)) -> Result<(), ApiError> {
    let cluster = api.cluster();
    let commit = async |transaction: Transaction| transaction.commit(cluster, &*api.config().seams.entropy).await;
    let block = |used: &UsedHour| used.hour / hours::BLOCK_HOURS;
    let blocks: Vec<_> = usage.hours.chunk_by(|one, next| block(one) == block(next)).collect();
    for used in blocks {
        commit(cluster.ledger(|ledger| hours::import(ledger, license, block(&used[0]), used))).await?;
    }
    if !cluster.ledger(|ledger| ledger.supports(Feature::WholeGrants)) {
        return Ok(());
    }
    // The report's end was rounded down to a second.
    let created_at = |ledger: &Ledger| ledger.license(license).map(|license| license.created_at);
    let (from, to) = (
        from.max(cluster.ledger(created_at).unwrap_or(from)),
        to.after(Span::from_secs(1)),
    );
    let period = Period { from: from.min(to), to };
    let reported = usage.days.as_ref().map(|days| days::by_day(days, period));
    for day in reported.into_iter().flatten() {
        commit(cluster.ledger(|ledger| day.import(ledger, license))).await?;
    }
    Ok(commit(cluster.ledger(|ledger| known::import(ledger, license, period, usage.days.is_some()))).await?)
}
