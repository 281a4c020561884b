//! openraft's state machine: the ledger in memory, with checkpoints on disk.
//!
//! `apply` runs commands on the ledger and returns the outcomes. From time to time, a separate task writes the
//! changed rows and the applied position in one durable transaction. A restart loads them and replays the log. The log
//! is purged only up to a snapshot, and a snapshot is built from a durable checkpoint, so everything that a restart
//! needs is still there.

mod checkpoints;
mod state;

use std::io;
use std::panic::Location;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use futures::{Stream, TryStreamExt};
use ledger::Ledger;
use ledger::digest::Digest;
use ledger::id::Seq;
use ledger::time::At;
use openraft::OptionalSend;
use openraft::entry::RaftEntry;
use openraft::storage::{EntryResponder, RaftSnapshotBuilder, RaftStateMachine, Snapshot};
use storage::checkpoint::StateFile;
use storage::disk::Disk;
use storage::snapshot::{Snapshot as SnapshotFile, Snapshots};
use tokio::sync::{broadcast, watch};

use self::state::{State, holder_of};
use crate::erasures::Erasures;
use crate::feed::{Feed, SessionUpdate};
use crate::holds::{Held, HoldCounts, Holder, Holds};
use crate::snapshot_memory::SnapshotMemory;
use crate::stored::{damaged, decode};
use crate::turns::Turns;
use crate::types::{Answers, LogId, Membership, Payload, SnapshotMeta, TypeConfig};

/// openraft with this state machine.
pub(crate) type Raft = openraft::Raft<TypeConfig, Machine>;

/// A node's ledger and its storage. Clones share it.
#[derive(Clone)]
pub(crate) struct Machine {
    shared: Arc<Shared>,
}

struct Shared {
    state: Mutex<State>,
    holds: Holds,
    file: StateFile,
    snapshots: Snapshots,
    /// Held from copying the changes until they are on disk, and while a snapshot replaces everything, so that changes
    /// are written in order.
    writing: tokio::sync::Mutex<()>,
    /// The index of the last applied entry, for callers that wait for it.
    applied: watch::Sender<u64>,
    /// Changes when a checkpoint has taken the changed rows.
    taken: watch::Sender<()>,
    /// Notifies the subscribers of sessions.
    feed: Feed,
    /// Wakes the callers that wait for a ticket. Its lock is taken only while `state` is locked.
    turns: Turns,
    /// The error that stopped the checkpoints, if one did.
    failed: watch::Sender<Option<String>>,
    /// When the last snapshot was built, and how long that took.
    built: watch::Sender<Option<(At, Duration)>>,
    snapshot_memory: SnapshotMemory,
    erasures: Erasures,
}

impl std::fmt::Debug for Machine {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Machine(applied {:?})", self.state().applied)
    }
}

impl Machine {
    /// Loads the last checkpoint, or creates an empty ledger.
    pub(crate) async fn open(disk: Arc<dyn Disk>) -> Result<Self, storage::Error> {
        let file = StateFile::open(Arc::clone(&disk)).await?;
        let snapshots = Box::pin(Snapshots::open(disk, &file)).await?;
        let state = match file.load().await? {
            Some(loaded) => State::of(loaded).map_err(|error| damaged("the state file", &error))?,
            None => State::default(),
        };
        let index = state.index();
        Ok(Self {
            shared: Arc::new(Shared {
                erasures: Erasures::at_start(&state.ledger, index),
                state: Mutex::new(state),
                holds: Holds::default(),
                file,
                snapshots,
                writing: tokio::sync::Mutex::default(),
                applied: watch::Sender::new(index),
                taken: watch::Sender::new(()),
                feed: Feed::default(),
                turns: Turns::default(),
                failed: watch::Sender::new(None),
                built: watch::Sender::new(None),
                snapshot_memory: SnapshotMemory::default(),
            }),
        })
    }

    /// Creates a snapshot if the ledger is ahead of a log that ends at this entry and no snapshot covers it.
    ///
    /// An entry is applied once a majority has it on disk, which need not include this node. A power failure may
    /// therefore remove the end of the log and leave the checkpoint. openraft then considers the log purged up to the
    /// checkpoint. Without a snapshot of these entries, this node could not bring any other up to date.
    pub(crate) async fn cover(&self, log_ends_at: u64) -> Result<(), storage::Error> {
        let (file, snapshots) = (&self.shared.file, &self.shared.snapshots);
        let covered = self.snapshot_index();
        if self.applied() > log_ends_at.max(covered) {
            snapshots.build(file).await?;
        }
        Ok(())
    }

    /// Reads the current ledger of this node.
    #[track_caller]
    pub(crate) fn ledger<T>(&self, read: impl FnOnce(&Ledger) -> T) -> T {
        read(&self.state().ledger)
    }

