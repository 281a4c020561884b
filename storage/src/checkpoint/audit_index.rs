//! An index of the audit records by topic, so that the records of one license can be found without a scan.
//!
//! Each entry has a number within its topic and refers to the previous entry's number. The topic's last number is
//! stored separately. If a flipped bit in redb's pages hides an entry, this chain shows the gap: an incomplete history
//! must not look complete.

use std::collections::BTreeMap;
use std::ops::Range;

use ledger::audit::{AuditLeaf, AuditRecord, Topic};
use ledger::id::Seq;
use ledger::time::At;
use redb::{ReadableTable, TableDefinition, WriteTransaction};

use super::audit_leaves::{TABLE, decode, first_leaf};
use super::pruned_hashes::{Stored, opened};
use super::runs;
use super::view::{Bytes, FILE, View};
use crate::codec::{self, Kind};
use crate::error::{Context, Error};

/// The index entries, keyed by topic and record index. The value is the entry's number within its topic, starting at 1.
/// If entries before it were deleted, the value also has the previous entry's number.
pub(super) const ENTRIES: TableDefinition<&[u8], &[u8]> = TableDefinition::new("audit_topics");

/// The number of each topic's last entry.
pub(super) const ENDS: TableDefinition<&[u8], &[u8]> = TableDefinition::new("audit_topic_ends");

const KEY_BYTES: usize = Topic::BYTES + 8;

type TopicKey = [u8; Topic::BYTES];

/// The order in which records are read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Order {
    OldestFirst,
    NewestFirst,
}

/// Adds new records to the index.
pub(super) fn append<'a>(
    tx: &WriteTransaction,
    leaves: impl IntoIterator<Item = &'a AuditRecord>,
) -> Result<(), Error> {
    let fresh = by_topic(leaves);
    if fresh.is_empty() {
        return Ok(());
    }
    let mut entries = tx.open_table(ENTRIES).context(FILE, "write")?;
    let mut ends = tx.open_table(ENDS).context(FILE, "write")?;
    for (topic, indexes) in fresh {
        let before = ends.get(&topic[..]).context(FILE, "read")?;
        let before = before.map_or(Ok(0), |wrapped| number(Kind::TopicEnd, &topic, wrapped.value()))?;
        let place = write_run(&mut entries, &topic, &indexes, before)?;
        ends.insert(&topic[..], &wrap(Kind::TopicEnd, &topic, place)[..])
            .context(FILE, "write")?;
    }
    Ok(())
}

/// The indexes of the records of each topic.
fn by_topic<'a>(leaves: impl IntoIterator<Item = &'a AuditRecord>) -> BTreeMap<TopicKey, Vec<u64>> {
    let mut found: BTreeMap<TopicKey, Vec<u64>> = BTreeMap::new();
    for AuditRecord { index, leaf } in leaves {
        for topic in topics(leaf) {
            found.entry(topic.to_bytes()).or_default().push(*index);
        }
    }
    found
}

/// Adds records that fill a gap to the index. They must be in ascending order, with no indexed record between any two
/// of them.
pub(super) fn insert(tx: &WriteTransaction, leaves: &[AuditRecord]) -> Result<(), Error> {
    let mut entries = tx.open_table(ENTRIES).context(FILE, "write")?;
    let mut ends = tx.open_table(ENDS).context(FILE, "write")?;
    for (topic, indexes) in by_topic(leaves) {
        let (first, last) = (indexes[0], indexes[indexes.len() - 1]);
        let before = if let Some((_, next)) = entry_behind(&entries, &topic, first)? {
            next.before
        } else {
            let end = ends.get(&topic[..]).context(FILE, "read")?;
            end.map_or(Ok(0), |wrapped| number(Kind::TopicEnd, &topic, wrapped.value()))?
        };
        let place = write_run(&mut entries, &topic, &indexes, before)?;
        if let Some(end) = link_behind(&mut entries, &topic, last, place)? {
            ends.insert(&topic[..], &wrap(Kind::TopicEnd, &topic, end)[..])
                .context(FILE, "write")?;
        }
    }
    Ok(())
}

/// Repairs the chain after an insert: links the first entry after `index` to the entry with the number `before`.
/// Returns the topic's last number if that has changed.
///
/// An entry whose number is now too low is renumbered to its record's index plus one. No topic can have more entries up
/// to that record, so any later insert fits below this number, and no entry is renumbered twice.
fn link_behind(
    entries: &mut Entries<'_>,
    topic: &TopicKey,
    mut index: u64,
    mut before: u64,
) -> Result<Option<u64>, Error> {
    while let Some((next, known)) = entry_behind(entries, topic, index)? {
        let has_space = known.place > before;
        let place = if has_space { known.place } else { next + 1 };
        write(entries, &key(topic, next), Place { place, before })?;
        if has_space {
            return Ok(None);
        }
        (index, before) = (next, place);
    }
    Ok(Some(before))
}

