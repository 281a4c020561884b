//! A view of a data directory that never changes it.
//!
//! Opening a store writes to it: redb repairs a killed node's files, and marks them as open. Here, all such writes stay
//! in memory.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::fs;
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::sync::{Arc, Mutex};

use crate::directory::{self, refused};
use crate::disk::{Disk, File, Lane, Work};
use crate::error::Error;
use crate::format_file;
use crate::io_threads::Lanes;
use crate::memory::lock;

/// Writes are kept in blocks of this size.
const BLOCK: u64 = 4096;

/// A directory's files, with changes that exist only in memory.
#[derive(Debug)]
pub struct Overlay {
    files: Mutex<BTreeMap<String, OverlayFile>>,
    lanes: Lanes,
    _lock: Option<fs::File>,
}

impl Overlay {
    /// Opens a directory for reading. No node can start on it while the overlay exists.
    ///
    /// # Errors
    ///
    /// [`Error::Locked`] if a process uses the directory, [`Error::Denied`] if this user may not read it.
    pub fn open(path: &Path) -> Result<Self, Error> {
        let lock = directory::lock_for_reading(path)?;
        let mut files = BTreeMap::new();
        for entry in fs::read_dir(path).map_err(|source| refused(path, "list", source))? {
            let entry = entry.map_err(|source| refused(path, "list", source))?;
            let (name, path) = (entry.file_name().to_string_lossy().into_owned(), entry.path());
            // Other files, such as the vendor's root key, may belong to another user.
            if crate::identity::is_of_store(&name) {
                let file = OverlayFile::over(&path).map_err(|source| refused(&path, "open", source))?;
                files.insert(name, file);
            }
        }
        Ok(Self {
            files: Mutex::new(files),
            lanes: Lanes::start(|| Box::new(())).map_err(|source| refused(path, "start the threads of", source))?,
            _lock: lock,
        })
    }

    /// The format in the `FORMAT` file, if there is one. The log can already contain a newer cluster version.
    ///
    /// # Errors
    ///
    /// The file is damaged, or a newer release wrote it.
    pub fn format(&self) -> Result<Option<u32>, Error> {
        Ok(format_file::find(self)?.map(|(format, _)| format))
    }
}

impl Disk for Overlay {
    fn open(&self, name: &str) -> io::Result<Box<dyn File>> {
        Ok(Box::new(lock(&self.files).entry(name.to_owned()).or_default().clone()))
    }

    fn list(&self) -> io::Result<Vec<String>> {
        Ok(lock(&self.files).keys().cloned().collect())
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        let mut files = lock(&self.files);
        let file = files.remove(from).ok_or(io::ErrorKind::NotFound)?;
        files.insert(to.to_owned(), file);
        Ok(())
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        let removed = lock(&self.files).remove(name);
        removed.map(drop).ok_or_else(|| io::ErrorKind::NotFound.into())
    }

    fn boot_id(&self) -> io::Result<String> {
        directory::boot_id()
    }

    fn free_bytes(&self) -> io::Result<u64> {
        Ok(u64::MAX)
    }

    fn perform(&self, lane: Lane, work: Work) {
        self.lanes.perform(lane, work);
    }
}

#[derive(Debug, Clone, Default)]
struct OverlayFile(Arc<Mutex<Contents>>);

#[derive(Debug, Default)]
struct Contents {
    original: Option<fs::File>,
    /// How much of the original is still visible. A file that is cut and extended again has zeros there.
    original_len: u64,
    len: u64,
    /// The written blocks by their offset.
    blocks: BTreeMap<u64, Vec<u8>>,
}

impl OverlayFile {
    fn over(path: &Path) -> io::Result<Self> {
        let file = fs::File::open(path)?;
        let len = file.metadata()?.len();
        Ok(Self(Arc::new(Mutex::new(Contents {
            original: Some(file),
            original_len: len,
            len,
            blocks: BTreeMap::new(),
        }))))
    }
}

