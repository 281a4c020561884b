//! The output of commands: tables for people, JSON for programs. Results go to standard output, everything else to
//! standard error.

use std::fmt::Write as _;
use std::fs;
use std::io::{self, IsTerminal, Write};
use std::path::Path;

use anyhow::{Context, bail};
use clap::ValueEnum;
use serde_json::Value;
use unicode_width::UnicodeWidthStr;

use crate::client::api::Object;

/// The output format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum Format {
    /// Aligned text for people; it may change between releases
    Table,
    /// JSON for programs
    Json,
}

/// Writes results.
#[derive(Debug, Clone, Copy)]
pub(super) struct Output {
    pub(super) format: Format,
    colour: bool,
}

/// How a text is highlighted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Style {
    Plain,
    Strong,
    Good,
    Warning,
    Bad,
}

impl Style {
    const fn code(self) -> &'static str {
        match self {
            Self::Plain => "",
            Self::Strong => "1",
            Self::Good => "32",
            Self::Warning => "33",
            Self::Bad => "1;31",
        }
    }

    /// The text in this style, if colours are enabled.
    pub(crate) fn paint(self, text: &str, colour: bool) -> String {
        if colour && self != Self::Plain {
            format!("\x1b[{}m{text}\x1b[0m", self.code())
        } else {
            text.to_owned()
        }
    }
}

/// Whether a stream supports colours and the user allows them.
pub(crate) fn wants_colour(terminal: &impl IsTerminal) -> bool {
    let refused = std::env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
    let dumb = std::env::var_os("TERM").is_some_and(|term| term == "dumb");
    terminal.is_terminal() && !refused && !dumb
}

impl Output {
    pub(super) fn new(format: Format) -> Self {
        Self {
            format,
            colour: wants_colour(&io::stdout()),
        }
    }

    pub(super) const fn is_json(self) -> bool {
        matches!(self.format, Format::Json)
    }

    /// Writes a result: `value` as JSON, or the text that `table` returns.
    pub(super) fn answer(self, value: &impl Object, table: impl FnOnce(&Page) -> String) -> io::Result<()> {
        match self.format {
            Format::Json => write_out(&json_text(value.json())),
            Format::Table => write_out(&harmless(&table(&Page { colour: self.colour }))),
        }
    }
}

/// Replaces the characters that could reorder or break a line in a terminal, because stored text may come from anyone.
fn harmless(text: &str) -> String {
    text.replace(pasted::changes_layout, "\u{fffd}")
}

/// Formats JSON with the characters escaped that could reorder or break a line in a terminal. Programs still read the
/// same value.
pub(super) fn json_text(value: &Value) -> String {
    let mut text = String::new();
    for character in format!("{value:#}\n").chars() {
        if pasted::changes_layout(character) {
            write!(text, "\\u{:04x}", u32::from(character)).expect("writing to a string cannot fail");
        } else {
            text.push(character);
        }
    }
    text
}

/// Writes a JSON object whose first member is a list of any length. The JSON is valid only after [`Self::finish`], so a
/// program cannot take an incomplete list for the whole.
pub(super) struct JsonList {
    name: &'static str,
    has_items: bool,
}

impl JsonList {
    pub(super) const fn new(name: &'static str) -> Self {
        Self { name, has_items: false }
    }

    /// Appends items to the list.
    pub(super) fn write<'a>(&mut self, items: impl IntoIterator<Item = &'a Value>) -> io::Result<()> {
        items.into_iter().try_for_each(|item| write_out(&self.item_text(item)))
    }

    /// Ends the list, and appends the members of `rest`, which has at least one.
    pub(super) fn finish(self, rest: &Value) -> io::Result<()> {
        write_out(&self.end_text(rest))
    }

    fn item_text(&mut self, item: &Value) -> String {
        let before = if self.has_items {
            ",".to_owned()
        } else {
            self.start_text()
        };
        self.has_items = true;
        before + &format!("\n{}", json_text(item).trim_end()).replace('\n', "\n    ")
    }

    fn start_text(&self) -> String {
        format!("{{\n  \"{}\": [", self.name)
    }

    fn end_text(&self, rest: &Value) -> String {
        let before = if self.has_items {
            "\n  ".to_owned()
        } else {
            self.start_text()
        };
        before + &json_text(rest).replacen('{', "],", 1)
    }
}

/// Writes to standard output. It is not an error if the reader has closed it, as `head` does.
pub(crate) fn write_out(text: &str) -> io::Result<()> {
    let mut out = io::stdout().lock();
    match out.write_all(text.as_bytes()).and_then(|()| out.flush()) {
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        written => written,
    }
}

/// Writes the file of `--out`. It must not exist, because an existing file may be the only copy of a key or
/// certificate.
pub(super) fn write_new(path: &Path, text: &str) -> anyhow::Result<()> {
    let file = fs::OpenOptions::new().write(true).create_new(true).open(path);
    match file.and_then(|mut file| file.write_all(text.as_bytes())) {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
            bail!("--out: {} already exists; choose a new file", path.display())
        }
        written => written.with_context(|| format!("--out: {} cannot be written", path.display())),
    }
}

/// Writes a line that is not part of the result to standard error. Ignores errors, because there is nowhere to report
/// them.
pub(super) fn remark(text: &str) {
    let _ = writeln!(io::stderr().lock(), "{}", harmless(text));
}

/// Writes each line to standard error.
pub(super) fn remark_all(lines: impl IntoIterator<Item = String>) {
    for line in lines {
        remark(&line);
    }
}

/// The layout of text output.
#[derive(Debug, Clone, Copy)]
pub(super) struct Page {
    colour: bool,
}

/// A cell of a table.
#[derive(Debug, Clone)]
pub(super) struct Cell {
    text: String,
    style: Style,
    number: bool,
}

