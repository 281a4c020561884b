//! The counters of a license, and how much of each is taken. `fit` decides from these amounts:
//!
//! | amount | meaning |
//! |---|---|
//! | held | held by sessions, loans and offline apps |
//! | set aside | for tickets whose turn has come. The client may never take it, so it covers no other request of its holder |
//! | used | held plus set aside |
//! | blocked | kept free for the blocking ticket, which does not fit yet |
//! | overlap | with `Counting::Largest`, the amount that one holder's sessions under different reservations have in common |
//! | committed | used, plus the overlap, the unused part of the reservations, and what is blocked outside reservations |
//! | free | the license's amount minus what is committed: what a request without a reservation can get |

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use crate::catalogue::ResolvedLicense;
use crate::id::{HolderKey, SessionNo};
use crate::ledger::Ledger;
use crate::sharing::state::rulebooks::{Limit, Rulebook};
use crate::sharing::state::tallies::{Bucket, Tallies, largest_by_reservation};
use crate::sharing::{Charge, Counter, Counting, Demand, Level, RuleKey, Tenure, Ticket};
use crate::version::Feature;

/// A demand with its holder.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Candidate<'a> {
    pub(crate) holder: HolderKey,
    pub(crate) demand: &'a Demand,
    /// The holder's session or offline app that ends with the grant.
    pub(crate) replaces: Option<SessionNo>,
}

impl Candidate<'_> {
    /// The same candidate with another demand, such as one whose reservations are chosen.
    pub(crate) const fn with(self, demand: &Demand) -> Candidate<'_> {
        Candidate {
            holder: self.holder,
            demand,
            replaces: self.replaces,
        }
    }
}

impl<'a> From<&'a Ticket> for Candidate<'a> {
    fn from(ticket: &'a Ticket) -> Self {
        Self {
            holder: ticket.holder,
            demand: &ticket.demand,
            replaces: ticket.replaces,
        }
    }
}

/// Which holders count as having a seat.
#[derive(Debug)]
enum Seated {
    /// All holders with a session. Not every session has a holding.
    Live,
    /// The holders with a loan.
    Borrowers(BTreeSet<HolderKey>),
    Nobody,
}

/// The counters of a license, with some or all of their use.
#[derive(Debug)]
pub(crate) struct Capacity<'a> {
    pub(super) ledger: &'a Ledger,
    pub(super) terms: ResolvedLicense<'a>,
    book: &'a Rulebook,
    pub(super) held: &'a Tallies,
    seated: Seated,
    amounts: ByCounter,
    /// The amount that is set aside for tickets in each bucket, in addition to what is held.
    aside: BTreeMap<Bucket, i64>,
    /// The unused part of each counter's reservations, plus its overlap.
    unused: ByCounter,
}

/// The amount of one counter that is kept free for the blocking ticket.
#[derive(Debug, Default)]
pub(super) struct Blocked {
    count: i64,
    /// The reservations that cover a part of `count`, each with that part.
    covered: Vec<(RuleKey, i64)>,
}

impl Blocked {
    /// The part that this reservation covers.
    pub(super) fn covered_by(&self, rule: RuleKey) -> i64 {
        let own = self.covered.iter().find(|(own, _)| *own == rule);
        own.map_or(0, |(_, count)| *count)
    }
}

/// A lazily calculated number for each counter. A request thus does work only for the counters that it names, not for
/// all that the plan has.
#[derive(Debug, Default)]
pub(crate) struct ByCounter(RefCell<BTreeMap<Counter, i64>>);

impl ByCounter {
    pub(super) fn get(&self, counter: &Counter, calculate: impl FnOnce() -> i64) -> i64 {
        let known = self.0.borrow().get(counter).copied();
        known.unwrap_or_else(|| {
            let value = calculate();
            self.0.borrow_mut().insert(counter.clone(), value);
            value
        })
    }
}

impl<'a> Capacity<'a> {
    /// The license's current use. No shares are set aside yet.
    pub(crate) fn now(ledger: &'a Ledger, terms: ResolvedLicense<'a>) -> Self {
        let (sharing, license) = (&ledger.sharing, terms.license.id);
        let (book, held) = (sharing.rulebooks.of(license), sharing.holdings.tallies(license));
        Self::new(ledger, terms, book, held, Seated::Live)
    }

