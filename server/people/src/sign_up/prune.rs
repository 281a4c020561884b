//! Deletes expired links, and documents about people and customers that do not exist.

use std::time::Duration;

use ledger::id::{CustomerId, PersonId};
use usher_node::documents::{CommitError, Document, Stored, Transaction};
use usher_node::outbox::{Worker, rows};

use super::confirmed::Confirmed;
use super::link::{LIFE, Link};
use super::provider_limit::SignUps;
use super::registered::Registered;
use super::sign_in_link::SignInLink;
use crate::identity::resets::Resets;

const PAUSE: Duration = Duration::from_secs(1_000);

/// Runs as long as the server.
pub async fn run(worker: Worker) {
    loop {
        if worker.leads_after(PAUSE).await
            && let Err(error) = once(&worker).await
        {
            tracing::warn!(%error, "could not delete expired sign-up links");
        }
    }
}

/// Deletes what is obsolete now.
pub async fn once(worker: &Worker) -> Result<(), CommitError> {
    let now = worker.now();
    delete::<Link>(worker, |link| link.value.expires_at <= now).await?;
    // The time is read again for each link. A link that was created after `now` would otherwise count as expired.
    delete::<SignInLink>(worker, |link| link.value.has_expired(worker.now())).await?;
    delete::<SignUps>(worker, |stored| stored.value.recent(now).next().is_none()).await?;
    delete::<Resets>(worker, |resets| {
        let person = PersonId::from_bytes(*resets.id.as_bytes());
        worker.cluster.ledger(|ledger| ledger.person(person).is_none())
    })
    .await?;
    // These documents are kept for a link's lifetime, because a sign-up writes them before it creates the customer and
    // the person.
    delete::<Registered>(worker, |marker| {
        let customer = CustomerId::from_bytes(*marker.id.as_bytes());
        now.since(marker.value.at) > LIFE && worker.cluster.ledger(|ledger| ledger.customer(customer).is_none())
    })
    .await?;
    delete::<Confirmed>(worker, |confirmed| {
        let person = PersonId::from_bytes(*confirmed.id.as_bytes());
        now.since(confirmed.value.at) > LIFE && worker.cluster.ledger(|ledger| ledger.person(person).is_none())
    })
    .await
}

async fn delete<T: Document>(worker: &Worker, is_obsolete: impl Fn(&Stored<T>) -> bool) -> Result<(), CommitError> {
    let mut transaction = Transaction::default();
    for row in rows::<T>(&worker.cluster).await {
        if let Some(stored) = Stored::decode(&row).filter(&is_obsolete) {
            transaction.delete(&stored);
        }
        worker.commit_if_full(&mut transaction).await?;
        tokio::task::coop::consume_budget().await;
    }
    worker.commit(transaction).await
}
