//! Fetches Stripe's objects, and follows the references between them.

use std::collections::BTreeMap;

use ledger::time::At;
use serde::Deserialize;
use serde_json::Value;

use super::client::{Form, Stripe, StripeError};
use super::objects::{
    Charge, CheckoutSession, CreditNote, Customer, Dispute, Invoice, InvoicePayment, InvoicedPage, Line, List,
    PaidPage, Price, Subscription, Time,
};
use crate::statement::{Books, Payments};

const SUBSCRIPTION_OF_INVOICE: &str = "/parent/subscription_details/subscription";

/// What an object at Stripe belongs to.
pub(crate) enum Sold {
    Subscription(String),
    /// A payment page without a subscription.
    Page(Box<CheckoutSession>),
}

impl Sold {
    pub(crate) fn subscription(self) -> Option<String> {
        match self {
            Self::Subscription(id) => Some(id),
            Self::Page(_) => None,
        }
    }

    fn on(page: CheckoutSession) -> Self {
        match page.subscription {
            Some(id) => Self::Subscription(id),
            None => Self::Page(Box::new(page)),
        }
    }
}

impl Stripe {
    /// The sale to which the object of an event belongs, if any.
    pub(crate) async fn sale_of(&self, object: &str) -> Result<Option<Sold>, StripeError> {
        let collection = match object.split('_').next().unwrap_or_default() {
            "sub" => return Ok(Some(Sold::Subscription(object.to_owned()))),
            "cs" => return Ok(Some(Sold::on(self.get("checkout/sessions", object).await?))),
            "in" => return Ok(self.subscription_of_invoice(object).await?.map(Sold::Subscription)),
            "ch" | "py" => "charges",
            "dp" | "du" | "pdp" => "disputes",
            "re" | "pyr" => "refunds",
            _ => return Ok(None),
        };
        match self.link(collection, object, "/payment_intent").await? {
            Some(intent) => self.sale_paid_by(&intent).await,
            None => Ok(None),
        }
    }

    /// Returns the id of the subscription or payment page to which `text` belongs. `text` is an object's id or an
    /// invoice number.
    pub(crate) async fn sale_named(&self, text: &str) -> Result<Option<String>, StripeError> {
        let sold = match text.split_once('_') {
            Some(("pi", _)) => self.sale_paid_by(text).await?,
            Some(("in", _)) => return self.sale_invoiced_by(&self.get("invoices", text).await?).await,
            Some(_) => self.sale_of(text).await?,
            None => {
                let query = Form::of("query", format!("number:\"{text}\""));
                return match self.page_of(1, "invoices/search", query, None).await?.0.first() {
                    Some(invoice) => self.sale_invoiced_by(invoice).await,
                    None => Ok(None),
                };
            }
        };
        Ok(sold.map(|sold| match sold {
            Sold::Subscription(id) => id,
            Sold::Page(page) => page.id,
        }))
    }

    async fn sale_invoiced_by(&self, invoice: &Value) -> Result<Option<String>, StripeError> {
        if let Some(subscription) = invoice.pointer(SUBSCRIPTION_OF_INVOICE).and_then(Value::as_str) {
            return Ok(Some(subscription.to_owned()));
        }
        let Some(payer) = invoice["customer"].as_str() else {
            return Ok(None);
        };
        let is_it = |page: &InvoicedPage| page.invoice.as_ref().is_some_and(|own| invoice["id"] == own.id);
        Ok(self
            .invoiced_pages(payer)
            .await?
            .into_iter()
            .find(is_it)
            .map(|page| page.id))
    }

    async fn sale_paid_by(&self, intent: &str) -> Result<Option<Sold>, StripeError> {
        if let Some(payment) = self.payments_by(intent).await?.first()
            && let Some(subscription) = self.subscription_of_invoice(&payment.invoice).await?
        {
            return Ok(Some(Sold::Subscription(subscription)));
        }
        let mut pages = self
            .list("checkout/sessions", Form::of("payment_intent", intent))
            .await?;
        Ok(pages.pop().map(Sold::on))
    }

