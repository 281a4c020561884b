//! An invoice, reduced to the data that affects a license.

use ledger::time::At;

/// The payment state of an invoice. The variants are in the order in which they can occur.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Payment {
    /// The invoice is a draft, or was written off.
    #[default]
    NotCollected,
    /// The payment is expected.
    Open,
    /// The invoice was paid, or marked as paid.
    Paid,
    /// The invoice was paid, and a dispute is open.
    Disputed,
    /// The invoice was paid, and the vendor has refunded all its payments.
    Refunded,
    /// The invoice was paid, and after a dispute the vendor keeps nothing.
    Lost,
}

/// What pays for an invoice.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Funding {
    /// The invoice costs nothing, as in a trial.
    #[default]
    Nothing,
    /// A payment covers at least half of the invoice.
    Money,
    /// Credit for unused time, or the customer's balance, covers more than half of the invoice.
    Credit,
}

/// An invoice that charges for a period of the license.
#[derive(Debug, Clone, Default)]
pub struct Bill {
    /// When the invoice was created.
    pub created: At,
    /// The start of the period that the invoice charges for.
    pub period_start: At,
    pub period_end: At,
    /// The amount charged for the period, with its share of taxes and discounts.
    pub amount: i64,
    /// The amount returned to the customer, as money or as credit for unused time.
    pub returned: i64,
    /// Whether a dispute about all or part of the invoice was lost.
    pub has_lost_dispute: bool,
    /// The quantity that the invoice charges for.
    pub seats: Option<u32>,
    /// The id of the price that the invoice charges.
    pub price: Option<String>,
    /// The due date, if the invoice is not charged automatically.
    pub due: Option<At>,
    /// How often Stripe has tried to charge the invoice.
    pub attempts: u32,
    /// The invoice's payment state.
    pub payment: Payment,
    /// What pays for the invoice.
    pub funding: Funding,
}

impl Bill {
    /// Whether the vendor has received money or credit for the invoice, and still has it.
    pub(crate) fn is_revenue(&self) -> bool {
        self.is_kept() && self.funding != Funding::Nothing
    }

    /// Whether the invoice is paid, and the payment was not returned in full.
    pub(crate) const fn is_kept(&self) -> bool {
        matches!(self.payment, Payment::Paid | Payment::Disputed)
    }

    pub(crate) fn has_other_item(&self, other: &Self) -> bool {
        self.price != other.price || self.seats != other.seats
    }

    /// Returns the share of the amount that pays for the time after `at`.
    pub(crate) fn value_after(&self, at: At) -> i64 {
        let ms = |from: At| i64::try_from(self.period_end.since(from).ms()).unwrap_or(i64::MAX);
        share(self.amount, ms(at.max(self.period_start)), ms(self.period_start))
    }

    /// The last moment of this invoice's period, if the buyer has given up its rest and paid for the same again, as
    /// after a pause without a credit. `later` are the invoices after this one.
    pub(crate) fn forfeited_at(&self, later: &[Self]) -> Option<At> {
        let changes = later.iter().take_while(|it| it.period_end == self.period_end).count();
        let (last, next) = (later[..changes].last().unwrap_or(self), later.get(changes)?);
        let is_paid_again = next.funding == Funding::Money && !next.has_other_item(last);
        (is_paid_again && next.period_start < self.period_end)
            .then(|| At::from_ms(next.period_start.ms().saturating_sub(1)))
    }

    fn can_give_credit_for(&self, earlier: &Self) -> bool {
        self.price != earlier.price || self.seats < earlier.seats
    }

    /// Whether a change of the subscription has turned this invoice's payment into credit that pays for the periods of
    /// the `later` invoices.
    ///
    /// For example, a buyer pays 1,200 for a year of ten seats, and then changes to one seat, billed monthly. Stripe
    /// credits the unused time, and pays the following months from this credit. A refund of the 1,200 therefore takes
    /// back the payment for those months too, unless one of them was paid with money.
    pub(crate) fn pays_through_credit(&self, later: &[Self]) -> bool {
        let (mut has_changed, mut credit_follows_change) = (false, None);
        for (at, bill) in later.iter().enumerate() {
            has_changed |= bill.can_give_credit_for(self);
            let is_later_period = begins_period(later, at) && bill.period_end != self.period_end;
            if !is_later_period || bill.payment < Payment::Paid {
                continue;
            }
            match bill.funding {
                Funding::Money => return false,
                // Credit that was used before a change has another source, such as a balance from the vendor.
                Funding::Credit => credit_follows_change = credit_follows_change.or(Some(has_changed)),
                Funding::Nothing => {}
            }
        }
        credit_follows_change == Some(true)
    }
}

/// Returns the first invoice of each period, together with all later invoices. The first invoice pays for the period;
/// the period's other invoices are for changed seats.
pub(crate) fn firsts(bills: &[Bill]) -> impl Iterator<Item = (&Bill, &[Bill])> {
    (0..bills.len())
        .filter(|at| begins_period(bills, *at))
        .map(|at| (&bills[at], &bills[at + 1..]))
}

pub(crate) fn begins_period(bills: &[Bill], at: usize) -> bool {
    at == 0 || bills[at - 1].period_end != bills[at].period_end
}

/// Returns `amount * part / whole`, or 0 if `whole` is 0.
pub(crate) fn share(amount: i64, part: i64, whole: i64) -> i64 {
    let share = (i128::from(amount) * i128::from(part)).checked_div(whole.into());
    share.and_then(|share| share.try_into().ok()).unwrap_or_default()
}
