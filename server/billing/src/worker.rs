//! The leader's billing worker. It runs the queued jobs, and makes up for lost webhooks in two ways. It reads Stripe's
//! events when the node becomes leader and every hour. It also compares subscriptions and payments every day and after
//! a restore.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use ledger::Ledger;
use ledger::document::{Collection, WRITES_MAX};
use ledger::outcome::{Kind, Rejection};
use ledger::time::{At, Span};
use tokio::task::coop::consume_budget;
use tokio::time::{Instant, sleep_until};
use usher_node::documents::{self, CommitError, Document, Transaction, works_here};
use usher_node::metrics::Metrics;
use usher_node::wakeups::Wakeups;

use crate::compare::{self, ENDED_COMPARED, needs_fetch};
use crate::one_time::order::was_placed;
use crate::one_time::payment::Payment;
use crate::queue::{self, Job, Progress, Seen, Task};
use crate::record::{Record, Sale};
use crate::stripe::client::{Form, Stripe, StripeError};
use crate::stripe::event::{self, Event};
use crate::stripe::fetch::Sold;
use crate::stripe::objects::CheckoutSession;
use crate::sync::{Billing, BillingError};
use crate::{history, notices};

const WOKEN_BY: &[Collection] = &[Job::COLLECTION];
const POLL_EVERY: Duration = Duration::from_millis(250);
const HOUR: Duration = Duration::from_secs(3_600);

/// The minimum time between comparisons. The check runs hourly, so 23 hours gives one comparison a day.
const COMPARE_AFTER: Span = Span::from_secs(23 * 3_600);

/// The pause between jobs. Each job calls Stripe several times, and a sandbox allows 25 calls a second. The pause also
/// keeps a burst of events from delaying seat calls.
const PAUSE: Duration = Duration::from_millis(125);

/// The number of jobs in a batch. Jobs of one batch share one reconciliation per subscription.
const BATCH_JOBS: usize = 100;

/// The longest backoff. With `FAILURES_MAX`, a job is retried for about a day. Then the daily comparison takes over.
const RETRY_AFTER_MAX: Span = Span::from_secs(600);
const FAILURES_MAX: u32 = 150;

/// Each read of events starts this long before the previous read began, because clocks differ and Stripe's list can
/// lag.
const EVENTS_OVERLAP_SECONDS: u64 = 600;

/// How long event ids are kept to detect duplicates. This is longer than a signature is valid, and longer than the
/// interval between two reads of events.
const SEEN_KEPT: Span = Span::from_secs(2 * 3_600);

/// Runs as long as the server.
pub async fn run((billing, metrics): (Billing, Arc<Metrics>)) {
    run_polling(billing, metrics, POLL_EVERY).await;
}

/// Like [`run`], with a custom polling interval.
pub async fn run_polling(billing: Billing, metrics: Arc<Metrics>, every: Duration) {
    let mut wakeups = Wakeups::new(&billing.cluster, WOKEN_BY, every);
    let mut worker = Worker {
        billing,
        metrics,
        pause_ends: Instant::now(),
    };
    let mut next_round = None;
    loop {
        if !wakeups.leads_after_wait().await {
            next_round = None;
            worker.metrics.billing().set_pending(0);
        } else if let Err(error) = worker.work(&mut next_round).await {
            tracing::warn!(%error, "billing could not store its work; it will retry");
        }
    }
}

struct Worker {
    billing: Billing,
    metrics: Arc<Metrics>,
    /// The end of the [`PAUSE`] after the last job.
    pause_ends: Instant,
}

impl Worker {
    fn ledger<T>(&self, read: impl FnOnce(&Ledger) -> T) -> T {
        self.billing.cluster.ledger(read)
    }

    async fn work(&mut self, next_round: &mut Option<Instant>) -> Result<(), CommitError> {
        if next_round.is_none_or(|due| due <= Instant::now()) {
            // A new leader may not have applied the settings yet. Without a quorum there is nothing to do.
            if self.billing.cluster.barrier().await.is_err() {
                return Ok(());
            }
            self.schedule().await?;
            *next_round = Some(Instant::now() + HOUR);
            self.prune().await?;
            self.remind().await?;
        }
        let pending = self.ledger(|ledger| ledger.documents(Job::COLLECTION, None).count());
        self.metrics.billing().set_pending(pending);
        self.run_batch().await
    }

