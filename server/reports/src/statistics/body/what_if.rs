//! The effect of more seats.

use ledger::sharing::Counter;
use serde::Serialize;
use usher_analytics::shared::what_if::Requests;
use utoipa::ToSchema;

use super::AboutFigure;
use crate::statistics::replay::Replayed;
use crate::statistics::report::Table;

/// The effect of more seats.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct WhatIf {
    #[serde(flatten)]
    about: AboutFigure,
    /// The unit that is added. Missing for seats.
    #[serde(skip_serializing_if = "Option::is_none")]
    unit: Option<String>,
    /// Refusals because no seat, or not enough of the unit, was free; repeated attempts count once.
    refusals: u64,
    /// Requests that waited in the queue because no seat, or not enough of the unit, was free. Omitted if there were
    /// none.
    #[serde(skip_serializing_if = "Option::is_none")]
    waits: Option<u64>,
    /// How long a refused user is assumed to have kept a seat.
    hold_seconds: u64,
    /// Where `hold_seconds` comes from.
    hold_is: HoldIs,
    /// A row for each number of additional seats.
    items: Vec<WithMore>,
}

/// The source of the assumed duration.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum HoldIs {
    /// The value in the request.
    Given,
    /// The median duration of the sessions that ended in the period.
    Median,
    /// An hour, because no session ended in the period.
    Assumed,
}

/// The effect of a number of additional seats.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct WithMore {
    /// Additional seats, or the additional amount of the unit.
    seats: u32,
    /// Refusals that would have been avoided.
    avoided: u64,
    /// Refusals that would have remained.
    left: u64,
    /// Waits that would have been avoided. Missing if there were no waits.
    #[serde(skip_serializing_if = "Option::is_none")]
    waits_avoided: Option<u64>,
}

impl WhatIf {
    pub(in crate::statistics) fn of(about: AboutFigure, found: Replayed) -> Self {
        let waits = Some(found.short.waits).filter(|waits| *waits > 0);
        let item = |(seats, avoided): (u32, Requests)| WithMore {
            seats,
            avoided: avoided.refusals,
            left: found.short.refusals - avoided.refusals,
            waits_avoided: waits.map(|_| avoided.waits),
        };
        Self {
            about,
            unit: (found.counter != Counter::Seats).then(|| found.counter.to_string()),
            refusals: found.short.refusals,
            waits,
            hold_seconds: found.hold.secs_ceil(),
            hold_is: found.hold_is,
            items: found.avoided.into_iter().map(item).collect(),
        }
    }
}

impl Table for WhatIf {
    const NAME: &str = "what-if";

    const COLUMNS: &'static [&'static str] = &["seats", "avoided", "left", "hold_seconds"];

    fn columns(&self) -> Vec<String> {
        let first = self.unit.as_deref().unwrap_or(Self::COLUMNS[0]);
        let names = [first].into_iter().chain(Self::COLUMNS[1..].iter().copied());
        names
            .chain(self.waits.map(|_| "waits_avoided"))
            .map(str::to_owned)
            .collect()
    }

    fn rows(&self) -> Vec<Vec<String>> {
        let row = |item: &WithMore| {
            let numbers = [item.seats.into(), item.avoided, item.left, self.hold_seconds].into_iter();
            numbers
                .chain(item.waits_avoided)
                .map(|number| number.to_string())
                .collect()
        };
        self.items.iter().map(row).collect()
    }

    fn period(&self) -> Option<&AboutFigure> {
        Some(&self.about)
    }
}
