//! Deletes history that is older than its retention time. The ledger stores the cut-off. Each checkpoint deletes a
//! bounded number of records in the checkpoint's own transaction, so the deletion blocks nothing and is safe against
//! crashes.
//!
//! A session is deleted as a whole: the record of its start is deleted together with that of its end, once the end is
//! old enough. Every remaining end therefore has its start, and no record of a live session is deleted, however old it
//! is.

use ledger::audit::{AuditEvent, AuditLeaf, AuditRecord, ClockCorrections};
use ledger::history::KeptFrom;
use ledger::id::{Seq, SessionNo};
use ledger::time::{At, Hour};
use redb::{ReadableTable, WriteTransaction};
use serde::{Deserialize, Serialize};

use super::audit_leaves::{TABLE, decode, first_leaf};
use super::progress::{LEAVES_AT_ONCE, store, stored};
use super::pruned_hashes::{self, Stored};
use super::view::FILE;
use super::{audit_index, unfinished_sessions, usage};
use crate::error::{Context, Error};

const PROGRESS: &str = "dropping";

/// How far this node has got with deleting. Never change this layout; a new layout needs the next version of its
/// envelope.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Progress {
    /// Every record before this index was examined.
    leaves: u64,
    usage: usage::Sweep,
}

/// Deletes a part of the old history. Returns whether there may be more.
pub(super) fn advance(
    tx: &WriteTransaction,
    kept_from: &KeptFrom,
    corrections: &ClockCorrections,
) -> Result<bool, Error> {
    if *kept_from == KeptFrom::default() {
        return Ok(false);
    }
    let before: Progress = stored(tx, PROGRESS)?.unwrap_or_default();
    let mut progress = before.clone();
    drop_leaves(tx, &mut progress.leaves, kept_from.sessions, corrections)?;
    let has_swept = unfinished_sessions::advance(tx, progress.leaves)?;
    progress.usage.advance(tx, Hour::of(kept_from.usage))?;
    if progress == before {
        Ok(has_swept)
    } else {
        store(tx, PROGRESS, &progress).map(|()| true)
    }
}

/// Restarts the sweep of usage hours after a snapshot has replaced them, because the snapshot may contain hours that
/// were already deleted here.
pub(super) fn usage_was_replaced(tx: &WriteTransaction) -> Result<(), Error> {
    let mut progress: Progress = stored(tx, PROGRESS)?.unwrap_or_default();
    progress.usage = usage::Sweep::default();
    store(tx, PROGRESS, &progress)
}

/// Moves the sweep back to index `from`, because records that may be due for deletion were added there.
pub(super) fn examine_again(tx: &WriteTransaction, from: u64) -> Result<(), Error> {
    let mut progress: Progress = stored(tx, PROGRESS)?.unwrap_or_default();
    progress.leaves = progress.leaves.min(from);
    store(tx, PROGRESS, &progress)
}

/// Deletes the next batch of records that are older than `kept_from`, starting at index `next`.
fn drop_leaves(
    tx: &WriteTransaction,
    next: &mut u64,
    kept_from: At,
    corrections: &ClockCorrections,
) -> Result<(), Error> {
    let mut table = tx.open_table(TABLE).context(FILE, "write")?;
    let mut old = Vec::new();
    for row in table.range(*next..).context(FILE, "read")?.take(LEAVES_AT_ONCE) {
        let row = Stored::open(&row.context(FILE, "read")?)?;
        let end = row.end();
        if let Some(record) = row.leaf() {
            // Keep records that this release cannot decode. Only records that are known to be due are deleted.
            if let Ok(leaf) = AuditLeaf::decode(&record.leaf) {
                if corrections.time_of(leaf.content()) >= kept_from {
                    break;
                }
                old.push((record, leaf));
            }
        }
        *next = end;
    }
    let mut dropped = Vec::new();
    for (record, leaf) in old {
        match &leaf.content().event {
            AuditEvent::Ended { no, .. } => {
                dropped.extend(begun(&table, *no)?);
                dropped.push(record);
            }
            event if event.ages_like_sessions() => dropped.push(record),
            _ => {}
        }
    }
    for record in &dropped {
        pruned_hashes::drop_leaf(&mut table, record)?;
    }
    drop(table);
    audit_index::drop_entries(tx, &dropped)
}

/// The audit records of a session's start. They are found by the session's number, which is that of the command that
/// granted it.
fn begun(table: &impl ReadableTable<u64, &'static [u8]>, no: SessionNo) -> Result<Vec<AuditRecord>, Error> {
    let command = Seq::new(no.get());
    let mut found = Vec::new();
    let first = first_leaf(table, |leaf| leaf.content().seq >= command)?;
    for row in table.range(first..).context(FILE, "read")? {
        let Some(record) = Stored::open(&row.context(FILE, "read")?)?.leaf() else {
            continue;
        };
        let leaf = decode(&record)?;
        match leaf.content().event {
            _ if leaf.content().seq != command => break,
            AuditEvent::Granted { no: own, .. }
            | AuditEvent::Identified { no: own, .. }
            | AuditEvent::Charged { no: own, .. }
            | AuditEvent::Resumed { no: own, .. }
                if own == no =>
            {
                found.push(record);
            }
            _ => {}
        }
    }
    Ok(found)
}
