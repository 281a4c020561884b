//! Failures of this node's disk or data. If one occurs while entries are applied, the node stops and answers nothing:
//! another node may have the correct data.

use std::fmt::Display;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use ledger::version::ClusterVersion;

const AFTER_DAMAGE: &str = "move the data directory away, then replace the node with `usher join --replace`, or restore \
                            a single server with `usher backup restore`";

/// The failure, with the file and what to do next. Cheap to clone, because one failure ends many waiting calls.
#[derive(Debug, Clone, thiserror::Error)]
pub enum Error {
    /// The operating system reported an error.
    #[error("cannot {operation} {file}: {source}; check the disk and the system log, then start the node again")]
    Io {
        /// The file's name or path.
        file: String,
        /// The operation, as a verb.
        operation: &'static str,
        /// The system's error.
        #[source]
        source: Arc<io::Error>,
    },
    /// The disk is full.
    #[error("cannot {operation} {file}: {source}; free some space, then start the node again")]
    Full {
        /// The file's name.
        file: String,
        /// The operation, as a verb.
        operation: &'static str,
        /// The system's error.
        #[source]
        source: Arc<io::Error>,
    },
    /// The data on disk is not what was written.
    #[error("{file} is damaged: {what}; {AFTER_DAMAGE}")]
    Corrupt {
        /// The file's name.
        file: String,
        /// The damaged part, and how the damage was found.
        what: String,
    },
    /// A file that the other files of the directory depend on does not exist.
    #[error(
        "{file} is missing, and with it data that this node may have acknowledged: put the file back, or move the data \
         directory away and replace the node with `usher join --replace`"
    )]
    Missing {
        /// The file's name.
        file: String,
    },
    /// A sync has failed during the current boot, so the system may show data that is not on disk.
    #[error(
        "a sync has failed ({failed}), and this machine has not been rebooted since: the data that the system shows may \
         never have reached the disk. Check the disk and the system log, reboot the machine (for a container, its host) and start \
         the node again; or \
         replace the node with `usher join --replace`"
    )]
    LostSync {
        /// The file's name, and the system's error.
        failed: String,
    },
    /// redb panicked, most likely because of damaged data.
    #[error("the storage engine failed while it used {file} ({message}); the file is probably damaged; {AFTER_DAMAGE}")]
    Panicked {
        /// The file's name.
        file: String,
        /// The panic message.
        message: String,
    },
    /// redb reported an error that neither the disk nor the data explains.
    #[error("cannot {operation} {file}: {source}; this is a bug, please report it")]
    Engine {
        /// The file's name.
        file: String,
        /// The operation, as a verb.
        operation: &'static str,
        /// redb's error.
        #[source]
        source: Arc<redb::Error>,
    },
    /// A newer version wrote this.
    #[error("{file} has {what}, which this release does not support: install the newer release again")]
    NewerFormat {
        /// The file's name.
        file: String,
        /// What is unknown.
        what: String,
    },
    /// This release does not support the cluster's version, so it knows neither that version's rules nor its rows.
    #[error(
        "the cluster uses version {version}, but this release of usher supports only versions up to {}: install the newer \
         release that the other nodes run, then start this node again",
        ClusterVersion::NEWEST
    )]
    NewerCluster {
        /// The cluster's version.
        version: u32,
    },
    /// Another process uses the directory.
    #[error("{directory} is in use{}: stop that process first, or choose another directory", owner(*.pid))]
    Locked {
        directory: PathBuf,
        /// The id of that process, if it could be read from the lock file.
        pid: Option<u32>,
    },
    /// The directory contains other files, or only a part of a data directory.
    #[error("this is not a data directory of usher: {what}")]
    NotADataDirectory {
        /// The problem, and what to do.
        what: String,
    },
    /// This user may not use the directory.
    #[error("this user cannot read and write {path}: {source}; change its owner, or run as its owner")]
    Denied {
        /// The file or directory.
        path: PathBuf,
        /// The system's error.
        #[source]
        source: Arc<io::Error>,
    },
    /// An earlier failure has closed this file. Nothing is acknowledged any more.
    #[error("stopped after an earlier failure: {cause}")]
    Stopped {
        /// The failure.
        #[source]
        cause: Arc<Error>,
    },
    /// The call would violate an invariant of the stored data.
    #[error("{file}: {what}; this is a bug, please report it")]
    Refused {
        /// The file's name.
        file: String,
        /// The invariant.
        what: String,
    },
}

