//! Metrics that warn before a node or the cluster stops: majority, peers, disk space and certificates.

use std::fmt;
use std::time::Duration;

use ledger::Ledger;
use ledger::cluster::Node;
use ledger::id::ClusterId;
use ledger::time::At;
use prometheus_client::collector::Collector;
use prometheus_client::encoding::DescriptorEncoder;
use prometheus_client::metrics::MetricType;
use raft::{ClusterStatus, Member, Notice};
use usher_node::acme::{PublicCertificates, Standing};
use usher_node::metrics::encode::{count, counter, gauge, info, seconds, time, whole};
use usher_node::tls::ApiTls;
use usher_node::{telemetry, x509};

use super::probes::Probes;
use crate::cluster::ends::{self, End, Kind};

/// The values for one scrape.
#[derive(Debug)]
pub(super) struct Health {
    status: ClusterStatus,
    has_majority: bool,
    system_time: Option<At>,
    cluster: Option<ClusterId>,
    version: u32,
    epoch: u16,
    conflicts: usize,
    nodes: Vec<Node>,
    free_bytes: Option<u64>,
    snapshot: Option<(At, Duration)>,
    certified_until: At,
    api_certified_until: Option<At>,
    ends: Vec<End>,
    public: Vec<Standing>,
}

impl Health {
    pub(super) async fn read(probes: &Probes, api_tls: Option<&ApiTls>, public: Option<&PublicCertificates>) -> Self {
        let cluster = &probes.cluster;
        let has_majority = cluster.hears_majority().await;
        let is_conflict = |notice: &&Notice| {
            matches!(
                notice,
                Notice::OtherEpoch { .. } | Notice::RunsTwice(_) | Notice::LedgersDiffer { .. }
            )
        };
        let is_present = |node: &&Node| node.removed_at.is_none();
        let status = if has_majority {
            cluster.status_by_leader().await
        } else {
            cluster.status()
        };
        Self {
            ends: cluster.ledger(|ledger| ends::all(ledger, &[], &status)),
            system_time: status.system_time,
            status: cluster.status(),
            has_majority,
            cluster: cluster.ledger(Ledger::cluster_id),
            version: cluster.ledger(Ledger::cluster_version).get(),
            epoch: cluster.ledger(|ledger| ledger.seq().epoch()),
            conflicts: cluster.notices().iter().filter(is_conflict).count(),
            nodes: cluster.ledger(|ledger| ledger.nodes().filter(is_present).cloned().collect()),
            free_bytes: probes.platform.disk.free_bytes().ok(),
            snapshot: cluster.last_snapshot(),
            certified_until: probes.signer.certified_until(),
            public: public.map_or_default(PublicCertificates::standings),
            api_certified_until: api_tls.and_then(|tls| x509::expiry(&tls.certificate())),
        }
    }

    fn encode_cluster(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        let help = "Whether this node is in contact with a majority";
        gauge(encoder, "raft_has_majority", help, self.has_majority.into())?;
        gauge(
            encoder,
            "sealed",
            "Whether this node waits for its seal key; it then reports only this metric and raft_has_majority",
            0,
        )?;
        gauge(encoder, "cluster_version", "The cluster version", self.version.into())?;
        gauge(encoder, "cluster_epoch", "Restores and recoveries", self.epoch.into())?;
        let help = "Nodes that run twice, in another epoch or with another ledger";
        gauge(encoder, "cluster_conflicts", help, count(self.conflicts))?;
        let me = self.nodes.iter().find(|node| node.id == self.status.node);
        if let Some((me, cluster)) = me.zip(self.cluster) {
            let [node, name] = labels(me);
            let labels = [node, name, ("cluster_id", cluster.to_string())];
            info(encoder, "node_info", "This node", [labels])?;
        }
        Ok(())
    }

