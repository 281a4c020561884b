//! A server with one node, and the calls that many tests use.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use ledger::Ledger;
use ledger::cluster::NewNode;
use ledger::command::{Command, Proposal};
use ledger::row::Row;
use ledger::time::Span;
use ledger::version::ClusterVersion;
use raft::platform::{Clock, Entropy, Net, Platform, SystemClock, SystemEntropy, Tcp};
use raft::{Joiner, Tuning};
use reqwest::header::HeaderMap;
use reqwest::{Client, Method, RequestBuilder};
use serde_json::{Value, json};
use storage::MemoryDisk;
use storage::disk::Disk;
use tokio::time::{Instant, sleep};
use trust::{RootKeyFile, UnixSeconds};
use usher::server::{ApiTransport, Server, ServerConfig};
use usher_api::BASE;
use usher_node::backups::BackupSettings;
use usher_node::founding::{self, Founding};
use usher_node::joining::join_in;
use usher_node::keys::Keys;
use usher_node::limits::ApiLimits;
use usher_node::listener::{ServeLimits, TrustedProxies};
use usher_node::networks::Networks;

use crate::ports::reserve_ports;

/// The timeout for everything that should happen immediately, on a busy machine.
pub(crate) const SOON: Duration = Duration::from_secs(90);

/// A running server with its first admin token.
pub(crate) struct TestServer {
    pub(crate) server: Server,
    pub(crate) keys: Keys,
    /// The vendor's root key. Only the first node has it.
    pub(crate) root: Option<RootKeyFile>,
    pub(crate) token: String,
    pub(crate) client: Client,
    pub(crate) platform: Platform,
}

/// The answer of a server.
#[derive(Debug)]
pub(crate) struct Answer {
    pub(crate) status: u16,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Value,
}

impl Answer {
    pub(crate) async fn of(request: RequestBuilder) -> Self {
        let response = request.send().await.unwrap();
        let (status, headers) = (response.status().as_u16(), response.headers().clone());
        let text = response.text().await.unwrap();
        let body = serde_json::from_str(&text).unwrap_or(Value::String(text));
        Self { status, headers, body }
    }

    /// The body of the answer, which must have this status.
    #[track_caller]
    pub(crate) fn expect(self, status: u16) -> Value {
        assert_eq!(self.status, status, "{}", self.body);
        self.body
    }

    /// The body of the answer, which must be a problem with this code.
    #[track_caller]
    pub(crate) fn problem(self, status: u16, code: &str) -> Value {
        assert_eq!(
            (self.status, self.body["code"].as_str()),
            (status, Some(code)),
            "{}",
            self.body
        );
        assert_eq!(self.headers["content-type"], "application/problem+json");
        assert_eq!(self.body["status"], status);
        assert_eq!(
            self.body["request_id"].as_str(),
            self.headers["x-request-id"].to_str().ok()
        );
        self.body
    }

    pub(crate) fn header(&self, name: &str) -> &str {
        self.headers.get(name).map_or("", |value| value.to_str().unwrap())
    }
}

/// The settings of a test server.
pub(crate) struct Options {
    pub(crate) api_limits: ApiLimits,
    pub(crate) serve_limits: ServeLimits,
    pub(crate) proxies: TrustedProxies,
    pub(crate) drain: Duration,
    pub(crate) transport: ApiTransport,
    pub(crate) tuning: Tuning,
    pub(crate) disk: Arc<dyn Disk>,
    pub(crate) clock: Arc<dyn Clock>,
    pub(crate) entropy: Arc<dyn Entropy>,
    pub(crate) backup: Option<BackupSettings>,
    pub(crate) webhook_networks: Networks,
    /// The listen address for peers. Port 0 suits only a node that no other node joins.
    pub(crate) peer_address: String,
    /// The advertised URL.
    pub(crate) api_url: &'static str,
    /// The initial cluster version.
    pub(crate) cluster_version: ClusterVersion,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            api_limits: ApiLimits::default(),
            serve_limits: ServeLimits::default(),
            proxies: TrustedProxies::default(),
            drain: Duration::ZERO,
            transport: ApiTransport::Plain,
            tuning: Tuning::default(),
            disk: Arc::new(MemoryDisk::new().unwrap()),
            clock: Arc::new(SystemClock),
            entropy: Arc::new(SystemEntropy),
            backup: None,
            webhook_networks: Networks::default(),
            peer_address: "127.0.0.1:0".to_owned(),
            api_url: "http://127.0.0.1:4600",
            cluster_version: ClusterVersion::NEWEST,
        }
    }
}

