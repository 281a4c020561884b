//! Usage by hour of the week.

use ledger::time::At;

use crate::history::History;
use crate::retries::fold_events;
use crate::{DAY_MS, HOUR_MS};

/// Hours of a week.
const CELLS: usize = 7 * 24;

/// Weeks begin on Monday; 1970 began on a Thursday.
const EPOCH_WEEKDAY: u64 = 3;

/// One hour of the week.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Cell {
    /// The sum of the seats in use over each millisecond of this hour.
    seat_ms: u128,
    /// How many milliseconds of the period fall into this hour of the week.
    pub ms: u64,
    /// The maximum number of seats at any moment.
    pub peak: u32,
    /// Refusals, with retries counted once.
    pub refusals: u64,
}

impl Cell {
    /// Average seats in use, weighted by time; `None` if the period does not include this hour.
    pub fn mean(self) -> Option<f64> {
        (self.ms > 0).then(|| self.seat_ms as f64 / self.ms as f64)
    }
}

/// The hours of the week from Monday 0:00, in a time zone that is `minutes_ahead` of UTC.
pub fn heat(history: &History, minutes_ahead: i32) -> Vec<Cell> {
    let mut cells = vec![Cell::default(); CELLS];
    for (from, to, step) in history.stretches() {
        let (mut at, end) = (local_ms(from, minutes_ahead), local_ms(to, minutes_ahead));
        let cell = &mut cells[hour_of_week(at)];
        cell.peak = cell.peak.max(step.in_use);
        while at < end {
            let next = (at / HOUR_MS + 1) * HOUR_MS;
            let ms = next.min(end) - at;
            let cell = &mut cells[hour_of_week(at)];
            cell.seat_ms += u128::from(step.in_use) * u128::from(ms);
            cell.ms += ms;
            cell.peak = cell.peak.max(step.in_use);
            at = next;
        }
    }
    for row in fold_events(history) {
        cells[hour_of_week(local_ms(row.first, minutes_ahead))].refusals += 1;
    }
    cells
}

fn local_ms(at: At, minutes_ahead: i32) -> u64 {
    at.ms().saturating_add_signed(i64::from(minutes_ahead) * 60_000)
}

fn hour_of_week(local_ms: u64) -> usize {
    let day = (local_ms / DAY_MS + EPOCH_WEEKDAY) % 7;
    let hour = local_ms % DAY_MS / HOUR_MS;
    usize::try_from(day * 24 + hour).expect("a week has 168 hours")
}
