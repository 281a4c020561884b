//! The exact peak of each hour.

use ledger::time::At;
use serde::Serialize;
use usher_analytics::HOUR_MS;
use usher_analytics::peaks::Peak;
use usher_api::http::time::Timestamp;
use utoipa::ToSchema;

use super::AboutFigure;
use crate::statistics::report::Table;

/// The peaks of a license's hours.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Peaks {
    #[serde(flatten)]
    about: AboutFigure,
    /// The seats for an invoice: the most seats and extra seats of the hours in which the license had started and was
    /// neither expired nor revoked. Overage and other licenses at its site do not count. `null` if the history does not
    /// cover the period.
    #[schema(required)]
    seats_while_valid: Option<u32>,
    /// The hours of the period, without those that lie within a gap.
    items: Vec<PeakHour>,
}

/// One hour of a license.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PeakHour {
    /// The start of the hour.
    hour: Timestamp,
    /// The most seats in use at any moment.
    peak: u32,
    /// The capacity at the end of the hour.
    capacity: u32,
    /// Acquires refused, for any reason.
    refused: u64,
    /// Refusals. Attempts of one holder for the same reason count once if each comes within ten minutes of the previous
    /// one.
    refusals: u64,
}

impl Peaks {
    pub(in crate::statistics) fn of(about: AboutFigure, rows: &[Peak], seats_while_valid: Option<u32>) -> Self {
        let item = |row: &Peak| PeakHour {
            hour: Timestamp(At::from_ms(u64::from(row.hour.get()) * HOUR_MS)),
            peak: row.peak,
            capacity: row.capacity,
            refused: row.refused,
            refusals: row.refusals,
        };
        Self {
            about,
            seats_while_valid,
            items: rows.iter().map(item).collect(),
        }
    }
}

impl Table for Peaks {
    const NAME: &str = "peaks";

    const COLUMNS: &'static [&'static str] = &["hour", "peak", "capacity", "refused", "refusals"];

    fn rows(&self) -> Vec<Vec<String>> {
        let row = |item: &PeakHour| {
            vec![
                item.hour.to_string(),
                item.peak.to_string(),
                item.capacity.to_string(),
                item.refused.to_string(),
                item.refusals.to_string(),
            ]
        };
        self.items.iter().map(row).collect()
    }
}
