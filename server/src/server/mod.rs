//! Assembles a server. Start reading at [`Server::start`].

mod announce;
mod background;
mod clock_watch;
mod cluster_log;
mod from_config;
mod renewal;
mod sealed;
mod session_watch;
mod upgrade_watch;

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, anyhow, bail};
use licensing::time::{At, Span};
use raft::seams::{Listener, Seams};
use raft::{Discovery, Identity, Node, NodeConfig, Tuning};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::sleep;
use usher_api::ApiConfig;
use usher_api::http::time::Timestamp;
use usher_billing as billing;
use usher_node::backups::create::Source;
use usher_node::backups::{BackupSettings, Backups, schedule};
use usher_node::keys::{Keys, Secrets};
use usher_node::limits::tally::{self, Limit};
use usher_node::limits::{ApiLimits, CustomerLimits};
use usher_node::listener::{ServeLimits, Transport, TrustedProxies, serve};
use usher_node::metrics::Metrics;
use usher_node::networks::Networks;
use usher_node::outbox::Worker;
use usher_node::sealing::SealProblem;
use usher_node::signer::{Signer, is_of_site};
use usher_node::tls::ApiTls;
use usher_node::workers::Workers;

use crate::ops::{self, Draining, Ops};
use crate::routes::Subjects;
use announce::Announcer;
use background::Background;
use renewal::Renewal;

/// The maximum number of connections to the ops listener.
const OPS_CONNECTIONS_MAX: usize = 128;

/// How long before the certificate expires the server logs a reminder at start.
const RENEWAL_DUE: Span = Span::from_secs(30 * 86_400);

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

