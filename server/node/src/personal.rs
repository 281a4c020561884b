//! Documents with personal data: finding and erasing those of one customer or person.

use std::collections::BTreeSet;

use licensing::id::{CustomerId, DocumentId, LicenseId, PersonId};
use licensing::outcome::Rejection;
use raft::Cluster;

use crate::documents::{CommitError, Document, Stored, Transaction};
use crate::outbox::{Worker, rows};

/// How often an erasure begins again because a worker has changed one of its documents.
const ATTEMPTS: usize = 5;

/// Whose data it is.
#[derive(Debug, Clone, Default)]
pub struct Whose {
    /// A customer with those that were merged into it; empty for one person.
    pub customers: BTreeSet<CustomerId>,
    /// The present licenses of these customers.
    pub licenses: BTreeSet<LicenseId>,
    /// Also those who were removed.
    pub people: BTreeSet<PersonId>,
    /// Their present and earlier addresses, in lower case.
    pub addresses: BTreeSet<String>,
}

impl Whose {
    pub fn has_address(&self, address: &str) -> bool {
        self.addresses.contains(&address.to_lowercase())
    }
}

/// A document that can have personal data.
pub trait Personal: Document {
    fn is_about(&self, id: DocumentId, whose: &Whose) -> bool;

    /// What remains of it. By default, it is deleted.
    fn erased(self) -> Option<Self> {
        None
    }
}

/// The documents of a collection that are about them.
pub async fn find<T: Personal>(cluster: &Cluster, whose: &Whose) -> Vec<Stored<T>> {
    let mut found = Vec::new();
    for row in rows::<T>(cluster).await {
        found.extend(Stored::<T>::decode(&row).filter(|stored| stored.value.is_about(stored.id, whose)));
        tokio::task::coop::consume_budget().await;
    }
    found
}

/// Erases them.
pub async fn erase<T: Personal>(worker: &Worker, whose: &Whose) -> Result<(), CommitError> {
    for _ in 1..ATTEMPTS {
        match attempt::<T>(worker, whose).await {
            Err(CommitError::Rejected(Rejection::DocumentChanged)) => {}
            result => return result,
        }
    }
    attempt::<T>(worker, whose).await
}

async fn attempt<T: Personal>(worker: &Worker, whose: &Whose) -> Result<(), CommitError> {
    let mut transaction = Transaction::default();
    for Stored { id, revision, value } in find::<T>(&worker.cluster, whose).await {
        match value.erased() {
            Some(rest) => transaction.put(id, Some(revision), &rest),
            None => transaction.delete_at::<T>(id, revision),
        };
        worker.commit_if_full(&mut transaction).await?;
    }
    worker.commit(transaction).await
}
