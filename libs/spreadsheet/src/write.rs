//! Writes tables that spreadsheets open, and that [`read`](crate::read) reads again.

use csv::{Terminator, WriterBuilder};

use crate::formula::guarded;

/// A table as CSV. It begins with a byte-order mark, without which Excel takes UTF-8 for a Windows code page.
pub fn write(rows: impl IntoIterator<Item = Vec<String>>) -> String {
    let mut writer = WriterBuilder::new()
        .terminator(Terminator::CRLF)
        .flexible(true)
        .from_writer(Vec::from("\u{feff}"));
    for row in rows {
        writer
            .write_record(row.iter().map(|value| guarded(value)))
            .expect("writing to memory cannot fail");
    }
    let bytes = writer.into_inner().expect("writing to memory cannot fail");
    String::from_utf8(bytes).expect("all values are UTF-8")
}
