//! The traits for files and for the threads that work on them. Production uses a directory; the simulation uses memory
//! that can lose power.
//!
//! All other code in this crate works on an `Arc<dyn Disk>`, so the code that is tested with power failures is the code
//! that runs in production.

use std::fmt;
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use tokio::sync::oneshot;

use crate::error::{Context, Error};
use crate::lost_sync::{self, Watched};

/// An open file. It stays open if it is removed, or if another file is renamed to its name. Reading or writing beyond
/// its end is an error: a file grows only with [`set_len`](File::set_len).
pub trait File: fmt::Debug + Send + Sync + 'static {
    /// The file's length in bytes.
    fn len(&self) -> io::Result<u64>;

    /// Whether the file is empty.
    fn is_empty(&self) -> io::Result<bool> {
        Ok(self.len()? == 0)
    }

    /// Fills `out` from `offset`.
    fn read_at(&self, offset: u64, out: &mut [u8]) -> io::Result<()>;

    /// Writes all of `data` at `offset`. Nothing is durable before [`sync`](File::sync) has returned.
    fn write_at(&self, offset: u64, data: &[u8]) -> io::Result<()>;

    /// Truncates the file, or extends it with zeros.
    fn set_len(&self, len: u64) -> io::Result<()>;

    /// Returns when everything written so far is durable.
    fn sync(&self) -> io::Result<()>;

    /// Declares that the file was removed and that this is its only handle. When the handle is dropped, a real disk
    /// then frees the file's space in pieces.
    fn free_when_closed(&self) {}
}

/// A queue of tasks for a disk. Lanes do not wait for each other, so a long snapshot does not delay a vote.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Lane {
    /// Writes to the raft log, which determine the latency of clients.
    Log,
    /// Checkpoints and installations.
    State,
    /// Building, receiving and sending snapshots.
    Snapshot,
    /// Reads of the log and of the history.
    Read,
}

impl Lane {
    /// Every lane.
    pub const ALL: [Self; 4] = [Self::Log, Self::State, Self::Snapshot, Self::Read];

    /// The lane's name, for threads and messages.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Log => "log",
            Self::State => "state",
            Self::Snapshot => "snapshot",
            Self::Read => "read",
        }
    }
}

/// A task. It returns a second function, which reports the result.
pub type Work = Box<dyn FnOnce() -> Answer + Send>;

/// Reports the result of a task. Reporting is a separate step so that a simulated disk can skip it after a power
/// failure, as a real machine would.
pub type Answer = Box<dyn FnOnce() + Send>;

/// A folder of files without subfolders, with executors for work on them.
pub trait Disk: fmt::Debug + Send + Sync + 'static {
    /// Opens a file for reading and writing; creates it if it does not exist.
    fn open(&self, name: &str) -> io::Result<Box<dyn File>>;

    /// The names of all files, in order.
    fn list(&self) -> io::Result<Vec<String>>;

    /// Renames a file and replaces an existing one. The new name is durable when this returns.
    fn rename(&self, from: &str, to: &str) -> io::Result<()>;

    /// Removes a file. It may exist again after a power failure.
    fn remove(&self, name: &str) -> io::Result<()>;

    /// The id of the machine's current boot: the same for every process until the next reboot.
    fn boot_id(&self) -> io::Result<String>;

    /// The free space.
    fn free_bytes(&self) -> io::Result<u64>;

    /// Adds a task to a lane. Each lane runs its tasks and reports their results one after the other, in the order of
    /// these calls. In production there is a thread per lane. In the simulation there is a task per lane, and this must
    /// be called inside a tokio runtime.
    fn perform(&self, lane: Lane, work: Work);
}

/// Opens a file with `open`, and creates it if it does not exist.
///
/// A new file gets its final name only when it is complete and durable. redb cannot open a database whose creation was
/// interrupted, and such a file contains no acknowledged data.
///
/// A failed sync of the file is recorded. After that, no file is opened until the machine has been rebooted.
pub(crate) fn open_or_create<T>(
    disk: &Arc<dyn Disk>,
    name: &'static str,
    open: impl FnOnce(Box<dyn File>) -> Result<T, Error>,
) -> Result<T, Error> {
    lost_sync::check(&**disk)?;
    let open = |file| open(Box::new(Watched::new(Arc::clone(disk), name, file)));
    let names = disk.list().context(name, "look for")?;
    if names.iter().any(|known| known == name) {
        let file = disk.open(name).context(name, "open")?;
        // Reject an empty file. redb would create a new database in it, and so hide the loss of the data.
        if file.len().context(name, "read")? == 0 {
            return Err(Error::corrupt(name, "it has 0 bytes"));
        }
        return open(file);
    }
    let unfinished = format!("{name}.tmp");
    if names.contains(&unfinished) {
        disk.remove(&unfinished).context(&unfinished, "remove")?;
    }
    let made = open(disk.open(&unfinished).context(&unfinished, "create")?)?;
    disk.rename(&unfinished, name).context(&unfinished, "rename")?;
    Ok(made)
}

/// Runs `work` on a lane and returns its result. Once called, it runs to its end, even if the caller stops waiting.
pub(crate) async fn run<T: Send + 'static>(
    disk: &Arc<dyn Disk>,
    lane: Lane,
    file: &str,
    work: impl FnOnce() -> Result<T, Error> + Send + 'static,
) -> Result<T, Error> {
    let file = file.to_owned();
    let (tell, told) = oneshot::channel();
    disk.perform(
        lane,
        Box::new(move || {
            let outcome = guarded(&file, work);
            Box::new(move || drop(tell.send(outcome)))
        }),
    );
    match told.await {
        Ok(outcome) => outcome,
        // Only a simulated disk that lost power drops a result. The simulated process is dead then, so wait forever.
        Err(_) => std::future::pending().await,
    }
}

/// Turns a panic into an error. redb may panic on damaged pages. An error that names the file is more useful than a
/// stopped thread, and the caller stops the node in both cases.
pub(crate) fn guarded<T>(file: &str, work: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
    catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(|panic| {
        let message = panic
            .downcast_ref::<&str>()
            .map(|text| (*text).to_owned())
            .or_else(|| panic.downcast_ref::<String>().cloned())
            .unwrap_or_default();
        Err(Error::Panicked {
            file: file.to_owned(),
            message,
        })
    })
}

/// Adapts a [`File`] to redb's storage interface. No other code uses that interface, because it changes in redb's next
/// version.
#[derive(Debug)]
pub(crate) struct Backend(pub(crate) Box<dyn File>);

impl redb::StorageBackend for Backend {
    fn len(&self) -> Result<u64, redb::BackendError> {
        Ok(self.0.len()?)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), redb::BackendError> {
        Ok(self.0.read_at(offset, out)?)
    }

    fn set_len(&self, len: u64) -> Result<(), redb::BackendError> {
        Ok(self.0.set_len(len)?)
    }

    fn sync_data(&self) -> Result<(), redb::BackendError> {
        Ok(self.0.sync()?)
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), redb::BackendError> {
        Ok(self.0.write_at(offset, data)?)
    }
}
