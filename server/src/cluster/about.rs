//! The data that the server adds to a node's status report for its peers. A node ignores fields at the end that it does
//! not know. Add new ones there, and decode a report that ends before them too.

use futures::future::join_all;
use ledger::cluster::Node;
use ledger::id::NodeId;
use ledger::time::{At, Span};
use raft::{Cluster, SupportedVersion};
use serde::{Deserialize, Serialize};
use usher_api::ApiConfig;
use usher_node::acme::PublicCertificates;
use usher_node::backups::report::{Ahead, Report};
use usher_node::limits::memory::MemoryUse;
use usher_node::metrics::service_levels::LastHour;
use usher_node::workers::WorkerReport;

/// The data that the API adds to a node's status report.
#[derive(Serialize, Deserialize)]
pub(crate) struct About {
    /// The usher version of the node.
    pub(super) version: String,
    pub(super) certified_until_ms: u64,
    /// The newest cluster version that the node supports.
    pub(crate) supports: SupportedVersion,
    /// The time until the node agrees to finish an upgrade automatically; `None` if it never does.
    pub(super) finishes_in: Option<Span>,
    /// The node's backup report; `None` without backup settings.
    pub(super) backups: Option<Report>,
    /// The certificates of the signing key.
    pub(super) chain: Option<Vec<String>>,
    /// The node's seat calls in the last hour.
    pub(super) last_hour: Option<LastHour>,
    /// Why the node is sealed; `None` if it is not.
    pub(super) sealed: Option<String>,
    /// Why the keys of an unsealed node are not stored as configured.
    pub(super) seal_problem: Option<String>,
    /// The node's workers that have panicked recently.
    pub(super) failing_workers: Option<Vec<WorkerReport>>,
    pub(crate) memory: Option<MemoryUse>,
    /// Whether the node's files may still contain erased data.
    pub(super) is_erasing: Option<bool>,
    /// Why the node cannot open its public port.
    pub(super) port_error: Option<String>,
    /// The paths of private keys on the node that should be moved to another machine.
    pub(super) private_keys: Option<Vec<String>>,
    /// The node's `[acme]` names and authority, as text.
    pub(super) acme: Option<String>,
    /// The issue date of the node's cluster certificate.
    pub(super) certified_from: Option<At>,
    /// When the operator's own TLS certificate for the node's API expires.
    pub(super) api_certified_until: Option<At>,
    /// Why the node has recently refused a connection.
    pub(super) refused_connection: Option<String>,
    pub(super) backups_ahead: Option<Ahead>,
}

impl About {
    fn to_bytes(&self) -> Vec<u8> {
        postcard::to_vec(self).expect("postcard can always serialise plain data of known length")
    }

    /// Decodes this data from a node's status report.
    pub(super) fn of(facts: &raft::NodeFacts) -> Option<Self> {
        postcard::from_bytes(&facts.about).ok()
    }
}

/// Adds this node's data to its status reports from now on.
pub(crate) fn publish(config: &ApiConfig) {
    let (signer, backups, clock) = (
        config.signer.clone(),
        config.backups.clone(),
        config.platform.clock.clone(),
    );
    let (metrics, seal_problem) = (config.metrics.clone(), config.seal_problem.clone());
    let (public, installation) = (config.public_certificates.clone(), config.installation.clone());
    let api_tls = config.api_tls.clone();
    let finishes_at = config.finish_upgrade_after.map(|wait| clock.boot_ms() + wait.ms());
    config.cluster.tell_about(move |is_erasing| {
        let mut workers = metrics.workers().reports();
        workers.retain(|worker| worker.failure.is_some());
        let about = About {
            version: env!("CARGO_PKG_VERSION").to_owned(),
            certified_until_ms: signer.certified_until().ms(),
            supports: SupportedVersion::OURS,
            finishes_in: finishes_at.map(|at| Span::from_ms(at.saturating_sub(clock.boot_ms()))),
            backups: backups.report(),
            chain: Some(signer.chain().to_vec()),
            last_hour: Some(metrics.service_levels().last_hour()),
            sealed: None,
            seal_problem: seal_problem.current(),
            failing_workers: Some(workers),
            memory: metrics.memory().latest(),
            is_erasing: Some(is_erasing),
            port_error: public.as_ref().and_then(PublicCertificates::port_error),
            private_keys: Some(installation.private_keys()),
            acme: Some(
                public
                    .as_ref()
                    .map_or_else(|| "no names".to_owned(), PublicCertificates::shared_settings),
            ),
            certified_from: Some(signer.certified_from()),
            api_certified_until: api_tls.as_ref().and_then(|tls| tls.own_until()),
            refused_connection: metrics.connections().warning(),
            backups_ahead: backups.report().and_then(|report| report.ahead),
        };
        about.to_bytes()
    });
}

/// Like [`publish`], for a node that is sealed or migrates its data. `why` returns why it is sealed, if it is.
pub(crate) fn publish_without_api(
    cluster: &Cluster,
    certified_until: At,
    why: impl Fn() -> Option<String> + Send + Sync + 'static,
) {
    cluster.tell_about(move |is_erasing| {
        let about = About {
            version: env!("CARGO_PKG_VERSION").to_owned(),
            certified_until_ms: certified_until.ms(),
            supports: SupportedVersion::OURS,
            finishes_in: None,
            backups: None,
            chain: None,
            last_hour: None,
            sealed: why(),
            seal_problem: None,
            failing_workers: None,
            memory: None,
            is_erasing: Some(is_erasing),
            port_error: None,
            private_keys: None,
            acme: None,
            certified_from: None,
            api_certified_until: None,
            refused_connection: None,
            backups_ahead: None,
        };
        about.to_bytes()
    });
}

/// A node, and its data if it responded.
pub(crate) struct Asked {
    pub(crate) id: u64,
    pub(crate) name: String,
    pub(crate) about: Option<About>,
    pub(crate) disk_free_bytes: Option<u64>,
}

/// Asks every node that was not removed for its status report.
pub(crate) async fn ask_all(cluster: &Cluster) -> Vec<Asked> {
    let is_present = |node: &&Node| node.removed_at.is_none();
    let nodes: Vec<Node> = cluster.ledger(|ledger| ledger.nodes().filter(is_present).cloned().collect());
    join_all(nodes.into_iter().map(|node| async move {
        let facts = cluster.facts_of(node.id).await;
        Asked {
            id: node.id.get(),
            name: node.name.to_string(),
            about: facts.as_ref().and_then(About::of),
            disk_free_bytes: facts.and_then(|facts| facts.disk_free_bytes),
        }
    }))
    .await
}

/// The certificates with which each responding node signs.
pub(crate) async fn chains(cluster: &Cluster) -> Vec<Vec<String>> {
    ask_all(cluster)
        .await
        .into_iter()
        .filter_map(|node| node.about?.chain)
        .collect()
}

/// The nodes that respond and are not sealed.
pub(crate) async fn unsealed(cluster: &Cluster) -> Vec<NodeId> {
    let nodes = ask_all(cluster).await.into_iter();
    nodes
        .filter_map(|node| node.about?.sealed.is_none().then_some(NodeId::new(node.id)))
        .collect()
}