/// The machine's clocks, which a test can advance.
#[derive(Debug, Default)]
pub(crate) struct MovableClock {
    /// How far both clocks are ahead.
    ahead_ms: AtomicU64,
    /// How far the wall clock is ahead in addition to `ahead_ms`.
    wall_ahead_ms: AtomicU64,
    is_synchronised: AtomicBool,
}

impl MovableClock {
    pub(crate) fn put_forward(&self, by: Duration) {
        self.ahead_ms.fetch_add(ms(by), Ordering::Relaxed);
    }

    /// Changes the wall clock only, as if someone had set it.
    pub(crate) fn set_wall_ahead(&self, by: Duration, is_synchronised: bool) {
        self.is_synchronised.store(is_synchronised, Ordering::Relaxed);
        self.wall_ahead_ms.store(ms(by), Ordering::Relaxed);
    }
}

fn ms(span: Duration) -> u64 {
    u64::try_from(span.as_millis()).unwrap()
}

impl Clock for MovableClock {
    fn unix_ms(&self) -> u64 {
        let ahead_ms = self.ahead_ms.load(Ordering::Relaxed) + self.wall_ahead_ms.load(Ordering::Relaxed);
        SystemClock.unix_ms() + ahead_ms
    }

    fn boot_ms(&self) -> u64 {
        SystemClock.boot_ms() + self.ahead_ms.load(Ordering::Relaxed)
    }

    fn is_synchronised(&self) -> bool {
        self.is_synchronised.load(Ordering::Relaxed)
    }
}

impl TestServer {
    pub(crate) async fn start() -> Self {
        Self::with(Options::default()).await
    }

    pub(crate) async fn with(options: Options) -> Self {
        let platform = Platform {
            clock: options.clock,
            entropy: options.entropy,
            ..Platform::system(options.disk)
        };
        let advertised = match options.peer_address.as_str() {
            "127.0.0.1:0" => "127.0.0.1:4700",
            address => address,
        };
        let founding = Founding {
            name: "test".to_owned(),
            peer_address: advertised.to_owned(),
            api_url: options.api_url.to_owned(),
            root_key: None,
        };
        let now = UnixSeconds::new(platform.clock.unix_ms() / 1_000);
        let (keys, root) = founding::make_keys(&founding, &*platform.entropy, now).unwrap();
        let config = ServerConfig {
            api_transport: options.transport,
            tuning: options.tuning,
            api_limits: options.api_limits,
            serve_limits: options.serve_limits,
            proxies: options.proxies,
            drain: options.drain,
            backup: options.backup,
            webhook_networks: options.webhook_networks,
            ..on_loopback(options.peer_address)
        };
        let server = Server::start(config, &keys, platform.clone()).await.unwrap();
        let first = NewNode {
            name: founding.name.as_str().into(),
            peer_address: founding.peer_address.as_str().into(),
            api_url: founding.api_url.as_str().into(),
            spki: keys.identity.spki().unwrap(),
        };
        server.node().found_at(first, options.cluster_version).await.unwrap();
        let token = founding::found(server.node(), &founding, &keys, &*platform.entropy)
            .await
            .unwrap();
        Self {
            server,
            keys,
            root,
            token: token.to_string(),
            client: client(),
            platform,
        }
    }

    /// Another node of this server's cluster, with its own disk. It starts no election, however slow the test is.
    pub(crate) async fn join(&self) -> Self {
        self.join_over(Arc::new(Tcp)).await
    }

    /// Like [`Self::join`], over a network that the test provides.
    pub(crate) async fn join_over(&self, net: Arc<dyn Net>) -> Self {
        self.join_with(net, ApiLimits::default()).await
    }

