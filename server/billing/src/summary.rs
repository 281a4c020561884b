//! The short state of a subscription, which is shown wherever its license is.

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::document::DocumentKey;
use ledger::id::LicenseId;
use ledger::time::{At, Span};
use usher_api::Timestamp;
use usher_api::license_billing::{BillingLookup, BillingState, BillingSummary, Concerned};
use usher_node::documents::{self, Document};

use crate::days;
use crate::record::{Record, Sale};
use crate::wanted::State;

/// How long after its date a renewal is still expected. Stripe charges about an hour after a period begins.
const RENEWAL_LATE_MAX: Span = days(3);

/// The functions through which lower crates read the state of subscriptions.
pub const LOOKUP: BillingLookup = BillingLookup {
    of,
    changes_at,
    concerned,
};

fn of(ledger: &Ledger, license: &License) -> Option<BillingSummary> {
    let record = Record::of_license(ledger, license.id)?;
    let is_revoked = license.is_revoked();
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

fn changes_at(ledger: &Ledger, license: &License) -> Option<At> {
    let Timestamp(due) = of(ledger, license)?.renews_at?;
    Some(expected_until(due, license.expires_at))
}

/// Returns until when a renewal is expected: until it is `RENEWAL_LATE_MAX` overdue, or until the license ends.
fn expected_until(due: At, end: Option<At>) -> At {
    let too_late = due.after(RENEWAL_LATE_MAX).after(Span::from_ms(1));
    end.map_or(too_late, |end| end.min(too_late))
}

fn concerned(ledger: &Ledger, key: DocumentKey) -> Concerned {
    if key.collection == Sale::COLLECTION {
        return Concerned::One(LicenseId::from_bytes(*key.id.as_bytes()));
    }
    if key.collection != Record::COLLECTION {
        return Concerned::None;
    }
    documents::get::<Record>(ledger, key.id).map_or(Concerned::Any, |record| {
        record.value.license.map_or(Concerned::None, Concerned::One)
    })
}

/// When the next payment is due, if it is expected before the license's `end`, which a person may have moved.
fn renewal(record: &Record, end: Option<At>, now: At) -> Option<At> {
    let due = match record.standing.state {
        // The period's end would be wrong here: Stripe begins the next period before it is paid.
        State::Active => record.settled_until()?,
        State::Trial => record.period_end?,
        _ => return None,
    };
    let is_expected = due.max(now) < expected_until(due, end);
    (is_expected && !record.is_final()).then_some(due)
}
