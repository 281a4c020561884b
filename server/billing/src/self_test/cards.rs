//! What usher assumes about failed payments, and about the card that Stripe charges. Only a browser can use Stripe's
//! portal and invoice page, so the test makes the calls that Stripe documents for them.

use ledger::time::Span;
use serde_json::Value;

use super::Report;
use super::sandbox::{GOOD_CARD, SEAT_AMOUNT, Sandbox};
use super::steps::{Done, pay, renew};
use crate::days;
use crate::stripe::client::{Form, StripeError};
use crate::stripe::objects::{Customer, Time};
use crate::wanted::State;

const DECLINED_CARD: &str = "pm_card_chargeCustomerFail";

/// Saves a new card as the customer portal does.
async fn save(sandbox: &Sandbox, card: &str) -> Result<String, StripeError> {
    let card = sandbox.attach(card).await?;
    let form = Form::of("invoice_settings[default_payment_method]", &card);
    sandbox.create(&format!("customers/{}", sandbox.payer), form).await?;
    Ok(card)
}

/// Moves the subscription's card as a reconciliation does. `card` must then be the only one.
pub(super) async fn expect_moved(sandbox: &Sandbox, report: &mut Report, card: &str) -> Done {
    let subscription = sandbox.stripe.subscription(&sandbox.subscription).await?;
    sandbox.stripe.move_card(&subscription, &*sandbox.entropy).await?;
    let subscription = sandbox.stripe.subscription(&sandbox.subscription).await?;
    let payer: Customer = sandbox.stripe.get("customers", &sandbox.payer).await?;
    report.expect(
        "the last card is the customer's default, and the subscription has none",
        (Some(card), None),
        (payer.default_card(), subscription.default_payment_method),
    );
    Ok(())
}

/// From 5 seats to 6, paid with a second card.
pub(super) async fn failed_change(sandbox: &mut Sandbox, report: &mut Report) -> Done {
    expect_moved(sandbox, report, &sandbox.card).await?;
    save(sandbox, DECLINED_CARD).await?;
    sandbox.advance(sandbox.now.after(days(1))).await?;
    let pending = sandbox.change(&sandbox.item_change(6, sandbox.prorated_now())).await?;
    report.expect(
        "a declined change waits for its payment",
        true,
        pending.pending_update.is_some(),
    );
    sandbox.card = sandbox.attach(GOOD_CARD).await?;
    pay(sandbox, &sandbox.card).await?;
    report.expect(
        "paying its invoice applies it",
        Some(6),
        sandbox.look().await?.item.quantity,
    );
    expect_moved(sandbox, report, &sandbox.card).await
}

pub(super) async fn failed_payment(sandbox: &mut Sandbox, report: &mut Report) -> Done {
    let declined = save(sandbox, DECLINED_CARD).await?;
    let end = renew(sandbox).await?;
    let seen = sandbox.look().await?;
    report.expect(
        "a renewal fails with a declined card",
        State::PaymentFailed,
        seen.wanted.state,
    );
    report.expect("it pays for nothing", true, seen.is_paid_until(end));
    report.expect("its invoice stays payable", 6 * SEAT_AMOUNT, seen.statement.payable);
    let is_declined = matches!(pay(sandbox, &declined).await, Err(StripeError::Declined(_)));
    report.expect("a retry with that card is declined", true, is_declined);
    Ok(())
}

pub(super) async fn replaced_card(sandbox: &mut Sandbox, report: &mut Report) -> Done {
    sandbox.card = save(sandbox, GOOD_CARD).await?;
    let invoice: Value = (sandbox.stripe.get("invoices", &sandbox.latest_invoice().await?.id)).await?;
    let retry = invoice["next_payment_attempt"].as_u64();
    report.expect("the account's settings retry a failed payment", true, retry.is_some());
    if let Some(at) = retry {
        sandbox.advance(Time(at).at().after(Span::from_secs(3_600))).await?;
    }
    let status = sandbox.latest_invoice().await?.status;
    report.expect("Stripe's own retry charges the new card", "paid", &status);
    if status == "open" {
        pay(sandbox, &sandbox.card).await?;
    }
    let seen = sandbox.look().await?;
    report.expect("the payment makes it active", State::Active, seen.wanted.state);
    report.expect(
        "that pays for the new period",
        true,
        seen.is_paid_until(seen.period_end()),
    );
    Ok(())
}
