//! Removes the entries that a snapshot covers from the log, a few at a time.
//!
//! openraft would remove them all in one write, and commits nothing meanwhile. All nodes build their snapshots at the same
//! entry, so the whole cluster would stand still.

use std::time::Duration;

use openraft::rt::WatchReceiver;
use tokio::time::{Instant, sleep};

use crate::machine::{Machine, Raft};
use crate::types::LogId;

/// The entries that one write removes. That takes about as long as a sync.
const STEP_ENTRIES: u64 = 128;

/// A pause lasts this many times as long as the step before it. Far fewer entries than a step removes are written in it.
const PAUSE_TIMES: u32 = 9;

/// The longest pause, and the longest wait for a step: a leader postpones it while it sends those entries to a follower.
const WAIT_MAX: Duration = Duration::from_millis(500);

/// Purges the log after each snapshot, except for the last `kept` entries of it. Ends when openraft stops.
pub(crate) async fn after_snapshots(raft: Raft, machine: Machine, kept: u64) {
    let mut built = machine.watch_snapshots();
    while catch_up(&raft, machine.snapshot_index(), kept).await.is_some() && built.changed().await.is_ok() {}
}

async fn catch_up(raft: &Raft, snapshot: u64, kept: u64) -> Option<()> {
    let index = |id: &Option<LogId>| id.as_ref().map_or(0, LogId::index);
    let (known, stepped) = (raft.wait(None), raft.wait(Some(WAIT_MAX)));
    known
        .metrics(|now| index(&now.snapshot) >= snapshot, "the snapshot is known")
        .await
        .ok()?;
    let (mut asked, last) = (0, snapshot.saturating_sub(kept));
    loop {
        asked = index(&raft.metrics().borrow_watched().purged).max(asked);
        if asked >= last {
            return Some(());
        }
        asked = last.min(asked + STEP_ENTRIES);
        let begun = Instant::now();
        raft.trigger().purge_log(asked).await.ok()?;
        // The next step includes one that was postponed.
        let _ = stepped
            .metrics(|now| index(&now.purged) >= asked, "the entries are purged")
            .await;
        sleep((begun.elapsed() * PAUSE_TIMES).min(WAIT_MAX)).await;
    }
}
