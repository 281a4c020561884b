//! Reads what the audit log says about the units and the queue of a license.

use std::collections::BTreeSet;

use ledger::Ledger;
use ledger::audit::{AuditEvent, LeafV1, Topic};
use ledger::command::Command;
use ledger::id::{LicenseId, PlanId};
use ledger::seat::held_for;
use ledger::sharing::Counter;
use ledger::time::{At, Span};
use storage::checkpoint::StateFile;
use usher_analytics::history::{History, Period};
use usher_analytics::shared::Sharing;
use usher_analytics::shared::amounts::{AmountChanges, Amounts};
use usher_analytics::shared::chargeback::By;
use usher_api::Api;
use usher_api::http::problem::ApiError;

use super::cache::RECORD_BYTES;
use super::period_records::{Bounds, live, scan_changes, too_large, too_many};
use super::scan::{scan_while, visit_grants};
use super::unconfirmed;

/// Reads the unit charges, waits and shortfalls in the period of `history`. `ends_now` says whether that period reaches
/// the present. `names` lists what a chargeback will group by.
pub(crate) async fn read(
    api: &Api,
    license: LicenseId,
    history: &History,
    ends_now: bool,
    names: &[By],
) -> Result<Sharing, ApiError> {
    let look = |ledger: &Ledger| {
        (
            ledger.audit_size(),
            ledger.tickets_of(license).cloned().collect::<Vec<_>>(),
        )
    };
    let (period, (size, tickets)) = (history.period, api.cluster().ledger(look));
    let last = At::from_ms(period.to.ms().saturating_sub(1));
    let amounts = unit_amounts(api, license, ends_now.then_some(last)).await?;
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let mut sharing = Sharing::new(amounts, names);
    let spare = api.metrics().memory().spare_for_read();
    let left = spare.saturating_sub((history.opening.len() + history.events.len()) as u64 * RECORD_BYTES);
    let bounds = Bounds::within_bytes(spare);
    let opening: Vec<_> = history.opening.iter().map(|held| held.no).collect();
    for part in opening.chunks(1_000) {
        visit_grants(file, part, |leaf| sharing.take_earlier(leaf)).await?;
        if sharing.bytes() > left {
            return Err(too_large());
        }
    }

    let start = file.audit_index_at(period.from).await.map_err(ApiError::internal)?;
    let end = file
        .audit_index_at(period.to)
        .await
        .map_err(ApiError::internal)?
        .min(size);
    let topics = vec![Topic::Sharing(license), Topic::RefusalsOf(license)];
    let (within, later) = (start.min(end)..end, vec![Topic::Sharing(license)]);
    let take = |_, leaf: &LeafV1| {
        sharing.take(leaf);
        sharing.bytes() <= left
    };
    let has_period = scan_while(file, topics, within, bounds.within, take).await?
        && (names.is_empty() || add_expiries(api, license, period, &mut sharing, bounds.later, left).await?);
    let take = |_, leaf: &LeafV1| {
        sharing.take_later(leaf, period.to);
        sharing.bytes() <= left
    };
    let has_later = has_period && scan_while(file, later, end..size, bounds.later, take).await?;
    if sharing.bytes() > left {
        return Err(too_large());
    } else if !has_period {
        return Err(too_many("from", bounds.within, "in the period"));
    } else if !has_later {
        return Err(too_many("to", bounds.later, "since then"));
    }
    for ticket in &tickets {
        sharing.take_ticket(ticket, period.to);
    }
    Ok(sharing)
}

/// The amounts of a license's units over time. The current amounts count from `current_from` at the latest, because a
/// site's grant changes amounts without an audit record.
pub(crate) async fn unit_amounts(api: &Api, license: LicenseId, current_from: Option<At>) -> Result<Amounts, ApiError> {
    let look = |ledger: &Ledger| {
        (
            ledger.at(),
            ledger.audit_size(),
            ledger.amounts(license).collect::<Vec<_>>(),
        )
    };
    let (now, size, current) = api.cluster().ledger(look);
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let mut amounts = amounts(file, license, size, now).await?;
    for (counter, amount) in &current {
        if let Counter::Unit(unit) = counter {
            amounts.set(unit, current_from.unwrap_or(now), *amount);
        }
    }
    Ok(amounts)
}

/// Adds the last heartbeats of the sessions that fell silent in a period. Returns false if there are more than
/// `records_max` records to read, or if they need more than `bytes_max`.
async fn add_expiries(
    api: &Api,
    license: LicenseId,
    period: Period,
    sharing: &mut Sharing,
    records_max: usize,
    bytes_max: u64,
) -> Result<bool, ApiError> {
    let look = |ledger: &Ledger| {
        // The audit log has no heartbeats, so their times follow from the plan's current terms.
        let plan = ledger.license(license).and_then(|license| ledger.plan(license.plan));
        let silence = plan.map_or(Span::default(), |plan| held_for(&plan.terms));
        (silence, live(ledger, license))
    };
    let (silence, live) = api.cluster().ledger(look);
    let waiting = unconfirmed::waiting(api, &live).await;
    let unconfirmed = unconfirmed::with_ended(api, license, period.from, waiting).await?;
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let index_at = async |at| file.audit_index_at(at).await.map_err(ApiError::internal);
    let records = index_at(period.from).await?..index_at(period.to.after(silence)).await?;
    let take = |_, leaf: &LeafV1| {
        sharing.take_expiry(leaf, silence);
        sharing.bytes() <= bytes_max
    };
    if !scan_while(file, vec![Topic::Seats(license)], records, records_max, take).await? {
        return Ok(false);
    }
    for (no, until) in unconfirmed {
        sharing.expire(no, until, silence);
    }
    visit_grants(file, &sharing.expired_sessions(), |leaf| sharing.take_loan(leaf)).await?;
    Ok(true)
}

async fn amounts(file: &StateFile, license: LicenseId, audit_size: u64, now: At) -> Result<Amounts, ApiError> {
    let mut topics = BTreeSet::from([Topic::License(license)]);
    let note_plan = |_, leaf: &LeafV1| {
        if let AuditEvent::Changed { command } = &leaf.event {
            topics.extend(plan(command).map(Topic::Plan));
        }
    };
    scan_changes(file, vec![Topic::License(license)], audit_size, note_plan).await?;
    let mut changes = AmountChanges::default();
    scan_changes(file, Vec::from_iter(topics), audit_size, |_, leaf| changes.take(leaf)).await?;
    Ok(changes.until(now))
}

pub(crate) fn plan(command: &Command) -> Option<PlanId> {
    match command {
        Command::CreateLicense(create) => Some(create.plan),
        Command::UpdateLicense(update) => update.plan,
        _ => None,
    }
}
