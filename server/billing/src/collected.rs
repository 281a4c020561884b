//! What a subscription's record keeps of its invoices: a sum for each calendar month.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use ledger::time::At;
use serde::{Deserialize, Serialize};
use usher_api::time_zone;

use crate::statement::Books;

/// How many months the statistics show.
const MONTHS: u8 = 12;

/// A calendar month in UTC, counted from the year 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Month(i32);

impl Month {
    pub(crate) fn of(at: At) -> Self {
        let day = time_zone::day(at, &TimeZone::UTC);
        Self(i32::from(day.year()) * 12 + i32::from(day.month()) - 1)
    }

    /// The twelve months that end with this one, the oldest first.
    pub(crate) fn with_earlier(self) -> impl Iterator<Item = Self> {
        (self.0 + 1 - i32::from(MONTHS)..=self.0).map(Self)
    }

    /// The month as text, such as `2027-03`.
    pub(crate) fn text(self) -> String {
        format!("{}-{:02}", self.0 / 12, self.0 % 12 + 1)
    }
}

/// What the vendor keeps of a subscription's invoices, with taxes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Collected {
    /// The subscription's currency.
    pub(crate) currency: String,
    /// The sums of the last twelve months that have one, the newest first.
    pub(crate) months: Vec<(Month, i64)>,
}

impl Collected {
    /// Returns `None` if the vendor keeps nothing.
    pub(crate) fn of(books: &Books, currency: &str) -> Option<Self> {
        let mut sums = BTreeMap::<_, i64>::new();
        for invoice in books.invoices.iter().filter(|invoice| invoice.status == "paid") {
            let payments = books.contested.get(&invoice.id).copied().unwrap_or_default();
            // An invoice that was marked as paid can have no paid amount.
            let kept = invoice.amount_paid.max(invoice.amount_due) - payments.refunded - payments.lost;
            if kept > 0 {
                let paid_at = invoice.status_transitions.paid_at.unwrap_or(invoice.created);
                let sum = sums.entry(Month::of(paid_at.at())).or_default();
                *sum = sum.saturating_add(kept);
            }
        }
        (!sums.is_empty()).then(|| Self {
            currency: currency.to_owned(),
            months: sums.into_iter().rev().take(MONTHS.into()).collect(),
        })
    }
}
