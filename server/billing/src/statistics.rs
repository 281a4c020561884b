//! The sales statistics at a given time, as a pure function of the [history](super::history).

use std::collections::{BTreeMap, BTreeSet};

use ledger::id::LicenseId;
use ledger::time::At;
use serde::Serialize;
use usher_node::documents::Stored;
use utoipa::ToSchema;

use crate::collected::Month;
use crate::days;
use crate::history::{Entry, Fact, Receipt, Summary, facts_at};
use crate::one_time::order::Buys;
use crate::received::{self, Received};
use crate::wanted::State as SubscriptionState;

/// The subscriptions in one state.
#[derive(Default, Serialize, ToSchema)]
pub(crate) struct SubscriptionCount {
    state: SubscriptionState,
    subscriptions: u64,
    seats: u64,
}

/// An amount in the smallest unit of its currency.
#[derive(Serialize, ToSchema)]
pub(crate) struct Money {
    currency: String,
    amount: i64,
}

/// The sums of amounts in each currency.
fn totals(amounts: impl Iterator<Item = (String, i64)>) -> Vec<Money> {
    let mut sums = BTreeMap::<_, i64>::new();
    for (currency, amount) in amounts {
        let sum = sums.entry(currency).or_default();
        *sum = sum.saturating_add(amount);
    }
    let money = |(currency, amount)| Money { currency, amount };
    sums.into_iter().map(money).collect()
}

/// All one-time purchases so far.
#[derive(Serialize, ToSchema)]
pub struct OneTimeFigures {
    /// The licenses whose payment was not returned.
    pub licenses: usize,
    /// The seats that were bought for these licenses.
    pub seats: u64,
    /// What was paid and not returned, with taxes.
    revenue: Vec<Money>,
    /// Like `revenue`, for the payments of the last 30 days.
    revenue_30_days: Vec<Money>,
    /// The number of payments in the last 30 days.
    orders_30_days: usize,
    /// The last twelve calendar months in UTC, the oldest first.
    months: Vec<SalesMonth>,
}

/// The one-time payments of a month that were not returned.
#[derive(Serialize, ToSchema)]
pub(crate) struct SalesMonth {
    /// The month, such as `2027-03`.
    month: String,
    orders: usize,
    /// The revenue, with taxes.
    revenue: Vec<Money>,
}

/// All trials so far: the trial licenses of customers, and the computers recorded by trials without an account.
#[derive(Default, Serialize, ToSchema)]
pub(crate) struct TrialFigures {
    pub(crate) started: u64,
    /// The trials that have not ended, except the converted ones.
    pub(crate) running: u64,
    /// The trials that led to a purchase: the customer has paid for the product, or the computer has used a new license
    /// that is not free.
    pub(crate) converted: u64,
}

/// The state of all sales at a given time.
#[derive(Debug, PartialEq, Eq)]
pub struct Sales {
    at: At,
    facts: Vec<Fact>,
}

impl Sales {
    /// Reads the history for live or test mode.
    pub fn at(history: impl Iterator<Item = Stored<Entry>>, at: At, live: bool) -> Self {
        let facts = facts_at(history, at).filter(|fact| match fact {
            Fact::Subscription(Summary { live: mode, .. }) | Fact::Payment(Receipt { live: mode, .. }) => *mode == live,
            Fact::Free(_) | Fact::Trial { .. } => true,
        });
        Self {
            at,
            facts: facts.collect(),
        }
    }

    fn subscriptions(&self) -> impl Iterator<Item = &Summary> {
        self.facts.iter().filter_map(|fact| match fact {
            Fact::Subscription(summary) => Some(summary),
            _ => None,
        })
    }

    fn receipts(&self) -> impl Iterator<Item = &Receipt> {
        self.facts.iter().filter_map(|fact| match fact {
            Fact::Payment(receipt) => Some(receipt),
            _ => None,
        })
    }

    pub(crate) fn received(&self) -> Vec<Received> {
        received::by_currency(self.subscriptions(), self.receipts(), self.at)
    }

