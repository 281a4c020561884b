//! The `FORMAT` file. It marks a data directory, and contains the directory's format and id.
//!
//! The format is the ledger's cluster version. It is raised before the first row of that version is written. A release
//! that does not support the version then refuses the directory, instead of reporting the rows as damaged.

use std::fmt;

use ledger::id::{decode_base32, encode_base32};
use ledger::version::ClusterVersion;

use crate::disk::Disk;
use crate::error::{Context, Error};
use crate::marker_files;

pub(crate) const FILE: &str = "FORMAT";
const TITLE: &str = "usher data directory";

/// The format of a new directory.
const FORMAT_FIRST: u32 = ClusterVersion::V1.get();

/// The newest format that this release opens.
const FORMAT_NEWEST: u32 = ClusterVersion::NEWEST.get();

/// The id of a data directory. A directory that is wiped gets a new id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct StoreId([u8; 16]);

impl StoreId {
    /// Creates an id from random bytes that the caller provides.
    pub const fn from_bytes(bytes: [u8; 16]) -> Self {
        Self(bytes)
    }

    pub const fn as_bytes(&self) -> &[u8; 16] {
        &self.0
    }
}

impl fmt::Display for StoreId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "sto_{}", encode_base32(&self.0))
    }
}

/// Makes the file on a new disk.
pub(crate) fn create(disk: &dyn Disk, id: StoreId) -> Result<(), Error> {
    write(disk, FORMAT_FIRST, id)
}

/// Raises the format to the ledger's cluster version. After a crash the file has either the old format or the new one.
pub(crate) fn raise(disk: &dyn Disk, version: ClusterVersion) -> Result<(), Error> {
    let version = version.get();
    if version > FORMAT_NEWEST {
        return Err(Error::NewerCluster { version });
    }
    // Some tests use disks without this file.
    if let Some((format, id)) = find(disk)?
        && format < version
    {
        write(disk, version, id)?;
        tracing::info!(
            format = version,
            "recorded the format of the data directory; a release without this format refuses the directory"
        );
    }
    Ok(())
}

/// Reads the format and the id; `None` if the file does not exist.
pub(crate) fn find(disk: &dyn Disk) -> Result<Option<(u32, StoreId)>, Error> {
    if !disk.list().context(FILE, "look for")?.iter().any(|name| name == FILE) {
        return Ok(None);
    }
    let file = disk.open(FILE).context(FILE, "open")?;
    // Read at most 256 bytes. A real `FORMAT` file is never longer.
    let len = file.len().context(FILE, "read")?.min(256);
    let mut bytes = vec![0; usize::try_from(len).expect("256 fits")];
    file.read_at(0, &mut bytes).context(FILE, "read")?;
    parse(&String::from_utf8_lossy(&bytes)).map(Some)
}

/// The format and the id in the text of a `FORMAT` file.
pub(crate) fn parse(text: &str) -> Result<(u32, StoreId), Error> {
    let mut lines = text.lines();
    if lines.next() != Some(TITLE) {
        return Err(not_ours(format!(
            "its {FILE} file does not begin with \"{TITLE}\"; put this node's file back, or choose another directory"
        )));
    }
    let number = |line: &str| line.strip_prefix("format ")?.parse::<u32>().ok();
    let format = match lines.next().and_then(number) {
        Some(found @ FORMAT_FIRST..=FORMAT_NEWEST) => found,
        Some(found) if found > FORMAT_NEWEST => {
            return Err(Error::NewerFormat {
                file: "the data directory".to_owned(),
                what: format!("format {found}"),
            });
        }
        _ => return Err(Error::corrupt(FILE, "its second line is not \"format\" and a number")),
    };
    let id = |line: &str| line.strip_prefix("store sto_").and_then(decode_base32);
    lines
        .next()
        .and_then(id)
        .map(|id| (format, StoreId(id)))
        .ok_or_else(|| Error::corrupt(FILE, "its third line is not a store's id"))
}

fn write(disk: &dyn Disk, format: u32, id: StoreId) -> Result<(), Error> {
    marker_files::replace(disk, FILE, &format!("{TITLE}\nformat {format}\nstore {id}\n"))
}

pub(crate) fn not_ours(what: String) -> Error {
    Error::NotADataDirectory { what }
}
