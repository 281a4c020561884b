//! Metrics of the current state, read from the cluster and the ledger for each scrape. Labels never contain a license
//! or a customer, because there can be many.

use std::fmt;
use std::sync::Arc;

use licensing::id::{LicenseId, ProductId};
use licensing::ledger::Ledger;
use licensing::time::Span;
use prometheus_client::collector::Collector;
use prometheus_client::encoding::text::{encode_eof, encode_registry};
use prometheus_client::encoding::{DescriptorEncoder, EncodeMetric, NoLabelSet};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::registry::{Registry, Unit};
use raft::{Cluster, ClusterStatus};
use storage::log::FSYNC_BOUNDS;
use usher_api::license_billing::BillingSummary;
use usher_licenses::catalogue::license_status::expires_by;
use usher_node::backups::report::Report;
use usher_node::metrics::encode::{count, counter, gauge, info, time, whole};
use usher_node::metrics::process::{ProcessFigures, ProcessState};
use usher_node::metrics::{Metrics, PREFIX};

use super::health::Health;
use super::units::{self, ProductUnits};

/// The number of licenses that are counted while the ledger is locked once.
const LICENSES_PER_LOCK: usize = 1_000;

/// How soon a license expires to be counted as ending.
const ENDING_WITHIN: Span = Span::from_secs(30 * 86_400);

/// How long a clock offset is reported. Followers rarely hear each other, and the clock may have been corrected since.
const OFFSET_VALID_MS: u64 = 10_000;

/// All metrics of this node in OpenMetrics format.
pub(super) async fn text(
    metrics: &Metrics,
    cluster: &Cluster,
    backups: Option<Report>,
    health: Health,
) -> Result<String, fmt::Error> {
    let facts = Facts {
        backups,
        seats: count_seats(cluster).await,
        status: cluster.status(),
        audit: cluster.ledger(Ledger::audit_size),
        sessions_stored: cluster
            .ledger(Ledger::stored_bytes)
            .div_ceil(usher_node::limits::room::SESSION_BYTES),
    };
    let mut registry = Registry::with_prefix(PREFIX);
    registry.register_collector(Box::new(facts));
    registry.register_collector(Box::new(health));
    // These metrics have standard names without the prefix.
    let mut of_process = Registry::default();
    if let Some(figures) = ProcessFigures::own() {
        of_process.register_collector(Box::new(figures));
    }
    of_process.register_collector(Box::new(ProcessState));
    let mut text = String::new();
    encode_registry(&mut text, metrics.registry())?;
    encode_registry(&mut text, &registry)?;
    encode_registry(&mut text, &of_process)?;
    encode_eof(&mut text)?;
    Ok(text)
}

#[derive(Debug)]
struct Facts {
    backups: Option<Report>,
    status: ClusterStatus,
    seats: Vec<ProductSeats>,
    audit: u64,
    sessions_stored: u64,
}

#[derive(Debug)]
struct ProductSeats {
    id: ProductId,
    code: Arc<str>,
    limit: u64,
    in_use: u64,
    sessions: u64,
    ghosts: u64,
    ending: u64,
    trials: u64,
    full_trials: u64,
    tickets: u64,
    units: ProductUnits,
}

/// Sums up the seats of each product, in batches, so that commands are not delayed.
async fn count_seats(cluster: &Cluster) -> Vec<ProductSeats> {
    let new = |product: &licensing::catalogue::Product| ProductSeats {
        id: product.id,
        code: Arc::clone(&product.code),
        limit: 0,
        in_use: 0,
        sessions: 0,
        ghosts: 0,
        ending: 0,
        trials: 0,
        full_trials: 0,
        tickets: 0,
        units: ProductUnits::default(),
    };
    let mut products: Vec<ProductSeats> = cluster.ledger(|ledger| ledger.products(None).map(new).collect());
    let mut after = None;
    loop {
        let mut expiring = Vec::new();
        let last = cluster.ledger(|ledger| count_part(ledger, after, &mut products, &mut expiring));
        // The ledger is locked for one license at a time, because its subscription must be decoded.
        for (place, id) in expiring {
            let billing = cluster.ledger(|ledger| usher_billing::summary::of(ledger, ledger.license(id)?));
            products[place].ending += u64::from(!billing.is_some_and(BillingSummary::renews));
        }
        if last.is_none() {
            return products;
        }
        after = last;
        tokio::task::yield_now().await;
    }
}

