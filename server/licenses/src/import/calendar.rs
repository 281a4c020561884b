//! The dates of a table.

use std::collections::BTreeMap;

use jiff::Timestamp;
use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use ledger::time::At;
use pasted::{DayOrTime, Edge, excerpt};
use spreadsheet::{DateFault, DateOrder, DateOrders, Written, letters};

use super::headings::Field;
use super::report::ImportOption;
use super::sheet::Row;

/// The words for "no end".
const NEVER: &str = "never neverexpires noend noexpiry noexpiration lifetime permanent perpetual unlimited forever \
                     unbefristet unbegrenzt nie 無期限";

/// The point in time that a cell contains.
#[derive(Clone, Copy)]
pub(super) enum When {
    Never,
    At(At),
    /// A duration from now, which gives a different time in each import.
    FromNow(At),
}

impl When {
    pub(super) fn at(self) -> Option<At> {
        match self {
            Self::Never => None,
            Self::At(at) | Self::FromNow(at) => Some(at),
        }
    }
}

pub(super) struct Calendar {
    pub(super) now: At,
    /// The zone in which days begin and end.
    zone: TimeZone,
    orders: BTreeMap<Field, DateOrders>,
    /// The columns of a workbook that have dates such as `31/12/2027` as text.
    with_texts: Vec<Field>,
}

