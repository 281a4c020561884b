//! A node's memory. Near its limit, the node refuses what would grow the ledger, so that the kernel does not end it.

mod system;

use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use licensing::ledger::Ledger;
use raft::Cluster;
use serde::{Deserialize, Serialize};

pub use system::limit_bytes;

/// From this share of the limit on, operators are warned.
const LOW_PERCENT: u64 = 65;

/// At the end of this range the node drops what only saves time, and it does without until it is below the start.
const SAVING_PERCENT: Range<u64> = 60..70;

/// From this share on, the ledger must not grow. The rest is for checkpoints, reads and sessions that become ghosts.
const FULL_PERCENT: u64 = 80;

/// From this share on, nothing is added even if the ledger has shrunk.
const CRITICAL_PERCENT: u64 = 90;

/// Under the highest load, a node grows by about 2 MB in this time.
const MEASURE_EVERY: Duration = Duration::from_millis(100);

/// A full node stays so for this many measurements after it has room again, so that it does not alternate at the mark.
const STAYS_FULL_TIMES: u8 = 100;

/// What a busy node needs without sessions: caches, connections and the catalogue.
const BASE_BYTES: u64 = 96 << 20;

/// A live session with its indexes. An ended one takes less.
const SESSION_BYTES: u64 = 768;

/// The room of a node with less memory than it should have.
const SESSIONS_MIN: u64 = 50_000;

/// The room for sessions of a node with this much memory.
pub fn sessions_that_fit(limit_bytes: u64) -> u64 {
    ((limit_bytes / 100 * FULL_PERCENT).saturating_sub(BASE_BYTES) / SESSION_BYTES).max(SESSIONS_MIN)
}

/// One measurement. Peers read it, so its layout must not change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemoryUse {
    pub used_bytes: u64,
    pub limit_bytes: u64,
    /// Whether the node refuses what would grow the ledger.
    pub is_full: bool,
}

impl MemoryUse {
    /// What an operator should know, as the rest of a sentence about the node.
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

/// The latest measurement of a node. Clones share it.
#[derive(Debug, Clone, Default)]
pub struct Memory(Arc<Mutex<State>>);

#[derive(Debug, Default)]
struct State {
    latest: Option<MemoryUse>,
    /// The size of the ledger when memory reached [`FULL_PERCENT`], as long as it stays there.
    full_at_row_bytes: Option<usize>,
    /// The measurements for which the node stays full, unless much of its memory becomes free.
    stays_full: u8,
    is_saving: bool,
    is_peer_full: bool,
}

impl Memory {
    /// `None` if the node knows no limit.
    pub fn latest(&self) -> Option<MemoryUse> {
        self.state().latest
    }

    /// Whether the node should do without what only saves time.
    pub fn is_low(&self) -> bool {
        self.state().is_saving
    }

    /// Every node stores what any node accepts, so this one refuses too while another is full.
    pub fn set_peer_full(&self, is_full: bool) {
        self.state().is_peer_full = is_full;
    }

    /// The allocator keeps much of what the ledger frees, and uses it again. So a ledger that has shrunk may grow back to
    /// nearly its former size, although the kernel reports as much memory as before.
    fn note(&self, used_bytes: u64, limit_bytes: u64, row_bytes: usize) -> MemoryUse {
        let mut latest = MemoryUse {
            used_bytes,
            limit_bytes,
            is_full: false,
        };
        let mut state = self.state();
        let full_at = latest
            .has_reached(FULL_PERCENT)
            .then(|| state.full_at_row_bytes.unwrap_or(row_bytes));
        let lacks_room =
            latest.has_reached(CRITICAL_PERCENT) || full_at.is_some_and(|full| row_bytes >= full - full / 20);
        state.stays_full = match (lacks_room, latest.has_reached(SAVING_PERCENT.end)) {
            (true, _) => STAYS_FULL_TIMES,
            (false, true) => state.stays_full.saturating_sub(1),
            (false, false) => 0,
        };
        latest.is_full = state.stays_full > 0;
        let Range { start, end } = SAVING_PERCENT;
        state.is_saving = latest.has_reached(if state.is_saving { start } else { end });
        (state.latest, state.full_at_row_bytes) = (Some(latest), full_at);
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
            let latest = memory.note(used_bytes, limit_bytes, cluster.ledger(Ledger::row_bytes));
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
            cluster.set_memory_full(latest.is_full || memory.state().is_peer_full);
        }
        tokio::time::sleep(MEASURE_EVERY).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_at_the_mark_does_not_alternate() {
        let memory = Memory::default();
        let is_full = [79, 80, 79, 80, 78, 79, 69, 79].map(|used| memory.note(used, 100, 1_000).is_full);
        assert_eq!(is_full, [false, true, true, true, true, true, false, false]);
    }

    #[test]
    fn a_full_node_accepts_again_when_memory_or_the_ledger_has_shrunk() {
        let memory = Memory::default();
        for (used, rows, is_low, is_full) in [
            (64, 800, false, false),
            (65, 820, false, false),
            (70, 820, true, false),
            (60, 820, true, false),
            (59, 820, false, false),
            (80, 1_000, true, true),
            (82, 960, true, true),
            (82, 500, true, false),
            (83, 950, true, true),
            (90, 500, true, true),
            (79, 1_200, true, false),
            (80, 1_210, true, true),
            (80, 1_100, true, false),
        ] {
            for _ in 0..STAYS_FULL_TIMES {
                memory.note(used, 100, rows);
            }
            let latest = memory.latest().unwrap();
            assert_eq!(
                (memory.is_low(), latest.is_full),
                (is_low, is_full),
                "{used} % with {rows}"
            );
            assert_eq!(latest.warning().is_some(), used >= 65);
        }
    }
}
