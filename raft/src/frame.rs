//! Frames on a peer connection: a length of four bytes, little-endian, then that many bytes of postcard.

use std::io;

use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};

/// The maximum length of a frame. Entries are limited to much less, and snapshots are sent in chunks.
pub(crate) const FRAME_BYTES_MAX: usize = 32 << 20;

/// The initial size of a frame's buffer. Most frames fit into it.
const FRAME_BYTES_USUAL: usize = 1 << 10;

/// Reads one frame of at most `bytes_max`; rejects a longer one before reading it.
pub(crate) async fn read<T: DeserializeOwned>(from: &mut (impl AsyncRead + Unpin), bytes_max: usize) -> io::Result<T> {
    let length = from.read_u32_le().await? as usize;
    if length > bytes_max {
        return Err(io::Error::new(
            io::ErrorKind::InvalidData,
            format!("a frame of {length} bytes exceeds {bytes_max}"),
        ));
    }
    // Grow the buffer as bytes arrive, so that a false length cannot make the node allocate much memory.
    let mut bytes = Vec::with_capacity(length.min(FRAME_BYTES_USUAL));
    from.take(length as u64).read_to_end(&mut bytes).await?;
    if bytes.len() < length {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    ledger::encoding::decode(&bytes).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

/// Writes one frame and flushes it.
pub(crate) async fn write<T: Serialize>(to: &mut (impl AsyncWrite + Unpin), message: &T) -> io::Result<()> {
    let mut bytes = Vec::with_capacity(FRAME_BYTES_USUAL);
    bytes.extend([0; 4]);
    postcard::to_extend(message, &mut bytes).map_err(io::Error::other)?;
    let length = bytes.len() - 4;
    if length > FRAME_BYTES_MAX {
        return Err(io::Error::other(format!(
            "a frame of {length} bytes exceeds {FRAME_BYTES_MAX}"
        )));
    }
    let length = u32::try_from(length).expect("the bound fits into 32 bits");
    bytes[..4].copy_from_slice(&length.to_le_bytes());
    to.write_all(&bytes).await?;
    to.flush().await
}

/// Serialises a long `Vec<u8>` with one copy. By default, serde visits each byte. The postcard encoding is the same
/// either way.
pub(crate) mod bytes {
    use serde::{Deserialize, Deserializer, Serializer};

    pub(crate) fn serialize<S: Serializer>(bytes: &[u8], to: S) -> Result<S::Ok, S::Error> {
        to.serialize_bytes(bytes)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<u8>, D::Error> {
        <&[u8]>::deserialize(from).map(Vec::from)
    }
}

#[cfg(test)]
mod tests {
    use crate::wire::Request;

    #[test]
    fn a_chunk_is_encoded_as_the_list_of_bytes_that_released_nodes_expect() {
        for length in [0, 1, 128, 70_000] {
            let chunk: Vec<u8> = (0..=u8::MAX).cycle().take(length).collect();
            let sent = postcard::to_vec(&Request::SnapshotChunk(chunk.clone())).unwrap();
            assert_eq!(sent[1..], postcard::to_vec(&chunk).unwrap());
            assert!(matches!(postcard::from_bytes(&sent), Ok(Request::SnapshotChunk(read)) if read == chunk));
        }
    }
}
