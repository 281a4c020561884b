//! Recounts the use of a license from its rows, without any index.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::id::{HolderKey, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::seat::Session;
use crate::seat::invariants::seats::seats_now;
use crate::sharing::invariants::sums::{Scope, Sums, Use};
use crate::sharing::{Charge, Counter, Counting, Demand, Effect, Rule, RuleKey, Tenure, Ticket, Turn};
use crate::version::Feature;

/// A request that may become a use.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Wish<'a> {
    pub(crate) holder: HolderKey,
    pub(crate) demand: &'a Demand,
    pub(crate) replaces: Option<SessionNo>,
    /// The oldest live session of the requesting process.
    pub(crate) continues: Option<SessionNo>,
}

impl<'a> From<&'a Ticket> for Wish<'a> {
    fn from(ticket: &'a Ticket) -> Self {
        Self {
            holder: ticket.holder,
            demand: &ticket.demand,
            replaces: ticket.replaces,
            continues: None,
        }
    }
}

/// A limit that a change exceeds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Excess {
    Maximum(RuleKey),
    Use(Counter),
    Commitment(Counter),
}

/// The amounts, rules, uses and tickets of a license.
#[derive(Debug, Clone, Default)]
pub(crate) struct Shares {
    pub(crate) amounts: BTreeMap<Counter, i64>,
    /// The reservations and maxima, each with its position among the rules.
    pub(crate) rules: BTreeMap<RuleKey, (u32, Rule)>,
    pub(crate) uses: BTreeMap<SessionNo, Use>,
    /// The tickets, in the order in which they are served.
    pub(crate) tickets: Vec<Ticket>,
    /// Whether any session of a holder lets all the holder's requests pass the blocking ticket, as before cluster
    /// version 4.
    holders_pass: bool,
    /// Whether a session may use its holder's reservation without matching that rule, as before cluster version 4.
    inherits: bool,
}

impl Shares {
    /// The `Shares` of every license that has holdings or tickets.
    pub(crate) fn of_all(ledger: &Ledger) -> BTreeMap<LicenseId, Self> {
        let holdings = ledger.sharing.holdings.rows.iter().map(|row| row.license);
        let mut all = BTreeMap::new();
        for license in holdings.chain(ledger.sharing.queues.rows.iter().map(|row| row.license)) {
            all.entry(license).or_insert_with(|| Self::of(ledger, license));
        }
        all
    }

    pub(crate) fn of(ledger: &Ledger, license: LicenseId) -> Self {
        let tickets = ledger.sharing.queues.rows.iter().filter(|row| row.license == license);
        let mut tickets: Vec<_> = tickets.cloned().collect();
        tickets.sort_by_key(|ticket| (-i16::from(ticket.demand.priority), ticket.no));
        let rules = (1..).zip(ledger.rules(license).into_iter().flat_map(|row| &row.rules.rules));
        let rules = rules.filter(|(_, rule)| rule.effect.count().is_some());
        let mut amounts = amounts(ledger, license);
        if let Some(allotment) = ledger.site().and_then(|site| site.allotment_of(license)) {
            let others = allotment.pools.iter().filter(|pool| **pool != license);
            let others = used_by_pools(ledger, others.copied());
            for (counter, amount) in amounts.iter_mut().filter(|(counter, _)| **counter != Counter::Seats) {
                *amount = (granted(ledger, license, counter) - others.total(counter)).clamp(0, *amount);
            }
        }
        Self {
            amounts,
            rules: rules.map(|(place, rule)| (rule.key(), (place, rule.clone()))).collect(),
            uses: uses(ledger, license),
            holders_pass: !ledger.supports(Feature::JobQueue),
            inherits: !ledger.supports(Feature::SystemUsers),
            tickets,
        }
    }

    pub(crate) fn amount(&self, counter: &Counter) -> i64 {
        self.amounts.get(counter).copied().unwrap_or(0)
    }

    pub(crate) fn held(&self) -> Sums {
        self.sums(self.uses.values())
    }

    /// A copy with the amounts that the license would have if the other pools of its site used nothing.
    pub(crate) fn alone(&self, ledger: &Ledger, license: LicenseId) -> Self {
        Self {
            amounts: amounts(ledger, license),
            ..self.clone()
        }
    }

    pub(crate) fn blocking_ticket(&self) -> Option<&Ticket> {
        self.tickets.iter().find(|ticket| ticket.turn == Turn::Blocking)
    }

