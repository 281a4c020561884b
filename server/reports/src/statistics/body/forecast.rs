//! The forecast of when all seats will be in use.

use ledger::time::At;
use serde::Serialize;
use usher_analytics::DAY_MS;
use usher_analytics::forecast::{DAYS_MIN, Days, Forecast};
use usher_api::http::time::Timestamp;
use utoipa::ToSchema;

use super::{AboutFigure, or_none, rounded, text};
use crate::statistics::report::Table;

/// When all seats will be in use.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ForecastBody {
    #[serde(flatten)]
    about: AboutFigure,
    /// The result in one word.
    verdict: Verdict,
    /// The number of whole days in the trend.
    days: u64,
    /// The number of days that a trend needs.
    days_needed: u64,
    /// The capacity at the end of the period.
    capacity: u32,
    /// The peak of the busiest weekday at the end of the period, according to the trend.
    level: Option<f64>,
    /// The growth of the daily peaks in seats per week: lower end of the 90 % interval.
    weekly_low: Option<f64>,
    /// The likely growth of the daily peaks in seats per week.
    weekly_likely: Option<f64>,
    /// The growth of the daily peaks in seats per week: upper end of the 90 % interval.
    weekly_high: Option<f64>,
    /// The day on which all seats will be in use at the growth `weekly_high`; `null` if not within a year.
    earliest: Option<String>,
    /// The day on which all seats will be in use at the growth `weekly_likely`.
    likely: Option<String>,
    /// The day on which all seats will be in use at the growth `weekly_low`.
    latest: Option<String>,
}

/// The result of a forecast.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Verdict {
    /// There is too little history for a trend.
    TooLittleData,
    /// The busiest weekdays already use every seat.
    Reached,
    /// All seats will probably be in use within a year.
    Expected,
    /// Seats will probably be sufficient for a year.
    NotWithinAYear,
}

impl ForecastBody {
    pub(in crate::statistics) fn of(about: AboutFigure, capacity: u32, days: &Days, found: Forecast) -> Self {
        let bare = Self {
            about,
            verdict: Verdict::TooLittleData,
            days: days.peaks.len() as u64,
            days_needed: DAYS_MIN as u64,
            capacity,
            level: None,
            weekly_low: None,
            weekly_likely: None,
            weekly_high: None,
            earliest: None,
            likely: None,
            latest: None,
        };
        let Forecast::Trend(trend) = found else { return bare };
        let last = days.first + days.peaks.len() as u64 - 1;
        let day = |ahead: u32| {
            let ms = (last + u64::from(ahead)) * DAY_MS;
            let mut text = Timestamp(At::from_ms(ms)).to_string();
            text.truncate("2026-11-22".len());
            text
        };
        let weekly = trend.slope.map(|slope| Some(rounded(slope * 7.0)));
        Self {
            verdict: match trend.reached[1] {
                Some(0) => Verdict::Reached,
                Some(_) => Verdict::Expected,
                None => Verdict::NotWithinAYear,
            },
            level: Some(rounded(trend.level)),
            weekly_low: weekly[0],
            weekly_likely: weekly[1],
            weekly_high: weekly[2],
            earliest: trend.reached[0].map(day),
            likely: trend.reached[1].map(day),
            latest: trend.reached[2].map(day),
            ..bare
        }
    }
}

impl Table for ForecastBody {
    const NAME: &str = "forecast";

    const COLUMNS: &'static [&'static str] = &[
        "days",
        "capacity",
        "level",
        "weekly_low",
        "weekly_likely",
        "weekly_high",
        "earliest",
        "likely",
        "latest",
    ];

    fn rows(&self) -> Vec<Vec<String>> {
        let cell = |value: Option<f64>| value.map_or_default(text);
        vec![vec![
            self.days.to_string(),
            self.capacity.to_string(),
            cell(self.level),
            cell(self.weekly_low),
            cell(self.weekly_likely),
            cell(self.weekly_high),
            or_none(self.earliest.as_ref()),
            or_none(self.likely.as_ref()),
            or_none(self.latest.as_ref()),
        ]]
    }

    fn period(&self) -> Option<&AboutFigure> {
        Some(&self.about)
    }
}