/// Adds up one batch. Returns its last license, or `None` if there are no more. Licenses that expire soon are added to
/// `expiring`, with the place of their product.
fn count_part(
    ledger: &Ledger,
    after: Option<LicenseId>,
    products: &mut [ProductSeats],
    expiring: &mut Vec<(usize, LicenseId)>,
) -> Option<LicenseId> {
    let mut last = None;
    for license in ledger.licenses(after).take(LICENSES_PER_LOCK) {
        last = Some(license.id);
        let (Some(plan), Some(seats)) = (ledger.plan(license.plan), ledger.seats(license.id)) else {
            continue;
        };
        if let Some(place) = products.iter().position(|product| product.id == plan.product) {
            let product = &mut products[place];
            // The seats of a trial are only its room.
            if ledger.is_trial(license.id) {
                product.trials += u64::from(seats.in_use);
                product.full_trials += u64::from(ledger.is_full_trial(license));
            } else {
                product.limit += u64::from(seats.limit);
                product.in_use += u64::from(seats.in_use);
            }
            product.sessions += u64::from(seats.sessions);
            product.ghosts += u64::from(seats.ghosts);
            product.tickets += u64::from(ledger.asking(license.id));
            product.units.add(ledger, license.id);
            if expires_by(ledger, license, ledger.at().after(ENDING_WITHIN)) {
                expiring.push((place, license.id));
            }
        }
    }
    last
}

impl Collector for Facts {
    fn encode(&self, mut encoder: DescriptorEncoder) -> fmt::Result {
        encode_build(&mut encoder)?;
        self.encode_raft(&mut encoder)?;
        self.encode_storage(&mut encoder)?;
        self.encode_backups(&mut encoder)?;
        self.encode_seats(&mut encoder)?;
        let products: Vec<_> = self
            .seats
            .iter()
            .map(|product| (&*product.code, &product.units))
            .collect();
        units::encode(&mut encoder, &products)
    }
}

impl Facts {
    /// Without a backup its time is 0, so that an alert on the age fires too.
    fn encode_backups(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        let report = self.backups.as_ref();
        let good = report.and_then(|report| report.last_good.as_ref());
        let (at, bytes) = good.map(|good| (good.at, good.bytes)).unwrap_or_default();
        let failures = report.map_or(0, |report| report.failures);
        gauge(
            encoder,
            "backup_configured",
            "Whether this node has backup settings",
            i64::from(report.is_some()),
        )?;
        time(
            encoder,
            "backup_last_good_timestamp",
            "Time of the newest good backup in this node's destination; 0 without one",
            at,
        )?;
        let size = encoder.encode_descriptor(
            "backup_last_good_size",
            "Size of the newest good backup",
            Some(&Unit::Bytes),
            MetricType::Gauge,
        )?;
        ConstGauge::new(whole(bytes)).encode(size)?;
        // The failure of a former leader no longer counts when another node has made a backup.
        let has_failed = |report: &Report| report.failure.as_ref().is_some_and(|(failed_at, _)| *failed_at >= at);
        let is_failing = report.is_some_and(|report| has_failed(report) || report.no_access.is_some());
        let help = "Whether the last backup or its check failed, or the destination cannot be used";
        gauge(encoder, "backup_failing", help, is_failing.into())?;
        if let Some(report) = report {
            let interval = whole(report.interval.secs_ceil());
            gauge(encoder, "backup_interval_seconds", "Time between two backups", interval)?;
        }
        counter(encoder, "backup_failures", "Failed attempts to make a backup", failures)
    }

