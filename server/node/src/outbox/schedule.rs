//! Keeps the leader's index of an outbox current.
//!
//! A new leader reads the outbox once. From then on it reads only the [journal](Document::JOURNAL), so the cost of a round
//! does not depend on the size of the outbox.

use std::marker::PhantomData;

use ledger::Ledger;
use ledger::document::{Collection, Document as Row, WRITES_MAX};
use ledger::id::DocumentId;
use ledger::time::At;
use serde::{Deserialize, Serialize};

use super::index::{Index, Scheduled, Step};
use super::scan::{read, rows};
use super::worker::Worker;
use crate::documents::{self, CommitError, Document, Stored, Transaction};

/// The most journal lists that are read and deleted in one transaction.
const LISTS_MAX: usize = WRITES_MAX / 2;

/// While memory is low, an outbox may grow to at most this many pending documents, and this many finished ones.
pub const KEPT_IF_SHORT: usize = 1_000;

/// The document that the leader updates whenever it consumes lists from an outbox's journal.
#[derive(Debug, Serialize, Deserialize)]
struct Progress {
    /// A random number that changes with each update. If a node finds an unexpected value, another leader has consumed
    /// journal entries, and the node must read the whole outbox again.
    mark: u64,
    /// The number of documents that were waiting to be sent, excluding deferred ones.
    pending: usize,
}

impl Document for Progress {
    const COLLECTION: Collection = Collection::named("outbox_progress");
}

impl Progress {
    fn id<T: Scheduled>() -> DocumentId {
        documents::id_of(&[&serde_json::json!(T::COLLECTION).to_string()])
    }
}

/// Returns how many documents were waiting to be sent at the start of the leader's last round, excluding deferred
/// ones. This works on any node.
pub fn pending<T: Scheduled>(ledger: &Ledger) -> usize {
    documents::get::<Progress>(ledger, Progress::id::<T>()).map_or(0, |progress| progress.value.pending)
}

/// The leader's schedule for one outbox: which documents are due, and for which step.
pub struct Schedule<T> {
    index: Index,
    /// While memory is low: a cap on finished documents, fixed when memory became low. New documents replace the
    /// oldest.
    finished_held: Option<usize>,
    /// The [`Progress`] marker up to which the index is current; `None` before the outbox was read.
    mark: Option<u64>,
    outbox: PhantomData<fn() -> T>,
}

impl<T> Default for Schedule<T> {
    fn default() -> Self {
        Self {
            index: Index::default(),
            finished_held: None,
            mark: None,
            outbox: PhantomData,
        }
    }
}

impl<T: Scheduled> Schedule<T> {
    /// The outbox's journal. Every transaction that changes the outbox adds a document to this collection.
    pub const JOURNAL: Collection = T::JOURNAL.expect("an outbox has a journal");

    /// Updates the index from the ledger, and empties the journal.
    pub async fn refresh(&mut self, worker: &Worker) -> Result<(), CommitError> {
        while self.read_journal(worker).await? == LISTS_MAX {}
        Ok(())
    }

    /// Applies and deletes one batch of journal lists, and returns how many lists it has read.
    async fn read_journal(&mut self, worker: &Worker) -> Result<usize, CommitError> {
        let (progress, lists) = worker.cluster.ledger(|ledger| {
            let lists: Vec<_> = ledger.documents(Self::JOURNAL, None).take(LISTS_MAX).cloned().collect();
            (documents::get::<Progress>(ledger, Progress::id::<T>()), lists)
        });
        let found = progress.as_ref().map_or(0, |progress| progress.value.mark);
        if self.mark.replace(found) != Some(found) {
            self.read_outbox(worker).await;
        }
        if lists.is_empty() {
            return Ok(0);
        }
        let mut transaction = Transaction::default();
        for list in &lists {
            self.read_list(worker, list).await;
            transaction.delete_list(list);
        }
        let (mark, pending) = (worker.random(), self.pending() - self.deferred());
        let revision = progress.map(|progress| progress.revision);
        transaction.put(Progress::id::<T>(), revision, &Progress { mark, pending });
        worker.commit(transaction).await?;
        self.mark = Some(mark);
        Ok(lists.len())
    }

    async fn read_list(&mut self, worker: &Worker, list: &Row) {
        let Ok(ids) = serde_json::from_str::<Vec<DocumentId>>(&list.body) else {
            return self.read_outbox(worker).await;
        };
        for id in ids {
            self.place(id, read(&worker.cluster, id));
            tokio::task::coop::consume_budget().await;
        }
    }

    async fn read_outbox(&mut self, worker: &Worker) {
        self.index = Index::default();
        for row in rows::<T>(&worker.cluster).await {
            self.place(row.key.id, Stored::decode(&row));
            tokio::task::coop::consume_budget().await;
        }
    }

    fn place(&mut self, id: DocumentId, stored: Option<Stored<T>>) {
        self.index
            .place(id, stored.map(|Stored { value, .. }| (value.rank(), value.next())));
    }

    /// The number of documents that wait to be sent.
    pub fn pending(&self) -> usize {
        self.index.pending()
    }

    /// The number of pending documents that have the [deferred rank](Scheduled::DEFERRED_RANK).
    pub fn deferred(&self) -> usize {
        T::DEFERRED_RANK.map_or(0, |rank| self.index.count(rank))
    }

    /// Returns the first documents whose step is due by `now`, ordered by rank, step and due time.
    pub fn due(&self, now: At) -> Vec<(DocumentId, Step)> {
        let held = self.finished_held.unwrap_or(usize::MAX);
        self.index.due(now, |rank| T::finished_max(rank).min(held))
    }

    /// Deletes the documents that have expired or exceed the limit.
    pub async fn prune(&mut self, worker: &Worker) -> Result<(), CommitError> {
        let held = || {
            self.finished_held
                .unwrap_or_else(|| self.index.finished().max(KEPT_IF_SHORT))
        };
        self.finished_held = worker.metrics.memory().is_short().then(held);
        let mut transaction = Transaction::default();
        for (id, step) in self.due(worker.now()) {
            // Check the document again, because a person may have queued it for another attempt.
            let is_finished = |stored: &Stored<T>| stored.value.next().step == Step::Delete;
            if step == Step::Delete
                && let Some(stored) = read(&worker.cluster, id).filter(is_finished)
            {
                transaction.delete(&stored);
                worker.commit_if_full(&mut transaction).await?;
            }
        }
        worker.commit(transaction).await
    }
}

/// A test helper for the outboxes: builds a ledger whose leader has recorded `pending` pending documents.
pub fn ledger_with_pending<T: Scheduled>(pending: usize, mut more: Transaction) -> Ledger {
    use ledger::command::{Command, Entry, Proposal};
    use ledger::version::ClusterVersion;

    let mut ledger = Ledger::new();
    let entry = |command| Entry::at(At::from_ms(0), vec![Proposal::by_system(command)]);
    ledger.apply(&entry(Command::RaiseClusterVersion {
        version: ClusterVersion::V2,
    }));
    more.put(Progress::id::<T>(), None, &Progress { mark: 0, pending });
    ledger.apply(&entry(more.command()));
    ledger
}
