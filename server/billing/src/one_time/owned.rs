//! The pure function from the payments of a license to its terms. It reads no earlier state, so the order in which
//! payments are seen cannot matter.

use ledger::Ledger;
use ledger::id::CustomerId;
use ledger::sale::{self, PaidFor, Purchases, Seller, Sold};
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
    Base(CustomerId, Base, Sold),
}

impl<'a> Origin<'a> {
    /// Returns `None` unless a one-time payment bought the license or the sale has a `base`.
    pub(crate) fn of(
        ledger: &Ledger,
        purchase: Option<&'a Payment>,
        customer: CustomerId,
        sale: &Sale,
    ) -> Option<Self> {
        let base = || Some(Self::Base(customer, sale.base?, sale.base_sold(ledger)?));
        purchase.map(Self::Purchase).or_else(base)
    }

    fn sold(self) -> Sold {
        match self {
            Self::Purchase(Payment { order, paid_at, .. }) => Sold {
                plan: order.plan,
                seats: Some(order.seats.clamp(1, LICENSE_SEATS_MAX)),
                updates_until: order.updates_days.map_or(ENDLESS, |count| paid_at.after(days(count))),
            },
            Self::Base(.., sold) => sold,
        }
    }

    /// The base sale, if it gives a license until `end`.
    pub(crate) fn sale(self, end: At) -> sale::Sale {
        let (sold, is_bought) = (self.sold(), matches!(self, Self::Purchase(_)));
        sale::Sale {
            seller: if is_bought { Seller::OneTime } else { Seller::Staff },
            plan: sold.plan,
            seats: sold.seats,
            updates_until: sold.updates_until,
            paid_until: end,
            grace_until: end,
            renews: false,
            is_returned: end == At::default(),
        }
    }

    fn replaces(self, upgrade: &Payment, additions: &[Payment]) -> bool {
        matches!(self, Self::Base(_, base, _) if base.replaces(upgrade, additions))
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
            Origin::Base(_, base, _) => base.packs,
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

/// The payments that add to a license, oldest first.
fn counted<'a>(chain: &Chain<'a>, additions: &'a [Payment]) -> Vec<&'a Payment> {
    let counts = |payment: &&Payment| match payment.order.buys {
        // A refunded upgrade that stays in the chain still determines the plan, but adds no seats or updates.
        Buys::Upgrade => chain.counts(payment) && payment.is_valid(),
        Buys::License | Buys::Seats | Buys::Updates | Buys::TopUp => payment.is_valid(),
    };
    let mut counted: Vec<_> = additions.iter().filter(counts).collect();
    counted.sort_by_key(|payment| (payment.paid_at, &payment.id));
    counted
}

/// Adds up a license's payments for seats, updates or upgrades. `ledger` is read only for the packs of older orders
/// that do not state them.
pub(crate) fn purchases(ledger: &Ledger, origin: Origin<'_>, additions: &[Payment]) -> Purchases {
    let chain = origin.chain(additions);
    let sets_plan = |upgrade: &&Payment| !origin.replaces(upgrade, additions);
    let upgraded = chain.counted.last().copied().filter(sets_plan).map(|it| it.order.plan);
    let before = chain.undone.filter(sets_plan).and_then(|it| it.order.from_plan);
    let mut purchases = Purchases {
        plan: before.or(upgraded),
        ..Purchases::default()
    };
    for payment @ Payment { order, paid_at, .. } in counted(&chain, additions) {
        let seats = match order.buys {
            Buys::Upgrade => origin.seats_of(ledger, additions, &chain, payment),
            Buys::License | Buys::Seats | Buys::Updates | Buys::TopUp => order.seats,
        };
        purchases.seats = purchases.seats.saturating_add(seats).min(LICENSE_SEATS_MAX);
        if order.all_updates {
            purchases.updates_until_min = ENDLESS;
        }
        if let Some(count) = order.updates_days {
            purchases.renew_updates(order.updates_from.unwrap_or_default().max(*paid_at), days(count));
        }
    }
    purchases
}

/// Calculates the terms of a license. One that was not bought through usher counts as endless, because no payment
/// changes its end.
pub(crate) fn terms(ledger: &Ledger, origin: Origin<'_>, additions: &[Payment], on_dispute: OnDispute) -> PaidTerms {
    let (customer, purchase) = match origin {
        Origin::Purchase(purchase) => (purchase.order.customer, Some(purchase)),
        Origin::Base(customer, ..) => (customer, None),
    };
    let sold = purchases(ledger, origin, additions).on_top_of(origin.sold());
    let mut payments = counted(&origin.chain(additions), additions).into_iter().chain(purchase);
    let is_suspended = on_dispute == OnDispute::Suspend && payments.any(|it| it.state == PaymentState::Disputed);
    let is_revoked = purchase.is_some_and(|it| it.on_refund == Some(OnRefund::Revoke));
    PaidTerms {
        customer,
        plan: sold.plan,
        seats: sold.seats.unwrap_or_default().max(1),
        end: if purchase.is_none_or(Payment::is_valid) {
            ENDLESS
        } else {
            At::default()
        },
        updates_until: sold.updates_until.unless_never(),
        block: (is_revoked.then_some(Block::Refunded)).or(is_suspended.then_some(Block::Disputed)),
        is_disputed: is_suspended,
        has_dispute: (additions.iter().chain(purchase))
            .any(|it| it.state == PaymentState::Disputed || it.lost_at.is_some()),
        next: None,
    }
}

/// What the payment that bought a license was for.
pub(crate) const fn payment(purchase: &Payment) -> sale::Payment {
    sale::Payment {
        paid_for: PaidFor::Date,
        from: purchase.paid_at,
        until: ENDLESS,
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