impl Calendar {
    /// Determines the date order (day or month first) of each column. A column's own values decide first. If they are
    /// ambiguous, `given` decides, and then the other date columns.
    pub(super) fn of(rows: &[Row<'_>], given: Option<DateOrder>, now: At, zone: TimeZone) -> Self {
        let own = [Field::Ends, Field::Starts, Field::UpdatesUntil]
            .map(|field| (field, DateOrders::of(rows.iter().filter_map(|row| row.get(field)))));
        let given = given.map_or(DateOrders::ANY, DateOrders::from);
        let settled = own.map(|(field, orders)| {
            let others = own.iter().map(|(_, other)| *other);
            (field, others.fold(orders.narrowed(given), DateOrders::narrowed))
        });
        let orders = settled.into();
        let is_workbook = rows.first().is_some_and(|row| row.sheet.table.sheet.is_some());
        let with_texts = own
            .into_iter()
            .filter(|(_, orders)| is_workbook && *orders != DateOrders::ANY);
        let with_texts = with_texts.map(|(field, _)| field).collect();
        Self {
            now,
            zone,
            orders,
            with_texts,
        }
    }

    pub(super) fn read(&self, row: Row<'_>, field: Field) -> Option<When> {
        let (edge, zone) = self.days_of(field);
        let cell = row.get(field)?;
        if field == Field::UpdatesUntil && (is_blank(cell) || is_nothing(cell)) {
            let problem = "can mean no updates or all updates; write the last day of updates, or `forever`";
            row.refuse(field, format!("{} {problem}", excerpt(cell)));
        }
        if is_blank(cell) {
            return None;
        }
        // A spreadsheet that expects another date order converts only the dates that fit its order, and leaves the
        // others as text.
        let converted = cell.get(..10).and_then(|day| day.parse::<Date>().ok());
        if self.with_texts.contains(&field) && converted.is_some_and(|day| day.day() <= 12 && day.day() != day.month())
        {
            row.note(
                "Some dates of a column are text, so the spreadsheet may have swapped day and month in the column's \
                 other dates",
            );
        }
        row.read(field, |text| {
            if is_never(text) {
                return Ok(When::Never);
            }
            let shown = excerpt(text);
            let written = match self.orders[&field].read(text) {
                Ok(written) => written,
                Err(DateFault::Unknown) if pasted::span(text).is_some() => {
                    let at = pasted::license_time(text, edge, timestamp(self.now));
                    return at
                        .map_err(|fault| format!("{shown}: it {fault}"))
                        .and_then(|at| at_of(at.in_zone(&zone)))
                        .map(When::FromNow);
                }
                Err(DateFault::Unknown) => match pasted::day_or_time(text, edge) {
                    Ok(DayOrTime::Day(day, _)) => Written::Day(day),
                    Ok(DayOrTime::Time(at)) => Written::Exact(at),
                    Err(_) => {
                        return Err(format!(
                            "{shown} is not a date; write one such as 2027-12-31, a duration such as 12mo, or `never`"
                        ));
                    }
                },
                Err(DateFault::OtherOrder) => {
                    return Err(format!(
                        "{shown} has day and month in another order than the rows above; use one order"
                    ));
                }
                Err(DateFault::Ambiguous(one, other)) => {
                    let problem = format!("{shown} can mean {one} or {other}; give the order of day and month");
                    row.refuse_with(field, &problem, Some(ImportOption::Dates));
                    return Err(problem);
                }
            };
            when(written, edge, &zone, row.sheet.columns.is_exported)
        })
    }

    /// Returns whether a date in this column means the start or the end of the day, and in which time zone. The end of
    /// updates uses UTC, because it is compared with release dates in UTC.
    fn days_of(&self, field: Field) -> (Edge, TimeZone) {
        match field {
            Field::Starts => (Edge::Begins, self.zone.clone()),
            Field::UpdatesUntil => (Edge::Ends, TimeZone::UTC),
            _ => (Edge::Ends, self.zone.clone()),
        }
    }

    /// The end of a term.
    pub(super) fn after(&self, start: At, term: jiff::Span) -> Result<At, String> {
        at_of(pasted::after(timestamp(start), term, &self.zone).map_err(|_| too_late())?)
    }

    /// Whether `end` is just `stored` after a round trip through a workbook. A workbook turns an exported midnight into
    /// a plain date, which the import then reads as the end of that day.
    pub(super) fn is_day_of(&self, end: At, stored: At) -> bool {
        let day = pasted::whole_day(timestamp(stored), Edge::Begins, &TimeZone::UTC);
        day.is_some() && day == pasted::whole_day(timestamp(end), Edge::Ends, &self.zone)
    }

    /// Formats a time for the report: as a date if the column would read that date back as the same time, otherwise as
    /// a time in UTC.
    pub(super) fn text(&self, at: Option<At>, field: Field) -> String {
        let Some(at) = at.map(timestamp) else {
            return "never".to_owned();
        };
        let (edge, zone) = self.days_of(field);
        match pasted::whole_day(at, edge, &zone) {
            Some(day) => day.to_string(),
            None => at.strftime("%Y-%m-%d %H:%M:%S UTC").to_string(),
        }
    }
}

fn when(written: Written, edge: Edge, zone: &TimeZone, is_exported: bool) -> Result<When, String> {
    let at = match written {
        Written::Exact(at) => at,
        // A spreadsheet does not distinguish a date from its midnight, so midnight is read as a date. In usher's own
        // exports, it really means midnight.
        Written::Time(time) if time.time() == Time::midnight() && !is_exported => {
            DayOrTime::Day(time.date(), edge).in_zone(zone)
        }
        Written::Time(time) => TimeZone::UTC.to_timestamp(time).unwrap_or(Timestamp::MAX),
        Written::Day(day) => DayOrTime::Day(day, edge).in_zone(zone),
    };
    match (zone.to_datetime(at).year(), edge) {
        (9999, Edge::Ends) => Ok(When::Never),
        (9999, Edge::Begins) => Err(too_late()),
        (_, Edge::Ends) if (0..2 * 86_400).contains(&at.as_second()) => Err(
            "programs write this date as a placeholder for a missing date; write `never`, or the real \
                date"
                .to_owned(),
        ),
        _ => at_of(at).map(When::At),
    }
}

/// Whether a text only marks its cell as empty.
pub(super) fn is_blank(text: &str) -> bool {
    text.trim_matches(['-', '–', '—']).is_empty() || (letters(text) == "na" && !text.starts_with('#'))
}

/// Whether a text is "none", or a date of zeros, as databases write it.
pub(super) fn is_nothing(text: &str) -> bool {
    let word = letters(text);
    ["none", "no"].contains(&&*word) || (!word.is_empty() && word.trim_matches('0').is_empty())
}

/// Whether a text means "no end", including FlexNet's notation.
pub(super) fn is_never(text: &str) -> bool {
    let word = letters(text);
    let is_flexnet = word.trim_start_matches('0').strip_prefix("1jan");
    is_flexnet.is_some_and(|year| year.starts_with('0') && year.trim_matches('0').is_empty())
        || is_nothing(text)
        || ["-1", "∞"].contains(&text)
        || NEVER.split(' ').any(|never| never == word)
}

fn timestamp(at: At) -> Timestamp {
    usher_api::Timestamp(at).into()
}

fn at_of(time: Timestamp) -> Result<At, String> {
    let ms = u64::try_from(time.as_millisecond());
    ms.map(At::from_ms)
        .map_err(|_| "it is before 1970; correct the year".to_owned())
}

fn too_late() -> String {
    "it is too far in the future; correct it, or write `never`".to_owned()
}