    fn encode_raft(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        let status = &self.status;
        let voters = status.member_list.voters();
        gauge(
            encoder,
            "raft_has_leader",
            "Whether this node knows a leader; it stays 1 on a leader that is cut off, so do not alert on it",
            i64::from(status.leader.is_some()),
        )?;
        gauge(
            encoder,
            "raft_is_leader",
            "Whether this node believes that it is the leader, even if it is cut off",
            i64::from(status.leader == Some(status.node)),
        )?;
        gauge(
            encoder,
            "raft_term",
            "The current term of this node",
            whole(status.term),
        )?;
        gauge(encoder, "raft_voters", "Voting nodes", count(voters))?;
        gauge(
            encoder,
            "raft_members",
            "Members of the cluster, including learners",
            count(status.member_list.members.len()),
        )?;
        if let Some(tolerance) = status.tolerance() {
            gauge(
                encoder,
                "raft_tolerance",
                "Nodes that can fail before the cluster stops; only the leader reports it",
                count(tolerance),
            )?;
        }
        gauge(
            encoder,
            "raft_last_log_index",
            "The last log entry of this node",
            whole(status.last_log),
        )?;
        gauge(
            encoder,
            "raft_applied_index",
            "The last entry that this node has applied",
            whole(status.applied),
        )?;
        gauge(
            encoder,
            "raft_snapshot_index",
            "The last entry in the snapshot",
            whole(status.snapshot),
        )?;
        gauge(
            encoder,
            "raft_proposals_waiting",
            "Commands waiting on this node",
            count(status.proposals_waiting),
        )?;
        gauge(
            encoder,
            "raft_heartbeats_waiting",
            "Heartbeats waiting on this node",
            count(status.heartbeats_waiting),
        )?;
        time(
            encoder,
            "cluster_time",
            "The cluster clock, in seconds since 1970",
            status.at,
        )?;
        if let Some(at) = status.system_time {
            let help = "The time that a majority of the voters' system clocks have reached, reported by the leader";
            time(encoder, "system_time", help, at)?;
        }
        let help = "A peer's wall clock minus this node's, for peers that were heard within 10 s";
        let mut family = encoder.encode_descriptor("clock_offset", help, Some(&Unit::Seconds), MetricType::Gauge)?;
        for member in &status.member_list.members {
            let is_fresh = member.heard_ms_ago.is_some_and(|ms| ms <= OFFSET_VALID_MS);
            let Some(offset_ms) = member.clock_offset_ms.filter(|_| is_fresh) else {
                continue;
            };
            #[allow(
                clippy::cast_precision_loss,
                reason = "real clock offsets are far below 53 bits of milliseconds"
            )]
            let seconds = offset_ms as f64 / 1_000.0;
            let labels = [("node", member.node.to_string())];
            ConstGauge::new(seconds).encode(family.encode_family(&labels)?)?;
        }
        Ok(())
    }

    fn encode_storage(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        let log = &self.status.log;
        let help = "Duration of the log's fsyncs";
        let mut histogram = encoder.encode_descriptor(
            "storage_fsync_duration",
            help,
            Some(&Unit::Seconds),
            MetricType::Histogram,
        )?;
        let bounds = FSYNC_BOUNDS
            .iter()
            .map(std::time::Duration::as_secs_f64)
            .chain([f64::INFINITY]);
        let buckets: Vec<(f64, u64)> = bounds.zip(log.fsync_buckets).collect();
        // The count must be equal to the last bucket, also if an fsync ended while the counters were read.
        let count = log.fsync_buckets.iter().sum();
        histogram.encode_histogram::<NoLabelSet>(log.fsync_total.as_secs_f64(), count, &buckets, None)?;
        counter(
            encoder,
            "storage_log_writes",
            "Transactions written to the log",
            log.writes,
        )?;
        counter(
            encoder,
            "storage_log_entries",
            "Entries written to the log",
            log.entries,
        )?;
        let help = "The size of the log's files";
        let mut size = encoder.encode_descriptor("storage_log_size", help, Some(&Unit::Bytes), MetricType::Gauge)?;
        size.encode_gauge(&whole(log.file_bytes))?;
        let help =
            "Memory of the sessions, tickets, activations and rules of all licenses, in usual sessions of 768 bytes";
        gauge(encoder, "sessions_stored", help, whole(self.sessions_stored))?;
        counter(encoder, "audit_records", "Records in the audit log", self.audit)
    }

    fn encode_seats(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        type Figure = fn(&ProductSeats) -> u64;
        let figures: [(&str, &str, Figure); 8] = [
            ("trial_machines", "Machines that trials remember, by product", |seats| {
                seats.trials
            }),
            (
                "trials_full",
                "Trials that remember as many machines as they may, by product",
                |seats| seats.full_trials,
            ),
            ("seats_limit", "Seat limit, by product", |seats| seats.limit),
            (
                "seats_in_use",
                "Seats in use, by product; activations count, and trials do not",
                |seats| seats.in_use,
            ),
            ("sessions_live", "Live sessions, by product", |seats| seats.sessions),
            (
                "tickets_waiting",
                "Requests that wait in a queue, by product",
                |seats| seats.tickets,
            ),
            (
                "ghosts",
                "Holders in offline grace without a session, by product",
                |seats| seats.ghosts,
            ),
            (
                "licenses_ending",
                "Licenses that expire within 30 days and that no subscription renews, by product",
                |seats| seats.ending,
            ),
        ];
        for (name, help, figure) in figures {
            let mut family = encoder.encode_descriptor(name, help, None, MetricType::Gauge)?;
            for product in &self.seats {
                let labels = [("product", &*product.code)];
                family.encode_family(&labels)?.encode_gauge(&whole(figure(product)))?;
            }
        }
        Ok(())
    }
}

fn encode_build(encoder: &mut DescriptorEncoder) -> fmt::Result {
    let labels = [("version", env!("CARGO_PKG_VERSION").to_owned())];
    info(encoder, "build_info", "The running version", [labels])
}
