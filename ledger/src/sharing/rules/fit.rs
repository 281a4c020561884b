//! Decides whether a demand fits. Either all its charges fit, or the demand is rejected.
//!
//! A charge fits if neither the used nor the committed amount rises above the license's amount, and no use under a rule
//! rises above that rule's maximum. The amount that is kept free for the blocking ticket is committed but not used, so
//! it never keeps a request from its own reservation. It also counts under the maxima that the ticket matches.

use std::borrow::Cow;

use crate::id::HolderKey;
use crate::outcome::Rejection;
use crate::sharing::rules::capacity::{Blocked, ByCounter, Candidate, Capacity, clamp, reserved_parts};
use crate::sharing::state::rulebooks::Limit;
use crate::sharing::state::tallies::Bucket;
use crate::sharing::{Charge, Counter, Counting, Demand};

impl Capacity<'_> {
    /// Checks that a candidate fits while leaving what the blocking ticket needs. Returns its demand with its
    /// reservations chosen.
    pub(crate) fn fit<'d>(
        &self,
        candidate: Candidate<'d>,
        blocking: Option<Candidate<'_>>,
    ) -> Result<Cow<'d, Demand>, Rejection> {
        let placed = self.placed(candidate, blocking);
        self.check(candidate.with(&placed), blocking)?;
        Ok(placed)
    }

    /// Rejects a candidate that does not fit with the reservations that it has chosen. If both a rule's maximum and the
    /// license's amount are exceeded, the maximum is reported.
    pub(crate) fn check(&self, candidate: Candidate<'_>, blocking: Option<Candidate<'_>>) -> Result<(), Rejection> {
        let charges = || candidate.demand.charges.iter();
        charges().try_for_each(|charge| self.check_maxima(candidate, charge, blocking))?;
        charges().filter(|charge| charge.takes_amount()).try_for_each(|charge| {
            let blocked = self.blocked(blocking, &charge.counter);
            self.check_amount(candidate, &self.resolved(candidate.holder, charge), &blocked)
        })
    }

    /// Rejects a new holder if all available seats are set aside for tickets. The limit of offline apps and a site's
    /// grant can make fewer seats available than the license has.
    pub(crate) fn check_seats_left(&self, holder: HolderKey) -> Result<(), Rejection> {
        let (ledger, seats) = (self.ledger, Bucket::Total(Counter::Seats));
        let (amount, in_use) = (self.amount(&Counter::Seats), self.held(&seats));
        let set_aside = self.used(&seats) - in_use;
        let left = || {
            ledger.free_seats(
                self.terms,
                Some(ledger.place_of_holder(self.terms.license.id, holder).offline_app),
            )
        };
        if set_aside == 0 || self.is_seated(holder) || set_aside < left().into() {
            return Ok(());
        }
        Err(Rejection::UnitLimitReached {
            counter: Counter::Seats,
            wanted: 1,
            limit: clamp(amount),
            in_use: clamp(in_use),
            kept: clamp(amount - in_use),
        })
    }

    /// A cheap check for the tickets of a long queue. Returns true if the candidate certainly does not fit; otherwise
    /// only [`Self::fit`] can decide. `free` caches the free amounts for this blocking ticket.
    pub(crate) fn lacks(&self, free: &ByCounter, candidate: Candidate<'_>, blocking: Option<Candidate<'_>>) -> bool {
        let counts_in_full = |charge: &Charge| match (&charge.counter, charge.counting) {
            (_, Counting::Sum) => true,
            (Counter::Seats, _) => !self.is_seated(candidate.holder),
            (unit, _) => self
                .held
                .share(&Bucket::Total(unit.clone()), candidate.holder)
                .is_empty(),
        };
        let is_short = |charge: &Charge| {
            let counter = &charge.counter;
            let missing = i64::from(charge.count) - free.get(counter, || self.free(counter, blocking));
            let reserved = candidate
                .demand
                .reservations(counter)
                .map(|rule| self.unused_of(rule, 0));
            missing > 0 && missing > reserved.sum() && counts_in_full(charge)
        };
        let mut charges = candidate.demand.charges.iter().filter(|charge| charge.takes_amount());
        candidate.replaces.is_none() && charges.any(is_short)
    }

    /// Whether a candidate can ever fit. Call this on an empty capacity. `free` caches the free amounts.
    pub(crate) fn is_possible(&self, free: &ByCounter, candidate: Candidate<'_>) -> bool {
        let is_small = |charge: &Charge| {
            let mut maxima = charge
                .maximum
                .into_iter()
                .chain(charge.each.as_ref().map(|(rule, _)| *rule));
            let most = || free.get(&charge.counter, || self.free(&charge.counter, None));
            (!charge.takes_amount() || i64::from(charge.count) <= most())
                && maxima.all(|rule| self.limit(rule).is_none_or(|limit| charge.count <= limit.count))
        };
        candidate.demand.charges.iter().all(is_small) || self.fit(candidate, None).is_ok()
    }

    fn check_maxima(
        &self,
        candidate: Candidate<'_>,
        charge: &Charge,
        blocking: Option<Candidate<'_>>,
    ) -> Result<(), Rejection> {
        for bucket in Bucket::maxima_of(charge) {
            let Some(Limit { count, position }) = bucket.rule().and_then(|rule| self.limit(rule)) else {
                continue;
            };
            let blocked = blocking.and_then(|blocking| {
                let counted = blocking.demand.charges.iter().find(|it| bucket.counts(it))?;
                Some(self.growth(blocking, counted, &bucket))
            });
            let (used, growth) = (
                self.used(&bucket) + blocked.unwrap_or(0).max(0),
                self.growth(candidate, charge, &bucket),
            );
            if growth > 0 && used + growth > count.into() {
                return Err(Rejection::RuleLimitReached {
                    rule: position,
                    counter: charge.counter.in_rules(),
                    wanted: charge.count,
                    limit: count,
                    in_use: clamp(used),
                });
            }
        }
        Ok(())
    }

    /// Rejects a charge that would oversell its counter.
    ///
    /// Of 10 cores, 4 are reserved for the lab, which uses 1, and others use 5. So 6 are used and 9 are committed.
    ///
    /// | request | used | committed | |
    /// |---|--:|--:|---|
    /// | 2 for another user | 8 | 11 | refused |
    /// | 4 for the lab | 10 | 10 | granted: 3 come from its reservation |
    fn check_amount(&self, candidate: Candidate<'_>, charge: &Charge, blocked: &Blocked) -> Result<(), Rejection> {
        let (counter, total) = (&charge.counter, Bucket::Total(charge.counter.clone()));
        let more_used = self.growth(candidate, charge, &total);
        let more_committed = more_used + self.growth_of_kept(candidate, charge, blocked);
        // After a license was reduced, its use may exceed its amount. A replacement that takes nothing more still fits.
        let fits = |now: i64, more: i64| more <= 0 || now + more <= self.amount(counter);
        if fits(self.used(&total), more_used) && fits(self.commitment(counter, blocked), more_committed) {
            Ok(())
        } else {
            Err(self.too_little(candidate, charge, blocked))
        }
    }

    /// By how much a grant of a resolved charge changes what is committed and not used.
    pub(super) fn growth_of_kept(&self, candidate: Candidate<'_>, charge: &Charge, blocked: &Blocked) -> i64 {
        self.growth_of_overlap(candidate, charge) + self.growth_of_unused(candidate, charge, blocked)
    }

    /// By how much a grant changes the unused part of reservations. The grant fills its own reservations, and the
    /// session that it replaces may free a part of another.
    fn growth_of_unused(&self, candidate: Candidate<'_>, charge: &Charge, blocked: &Blocked) -> i64 {
        let joining = || reserved_parts(candidate.demand, charge);
        let leaving = self.leaving(candidate).iter();
        let left = leaving
            .filter(|it| it.counter.name() == charge.counter.name())
            .filter_map(|it| it.reserve)
            .filter(|rule| joining().all(|(own, _)| own != *rule));
        let unused_more = |(rule, part)| {
            let (covered, growth) = (
                blocked.covered_by(rule),
                self.growth(candidate, part, &Bucket::Rule(rule)),
            );
            self.unused_of(rule, covered + growth) - self.unused_of(rule, covered)
        };
        joining().chain(left.map(|rule| (rule, charge))).map(unused_more).sum()
    }

    /// The rejection for a charge that does not fit. Its `kept` is the amount that nobody holds but that this request
    /// cannot get.
    fn too_little(&self, candidate: Candidate<'_>, charge: &Charge, blocked: &Blocked) -> Rejection {
        let (counter, total) = (&charge.counter, Bucket::Total(charge.counter.clone()));
        let (amount, in_use) = (self.amount(counter), self.held(&total));
        let free = (amount - self.commitment(counter, blocked)).max(0);
        let reserved_for_it: i64 = reserved_parts(candidate.demand, charge)
            .map(|(rule, _)| self.unused_of(rule, 0) - blocked.covered_by(rule))
            .sum();
        let available = (free + reserved_for_it).min(amount - self.used(&total)).max(0);
        Rejection::UnitLimitReached {
            counter: counter.clone(),
            wanted: charge.count,
            limit: clamp(amount),
            in_use: clamp(in_use),
            kept: clamp(amount - in_use - available),
        }
    }
}
