//! The terms of the license, as far as the checkers need them.

use crate::history::Us;

/// The terms that the clients of a run can rely on.
#[derive(Debug, Clone, Copy)]
pub struct Guarantees {
    /// The seats of the license, including overage.
    pub seats: usize,
    /// How long a session lasts without a heartbeat, in session time.
    pub ttl: Us,
}

impl Guarantees {
    /// How long a session certainly lasts, in true time. The leader's clock may drift by 0.05 % and is corrected by at
    /// most 0.1 %.
    pub(super) fn lives(&self) -> Us {
        self.ttl - self.ttl / 500
    }
}
