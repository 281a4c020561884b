//! States to the ledger what a subscription or the one-time payments of a license have bought.

use ledger::Ledger;
use ledger::catalogue::{CreateLicense, License};
use ledger::document::{LicenseAction, LicenseChange};
use ledger::id::{LicenseId, PlanId};
use ledger::sale::{Cause, PaidFor, Payment, STATEMENTS_MAX, Sale, Seller, StateLicense, Statement, Statements};
use ledger::time::At;
use ledger::write::Write;
use usher_node::keyed_hash::LookupKey;

use crate::bill::{self, Bill, firsts};
use crate::key;
use crate::price::Price;
use crate::record::Record;
use crate::stripe::objects::{Subscription, Time};
use crate::terms::{ENDLESS, PaidTerms, own_seats};
use crate::wanted::{Block, State};

/// The most payments in one command. Only a license that is created again after a restore has that many.
const PAYMENTS_MAX: usize = STATEMENTS_MAX / 2;

/// Returns the command that makes these statements, unless the license has them already. When it has, a refund can
/// still revoke it.
pub(crate) fn next_change(
    ledger: &Ledger,
    lookup: &LookupKey,
    id: LicenseId,
    terms: PaidTerms,
    mut statements: Vec<Statement>,
) -> Option<LicenseChange> {
    statements.push(Statement::Suspended(Cause::Paused, terms.block == Some(Block::Paused)));
    statements.push(Statement::Suspended(Cause::Disputed, terms.is_disputed));
    statements.push(Statement::Contested(
        terms.has_dispute || terms.block == Some(Block::Refunded),
    ));
    statements.push(Statement::Reduction(terms.next));
    let Some(license) = ledger.license(id) else {
        let create = CreateLicense {
            starts_at: Some(ledger.at()),
            ..key::new_license(lookup, ledger, id, terms.plan, terms.customer)
        };
        let license = Write::Create(create).into();
        return Some(StateLicense { license, statements }.into());
    };
    if license.is_revoked() {
        return None;
    }
    if changes(ledger, license, &statements) {
        return Some(StateLicense::new(id, Some(license.version), statements).into());
    }
    // A person who has suspended the license decides what becomes of it.
    let is_left_to_staff = ledger.suspended_for(license).into_iter().any(Cause::is_staffs);
    (terms.block == Some(Block::Refunded) && !is_left_to_staff).then(|| LicenseChange::Act {
        license: id,
        if_version: license.version,
        action: LicenseAction::Revoke(Block::Refunded.reason().into()),
    })
}

/// Whether statements would change those of a license, or be refused.
pub(crate) fn changes(ledger: &Ledger, license: &License, statements: &[Statement]) -> bool {
    ledger.statements_after(license.id, statements) != Ok(ledger.statements(license))
}

/// The statement of a base sale. `is_new` says that its purchase has just made or continued the license.
pub(crate) fn of_sale(present: Option<&Statements>, sale: Sale, is_new: bool) -> Statement {
    if is_new || present.is_none_or(|it| it.sale.seller != sale.seller) {
        Statement::NewSale(sale)
    } else {
        Statement::Sale(sale)
    }
}

/// The base sale of a subscription that gives a license until `end`.
pub(crate) fn of_subscription(record: &Record, plan: PlanId, seats: u32, end: At) -> Sale {
    let state = record.standing.state;
    let is_running = matches!(
        state,
        State::Active | State::InvoiceOpen | State::PaymentFailed | State::Disputed
    );
    Sale {
        seller: Seller::Subscription,
        plan,
        seats: own_seats(seats),
        updates_until: ENDLESS,
        paid_until: record.paid_until.unwrap_or_default().min(end),
        grace_until: end,
        renews: is_running && !record.is_final() && record.cancel_at.or(record.first_payment_at).is_none(),
        is_returned: state == State::Refunded,
    }
}

/// The payments of a subscription since the `last` one that its license has. An invoice that was sent on credit
/// counts, and so does the first payment of an early renewal, before it is due.
pub(crate) fn payments(
    subscription: &Subscription,
    record: &Record,
    bills: &[Bill],
    term_end: Option<At>,
    last: Option<Payment>,
) -> Vec<Payment> {
    let is_bought = |(bill, _): &(&Bill, _)| {
        let is_on_credit = bill.payment == bill::Payment::Open && bill.due.is_some();
        (bill.payment >= bill::Payment::Paid || is_on_credit) && Some(bill.period_end) > term_end
    };
    let of_bill = |(bill, later): (&Bill, &[Bill])| {
        let price = record.price.as_ref().filter(|it| bill.price.as_ref() == Some(&it.id));
        let payment = payment(price, bill.period_start, bill.period_end);
        let is_trial = bill.amount == 0 && subscription.trial_end.map(Time::at) >= Some(bill.period_end);
        Payment {
            paid_for: if is_trial { PaidFor::Trial } else { payment.paid_for },
            until: bill.forfeited_at(later).unwrap_or(payment.until).max(payment.from),
            ..payment
        }
    };
    let mut payments: Vec<_> = firsts(bills).filter(is_bought).map(of_bill).collect();
    if let Some((from, price)) = record.first_payment_at.zip(record.price.as_ref())
        && payments.is_empty()
        && record.standing.usable_until > Some(from)
    {
        payments.extend(price.period_end(from).map(|until| payment(Some(price), from, until)));
    }
    if let Some(last) = last {
        // An adopted license knows only a time within its last payment.
        if let Some(own) = payments
            .iter_mut()
            .rfind(|it| it.from <= last.from)
            .filter(|it| it.from < last.from)
        {
            let until = own.until.clamp(last.from, last.until.max(last.from));
            *own = Payment { until, ..last };
        }
        payments.retain(|it| last.from <= it.from);
    }
    // The first ones have the first purchase, and the last ones the present billing day.
    if let Some(surplus) = payments.len().checked_sub(PAYMENTS_MAX) {
        payments.drain(PAYMENTS_MAX / 2..PAYMENTS_MAX / 2 + surplus);
    }
    payments
}

/// The payment of a price for a time. A part of the price's period is no whole month or year. An earlier price is not
/// fetched, so the invoice's period says what it was for.
fn payment(price: Option<&Price>, from: At, until: At) -> Payment {
    let whole = match price.map(|it| (&*it.interval, it.interval_count)) {
        Some(("year", _)) => PaidFor::Years,
        Some(("month", count)) if count.is_multiple_of(12) => PaidFor::Years,
        Some(("month", _)) => PaidFor::Months,
        Some(_) => PaidFor::Date,
        None if from.after(PaidFor::Years.length_min()) <= until => PaidFor::Years,
        None => PaidFor::Months,
    };
    let is_whole = from.after(whole.length_min()) <= until;
    Payment {
        paid_for: if is_whole { whole } else { PaidFor::Date },
        from,
        until: until.max(from),
    }
}
