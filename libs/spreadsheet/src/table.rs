//! Finds the headings of a table and reads the rows below them.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use csv::{ReaderBuilder, StringRecord};

use crate::encoding::{Encoding, decode};
use crate::fault::Fault;
use crate::formula::unguarded;

/// The separators that spreadsheets use, and their names.
const SEPARATORS: [(u8, &str); 4] = [
    (b',', "comma"),
    (b';', "semicolon"),
    (b'\t', "tab"),
    (b'|', "vertical bar"),
];

/// How many rows of titles may stand above the headings.
const TITLES_MAX: usize = 20;

/// The maximum size of a file.
pub const BYTES_MAX: usize = 8 << 20;

/// The maximum number of rows with values below the headings.
const ROWS_MAX: usize = 50_000;

/// The maximum length of a value in a known column. Faults can therefore repeat a value.
const VALUE_CHARS_MAX: usize = 1_000;

/// The most columns that a spreadsheet can have. Longer rows are not searched for headings, which would take minutes.
const COLUMNS_MAX: usize = 16_384;

/// A column that the caller knows.
#[derive(Debug, Clone, Copy)]
pub struct Column {
    /// Its heading.
    pub name: &'static str,
    /// Other headings with the same meaning. Case, spaces and punctuation make no difference.
    pub also: &'static [&'static str],
    /// Whether a table without it is another table.
    pub is_required: bool,
}

/// The rows below the headings.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Table {
    /// The rows that have a value.
    pub rows: Vec<Row>,
    /// Headings that the caller does not know, shortened. Their values are not in the rows.
    pub unknown: Vec<String>,
}

/// A row of the table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Row {
    /// Its number in the spreadsheet.
    pub number: u64,
    cells: BTreeMap<&'static str, String>,
}

impl Row {
    /// The value in a column, without white space around it. `None` if the cell is empty.
    pub fn get(&self, column: &'static str) -> Option<&str> {
        self.cells.get(column).map(String::as_str)
    }

    /// A fault of the value in a column.
    pub fn fault(&self, column: &'static str, problem: impl Into<String>) -> Fault {
        Fault::Value {
            row: self.number,
            column,
            problem: problem.into(),
        }
    }
}

/// Reads a table with these columns. `encoding` is used if the file is neither UTF-8 nor UTF-16.
///
/// # Errors
///
/// The first fault of the file.
pub fn read(bytes: &[u8], encoding: Option<Encoding>, columns: &[Column]) -> Result<Table, Fault> {
    if bytes.len() > BYTES_MAX {
        return Err(Fault::TooLarge);
    }
    // The signatures of .xlsx and .ods, and of .xls.
    if bytes.starts_with(b"PK\x03\x04") || bytes.starts_with(b"\xd0\xcf\x11\xe0") {
        return Err(Fault::Workbook);
    }
    let text = decode(bytes, encoding)?;
    let Some((heading, (separator, separator_name))) = find_headings(&text, columns) else {
        let required = columns.iter().filter(|column| column.is_required);
        return Err(Fault::NoHeadings(required.map(|column| column.name).collect()));
    };
    let records: Vec<Record> = records(&text, separator).skip(heading).take(ROWS_MAX + 2).collect();
    if let Some(record) = records.iter().find(|record| record.has_open_quote) {
        return Err(Fault::OpenQuote { row: record.number });
    }
    if records.len() - 1 > ROWS_MAX {
        return Err(Fault::TooLarge);
    }
    let (number, headings) = (records[0].number, &records[0].values);
    let known: Vec<Option<&Column>> = headings.iter().map(|text| column(text, columns)).collect();
    for (at, column) in known.iter().enumerate() {
        let Some(column) = column else { continue };
        if known[..at].iter().flatten().any(|other| other.name == column.name) {
            return Err(Fault::TwoColumns {
                row: number,
                column: column.name,
            });
        }
    }
    let unknown = headings
        .iter()
        .zip(&known)
        .filter(|(text, column)| column.is_none() && !text.trim().is_empty());
    let mut rows = Vec::new();
    for Record { number, values, .. } in &records[1..] {
        let mut cells = BTreeMap::new();
        for (at, text) in values.iter().enumerate() {
            let value = pasted::trimmed(text);
            let has_heading = headings.get(at).is_some_and(|heading| !heading.trim().is_empty());
            match known.get(at).copied().flatten() {
                _ if value.is_empty() => {}
                Some(column) if value.chars().nth(VALUE_CHARS_MAX).is_some() => {
                    return Err(Fault::Value {
                        row: *number,
                        column: column.name,
                        problem: format!(
                            "\"{}\" has more than {VALUE_CHARS_MAX} characters",
                            pasted::excerpt(value)
                        ),
                    });
                }
                Some(column) => {
                    cells.insert(column.name, unguarded(value));
                }
                None if has_heading => {}
                None => {
                    return Err(Fault::NoHeading {
                        row: *number,
                        value: pasted::excerpt(value),
                        separator: separator_name,
                    });
                }
            }
        }
        if !cells.is_empty() {
            rows.push(Row { number: *number, cells });
        }
    }
    Ok(Table {
        rows,
        unknown: unknown.map(|(text, _)| pasted::excerpt(text.trim())).collect(),
    })
}

