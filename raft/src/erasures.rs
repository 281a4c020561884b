//! Tracks up to which entry the log and the snapshot may still contain data that the ledger has erased.

use std::sync::atomic::{AtomicU64, Ordering};

use ledger::Ledger;
use ledger::id::Seq;
use ledger::time::Span;
use tokio::sync::watch;

/// After a start, a node does not know whether it purged its log after the last erasure. If the erasure is older than
/// this, it did: even an idle cluster writes enough entries for two snapshots in this time.
const PURGED_AFTER: Span = Span::from_secs(3 * 86_400);

#[derive(Debug)]
pub(crate) struct Erasures {
    /// The sequence number of the last erasure.
    last: AtomicU64,
    /// The log index at which this node saw the last erasure; 0 if there is nothing to purge.
    seen_at: watch::Sender<u64>,
    purged: AtomicU64,
}

impl Erasures {
    pub(crate) fn at_start(ledger: &Ledger, index: u64) -> Self {
        let last = ledger.last_erasure();
        let is_recent = last.is_some_and(|last| ledger.at().since(last.at) < PURGED_AFTER);
        Self {
            last: last.map_or(0, |last| last.no.get()).into(),
            seen_at: watch::Sender::new(if is_recent { index } else { 0 }),
            purged: 0.into(),
        }
    }

    /// Records a new erasure, if the ledger has one. Call this after each applied entry.
    pub(crate) fn record(&self, ledger: &Ledger, index: u64) {
        if let Some(no) = ledger.last_erasure().map(|last| last.no.get())
            && self.last.swap(no, Ordering::Relaxed) != no
        {
            self.seen_at.send_replace(index);
        }
    }

    /// Subscribes to the log index that a snapshot must cover, and up to which the log must be purged.
    pub(crate) fn watch(&self) -> watch::Receiver<u64> {
        self.seen_at.subscribe()
    }

    pub(crate) fn record_purged(&self, index: u64) {
        self.purged.fetch_max(index, Ordering::Relaxed);
    }

    /// Whether erased data may still be on this node's disk. `swept` is the last erasure that has been applied to the
    /// history.
    pub(crate) fn is_pending(&self, swept: Seq) -> bool {
        swept.get() < self.last.load(Ordering::Relaxed) || self.purged.load(Ordering::Relaxed) < *self.seen_at.borrow()
    }
}
