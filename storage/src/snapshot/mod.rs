//! Snapshots: the state in one file, to bring another node up to date and to allow purging the raft log.
//!
//! A snapshot is built in the background from a durable checkpoint. One is stored, and only a newer one replaces it. A
//! received snapshot is checked completely before anything is replaced.

mod build;
mod check;
mod format;
mod frames;
#[cfg(feature = "fuzzing")]
pub(crate) mod fuzzing;
mod install;
mod receive;

use std::collections::BTreeSet;
use std::fmt;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use ledger::digest::Digest;
use ledger::id::ClusterId;

use crate::checkpoint::StateFile;
use crate::disk::{Disk, File, Lane, run};
use crate::error::{Context, Error};
use check::check;
use format::{Frame, Header, Position};
pub(crate) use frames::Frames;
pub use receive::Incoming;

pub(crate) const PREFIX: &str = "snap-";
const UNFINISHED: &str = ".tmp";

/// The snapshots on a disk. Clones are handles to the same set.
#[derive(Clone)]
pub struct Snapshots {
    shared: Arc<Shared>,
}

struct Shared {
    disk: Arc<dyn Disk>,
    current: Mutex<Option<Snapshot>>,
    /// Held while the current snapshot is replaced, so that a build and an installation cannot interfere.
    replacing: tokio::sync::Mutex<()>,
    /// Unfinished files that are still being written or will be installed.
    unfinished: Arc<Mutex<BTreeSet<String>>>,
    /// Makes the names of unfinished files unique.
    serial: AtomicU64,
    /// Each caller of [`Snapshots::without_pauses`] holds a clone.
    waiters: Arc<()>,
}

/// One snapshot. The file stays readable while this value exists, also after a newer one has replaced it.
#[derive(Clone)]
pub struct Snapshot {
    disk: Arc<dyn Disk>,
    file: Arc<dyn File>,
    name: Arc<str>,
    header: Arc<Header>,
    /// Protects an unfinished file from being removed; `None` once it has its final name.
    _unfinished: Option<Arc<Unfinished>>,
}

/// An unfinished file in use.
#[derive(Debug)]
struct Unfinished {
    name: String,
    all: Arc<Mutex<BTreeSet<String>>>,
}

impl Drop for Unfinished {
    fn drop(&mut self) {
        lock(&self.all).remove(&self.name);
    }
}

/// Ignores poisoning: the data is consistent even if a thread panicked while it held one of these locks.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl fmt::Debug for Snapshots {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Snapshots")
            .field("current", &*lock(&self.shared.current))
            .finish_non_exhaustive()
    }
}

impl fmt::Debug for Snapshot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Snapshot")
            .field("name", &self.name)
            .field("header", &self.header)
            .finish_non_exhaustive()
    }
}

impl Snapshots {
    /// Finds the current snapshot, removes the remains of a crash, and completes an interrupted installation. Must be
    /// called before [`StateFile::load`].
    ///
    /// A damaged snapshot is removed with a warning: checkpoint and log contain the same data, and a new one can be
    /// built.
    ///
    /// # Errors
    ///
    /// A disk error.
    pub async fn open(disk: Arc<dyn Disk>, state: &StateFile) -> Result<Self, Error> {
        let opener = Arc::clone(&disk);
        let current = run(&disk, Lane::Snapshot, PREFIX, move || find(&opener)).await?;
        let shared = Shared {
            disk,
            current: Mutex::new(current.clone()),
            replacing: tokio::sync::Mutex::default(),
            unfinished: Arc::default(),
            serial: AtomicU64::default(),
            waiters: Arc::default(),
        };
        let snapshots = Self {
            shared: Arc::new(shared),
        };
        if let Some(newer) = current.filter(|current| Some(current.applied_index()) > state.held_index()) {
            snapshots.install(&newer, state).await?;
        }
        Ok(snapshots)
    }

    /// The newest snapshot, if there is one.
    pub fn current(&self) -> Option<Snapshot> {
        lock(&self.shared.current).clone()
    }

    /// Gives a complete snapshot its final name and removes the previous one. If the current snapshot is at least as
    /// recent, it is kept instead.
    async fn publish(&self, snapshot: Snapshot) -> Result<Snapshot, Error> {
        if let Some(current) = self
            .current()
            .filter(|current| current.applied_index() >= snapshot.applied_index())
        {
            return Ok(current);
        }
        let lasting = lasting_name(snapshot.applied_index());
        let (from, to) = (Arc::clone(&snapshot.name), lasting.clone());
        let before = self.current();
        let disk = Arc::clone(&self.shared.disk);
        run(&self.shared.disk, Lane::Snapshot, &lasting, move || {
            disk.rename(&from, &to).context(&to, "rename")?;
            before.map_or(Ok(()), |before| remove(&*disk, &before.name, &*before.file))
        })
        .await?;
        let snapshot = Snapshot {
            name: lasting.into(),
            _unfinished: None,
            ..snapshot
        };
        let before = lock(&self.shared.current)
            .replace(snapshot.clone())
            .map(|before| before.file);
        // Close the old file on the disk's lane, because closing a removed file can block the thread.
        let close = move || {
            drop(before);
            Ok(())
        };
        run(&self.shared.disk, Lane::Snapshot, &snapshot.name, close).await?;
        Ok(snapshot)
    }

