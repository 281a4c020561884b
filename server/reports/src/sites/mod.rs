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

use std::ops::RangeInclusive;

use ledger::Ledger;
use ledger::catalogue::SeatLimit;
use ledger::id::LicenseId;
use ledger::time::{At, Hour, Span};
use trust::{LicenseUsage, UsageClaims, UsedHour};
use usher_analytics::history::Period;
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_node::documents::Transaction;
use usher_node::signer::point;

use crate::history::license_history::seat_limits;

/// Stores what a site's report says about a license. Reports may overlap, and be imported in any order. Returns the
/// hours of the report's period, with the highest figures that any report had for them.
///
/// A site reports the usage of a whole plan under one license, which can change over time. Days that were already
/// reported under another license stay with that license.
pub async fn import(
    api: &Api,
    report: &UsageClaims,
    license: LicenseId,
    usage: &LicenseUsage,
) -> Result<Vec<UsedHour>, ApiError> {
    // The report's end was rounded down to a second.
    let (from, to) = (point(report.from), point(report.to).after(Span::from_secs(1)));
    let usage = &with_sold_seats(api, license, usage, Period { from, to }).await?;
    let divide = |ledger: &Ledger| purchases::divide(ledger, report.cluster.as_str(), license, Period { from, to });
    let mut known = Vec::new();
    for (license, part) in api.cluster().ledger(divide) {
        import_part(api, report, license, usage, part).await?;
        api.cluster().barrier().await?;
        let stored = hours::imported(api.cluster(), license).into_iter();
        known.extend(stored.filter(|it| hours_of(part).contains(&it.hour)));
    }
    known.sort_unstable_by_key(|it| it.hour);
    for used in known.iter_mut().filter(|it| it.seats.is_none()) {
        let reported = usage.hours.binary_search_by_key(&used.hour, |it| it.hour);
        used.seats = Some(reported.map_or(usage.seats_in(used).max(used.peak), |at| {
            usage.seats_in(&usage.hours[at])
        }));
    }
    Ok(known)
}

/// Gives each hour its seats. Use of seats that were sold is no overage, even if the site ran under an older grant, as
/// after a restore.
async fn with_sold_seats(
    api: &Api,
    license: LicenseId,
    usage: &LicenseUsage,
    period: Period,
) -> Result<LicenseUsage, ApiError> {
    let sold = seat_limits(api, license, period, SeatLimit::seats).await?;
    let with_seats = |used: &UsedHour| {
        let start = hours::start_of(used);
        let covered = sold.fewest(start, start.after(Span::from_secs(3_600))).min(used.peak);
        UsedHour {
            seats: Some(usage.seats_in(used).max(covered)),
            ..*used
        }
    };
    let hours = usage.hours.iter().map(with_seats).collect();
    Ok(LicenseUsage { hours, ..usage.clone() })
}

fn hours_of(period: Period) -> RangeInclusive<u32> {
    Hour::of(period.from).get()..=Hour::of(At::from_ms(period.to.ms() - 1)).get()
}

async fn import_part(
    api: &Api,
    report: &UsageClaims,
    license: LicenseId,
    usage: &LicenseUsage,
    part: Period,
) -> Result<(), ApiError> {
    let cluster = api.cluster();
    let commit = async |transaction: Transaction| transaction.commit(cluster, &*api.config().platform.entropy).await;
    let used = usage.hours.iter().filter(|it| hours_of(part).contains(&it.hour));
    let used: Vec<_> = used.copied().collect();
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
    let gaps: Vec<_> = report
        .gaps
        .iter()
        .map(|[from, to]| Period {
            from: point(*from),
            to: point(*to),
        })
        .collect();
    let of_site = (report.cluster.as_str(), license);
    let known = |ledger: &Ledger| known::import(ledger, of_site, period, &gaps, usage.days.is_some());
    Ok(commit(cluster.ledger(known)).await?)
}
