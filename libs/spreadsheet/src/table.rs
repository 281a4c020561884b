//! Opens a file and separates the headings from the rows below them.

use std::collections::{BTreeMap, BTreeSet};

use pasted::Encoding;

use crate::fault::Fault;
use crate::row::{ROWS_MAX, Row, find_headings};
use crate::{text, workbook};

/// The maximum size of a file.
pub const BYTES_MAX: usize = 16 << 20;

/// What the caller must specify because it cannot be detected from the file.
#[derive(Debug, Clone, Copy, Default)]
pub struct Options<'a> {
    /// The encoding of a text that is not UTF-8 and has no byte order mark.
    pub encoding: Option<Encoding>,
    /// The sheet of a workbook. Without it, the visible sheet with the most known headings is read.
    pub sheet: Option<&'a str>,
}

/// A table with its headings.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Table {
    /// The heading of each column, shortened and unique. A column without one is named as in a spreadsheet: `Column C`.
    pub headings: Vec<String>,
    /// The rows below the headings that have a value. In a text file, a row can be longer than the headings.
    pub rows: Vec<Row>,
    /// The separator of a text file, in words.
    pub separator: Option<&'static str>,
    /// Whether a text file ends without a line break, which suggests that it was cut off.
    pub ends_in_a_row: bool,
    /// The visible sheets of a workbook.
    pub sheets: Vec<String>,
    /// The sheet that was read.
    pub sheet: Option<String>,
    /// The hidden columns of the sheet.
    pub hidden_columns: BTreeSet<usize>,
    /// Whether the sheet has conditional formats that can strike values through. This crate does not evaluate them.
    pub strikes_by_rule: bool,
}

/// Reads a table. Its headings are the row with the most values for which `is_heading` holds.
///
/// # Errors
///
/// The fault, if the file is no table or exceeds a limit.
pub fn read(bytes: &[u8], options: Options<'_>, is_heading: &dyn Fn(&str) -> bool) -> Result<Table, Fault> {
    if bytes.len() > BYTES_MAX {
        return Err(Fault::TooLarge);
    }
    if bytes.starts_with(b"\xd0\xcf\x11\xe0") {
        return Err(Fault::OldWorkbook);
    }
    let (mut table, mut layout) = (Table::default(), None);
    if bytes.starts_with(b"PK\x03\x04") {
        let (sheets, sheet, rows, mut shown) = workbook::read(bytes, options.sheet, is_heading)?;
        (table.sheets, table.sheet, table.rows) = (sheets, Some(sheet), rows);
        table.hidden_columns = std::mem::take(&mut shown.hidden_columns);
        table.strikes_by_rule = shown.strikes_by_rule;
        layout = Some(shown);
    } else if !bytes.is_empty() {
        let text = pasted::decode(bytes, options.encoding).map_err(|fault| match fault {
            pasted::Fault::NotUtf8 => Fault::Encoding,
            fault => Fault::Text(fault),
        })?;
        let (rows, separator) = text::read(&text, is_heading)?;
        (table.rows, table.separator) = (rows, Some(separator));
        table.ends_in_a_row = !text.ends_with(['\r', '\n']);
    }
    let (_, at) = find_headings(&table.rows, is_heading).ok_or(Fault::Empty)?;
    let first = table.rows.drain(..=at).next_back();
    // A row of empty cells, such as `;;;`, looks like one value if it is split at another separator.
    let first = first.filter(|row| row.values().any(|(_, value)| value.contains(char::is_alphanumeric)));
    let first = first.ok_or(Fault::Empty)?;
    if let Some(layout) = layout {
        table.rows = layout.apply(first.number, table.rows)?;
    }
    // Reports repeat their headings on every page.
    table.rows.retain(|row| !row.values().eq(first.values()));
    if table.rows.len() > ROWS_MAX {
        return Err(Fault::TooLarge);
    }
    let rows = table.rows.iter().filter(|_| table.separator.is_none());
    table.headings = headings(&first, rows.map(Row::len).fold(first.len(), usize::max));
    Ok(table)
}

fn headings(row: &Row, columns: usize) -> Vec<String> {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    let unique = |column| {
        let words = |text: &str| pasted::excerpt(text).split_whitespace().collect::<Vec<_>>().join(" ");
        let heading = row.get(column).map(words).filter(|heading| !heading.is_empty());
        let mut heading = heading.unwrap_or_else(|| format!("Column {}", column_name(column)));
        while let Some(count) = counts.get_mut(&heading) {
            *count += 1;
            heading = format!("{heading} ({count})");
        }
        counts.insert(heading.clone(), 1);
        heading
    };
    (0..columns).map(unique).collect()
}

/// A column's name as in a spreadsheet: `A` to `Z`, then `AA`.
fn column_name(column: usize) -> String {
    let before = (column / 26).checked_sub(1).map_or_default(column_name);
    format!("{before}{}", char::from(b"ABCDEFGHIJKLMNOPQRSTUVWXYZ"[column % 26]))
}

/// The letters and digits of a heading or a word, in lower case. Headings are compared in this form.
pub fn letters(text: &str) -> String {
    let letters = text.chars().filter(|character| character.is_alphanumeric());
    letters.flat_map(char::to_lowercase).collect()
}
