//! The checkers of the guarantees, on what clients saw. One file per guarantee; each returns the violations.

mod activations;
mod clock_monotone;
mod exactly_once;
#[cfg(test)]
mod examples;
mod honest_denial;
mod in_order;
mod linearizable;
mod named_seats;
mod never_expired_early;
mod never_oversold;
mod one_seat_per_holder;
mod pool;
mod released_once;
mod standing;
mod terms;

pub use activations::{PermitTerms, Permits, SeenPermit, activations};
pub use clock_monotone::clock_monotone;
pub use exactly_once::exactly_once;
pub use honest_denial::honest_denial;
pub use in_order::in_order;
pub use linearizable::linearizable;
pub use named_seats::{Change, Reply, named_seats};
pub use never_expired_early::never_expired_early;
pub use never_oversold::never_oversold;
pub use one_seat_per_holder::one_seat_per_holder;
pub use pool::{Job, PoolHistory, PoolTerms, Project, SeenPlace, pool};
pub use released_once::released_once;
pub use terms::Guarantees;

use crate::history::History;

/// All violations in the history of one license.
pub fn all(history: &History, terms: &Guarantees) -> Vec<String> {
    let mut broken = Vec::new();
    broken.extend(never_oversold(history, terms));
    broken.extend(never_expired_early(history, terms));
    broken.extend(honest_denial(history, terms));
    broken.extend(one_seat_per_holder(history, terms));
    broken.extend(exactly_once(history));
    broken.extend(released_once(history));
    broken.extend(in_order(history));
    broken.extend(clock_monotone(history));
    broken
}