/// The addresses that a node announces to others. Missing ones keep their value in the ledger.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Addresses {
    /// The address for peers, `host:port`.
    pub peer: Option<String>,
    /// The URL of its API.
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
    /// The URL of the proxy for webhooks to other addresses.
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
    fn node(&self, identity: &Identity, secrets: &[u8]) -> NodeConfig {
        NodeConfig {
            identity: identity.clone(),
            listen: self.peer_listen.clone(),
            tuning: self.tuning,
            secrets: secrets.into(),
            tls: self.peer_tls,
            discovery: self.discovery.clone(),
        }
    }

    /// The settings of a simulated server: without TLS, probes or metrics.
    pub fn simulated(peer_listen: String, api_listen: String, tuning: Tuning) -> Self {
        Self {
            peer_listen,
            api_listen,
            ops_listen: None,
            api_transport: ApiTransport::Simulated,
            advertise: None,
            discovery: Discovery::default(),
            tuning,
            api_limits: ApiLimits {
                // The checkers expect that every refusal is remembered.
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
    listeners: JoinSet<Result<()>>,
    background: Background,
}

impl Server {
    /// Starts a server on the disk in `seams`. It accepts requests at once; its ops listener reports when it is ready.
    pub async fn start(config: ServerConfig, keys: &Keys, seams: Seams) -> Result<Self> {
        Self::assemble(config, keys, seams, None).await
    }

    /// `running` is the node if it was started while it was sealed.
    async fn assemble(config: ServerConfig, keys: &Keys, seams: Seams, running: Option<Node>) -> Result<Self> {
        let secrets = &keys.secrets;
        let signer = Arc::new(Signer::of(keys)?);
        let metrics = Metrics::new();
        let draining = Draining::default();
        let (transport, api_tls) = transport(&config.api_transport, keys)?;
        let api_listener = listen(&seams, "the API", &config.api_listen).await?;
        let api_address = api_listener.local_addr()?;

        let node = match running {
            Some(node) => node,
            None => Node::start(config.node(&keys.identity, &secrets.to_bytes()), seams.clone()).await?,
        };
        let cluster = node.cluster().clone();
        cluster.ledger(|ledger| signer.follow_grant(ledger.site(), &secrets.roots));
        cluster.has_passed(signer.certified_from());
        remind_of_renewal(&signer, At::from_ms(seams.clock.unix_ms()));

        let mut background = Background::new(metrics.workers().clone());
        if let Some(set) = config.advertise {
            let announcer = Announcer {
                cluster: cluster.clone(),
                set,
                certificate: api_tls.clone(),
            };
            // The certificate must contain the host name in the ledger from the first connection on.
            announcer.certify();
            background.start("addresses", &announcer, Announcer::run);
        }

        background.start("clocks", &cluster, clock_watch::run);

        // Mails and webhooks use the real network.
        if !matches!(config.api_transport, ApiTransport::Simulated) {
            let worker = Worker::new(&cluster, &secrets.lookup, &seams, &metrics);
            background.start_outboxes(worker, config.webhook_networks, config.webhook_proxy);
        }

        if let Some(wait) = config.finish_upgrade_after {
            background.start("upgrade", &(cluster.clone(), wait), upgrade_watch::run);
        }

        let backups = config.backup.as_ref().map(Backups::new).unwrap_or_default();
        if let Some(settings) = config.backup {
            let source = Source {
                cluster: cluster.clone(),
                keys: keys.clone(),
                signer: Arc::clone(&signer),
                entropy: Arc::clone(&seams.entropy),
                backups: backups.clone(),
                workers: metrics.workers().clone(),
            };
            background.start(schedule::WORKER, &(source, settings), schedule::run);
        }

        let (stop, stopped) = watch::channel(false);
        let api = ApiConfig {
            cluster: cluster.clone(),
            lookup: secrets.lookup.clone(),
            signer: Arc::clone(&signer),
            roots: secrets.roots.clone(),
            authority: keys.identity.authority.clone(),
            cluster_id: keys.identity.cluster,
            seams: seams.clone(),
            metrics: Arc::clone(&metrics),
            backups: backups.clone(),
            finish_upgrade_after: config.finish_upgrade_after,
            limits: config.api_limits,
            proxies: config.proxies,
            stopping: stopped.clone(),
            tls: api_tls.is_some(),
            seal_problem: config.seal_problem,
        };
        let subjects = Subjects::new(api, config.stripe_url);
        let mut listeners = JoinSet::new();
        let billing = subjects.billing.billing();
        if billing.stripe_url.is_some() {
            let parts = (billing.clone(), Arc::clone(&metrics));
            background.start("billing", &parts, billing::worker::run);
        }
        let worker = Worker::new(&cluster, &secrets.lookup, &seams, &metrics);
        background.start("limit-counts", &(Arc::clone(subjects.api.tally()), worker), tally::run);
        let room = config.api_limits.customers.sessions_stored_max;
        metrics.set_customer_limits(&Limit::ALL.map(Limit::name), room);
        let api = serve(
            api_listener,
            transport,
            subjects.seats_before(subjects.router()),
            config.serve_limits,
            Arc::clone(&metrics),
            until_stopped(stopped.clone()),
        );
        listeners.spawn(async move { api.await.context("the API") });

        let mut ops_address = None;
        if let Some(address) = config.ops_listen {
            let listener = listen(&seams, "the ops listener", &address).await?;
            ops_address = Some(listener.local_addr()?);
            metrics.set_connections_max(config.serve_limits.connections_max);
            let parts = (cluster.clone(), Arc::clone(&metrics));
            background.start("cluster-log", &parts, cluster_log::run);
            background.start("session-metrics", &parts, session_watch::run);
            let state = Ops {
                cluster,
                seams: seams.clone(),
                signer: Arc::clone(&signer),
                metrics: Arc::clone(&metrics),
                draining: draining.clone(),
                backups,
                api_tls: api_tls.clone(),
            };
            let ops = serve(
                listener,
                Transport::Plain,
                ops::router(state),
                ops_limits(config.serve_limits),
                metrics,
                until_stopped(stopped),
            );
            listeners.spawn(async move { ops.await.context("the ops listener") });
        }
        Ok(Self {
            node,
            api_address,
            ops_address,
            api_tls,
            signer,
            secrets: secrets.clone(),
            draining,
            drain: config.drain,
            stop,
            listeners,
            background,
        })
    }

    /// The node.
    pub fn node(&self) -> &Node {
        &self.node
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

    /// What keeps the certificates current. `data` has the node's keys, and `file` is `signing.certificate_file`.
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
        tokio::select! {
            why = self.node.failed() => why,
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

/// Logs a reminder to renew the certificate. Without it nothing can be signed, and a renewal can take time, because the
/// root key is kept offline.
fn remind_of_renewal(signer: &Signer, at: At) {
    let until = signer.certified_until();
    if let Some(remedy) = signer.certificate_missing() {
        tracing::warn!("{remedy}");
    } else if until.since(at) < RENEWAL_DUE && !is_of_site(&signer.chain()) {
        tracing::warn!(
            until = %Timestamp(until),
            "the cluster's certificate expires soon or has expired; then no seat can be \
             acquired or renewed. Create a new one with `usher key certify` where the root key is, and install \
             it on one node with `usher key install`"
        );
    }
}

/// The limits of the ops listener. Only a few machines of the operator use it, so the number of
/// connections is small, and the reserved file descriptors cover it.
pub fn ops_limits(limits: ServeLimits) -> ServeLimits {
    ServeLimits {
        connections_max: limits.connections_max.min(OPS_CONNECTIONS_MAX),
        ..limits
    }
}

async fn until_stopped(mut stopped: watch::Receiver<bool>) {
    // Stop as well if the server is dropped.
    let _ = stopped.wait_for(|stopped| *stopped).await;
}

/// Listens on `address`. `what` names the listener in the error, which includes a remedy.
pub async fn listen(seams: &Seams, what: &str, address: &str) -> Result<Box<dyn Listener>> {
    let listening = seams.net.listen(address).await;
    listening.map_err(|error| {
        let next = why_not_listening(&error);
        anyhow!(error).context(format!("{what} cannot listen on {address}{next}"))
    })
}

/// The remedy for an address that cannot be listened on, to be appended to the error message.
fn why_not_listening(error: &io::Error) -> &'static str {
    match error.kind() {
        io::ErrorKind::PermissionDenied => {
            ": ports below 1024 need the capability CAP_NET_BIND_SERVICE. Set \
             `AmbientCapabilities=CAP_NET_BIND_SERVICE` in the systemd unit, run `setcap \
             cap_net_bind_service=+ep` on the binary, or use a higher port"
        }
        io::ErrorKind::AddrInUse => ": another process is listening on it; `ss -ltnp` shows which",
        io::ErrorKind::AddrNotAvailable => ": this machine has no such address; list its addresses with `ip address`",
        _ => "",
    }
}

fn transport(chosen: &ApiTransport, keys: &Keys) -> Result<(Transport, Option<Arc<ApiTls>>)> {
    let tls = match chosen {
        ApiTransport::Plain => return Ok((Transport::PlainOnLoopback, None)),
        ApiTransport::Simulated => return Ok((Transport::Plain, None)),
        ApiTransport::Files { certificate, key } => ApiTls::from_files(certificate, key)?,
        ApiTransport::ByCluster { names } => {
            if names.is_empty() {
                bail!("the API's certificate needs a name: set api.advertise to the URL where clients reach it");
            }
            ApiTls::certified_by(&keys.identity.authority, keys.identity.cluster, names)?
        }
    };
    tls.certify_local(&keys.identity.authority, keys.identity.cluster)?;
    let tls = Arc::new(tls);
    Ok((Transport::Tls(Arc::clone(&tls)), Some(tls)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_forbidden_port_is_not_blamed_on_another_process() {
        let why = |errno: rustix::io::Errno| why_not_listening(&errno.into());
        assert!(why(rustix::io::Errno::ACCESS).contains("CAP_NET_BIND_SERVICE"));
        assert!(why(rustix::io::Errno::ADDRINUSE).contains("another process"));
    }
}
