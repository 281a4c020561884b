//! Checkpoints: the ledger's rows on disk as of one applied entry, and the history that the ledger does not keep in
//! memory.
//!
//! A checkpoint is one transaction with the changed rows, new audit records, closed usage hours, the applied log id,
//! the membership and the ledger's digest. After a crash, the file is therefore exactly one of the written checkpoints,
//! and the Raft log is replayed from there.
//!
//! Installing a snapshot also replaces the rows and the usage hours in one transaction; this node's audit records
//! remain. Each checkpoint also deletes some expired and erased history. The `FORMAT` file is updated before rows of a
//! new cluster version are written.

mod audit;
mod audit_index;
mod audit_leaves;
mod audit_segment;
mod dropping;
mod erasing;
mod history;
mod load;
mod paced;
mod progress;
mod proofs;
mod pruned_hashes;
mod runs;
mod section;
mod table;
mod unfinished_sessions;
mod usage;
mod view;
mod wrapped_rows;

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use ledger::digest::Digest;
use ledger::id::Seq;
use ledger::merkle::TreeHash;
use ledger::row::Row;
use ledger::version::ClusterVersion;
use ledger::{Changes, Ledger};

use crate::disk::{Disk, Lane, guarded, open_or_create, run};
use crate::error::Error;
use crate::format_file;
pub use audit::Kept;
#[cfg(feature = "fuzzing")]
pub(crate) use audit::extent_again;
pub use audit_index::Order;
pub use audit_segment::Segment;
pub(crate) use load::ledger;
pub use pruned_hashes::Gone;
pub(crate) use section::Section;
use table::StateTables;
pub(crate) use view::{CheckpointPosition, FILE, View};
pub(crate) use wrapped_rows::WrappedRows;

/// A file up to this size is checked completely when it is opened. Checking 512 MiB takes about 0.3 s of CPU time.
const CHECKED_BYTES_MAX: u64 = 1 << 30;

/// The data that is written in one transaction.
#[derive(Debug, Clone)]
pub struct Checkpoint {
    /// The changes since the previous checkpoint.
    pub changes: Changes,
    /// The index of the last entry in the changes.
    pub applied_index: u64,
    /// The encoded log id of the last applied entry.
    pub applied: Vec<u8>,
    /// The encoded Raft membership as of the last applied entry.
    pub membership: Vec<u8>,
    /// The ledger's digest after the last applied entry.
    pub digest: Digest,
}

/// The contents of a checkpoint.
#[derive(Debug)]
pub struct Loaded {
    /// The ledger, which matches the digest that was stored with it.
    pub ledger: Ledger,
    /// The index of the last entry that the ledger has applied.
    pub applied_index: u64,
    /// The encoded log id of the last applied entry.
    pub applied: Vec<u8>,
    /// The encoded Raft membership as of the last applied entry.
    pub membership: Vec<u8>,
}

/// The state file. Clones are handles to the same file.
#[derive(Clone)]
pub struct StateFile {
    shared: Arc<Shared>,
}

struct Shared {
    disk: Arc<dyn Disk>,
    tables: StateTables,
    held: Mutex<Held>,
}

/// What later writes need to know about the file's contents.
#[derive(Debug, Default)]
struct Held {
    /// The index of the last entry in the file; `None` if there is no checkpoint.
    applied_index: Option<u64>,
    /// The disk's format as last checked; 0 before the first check.
    format: u32,
    /// The audit records that the file lacks.
    audit_gaps: Vec<Range<u64>>,
    /// A cache of the hashes of blocks of audit records, by their first index. It is filled while proofs are built.
    audit_blocks: BTreeMap<u64, TreeHash>,
    /// The last erasure whose records have all been replaced with hashes. Known after the first checkpoint.
    swept: Seq,
    /// See [`StateFile::is_dropping`].
    is_dropping: bool,
    /// The error that closed the file.
    failed: Option<Error>,
}

impl fmt::Debug for StateFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("StateFile")
            .field("applied_index", &self.applied_index())
            .finish_non_exhaustive()
    }
}

impl StateFile {
    /// Opens the file, creating an empty one on an empty disk.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] or [`Error::Panicked`] if it is damaged.
    pub async fn open(disk: Arc<dyn Disk>) -> Result<Self, Error> {
        Self::open_checking(disk, CHECKED_BYTES_MAX).await
    }