type Entries<'tx> = redb::Table<'tx, &'static [u8], &'static [u8]>;

/// Writes consecutive entries that follow the entry with the number `before`. Returns the last new number.
fn write_run(entries: &mut Entries<'_>, topic: &TopicKey, indexes: &[u64], before: u64) -> Result<u64, Error> {
    let keys: Vec<_> = indexes.iter().map(|index| key(topic, *index)).collect();
    let run = keys.iter().enumerate();
    let run = run.map(|(at, key)| (&key[..], Place::behind(before + at as u64).wrap(key)));
    runs::insert(entries, run).map(|()| before + keys.len() as u64)
}

fn write(entries: &mut Entries<'_>, key: &Key, place: Place) -> Result<(), Error> {
    entries
        .insert(&key[..], &place.wrap(key)[..])
        .map(drop)
        .context(FILE, "write")
}

/// Removes deleted records from the index.
pub(super) fn drop_entries(tx: &WriteTransaction, leaves: &[AuditRecord]) -> Result<(), Error> {
    if leaves.is_empty() {
        return Ok(());
    }
    let mut entries = tx.open_table(ENTRIES).context(FILE, "write")?;
    let mut ends = tx.open_table(ENDS).context(FILE, "write")?;
    for AuditRecord { index, leaf } in leaves {
        for topic in topics(leaf) {
            let topic = topic.to_bytes();
            let own = key(&topic, *index);
            let taken = entries.remove(&own[..]).context(FILE, "write")?;
            let before = taken.map(|wrapped| Place::open(&own, wrapped.value())).transpose()?;
            let before = before.ok_or_else(holed)?.before;
            let next = entry_behind(&entries, &topic, *index)?;
            if let Some((next, place)) = next {
                write(&mut entries, &key(&topic, next), Place { before, ..place })?;
            } else if before == 0 {
                ends.remove(&topic[..]).context(FILE, "write")?;
            } else {
                ends.insert(&topic[..], &wrap(Kind::TopicEnd, &topic, before)[..])
                    .context(FILE, "write")?;
            }
        }
    }
    Ok(())
}

/// The first entry of a topic after an index.
fn entry_behind(
    entries: &impl ReadableTable<&'static [u8], &'static [u8]>,
    topic: &TopicKey,
    index: u64,
) -> Result<Option<(u64, Place)>, Error> {
    let (from, before) = (key(topic, index + 1), key(topic, u64::MAX));
    let mut later = entries.range(&from[..]..&before[..]).context(FILE, "read")?;
    let Some(entry) = later.next() else { return Ok(None) };
    within(&entry.context(FILE, "read")?, &from, &before).map(Some)
}

/// Builds the index in a file that does not have it yet.
pub(super) fn prepare(tx: &WriteTransaction) -> Result<(), Error> {
    tx.open_table(ENTRIES).context(FILE, "write")?;
    tx.open_table(ENDS).context(FILE, "write")?;
    let table = tx.open_table(TABLE).context(FILE, "read")?;
    let mut part = Vec::new();
    for row in table.range(..).context(FILE, "read")? {
        part.extend(Stored::open(&row.context(FILE, "read")?)?.leaf());
        if part.len() == PREPARED_AT_ONCE {
            append(tx, &part)?;
            part.clear();
        }
    }
    append(tx, &part)
}

/// How many records are held in memory at a time while the index of an older file is built.
const PREPARED_AT_ONCE: usize = 10_000;

/// The topics of an encoded record. A record that this release cannot decode gets none.
fn topics(leaf: &[u8]) -> Vec<Topic> {
    AuditLeaf::decode(leaf).map_or_else(|_| Vec::new(), |leaf| Topic::of(&leaf.content().event))
}

fn key(topic: &TopicKey, index: u64) -> [u8; KEY_BYTES] {
    let mut key = [0; KEY_BYTES];
    key[..Topic::BYTES].copy_from_slice(topic);
    key[Topic::BYTES..].copy_from_slice(&index.to_be_bytes());
    key
}

fn wrap(kind: Kind, key: &[u8], place: u64) -> Vec<u8> {
    codec::wrap(kind, key, &place.to_le_bytes())
}

fn number(kind: Kind, key: &[u8], wrapped: &[u8]) -> Result<u64, Error> {
    codec::open(kind, key, wrapped)
        .map_err(|broken| broken.of(FILE, PART))?
        .try_into()
        .map(u64::from_le_bytes)
        .map_err(|_| misshapen())
}

