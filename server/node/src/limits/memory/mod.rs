//! Monitors a node's memory. Near its limit, the node refuses commands that would grow the ledger, so that the kernel
//! does not kill the process.

mod system;

use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use ledger::{Ledger, RESULT_BYTES};
use raft::Cluster;
use serde::{Deserialize, Serialize};

use super::quota::SESSION_BYTES;

pub use system::limit_bytes;

/// From this percentage of the memory limit on, operators are warned.
const LOW_PERCENT: u64 = 65;

/// At the upper percentage, the node drops its caches and indexes. It uses them again below the lower percentage.
const DROP_CACHES_PERCENT: Range<u64> = 60..70;

/// From this percentage on, the ledger must not grow. The rest of the memory is for checkpoints, and for the rows of
/// sessions that become offline apps.
const FULL_PERCENT: u64 = 80;

/// A full node stays full until it is below this percentage, so that its state does not flap around `FULL_PERCENT`.
const FREE_AGAIN_PERCENT: u64 = 76;

/// From this percentage on, a ledger that is loaded from a snapshot may not fit beside the node's current ledger.
const ONE_LEDGER_PERCENT: u64 = 20;

/// The memory that one read may use even if the node has none to spare.
const READ_BYTES_MIN: u64 = 8 << 20;

/// From this percentage on, the node counts as full even if the ledger has freed memory that it could reuse.
const CRITICAL_PERCENT: u64 = 90;

/// How often memory is measured. Under the highest load, a node grows by about 2 MB in this time.
const MEASURE_EVERY: Duration = Duration::from_millis(100);

/// A full node keeps counting as full for this many measurements after memory has become available.
const STAYS_FULL_TIMES: u8 = 100;

/// The memory that a busy node needs without any sessions: for caches, connections and the catalogue.
const BASE_BYTES: u64 = 96 << 20;

/// The minimum session capacity, which applies to a node with less memory than recommended.
const SESSIONS_MIN: u64 = 50_000;

/// Returns how many sessions fit into a node with this memory limit.
pub fn sessions_that_fit(limit_bytes: u64) -> u64 {
    ((limit_bytes / 100 * FULL_PERCENT).saturating_sub(BASE_BYTES) / SESSION_BYTES).max(SESSIONS_MIN)
}

/// One measurement of a node's memory. Peers read this type, so its layout must not change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemoryUse {
    pub used_bytes: u64,
    pub limit_bytes: u64,
    /// Whether the node refuses commands that would grow the ledger.
    pub is_full: bool,
}

impl MemoryUse {
    /// Returns a warning if memory is low. The text continues a sentence that starts with the node's name.
    pub fn warning(self) -> Option<String> {
        let (used, limit) = (self.used_bytes >> 20, self.limit_bytes >> 20);
        let effect = if self.is_full {
            "The cluster refuses new sessions, licenses and customers; running applications keep their seats".to_owned()
        } else {
            format!(
                "From {} MiB on, the cluster refuses to store more",
                self.share(FULL_PERCENT) >> 20
            )
        };
        let text = format!("uses {used} of its {limit} MiB of memory. {effect}. Give the nodes more memory.");
        self.has_reached(LOW_PERCENT).then_some(text)
    }

    /// How much more the node can use before it is full.
    pub const fn spare_bytes(self) -> u64 {
        self.share(FULL_PERCENT).saturating_sub(self.used_bytes)
    }

    const fn share(self, percent: u64) -> u64 {
        self.limit_bytes / 100 * percent
    }

    const fn has_reached(self, percent: u64) -> bool {
        self.used_bytes >= self.share(percent)
    }
}

/// The memory state of a node. Clones share the state.
#[derive(Debug, Clone, Default)]
pub struct Memory(Arc<Mutex<State>>);

#[derive(Debug, Default)]
struct State {
    latest: Option<MemoryUse>,
    freed: Freed,
    /// For how many more measurements the node counts as full. It drops to 0 at once if much memory becomes free.
    stays_full: u8,
    drops_caches: bool,
    others: Others,
}

