//! The pure function from the payments of a license to its terms. It reads no earlier state, so the order in which
//! payments are seen cannot matter.

use ledger::Ledger;
use ledger::id::CustomerId;
use ledger::time::At;

use super::order::Buys;
use super::payment::{Payment, PaymentState};
use super::upgrades::Chain;
use crate::days;
use crate::record::{Base, Sale};
use crate::settings::{OnDispute, OnRefund};
use crate::terms::{ENDLESS, LICENSE_SEATS_MAX, PaidTerms};
use crate::wanted::Block;

/// Returns the end of updates after a renewal. The new period starts at the old end or at the payment, whichever is
/// later.
pub(crate) fn renewed(until: At, paid_at: At, updates_days: u32) -> At {
    until.max(paid_at).after(days(updates_days))
}

/// A license's initial state, which later payments extend: its purchase, or its terms before the first payment.
#[derive(Clone, Copy)]
pub(crate) enum Origin<'a> {
    Purchase(&'a Payment),
    Base(CustomerId, Base),
}

impl<'a> Origin<'a> {
    /// Returns `None` unless a one-time payment bought the license or the sale has a `base`.
    pub(super) fn of(purchase: Option<&'a Payment>, customer: CustomerId, sale: &Sale) -> Option<Self> {
        purchase
            .map(Self::Purchase)
            .or(sale.base.map(|base| Self::Base(customer, base)))
    }

    fn replaces(self, upgrade: &Payment, additions: &[Payment]) -> bool {
        matches!(self, Self::Base(_, base) if base.replaces(upgrade, additions))
    }

    /// The seats that a counted upgrade adds. A replaced one adds only its share for the packs that were bought here.
    fn seats_of(self, ledger: &Ledger, additions: &[Payment], chain: &Chain<'_>, upgrade: &Payment) -> u32 {
        let order = &upgrade.order;
        let seats = Coverage::of(ledger, self, additions, chain, upgrade).remaining(order.seats);
        match order.packs.zip(order.base_packs) {
            Some((packs, of_shop)) if self.replaces(upgrade, additions) => {
                seats.saturating_sub((order.seats / packs.max(1)).saturating_mul(of_shop))
            }
            _ => seats,
        }
    }

    fn chain(self, additions: &'a [Payment]) -> Chain<'a> {
        match self {
            Self::Purchase(purchase) => Chain::of(Some(purchase), additions),
            Self::Base(..) => Chain::of(None, additions),
        }
    }
}

/// Compares the packs that an upgrade was charged for with the packs that the license still has from before the
/// upgrade. They differ, for example, if a pack was refunded afterwards.
pub(super) struct Coverage {
    charged: u32,
    owned: u32,
    has_returned_seats: bool,
}

impl Coverage {
    pub(super) fn of(
        ledger: &Ledger,
        origin: Origin<'_>,
        additions: &[Payment],
        chain: &Chain<'_>,
        upgrade: &Payment,
    ) -> Self {
        let first = match origin {
            Origin::Purchase(purchase) => purchase.order.added_packs(ledger),
            Origin::Base(_, base) => base.packs,
        };
        let (valid, others): (Vec<_>, Vec<_>) = chain
            .seats_before(upgrade, additions)
            .partition(|seats| seats.is_valid());
        let packs = valid.iter().map(|seats| seats.order.added_packs(ledger));
        let owned = packs.fold(first, u32::saturating_add);
        Self {
            // One price for unlimited seats covers any number of packs.
            charged: upgrade
                .order
                .packs
                .filter(|_| upgrade.order.seats < LICENSE_SEATS_MAX)
                .unwrap_or(owned),
            owned,
            has_returned_seats: others.iter().any(|seats| seats.is_returned()),
        }
    }

    const fn has_lost_packs(&self) -> bool {
        self.has_returned_seats && self.owned < self.charged
    }

    pub(super) const fn has_unpaid_packs(&self) -> bool {
        self.owned > self.charged
    }

    /// The part of the upgrade's `amount` that paid for returned packs.
    pub(super) fn overpaid(&self, amount: i64) -> i64 {
        if !self.has_lost_packs() {
            return 0;
        }
        amount.saturating_mul((self.charged - self.owned).into()) / i64::from(self.charged)
    }

