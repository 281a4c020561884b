//! The counters of a license, with what is taken of them. `fit` decides from these numbers.
//!
//! | amount | meaning |
//! |---|---|
//! | held | by sessions, loans and ghosts |
//! | set aside | for tickets whose turn has come. It may never be taken, so it covers no other request of its holder |
//! | used | held or set aside |
//! | saved | for the blocking ticket, which does not fit yet |
//! | committed | used, plus the unused part of the reservations, plus what is saved outside them |
//! | free | the license's amount less what is committed: what a request without a reservation can get |

use std::collections::{BTreeMap, BTreeSet};

use crate::catalogue::Terms;
use crate::id::{HolderKey, SessionNo};
use crate::ledger::Ledger;
use crate::sharing::state::rulebooks::{Limit, Rulebook};
use crate::sharing::state::tallies::{Bucket, Tallies};
use crate::sharing::{Charge, Counter, Counting, Demand, Level, RuleKey, Tenure, Ticket};

/// A demand with its holder.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Candidate<'a> {
    pub(crate) holder: HolderKey,
    pub(crate) demand: &'a Demand,
    /// The holder's session or ghost that ends with the grant.
    pub(crate) replaces: Option<SessionNo>,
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

/// Who holds a seat.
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
    pub(super) terms: Terms<'a>,
    book: &'a Rulebook,
    pub(super) held: &'a Tallies,
    seated: Seated,
    amounts: BTreeMap<Counter, i64>,
    /// What is set aside, beyond what is held.
    aside: BTreeMap<Bucket, i64>,
    /// The unused part of each counter's reservations.
    unused: BTreeMap<Counter, i64>,
}

/// What is saved of one counter.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Saved {
    count: i64,
    /// The reservation that covers a part of it, and that part.
    covered: Option<(RuleKey, i64)>,
}

impl Saved {
    /// The part that this reservation covers.
    pub(super) fn covered_by(self, rule: RuleKey) -> i64 {
        self.covered
            .filter(|(own, _)| *own == rule)
            .map_or(0, |(_, count)| count)
    }
}

/// What a request without a reservation can get of each counter. It decides most tickets of a long queue cheaply.
#[derive(Debug)]
pub(crate) struct Free(BTreeMap<Counter, i64>);

impl Free {
    pub(super) fn of(&self, counter: &Counter) -> i64 {
        self.0.get(counter).copied().unwrap_or(0)
    }
}

impl<'a> Capacity<'a> {
    /// The license as it is, without what is set aside. At a site, other pools may use more than their part.
    pub(crate) fn now(ledger: &'a Ledger, terms: Terms<'a>) -> Self {
        let held = ledger.sharing.holdings.tallies(terms.license.id);
        let mut capacity = Self::new(
            ledger,
            terms,
            ledger.sharing.rulebooks.of(terms.license.id),
            held,
            Seated::Live,
        );
        for (counter, amount) in &mut capacity.amounts {
            *amount = ledger
                .left_by_other_pools(terms, counter)
                .map_or(*amount, |left| (*amount).min(left.into()));
        }
        capacity
    }