    /// Fetches the page of a one-time payment, with its paid, refunded and disputed amounts.
    pub(crate) async fn paid_page(&self, id: &str) -> Result<(PaidPage, Payments), StripeError> {
        let expand = Form::of("expand[]", "payment_intent.latest_charge");
        let page: PaidPage = self.get_with("checkout/sessions", id, expand).await?;
        let money = match page.charge() {
            Some(charge) => self.outcome(charge).await?,
            None => Payments::default(),
        };
        Ok((page, money))
    }

    /// The completed payment pages of a customer, newest first.
    pub(crate) async fn invoiced_pages(&self, payer: &str) -> Result<Vec<InvoicedPage>, StripeError> {
        let filter = Form::of("customer", payer).with("status", "complete");
        self.list("checkout/sessions", filter.with("expand[]", "data.invoice"))
            .await
    }

    async fn subscription_of_invoice(&self, invoice: &str) -> Result<Option<String>, StripeError> {
        self.link("invoices", invoice, SUBSCRIPTION_OF_INVOICE).await
    }

    async fn link(&self, collection: &str, id: &str, pointer: &str) -> Result<Option<String>, StripeError> {
        let object: Value = self.get(collection, id).await?;
        Ok(object.pointer(pointer).and_then(Value::as_str).map(str::to_owned))
    }

    async fn payments_by(&self, payment_intent: &str) -> Result<Vec<InvoicePayment>, StripeError> {
        let filter = Form::of("payment[type]", "payment_intent").with("payment[payment_intent]", payment_intent);
        self.list("invoice_payments", filter).await
    }

    /// A subscription with all its items.
    pub(crate) async fn subscription(&self, id: &str) -> Result<Subscription, StripeError> {
        let mut subscription: Subscription = self.get("subscriptions", id).await?;
        if subscription.items.has_more {
            subscription.items.data = self.list("subscription_items", Form::of("subscription", id)).await?;
        }
        Ok(subscription)
    }

    /// The earliest date from which a change of a subscription's item can be charged: the start of its period. If a
    /// reduction has since credited the `wanted` price and seats, they were paid until then, so it is that date.
    ///
    /// Returns `None` if a schedule may have begun a phase since, or if a discount of the period has ended. Stripe would
    /// then credit the discounted price for the whole period, and charge the full one.
    pub(crate) async fn backdate_limit(
        &self,
        subscription: &str,
        item: &str,
        wanted: (&str, u32),
    ) -> Result<Option<At>, StripeError> {
        #[derive(Deserialize)]
        struct Period {
            id: String,
            current_period_start: Time,
        }
        #[derive(Deserialize)]
        struct Periods {
            items: List<Period>,
            discounts: Vec<Value>,
            schedule: Option<String>,
        }
        let found: Periods = self.get("subscriptions", subscription).await?;
        let period = found.items.data.iter().find(|period| period.id == item);
        let Some(start) = period.filter(|_| found.schedule.is_none()) else {
            return Ok(None);
        };
        let start = start.current_period_start.at();
        let is_discounted =
            |it: &Invoice| it.created.at() >= start && it.total_discount_amounts.iter().flatten().next().is_some();
        let invoices = self.invoices(subscription).await?;
        let has_ended = found.discounts.is_empty() && invoices.iter().any(is_discounted);
        let lines = (invoices.iter().filter(|it| it.status != "void")).flat_map(|it| &it.lines.data);
        let credits = lines.filter(|it| it.amount < 0 && it.price() == Some(wanted.0) && it.quantity >= Some(wanted.1));
        Ok((!has_ended).then(|| credits.map(|it| it.period.start.at()).fold(start, At::max)))
    }

    /// Fetches a price with its tiers. If the price is also sold in `currency`, the result has the amounts for that
    /// currency.
    pub(crate) async fn price(&self, id: &str, currency: Option<&str>) -> Result<Price, StripeError> {
        let expand = Form::of("expand[]", "tiers").maybe("expand[]", currency.map(|_| "currency_options"));
        let mut price: Price = self.get_with("prices", id, expand).await?;
        let is_other = |currency: &&str| {
            *currency != price.currency && price.currency_options.iter().any(|all| all.contains_key(*currency))
        };
        let Some(currency) = currency.filter(is_other) else {
            return Ok(price);
        };
        if price.tiers_mode.is_some() {
            let expand = Form::of("expand[]", format!("currency_options.{currency}.tiers"));
            price = self.get_with("prices", id, expand).await?;
        }
        if let Some(amounts) = price.currency_options.take().and_then(|mut all| all.remove(currency)) {
            (price.unit_amount, price.tiers) = (amounts.unit_amount, amounts.tiers);
            currency.clone_into(&mut price.currency);
        }
        Ok(price)
    }

