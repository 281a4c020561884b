//! Reads the layout of an `.xlsx` sheet, which the reader of its values passes over.

use std::io::{BufReader, Cursor};

use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};
use zip::ZipArchive;

use super::archive::PARTS_MAX;
use super::attribute;
use super::layout::Layout;
use crate::fault::Fault;

type Archive<'a> = ZipArchive<Cursor<&'a [u8]>>;

/// A cell, as far as it was read.
#[derive(Default)]
struct Cell {
    is_text: bool,
    has_formula: bool,
    is_in_value: bool,
    /// Whether its stored value is 0. `None` if it has none.
    is_zero: Option<bool>,
}

pub(super) fn read(archive: &mut Archive<'_>, sheet: &str) -> Result<Layout, Fault> {
    let is_main =
        |tag: &BytesStart<'_>| Ok(attribute(tag, "Type")?.is_some_and(|kind| kind.ends_with("/officeDocument")));
    let workbook = related(archive, "", is_main)?;
    // Programs that cannot calculate store 0 for each formula, and ask the spreadsheet to calculate them all.
    let (mut id, mut has_placeholders) = (None, false);
    walk(archive, &workbook, |event| {
        let Event::Start(tag) = event else { return Ok(()) };
        match tag.local_name().as_ref() {
            "sheet" if attribute(tag, "name")?.is_some_and(|name| pasted::excerpt(&name) == sheet) => {
                let mut all = tag.attributes().flatten();
                let found = all.find(|one| one.key.local_name().as_ref() == "id");
                id = id.take().or(found.map(|found| found.value.into_owned()));
            }
            "calcPr" => has_placeholders = is_set(tag, "fullCalcOnLoad")?,
            _ => {}
        }
        Ok(())
    })?;
    let part = related(archive, &workbook, |tag| Ok(attribute(tag, "Id")? == id))?;
    of_sheet(archive, &part, has_placeholders)
}

fn of_sheet(archive: &mut Archive<'_>, part: &str, has_placeholders: bool) -> Result<Layout, Fault> {
    let (mut layout, mut cell) = (Layout::default(), Cell::default());
    let (mut row, mut column) = (0_u64, 0_usize);
    walk(archive, part, |event| {
        match event {
            Event::Start(tag) => match tag.local_name().as_ref() {
                "row" => {
                    (row, column) = (number(tag, "r")?.unwrap_or(row.saturating_add(1)), 0);
                    if is_set(tag, "hidden")? {
                        layout.hide_row(row)?;
                    }
                }
                "c" => {
                    (row, column) = attribute(tag, "r")?
                        .and_then(|name| place(&name))
                        .unwrap_or((row, column));
                    cell = Cell {
                        is_text: matches!(attribute(tag, "t")?.as_deref(), Some("str" | "inlineStr")),
                        ..Cell::default()
                    };
                }
                "f" => cell.has_formula = true,
                "v" => cell.is_in_value = true,
                "col" if is_set(tag, "hidden")? => {
                    let (first, last) = (number::<usize>(tag, "min")?, number(tag, "max")?);
                    layout.hide_columns(first.unwrap_or(1).saturating_sub(1)..last.unwrap_or(0));
                }
                "mergeCell" => {
                    let range = attribute(tag, "ref")?.unwrap_or_default();
                    let corners = range
                        .split_once(':')
                        .and_then(|(first, last)| place(first).zip(place(last)));
                    if let Some(((first, column), (last, _))) = corners {
                        layout.merge(first, column, last)?;
                    }
                }
                _ => {}
            },
            Event::Text(text) if cell.is_in_value => cell.is_zero = Some(text.xml10_content() == "0"),
            Event::End(tag) if tag.local_name().as_ref() == "c" => {
                let is_missing = cell.is_zero.is_none_or(|is_zero| is_zero && has_placeholders);
                if cell.has_formula && !cell.is_text && is_missing {
                    layout.lack_result(row, column)?;
                }
                column += 1;
            }
            Event::End(_) => cell.is_in_value = false,
            _ => {}
        }
        Ok(())
    })?;
    Ok(layout)
}

/// The path of the part that one of another part's relationships names.
fn related(
    archive: &mut Archive<'_>,
    from: &str,
    is_wanted: impl Fn(&BytesStart<'_>) -> Result<bool, Fault>,
) -> Result<String, Fault> {
    let (folder, name) = from.split_at(from.rfind('/').map_or(0, |slash| slash + 1));
    let mut target = None;
    walk(archive, &format!("{folder}_rels/{name}.rels"), |event| {
        match event {
            Event::Start(tag) if target.is_none() && is_wanted(tag)? => target = attribute(tag, "Target")?,
            _ => {}
        }
        Ok(())
    })?;
    let target = target.ok_or_else(|| Fault::damaged("a part is missing"))?;
    let from_root = target
        .strip_prefix('/')
        .or(target.starts_with(folder).then_some(&target));
    Ok(from_root.map_or_else(|| format!("{folder}{target}"), str::to_owned))
}

fn walk(
    archive: &mut Archive<'_>,
    part: &str,
    mut see: impl FnMut(&Event<'_>) -> Result<(), Fault>,
) -> Result<(), Fault> {
    // Some programs write paths in another case, or with backslashes.
    let is_part = |at: &usize| {
        let name = archive
            .by_index_raw(*at)
            .map(|entry| String::from_utf8_lossy(entry.name_raw()).replace('\\', "/"));
        name.is_ok_and(|name| name.eq_ignore_ascii_case(part))
    };
    let at = (0..PARTS_MAX)
        .find(is_part)
        .ok_or_else(|| Fault::damaged("a part is missing"))?;
    let mut xml = Reader::from_reader(BufReader::new(archive.by_index(at).map_err(Fault::damaged)?));
    let config = xml.config_mut();
    (config.expand_empty_elements, config.check_end_names) = (true, false);
    let mut buffer = Vec::new();
    loop {
        buffer.clear();
        match xml.read_event_into(&mut buffer).map_err(Fault::damaged)? {
            Event::Eof => return Ok(()),
            event => see(&event)?,
        }
    }
}

fn is_set(tag: &BytesStart<'_>, name: &str) -> Result<bool, Fault> {
    Ok(matches!(attribute(tag, name)?.as_deref(), Some("1" | "true")))
}

fn number<T: std::str::FromStr>(tag: &BytesStart<'_>, name: &str) -> Result<Option<T>, Fault> {
    Ok(attribute(tag, name)?.and_then(|text| text.parse().ok()))
}

/// The row and the column of a name such as `B7`. Columns count from 0.
fn place(name: &str) -> Option<(u64, usize)> {
    let (letters, row) = name.split_at(
        name.find(|one: char| !one.is_ascii_alphabetic())
            .filter(|at| *at <= 3)?,
    );
    let digits = letters
        .bytes()
        .map(|letter| usize::from(letter.to_ascii_uppercase() - b'A') + 1);
    Some((
        row.parse().ok()?,
        digits.fold(0, |column, digit| column * 26 + digit).checked_sub(1)?,
    ))
}
