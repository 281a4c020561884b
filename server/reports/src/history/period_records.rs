//! Reads the records of a license in a period, and the sessions at its start.
//!
//! A session from before the period may end after it. The records after the period are therefore read too, but only the
//! ends of such sessions are kept.

use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::audit::{AuditEvent, LeafV1, Topic};
use ledger::id::{LicenseId, SessionNo};
use storage::checkpoint::StateFile;
use usher_analytics::history::{Event, Held, History, Period, granted_before, open_before};
use usher_api::http::problem::ApiError;

use super::cache::{RECORDS_MAX, records_within};
use super::scan::{scan, scan_while, visit_grants};

/// The maximum numbers of records to read.
#[derive(Debug, Clone, Copy)]
pub(super) struct Bounds {
    /// The maximum within the period.
    pub(super) within: usize,
    /// The maximum after the period.
    pub(super) later: usize,
}

impl Bounds {
    /// Returns the bounds for a read that may use this much memory. Records after the period are read but not kept, so
    /// more of them are allowed.
    pub(super) fn within_bytes(bytes: u64) -> Self {
        Self {
            within: records_within(bytes),
            later: 10 * RECORDS_MAX,
        }
    }
}

pub(super) struct PeriodRecords {
    /// The events of seats and refusals, each with the index of its record.
    pub(super) events: Vec<(u64, Event)>,
    /// The sessions that held seats at the start.
    pub(super) opening: Vec<Held>,
}

impl PeriodRecords {
    /// `live` are the sessions that held seats when the audit log had `audit_size` records.
    pub(super) async fn read(
        file: &StateFile,
        license: LicenseId,
        period: Period,
        (audit_size, live): (u64, &[Held]),
        bounds: Bounds,
    ) -> Result<Self, ApiError> {
        let start = file.audit_index_at(period.from).await.map_err(ApiError::internal)?;
        let end = file.audit_index_at(period.to).await.map_err(ApiError::internal)?;
        let end = end.min(audit_size);
        let (mut events, mut earlier, mut ends) = (Vec::new(), Earlier::default(), Vec::new());

        let topics = vec![Topic::Seats(license), Topic::RefusalsOf(license)];
        let keep = |index, leaf: &LeafV1| events.extend(History::event(leaf).map(|event| (index, event)));
        if !scan(file, topics, start.min(end)..end, bounds.within, keep).await? {
            return Err(too_many("from", bounds.within, "in the period"));
        }
        let own = events.iter().map(|(_, event)| *event);
        ends.extend(own.filter(|event| earlier.is_ended_by(event)));

        let keep = |_, leaf: &LeafV1| {
            ends.extend(History::event(leaf).filter(|event| earlier.is_ended_by(event)));
            ends.len() <= bounds.within.max(1_000)
        };
        if !scan_while(file, vec![Topic::Seats(license)], end..audit_size, bounds.later, keep).await? {
            return Err(too_many("to", bounds.later, "since then"));
        }
        let live: Vec<Held> = live.iter().copied().filter(|held| earlier.includes(held.no)).collect();
        let opening = opening(file, &ends, live).await?;
        Ok(Self { events, opening })
    }
}

/// Returns the live sessions of a license. Only the index is read, because there may be many and the ledger is locked.
pub(super) fn live(ledger: &Ledger, license: LicenseId) -> Vec<Held> {
    let held = |(holder, no)| Held {
        no,
        holder,
        since: None,
    };
    ledger.session_numbers_of(license, None).map(held).collect()
}

pub(super) fn too_many(field: &str, max: usize, when: &str) -> ApiError {
    let problem = format!("more than {max} records for this license {when}; choose a later time");
    ApiError::field(field, problem)
}

/// The error for a statistic that does not fit into the memory which the node can spare.
pub(crate) fn too_large() -> ApiError {
    let problem = "this period has more sessions and names than the server has memory to report on; choose a shorter one, or have the operator give the node more memory";
    ApiError::field("from", problem)
}

/// Identifies the sessions from before a period. Sessions are numbered in order, so these are all sessions with a lower
/// number than the first one granted since the period's start.
#[derive(Default)]
struct Earlier {
    first_since: Option<SessionNo>,
}

impl Earlier {
    fn includes(&self, no: SessionNo) -> bool {
        self.first_since.is_none_or(|first| no < first)
    }

    /// Whether an event ends a session from before the period. This must be called for each event since the start of
    /// the period, in order.
    fn is_ended_by(&mut self, event: &Event) -> bool {
        self.first_since = self.first_since.or(event.granted());
        event.ended().is_some_and(|no| self.includes(no))
    }
}

/// Returns the sessions that held seats just before the first event in `since`. `since` must contain all seat events of
/// the license from then on. A session that was granted later may be left out, as long as it is missing from both
/// `since` and `live`.
pub(super) async fn opening(
    file: &StateFile,
    since: &[Event],
    live: impl IntoIterator<Item = Held>,
) -> Result<Vec<Held>, ApiError> {
    let mut grants: BTreeMap<SessionNo, Held> = BTreeMap::new();
    let keep = |leaf: &LeafV1| {
        if let AuditEvent::Granted { no, holder, .. } = leaf.event {
            let since = Some(leaf.at);
            grants.insert(no, Held { no, holder, since });
        }
    };
    visit_grants(file, &granted_before(since), keep).await?;
    Ok(open_before(since, live, |no| grants.get(&no).copied()))
}

