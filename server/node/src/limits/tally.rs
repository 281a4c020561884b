//! Counts limited calls by customer, license and hour.
//!
//! A node counts in memory, and every few seconds adds its counts to a per-day document. A flood of calls therefore
//! causes only a few writes. Until every node supports these documents, the counts stay in memory.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use ledger::Ledger;
use ledger::document::Collection;
use ledger::history::Refusal;
use ledger::id::{CustomerId, DocumentId, LicenseId};
use ledger::time::{At, Hour};
use raft::{Cluster, ProposeError};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::documents::{self, CommitError, Document, Transaction};
use crate::outbox::{Worker, read};

/// How often a node writes its counts.
const STORE_EVERY: Duration = Duration::from_secs(5);

/// The longest period that a statistic can cover. Counts are deleted after this time, or earlier if the hourly usage
/// is.
const DAYS_KEPT: u32 = 366;

/// A limit for customers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = LimitName)]
pub enum Limit {
    /// Refusals of a license were counted instead of recorded.
    Refusals,
    /// Acquires of a license got 429.
    Sessions,
    /// Changes or sign-ins by a customer's members got 429.
    Changes,
    /// Requests for streams by a customer's members got 429.
    Streams,
    /// Statistics or other expensive reads by a customer's members got 429.
    Reads,
    /// Acquires of a license got 429 because the license had used up its memory quota.
    Memory,
    /// Checks of a license's permits got 429.
    Checks,
}

impl Limit {
    pub const ALL: [Self; 7] = [
        Self::Refusals,
        Self::Sessions,
        Self::Changes,
        Self::Streams,
        Self::Reads,
        Self::Memory,
        Self::Checks,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Refusals => "refusals",
            Self::Sessions => "sessions",
            Self::Changes => "changes",
            Self::Streams => "streams",
            Self::Reads => "reads",
            Self::Memory => "memory",
            Self::Checks => "checks",
        }
    }
}

/// Who was limited.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Subject {
    /// Everyone who uses this license's key.
    License(LicenseId),
    /// The members of this customer.
    Customer(CustomerId),
}

/// The number of calls that hit one limit in one hour.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Count {
    pub limit: Limit,
    /// The refusal's reason, if the calls were refused acquires.
    pub reason: Option<Refusal>,
    /// The number of calls.
    pub calls: u64,
    /// The time of the last call.
    pub last_at: At,
}

/// The counts of a subject on one day in UTC.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Day {
    /// Who was limited.
    pub subject: Subject,
    /// One count for each hour, limit and reason.
    pub counts: Vec<Count>,
}

impl Document for Day {
    const COLLECTION: Collection = Collection::named("limited_calls");
}

impl Day {
    const fn of(subject: Subject) -> Self {
        let counts = Vec::new();
        Self { subject, counts }
    }

    fn add(&mut self, more: Count) {
        let key = |count: &Count| (Hour::of(count.last_at), count.limit, count.reason);
        match self.counts.iter_mut().find(|count| key(count) == key(&more)) {
            Some(count) => {
                count.calls += more.calls;
                count.last_at = count.last_at.max(more.last_at);
            }
            None => self.counts.push(more),
        }
    }
}

const fn day_of(hour: Hour) -> u32 {
    hour.get() / 24
}

/// Ids start with the day, so that the documents of a day are next to each other.
fn id_of(day: u32, subject: Subject) -> DocumentId {
    let name = match subject {
        Subject::License(license) => license.to_string(),
        Subject::Customer(customer) => customer.to_string(),
    };
    let mut id = *documents::id_of(&[&name]).as_bytes();
    id[..4].copy_from_slice(&day.to_be_bytes());
    DocumentId::from_bytes(id)
}

/// An id that sorts before all ids of `day`, and after those of the previous day.
fn start_of(day: u32) -> DocumentId {
    let mut id = [0; DocumentId::BYTES];
    id[..4].copy_from_slice(&day.to_be_bytes());
    DocumentId::from_bytes(id)
}

type Unstored = BTreeMap<(u32, Subject), Day>;

/// The limited calls of all nodes. The counts of other nodes lag by a few seconds.
#[derive(Debug, Default)]
pub struct Tally {
    unstored: Mutex<Unstored>,
    /// Held while counts move from memory to documents, so that a reader sees each count exactly once.
    storing: tokio::sync::Mutex<()>,
}

impl Tally {
    pub fn add(&self, subject: Subject, count: Count) {
        let key = (day_of(Hour::of(count.last_at)), subject);
        let mut unstored = self.unstored();
        unstored.entry(key).or_insert_with(|| Day::of(subject)).add(count);
    }

