//! The encoding of raft's stored data. Storage adds envelopes with versions and checksums.

use std::io;

use serde::Serialize;
use serde::de::DeserializeOwned;

/// Encodes a value.
pub(crate) fn encode<T: Serialize>(value: &T) -> Vec<u8> {
    postcard::to_vec(value).expect("log data has no type that postcard cannot write")
}

/// Decodes a value; `what` names it in the error.
pub(crate) fn decode<T: DeserializeOwned>(what: &str, bytes: &[u8]) -> io::Result<T> {
    ledger::encoding::decode(bytes)
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, format!("{what} cannot be read: {error}")))
}

/// The error for data that has a valid checksum but cannot be decoded, which means that another version wrote it.
pub(crate) fn damaged(file: &str, what: &io::Error) -> storage::Error {
    storage::Error::Corrupt {
        file: file.to_owned(),
        what: what.to_string(),
    }
}
