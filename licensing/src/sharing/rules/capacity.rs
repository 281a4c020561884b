//! Whether a demand fits: all of its charges, or none.
//!
//! A counter's *commitment* is its use plus the unused part of its reservations. A charge fits if it raises neither the
//! use nor the commitment above the amount, and no use under a rule above that rule's maximum. Shares that are set aside
//! count as used. What is saved for a ticket counts as committed, so it never keeps anybody from their own reservation,
//! and it counts under the ticket's maxima.
//!
//! A share may never be taken, so it covers no other request, not even one of the same holder.

use std::collections::{BTreeMap, BTreeSet};

use crate::catalogue::Terms;
use crate::id::{HolderKey, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::Rejection;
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

/// Who holds a seat in a room.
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
    ledger: &'a Ledger,
    terms: Terms<'a>,
    book: &'a Rulebook,
    held: &'a Tallies,
    seated: Seated,
    amounts: BTreeMap<Counter, i64>,
    /// What is set aside, beyond what is held.
    aside: BTreeMap<Bucket, i64>,
    /// The unused part of each counter's reservations.
    unused: BTreeMap<Counter, i64>,
}

/// What is saved of one counter.
#[derive(Debug, Clone, Copy, Default)]
struct Saved {
    count: i64,
    /// The reservation that covers a part of it, and that part.
    covered: Option<(RuleKey, i64)>,
}

/// What a request without a reservation can get of each counter. It decides most tickets of a long queue cheaply.
#[derive(Debug)]
pub(crate) struct Spare(BTreeMap<Counter, i64>);

