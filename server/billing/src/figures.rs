//! The sales figures at a time, as a pure function of the [history](super::history).

use std::collections::{BTreeMap, BTreeSet};

use licensing::id::LicenseId;
use licensing::time::At;
use serde::Serialize;
use usher_node::documents::Stored;
use utoipa::ToSchema;

use crate::history::{Entry, Fact, Summary, facts_at};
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

/// All trial licenses so far.
#[derive(Default, Serialize, ToSchema)]
pub(crate) struct TrialFigures {
    started: u64,
    /// Neither expired nor converted.
    running: u64,
    /// The customer has paid for the product, with this license or another.
    converted: u64,
}

/// What was sold at a time.
#[derive(Debug, PartialEq, Eq)]
pub struct Sales {
    at: At,
    facts: Vec<Fact>,
}

impl Sales {
    /// Reads the history for live or test mode.
    pub fn at(history: impl Iterator<Item = Stored<Entry>>, at: At, live: bool) -> Self {
        let facts = facts_at(history, at).filter(|fact| !matches!(fact, Fact::Subscription(of) if of.live != live));
        Self {
            at,
            facts: facts.collect(),
        }
    }

    fn subscriptions(&self) -> impl Iterator<Item = &Summary> {
        self.facts.iter().filter_map(|fact| match fact {
            Fact::Subscription(summary) => Some(summary),
            Fact::Free(_) | Fact::Trial { .. } => None,
        })
    }

    fn sold(&self) -> impl Iterator<Item = &Summary> {
        self.subscriptions().filter(|summary| summary.is_sold)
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
        let mut yearly = BTreeMap::<_, i64>::new();
        for (currency, amount) in self.sold().filter_map(|summary| summary.yearly.clone()) {
            let sum = yearly.entry(currency).or_default();
            *sum = sum.saturating_add(amount);
        }
        yearly
            .into_iter()
            .map(|(currency, sum)| Money {
                currency,
                amount: sum / 12,
            })
            .collect()
    }

    /// The subscriptions at risk, by the ends of their licenses.
    pub(crate) fn at_risk(&self) -> Vec<&Summary> {
        let is_at_risk = |summary: &&Summary| summary.risk.as_ref().is_some_and(|risk| risk.contains(&self.at));
        let mut at_risk: Vec<_> = self.subscriptions().filter(is_at_risk).collect();
        at_risk.sort_by_key(|summary| summary.end);
        at_risk
    }

    pub(crate) fn free_licenses(&self) -> usize {
        let bought: BTreeSet<_> = self.subscriptions().filter_map(|summary| summary.license).collect();
        self.facts
            .iter()
            .filter(|fact| matches!(fact, Fact::Free(license) if !bought.contains(license)))
            .count()
    }

    /// `present_end` returns the end of a license that is still a trial, because a person can move it.
    pub(crate) fn trials(&self, present_end: impl Fn(LicenseId) -> Option<At>) -> TrialFigures {
        let buyers: BTreeSet<_> = self.subscriptions().filter_map(|summary| summary.buyer).collect();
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
