//! Metrics of the current state, read from the cluster and the ledger for each scrape. Labels never contain a license
//! or a customer, because that would create too many series.

use std::fmt;
use std::time::Duration;

use ledger::Ledger;
use prometheus_client::collector::Collector;
use prometheus_client::encoding::text::{encode_eof, encode_registry};
use prometheus_client::encoding::{DescriptorEncoder, EncodeMetric, MetricEncoder, NoLabelSet};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::registry::{Registry, Unit};
use raft::{ClusterStatus, HOLD_BOUNDS, HoldCounts};
use storage::log::FSYNC_BOUNDS;
use usher_api::Api;
use usher_node::backups::report::Report;
use usher_node::metrics::PREFIX;
use usher_node::metrics::encode::{count, counter, gauge, info, time, whole};
use usher_node::metrics::process::{ProcessState, ProcessStatistics};

use super::health::Health;
use super::pools::Pools;
use super::seats::Seats;

/// A peer's clock offset is reported only this long after it was measured. Followers rarely hear from each other, and
/// the clock may have been corrected since.
const OFFSET_VALID_MS: u64 = 10_000;

/// All metrics of this node in OpenMetrics format.
pub(super) async fn text(api: &Api, backups: Option<Report>, health: Health) -> Result<String, fmt::Error> {
    let (metrics, cluster) = (api.metrics(), api.cluster());
    let facts = Facts {
        backups,
        seats: Seats::count(api).await,
        pools: api.cluster().ledger(Pools::count),
        status: cluster.status(),
        holds: cluster.holds(),
        audit: cluster.ledger(Ledger::audit_size),
        webhooks_disabled: cluster.ledger(usher_notices::webhooks::warnings).len(),
        sessions_stored: cluster
            .ledger(Ledger::stored_bytes)
            .div_ceil(usher_node::limits::quota::SESSION_BYTES),
    };
    let mut registry = Registry::with_prefix(PREFIX);
    registry.register_collector(Box::new(facts));
    registry.register_collector(Box::new(health));
    // These metrics have standard names without the prefix.
    let mut of_process = Registry::default();
    if let Some(usage) = ProcessStatistics::own() {
        of_process.register_collector(Box::new(usage));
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
    holds: Vec<HoldCounts>,
    seats: Seats,
    pools: Pools,
    audit: u64,
    webhooks_disabled: usize,
    sessions_stored: u64,
}

impl Collector for Facts {
    fn encode(&self, mut encoder: DescriptorEncoder) -> fmt::Result {
        encode_build(&mut encoder)?;
        self.encode_raft(&mut encoder)?;
        self.encode_storage(&mut encoder)?;
        self.encode_holds(&mut encoder)?;
        self.encode_backups(&mut encoder)?;
        let help = "Webhook endpoints that were disabled because they failed";
        gauge(&mut encoder, "webhooks_disabled", help, count(self.webhooks_disabled))?;
        self.pools.encode(&mut encoder)?;
        self.seats.encode(&mut encoder)
    }
}

impl Facts {
    /// Encodes the backup metrics. Without a backup, the backup's time is 0, so that an alert on its age also fires.
    fn encode_backups(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        let report = self.backups.as_ref();
        let good = report.and_then(|report| report.last_good.as_ref());
        let (at, bytes) = good.map_or_default(|good| (good.at, good.bytes));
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
        // Ignore a failure that is older than the last good backup: this node may be a former leader, and another node
        // may have made a backup since.
        let has_failed = |report: &Report| report.failure.as_ref().is_some_and(|(failed_at, _)| *failed_at >= at);
        let is_failing = report.is_some_and(|report| has_failed(report) || report.no_access.is_some());
        let help = "Whether the last backup or its check failed, or the destination cannot be used";
        gauge(encoder, "backup_failing", help, is_failing.into())?;
        let ahead = report.and_then(|report| Some(report.ahead.as_ref()?.count));
        let help = "Backups in this node's destination that have changes which the ledger lacks";
        gauge(encoder, "backup_ahead", help, whole(ahead.unwrap_or(0)))?;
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

    fn encode_holds(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        let help = "How long the ledger was locked, by cause: commands, tick, checkpoint or read";
        let mut family = encoder.encode_descriptor("ledger_hold", help, Some(&Unit::Seconds), MetricType::Histogram)?;
        self.holds.iter().try_for_each(|holds| {
            let labels = [("by", holds.by.name())];
            encode_durations(
                family.encode_family(&labels)?,
                &HOLD_BOUNDS,
                &holds.buckets,
                holds.total,
            )
        })
    }

    fn encode_storage(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        let log = &self.status.log;
        let help = "Duration of the log's fsyncs";
        let histogram = encoder.encode_descriptor(
            "storage_fsync_duration",
            help,
            Some(&Unit::Seconds),
            MetricType::Histogram,
        )?;
        encode_durations(histogram, &FSYNC_BOUNDS, &log.fsync_buckets, log.fsync_total)?;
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
        let help = "Memory of the stored sessions (live or ended), tickets, activations and rules of all licenses, in \
            units of one typical session (768 bytes)";
        gauge(encoder, "sessions_stored", help, whole(self.sessions_stored))?;
        counter(encoder, "audit_records", "Records in the audit log", self.audit)
    }
}

fn encode_durations(mut encoder: MetricEncoder, bounds: &[Duration], counts: &[u64], total: Duration) -> fmt::Result {
    let bounds = bounds.iter().map(Duration::as_secs_f64).chain([f64::INFINITY]);
    let buckets: Vec<(f64, u64)> = bounds.zip(counts.iter().copied()).collect();
    // Sum the buckets for the count. It must equal the `+Inf` bucket, even if a duration was added during the read.
    encoder.encode_histogram::<NoLabelSet>(total.as_secs_f64(), counts.iter().sum(), &buckets, None)
}

fn encode_build(encoder: &mut DescriptorEncoder) -> fmt::Result {
    let labels = [("version", env!("CARGO_PKG_VERSION").to_owned())];
    info(encoder, "build_info", "The running version", [labels])
}