/// Visits all records about some topics that are not sessions or refusals.
pub(crate) async fn scan_changes(
    file: &StateFile,
    topics: Vec<Topic>,
    audit_size: u64,
    visit: impl FnMut(u64, &LeafV1),
) -> Result<(), ApiError> {
    if scan(file, topics, 0..audit_size, RECORDS_MAX, visit).await? {
        return Ok(());
    }
    Err(too_many("from", RECORDS_MAX, "since then"))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ledger::catalogue::{CreateCustomer, CreateLicense, CreatePlan, CreateProduct};
    use ledger::command::{Command, Entry, Proposal};
    use ledger::id::{CustomerId, FingerprintHash, HolderKey, PlanId, ProductId, SecretHash, SessionHash};
    use ledger::seat::Acquire;
    use ledger::time::At;
    use storage::MemoryDisk;
    use storage::checkpoint::Checkpoint;
    use usher_licenses::catalogue::plan_fields::PlanFields;

    use super::*;

    const LICENSE: LicenseId = LicenseId::from_bytes([1; 16]);

    const fn second(number: u64) -> At {
        At::from_ms(1_800_000_000_000 + number * 1_000)
    }

    fn catalogue() -> Vec<Command> {
        let (product, plan) = (ProductId::from_bytes([1; 16]), PlanId::from_bytes([1; 16]));
        let customer = CustomerId::from_bytes([1; 16]);
        vec![
            Command::CreateProduct(CreateProduct {
                id: product,
                code: "cad".into(),
                name: "CAD".into(),
                key_prefix: "CAD".into(),
                renewal_url: None,
            }),
            Command::CreatePlan(CreatePlan {
                id: plan,
                product,
                code: "pro".into(),
                name: "Pro".into(),
                terms: PlanFields::default().new_terms(&ledger::catalogue::PlanSettings::default()),
            }),
            Command::CreateCustomer(CreateCustomer {
                id: customer,
                name: "Acme".into(),
                email: None,
                reference: None,
            }),
            Command::CreateLicense(CreateLicense {
                id: LICENSE,
                plan,
                customer,
                key: SecretHash::from_bytes([1; 32]),
                key_hint: "HINT".into(),
                seats: Some(10),
                starts_at: None,
                expires_at: None,
                entitlements: [].into(),
            }),
        ]
    }

    /// Releases the holder's seat, or acquires one if it has none.
    fn toggle(ledger: &Ledger, holder: u8) -> Command {
        let key = HolderKey::from_bytes([holder; 16]);
        match ledger.sessions_of(LICENSE, None).find(|session| session.holder == key) {
            Some(session) => Command::Release { session: session.no },
            None => Command::Acquire(Acquire {
                license: LICENSE,
                session: SessionHash::from_bytes([holder; 32]),
                by_fingerprint: key,
                by_instance: None,
                fingerprint: FingerprintHash::from_bytes([holder; 32]),
                replaces: None,
                client: None,
            }),
        }
    }

    #[tokio::test]
    async fn records_after_the_period_have_a_separate_bound_and_reveal_sessions_at_its_start() {
        let mut ledger = Ledger::new();
        ledger.apply(&Entry::at(
            second(0),
            catalogue().into_iter().map(Proposal::by_system).collect(),
        ));
        // One record per second. Holder 1 leaves before the period, 2 in it, 3 after it, and 4 stays.
        let (before, within, later) = ([1, 2, 3, 4, 1], [2, 5], [6, 3, 5, 6, 7]);
        for (number, holder) in (1..).zip([&before[..], &within, &later].concat()) {
            let proposal = Proposal::by_system(toggle(&ledger, holder));
            ledger.apply(&Entry::at(second(number), vec![proposal]));
        }
        let file = StateFile::open(Arc::new(MemoryDisk::new().unwrap())).await.unwrap();
        let checkpoint = Checkpoint {
            changes: ledger.take_changes(),
            applied_index: 1,
            applied: Vec::new(),
            membership: Vec::new(),
            digest: ledger.digest(),
        };
        file.write(checkpoint).await.unwrap();
        let live = live(&ledger, LICENSE);
        let read = |from, within, later| {
            let period = Period {
                from: second(from),
                to: second(8),
            };
            PeriodRecords::read(
                &file,
                LICENSE,
                period,
                (ledger.audit_size(), &live),
                Bounds { within, later },
            )
        };
        let holders =
            |read: &PeriodRecords| -> Vec<u8> { read.opening.iter().map(|held| held.holder.as_bytes()[0]).collect() };

        let period = read(6, 2, 5).await.unwrap();
        assert_eq!((period.events.len(), holders(&period)), (2, vec![2, 3, 4]));
        assert_eq!(holders(&read(8, 0, 5).await.unwrap()), [3, 4, 5]);
        assert!(read(6, 1, 5).await.is_err() && read(6, 2, 4).await.is_err());
    }
}
