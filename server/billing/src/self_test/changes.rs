//! What usher assumes about the price of a change. The expected amounts are calculated here, not taken from a preview.

use ledger::time::At;
use serde_json::Value;

use super::Report;
use super::sandbox::{SEAT_AMOUNT, SEAT_AMOUNT_YEARLY, Sandbox};
use super::steps::{Done, renew};
use crate::bill::share;
use crate::days;
use crate::reduction::{self, Paid};
use crate::stripe::client::{Form, StripeError};
use crate::stripe::item_change::{ItemChange, Proration};
use crate::stripe::objects::{Invoice, Line, Subscription};

impl Sandbox {
    pub(super) const fn prorated_now(&self) -> Proration {
        Proration::From(Some(self.now.ms() / 1_000))
    }

    pub(super) fn item_change(&self, seats: u32, proration: Proration) -> ItemChange<'_> {
        ItemChange {
            item: &self.item,
            price: None,
            seats,
            proration,
        }
    }

    /// Makes a change that applies only if it is paid.
    pub(super) async fn change(&self, change: &ItemChange<'_>) -> Result<Subscription, StripeError> {
        let form = change.form(str::to_owned);
        self.update(form.with("payment_behavior", "pending_if_incomplete"))
            .await
    }

    /// The part of `amount` that is for the rest of the present period.
    async fn rest_of(&self, amount: i64) -> Result<i64, StripeError> {
        let subscription: Value = self.stripe.get("subscriptions", &self.subscription).await?;
        let time = |name: &str| subscription["items"]["data"][0][name].as_i64().unwrap_or_default();
        let (start, end) = (time("current_period_start"), time("current_period_end"));
        Ok(share(amount, end - (self.now.ms() / 1_000).cast_signed(), end - start))
    }
}

/// Previews and makes a change. Returns its invoice's total.
async fn charge(sandbox: &Sandbox, report: &mut Report, change: ItemChange<'_>) -> Result<i64, StripeError> {
    let preview = change.form(|name| format!("subscription_details[{name}]"));
    let preview = preview.with("subscription", &sandbox.subscription);
    let preview: Invoice = sandbox.post("invoices/create_preview", preview).await?;
    let is_applied = sandbox.change(&change).await?.pending_update.is_none();
    report.expect("a paid change applies at once", true, is_applied);
    let (seen, invoice) = (sandbox.look().await?, sandbox.latest_invoice().await?);
    report.expect(
        "it costs what its preview says",
        preview.amount_due,
        invoice.amount_paid,
    );
    let billed = seen.statement.bills.last().and_then(|bill| bill.seats);
    report.expect("its invoice names the new seats", Some(change.seats), billed);
    report.expect("the period is paid", true, seen.is_paid_until(seen.period_end()));
    let returned = seen.statement.bills.iter().map(|bill| bill.returned).sum();
    report.expect(
        "its credit for the old item is not a refund",
        sandbox.refunded,
        returned,
    );
    Ok(invoice.total)
}

/// From 4 seats to 6.
pub(super) async fn seats(sandbox: &mut Sandbox, report: &mut Report) -> Done {
    sandbox.advance(sandbox.now.after(days(10))).await?;
    let (end, expected) = (
        sandbox.look().await?.period_end(),
        sandbox.rest_of(2 * SEAT_AMOUNT).await?,
    );
    let total = charge(sandbox, report, sandbox.item_change(6, sandbox.prorated_now())).await?;
    report.expect_amount("added seats are charged for the rest of the period", expected, total);
    report.expect(
        "it does not move the end",
        true,
        sandbox.look().await?.is_paid_until(end),
    );
    Ok(())
}

/// From 3 seats to 4, charged from the period's start, as when an allowance is raised. It is the period's first change,
/// because the billing modes credit an earlier one differently.
pub(super) async fn backdated(sandbox: &mut Sandbox, report: &mut Report) -> Done {
    sandbox.advance(sandbox.now.after(days(2))).await?;
    let start = (sandbox.stripe)
        .backdate_limit(&sandbox.subscription, &sandbox.item, (&sandbox.price, 4))
        .await?;
    let from = Proration::From(start.map(|start| start.ms() / 1_000));
    let total = charge(sandbox, report, sandbox.item_change(4, from)).await?;
    report.expect_amount(
        "only the added seat is charged, for the whole period",
        SEAT_AMOUNT,
        total,
    );
    Ok(())
}

