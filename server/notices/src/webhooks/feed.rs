//! Turns audit records and the end dates of licenses into deliveries.
//!
//! The feed's position is stored after the deliveries that it covers, so a new leader misses no event. If the new
//! leader reads a record again, the delivery already exists and is not duplicated.

use std::collections::BTreeSet;
use std::ops::Range;

use anyhow::Result;
use ledger::audit::{AuditEvent, AuditLeaf, LeafV1};
use ledger::catalogue::{License, LicenseStatus};
use ledger::command::Command;
use ledger::document::Collection;
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, ONLY, Stored, Transaction};
use usher_node::outbox::{Worker, read};

use super::delivery::queue_for;
use super::endpoint::Endpoint;
use super::event::EventType;
use super::payload::{Occurrence, Subject};
use super::plan_change::changed_licenses;

/// The number of audit records or licenses that are read together.
const CHUNK: u16 = 1_000;

/// The maximum number of records in one round. If no events are found, the position is stored only once per this many
/// records.
const RECORDS_PER_ROUND: u64 = 50_000;

/// How often the ends of all licenses are checked.
const ENDS_EVERY: Span = Span::from_secs(5);

/// How long before its end a license is reported as expiring soon.
const SOON: Span = Span::from_secs(7 * 86_400);

/// How long a leader waits for missing audit records before it skips them. It cannot wait forever, because possibly no
/// node has them.
const GAP_TIMEOUT: Span = Span::from_secs(600);

/// How far events have been queued.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
struct Position {
    /// The index of the next audit record.
    audit: u64,
    /// The time up to which the ends of licenses were checked.
    ends: At,
}

impl Document for Position {
    const COLLECTION: Collection = Collection::named("webhook_position");
}

/// An occurrence with its time, and its index if it comes from the audit log.
type Found = (Occurrence, At, Option<u64>);

/// The leader's progress, which can be ahead of the stored position.
#[derive(Debug, Default)]
pub(super) struct Feed {
    position: Position,
    gap_since: Option<At>,
}

impl Feed {
    /// Queues the next events.
    pub(super) async fn advance(&mut self, worker: &Worker) -> Result<()> {
        // The endpoints and the log's size are read together. Otherwise the position could pass a record that an
        // endpoint created in between should get.
        let (endpoints, size, now) = worker
            .cluster
            .ledger(|ledger| (documents::all(ledger), ledger.audit_size(), ledger.at()));
        let endpoints: Vec<Stored<Endpoint>> = endpoints.collect();
        let Some(first) = endpoints
            .iter()
            .map(|stored| &stored.value)
            .min_by_key(|endpoint| endpoint.audit_from)
        else {
            return Ok(());
        };
        let stored = read::<Position>(&worker.cluster, ONLY);
        let saved = stored.as_ref().map_or_default(|stored| stored.value);
        // Times in the future are ignored. They can be left over after the cluster's clock was set back.
        let times = [self.position.ends, saved.ends, first.created_at].into_iter();
        let mut position = Position {
            audit: self.position.audit.max(saved.audit).max(first.audit_from),
            ends: times.filter(|at| *at <= now).max().unwrap_or(now),
        };
        let mut found = Vec::new();
        if position.audit < size {
            let range = self.readable(worker, position.audit, size).await?;
            position.audit = read_audit(worker, range, &mut found).await?;
        }
        if now.since(position.ends) >= ENDS_EVERY {
            read_ends(worker, position.ends, now, &mut found).await;
            position.ends = now;
        }
        if queue(worker, &endpoints, found).await? || position.audit - saved.audit >= RECORDS_PER_ROUND {
            let mut transaction = Transaction::default();
            transaction.put(ONLY, stored.map(|stored| stored.revision), &position);
            worker.commit(transaction).await?;
        }
        self.position = position;
        Ok(())
    }

    /// Returns the range of the next records that this node has. After installing a snapshot, a node first has to fetch
    /// the skipped records from its peers.
    async fn readable(&mut self, worker: &Worker, from: u64, size: u64) -> Result<Range<u64>> {
        let history = worker.cluster.history();
        let end = history
            .audit_kept()
            .await?
            .end
            .clamp(from, size.min(from + RECORDS_PER_ROUND));
        let (now, gap_since) = (worker.now(), self.gap_since.take());
        Ok(match history.audit_gaps().into_iter().find(|gap| gap.end > from) {
            None => from..end,
            Some(gap) if gap.start > from => from..end.min(gap.start),
            Some(gap) if gap_since.is_some_and(|since| now.since(since) > GAP_TIMEOUT) => {
                tracing::error!(
                    from,
                    to = gap.end,
                    "audit records are missing; their webhooks are skipped"
                );
                gap.end..gap.end
            }
            Some(_) => {
                self.gap_since = gap_since.or(Some(now));
                from..from
            }
        })
    }
}

