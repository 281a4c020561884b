//! Limits that keep one customer from harming another, as docs/operate/limits.md describes them.
//!
//! Each node applies the limits locally before it proposes a command, so the ledger's rules do not depend on them.
//! `budget` limits rates, and `quota` limits a license's memory. `work`, `streams`, `long_polls`, `turns` and `buffers`
//! limit concurrency, and `tally` counts the limited calls. `memory` and `disk` protect the node itself.

pub mod budget;
pub mod buffers;
mod callers;
pub mod disk;
pub mod long_polls;
pub mod memory;
pub mod quota;
pub mod streams;
pub mod tally;
pub mod turns;
pub mod work;

use ledger::time::Span;

pub use callers::ApiLimits;

/// Budgets and quotas are calculated as if a license had this many more seats, so that a small license can be used
/// often.
const SEATS_ADDED: u64 = 10;

/// The budgets for refusals and changes grow by one for each seat, up to this many seats.
const SEATS_COUNTED_MAX: u64 = 10_000;

/// The permit checks per hour that one activation may make in addition to those that its plan schedules.
const CHECKS_PER_HOUR: u64 = 60;

/// What one customer or license may use of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CustomerLimits {
    /// The base budget of recorded refusals per license. Each seat adds one.
    pub refusals_per_hour: u64,
    /// The budget of new sessions for each seat of a license.
    pub sessions_per_seat_hour: u64,
    /// The upper bound on a license's budget of new sessions.
    pub sessions_per_hour_max: u64,
    /// The capacity for the data of all licenses, in typical sessions.
    pub sessions_stored_max: u64,
    /// The base budget of changes and sign-ins per customer. Each seat adds one.
    pub changes_per_hour: u64,
    /// The maximum number of streams that a customer's members may have open.
    pub streams_per_customer: u64,
}

impl Default for CustomerLimits {
    fn default() -> Self {
        Self {
            refusals_per_hour: 600,
            sessions_per_seat_hour: 360,
            sessions_per_hour_max: 360_000,
            sessions_stored_max: 10_000_000,
            changes_per_hour: 600,
            streams_per_customer: 32,
        }
    }
}

impl CustomerLimits {
    /// The recorded refusals per hour of a license with these seats.
    pub fn refusals(&self, seats: u64) -> u64 {
        self.refusals_per_hour + seats.min(SEATS_COUNTED_MAX)
    }

    /// The new sessions per hour of a license with these seats. It is at least one per seat, even above the upper
    /// bound, so that every seat that was sold can be used.
    pub fn sessions(&self, seats: u64) -> u64 {
        let grown = self.sessions_per_seat_hour.saturating_mul(seats + SEATS_ADDED);
        grown.min(self.sessions_per_hour_max).max(seats)
    }

    /// The checks per hour of an activation whose plan schedules one check per `pause`. It allows ten times that rate,
    /// because several programs may share an activation.
    pub fn checks(pause: Span) -> u64 {
        CHECKS_PER_HOUR + 10 * 3_600_000 / pause.ms().max(1)
    }

    /// How many changes per hour a customer with this many seats may make.
    pub fn changes(&self, seats: u64) -> u64 {
        self.changes_per_hour + seats.min(SEATS_COUNTED_MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_budget_for_sessions_grows_with_the_seats_up_to_a_ceiling() {
        let limits = CustomerLimits::default();
        let budgets = [0, 5, 64, 5_000, 1_000_000].map(|seats| limits.sessions(seats));
        assert_eq!(budgets, [3_600, 5_400, 26_640, 360_000, 1_000_000]);
    }
}
