//! Reads text files.

use std::fs::File;
use std::io::{self, BufRead, Read};
use std::path::{Path, PathBuf};

use zeroize::Zeroizing;

use super::encoding::decode;
use super::fault::Fault;

/// The maximum size of a file.
pub const FILE_BYTES_MAX: usize = 1024 * 1024;

/// Why a file cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum FileError {
    /// The system cannot open or read the file.
    #[error("{} cannot be read: {source}", path.display())]
    Unreadable {
        path: PathBuf,
        /// The error.
        #[source]
        source: io::Error,
    },
    /// The file does not have the expected contents.
    #[error("{} {fault}", path.display())]
    Content { path: PathBuf, fault: Fault },
}

impl FileError {
    /// Whether the file does not exist.
    pub fn is_not_found(&self) -> bool {
        matches!(self, Self::Unreadable { source, .. } if source.kind() == io::ErrorKind::NotFound)
    }

    pub(crate) fn content(path: &Path, fault: Fault) -> Self {
        Self::Content {
            path: path.to_owned(),
            fault,
        }
    }
}

/// Reads a text file that is UTF-8 or has a byte order mark.
///
/// # Errors
///
/// Why it cannot be read; the message begins with the file's path.
pub fn read_file(path: &Path) -> Result<Zeroizing<String>, FileError> {
    decode(&read_bytes(path)?, None).map_err(|fault| FileError::content(path, fault))
}

/// Reads a line that may be a secret, with its line break.
///
/// # Errors
///
/// It cannot be read, is not UTF-8, or is longer than a file may be.
pub fn read_line(input: impl BufRead) -> io::Result<Zeroizing<String>> {
    let mut line = Zeroizing::new(String::new());
    if input.take(FILE_BYTES_MAX as u64 + 1).read_line(&mut line)? > FILE_BYTES_MAX {
        return Err(io::Error::other(format!(
            "the line is longer than {FILE_BYTES_MAX} bytes"
        )));
    }
    Ok(line)
}

/// Reads a file of up to [`FILE_BYTES_MAX`] bytes.
///
/// # Errors
///
/// Why it cannot be read; the message begins with the file's path.
pub fn read_bytes(path: &Path) -> Result<Zeroizing<Vec<u8>>, FileError> {
    let mut bytes = Zeroizing::new(Vec::new());
    let read = File::open(path).and_then(|file| {
        // Allocate the whole size at once, so that no copy of a secret remains in a smaller buffer.
        let size = file.metadata().map_or(0, |metadata| metadata.len());
        bytes.reserve(usize::try_from(size).unwrap_or(usize::MAX).min(FILE_BYTES_MAX) + 1);
        file.take(FILE_BYTES_MAX as u64 + 1).read_to_end(&mut bytes)
    });
    match read {
        Err(source) => Err(FileError::Unreadable {
            path: path.to_owned(),
            source,
        }),
        Ok(size) if size > FILE_BYTES_MAX => {
            let max = FILE_BYTES_MAX;
            Err(FileError::content(path, Fault::TooLong { max, unit: "bytes" }))
        }
        Ok(_) => Ok(bytes),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_endless_line_is_refused() {
        assert!(read_line(&b"one\ntwo"[..]).is_ok_and(|line| *line == "one\n"));
        assert!(read_line(io::BufReader::new(io::repeat(b'a'))).is_err());
    }

    #[test]
    fn an_error_contains_the_file_and_the_cause() {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let path = directory.path().join("key");
        let read = |bytes: &[u8]| {
            std::fs::write(&path, bytes).expect("the directory can be written");
            let error = read_file(&path).expect_err("it is wrong").to_string();
            error.strip_prefix(&format!("{} ", path.display())).map(str::to_owned)
        };
        let starts = |error: Option<String>, cause: &str| error.is_some_and(|error| error.starts_with(cause));
        assert!(starts(read(b"Gr\xfc\xdfe"), "is not saved as UTF-8"));
        assert!(starts(read(b"\xff\xfea\0b"), "is not valid UTF-16LE"));
        assert!(starts(read(b"\x7fELF\0"), "is not a text file"));
        assert!(starts(
            read(&vec![b'a'; FILE_BYTES_MAX + 1]),
            "is longer than 1048576 bytes"
        ));
        let error = read_file(&directory.path().join("none")).expect_err("there is none");
        assert!(error.is_not_found() && error.to_string().contains("none cannot be read: "));
    }
}