/// Reads records until about `CHUNK` events are found, and returns the index of the next record.
async fn read_audit(worker: &Worker, range: Range<u64>, found: &mut Vec<Found>) -> Result<u64> {
    let (mut next, mut seen) = (range.start, BTreeSet::new());
    while next < range.end {
        let end = range.end.min(next + u64::from(CHUNK));
        for record in worker.cluster.history().audit(next..end, CHUNK.into()).await? {
            let (leaf, _) = AuditLeaf::decode(&record.leaf)?.into_parts();
            let by_plan = changed_licenses(worker, &leaf)
                .await
                .into_iter()
                .map(|license| Occurrence {
                    kind: EventType::LicenseUpdated,
                    subject: Subject::License(license),
                    number: leaf.seq.get(),
                });
            let all = Occurrence::of(&leaf).into_iter().chain(near_end(&leaf)).chain(by_plan);
            let all = all.chain(Occurrence::of_parts(&leaf));
            let all = all.filter(|occurrence| !worker.cluster.ledger(|ledger| occurrence.is_left_out(ledger)));
            let new = all.filter(|occurrence| seen.insert(occurrence.clone()));
            found.extend(new.map(|occurrence| (occurrence, leaf.at, Some(leaf.index))));
            // One change of a plan can concern every license.
            if found.len() >= usize::from(CHUNK) {
                return Ok(leaf.index + 1);
            }
        }
        next = end;
    }
    Ok(next)
}

/// Reports a license whose end is already near at the moment when it is set. [`read_ends`] finds only the ends that
/// come near as time passes.
fn near_end(leaf: &LeafV1) -> Option<Occurrence> {
    let AuditEvent::Changed { command } = &leaf.event else {
        return None;
    };
    let (license, end) = match command {
        Command::CreateLicense(new) => (new.id, new.expires_at?),
        Command::ExtendLicense { license, expires_at } => (*license, (*expires_at)?),
        _ => return None,
    };
    (leaf.at < end && end <= leaf.at.after(SOON)).then_some(Occurrence {
        kind: EventType::LicenseExpiringSoon,
        subject: Subject::License(license),
        number: end.ms(),
    })
}

async fn read_ends(worker: &Worker, after: At, until: At, found: &mut Vec<Found>) {
    let mut last = None;
    loop {
        worker.cluster.ledger(|ledger| {
            for license in ledger.licenses(last.take()).take(CHUNK.into()) {
                let since = after.max(license.created_at);
                let due = ends_of(license).filter(|(_, at, _)| since < *at && *at <= until);
                found.extend(due.filter(|(occurrence, ..)| !occurrence.is_left_out(ledger)));
                last = Some(license.id);
            }
        });
        if last.is_none() {
            return;
        }
        tokio::task::yield_now().await;
    }
}

fn ends_of(license: &License) -> impl Iterator<Item = Found> {
    let id = license.id;
    let end = license
        .expires_at
        .filter(|_| !matches!(license.status, LicenseStatus::Revoked { .. }));
    end.into_iter().flat_map(move |end| {
        let (number, soon) = (end.ms(), At::from_ms(end.ms().saturating_sub(SOON.ms())));
        [(EventType::LicenseExpiringSoon, soon), (EventType::LicenseExpired, end)].map(|(kind, at)| {
            let subject = Subject::License(id);
            (Occurrence { kind, subject, number }, at, None)
        })
    })
}

/// Stores the deliveries, and returns whether there was a new one.
async fn queue(worker: &Worker, endpoints: &[Stored<Endpoint>], found: Vec<Found>) -> Result<bool> {
    let (mut transaction, mut is_queued) = (Transaction::default(), false);
    for (occurrence, at, index) in found {
        is_queued |= worker.cluster.ledger(|ledger| {
            let existing = endpoints
                .iter()
                .filter(|Stored { value, .. }| index.map_or(value.created_at <= at, |index| value.audit_from <= index));
            let event = occurrence.event(ledger);
            event.is_some_and(|event| queue_for(ledger, &mut transaction, existing, &event, at))
        });
        worker.commit_if_full(&mut transaction).await?;
    }
    worker.commit(transaction).await?;
    Ok(is_queued)
}
