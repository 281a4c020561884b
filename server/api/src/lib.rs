//! What the handlers of all subjects share: typed requests, errors with clear messages, callers and permissions.
//!
//! A handler validates its request, turns secrets into keyed hashes, proposes a command, and converts the outcome into a
//! response. It must never decide about seats. This crate has no handlers.
//!
//! Reading order: [`Api`], [`http`] (requests and responses), [`routes`] and [`auth`] (who may do what),
//! [`index`] (long lists), [`counting`] (what each kind of license counts).
//!
//! People and logins are rows of the ledger, so every node accepts every login. A route's rule only admits the caller.
//! The handler returns only the objects that the caller may see, and answers 404 for all others.
//!
//! Pages, mails, webhooks and commands never decide what a kind of license counts; they show the result of
//! [`counting`]. `tests/selling/journey/kinds` has their texts for every kind (decision 50).

pub mod auth;
pub mod clocks;
pub mod counting;
pub mod free_plan;
pub mod http;
pub mod index;
pub mod license_billing;
pub mod routes;
pub mod site_notices;
pub mod time_zone;

use std::any::Any;
use std::net::IpAddr;
use std::ops::Deref;
use std::sync::Arc;

use axum::Router;
use axum::middleware::from_fn_with_state;
use ledger::Ledger;
use ledger::command::Proposal;
use ledger::id::{ClusterId, SessionNo, encode_base32};
use ledger::outcome::Applied;
use ledger::time::{At, Span};
use ledger::version::Feature;
use raft::platform::Platform;
use raft::{Authority, Beats, Cluster, ProposeError};
use tokio::sync::watch;
use tower::ServiceBuilder;
use tower_http::catch_panic::CatchPanicLayer;
use trust::RootSet;
use usher_node::acme::PublicCertificates;
use usher_node::backups::Backups;
use usher_node::endless::{Endless, Installed};
use usher_node::installation::Installation;
use usher_node::keyed_hash::LookupKey;
use usher_node::limits::ApiLimits;
use usher_node::limits::buffers::Buffers;
use usher_node::limits::long_polls::LongPolls;
use usher_node::limits::work::Work;
use usher_node::listener::TrustedProxies;
use usher_node::metrics::Metrics;
use usher_node::networks::Networks;
use usher_node::outbox::Worker;
use usher_node::sealing::SealProblem;
use usher_node::signer::Signer;

use auth::last_used::Uses;
use auth::rate_limit::Failures;
use auth::shares::Shares;
use http::middleware::{self, CallIds};
use http::problem::ApiError;
use http::trace::Trace;
use index::{Column, FOLLOW_EVERY, Index, Indexes};
use license_billing::BillingLookup;
use site_notices::SiteLookup;

pub use http::code::Code;
pub use http::problem::{FieldError, PROBLEM_JSON, Problem};
pub use http::sort_key::folded;
pub use http::time::Timestamp;

/// The base path of the API.
pub const BASE: &str = "/api/v1";

/// How long a command may take to reach the ledger before it is rejected. The ledger stores outcomes for much longer,
/// so a late duplicate is either recognised or rejected, and never runs twice.
const COMMAND_VALID: Span = Span::from_secs(300);

/// The dependencies and settings of the API.
pub struct ApiConfig {
    /// The replicated ledger.
    pub cluster: Cluster,
    /// The key for all keyed hashes.
    pub lookup: LookupKey,
    /// Signs session tokens.
    pub signer: Arc<Signer>,
    /// The vendor's public root keys from the key file. [`Api::roots`] returns the keys that are trusted now.
    pub roots: RootSet,
    /// The cluster's certificate authority, which join tokens pin.
    pub authority: Authority,
    /// The cluster's identity.
    pub cluster_id: ClusterId,
    /// Clock and entropy.
    pub platform: Platform,
    /// The node's metrics.
    pub metrics: Arc<Metrics>,
    /// The reason, if the node's keys are not sealed as configured.
    pub seal_problem: SealProblem,
    /// The node's backups.
    pub backups: Backups,
    /// The node's public certificates; `None` without public names.
    pub public_certificates: Option<PublicCertificates>,
    /// How the node is installed.
    pub installation: Installation,
    /// How long after its start the node agrees to finish an upgrade automatically; `None` if it never does.
    pub finish_upgrade_after: Option<Span>,
    /// Limits for callers.
    pub limits: ApiLimits,
    /// The slots for long polls of clients that wait in a queue.
    pub long_polls: LongPolls,
    /// Becomes true when the node shuts down, which ends open streams.
    pub stopping: watch::Receiver<bool>,
    /// The reverse proxies whose headers show the clients' addresses.
    pub proxies: TrustedProxies,
    /// The internal networks that outgoing requests may reach, if their URL comes from a customer or from the API.
    pub allowed_networks: Networks,
    /// Whether the API uses TLS. The login cookie then has the `__Host-` prefix, so browsers send it to this host only.
    pub tls: bool,
    /// The API's certificate.
    pub api_tls: Option<Arc<usher_node::tls::ApiTls>>,
}

