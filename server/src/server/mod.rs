//! Assembles a server. Start reading at [`Server::start`].

mod announce;
mod background;
mod clock_watch;
mod cluster_log;
mod config;
mod from_config;
mod listeners;
mod migration;
mod owner_watch;
mod peer_memory;
mod renewal;
mod sealed;
mod session_watch;
mod upgrade_watch;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Result, anyhow};
use raft::platform::Platform;
use raft::{Cluster, Node};
use tokio::sync::watch;
use tokio::time::sleep;
use usher_api::ApiConfig;
use usher_node::acme::PublicCertificates;
use usher_node::backups::Backups;
use usher_node::keys::{Keys, Secrets};
use usher_node::limits::memory::Memory;
use usher_node::limits::tally::Limit;
use usher_node::metrics::Metrics;
use usher_node::signer::Signer;
use usher_node::tls::ApiTls;
use usher_node::workers::Workers;

use crate::ops::Draining;
use crate::routes::Subjects;
use background::Background;
use listeners::{Listeners, transport};
use renewal::Renewal;

pub use config::{Addresses, ApiTransport, ServerConfig};
pub use listeners::{listen, ops_limits};
pub use migration::{Migration, delete_copy_in_time};

/// A running server.
pub struct Server {
    node: Node,
    api_address: SocketAddr,
    ops_address: Option<SocketAddr>,
    api_tls: Option<Arc<ApiTls>>,
    signer: Arc<Signer>,
    secrets: Secrets,
    draining: Draining,
    drain: Duration,
    stop: watch::Sender<bool>,
    listeners: Listeners,
    background: Background,
    memory: Memory,
}

impl Server {
    /// Starts a server on the disk in `platform`. It accepts requests at once; its ops listener reports when it is ready.
    pub async fn start(config: ServerConfig, keys: &Keys, platform: Platform) -> Result<Self> {
        Self::assemble(config, keys, platform, None).await
    }

    /// Builds and starts a server. `running` is the Raft node, if it was already started while the keys were sealed.
    async fn assemble(config: ServerConfig, keys: &Keys, platform: Platform, running: Option<Node>) -> Result<Self> {
        let signer = Arc::new(Signer::of(keys)?);
        let (transport, api_tls) = transport(&config.api_transport, keys)?;
        let api_listener = listen(&platform, "the API", &config.api_listen).await?;
        let api_address = api_listener.local_addr()?;
        let node = match running {
            Some(node) => node,
            None => Node::start(config.node(&keys.identity, &keys.secrets.to_bytes()), platform.clone()).await?,
        };
        let (stop, stopped) = watch::channel(false);
        let parts = Parts {
            cluster: node.cluster().clone(),
            metrics: metrics(&config),
            backups: config.backup.as_ref().map_or_default(Backups::new),
            public: config.public_certificates(node.cluster(), &platform),
            draining: Draining::default(),
            config,
            keys,
            platform,
            signer,
            api_tls,
            stopped,
        };

        parts.check_certificate();
        let subjects = Subjects::new(parts.api_config(), parts.config.stripe_url.clone());
        let background = Background::start_all(&parts, &subjects);
        let mut listeners = parts.serve_api(api_listener, transport, &subjects);
        let ops_address = parts.serve_ops(&mut listeners, &subjects).await?;
        Ok(Self {
            node,
            api_address,
            ops_address,
            memory: parts.metrics.memory().clone(),
            api_tls: parts.api_tls,
            signer: parts.signer,
            secrets: keys.secrets.clone(),
            draining: parts.draining,
            drain: parts.config.drain,
            stop,
            listeners,
            background,
        })
    }

    /// What this node knows about the memory of all nodes.
    pub const fn memory(&self) -> &Memory {
        &self.memory
    }

    pub fn node(&self) -> &Node {
        &self.node
    }

    pub fn signer(&self) -> &Signer {
        &self.signer
    }

    /// The supervisor of this node's background work.
    pub fn workers(&self) -> &Workers {
        &self.background.workers
    }

    /// The listen address of the API.
    pub fn api_address(&self) -> SocketAddr {
        self.api_address
    }

    /// The listen address for probes and metrics.
    pub fn ops_address(&self) -> Option<SocketAddr> {
        self.ops_address
    }