    /// By how much granting a wish would change each sum.
    pub(crate) fn growth(&self, wish: Wish<'_>) -> Sums {
        let mut charges = wish.demand.charges.clone();
        for charge in charges
            .iter_mut()
            .filter(|it| it.counting == Counting::Largest && it.takes_amount())
        {
            charge.reserve = self.reservation_for(wish.holder, charge);
        }
        let new = Use {
            holder: wish.holder,
            charges,
            tenure: Tenure::Session,
            has_holding: true,
        };
        let staying = self.uses.iter().filter(|(no, _)| Some(**no) != wish.replaces);
        let after = self.sums(staying.map(|(_, one)| one).chain([&new]));
        after.with(&self.held(), |count| -count)
    }

    /// The sums of some uses, with their overlaps.
    pub(crate) fn sums<'a>(&self, uses: impl Iterator<Item = &'a Use> + Clone) -> Sums {
        let (mut sums, mut largest) = (Sums::of(uses.clone()), BTreeMap::<_, BTreeMap<_, i64>>::new());
        for one in uses.filter(|one| one.has_holding) {
            for charge in one
                .charges
                .iter()
                .filter(|it| it.counting == Counting::Largest && it.takes_amount())
            {
                let rule = charge.reserve.filter(|rule| self.rules.contains_key(rule));
                let most = largest
                    .entry((&charge.counter, one.holder))
                    .or_default()
                    .entry(rule)
                    .or_default();
                *most = i64::from(charge.count).max(*most);
            }
        }
        for ((counter, _), counts) in largest.into_iter().filter(|(_, counts)| counts.len() > 1) {
            let overlap = counts.values().sum::<i64>() - counts.values().max().unwrap_or(&0);
            *sums.0.entry(Scope::Overlap(counter.clone())).or_default() += overlap;
        }
        sums
    }

    /// A holder's charges for a counter that is counted by `Counting::Largest`. Sessions without a holding are included
    /// only if the holder has no session with a holding.
    fn largest_of(&self, holder: HolderKey, counter: &Counter) -> Vec<&Charge> {
        let of = |has_holding: bool| {
            let own = self
                .uses
                .values()
                .filter(move |one| (one.holder, one.has_holding) == (holder, has_holding));
            let charges = own.flat_map(|one| &one.charges);
            charges.filter(|it| it.counter == *counter && it.counting == Counting::Largest)
        };
        of(of(true).next().is_some()).collect()
    }

    /// The reservation under which a holder's new charge counts, for a counter that is counted by `Counting::Largest`.
    fn reservation_for(&self, holder: HolderKey, charge: &Charge) -> Option<RuleKey> {
        let earlier = self.largest_of(holder, &charge.counter);
        let has_holding = self.uses.values().any(|one| one.holder == holder && one.has_holding);
        if let Some(first) = earlier.first().filter(|_| self.inherits || !has_holding) {
            return first.reserve;
        }
        let largest = |rule| {
            let under = earlier
                .iter()
                .filter(|it| it.reserve.filter(|it| self.rules.contains_key(it)) == rule);
            under.map(|it| it.count).max().unwrap_or(0)
        };
        let reserved = self
            .rules
            .get(&charge.reserve?)
            .and_then(|(_, rule)| rule.effect.count());
        let is_covered = largest(None) > 0 && largest(None) >= charge.count.min(reserved.unwrap_or(0));
        charge
            .reserve
            .filter(|_| !is_covered || largest(charge.reserve) >= charge.count)
    }

    /// What is held, and what is set aside for the ready tickets that `counts` selects.
    pub(crate) fn held_and_aside(&self, counts: impl Fn(&Ticket) -> bool) -> Sums {
        let ready = self.tickets.iter().filter(|ticket| ticket.is_ready() && counts(ticket));
        ready.fold(self.held(), |sums, ticket| self.with_share(sums, ticket))
    }

    fn with_share(&self, sums: Sums, ticket: &Ticket) -> Sums {
        let growth = self.growth(ticket.into());
        let share = growth.0.iter().map(|(scope, count)| match scope {
            Scope::Overlap(counter) => (growth.total(counter) + count).max(0) - growth.total(counter).max(0),
            _ => (*count).max(0),
        });
        sums.with(&Sums(growth.0.keys().cloned().zip(share).collect()), |count| count)
    }

    /// The limits that a wish would exceed if it were added to `used`, while leaving the amount that the blocking
    /// ticket needs.
    pub(crate) fn excesses(&self, used: &Sums, wish: Wish<'_>, blocking_ticket: Option<&Ticket>) -> Vec<Excess> {
        let beside = blocking_ticket.map_or_else(|| used.clone(), |ticket| self.with_share(used.clone(), ticket));
        let demand = &self.best_placed(&beside, wish);
        let growth = self.growth(Wish { demand, ..wish });
        let change = |before: &Sums| self.exceeded(before, &before.clone().with(&growth, |count| count));
        if blocking_ticket.is_none() {
            return change(used);
        }
        // The amount for the blocking ticket counts as committed but not as used, so it never keeps a request from its
        // own reservation.
        let is_use = |excess: &Excess| matches!(excess, Excess::Use(_));
        let beside = change(&beside).into_iter();
        let real = change(used).into_iter().filter(is_use);
        beside.filter(|excess| !is_use(excess)).chain(real).collect()
    }

    /// The wish's demand, placed so that it takes as much as possible from the reservations that it may use.
    fn best_placed(&self, used: &Sums, wish: Wish<'_>) -> Demand {
        let leaving = Sums::of(wish.replaces.and_then(|no| self.uses.get(&no)));
        let free_under = |key: RuleKey| {
            let (scope, reserved) = (
                Scope::Reserved(key),
                self.rules.get(&key).and_then(|(_, it)| it.effect.count()),
            );
            (i64::from(reserved.unwrap_or(0)) - used.get(&scope) + leaving.get(&scope)).max(0)
        };
        let mut demand = wish.demand.unplaced();
        let (own, mut parts): (Vec<_>, Vec<_>) = demand.charges.iter_mut().partition(|it| it.takes_amount());
        for charge in own.iter().filter(|it| it.counting == Counting::Sum) {
            let mut left = i64::from(charge.count);
            for part in parts.iter_mut().filter(|part| part.is_part_of(&charge.counter)) {
                part.count = u32::try_from(part.reserve.map_or(0, free_under).min(left)).unwrap_or(0);
                left -= i64::from(part.count);
            }
        }
        let charges = wish.demand.charges.iter().enumerate();
        for (place, charge) in charges.filter(|(_, it)| it.takes_amount() && it.counting == Counting::Largest) {
            let choices = wish.demand.reservations(&charge.counter).map(|rule| {
                let mut choice = demand.clone();
                choice.charges[place].reserve = Some(rule);
                choice
            });
            let committed = |demand: &Demand| {
                let after = used.clone().with(&self.growth(Wish { demand, ..wish }), |count| count);
                self.commitment(&after, &charge.counter)
            };
            demand = choices.min_by_key(committed).unwrap_or(demand);
        }
        demand
    }

    /// The limits that a change from `before` to `after` exceeds. A count that is already above its limit is reported
    /// only if it rises.
    pub(crate) fn exceeded(&self, before: &Sums, after: &Sums) -> Vec<Excess> {
        let mut found = Vec::new();
        for (scope, count) in &after.0 {
            let was = before.get(scope);
            match scope {
                Scope::Total(counter) => {
                    let amount = self.amount(counter);
                    found.extend((*count > was.max(amount)).then(|| Excess::Use(counter.clone())));
                    let is_raised = self.commitment(after, counter) > self.commitment(before, counter).max(amount);
                    found.extend(is_raised.then(|| Excess::Commitment(counter.clone())));
                }
                Scope::Limited(key, _) => {
                    let most = self.rules.get(key).and_then(|(_, rule)| rule.effect.count());
                    let is_above = most.is_some_and(|most| *count > was.max(most.into()));
                    found.extend(is_above.then_some(Excess::Maximum(*key)));
                }
                Scope::Reserved(_) | Scope::Overlap(_) => {}
            }
        }
        found
    }

    /// The committed amount of a counter: the use outside reservations, plus for each reservation the larger of its use
    /// and its size. An overlap counts under every reservation that shares it.
    fn commitment(&self, sums: &Sums, counter: &Counter) -> i64 {
        let unused = self.rules.iter().map(|(key, (_, rule))| match rule.effect {
            Effect::Reserve(count) if rule.counter == *counter => {
                (i64::from(count) - sums.get(&Scope::Reserved(*key))).max(0)
            }
            _ => 0,
        });
        sums.total(counter) + sums.get(&Scope::Overlap(counter.clone())) + unused.sum::<i64>()
    }

    /// Whether a wish would fit if only the uses that `stays` selects remained.
    pub(crate) fn fits_beside(&self, wish: Wish<'_>, stays: impl Fn(&Use) -> bool) -> bool {
        let mut rest = Self {
            tickets: Vec::new(),
            ..self.clone()
        };
        rest.uses.retain(|_, one| stays(one));
        rest.excesses(&rest.held(), wish, None).is_empty()
    }

    /// Whether the license has reservations, and the wish or a ready or blocking ticket would replace a session. A
    /// replacement can move use between reservations, which a ticket's share does not include. In that case, only the
    /// hard limits are checked.
    pub(crate) fn swaps_reservations(&self, wish: Wish<'_>) -> bool {
        let shares = self
            .tickets
            .iter()
            .filter(|it| it.is_ready() || it.turn == Turn::Blocking);
        let mut replaced = shares.filter_map(|ticket| ticket.replaces).chain(wish.replaces);
        let mut effects = self.rules.values().map(|(_, rule)| rule.effect);
        replaced.any(|no| self.uses.contains_key(&no)) && effects.any(|it| matches!(it, Effect::Reserve(_)))
    }

    /// Whether a wish may pass the blocking ticket because it extends or replaces a session that started before the
    /// ticket began to block.
    pub(crate) fn is_exempt(&self, wish: Wish<'_>, blocking_ticket: &Ticket) -> bool {
        self.uses.iter().any(|(no, one)| {
            let is_own = (one.holder, one.tenure) == (wish.holder, Tenure::Session);
            let is_continued =
                Some(*no) == wish.replaces || (is_own && (self.holders_pass || Some(*no) == wish.continues));
            is_continued
                && blocking_ticket
                    .blocking_since
                    .is_some_and(|since| no.get() < since.get())
        })
    }
}

