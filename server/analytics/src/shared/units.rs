//! The daily use of each unit, compared with the amount that the license has.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::time::At;

use super::Sharing;
use super::days::days;
use super::tally::Tally;
use crate::history::History;
use crate::retries::is_retry;

/// The use of one unit on one day.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct UnitDay {
    /// The day's number since 1970.
    pub day: u64,
    /// The highest use at any moment, however short.
    pub peak: u64,
    /// The sum of the use over each millisecond.
    pub used_ms: u128,
    /// The milliseconds of the day that belong to the period.
    pub ms: u64,
    /// The license's amount of the unit at the end of the day; `None` if it is not known.
    pub amount: Option<u32>,
    /// Refusals because too little of the unit was free, with retries counted once.
    pub refusals: u64,
}

/// The average use over `days`, weighted by time.
pub fn mean(days: &[UnitDay]) -> f64 {
    let (used_ms, ms) = days
        .iter()
        .fold((0, 0), |(used_ms, ms), day| (used_ms + day.used_ms, ms + day.ms));
    used_ms as f64 / ms.max(1) as f64
}

/// Returns the daily use of each unit that the license had, or that requests used or lacked in the period.
pub fn units(history: &History, sharing: &Sharing, minutes_ahead: i32) -> BTreeMap<Arc<str>, Vec<UnitDay>> {
    let mut found: BTreeMap<Arc<str>, Vec<UnitDay>> = BTreeMap::new();
    let (mut tally, mut events) = (Tally::opening(history, sharing), history.events.iter().peekable());
    let (mut shortfalls, mut refused_at) = (sharing.shortfalls.iter().peekable(), BTreeMap::new());
    for (day, part) in days(history.period, minutes_ahead) {
        let opening = |unit: &Arc<str>| {
            let row = UnitDay {
                day,
                peak: tally.used(unit),
                ms: part.to.since(part.from).ms(),
                amount: sharing.amounts.at(unit, At::from_ms(part.to.ms() - 1)),
                ..UnitDay::default()
            };
            (
                Arc::clone(unit),
                Counting {
                    row,
                    used: row.peak,
                    since: part.from,
                },
            )
        };
        let mut rows: BTreeMap<_, _> = sharing.amounts.units().map(opening).collect();
        while let Some(event) = events.next_if(|event| event.at < part.to) {
            let changed = tally.take(event).into_iter().flat_map(|(no, _)| sharing.costs(no));
            for cost in changed {
                if let Some(row) = rows.get_mut(cost.counter) {
                    row.step(event.at, tally.used(cost.counter));
                }
            }
        }
        while let Some(((at, holder), shortfall)) = shortfalls.next_if(|((at, _), _)| *at < part.to) {
            let before = refused_at.insert((holder, &shortfall.counter), *at);
            if let Some(counting) = rows.get_mut(shortfall.counter.name()) {
                counting.row.refusals += u64::from(before.is_none_or(|before| !is_retry(before, *at)));
            }
        }
        for (unit, mut counting) in rows {
            counting.step(part.to, 0);
            found.entry(unit).or_default().push(counting.row);
        }
    }
    found.retain(|_, days| {
        days.iter()
            .any(|day| day.peak > 0 || day.refusals > 0 || day.amount > Some(0))
    });
    found
}

/// Returns the changes in each unit's use. The first change is the use at the start of the period. The changes of
/// several licenses can be added up.
pub fn changes(history: &History, sharing: &Sharing) -> BTreeMap<Arc<str>, Vec<(At, i64)>> {
    let mut tally = Tally::opening(history, sharing);
    let used = |tally: &Tally<'_>, unit: &str| i64::try_from(tally.used(unit)).unwrap_or(i64::MAX);
    let opening = |unit: &Arc<str>| {
        let used = used(&tally, unit);
        (Arc::clone(unit), (used, vec![(history.period.from, used)]))
    };
    let mut found: BTreeMap<_, _> = sharing.amounts.units().map(opening).collect();
    for event in &history.events {
        for cost in tally.take(event).into_iter().flat_map(|(no, _)| sharing.costs(no)) {
            if let Some((before, changes)) = found.get_mut(cost.counter) {
                let now = used(&tally, cost.counter);
                changes.push((event.at, now - std::mem::replace(before, now)));
            }
        }
    }
    found.into_iter().map(|(unit, (_, changes))| (unit, changes)).collect()
}

/// The totals of a day while its events are being counted.
struct Counting {
    row: UnitDay,
    used: u64,
    since: At,
}

impl Counting {
    fn step(&mut self, at: At, used: u64) {
        self.row.used_ms += u128::from(self.used) * u128::from(at.since(self.since).ms());
        self.row.peak = self.row.peak.max(used);
        (self.used, self.since) = (used, at.max(self.since));
    }
}
