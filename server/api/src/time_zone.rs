//! The vendor's time zone, in which the dates of licenses begin and end. The ledger stores only timestamps.

use std::fmt;

use jiff::civil::Date;
use jiff::tz::{TimeZone, TimeZoneDatabase};
use ledger::Ledger;
use ledger::document::Collection;
use ledger::time::At;
use pasted::{DayOrTime, Edge};
use serde::{Deserialize, Deserializer, Serialize};
use usher_node::documents::{self, Document, ONLY};

use crate::Api;
use crate::http::text::read_text;
use crate::http::time::Timestamp;

/// The stored time zone setting. It exists since cluster version 3.
#[derive(Debug, Serialize, Deserialize)]
pub struct StoredZone {
    /// The zone's name in the IANA database.
    pub name: String,
    /// Increases with every change.
    pub version: u32,
}

impl Document for StoredZone {
    const COLLECTION: Collection = Collection::named("time_zone");
}

/// Looks up a zone in the database that is bundled with this binary, so that nodes agree whatever their systems have.
pub fn named(name: &str) -> Option<TimeZone> {
    let zone = TimeZoneDatabase::bundled().get(name).ok();
    // Exclude `Factory`, the database's placeholder zone, because browsers do not know it.
    zone.filter(|zone| zone.iana_name().is_some_and(|name| name != "Factory"))
}

/// The vendor's zone; UTC unless one was set.
pub fn of(ledger: &Ledger) -> TimeZone {
    let stored = documents::get::<StoredZone>(ledger, ONLY);
    stored
        .and_then(|stored| named(&stored.value.name))
        .unwrap_or(TimeZone::UTC)
}

/// The date of a timestamp in `zone`.
pub fn day(at: At, zone: &TimeZone) -> Date {
    zone.to_datetime(Timestamp(at).into()).date()
}

impl Api {
    /// The vendor's zone.
    pub fn time_zone(&self) -> TimeZone {
        self.cluster().ledger(of)
    }
}

/// A month of the calendar, written as `2027-01`.
#[derive(Debug, Clone, Copy)]
pub struct Month(Date);

impl Month {
    /// The month of a timestamp in `zone`.
    pub fn of(at: At, zone: &TimeZone) -> Self {
        Self(day(at, zone).first_of_month())
    }

    pub fn parse(text: &str) -> Option<Self> {
        let first = format!("{text}-01").parse().ok();
        first.filter(|_| text.len() == "2027-01".len()).map(Self)
    }

    /// When this month and the next one begin in `zone`; `None` outside the ledger's range of time.
    pub fn bounds(self, zone: &TimeZone) -> Option<(At, At)> {
        let start = |day: Date| Some(Timestamp::try_from(zone.to_timestamp(day.into()).ok()?).ok()?.0);
        Some((start(self.0)?, start(self.0.last_of_month().tomorrow().ok()?)?))
    }
}

impl fmt::Display for Month {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:04}-{:02}", self.0.year(), self.0.month())
    }
}

/// A license's start or end in a request: a timestamp, or a date that is interpreted in the vendor's time zone.
#[derive(Debug, Clone, Copy)]
pub struct LicenseDate<const IS_END: bool>(DayOrTime);

/// A start: a date without a time means the first moment of that day.
pub type Start = LicenseDate<false>;
/// An end: a date without a time means the last moment of that day.
pub type End = LicenseDate<true>;

impl<const IS_END: bool> LicenseDate<IS_END> {
    pub fn at(self, zone: &TimeZone) -> At {
        // In zones ahead of UTC, 1970-01-01 begins before the ledger's earliest time, so clamp to that time.
        Timestamp::try_from(self.0.in_zone(zone)).map_or(At::default(), |Timestamp(at)| at)
    }
}

impl<'de, const IS_END: bool> Deserialize<'de> for LicenseDate<IS_END> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let edge = if IS_END { Edge::Ends } else { Edge::Begins };
        read_text(deserializer, |text| {
            let read = pasted::day_or_time(text, edge).map_err(|fault| format!("it {fault}"))?;
            Timestamp::try_from(read.in_zone(&TimeZone::UTC)).map(|_| Self(read))
        })
    }
}
