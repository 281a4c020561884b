//! Records that a sync has failed, and prevents further use of the data during the same boot.
//!
//! After a failed sync, Linux marks the pages as clean: reads return the written data, but no later sync writes it. A
//! restarted process would consider it durable and build on it until the next power failure. Only a reboot shows what
//! is on disk. A file with the machine's boot id in its name is therefore created in the data directory, and nothing is
//! opened during the same boot.
//!
//! The boot id is in the name because a power failure may leave a file without its contents, but never a partial name.
//! The file need not be durable: whatever removes it also removes the pages in question.

use std::io;
use std::sync::Arc;

use crate::disk::{Disk, File};
use crate::error::{Context, Error};

/// The beginning of the file's name. The boot id follows.
const PREFIX: &str = "SYNC-FAILED-";

/// A longer text is not ours.
const BYTES_MAX: u64 = 4096;

/// Rejects a disk on which a sync has failed during the current boot. Removes the file of an earlier boot.
///
/// # Errors
///
/// [`Error::LostSync`].
pub fn check(disk: &dyn Disk) -> Result<(), Error> {
    let names = disk.list().context(PREFIX, "look for")?;
    for name in names {
        let Some(noted) = name.strip_prefix(PREFIX) else {
            continue;
        };
        let failed = read(disk, &name)?;
        if noted == disk.boot_id().context(&name, "compare the machine's boot with")? {
            return Err(Error::LostSync { failed });
        }
        tracing::info!(
            failed,
            "a sync failed before the last reboot; the data on disk can be used again"
        );
        disk.remove(&name).context(&name, "remove")?;
    }
    Ok(())
}

/// Creates the file. If even that fails, the disk is unusable, and the error is all that remains.
fn note(disk: &dyn Disk, name: &str, why: &io::Error) {
    let failed = format!("{name}: {why}");
    if let Err(error) = write(disk, &failed) {
        tracing::error!(
            failed,
            %error,
            "a sync failed and could not be recorded: reboot the machine (for a container, its host) before you start \
             this node again"
        );
    }
}

/// Handles the result of a directory sync, whose failure is recorded like that of a file. Otherwise a snapshot with a
/// new name would be considered durable, and the log before it would be purged.
pub(crate) fn names(disk: &dyn Disk, synced: io::Result<()>) -> io::Result<()> {
    // Recording the failure creates a name too, and its sync may also fail. The file exists then, so the recursion
    // ends.
    synced.inspect_err(|why| note(disk, "the directory", why))
}

fn write(disk: &dyn Disk, failed: &str) -> io::Result<()> {
    let name = format!("{PREFIX}{}", disk.boot_id()?);
    // The first attempt may create the file and then fail to sync the directory. The second attempt finds it.
    let file = disk.open(&name).or_else(|_| disk.open(&name))?;
    file.set_len(failed.len() as u64)?;
    file.write_at(0, failed.as_bytes())
}

/// The text is for people and may be missing.
fn read(disk: &dyn Disk, name: &str) -> Result<String, Error> {
    let file = disk.open(name).context(name, "open")?;
    let len = file.len().context(name, "read")?.min(BYTES_MAX);
    let mut bytes = vec![0; usize::try_from(len).expect("4 KiB fit")];
    file.read_at(0, &mut bytes).context(name, "read")?;
    let text = String::from_utf8_lossy(&bytes).trim_matches(['\0', ' ']).to_owned();
    Ok(if text.is_empty() {
        "the file is unknown".to_owned()
    } else {
        text
    })
}

/// A file whose failed syncs are recorded, also during redb's close, which reports nothing.
#[derive(Debug)]
pub(crate) struct Watched {
    disk: Arc<dyn Disk>,
    name: &'static str,
    file: Box<dyn File>,
}

impl Watched {
    pub(crate) fn new(disk: Arc<dyn Disk>, name: &'static str, file: Box<dyn File>) -> Self {
        Self { disk, name, file }
    }
}

impl File for Watched {
    fn len(&self) -> io::Result<u64> {
        self.file.len()
    }

    fn read_at(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        self.file.read_at(offset, out)
    }

    fn write_at(&self, offset: u64, data: &[u8]) -> io::Result<()> {
        self.file.write_at(offset, data)
    }

    fn set_len(&self, len: u64) -> io::Result<()> {
        self.file.set_len(len)
    }

    fn sync(&self) -> io::Result<()> {
        self.file.sync().inspect_err(|why| note(&*self.disk, self.name, why))
    }
}
