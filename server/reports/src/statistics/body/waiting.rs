//! Waiting times.

use ledger::time::Span;
use serde::Serialize;
use usher_analytics::shared::waiting::Waits;
use utoipa::ToSchema;

use super::{AboutFigure, date, or_none};
use crate::statistics::report::Table;

/// The waits that ended in a period.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct WaitingTimes {
    #[serde(flatten)]
    about: AboutFigure,
    #[serde(flatten)]
    total: WaitFigures,
    /// The days, in order.
    days: Vec<WaitsOnDay>,
}

/// The waits that ended on one day.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct WaitsOnDay {
    #[schema(format = Date)]
    day: String,
    #[serde(flatten)]
    figures: WaitFigures,
}

/// Statistics of waits in the queue, however they ended. The times are rounded up to seconds, and `null` if there were
/// no waits.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct WaitFigures {
    /// The number of waits.
    waits: usize,
    /// The waits whose client gave up or stopped polling.
    gave_up: usize,
    /// The waits that ended in a refusal after a change of the license. All remaining waits got their session.
    refused: usize,
    median_seconds: Option<u64>,
    /// 95 % of the waits were not longer than this.
    p95_seconds: Option<u64>,
    longest_seconds: Option<u64>,
}

impl WaitFigures {
    fn of(waits: Waits) -> Self {
        Self {
            waits: waits.count,
            gave_up: waits.gave_up,
            refused: waits.refused,
            median_seconds: waits.median.map(Span::secs_ceil),
            p95_seconds: waits.p95.map(Span::secs_ceil),
            longest_seconds: waits.longest.map(Span::secs_ceil),
        }
    }
}

impl WaitingTimes {
    pub(in crate::statistics) fn of(about: AboutFigure, total: Waits, days: &[(u64, Waits)]) -> Self {
        let day = |(day, waits): &(u64, Waits)| WaitsOnDay {
            day: date(*day),
            figures: WaitFigures::of(*waits),
        };
        Self {
            about,
            total: WaitFigures::of(total),
            days: days.iter().map(day).collect(),
        }
    }
}

impl Table for WaitingTimes {
    const NAME: &str = "waiting";

    const COLUMNS: &'static [&'static str] = &[
        "day",
        "waits",
        "gave_up",
        "refused",
        "median_seconds",
        "p95_seconds",
        "longest_seconds",
    ];

    fn rows(&self) -> Vec<Vec<String>> {
        let row = |WaitsOnDay { day, figures }: &WaitsOnDay| {
            let counts = [figures.waits, figures.gave_up, figures.refused].map(|count| count.to_string());
            let times = [figures.median_seconds, figures.p95_seconds, figures.longest_seconds].map(or_none);
            std::iter::once(day.clone()).chain(counts).chain(times).collect()
        };
        self.days.iter().map(row).collect()
    }
}
