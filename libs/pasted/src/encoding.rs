//! Turns bytes into text.

use std::str::FromStr;

use encoding_rs::UTF_8;
use zeroize::Zeroizing;

use super::fault::Fault;

/// An encoding that the user names, such as `windows-1252`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Encoding(&'static encoding_rs::Encoding);

/// No encoding has this name.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("unknown encoding; examples are windows-1252, windows-1250, macintosh and shift_jis")]
pub struct UnknownEncoding;

impl Encoding {
    /// The encoding's standard name.
    pub fn name(self) -> &'static str {
        self.0.name()
    }
}

impl FromStr for Encoding {
    type Err = UnknownEncoding;

    fn from_str(name: &str) -> Result<Self, UnknownEncoding> {
        let found = encoding_rs::Encoding::for_label_no_replacement(name.as_bytes());
        found.map(Self).ok_or(UnknownEncoding)
    }
}

/// Decodes a file by its byte order mark, else as UTF-8, else in the `named` encoding.
///
/// # Errors
///
/// [`Fault::NotUtf8`] if the user must name an encoding. Another fault if the bytes are not text in theirs.
pub fn decode(bytes: &[u8], named: Option<Encoding>) -> Result<Zeroizing<String>, Fault> {
    let read = |encoding: &'static encoding_rs::Encoding, bytes: &[u8]| {
        let text = encoding.decode_without_bom_handling_and_without_replacement(bytes);
        let text = Zeroizing::new(text.ok_or(Fault::Damaged(encoding.name()))?.into_owned());
        if text.contains('\0') {
            Err(Fault::Binary)
        } else {
            Ok(text)
        }
    };
    if let Some((encoding, mark)) = encoding_rs::Encoding::for_bom(bytes) {
        return read(encoding, &bytes[mark..]);
    }
    read(UTF_8, bytes).or_else(|_| match named {
        Some(Encoding(encoding)) => read(encoding, bytes),
        None if bytes.contains(&0) => Err(Fault::Binary),
        None => Err(Fault::NotUtf8),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_named_encoding_applies_only_without_a_mark_and_to_text_that_is_not_utf_8() {
        let read = |bytes: &[u8], name: &str| decode(bytes, name.parse().ok()).map(|text| text.to_string());
        for (bytes, name, text) in [
            (&b"\xe8\xe2\xe0\xed"[..], "windows-1251", "иван"),
            (b"milo\x9a", " Windows-1252 ", "miloš"),
            (b"a\0n\0n\0", "utf-16le", "ann"),
            ("miloš".as_bytes(), "windows-1251", "miloš"),
            (b"\xff\xfe\x61\x01", "windows-1251", "š"),
        ] {
            assert_eq!(read(bytes, name).as_deref(), Ok(text));
        }
        assert_eq!(read(b"\xef\xbb\xbf\x9a", "windows-1252"), Err(Fault::Damaged("UTF-8")));
        assert_eq!(read(b"\xe8", "shift_jis"), Err(Fault::Damaged("Shift_JIS")));
        assert_eq!("windows-1".parse::<Encoding>(), Err(UnknownEncoding));
    }
}
