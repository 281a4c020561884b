//! Dates, times, and durations from now. A time is in UTC unless it has an offset.

use jiff::civil::{Date, Time};
use jiff::fmt::strtime;
use jiff::fmt::temporal::Pieces;
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Span, Timestamp, ZonedDateTime};

use super::characters::without_prefix;
use super::fault::Fault;
use super::name::name;

/// Which moment of the day a date without a time means.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Edge {
    /// The first moment, for a start date.
    Begins,
    /// The last moment, for an end date, which is inclusive.
    Ends,
}

/// A moment that can still depend on a time zone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DayOrTime {
    /// A date without a time.
    Day(Date, Edge),
    /// The same moment in every zone.
    Time(Timestamp),
}

const MILLISECOND: SignedDuration = SignedDuration::from_millis(1);

impl DayOrTime {
    /// The moment, if days begin and end in `zone`.
    pub fn in_zone(self, zone: &TimeZone) -> Timestamp {
        let begins = |day: Date| zone.to_timestamp(day.into());
        let at = match self {
            Self::Time(at) => Ok(at),
            Self::Day(day, Edge::Begins) => begins(day),
            // Where clocks go back at midnight, the first 23:59 is not the end of the day.
            Self::Day(day, Edge::Ends) => day.tomorrow().and_then(begins).map(|next| next - MILLISECOND),
        };
        at.unwrap_or(Timestamp::MAX)
    }
}

/// Returns the day that begins or ends, depending on `edge`, at exactly this moment.
pub fn whole_day(at: Timestamp, edge: Edge, zone: &TimeZone) -> Option<Date> {
    Some(zone.to_datetime(at).date()).filter(|day| DayOrTime::Day(*day, edge).in_zone(zone) == at)
}

/// Adds `span` to `at` in the calendar of `zone`. If `at` is the end of a day or month, so is the result. For example,
/// 28 February plus one month is 31 March, so that February does not shorten every later month.
///
/// # Errors
///
/// The fault, if the result is outside the range of the calendar.
pub fn after(at: Timestamp, span: Span, zone: &TimeZone) -> Result<Timestamp, Fault> {
    let later = at
        .to_zoned_datetime(zone.clone())
        .checked_add(span)
        .map_err(|_| too_far())?;
    let is_in_days = span.years(0).months(0).weeks(0).days(0).is_zero();
    if let Some(day) = whole_day(at, Edge::Ends, zone).filter(|_| is_in_days) {
        let before_next = day.tomorrow().and_then(|next| next.saturating_add(span).yesterday());
        let last = day.saturating_add(span).max(before_next.unwrap_or(day));
        return Ok(DayOrTime::Day(last, Edge::Ends).in_zone(zone));
    }
    Ok(later.timestamp())
}

/// Unambiguous date formats that people and spreadsheets use.
const FORMATS: [&str; 7] = [
    "%Y/%m/%d",
    "%Y.%m.%d",
    "%d.%m.%Y",
    "%d %b %Y",
    "%d %B %Y",
    "%b %d, %Y",
    "%B %d, %Y",
];

/// Parses a date such as `2027-12-31`, or a time such as `2027-12-31 18:00`, in UTC unless it has an offset.
///
/// # Errors
///
/// The fault in the text.
pub fn moment(text: &str, edge: Edge) -> Result<Timestamp, Fault> {
    day_or_time(text, edge).map(|read| read.in_zone(&TimeZone::UTC))
}

