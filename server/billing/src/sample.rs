//! Invented sales for `usher demo`. They take the path of real sales, but Stripe never sees them. No route leads here.

use ledger::Ledger;
use ledger::id::{CustomerId, PlanId};
use ledger::time::{At, Span};
use pasted::LicenseKey;
use serde_json::json;
use usher_node::documents::{CommitError, Transaction, id_of};

use crate::offer::{Mapping, plan_of};
use crate::one_time::order::Order;
use crate::one_time::payment::{Payment, PaymentState};
use crate::record::Record;
use crate::settings::Policy;
use crate::statement::Books;
use crate::stripe::objects::{CUSTOMER, Invoice, Item, Line, List, Period, Price, Recurring, Subscription, Time};
use crate::{Billing, days, key, one_time, reconcile};

/// The days between two invoices of a subscription.
pub const PERIOD_DAYS: u32 = 30;

const PERIOD: Span = days(PERIOD_DAYS);
const CURRENCY: &str = "usd";

/// A customer's only purchase.
#[derive(Debug, Clone, Copy)]
pub struct SampleSale {
    pub customer: CustomerId,
    pub plan: PlanId,
    pub seats: u32,
    /// The price of the purchase, or of one seat for one period.
    pub cents: i64,
    pub bought_at: At,
}

impl SampleSale {
    /// Records a one-time payment. Returns the key of its license.
    pub async fn pay_once(self, billing: &Billing) -> Result<Option<LicenseKey>, CommitError> {
        let order = Order {
            buys: one_time::order::Buys::License,
            customer: self.customer,
            plan: self.plan,
            seats: self.seats,
            updates_days: Some(365),
            updates_from: None,
            license: None,
            replaces: None,
            packs: None,
            base_packs: None,
            from_plan: None,
            all_updates: false,
            builds_on: None,
            top_up: None,
        };
        let run = one_time::reconcile::Run {
            id: billing.entropy.next_u64(),
            began_at: None,
            policy: Policy::default(),
            fetched: Payment {
                id: format!("cs_sample_{}", self.customer),
                live: false,
                payer: None,
                intent: None,
                order,
                paid_at: self.bought_at,
                currency: CURRENCY.to_owned(),
                amount: self.cents,
                returned: 0,
                state: PaymentState::Paid,
                lost_at: None,
                returned_at: None,
                on_refund: None,
                license: None,
                checked_at: billing.cluster.ledger(Ledger::at),
                run: 0,
            },
        };
        let payment = billing.apply(|ledger| run.step(ledger, &billing.lookup)).await?;
        let key = |ledger: &Ledger| key::current(&billing.lookup, ledger, payment?.license?);
        Ok(billing.cluster.ledger(key))
    }

    /// Records a subscription with its invoices until now. Returns the key of its license.
    pub async fn subscribe(self, billing: &Billing, is_paid: bool) -> Result<Option<LicenseKey>, CommitError> {
        let (id, price) = (
            format!("sub_sample_{}", self.customer),
            format!("price_sample_{}", self.plan),
        );
        if billing.cluster.ledger(|ledger| plan_of(ledger, &price)).is_none() {
            let (mut transaction, plan, whole_plan) = (Transaction::default(), self.plan, false);
            transaction.put(id_of(&[&price]), None, &Mapping { plan, whole_plan });
            billing.commit(transaction).await?;
        }
        let last = billing.cluster.ledger(Ledger::at).since(self.bought_at).ms() / PERIOD.ms();
        let invoice = |number| self.invoice(number, &price, is_paid || number < last);
        let books = Books {
            invoices: (0..=last).rev().map(invoice).collect(),
            ..Books::default()
        };
        let item = self.item(price, last);
        let subscription = Subscription {
            id: id.clone(),
            created: self.start_of(0),
            customer: format!("cus_sample_{}", self.customer),
            status: if is_paid { "active" } else { "past_due" }.to_owned(),
            currency: CURRENCY.to_owned(),
            metadata: [(CUSTOMER.to_owned(), self.customer.to_string())].into(),
            items: all_of(item.clone()),
            ..Subscription::default()
        };
        let stored = billing.cluster.ledger(|ledger| Record::of(ledger, &id));
        let run = reconcile::Run {
            id: billing.entropy.next_u64(),
            began_at: stored.map(|stored| stored.revision),
            statement: Some(books.statement(&subscription, &item, |_| true)),
            subscription,
            price: None,
            policy: Policy::default(),
        };
        let record = billing.apply(|ledger| run.step(ledger, &billing.lookup)).await?;
        let key = |ledger: &Ledger| key::current(&billing.lookup, ledger, record?.license?);
        Ok(billing.cluster.ledger(key))
    }

    const fn start_of(self, period: u64) -> Time {
        Time((self.bought_at.ms() + period * PERIOD.ms()) / 1_000)
    }

    fn item(self, price: String, period: u64) -> Item {
        let recurring = Recurring {
            interval: "month".to_owned(),
            interval_count: 1,
            usage_type: "licensed".to_owned(),
        };
        Item {
            id: "si_sample".to_owned(),
            quantity: Some(self.seats),
            current_period_end: self.start_of(period + 1),
            price: Price {
                id: price,
                currency: CURRENCY.to_owned(),
                unit_amount: Some(self.cents),
                recurring: Some(recurring),
                ..Price::default()
            },
        }
    }

    fn invoice(self, period: u64, price: &str, is_paid: bool) -> Invoice {
        let (total, start, end) = (
            self.cents * i64::from(self.seats),
            self.start_of(period),
            self.start_of(period + 1),
        );
        let line = Line {
            amount: total,
            description: None,
            quantity: Some(self.seats),
            period: Period { start, end },
            pricing: json!({"price_details": {"price": price}}),
            parent: json!({"subscription_item_details": {"subscription_item": "si_sample", "proration": false}}),
        };
        Invoice {
            status: if is_paid { "paid" } else { "open" }.to_owned(),
            total,
            amount_due: total,
            amount_paid: if is_paid { total } else { 0 },
            created: start,
            attempt_count: 1,
            lines: all_of(line),
            ..Invoice::default()
        }
    }
}

fn all_of<T>(only: T) -> List<T> {
    List {
        data: vec![only],
        has_more: false,
    }
}