    /// Whether a price has only one currency. Also returns `false` if the price cannot be read.
    pub(crate) async fn has_one_currency(&self, price: &str) -> bool {
        let (quiet, expand) = (self.reporting(None), Form::of("expand[]", "currency_options"));
        let price = quiet.get_with::<Price>("prices", price, expand).await;
        price.is_ok_and(|price| price.currency_options.is_none_or(|all| all.len() <= 1))
    }

    /// The invoices of a subscription, newest first. Each has only its first lines.
    pub(crate) async fn invoices(&self, subscription: &str) -> Result<Vec<Invoice>, StripeError> {
        self.list("invoices", Form::of("subscription", subscription)).await
    }

    /// Fetches the invoice lines that Stripe left out of the invoice.
    pub(crate) async fn complete_lines(&self, invoice: &mut Invoice) -> Result<(), StripeError> {
        if invoice.lines.has_more {
            let lines = format!("invoices/{}/lines", invoice.id);
            invoice.lines.data = self.list(&lines, Form::default()).await?;
        }
        Ok(())
    }

    /// Fetches a subscription's invoices, with their refunds and disputes.
    pub(crate) async fn books(&self, subscription: &Subscription) -> Result<Books, StripeError> {
        let mut invoices = self.invoices(&subscription.id).await?;
        let contested = self.contested(&subscription.customer, &invoices).await?;
        // Returning the last payment ends a subscription permanently. The list that shows which payment is the last must
        // therefore not be older than the return.
        if contested.values().any(|it| it.refunded > 0 || it.lost > 0) {
            invoices = self.invoices(&subscription.id).await?;
        }
        for invoice in &mut invoices {
            self.complete_lines(invoice).await?;
        }
        let ends = invoices.iter().flat_map(|invoice| &invoice.lines.data);
        let last_end = ends.map(|line| line.period.end.at()).max();
        let end = subscription.ended_at.or(subscription.cancel_at);
        let ends_early = end.is_some_and(|end| Some(end.at()) < last_end);
        let has_void = invoices.iter().any(|it| it.status == "void" && it.attempt_count > 0);
        Ok(Books {
            contested,
            has_failed_debit: has_void && self.has_failed_debit(&subscription.customer).await?,
            pending: if ends_early {
                self.pending(subscription).await?
            } else {
                Vec::new()
            },
            invoices,
        })
    }

    async fn has_failed_debit(&self, customer: &str) -> Result<bool, StripeError> {
        let charges: Vec<Value> = self.list("charges", Form::of("customer", customer)).await?;
        let mut failed = charges.iter().filter(|it| it["status"] == "failed");
        Ok(failed.any(|it| it["payment_method_details"]["type"].as_str().is_some_and(is_debit)))
    }

    /// The items that wait for an invoice, such as the credit for a pause.
    async fn pending(&self, subscription: &Subscription) -> Result<Vec<Line>, StripeError> {
        let filter = Form::of("customer", &subscription.customer).with("pending", true);
        let mut items: Vec<Line> = match self.reporting(None).list("invoiceitems", filter).await {
            // If the API key may not read invoice items, the cancellation must still be applied.
            Err(StripeError::Refused(reason)) => {
                tracing::warn!(reason, "could not read the credits of a canceled subscription");
                Vec::new()
            }
            other => other?,
        };
        items.retain(|item| item.subscription() == Some(&subscription.id));
        Ok(items)
    }

