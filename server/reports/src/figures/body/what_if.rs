//! The effect of more seats.

use serde::Serialize;
use utoipa::ToSchema;

use super::AboutFigure;
use crate::figures::replay::Replayed;
use crate::figures::report::Table;

/// The effect of more seats.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct WhatIf {
    #[serde(flatten)]
    about: AboutFigure,
    /// Refusals because no seat was free; repeated attempts count once.
    refusals: u64,
    /// How long a refused user is assumed to have kept a seat.
    hold_seconds: u64,
    /// The source of this assumption.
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
    /// Additional seats.
    seats: u32,
    /// Refusals that would have been avoided.
    avoided: u64,
    /// Refusals that would have remained.
    left: u64,
}

impl WhatIf {
    pub(in crate::figures) fn of(about: AboutFigure, found: Replayed) -> Self {
        let item = |(seats, avoided): (u32, u64)| WithMore {
            seats,
            avoided,
            left: found.refusals - avoided,
        };
        Self {
            about,
            refusals: found.refusals,
            hold_seconds: found.hold.secs_ceil(),
            hold_is: found.hold_is,
            items: (1..).zip(found.avoided).map(item).collect(),
        }
    }
}

impl Table for WhatIf {
    const NAME: &str = "what-if";

    const COLUMNS: &'static [&'static str] = &["seats", "avoided", "left", "hold_seconds"];

    fn rows(&self) -> Vec<Vec<String>> {
        let row = |item: &WithMore| {
            vec![
                item.seats.to_string(),
                item.avoided.to_string(),
                item.left.to_string(),
                self.hold_seconds.to_string(),
            ]
        };
        self.items.iter().map(row).collect()
    }

    fn period(&self) -> Option<&AboutFigure> {
        Some(&self.about)
    }
}