/// Like [`moment`], but returns a date without a time as a day, so that the caller can choose the time zone.
///
/// # Errors
///
/// The fault in the text.
pub fn day_or_time(text: &str, edge: Edge) -> Result<DayOrTime, Fault> {
    let text = name(text);
    if let Ok(at) = text.parse::<Timestamp>() {
        return Ok(DayOrTime::Time(at));
    }
    if let Ok(at) = text.parse::<ZonedDateTime>() {
        return Ok(DayOrTime::Time(at.timestamp()));
    }
    let plain = without_utc(text);
    let (date, time) = read(plain)?;
    if date.year() < 1970 {
        return Err(Fault::Date(format!(
            "is in the year {}; write the year with four digits",
            date.year()
        )));
    }
    let day = DayOrTime::Day(date, edge);
    let in_utc = match time {
        Some(time) => TimeZone::UTC.to_timestamp(date.to_datetime(time)).ok(),
        None => Some(day.in_zone(&TimeZone::UTC)).filter(|at| *at < Timestamp::MAX),
    };
    let in_utc = DayOrTime::Time(in_utc.ok_or_else(too_far)?);
    Ok(if time.is_none() && plain == text { day } else { in_utc })
}

fn too_far() -> Fault {
    Fault::Date("is too far in the future; the last day that can be named is 9999-12-29".to_owned())
}

/// Parses a duration such as `90s`, `30d`, `12mo` or `1y6mo`. Months and years are calendar months and years. `None` if
/// the text is something else.
pub fn span(text: &str) -> Option<Span> {
    let text = name(text);
    let begins_with_digit = text.starts_with(|first: char| first.is_ascii_digit());
    let span: Span = begins_with_digit.then(|| text.parse().ok())??;
    (!span.is_negative()).then_some(span)
}

/// Parses a duration into seconds, for durations without a start date. A year counts as 365 days, and a month as a
/// twelfth of a year, rounded up.
pub fn seconds(text: &str) -> Option<u64> {
    let span = span(text)?;
    let months = u64::try_from(i32::from(span.get_years()) * 12 + span.get_months()).ok()?;
    let rest = from_now(span.years(0).months(0), Timestamp::UNIX_EPOCH).ok()?;
    Some((months * 365).div_ceil(12) * 86_400 + u64::try_from(rest.as_second()).ok()?)
}

/// The time `span` after `now`, or before it if the span is negative.
///
/// # Errors
///
/// The fault, if the result is outside the range of the calendar.
pub fn from_now(span: Span, now: Timestamp) -> Result<Timestamp, Fault> {
    let at = now
        .to_zoned_datetime(TimeZone::UTC)
        .checked_add(span)
        .map(|at| at.timestamp());
    let at = at.ok().filter(|at| *at >= Timestamp::UNIX_EPOCH);
    at.ok_or_else(|| Fault::Date("is outside the range of the calendar".to_owned()))
}

/// The text without a trailing UTC marker.
fn without_utc(text: &str) -> &str {
    let marks = ["utc", "gmt", "z"].iter();
    let stripped = marks.filter_map(|mark| {
        let (time, end) = text.split_at_checked(text.len().checked_sub(mark.len())?)?;
        without_prefix(end, mark).map(|_| time.trim_end())
    });
    stripped.into_iter().next().unwrap_or(text)
}

fn read(text: &str) -> Result<(Date, Option<Time>), Fault> {
    if let Ok(pieces) = Pieces::parse(text) {
        // The caller has already tried to parse a text with an offset as a timestamp. If that failed, the time is out
        // of range.
        let has_offset = pieces.offset().is_some();
        return if has_offset {
            Err(too_far())
        } else {
            Ok((pieces.date(), pieces.time()))
        };
    }
    let (date, time) = match text.rsplit_once(' ') {
        Some((date, time)) if time.contains(':') => {
            let time = time.parse::<Time>().map_err(|_| unknown(text))?;
            (date.trim_end_matches([',', ' ']), Some(time))
        }
        _ => (text, None),
    };
    let parse = |format: &str| strtime::parse(format, date).and_then(|parsed| parsed.to_date()).ok();
    let date = match (parse("%d/%m/%Y"), parse("%m/%d/%Y")) {
        (Some(one), Some(other)) if one != other => {
            return Err(Fault::Date(format!(
                "can mean {one} or {other}; write the one that you mean"
            )));
        }
        (Some(one), _) | (None, Some(one)) => Some(one),
        (None, None) => FORMATS.iter().find_map(|format| parse(format)),
    };
    date.map(|date| (date, time)).ok_or_else(|| unknown(text))
}

