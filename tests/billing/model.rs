//! A model of a subscription at Stripe. It records each payment when it happens, whereas usher derives payments from
//! the invoices, so the two are independent.

use ledger::id::LicenseId;
use ledger::time::At;
use serde::de::IgnoredAny;
use usher_billing::bill::{Bill, Payment};
use usher_billing::days;
use usher_billing::settings::{OnDispute, OnRefund, Policy};
use usher_billing::stripe::objects::{self, Item, List, Price, Subscription, Time};

use crate::books::{Extra, Papers};
use crate::vendor::{CLUSTER, CUSTOMER, PLANS};
use usher_bench::splitmix::Chance;

#[derive(Debug, Clone, Default)]
#[allow(clippy::struct_excessive_bools, reason = "the members are independent")]
pub(crate) struct Model {
    pub(crate) id: String,
    pub(crate) status: &'static str,
    /// An index into `PLANS`.
    pub(crate) plan: usize,
    pub(crate) seats: u32,
    /// The existing license that this subscription continues, and that license's previous subscription.
    pub(crate) keeps: Option<(LicenseId, String)>,
    pub(crate) bills: Vec<Bill>,
    /// What the invoices show besides the bills, such as add-ons and credits.
    pub(crate) papers: Papers,
    /// Whether the vendor collects no payments.
    pub(crate) is_waived: bool,
    paid_until: At,
    /// The end of a period whose unused time was paid back.
    paid_back: Option<At>,
    ended_at: Option<At>,
    pub(crate) reversed: bool,
    /// The index of the first invoice whose dispute was lost. No later payment makes up for that loss.
    pub(crate) lost: Option<usize>,
    created: At,
    by_invoice: bool,
    period_end: At,
    cancels: bool,
    /// The unpaid invoice for the present period.
    unpaid: Option<usize>,
    /// The invoice for the last paid period, and what was paid before it.
    last_paid: Option<(usize, At)>,
    /// The invoice for the paid period before `last_paid`.
    earlier_paid: Option<usize>,
    disputed: Option<usize>,
    /// The unpaid changes since the last paid period began, oldest first.
    debts: Vec<Debt>,
}

#[derive(Debug, Clone)]
struct Debt {
    bill: usize,
    due: At,
    /// The plan before the unpaid change, if the change switched plans.
    plan: Option<usize>,
    /// The number of seats before the unpaid change.
    seats: u32,
}

impl Model {
    pub(crate) fn buy(number: usize, keeps: Option<(LicenseId, String)>, now: At, chance: &mut Chance) -> Self {
        let kind = chance.below(7);
        let mut model = Self {
            id: format!("sub_{number}"),
            status: "active",
            keeps,
            created: now,
            by_invoice: kind == 0,
            ..Self::default()
        };
        model.choose(chance);
        model.begin_period(now);
        match kind {
            0 | 1 => {}
            2 => model.status = "incomplete",
            _ => model.pay(),
        }
        if kind == 3 {
            model.status = "trialing";
        }
        if kind == 6 {
            (model.papers.is_migrated, model.last_paid) = (true, None);
        }
        model
    }

    pub(crate) fn cancel(&mut self, now: At) {
        self.status = "canceled";
        self.ended_at.get_or_insert(now);
    }

    /// Whether a person who knows the whole history would cancel the subscription.
    pub(crate) fn deserves_cancellation(&self) -> bool {
        self.reversed || self.papers.has_failed_debit
    }

    pub(crate) fn paid_until(&self) -> At {
        let early_end = self.ended_at.filter(|_| self.paid_back == Some(self.paid_until));
        early_end.unwrap_or(At::MAX).min(self.paid_until)
    }

    pub(crate) fn was_paid_back(&self) -> bool {
        self.paid_until() < self.paid_until
    }

    /// Whether the subscription is active, with a paid period that was neither refunded nor disputed.
    fn is_calm(&self) -> bool {
        let is_paid = |(bill, _): (usize, At)| self.bills[bill].payment == Payment::Paid;
        self.status == "active" && self.unpaid.is_none() && !self.reversed && self.last_paid.is_some_and(is_paid)
    }

    pub(crate) fn has_ended(&self) -> bool {
        self.status == "canceled"
    }

