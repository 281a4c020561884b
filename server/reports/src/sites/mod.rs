//! The usage of a license that is granted to a site.
//!
//! At the site, [`report`] adds up the pools. The vendor stores the [`hours`] of seats and the `days` of units and
//! activations, and `known` keeps the periods that reports have covered. Nothing is known about any other time.

pub mod at_site;
pub(crate) mod days;
pub mod granted_seats;
pub mod hours;
pub(crate) mod known;
pub(crate) mod purchases;
pub mod report;

use ledger::Ledger;
use ledger::id::LicenseId;
use ledger::time::{At, Hour, Span};
use trust::{LicenseUsage, UsedHour};
use usher_analytics::history::Period;
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_node::documents::Transaction;

/// Stores what a site's report says about a license. Reports may overlap, and be imported in any order.
///
/// A site reports the usage of a whole plan under one license, which can change over time. Days that were already
/// reported under another license stay with that license.
pub async fn import(
    api: &Api,
    (site, license): (&str, LicenseId),
    usage: &LicenseUsage,
    (from, to): (At, At),
) -> Result<(), ApiError> {
    // The report's end was rounded down to a second.
    let to = to.after(Span::from_secs(1));
    let divide = |ledger: &Ledger| purchases::divide(ledger, site, license, Period { from, to });
    for (license, part) in api.cluster().ledger(divide) {
        import_part(api, (site, license), usage, part).await?;
    }
    Ok(())
}

async fn import_part(
    api: &Api,
    (site, license): (&str, LicenseId),
    usage: &LicenseUsage,
    part: Period,
) -> Result<(), ApiError> {
    let cluster = api.cluster();
    let commit = async |transaction: Transaction| transaction.commit(cluster, &*api.config().platform.entropy).await;
    let hours = Hour::of(part.from).get()..=Hour::of(At::from_ms(part.to.ms() - 1)).get();
    let used: Vec<_> = usage
        .hours
        .iter()
        .filter(|it| hours.contains(&it.hour))
        .copied()
        .collect();
    let block = |used: &UsedHour| used.hour / hours::BLOCK_HOURS;
    let blocks: Vec<_> = used.chunk_by(|one, next| block(one) == block(next)).collect();
    for used in blocks {
        commit(cluster.ledger(|ledger| hours::import(ledger, license, block(&used[0]), used))).await?;
    }
    let created_at = |ledger: &Ledger| ledger.license(license).map(|license| license.created_at);
    let from = part.from.max(cluster.ledger(created_at).unwrap_or(part.from));
    let period = Period {
        from: from.min(part.to),
        ..part
    };
    let reported = usage.days.as_ref().map(|days| days::by_day(days, period));
    for day in reported.into_iter().flatten() {
        commit(cluster.ledger(|ledger| day.import(ledger, license))).await?;
    }
    let known = |ledger: &Ledger| known::import(ledger, (site, license), period, usage.days.is_some());
    Ok(commit(cluster.ledger(known)).await?)
}
