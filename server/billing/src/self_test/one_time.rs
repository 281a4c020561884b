//! What usher assumes about a one-time payment. Only a browser can complete Stripe's payment page, so the test makes
//! the payment without the page.

use super::Report;
use super::sandbox::{SEAT_AMOUNT, Sandbox};
use crate::stripe::client::{Form, StripeError};
use crate::stripe::objects::{Charge, PaymentIntent};

pub(super) async fn run(sandbox: &mut Sandbox, report: &mut Report) -> Result<(), StripeError> {
    let price = Form::of("product", &sandbox.product).with("currency", "usd");
    sandbox.price_once = sandbox.create("prices", price.with("unit_amount", SEAT_AMOUNT)).await?;
    page(sandbox, report).await?;
    let payment = Form::of("customer", &sandbox.payer)
        .with("amount", SEAT_AMOUNT)
        .with("currency", "usd")
        .with("payment_method", &sandbox.card)
        .with("confirm", true)
        .with("off_session", true)
        .with("expand[]", "latest_charge");
    let intent: PaymentIntent = sandbox.post("payment_intents", payment).await?;
    report.expect("a card pays at once", "succeeded", &intent.status);
    let charge = intent.latest_charge.map_or_default(|charge| charge.id);
    for (amount, assumption, returned) in [
        (Some(100), "a partial refund is found", 100),
        (None, "a full refund is found", SEAT_AMOUNT),
    ] {
        sandbox
            .create("refunds", Form::of("charge", &charge).maybe("amount", amount))
            .await?;
        let charge: Charge = sandbox.stripe.get("charges", &charge).await?;
        let money = sandbox.stripe.outcome(&charge).await?;
        report.expect(assumption, (SEAT_AMOUNT, returned), (money.paid, money.refunded));
    }
    Ok(())
}

/// Checks the payment page for a buyer without an account.
async fn page(sandbox: &Sandbox, report: &mut Report) -> Result<(), StripeError> {
    let form = Form::of("mode", "payment")
        .with("customer_creation", "always")
        .with("invoice_creation[enabled]", true)
        .with("managed_payments[enabled]", false)
        .with("line_items[0][price]", &sandbox.price_once)
        .with("line_items[0][quantity]", 2)
        .with("metadata[usher_self_test]", "order")
        .with("success_url", "https://example.com/");
    let id = sandbox.create("checkout/sessions", form).await?;
    let read = sandbox.stripe.paid_page(&id).await;
    sandbox
        .create(&format!("checkout/sessions/{id}/expire"), Form::default())
        .await?;
    let (page, _) = read?;
    report.expect("the page charges for each pack", 2 * SEAT_AMOUNT, page.amount_total);
    report.expect(
        "it keeps its metadata",
        true,
        page.metadata.contains_key("usher_self_test"),
    );
    report.expect("it has no customer before the payment", None, page.customer);
    Ok(())
}
