//! Writes tables that spreadsheets open, and that [`read`](crate::read) reads again.

use csv::{Terminator, WriterBuilder};

/// A spreadsheet runs a value that begins with one of these characters as a formula.
pub(crate) const FORMULA: [char; 4] = ['=', '+', '-', '@'];

/// A table as CSV. It begins with a byte-order mark, without which Excel takes UTF-8 for a Windows code page.
pub fn write(rows: impl IntoIterator<Item = Vec<String>>) -> String {
    let mut writer = WriterBuilder::new()
        .terminator(Terminator::CRLF)
        .flexible(true)
        .from_writer(Vec::from("\u{feff}"));
    let harmless = |value: String| {
        if value.starts_with(FORMULA) {
            format!("'{value}")
        } else {
            value
        }
    };
    for row in rows {
        writer
            .write_record(row.into_iter().map(harmless))
            .expect("writing to memory cannot fail");
    }
    let bytes = writer.into_inner().expect("writing to memory cannot fail");
    String::from_utf8(bytes).expect("all values are UTF-8")
}