/// The position of an entry within its topic.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Place {
    place: u64,
    /// The number of the previous entry; 0 for a topic's first entry.
    before: u64,
}

impl Place {
    /// The position directly after the entry with the number `before`.
    const fn behind(before: u64) -> Self {
        Self {
            place: before + 1,
            before,
        }
    }

    fn wrap(self, key: &Key) -> Vec<u8> {
        if self == Self::behind(self.before) {
            return wrap(Kind::TopicEntry, key, self.place);
        }
        let both = [self.place.to_le_bytes(), self.before.to_le_bytes()].concat();
        codec::wrap(Kind::TopicEntry, key, &both)
    }

    fn open(key: &Key, wrapped: &[u8]) -> Result<Self, Error> {
        let payload = codec::open(Kind::TopicEntry, key, wrapped).map_err(|broken| broken.of(FILE, PART))?;
        let (place, before) = payload.split_at_checked(8).ok_or_else(misshapen)?;
        let place = place.try_into().map(u64::from_le_bytes).map_err(|_| misshapen())?;
        let before = match before {
            [] => place.checked_sub(1),
            _ => before
                .try_into()
                .ok()
                .map(u64::from_le_bytes)
                .filter(|before| *before < place),
        };
        before.map(|before| Self { place, before }).ok_or_else(misshapen)
    }
}

const PART: &str = "the index of the audit";

fn misshapen() -> Error {
    Error::corrupt(FILE, "an entry in the index of the audit has another length")
}

fn holed() -> Error {
    Error::corrupt(FILE, "the index of the audit lacks entries")
}

type Key = [u8; KEY_BYTES];

type Entry<'a> = (
    redb::AccessGuard<'a, &'static [u8]>,
    redb::AccessGuard<'a, &'static [u8]>,
);

/// Decodes an entry's record index and position, and checks that its key is in the requested range. On a damaged page,
/// redb may return an entry outside the range.
fn within(entry: &Entry<'_>, from: &Key, before: &Key) -> Result<(u64, Place), Error> {
    let (key, wrapped) = entry;
    let key: &Key = key.value().try_into().map_err(|_| holed())?;
    if key < from || key >= before {
        return Err(holed());
    }
    let index = u64::from_be_bytes(key[Topic::BYTES..].try_into().map_err(|_| holed())?);
    Ok((index, Place::open(key, wrapped.value())?))
}

/// The entries of one topic in a range, in one direction.
struct Walk<'t> {
    entries: redb::Range<'t, &'static [u8], &'static [u8]>,
    from: Key,
    before: Key,
    order: Order,
    /// The number that the next entry must match. Reading forwards, it is the number of the previous entry. Reading
    /// backwards, it is the next entry's own number.
    at: u64,
    /// The number at which the range ends.
    last: u64,
}

impl<'t> Walk<'t> {
    fn new(entries: &'t Bytes, ends: &Bytes, topic: Topic, range: &Range<u64>, order: Order) -> Result<Self, Error> {
        let topic = topic.to_bytes();
        let first = places_before(entries, ends, &topic, range.start)?;
        let behind = places_before(entries, ends, &topic, range.end)?;
        let (at, last) = match order {
            Order::OldestFirst => (first, behind),
            Order::NewestFirst => (behind, first),
        };
        let (from, before) = (key(&topic, range.start), key(&topic, range.end));
        Ok(Self {
            entries: entries.range(&from[..]..&before[..]).context(FILE, "read")?,
            from,
            before,
            order,
            at,
            last,
        })
    }

    /// The index of the next record.
    fn step(&mut self) -> Result<Option<u64>, Error> {
        let entry = match self.order {
            Order::OldestFirst => self.entries.next(),
            Order::NewestFirst => self.entries.next_back(),
        };
        let is_over = self.at == self.last;
        let Some(entry) = entry else {
            return if is_over { Ok(None) } else { Err(holed()) };
        };
        let (index, place) = within(&entry.context(FILE, "read")?, &self.from, &self.before)?;
        let (here, next) = match self.order {
            Order::OldestFirst => (place.before, place.place),
            Order::NewestFirst => (place.place, place.before),
        };
        if is_over || here != self.at {
            return Err(holed());
        }
        self.at = next;
        Ok(Some(index))
    }
}

