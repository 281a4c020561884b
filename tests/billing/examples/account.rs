//! One subscription at Stripe with its invoices. Time is counted in days, and a year has twelve months of 30 days.

use ledger::time::At;
use serde::de::IgnoredAny;
use serde_json::json;
use usher_billing::days;
use usher_billing::statement::{Books, Payments};
use usher_billing::stripe::objects::{self, Invoice, Item, Line, List, Period, Subscription, Time};

use crate::vendor::PLANS;

/// What one seat costs for one period.
#[derive(Debug, Clone, Copy)]
pub(super) struct Price {
    id: &'static str,
    amount: i64,
    days: u32,
}

pub(super) const MONTHLY: Price = Price::new(PLANS[0].0, 2_900, 30);
pub(super) const YEARLY: Price = Price::new(PLANS[1].0, 29_000, 360);
pub(super) const MONTHLY_SUPPORT: Price = Price::new("support", 500, 30);
pub(super) const YEARLY_SUPPORT: Price = Price::new("support", 500, 360);

impl Price {
    const fn new(id: &'static str, amount: i64, days: u32) -> Self {
        Self { id, amount, days }
    }
}

/// An item of the subscription. The first buys the license.
#[derive(Clone, Copy)]
struct Ordered {
    id: &'static str,
    price: Price,
    seats: u32,
}

pub(super) struct Account {
    pub(super) subscription: Subscription,
    pub(super) books: Books,
    /// The customer's credit, which pays invoices before the card does.
    pub(super) balance: i64,
    pub(super) card_works: bool,
    start: At,
    today: u32,
    items: Vec<Ordered>,
    /// The credit for a pause.
    deferred: Vec<Line>,
}

impl Account {
    /// Creates a subscription for three seats, paid on day 0.
    pub(super) fn buy(price: Price, start: At) -> Self {
        let license = Ordered {
            id: "license",
            price,
            seats: 3,
        };
        let mut account = Self {
            subscription: Subscription::default(),
            books: Books::default(),
            balance: 0,
            card_works: true,
            start,
            today: 0,
            items: vec![license],
            deferred: Vec::new(),
        };
        account.subscription.id.push_str("sub_1");
        account.subscription.created = account.time(0);
        account.set_status("active");
        account.charge("subscription_create", vec![account.line(license, 1, false)]);
        account
    }

    pub(super) fn time(&self, day: u32) -> Time {
        Time(self.start.after(days(day)).ms() / 1_000)
    }

    /// Returns the subscription as Stripe's API would.
    pub(super) fn fetch(&self) -> Subscription {
        let item = |ordered: &Ordered| Item {
            id: ordered.id.to_owned(),
            quantity: Some(ordered.seats),
            current_period_end: self.time(self.period_end(ordered.price)),
            price: objects::Price {
                id: ordered.price.id.to_owned(),
                ..objects::Price::default()
            },
        };
        let mut subscription = self.subscription.clone();
        subscription.items.data = self.items.iter().map(item).collect();
        subscription
    }

    /// Advances by one day. A renewal's invoice stays a draft for its first day.
    pub(super) fn next_day(&mut self) {
        self.today += 1;
        if self.books.invoices[0].status == "draft" && self.subscription.pause_collection.is_none() {
            self.collect();
        }
        let due = self
            .items
            .iter()
            .filter(|item| self.today.is_multiple_of(item.price.days));
        let lines: Vec<_> = due.map(|item| self.line(*item, 1, false)).collect();
        if !lines.is_empty() && self.subscription.ended_at.is_none() {
            self.draft("subscription_cycle", lines);
        }
    }

    pub(super) fn change(&mut self, price: Price, seats: u32) {
        let old = self.items[0];
        self.items[0] = Ordered { price, seats, ..old };
        let lines = vec![self.line(old, -1, true), self.line(self.items[0], 1, true)];
        self.charge("subscription_update", lines);
    }

    pub(super) fn add_item(&mut self, price: Price) {
        let item = Ordered {
            id: "add-on",
            price,
            seats: 1,
        };
        self.items.push(item);
        self.charge("subscription_update", vec![self.line(item, 1, true)]);
    }

    pub(super) fn pause(&mut self) {
        self.deferred.push(self.line(self.items[0], -1, true));
        self.set_status("paused");
    }

    pub(super) fn pause_collection(&mut self, is_paused: bool) {
        self.subscription.pause_collection = is_paused.then_some(IgnoredAny);
    }

    pub(super) fn invoice_unused_time(&mut self) {
        self.charge("subscription_cycle", vec![self.line(self.items[0], -1, true)]);
    }

    pub(super) fn cancel(&mut self) {
        self.subscription.ended_at = Some(self.time(self.today));
        self.books.pending.append(&mut self.deferred);
        self.set_status("canceled");
    }

    /// Returns the payments of the invoice with this index. The oldest invoice has index 0.
    pub(super) fn payments(&mut self, invoice: usize) -> &mut Payments {
        let invoice = self.books.invoices.iter().rev().nth(invoice).unwrap();
        assert!(invoice.amount_paid > 0, "the card has paid nothing of this invoice");
        self.books.contested.entry(invoice.id.clone()).or_insert(Payments {
            paid: invoice.amount_paid,
            ..Payments::default()
        })
    }

    fn set_status(&mut self, status: &str) {
        status.clone_into(&mut self.subscription.status);
    }

    const fn period_end(&self, price: Price) -> u32 {
        (self.today / price.days + 1) * price.days
    }

    /// The charge for the rest of an item's period, or with a `sign` of -1 the credit.
    fn line(&self, item: Ordered, sign: i64, is_proration: bool) -> Line {
        let end = self.period_end(item.price);
        Line {
            amount: sign * item.price.amount * i64::from(item.seats * (end - self.today)) / i64::from(item.price.days),
            description: None,
            quantity: Some(item.seats),
            period: Period {
                start: self.time(self.today),
                end: self.time(end),
            },
            pricing: json!({"price_details": {"price": item.price.id}}),
            parent: json!({"subscription_item_details": {"subscription_item": item.id, "proration": is_proration}}),
        }
    }

    fn charge(&mut self, reason: &str, lines: Vec<Line>) {
        self.draft(reason, lines);
        self.collect();
    }

    fn draft(&mut self, reason: &str, lines: Vec<Line>) {
        let total: i64 = lines.iter().map(|line| line.amount).sum();
        let invoice = Invoice {
            id: format!("in_{}", self.books.invoices.len()),
            status: "draft".to_owned(),
            billing_reason: Some(reason.to_owned()),
            total,
            amount_due: (total - self.balance).max(0),
            created: self.time(self.today),
            lines: List {
                data: lines,
                has_more: false,
            },
            ..Invoice::default()
        };
        self.subscription.latest_invoice = Some(invoice.id.clone());
        self.books.invoices.insert(0, invoice);
    }

    /// Finalizes the newest invoice, and charges the card.
    fn collect(&mut self) {
        let invoice = &mut self.books.invoices[0];
        self.balance = (self.balance - invoice.total).max(0);
        invoice.attempt_count = 1;
        if self.card_works {
            (invoice.status, invoice.amount_paid) = ("paid".to_owned(), invoice.amount_due);
        } else {
            "open".clone_into(&mut invoice.status);
            self.set_status("past_due");
        }
    }
}
