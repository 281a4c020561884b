//! The days of a period in a time zone.

use ledger::time::At;

use crate::DAY_MS;
use crate::history::Period;

/// Splits a period into days. Returns each day's number since 1970, and the part of the period on that day.
pub(super) fn days(period: Period, minutes_ahead: i32) -> Vec<(u64, Period)> {
    let ahead_ms = i64::from(minutes_ahead) * 60_000;
    let (mut days, mut from) = (Vec::new(), period.from);
    while from < period.to {
        let day = from.ms().saturating_add_signed(ahead_ms) / DAY_MS;
        let to = At::from_ms(((day + 1) * DAY_MS).saturating_add_signed(-ahead_ms)).min(period.to);
        days.push((day, Period { from, to }));
        from = to;
    }
    days
}