/// The number of a topic's last entry before `index`; 0 if there is none. The result is verified against the following
/// entry, or against the topic's last number.
fn places_before(entries: &Bytes, ends: &Bytes, topic: &TopicKey, index: u64) -> Result<u64, Error> {
    let (first, at, last) = (key(topic, 0), key(topic, index), key(topic, u64::MAX));
    let mut earlier = entries.range(&first[..]..&at[..]).context(FILE, "read")?;
    let before = match earlier.next_back() {
        Some(entry) => within(&entry.context(FILE, "read")?, &first, &at)?.1.place,
        None => 0,
    };
    let mut later = entries.range(&at[..]..&last[..]).context(FILE, "read")?;
    let behind = match later.next() {
        Some(entry) => within(&entry.context(FILE, "read")?, &at, &last)?.1.before,
        None => ends
            .get(&topic[..])
            .context(FILE, "read")?
            .map_or(Ok(0), |wrapped| number(Kind::TopicEnd, topic, wrapped.value()))?,
    };
    if before == behind { Ok(before) } else { Err(holed()) }
}

impl View {
    /// The records about any of these topics in a range of indexes, each once.
    pub(super) fn about(
        &self,
        topics: &[Topic],
        range: &Range<u64>,
        order: Order,
        limit: usize,
    ) -> Result<Vec<AuditRecord>, Error> {
        if range.is_empty() {
            return Ok(Vec::new());
        }
        let entries = self.tx.open_table(ENTRIES).context(FILE, "read")?;
        let ends = self.tx.open_table(ENDS).context(FILE, "read")?;
        let leaves = self.tx.open_table(TABLE).context(FILE, "read")?;
        let (mut walks, erased) = (Vec::new(), self.unswept(range)?);
        // The next record of each topic. A set, because one record may have several topics.
        let mut heads = std::collections::BTreeSet::new();
        for topic in topics {
            let mut walk = Walk::new(&entries, &ends, *topic, range, order)?;
            heads.extend(walk.step()?.map(|index| (index, walks.len())));
            walks.push(walk);
        }
        let mut found: Vec<AuditRecord> = Vec::new();
        while found.len() < limit {
            let head = match order {
                Order::OldestFirst => heads.pop_first(),
                Order::NewestFirst => heads.pop_last(),
            };
            let Some((index, walk)) = head else { break };
            heads.extend(walks[walk].step()?.map(|index| (index, walk)));
            if erased.contains(index) || found.last().is_some_and(|record| record.index == index) {
                continue;
            }
            let wrapped = leaves.get(index).context(FILE, "read")?;
            let wrapped = wrapped.ok_or_else(|| Error::corrupt(FILE, format!("audit leaf {index} is missing")))?;
            found.push(opened(index, wrapped.value())?);
        }
        Ok(found)
    }

    /// Counts the records of these topics in a range of indexes, and stops at `limit`. A record counts once for each of
    /// its topics.
    pub(super) fn count_about(&self, topics: &[Topic], range: &Range<u64>, limit: usize) -> Result<usize, Error> {
        if range.is_empty() {
            return Ok(0);
        }
        let entries = self.tx.open_table(ENTRIES).context(FILE, "read")?;
        let ends = self.tx.open_table(ENDS).context(FILE, "read")?;
        let mut count = 0;
        for topic in topics {
            let mut walk = Walk::new(&entries, &ends, *topic, range, Order::OldestFirst)?;
            while count < limit && walk.step()?.is_some() {
                count += 1;
            }
        }
        Ok(count)
    }

    /// The index of the first record at or after this time. If there is none, the index that the next record will get.
    pub(super) fn first_at(&self, at: At) -> Result<u64, Error> {
        let corrections = self.clock_corrections()?;
        self.first(|leaf| corrections.time_of(leaf.content()) >= at)
    }

    /// The records of these commands.
    pub(super) fn of_commands(&self, seqs: &[Seq]) -> Result<Vec<AuditRecord>, Error> {
        let table = self.tx.open_table(TABLE).context(FILE, "read")?;
        let (mut found, erased) = (Vec::new(), self.unswept(&(0..u64::MAX))?);
        for seq in seqs {
            let first = self.first(|leaf| leaf.content().seq >= *seq)?;
            for row in table.range(first..).context(FILE, "read")? {
                let Some(record) = Stored::open(&row.context(FILE, "read")?)?.leaf() else {
                    continue;
                };
                if decode(&record)?.content().seq != *seq {
                    break;
                }
                found.push(record);
            }
        }
        found.retain(|record| !erased.contains(record.index));
        Ok(found)
    }

    fn first(&self, is_behind: impl Fn(&AuditLeaf) -> bool) -> Result<u64, Error> {
        let table = self.tx.open_table(TABLE).context(FILE, "read")?;
        let found = first_leaf(&table, is_behind)?;
        // A damaged page can mislead the binary search. Reading the records on both sides of the result verifies it.
        self.audit(found.saturating_sub(1)..found + 1, 2)?;
        Ok(found)
    }
}
