//! The redb file of the state: a table per section, the audit records, and the position of the rows.
//!
//! It uses two-phase commits and stores the allocator's state. There is about one commit per second, so the second
//! fsync is cheap, a damaged commit is reported instead of rolled back, and opening a large file after a crash does not
//! read all of it.

use std::collections::BTreeSet;

use ledger::Changes;
use ledger::history::UsageHour;
use ledger::id::Seq;
use ledger::row::Row;
use ledger::time::{At, Hour};
use redb::{Database, ReadableDatabase, ReadableTable, TableHandle, WriteTransaction};

use super::audit_segment::{self, Segment};
use super::paced::Paced;
use super::section::{Section, closed};
use super::view::{CheckpointPosition, FILE, METADATA, POSITION_KEY, View, wrap_position};
use super::wrapped_rows::WrappedRows;
use super::{audit, audit_index, audit_leaves, dropping, runs, unfinished_sessions, usage};
use crate::disk::{Backend, File, guarded};
use crate::error::{Context, Error};
use crate::gathered::Gathered;

/// The size of redb's cache. It can be small, because the ledger is already in memory: only the branch pages above the
/// changed rows need caching.
const CACHE_BYTES: usize = 32 << 20;

pub(crate) struct StateTables {
    /// `None` only while `StateTables` is being dropped.
    db: Option<Database>,
}

/// Catches a panic while the file is closed: redb writes once more then, and panics if it finds damage.
impl Drop for StateTables {
    fn drop(&mut self) {
        let db = self.db.take();
        let close = || {
            drop(db);
            Ok(())
        };
        if let Err(error) = guarded(FILE, close) {
            tracing::warn!(%error, "the state file cannot be closed; the next start reads what is durable in it");
        }
    }
}

impl StateTables {
    /// Opens the file, and checks every page unless the file is longer than `checked_bytes_max`. The check is needed
    /// because redb does not verify pages when it reads them, and a damaged page can make it abort the process.
    pub(super) fn open(file: Box<dyn File>, checked_bytes_max: u64) -> Result<Self, Error> {
        let is_checked = file.len().context(FILE, "read")? <= checked_bytes_max;
        let db = Database::builder()
            .set_cache_size(CACHE_BYTES)
            .set_check_integrity_on_open(is_checked)
            .create_with_backend(Backend(Box::new(Gathered::new(Box::new(Paced::new(file))))))
            .context(FILE, "open")?;
        let tables = Self { db: Some(db) };
        tables.transact(|tx| {
            let found = check_known(tx)?;
            // A new file has no tables, and one of an older version may lack some.
            tx.open_table(METADATA).context(FILE, "write")?;
            tx.open_table(audit_leaves::TABLE).context(FILE, "write")?;
            Section::always()
                .try_for_each(|section| tx.open_table(section.table()).map(drop).context(FILE, "write"))?;
            audit::prepare(tx)?;
            if !found.contains(usage::INDEX.name()) {
                usage::prepare(tx)?;
            }
            // Both index tables are created in one transaction, so if either exists, the index was built.
            if [audit_index::ENTRIES, audit_index::ENDS]
                .iter()
                .any(|table| found.contains(table.name()))
            {
                Ok(())
            } else {
                audit_index::prepare(tx)
            }
        })?;
        Ok(tables)
    }

    /// Writes changes with their position. Returns the last erasure whose records have all been replaced with hashes,
    /// and whether more old history may be left to delete.
    pub(super) fn write(&self, changes: &Changes, position: &CheckpointPosition) -> Result<(Seq, bool), Error> {
        let (corrections, sweep) = self
            .view()
            .and_then(|view| Ok((view.clock_corrections()?, view.next_sweep()?)))?;
        self.transact(|tx| {
            write_rows(tx, changes)?;
            audit::append(tx, &changes.audit)?;
            write_usage(tx, &changes.usage)?;
            if let Some(to) = clock_set_back(changes) {
                usage::drop_after(tx, Hour::of(to))?;
                dropping::usage_was_replaced(tx)?;
            }
            let is_dropping = dropping::advance(tx, &changes.kept_from, &corrections)?;
            let swept = sweep.run(tx)?;
            write_position(tx, position).map(|()| (swept, is_dropping))
        })
    }

    /// Adds audit records that are missing.
    pub(super) fn fill(&self, segment: Segment) -> Result<(), Error> {
        let (size, erased) = self
            .view()
            .and_then(|view| Ok((view.audit_size()?, view.erased(&segment.range())?)))?;
        self.transact(|tx| audit_segment::fill(tx, segment, size, &erased))
    }

    /// Replaces all rows. The audit records remain, because snapshots do not contain them.
    pub(super) fn replace(
        &self,
        rows: impl Iterator<Item = Result<WrappedRows, Error>>,
        position: &CheckpointPosition,
    ) -> Result<(), Error> {
        self.transact(|tx| {
            for section in Section::all() {
                tx.delete_table(section.table()).context(FILE, "write")?;
            }
            for section in Section::always() {
                tx.open_table(section.table()).context(FILE, "write")?;
            }
            tx.delete_table(usage::INDEX).context(FILE, "write")?;
            write_wrapped(tx, rows)?;
            dropping::usage_was_replaced(tx)?;
            unfinished_sessions::record_live(tx)?;
            write_position(tx, position)
        })
    }