/// What the handlers of all subjects share. Clones are handles to the same state.
#[derive(Clone)]
pub struct Api(Arc<Inner>);

struct Inner {
    config: ApiConfig,
    call_ids: CallIds,
    strangers: Failures<IpAddr>,
    explained: Failures<IpAddr>,
    new_trials: Failures<IpAddr>,
    shares: Shares,
    /// Two separate buffer quotas: the first for unauthenticated calls, the second for customers' calls.
    buffers: [Buffers; 2],
    uses: Uses,
    indexes: Indexes,
    billing: BillingLookup,
    sites: SiteLookup,
}

/// The state of a router: [`Api`] itself, or the state of a subject, which contains it and dereferences to it.
pub trait ApiState: Send + Sync {
    /// The state that all subjects share.
    fn api(&self) -> &Api;
}

impl ApiState for Api {
    fn api(&self) -> &Api {
        self
    }
}

impl<S: Deref<Target = Api> + Send + Sync> ApiState for S {
    fn api(&self) -> &Api {
        self
    }
}

impl Api {
    /// Creates the API's state.
    pub fn new(config: ApiConfig, billing: BillingLookup, sites: SiteLookup) -> Self {
        Self(Arc::new(Inner {
            call_ids: CallIds::new(&*config.platform.entropy),
            strangers: auth::lookup_limit::strangers(&config.limits),
            explained: auth::lookup_limit::explained(),
            new_trials: auth::lookup_limit::new_trials(),
            shares: Shares::default(),
            buffers: [(); 2].map(|()| Buffers::new(config.limits.memory_bytes)),
            uses: Uses::default(),
            indexes: Indexes::default(),
            billing,
            sites,
            config,
        }))
    }

    /// The dependencies and settings.
    pub fn config(&self) -> &ApiConfig {
        &self.0.config
    }

    /// The replicated ledger.
    pub fn cluster(&self) -> &Cluster {
        &self.0.config.cluster
    }

    /// Proposes a command, and uses its request id as the id of the current call.
    ///
    /// Do not use this for sign-ins. All failed sign-ins must look the same, and the id would reveal that the password
    /// was right.
    pub async fn propose(&self, proposal: Proposal) -> Result<Applied, ProposeError> {
        let work = self.begin_work(&proposal.command).await;
        self.propose_begun(proposal, work).await
    }

    /// Like [`propose`](Self::propose), for a caller that has already called [`begin_work`](Self::begin_work).
    pub async fn propose_begun(&self, proposal: Proposal, work: Option<Work>) -> Result<Applied, ProposeError> {
        let request = proposal.request.map(|request| request.id);
        let applied = if let Some(work) = work {
            // The command continues if its caller disconnects. A separate task holds `work`, so that the command stays
            // counted.
            let cluster = self.cluster().clone();
            let counted = tokio::spawn(async move { (cluster.propose(proposal).await, work).0 });
            counted.await.unwrap_or(Err(ProposeError::OutcomeUnknown))
        } else {
            self.cluster().propose(proposal).await
        };
        Trace::record(request, applied.as_ref().ok().map(|applied| applied.seq));
        applied
    }

    /// Renews sessions for the current call.
    pub async fn heartbeat(&self, sessions: Vec<SessionNo>) -> Result<Beats, ProposeError> {
        let beats = self.cluster().heartbeat(sessions).await?;
        Trace::record(None, Some(beats.seq));
        Ok(beats)
    }

    /// The key for all keyed hashes.
    pub fn lookup(&self) -> &LookupKey {
        &self.0.config.lookup
    }

    /// Signs session tokens.
    pub fn signer(&self) -> &Signer {
        &self.0.config.signer
    }

    /// Returns a [`Worker`], which commits changes on behalf of the cluster instead of a caller.
    pub fn worker(&self) -> Worker {
        let config = &self.0.config;
        Worker::new(&config.cluster, &config.lookup, &config.platform, &config.metrics)
    }

