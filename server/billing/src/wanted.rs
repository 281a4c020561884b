//! The pure function from a subscription and its invoices to the license that they pay for. It reads no
//! earlier state, so the order of events cannot matter.
//!
//! The end follows the paid invoices, not the subscription's period: Stripe begins a period before it is paid.

use licensing::time::At;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::days;
use crate::settings::{OnDispute, OnRefund, Policy};
use crate::stripe::objects::{Item, Subscription};

/// What became of an invoice, in the order in which it can happen.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Payment {
    /// It is a draft, or was written off.
    NotCollected,
    /// The payment is expected.
    Open,
    /// It was paid, or marked as paid.
    Paid,
    /// It was paid, and a dispute is open.
    Disputed,
    /// It was paid, and then fully refunded.
    Refunded,
    /// It was paid, and then lost in a dispute.
    Lost,
}

/// What pays for an invoice.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Funding {
    /// It costs nothing, as in a trial.
    Nothing,
    /// A payment covers at least half of it.
    Money,
    /// Credit for unused time, or the customer's balance, covers more than half of it.
    Credit,
}

/// An invoice that charges for a period.
#[derive(Debug, Clone)]
pub struct Bill {
    /// When it was created.
    pub created: At,
    pub period_end: At,
    /// The quantity that it charges for.
    pub seats: Option<u32>,
    /// The id of the price that it charges.
    pub price: Option<String>,
    /// The amount that the customer can pay now.
    pub payable: i64,
    /// Its due date, if it is not charged automatically.
    pub due: Option<At>,
    /// How often Stripe has tried to charge it.
    pub attempts: u32,
    /// What became of it.
    pub payment: Payment,
    /// What pays for it.
    pub funding: Funding,
}

impl Bill {
    /// Whether the vendor has received something for it, and still has it.
    pub(crate) fn is_revenue(&self) -> bool {
        matches!(self.payment, Payment::Paid | Payment::Disputed) && self.funding != Funding::Nothing
    }

    fn has_other_item(&self, other: &Self) -> bool {
        self.price != other.price || self.seats != other.seats
    }

    fn can_give_credit_for(&self, earlier: &Self) -> bool {
        self.price != earlier.price || self.seats < earlier.seats
    }

    /// Whether a change has turned its payment into the credit that pays for the periods of the `later` invoices.
    ///
    /// For example, a buyer pays 1,200 for a year of ten seats, and then changes to one seat, billed monthly. Stripe
    /// credits the unused time, and pays the following months from this credit. A refund of the 1,200 therefore takes
    /// back the payment for those months too, unless one of them was paid with money.
    fn pays_through_credit(&self, later: &[Self]) -> bool {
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

/// The first invoice of each period, which pays for it, with all invoices after it. The others are for changed seats.
fn firsts(bills: &[Bill]) -> impl Iterator<Item = (&Bill, &[Bill])> {
    (0..bills.len())
        .filter(|at| begins_period(bills, *at))
        .map(|at| (&bills[at], &bills[at + 1..]))
}

fn begins_period(bills: &[Bill], at: usize) -> bool {
    at == 0 || bills[at - 1].period_end != bills[at].period_end
}

/// What usher makes of a subscription.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = SubscriptionState)]
pub enum State {
    #[default]
    Waiting,
    Trial,
    Active,
    InvoiceOpen,
    PaymentFailed,
    Canceling,
    Paused,
    Disputed,
    Refunded,
    Unpaid,
    Ended,
    UnmappedPrice,
    UnknownCustomer,
    Unsupported,
}

impl State {
    pub const fn explanation(self) -> &'static str {
        match self {
            Self::Waiting => "The first payment has not arrived yet.",
            Self::Trial => "The license works until one day after the trial.",
            Self::Active => "The license works for the paid period and the grace period.",
            Self::InvoiceOpen => {
                "An invoice is open. The license works until the grace period after its due date ends."
            }
            Self::PaymentFailed => "A payment failed or is overdue. The license works until the grace period ends.",
            Self::Canceling => "The subscription was canceled. The license works until the cancellation takes effect.",
            Self::Paused => "The subscription is paused. The license is suspended until it is resumed.",
            Self::Disputed => {
                "A payment is disputed. If the bank returns the payment for a period, the subscription ends."
            }
            Self::Refunded => {
                "A payment was returned. The subscription ends, and the license works only for time that is still paid."
            }
            Self::Unpaid => "Stripe has stopped retrying. The same key works again when the invoice is paid.",
            Self::Ended => "The subscription has ended. The license works only for the paid period.",
            Self::UnmappedPrice => {
                "No plan has this price, so usher changes nothing. To license it, add the price to an offer."
            }
            Self::UnknownCustomer => {
                "The customer is unknown. At Stripe, set the subscription's metadata usher_customer to a customer id."
            }
            Self::Unsupported => {
                "usher changes nothing. It needs a known status and exactly one mapped price, which has a quantity \
                 and belongs to the license's product."
            }
        }
    }

    /// Whether the seats count as sold.
    pub(crate) const fn is_sold(self) -> bool {
        matches!(
            self,
            Self::Active | Self::InvoiceOpen | Self::PaymentFailed | Self::Canceling | Self::Disputed
        )
    }
}

/// Why billing blocks a license before its end.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Block {
    Paused,
    Disputed,
    /// The only permanent one.
    Refunded,
}

impl Block {
    /// The reason in the license's status. Billing recognises its own suspensions by it, so it must never change.
    pub(crate) const fn reason(self) -> &'static str {
        match self {
            Self::Paused => "billing: the subscription is paused",
            Self::Disputed => "billing: a payment is disputed",
            Self::Refunded => "billing: the payment was returned",
        }
    }
}

