//! The encoding of stored values: a version byte, then postcard.

use serde::Serialize;

/// The version byte of rows.
pub(crate) const ROW_VERSION: u8 = 1;

/// Encodes a stored value: version, then postcard.
pub(crate) fn encode<T: Serialize>(value: &T) -> Vec<u8> {
    // Enough for a session, so that the buffer need not grow: a start encodes each of them for the digest.
    let mut bytes = Vec::with_capacity(256);
    bytes.push(ROW_VERSION);
    postcard::to_extend(value, bytes).expect("rows are plain data of known lengths, which postcard takes")
}