    /// Reads the ledger if it is not locked for writing.
    pub(crate) fn try_ledger<T>(&self, read: impl FnOnce(&Ledger) -> T) -> Option<T> {
        self.shared.state.try_lock().ok().map(|state| read(&state.ledger))
    }

    pub(crate) fn holds(&self) -> Vec<HoldCounts> {
        self.shared.holds.counts()
    }

    /// The newest digests of the ledger, each with the index of its entry.
    pub(crate) fn digests(&self) -> Vec<(u64, Digest)> {
        self.state().digests.all()
    }

    /// When this process last built a snapshot, and how long that took.
    pub(crate) fn last_snapshot(&self) -> Option<(At, Duration)> {
        *self.shared.built.borrow()
    }

    /// A receiver that is notified whenever this process has built a snapshot.
    pub(crate) fn watch_snapshots(&self) -> watch::Receiver<Option<(At, Duration)>> {
        self.shared.built.subscribe()
    }

    /// The last entry that the current snapshot covers; 0 if there is none.
    pub(crate) fn snapshot_index(&self) -> u64 {
        self.shared
            .snapshots
            .current()
            .map_or(0, |snapshot| snapshot.applied_index())
    }

    /// The size of the current snapshot; 0 if there is none.
    pub(crate) fn snapshot_bytes(&self) -> u64 {
        let current = self.shared.snapshots.current();
        current.and_then(|snapshot| snapshot.bytes().ok()).unwrap_or(0)
    }

    pub(crate) fn erasures(&self) -> &Erasures {
        &self.shared.erasures
    }

    /// Whether the files of this node may still have data that the ledger has erased.
    pub(crate) fn is_erasing(&self) -> bool {
        self.shared.erasures.is_pending(self.shared.file.swept_erasure())
    }

    pub(crate) fn snapshot_memory(&self) -> &SnapshotMemory {
        &self.shared.snapshot_memory
    }

    pub(crate) fn snapshots(&self) -> &Snapshots {
        &self.shared.snapshots
    }

    /// The index of the last applied entry.
    pub(crate) fn applied(&self) -> u64 {
        *self.shared.applied.borrow()
    }

    /// The id of the last applied entry.
    pub(crate) fn applied_id(&self) -> Option<LogId> {
        self.state().applied
    }

    /// Applies an entry in memory while openraft does not run.
    pub(crate) fn apply_offline(&self, id: LogId, payload: Payload) -> Answers {
        let answers = self.state().apply(id, payload);
        self.shared.applied.send_replace(id.index());
        answers
    }

    /// Subscribes to changes of sessions.
    pub(crate) fn watch_sessions(&self) -> broadcast::Receiver<SessionUpdate> {
        self.shared.feed.watch()
    }

    /// Waits until the entry at `index` is applied here.
    pub(crate) async fn wait_applied(&self, index: u64) {
        let mut applied = self.shared.applied.subscribe();
        // The sender is in `self`, so the wait cannot fail.
        let _ = applied.wait_for(|at| *at >= index).await;
    }

    /// Waits until the command with this number is applied here.
    pub(crate) async fn wait_for_command(&self, seq: Seq) {
        let mut applied = self.shared.applied.subscribe();
        while self.ledger(Ledger::seq) < seq {
            // The sender is in `self`, so the wait cannot fail.
            let _ = applied.changed().await;
        }
    }

    /// Waits until a ticket is ready or has ended.
    pub(crate) async fn wait_for_turn(&self, ticket: ledger::id::TicketNo) {
        if let Some(mut turn) = self.ledger(|ledger| self.shared.turns.watch(ledger, ticket)) {
            let _closed = turn.changed().await;
        }
    }

    /// Waits for an error that stops the checkpoints. The node must then stop.
    pub(crate) async fn failure(&self) -> String {
        let mut failed = self.shared.failed.subscribe();
        // The sender is in `self`, so the wait cannot fail.
        let _ = failed.wait_for(Option::is_some).await;
        failed.borrow().clone().unwrap_or_default()
    }

    /// The audit log and closed usage hours on disk.
    pub(crate) fn history(&self) -> &StateFile {
        &self.shared.file
    }

    #[track_caller]
    fn state(&self) -> Held<'_, State> {
        self.state_for(Holder::Read, Location::caller().file())
    }

    fn state_for(&self, by: Holder, origin: &'static str) -> Held<'_, State> {
        let guard = self.shared.state.lock().unwrap_or_else(PoisonError::into_inner);
        self.shared.holds.time(guard, by, origin)
    }

    /// A snapshot with the position and membership from its file.
    pub(crate) fn describe(snapshot: SnapshotFile) -> io::Result<Snapshot0> {
        let meta = SnapshotMeta {
            last_log_id: decode("the snapshot's log id", snapshot.applied())?,
            last_membership: decode("the snapshot's membership", snapshot.membership())?,
        };
        Ok(Snapshot { meta, snapshot })
    }
}

