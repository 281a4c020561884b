//! Takes a snapshot for a node that is about to be added. Otherwise the node would write and apply every entry since the last
//! one, which takes several times as long as loading their rows.

use std::sync::Arc;
use std::time::Duration;

use storage::disk::Disk;

use crate::log::Log;
use crate::machine::{Machine, Raft};
use crate::node::Tuning;
use crate::purge::{KEPT_DIVISOR, bytes_between_snapshots};
use crate::types::TypeConfig;

/// How long the new node, and any later change of the members, waits for it.
const BUILT_WITHIN: Duration = Duration::from_secs(15);

/// It is taken from this part of the log between two snapshots on. That is more than a snapshot leaves of the log, because
/// openraft sends a snapshot only if the first entries are gone.
const WORTH_IT_DIVISOR: u64 = KEPT_DIVISOR - 1;

pub(crate) struct JoiningSnapshot {
    pub(crate) machine: Machine,
    pub(crate) log: Log,
    pub(crate) disk: Arc<dyn Disk>,
    pub(crate) tuning: Tuning,
}

impl JoiningSnapshot {
    /// Returns at once if few entries follow the last snapshot, or if the disk may be too small for another.
    pub(crate) async fn take(&self, raft: &Raft) {
        let last = self.machine.snapshot_index();
        let log_bytes = self.log.sizes(|sizes| sizes.after(last));
        let is_worth_it = log_bytes >= bytes_between_snapshots(&self.machine, &self.tuning) / WORTH_IT_DIVISOR;
        // A snapshot that cannot be written stops the node.
        let needed = 4 * (self.machine.snapshot_bytes() + log_bytes);
        let fits = || self.disk.free_bytes().is_ok_and(|free| free >= needed);
        if is_worth_it && fits() && raft.trigger().snapshot().await.is_ok() {
            let is_ready = |now: &openraft::RaftMetrics<TypeConfig>| {
                now.snapshot.is_some_and(|id| id.index() > last) && now.purged.is_some()
            };
            tracing::info!(log_bytes, "taking a snapshot for a new node");
            let wait = raft.wait(Some(BUILT_WITHIN));
            let built = wait.metrics(is_ready, "the snapshot is built");
            // With its usual pauses, the build would take as long as the replay that it saves.
            let _late = self.machine.snapshots().without_pauses(built).await;
        }
    }
}
