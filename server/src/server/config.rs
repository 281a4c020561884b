//! The settings of a server. `from_config` builds them from the operator's configuration.

use std::path::PathBuf;
use std::time::Duration;

use ledger::time::Span;
use raft::platform::Platform;
use raft::{Cluster, Discovery, Identity, NodeConfig, Tuning};
use usher_node::acme::{AcmeSettings, PublicCertificates};
use usher_node::backups::BackupSettings;
use usher_node::installation::Installation;
use usher_node::limits::{ApiLimits, CustomerLimits};
use usher_node::listener::{ServeLimits, TrustedProxies};
use usher_node::networks::Networks;
use usher_node::sealing::SealProblem;

/// The protocol of the API listener.
#[derive(Debug, Clone)]
pub enum ApiTransport {
    /// HTTPS with the operator's own certificate.
    Files {
        /// The certificate chain in PEM format.
        certificate: PathBuf,
        /// The private key in PEM format.
        key: PathBuf,
    },
    /// HTTPS with a certificate of the cluster's own CA for these names and addresses.
    ByCluster {
        /// Host names and IP addresses.
        names: Vec<String>,
    },
    /// HTTP, on a loopback address only.
    Plain,
    /// HTTP in a simulation, which has no real network.
    Simulated,
}

/// The addresses that a node announces to others. An address that is `None` keeps its value in the ledger.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Addresses {
    /// The address for peers, `host:port`.
    pub peer: Option<String>,
    /// The URL of the node's API.
    pub api: Option<String>,
}

/// The settings of a server.
#[derive(Debug, Clone)]
pub struct ServerConfig {
    /// The listen address for peers.
    pub peer_listen: String,
    /// The listen address of the API.
    pub api_listen: String,
    /// The listen address for probes and metrics, if enabled.
    pub ops_listen: Option<String>,
    /// The protocol of the API.
    pub api_transport: ApiTransport,
    /// The public names and their authority; `None` without names.
    pub acme: Option<AcmeSettings>,
    /// How the node is installed.
    pub installation: Installation,
    /// The addresses to announce. The ledger is updated if they differ. `None` for a node that others do not need to
    /// reach.
    pub advertise: Option<Addresses>,
    /// The configured addresses of all nodes.
    pub discovery: Discovery,
    /// The node's timing.
    pub tuning: Tuning,
    /// Limits on the resources of API callers.
    pub api_limits: ApiLimits,
    /// Limits on the resources of connections.
    pub serve_limits: ServeLimits,
    /// The reverse proxies in front of the API.
    pub proxies: TrustedProxies,
    /// The internal networks that webhooks may call.
    pub webhook_networks: Networks,
    /// The URL of the proxy for webhooks to addresses outside `webhook_networks`.
    pub webhook_proxy: Option<String>,
    /// How long the API accepts new connections during shutdown, while the node is already marked as not ready.
    pub drain: Duration,
    /// Where and how often the node makes backups; `None` if it makes none.
    pub backup: Option<BackupSettings>,
    /// How long after its start the node agrees to finish an upgrade automatically; `None` if it never does.
    pub finish_upgrade_after: Option<Span>,
    /// The address of Stripe's API; `None` turns billing with Stripe off.
    pub stripe_url: Option<String>,
    /// Whether peers use TLS; false only in simulations.
    pub peer_tls: bool,
    /// Why the keys are not sealed as configured.
    pub seal_problem: SealProblem,
}

impl ServerConfig {
    pub(super) fn node(&self, identity: &Identity, secrets: &[u8]) -> NodeConfig {
        NodeConfig {
            identity: identity.clone(),
            listen: self.peer_listen.clone(),
            tuning: self.tuning,
            secrets: secrets.into(),
            tls: self.peer_tls,
            discovery: self.discovery.clone(),
        }
    }

    pub(super) fn public_certificates(&self, cluster: &Cluster, platform: &Platform) -> Option<PublicCertificates> {
        Some(PublicCertificates::new(self.acme.as_ref()?, cluster, platform))
    }

    /// The settings of a simulated server: without TLS, probes or metrics.
    pub fn simulated(peer_listen: String, api_listen: String, tuning: Tuning) -> Self {
        Self {
            peer_listen,
            api_listen,
            ops_listen: None,
            api_transport: ApiTransport::Simulated,
            acme: None,
            installation: Installation::default(),
            advertise: None,
            discovery: Discovery::default(),
            tuning,
            api_limits: ApiLimits {
                // Do not limit refusals, because the simulation's checkers expect every refusal to be recorded.
                customers: CustomerLimits {
                    refusals_per_hour: 100_000_000,
                    ..CustomerLimits::default()
                },
                ..ApiLimits::default()
            },
            serve_limits: ServeLimits::default(),
            proxies: TrustedProxies::default(),
            webhook_networks: Networks::default(),
            webhook_proxy: None,
            drain: Duration::ZERO,
            backup: None,
            finish_upgrade_after: None,
            stripe_url: None,
            peer_tls: false,
            seal_problem: SealProblem::default(),
        }
    }
}