    /// Returns how many of the upgrade's `seats` remain. Each refunded pack removes its share of them.
    fn remaining(&self, seats: u32) -> u32 {
        if !self.has_lost_packs() {
            return seats;
        }
        u32::try_from(u64::from(seats) * u64::from(self.owned) / u64::from(self.charged)).unwrap_or(seats)
    }
}

/// Calculates the terms of a license. `additions` are its payments for seats, updates or upgrades. `ledger` is read
/// only for the packs of older orders that do not state them.
pub(crate) fn terms(ledger: &Ledger, origin: Origin<'_>, additions: &[Payment], on_dispute: OnDispute) -> PaidTerms {
    let (mut terms, purchase) = match origin {
        Origin::Purchase(purchase) => (of_purchase(purchase), Some(purchase)),
        Origin::Base(customer, base) => (of_base(customer, base), None),
    };
    let chain = origin.chain(additions);
    let sets_plan = |upgrade: &&Payment| !origin.replaces(upgrade, additions);
    let upgraded = chain.counted.last().copied().filter(sets_plan).map(|it| it.order.plan);
    let before = chain.undone.filter(sets_plan).and_then(|it| it.order.from_plan);
    let counts = |payment: &&Payment| match payment.order.buys {
        // A refunded upgrade that stays in the chain still determines the plan, but adds no seats or updates.
        Buys::Upgrade => chain.counts(payment) && payment.is_valid(),
        Buys::License | Buys::Seats | Buys::Updates | Buys::TopUp => payment.is_valid(),
    };
    let mut counted: Vec<_> = additions.iter().filter(counts).collect();
    counted.sort_by_key(|payment| (payment.paid_at, &payment.id));
    for payment @ Payment { order, paid_at, .. } in &counted {
        let seats = match order.buys {
            Buys::Upgrade => origin.seats_of(ledger, additions, &chain, payment),
            Buys::License | Buys::Seats | Buys::Updates | Buys::TopUp => order.seats,
        };
        terms.seats = terms.seats.saturating_add(seats);
        terms.updates_until.take_if(|_| order.all_updates);
        if let Some(count) = order.updates_days {
            let from = terms
                .updates_until
                .map(|until| until.max(order.updates_from.unwrap_or_default()));
            terms.updates_until = from.map(|from| renewed(from, *paid_at, count));
        }
    }
    let is_disputed = counted
        .into_iter()
        .chain(purchase)
        .any(|payment| payment.state == PaymentState::Disputed);
    let suspension = (is_disputed && on_dispute == OnDispute::Suspend).then_some(Block::Disputed);
    PaidTerms {
        plan: before.or(upgraded).unwrap_or(terms.plan),
        seats: terms.seats.clamp(1, LICENSE_SEATS_MAX),
        block: terms.block.or(suspension),
        ..terms
    }
}

/// Returns each upgrade with the seats that it currently adds to the license. Other payments can change that number.
pub(super) fn upgrade_seats(ledger: &Ledger, origin: Origin<'_>, additions: &[Payment]) -> Vec<(Payment, u32)> {
    let chain = origin.chain(additions);
    let seats = |upgrade: &Payment| {
        let left = || origin.seats_of(ledger, additions, &chain, upgrade);
        if chain.counts(upgrade) { left() } else { 0 }
    };
    let upgrades = additions.iter().filter(|payment| payment.order.buys == Buys::Upgrade);
    upgrades.map(|upgrade| (upgrade.clone(), seats(upgrade))).collect()
}

fn of_purchase(purchase: &Payment) -> PaidTerms {
    let order = &purchase.order;
    PaidTerms {
        customer: order.customer,
        plan: order.plan,
        seats: order.seats,
        end: if purchase.is_valid() { ENDLESS } else { At::default() },
        updates_until: order.updates_days.map(|count| purchase.paid_at.after(days(count))),
        block: (purchase.on_refund == Some(OnRefund::Revoke)).then_some(Block::Refunded),
        bought_at: Some(purchase.paid_at),
        is_early: false,
        continues_at: None,
        bought_again: None,
    }
}

/// Returns the terms of a license that was not bought through usher. Its sale also starts with the end `ENDLESS`, so
/// billing sees no difference and never changes the license's real end.
const fn of_base(customer: CustomerId, base: Base) -> PaidTerms {
    PaidTerms {
        customer,
        plan: base.plan,
        seats: base.seats,
        end: ENDLESS,
        updates_until: base.updates_until,
        block: None,
        bought_at: None,
        is_early: false,
        continues_at: None,
        bought_again: None,
    }
}