    pub(crate) async fn join_with(&self, net: Arc<dyn Net>, api_limits: ApiLimits) -> Self {
        let token = self.post("/cluster/join-tokens", json!({})).await.expect(201);
        let token = text(&token["token"]).parse().unwrap();
        let cluster = self.server.node().cluster();
        let founder = cluster.ledger(|ledger| ledger.nodes().next().unwrap().peer_address.to_string());
        let peer_address = free_address();
        let joiner = Joiner {
            name: "another".to_owned(),
            peer_address: peer_address.clone(),
            api_url: "http://127.0.0.1:4601".to_owned(),
            replaces: None,
        };
        let platform = Platform {
            net,
            ..Platform::system(Arc::new(MemoryDisk::new().unwrap()))
        };
        let dir = tempfile::tempdir().unwrap();
        Box::pin(join_in(dir.path(), &founder, &token, joiner, &platform, None))
            .await
            .unwrap();
        let keys = Keys::load(dir.path()).unwrap();
        let config = ServerConfig {
            api_limits,
            tuning: Tuning {
                election_min: SOON,
                election_max: 2 * SOON,
                ..Tuning::default()
            },
            ..on_loopback(peer_address)
        };
        let server = Box::pin(Server::start(config, &keys, platform.clone())).await.unwrap();
        Self {
            server,
            keys,
            root: None,
            token: self.token.clone(),
            client: client(),
            platform,
        }
    }

    /// Lets session time pass. A clock jump does not advance it much, because each entry adds two seconds at most.
    pub(crate) async fn pass(&self, clock: &MovableClock, span: Span) {
        let cluster = self.server.node().cluster();
        let session_time = || cluster.ledger(Ledger::session_time);
        let end = session_time().after(span);
        while session_time() < end {
            clock.put_forward(Duration::from_secs(2));
            let tick = Proposal::by_system(Command::Tick);
            cluster.propose(tick).await.unwrap();
        }
    }

    /// The URL of a call below the API's base path.
    pub(crate) fn url(&self, path: &str) -> String {
        format!("http://{}{BASE}{path}", self.server.api_address())
    }

    pub(crate) fn ops_url(&self, path: &str) -> String {
        format!("http://{}{path}", self.server.ops_address().unwrap())
    }

    pub(crate) fn request(&self, method: &str, path: &str) -> RequestBuilder {
        let method = Method::from_bytes(method.as_bytes()).unwrap();
        self.client.request(method, self.url(path)).bearer_auth(&self.token)
    }

    pub(crate) async fn get(&self, path: &str) -> Answer {
        Answer::of(self.request("GET", path)).await
    }

    pub(crate) async fn post(&self, path: &str, body: Value) -> Answer {
        Answer::of(self.request("POST", path).json(&body)).await
    }

    pub(crate) async fn patch(&self, path: &str, body: Value) -> Answer {
        Answer::of(self.request("PATCH", path).json(&body)).await
    }

    /// A seat call, without a token.
    pub(crate) async fn public(&self, method: &str, path: &str, body: &Value) -> Answer {
        let method = Method::from_bytes(method.as_bytes()).unwrap();
        Answer::of(self.client.request(method, self.url(path)).json(body)).await
    }

    pub(crate) async fn acquire(&self, key: &str, hardware: &str) -> Answer {
        self.public(
            "POST",
            "/licenses/acquire",
            &json!({"license_key": key, "hardware_id": hardware}),
        )
        .await
    }

    pub(crate) async fn heartbeat(&self, session: &str) -> Answer {
        self.public("PUT", "/licenses/heartbeat", &json!({"session_id": session}))
            .await
    }

    pub(crate) async fn release(&self, session: &str) -> Answer {
        self.public("DELETE", "/licenses/release", &json!({"session_id": session}))
            .await
    }

    /// A product, a plan with these terms, a customer and a license.
    pub(crate) async fn sell(&self, terms: Value) -> Sold {
        let product = json!({
            "code": "coditect", "name": "Coditect", "key_prefix": "CODITECT",
            "renewal_url": "https://vendor.example/renew",
        });
        let product = self.post("/products", product).await.expect(201);
        let mut plan = json!({"product": "coditect", "code": "pro", "name": "Pro"});
        plan.as_object_mut().unwrap().extend(terms.as_object().unwrap().clone());
        let plan = self.post("/plans", plan).await.expect(201);
        let customer = self
            .post("/customers", json!({"name": "Acme", "reference": "crm-1"}))
            .await
            .expect(201);
        let license = self
            .post("/licenses", json!({"plan": "pro", "customer": "crm-1"}))
            .await
            .expect(201);
        Sold {
            key: text(&license["license_key"]),
            license: text(&license["id"]),
            product: text(&product["id"]),
            plan: text(&plan["id"]),
            customer: text(&customer["id"]),
        }
    }

