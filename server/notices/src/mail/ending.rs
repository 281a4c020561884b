//! Reminds customers before the end of a license that was created by hand or imported. Billing covers the others.

use std::time::Duration;

use ledger::Ledger;
use ledger::catalogue::{License, LicenseStatus};
use ledger::id::LicenseId;
use ledger::time::{At, Hour, Span};
use usher_node::documents::{CommitError, Transaction};
use usher_node::outbox::Worker;

use super::kind::Kind;
use super::message::accepts_bulk;
use super::notice::{Mail, Notice, queue};
use super::template::Template;

/// A function that returns whether a license has no subscription and is not a trial.
pub type IsManual = fn(&Ledger, LicenseId) -> bool;

const PAUSE: Duration = Duration::from_secs(1);

/// How many days before the end a customer is reminded.
const DAYS_BEFORE: [u64; 2] = [7, 30];

/// The number of licenses that are read while the ledger is locked once.
const LICENSES_PER_LOCK: usize = 1_000;

/// Runs as long as the server. It reads all licenses once an hour, and when the reminder is switched on.
pub async fn run((worker, is_manual): (Worker, IsManual)) {
    let wanted = |ledger: &Ledger| {
        let template = Template::of(ledger, Kind::Ending);
        (!template.disabled && accepts_bulk(ledger)).then(|| (Hour::of(ledger.at()), template.version))
    };
    let (mut done, mut after) = (None, None);
    loop {
        if worker.leads_after(PAUSE).await
            && let Some(round) = worker.cluster.ledger(wanted).filter(|round| done != Some(*round))
        {
            match remind(&worker, is_manual, after).await {
                Ok(None) => (done, after) = (Some(round), None),
                Ok(last) => after = last,
                Err(error) => tracing::warn!(%error, "could not queue reminders"),
            }
        }
    }
}

/// Queues one transaction of reminders, and returns the license after which to continue.
async fn remind(
    worker: &Worker,
    is_manual: IsManual,
    mut after: Option<LicenseId>,
) -> Result<Option<LicenseId>, CommitError> {
    let mut transaction = Transaction::default();
    loop {
        after = worker.cluster.ledger(|ledger| {
            for (nth, license) in (1..).zip(ledger.licenses(after)) {
                if let Some(mail) = due(license, ledger.at()).filter(|_| is_manual(ledger, license.id)) {
                    queue(ledger, &mut transaction, mail);
                }
                if nth == LICENSES_PER_LOCK || transaction.is_half_full() {
                    return Some(license.id);
                }
            }
            None
        });
        if after.is_none() || transaction.is_half_full() {
            return worker.commit(transaction).await.map(|()| after);
        }
        tokio::task::yield_now().await;
    }
}

/// Returns the reminder that is due for a license, if any. A reminder that would fall before the license's start is
/// skipped, so that a short license does not begin with a reminder.
fn due(license: &License, now: At) -> Option<Mail> {
    let ends_at = license
        .expires_at
        .filter(|end| now < *end && license.status == LicenseStatus::Active)?;
    let days = DAYS_BEFORE.map(|days| ends_at.ms().saturating_sub(Span::from_secs(days * 86_400).ms()));
    let day = days.into_iter().find(|day| *day <= now.ms())?;
    (license.starts_at.ms() < day).then(|| Mail {
        customer: license.customer,
        license: license.id,
        object: license.id.to_string(),
        attempt: day,
        notice: Notice::Ending { ends_at },
    })
}
