//! The leader's task that delivers webhooks. Each endpoint has a separate task, so a slow one does not delay the others.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use futures::future::join_all;
use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::DocumentId;
use tokio::task::{AbortHandle, JoinSet};
use usher_node::documents::{Stored, Transaction};
use usher_node::networks::Networks;
use usher_node::outbox::{Schedule, Step, Worker, read};
use usher_node::wakeups::Wakeups;

use super::client::Clients;
use super::delivery::{Attempt, Delivery, DeliveryState};
use super::endpoint::Endpoint;
use super::feed::Feed;

const WOKEN_BY: &[Collection] = &[Schedule::<Delivery>::JOURNAL];

/// The longest pause between two polls of the outbox and the audit log. New audit records do not wake the task, because
/// seat calls write them all the time and they can be read only after the next checkpoint.
const PAUSE: Duration = Duration::from_millis(500);

/// The maximum number of concurrent calls of one endpoint.
const CALLS_MAX: usize = 8;

/// With this many pending deliveries, further events wait in the audit log.
const PENDING_MAX: usize = 50_000;

struct Sender {
    worker: Worker,
    clients: Arc<Clients>,
    schedule: Schedule<Delivery>,
    feed: Feed,
    tasks: JoinSet<()>,
    /// The running task of each endpoint.
    running: BTreeMap<DocumentId, AbortHandle>,
}

/// Runs as long as the server.
pub async fn run((worker, allowed, proxy): (Worker, Networks, Option<String>)) {
    run_polling(worker, allowed, proxy, PAUSE).await;
}

/// Like [`run`], with a custom polling interval.
pub async fn run_polling(worker: Worker, allowed: Networks, proxy: Option<String>, every: Duration) {
    let mut wakeups = Wakeups::new(&worker.cluster, WOKEN_BY, every);
    let mut sender = Sender {
        worker,
        clients: Arc::new(Clients::new(allowed, proxy)),
        schedule: Schedule::default(),
        feed: Feed::default(),
        tasks: JoinSet::new(),
        running: BTreeMap::new(),
    };
    loop {
        if !wakeups.leads_after_wait().await {
            sender.worker.metrics.outboxes().set_webhooks_pending(0);
        } else if let Err(error) = sender.round().await {
            tracing::warn!(%error, "could not update the webhook outbox");
        }
    }
}

impl Sender {
    async fn round(&mut self) -> Result<()> {
        // If too many deliveries are pending, no new ones are queued. The events stay in the audit log meanwhile.
        let is_short = self.worker.metrics.memory().is_short();
        let fed = if self.schedule.pending()
            < if is_short {
                usher_node::outbox::KEPT_IF_SHORT
            } else {
                PENDING_MAX
            } {
            self.feed.advance(&self.worker).await
        } else {
            Ok(())
        };
        self.schedule.refresh(&self.worker).await?;
        self.worker
            .metrics
            .outboxes()
            .set_webhooks_pending(self.schedule.pending());
        self.start_tasks();
        self.schedule.prune(&self.worker).await?;
        fed
    }

    fn start_tasks(&mut self) {
        while self.tasks.try_join_next().is_some() {}
        self.running.retain(|_, task| !task.is_finished());
        let mut due: BTreeMap<DocumentId, Vec<DocumentId>> = BTreeMap::new();
        for (id, step) in self.schedule.due(self.worker.now()) {
            if let Step::Send(endpoint) = step {
                due.entry(endpoint).or_default().push(id);
            }
        }
        for (endpoint, ids) in due {
            let start = || {
                let (worker, clients) = (self.worker.clone(), Arc::clone(&self.clients));
                self.tasks.spawn(async move {
                    let deliver = || deliver_all(&worker, &clients, endpoint, &ids);
                    worker.metrics.workers().supervise("webhooks", deliver).await;
                })
            };
            self.running.entry(endpoint).or_insert_with(start);
        }
    }
}

async fn deliver_all(worker: &Worker, clients: &Clients, endpoint: DocumentId, ids: &[DocumentId]) {
    for ids in ids.chunks(CALLS_MAX) {
        if !worker.is_current().await {
            return;
        }
        let results = deliver(worker, clients, endpoint, ids).await;
        if let Err(error) = worker.commit(results).await {
            tracing::warn!(%endpoint, %error, "could not record webhook deliveries; they will be repeated");
            return;
        }
    }
}

/// Makes one attempt for each delivery, and returns the changes.
async fn deliver(worker: &Worker, clients: &Clients, endpoint: DocumentId, ids: &[DocumentId]) -> Transaction {
    let (now, cluster) = (worker.now(), worker.cluster.ledger(Ledger::cluster_id));
    let mut due: Vec<Stored<Delivery>> = ids.iter().filter_map(|id| read(&worker.cluster, *id)).collect();
    due.retain(|delivery| delivery.value.state == DeliveryState::Pending && delivery.value.attempt_at <= now);
    let mut transaction = Transaction::default();
    match read::<Endpoint>(&worker.cluster, endpoint) {
        Some(called) if called.value.disabled_in(cluster).is_none() => {
            let calls: Vec<_> = due
                .iter()
                .map(|delivery| clients.attempt(worker, &called.value, &delivery.value))
                .collect();
            let attempts = join_all(calls).await;
            record_health(worker, &mut transaction, &called, &attempts);
            for (delivery, attempt) in due.iter().zip(attempts) {
                record_attempt(worker, &mut transaction, delivery.id, attempt);
            }
        }
        // The deliveries fail, and can be replayed when the endpoint is enabled again.
        _ => {
            for mut delivery in due {
                delivery.value.state = DeliveryState::Failed;
                transaction.update(&delivery);
            }
        }
    }
    transaction
}

fn record_health(worker: &Worker, transaction: &mut Transaction, called: &Stored<Endpoint>, attempts: &[Attempt]) {
    let mut changed = called.clone();
    for attempt in attempts {
        changed.value.record(attempt.status, attempt.at);
    }
    // If a person has changed the endpoint during the calls, the results say nothing about the changed endpoint.
    if changed == *called || read(&worker.cluster, called.id).as_ref() != Some(called) {
        return;
    }
    transaction.update(&changed);
    if let Some(reason) = changed.value.disabled {
        tracing::warn!(endpoint = %called.id, ?reason, "disabled a webhook endpoint");
        transaction.audit("disable_webhook", Some(&called.id.to_string()));
    } else if changed.value.failing_since.is_some() {
        tracing::warn!(endpoint = %called.id, "a webhook endpoint is failing; see `usher webhook deliveries`");
    }
}

fn record_attempt(worker: &Worker, transaction: &mut Transaction, id: DocumentId, attempt: Attempt) {
    if let Some(mut delivery) = read::<Delivery>(&worker.cluster, id) {
        delivery.value.record(attempt, worker.random());
        worker.metrics.outboxes().webhook_attempt(match delivery.value.state {
            DeliveryState::Delivered => "delivered",
            DeliveryState::Pending => "retried",
            DeliveryState::Failed => "failed",
        });
        transaction.update(&delivery);
    }
}
