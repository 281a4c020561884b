//! The mails and outgoing events of billing. They join the transaction that records their cause, so a crash neither
//! loses nor repeats one.

use licensing::catalogue::LicenseStatus;
use licensing::id::{CustomerId, LicenseId, PlanId};
use licensing::ledger::Ledger;
use licensing::time::{At, Span};
use serde_json::json;

use super::record::{LicenseSource, Record, Sale};
use super::wanted::State;
use super::{days, key};
use crate::documents::Transaction;
use crate::keyed_hash::LookupKey;
use crate::mail::{self, Mail, Notice};
use crate::sealed::Sealed;
use crate::webhooks::{self, Event, EventType};

/// How many days before a yearly renewal the customer is reminded.
const RENEWAL_DAYS: [u32; 3] = [3, 14, 30];

/// How long before the end of a trial it is announced, and how long afterwards it is still reported.
const TRIAL_NOTICE: Span = days(3);

/// The mail for a purchase. The license may be created in the same transaction; one that exists keeps its key.
pub(crate) fn key_mail(ledger: &Ledger, lookup: &LookupKey, sale: &Sale, plan: PlanId, customer: CustomerId) -> Mail {
    let key = key::first(lookup, ledger, sale.license, plan).filter(|_| ledger.license(sale.license).is_none());
    Mail {
        customer,
        license: sale.license,
        object: sale.name(),
        attempt: 0,
        notice: Notice::Key {
            key: key.map(|key| Sealed::new(lookup, key.reveal())),
        },
    }
}

/// Reports the change of a subscription that has a license.
pub(super) fn of_change(ledger: &Ledger, transaction: &mut Transaction, before: &Record, now: &Record) {
    let Some((license, customer)) = now.license.zip(now.customer) else {
        return;
    };
    // A license that was bought again does not end with its old subscription.
    let has_successor =
        || before.license.is_some() && Sale::of(ledger, license).is_some_and(|sale| sale.value.name() != now.id);
    for (kind, notice) in changes(before, now, ledger.at()) {
        // The record's revision guards against repeats. This only keeps two changes of one kind apart.
        let (object, attempt) = (now.id.clone(), ledger.seq().get());
        if let Some(notice) = notice.filter(|_| !has_successor()) {
            mail::queue(
                ledger,
                transaction,
                Mail {
                    customer,
                    license,
                    object: object.clone(),
                    attempt,
                    notice,
                },
            );
        }
        let data = json!({
            "subscription": now.id, "license": license.to_string(), "customer": customer.to_string(),
            "status": now.standing.status, "state": now.standing.state, "seats": now.standing.seats,
        });
        webhooks::queue(
            ledger,
            transaction,
            Event {
                kind,
                object,
                attempt,
                data,
            },
        );
    }
}

fn changes(before: &Record, now: &Record, at: At) -> Vec<(EventType, Option<Notice>)> {
    let ends_at = now.standing.usable_until.unwrap_or(at);
    let mut changes = Vec::new();
    if before.license.is_none() {
        changes.push((EventType::SubscriptionCreated, None));
    } else if (&before.standing, &before.price) != (&now.standing, &now.price) {
        changes.push((EventType::SubscriptionUpdated, None));
    }
    if before.failure != now.failure {
        changes.push((
            EventType::SubscriptionPaymentFailed,
            Some(Notice::PaymentFailed { usable_until: ends_at }),
        ));
    }
    if now.is_final() && !before.is_final() {
        // An immediate cancellation leaves the rest of the paid period.
        let has_time_left = before.cancel_at.is_none() && ends_at > at;
        let notice = if has_time_left {
            Notice::Cancelled { ends_at }
        } else {
            Notice::Ended
        };
        changes.push((EventType::SubscriptionEnded, Some(notice)));
    } else if now.cancel_at.is_some() && before.cancel_at.is_none() {
        changes.push((EventType::SubscriptionCancelled, Some(Notice::Cancelled { ends_at })));
    }
    changes
}

/// Queues the mail that is due for a license because of the date, unless it was queued before.
pub(super) fn reminder(ledger: &Ledger, license: LicenseId) -> Transaction {
    let mut transaction = Transaction::default();
    if let Some(mail) = due_reminder(ledger, license) {
        mail::queue(ledger, &mut transaction, mail);
    }
    transaction
}

fn due_reminder(ledger: &Ledger, id: LicenseId) -> Option<Mail> {
    let license = ledger
        .license(id)
        .filter(|license| license.status == LicenseStatus::Active)?;
    let (sale, now) = (Sale::of(ledger, id)?.value, ledger.at());
    let (attempt, notice) = match sale.source() {
        LicenseSource::Trial => trial_reminder(license.expires_at?, now)?,
        LicenseSource::Subscription => subscription_reminder(&Record::of_license(ledger, id)?, now)?,
        LicenseSource::Manual | LicenseSource::Free => return None,
    };
    Some(Mail {
        customer: license.customer,
        license: id,
        object: sale.name(),
        attempt,
        notice,
    })
}

fn trial_reminder(ends_at: At, now: At) -> Option<(u64, Notice)> {
    let notice = if now < ends_at {
        Notice::TrialEnding { ends_at }
    } else {
        Notice::Ended
    };
    (ends_at.ms().abs_diff(now.ms()) <= TRIAL_NOTICE.ms()).then_some((ends_at.ms(), notice))
}

fn subscription_reminder(record: &Record, now: At) -> Option<(u64, Notice)> {
    let renews_at = record.period_end.filter(|end| *end > now)?;
    match record.standing.state {
        State::Trial => trial_reminder(renews_at, now),
        State::Active if record.price.as_ref()?.interval == "year" => {
            let before = RENEWAL_DAYS
                .map(days)
                .into_iter()
                .find(|before| renews_at.since(now) <= *before)?;
            Some((
                renews_at.ms().saturating_sub(before.ms()),
                Notice::Renewal { renews_at },
            ))
        }
        _ => None,
    }
}