impl Cell {
    pub(super) fn new(text: impl Into<String>) -> Self {
        Self {
            text: harmless(&text.into()),
            style: Style::Plain,
            number: false,
        }
    }

    pub(super) fn as_text(&self) -> &str {
        &self.text
    }

    /// A cell that is aligned to the right.
    pub(super) fn number(text: impl std::fmt::Display) -> Self {
        Self {
            text: format!("{text}"),
            style: Style::Plain,
            number: true,
        }
    }

    pub(super) fn styled(self, style: Style) -> Self {
        Self { style, ..self }
    }

    /// The cell's width in terminal columns.
    fn width(&self) -> usize {
        self.text.width()
    }

    fn padded(&self, width: usize, colour: bool) -> String {
        let space = " ".repeat(width.saturating_sub(self.width()));
        let text = self.style.paint(&self.text, colour);
        if self.number { space + &text } else { text + &space }
    }
}

impl Page {
    /// A layout without colours.
    pub(super) const fn plain() -> Self {
        Self { colour: false }
    }

    /// Text in a style.
    pub(super) fn paint(self, style: Style, text: &str) -> String {
        style.paint(text, self.colour)
    }

    /// Rows with headings. Each column is as wide as its longest text.
    pub(super) fn table(self, headings: &[&str], rows: &[Vec<Cell>]) -> String {
        let number = |column: usize| {
            rows.first()
                .and_then(|row| row.get(column))
                .is_some_and(|cell| cell.number)
        };
        let heading = |(column, text): (usize, &&str)| {
            let cell = if number(column) {
                Cell::number(text)
            } else {
                Cell::new(*text)
            };
            cell.styled(Style::Strong)
        };
        let head: Vec<Cell> = headings.iter().enumerate().map(heading).collect();
        let lines: Vec<&Vec<Cell>> = std::iter::once(&head).chain(rows).collect();
        let width = |column: usize| lines.iter().filter_map(|line| line.get(column)).map(Cell::width).max();
        let widths: Vec<usize> = (0..headings.len()).map(|column| width(column).unwrap_or(0)).collect();
        let mut text = String::new();
        for line in lines {
            let cells = line
                .iter()
                .zip(&widths)
                .map(|(cell, width)| cell.padded(*width, self.colour));
            let cells: Vec<String> = cells.collect();
            push_line(&mut text, cells.join("  ").trim_end());
        }
        text
    }

    /// Names and values, one pair per line. Empty values are left out.
    pub(super) fn details(self, lines: &[(&str, Cell)]) -> String {
        let lines: Vec<_> = lines.iter().filter(|(_, cell)| !cell.text.is_empty()).collect();
        let width = lines.iter().map(|(name, _)| name.width()).max().unwrap_or(0);
        let mut text = String::new();
        for (name, cell) in lines {
            let name = Cell::new(*name).styled(Style::Strong).padded(width, self.colour);
            push_line(
                &mut text,
                &format!("{name}  {}", cell.style.paint(&cell.text, self.colour)),
            );
        }
        text
    }
}

fn push_line(text: &mut String, line: &str) {
    writeln!(text, "{line}").expect("writing to a string cannot fail");
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const PLAIN: Page = Page { colour: false };

    #[test]
    fn columns_are_aligned_and_lines_end_without_spaces() {
        let rows = [
            vec![Cell::new("lic_1"), Cell::number(7), Cell::new("active")],
            vec![Cell::new("lic_long"), Cell::number(1_000), Cell::new("")],
        ];
        let text = PLAIN.table(&["LICENSE", "SEATS", "STATUS"], &rows);
        assert_eq!(
            text,
            "LICENSE   SEATS  STATUS\nlic_1         7  active\nlic_long   1000\n"
        );
    }

    #[test]
    fn wide_and_combining_characters_keep_the_columns_aligned() {
        let rows = ["株式会社", "Cafe\u{301}", "a\u{202e}b"].map(|name| vec![Cell::new(name), Cell::new("x")]);
        assert_eq!(
            PLAIN.table(&["NAME", "ID"], &rows),
            "NAME      ID\n株式会社  x\nCafe\u{301}      x\na\u{fffd}b       x\n"
        );
    }

    #[test]
    fn json_escapes_characters_that_change_the_layout() {
        assert_eq!(json_text(&"é\u{202e}\u{2028}".into()), "\"é\\u202e\\u2028\"\n");
    }

    #[test]
    fn a_list_that_is_written_item_by_item_equals_the_whole() {
        for items in [vec![], vec![json!({"a": [1, "\n"]}), json!(2)]] {
            let mut list = JsonList::new("items");
            let text: String = items.iter().map(|item| list.item_text(item)).collect();
            let whole = json_text(&json!({"items": items, "next": null}));
            assert_eq!(text + &list.end_text(&json!({"next": null})), whole);
        }
    }

    #[test]
    fn a_table_without_rows_has_only_headings() {
        assert_eq!(PLAIN.table(&["ID", "NAME"], &[]), "ID  NAME\n");
    }

    #[test]
    fn colour_does_not_change_the_alignment() {
        let rows = [vec![Cell::new("up").styled(Style::Good), Cell::new("x")]];
        let text = Page { colour: true }.table(&["STATE", "NODE"], &rows);
        assert!(text.ends_with("\x1b[32mup\x1b[0m     x\n"), "{text:?}");
    }

    #[test]
    fn details_without_a_value_are_omitted() {
        let text = PLAIN.details(&[
            ("id", Cell::new("lic_1")),
            ("ends", Cell::new("")),
            ("seats", Cell::number(3)),
        ]);
        assert_eq!(text, "id     lic_1\nseats  3\n");
    }
}
