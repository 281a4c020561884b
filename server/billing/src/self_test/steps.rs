//! What usher assumes about each step in the life of a subscription.

use ledger::time::{At, Span};

use super::sandbox::{SEAT_AMOUNT, Sandbox, Seen};
use super::{Report, cards};
use crate::stripe::client::{Form, StripeError};
use crate::stripe::fetch::Sold;
use crate::stripe::objects::Charge;
use crate::wanted::State;

/// Stripe finalizes and collects a renewal about an hour after the period has begun.
const COLLECTED_AFTER: Span = Span::from_secs(3 * 3_600);

pub(super) type Done = Result<(), StripeError>;

impl Seen {
    pub(super) const fn period_end(&self) -> At {
        self.item.current_period_end.at()
    }

    pub(super) fn is_paid_until(&self, end: At) -> bool {
        self.wanted.paid_until == Some(end)
    }
}

/// Advances until Stripe has tried to collect the next renewal. Returns the end of the period before it.
pub(super) async fn renew(sandbox: &mut Sandbox) -> Result<At, StripeError> {
    let end = sandbox.look().await?.period_end();
    sandbox.advance(end.after(COLLECTED_AFTER)).await?;
    Ok(end)
}

pub(super) async fn pay(sandbox: &Sandbox, card: &str) -> Done {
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
    sandbox.item = seen.item.id;
    // The following steps are those of a buyer with a card. The payment page stores it on the subscription.
    let by_card = Form::of("collection_method", "charge_automatically").with("default_payment_method", &sandbox.card);
    sandbox.update(by_card).await?;
    cards::expect_moved(sandbox, report, &sandbox.card).await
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

pub(super) async fn refund(sandbox: &mut Sandbox, report: &mut Report) -> Done {
    let charges: Vec<Charge> = sandbox
        .stripe
        .list("charges", Form::of("customer", &sandbox.payer))
        .await?;
    let last = charges.into_iter().find(|charge| charge.status == "succeeded");
    let (charge, amount) = last.map_or_default(|charge| (charge.id, charge.amount));
    sandbox.refunded = amount;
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
