//! Timestamps in the API: RFC 3339 in UTC with milliseconds.

use std::fmt;

use ledger::time::At;
use pasted::{Edge, moment};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use utoipa::openapi::{KnownFormat, ObjectBuilder, RefOr, Schema, SchemaFormat, Type};
use utoipa::{PartialSchema, ToSchema};

use super::text::read_text;

/// A timestamp in a request or response. Requests may use any offset; without one, UTC is assumed. Responses use UTC.
/// A date without a time means the start of that day, or its last moment in an [`end`] time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Timestamp(pub At);

impl From<Timestamp> for jiff::Timestamp {
    fn from(Timestamp(at): Timestamp) -> Self {
        // The ledger's clock has 64 bits, but the calendar ends with the year 9999.
        Self::from_millisecond(i64::try_from(at.ms()).unwrap_or(i64::MAX)).unwrap_or(Self::MAX)
    }
}

impl TryFrom<jiff::Timestamp> for Timestamp {
    type Error = String;

    fn try_from(at: jiff::Timestamp) -> Result<Self, String> {
        let ms = u64::try_from(at.as_millisecond()).map_err(|_| "expected a time after 1970")?;
        Ok(Self(At::from_ms(ms)))
    }
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:.3}", jiff::Timestamp::from(*self))
    }
}

impl Serialize for Timestamp {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Timestamp {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_text(deserializer, |text| read(text, Edge::Begins))
    }
}

/// Parses an end time; `null` means no end. A date without a time means its last moment.
pub fn end<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Timestamp>, D::Error> {
    struct End(Timestamp);

    impl<'de> Deserialize<'de> for End {
        fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
            until(deserializer).map(Self)
        }
    }

    Ok(Option::deserialize(deserializer)?.map(|End(end)| end))
}

/// Returns the start of a day that is written as `YYYY-MM-DD`. A day before 1970, such as .NET's default date, becomes
/// the earliest representable time.
pub fn day_begins(text: &str) -> Option<At> {
    let day: jiff::civil::Date = text.parse().ok().filter(|_| text.len() == 10)?;
    if day.year() < 1970 {
        return Some(At::from_ms(0));
    }
    Some(read(text, Edge::Begins).ok()?.0)
}

/// Like [`end`], for an end that is required.
pub fn until<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Timestamp, D::Error> {
    read_text(deserializer, |text| read(text, Edge::Ends))
}

fn read(text: &str, edge: Edge) -> Result<Timestamp, String> {
    moment(text, edge).map_err(|fault| format!("it {fault}"))?.try_into()
}

impl PartialSchema for Timestamp {
    fn schema() -> RefOr<Schema> {
        ObjectBuilder::new()
            .schema_type(Type::String)
            .format(Some(SchemaFormat::KnownFormat(KnownFormat::DateTime)))
            .examples(["2026-11-22T10:00:00.000Z"])
            .into()
    }
}

impl ToSchema for Timestamp {
    fn name() -> std::borrow::Cow<'static, str> {
        "Timestamp".into()
    }
}

/// The start of the stored history, or `None` if nothing was deleted.
pub fn since(kept_from: At) -> Option<Timestamp> {
    (kept_from > At::default()).then_some(Timestamp(kept_from))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_written_in_utc_with_milliseconds() {
        assert_eq!(
            Timestamp(At::from_ms(1_795_341_600_000)).to_string(),
            "2026-11-22T10:00:00.000Z"
        );
        assert_eq!(
            Timestamp(At::from_ms(1_795_341_600_007)).to_string(),
            "2026-11-22T10:00:00.007Z"
        );
        assert!(Timestamp(At::from_ms(u64::MAX)).to_string().starts_with("9999-"));
    }

    #[test]
    fn a_time_can_have_any_offset() {
        let read = |text: &str| serde_json::from_value::<Timestamp>(text.into());
        assert_eq!(read("2026-11-22T10:00:00Z").unwrap().0.ms(), 1_795_341_600_000);
        assert_eq!(read("2026-11-22T12:00:00+02:00").unwrap().0.ms(), 1_795_341_600_000);
    }

    #[test]
    fn an_end_date_means_its_last_moment() {
        let read = |text: &str| serde_json::from_value::<Timestamp>(text.into()).unwrap().to_string();
        let read_end = |text: &str| end(serde_json::Value::from(text)).unwrap().unwrap().to_string();
        assert_eq!(read("2026-11-22"), "2026-11-22T00:00:00.000Z");
        assert_eq!(read_end("2026-11-22"), "2026-11-22T23:59:59.999Z");
        assert_eq!(read_end("2026-11-22 10:00"), "2026-11-22T10:00:00.000Z");
        assert_eq!(end(serde_json::Value::Null).unwrap(), None);
    }

    #[test]
    fn an_invalid_time_is_rejected() {
        for text in ["", "tomorrow", "1969-12-31T23:59:59Z", "+999999-01-01T00:00:00Z"] {
            let refused = serde_json::from_value::<Timestamp>(text.into()).unwrap_err();
            assert!(!refused.to_string().contains("too far"), "{text}: {refused}");
        }
    }

    #[test]
    fn a_time_after_the_year_9999_is_rejected_as_too_far() {
        for text in ["9999-12-31T23:59:59Z", "9999-12-31T00:00:00-02:00"] {
            let refused = serde_json::from_value::<Timestamp>(text.into())
                .unwrap_err()
                .to_string();
            assert!(refused.contains("too far"), "{text}: {refused}");
        }
        assert!(serde_json::from_value::<Timestamp>("9999-12-29T23:59:59Z".into()).is_ok());
    }
}