    /// The certificate for signing a product's permits that never expire, if the cluster has one.
    pub fn endless_for(&self, product: &str) -> Option<Endless> {
        let installed = self.cluster().ledger(Installed::of);
        self.signer().endless_for(product, installed, &self.roots())
    }

    /// The root keys that the cluster trusts.
    pub fn roots(&self) -> RootSet {
        let of_key_file = &self.config().roots;
        self.cluster()
            .ledger(|ledger| usher_node::roots::trusted(ledger, of_key_file))
    }

    /// On a site, updates the signer to use the latest grant that this node has applied.
    pub fn follow_grant(&self) {
        self.cluster()
            .ledger(|ledger| self.signer().follow_grant(ledger, &self.0.config.roots));
    }

    /// The node's metrics.
    pub fn metrics(&self) -> &Metrics {
        &self.0.config.metrics
    }

    /// The limits for callers.
    pub fn limits(&self) -> &ApiLimits {
        &self.0.config.limits
    }

    /// Looks something up in this node's ledger. If it is not found, waits until this node has everything that was
    /// acknowledged anywhere, and looks again: a follower can be slightly behind.
    pub async fn find<T>(&self, look: impl Fn(&Ledger) -> Option<T>) -> Result<Option<T>, ApiError> {
        let found = self.cluster().ledger(&look);
        if found.is_some() {
            return Ok(found);
        }
        self.cluster().barrier().await?;
        Ok(self.cluster().ledger(look))
    }

    /// The indexes of a list; `None` while this node has no memory to spare for them.
    pub async fn index<C: Column>(&self) -> Option<Index<'_, C>> {
        if self.metrics().memory().is_low() {
            return None;
        }
        Some(self.0.indexes.of(self.cluster()).await)
    }

    /// Keeps the indexes of lists up to date while the server runs, and drops them when memory is low.
    pub async fn maintain_indexes(self) {
        loop {
            tokio::time::sleep(FOLLOW_EVERY).await;
            let is_memory_low = self.metrics().memory().is_low();
            self.0.indexes.follow(self.cluster(), is_memory_low).await;
        }
    }

    /// Rejects a request's `field` until the cluster supports `feature`, because nodes of the previous release would
    /// drop it.
    pub fn require(&self, feature: Feature, field: &str) -> Result<(), ApiError> {
        if self.cluster().ledger(|ledger| ledger.supports(feature)) {
            return Ok(());
        }
        Err(ApiError::field(
            field,
            "available after the upgrade is finished; see `usher cluster upgrade status`",
        ))
    }

    /// Random bytes.
    pub fn draw<const N: usize>(&self) -> [u8; N] {
        let mut bytes = [0; N];
        self.0.config.platform.entropy.fill(&mut bytes);
        bytes
    }

    /// Returns a random request id for a call that has none. The client cannot retry such a call safely, but this node
    /// can retry forwarding it to the leader.
    pub fn draw_name(&self) -> String {
        encode_base32(&self.draw::<16>())
    }

    /// This node's wall clock, for times that are compared with other systems' clocks.
    pub fn unix_ms(&self) -> u64 {
        self.0.config.platform.clock.unix_ms()
    }

    /// This node's monotonic clock, for rate limits.
    pub fn boot_ms(&self) -> u64 {
        self.0.config.platform.clock.boot_ms()
    }

    /// This node's URL for users.
    pub fn own_url(&self) -> String {
        let me = self.cluster().me();
        let url = |ledger: &Ledger| ledger.node(me).map(|node| node.api_url.to_string());
        self.cluster().ledger(url).unwrap_or_default()
    }

    /// The deadline for a command that is proposed now.
    pub fn valid_until(&self) -> At {
        self.cluster().ledger(Ledger::at).after(COMMAND_VALID)
    }
}

/// Wraps `routes` in the middleware for every call: request id, metrics, log line, and a response even after a panic.
pub fn around<S: Clone + Send + Sync + 'static>(api: &Api, routes: Router<S>) -> Router<S> {
    let metrics = Arc::clone(&api.0.config.metrics);
    let panics = CatchPanicLayer::custom(move |panic: Box<dyn Any + Send>| middleware::panicked(&metrics, &*panic));
    let observe = from_fn_with_state(api.clone(), middleware::observe);
    routes.layer(ServiceBuilder::new().layer(observe).layer(panics))
}