    /// A view of the current tables.
    pub(super) fn view(&self) -> Result<View, Error> {
        Ok(View {
            tx: self.db().begin_read().context(FILE, "read")?,
        })
    }

    fn db(&self) -> &Database {
        self.db.as_ref().expect("it is taken by drop alone")
    }

    fn transact<T>(&self, work: impl FnOnce(&WriteTransaction) -> Result<T, Error>) -> Result<T, Error> {
        let mut tx = self.db().begin_write().context(FILE, "write")?;
        tx.set_two_phase_commit(true);
        tx.set_quick_repair(true);
        let result = work(&tx)?;
        tx.commit().context(FILE, "sync").map(|()| result)
    }
}

/// Returns the names of all tables, and rejects an unknown one, whose rows would otherwise be lost silently.
/// An unknown table normally comes from a newer release. If a required table is missing too, the unknown one is
/// probably that table with a damaged name.
fn check_known(tx: &WriteTransaction) -> Result<BTreeSet<String>, Error> {
    let expected: BTreeSet<String> = Section::always()
        .map(|section| section.table().name().to_owned())
        .chain([METADATA.name(), audit_leaves::TABLE.name()].map(str::to_owned))
        .chain(
            [
                usage::INDEX.name(),
                audit_index::ENTRIES.name(),
                audit_index::ENDS.name(),
            ]
            .map(str::to_owned),
        )
        .collect();
    let found: BTreeSet<String> = tx
        .list_tables()
        .context(FILE, "read")?
        .map(|table| table.name().to_owned())
        .collect();
    let optional: Vec<_> = Section::all().filter(|section| section.is_optional()).collect();
    let is_optional = |name: &str| optional.iter().any(|section| section.table().name() == name);
    let Some(unknown) = found.difference(&expected).find(|name| !is_optional(name)) else {
        return Ok(found);
    };
    if found.is_superset(&expected) {
        return Err(Error::NewerFormat {
            file: FILE.to_owned(),
            what: format!("the table {unknown}"),
        });
    }
    Err(Error::corrupt(
        FILE,
        format!("it has a table {unknown:?} and lacks one that it should have"),
    ))
}

/// The time to which these changes set the clock back, if they do.
fn clock_set_back(changes: &Changes) -> Option<At> {
    changes.rows.iter().find_map(|(_, row)| match row {
        Some(Row::Epoch(epoch)) => epoch.cause.set_back_to(),
        _ => None,
    })
}

/// Changed rows are in key order, so every table is opened once.
fn write_rows(tx: &WriteTransaction, changes: &Changes) -> Result<(), Error> {
    for run in changes.rows.chunk_by(|(one, _), (next, _)| one.table() == next.table()) {
        let section = Section::Ledger(run[0].0.table());
        let mut table = tx.open_table(section.table()).context(FILE, "write")?;
        let last = table.last().context(FILE, "read")?.map(|(key, _)| key.value().to_vec());
        let wrap = |key: &[u8], row: &Row| section.wrap(key, &row.encode());
        let mut appended = Vec::new();
        for (key, row) in run {
            let key = key.to_bytes();
            if last.as_deref() < Some(&key[..]) {
                appended.extend(row.as_ref().map(|row| (key, row)));
                continue;
            }
            match row {
                Some(row) => table.insert(&key[..], &wrap(&key, row)[..]),
                None => table.remove(&key[..]),
            }
            .context(FILE, "write")?;
        }
        runs::insert(&mut table, appended.iter().map(|(key, row)| (&key[..], wrap(key, row))))?;
    }
    Ok(())
}

fn write_wrapped(tx: &WriteTransaction, parts: impl Iterator<Item = Result<WrappedRows, Error>>) -> Result<(), Error> {
    let mut index = usage::Index::open(tx)?;
    for part in parts {
        let rows = part?;
        let mut table = tx.open_table(rows.section.table()).context(FILE, "write")?;
        runs::insert(&mut table, rows.iter())?;
        if rows.section == Section::ClosedUsage {
            rows.iter().try_for_each(|(key, _)| index.record(key))?;
        }
    }
    index.finish()
}

fn write_usage(tx: &WriteTransaction, hours: &[UsageHour]) -> Result<(), Error> {
    let mut table = tx.open_table(Section::ClosedUsage.table()).context(FILE, "write")?;
    let mut index = usage::Index::open(tx)?;
    for hour in hours {
        let (key, wrapped) = closed(hour);
        table.insert(&key[..], &wrapped[..]).context(FILE, "write")?;
        index.record(&key)?;
    }
    index.finish()
}

fn write_position(tx: &WriteTransaction, position: &CheckpointPosition) -> Result<(), Error> {
    let wrapped = wrap_position(position);
    let mut metadata = tx.open_table(METADATA).context(FILE, "write")?;
    metadata.insert(POSITION_KEY, &wrapped[..]).context(FILE, "write")?;
    Ok(())
}