fn owner(pid: Option<u32>) -> String {
    pid.map_or_default(|pid| format!(" by process {pid}"))
}

impl Error {
    /// Creates the error for a failed system call.
    pub(crate) fn io(file: &str, operation: &'static str, source: io::Error) -> Self {
        let file = file.to_owned();
        let full = matches!(source.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded);
        let source = Arc::new(source);
        if full {
            Self::Full {
                file,
                operation,
                source,
            }
        } else {
            Self::Io {
                file,
                operation,
                source,
            }
        }
    }

    /// Creates the error for a failure of redb.
    pub(crate) fn engine(file: &str, operation: &'static str, source: impl Into<redb::Error>) -> Self {
        let damaged = |found: &dyn Display| Self::corrupt(file, format!("it has failed an integrity check ({found})"));
        match source.into() {
            // Not a database, or one with pages beyond its end.
            redb::Error::Io(source)
                if matches!(source.kind(), io::ErrorKind::InvalidData | io::ErrorKind::UnexpectedEof) =>
            {
                damaged(&source)
            }
            redb::Error::Io(source) => Self::io(file, operation, source),
            redb::Error::Corrupted(what) => damaged(&what),
            redb::Error::UpgradeRequired(found) => Self::corrupt(file, format!("it says it has redb format {found}")),
            // This code creates all its tables itself, so a missing or mistyped table means that the file is damaged.
            table @ (redb::Error::TableDoesNotExist(_)
            | redb::Error::TableTypeMismatch { .. }
            | redb::Error::TableIsMultimap(_)
            | redb::Error::TypeDefinitionChanged { .. }) => damaged(&table),
            source => Self::Engine {
                file: file.to_owned(),
                operation,
                source: Arc::new(source),
            },
        }
    }

    /// Creates the error for damaged data.
    pub(crate) fn corrupt(file: &str, what: impl Into<String>) -> Self {
        Self::Corrupt {
            file: file.to_owned(),
            what: what.into(),
        }
    }

    /// Replaces the advice in a damage error. The usual advice, to replace the node, is wrong if only a copy is
    /// damaged, such as a backup or a snapshot.
    pub fn in_copy(self, advice: &str) -> io::Error {
        match self {
            Self::Corrupt { file, what } => io::Error::other(format!("{file} is damaged: {what}; {advice}")),
            other => io::Error::other(other),
        }
    }

    /// The error that every later call gets after this failure.
    pub(crate) fn stopped(&self) -> Self {
        match self {
            Self::Stopped { .. } => self.clone(),
            cause => Self::Stopped {
                cause: Arc::new(cause.clone()),
            },
        }
    }
}

/// Adds the file and the operation to a result of redb or of the system.
pub(crate) trait Context<T> {
    /// Adds the operation and the file.
    fn context(self, file: &str, operation: &'static str) -> Result<T, Error>;
}

impl<T, E: Into<redb::Error>> Context<T> for Result<T, E> {
    fn context(self, file: &str, operation: &'static str) -> Result<T, Error> {
        self.map_err(|source| Error::engine(file, operation, source))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_damaged_copy_does_not_advise_replacing_the_node() {
        let damage = Error::corrupt("the backup", "it ends early");
        assert!(damage.to_string().contains("usher join --replace"));
        let said = damage.in_copy("use another").to_string();
        assert_eq!(said, "the backup is damaged: it ends early; use another");
        let full = Error::io("state.redb", "write", io::ErrorKind::StorageFull.into());
        assert_eq!(full.to_string(), full.in_copy("use another").to_string());
    }
}
