//! Runs the steps of an example. After each, the real decisions reconcile the real ledger.

use ledger::catalogue::{License, LicenseStatus};
use ledger::outcome::Rejection;
use ledger::time::Span;
use usher_billing::days;
use usher_billing::reconcile::{self, Run};
use usher_billing::record::Record;
use usher_billing::settings::{OnDispute, OnRefund, Policy};
use usher_billing::stripe::objects;
use usher_billing::wanted::State;

use super::account::{Account, Price};
use crate::vendor::{CLUSTER, CUSTOMER, PLANS, Vendor};

/// A step of an example: an event, or an expectation. Invoices are numbered from 0.
#[derive(Debug, Clone, Copy)]
pub(super) enum Step {
    Days(u32),
    /// Changes the subscription to this price and these seats.
    Change(Price, u32),
    AddOn(Price),
    /// The vendor gives the customer this much credit.
    Balance(i64),
    CardFails,
    /// Refunds all that the card has paid of an invoice.
    Refund(usize),
    RefundPart(usize, i64),
    Dispute(usize),
    Win(usize),
    Lose(usize),
    Pause,
    PauseCollection,
    ResumeCollection,
    /// The vendor cancels the subscription immediately.
    Cancel,
    /// Like `Cancel`, with an invoice that credits the unused time.
    CancelWithCredit,
    /// The vendor links a subscription that was not sold through usher to a customer.
    Connect,
    RefundRule(OnRefund),
    DisputeRule(OnDispute),

    /// Expects this state of the subscription, and this answer to an acquire.
    Is(State, Answer),
    /// Expects this status at Stripe.
    Status(&'static str),
    EndsOnDay(u32),
    Seats(u32),
    NoLicense,
    /// Expects an alert that contains this text.
    Alert(&'static str),
    NoAlert,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Answer {
    Granted,
    /// The license has expired. It is not blocked, so a new purchase can continue it.
    Expired,
    Suspended,
    Revoked,
}

/// Begins with three seats that usher has sold.
pub(super) fn sold(price: Price, steps: &[Step]) {
    let mut story = Story::new(price);
    story.name(objects::CUSTOMER, CUSTOMER.to_string());
    story.name(objects::CLUSTER, CLUSTER.to_string());
    story.run(steps);
}

pub(super) fn sold_elsewhere(price: Price, steps: &[Step]) {
    Story::new(price).run(steps);
}

struct Story {
    vendor: Vendor,
    account: Account,
    policy: Policy,
    runs: u64,
}

impl Story {
    fn new(price: Price) -> Self {
        let vendor = Vendor::new();
        Self {
            account: Account::buy(price, vendor.now),
            vendor,
            policy: Policy::default(),
            runs: 0,
        }
    }

    fn name(&mut self, key: &str, value: String) {
        self.account.subscription.metadata.insert(key.to_owned(), value);
    }

    fn run(mut self, steps: &[Step]) {
        for (index, step) in steps.iter().enumerate() {
            self.reconcile();
            self.vendor.wait(Span::from_secs(1));
            self.take(*step, &format!("the last of {:?}", &steps[..=index]));
        }
    }

    fn take(&mut self, step: Step, place: &str) {
        let (record, account) = (self.record(), &mut self.account);
        let alert = record.alert(self.vendor.now, None);
        match step {
            Step::Days(count) => {
                (0..count).for_each(|_| account.next_day());
                self.vendor.wait(days(count));
            }
            Step::Change(price, seats) => account.change(price, seats),
            Step::AddOn(price) => account.add_item(price),
            Step::Balance(amount) => account.balance = amount,
            Step::CardFails => account.card_works = false,
            Step::Refund(invoice) => account.payments(invoice).refunded = account.payments(invoice).paid,
            Step::RefundPart(invoice, amount) => account.payments(invoice).refunded += amount,
            Step::Dispute(invoice) => account.payments(invoice).disputed = account.payments(invoice).paid,
            Step::Win(invoice) => account.payments(invoice).disputed = 0,
            Step::Lose(invoice) => {
                let payments = account.payments(invoice);
                (payments.disputed, payments.lost) = (0, payments.paid);
            }
            Step::Pause => account.pause(),
            Step::PauseCollection => account.pause_collection(true),
            Step::ResumeCollection => account.pause_collection(false),
            Step::Cancel => account.cancel(),
            Step::CancelWithCredit => {
                account.invoice_unused_time();
                account.cancel();
            }
            Step::Connect => self.name(objects::CUSTOMER, CUSTOMER.to_string()),
            Step::RefundRule(rule) => self.policy.on_refund = rule,
            Step::DisputeRule(rule) => self.policy.on_dispute = rule,
            Step::Is(state, answer) => assert_eq!((record.standing.state, self.acquire()), (state, answer), "{place}"),
            Step::Status(status) => assert_eq!(account.subscription.status, status, "{place}"),
            Step::EndsOnDay(day) => {
                let end = account.time(day).at();
                assert_eq!(self.license().expires_at, Some(end), "{place}");
            }
            Step::Seats(seats) => assert_eq!(self.license().seats, Some(seats), "{place}"),
            Step::NoLicense => assert_eq!(record.license, None, "{place}"),
            Step::Alert(text) => assert!(alert.is_some_and(|alert| alert.contains(text)), "{alert:?} at {place}"),
            Step::NoAlert => assert_eq!(alert, None, "{place}"),
        }
    }

    fn reconcile(&mut self) {
        self.runs += 1;
        let (subscription, books) = (self.account.fetch(), &self.account.books);
        let is_mapped = |price: &str| PLANS.iter().any(|(mapped, _)| *mapped == price);
        let run = Run {
            id: self.runs,
            began_at: Record::of(&self.vendor.ledger, &subscription.id).map(|record| record.revision),
            statement: Some(books.statement(&subscription, &subscription.items.data[0], is_mapped)),
            subscription,
            price: None,
            policy: self.policy,
        };
        while let reconcile::Step::Commit(transaction) = run.step(&self.vendor.ledger, &self.vendor.lookup) {
            self.vendor.commit(*transaction).unwrap();
        }
        if run.must_cancel(&self.vendor.ledger, &self.record()) {
            self.account.cancel();
            self.reconcile();
        }
    }

    fn record(&self) -> Record {
        let stored = Record::of(&self.vendor.ledger, &self.account.subscription.id);
        stored.unwrap().value
    }

    fn license(&self) -> &License {
        self.vendor.ledger.license(self.record().license.unwrap()).unwrap()
    }

    fn acquire(&mut self) -> Answer {
        let (id, is_active) = (self.license().id, self.license().status == LicenseStatus::Active);
        match self.vendor.acquire(id) {
            Ok(()) => Answer::Granted,
            Err(Rejection::LicenseExpired { .. }) if is_active => Answer::Expired,
            Err(Rejection::LicenseSuspended { .. }) => Answer::Suspended,
            Err(Rejection::LicenseRevoked { .. }) => Answer::Revoked,
            Err(other) => panic!("{other:?}"),
        }
    }
}
