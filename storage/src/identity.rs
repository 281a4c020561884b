//! The identity of the store on a disk, and whether it is complete.

use crate::checkpoint::FILE as STATE;
use crate::disk::Disk;
use crate::error::{Context, Error};
use crate::format_file::{self, FILE, StoreId, not_ours};
use crate::log::{FILE as LOG, WAL_FILE};
use crate::lost_sync;
use crate::snapshot::PREFIX as SNAPSHOTS;

/// Reads the id of the store. An empty disk becomes the store `fresh`. [`Directory::open`] does this; it is public for
/// disks that are not directories.
///
/// The disk may contain other files, such as a node's keys, even before the store exists.
///
/// [`Directory::open`]: crate::Directory::open
///
/// # Errors
///
/// [`Error::NotADataDirectory`] if there are files of a store without its `FORMAT` file, [`Error::NewerFormat`] if a
/// newer release wrote them.
pub fn identify(disk: &dyn Disk, fresh: StoreId) -> Result<StoreId, Error> {
    if let Some((_, id)) = format_file::find(disk)? {
        return Ok(id);
    }
    let names = disk.list().context(FILE, "look for")?;
    if let Some(part) = names.iter().find(|name| is_data(name)) {
        return Err(not_ours(format!(
            "it holds {part} but no {FILE} file, so it is incomplete; restore all files, or choose another directory"
        )));
    }
    format_file::create(disk, fresh)?;
    Ok(fresh)
}

fn is_data(name: &str) -> bool {
    [LOG, WAL_FILE, STATE].contains(&name) || name.starts_with(SNAPSHOTS)
}

/// Whether a file is one of those that the ledger is loaded from.
pub(crate) fn is_of_store(name: &str) -> bool {
    name == FILE || is_data(name)
}

/// Deletes the log, the state and the snapshots, durably.
///
/// # Errors
///
/// A disk error.
pub fn erase(disk: &dyn Disk) -> Result<(), Error> {
    // Rename each file before removing it, because a rename is durable and a removal is not.
    const ERASED: &str = "erased.tmp";
    for name in disk
        .list()
        .context(FILE, "look for")?
        .iter()
        .filter(|name| is_data(name))
    {
        disk.rename(name, ERASED).context(name, "rename")?;
        disk.remove(ERASED).context(ERASED, "remove")?;
    }
    Ok(())
}

/// Whether the store is complete.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Contents {
    /// Neither the log nor the state exists: this node has not acknowledged anything.
    Nothing,
    /// The log and the state exist.
    Whole,
    /// One of the two is missing, and with it data that the node has acknowledged.
    Part {
        /// The missing file.
        missing: &'static str,
    },
}

/// Checks which of the required files exist.
///
/// # Errors
///
/// [`Error::LostSync`] if the machine must be rebooted before the files can be used.
pub fn contents(disk: &dyn Disk) -> Result<Contents, Error> {
    lost_sync::check(disk)?;
    let names = disk.list().context(FILE, "look for")?;
    let has = |file: &str| names.iter().any(|name| name == file);
    Ok(match (has(LOG), has(STATE)) {
        (true, true) => Contents::Whole,
        (false, false) if !has(WAL_FILE) => Contents::Nothing,
        (true, false) => Contents::Part { missing: STATE },
        (false, _) => Contents::Part { missing: LOG },
    })
}