    /// `false` with Managed Payments, and for a subscription that is paid by bank debit, whose result takes days.
    pub(crate) async fn can_delay_change(&self, subscription: &str) -> Result<bool, StripeError> {
        let subscription: Subscription = self.get("subscriptions", subscription).await?;
        if subscription.is_managed() {
            return Ok(false);
        }
        let payer: Customer = self.get("customers", &subscription.customer).await?;
        if let Some(id) = subscription.default_payment_method.as_deref().or(payer.default_card())
            && let Some(method) = self.payment_method(id).await?
        {
            return Ok(!is_debit(&method.kind));
        }
        let filter = Form::of("customer", subscription.customer);
        let (charges, _) = self.page_of(1, "charges", filter, None).await?;
        let last = charges
            .first()
            .and_then(|charge| charge["payment_method_details"]["type"].as_str());
        Ok(!last.is_some_and(is_debit))
    }

    /// The payments of those `invoices` that have a refund or a dispute. The invoices themselves remain `paid`.
    pub(crate) async fn contested(
        &self,
        customer: &str,
        invoices: &[Invoice],
    ) -> Result<BTreeMap<String, Payments>, StripeError> {
        let mut contested = BTreeMap::<String, Payments>::new();
        for charge in self.list::<Charge>("charges", Form::of("customer", customer)).await? {
            let is_contested = charge.amount_refunded > 0 || charge.disputed;
            let Some(intent) = charge.payment_intent.as_ref().filter(|_| is_contested) else {
                continue;
            };
            let whole = self.outcome(&charge).await?;
            for payment in self.payments_by(intent).await? {
                if invoices.iter().any(|invoice| invoice.id == payment.invoice) {
                    let sum = contested.entry(payment.invoice).or_default();
                    sum.add_share(&whole, payment.amount_paid.unwrap_or_default());
                }
            }
        }
        for (invoice, sum) in &mut contested {
            let all: Vec<InvoicePayment> = self.list("invoice_payments", Form::of("invoice", invoice)).await?;
            sum.paid = all.iter().filter_map(|payment| payment.amount_paid).sum();
        }
        for invoice in invoices.iter().filter(|invoice| invoice.amount_credited > 0) {
            if !contested.contains_key(&invoice.id)
                && let Some(payments) = self.returned_by_hand(invoice).await?
            {
                contested.insert(invoice.id.clone(), payments);
            }
        }
        Ok(contested)
    }

    /// The payment and the refunds of an invoice that was marked as paid. It has no charge, so only credit notes show
    /// its refunds. A credit to the customer's balance is no refund, because it pays later invoices.
    async fn returned_by_hand(&self, invoice: &Invoice) -> Result<Option<Payments>, StripeError> {
        let filter = || Form::of("invoice", &invoice.id);
        let payments: Vec<InvoicePayment> = self.list("invoice_payments", filter()).await?;
        if payments.iter().any(InvoicePayment::is_collected) {
            return Ok(None);
        }
        let notes: Vec<CreditNote> = match self.reporting(None).list("credit_notes", filter()).await {
            // If the API key may not read credit notes, the credited amount still causes an alert.
            Err(StripeError::Refused(_)) => Vec::new(),
            other => other?,
        };
        let issued = notes.iter().filter(|note| note.status != "void");
        let refunded = issued.filter_map(|note| note.out_of_band_amount).sum();
        Ok((refunded > 0).then(|| Payments {
            paid: invoice.amount_due,
            refunded,
            ..Payments::default()
        }))
    }

    pub(crate) async fn outcome(&self, charge: &Charge) -> Result<Payments, StripeError> {
        let mut outcome = Payments {
            paid: charge.amount,
            refunded: charge.amount_refunded,
            ..Payments::default()
        };
        if charge.disputed {
            for dispute in self.list::<Dispute>("disputes", Form::of("charge", &charge.id)).await? {
                match &*dispute.status {
                    "lost" => outcome.lost += dispute.amount,
                    // Stripe may also count the amount as a refund, so the refunded part is not counted again.
                    "prevented" if dispute.was_resolved() => {
                        outcome.lost += dispute.amount.min(charge.amount - charge.amount_refunded);
                    }
                    "won" | "warning_closed" | "prevented" => {}
                    _ => outcome.disputed += dispute.amount,
                }
            }
        }
        Ok(outcome)
    }
}

fn is_debit(kind: &str) -> bool {
    kind.ends_with("_debit") || kind.ends_with("_bank_account")
}
