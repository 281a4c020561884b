//! The money that the vendor has received and not returned, by calendar month in UTC. A refund or a lost dispute lowers
//! the month of its payment.

use std::collections::BTreeMap;

use ledger::time::At;
use serde::Serialize;
use utoipa::ToSchema;

use crate::collected::Month;
use crate::history::{Receipt, Summary};
use crate::one_time::order::Buys;

/// The money received in one currency, with taxes. Refunds and lost disputes lower the month of their payment.
#[derive(Serialize, ToSchema)]
pub(crate) struct Received {
    currency: String,
    /// The last twelve calendar months in UTC, the oldest first.
    months: Vec<ReceivedMonth>,
}

/// The money of one month, in the smallest unit of its currency.
#[derive(Default, Serialize, ToSchema)]
pub(crate) struct ReceivedMonth {
    /// The month, such as `2027-03`.
    month: String,
    /// The sum of the three kinds.
    total: i64,
    /// The paid invoices of subscriptions. They are recorded from cluster version 5 on.
    subscriptions: i64,
    /// One-time payments for licenses.
    licenses: i64,
    /// One-time payments for more seats, updates, upgrades and top-ups.
    additions: i64,
}

/// Selects the sum of one kind of payment.
type Kind = fn(&mut ReceivedMonth) -> &mut i64;

/// Sums the twelve months up to `at`, for each currency that has a payment in them.
pub(crate) fn by_currency<'a>(
    subscriptions: impl Iterator<Item = &'a Summary>,
    receipts: impl Iterator<Item = &'a Receipt>,
    at: At,
) -> Vec<Received> {
    let shown: Vec<_> = Month::of(at).with_earlier().collect();
    let empty = |month: &Month| ReceivedMonth {
        month: month.text(),
        ..ReceivedMonth::default()
    };
    let mut currencies = BTreeMap::<String, Vec<ReceivedMonth>>::new();
    let mut add = |currency: &str, month: Month, amount: i64, kind: Kind| {
        if let Ok(place) = shown.binary_search(&month) {
            let months = currencies.entry(currency.to_owned());
            let sums = &mut months.or_insert_with(|| shown.iter().map(empty).collect())[place];
            sums.total = sums.total.saturating_add(amount);
            let sum = kind(sums);
            *sum = sum.saturating_add(amount);
        }
    };
    for collected in subscriptions.filter_map(|summary| summary.collected.as_ref()) {
        for (month, amount) in &collected.months {
            add(&collected.currency, *month, *amount, |sums| &mut sums.subscriptions);
        }
    }
    for receipt in receipts {
        let Some((currency, amount)) = &receipt.kept else {
            continue;
        };
        let month = Month::of(receipt.paid_at);
        if receipt.buys == Buys::License {
            add(currency, month, *amount, |sums| &mut sums.licenses);
        } else {
            add(currency, month, *amount, |sums| &mut sums.additions);
        }
    }
    let received = |(currency, months)| Received { currency, months };
    currencies.into_iter().map(received).collect()
}
