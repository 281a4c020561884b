//! The short state of a subscription, which is shown wherever its license is.

use licensing::catalogue::{License, LicenseStatus};
use licensing::ledger::Ledger;
use licensing::time::{At, Span};
use usher_api::Timestamp;
use usher_api::license_billing::{BillingState, BillingSummary};

use crate::days;
use crate::record::Record;
use crate::wanted::State;

/// How long after its date a renewal is still expected. Stripe charges about an hour after a period begins.
const RENEWAL_LATE_MAX: Span = days(3);

/// The subscription that a license follows.
pub fn of(ledger: &Ledger, license: &License) -> Option<BillingSummary> {
    let record = Record::of_license(ledger, license.id)?;
    let is_revoked = matches!(license.status, LicenseStatus::Revoked { .. });
    let renews_at = renewal(&record, license.expires_at, ledger.at()).filter(|_| !is_revoked);
    let state = match record.standing.state {
        _ if record.is_final() => BillingState::Ended,
        _ if renews_at.is_some() => BillingState::Renews,
        State::InvoiceOpen => BillingState::InvoiceOpen,
        State::PaymentFailed | State::Unpaid => BillingState::PaymentFailed,
        State::Canceling => BillingState::Canceling,
        _ => BillingState::Other,
    };
    Some(BillingSummary {
        state,
        renews_at: renews_at.map(Timestamp),
    })
}

/// When the next payment is due, if it is expected before the license's `end`, which a person may have moved.
fn renewal(record: &Record, end: Option<At>, now: At) -> Option<At> {
    let due = match record.standing.state {
        // Not the period's end: Stripe begins the next period before it is paid.
        State::Active => record.settled_until()?,
        State::Trial => record.period_end?,
        _ => return None,
    };
    let is_expected = now.since(due) <= RENEWAL_LATE_MAX && end.is_none_or(|end| due.max(now) < end);
    (is_expected && !record.is_final()).then_some(due)
}
