//! Notifies customers that a meter is running low or is used up, at most once for each such audit record.
//!
//! A daily meter can run out every day. So it causes a mail only when it is used up, and at most one in a week.

use std::time::Duration;

use anyhow::Result;
use ledger::Ledger;
use ledger::audit::{AuditEvent, AuditLeaf, LeafV1, Topic};
use ledger::catalogue::LicenseStatus;
use ledger::id::LicenseId;
use ledger::meter::{Balance, MeterEvent, Period};
use ledger::time::At;
use storage::checkpoint::Order;
use usher_api::counting::grouped;
use usher_api::{Timestamp, time_zone};
use usher_node::documents::Transaction;
use usher_node::outbox::Worker;

use super::license_full::monday;
use super::notice::{Mail, Notice, queue_with_cause};
use super::render::date_text;

const PAUSE: Duration = Duration::from_secs(1);

/// A new leader reads the records of this time again. The outbox recognises the mails that it already has.
const REREAD_MS: u64 = 3_600_000;

const RECORDS_AT_ONCE: usize = 1_000;

/// Whether a top-up of this meter can be bought for a license.
pub type SellsTopUps = fn(&Ledger, LicenseId, &str) -> bool;

/// Runs as long as the server.
pub async fn run((worker, sells_top_ups): (Worker, SellsTopUps)) {
    let has_meters = |ledger: &Ledger| {
        ledger
            .plans(None)
            .any(|it| !ledger.plan_settings(it.id).meters.is_empty())
    };
    let mut read_to = None;
    loop {
        if !worker.leads_after(PAUSE).await {
            read_to = None;
            continue;
        }
        let news = |ledger: &Ledger| {
            let size = ledger.audit_size();
            (size, read_to != Some(size) && has_meters(ledger))
        };
        match worker.cluster.ledger(news) {
            (size, false) => read_to = Some(size),
            (_, true) => match look(&worker, sells_top_ups, read_to).await {
                Ok(end) => read_to = Some(end),
                Err(error) => tracing::warn!(%error, "could not check for meters that run low"),
            },
        }
    }
}

/// Queues the mails for the records from this index on, and returns the next index.
async fn look(worker: &Worker, sells_top_ups: SellsTopUps, from: Option<u64>) -> Result<u64> {
    let history = worker.cluster.history();
    let recently = At::from_ms(worker.now().ms().saturating_sub(REREAD_MS));
    let mut next = match from {
        Some(from) => from,
        None => history.audit_index_at(recently).await?,
    };
    // A node that has installed a snapshot can lack records, and possibly no node has them.
    next = history.audit_gaps().iter().fold(next, |next, gap| next.max(gap.end));
    let (end, mut transaction) = (history.audit_kept().await?.end, Transaction::default());
    loop {
        let records = history.audit_about(vec![Topic::LowMeters], next..end, Order::OldestFirst, RECORDS_AT_ONCE);
        let records = records.await?;
        for record in &records {
            let (leaf, _) = AuditLeaf::decode(&record.leaf)?.into_parts();
            worker
                .cluster
                .ledger(|ledger| notify(ledger, &mut transaction, sells_top_ups, &leaf));
            worker.commit_if_full(&mut transaction).await?;
            next = record.index + 1;
        }
        if records.len() < RECORDS_AT_ONCE {
            worker.commit(transaction).await?;
            return Ok(end.max(next));
        }
    }
}

/// Queues the mail for a record, unless a top-up, a reset, more use or the license's end has made it untrue.
fn notify(ledger: &Ledger, transaction: &mut Transaction, sells_top_ups: SellsTopUps, leaf: &LeafV1) -> Option<bool> {
    let AuditEvent::Meter {
        license,
        balance: then,
        event: MeterEvent::Reached { percent },
    } = &leaf.event
    else {
        return None;
    };
    let (license, meter, is_used_up) = (ledger.license(*license)?, &then.meter, *percent == 100);
    let (account, now) = (
        ledger.meter_account(ledger.counted_under(license.id), meter)?,
        ledger.balance(license.id, meter)?,
    );
    let ends_at = ledger.usable_until(license).unwrap_or(At::MAX);
    let is_true = (account.announced, now.from, now.allowance) == (*percent, then.from, then.allowance);
    if !is_true || license.status != LicenseStatus::Active || ends_at <= ledger.at() {
        return None;
    }
    let mail = Mail {
        customer: license.customer,
        license: license.id,
        object: format!("{} {meter}", license.id),
        attempt: match account.period {
            Period::Day => is_used_up.then(|| monday(leaf.at).ms())?,
            _ => leaf.seq.get(),
        },
        notice: Notice::Meter {
            name: meter.to_string(),
            is_used_up,
        },
    };
    let awaits_renewal = ledger.awaits_renewal(license.id, meter);
    let mut details = format!("{}\n\n{}", figures(&now), renewal(ledger, &now, awaits_renewal));
    if sells_top_ups(ledger, license.id, meter) {
        details += " You can buy a top-up on the page of your license.";
    }
    Some(queue_with_cause(ledger, transaction, mail, Some(details)))
}

/// What is left, and what happens beyond that.
fn figures(balance: &Balance) -> String {
    let line = |name, amount| match amount {
        0 => String::new(),
        amount => format!("\n{name}: {}", grouped(amount)),
    };
    let (overage, held) = (
        line("Overage", balance.overage),
        line("Held by applications", balance.held),
    );
    let beyond = match balance.overage_left {
        Some(0) => "is refused".to_owned(),
        Some(left) => format!("counts as overage, up to {} more", grouped(left)),
        None => "counts as overage".to_owned(),
    };
    let (used, left) = (grouped(balance.used), grouped(balance.left.unwrap_or(0)));
    format!("Used: {used}{overage}\nLeft: {left}{held}\n\nUse beyond that {beyond}.")
}

fn renewal(ledger: &Ledger, balance: &Balance, awaits_renewal: bool) -> String {
    let (until, allowance) = match (balance.until, balance.allowance) {
        (Some(until), Some(allowance @ 1..)) => (until, grouped(allowance)),
        (None, Some(allowance @ 1..)) if awaits_renewal => {
            return format!(
                "The next allowance of {} comes with the license's renewal.",
                grouped(allowance)
            );
        }
        _ => return "Nothing is added automatically.".to_owned(),
    };
    let zone = time_zone::of(ledger);
    let time = jiff::Timestamp::from(Timestamp(until)).to_zoned_datetime(zone.clone());
    let (date, time) = (date_text(until, &zone), time.strftime("%H:%M %Z"));
    let condition = if awaits_renewal {
        ", if the license continues"
    } else {
        ""
    };
    format!("The allowance of {allowance} is renewed on {date} at {time}{condition}.")
}