/// The place of the headings among the rows, and the separator. Punctuation in a heading is ignored, so a whole row can
/// look like one heading. The reading with the most known headings is right, and then the one with the most columns.
fn find_headings(text: &str, columns: &[Column]) -> Option<(usize, (u8, &'static str))> {
    let readings = SEPARATORS.into_iter().flat_map(|separator| {
        let first = records(text, separator.0).take(TITLES_MAX + 1).enumerate();
        first.filter_map(move |(at, Record { values, .. })| {
            let known = count_headings(&values, columns)?;
            Some(((Reverse(known), at, Reverse(values.len())), (at, separator)))
        })
    });
    readings.min_by_key(|(rank, _)| *rank).map(|(_, found)| found)
}

/// The number of known headings in a row, if it has the required ones.
fn count_headings(values: &StringRecord, columns: &[Column]) -> Option<usize> {
    if values.len() > COLUMNS_MAX {
        return None;
    }
    let known = values.iter().filter_map(|text| column(text, columns));
    let known: Vec<&str> = known.map(|column| column.name).collect();
    let mut required = columns.iter().filter(|column| column.is_required);
    required
        .all(|column| known.contains(&column.name))
        .then_some(known.len())
}

fn column<'a>(heading: &str, columns: &'a [Column]) -> Option<&'a Column> {
    let letters = |text: &str| -> String {
        let letters = text.chars().filter(|character| character.is_alphanumeric());
        letters.flat_map(char::to_lowercase).collect()
    };
    let heading = letters(heading);
    let mut columns = columns.iter();
    columns.find(|column| {
        std::iter::once(&column.name)
            .chain(column.also)
            .any(|name| letters(name) == heading)
    })
}

/// A row as it is in the file.
struct Record {
    /// Its number in the spreadsheet.
    number: u64,
    values: StringRecord,
    has_open_quote: bool,
}

/// The rows that have a value. A value can contain line breaks.
fn records(text: &str, separator: u8) -> impl Iterator<Item = Record> {
    let mut reader = ReaderBuilder::new()
        .delimiter(separator)
        .has_headers(false)
        .flexible(true)
        .from_reader(text.as_bytes());
    let (mut number, mut values) = (0, StringRecord::new());
    std::iter::from_fn(move || {
        loop {
            let start = usize::try_from(reader.position().byte()).ok()?;
            // The text is UTF-8 and rows may have any length, so no record fails.
            if !reader.read_record(&mut values).ok()? {
                return None;
            }
            let end = usize::try_from(reader.position().byte()).ok()?;
            number += 1 + empty_lines(text, start);
            if !pasted::trimmed(values.as_slice()).is_empty() {
                return Some(Record {
                    number,
                    values: values.clone(),
                    has_open_quote: has_open_quote(&text[start..end], char::from(separator)),
                });
            }
        }
    })
}

/// Whether a value begins with a quote that is not closed. The reader then takes the rows below as a part of the value,
/// up to the end of the file or to a quote in the middle of another row.
fn has_open_quote(record: &str, separator: char) -> bool {
    let mut rest = record.trim_start_matches(['\r', '\n']);
    loop {
        let mut has_lines = false;
        while let Some(quoted) = rest.strip_prefix('"') {
            let Some((inside, after)) = quoted.split_once('"') else {
                return true;
            };
            has_lines |= inside.contains(['\r', '\n']);
            rest = after;
        }
        let (unquoted, next) = rest.split_once(separator).unwrap_or((rest, ""));
        if has_lines && !unquoted.trim().is_empty() {
            return true;
        }
        if next.is_empty() {
            return false;
        }
        rest = next;
    }
}

/// The number of empty lines from the end of a record on. The reader skips them, but they are rows too.
fn empty_lines(text: &str, start: usize) -> u64 {
    let bytes = text.as_bytes();
    let breaks = (start..bytes.len()).take_while(|at| matches!(bytes[*at], b'\r' | b'\n'));
    breaks.filter(|at| !bytes[..=*at].ends_with(b"\r\n")).count() as u64
}
