//! How much of a node's memory one license may still fill.
//!
//! A license may store at most a multiple of the memory that is still free, like a port in the shared buffer of a
//! network switch. The licenses that store the most per seat are therefore limited first, and always before the memory
//! is full.

use ledger::id::LicenseId;
use ledger::{Ledger, RESULT_BYTES};

/// The memory of a typical live session. Settings and metrics use this as their unit of capacity.
pub const SESSION_BYTES: u64 = 768;

/// A license may store up to this many times the free space.
const TIMES_FREE: u64 = 8;

/// The memory allowance per seat. What a license stores beyond its allowance may not exceed the free space.
const SEAT_BYTES: u64 = 4 * SESSION_BYTES;

/// The rows of all trials together may use 1/`TRIALS_DIVISOR` of the capacity, and their sessions a quarter of that.
const TRIALS_DIVISOR: u64 = 8;

/// A license counts as small if it stores less than 1/`SMALL_DIVISOR` of the capacity, and at most `SEAT_BYTES` for
/// each seat.
const SMALL_DIVISOR: u64 = 100;

/// A node's capacity for the data of all licenses, in bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Space {
    pub size: u64,
    /// The bytes that all licenses store.
    pub stored: u64,
    /// The unused capacity, or the spare memory of the fullest node if that is less.
    pub free: u64,
}

impl Space {
    /// Calculates the capacity and its use. `spare` is the spare memory of the fullest node, if known.
    pub fn of(ledger: &Ledger, sessions_max: u64, spare: Option<u64>) -> Self {
        let (size, stored) = (sessions_max * SESSION_BYTES, ledger.stored_bytes());
        // Count the stored results of calls for at most half of the capacity, so that a large import cannot use all of
        // it.
        let results = (ledger.results_stored() * RESULT_BYTES).min(size / 2);
        let free = size.saturating_sub(stored + results).min(spare.unwrap_or(u64::MAX));
        Self { size, stored, free }
    }

    /// Returns the quota of all trials together, and how much of it they use, in bytes.
    pub fn of_trials(self, ledger: &Ledger) -> (u64, u64) {
        let stored = ledger.trial_licenses().map(|license| ledger.stored_bytes_of(license));
        (self.size / TRIALS_DIVISOR, stored.sum())
    }
}

/// The number of seats from which a license's budgets and quota are calculated. It is 0 for a trial, whose seat limit
/// only caps the number of stored trials.
pub fn seats_of(ledger: &Ledger, license: LicenseId) -> Option<u64> {
    let limit = ledger.seats(license)?.limit;
    Some(if ledger.is_trial(license) { 0 } else { limit.into() })
}

/// The bytes that a license stores beyond the allowance for its seats.
pub const fn beyond_seats(stored: u64, seats: u64) -> u64 {
    stored.saturating_sub((seats + super::SEATS_ADDED) * SEAT_BYTES)
}

/// How much more a license, or all trials together, may store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Quota {
    /// The remaining quota, in typical sessions.
    pub left: u64,
    /// Whether less than a fifth of the quota is left.
    pub(crate) is_short: bool,
    /// Whether the owner stores little. If such an owner has no quota left, the error must blame the full node, not the
    /// owner.
    pub is_small: bool,
}

impl Quota {
    /// An unlimited quota.
    pub const AMPLE: Self = Self {
        left: u64::MAX,
        is_short: false,
        is_small: false,
    };

    /// The remaining quota of a license with these seats.
    pub fn of_license(ledger: &Ledger, license: LicenseId, seats: u64, space: Space) -> Self {
        // Stored results do not name their license, so estimate this license's share from its refusals in the current
        // hour.
        let refused = ledger
            .usage_open(license)
            .map_or(0, |hour| hour.refusals.values().sum());
        let own = ledger.stored_bytes_of(license) + ledger.results_stored().min(refused) * RESULT_BYTES;
        Self {
            is_small: own < space.size / SMALL_DIVISOR && beyond_seats(own, seats) == 0,
            ..Self::of(own, seats, space.free)
        }
    }

    /// The remaining quota for adding a trial's row, a session of a trial, or both. Rows and sessions are limited
    /// separately, so running trials still get sessions when the rows have used their whole quota.
    pub fn of_trials(ledger: &Ledger, adds_row: bool, adds_session: bool, space: Space) -> Self {
        let (share, stored) = space.of_trials(ledger);
        let mut left = space.free / 2;
        if adds_row {
            left = left.min(share.saturating_sub(stored));
        }
        if adds_session {
            let sessions = ledger.trial_licenses().map(|license| ledger.session_bytes_of(license));
            left = left.min((share / 4).saturating_sub(sessions.sum()));
        }
        Self {
            left: left / SESSION_BYTES,
            is_short: left < share / 20,
            is_small: false,
        }
    }

    /// The quota for recording refusals. It is 0 as soon as the license's quota is low, so that refusals never take the
    /// memory that sessions need.
    #[must_use]
    pub const fn for_refusals(self) -> Self {
        let left = if self.is_short { 0 } else { self.left };
        Self { left, ..self }
    }

    fn of(own: u64, seats: u64, free: u64) -> Self {
        let in_all = free.saturating_mul(TIMES_FREE).saturating_sub(own) / (TIMES_FREE + 1);
        let left = match beyond_seats(own, seats) {
            0 => in_all,
            beyond => in_all.min(free.saturating_sub(beyond) / 2),
        };
        Self {
            left: left / SESSION_BYTES,
            is_short: left < own / 4,
            is_small: false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SIZE: u64 = 100_000 * SESSION_BYTES;

    /// Lets licenses with these seats add sessions in turn until their quotas are used up. Returns each license's
    /// sessions.
    fn fill(seats: &[u64]) -> Vec<u64> {
        let (mut stored, mut all) = (vec![0; seats.len()], 0);
        loop {
            let before = all;
            for (own, seats) in stored.iter_mut().zip(seats) {
                let taken = Quota::of(*own, *seats, SIZE - all).left.min(1) * SESSION_BYTES;
                (*own, all) = (*own + taken, all + taken);
            }
            if all == before {
                let small = Quota::of(20 * SESSION_BYTES, 5, SIZE - all);
                assert!(small.left > 100 && !small.is_short, "{small:?}");
                return stored.into_iter().map(|own| own / SESSION_BYTES).collect();
            }
        }
    }

    #[test]
    fn greedy_licenses_leave_quota_for_a_small_license() {
        for (seats, licenses, percent) in [(25, 1, 50), (25, 100, 99), (1_000_000, 1, 88), (1_000_000, 10, 98)] {
            let all: u64 = fill(&vec![seats; licenses]).iter().sum();
            assert_eq!(all / 1_000, percent, "{licenses} with {seats} seats");
        }
    }

    #[test]
    fn license_that_stores_most_per_seat_is_limited_first() {
        let free = 10_000 * SESSION_BYTES;
        assert_eq!(Quota::of(20_000 * SESSION_BYTES, 25, free).left, 0);
        assert!(Quota::of(60_000 * SESSION_BYTES, 60_000, free).left > 2_000);
    }
}
