//! Shared parts: a file of given bytes, and decoding a value and encoding it again.

use std::io;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::disk::File;

/// A file with these bytes.
#[derive(Debug)]
pub(crate) struct Bytes(pub(crate) Vec<u8>);

impl File for Bytes {
    fn len(&self) -> io::Result<u64> {
        Ok(self.0.len() as u64)
    }

    fn read_at(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        let from = usize::try_from(offset).ok().and_then(|from| self.0.get(from..));
        let found = from.and_then(|from| from.get(..out.len()));
        out.copy_from_slice(found.ok_or(io::ErrorKind::UnexpectedEof)?);
        Ok(())
    }

    fn write_at(&self, _: u64, _: &[u8]) -> io::Result<()> {
        Err(io::ErrorKind::ReadOnlyFilesystem.into())
    }

    fn set_len(&self, _: u64) -> io::Result<()> {
        Err(io::ErrorKind::ReadOnlyFilesystem.into())
    }

    fn sync(&self) -> io::Result<()> {
        Ok(())
    }
}

/// Decodes a value with postcard, and encodes it again.
pub(crate) fn again<T: Serialize + DeserializeOwned>(payload: &[u8]) -> Option<Vec<u8>> {
    let value: T = postcard::from_bytes(payload).ok()?;
    Some(postcard::to_vec(&value).expect("what postcard has read it can write"))
}