fn unknown(text: &str) -> Fault {
    let what = if text.is_empty() {
        "is empty"
    } else {
        "is neither a date nor a time"
    };
    Fault::Date(format!(
        "{what}; write a date such as 2027-12-31, or a time such as 2027-12-31 18:00"
    ))
}

/// The start or end of a license: a date, a time, or a duration from `now`.
///
/// # Errors
///
/// The fault in the text.
pub fn license_time(text: &str, edge: Edge, now: Timestamp) -> Result<DayOrTime, Fault> {
    match span(text) {
        Some(span) => check_units(text)
            .and_then(|()| from_now(span, now))
            .map(DayOrTime::Time),
        None => day_or_time(text, edge)
            .map_err(|fault| Fault::Date(format!("{fault}, or a duration from now such as 365d or 12mo"))),
    }
}

/// How long a license lasts, or by how much it is extended.
///
/// # Errors
///
/// The fault in the text.
pub fn term(text: &str) -> Result<Span, Fault> {
    let expected = || Fault::Date("is not a duration; write one such as 365d, 12mo or 1y".to_owned());
    let span = span(text).filter(jiff::Span::is_positive).ok_or_else(expected)?;
    check_units(text).map(|()| span)
}

/// Refuses the unit `m`. For a license, a user probably means months, but `m` means minutes everywhere else.
fn check_units(text: &str) -> Result<(), Fault> {
    let mut units = text.split(|character: char| !character.is_ascii_alphabetic());
    if units.any(|unit| unit == "m") {
        return Err(Fault::Date(
            "has no clear unit: m is ambiguous; write 12mo for months, or 12min for minutes".to_owned(),
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str, edge: Edge) -> String {
        moment(text, edge).map_or_else(|fault| fault.to_string(), |at| format!("{at:.3}"))
    }

    #[test]
    fn an_end_date_means_its_last_moment() {
        assert_eq!(read("2027-12-31", Edge::Ends), "2027-12-31T23:59:59.999Z");
        assert_eq!(read("2027-12-31", Edge::Begins), "2027-12-31T00:00:00.000Z");
    }

    #[test]
    fn only_a_plain_date_depends_on_the_zone() {
        for (text, zone, at) in [
            ("2027-12-31", "America/Los_Angeles", "2028-01-01T07:59:59.999Z"),
            ("2027-06-30", "America/Los_Angeles", "2027-07-01T06:59:59.999Z"),
            ("2027-12-31", "Asia/Tokyo", "2027-12-31T14:59:59.999Z"),
            // Daylight saving time ended on this day, so the hour from 23:00 occurred twice.
            ("2018-02-17", "America/Sao_Paulo", "2018-02-18T02:59:59.999Z"),
            ("2027-12-31 UTC", "Asia/Tokyo", "2027-12-31T23:59:59.999Z"),
            ("2027-12-31 18:00", "Asia/Tokyo", "2027-12-31T18:00:00Z"),
        ] {
            let (read, zone) = (day_or_time(text, Edge::Ends).unwrap(), TimeZone::get(zone).unwrap());
            assert_eq!(read.in_zone(&zone).to_string(), at, "{text}");
        }
    }

    #[test]
    fn a_renewal_from_the_end_of_a_day_or_month_ends_on_one_too() {
        let zone = TimeZone::get("America/Los_Angeles").unwrap();
        let end = |text| day_or_time(text, Edge::Ends).unwrap().in_zone(&zone);
        for (from, by, to) in [
            ("2027-01-15", "6mo", "2027-07-15"),
            ("2027-01-30", "1mo", "2027-02-28"),
            ("2027-01-31", "1mo", "2027-02-28"),
            ("2027-02-28", "1mo", "2027-03-31"),
            ("2027-02-28", "30d", "2027-03-30"),
            ("2028-02-29", "1y", "2029-02-28"),
            ("2027-01-15", "2h", "2027-01-16T09:59:59.999Z"),
            ("2027-01-15T12:00Z", "1y", "2028-01-15T12:00Z"),
        ] {
            assert_eq!(after(end(from), term(by).unwrap(), &zone), Ok(end(to)), "{from} + {by}");
        }
    }

    #[test]
    fn a_given_time_is_used() {
        for (text, at) in [
            ("2027-12-31T18:00", "2027-12-31T18:00:00.000Z"),
            ("2027-12-31 23:59", "2027-12-31T23:59:00.000Z"),
            ("2027-12-31 23:59 UTC", "2027-12-31T23:59:00.000Z"),
            ("2027-12-31T18:00Z", "2027-12-31T18:00:00.000Z"),
            ("2027-12-31T18:00+02:00", "2027-12-31T16:00:00.000Z"),
            ("31.12.2027 18:00", "2027-12-31T18:00:00.000Z"),
            ("2027-12-31T18:00[Europe/Berlin]", "2027-12-31T17:00:00.000Z"),
        ] {
            assert_eq!(
                (read(text, Edge::Ends), read(text, Edge::Begins)),
                (at.to_owned(), at.to_owned()),
                "{text}"
            );
        }
    }

    #[test]
    fn unambiguous_dates_are_read_in_all_formats() {
        for text in [
            " 2027-12-31\n",
            "\"2027-12-31\"",
            "2027/12/31",
            "20271231",
            "31.12.2027",
            "31/12/2027",
            "12/31/2027",
            "31 Dec 2027",
            "31 December 2027",
            "December 31, 2027",
        ] {
            assert_eq!(read(text, Edge::Begins), "2027-12-31T00:00:00.000Z", "{text}");
        }
        assert_eq!(read("5/5/2027", Edge::Begins), "2027-05-05T00:00:00.000Z");
    }

    #[test]
    fn an_ambiguous_date_is_rejected_with_both_meanings() {
        assert_eq!(
            read("3/4/2027", Edge::Ends),
            "can mean 2027-04-03 or 2027-03-04; write the one that you mean"
        );
        assert!(read("31.12.27", Edge::Ends).contains("four digits"));
    }

    #[test]
    fn other_texts_are_rejected() {
        for text in [
            "",
            "tomorrow",
            "2027-13-01",
            "2027-02-30",
            "2027-12-31 25:00",
            "31.12.",
            "12",
        ] {
            assert!(
                read(text, Edge::Ends).contains("write a date such as"),
                "{text}: {}",
                read(text, Edge::Ends)
            );
        }
        for text in ["9999-12-31", "9999-12-31T00:00:00-02:00"] {
            assert!(read(text, Edge::Ends).contains("too far"), "{text}");
        }
    }

    #[test]
    fn months_and_years_are_calendar_months_and_years() {
        let now: Timestamp = "2027-01-31T10:00:00Z".parse().expect("a time");
        for (text, at) in [
            ("90s", "2027-01-31T10:01:30Z"),
            ("1h30m", "2027-01-31T11:30:00Z"),
            ("30d", "2027-03-02T10:00:00Z"),
            ("1mo", "2027-02-28T10:00:00Z"),
            ("12mo", "2028-01-31T10:00:00Z"),
            ("1y", "2028-01-31T10:00:00Z"),
        ] {
            let later = from_now(span(text).expect("a length of time"), now);
            assert_eq!(later.map(|at| at.to_string()).as_deref(), Ok(at), "{text}");
        }
        for text in ["", "5", "s", "5x", "-5s", "2027-12-31", "P1Y", "5d ago"] {
            assert!(span(text).is_none(), "{text}");
        }
        assert!(from_now(Span::new().years(9_000), now).is_err());
        assert!(from_now(Span::new().years(-100), now).is_err());
    }
}
