//! How many seats a license has. Nothing else calculates a license's seats.

use crate::catalogue::PlanTerms;

/// The parts of a license's seat limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SeatLimit {
    /// The license's own number of seats, or else its plan's.
    pub regular: u32,
    /// The extra seats, which the license has until a date.
    pub extra: u32,
    /// The seats that may be used beyond the regular and extra seats.
    pub overage: u32,
}

impl SeatLimit {
    /// The limit of a license of this plan.
    pub fn new(plan: &PlanTerms, own: Option<u32>, extra: u32) -> Self {
        Self {
            regular: own.unwrap_or(plan.seats),
            extra,
            overage: plan.overage_max,
        }
    }

    /// The seats that the customer has: regular and extra seats.
    pub const fn seats(self) -> u32 {
        self.regular.saturating_add(self.extra)
    }

    /// The maximum number of seats in use: the seats and the overage.
    pub const fn total(self) -> u32 {
        self.seats().saturating_add(self.overage)
    }
}
