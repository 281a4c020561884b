//! The changes that the indexes of a list have not applied yet.
//!
//! The ledger keeps its changes for seconds, and building an index can take longer. Every step of such work therefore copies
//! them here. A row counts once, however often it has changed.

use std::collections::BTreeSet;

use licensing::ledger::{Change, ChangePosition};
use raft::Cluster;
use tokio::task::yield_now;

pub(super) struct Backlog {
    /// The end of the changes that were copied; `None` if some are lost.
    position: Option<ChangePosition>,
    /// They stay until all are applied, because a call can be cancelled.
    begun: BTreeSet<Change>,
    waiting: BTreeSet<Change>,
}

impl Backlog {
    /// Has the changes after a position.
    pub(super) const fn new(position: Option<ChangePosition>) -> Self {
        Self {
            position,
            begun: BTreeSet::new(),
            waiting: BTreeSet::new(),
        }
    }

    /// Ends a step of long work: lets other tasks run, and copies what they have changed.
    pub(super) async fn pause(&mut self, cluster: &Cluster) {
        yield_now().await;
        self.copy(cluster);
    }

    /// All changes up to now; `None` if some are lost.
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
