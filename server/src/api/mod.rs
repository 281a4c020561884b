//! The HTTP API: typed requests, and responses with clear messages.
//!
//! Seat decisions are made in the crate `licensing`, not here. A handler validates its request, turns secrets into
//! keyed hashes, proposes a command, and converts the outcome into a response. Only this folder knows HTTP status
//! codes.
//!
//! Reading order: [`router`], then `seats` (the three most important calls), `http` (shared by all operations), `auth`
//! (permissions) and one folder per subject. Folders depend on each other in one direction only; tests/tidy.rs lists
//! the layers.

mod analytics;
mod audit;
mod auth;
mod billing;
pub(crate) mod catalogue;
pub(crate) mod cluster;
mod direct;
mod history;
pub(crate) mod http;
mod import;
mod licenses;
mod loans;
mod mail;
mod openapi;
mod people;
mod refusals;
mod seats;
mod sessions;
mod sign_up;
mod sites;
mod webhooks;

use std::any::Any;
use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::header::CONTENT_TYPE;
use axum::middleware::from_fn_with_state;
use axum::routing::{any, get};
use licensing::command::Proposal;
use licensing::id::{ClusterId, SessionNo, encode_base32};
use licensing::ledger::Ledger;
use licensing::outcome::Applied;
use licensing::time::{At, Span};
use raft::seams::Seams;
use raft::{Authority, Beats, Cluster, ProposeError};
use tokio::sync::watch;
use tower::ServiceBuilder;
use tower_http::catch_panic::CatchPanicLayer;
use trust::RootSet;
use utoipa_axum::router::OpenApiRouter;

use crate::backups::Backups;
use crate::billing::intake::Intake;
use crate::billing::sync::Billing;
use crate::identity::password::Passwords;
use crate::identity::providers::Providers;
use crate::keyed_hash::LookupKey;
use crate::limits::CustomerLimits;
use crate::listener::TrustedProxies;
use crate::ops::Metrics;
use crate::outbox::Worker;
use crate::sealing::SealProblem;
use crate::signer::Signer;
use auth::last_used::Uses;
use auth::mail_limit::MailLimits;
use auth::rate_limit::Failures;
use auth::shares::Shares;
use history::license_history::Recall;
use history::past_hours::PastHours;
use http::middleware::{self, CallIds};
use http::problem::ApiError;
use http::trace::Trace;

pub(crate) use audit::record::Record as ExportedRecord;
pub use auth::access::access_table;
pub use cluster::clock::CONFIRMED_WITHIN;
pub use direct::Direct;
pub use http::code::Code;
pub use http::problem::{FieldError, PROBLEM_JSON, Problem};
pub use http::sorted_page::folded;
pub use http::time::Timestamp;
pub use openapi::document;

/// The base path of the API.
pub const BASE: &str = "/api/v1";

/// How long a command may take to reach the ledger before it is rejected. Much shorter than the time for which outcomes
/// are remembered, so that a repeated command is either recognised or rejected.
const COMMAND_VALID: Span = Span::from_secs(300);

/// The dependencies and settings of the API.
pub struct ApiConfig {
    /// The replicated ledger.
    pub cluster: Cluster,
    /// The key for all keyed hashes.
    pub lookup: LookupKey,
    /// Signs session tokens.
    pub signer: Arc<Signer>,
    /// The vendor's public root keys, which applications pin.
    pub roots: RootSet,
    /// The cluster's certificate authority, which join tokens pin.
    pub authority: Authority,
    /// The cluster's identity.
    pub cluster_id: ClusterId,
    /// Clock and entropy.
    pub seams: Seams,
    /// The node's metrics.
    pub metrics: Arc<Metrics>,
    /// Why the node's keys are not sealed as configured.
    pub seal_problem: SealProblem,
    /// The node's backups.
    pub backups: Backups,
    /// How long after its start the node agrees to finish an upgrade automatically; `None` if it never does.
    pub finish_upgrade_after: Option<Span>,
    /// The address of Stripe's API; `None` turns billing with Stripe off.
    pub stripe_url: Option<String>,
    /// Limits for callers.
    pub limits: ApiLimits,
    /// Becomes true when the node shuts down, which ends open streams.
    pub stopping: watch::Receiver<bool>,
    /// The reverse proxies whose headers show the clients' addresses.
    pub proxies: TrustedProxies,
    /// Whether the API uses TLS. The login cookie then has the `__Host-` prefix, so browsers send it to this host only.
    pub tls: bool,
}

