//! Caches the license histories that a node has read most recently.

use std::sync::{Arc, Mutex, PoisonError};

use ledger::id::{LicenseId, Seq};
use ledger::time::At;
use usher_analytics::history::History;

/// The maximum number of records that a call keeps in memory.
pub(crate) const RECORDS_MAX: usize = 500_000;

/// The memory that one record needs until the statistic is calculated.
pub(super) const RECORD_BYTES: u64 = 200;

/// Returns how many records a call may keep in this much memory.
pub(super) fn records_within(bytes: u64) -> usize {
    usize::try_from(bytes / RECORD_BYTES).map_or(RECORDS_MAX, |fit| fit.min(RECORDS_MAX))
}

/// How many histories are cached, so that all statistics on a console page use the same history.
const KEPT_MAX: usize = 8;

#[derive(Debug, Default)]
pub(crate) struct HistoryCache {
    kept: Mutex<Vec<(Key, Arc<History>)>>,
}

/// The cache key of a history. It changes with every change of the license's history.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Key {
    pub(super) license: LicenseId,
    pub(super) asked: (Option<At>, Option<At>),
    /// The license's open usage hour, and the number of records about the license in that hour.
    pub(super) activity: (u32, u64),
    /// The hour in which the history was read. It matters for periods that end now.
    pub(super) hour: u32,
    pub(super) versions: (u32, u32),
    /// The start of the stored history.
    pub(super) kept_from: At,
    /// The last erasure.
    pub(super) erased: Option<Seq>,
    /// The number of records that this node has yet to copy from others.
    pub(super) audit_missing: u64,
}

impl HistoryCache {
    pub(super) fn find(&self, key: &Key) -> Option<Arc<History>> {
        let kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        kept.iter()
            .find(|(other, _)| other == key)
            .map(|(_, history)| Arc::clone(history))
    }

    pub(super) fn keep(&self, key: Key, history: &Arc<History>, spare_bytes: u64) {
        let mut kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        kept.retain(|(other, _)| (other.license, other.asked) != (key.license, key.asked));
        kept.push((key, Arc::clone(history)));
        // Keeps the newest histories. Together they may have as many records as a single read.
        let most = records_within(spare_bytes);
        let mut records = 0;
        let fits = kept.iter().rev().take_while(|(_, history)| {
            records += history.opening.len() + history.events.len();
            records <= most
        });
        let over = kept.len() - fits.count().clamp(1, KEPT_MAX);
        kept.drain(..over);
    }
}
