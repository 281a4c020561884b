//! An overview in one call: seats per product, peaks, refusals, and licenses that expire soon.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::history::Refusal;
use ledger::history::days_before;
use ledger::id::{LicenseId, ProductId};
use ledger::time::{At, Hour};
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::counting::{Total, Totals};
use usher_api::http::extract::NoQuery;
use usher_api::http::gap::Gap;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::sort_key::SortKey;
use usher_api::http::time::Timestamp;
use usher_licenses::licenses::census::{Census, Tally, waiting};
use usher_licenses::licenses::statistics::{ENDING_DAYS, LicenseStatistics};
use usher_licenses::licenses::view::License;
use utoipa::ToSchema;

use super::past_hours::{HOURS_KEPT, Sum, Sums};
use crate::refusals::tally::{CommonRefusal, most_common};
use crate::state::ReportsApi;

/// How long a call waits while past hours are being read. `counted_from` shows whether they are included.
const PAST_HOURS_TIMEOUT: Duration = Duration::from_millis(100);

/// How many of the licenses that expire next are listed.
const ENDING_NAMED: usize = 8;

/// An overview of all licenses.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Summary {
    /// The time on the cluster clock.
    at: Timestamp,
    /// The totals of all products.
    all: Figures,
    /// The statistics of each product that has licenses.
    products: Vec<ProductFigures>,
    /// Active licenses that expire soon, except those that a subscription renews.
    ending: Ending,
    /// Active licenses whose updates end soon.
    updates_ending: Ending,
    refusals: Refusals,
    /// The last 30 days in UTC, the oldest first. The last one is today.
    days: Vec<PeakDay>,
    /// The start of the past hours that are included in peaks and refusals. `null` until this node has read them.
    counted_from: Option<Timestamp>,
    /// The times whose history a restore has lost. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    gaps: Vec<Gap>,
}

/// Current and past use of seats.
#[derive(Debug, Default, Serialize, ToSchema)]
pub(crate) struct Figures {
    /// The number of licenses with any status.
    licenses: u64,
    /// The number of active licenses.
    usable: u64,
    /// The number of active licenses with all floating seats, or all of a unit, in use.
    full: u64,
    /// What the active licenses count, such as seats or computers, with the totals.
    totals: Vec<Total>,
    #[serde(skip)]
    sums: Totals,
    /// The number of tickets in queues.
    waiting: u64,
    /// The total seat limit of the active licenses.
    limit: u64,
    /// The number of seats in use.
    in_use: u64,
    /// The number of live sessions.
    sessions: u64,
    /// The number of offline apps: holders whose session has expired, but whose client may still be running in its
    /// offline grace.
    ghosts: u64,
    /// The highest hourly peak since midnight UTC. It is the sum of the licenses' peaks in that hour, which may have
    /// been at different moments, so the actual peak can be lower.
    peak_today: u64,
    /// The highest hourly peak of the last 30 days, calculated in the same way.
    peak_30_days: u64,
}

/// The use of all licenses on one day.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PeakDay {
    /// The start of the day.
    day: Timestamp,
    /// The highest hourly peak, calculated like `peak_today`.
    peak: u64,
}

/// The statistics of a product.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ProductFigures {
    id: id::ProductId,
    code: String,
    name: String,
    #[serde(flatten)]
    figures: Figures,
}

/// Licenses that end soon.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Ending {
    /// The number that end within 30 days.
    days_30: u64,
    /// The number that end within 60 days.
    days_60: u64,
    /// The number that end within 90 days.
    days_90: u64,
    /// The licenses that end first.
    next: Vec<License>,
}

/// Rejected acquires of the last 24 hours, in full hours.
#[derive(Debug, Default, Serialize, ToSchema)]
pub(crate) struct Refusals {
    total: u64,
    /// The number per reason.
    by_reason: BTreeMap<&'static str, u64>,
    /// The causes of the latest 500 refusals, the most common first. The wording depends on the kind of license.
    most: Vec<CommonRefusal>,
    /// Further refusals that were only counted, because their licenses had used their budgets of recorded refusals.
    counted: u64,
}