/// Limits for callers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ApiLimits {
    /// The timeout for receiving a request body.
    pub body_within: Duration,
    /// How many failed lookups, of unknown license keys and API tokens, one address may make in a burst.
    pub failed_lookups_burst: u32,
    /// How many more it may make per minute. Successful lookups are never counted.
    pub failed_lookups_per_minute: u32,
    /// How many sign-ins may fail in a burst from one address. Failed codes for user tokens are counted separately,
    /// with the same limit. One account may have three times as many failures, from all addresses together.
    pub failed_sign_ins_burst: u32,
    /// How many more sign-ins may fail per minute, per address and per account.
    pub failed_sign_ins_per_minute: u32,
    /// What one customer or license may use.
    pub customers: CustomerLimits,
}

impl Default for ApiLimits {
    fn default() -> Self {
        Self {
            body_within: Duration::from_secs(10),
            failed_lookups_burst: 100,
            failed_lookups_per_minute: 120,
            failed_sign_ins_burst: 10,
            failed_sign_ins_per_minute: 10,
            customers: CustomerLimits::default(),
        }
    }
}

/// The API's state, shared by all clones.
#[derive(Clone)]
pub struct Api(Arc<Inner>);

struct Inner {
    config: ApiConfig,
    call_ids: CallIds,
    strangers: Failures<IpAddr>,
    failed_by_source: Failures<IpAddr>,
    failed_by_account: Failures<[u8; 32]>,
    failed_codes: Failures<IpAddr>,
    explained: Failures<IpAddr>,
    mail_limits: MailLimits,
    shares: Shares,
    passwords: Passwords,
    providers: Providers,
    uses: Uses,
    billing: Billing,
    billing_limit: billing::CallLimit,
    stripe_events: Arc<Intake>,
    large_events: billing::LargeEvents,
    recall: Recall,
    past_hours: PastHours,
}

impl Api {
    /// Creates the API's state.
    pub fn new(config: ApiConfig) -> Self {
        let call_ids = CallIds::new(&*config.seams.entropy);
        let ApiLimits {
            failed_sign_ins_burst: burst,
            failed_sign_ins_per_minute: per_minute,
            ..
        } = config.limits;
        cluster::about::publish(&config);
        Self(Arc::new(Inner {
            call_ids,
            strangers: auth::lookup_limit::strangers(&config.limits),
            failed_by_source: Failures::new(burst, per_minute, IpAddr::V4(Ipv4Addr::UNSPECIFIED)),
            failed_by_account: Failures::new(burst.saturating_mul(3), per_minute, [0; 32]),
            failed_codes: Failures::new(burst, per_minute, IpAddr::V4(Ipv4Addr::UNSPECIFIED)),
            explained: auth::lookup_limit::explained(),
            mail_limits: MailLimits::default(),
            shares: Shares::default(),
            passwords: Passwords::new(&config.lookup),
            providers: Providers::new(Arc::clone(&config.seams.clock)),
            uses: Uses::default(),
            billing: Billing {
                cluster: config.cluster.clone(),
                lookup: config.lookup.clone(),
                entropy: Arc::clone(&config.seams.entropy),
                stripe_url: config.stripe_url.clone(),
                http: Arc::default(),
            },
            billing_limit: billing::CallLimit::default(),
            stripe_events: Arc::default(),
            large_events: billing::LargeEvents::default(),
            recall: Recall::default(),
            past_hours: PastHours::default(),
            config,
        }))
    }

    fn cluster(&self) -> &Cluster {
        &self.0.config.cluster
    }

    /// Proposes a command, whose id becomes that of the current call. Not for sign-ins: their refusals must all look the
    /// same, and the id would show that a password was right.
    async fn propose(&self, proposal: Proposal) -> Result<Applied, ProposeError> {
        let request = proposal.request.map(|request| request.id);
        let applied = self.cluster().propose(proposal).await;
        let seq = applied.as_ref().ok().map(|applied| applied.seq);
        Trace { request, seq }.note();
        applied
    }

    /// Renews sessions for the current call.
    async fn heartbeat(&self, sessions: Vec<SessionNo>) -> Result<Beats, ProposeError> {
        let beats = self.cluster().heartbeat(sessions).await?;
        let seq = Some(beats.seq);
        Trace { request: None, seq }.note();
        Ok(beats)
    }

    fn lookup(&self) -> &LookupKey {
        &self.0.config.lookup
    }

