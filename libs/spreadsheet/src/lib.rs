//! Reads tables as spreadsheets and other programs save them: CSV, `.xlsx` and `.ods`.
//!
//! [`read`] finds the row of headings and returns the rows below it as text, within fixed limits of memory. [`DateOrders`]
//! and [`Numbers`] read the values of a whole column. This crate must never guess: a value that can mean two things is
//! an error that says what to do.
//!
//! Reading order: `row`, `text` and `workbook`, which produce rows, and then `table`, which finds the headings.

mod dates;
mod fault;
mod formula;
mod numbers;
mod row;
mod table;
mod text;
mod workbook;
mod write;

pub use dates::{DateFault, DateOrder, DateOrders, Written};
pub use fault::Fault;
pub use formula::guarded;
pub use numbers::{NOT_CALCULATED, Numbers, PARTLY_STRUCK, is_error, is_rounded};
pub use row::Row;
pub use table::{BYTES_MAX, Options, Table, letters, read};
pub use write::write;