    /// All data of the ledger except its clock, the number of commands, which ticks increase, and the last use of
    /// tokens, which every call can change.
    pub(crate) fn rows(&self) -> Vec<Row> {
        let rows = |ledger: &Ledger| {
            ledger
                .rows()
                .filter(|row| !matches!(row, Row::Meta(_) | Row::TokenUse(_)))
                .collect()
        };
        self.server.node().cluster().ledger(rows)
    }

    /// The number of records in the audit log.
    pub(crate) fn audit_size(&self) -> u64 {
        self.server.node().cluster().ledger(Ledger::audit_size)
    }

    /// The text at a URL.
    pub(crate) async fn fetch(&self, url: &str) -> String {
        self.client.get(url).send().await.unwrap().text().await.unwrap()
    }

    /// The value of a metric, by its name and labels.
    pub(crate) async fn metric(&self, name: &str) -> Option<f64> {
        let text = self.fetch(&self.ops_url("/metrics")).await;
        let line = text
            .lines()
            .find(|line| line.split_once(' ').is_some_and(|(metric, _)| metric == name))?;
        line.rsplit(' ').next().unwrap().parse().ok()
    }
}

/// A server with default settings, and its clock.
pub(crate) async fn with_clock() -> (TestServer, Arc<MovableClock>) {
    let clock = Arc::new(MovableClock::default());
    let options = Options {
        clock: clock.clone(),
        ..Options::default()
    };
    (TestServer::with(options).await, clock)
}

/// Advances the clock and waits until the ledger has followed.
pub(crate) async fn leap(server: &TestServer, clock: &MovableClock, by: Duration) {
    clock.put_forward(by);
    server.pass(clock, Span::from_ms(1)).await;
}

/// A server with plain HTTP on loopback and default settings otherwise.
pub(crate) fn on_loopback(peer_listen: String) -> ServerConfig {
    ServerConfig {
        peer_listen,
        api_listen: "127.0.0.1:0".to_owned(),
        ops_listen: Some("127.0.0.1:0".to_owned()),
        api_transport: ApiTransport::Plain,
        acme: None,
        installation: usher_node::installation::Installation::default(),
        advertise: None,
        tuning: Tuning::default(),
        api_limits: ApiLimits::default(),
        serve_limits: ServeLimits::default(),
        proxies: TrustedProxies::default(),
        webhook_networks: Networks::default(),
        webhook_proxy: None,
        drain: Duration::ZERO,
        backup: None,
        finish_upgrade_after: None,
        stripe_url: None,
        peer_tls: true,
        seal_problem: usher_node::sealing::SealProblem::default(),
        discovery: raft::Discovery::default(),
    }
}

pub(crate) fn client() -> Client {
    // Trust no certificates, so that each new client does not spend time reading the system's.
    let builder = Client::builder().tls_certs_only([]);
    builder.no_proxy().timeout(SOON).build().unwrap()
}

/// An address of this machine without a listener, which no other test gets.
pub(crate) fn free_address() -> String {
    format!("127.0.0.1:{}", reserve_ports())
}

/// The result of [`TestServer::sell`].
pub(crate) struct Sold {
    pub(crate) key: String,
    pub(crate) license: String,
    pub(crate) product: String,
    pub(crate) plan: String,
    pub(crate) customer: String,
}

#[track_caller]
pub(crate) fn text(value: &Value) -> String {
    value
        .as_str()
        .unwrap_or_else(|| panic!("{value} is not a text"))
        .to_owned()
}

/// Repeats a check until it succeeds.
pub(crate) async fn until<F: Future<Output = Option<T>>, T>(what: &str, mut ask: impl FnMut() -> F) -> T {
    let by = Instant::now() + SOON;
    loop {
        if let Some(answer) = ask().await {
            return answer;
        }
        assert!(Instant::now() < by, "{what} did not happen within {SOON:?}");
        sleep(Duration::from_millis(20)).await;
    }
}