    /// Applies a random change at Stripe.
    pub(crate) fn change(&mut self, now: At, policy: Policy, chance: &mut Chance) {
        let is_first_debit = self.unpaid == Some(0) && self.bills.len() == 1 && !self.by_invoice;
        match (chance.below(21), self.status) {
            (12, _) => self.cancel(now),
            _ if self.is_waived || self.papers.has_failed_debit => {}
            (16..=18, "active") if is_first_debit => self.papers.has_failed_debit = true,
            (16 | 17, _) => self.add_extra(chance),
            (18, _) if self.has_paid() => self.papers.add_add_on(self.bills.len(), now, chance),
            (19, _) if self.is_calm() => {
                self.papers
                    .pay_back(&self.bills, self.last_paid.take().unwrap().0, now, chance);
                self.paid_back = Some(self.paid_until);
                self.cancel(now);
            }
            (20, _) if self.is_calm() && !self.papers.is_migrated => self.is_waived = true,
            (3, _) if !self.debts.is_empty() => self.bills[self.debts.remove(0).bill].payment = Payment::Paid,
            (0..=3, _) => self.pay(),
            (4..=6, "active" | "past_due") if self.unpaid.is_some() => self.fail(),
            (4, "active") => self.status = "paused",
            (4..=8, "paused") => self.status = "active",
            (7, "past_due") => self.status = "unpaid",
            (7..=10, "active" | "past_due") => self.change_item(now, chance),
            (11, "active" | "trialing") => self.cancels = !self.cancels,
            (13..=15, "trialing") => {}
            (13, _) => self.reverse(policy),
            (14, _) if self.earlier_paid.is_some() => self.lose_earlier_dispute(),
            (14 | 15, _) => self.open_or_win_dispute(),
            _ => {}
        }
    }

    /// Lets time pass until `now`. Returns whether the subscription changed.
    pub(crate) fn pass_time(&mut self, now: At) -> bool {
        let is_due = self.period_end <= now && !matches!(self.status, "canceled" | "paused" | "unpaid");
        if is_due && (self.cancels || self.unpaid.is_some()) {
            self.cancel(self.period_end);
        } else if is_due && self.is_waived {
            self.period_end = self.period_end.after(days(30));
        } else if is_due {
            self.status = "active";
            self.begin_period(self.period_end);
        }
        is_due
    }

    /// Adds an [`Extra`] to the last payment. It must not change the license.
    fn add_extra(&mut self, chance: &mut Chance) {
        if let Some((bill, _)) = self.last_paid {
            self.papers
                .extras
                .insert(bill, Extra::ALL[chance.below(Extra::ALL.len())]);
        }
    }

    fn choose(&mut self, chance: &mut Chance) {
        (self.plan, self.seats) = (chance.below(PLANS.len()), [1, 2, 4][chance.below(3)]);
    }

    fn change_item(&mut self, now: At, chance: &mut Chance) {
        let (plan, seats, bill) = (self.plan, self.seats, self.bills.len());
        self.choose(chance);
        let payment = [Payment::Paid, Payment::Open, Payment::Refunded, Payment::Lost][chance.below(4)];
        self.bill(now, payment);
        let due = match payment {
            _ if (plan, seats) == (self.plan, self.seats) => return,
            Payment::Open => self.bills[bill].due.unwrap_or(now),
            Payment::Lost => At::default(),
            _ => return,
        };
        let plan = (plan != self.plan).then_some(plan);
        self.debts.push(Debt { bill, due, plan, seats });
    }

    /// Returns the plan and the seats that the license must have according to the documentation.
    pub(crate) fn granted(&self, policy: Policy, now: At) -> (usize, u32) {
        let has_given_up = matches!(self.status, "unpaid" | "canceled");
        let is_late = |debt: &&Debt| has_given_up || debt.due.after(days(policy.grace_days)) <= now;
        let late = || self.debts.iter().filter(is_late);
        match (
            late().next().filter(|_| self.has_paid()),
            late().find_map(|debt| debt.plan),
        ) {
            (None, _) => (self.plan, self.seats),
            (Some(first), None) => (self.plan, self.seats.min(first.seats)),
            (Some(first), Some(plan)) => (plan, first.seats),
        }
    }

    fn has_paid(&self) -> bool {
        self.unpaid != Some(0)
    }

    /// A subscription that owes its period counts only if the vendor has kept a payment for one of its invoices.
    pub(crate) fn is_sold(&self, policy: Policy, now: At) -> bool {
        let mut invoices = self.bills.iter().skip(usize::from(self.papers.is_migrated));
        let has_revenue = invoices.any(|bill| matches!(bill.payment, Payment::Paid | Payment::Disputed));
        let owes = self.status == "past_due" || (self.by_invoice && self.unpaid.is_some() && !self.cancels);
        let counts = self.has_paid() && (has_revenue || !owes);
        matches!(self.status, "active" | "past_due") && counts && self.end(policy) > now
    }

    fn bill(&mut self, created: At, payment: Payment) {
        let due = self.by_invoice.then(|| created.after(days(10)));
        self.bills.push(Bill {
            created,
            period_start: created,
            period_end: self.period_end,
            due,
            seats: Some(self.seats),
            price: Some(PLANS[self.plan].0.to_owned()),
            payment,
            ..Bill::default()
        });
    }