    /// The license's use as it would be if all ordinary sessions ended, leaving only loans and offline apps.
    pub(crate) fn within_reach(ledger: &'a Ledger, terms: ResolvedLicense<'a>) -> Self {
        let license = terms.license.id;
        let borrowed = ledger
            .loans_of(license, None)
            .filter_map(|loan| ledger.session(loan.session));
        let seated = Seated::Borrowers(borrowed.map(|session| session.holder).collect());
        let sharing = &ledger.sharing;
        Self::new(
            ledger,
            terms,
            sharing.rulebooks.of(license),
            sharing.holdings.lasting(license),
            seated,
        )
    }

    /// The license without any use, under these rules.
    pub(crate) fn empty(ledger: &'a Ledger, terms: ResolvedLicense<'a>, book: &'a Rulebook) -> Self {
        Self::new(ledger, terms, book, Tallies::NONE, Seated::Nobody)
    }

    fn new(
        ledger: &'a Ledger,
        terms: ResolvedLicense<'a>,
        book: &'a Rulebook,
        held: &'a Tallies,
        seated: Seated,
    ) -> Self {
        Self {
            ledger,
            terms,
            book,
            held,
            seated,
            amounts: ByCounter::default(),
            aside: BTreeMap::new(),
            unused: ByCounter::default(),
        }
    }

    /// Sets aside a ticket's share. If the ticket replaces a session, that session still runs, so nothing is freed yet.
    pub(crate) fn set_aside(&mut self, candidate: Candidate<'_>) {
        let charges = &candidate.demand.charges;
        for charge in charges.iter().filter(|charge| !charge.is_part()) {
            let charge = self.resolved(candidate.holder, charge);
            let total = Bucket::Total(charge.counter.clone());
            // Only the growth is set aside. Use that the replacement will merely move into a reservation is still
            // counted outside it until the grant.
            let (used, mut left) = self.shares(candidate, &charge);
            let overlap = left - used;
            if overlap != 0 {
                let kept = self.kept(&charge.counter) + overlap;
                self.unused.0.get_mut().insert(charge.counter.clone(), kept);
            }
            for bucket in Bucket::maxima_of(&charge).chain(charge.takes_amount().then_some(total)) {
                let growth = self.growth(candidate, &charge, &bucket).max(0);
                *self.aside.entry(bucket).or_default() += growth;
            }
            for (rule, part) in reserved_parts(candidate.demand, &charge) {
                let before = self.unused_of(rule, 0);
                let growth = self.growth(candidate, part, &Bucket::Rule(rule)).clamp(0, left);
                left -= growth;
                *self.aside.entry(Bucket::Rule(rule)).or_default() += growth;
                let filled = before - self.unused_of(rule, 0);
                if let Some(unused) = self.unused.0.get_mut().get_mut(&charge.counter) {
                    *unused -= filled;
                }
            }
        }
    }

    /// The amount that a request without a reservation can get, after leaving what the blocking ticket needs.
    pub(super) fn free(&self, counter: &Counter, blocking: Option<Candidate<'_>>) -> i64 {
        (self.amount(counter) - self.commitment(counter, &self.blocked(blocking, counter))).max(0)
    }

    /// The numbers of a counter that are shown to users.
    pub(crate) fn level(&self, counter: &Counter, blocking: Option<Candidate<'_>>) -> Level {
        let (amount, total) = (self.amount(counter), Bucket::Total(counter.clone()));
        let (blocked, in_use) = (self.blocked(blocking, counter), self.held(&total));
        let free = (amount - self.commitment(counter, &blocked)).max(0);
        let reserved = (self.commitment(counter, &blocked) - self.used(&total) - blocked.count)
            .min(amount - in_use)
            .max(0);
        Level {
            amount: clamp(amount),
            in_use: clamp(in_use),
            reserved: clamp(reserved),
            set_aside: clamp(amount - in_use - reserved - free),
            free: clamp(free),
        }
    }

    /// Returns the charge with the reservation that it really counts under. This matters only with `Counting::Largest`:
    /// a charge needs no reservation if the holder already uses as much without one.
    /// Before cluster version 4, such a charge gets the reservation of the holder's earlier sessions.
    pub(crate) fn resolved(&self, holder: HolderKey, charge: &Charge) -> Charge {
        let mut charge = charge.clone();
        if charge.counting == Counting::Sum {
            return charge;
        }
        let share = self.held.share(&Bucket::Total(charge.counter.clone()), holder);
        let has_plain_seat = || charge.counter == Counter::Seats && self.is_seated(holder);
        let is_useful = |rule: &RuleKey| {
            let largest = |under| {
                share
                    .iter()
                    .rfind(|it| self.current(it.1) == under)
                    .map_or(0, |it| it.0)
            };
            let (outside, reserved) = (largest(None), self.limit(*rule).map_or(0, |limit| limit.count));
            outside == 0 || outside < charge.count.min(reserved) || largest(Some(*rule)) >= charge.count
        };
        charge.reserve = match share.first() {
            None => charge.reserve.filter(|_| !has_plain_seat()),
            Some(_) if self.ledger.supports(Feature::SystemUsers) => charge.reserve.filter(is_useful),
            Some((_, rule)) => *rule,
        };
        charge
    }

