//! The changes that the indexes of a list have not applied yet.
//!
//! The ledger keeps its recent changes for only a few seconds, and building an index can take longer. Every step of a
//! build therefore copies the new changes into the backlog. A row is listed once, however often it has changed.

use std::collections::BTreeSet;

use ledger::{Change, ChangePosition};
use raft::Cluster;
use tokio::task::yield_now;

pub(super) struct Backlog {
    /// The position up to which the ledger's changes were copied; `None` if some changes were missed.
    position: Option<ChangePosition>,
    /// The changes that are being applied. They are kept until `finish`, because the call can be cancelled halfway.
    begun: BTreeSet<Change>,
    waiting: BTreeSet<Change>,
}

impl Backlog {
    /// Creates a backlog that collects the changes after `position`.
    pub(super) const fn new(position: Option<ChangePosition>) -> Self {
        Self {
            position,
            begun: BTreeSet::new(),
            waiting: BTreeSet::new(),
        }
    }

    /// Yields to other tasks between two steps of long work, then copies the ledger's new changes.
    pub(super) async fn pause(&mut self, cluster: &Cluster) {
        yield_now().await;
        self.copy(cluster);
    }

    /// Returns all changes that were not applied yet; `None` if some changes were missed.
    pub(super) fn begin(&mut self, cluster: &Cluster) -> Option<Vec<Change>> {
        self.copy(cluster);
        self.begun.append(&mut self.waiting);
        self.position.map(|_| self.begun.iter().copied().collect())
    }

    /// Forgets the changes that [`begin`](Self::begin) has returned.
    pub(super) fn finish(&mut self) {
        self.begun.clear();
    }

    fn copy(&mut self, cluster: &Cluster) {
        let Some(position) = self.position.take() else { return };
        let recent = cluster.ledger(|ledger| {
            let recent = ledger.recent_changes();
            Some((recent.since(position)?.collect::<Vec<_>>(), recent.end()))
        });
        if let Some((changes, end)) = recent {
            self.waiting.extend(changes);
            self.position = Some(end);
        }
    }
}