/// The memory and disk state that the cluster's nodes have last reported.
#[derive(Debug, Clone, Copy, Default)]
pub struct Others {
    /// Whether the memory of another node is full.
    pub is_full: bool,
    /// The smallest spare memory among the other nodes, and the [`stored_bytes`] at the time of that report.
    pub spare_at: Option<(u64, u64)>,
    /// Whether any node is low on disk space.
    pub is_disk_short: bool,
}

/// Estimates how much freed memory the ledger can reuse. The allocator keeps much of what the ledger frees, so the
/// kernel reports no decrease. A ledger that has shrunk can still grow back to nearly its former size.
#[derive(Debug, Default)]
struct Freed {
    stored: u64,
    /// The ledger's stored bytes and the node's used bytes, just before the ledger began to shrink.
    peak: (u64, u64),
    least_used: u64,
    reusable: u64,
}

impl Freed {
    fn record(&mut self, stored: u64, used: u64) {
        (self.stored, self.least_used) = (stored, self.least_used.min(used));
        let (freed, returned) = (self.peak.0.saturating_sub(stored), self.peak.1 - self.least_used);
        self.reusable = (freed / 4 * 3).saturating_sub(returned);
        if self.reusable == 0 {
            (self.peak, self.least_used) = ((stored, used), used);
        }
    }
}

impl State {
    fn own_spare(&self) -> Option<u64> {
        let latest = self.latest?;
        Some((latest.share(FULL_PERCENT) + self.freed.reusable).saturating_sub(latest.used_bytes))
    }
}

/// The part of a ledger's memory that can shrink.
pub fn stored_bytes(ledger: &Ledger) -> u64 {
    ledger.stored_bytes() + ledger.results_stored() * RESULT_BYTES
}

impl Memory {
    /// The latest measurement; `None` if the node has no known memory limit.
    pub fn latest(&self) -> Option<MemoryUse> {
        self.state().latest
    }

    /// Whether memory is so low that the node should drop its caches and indexes.
    pub fn is_low(&self) -> bool {
        self.state().drops_caches
    }

    /// How many more bytes the ledger can store before any node is full. Other nodes count too, because every node must
    /// store what this node accepts.
    pub fn spare_for_rows(&self) -> Option<u64> {
        let state = self.state();
        let Freed { stored, reusable, .. } = state.freed;
        let of_others = |(spare, then): (u64, u64)| (spare + reusable).saturating_sub(stored.saturating_sub(then));
        let others = state.others.spare_at.map(of_others);
        state.own_spare().into_iter().chain(others).min()
    }

    /// Whether some node is so close to full that the mail and webhook queues should not grow.
    pub fn is_short(&self) -> bool {
        let spare = self.spare_for_rows().zip(self.latest());
        spare.is_some_and(|(spare, own)| spare < own.share(FULL_PERCENT - DROP_CACHES_PERCENT.end))
    }

    /// The memory that one expensive read may use. A customer's read and a staff read can run at the same time, and
    /// together must not make the node full.
    pub fn spare_for_read(&self) -> u64 {
        let spare = self.latest().map(MemoryUse::spare_bytes);
        spare.map_or(u64::MAX, |spare| (spare / 3).max(READ_BYTES_MIN))
    }

    pub fn others(&self) -> Others {
        self.state().others
    }

    pub fn set_others(&self, others: Others) {
        self.state().others = others;
    }