    /// A charge's reservation, unless its rule was removed.
    fn current(&self, rule: Option<RuleKey>) -> Option<RuleKey> {
        rule.filter(|rule| self.limit(*rule).is_some())
    }

    /// The overlap of one holder's charges. It counts as committed, so that a reservation never serves requests that do
    /// not match it.
    ///
    /// For example, a professor has a reserved seat and starts on a shared host. A student who starts on that host uses
    /// no further seat, but still needs a free one, because the host keeps its seat when the professor leaves.
    fn overlap(&self, charges: impl Iterator<Item = (u32, Option<RuleKey>)>) -> i64 {
        let stored = largest_by_reservation(charges).into_iter();
        let largest = largest_by_reservation(stored.map(|(count, rule)| (count, self.current(rule))));
        let counts = || largest.iter().map(|(count, _)| i64::from(*count));
        counts().sum::<i64>() - counts().max().unwrap_or(0)
    }

    /// By how much a grant of a resolved charge changes the overlap.
    pub(super) fn growth_of_overlap(&self, candidate: Candidate<'_>, charge: &Charge) -> i64 {
        if !self.book.reservations.contains_key(&charge.counter) {
            return 0;
        }
        let total = Bucket::Total(charge.counter.clone());
        let share = self.held.share(&total, candidate.holder).iter().copied();
        let entry =
            |it: &Charge| (it.counting == Counting::Largest && total.counts(it)).then_some((it.count, it.reserve));
        let mut leaving = self.leaving(candidate).iter().find_map(entry);
        let staying = share
            .clone()
            .filter(|it| leaving.take_if(|leaving| leaving == it).is_none());
        self.overlap(staying.chain(entry(charge))) - self.overlap(share)
    }

    /// The additional amount that a resolved charge needs beyond the session that it replaces. Returns it without and
    /// with the change of the overlap.
    fn shares(&self, candidate: Candidate<'_>, charge: &Charge) -> (i64, i64) {
        let used = self.growth(candidate, charge, &Bucket::Total(charge.counter.clone()));
        (used.max(0), (used + self.growth_of_overlap(candidate, charge)).max(0))
    }

    /// By how much a grant changes the use of a bucket. A plan can change a unit's `Counting` while sessions run, so
    /// the new charge and the replaced charge may be counted differently.
    pub(super) fn growth(&self, candidate: Candidate<'_>, charge: &Charge, bucket: &Bucket) -> i64 {
        let leaving = self.leaving(candidate).iter().find(|it| bucket.counts(it));
        let count = |charge: Option<&Charge>, counting| {
            let counts_here = |it: &&Charge| it.counting == counting && bucket.counts(it);
            charge.filter(counts_here).map_or(0, |it| it.count)
        };
        let swap = |counting| (count(Some(charge), counting), count(leaving, counting));
        growth_of_sum(swap(Counting::Sum)) + self.growth_of_largest(candidate.holder, bucket, swap(Counting::Largest))
    }

    /// The change in use if only a holder's largest charge counts. For example, if the holder's sessions use 8 and 2,
    /// and a session of 4 replaces that of 8, the change is -4.
    fn growth_of_largest(&self, holder: HolderKey, bucket: &Bucket, (joining, leaving): (u32, u32)) -> i64 {
        let mut descending = self.held.share(bucket, holder).iter().rev().map(|(count, _)| *count);
        let (largest, second) = (descending.next().unwrap_or(0), descending.next().unwrap_or(0));
        let staying = if leaving == largest { second } else { largest };
        // A plain session has a seat but no holding, so the tallies do not show it.
        let seat = u32::from(*bucket == Bucket::Total(Counter::Seats) && self.is_seated(holder));
        let (before, after) = (largest.max(seat), staying.max(seat).max(joining));
        i64::from(after) - i64::from(before)
    }