    fn encode_peers(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        type ValueOf = fn(&Member) -> Option<u64>;
        let peers = || self.nodes.iter().filter(|node| node.id != self.status.node);
        let described = peers().map(|peer| {
            let [node, name] = labels(peer);
            [node, name, ("address", plain(&peer.peer_address))]
        });
        info(encoder, "peer_info", "The other nodes", described)?;
        let gauges: [(&str, &str, ValueOf); 2] = [
            (
                "peer_lag_entries",
                "Entries that a peer lacks; reported by the leader, once the peer has answered",
                |peer| peer.lag,
            ),
            (
                "peer_silence_seconds",
                "Time since a peer answered; reported by the leader",
                |peer| peer.heard_ms_ago.map(|ms| ms / 1_000),
            ),
        ];
        let leads = self.status.leader == Some(self.status.node);
        for (name, help, value_of) in gauges {
            let mut family = encoder.encode_descriptor(name, help, None, MetricType::Gauge)?;
            for peer in peers().filter(|_| leads) {
                let mut members = self.status.member_list.members.iter();
                if let Some(value) = members.find(|member| member.node == peer.id).and_then(value_of) {
                    family.encode_family(&labels(peer))?.encode_gauge(&whole(value))?;
                }
            }
        }
        Ok(())
    }

    fn encode_disk(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        if let Some(bytes) = self.free_bytes {
            let help = "Free space for the data directory";
            gauge(encoder, "storage_free_bytes", help, whole(bytes))?;
        }
        let (at, took) = self.snapshot.unwrap_or_default();
        let help = "When this process last built a snapshot; 0 before the first";
        time(encoder, "snapshot_last_timestamp", help, at)?;
        seconds(
            encoder,
            "snapshot_last_duration",
            "Time to build the last snapshot",
            took,
        )
    }

    fn encode_certificates(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        let next = |kind| self.ends.iter().find(|end| end.kind == kind).map(|end| end.at.0);
        let times = [
            (
                "cluster_system_time",
                "The time that the system clocks of a majority of the nodes have reached, if it is known",
                self.system_time,
            ),
            (
                "grant_expiry_timestamp",
                "When the next license of this site's grant expires",
                next(Kind::Grant),
            ),
            (
                "api_token_expiry_timestamp",
                "When the first of the API tokens in use expires",
                next(Kind::ApiToken),
            ),
        ];
        for (name, help, at) in times {
            at.map_or(Ok(()), |at| time(encoder, name, help, at))?;
        }
        let (name, help) = (
            "certificate_expiry_timestamp_seconds",
            "When a certificate expires, by certificate: cluster or api",
        );
        let mut family = encoder.encode_descriptor(name, help, None, MetricType::Gauge)?;
        let api = self.api_certified_until.map(|at| ("api", at));
        for (certificate, at) in [("cluster", self.certified_until)].into_iter().chain(api) {
            let labels = [("certificate", certificate)];
            family.encode_family(&labels)?.encode_gauge(&whole(at.ms() / 1_000))?;
        }
        Ok(())
    }

    fn encode_public(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        let (name, help) = (
            "public_certificate_expiry_timestamp_seconds",
            "When the certificate of a public name expires; 0 before the first",
        );
        let mut family = encoder.encode_descriptor(name, help, None, MetricType::Gauge)?;
        for Standing { name, expires_at, .. } in &self.public {
            let (labels, at) = ([("name", name.as_str())], expires_at.unwrap_or_default());
            family.encode_family(&labels)?.encode_gauge(&whole(at.ms() / 1_000))?;
        }
        let help = "1 while a public name gets no new certificate, by cause";
        let mut family = encoder.encode_descriptor("public_certificate_failing", help, None, MetricType::Gauge)?;
        for Standing { name, problem, .. } in &self.public {
            if let Some(problem) = problem {
                let labels = [("name", name.as_str()), ("cause", problem.cause.name())];
                family.encode_family(&labels)?.encode_gauge(&1_i64)?;
            }
        }
        Ok(())
    }
}

impl Collector for Health {
    fn encode(&self, mut encoder: DescriptorEncoder) -> fmt::Result {
        self.encode_cluster(&mut encoder)?;
        self.encode_peers(&mut encoder)?;
        self.encode_disk(&mut encoder)?;
        self.encode_certificates(&mut encoder)?;
        self.encode_public(&mut encoder)?;
        let help = "Warnings and errors that were not logged because they repeated";
        counter(
            &mut encoder,
            "log_lines_suppressed",
            help,
            telemetry::suppressed_lines(),
        )
    }
}

fn labels(node: &Node) -> [(&'static str, String); 2] {
    [("node", node.id.to_string()), ("name", plain(&node.name))]
}

/// Replaces the characters that would need escaping in a label value.
fn plain(text: &str) -> String {
    text.replace(['"', '\\', '\n'], "_")
}