    /// The counts since the start of an hour. A subject can occur more than once.
    pub async fn since(&self, cluster: &Cluster, hour: Hour) -> Vec<Day> {
        let _storing = self.storing.lock().await;
        let stored = documents::each::<Day>(cluster, Some(start_of(day_of(hour))));
        let mut days: Vec<Day> = stored.map(|stored| stored.value).collect();
        days.extend(self.unstored().values().cloned());
        for day in &mut days {
            day.counts.retain(|count| Hour::of(count.last_at) >= hour);
        }
        days
    }

    /// The refusals of a license that were only counted, by hour and reason.
    pub async fn refusals(
        &self,
        cluster: &Cluster,
        license: LicenseId,
        hours: Range<Hour>,
    ) -> Vec<(Hour, Refusal, u64)> {
        let _storing = self.storing.lock().await;
        let (subject, kept) = (Subject::License(license), cluster.ledger(days_kept));
        let mut counts = Vec::new();
        for day in day_of(hours.start).max(kept.start)..kept.end.min(day_of(hours.end) + 1) {
            let stored = read::<Day>(cluster, id_of(day, subject)).map(|stored| stored.value);
            let unstored = self.unstored().get(&(day, subject)).cloned();
            counts.extend(stored.into_iter().chain(unstored).flat_map(|day| day.counts));
        }
        let refusal = |count: Count| Some((Hour::of(count.last_at), count.reason?, count.calls));
        let refusals = counts.into_iter().filter_map(refusal);
        refusals.filter(|(hour, ..)| hours.contains(hour)).collect()
    }

    fn unstored(&self) -> MutexGuard<'_, Unstored> {
        self.unstored.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Stores as many counts as fit into one transaction. Returns whether more may be waiting.
    async fn store_some(&self, worker: &Worker) -> Result<bool, CommitError> {
        let _storing = self.storing.lock().await;
        let (mut transaction, mut taken) = (Transaction::default(), Vec::new());
        while !transaction.is_half_full() {
            let Some(((day, subject), new)) = self.unstored().pop_first() else {
                break;
            };
            let id = id_of(day, subject);
            // This transaction already writes the subject's document, so leave the newer counts for the next
            // transaction.
            if transaction.writes::<Day>(id) {
                self.put_back([new]);
                break;
            }
            let stored = read::<Day>(&worker.cluster, id);
            let revision = stored.as_ref().map(|stored| stored.revision);
            let mut sum = stored.map_or_else(|| Day::of(subject), |stored| stored.value);
            for count in &new.counts {
                sum.add(*count);
            }
            transaction.put(id, revision, &sum);
            taken.push(new);
        }
        let is_full = transaction.is_half_full();
        match worker.commit(transaction).await {
            // If the outcome is unknown, drop the counts instead of retrying: a total may be too low, but never too
            // high.
            Ok(()) | Err(CommitError::Unavailable(ProposeError::OutcomeUnknown)) => Ok(is_full),
            Err(error) => {
                self.put_back(taken);
                Err(error)
            }
        }
    }

    fn put_back(&self, days: impl IntoIterator<Item = Day>) {
        for Day { subject, counts } in days {
            for count in counts {
                self.add(subject, count);
            }
        }
    }

    async fn store(&self, worker: &Worker) -> Result<(), CommitError> {
        let kept = worker.cluster.ledger(days_kept);
        self.unstored().retain(|(day, _), _| *day >= kept.start);
        while self.store_some(worker).await? {}
        if documents::works_here(&worker.cluster) {
            delete_before(worker, kept.start).await?;
        }
        Ok(())
    }
}

/// The days whose counts are kept, including today.
fn days_kept(ledger: &Ledger) -> Range<u32> {
    let today = day_of(Hour::of(ledger.at()));
    let first = day_of(Hour::of(ledger.kept_from().usage));
    first.max(today.saturating_sub(DAYS_KEPT))..today + 1
}

async fn delete_before(worker: &Worker, day: u32) -> Result<(), CommitError> {
    let mut transaction = Transaction::default();
    for old in documents::each::<Day>(&worker.cluster, None).take_while(|old| old.id < start_of(day)) {
        if transaction.delete(&old).is_half_full() {
            break;
        }
    }
    worker.commit(transaction).await
}

/// Stores this node's counts while the server runs.
pub async fn run((tally, worker): (Arc<Tally>, Worker)) {
    loop {
        // Add jitter, so that nodes whose writes have conflicted do not conflict again.
        tokio::time::sleep(STORE_EVERY + Duration::from_millis(worker.random() % 500)).await;
        if let Err(error) = tally.store(&worker).await {
            tracing::debug!(%error, "could not store the counts of limited calls; trying again");
        }
    }
}
