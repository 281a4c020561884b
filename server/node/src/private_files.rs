//! Files and directories that only their owner can read.
//!
//! A file is written completely or not at all. It is written under a random temporary name in the same directory and
//! then renamed, so that existing files stay intact. Unfinished files are deleted, because they may contain a secret.

use std::ffi::OsString;
use std::fs;
use std::io::{self, Write};
use std::mem::DropGuard;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, fchown};
use std::path::{Path, PathBuf};

use anyhow::{Context, bail};
use raft::platform::{Entropy, SystemEntropy};
use rustix::process::geteuid;

/// Writes a file durably. An existing file is replaced but keeps its owner, so that the server can still read a file
/// that an administrator has rewritten.
pub fn write(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let beside = beside(path)?;
    let mut file = create_new(&beside)?;
    let unfinished = unfinished(&beside);
    if let Ok(before) = fs::metadata(path)
        && before.uid() != file.metadata()?.uid()
    {
        fchown(&file, Some(before.uid()), Some(before.gid()))?;
    }
    file.write_all(bytes)?;
    file.sync_all()?;
    fs::rename(&beside, path)?;
    DropGuard::dismiss(unfinished);
    fs::File::open(parent(path))?.sync_all()
}

/// Writes a new file durably. Fails if it exists.
pub fn create(path: &Path, bytes: &[u8]) -> io::Result<()> {
    Reserved::new(path)?.fill(bytes)
}

/// A reserved file name: an empty file to be filled later. If it is not filled, it is deleted.
#[derive(Debug)]
pub struct Reserved {
    empty: Unfinished,
}

impl Reserved {
    /// Reserves the name. Fails if the file exists.
    pub fn new(path: &Path) -> io::Result<Self> {
        create_new(path)?;
        Ok(Self {
            empty: unfinished(path),
        })
    }

    /// Writes the file.
    pub fn fill(self, bytes: &[u8]) -> io::Result<()> {
        write(&self.empty, bytes)?;
        DropGuard::dismiss(self.empty);
        Ok(())
    }
}

/// A file that is deleted unless its guard is dismissed.
type Unfinished = DropGuard<PathBuf, fn(PathBuf)>;

fn unfinished(path: &Path) -> Unfinished {
    // Ignore a failure here: the caller already gets the error that interrupted the write.
    DropGuard::new(path.to_owned(), |path| _ = fs::remove_file(path))
}

/// Creates a directory and its parents, if missing.
pub fn make_directory(path: &Path) -> anyhow::Result<()> {
    if path.is_dir() {
        return Ok(());
    }
    if path.exists() {
        bail!("{} is a file, not a directory", path.display());
    }
    let made = fs::DirBuilder::new().recursive(true).mode(0o700).create(path);
    made.with_context(|| format!("{} cannot be created", path.display()))
}

/// Describes who owns a directory that this process cannot read, and how to fix it.
pub fn whose(directory: &Path) -> String {
    let user = user_name(geteuid().as_raw());
    // If this process cannot even see the directory, name the nearest parent that it can see.
    let seen = directory
        .ancestors()
        .find_map(|place| Some((place, fs::metadata(place).ok()?)));
    let Some((place, owner)) = seen.map(|(place, metadata)| (place, user_name(metadata.uid()))) else {
        return format!("the user {user} is not allowed to read it");
    };
    if owner == user {
        return format!(
            "the user {user} is not allowed to read it, although they own {}",
            place.display()
        );
    }
    format!(
        "{} belongs to the user {owner}, and this process runs as {user}. Run it as {owner}, or give {user} the \
         directory: `chown -R {user} {}`",
        place.display(),
        directory.display()
    )
}

/// The name of a user of this machine, or the numeric id.
fn user_name(id: u32) -> String {
    let users = fs::read_to_string("/etc/passwd").unwrap_or_default();
    let named = users.lines().find_map(|line| {
        let mut fields = line.split(':');
        let name = fields.next()?;
        (fields.nth(1)?.parse() == Ok(id)).then(|| name.to_owned())
    });
    named.unwrap_or_else(|| id.to_string())
}

fn create_new(path: &Path) -> io::Result<fs::File> {
    fs::OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(path)
}

/// A random unused name in the same directory.
fn beside(path: &Path) -> io::Result<PathBuf> {
    let name = path
        .file_name()
        .ok_or_else(|| io::Error::other("the path has no file name"))?;
    let mut unfinished = OsString::from(".");
    unfinished.push(name);
    unfinished.push(format!(".{:016x}", SystemEntropy.next_u64()));
    Ok(path.with_file_name(unfinished))
}

fn parent(path: &Path) -> &Path {
    let parent = path.parent().filter(|parent| !parent.as_os_str().is_empty());
    parent.unwrap_or(Path::new("."))
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    fn names(directory: &Path) -> Vec<String> {
        let entries = fs::read_dir(directory).unwrap();
        let name = |entry: io::Result<fs::DirEntry>| entry.unwrap().file_name().into_string().unwrap();
        let mut names: Vec<String> = entries.map(name).collect();
        names.sort();
        names
    }

    fn mode(path: &Path) -> u32 {
        fs::metadata(path).unwrap().permissions().mode() & 0o777
    }

    #[test]
    fn a_written_file_is_private_and_leaves_other_files_intact() {
        let directory = tempfile::tempdir().unwrap();
        let (path, neighbour) = (directory.path().join("admin.token"), directory.path().join("admin.tmp"));
        fs::write(&neighbour, "another program's").unwrap();
        for text in ["first", "second"] {
            write(&path, text.as_bytes()).unwrap();
            assert_eq!(fs::read_to_string(&path).unwrap(), text);
            assert_eq!(mode(&path), 0o600);
        }
        assert_eq!(fs::read_to_string(&neighbour).unwrap(), "another program's");
        assert_eq!(names(directory.path()), ["admin.tmp", "admin.token"]);
    }

    #[test]
    fn an_unfinished_file_is_deleted() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("taken");
        fs::create_dir(&path).unwrap();
        assert!(
            write(&path, b"secret").is_err(),
            "a directory cannot be replaced by a file"
        );
        assert_eq!(names(directory.path()), ["taken"]);
    }

    #[test]
    fn a_new_file_does_not_replace_an_existing_one() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("token");
        create(&path, b"first").unwrap();
        assert_eq!(mode(&path), 0o600);
        let again = create(&path, b"second").unwrap_err();
        assert_eq!(again.kind(), io::ErrorKind::AlreadyExists);
        assert_eq!(fs::read(&path).unwrap(), b"first");
    }

    #[test]
    fn a_reserved_file_is_deleted_unless_it_is_filled() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("token");
        let reserved = Reserved::new(&path).unwrap();
        assert!(Reserved::new(&path).is_err());
        drop(reserved);
        assert_eq!(names(directory.path()), [""; 0]);
        Reserved::new(&path).unwrap().fill(b"used").unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"used");
        assert_eq!(names(directory.path()), ["token"]);
    }

    #[test]
    fn a_created_directory_is_private() {
        let directory = tempfile::tempdir().unwrap();
        let made = directory.path().join("a/b");
        make_directory(&made).unwrap();
        make_directory(&made).unwrap();
        assert_eq!(mode(&made), 0o700);
        fs::write(made.join("file"), "").unwrap();
        assert!(make_directory(&made.join("file")).is_err());
    }
}