    /// The charges of the session that a grant replaces. Empty if this `Capacity` does not count that session.
    pub(super) fn leaving(&self, candidate: Candidate<'_>) -> &'a [Charge] {
        let Some(holding) = candidate.replaces.and_then(|no| self.ledger.holding(no)) else {
            return &[];
        };
        let is_counted = match self.seated {
            Seated::Live => true,
            Seated::Borrowers(_) => holding.tenure != Tenure::Session,
            Seated::Nobody => false,
        };
        if is_counted { &holding.demand.charges } else { &[] }
    }

    pub(super) fn blocked(&self, blocking: Option<Candidate<'_>>, counter: &Counter) -> Blocked {
        let Some((blocking, charge)) = blocking.and_then(|blocking| Some((blocking, blocking.demand.charge(counter)?)))
        else {
            return Blocked::default();
        };
        let charge = self.resolved(blocking.holder, charge);
        let (_, count) = self.shares(blocking, &charge);
        let mut left = count;
        let cover = |(rule, part): (RuleKey, &Charge)| {
            let covered = left.min(part.count.into()).min(self.unused_of(rule, 0));
            left -= covered;
            (rule, covered)
        };
        let covered = reserved_parts(blocking.demand, &charge).map(cover).collect();
        Blocked { count, covered }
    }

    pub(super) fn commitment(&self, counter: &Counter, blocked: &Blocked) -> i64 {
        let uncovered = blocked.count - blocked.covered.iter().map(|(_, count)| count).sum::<i64>();
        self.used(&Bucket::Total(counter.clone())) + self.kept(counter) + uncovered
    }

    /// The amount of a counter that is committed but not used: the unused part of its reservations, plus the overlap.
    fn kept(&self, counter: &Counter) -> i64 {
        self.unused.get(counter, || {
            let reservations = self.book.reservations.get(counter).into_iter().flatten();
            let overlaps = self.held.mixed(counter).map(|it| self.overlap(it.iter().copied()));
            reservations.map(|rule| self.unused_of(*rule, 0)).chain(overlaps).sum()
        })
    }

    /// The unused part of a reservation if `more` of it were used.
    pub(super) fn unused_of(&self, rule: RuleKey, more: i64) -> i64 {
        let reserved = self.limit(rule).map_or(0, |limit| i64::from(limit.count));
        (reserved - self.used(&Bucket::Rule(rule)) - more).max(0)
    }

    pub(super) fn used(&self, bucket: &Bucket) -> i64 {
        self.held(bucket) + self.aside.get(bucket).copied().unwrap_or(0)
    }

    pub(super) fn held(&self, bucket: &Bucket) -> i64 {
        let held = match (bucket, &self.seated) {
            (Bucket::Total(Counter::Seats), Seated::Live) => self.ledger.seats_in_use(self.terms.license.id).into(),
            (Bucket::Total(Counter::Seats), Seated::Borrowers(holders)) => holders.len() as u64,
            _ => self.held.used(bucket),
        };
        i64::try_from(held).unwrap_or(i64::MAX)
    }

    pub(super) fn is_seated(&self, holder: HolderKey) -> bool {
        match &self.seated {
            Seated::Live => !self.ledger.sessions.of_holder(self.terms.license.id, holder).is_empty(),
            Seated::Borrowers(holders) => holders.contains(&holder),
            Seated::Nobody => false,
        }
    }

    /// The license's amount of a counter. At a site it is reduced if other pools currently use more than their share.
    pub(super) fn amount(&self, counter: &Counter) -> i64 {
        self.amounts.get(counter, || {
            let (own, is_now) = (
                self.ledger.amount_of(self.terms, counter),
                matches!(self.seated, Seated::Live),
            );
            let left = is_now.then(|| self.ledger.left_by_other_pools(self.terms, counter));
            left.flatten().map_or(own, |left| own.min(left)).into()
        })
    }

    pub(super) fn limit(&self, rule: RuleKey) -> Option<Limit> {
        self.book.limits.get(&rule).copied()
    }
}

/// The reservations that a charge of a demand uses, each with the charge that counts in it.
pub(super) fn reserved_parts<'a>(
    demand: &'a Demand,
    charge: &'a Charge,
) -> impl Iterator<Item = (RuleKey, &'a Charge)> {
    let is_used = |part: &&Charge| charge.takes_amount() && part.is_part_of(&charge.counter) && part.count > 0;
    let parts = demand.charges.iter().filter(is_used).chain([charge]);
    parts.filter_map(|part| Some((part.reserve?, part)))
}

/// The change in use if charges add up. For example, if a session of 4 replaces one of 8, the change is -4.
fn growth_of_sum((joining, leaving): (u32, u32)) -> i64 {
    i64::from(joining) - i64::from(leaving)
}

pub(super) fn clamp(count: i64) -> u32 {
    u32::try_from(count.max(0)).unwrap_or(u32::MAX)
}