    async fn run_batch(&mut self) -> Result<(), CommitError> {
        // Jobs that arrive during the pause join this batch.
        sleep_until(self.pause_ends).await;
        // One reconciliation per sale is enough: every job of the batch was queued before any of the following fetches.
        let mut synced = BTreeSet::new();
        // Jobs without follow-up jobs are deleted together. After a crash they run again, which is harmless.
        let mut finished = Transaction::default();
        for job in self.ledger(|ledger| Job::due(ledger, BATCH_JOBS)) {
            if !matches!(&job.value.task, Task::Follow(id) if synced.contains(id)) {
                sleep_until(self.pause_ends).await;
            }
            if !works_here(&self.billing.cluster) {
                break;
            }
            let mut next = self.attempt(&job.value, &mut synced).await;
            self.pause_ends = Instant::now() + PAUSE;
            if next.is_empty() {
                finished.delete(&job);
            } else {
                next.delete(&job);
                self.billing.commit(next).await?;
            }
        }
        self.billing.commit(finished).await
    }

    async fn schedule(&self) -> Result<(), CommitError> {
        if self.billing.stripe().is_none() {
            return Ok(());
        }
        let (progress, now) = (self.ledger(Progress::of), self.ledger(Ledger::at));
        let was_restored = progress.compared_in != self.ledger(|ledger| ledger.epoch().map(|epoch| epoch.id));
        let is_due = progress.compared_at.is_none_or(|at| now.since(at) >= COMPARE_AFTER);
        let is_running = self
            .ledger(documents::all::<Job>)
            .any(|job| matches!(job.value.task, Task::Compare { .. }));
        let mut transaction = Transaction::default();
        if was_restored || (is_due && !is_running) {
            Task::compare(was_restored).queue(&mut transaction, At::default(), &*self.billing.entropy);
        }
        self.billing.queue(&mut transaction, Task::read_events(now));
        self.billing.commit(transaction).await
    }

    /// Runs a job. Returns a transaction that queues its follow-up jobs, or its retry.
    async fn attempt(&self, job: &Job, synced: &mut BTreeSet<String>) -> Transaction {
        let done = self.perform(&job.task, synced).await;
        self.metrics.billing().job(done.is_ok());
        done.unwrap_or_else(|error| self.retry(job, &error))
    }

    fn retry(&self, job: &Job, error: &BillingError) -> Transaction {
        tracing::warn!(task = ?job.task, failures = job.failures + 1, %error, "a billing job failed");
        let mut transaction = Transaction::default();
        if job.failures < FAILURES_MAX && !matches!(error, BillingError::Stripe(StripeError::Missing(_))) {
            let wait = Span::from_secs(1 << job.failures.min(10)).min(RETRY_AFTER_MAX);
            let again = Job {
                task: job.task.clone(),
                failures: job.failures + 1,
                error: Some(error.to_string()),
            };
            again.queue(
                &mut transaction,
                self.ledger(Ledger::at).after(wait),
                &*self.billing.entropy,
            );
        }
        transaction
    }

    async fn perform(&self, task: &Task, synced: &mut BTreeSet<String>) -> Result<Transaction, BillingError> {
        // Without a Stripe account, the job is dropped. Nothing is lost, because connecting an account starts a
        // comparison.
        let Some(stripe) = self.billing.stripe() else {
            return Ok(Transaction::default());
        };
        match task {
            Task::Follow(object) => {
                if !synced.contains(object) {
                    self.follow(&stripe, object, synced).await?;
                }
                Ok(Transaction::default())
            }
            Task::ReadEvents { began, after } => Ok(self.read_events(&stripe, *began, after.as_deref()).await?),
            Task::Compare { full, after } => Ok(self.compare(&stripe, *full, after.as_deref()).await?),
            Task::ComparePayments { since, after } => {
                Ok(self.compare_payments(&stripe, *since, after.as_deref()).await?)
            }
        }
    }

    async fn follow(&self, stripe: &Stripe, object: &str, synced: &mut BTreeSet<String>) -> Result<(), BillingError> {
        match stripe.sale_of(object).await? {
            Some(Sold::Subscription(id)) if !synced.contains(&id) => {
                self.billing.sync(stripe, &id).await?;
                synced.insert(id);
            }
            Some(Sold::Page(page)) if !synced.contains(&page.id) && self.ledger(|ledger| was_placed(ledger, &page)) => {
                let payment = self.billing.sync_payment(stripe, &page.id).await?;
                if self.ledger(|ledger| payment.awaits_license(ledger)) {
                    return Err(CommitError::from(Rejection::NotFound { kind: Kind::License }).into());
                }
                synced.insert(page.id);
            }
            _ => {}
        }
        Ok(())
    }

