//! The time in which the cluster clock waits for proof that the system clocks are right.

use serde::{Deserialize, Serialize};

use crate::time::{At, Span};

/// The cluster clock is far behind the system clocks, as after a long outage without a time server.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockLag {
    /// What began at this time or later was dated too early, if the system clocks are right.
    pub since: At,
}

impl ClockLag {
    /// More time between two entries is a step of the clock, whichever command comes with it.
    pub const PAUSE_MAX: Span = Span::from_secs(3_600);
}