    pub fn one_time(&self) -> OneTimeFigures {
        let valid = || self.receipts().filter(|receipt| receipt.is_valid);
        let purchases = valid().filter(|receipt| receipt.buys == Buys::License);
        let licenses: BTreeSet<_> = purchases.filter_map(|receipt| receipt.license).collect();
        let counted = valid().filter(|receipt| receipt.license.is_some_and(|id| licenses.contains(&id)));
        let kept = |is_counted: &dyn Fn(At) -> bool| -> Vec<_> {
            let receipts = self.receipts().filter(|receipt| is_counted(receipt.paid_at));
            receipts.filter_map(|receipt| receipt.kept.clone()).collect()
        };
        let recent = kept(&|paid_at| self.at.since(paid_at) < days(30));
        let month = |month: Month| {
            let amounts = kept(&|paid_at| Month::of(paid_at) == month);
            SalesMonth {
                month: month.text(),
                orders: amounts.len(),
                revenue: totals(amounts.into_iter()),
            }
        };
        OneTimeFigures {
            licenses: licenses.len(),
            seats: counted.map(|receipt| u64::from(receipt.seats)).sum(),
            revenue: totals(self.receipts().filter_map(|receipt| receipt.kept.clone())),
            orders_30_days: recent.len(),
            revenue_30_days: totals(recent.into_iter()),
            months: Month::of(self.at).with_earlier().map(month).collect(),
        }
    }

    /// The running subscriptions, except those whose license has ended or whose first payment is still missing.
    fn sold(&self) -> impl Iterator<Item = &Summary> {
        self.subscriptions().filter(|summary| {
            let owes = matches!(
                summary.state,
                SubscriptionState::InvoiceOpen | SubscriptionState::PaymentFailed
            );
            summary.is_sold && summary.end > Some(self.at) && (summary.buyer.is_some() || !owes)
        })
    }

    pub(crate) fn by_state(&self) -> Vec<SubscriptionCount> {
        let mut counts = BTreeMap::<_, SubscriptionCount>::new();
        for summary in self.subscriptions() {
            let count = counts.entry(summary.state).or_default();
            count.state = summary.state;
            count.subscriptions += 1;
            count.seats += u64::from(summary.seats);
        }
        counts.into_values().collect()
    }

    /// The seats of running subscriptions.
    pub fn seats_sold(&self) -> u64 {
        self.sold().map(|summary| u64::from(summary.seats)).sum()
    }

    pub(crate) fn monthly_revenue(&self) -> Vec<Money> {
        let mut sums = totals(self.sold().filter_map(|summary| summary.yearly.clone()));
        for sum in &mut sums {
            sum.amount /= 12;
        }
        sums
    }

    /// Returns the subscriptions at risk, ordered by the end of their licenses.
    pub(crate) fn at_risk(&self) -> Vec<&Summary> {
        let is_at_risk = |summary: &&Summary| summary.risk.as_ref().is_some_and(|risk| risk.contains(&self.at));
        let mut at_risk: Vec<_> = self.subscriptions().filter(is_at_risk).collect();
        at_risk.sort_by_key(|summary| summary.end);
        at_risk
    }

    pub(crate) fn free_licenses(&self) -> usize {
        let mut bought: BTreeSet<_> = self.subscriptions().filter_map(|summary| summary.license).collect();
        let of_terms = self.receipts().filter(|receipt| receipt.buys != Buys::TopUp);
        bought.extend(of_terms.filter_map(|receipt| receipt.license));
        self.facts
            .iter()
            .filter(|fact| matches!(fact, Fact::Free(license) if !bought.contains(license)))
            .count()
    }

    /// Counts the trials. `present_end` returns the current end of a license that is still a trial, because a person
    /// may have changed that end.
    pub(crate) fn trials(&self, present_end: impl Fn(LicenseId) -> Option<At>) -> TrialFigures {
        let mut buyers: BTreeSet<_> = self.subscriptions().filter_map(|summary| summary.buyer).collect();
        buyers.extend(self.receipts().filter_map(|receipt| receipt.buyer));
        let mut trials = TrialFigures::default();
        for fact in &self.facts {
            if let Fact::Trial { license, buyer, end } = fact {
                let has_paid = buyers.contains(buyer);
                trials.started += 1;
                trials.converted += u64::from(has_paid);
                trials.running += u64::from(!has_paid && present_end(*license).unwrap_or(*end) > self.at);
            }
        }
        trials
    }
}