    fn signer(&self) -> &Signer {
        &self.0.config.signer
    }

    /// For changes in the name of the cluster.
    fn worker(&self) -> Worker {
        let config = &self.0.config;
        Worker::new(&config.cluster, &config.lookup, &config.seams, &config.metrics)
    }

    /// Signs under the grant that this node has applied last, if the cluster is a site.
    fn follow_grant(&self) {
        self.cluster()
            .ledger(|ledger| self.signer().follow_grant(ledger.site(), &self.0.config.roots));
    }

    fn providers(&self) -> &Providers {
        &self.0.providers
    }

    fn metrics(&self) -> &Metrics {
        &self.0.config.metrics
    }

    fn limits(&self) -> &ApiLimits {
        &self.0.config.limits
    }

    /// Looks something up in this node's ledger. If it is not found, waits until this node has everything that was
    /// acknowledged anywhere, and looks again: a follower can be slightly behind.
    async fn find<T>(&self, look: impl Fn(&Ledger) -> Option<T>) -> Result<Option<T>, ApiError> {
        let found = self.cluster().ledger(&look);
        if found.is_some() {
            return Ok(found);
        }
        self.cluster().barrier().await?;
        Ok(self.cluster().ledger(look))
    }

    /// Random bytes.
    fn draw<const N: usize>(&self) -> [u8; N] {
        let mut bytes = [0; N];
        self.0.config.seams.entropy.fill(&mut bytes);
        bytes
    }

    /// A random request id for a call without one. The client cannot repeat such a call, but the node can when it
    /// forwards it to the leader.
    fn draw_name(&self) -> String {
        encode_base32(&self.draw::<16>())
    }

    /// This node's wall clock, for times that are compared with other systems' clocks.
    fn unix_ms(&self) -> u64 {
        self.0.config.seams.clock.unix_ms()
    }

    /// This node's monotonic clock, for rate limits.
    fn boot_ms(&self) -> u64 {
        self.0.config.seams.clock.boot_ms()
    }

    /// This node's URL for users.
    fn own_url(&self) -> String {
        let me = self.cluster().me();
        let url = |ledger: &Ledger| ledger.node(me).map(|node| node.api_url.to_string());
        self.cluster().ledger(url).unwrap_or_default()
    }

    /// The deadline for a command that is proposed now.
    fn valid_until(&self) -> At {
        self.cluster().ledger(Ledger::at).after(COMMAND_VALID)
    }
}

/// The API with its OpenAPI document, and the console.
pub fn router(api: Api) -> Router {
    let (routes, document) = routes().split_for_parts();
    let document = Bytes::from(openapi::to_json(&openapi::complete(document)));
    let served = get(move |State(api): State<Api>| async move {
        (
            [(CONTENT_TYPE, "application/json")],
            openapi::below(&api.base_path(), document),
        )
    });
    let routes = routes
        .route(&format!("{BASE}/openapi.json"), served)
        .route("/", any(middleware::console))
        .route("/assets/{*path}", any(middleware::console))
        .fallback(middleware::console)
        .method_not_allowed_fallback(middleware::unknown_method);
    http::base_path::mounted(api.clone(), around(&api, routes).with_state(api))
}

/// Wraps `routes` in the middleware for every call: request id, metrics, log line, and a response even after a panic.
pub fn around<S: Clone + Send + Sync + 'static>(api: &Api, routes: Router<S>) -> Router<S> {
    let metrics = Arc::clone(&api.0.config.metrics);
    let panics = CatchPanicLayer::custom(move |panic: Box<dyn Any + Send>| middleware::panicked(&metrics, &*panic));
    let observe = from_fn_with_state(api.clone(), middleware::observe);
    routes.layer(ServiceBuilder::new().layer(observe).layer(panics))
}

/// Every documented route.
fn routes() -> OpenApiRouter<Api> {
    let routes = OpenApiRouter::default()
        .merge(seats::routes())
        .merge(catalogue::routes())
        .merge(licenses::routes())
        .merge(loans::routes())
        .merge(billing::routes())
        .merge(import::routes())
        .merge(analytics::routes())
        .merge(refusals::routes())
        .merge(history::routes())
        .merge(sessions::routes())
        .merge(people::routes())
        .merge(sign_up::routes())
        .merge(mail::routes())
        .merge(webhooks::routes())
        .merge(audit::routes())
        .merge(sites::routes())
        .merge(cluster::routes());
    OpenApiRouter::default().nest(BASE, routes)
}
