//! Follows the links between Stripe's objects.

use std::collections::BTreeMap;

use serde_json::Value;

use super::client::{Form, Stripe, StripeError};
use super::objects::{Charge, Dispute, Invoice, InvoicePayment, Subscription, Time};
use crate::wanted::{Bill, Funding, Payment};

impl Stripe {
    /// The subscription to which the object of an event belongs, if any.
    pub(crate) async fn subscription_of(&self, object: &str) -> Result<Option<String>, StripeError> {
        let collection = match object.split('_').next().unwrap_or_default() {
            "sub" => return Ok(Some(object.to_owned())),
            "cs" => return self.link("checkout/sessions", object, "/subscription").await,
            "in" => return self.subscription_of_invoice(object).await,
            "ch" | "py" => "charges",
            "dp" | "du" | "pdp" => "disputes",
            "re" | "pyr" => "refunds",
            _ => return Ok(None),
        };
        if let Some(intent) = self.link(collection, object, "/payment_intent").await?
            && let Some(invoice) = self.invoice_of(&intent).await?
        {
            return self.subscription_of_invoice(&invoice).await;
        }
        Ok(None)
    }

    async fn subscription_of_invoice(&self, invoice: &str) -> Result<Option<String>, StripeError> {
        self.link("invoices", invoice, "/parent/subscription_details/subscription")
            .await
    }

    async fn link(&self, collection: &str, id: &str, pointer: &str) -> Result<Option<String>, StripeError> {
        let object: Value = self.get(collection, id).await?;
        Ok(object.pointer(pointer).and_then(Value::as_str).map(str::to_owned))
    }

    async fn invoice_of(&self, payment_intent: &str) -> Result<Option<String>, StripeError> {
        let filter = Form::of("payment[type]", "payment_intent").with("payment[payment_intent]", payment_intent);
        let payments: Vec<InvoicePayment> = self.list("invoice_payments", filter).await?;
        Ok(payments.into_iter().next().map(|payment| payment.invoice))
    }

    /// The invoices of a subscription, newest first.
    pub(crate) async fn invoices(&self, subscription: &str) -> Result<Vec<Invoice>, StripeError> {
        self.list("invoices", Form::of("subscription", subscription)).await
    }

    /// What was charged for a subscription and what became of it, oldest first.
    pub(crate) async fn bills(&self, subscription: &Subscription) -> Result<Vec<Bill>, StripeError> {
        let invoices = self.invoices(&subscription.id).await?;
        let contested = self.contested(&subscription.customer).await?;
        let bill = |(index, invoice): (usize, Invoice)| {
            let payment = match &*invoice.status {
                "paid" => contested.get(&invoice.id).copied().unwrap_or(Payment::Paid),
                "open" => Payment::Open,
                "void" => return None,
                _ => Payment::NotCollected,
            };
            let line = invoice.charge()?;
            // Paying also finalizes the newest invoice.
            let is_payable = payment == Payment::Open || (index == 0 && invoice.status == "draft");
            Some(Bill {
                payment,
                funding: funding(&invoice),
                period_end: line.period.end.at(),
                seats: line.quantity,
                price: line.pricing["price_details"]["price"].as_str().map(str::to_owned),
                payable: if is_payable { invoice.amount_due } else { 0 },
                created: invoice.created.at(),
                due: invoice.due_date.map(Time::at),
                attempts: invoice.attempt_count,
            })
        };
        Ok(invoices.into_iter().enumerate().rev().filter_map(bill).collect())
    }

    /// The refunded and disputed payments of a customer, by invoice. The invoices themselves remain `paid`.
    async fn contested(&self, customer: &str) -> Result<BTreeMap<String, Payment>, StripeError> {
        let mut payments = BTreeMap::new();
        for charge in self.list::<Charge>("charges", Form::of("customer", customer)).await? {
            let Some(intent) = charge.payment_intent.filter(|_| charge.refunded || charge.disputed) else {
                continue;
            };
            let payment = if charge.refunded {
                Payment::Refunded
            } else {
                self.after_disputes(&intent).await?
            };
            payments.extend(self.invoice_of(&intent).await?.map(|invoice| (invoice, payment)));
        }
        Ok(payments)
    }

    async fn after_disputes(&self, payment_intent: &str) -> Result<Payment, StripeError> {
        let disputes: Vec<Dispute> = self
            .list("disputes", Form::of("payment_intent", payment_intent))
            .await?;
        let payments = disputes.iter().map(|dispute| match &*dispute.status {
            "lost" => Payment::Lost,
            "won" | "warning_closed" | "prevented" => Payment::Paid,
            _ => Payment::Disputed,
        });
        Ok(payments.max().unwrap_or(Payment::Paid))
    }
}

fn funding(invoice: &Invoice) -> Funding {
    let amounts = invoice.lines.data.iter().map(|line| line.amount);
    let unused_time = amounts.filter(|amount| *amount < 0).fold(0, i64::saturating_sub);
    let from_balance = invoice.total.saturating_sub(invoice.amount_due).max(0);
    if unused_time.saturating_add(from_balance) > invoice.amount_due {
        Funding::Credit
    } else if invoice.amount_due > 0 {
        Funding::Money
    } else {
        Funding::Nothing
    }
}
