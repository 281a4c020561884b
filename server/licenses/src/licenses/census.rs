//! Totals over all licenses. An index groups licenses that have identical statistics, so a call only has to read the
//! licenses that have changed.

use std::time::Duration;

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::id::{LicenseId, ProductId};
use tokio::task::yield_now;
use tokio::time::timeout;
use usher_api::Api;
use usher_api::http::sort_key::{Order, Place};
use usher_api::index::{Column, Index, Rows};

use super::columns::{Billed, LicenseColumn, LicenseSort};
use super::statistics::LicenseStatistics;

/// How long a call waits for the index before it scans all licenses instead. The next call continues building the
/// index.
const INDEX_WITHIN: Duration = Duration::from_secs(3);

/// How many licenses are read before yielding to other tasks. The number is small, because their subscriptions may be
/// decoded while the ledger is locked.
const LICENSES_PER_STEP: usize = 64;

/// How many licenses of a group are tried to get the group's statistics. One is not enough, because it may have changed
/// since the index was read.
const ASKED_MAX: usize = 4;

/// The sort columns for the two lists of [`Census::next`].
const ENDS: [LicenseColumn; 2] = [LicenseColumn::Sort(LicenseSort::Ends), LicenseColumn::UpdatesEnd];

/// Adds up licenses.
pub trait Tally: Default {
    /// Adds `licenses` licenses that all have these statistics.
    fn add(&mut self, statistics: &LicenseStatistics, licenses: u64);
}

/// The totals of all licenses.
#[derive(Default)]
pub struct Census<T> {
    pub tally: T,
    /// Two lists: the licenses that end next, and the licenses whose updates end next. Each license comes with its
    /// date.
    next: [Vec<Place<LicenseId>>; 2],
}

impl<T: Tally> Census<T> {
    /// Counts all licenses, and lists up to `named` of those that end next.
    pub async fn take(api: &Api, named: usize) -> Self {
        let indexed = async { Some(Self::from_index(api, api.index().await?, named).await) };
        let mut census = match timeout(INDEX_WITHIN, indexed).await {
            Ok(Some((census, unindexed))) => census.with(api, &unindexed).await,
            Ok(None) | Err(_) => Self::from_rows(api, named).await,
        };
        census.keep_first(named);
        census
    }

    /// Returns the licenses that end next, and the licenses whose updates end next.
    pub fn next(&self) -> [Vec<LicenseId>; 2] {
        (self.next.each_ref()).map(|places| places.iter().map(|(_, id)| *id).collect())
    }

    /// Counts the licenses from the index. Also returns the licenses that could not be counted that way.
    async fn from_index(api: &Api, mut index: Index<'_, LicenseColumn>, named: usize) -> (Self, Vec<LicenseId>) {
        let (mut census, mut unindexed, mut ending) = (Self::default(), Vec::new(), [Rows::new(), Rows::new()]);
        let groups = index
            .groups(LicenseColumn::Billed(Billed::LicenseStatistics, api.billing()))
            .await;
        for (number, (key, rows)) in (1_usize..).zip(groups) {
            let of_group = |ledger: &Ledger, id| {
                let statistics = LicenseStatistics::of(ledger, ledger.license(id)?, api.billing())?;
                (key != LicenseStatistics::unindexed() && statistics.key(ledger, id) == key).then_some(statistics)
            };
            let read = |ledger: &Ledger| index.ids(&rows).take(ASKED_MAX).find_map(|id| of_group(ledger, id));
            let Some(statistics) = api.cluster().ledger(read) else {
                unindexed.extend(index.ids(&rows));
                continue;
            };
            census.tally.add(&statistics, rows.len());
            for (ending, _) in ending.iter_mut().zip(ends_soon(&statistics)).filter(|(_, soon)| *soon) {
                *ending |= &rows;
            }
            if number.is_multiple_of(LICENSES_PER_STEP) {
                yield_now().await;
            }
        }
        for ((next, column), rows) in census.next.iter_mut().zip(ENDS).zip(ending) {
            if named > 0 && !rows.is_empty() {
                *next = index.first(&rows, (column, Order::Asc), None, named).await;
            }
        }
        (census, unindexed)
    }

    async fn with(mut self, api: &Api, ids: &[LicenseId]) -> Self {
        for ids in ids.chunks(LICENSES_PER_STEP) {
            api.cluster().ledger(|ledger| {
                let licenses = ids.iter().filter_map(|id| ledger.license(*id));
                licenses.for_each(|license| self.add(api, ledger, license));
            });
            yield_now().await;
        }
        self
    }

    async fn from_rows(api: &Api, named: usize) -> Self {
        let (mut census, mut after) = (Self::default(), None);
        loop {
            after = api.cluster().ledger(|ledger| {
                let licenses = ledger.licenses(after).take(LICENSES_PER_STEP);
                let added = licenses.inspect(|license| census.add(api, ledger, license));
                added.last().map(|license| license.id)
            });
            if after.is_none() {
                return census;
            }
            census.keep_first(named);
            yield_now().await;
        }
    }

    fn add(&mut self, api: &Api, ledger: &Ledger, license: &License) {
        let Some(statistics) = LicenseStatistics::of(ledger, license, api.billing()) else {
            return;
        };
        self.tally.add(&statistics, 1);
        for ((next, column), is_soon) in self.next.iter_mut().zip(ENDS).zip(ends_soon(&statistics)) {
            let date = is_soon.then(|| column.key(ledger, license.id)).flatten();
            next.extend(date.map(|date| (date, license.id)));
        }
    }

    fn keep_first(&mut self, count: usize) {
        for next in &mut self.next {
            next.sort_unstable();
            next.truncate(count);
        }
    }
}

const fn ends_soon(statistics: &LicenseStatistics) -> [bool; 2] {
    [
        statistics.ends_within.is_some(),
        statistics.updates_end_within.is_some(),
    ]
}

/// Returns the number of waiting requests in each queue, with the queue's product. Tickets are not part of a license's
/// statistics.
pub fn waiting(ledger: &Ledger) -> Vec<(ProductId, u32)> {
    let queue = |id| Some((ledger.plan(ledger.license(id)?.plan)?.product, ledger.asking(id)));
    ledger.licenses_with_tickets().filter_map(queue).collect()
}