/// The sums of all licenses.
#[derive(Default)]
struct Gathered {
    products: BTreeMap<ProductId, Figures>,
    /// The current hour, and past hours that are not closed yet.
    open: Sums,
    /// How many licenses end in each of the periods, and how many lose their updates.
    ending: [[u64; ENDING_DAYS.len()]; 2],
    totals: Totals,
}

impl Tally for Gathered {
    fn add(&mut self, license: &LicenseStatistics, count: u64) {
        let figures = self.products.entry(license.product).or_default();
        let of_all = |number: u32| u64::from(number) * count;
        figures.licenses += count;
        for amount in &license.amounts {
            figures.sums.add(amount, count);
            self.totals.add(amount, count);
        }
        // A trial's seats are only the number of machines that it can remember, so they are not added to the totals.
        if license.is_trial {
            return;
        }
        figures.in_use += of_all(license.in_use);
        figures.sessions += of_all(license.sessions);
        figures.ghosts += of_all(license.offline_apps);
        if license.is_active {
            figures.usable += count;
            figures.limit += of_all(license.limit);
            figures.full += of_all(license.is_full.into());
        }
        for (sums, within) in self
            .ending
            .iter_mut()
            .zip([license.ends_within, license.updates_end_within])
        {
            for (sum, days) in sums.iter_mut().zip(ENDING_DAYS) {
                *sum += of_all(within.is_some_and(|within| within <= days).into());
            }
        }
        if let Some((hour, peak, refusals)) = &license.hour {
            let sum = self.open.entry((*hour, license.product)).or_default();
            sum.peak += of_all(*peak);
            for (reason, refused) in refusals {
                *sum.refusals.entry(*reason).or_default() += refused * count;
            }
        }
    }
}

/// Get an overview of all licenses.
#[utoipa::path(
    get, path = "/summary", tag = "licenses",
    responses((status = 200, description = "Seats, peaks, refusals and expiring licenses.", body = Summary)),
)]
pub(crate) async fn get_summary(
    State(api): State<ReportsApi>,
    _: Caller,
    _: NoQuery,
) -> Result<Answer<Summary>, ApiError> {
    let (past, read_to) = api.past_hours(PAST_HOURS_TIMEOUT).await;
    let census = Census::<Gathered>::take(&api, ENDING_NAMED).await;
    let (next, gathered) = (census.next(), census.tally);
    let [ending, updates_ending] = [0, 1].map(|kind| Ending::of(&api, gathered.ending[kind], &next[kind]));
    let at = api.cluster().ledger(Ledger::at);
    let sums = merged(&past, gathered.open);
    let mut products = gathered.products;
    for (product, tickets) in api.cluster().ledger(waiting) {
        products.entry(product).or_default().waiting += u64::from(tickets);
    }
    let mut all = Figures::default();
    for (id, figures) in &mut products {
        let of_product = |(hour, product): &(Hour, ProductId)| (product == id).then_some(*hour);
        let hours = sums.iter().filter_map(|(key, sum)| Some((of_product(key)?, sum.peak)));
        set_peaks(figures, at, &hours.collect::<Vec<_>>());
        figures.totals = figures.sums.list();
        all.add(figures);
    }
    all.totals = gathered.totals.list();
    let mut by_hour: BTreeMap<Hour, u64> = BTreeMap::new();
    for ((hour, _), sum) in &sums {
        *by_hour.entry(*hour).or_default() += sum.peak;
    }
    let days = peak_days(&by_hour, at);
    set_peaks(&mut all, at, &by_hour.into_iter().collect::<Vec<_>>());
    let mut products: Vec<_> = api.cluster().ledger(|ledger| {
        let named = products.into_iter().filter_map(|(id, figures)| {
            let product = ledger.product(id)?;
            Some(ProductFigures {
                id: Id(id),
                code: product.code.to_string(),
                name: product.name.to_string(),
                figures,
            })
        });
        named.collect()
    });
    products.sort_by_cached_key(|product: &ProductFigures| SortKey::text(&product.name));
    let counted_from = (read_to > Hour::default()).then(|| begin(read_to.get().saturating_sub(HOURS_KEPT)));
    Ok(Answer(Summary {
        at: Timestamp(at),
        all,
        products,
        ending,
        updates_ending,
        refusals: refusals(&api, &sums, at).await?,
        days,
        counted_from: counted_from.map(Timestamp),
        gaps: (api.cluster()).ledger(|ledger| Gap::within(ledger, Some(Timestamp(days_before(at, 30))), None)),
    }))
}

