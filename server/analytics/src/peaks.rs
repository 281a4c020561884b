//! The peak of each hour, with the capacity and the refusals.

use ledger::time::{At, Hour};

use crate::HOUR_MS;
use crate::history::{History, Period, What};
use crate::retries::fold_events;

/// The usage of a license in one hour.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[allow(clippy::struct_field_names, reason = "`peak` is the name of the figure")]
pub struct Peak {
    pub hour: Hour,
    /// The maximum number of seats held at any moment of the hour, including those held since the hour before.
    pub peak: u32,
    /// The seat limit at the end of the hour.
    pub capacity: u32,
    /// Acquires refused for any reason.
    pub refused: u64,
    /// Like `refused`, but without retries. A holder's repeated refusals within ten minutes count once, in the hour of
    /// the first refusal.
    pub refusals: u64,
}

/// Returns the usage in each hour of a history, in order. Hours that lie within a gap are left out.
pub fn peaks(history: &History) -> Vec<Peak> {
    let first = Hour::of(history.period.from).get();
    let behind = history.period.to.ms().div_ceil(HOUR_MS);
    let behind = u32::try_from(behind).unwrap_or(u32::MAX).max(first);
    let mut hours: Vec<Peak> = (first..behind)
        .map(|hour| Peak {
            hour: Hour::new(hour),
            peak: 0,
            capacity: 0,
            refused: 0,
            refusals: 0,
        })
        .collect();
    let place = |at: At| (Hour::of(at).get().saturating_sub(first)) as usize;
    for (from, to, step) in history.stretches() {
        // The state at the start of an hour counts for that hour, even if it changes at the same moment.
        for hour in hours.iter_mut().take(place(to) + 1).skip(place(from)) {
            hour.peak = hour.peak.max(step.in_use);
            hour.capacity = step.limit;
        }
    }
    for event in &history.events {
        match (event.what, hours.get_mut(place(event.at))) {
            (What::Refused(..), Some(hour)) => hour.refused += 1,
            (What::AtSite { refused, .. }, Some(hour)) => hour.refused += u64::from(refused),
            _ => {}
        }
    }
    for row in fold_events(history) {
        if let Some(hour) = hours.get_mut(place(row.first)) {
            hour.refusals += 1;
        }
    }
    let is_lost = |hour: Hour, gap: &Period| Hour::of(gap.from) < hour && hour < Hour::of(gap.to);
    hours.retain(|row| !history.gaps.iter().any(|gap| is_lost(row.hour, gap)));
    hours
}
