//! Totals of past hours per product. Past hours do not change, so each node reads them once, in the background, and
//! keeps 30 days of totals.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use ledger::Ledger;
use ledger::history::{Refusal, UsageHour};
use ledger::id::{LicenseId, ProductId};
use ledger::time::Hour;
use tokio::sync::watch;

use crate::state::ReportsApi;

/// How many hours of totals are kept.
pub(crate) const HOURS_KEPT: u32 = 30 * 24;

/// The limits for one disk task: how many licenses it reads, and after how many hours of data it stops. They are small
/// because reads of the log wait for such a task.
const LICENSES_PER_READ: usize = 256;
const HOURS_PER_READ: usize = 500;

/// The totals of a product in one hour.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Sum {
    /// The sum of the peaks of the product's licenses.
    pub(crate) peak: u64,
    /// The number of rejected acquires, by reason.
    pub(crate) refusals: BTreeMap<Refusal, u64>,
}

impl Sum {
    /// Adds a license's usage in the hour.
    pub(crate) fn add(&mut self, hour: &UsageHour) {
        self.peak += u64::from(hour.peak);
        for (reason, count) in &hour.refusals {
            *self.refusals.entry(*reason).or_default() += count;
        }
    }
}

/// Totals by hour and product.
pub(crate) type Sums = BTreeMap<(Hour, ProductId), Sum>;

/// The totals that this node has read.
#[derive(Default)]
pub(crate) struct PastHours(Mutex<State>);

#[derive(Default)]
struct State {
    sums: Arc<Sums>,
    /// All hours before this one have been read.
    read_to: Hour,
    /// A channel that closes when the running read is complete.
    reading: Option<watch::Receiver<()>>,
}

impl PastHours {
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl ReportsApi {
    /// Returns the available totals, and the hour up to which they are complete. Missing hours are read in the
    /// background; the call waits for them for at most `timeout`.
    pub(crate) async fn past_hours(&self, timeout: std::time::Duration) -> (Arc<Sums>, Hour) {
        let closed_to = self.cluster().ledger(Ledger::hours_closed_to);
        if let Some(mut reading) = self.reading_to(closed_to) {
            // The channel closes when the reading ends.
            let _ = tokio::time::timeout(timeout, reading.changed()).await;
        }
        let state = self.past_hours.state();
        (Arc::clone(&state.sums), state.read_to)
    }

    /// Starts reading the closed hours before `closed_to`, or joins a read that is already running. Returns `None` if
    /// all hours are read.
    fn reading_to(&self, closed_to: Hour) -> Option<watch::Receiver<()>> {
        let mut state = self.past_hours.state();
        if state.read_to >= closed_to {
            return None;
        }
        if let Some(reading) = &state.reading {
            return Some(reading.clone());
        }
        let (done, reading) = watch::channel(());
        state.reading = Some(reading.clone());
        let first = Hour::new(closed_to.get().saturating_sub(HOURS_KEPT));
        let hours = state.read_to.max(first)..closed_to;
        let api = self.clone();
        tokio::spawn(async move {
            let read = || api.read_hours(hours.clone());
            let read = api.metrics().workers().supervise("past-usage", read).await;
            let mut state = api.past_hours.state();
            state.reading = None;
            match read {
                Ok(new) => {
                    let sums = Arc::make_mut(&mut state.sums);
                    sums.retain(|(hour, _), _| *hour >= first);
                    sums.extend(new);
                    state.read_to = hours.end;
                }
                Err(error) => tracing::warn!(%error, "could not read past usage"),
            }
            drop((state, done));
        });
        Some(reading)
    }

    async fn read_hours(&self, hours: Range<Hour>) -> Result<Sums, storage::Error> {
        let mut sums = Sums::new();
        let mut after = None;
        let history = self.cluster().latest_history().await?;
        loop {
            let (licenses, products): (Vec<LicenseId>, Vec<Option<ProductId>>) = self.cluster().ledger(|ledger| {
                let licenses = ledger.licenses(after).take(LICENSES_PER_READ);
                let product = |plan| ledger.plan(plan).map(|plan| plan.product);
                licenses.map(|license| (license.id, product(license.plan))).unzip()
            });
            if licenses.is_empty() {
                return Ok(sums);
            }
            let read = history.usage_of_each(licenses.clone(), hours.clone(), HOURS_PER_READ);
            for ((license, product), usage) in licenses.into_iter().zip(products).zip(read.await?) {
                after = Some(license);
                let Some(product) = product else { continue };
                for hour in usage {
                    sums.entry((hour.hour, product)).or_default().add(&hour);
                }
            }
        }
    }
}
