//! What usher assumes about each step in the life of a subscription.

use ledger::time::{At, Span};

use super::Report;
use super::sandbox::{SEAT_AMOUNT, Sandbox, Seen};
use crate::days;
use crate::stripe::client::{Form, StripeError};
use crate::stripe::fetch::Sold;
use crate::stripe::objects::{Charge, Invoice};
use crate::wanted::State;

/// Stripe finalizes and collects a renewal about an hour after the period has begun.
const COLLECTED_AFTER: Span = Span::from_secs(3 * 3_600);

type Done = Result<(), StripeError>;

impl Seen {
    const fn period_end(&self) -> At {
        self.item.current_period_end.at()
    }

    fn is_paid_until(&self, end: At) -> bool {
        self.wanted.paid_until == Some(end)
    }
}

async fn pay(sandbox: &Sandbox, card: &str) -> Done {
    let path = format!("invoices/{}/pay", sandbox.latest_invoice().await?.id);
    sandbox.create(&path, Form::of("payment_method", card)).await.map(drop)
}

pub(super) async fn purchase(sandbox: &mut Sandbox, report: &mut Report) -> Done {
    let order = Form::of("customer", &sandbox.payer)
        .with("items[0][price]", &sandbox.price)
        .with("items[0][quantity]", 3)
        .with("currency", "usd")
        .with("collection_method", "send_invoice")
        .with("days_until_due", 10);
    sandbox.subscription = sandbox.create("subscriptions", order).await?;
    let invoice = sandbox.latest_invoice().await?;
    report.expect("the first invoice is for all seats", 3 * SEAT_AMOUNT, invoice.total);
    if invoice.status == "draft" {
        let path = format!("invoices/{}/finalize", invoice.id);
        sandbox.create(&path, Form::default()).await?;
    }
    let seen = sandbox.look().await?;
    report.expect(
        "an order works before it is paid",
        State::InvoiceOpen,
        seen.wanted.state,
    );
    pay(sandbox, &sandbox.card).await?;
    let seen = sandbox.look().await?;
    report.expect("a paid order is active", State::Active, seen.wanted.state);
    report.expect(
        "the invoice pays for the period",
        true,
        seen.is_paid_until(seen.period_end()),
    );
    // The following steps are those of a buyer with a card.
    let by_card = Form::of("collection_method", "charge_automatically").with("default_payment_method", &sandbox.card);
    sandbox.update(by_card).await.map(drop)
}

pub(super) async fn renewal(sandbox: &mut Sandbox, report: &mut Report) -> Done {
    let end = sandbox.look().await?.period_end();
    sandbox.advance(end.after(Span::from_secs(60))).await?;
    let (seen, invoice) = (sandbox.look().await?, sandbox.latest_invoice().await?);
    report.expect("a new period begins", true, seen.period_end() > end);
    report.expect("its invoice is a draft at first", "draft", &invoice.status);
    report.expect("a draft pays for nothing", true, seen.is_paid_until(end));
    sandbox.advance(end.after(COLLECTED_AFTER)).await?;
    let seen = sandbox.look().await?;
    report.expect("a paid renewal is active", State::Active, seen.wanted.state);
    report.expect(
        "it pays for the new period",
        true,
        seen.is_paid_until(seen.period_end()),
    );
    Ok(())
}

pub(super) async fn seat_change(sandbox: &mut Sandbox, report: &mut Report) -> Done {
    sandbox.advance(sandbox.now.after(days(10))).await?;
    let before = sandbox.look().await?;
    let change = |name: fn(&str) -> String| {
        Form::of(&(name("items") + "[0][id]"), &before.item.id)
            .with(&(name("items") + "[0][quantity]"), 5)
            .with(&name("proration_behavior"), "always_invoice")
            .with(&name("proration_date"), sandbox.now.ms() / 1_000)
    };
    let preview = change(|name| format!("subscription_details[{name}]")).with("subscription", &sandbox.subscription);
    let preview: Invoice = sandbox.post("invoices/create_preview", preview).await?;
    let form = change(str::to_owned).with("payment_behavior", "pending_if_incomplete");
    let is_applied = sandbox.update(form).await?.pending_update.is_none();
    report.expect("a paid change applies at once", true, is_applied);
    let (seen, invoice) = (sandbox.look().await?, sandbox.latest_invoice().await?);
    report.expect(
        "it costs what its preview says",
        preview.amount_due,
        invoice.amount_paid,
    );
    let billed = seen.statement.bills.last().and_then(|bill| bill.seats);
    report.expect("its invoice names the new seats", Some(5), billed);
    report.expect(
        "it does not move the end",
        true,
        seen.is_paid_until(before.period_end()),
    );
    let returned: i64 = seen.statement.bills.iter().map(|bill| bill.returned).sum();
    report.expect("its credit for the old seats is not a refund", 0, returned);
    Ok(())
}