/// From 6 seats to 4, and back; then to 7, and to 5 at the renewal.
pub(super) async fn waiting_reduction(sandbox: &mut Sandbox, report: &mut Report) -> Done {
    sandbox.advance(sandbox.now.after(days(2))).await?;
    set_without_charge(sandbox, report, 4, Some(6)).await?;
    sandbox.advance(sandbox.now.after(days(2))).await?;
    set_without_charge(sandbox, report, 6, None).await?;
    let expected = sandbox.rest_of(SEAT_AMOUNT).await?;
    let total = charge(sandbox, report, sandbox.item_change(7, sandbox.prorated_now())).await?;
    report.expect_amount(
        "after a withdrawal, an increase counts from the paid seats",
        expected,
        total,
    );
    set_without_charge(sandbox, report, 5, Some(7)).await?;
    renew(sandbox).await?;
    let paid = sandbox.latest_invoice().await?.amount_paid;
    report.expect(
        "the renewal charges the reduced seats, without a credit",
        5 * SEAT_AMOUNT,
        paid,
    );
    Ok(())
}

async fn set_without_charge(sandbox: &Sandbox, report: &mut Report, seats: u32, paid: Option<u32>) -> Done {
    let before = sandbox.look().await?;
    let (item, price) = (&*sandbox.item, &*sandbox.price);
    let form = match paid {
        Some(paid) => reduction::waiting(item, (price, paid), (price, seats), before.period_end()),
        None => reduction::withdrawal(item, price, (price, seats)),
    };
    sandbox.update(form).await?;
    let seen = sandbox.look().await?;
    report.expect("the item changes at once", Some(seats), seen.item.quantity);
    let stored = Paid::of(&seen.subscription, &seen.item, sandbox.now).map(|it| it.seats);
    report.expect("the same call sets or removes metadata", paid, stored);
    report.expect(
        "no invoice is created",
        &before.subscription.latest_invoice,
        &seen.subscription.latest_invoice,
    );
    let filter = Form::of("customer", &sandbox.payer).with("pending", true);
    let pending: Vec<Line> = sandbox.stripe.list("invoiceitems", filter).await?;
    report.expect("no credit waits for the next invoice", 0, pending.len());
    report.expect("the paid time stays", true, seen.is_paid_until(before.period_end()));
    Ok(())
}

/// 6 seats from monthly to yearly, and back.
pub(super) async fn interval(sandbox: &mut Sandbox, report: &mut Report) -> Done {
    let days_until = |sandbox: &Sandbox, end: At| end.since(sandbox.now).ms() / days(1).ms();
    let unused = sandbox.rest_of(6 * SEAT_AMOUNT).await?;
    let yearly = ItemChange {
        price: Some(&sandbox.price_yearly),
        ..sandbox.item_change(6, sandbox.prorated_now())
    };
    let total = charge(sandbox, report, yearly).await?;
    let expected = sandbox.rest_of(6 * SEAT_AMOUNT_YEARLY).await? - unused;
    report.expect_amount("a year is charged, less the unused month", expected, total);
    let left = days_until(sandbox, sandbox.look().await?.period_end());
    report.expect(
        "the period then ends in about a year",
        true,
        (330..=366).contains(&left),
    );
    sandbox.advance(sandbox.now.after(days(40))).await?;
    let unused = sandbox.rest_of(6 * SEAT_AMOUNT_YEARLY).await?;
    let monthly = ItemChange {
        price: Some(&sandbox.price),
        ..sandbox.item_change(6, Proration::Restart)
    };
    let total = charge(sandbox, report, monthly).await?;
    report.expect_amount(
        "a month is charged, less the unused year",
        6 * SEAT_AMOUNT - unused,
        total,
    );
    let left = days_until(sandbox, sandbox.look().await?.period_end());
    report.expect("a new month begins at once", true, (28..=31).contains(&left));
    Ok(())
}