    /// The license after all sessions have ended, except loans and ghosts.
    pub(crate) fn within_reach(ledger: &'a Ledger, terms: Terms<'a>) -> Self {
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
    pub(crate) fn empty(ledger: &'a Ledger, terms: Terms<'a>, book: &'a Rulebook) -> Self {
        Self::new(ledger, terms, book, Tallies::NONE, Seated::Nobody)
    }

    fn new(ledger: &'a Ledger, terms: Terms<'a>, book: &'a Rulebook, held: &'a Tallies, seated: Seated) -> Self {
        let amounts = ledger
            .amounts_of(terms)
            .map(|(counter, amount)| (counter, amount.into()));
        let mut capacity = Self {
            ledger,
            terms,
            book,
            held,
            seated,
            amounts: amounts.collect(),
            aside: BTreeMap::new(),
            unused: BTreeMap::new(),
        };
        for (counter, rules) in &book.reservations {
            let unused = rules.iter().map(|rule| capacity.unused_of(*rule, 0)).sum();
            capacity.unused.insert(counter.clone(), unused);
        }
        capacity
    }

    /// Sets aside a share. The session that it replaces still runs, so nothing is freed.
    pub(crate) fn set_aside(&mut self, candidate: Candidate<'_>) {
        for charge in &candidate.demand.charges {
            let charge = self.resolved(candidate.holder, charge);
            let unused = |capacity: &Self| charge.reserve.map_or(0, |rule| capacity.unused_of(rule, 0));
            let before = unused(self);
            let total = self.growth(candidate, &charge, &Bucket::Total(charge.counter.clone()));
            for bucket in Bucket::of(&charge) {
                // What a swap only moves into a reservation is still used outside it.
                let is_reservation = bucket.rule().is_some() && bucket.rule() == charge.reserve;
                let most = if is_reservation { total } else { i64::MAX };
                let growth = self.growth(candidate, &charge, &bucket).min(most).max(0);
                *self.aside.entry(bucket).or_default() += growth;
            }
            let after = unused(self);
            *self.unused.entry(charge.counter).or_default() += after - before;
        }
    }

    /// What is free beside what is saved for the blocking ticket.
    pub(crate) fn free(&self, blocking: Option<Candidate<'_>>) -> Free {
        let free = |(counter, amount): (&Counter, &i64)| {
            let committed = self.commitment(counter, self.saved(blocking, counter));
            (counter.clone(), (amount - committed).max(0))
        };
        Free(self.amounts.iter().map(free).collect())
    }

    /// A counter as users see it.
    pub(crate) fn level(&self, counter: &Counter, blocking: Option<Candidate<'_>>) -> Level {
        let (amount, total) = (self.amount(counter), Bucket::Total(counter.clone()));
        let (saved, in_use) = (self.saved(blocking, counter), self.held(&total));
        let free = (amount - self.commitment(counter, saved)).max(0);
        let reserved = (self.commitment(counter, saved) - self.used(&total) - saved.count)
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

    /// The charge as it is counted. Where only a holder's largest use counts, all its sessions use the same
    /// reservation: otherwise one count could fill two of them.
    pub(crate) fn resolved(&self, holder: HolderKey, charge: &Charge) -> Charge {
        let mut charge = charge.clone();
        if charge.counting == Counting::Largest {
            let earlier = self.held.share(&Bucket::Total(charge.counter.clone()), holder).first();
            let has_plain_seat = || charge.counter == Counter::Seats && self.is_seated(holder);
            charge.reserve = earlier.map_or_else(|| charge.reserve.filter(|_| !has_plain_seat()), |(_, rule)| *rule);
        }
        charge
    }

    /// By how much a grant changes the use of a bucket. A plan can change how it counts a unit while sessions run, so the
    /// charge that joins and the one that leaves may be counted differently.
    pub(super) fn growth(&self, candidate: Candidate<'_>, charge: &Charge, bucket: &Bucket) -> i64 {
        let leaving = self.leaving(candidate, &charge.counter);
        let count = |charge: Option<&Charge>, counting| {
            let counts_here = |it: &&Charge| it.counting == counting && Bucket::of(it).any(|own| own == *bucket);
            charge.filter(counts_here).map_or(0, |it| it.count)
        };
        let swap = |counting| (count(Some(charge), counting), count(leaving, counting));
        growth_of_sum(swap(Counting::Sum)) + self.growth_of_largest(candidate.holder, bucket, swap(Counting::Largest))
    }

    /// Only a holder's largest use counts. If its sessions use 8 and 2, and one of 4 replaces that of 8, it is 4 less.
    fn growth_of_largest(&self, holder: HolderKey, bucket: &Bucket, (joining, leaving): (u32, u32)) -> i64 {
        let mut descending = self.held.share(bucket, holder).iter().rev().map(|(count, _)| *count);
        let (largest, second) = (descending.next().unwrap_or(0), descending.next().unwrap_or(0));
        let staying = if leaving == largest { second } else { largest };
        // A plain session has a seat and no holding.
        let seat = u32::from(*bucket == Bucket::Total(Counter::Seats) && self.is_seated(holder));
        let (before, after) = (largest.max(seat), staying.max(seat).max(joining));
        i64::from(after) - i64::from(before)
    }

    /// The charge that ends with a grant, if it is counted here.
    pub(super) fn leaving(&self, candidate: Candidate<'_>, counter: &Counter) -> Option<&'a Charge> {
        let holding = self.ledger.holding(candidate.replaces?)?;
        let is_counted = match self.seated {
            Seated::Live => true,
            Seated::Borrowers(_) => holding.tenure != Tenure::Session,
            Seated::Nobody => false,
        };
        holding.demand.charge(counter).filter(|_| is_counted)
    }

    pub(super) fn saved(&self, blocking: Option<Candidate<'_>>, counter: &Counter) -> Saved {
        let Some((blocking, charge)) = blocking.and_then(|blocking| Some((blocking, blocking.demand.charge(counter)?)))
        else {
            return Saved::default();
        };
        let charge = self.resolved(blocking.holder, charge);
        let count = self.growth(blocking, &charge, &Bucket::Total(counter.clone())).max(0);
        let covered = charge.reserve.map(|rule| (rule, count.min(self.unused_of(rule, 0))));
        Saved { count, covered }
    }

    pub(super) fn commitment(&self, counter: &Counter, saved: Saved) -> i64 {
        let unused = self.unused.get(counter).copied().unwrap_or(0);
        let uncovered = saved.count - saved.covered.map_or(0, |(_, count)| count);
        self.used(&Bucket::Total(counter.clone())) + unused + uncovered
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

    pub(super) fn amount(&self, counter: &Counter) -> i64 {
        self.amounts.get(counter).copied().unwrap_or(0)
    }

    pub(super) fn limit(&self, rule: RuleKey) -> Option<Limit> {
        self.book.limits.get(&rule).copied()
    }
}

/// Uses add up. If one of 4 replaces one of 8, it is 4 less.
fn growth_of_sum((joining, leaving): (u32, u32)) -> i64 {
    i64::from(joining) - i64::from(leaving)
}

pub(super) fn clamp(count: i64) -> u32 {
    u32::try_from(count.max(0)).unwrap_or(u32::MAX)
}