/// Combines past and open hours. No hour is counted twice, because past hours are only read after every license has
/// closed them. At the start of an hour, licenses that have already closed the last one are missing from it for a few
/// seconds.
fn merged(past: &Sums, open: Sums) -> Sums {
    let mut sums = past.clone();
    for (key, sum) in open {
        let known = sums.entry(key).or_default();
        known.peak += sum.peak;
        for (reason, count) in sum.refusals {
            *known.refusals.entry(reason).or_default() += count;
        }
    }
    sums
}

fn begin(hour: u32) -> At {
    At::from_ms(u64::from(hour) * 3_600_000)
}

fn set_peaks(figures: &mut Figures, at: At, hours: &[(Hour, u64)]) {
    let now = Hour::of(at).get();
    let since = |first: u32| {
        let peaks = hours.iter().filter(|(hour, _)| hour.get() >= first);
        peaks.map(|(_, peak)| *peak).max().unwrap_or_default()
    };
    figures.peak_today = since(now - now % 24);
    figures.peak_30_days = since(now.saturating_sub(HOURS_KEPT));
}

fn peak_days(by_hour: &BTreeMap<Hour, u64>, at: At) -> Vec<PeakDay> {
    let today = Hour::of(at).get() / 24;
    let of = |day: u32| {
        let hours = by_hour.range(Hour::new(day * 24)..Hour::new(day * 24 + 24));
        PeakDay {
            day: Timestamp(begin(day * 24)),
            peak: hours.map(|(_, peak)| *peak).max().unwrap_or_default(),
        }
    };
    ((today + 1).saturating_sub(HOURS_KEPT / 24)..=today).map(of).collect()
}

async fn refusals(api: &Api, sums: &Sums, at: At) -> Result<Refusals, ApiError> {
    let first = Hour::of(at).get().saturating_sub(23);
    let days = api.tally().since(api.cluster(), Hour::new(first)).await;
    let counts = days.iter().flat_map(|day| &day.counts);
    let mut refusals = Refusals {
        counted: counts.filter_map(|count| count.reason.map(|_| count.calls)).sum(),
        ..Refusals::default()
    };
    for (_, Sum { refusals: of_hour, .. }) in sums.iter().filter(|((hour, _), _)| hour.get() >= first) {
        for (reason, count) in of_hour {
            refusals.total += count;
            *refusals.by_reason.entry(Refusal::name(*reason)).or_default() += count;
        }
    }
    if refusals.total > 0 {
        refusals.most = most_common(api, begin(first)).await?;
    }
    Ok(refusals)
}

impl Ending {
    fn of(api: &Api, [days_30, days_60, days_90]: [u64; 3], next: &[LicenseId]) -> Self {
        let views = |ledger: &Ledger| {
            let view = |id: &LicenseId| License::of(api, ledger, ledger.license(*id)?);
            next.iter().filter_map(view).collect()
        };
        Self {
            days_30,
            days_60,
            days_90,
            next: api.cluster().ledger(views),
        }
    }
}

impl Figures {
    fn add(&mut self, other: &Self) {
        self.licenses += other.licenses;
        self.usable += other.usable;
        self.full += other.full;
        self.limit += other.limit;
        self.in_use += other.in_use;
        self.sessions += other.sessions;
        self.ghosts += other.ghosts;
        self.waiting += other.waiting;
    }
}
