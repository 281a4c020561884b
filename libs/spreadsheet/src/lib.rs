//! Reads tables that a spreadsheet saved as text (CSV).
//!
//! Excel and LibreOffice save them with commas, semicolons or tabs, in several encodings, with titles above the headings
//! and empty rows. [`read`] finds the headings that the caller knows and returns the rows below them. It never guesses a
//! value: where a file can mean two things, the [`Fault`] names the row, the column and what to do.

mod encoding;
mod fault;
mod formula;
mod table;
mod write;

pub use encoding::{Encoding, UnknownEncoding};
pub use fault::Fault;
pub use formula::guarded;
pub use table::{BYTES_MAX, Column, Row, Table, read};
pub use write::write;
