//! The file names of backups, such as `20270301T120000.000Z-clu_…-1a2b3c4d.backup`. A name contains the backup's time,
//! so a directory listing shows the age of each backup.

use std::fmt;

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;
use ledger::id::ClusterId;

/// The name of a backup. Names are ordered by time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Name {
    /// The cluster clock at the last change that the backup contains, in whole milliseconds.
    pub at: Timestamp,
    /// The cluster that made the backup. Several clusters can share a folder.
    pub cluster: ClusterId,
    /// A random number, so that two backups of the same moment do not overwrite each other.
    pub random: u32,
}

impl Name {
    /// Parses a file name. Returns `None` if usher did not generate the name.
    pub(crate) fn parse(file: &str) -> Option<Self> {
        let (at, rest) = file.strip_suffix(".backup")?.split_once("Z-")?;
        let (cluster, random) = rest.split_once('-')?;
        let name = Self {
            at: Offset::UTC.to_timestamp(at.parse::<DateTime>().ok()?).ok()?,
            cluster: cluster.parse().ok()?,
            random: u32::from_str_radix(random, 16).ok()?,
        };
        (name.to_string() == file).then_some(name)
    }

    pub(crate) fn receipt(&self) -> String {
        format!("{self}.json")
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let at = self.at.strftime("%Y%m%dT%H%M%S%.3f");
        write!(f, "{at}Z-{}-{:08x}.backup", self.cluster, self.random)
    }
}
