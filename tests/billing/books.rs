//! The invoices and payments that Stripe shows for a modelled subscription, including those that do not affect its
//! license.

use std::collections::BTreeMap;

use ledger::time::At;
use serde_json::json;
use usher_bench::splitmix::Chance;
use usher_billing::bill::{Bill, Payment};
use usher_billing::days;
use usher_billing::statement::{Books, Payments};
use usher_billing::stripe::objects::{Invoice, Line, List, Period, Time};

/// The amount for a whole period, and that of an add-on.
const AMOUNT: i64 = 870_000;
const SMALL: i64 = 5;

/// What can happen to a paid invoice without changing what it pays for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Extra {
    /// The invoice is paid twice, and one payment is refunded.
    PaidTwice,
    /// A dispute about a small part is lost.
    PartLost,
    /// The invoice also charges for an add-on with a longer period, which is refunded.
    AddOnRefunded,
}

impl Extra {
    pub(crate) const ALL: [Self; 3] = [Self::PaidTwice, Self::PartLost, Self::AddOnRefunded];
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Papers {
    /// The extras, keyed by the index of their bill.
    pub(crate) extras: BTreeMap<usize, Extra>,
    /// The invoices for add-ons, each with the number of regular bills that precede it.
    pub(crate) add_ons: Vec<(usize, Bill)>,
    /// Whether the first period was paid before the subscription came to Stripe.
    pub(crate) is_migrated: bool,
    /// Whether Stripe has voided the first invoice.
    pub(crate) has_failed_debit: bool,
    /// A refund for the unused time of a bill.
    refund: Option<(usize, i64)>,
    /// A credit for unused time.
    credit: Option<Line>,
}

const fn time(at: At) -> Time {
    Time(at.ms() / 1_000)
}

fn line(item: &str, bill: &Bill, amount: i64, is_proration: bool) -> Line {
    Line {
        amount,
        description: None,
        quantity: bill.seats,
        period: Period {
            start: time(bill.period_start),
            end: time(bill.period_end),
        },
        pricing: json!({"price_details": {"price": bill.price}}),
        parent: json!({"subscription_item_details": {"subscription_item": item, "proration": is_proration}}),
    }
}

/// The amount for the rest of a bill's period.
fn amount_after(bill: &Bill, at: At) -> i64 {
    AMOUNT * i64::try_from(bill.period_end.since(at).ms() / 1_000).unwrap() / (30 * 86_400) + 10 * SMALL
}

fn add_on(created: At, length: u32, payment: Payment) -> Bill {
    Bill {
        created,
        period_start: created,
        period_end: created.after(days(length)),
        price: Some("add-on".to_owned()),
        payment,
        ..Bill::default()
    }
}

impl Papers {
    pub(crate) fn add_add_on(&mut self, bills_before: usize, now: At, chance: &mut Chance) {
        let payment = [Payment::Paid, Payment::Refunded, Payment::Lost][chance.below(3)];
        self.add_ons
            .push((bills_before, add_on(now, [7, 365][chance.below(2)], payment)));
    }

    /// Returns most of the unused time of the bill `paid`, as money or as credit.
    pub(crate) fn pay_back(&mut self, bills: &[Bill], paid: usize, now: At, chance: &mut Chance) {
        let rest = Bill {
            period_start: now,
            ..bills[paid].clone()
        };
        let amount = amount_after(&rest, now) * 9 / 10;
        if chance.below(2) == 0 {
            self.refund = Some((paid, amount));
        } else {
            self.credit = Some(line("license", &rest, -amount, true));
        }
    }

    pub(crate) fn books(&self, bills: &[Bill]) -> Books {
        let mut books = Books {
            pending: Vec::from_iter(self.credit.clone()),
            ..Books::default()
        };
        for (at, bill) in bills.iter().enumerate() {
            if at > 0 || !self.is_migrated {
                self.add_invoice(&mut books, bills, at);
            }
            for (_, add_on) in self.add_ons.iter().filter(|(before, _)| *before == at + 1) {
                let lines = vec![line("add-on", add_on, SMALL, true)];
                push(&mut books, add_on, "subscription_update", lines, Payments::default());
            }
            if self.has_failed_debit && bill.payment == Payment::Open {
                (books.invoices[0].status, books.invoices[0].attempt_count) = ("void".to_owned(), 1);
            }
        }
        books
    }

    fn add_invoice(&self, books: &mut Books, bills: &[Bill], at: usize) {
        let (bill, before) = (&bills[at], at.checked_sub(1).map(|before| &bills[before]));
        let changed = before.filter(|before| before.period_end == bill.period_end);
        let amount = amount_after(bill, bill.period_start);
        let mut lines = vec![line("license", bill, amount, changed.is_some())];
        if let Some(old) = changed {
            let unused = Bill {
                period_start: bill.period_start,
                ..old.clone()
            };
            lines.insert(0, line("license", &unused, -SMALL, true));
        }
        let mut payments = Payments::default();
        match self.extras.get(&at) {
            Some(Extra::PaidTwice) => (payments.paid, payments.refunded) = (amount, amount),
            Some(Extra::PartLost) => payments.lost = SMALL,
            Some(Extra::AddOnRefunded) => {
                lines.push(line("add-on", &add_on(bill.created, 365, Payment::Paid), SMALL, false));
                payments.refunded = SMALL;
            }
            None => {}
        }
        payments.refunded += self.refund.filter(|(of, _)| *of == at).map_or(0, |(_, amount)| amount);
        let reason = match (before, changed) {
            (None, _) => "subscription_create",
            (_, None) => "subscription_cycle",
            _ => "subscription_update",
        };
        push(books, bill, reason, lines, payments);
    }
}

/// Adds the invoice for `bill`. `payments` holds further payments and refunds, besides the bill's own payment.
fn push(books: &mut Books, bill: &Bill, reason: &str, lines: Vec<Line>, mut payments: Payments) {
    let (id, total) = (
        books.invoices.len().to_string(),
        lines.iter().map(|line| line.amount).sum(),
    );
    let is_paid = bill.payment >= Payment::Paid;
    payments.paid += total;
    match bill.payment {
        Payment::Disputed => payments.disputed = total,
        Payment::Refunded => (payments.refunded, payments.lost) = (payments.paid, 0),
        Payment::Lost => payments.lost = payments.paid - payments.refunded,
        _ => {}
    }
    if payments.refunded + payments.lost + payments.disputed > 0 {
        books.contested.insert(id.clone(), payments);
    }
    let invoice = Invoice {
        id,
        status: if is_paid { "paid" } else { "open" }.to_owned(),
        billing_reason: Some(reason.to_owned()),
        total,
        amount_due: total,
        amount_paid: if is_paid { total } else { 0 },
        created: time(bill.created),
        due_date: bill.due.map(time),
        attempt_count: bill.attempts,
        lines: List {
            data: lines,
            has_more: false,
        },
        ..Invoice::default()
    };
    books.invoices.insert(0, invoice);
}
