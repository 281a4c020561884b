//! The copy of a store that is made before its data is migrated. It is a folder in the data directory, because on
//! Kubernetes no other place is writable. It has no keys: a migration does not change them.

use std::fs;
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use crate::directory::Directory;
use crate::disk::Disk;
use crate::error::{Context, Error};
use crate::identity::is_of_store;

/// The folder of a complete copy.
pub const FOLDER: &str = "before-upgrade";

/// The folder of a copy while it is written or deleted.
const UNFINISHED: &str = "before-upgrade.tmp";

/// The space that must stay free beside the copy, for the migration's own writes.
const SPARE_BYTES: u64 = 64 << 20;

/// Copies the store, and returns the copy's folder. It replaces an earlier copy, because the old release may have run
/// again since then. A crash leaves a complete copy or none.
///
/// # Errors
///
/// [`Error::Full`] if the disk lacks the space. No part of a copy remains after an error.
pub fn make(directory: &Directory) -> Result<PathBuf, Error> {
    let data = directory.path();
    remove(data)?;
    let mut names = directory.list().context(FOLDER, "list the files for")?;
    names.retain(|name| is_of_store(name));
    let mut needed = SPARE_BYTES;
    for name in &names {
        needed += fs::metadata(data.join(name)).context(name, "read")?.len();
    }
    let free = directory.free_bytes().context(FOLDER, "find space for")?;
    let copied = if free < needed {
        let (needed, free) = (needed.div_ceil(1 << 20), free >> 20);
        let what = format!("it needs {needed} MiB, and the disk has {free} MiB free");
        Err(io::Error::new(io::ErrorKind::StorageFull, what))
    } else {
        write(data, &names)
    };
    if copied.is_err() {
        remove(data)?;
    }
    let folder = data.join(FOLDER);
    copied.context(&folder.display().to_string(), "copy the data to")?;
    Ok(folder)
}

fn write(data: &Path, names: &[String]) -> io::Result<()> {
    let unfinished = data.join(UNFINISHED);
    fs::DirBuilder::new().mode(0o700).create(&unfinished)?;
    for name in names {
        fs::copy(data.join(name), unfinished.join(name))?;
        sync(&unfinished.join(name))?;
    }
    sync(&unfinished)?;
    fs::rename(unfinished, data.join(FOLDER))?;
    sync(data)
}

fn sync(path: &Path) -> io::Result<()> {
    fs::File::open(path)?.sync_all()
}

/// Deletes the copy in a data directory. Returns whether there was one.
///
/// # Errors
///
/// A disk error.
pub fn remove(data: &Path) -> Result<bool, Error> {
    let (folder, unfinished) = (data.join(FOLDER), data.join(UNFINISHED));
    if unfinished.exists() {
        fs::remove_dir_all(&unfinished).context(UNFINISHED, "remove")?;
    }
    let exists = folder.exists();
    if exists {
        // Rename it first, so that a crash never leaves a part of a copy under the name of a whole one.
        fs::rename(folder, &unfinished).context(FOLDER, "rename")?;
        sync(data).context(FOLDER, "rename")?;
        fs::remove_dir_all(&unfinished).context(UNFINISHED, "remove")?;
    }
    Ok(exists)
}
