//! The newest entries of the log, decoded, for replication and `apply`. Older ones are read from disk.

use std::collections::BTreeMap;
use std::ops::Range;

use ledger::command::{Command, Proposal};
use ledger::id::SessionNo;
use openraft::EntryPayload;
use openraft::entry::RaftEntry;

use crate::types::LogEntry;

/// The cache's memory limit. It holds about 25,000 acquires and releases, which is about one second at the highest
/// load.
const MEMORY_MAX: usize = 16 << 20;

/// The memory of an entry without its commands: its slot in the map and its shared allocation.
const ENTRY_BYTES: usize = 256;

/// Decoded texts take about this many times their encoded size, with their pointers and counters.
const GROWTH: usize = 3;

/// A cache of consecutive log entries.
#[derive(Default)]
pub(crate) struct EntryCache {
    entries: BTreeMap<u64, Cached>,
    memory: usize,
}

struct Cached {
    entry: LogEntry,
    encoded_bytes: usize,
}

impl Cached {
    /// Estimates the entry's memory. The encoded size alone would be far too low: even a command of 4 bytes takes a
    /// whole [`Proposal`].
    fn memory(&self) -> usize {
        let commands = match &self.entry.payload {
            EntryPayload::Normal(batch) => {
                let proposals = &batch.0.proposals;
                proposals.capacity() * size_of::<Proposal>() + proposals.iter().map(heartbeat_bytes).sum::<usize>()
            }
            EntryPayload::Blank | EntryPayload::Membership(_) => 0,
        };
        ENTRY_BYTES + commands + self.encoded_bytes * GROWTH
    }
}

/// The memory of a heartbeat's session numbers. It is counted separately, because a number can take a single byte when
/// encoded.
fn heartbeat_bytes(proposal: &Proposal) -> usize {
    if let Command::Heartbeat { sessions } = &proposal.command {
        return sessions.capacity() * size_of::<SessionNo>();
    }
    0
}

impl EntryCache {
    pub(crate) fn len(&self) -> usize {
        self.entries.len()
    }

    /// Returns the entries of `range`, up to an encoded size of `bytes_max` but at least one. Returns `None` if the
    /// first entry is not in the cache.
    pub(crate) fn read(&self, range: Range<u64>, bytes_max: usize) -> Option<Vec<LogEntry>> {
        if range.start < *self.entries.first_key_value()?.0 {
            return None;
        }
        let mut bytes = 0;
        let mut entries = Vec::new();
        for (_, cached) in self.entries.range(range) {
            bytes += cached.encoded_bytes;
            if bytes > bytes_max && !entries.is_empty() {
                break;
            }
            entries.push(cached.entry.clone());
        }
        Some(entries)
    }

    /// Adds the newest entry, and evicts the oldest entries that no longer fit. The newest entry stays however large it
    /// is.
    pub(crate) fn push(&mut self, entry: LogEntry, encoded_bytes: usize) {
        let (index, cached) = (entry.index(), Cached { entry, encoded_bytes });
        self.memory += cached.memory();
        if let Some(replaced) = self.entries.insert(index, cached) {
            self.memory -= replaced.memory();
        }
        while self.memory > MEMORY_MAX
            && self.entries.len() > 1
            && let Some((_, oldest)) = self.entries.pop_first()
        {
            self.memory -= oldest.memory();
        }
    }

    /// Drops the entries from this index on.
    pub(crate) fn drop_from(&mut self, index: u64) {
        self.entries.split_off(&index);
        self.recount();
    }

    /// Drops the entries before this index.
    pub(crate) fn drop_before(&mut self, index: u64) {
        self.entries = self.entries.split_off(&index);
        self.recount();
    }

    fn recount(&mut self) {
        self.memory = self.entries.values().map(Cached::memory).sum();
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ledger::command::Entry;
    use ledger::time::At;
    use openraft::RaftLogReader;
    use openraft::storage::RaftLogStorageExt;
    use storage::MemoryDisk;

    use super::*;
    use crate::log::Log;
    use crate::stored::encode;
    use crate::types::{Batch, LogId};

    const COMMANDS: usize = 1_000;

    fn entry_of(index: u64, proposals: Vec<Proposal>) -> LogEntry {
        let entry = Entry::at(At::from_ms(index), proposals);
        LogEntry::new_normal(LogId::new_term_index(1, index), Batch(Arc::new(entry)))
    }

    /// An entry of commands that are much smaller on disk than in memory.
    fn ticks(index: u64) -> LogEntry {
        entry_of(index, vec![Proposal::by_system(Command::Tick); COMMANDS])
    }

    fn filled(entries: impl Iterator<Item = LogEntry>) -> EntryCache {
        let mut cache = EntryCache::default();
        for entry in entries {
            let encoded_bytes = encode(&entry).len();
            cache.push(entry, encoded_bytes);
        }
        cache
    }

    /// Twice as many entries as could fit.
    const fn too_many() -> u64 {
        (2 * MEMORY_MAX / (COMMANDS * size_of::<Proposal>())) as u64
    }

    #[test]
    fn small_commands_stay_within_the_caches_memory_limit() {
        let held = filled((0..too_many()).map(ticks)).len() * COMMANDS * size_of::<Proposal>();
        assert!((MEMORY_MAX / 2..=MEMORY_MAX).contains(&held), "{held} bytes");
    }

    #[test]
    fn heartbeats_stay_within_the_caches_memory_limit() {
        const SESSIONS: usize = 10_000;
        let heartbeat = |index| {
            let sessions = vec![SessionNo::default(); SESSIONS];
            entry_of(index, vec![Proposal::by_system(Command::Heartbeat { sessions })])
        };
        let held = filled((0..1_000).map(heartbeat)).len() * SESSIONS * size_of::<SessionNo>();
        assert!((MEMORY_MAX / 2..=MEMORY_MAX).contains(&held), "{held} bytes");
    }

    #[test]
    fn dropped_entries_free_their_memory() {
        let mut cache = filled((1..=3).map(ticks));
        cache.drop_from(3);
        cache.drop_before(2);
        assert_eq!(cache.memory, filled([ticks(2)].into_iter()).memory);
    }

    #[tokio::test]
    async fn the_log_returns_entries_that_have_left_the_cache() {
        let disk = Arc::new(MemoryDisk::new().expect("threads can be started"));
        let mut log = Log::open(disk).await.expect("an empty log can be opened");
        let appended = log.blocking_append((0..too_many()).map(ticks)).await;
        appended.expect("there is room");
        let read = log.try_get_log_entries(..too_many()).await.expect("they are sound");
        assert!(read.iter().map(RaftEntry::index).eq(0..too_many()));
    }
}
