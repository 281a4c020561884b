//! The settings of a license's rules by which seats come back without an administrator, or leave without one.

use serde::{Deserialize, Serialize};

use crate::time::Span;

/// The longest idle time.
pub const IDLE_MAX: Span = Span::from_secs(30 * 86_400);

/// The most seats that rules can let users borrow themselves.
pub const SELF_BORROW_MAX: u32 = 1_000;

/// What a license's rules say about idle applications, and about loans that users take themselves.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatRules {
    /// The shortest idle time. It can only lengthen that of the plan: a paused application may work offline, so a short
    /// time would let many users share one seat.
    pub idle: Span,
    /// Whether applications keep their seats while they are idle, whatever the plan says.
    pub never_pauses: bool,
    /// How many seats users may borrow themselves.
    pub self_borrow: u32,
}

impl SeatRules {
    /// The idle time of a license whose plan has this one.
    pub fn idle_time(self, of_plan: Span) -> Option<Span> {
        (!self.never_pauses).then(|| of_plan.max(self.idle))
    }
}