type Snapshot0 = openraft::alias::SnapshotOf<TypeConfig, SnapshotFile>;

impl RaftSnapshotBuilder<TypeConfig> for Machine {
    type SnapshotData = SnapshotFile;

    async fn build_snapshot(&mut self) -> Result<Snapshot0, io::Error> {
        let begun = tokio::time::Instant::now();
        self.checkpoint().await.map_err(io::Error::other)?;
        // The snapshot is built from a frozen view of the file, while checkpoints continue.
        let snapshot = self
            .shared
            .snapshots
            .build(&self.shared.file)
            .await
            .map_err(io::Error::other)?;
        let built = (self.ledger(Ledger::at), begun.elapsed());
        self.shared.built.send_replace(Some(built));
        Self::describe(snapshot)
    }
}

impl RaftStateMachine<TypeConfig> for Machine {
    type SnapshotData = SnapshotFile;
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> Result<(Option<LogId>, Membership), io::Error> {
        let state = self.state();
        Ok((state.applied, state.membership.clone()))
    }

    async fn apply<S>(&mut self, mut entries: S) -> Result<(), io::Error>
    where
        S: Stream<Item = Result<EntryResponder<TypeConfig>, io::Error>> + Unpin + OptionalSend,
    {
        while let Some((entry, responder)) = entries.try_next().await? {
            let id = entry.log_id();
            let (answers, is_raised) = {
                let (by, origin) = holder_of(&entry.payload);
                let mut state = self.state_for(by, origin);
                let before = state.ledger.cluster_version();
                let called = state.ledger.tickets_called();
                let answers = state.apply(id, entry.payload);
                if state.ledger.tickets_called() != called {
                    self.shared.turns.call(&state.ledger);
                }
                self.shared.erasures.record(&state.ledger, id.index());
                (answers, state.ledger.cluster_version() > before)
            };
            if is_raised {
                self.keep_version().await?;
            }
            self.shared.applied.send_replace(id.index());
            if let Some(responder) = responder {
                responder.send(answers);
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMeta, snapshot: SnapshotFile) -> Result<(), io::Error> {
        tracing::info!(index = snapshot.applied_index(), "installing a snapshot");
        let frees_memory = self.shared.snapshot_memory.is_needed() && self.applied() > 0;
        if frees_memory {
            // Write a checkpoint first. Later checkpoints write nothing until an entry is applied, so none of them can
            // store the emptied ledger.
            self.checkpoint().await.map_err(io::Error::other)?;
        }
        let _writing = self.shared.writing.lock().await;
        if frees_memory {
            self.shared.snapshot_memory.record_change();
            let old = self.state().ledger.take_all_but_the_cluster();
            drop(old);
        }
        let loaded = self
            .shared
            .snapshots
            .install(&snapshot, &self.shared.file)
            .await
            .map_err(io::Error::other)?;
        let state = State::of(loaded)?;
        if state.applied != meta.last_log_id {
            let (held, announced) = (state.applied, &meta.last_log_id);
            return Err(io::Error::other(format!(
                "the snapshot ends at {held:?}, not at {announced:?} as announced"
            )));
        }
        let index = state.index();
        let old = std::mem::replace(&mut *self.state(), state);
        drop(old);
        if frees_memory {
            self.shared.snapshot_memory.record_change();
        }
        self.shared.applied.send_replace(index);
        self.ledger(|ledger| self.shared.erasures.record(ledger, index));
        self.shared.feed.send_reload();
        self.ledger(|ledger| self.shared.turns.call(ledger));
        tracing::info!(index, "installed the snapshot");
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot0>, io::Error> {
        self.shared.snapshots.current().map(Self::describe).transpose()
    }
}

#[cfg(test)]
mod tests {
    use openraft::EntryPayload;
    use storage::MemoryDisk;

    use super::*;

    #[tokio::test]
    async fn entries_that_a_power_failure_removed_from_the_log_are_in_a_snapshot() {
        let machine = Machine::open(Arc::new(MemoryDisk::new().unwrap())).await.unwrap();
        let id = LogId::new(openraft::alias::CommittedLeaderIdOf::<TypeConfig>::new(1), 5);
        machine.state().apply(id, EntryPayload::Blank);
        machine.shared.applied.send_replace(5);
        machine.checkpoint().await.unwrap();
        let covered = || {
            machine
                .shared
                .snapshots
                .current()
                .map(|snapshot| snapshot.applied_index())
        };
        machine.cover(5).await.unwrap();
        assert_eq!(covered(), None);
        machine.cover(3).await.unwrap();
        assert_eq!(covered(), Some(5));
    }
}
