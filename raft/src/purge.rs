//! Keeps the log short. Requests a snapshot when the log has grown large or contains erased data, and then purges the
//! covered entries in small steps.
//!
//! openraft's own policy is not enough: it counts only entries, and it purges them all in one write, during which it
//! commits nothing. All nodes build their snapshots at about the same entry, so the whole cluster would stall.

use std::time::Duration;

use ledger::Ledger;
use openraft::rt::WatchReceiver;
use tokio::time::{Instant, sleep, timeout};

use crate::log::Log;
use crate::machine::{Machine, Raft};
use crate::node::Tuning;
use crate::types::LogId;

/// The entries and the bytes that one write removes at most. That takes about as long as a sync.
const STEP_ENTRIES: u64 = 128;
const STEP_BYTES: u64 = 4 << 20;

/// The pause after a step lasts this many times as long as the step. Purging still keeps up, because far fewer entries
/// are written during a pause than one step removes.
const PAUSE_TIMES: u32 = 9;

/// The longest pause, and the timeout of a step. A leader postpones a step while it is sending those entries to a
/// follower.
const WAIT_MAX: Duration = Duration::from_millis(500);

/// An erasure consists of several commands, so the snapshot waits until there has been no such command for this long.
const ERASURE_ENDS_AFTER: Duration = Duration::from_secs(2);

/// The log keeps 1/`KEPT_DIVISOR` of [`Tuning::snapshot_bytes`] before a snapshot.
pub(crate) const KEPT_DIVISOR: u64 = 4;

/// Requests snapshots and purges the log until openraft stops.
pub(crate) async fn keep_log_short(raft: Raft, machine: Machine, log: Log, tuning: Tuning) -> Option<()> {
    let (mut built, mut grown) = (machine.watch_snapshots(), log.watch_growth());
    let mut erased = machine.erasures().watch();
    loop {
        let snapshot = machine.snapshot_index();
        let by_erasure = Some(*erased.borrow_and_update()).filter(|index| *index <= snapshot);
        let by_bytes = log.sizes(|sizes| sizes.keeping(tuning.snapshot_bytes / KEPT_DIVISOR, snapshot));
        let last = snapshot.saturating_sub(tuning.log_entries_kept).max(by_bytes);
        let last = last.max(by_erasure.unwrap_or(0));
        purge(&raft, &log, snapshot, last).await?;
        machine.erasures().record_purged(last);
        while machine.snapshot_index() == snapshot {
            let due = bytes_between_snapshots(&machine, &tuning);
            let has_erased = *erased.borrow_and_update() > snapshot;
            while has_erased && timeout(ERASURE_ENDS_AFTER, erased.changed()).await.is_ok() {}
            if has_erased || (machine.applied() > snapshot && log.sizes(|sizes| sizes.after(snapshot)) >= due) {
                raft.trigger().snapshot().await.ok()?;
            }
            tokio::select! {
                biased;
                changed = built.changed() => changed.ok()?,
                changed = grown.changed() => changed.ok()?,
                changed = erased.changed() => {
                    changed.ok()?;
                    break;
                }
            }
        }
    }
}

/// How many bytes of entries trigger a snapshot. A large ledger waits for twice its own size, so that snapshots write
/// less than the log does. Its size is that of its rows or of the last snapshot, whichever is larger.
pub(crate) fn bytes_between_snapshots(machine: &Machine, tuning: &Tuning) -> u64 {
    let rows = machine.ledger(Ledger::row_bytes) as u64;
    tuning.snapshot_bytes.max(2 * machine.snapshot_bytes().max(rows))
}

async fn purge(raft: &Raft, log: &Log, snapshot: u64, last: u64) -> Option<()> {
    let index = |id: &Option<LogId>| id.as_ref().map_or(0, LogId::index);
    let (known, stepped) = (raft.wait(None), raft.wait(Some(WAIT_MAX)));
    known
        .metrics(|now| index(&now.snapshot) >= snapshot, "the snapshot is known")
        .await
        .ok()?;
    let mut asked = 0;
    loop {
        asked = index(&raft.metrics().borrow_watched().purged).max(asked);
        if asked >= last {
            return Some(());
        }
        let by_bytes = log.sizes(|sizes| sizes.reaching(STEP_BYTES, asked));
        asked = last.min(asked + STEP_ENTRIES).min(by_bytes.unwrap_or(last));
        let begun = Instant::now();
        raft.trigger().purge_log(asked).await.ok()?;
        // A timeout is harmless, because the next step also purges the entries of a postponed one.
        let _ = stepped
            .metrics(|now| index(&now.purged) >= asked, "the entries are purged")
            .await;
        sleep((begun.elapsed() * PAUSE_TIMES).min(WAIT_MAX)).await;
    }
}