pub(super) async fn failed_payment(sandbox: &mut Sandbox, report: &mut Report) -> Done {
    let declined = sandbox.attach("pm_card_chargeCustomerFail").await?;
    sandbox.update(Form::of("default_payment_method", &declined)).await?;
    let end = sandbox.look().await?.period_end();
    sandbox.advance(end.after(COLLECTED_AFTER)).await?;
    let seen = sandbox.look().await?;
    report.expect(
        "Stripe retries a failed renewal",
        State::PaymentFailed,
        seen.wanted.state,
    );
    report.expect("it pays for nothing", true, seen.is_paid_until(end));
    report.expect("its invoice stays payable", 5 * SEAT_AMOUNT, seen.statement.payable);
    let is_declined = matches!(pay(sandbox, &declined).await, Err(StripeError::Declined(_)));
    report.expect("a retry with that card is declined", true, is_declined);
    pay(sandbox, &sandbox.card).await?;
    let seen = sandbox.look().await?;
    report.expect(
        "a retry with another card makes it active",
        State::Active,
        seen.wanted.state,
    );
    report.expect(
        "that pays for the new period",
        true,
        seen.is_paid_until(seen.period_end()),
    );
    Ok(())
}

pub(super) async fn refund(sandbox: &mut Sandbox, report: &mut Report) -> Done {
    let charges: Vec<Charge> = sandbox
        .stripe
        .list("charges", Form::of("customer", &sandbox.payer))
        .await?;
    let last = charges.into_iter().find(|charge| charge.status == "succeeded");
    let charge = last.map_or_default(|charge| charge.id);
    let refund = sandbox
        .create("refunds", Form::of("charge", &charge).with("amount", 100))
        .await?;
    for object in [&charge, &refund] {
        let found = sandbox.stripe.sale_of(object).await?.and_then(Sold::subscription);
        report.expect(
            "a charge and a refund lead to their subscription",
            Some(&sandbox.subscription),
            found.as_ref(),
        );
    }
    let seen = sandbox.look().await?;
    report.expect("a partial refund ends nothing", State::Active, seen.wanted.state);
    let returned = seen.statement.bills.last().map(|bill| bill.returned);
    report.expect("its amount is found", Some(100), returned);
    sandbox.create("refunds", Form::of("charge", &charge)).await?;
    let seen = sandbox.look().await?;
    report.expect("a full refund is recognised", State::Refunded, seen.wanted.state);
    report.expect(
        "Stripe does not cancel because of it",
        "active",
        &seen.subscription.status,
    );
    Ok(())
}

pub(super) async fn cancellation(sandbox: &mut Sandbox, report: &mut Report) -> Done {
    for cancels in [true, false] {
        sandbox.update(Form::of("cancel_at_period_end", cancels)).await?;
        let seen = sandbox.look().await?;
        let at_end = seen.subscription.cancels_at(&seen.item) == Some(seen.period_end());
        report.expect(
            "a cancellation at the end of the period is set and withdrawn",
            cancels,
            at_end,
        );
    }
    sandbox.stripe.cancel(&sandbox.subscription).await?;
    let subscription = sandbox.look().await?.subscription;
    report.expect("a cancellation now is final", "canceled", &subscription.status);
    report.expect("it has a time", true, subscription.ended_at.is_some());
    Ok(())
}