    /// Returns the task that keeps the certificates current. `data` is the directory with the node's keys, and `file`
    /// is `signing.certificate_file`.
    pub fn renewal(&self, data: Option<PathBuf>, file: Option<PathBuf>) -> Renewal {
        Renewal {
            cluster: self.node.cluster().clone(),
            signer: Arc::clone(&self.signer),
            secrets: self.secrets.clone(),
            api_tls: self.api_tls.clone(),
            workers: self.workers().clone(),
            data,
            file,
        }
    }

    /// Waits for a fatal error and returns it.
    pub async fn failed(&mut self) -> String {
        let cluster = self.node.cluster().clone();
        tokio::select! {
            why = self.node.failed() => why,
            why = migration::joined_older_cluster(&cluster) => why,
            Some(ended) = self.listeners.join_next() => match ended {
                Ok(Ok(())) => "a listener stopped".to_owned(),
                Ok(Err(error)) => format!("{error:#}"),
                Err(error) => error.to_string(),
            },
        }
    }

    /// Shuts down: marks the node as not ready, gives load balancers time to notice, transfers leadership, lets requests
    /// finish, and stops.
    pub async fn shutdown(mut self) {
        self.draining.begin();
        sleep(self.drain).await;
        // Transfer leadership first, so that requests in progress on this node are forwarded to the new leader.
        if let Err(why) = self.node.cluster().transfer_lead(None).await {
            tracing::warn!(why, "could not transfer leadership");
        }
        self.stop.send_replace(true);
        self.background.shutdown().await;
        while self.listeners.join_next().await.is_some() {}
        self.node.shutdown().await;
    }

    /// Serves until `shutdown` completes or a fatal error occurs.
    pub async fn run_until(mut self, shutdown: impl Future<Output = ()>) -> Result<()> {
        tokio::select! {
            () = shutdown => {
                self.shutdown().await;
                Ok(())
            }
            // No orderly shutdown: this node's disk or ledger may be damaged, so it must not answer any more requests.
            why = self.failed() => Err(anyhow!(why)),
        }
    }
}

/// The parts from which a server's workers and listeners are built.
struct Parts<'a> {
    config: ServerConfig,
    keys: &'a Keys,
    platform: Platform,
    cluster: Cluster,
    signer: Arc<Signer>,
    metrics: Arc<Metrics>,
    backups: Backups,
    public: Option<PublicCertificates>,
    api_tls: Option<Arc<ApiTls>>,
    draining: Draining,
    stopped: watch::Receiver<bool>,
}

impl Parts<'_> {
    fn check_certificate(&self) {
        let (signer, roots) = (&self.signer, &self.keys.secrets.roots);
        self.cluster.ledger(|ledger| signer.follow_grant(ledger, roots));
        self.cluster.set_certified_from(signer.certified_from());
        if let Some(remedy) = signer.certificate_missing() {
            tracing::warn!("{remedy}");
        }
    }

    fn api_config(&self) -> ApiConfig {
        let (config, keys) = (&self.config, self.keys);
        ApiConfig {
            cluster: self.cluster.clone(),
            lookup: keys.secrets.lookup.clone(),
            signer: Arc::clone(&self.signer),
            roots: keys.secrets.roots.clone(),
            authority: keys.identity.authority.clone(),
            cluster_id: keys.identity.cluster,
            platform: self.platform.clone(),
            metrics: Arc::clone(&self.metrics),
            backups: self.backups.clone(),
            public_certificates: self.public.clone(),
            installation: config.installation.clone(),
            finish_upgrade_after: config.finish_upgrade_after,
            limits: config.api_limits,
            long_polls: usher_node::limits::long_polls::LongPolls::new(&config.serve_limits),
            proxies: config.proxies.clone(),
            allowed_networks: config.webhook_networks.clone(),
            stopping: self.stopped.clone(),
            tls: self.api_tls.is_some(),
            api_tls: self.api_tls.clone(),
            seal_problem: config.seal_problem.clone(),
        }
    }
}

fn metrics(config: &ServerConfig) -> Arc<Metrics> {
    let metrics = Metrics::new();
    let capacity = config.api_limits.customers.sessions_stored_max;
    metrics.set_customer_limits(&Limit::ALL.map(Limit::name), capacity);
    metrics.connections().set_max(config.serve_limits.connections_max);
    metrics
}