    async fn read_events(&self, stripe: &Stripe, began: At, after: Option<&str>) -> Result<Transaction, StripeError> {
        let last_read = self.ledger(Progress::of).events_read_at.unwrap_or(began).min(began);
        let since = Form::of(
            "created[gte]",
            (last_read.ms() / 1_000).saturating_sub(EVENTS_OVERLAP_SECONDS),
        );
        let filter = event::TYPES
            .iter()
            .fold(since, |filter, kind| filter.with("types[]", kind));
        let (page, after) = stripe.page("events", filter, after).await?;
        let mut transaction = Transaction::default();
        let events: Vec<Event> = serde_json::from_value(page.into())?;
        queue::add_events(&self.billing.cluster, &mut transaction, &events, &*self.billing.entropy);
        if after.is_some() {
            self.billing.queue(&mut transaction, Task::ReadEvents { began, after });
        } else {
            self.ledger(|ledger| {
                Progress::change(ledger, &mut transaction, |progress| {
                    progress.events_read_at = Some(began);
                });
            });
        }
        Ok(transaction)
    }

    async fn compare(&self, stripe: &Stripe, full: bool, after: Option<&str>) -> Result<Transaction, StripeError> {
        let (page, after) = stripe.page("subscriptions", Form::of("status", "all"), after).await?;
        let mut transaction = Transaction::default();
        for object in page {
            let id = serde_json::from_value(object["id"].clone())?;
            // An unreadable subscription is queued too, so that only its own job fails.
            let listed = serde_json::from_value(object).ok();
            if listed.is_none_or(|listed| self.ledger(|ledger| needs_fetch(ledger, &listed, full))) {
                self.billing.queue(&mut transaction, Task::Follow(id));
            }
        }
        if after.is_some() {
            self.billing.queue(&mut transaction, Task::Compare { full, after });
        } else {
            if let Some(task) = self.ledger(|ledger| compare::of_payments(ledger, full)) {
                self.billing.queue(&mut transaction, task);
            }
            self.ledger(|ledger| {
                Progress::change(ledger, &mut transaction, |progress| {
                    progress.compared_at = Some(ledger.at());
                    if full {
                        progress.compared_in = ledger.epoch().map(|epoch| epoch.id);
                    }
                });
            });
        }
        Ok(transaction)
    }

    async fn compare_payments(
        &self,
        stripe: &Stripe,
        since: Option<At>,
        after: Option<&str>,
    ) -> Result<Transaction, StripeError> {
        let filter = Form::of("status", "complete").maybe("created[gte]", since.map(|at| at.ms() / 1_000));
        let (pages, after) = stripe.page("checkout/sessions", filter, after).await?;
        let mut transaction = Transaction::default();
        for page in serde_json::from_value::<Vec<CheckoutSession>>(pages.into())? {
            let is_due = |ledger: &Ledger| since.is_none() || Payment::needs_fetch(ledger, &page.id);
            if self.ledger(|ledger| was_placed(ledger, &page) && is_due(ledger)) {
                self.billing.queue(&mut transaction, Task::Follow(page.id));
            }
        }
        if after.is_some() {
            self.billing
                .queue(&mut transaction, Task::ComparePayments { since, after });
        }
        Ok(transaction)
    }

    async fn prune(&self) -> Result<(), CommitError> {
        let now = self.ledger(Ledger::at);
        self.delete(|seen: &Seen| now.since(seen.at) > SEEN_KEPT).await?;
        self.delete(|record: &Record| record.license.is_none() && now.since(record.checked_at) > ENDED_COMPARED)
            .await?;
        self.prune_history().await
    }

    async fn prune_history(&self) -> Result<(), CommitError> {
        let mut transaction = Transaction::default();
        for (entry, end) in history::with_ends(documents::each(&self.billing.cluster, None)) {
            if self.ledger(|ledger| entry.value.is_obsolete(ledger, end)) && transaction.delete(&entry).is_half_full() {
                self.billing.commit(std::mem::take(&mut transaction)).await?;
            }
            consume_budget().await;
        }
        self.billing.commit(transaction).await
    }

    async fn delete<T: Document>(&self, is_old: impl Fn(&T) -> bool) -> Result<(), CommitError> {
        let mut documents = self.ledger(documents::all::<T>).peekable();
        while documents.peek().is_some() {
            let mut transaction = Transaction::default();
            for old in documents
                .by_ref()
                .take(WRITES_MAX)
                .filter(|stored| is_old(&stored.value))
            {
                transaction.delete(&old);
            }
            self.billing.commit(transaction).await?;
            tokio::task::yield_now().await;
        }
        Ok(())
    }

    async fn remind(&self) -> Result<(), CommitError> {
        for sale in self.ledger(documents::all::<Sale>) {
            self.billing
                .commit(self.ledger(|ledger| notices::reminder(ledger, sale.value.license)))
                .await?;
            consume_budget().await;
        }
        Ok(())
    }
}