impl Spare {
    fn of(&self, counter: &Counter) -> i64 {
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

    /// Rejects a candidate that does not fit beside what is saved for the ticket `first`. A maximum is reported before an amount.
    pub(crate) fn check(&self, candidate: Candidate<'_>, first: Option<Candidate<'_>>) -> Result<(), Rejection> {
        let charges = || candidate.demand.charges.iter();
        charges().try_for_each(|charge| self.check_maxima(candidate, charge, first))?;
        charges().try_for_each(|charge| {
            let saved = self.saved(first, &charge.counter);
            self.check_amount(candidate, &self.resolved(candidate.holder, charge), saved)
        })
    }

    /// Rejects a new holder if the `places` that other limits leave are all set aside.
    pub(crate) fn check_places(&self, holder: HolderKey, places: impl FnOnce() -> u32) -> Result<(), Rejection> {
        let seats = Bucket::Total(Counter::Seats);
        let aside = self.aside.get(&seats).copied().unwrap_or(0);
        if aside == 0 || self.is_seated(holder) || aside < places().into() {
            return Ok(());
        }
        let (amount, in_use) = (self.amount(&Counter::Seats), self.held(&seats));
        Err(Rejection::UnitLimitReached {
            counter: Counter::Seats,
            wanted: 1,
            limit: clamp(amount),
            in_use: clamp(in_use),
            kept: clamp(amount - in_use),
        })
    }

    /// What is free beside what is saved for the ticket `first`.
    pub(crate) fn spare(&self, first: Option<Candidate<'_>>) -> Spare {
        let free = |(counter, amount): (&Counter, &i64)| {
            let committed = self.commitment(counter, self.saved(first, counter));
            (counter.clone(), (amount - committed).max(0))
        };
        Spare(self.amounts.iter().map(free).collect())
    }

    /// Whether a candidate certainly does not fit. If not, only [`Self::check`] can tell.
    pub(crate) fn lacks(&self, spare: &Spare, candidate: Candidate<'_>) -> bool {
        let counts_in_full = |charge: &Charge| match (&charge.counter, charge.counting) {
            (_, Counting::Sum) => true,
            (Counter::Seats, _) => !self.is_seated(candidate.holder),
            (unit, _) => self
                .held
                .share(&Bucket::Total(unit.clone()), candidate.holder)
                .is_empty(),
        };
        let is_short = |charge: &Charge| {
            let missing = i64::from(charge.count) - spare.of(&charge.counter);
            missing > 0 && charge.reserve.is_none_or(|rule| missing > self.unused_of(rule, 0)) && counts_in_full(charge)
        };
        candidate.replaces.is_none() && candidate.demand.charges.iter().any(is_short)
    }

    /// Whether a candidate fits a room without any use.
    pub(crate) fn is_possible(&self, spare: &Spare, candidate: Candidate<'_>) -> bool {
        let is_small = |charge: &Charge| {
            let mut maxima = charge
                .maximum
                .into_iter()
                .chain(charge.each.as_ref().map(|(rule, _)| *rule));
            i64::from(charge.count) <= spare.of(&charge.counter)
                && maxima.all(|rule| self.limit(rule).is_none_or(|limit| charge.count <= limit.count))
        };
        candidate.demand.charges.iter().all(is_small) || self.check(candidate, None).is_ok()
    }

    /// A counter as users see it.
    pub(crate) fn level(&self, counter: &Counter, first: Option<Candidate<'_>>) -> Level {
        let (amount, total) = (self.amount(counter), Bucket::Total(counter.clone()));
        let (saved, in_use) = (self.saved(first, counter), self.held(&total));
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

    fn check_maxima(
        &self,
        candidate: Candidate<'_>,
        charge: &Charge,
        first: Option<Candidate<'_>>,
    ) -> Result<(), Rejection> {
        for bucket in Bucket::maxima_of(charge) {
            let Some(Limit { count, position }) = bucket.rule().and_then(|rule| self.limit(rule)) else {
                continue;
            };
            let saved =
                first.and_then(|first| Some(self.growth(first, first.demand.charge(&charge.counter)?, &bucket)));
            let (used, growth) = (
                self.used(&bucket) + saved.unwrap_or(0).max(0),
                self.growth(candidate, charge, &bucket),
            );
            if growth > 0 && used + growth > count.into() {
                return Err(Rejection::RuleLimitReached {
                    rule: position,
                    counter: charge.counter.clone(),
                    wanted: charge.count,
                    limit: count,
                    in_use: clamp(used),
                });
            }
        }
        Ok(())
    }

    fn check_amount(&self, candidate: Candidate<'_>, charge: &Charge, saved: Saved) -> Result<(), Rejection> {
        let (counter, total) = (&charge.counter, Bucket::Total(charge.counter.clone()));
        let (amount, growth) = (self.amount(counter), self.growth(candidate, charge, &total));
        let left = self.leaving(candidate, counter).and_then(|leaving| leaving.reserve);
        let reservations = charge
            .reserve
            .into_iter()
            .chain(left.filter(|rule| Some(*rule) != charge.reserve));
        let unused_growth = |rule| {
            let saved = saved
                .covered
                .filter(|(own, _)| *own == rule)
                .map_or(0, |(_, count)| count);
            let growth = self.growth(candidate, charge, &Bucket::Rule(rule));
            self.unused_of(rule, saved + growth) - self.unused_of(rule, saved)
        };
        let (commitment, commits) = (
            self.commitment(counter, saved),
            growth + reservations.map(unused_growth).sum::<i64>(),
        );
        let stays_within = |now: i64, growth: i64| growth <= 0 || now + growth <= amount;
        if stays_within(self.used(&total), growth) && stays_within(commitment, commits) {
            return Ok(());
        }
        let in_use = self.held(&total);
        let own = charge.reserve.map_or(0, |rule| self.unused_of(rule, 0));
        let own = own
            - saved
                .covered
                .filter(|(rule, _)| Some(*rule) == charge.reserve)
                .map_or(0, |(_, count)| count);
        let available = ((amount - commitment).max(0) + own)
            .min(amount - self.used(&total))
            .max(0);
        Err(Rejection::UnitLimitReached {
            counter: counter.clone(),
            wanted: charge.count,
            limit: clamp(amount),
            in_use: clamp(in_use),
            kept: clamp(amount - in_use - available),
        })
    }

    /// By how much a grant changes the use of a bucket.
    fn growth(&self, candidate: Candidate<'_>, charge: &Charge, bucket: &Bucket) -> i64 {
        let is_in_bucket = |charge: &&Charge| Bucket::of(charge).any(|own| own == *bucket);
        let joining = Some(charge).filter(is_in_bucket);
        let leaving = self.leaving(candidate, &charge.counter).filter(is_in_bucket);
        let count =
            |charge: Option<&Charge>, counting| charge.filter(|it| it.counting == counting).map_or(0, |it| it.count);
        let holder = candidate.holder;
        let mut others = self.held.share(bucket, holder).iter().rev().map(|(count, _)| *count);
        let has_seat = *bucket == Bucket::Total(Counter::Seats) && self.is_seated(holder);
        let floor = u32::from(has_seat);
        let largest = others.next().unwrap_or(0);
        let staying = if count(leaving, Counting::Largest) == largest {
            others.next().unwrap_or(0)
        } else {
            largest
        };
        let after = staying.max(floor).max(count(joining, Counting::Largest));
        let sums = i64::from(count(joining, Counting::Sum)) - i64::from(count(leaving, Counting::Sum));
        sums + i64::from(after) - i64::from(largest.max(floor))
    }

    /// The charge that ends with a grant, if this room counts it.
    fn leaving(&self, candidate: Candidate<'_>, counter: &Counter) -> Option<&'a Charge> {
        let holding = self.ledger.holding(candidate.replaces?)?;
        let is_counted = match self.seated {
            Seated::Live => true,
            Seated::Borrowers(_) => holding.tenure != Tenure::Session,
            Seated::Nobody => false,
        };
        holding.demand.charge(counter).filter(|_| is_counted)
    }

    fn saved(&self, first: Option<Candidate<'_>>, counter: &Counter) -> Saved {
        let Some((first, charge)) = first.and_then(|first| Some((first, first.demand.charge(counter)?))) else {
            return Saved::default();
        };
        let charge = self.resolved(first.holder, charge);
        let count = self.growth(first, &charge, &Bucket::Total(counter.clone())).max(0);
        let covered = charge.reserve.map(|rule| (rule, count.min(self.unused_of(rule, 0))));
        Saved { count, covered }
    }

    fn commitment(&self, counter: &Counter, saved: Saved) -> i64 {
        let unused = self.unused.get(counter).copied().unwrap_or(0);
        let uncovered = saved.count - saved.covered.map_or(0, |(_, count)| count);
        self.used(&Bucket::Total(counter.clone())) + unused + uncovered
    }

    /// The unused part of a reservation if `more` of it were used.
    fn unused_of(&self, rule: RuleKey, more: i64) -> i64 {
        let reserved = self.limit(rule).map_or(0, |limit| i64::from(limit.count));
        (reserved - self.used(&Bucket::Rule(rule)) - more).max(0)
    }

    fn used(&self, bucket: &Bucket) -> i64 {
        self.held(bucket) + self.aside.get(bucket).copied().unwrap_or(0)
    }

    fn held(&self, bucket: &Bucket) -> i64 {
        let held = match (bucket, &self.seated) {
            (Bucket::Total(Counter::Seats), Seated::Live) => self.ledger.seats_in_use(self.terms.license.id).into(),
            (Bucket::Total(Counter::Seats), Seated::Borrowers(holders)) => holders.len() as u64,
            _ => self.held.used(bucket),
        };
        i64::try_from(held).unwrap_or(i64::MAX)
    }

    fn is_seated(&self, holder: HolderKey) -> bool {
        match &self.seated {
            Seated::Live => !self.ledger.sessions.of_holder(self.terms.license.id, holder).is_empty(),
            Seated::Borrowers(holders) => holders.contains(&holder),
            Seated::Nobody => false,
        }
    }

    fn amount(&self, counter: &Counter) -> i64 {
        self.amounts.get(counter).copied().unwrap_or(0)
    }

    fn limit(&self, rule: RuleKey) -> Option<Limit> {
        self.book.limits.get(&rule).copied()
    }
}

fn clamp(count: i64) -> u32 {
    u32::try_from(count.max(0)).unwrap_or(u32::MAX)
}