    /// Creates a name for a new file, and removes abandoned files.
    async fn unfinished(&self, purpose: &str) -> Result<(Arc<Unfinished>, Arc<dyn File>), Error> {
        let name = format!(
            "{PREFIX}{purpose}-{}{UNFINISHED}",
            self.shared.serial.fetch_add(1, Relaxed)
        );
        lock(&self.shared.unfinished).insert(name.clone());
        let all = Arc::clone(&self.shared.unfinished);
        let unfinished = Arc::new(Unfinished {
            name: name.clone(),
            all,
        });
        let shared = Arc::clone(&self.shared);
        let file = run(&self.shared.disk, Lane::Snapshot, &name.clone(), move || {
            for abandoned in names(&*shared.disk)?.filter(|name| name.ends_with(UNFINISHED)) {
                if !lock(&shared.unfinished).contains(&abandoned) {
                    let file = shared.disk.open(&abandoned).context(&abandoned, "open")?;
                    remove(&*shared.disk, &abandoned, &*file)?;
                }
            }
            shared.disk.open(&name).context(&name, "create")
        })
        .await?;
        Ok((unfinished, file.into()))
    }
}

impl Snapshot {
    /// The index of the last entry in the snapshot.
    pub fn applied_index(&self) -> u64 {
        self.header.position.applied_index
    }

    /// The encoded log id of the snapshot's last entry.
    pub fn applied(&self) -> &[u8] {
        &self.header.position.applied
    }

    /// The encoded Raft membership as of the snapshot's last entry.
    pub fn membership(&self) -> &[u8] {
        &self.header.position.membership
    }

    /// The digest of the snapshot's ledger.
    pub fn digest(&self) -> Digest {
        self.header.digest()
    }

    /// The snapshot's cluster; `None` before the cluster existed.
    pub fn cluster(&self) -> Option<ClusterId> {
        self.header.cluster
    }

    /// The snapshot's size in bytes.
    ///
    /// # Errors
    ///
    /// A disk error.
    pub fn bytes(&self) -> Result<u64, Error> {
        self.file.len().context(&self.name, "read")
    }

    /// Reads the snapshot from the beginning, in parts.
    pub fn reader(&self) -> SnapshotReader {
        SnapshotReader {
            snapshot: self.clone(),
            position: Position::default(),
            finished: false,
        }
    }
}

/// Reads a snapshot in order to send it.
#[derive(Debug)]
pub struct SnapshotReader {
    snapshot: Snapshot,
    position: Position,
    finished: bool,
}

impl SnapshotReader {
    /// The next part, checked; usually some hundred KiB. `None` at the end.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] if the part is damaged.
    pub async fn next(&mut self) -> Result<Option<Vec<u8>>, Error> {
        if self.finished {
            return Ok(None);
        }
        let (file, name, mut position) = (
            Arc::clone(&self.snapshot.file),
            self.snapshot.name.clone(),
            self.position,
        );
        let (frame, wrapped, position) = run(&self.snapshot.disk, Lane::Read, &self.snapshot.name, move || {
            let (frame, wrapped) = position.read(&*file, &name)?;
            Ok((frame, wrapped, position))
        })
        .await?;
        self.position = position;
        self.finished = matches!(frame, Frame::End { .. });
        Ok(Some(wrapped))
    }
}

fn remove(disk: &dyn Disk, name: &str, file: &dyn File) -> Result<(), Error> {
    disk.remove(name).context(name, "remove")?;
    file.free_when_closed();
    Ok(())
}

fn lasting_name(applied_index: u64) -> String {
    format!("{PREFIX}{applied_index:020}")
}

fn names(disk: &dyn Disk) -> Result<impl Iterator<Item = String> + use<>, Error> {
    Ok(disk
        .list()
        .context(PREFIX, "look for")?
        .into_iter()
        .filter(|name| name.starts_with(PREFIX)))
}

/// Finds the newest valid snapshot, and removes all other snapshot files.
fn find(disk: &Arc<dyn Disk>) -> Result<Option<Snapshot>, Error> {
    let mut found = None;
    for name in names(&**disk)?.collect::<Vec<_>>().into_iter().rev() {
        if found.is_none() && !name.ends_with(UNFINISHED) {
            found = open_sound(disk, &name)?;
            if found.is_some() {
                continue;
            }
        }
        disk.remove(&name).context(&name, "remove")?;
    }
    Ok(found)
}

fn open_sound(disk: &Arc<dyn Disk>, name: &str) -> Result<Option<Snapshot>, Error> {
    let file: Arc<dyn File> = disk.open(name).context(name, "open")?.into();
    match check(Arc::clone(&file), name) {
        Ok(header) => Ok(Some(Snapshot {
            disk: Arc::clone(disk),
            file,
            name: name.into(),
            header: Arc::new(header),
            _unfinished: None,
        })),
        Err(Error::Corrupt { file, what }) => {
            tracing::warn!(
                file,
                damage = what,
                "removing a damaged snapshot; a new one will be built"
            );
            Ok(None)
        }
        Err(error) => Err(error),
    }
}