    /// Opens the file as if it were too large to be checked completely, for tests of the other checks.
    #[cfg(any(test, feature = "sim"))]
    pub async fn open_as_large(disk: Arc<dyn Disk>) -> Result<Self, Error> {
        Self::open_checking(disk, 0).await
    }

    async fn open_checking(disk: Arc<dyn Disk>, checked_bytes_max: u64) -> Result<Self, Error> {
        let opener = Arc::clone(&disk);
        let (tables, position) = run(&disk, Lane::State, FILE, move || {
            let tables = open_or_create(&opener, FILE, |file| StateTables::open(file, checked_bytes_max))?;
            let position = tables.view()?.position()?;
            Ok((tables, position))
        })
        .await?;
        let held = Held {
            applied_index: position.map(|position| position.applied_index),
            ..Held::default()
        };
        Ok(Self {
            shared: Arc::new(Shared {
                disk,
                tables,
                held: Mutex::new(held),
            }),
        })
    }

    /// Loads the ledger. `None` if there is no checkpoint.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] names a damaged row, or says that the rows do not match the digest.
    pub async fn load(&self) -> Result<Option<Loaded>, Error> {
        let shared = Arc::clone(&self.shared);
        run(&self.shared.disk, Lane::State, FILE, move || shared.load()).await
    }

    /// Passes a copy of the last checkpoint's ledger to `work`. Checkpoints do not wait for this, and at most one such
    /// copy exists at a time.
    ///
    /// # Errors
    ///
    /// The same as for [`Self::load`].
    pub async fn with_copy<T: Send + 'static>(
        &self,
        work: impl FnOnce(Ledger) -> T + Send + 'static,
    ) -> Result<T, Error> {
        let shared = Arc::clone(&self.shared);
        run(&self.shared.disk, Lane::Snapshot, FILE, move || {
            let view = shared.tables.view()?;
            let copy = view.position()?.map(|at| ledger(FILE, &at, view.ledger_rows()?));
            Ok(work(copy.transpose()?.unwrap_or_default()))
        })
        .await
    }

    /// Writes a checkpoint, which is durable when this returns.
    ///
    /// # Errors
    ///
    /// Any error closes the file: later writes fail, and the node must stop.
    pub async fn write(&self, checkpoint: Checkpoint) -> Result<(), Error> {
        self.change(Some(checkpoint.applied_index), move |shared| {
            let (changes, position) = checkpoint.split();
            if let Some(version) = cluster_version(&changes) {
                shared.raise_format(version)?;
            }
            let written = shared.tables.write(&changes, &position)?;
            let held = &mut *shared.held();
            (held.swept, held.is_dropping) = written;
            Ok(())
        })
        .await
    }

    /// Whether the last checkpoint has deleted old history, so that the next one may find more.
    pub fn is_dropping(&self) -> bool {
        self.shared.held().is_dropping
    }

    /// The last erasure whose audit records have all been replaced with their hashes in this file.
    pub fn swept_erasure(&self) -> Seq {
        self.shared.held().swept
    }

    /// The index of the last entry in the file; 0 if there is no checkpoint. The Raft log may be purged up to here.
    pub fn applied_index(&self) -> u64 {
        self.held_index().unwrap_or(0)
    }

    /// The index of the last entry in the file.
    pub(crate) fn held_index(&self) -> Option<u64> {
        self.shared.held().applied_index
    }

    /// A view of the current file, which later writes do not change.
    pub(crate) async fn view(&self) -> Result<View, Error> {
        let shared = Arc::clone(&self.shared);
        run(&self.shared.disk, Lane::Snapshot, FILE, move || shared.tables.view()).await
    }

    /// Raises the format of the disk to this cluster version. Call it before rows of that version are written.
    pub(crate) async fn raise_format(&self, version: ClusterVersion) -> Result<(), Error> {
        let shared = Arc::clone(&self.shared);
        run(&self.shared.disk, Lane::State, FILE, move || {
            shared.raise_format(version)
        })
        .await
    }

    /// Replaces all rows with those of a snapshot.
    pub(crate) async fn replace(
        &self,
        position: CheckpointPosition,
        rows: impl Iterator<Item = Result<WrappedRows, Error>> + Send + 'static,
    ) -> Result<(), Error> {
        self.change(Some(position.applied_index), move |shared| {
            shared.tables.replace(rows, &position)?;
            shared.find_gaps()
        })
        .await
    }

    /// Adds the records of a segment that are missing here. They are durable when this returns.
    ///
    /// # Errors
    ///
    /// As [`StateFile::write`].
    pub async fn fill_audit(&self, segment: Segment) -> Result<(), Error> {
        self.change(None, move |shared| {
            shared.tables.fill(segment)?;
            shared.find_gaps()
        })
        .await
    }

    /// The ranges of audit records that snapshots skipped and that were not fetched since, in order. Known after
    /// [`StateFile::load`].
    pub fn audit_gaps(&self) -> Vec<Range<u64>> {
        self.shared.held().audit_gaps.clone()
    }

    /// The number of audit records in [`StateFile::audit_gaps`].
    pub fn audit_missing(&self) -> u64 {
        self.audit_gaps().iter().map(|gap| gap.end - gap.start).sum()
    }

    /// The disk that the file is on.
    pub(crate) fn disk(&self) -> &Arc<dyn Disk> {
        &self.shared.disk
    }

    /// Runs a write on the file. The applied index must never decrease, because the log before it may have been purged.
    async fn change(
        &self,
        applied_index: Option<u64>,
        work: impl FnOnce(&Shared) -> Result<(), Error> + Send + 'static,
    ) -> Result<(), Error> {
        let shared = Arc::clone(&self.shared);
        run(&self.shared.disk, Lane::State, FILE, move || {
            shared.held().check(applied_index)?;
            let outcome = guarded(FILE, || work(&shared));
            // Record the outcome before the lane's next task starts, so that nothing is written after a failure.
            match &outcome {
                Ok(()) if applied_index.is_some() => shared.held().applied_index = applied_index,
                Ok(()) => {}
                Err(error) => shared.held().failed = Some(error.clone()),
            }
            outcome
        })
        .await
    }
}

