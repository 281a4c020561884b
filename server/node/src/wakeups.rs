//! Wakes a worker on the leader when new work for it is committed.
//!
//! The leader applies the commands of all nodes, so its ledger shows all work. Applying a command sends no
//! notification. Instead the worker checks the ledger, at a rate that does not depend on the number of commands.

use std::time::Duration;

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::Seq;
use raft::Cluster;
use tokio::time::{sleep, timeout};

use crate::documents::works_here;

/// The delay before each check of the ledger. It batches work that arrives together into one round. It also caps how
/// often the worker takes the ledger's lock, which seat calls need too.
const LOOK_AFTER: Duration = Duration::from_millis(50);

/// How many documents of a collection one check examines. A worker with more documents than this is busy anyway.
const DOCUMENTS_MAX: usize = 100;

/// Decides when a worker begins its next round.
pub struct Wakeups {
    cluster: Cluster,
    collections: &'static [Collection],
    poll_every: Duration,
    /// The last command before the latest round. Only later commands wake the worker, so that work which it cannot
    /// finish does not cause a busy loop.
    seen: Seq,
}

impl Wakeups {
    /// A new or changed document in one of the `collections` wakes the worker. A poll every `poll_every` finds other
    /// work: retries that have become due, and work that a previous leader has left.
    pub fn new(cluster: &Cluster, collections: &'static [Collection], poll_every: Duration) -> Self {
        Self {
            cluster: cluster.clone(),
            collections,
            poll_every,
            seen: Seq::default(),
        }
    }

    /// Waits for the next round, and then returns whether workers should run on this node.
    pub async fn leads_after_wait(&mut self) -> bool {
        if works_here(&self.cluster) {
            let _elapsed = timeout(self.poll_every, self.wait_for_document()).await;
        } else {
            sleep(self.poll_every).await;
        }
        self.seen = self.cluster.ledger(Ledger::seq);
        works_here(&self.cluster)
    }

    async fn wait_for_document(&self) {
        loop {
            sleep(LOOK_AFTER).await;
            let (seq, has_news) = self.cluster.ledger(|ledger| (ledger.seq(), self.has_news(ledger)));
            if has_news {
                return;
            }
            let _elapsed = self.cluster.wait_for_command(seq.next()).await;
        }
    }

    fn has_news(&self, ledger: &Ledger) -> bool {
        self.collections.iter().any(|collection| {
            let mut first = ledger.documents(*collection, None).take(DOCUMENTS_MAX);
            first.any(|document| document.revision > self.seen)
        })
    }
}
