//! Decides which upgrades of a license count. Each order names the payment that determined the license's plan when the
//! order was placed. The upgrades therefore form a chain, regardless of the order in which usher sees them.

use super::order::Buys;
use super::payment::Payment;

/// The chain of a license's upgrades. `counted` has the upgrades that count, oldest first. `undone` is a refunded
/// upgrade that would have come next.
pub(crate) struct Chain<'a> {
    pub(crate) counted: Vec<&'a Payment>,
    pub(crate) undone: Option<&'a Payment>,
}

impl<'a> Chain<'a> {
    /// Builds the chain. `purchase` is the payment that bought the license. If two upgrades build on the same payment,
    /// the earlier one counts. If the license was bought again, the chain can also begin with an upgrade of an earlier
    /// purchase that starts from the same plan, and has paid for as many packs.
    pub(crate) fn of(purchase: Option<&'a Payment>, additions: &'a [Payment]) -> Self {
        let mut upgrades: Vec<_> = additions
            .iter()
            .filter(|payment| payment.order.buys == Buys::Upgrade)
            .collect();
        upgrades.sort_by_key(|payment| (payment.paid_at, &payment.id));
        let mut counted = Vec::<&Payment>::new();
        loop {
            let last = counted.last().copied().or(purchase).map(|last| &last.id);
            let is_kept = |upgrade: &&Payment| {
                purchase.is_some_and(|purchase| counted.is_empty() && carries_over(upgrade, purchase, &upgrades))
            };
            // Metadata that were edited at Stripe could form a cycle.
            let unused = || {
                upgrades
                    .iter()
                    .copied()
                    .filter(|upgrade| counted.iter().all(|it| it.id != upgrade.id))
            };
            let next = || {
                let direct = unused().filter(|upgrade| upgrade.order.builds_on.as_ref() == last);
                direct.chain(unused().filter(is_kept))
            };
            let valid = next().find(|upgrade| upgrade.is_valid());
            let Some(upgrade) = valid.or_else(|| next().find(|upgrade| stays(upgrade, additions))) else {
                let undone = next().find(|upgrade| upgrade.is_returned());
                return Self { counted, undone };
            };
            counted.push(upgrade);
        }
    }

    pub(crate) fn counts(&self, upgrade: &Payment) -> bool {
        self.counted.iter().any(|counted| counted.id == upgrade.id)
    }

    /// Returns a counted upgrade and all later ones.
    pub(crate) fn since(&self, upgrade: &Payment) -> impl Iterator<Item = &'a Payment> {
        self.counted
            .iter()
            .copied()
            .skip_while(|counted| counted.id != upgrade.id)
    }

    /// Returns the payments for seats that were bought for a plan before `upgrade`, including refunded payments.
    pub(crate) fn seats_before(
        &self,
        upgrade: &Payment,
        additions: &'a [Payment],
    ) -> impl Iterator<Item = &'a Payment> {
        additions.iter().filter(move |other| {
            let builds_on = |step: &Payment| other.order.builds_on.as_ref() == Some(&step.id);
            other.order.buys == Buys::Seats && !self.since(upgrade).any(builds_on)
        })
    }
}

/// Whether an upgrade was ordered for an earlier purchase of the license, and fits the plan of the present `purchase`.
fn carries_over(upgrade: &Payment, purchase: &Payment, upgrades: &[&Payment]) -> bool {
    let parent = |step: &&Payment| {
        upgrades
            .iter()
            .copied()
            .find(|it| step.order.builds_on.as_ref() == Some(&it.id))
    };
    let mut steps = std::iter::successors(Some(upgrade), parent).take(upgrades.len());
    upgrade.order.from_plan == Some(purchase.order.plan)
        && upgrade.order.packs >= purchase.order.packs
        && steps.all(|step| step.order.builds_on.as_ref() != Some(&purchase.id))
}

/// Whether a refunded upgrade stays in the chain, because something was bought for its plan before the refund.
fn stays(upgrade: &Payment, additions: &[Payment]) -> bool {
    let builds_on_it = |later: &&Payment| {
        later.order.builds_on.as_ref() == Some(&upgrade.id) && Some(later.paid_at) <= upgrade.returned_at
    };
    let mut later = additions.iter().filter(builds_on_it);
    later.any(|later| later.is_valid() || stays(later, additions))
}