impl Held {
    fn check(&self, applied_index: Option<u64>) -> Result<(), Error> {
        if let Some(error) = &self.failed {
            return Err(error.stopped());
        }
        match self.applied_index.zip(applied_index) {
            Some((held, applied_index)) if applied_index < held => {
                let what = format!("a checkpoint at {applied_index} must not replace the one at {held}");
                Err(Error::Refused {
                    file: FILE.to_owned(),
                    what,
                })
            }
            _ => Ok(()),
        }
    }
}

impl Shared {
    fn held(&self) -> MutexGuard<'_, Held> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Raises the format of the disk, if it is lower.
    fn raise_format(&self, version: ClusterVersion) -> Result<(), Error> {
        if version.get() > self.held().format {
            format_file::raise(&*self.disk, version)?;
            self.held().format = version.get();
        }
        Ok(())
    }

    fn find_gaps(&self) -> Result<(), Error> {
        let gaps = self.tables.view()?.audit_gaps()?;
        self.held().audit_gaps = gaps;
        Ok(())
    }

    fn load(&self) -> Result<Option<Loaded>, Error> {
        let view = self.tables.view()?;
        let Some(position) = view.position()? else {
            view.check_empty()?;
            return Ok(None);
        };
        let ledger = ledger(FILE, &position, view.ledger_rows()?)?;
        self.raise_format(ledger.cluster_version())?;
        self.find_gaps()?;
        Ok(Some(Loaded {
            ledger,
            applied_index: position.applied_index,
            applied: position.applied,
            membership: position.membership,
        }))
    }
}

impl Checkpoint {
    fn split(self) -> (Changes, CheckpointPosition) {
        let position = CheckpointPosition {
            applied_index: self.applied_index,
            applied: self.applied,
            membership: self.membership,
            digest: *self.digest.as_bytes(),
        };
        (self.changes, position)
    }
}