impl Contents {
    fn read_original(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        let visible = self.original_len.saturating_sub(offset).min(out.len() as u64);
        let (old, zeros) = out.split_at_mut(index(visible));
        zeros.fill(0);
        self.original
            .as_ref()
            .map_or(Ok(()), |file| file.read_exact_at(old, offset))
    }

    /// The end of an access, which must be inside the file.
    fn end_of(&self, offset: u64, len: usize) -> io::Result<u64> {
        let end = offset.checked_add(len as u64).filter(|end| *end <= self.len);
        end.ok_or_else(|| io::ErrorKind::UnexpectedEof.into())
    }
}

fn index(position: u64) -> usize {
    usize::try_from(position).expect("it is a position in a buffer")
}

/// Where the block at `start` overlaps the bytes of `access`: as a range in the block, and as one in those bytes.
fn overlap(start: u64, access: &Range<u64>) -> (Range<usize>, Range<usize>) {
    let (from, to) = (start.max(access.start), (start + BLOCK).min(access.end));
    let within = |base: u64| index(from - base)..index(to - base);
    (within(start), within(access.start))
}

impl File for OverlayFile {
    fn len(&self) -> io::Result<u64> {
        Ok(lock(&self.0).len)
    }

    fn read_at(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        let file = lock(&self.0);
        let access = offset..file.end_of(offset, out.len())?;
        file.read_original(offset, out)?;
        for (start, block) in file.blocks.range(offset - offset % BLOCK..access.end) {
            let (in_block, in_out) = overlap(*start, &access);
            out[in_out].copy_from_slice(&block[in_block]);
        }
        Ok(())
    }

    fn write_at(&self, offset: u64, data: &[u8]) -> io::Result<()> {
        let mut file = lock(&self.0);
        let access = offset..file.end_of(offset, data.len())?;
        for start in (offset - offset % BLOCK..access.end).step_by(index(BLOCK)) {
            let mut block = vec![0; index(BLOCK)];
            file.read_original(start, &mut block)?;
            let (in_block, in_data) = overlap(start, &access);
            file.blocks.entry(start).or_insert(block)[in_block].copy_from_slice(&data[in_data]);
        }
        Ok(())
    }

    fn set_len(&self, len: u64) -> io::Result<()> {
        let mut file = lock(&self.0);
        file.blocks.retain(|start, _| *start < len);
        if let Entry::Occupied(mut last) = file.blocks.entry(len - len % BLOCK) {
            last.get_mut()[index(len % BLOCK)..].fill(0);
        }
        (file.original_len, file.len) = (file.original_len.min(len), len);
        Ok(())
    }

    fn sync(&self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_file_behaves_like_a_copy_and_its_original_stays_unchanged(
            len in 0..10_000_usize,
            steps in prop::collection::vec((any::<bool>(), 0..14_000_usize, 0..6_000_usize), 0..8),
        ) {
            let folder = tempfile::tempdir().unwrap();
            let path = folder.path().join(crate::log::WAL_FILE);
            let original: Vec<u8> = (1..=251).cycle().take(len).collect();
            fs::write(&path, &original).unwrap();
            let file = Overlay::open(folder.path()).unwrap().open(crate::log::WAL_FILE).unwrap();
            let mut copy = original.clone();
            for (is_write, at, count) in steps {
                if is_write {
                    let written = file.write_at(at as u64, &vec![255; count]);
                    let place = copy.get_mut(at..at + count);
                    prop_assert_eq!(written.is_ok(), place.is_some());
                    place.unwrap_or_default().fill(255);
                } else {
                    file.set_len(at as u64).unwrap();
                    copy.resize(at, 0);
                }
                let from = count.min(copy.len());
                let mut read = vec![7; copy.len() - from];
                file.read_at(from as u64, &mut read).unwrap();
                prop_assert_eq!(&read[..], &copy[from..]);
            }
            prop_assert_eq!(fs::read(&path).unwrap(), original);
            prop_assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
        }
    }
}
