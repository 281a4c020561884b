//! The table of the audit records, and the search in it.

use std::ops::Range;

use ledger::audit::{AuditLeaf, AuditRecord};
use redb::{ReadableTable, TableDefinition};

use super::pruned_hashes::Stored;
use super::view::FILE;
use crate::error::{Context, Error};

pub(super) const TABLE: TableDefinition<u64, &[u8]> = TableDefinition::new("audit");

/// Binary search: returns the index of the first record for which `is_behind` is true. `is_behind` must be true for all
/// later records too. If the records just before it are missing or deleted, the result may be the index of one of
/// those.
pub(super) fn first_leaf(
    table: &impl ReadableTable<u64, &'static [u8]>,
    is_behind: impl Fn(&AuditLeaf) -> bool,
) -> Result<u64, Error> {
    let last = table.last().context(FILE, "read")?;
    let end = last.map_or(Ok(0), |row| Stored::open(&row).map(|stored| stored.end()))?;
    let (mut low, mut high) = (0, end);
    while low < high {
        let middle = low + (high - low) / 2;
        match next_leaf(table, middle..high)? {
            Some(record) if !is_behind(&decode(&record)?) => low = record.index + 1,
            _ => high = middle,
        }
    }
    Ok(low)
}

/// The first record in a range that was not deleted. This is cheap, because adjacent deleted records are merged into a
/// few hashes.
fn next_leaf(table: &impl ReadableTable<u64, &'static [u8]>, range: Range<u64>) -> Result<Option<AuditRecord>, Error> {
    for row in table.range(range).context(FILE, "read")? {
        if let Some(record) = Stored::open(&row.context(FILE, "read")?)?.leaf() {
            return Ok(Some(record));
        }
    }
    Ok(None)
}

pub(super) fn decode(record: &AuditRecord) -> Result<AuditLeaf, Error> {
    AuditLeaf::decode(&record.leaf)
        .map_err(|error| Error::corrupt(FILE, format!("audit leaf {}: {error}", record.index)))
}
