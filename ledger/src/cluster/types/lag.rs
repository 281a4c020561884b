//! A lag of the cluster clock: it stays behind the system clocks until there is proof that these are right.

use serde::{Deserialize, Serialize};

use crate::time::{At, Span};

/// The cluster clock is far behind the system clocks, as after a long outage without a time server.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockLag {
    /// The start of the lag. If the system clocks are right, everything since then was dated too early.
    pub since: At,
}

impl ClockLag {
    /// A longer gap between two entries counts as a step of the clock, whatever command the entry contains.
    pub const PAUSE_MAX: Span = Span::from_secs(3_600);
}