/// The oldest of these sessions that belongs to the process of a request.
pub(crate) fn of_process<'a>(
    sessions: impl Iterator<Item = &'a Session>,
    shares: &Shares,
    holder: HolderKey,
    instance: Option<&str>,
) -> Option<SessionNo> {
    let is_running = |no| shares.uses.get(&no).is_some_and(|one| one.tenure == Tenure::Session);
    let own = sessions.filter(|it| it.holder == holder && is_running(it.no) && it.instance() == instance);
    instance.and(own.map(|session| session.no).min())
}

/// The live sessions of a license, and the offline apps that keep units.
fn uses(ledger: &Ledger, license: LicenseId) -> BTreeMap<SessionNo, Use> {
    let plain = ledger.sessions(None).filter(|session| session.license == license);
    let plain = plain.map(|session| {
        let tenure = ledger.loan(session.no).map_or(Tenure::Session, |_| Tenure::Loan);
        (session.no, plain_seat(session.holder, tenure))
    });
    let holdings = ledger.sharing.holdings.rows.iter().filter(|row| row.license == license);
    let holdings = holdings.map(|row| {
        let one = Use {
            holder: row.holder,
            charges: row.demand.charges.clone(),
            tenure: row.tenure,
            has_holding: true,
        };
        (row.session, one)
    });
    let mut uses: BTreeMap<_, _> = plain.collect();
    uses.extend(holdings);
    uses
}

