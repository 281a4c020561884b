//! Deletes the start records of sessions whose end this node never recorded, because a snapshot skipped it. They are
//! deleted at the time when the end would have expired.
//!
//! Such sessions can be identified only when the snapshot is installed: they have a start record here, but are not live
//! in the snapshot. Each snapshot therefore stores its live sessions, and schedules a sweep for the time when
//! everything that it skipped has expired. A session that is live in one snapshot and has ended in the next is handled
//! by the second snapshot's sweep.

use ledger::audit::{AuditEvent, AuditLeaf};
use ledger::id::SessionNo;
use ledger::row::{RowKey, Table};
use redb::{ReadableTable, WriteTransaction};
use serde::{Deserialize, Serialize};

use super::audit_leaves::TABLE;
use super::progress::{LEAVES_AT_ONCE, forget, store, stored};
use super::pruned_hashes::{self, Stored};
use super::section::Section;
use super::view::FILE;
use super::{audit, audit_index};
use crate::error::{Context, Error};

const SWEEPS: &str = "orphans";

/// The metadata key for the index up to which gaps were filled.
const FILLED: &str = "filled";

/// The maximum number of scheduled sweeps. Beyond it, the newest two are merged into one that runs at the later of
/// their times.
const SWEEPS_MAX: usize = 32;

/// A scheduled sweep. Never change this layout; a new layout needs the next version of its envelope.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Sweep {
    /// Records before this index existed when the snapshot was installed.
    before: u64,
    /// Records before this index were examined.
    next: u64,
}

impl Sweep {
    /// The metadata key under which the snapshot's live sessions are stored, in ascending order.
    fn live(&self) -> String {
        format!("sessions of the snapshot at {}", self.before)
    }
}

/// Stores which sessions are live, after the rows of a snapshot were installed.
pub(super) fn record_live(tx: &WriteTransaction) -> Result<(), Error> {
    let before = audit::end(tx)?;
    if before == 0 {
        return Ok(());
    }
    let rows = tx
        .open_table(Section::Ledger(Table::Sessions).table())
        .context(FILE, "read")?;
    let mut live = Vec::new();
    for row in rows.range(..).context(FILE, "read")? {
        let (key, _) = row.context(FILE, "read")?;
        match RowKey::from_bytes(Table::Sessions, key.value()) {
            Ok(RowKey::Session(no)) => live.push(no),
            Ok(_) | Err(_) => return Err(Error::corrupt(FILE, "a session is stored under another key")),
        }
    }
    drop(rows);
    let mut sweeps: Vec<Sweep> = stored(tx, SWEEPS)?.unwrap_or_default();
    let is_same = sweeps.last().is_some_and(|last| last.before == before);
    if is_same || sweeps.len() == SWEEPS_MAX {
        sweeps.pop().map_or(Ok(()), |last| forget(tx, &last.live()))?;
    }
    let sweep = Sweep { before, next: 0 };
    store(tx, &sweep.live(), &live)?;
    sweeps.push(sweep);
    store(tx, SWEEPS, &sweeps)
}

/// Postpones all sweeps until the records before `end` have expired. Those records fill a gap, and may contain the ends
/// of sessions.
pub(super) fn wait_for(tx: &WriteTransaction, end: u64) -> Result<(), Error> {
    store(tx, FILLED, &stored::<u64>(tx, FILLED)?.unwrap_or(0).max(end))
}

/// Continues the oldest sweep, if it is due. `behind` is the index that the regular deletion has reached. A sweep is
/// due once that has passed the first record after the snapshot, because everything that the snapshot skipped is then
/// old enough.
/// Returns whether one was due.
pub(super) fn advance(tx: &WriteTransaction, behind: u64) -> Result<bool, Error> {
    let mut sweeps: Vec<Sweep> = stored(tx, SWEEPS)?.unwrap_or_default();
    let filled: u64 = stored(tx, FILLED)?.unwrap_or(0);
    let Some(sweep) = sweeps.first_mut().filter(|sweep| behind > sweep.before.max(filled)) else {
        return Ok(false);
    };
    let name = sweep.live();
    let live: Vec<SessionNo> = stored(tx, &name)?.ok_or_else(missing)?;
    let is_over = drop_orphans(tx, sweep, &live)?;
    if is_over {
        forget(tx, &name)?;
        sweeps.remove(0);
    }
    if sweeps.is_empty() {
        forget(tx, SWEEPS)?;
    } else {
        store(tx, SWEEPS, &sweeps)?;
    }
    Ok(true)
}

fn missing() -> Error {
    Error::corrupt(FILE, "the progress of a snapshot's sessions is missing")
}

/// Continues a sweep, and returns whether it is complete.
fn drop_orphans(tx: &WriteTransaction, sweep: &mut Sweep, live: &[SessionNo]) -> Result<bool, Error> {
    let mut table = tx.open_table(TABLE).context(FILE, "write")?;
    let mut orphans = Vec::new();
    let mut looked_at = 0;
    let rows = table.range(sweep.next..sweep.before).context(FILE, "read")?;
    for row in rows.take(LEAVES_AT_ONCE) {
        let row = Stored::open(&row.context(FILE, "read")?)?;
        looked_at += 1;
        sweep.next = row.end();
        let Some(record) = row.leaf() else { continue };
        let Ok(leaf) = AuditLeaf::decode(&record.leaf) else {
            continue;
        };
        match leaf.content().event {
            // A remaining start of a session that is not live is an orphan: had its end been recorded here, both would
            // have been deleted already.
            AuditEvent::Granted { no, .. }
            | AuditEvent::Identified { no, .. }
            | AuditEvent::Charged { no, .. }
            | AuditEvent::Resumed { no, .. }
                if live.binary_search(&no).is_err() =>
            {
                orphans.push(record);
            }
            _ => {}
        }
    }
    for record in &orphans {
        pruned_hashes::drop_leaf(&mut table, record)?;
    }
    drop(table);
    audit_index::drop_entries(tx, &orphans)?;
    Ok(looked_at < LEAVES_AT_ONCE)
}