    fn record(&self, used_bytes: u64, limit_bytes: u64, stored_bytes: u64) -> MemoryUse {
        let mut latest = MemoryUse {
            used_bytes,
            limit_bytes,
            is_full: false,
        };
        let mut state = self.state();
        state.freed.record(stored_bytes, used_bytes);
        let threshold = if state.stays_full > 0 {
            FREE_AGAIN_PERCENT
        } else {
            FULL_PERCENT
        };
        let lacks_memory = used_bytes.saturating_sub(state.freed.reusable) >= latest.share(threshold)
            || latest.has_reached(threshold + CRITICAL_PERCENT - FULL_PERCENT);
        state.stays_full = match (lacks_memory, latest.has_reached(DROP_CACHES_PERCENT.end)) {
            (true, _) => STAYS_FULL_TIMES,
            (false, true) => state.stays_full.saturating_sub(1),
            (false, false) => 0,
        };
        latest.is_full = state.stays_full > 0;
        let Range { start, end } = DROP_CACHES_PERCENT;
        state.drops_caches = latest.has_reached(if state.drops_caches { start } else { end });
        state.latest = Some(latest);
        latest
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Measures the node's memory while the server runs.
pub async fn watch((memory, cluster, limit_bytes): (Memory, Cluster, u64)) {
    loop {
        if let Some(used_bytes) = system::used_bytes() {
            let was_full = memory.latest().is_some_and(|before| before.is_full);
            let was_low = memory.is_low();
            let latest = memory.record(used_bytes, limit_bytes, cluster.ledger(stored_bytes));
            cluster
                .snapshot_memory()
                .set_needed(latest.has_reached(ONE_LEDGER_PERCENT));
            if memory.is_low() && !was_low {
                tracing::warn!(
                    used_bytes,
                    limit_bytes,
                    "memory is low, so long lists become slower. Give the nodes more memory"
                );
            }
            match (was_full, latest.is_full) {
                (false, true) => tracing::error!(
                    used_bytes,
                    limit_bytes,
                    "memory is nearly full; new sessions, licenses and customers are refused. Give the nodes more memory"
                ),
                (true, false) => tracing::info!(used_bytes, limit_bytes, "there is enough memory again"),
                _ => {}
            }
            cluster.set_memory_full(latest.is_full || memory.others().is_full);
        }
        tokio::time::sleep(MEASURE_EVERY).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Repeats a measurement more than `STAYS_FULL_TIMES` times, and returns the settled state.
    fn after(memory: &Memory, used: u64, stored: u64) -> MemoryUse {
        let results = (0..=STAYS_FULL_TIMES).map(|_| memory.record(used, 100, stored));
        results.reduce(|_, latest| latest).unwrap()
    }

    #[test]
    fn full_state_does_not_flap_around_the_threshold() {
        let memory = Memory::default();
        let is_full = [79, 80, 79, 80, 76, 75, 79].map(|used| after(&memory, used, 40).is_full);
        assert_eq!(is_full, [false, true, true, true, true, false, false]);
    }

    #[test]
    fn a_full_node_accepts_again_when_memory_or_the_ledger_has_shrunk() {
        let memory = Memory::default();
        for (used, stored, is_low, is_full) in [
            (64, 40, false, false),
            (65, 41, false, false),
            (70, 41, true, false),
            (60, 41, true, false),
            (59, 41, false, false),
            (80, 60, true, true),
            (82, 56, true, true),
            (82, 20, true, false),
            (83, 58, true, true),
            (90, 20, true, true),
            (87, 20, true, true),
            (74, 20, true, false),
        ] {
            let latest = after(&memory, used, stored);
            assert_eq!(
                (memory.is_low(), latest.is_full),
                (is_low, is_full),
                "{used} % with {stored}"
            );
            assert_eq!(latest.warning().is_some(), used >= 65);
        }
    }

    #[test]
    fn spare_memory_is_that_of_the_fullest_node_minus_rows_stored_since() {
        let memory = Memory::default();
        after(&memory, 30, 10);
        assert_eq!(memory.spare_for_rows(), Some(50));
        memory.set_others(Others {
            spare_at: Some((12, 10)),
            ..Others::default()
        });
        after(&memory, 35, 15);
        assert_eq!((memory.spare_for_rows(), memory.is_short()), (Some(7), true));
    }
}