/// The use of a session that has no holding: one seat.
pub(crate) fn plain_seat(holder: HolderKey, tenure: Tenure) -> Use {
    let seat = Charge::new(Counter::Seats, 1, Counting::Largest);
    Use {
        holder,
        charges: vec![seat],
        tenure,
        has_holding: false,
    }
}

/// A license's current amount of each counter, ignoring other pools.
pub(crate) fn amounts(ledger: &Ledger, license: LicenseId) -> BTreeMap<Counter, i64> {
    let overage = ledger.seats(license).map_or(0, |seats| seats.overage);
    let seats = seats_now(ledger, license).saturating_add(overage);
    let mut amounts = BTreeMap::from([(Counter::Seats, i64::from(seats))]);
    let row = ledger.sharing.licenses.get(license);
    for (name, unit) in ledger.unit_terms_of(license).into_iter().flat_map(|terms| &terms.units) {
        let regular = row.and_then(|row| row.own.get(name)).unwrap_or(&unit.amount);
        let additions = row.into_iter().flat_map(|row| &row.additions);
        let added = additions.filter(|it| it.unit == *name && it.until > ledger.at());
        let amount = i64::from(*regular) + added.map(|it| i64::from(it.count)).sum::<i64>();
        amounts.insert(Counter::Unit(Arc::clone(name)), amount.min(u32::MAX.into()));
    }
    amounts
}

/// The amount of a unit that a site's grant gives to all pools of this pool's allotment together.
pub(crate) fn granted(ledger: &Ledger, pool: LicenseId, counter: &Counter) -> i64 {
    let allotment = ledger.site().and_then(|site| site.allotment_of(pool));
    let terms = allotment.and_then(|allotment| ledger.unit_terms(allotment.plan));
    let unit = terms.and_then(|terms| terms.units.get(counter.name()));
    unit.map_or(0, |unit| unit.amount.into())
}

pub(crate) fn used_by_pools(ledger: &Ledger, pools: impl Iterator<Item = LicenseId>) -> Sums {
    let each = pools.map(|pool| Sums::of(uses(ledger, pool).values()));
    each.fold(Sums::default(), |all, pool| all.with(&pool, |count| count))
}