/// What a subscription pays for.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Wanted {
    pub(crate) state: State,
    pub(crate) paid_until: Option<At>,
    /// `None` if it gives no right to a license at any time.
    pub(crate) usable_until: Option<At>,
    pub(crate) block: Option<Block>,
}

/// What is owed apart from the latest period. Stripe's status shows only the newest invoice.
pub(crate) struct Arrears<'a> {
    /// Whether any invoice that was sent is still open after its grace period.
    pub(crate) overdue: bool,
    /// The invoice before the first unpaid change of seats or price since the last paid period began.
    pub(crate) before_change: Option<&'a Bill>,
    /// The same for changes of the price only.
    pub(crate) before_new_price: Option<&'a Bill>,
}

impl<'a> Arrears<'a> {
    pub(crate) fn of(subscription: &Subscription, bills: &'a [Bill], policy: Policy, now: At) -> Self {
        let has_given_up = matches!(&*subscription.status, "unpaid" | "canceled");
        let is_late = |due: At| has_given_up || due.after(days(policy.grace_days)) <= now;
        let has_failed = |bill: &Bill| {
            bill.payment == Payment::Lost || (bill.payment < Payment::Paid && is_late(bill.due.unwrap_or(bill.created)))
        };
        // Later periods count too, because a price with another interval begins one.
        let last_paid = (0..bills.len()).rfind(|at| begins_period(bills, *at) && bills[*at].payment >= Payment::Paid);
        let before_unpaid = |differs: fn(&Bill, &Bill) -> bool| {
            let mut pairs = bills[last_paid?..].windows(2);
            pairs
                .find(|pair| differs(&pair[0], &pair[1]) && has_failed(&pair[1]))?
                .first()
        };
        Self {
            overdue: bills
                .iter()
                .any(|bill| bill.payment == Payment::Open && bill.due.is_some_and(is_late)),
            before_change: before_unpaid(Bill::has_other_item),
            before_new_price: before_unpaid(|old, new| old.price != new.price),
        }
    }
}

/// The periods of a subscription, summed up.
#[derive(Default)]
struct Balance {
    paid_until: Option<At>,
    /// Whether the payment for the latest period was returned, or the dispute about any period was lost.
    reversed: bool,
    /// The due date of the first open invoice since the last payment.
    due: Option<At>,
}

impl Balance {
    fn of(bills: &[Bill]) -> Self {
        let mut balance = Self::default();
        for (bill, later) in firsts(bills) {
            let is_last_payment =
                || later.iter().all(|next| next.period_end == bill.period_end) || bill.pays_through_credit(later);
            match bill.payment {
                Payment::Refunded | Payment::Lost if is_last_payment() => {
                    balance.reverse(bill);
                    break;
                }
                // Later periods stay paid. A refund for an earlier period is the vendor's choice, and ends nothing.
                Payment::Lost => balance.reverse(bill),
                // Not the maximum: after a change from yearly to monthly, the rest of the year is credited.
                Payment::Paid | Payment::Disputed | Payment::Refunded => {
                    (balance.paid_until, balance.due) = (Some(bill.period_end), None);
                }
                Payment::Open => balance.due = balance.due.or(bill.due),
                Payment::NotCollected => {}
            }
        }
        balance
    }

    fn reverse(&mut self, bill: &Bill) {
        self.reversed = true;
        self.paid_until = self.paid_until.min(Some(bill.created));
    }
}

/// What the `item` of a subscription pays for; `None` if its status is unknown. `bills` are sorted oldest first.
pub(crate) fn wanted(subscription: &Subscription, item: &Item, bills: &[Bill], policy: Policy) -> Option<Wanted> {
    let Balance {
        paid_until,
        reversed,
        due,
    } = Balance::of(bills);
    let with_grace = paid_until.max(due).map(|until| until.after(days(policy.grace_days)));
    let (state, until) = match &*subscription.status {
        "incomplete" => (State::Waiting, None),
        "trialing" => (State::Trial, Some(subscription.trial_end?.at().after(days(1)))),
        // A subscription is already active while a bank debit is on its way.
        "active" if with_grace.is_none() => (State::Waiting, None),
        "active" if due.is_some() => (State::InvoiceOpen, with_grace),
        "active" => (State::Active, with_grace),
        "past_due" => (State::PaymentFailed, with_grace),
        "paused" => (State::Paused, with_grace),
        "unpaid" => (State::Unpaid, paid_until),
        "canceled" | "incomplete_expired" => (State::Ended, paid_until),
        _ => return None,
    };
    let is_disputed = bills.iter().any(|bill| bill.payment == Payment::Disputed);
    let suspension = (is_disputed && policy.on_dispute == OnDispute::Suspend).then_some(Block::Disputed);
    if reversed {
        let revocation = (policy.on_refund == OnRefund::Revoke).then_some(Block::Refunded);
        return Some(Wanted {
            state: State::Refunded,
            paid_until,
            usable_until: paid_until,
            block: revocation.or(suspension),
        });
    }
    let cancels_at = subscription.cancels_at(item);
    let (state, block) = match state {
        State::Paused => (state, Some(Block::Paused)),
        _ if is_disputed => (State::Disputed, suspension),
        State::Active | State::Trial | State::InvoiceOpen if cancels_at.is_some() => (State::Canceling, None),
        _ => (state, None),
    };
    let usable_until = until.map(|until| until.min(cancels_at.unwrap_or(At::MAX)));
    Some(Wanted {
        state,
        paid_until,
        usable_until,
        block,
    })
}
