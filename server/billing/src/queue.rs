//! The queue of billing jobs for the leader. The queue is stored in the ledger, so a new leader continues it.

use std::collections::BTreeSet;

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{DocumentId, EpochId};
use ledger::time::At;
use raft::Cluster;
use raft::platform::Entropy;
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, Stored, Transaction, id_of};

use crate::stripe::event::Event;

/// A piece of work. Doing it twice is harmless.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Task {
    /// Reconcile the subscription or the one-time payment to which this object belongs.
    Follow(String),
    /// Queue a page of the events since the last read. `began` becomes the start time of the next read.
    ReadEvents { began: At, after: Option<String> },
    /// Queue the subscriptions of a page that may have changed, or all of them if `full`.
    Compare {
        #[serde(default)]
        full: bool,
        after: Option<String>,
    },
    /// Like `Compare`, for one-time payments: all of them, or only those `since` a time.
    ComparePayments { since: Option<At>, after: Option<String> },
}

impl Task {
    pub(crate) const fn compare(full: bool) -> Self {
        Self::Compare { full, after: None }
    }

    pub(crate) const fn read_events(began: At) -> Self {
        Self::ReadEvents { began, after: None }
    }

    pub(crate) fn queue(self, transaction: &mut Transaction, due: At, entropy: &dyn Entropy) {
        Job {
            task: self,
            failures: 0,
            error: None,
        }
        .queue(transaction, due, entropy);
    }
}

/// A queued task. Its id begins with the time when it is due.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Job {
    /// What to do.
    pub(crate) task: Task,
    /// How often the job has failed.
    pub(crate) failures: u32,
    /// Why the job last failed.
    pub(crate) error: Option<String>,
}

impl Document for Job {
    const COLLECTION: Collection = Collection::named("billing_jobs");
}

fn job_id(due: At, random: u64) -> DocumentId {
    DocumentId::from_bytes(((u128::from(due.ms()) << 64) | u128::from(random)).to_be_bytes())
}

impl Job {
    pub(crate) fn queue(&self, transaction: &mut Transaction, due: At, entropy: &dyn Entropy) {
        transaction.put(job_id(due, entropy.next_u64()), None, self);
    }

    /// The first jobs that are due. They are decoded when the result is iterated.
    pub(crate) fn due(ledger: &Ledger, count: usize) -> impl Iterator<Item = Stored<Self>> + use<> {
        let last = job_id(ledger.at(), u64::MAX);
        let due = ledger
            .documents(Self::COLLECTION, None)
            .take_while(|row| row.key.id <= last);
        let rows: Vec<_> = due.take(count).cloned().collect();
        rows.into_iter().filter_map(|row| Stored::decode(&row))
    }
}

/// Records that an event was queued recently, to detect duplicates. Stored under the event's id.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Seen {
    /// When the event was queued.
    pub(crate) at: At,
}

impl Document for Seen {
    const COLLECTION: Collection = Collection::named("stripe_events");
}

/// Queues one job for each object that the events name. Returns for each event whether it is relevant and new.
pub(crate) fn add_events<'a>(
    cluster: &Cluster,
    transaction: &mut Transaction,
    events: impl IntoIterator<Item = &'a Event>,
    entropy: &dyn Entropy,
) -> Vec<bool> {
    let (at, mut objects, mut are_new) = (cluster.ledger(Ledger::at), BTreeSet::new(), Vec::new());
    for event in events {
        let id = id_of(&[&event.id]);
        let was_seen = transaction.writes::<Seen>(id) || cluster.ledger(|ledger| documents::exists::<Seen>(ledger, id));
        let object = event.object().filter(|_| !was_seen);
        are_new.push(object.is_some());
        if let Some(object) = object {
            transaction.put(id, None, &Seen { at });
            objects.insert(object);
        }
    }
    for object in objects {
        Task::Follow(object.to_owned()).queue(transaction, at, entropy);
    }
    are_new
}

/// The worker's progress.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Progress {
    /// All events before this time were queued.
    pub(crate) events_read_at: Option<At>,
    /// When all subscriptions were last compared.
    pub(crate) compared_at: Option<At>,
    /// The epoch of the last full comparison. A restore begins a new epoch.
    pub(crate) compared_in: Option<EpochId>,
}

impl Document for Progress {
    const COLLECTION: Collection = Collection::named("billing_progress");
}

impl Progress {
    pub(crate) fn of(ledger: &Ledger) -> Self {
        documents::get(ledger, documents::ONLY).map_or_default(|stored| stored.value)
    }

    pub(crate) fn change(ledger: &Ledger, transaction: &mut Transaction, change: impl FnOnce(&mut Self)) {
        let read = documents::get::<Self>(ledger, documents::ONLY).map(|stored| stored.revision);
        let mut progress = Self::of(ledger);
        change(&mut progress);
        transaction.put(documents::ONLY, read, &progress);
    }
}
