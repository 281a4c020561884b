//! Seats that were never needed.

use serde::Serialize;
use usher_analytics::HOUR_MS;
use usher_analytics::duration::Durations;
use utoipa::ToSchema;

use super::{AboutFigure, or_none, rounded};
use crate::statistics::report::Table;

/// Seats in use compared with the capacity. If the period has no history, `from` equals `to` and every statistic is
/// `null`.
#[derive(Debug, Serialize, ToSchema)]
#[allow(clippy::struct_field_names, reason = "these are the names in the API")]
pub(crate) struct Idle {
    #[serde(flatten)]
    about: AboutFigure,
    /// The capacity at the end of the period.
    capacity: u32,
    /// The most seats in use at any moment.
    max: Option<u32>,
    /// The smallest number of seats that was sufficient for 95 % of the time.
    p95: Option<u32>,
    /// Average of seats in use, weighted by time.
    mean: Option<f64>,
    /// Seats that were never needed.
    idle_at_max: Option<u32>,
    /// Seats that were not needed for 95 % of the time.
    idle_at_p95: Option<u32>,
    /// The share of the time in which all seats were in use, from 0 to 1.
    full_share: Option<f64>,
    /// The seat-hours that paused applications gave back before they resumed. Omitted if there are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    paused_seat_hours: Option<f64>,
}

impl Idle {
    pub(in crate::statistics) fn of(about: AboutFigure, found: &Durations, paused_ms: u64) -> Self {
        let total_ms = found.total_ms();
        let is_known = total_ms > 0;
        let (max, p95) = (found.max, found.enough_for(95));
        let idle_at = |seats: u32| found.capacity.saturating_sub(seats);
        Self {
            about,
            capacity: found.capacity,
            max: is_known.then_some(max),
            p95: is_known.then_some(p95),
            mean: is_known.then(|| rounded(found.mean())),
            idle_at_max: is_known.then(|| idle_at(max)),
            idle_at_p95: is_known.then(|| idle_at(p95)),
            full_share: is_known.then(|| rounded(found.full_ms as f64 / total_ms as f64)),
            paused_seat_hours: (paused_ms > 0).then(|| rounded(paused_ms as f64 / HOUR_MS as f64)),
        }
    }
}

impl Table for Idle {
    const NAME: &str = "idle";

    const COLUMNS: &'static [&'static str] = &[
        "capacity",
        "max",
        "p95",
        "mean",
        "idle_at_max",
        "idle_at_p95",
        "full_share",
    ];

    fn rows(&self) -> Vec<Vec<String>> {
        vec![vec![
            self.capacity.to_string(),
            or_none(self.max),
            or_none(self.p95),
            or_none(self.mean),
            or_none(self.idle_at_max),
            or_none(self.idle_at_p95),
            or_none(self.full_share),
        ]]
    }

    fn period(&self) -> Option<&AboutFigure> {
        Some(&self.about)
    }
}
