//! Reminds customers before the end of a license that was created by hand or imported. Billing covers the others.
//! Also queues the mail that a license is now on its free plan, for licenses of every seller.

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

/// A license that ended earlier than this gets its free plan without a mail.
const FALL_RECENT: Span = Span::from_secs(3 * 86_400);

/// The number of licenses that are read while the ledger is locked once.
const LICENSES_PER_LOCK: usize = 1_000;

/// Runs as long as the server. For reminders, it reads all licenses once an hour, and when they are switched on.
pub async fn run((worker, is_manual): (Worker, IsManual)) {
    let wanted = |ledger: &Ledger| {
        let template = Template::of(ledger, Kind::Ending);
        (!template.disabled && accepts_bulk(ledger)).then(|| (Hour::of(ledger.at()), template.version))
    };
    let reminder =
        |ledger: &Ledger, license: &License| due(license, ledger.at()).filter(|_| is_manual(ledger, license.id));
    let has_falls = |ledger: &Ledger| ledger.falls().filter(|_| accepts_bulk(ledger));
    tokio::join!(
        in_rounds(&worker, wanted, reminder),
        in_rounds(&worker, has_falls, fall)
    );
}

/// Queues the mails that are due, whenever `wanted` names another round.
async fn in_rounds<R: Copy + PartialEq>(
    worker: &Worker,
    wanted: impl Fn(&Ledger) -> Option<R> + Copy,
    due: impl Fn(&Ledger, &License) -> Option<Mail> + Copy,
) {
    let (mut done, mut begun, mut after) = (None, None, None);
    loop {
        if worker.leads_after(PAUSE).await
            && let Some(round) = worker.cluster.ledger(wanted).filter(|round| done != Some(*round))
        {
            // A round that begins meanwhile must also read the licenses that this one has passed.
            begun.get_or_insert(round);
            match remind(worker, due, after).await {
                Ok(None) => (done, after) = (begun.take(), None),
                Ok(last) => after = last,
                Err(error) => tracing::warn!(%error, "could not queue reminders"),
            }
        }
    }
}

/// Queues one transaction of reminders, and returns the license after which to continue.
async fn remind(
    worker: &Worker,
    due: impl Fn(&Ledger, &License) -> Option<Mail>,
    mut after: Option<LicenseId>,
) -> Result<Option<LicenseId>, CommitError> {
    let mut transaction = Transaction::default();
    loop {
        after = worker.cluster.ledger(|ledger| {
            for (nth, license) in (1..).zip(ledger.licenses(after)) {
                if let Some(mail) = due(ledger, license) {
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

/// Returns the mail for a license that has just fallen back. After a refund, the mail about the refund says so.
fn fall(ledger: &Ledger, license: &License) -> Option<Mail> {
    ledger.fallen_back(license.id)?;
    let statements = ledger.statements(license);
    let is_recent = ledger.at().since(statements.works_until()) <= FALL_RECENT;
    let is_in_use = license.status == LicenseStatus::Active && !ledger.is_unused(license.id);
    (is_recent && is_in_use && !statements.sale.is_returned).then(|| Mail {
        customer: license.customer,
        license: license.id,
        object: license.id.to_string(),
        attempt: statements.end().ms(),
        notice: Notice::Ended,
    })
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