    fn begin_period(&mut self, start: At) {
        if self.reversed && self.lost.is_none() {
            (self.paid_until, self.reversed) = (self.period_end, false);
        }
        self.period_end = start.after(days(30));
        self.unpaid = Some(self.bills.len());
        self.bill(start, Payment::Open);
    }

    fn pay(&mut self) {
        if let Some(bill) = self.unpaid.take() {
            self.bills[bill].payment = Payment::Paid;
            self.debts.retain(|debt| debt.bill > bill);
            self.earlier_paid = self.last_paid.replace((bill, self.paid_until)).map(|(bill, _)| bill);
            (self.paid_until, self.reversed) = (self.period_end, self.lost.is_some());
            if !self.has_ended() {
                self.status = "active";
            }
        }
    }

    fn fail(&mut self) {
        self.status = "past_due";
        self.bills[self.unpaid.unwrap()].attempts += 1;
    }

    /// A full refund, or a lost dispute.
    fn reverse(&mut self, policy: Policy) {
        if let Some((bill, before)) = self.last_paid.take() {
            self.bills[bill].payment = [Payment::Refunded, Payment::Lost][self.plan];
            let is_lost = self.bills[bill].payment == Payment::Lost;
            self.lost = self.lost.or(is_lost.then_some(bill));
            if !is_lost && policy.on_refund == OnRefund::Keep {
                self.paid_back = Some(self.paid_until);
            } else if self.unpaid.is_none() || is_lost {
                (self.paid_until, self.reversed) = (before, true);
            }
            self.disputed.take_if(|disputed| *disputed == bill);
        }
    }

    fn lose_earlier_dispute(&mut self) {
        let bill = self.earlier_paid.take().unwrap();
        self.bills[bill].payment = Payment::Lost;
        (self.lost, self.reversed) = (self.lost.or(Some(bill)), true);
        self.disputed.take_if(|disputed| *disputed == bill);
    }

    fn open_or_win_dispute(&mut self) {
        if let Some(bill) = self.disputed.take() {
            self.bills[bill].payment = Payment::Paid;
        } else if let Some((bill, _)) = self.last_paid {
            self.bills[bill].payment = Payment::Disputed;
            self.disputed = Some(bill);
        }
    }

    /// Returns the end date that the license must have according to the documentation.
    pub(crate) fn end(&self, policy: Policy) -> At {
        let due = self.unpaid.and_then(|bill| self.bills[bill].due);
        let end = match self.status {
            _ if self.reversed => self.paid_until(),
            "canceled" | "unpaid" | "incomplete" => self.paid_until(),
            _ if self.is_waived => self.period_end.after(days(policy.grace_days)),
            "trialing" => self.period_end.after(days(1)),
            _ => due.unwrap_or(self.paid_until).after(days(policy.grace_days)),
        };
        if self.cancels { end.min(self.period_end) } else { end }
    }

    pub(crate) fn suspends(&self, policy: Policy) -> bool {
        let is_disputed = self.disputed.is_some() && policy.on_dispute == OnDispute::Suspend;
        (self.status == "paused" && !self.reversed) || (is_disputed && !self.revokes(policy))
    }

    pub(crate) fn revokes(&self, policy: Policy) -> bool {
        self.reversed && policy.on_refund == OnRefund::Revoke
    }

    /// Returns the subscription as Stripe's API would.
    pub(crate) fn object(&self) -> Subscription {
        let time = |at: At| Time(at.ms() / 1_000);
        let mut metadata = vec![
            (objects::CUSTOMER, CUSTOMER.to_string()),
            (objects::CLUSTER, CLUSTER.to_string()),
        ];
        if let Some((license, replaces)) = &self.keeps {
            metadata.extend([
                (objects::LICENSE, license.to_string()),
                (objects::REPLACES, replaces.clone()),
            ]);
        }
        let price = Price {
            id: PLANS[self.plan].0.to_owned(),
            ..Price::default()
        };
        let item = Item {
            id: "license".to_owned(),
            quantity: Some(self.seats),
            current_period_end: time(self.period_end),
            price,
        };
        Subscription {
            id: self.id.clone(),
            created: time(self.created),
            status: self.status.to_owned(),
            metadata: metadata
                .into_iter()
                .map(|(key, value)| (key.to_owned(), value))
                .collect(),
            // Stripe can express a cancellation with either of these fields, so each plan uses a different one.
            cancel_at: (self.cancels && self.plan == 0).then(|| time(self.period_end)),
            cancel_at_period_end: self.cancels && self.plan != 0,
            trial_end: (self.status == "trialing").then(|| time(self.period_end)),
            ended_at: self.ended_at.map(time),
            pause_collection: self.is_waived.then_some(IgnoredAny),
            items: List {
                data: vec![item],
                has_more: false,
            },
            ..Subscription::default()
        }
    }
}
