//! The encoding of stored values: a version byte, then postcard.

use postcard::{DeserializerError, UnexpectedEnd};
use serde::{Deserialize, Serialize};

/// The version byte of rows.
pub(crate) const ROW_VERSION: u8 = 1;

/// Encodes a stored value: version, then postcard.
pub(crate) fn encode<T: Serialize>(value: &T) -> Vec<u8> {
    // 256 bytes are enough for a session, so the buffer need not grow. This matters at startup, which encodes every
    // session for the digest.
    let mut bytes = Vec::with_capacity(256);
    bytes.push(ROW_VERSION);
    postcard::to_extend(value, &mut bytes).expect("rows are plain data of known lengths, which postcard takes");
    bytes
}

/// Decodes the value at the start of `bytes`, and ignores the rest.
pub fn decode<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<T, DecodeError> {
    Ok(postcard::from_bytes(bytes)?)
}

/// Bytes that are not the expected value. postcard's own errors print only a variant's name, such as "Pop".
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct DecodeError(&'static str);

impl From<DeserializerError<UnexpectedEnd, !>> for DecodeError {
    fn from(error: DeserializerError<UnexpectedEnd, !>) -> Self {
        use DeserializerError::Decode;
        use postcard::DecodeError::{BadBool, BadChar, BadOption, BadUtf8, BadVarint, Pop};
        Self(match error {
            Decode(Pop(_)) => "Hit the end of buffer, expected more data",
            Decode(BadVarint) => "Found a varint that didn't terminate. Is the usize too big for this platform?",
            Decode(BadBool) => "Found a bool that wasn't 0 or 1",
            Decode(BadOption) => "Found an Option discriminant that wasn't 0 or 1",
            Decode(BadUtf8) => "Tried to parse invalid utf-8",
            Decode(BadChar) => "Found an invalid unicode char",
            _ => "Serde Deserialization Error",
        })
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn an_error_names_its_cause() {
        let error = super::decode::<String>(&[3, b'a']).unwrap_err();
        assert_eq!(error.to_string(), "Hit the end of buffer, expected more data");
    }
}
