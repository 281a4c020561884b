//! How much of a node's room for sessions one license may still fill.
//!
//! A license may store at most a multiple of the room that is still free, as a port may in the shared buffer of a network
//! switch. A single license can thus use most of the room, and the largest ones always stop before it is full.

use licensing::id::LicenseId;
use licensing::ledger::Ledger;

/// A license may store this many times the free room.
const TIMES_FREE: u64 = 8;

/// What an owner may still store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Room {
    /// How many more sessions.
    pub left: u64,
    /// Whether less than a fifth of its part is left.
    pub(crate) is_short: bool,
}

impl Room {
    /// No bound.
    pub const AMPLE: Self = Self {
        left: u64::MAX,
        is_short: false,
    };

    /// The room of a license on a node for `max` sessions. A stored refusal takes as much memory as a session.
    pub fn of_license(ledger: &Ledger, license: LicenseId, max: u64) -> Self {
        // Stored results do not name their license, so its refusals of this hour stand in for them.
        let refused = ledger
            .usage_open(license)
            .map_or(0, |hour| hour.refusals.values().sum());
        let own_results = ledger.results_stored().min(refused);
        // The results of a large import must not leave the licenses without room.
        let results = ledger.results_stored().min(max / 2).max(own_results);
        let own = ledger.sessions_stored_of(license) + own_results;
        Self::of(own, ledger.sessions_stored() + results, max)
    }

    /// The same room for refusals. They stop first, so that they never take the room of the license's sessions.
    #[must_use]
    pub const fn for_refusals(self) -> Self {
        let left = if self.is_short { 0 } else { self.left };
        Self { left, ..self }
    }

    const fn of(own: u64, all: u64, max: u64) -> Self {
        let free = max.saturating_sub(all);
        let left = free.saturating_mul(TIMES_FREE).saturating_sub(own) / (TIMES_FREE + 1);
        Self {
            left,
            is_short: left < own / 4,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn licenses_that_take_all_they_can_leave_room_for_a_small_one() {
        const MAX: u64 = 100_000;
        for (licenses, all_expected) in [(1, 88_888), (10, 98_765), (100, 99_875)] {
            let (mut stored, mut all) = (vec![0; licenses], 0);
            while stored.iter().any(|own| Room::of(*own, all, MAX).left > 0) {
                for own in &mut stored {
                    let taken = Room::of(*own, all, MAX).left.min(1);
                    (*own, all) = (*own + taken, all + taken);
                }
            }
            assert!(all.abs_diff(all_expected) <= 2, "{licenses} licenses store {all}");
            let small = Room::of(20, all, MAX);
            assert!(small.left > 100 && !small.is_short, "{small:?}");
        }
    }
}
