//! Notifies customers whose users are often refused because every seat is in use, at most once per license and week.

use std::collections::BTreeSet;
use std::ops::Range;
use std::time::Duration;

use anyhow::Result;
use ledger::Ledger;
use ledger::audit::{AuditEvent, AuditLeaf, Topic};
use ledger::id::{HolderKey, LicenseId};
use ledger::outcome::Rejection;
use ledger::time::{At, Hour};
use storage::checkpoint::Order;
use usher_node::documents::Transaction;
use usher_node::outbox::Worker;

use super::kind::Kind;
use super::message::is_queued;
use super::notice::{Mail, Notice, queue};
use super::template::Template;

/// The pause between two scans of the newest refusals.
const PAUSE: Duration = Duration::from_secs(5);

/// The number of refusals in a week that causes a mail. The attempts of one holder in one hour count once.
const REFUSALS_MIN: usize = 5;

/// The limits for one scan. A license that a scan misses is found at its next refusal.
const RECORDS_MAX: usize = 1_000;
const LICENSES_MAX: usize = 20;

const DAY_MS: u64 = 86_400_000;

/// Runs as long as the server.
pub async fn run(worker: Worker) {
    let has_news =
        |ledger: &Ledger, read_to| ledger.audit_size() > read_to && !Template::of(ledger, Kind::LicenseFull).disabled;
    let mut read_to = 0;
    loop {
        if worker.leads_after(PAUSE).await && worker.cluster.ledger(|ledger| has_news(ledger, read_to)) {
            match look(&worker, read_to).await {
                Ok(end) => read_to = end,
                Err(error) => tracing::warn!(%error, "could not check for full licenses"),
            }
        }
    }
}

/// Checks the licenses with refusals from this index of the audit log on, and returns the next index.
async fn look(worker: &Worker, from: u64) -> Result<u64> {
    let (monday, end) = (monday(worker.now()), worker.cluster.history().audit_kept().await?.end);
    let recent = refusals(worker, Topic::Refusals, from..end, monday).await?;
    let mut licenses: BTreeSet<_> = recent.into_iter().map(|(license, ..)| license).collect();
    licenses.retain(|id| {
        !worker
            .cluster
            .ledger(|ledger| is_queued(ledger, Kind::LicenseFull, &id.to_string(), monday.ms()))
    });
    let mut transaction = Transaction::default();
    for license in licenses.into_iter().take(LICENSES_MAX) {
        if refusals(worker, Topic::RefusalsOf(license), 0..end, monday)
            .await?
            .len()
            >= REFUSALS_MIN
        {
            worker
                .cluster
                .ledger(|ledger| notify(ledger, &mut transaction, license, monday));
        }
    }
    worker.commit(transaction).await?;
    Ok(end)
}

fn notify(ledger: &Ledger, transaction: &mut Transaction, license: LicenseId, monday: At) {
    if let Some(customer) = ledger.license(license).map(|license| license.customer) {
        let mail = Mail {
            customer,
            license,
            object: license.to_string(),
            attempt: monday.ms(),
            notice: Notice::LicenseFull,
        };
        queue(ledger, transaction, mail);
    }
}

async fn refusals(
    worker: &Worker,
    topic: Topic,
    range: Range<u64>,
    since: At,
) -> Result<BTreeSet<(LicenseId, Option<HolderKey>, Hour)>> {
    let history = worker.cluster.history();
    let mut found = BTreeSet::new();
    for record in history
        .audit_about(vec![topic], range, Order::NewestFirst, RECORDS_MAX)
        .await?
    {
        let (leaf, _) = AuditLeaf::decode(&record.leaf)?.into_parts();
        if let AuditEvent::Refused {
            license: Some(license),
            holder,
            rejection: Rejection::SeatLimitReached { .. },
            ..
        } = leaf.event
            && leaf.at >= since
        {
            found.insert((license, holder, Hour::of(leaf.at)));
        }
    }
    Ok(found)
}

/// The start of the week in UTC. Day 0 was a Thursday.
pub(super) fn monday(at: At) -> At {
    let day = at.ms() / DAY_MS;
    At::from_ms(day.saturating_sub((day + 3) % 7) * DAY_MS)
}
