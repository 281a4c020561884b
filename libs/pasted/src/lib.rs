//! Reads text that people paste, type or save in a file.
//!
//! Every license key, token, address, date, name, path and file that reaches the server, its configuration or the command
//! line passes through here, so a value means the same wherever it comes from. Text that can mean only one thing is read.
//! For all other text the [`Fault`] names the cause. The rules and their test vectors, which the SDKs share, are in
//! `tests/vectors/`.
//!
//! This crate must never guess, log, or keep a copy of a secret that it does not return.
//!
//! Reading order: [`characters`] is what all readers share; then one module for each kind of text.

mod address;
mod characters;
mod date;
mod document;
mod email;
mod encoding;
mod fault;
mod file;
mod license_key;
mod name;
mod path;
mod pem;
mod shown;
mod token;

pub use address::{address, addresses};
pub use date::{DayOrTime, Edge, after, day_or_time, from_now, license_time, moment, seconds, span, term, whole_day};
pub use document::{document, straightened};
pub use email::email;
pub use encoding::{Encoding, UnknownEncoding, decode};
pub use fault::{Fault, describe};
pub use file::{FILE_BYTES_MAX, FileError, read_bytes, read_file, read_line};
pub use license_key::{KEY_CHARS_MIN, LicenseKey, RANDOM_BYTES, license_key};
pub use name::{name, trimmed};
pub use path::path;
pub use pem::{Wanted, pem, read_pem};
pub use shown::{changes_layout, excerpt, is_readable, shortened};
pub use token::{TOKEN_BYTES_MAX, code, token};