/// The cluster version after these changes.
fn cluster_version(changes: &Changes) -> Option<ClusterVersion> {
    changes.rows.iter().find_map(|(_, row)| match row {
        Some(Row::Meta(meta)) => Some(meta.cluster_version),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use ledger::cluster::{Epoch, EpochCause};
    use ledger::id::{EpochId, NodeId};
    use ledger::meta::Meta;
    use ledger::row::RowKey;
    use ledger::time::{At, SessionTime};

    use super::*;
    use crate::memory::MemoryDisk;
    use crate::snapshot::Snapshots;

    /// A checkpoint that only a newer release can write.
    fn newer() -> Checkpoint {
        let meta = Meta {
            cluster_version: (ClusterVersion::NEWEST.get() + 1).into(),
            ..Meta::default()
        };
        let row = Row::Meta(meta);
        let ledger = Ledger::from_rows([row.clone()]).expect("a ledger may have this row alone");
        Checkpoint {
            changes: Changes {
                rows: vec![(RowKey::Meta, Some(row))],
                ..Changes::default()
            },
            applied_index: 1,
            applied: Vec::new(),
            membership: Vec::new(),
            digest: ledger.digest(),
        }
    }

    async fn empty() -> (StateFile, Snapshots) {
        let disk = Arc::new(MemoryDisk::new().expect("threads can be started"));
        let state = StateFile::open(disk.clone()).await.expect("a new file opens");
        let snapshots = Snapshots::open(disk, &state).await.expect("there are none");
        (state, snapshots)
    }

    /// This matters because release 0.1.0 refuses a file with a table that it does not know.
    #[tokio::test]
    async fn a_table_of_a_later_version_exists_only_with_rows() {
        let (state, snapshots) = empty().await;
        let names = async || -> Vec<String> {
            let view = state.view().await.expect("the file is open");
            let tables = view.tx.list_tables().expect("they can be listed");
            tables.map(|table| redb::TableHandle::name(&table).to_owned()).collect()
        };
        assert!(!names().await.iter().any(|name| name == "epochs"));
        let epoch = Row::Epoch(Epoch {
            number: 1,
            id: EpochId::from_bytes([1; 16]),
            cause: EpochCause::Restored,
            continues_from: At::default(),
            began_at: At::default(),
            node: NodeId::new(1),
            settles_at: SessionTime::default(),
        });
        let meta = Row::Meta(Meta {
            cluster_version: ClusterVersion::V2,
            ..Meta::default()
        });
        let ledger = Ledger::from_rows([meta.clone(), epoch.clone()]).expect("they are enough");
        let rows = vec![(RowKey::Meta, Some(meta)), (epoch.key(), Some(epoch))];
        let checkpoint = Checkpoint {
            changes: Changes {
                rows,
                ..Changes::default()
            },
            applied_index: 1,
            applied: Vec::new(),
            membership: Vec::new(),
            digest: ledger.digest(),
        };
        state.write(checkpoint).await.expect("the version is supported");
        assert!(names().await.iter().any(|name| name == "epochs"));
        let loaded = state.load().await.expect("it is sound").expect("it was written");
        assert_eq!(loaded.ledger.epoch(), ledger.epoch());
        // Other nodes get the row in a snapshot.
        let snapshot = snapshots.build(&state).await.expect("it is sound");
        assert_eq!(snapshot.digest(), ledger.digest());
    }

    fn is_newer(error: &Error) -> bool {
        matches!(error, Error::NewerCluster { version } if *version == ClusterVersion::NEWEST.get() + 1)
    }

    #[tokio::test]
    async fn rows_of_an_unsupported_cluster_version_are_neither_written_nor_read() {
        let (state, _) = empty().await;
        let refused = state.write(newer()).await.expect_err("it is not supported");
        assert!(is_newer(&refused), "{refused}");
        assert_eq!(state.held_index(), None);

        let (state, snapshots) = empty().await;
        let (changes, position) = newer().split();
        state
            .shared
            .tables
            .write(&changes, &position)
            .expect("a newer release writes it");
        let refused = state.load().await.expect_err("it is not supported");
        assert!(is_newer(&refused), "{refused}");

        // A snapshot with such rows is refused too.
        let snapshot = snapshots.build(&state).await.expect("rows are copied as they are");
        let (mut reader, (other, others)) = (snapshot.reader(), empty().await);
        let mut incoming = others.receive().await.expect("there is room");
        while let Some(piece) = reader.next().await.expect("it is sound") {
            incoming.write(piece).await.expect("there is room");
        }
        let arrived = incoming.finish().await.expect("it is sound");
        let refused = others.install(&arrived, &other).await.expect_err("it is not supported");
        assert!(is_newer(&refused), "{refused}");
        assert!(others.current().is_none() && other.held_index().is_none());
    }
}
