//! Divides a request among the reservations that it may use. A request has several only if the license's rules combine.
//!
//! For example, Rob has a reservation of 1 core, and his host has one of 3. His job of 6 cores takes 1 from the first,
//! 3 from the second, and 2 free cores.
//!
//! With `Counting::Largest`, a request uses only one reservation: the one that leaves the most free. If several are
//! equal, it prefers one that its holder already uses, and then the one with the most unused.

use std::borrow::Cow;
use std::cmp::Reverse;

use crate::sharing::rules::capacity::{Candidate, Capacity, clamp};
use crate::sharing::state::tallies::Bucket;
use crate::sharing::{Counting, Demand, RuleKey};

impl Capacity<'_> {
    /// Returns the demand with its reservations chosen. It does not take the part of a reservation that the blocking
    /// ticket needs.
    pub(crate) fn placed<'d>(&self, candidate: Candidate<'d>, blocking: Option<Candidate<'_>>) -> Cow<'d, Demand> {
        let asked = candidate.demand;
        if !asked.has_choice() {
            return Cow::Borrowed(asked);
        }
        let mut placed = asked.unplaced();
        let charges = asked.charges.iter().enumerate();
        for (place, charge) in charges.filter(|(_, charge)| charge.takes_amount()) {
            let (counter, blocked) = (&charge.counter, self.blocked(blocking, &charge.counter));
            let free_under = |rule: RuleKey| {
                let leaving = self.leaving(candidate).iter().find(|it| Bucket::Rule(rule).counts(it));
                self.unused_of(
                    rule,
                    blocked.covered_by(rule) - leaving.map_or(0, |it| i64::from(it.count)),
                )
            };
            if charge.counting == Counting::Largest {
                let is_used = |rule| !self.held.share(&Bucket::Rule(rule), candidate.holder).is_empty();
                let preference = |rule: &RuleKey| {
                    let mut chosen = charge.clone();
                    chosen.reserve = Some(*rule);
                    let kept = self.growth_of_kept(candidate, &self.resolved(candidate.holder, &chosen), &blocked);
                    (kept, Reverse((is_used(*rule), free_under(*rule))))
                };
                placed.charges[place].reserve = asked.reservations(counter).min_by_key(preference);
                continue;
            }
            let mut left = charge.count;
            for part in placed.charges.iter_mut().filter(|it| it.is_part_of(counter)) {
                part.count = part.reserve.map_or(0, |rule| left.min(clamp(free_under(rule))));
                left -= part.count;
            }
        }
        Cow::Owned(placed)
    }
}
