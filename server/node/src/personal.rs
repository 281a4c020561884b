//! Documents with personal data: finding and erasing those of one customer or person.

use std::collections::BTreeSet;

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{CustomerId, DocumentId, LicenseId, PersonId};
use ledger::outcome::Rejection;
use ledger::time::At;
use raft::Cluster;
use serde::{Deserialize, Serialize};

use crate::documents::{self, CommitError, Document, Stored, Transaction};
use crate::outbox::{Worker, rows};

/// The most attempts for an erasure. An attempt fails if a worker changes one of its documents at the same time.
const ATTEMPTS: usize = 5;

/// Identifies the customer or person whose data is exported or erased.
#[derive(Debug, Clone, Default)]
pub struct Whose {
    /// The customer, and the customers that were merged into it. Empty if the subject is a single person.
    pub customers: BTreeSet<CustomerId>,
    /// The current licenses of these customers.
    pub licenses: BTreeSet<LicenseId>,
    /// The people concerned, including people who were removed.
    pub people: BTreeSet<PersonId>,
    /// The current and former e-mail addresses of these people, in lower case.
    pub addresses: BTreeSet<String>,
    /// For a single person: the addresses that a team entered and nobody confirmed. They may belong to someone else.
    pub unconfirmed: BTreeSet<String>,
    /// For a single person: the customers of which the person is or was a member.
    pub teams: BTreeSet<CustomerId>,
}

impl Whose {
    pub fn has_address(&self, address: &str) -> bool {
        self.addresses.contains(&address.to_lowercase())
    }

    /// Whether `address`, found in the data of the customer `at`, identifies the single person who is the subject. An
    /// unconfirmed address counts only within the person's own teams.
    ///
    /// Always false if the subject is a whole customer. Its members' addresses count only on its own licenses, because
    /// those people can also work for another customer.
    pub fn is_person(&self, address: &str, at: Option<CustomerId>) -> bool {
        let is_in_team = at.is_some_and(|customer| self.teams.contains(&customer));
        self.customers.is_empty()
            && self.has_address(address)
            && (is_in_team || !self.unconfirmed.contains(&address.to_lowercase()))
    }
}

/// Marks a license whose history has lost records to an erasure. The document has the license's id.
#[derive(Serialize, Deserialize)]
struct Thinned {
    at: At,
}

impl Document for Thinned {
    const COLLECTION: Collection = Collection::named("erased_history");
}

const fn id(license: LicenseId) -> DocumentId {
    DocumentId::from_bytes(*license.as_bytes())
}

/// Returns the time up to which an erasure has removed sessions, activations or refusals of a license, if any.
pub fn erased_at(ledger: &Ledger, license: LicenseId) -> Option<At> {
    Some(documents::get::<Thinned>(ledger, id(license))?.value.at)
}

/// Marks the history of these licenses as incomplete up to `at`. Call this before erasing their records, so that
/// reports can show that data is missing.
pub async fn record_thinned(worker: &Worker, licenses: &BTreeSet<LicenseId>, at: At) -> Result<(), CommitError> {
    let mut transaction = Transaction::default();
    for license in licenses {
        let old = worker
            .cluster
            .ledger(|ledger| documents::get::<Thinned>(ledger, id(*license)));
        if old.as_ref().is_none_or(|old| old.value.at < at) {
            transaction.put(id(*license), old.map(|old| old.revision), &Thinned { at });
            worker.commit_if_full(&mut transaction).await?;
        }
    }
    worker.commit(transaction).await
}

/// A document that can have personal data.
pub trait Personal: Document {
    fn is_about(&self, id: DocumentId, whose: &Whose) -> bool;

    /// Returns what remains of the document after an erasure. The default, `None`, deletes the document.
    fn erased(self) -> Option<Self> {
        None
    }
}

/// Returns the documents of a collection that are about `whose`.
pub async fn find<T: Personal>(cluster: &Cluster, whose: &Whose) -> Vec<Stored<T>> {
    let mut found = Vec::new();
    for row in rows::<T>(cluster).await {
        found.extend(Stored::<T>::decode(&row).filter(|stored| stored.value.is_about(stored.id, whose)));
        tokio::task::coop::consume_budget().await;
    }
    found
}

/// Erases the personal data of `whose` from a collection.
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
