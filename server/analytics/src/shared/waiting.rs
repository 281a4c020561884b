//! How long requests waited in the queue. A wait counts on the day on which it ended.

use ledger::sharing::Departure;
use ledger::time::Span;

use super::days::days;
use super::{Sharing, WaitEnd};
use crate::history::Period;

/// Statistics of the waits that ended in a period. The durations cover all these waits, whatever their outcome, and
/// are `None` if there were no waits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Waits {
    pub count: usize,
    /// The number of waits whose client gave up or stopped polling.
    pub gave_up: usize,
    /// The number of waits that ended because the license changed and could no longer serve them.
    pub refused: usize,
    pub median: Option<Span>,
    /// The 95th percentile of the waits' durations.
    pub p95: Option<Span>,
    pub longest: Option<Span>,
}

/// The waits that ended in a period.
pub fn waits(sharing: &Sharing, period: Period) -> Waits {
    // Waits are recorded when they end, so they are sorted by their end.
    let [first, behind] = [period.from, period.to].map(|at| sharing.waits.partition_point(|wait| wait.to < at));
    let ended = || {
        sharing
            .waits
            .iter()
            .take(behind)
            .skip(first)
            .filter(|wait| wait.end != WaitEnd::Later)
    };
    let left = |cause| ended().filter(|wait| wait.end == WaitEnd::Left(cause)).count();
    let mut lengths: Vec<Span> = ended().map(|wait| wait.to.since(wait.from)).collect();
    lengths.sort_unstable();
    let within = |percent: usize| {
        lengths
            .get((lengths.len() * percent).div_ceil(100).checked_sub(1)?)
            .copied()
    };
    Waits {
        count: lengths.len(),
        gave_up: left(Departure::GaveUp) + left(Departure::Lapsed),
        refused: left(Departure::Refused) + left(Departure::Ended),
        median: within(50),
        p95: within(95),
        longest: within(100),
    }
}

/// Returns [`waits`] for each day of the period, with the day's number since 1970.
pub fn waits_by_day(sharing: &Sharing, period: Period, minutes_ahead: i32) -> Vec<(u64, Waits)> {
    let days = days(period, minutes_ahead).into_iter();
    days.map(|(day, part)| (day, waits(sharing, part))).collect()
}
