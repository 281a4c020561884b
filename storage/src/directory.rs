//! The disk of a real node: one directory, used by one process.

use std::fs;
use std::io::{self, Read, Write};
use std::os::unix::fs::{DirBuilderExt, FileExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use rustix::fs::{FlockOperation, flock};

use crate::disk::{Disk, File, Lane, Work};
use crate::error::Error;
use crate::format_file::StoreId;
use crate::identity::identify;
use crate::io_threads::Lanes;
use crate::{freeing, lost_sync};

/// The locked file. It contains the id of the process.
const LOCK_FILE: &str = "LOCK";

const RANDOM: &str = "/dev/urandom";

/// The kernel's boot id. Most containers see that of their host. LXC creates a new one at each start of a container, so
/// a restart there looks like a reboot, although the host's page cache is still the same.
const BOOT_ID: &str = "/proc/sys/kernel/random/boot_id";

/// A data directory, locked for this process.
#[derive(Debug)]
pub struct Directory {
    path: PathBuf,
    /// The open directory, for syncing after a file was created, renamed or removed.
    entries: fs::File,
    lanes: Lanes,
    lock: Arc<Lock>,
    store: StoreId,
}

/// The lock on the directory. Every open file and every lane shares it, so that no other process can open the directory
/// before the last write to one of its files has ended.
#[derive(Debug)]
struct Lock {
    _file: fs::File,
}

impl Directory {
    /// Opens the directory and creates it if necessary, locks it for this process, and checks its format.
    ///
    /// # Errors
    ///
    /// [`Error::Locked`] if another process uses it, [`Error::Denied`] if this user may not use it,
    /// [`Error::NotADataDirectory`] if the path is not a directory or contains only a part of a store,
    /// [`Error::NewerFormat`] if a newer release wrote it.
    pub fn open(path: &Path) -> Result<Self, Error> {
        if !path.exists() {
            create_private(path).map_err(|source| refused(path, "create", source))?;
        }
        let entries = fs::File::open(path).map_err(|source| refused(path, "open", source))?;
        let lock = Arc::new(lock(path)?);
        let held = Arc::clone(&lock);
        let lanes = Lanes::start(move || Box::new(Arc::clone(&held)))
            .map_err(|source| refused(path, "start the threads of", source))?;
        let fresh = draw_id().map_err(|source| refused(Path::new(RANDOM), "read", source))?;
        let mut directory = Self {
            path: path.to_owned(),
            entries,
            lanes,
            lock,
            store: fresh,
        };
        // Sync the directory, because a killed process may have left directory entries that are not durable yet.
        directory
            .sync_entries()
            .map_err(|source| refused(path, "sync", source))?;
        directory.store = identify(&directory, fresh)?;
        Ok(directory)
    }

    /// The id of the store. An erased directory gets a new one.
    pub const fn store_id(&self) -> StoreId {
        self.store
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Syncs the directory's entries.
    fn sync_entries(&self) -> io::Result<()> {
        lost_sync::names(self, self.entries.sync_all())
    }
}

/// Generates a store id. It may come from the system's randomness, because simulations do not use real directories.
fn draw_id() -> io::Result<StoreId> {
    let mut bytes = [0; 16];
    fs::File::open(RANDOM)?.read_exact(&mut bytes)?;
    Ok(StoreId::from_bytes(bytes))
}

fn create_private(path: &Path) -> io::Result<()> {
    // Files in a directory are lost if the directory itself, or one above it, is not durable.
    let missing = path
        .ancestors()
        .take_while(|above| !above.as_os_str().is_empty() && !above.exists());
    let parents: Vec<&Path> = missing.filter_map(Path::parent).collect();
    fs::DirBuilder::new().recursive(true).mode(0o700).create(path)?;
    for parent in parents {
        let here = parent.as_os_str().is_empty();
        fs::File::open(if here { Path::new(".") } else { parent })?.sync_all()?;
    }
    Ok(())
}

fn lock(path: &Path) -> Result<Lock, Error> {
    let file = path.join(LOCK_FILE);
    let mut open = open_private(&file).map_err(|source| refused(&file, "open", source))?;
    take_lock(&mut open, FlockOperation::NonBlockingLockExclusive, path)?;
    let write_owner = |open: &mut fs::File| {
        open.set_len(0)?;
        writeln!(open, "{}", std::process::id())
    };
    write_owner(&mut open).map_err(|source| refused(&file, "write", source))?;
    Ok(Lock { _file: open })
}

/// Keeps nodes away from a directory, without writing to it.
pub(crate) fn lock_for_reading(path: &Path) -> Result<Option<fs::File>, Error> {
    let file = path.join(LOCK_FILE);
    let mut open = match fs::File::open(&file) {
        Err(source) if source.kind() == io::ErrorKind::NotFound => return Ok(None),
        open => open.map_err(|source| refused(&file, "open", source))?,
    };
    take_lock(&mut open, FlockOperation::NonBlockingLockShared, path)?;
    Ok(Some(open))
}

fn take_lock(file: &mut fs::File, how: FlockOperation, directory: &Path) -> Result<(), Error> {
    match flock(&*file, how) {
        Ok(()) => Ok(()),
        Err(rustix::io::Errno::WOULDBLOCK) => Err(Error::Locked {
            directory: directory.to_owned(),
            pid: io::read_to_string(file).ok().and_then(|text| text.trim().parse().ok()),
        }),
        Err(source) => Err(refused(&directory.join(LOCK_FILE), "lock", source.into())),
    }
}

pub(crate) fn boot_id() -> io::Result<String> {
    let named = |source: io::Error| io::Error::new(source.kind(), format!("{BOOT_ID}: {source}"));
    fs::read_to_string(BOOT_ID)
        .map(|text| text.trim().to_owned())
        .map_err(named)
}

fn open_private(path: &Path) -> io::Result<fs::File> {
    fs::OpenOptions::new()
        .read(true)
        .write(true)
        .create(true)
        .truncate(false)
        .mode(0o600)
        .open(path)
}

pub(crate) fn refused(path: &Path, operation: &'static str, source: io::Error) -> Error {
    match source.kind() {
        io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem => Error::Denied {
            path: path.to_owned(),
            source: Arc::new(source),
        },
        io::ErrorKind::NotADirectory | io::ErrorKind::AlreadyExists => Error::NotADataDirectory {
            what: format!("{} or a part of its path is a file; choose a directory", path.display()),
        },
        _ => Error::io(&path.display().to_string(), operation, source),
    }
}

impl Disk for Directory {
    fn open(&self, name: &str) -> io::Result<Box<dyn File>> {
        let path = self.path.join(name);
        let fresh = !path.exists();
        let file = open_private(&path)?;
        if fresh {
            self.sync_entries()?;
        }
        Ok(Box::new(OpenFile {
            file,
            is_removed: AtomicBool::new(false),
            _lock: Arc::clone(&self.lock),
        }))
    }

    fn list(&self) -> io::Result<Vec<String>> {
        let mut names = fs::read_dir(&self.path)?
            .map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned()))
            .collect::<io::Result<Vec<_>>>()?;
        names.sort();
        Ok(names)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        fs::rename(self.path.join(from), self.path.join(to))?;
        self.sync_entries()
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        fs::remove_file(self.path.join(name))
    }

    fn boot_id(&self) -> io::Result<String> {
        boot_id()
    }

    fn free_bytes(&self) -> io::Result<u64> {
        let space = rustix::fs::fstatvfs(&self.entries)?;
        Ok(space.f_bavail.saturating_mul(space.f_frsize))
    }

    fn perform(&self, lane: Lane, work: Work) {
        self.lanes.perform(lane, work);
    }
}

#[derive(Debug)]
struct OpenFile {
    file: fs::File,
    is_removed: AtomicBool,
    _lock: Arc<Lock>,
}

impl Drop for OpenFile {
    fn drop(&mut self) {
        if *self.is_removed.get_mut() {
            freeing::begin(&self.file);
        }
    }
}

impl File for OpenFile {
    fn len(&self) -> io::Result<u64> {
        Ok(self.file.metadata()?.len())
    }

    fn read_at(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        self.file.read_exact_at(out, offset)
    }

    fn write_at(&self, offset: u64, data: &[u8]) -> io::Result<()> {
        self.file.write_all_at(data, offset)
    }

    fn set_len(&self, len: u64) -> io::Result<()> {
        self.file.set_len(len)
    }

    fn sync(&self) -> io::Result<()> {
        self.file.sync_data()
    }

    fn free_when_closed(&self) {
        self.is_removed.store(true, Relaxed);
    }
}
