//! The leader's loop: it orders each certificate that is due.

use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::time::sleep;

use super::PublicCertificates;
use super::order::Attempt;
use super::record::Record;
use crate::documents::{self, CommitError, Transaction};
use crate::outbox::Worker;

const LOOK_EVERY: Duration = Duration::from_millis(500);

/// If an attempt's result cannot be stored, the ledger has no backoff for it, so the worker sleeps this long instead.
const PAUSE_AFTER_ERROR: Duration = Duration::from_secs(10);

/// Runs until the server stops.
pub async fn run((worker, public): (Worker, PublicCertificates)) {
    loop {
        if worker.leads_after(LOOK_EVERY).await
            && let Err(error) = round(&worker, &public).await
        {
            tracing::warn!(%error, "could not store the state of a public certificate");
            sleep(PAUSE_AFTER_ERROR).await;
        }
    }
}

async fn round(worker: &Worker, public: &PublicCertificates) -> Result<(), CommitError> {
    let settings = &public.0.settings;
    // Order only if some node may answer the challenge. Otherwise the validation is certain to fail, and counts against
    // the name's rate limit.
    let is_open = public.0.is_port_open.load(Ordering::Relaxed);
    let is_reachable = is_open || worker.cluster.status().member_list.members.len() > 1;
    for name in &settings.names {
        let read = || worker.cluster.ledger(|ledger| Record::read(ledger, name));
        let (revision, record) = read().map(|stored| (stored.revision, stored.value)).unzip();
        let (now, mut record) = (public.now(), record.unwrap_or_default());
        name.clone_into(&mut record.name);
        let is_due = is_reachable && record.order_at(&settings.directory, public.0.started_at, now) <= now;
        let ask_at = record.issued.as_ref().and_then(|it| it.ask_at);
        if !is_due && ask_at.is_none_or(|at| now < at) {
            continue;
        }
        // Catch up and read the record again, because a new leader may not have applied the previous leader's last
        // result.
        if !worker.is_current().await || read().map(|stored| stored.revision) != revision {
            continue;
        }
        let mut attempt = Attempt {
            public,
            worker,
            record,
            revision,
        };
        if is_due {
            attempt.order().await?;
        } else {
            attempt.ask_for_advice().await?;
        }
    }
    remove_unused(worker, public).await
}

/// Deletes the records of names that are not in this node's settings. A certificate is kept until it expires, because
/// other nodes may still have its name in their settings.
async fn remove_unused(worker: &Worker, public: &PublicCertificates) -> Result<(), CommitError> {
    let mut transaction = Transaction::default();
    for stored in worker.cluster.ledger(documents::all::<Record>) {
        let Record { name, issued, .. } = &stored.value;
        if !public.0.settings.names.contains(name) && issued.as_ref().is_none_or(|it| it.expires_at < public.now()) {
            transaction.delete(&stored);
        }
    }
    worker.commit(transaction).await
}
