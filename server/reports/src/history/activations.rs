//! Counts the activations of a license on each day in UTC, from the audit log.

use ledger::Ledger;
use ledger::audit::{AuditEvent, AuditLeaf, Topic};
use ledger::id::LicenseId;
use ledger::time::At;
use storage::checkpoint::Order;
use trust::ActivationDay;
use usher_analytics::DAY_MS;
use usher_api::Api;
use usher_api::http::problem::ApiError;

const RECORDS_AT_ONCE: usize = 1_000;
const RECORDS_MAX: usize = 2_000_000;

/// Returns the time from which the records of a license are complete.
pub(crate) fn kept_from(ledger: &Ledger, license: LicenseId) -> At {
    let erased = usher_node::personal::erased_at(ledger, license).unwrap_or_default();
    ledger.kept_from().sessions.max(erased)
}

/// Returns the counts for each day that a period touches, in order. `visit` is called for each start or end of an
/// activation, with its time and whether it is a start.
pub(crate) async fn days(
    api: &Api,
    license: LicenseId,
    (from, to): (At, At),
    mut visit: impl FnMut(At, bool),
) -> Result<Vec<ActivationDay>, ApiError> {
    let (kept_from, size, in_use) = api.cluster().ledger(|ledger| {
        let in_use = ledger
            .activation_terms_of(license)
            .map_or(0, |_| ledger.seats_in_use(license));
        (kept_from(ledger, license), ledger.audit_size(), in_use)
    });
    let numbers = from.max(kept_from).ms() / DAY_MS..=to.ms() / DAY_MS;
    // For each day: the new activations, the ended ones, and the number in use before the day's first change.
    let mut days: Vec<(u32, u32, Option<u32>)> = numbers.clone().map(|_| (0, 0, None)).collect();
    let (mut after_period, mut read) = (None, 0);
    let history = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let start = history.audit_index_at(At::from_ms(numbers.start() * DAY_MS)).await;
    let mut next = start.map_err(ApiError::internal)?;
    while after_period.is_none() {
        let topics = vec![Topic::Activations(license)];
        let records = history
            .audit_about(topics, next..size.max(next), Order::OldestFirst, RECORDS_AT_ONCE)
            .await;
        let records = records.map_err(ApiError::internal)?;
        read += records.len();
        if read > RECORDS_MAX {
            return Err(ApiError::field(
                "from",
                "the period has too many records; choose a shorter one",
            ));
        }
        for record in &records {
            next = record.index + 1;
            let (leaf, _) = AuditLeaf::decode(&record.leaf)
                .map_err(ApiError::internal)?
                .into_parts();
            let (is_new, before) = match leaf.event {
                AuditEvent::Activated { in_use, .. } => (true, in_use.saturating_sub(1)),
                AuditEvent::Deactivated { in_use, .. } => (false, in_use + 1),
                _ => continue,
            };
            let place = (leaf.at.ms() / DAY_MS).saturating_sub(*numbers.start());
            let Some((activated, deactivated, first)) = days.get_mut(usize::try_from(place).unwrap_or(usize::MAX))
            else {
                after_period = Some(before);
                break;
            };
            visit(leaf.at, is_new);
            *if is_new { activated } else { deactivated } += 1;
            first.get_or_insert(before);
        }
        if records.len() < RECORDS_AT_ONCE {
            break;
        }
    }
    let mut at_end = after_period.unwrap_or(in_use);
    let newest_first = numbers
        .rev()
        .zip(days.into_iter().rev())
        .map(|(number, (activated, deactivated, first))| {
            let in_use = at_end;
            at_end = first.unwrap_or(at_end);
            ActivationDay {
                day: u32::try_from(number).unwrap_or(u32::MAX),
                activated,
                deactivated,
                in_use,
            }
        });
    let mut days: Vec<_> = newest_first.collect();
    days.reverse();
    Ok(days)
}
