//! What all calls have in common: headers, TLS, panics, the server's shutdown.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use raft::platform::{BoxFuture, BoxStream, Listener};
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout};
use tower::ServiceExt;
use usher::routes::{Subjects, document};
use usher::server::ApiTransport;
use usher_api::{ApiConfig, BASE, around};
use usher_node::limits::ApiLimits;
use usher_node::listener::{ServeError, ServeLimits, Transport, TrustedProxies, serve};
use usher_node::metrics::Metrics;
use usher_node::signer::Signer;

use crate::support::{Answer, Options, SOON, TestServer, client, until};

#[tokio::test]
async fn every_answer_has_a_request_id_and_security_headers() {
    let server = TestServer::start().await;
    let answers = [
        server.get("/cluster").await,
        server.get("/nothing").await,
        server.acquire("nonsense", "laptop-fingerprint").await,
        Answer::of(server.client.get(server.url("/openapi.json"))).await,
    ];
    let mut names = std::collections::BTreeSet::new();
    for answer in &answers {
        assert_eq!(answer.header("x-content-type-options"), "nosniff");
        assert_eq!(answer.header("cache-control"), "no-store");
        assert_eq!(answer.header("referrer-policy"), "no-referrer");
        assert!(
            answer
                .header("content-security-policy")
                .contains("frame-ancestors 'none'")
        );
        assert!(answer.header("x-request-id").starts_with("req_"));
        names.insert(answer.header("x-request-id").to_owned());
    }
    assert_eq!(names.len(), answers.len(), "each call has a unique id");
}

#[tokio::test]
async fn the_checked_in_openapi_document_is_served() {
    let server = TestServer::start().await;
    let document = server.fetch(&server.url("/openapi.json")).await;
    assert_eq!(document, self::document());
}

#[tokio::test]
async fn an_unknown_path_returns_a_problem_document() {
    let server = TestServer::start().await;
    for path in ["/nothing", "/licenses/acquire/", "//products"] {
        let problem = server.get(path).await.problem(404, "INVALID_REQUEST");
        assert_eq!(problem["errors"][0]["field"], "path");
    }
}

#[tokio::test]
async fn head_is_answered_like_get_without_a_body() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({})).await;
    let document: serde_json::Value = serde_json::from_str(&document()).unwrap();
    let paths = document["paths"].as_object().unwrap();
    let mut succeeded = 0;
    for (path, _) in paths.iter().filter(|(_, item)| item["get"].is_object()) {
        let path = path.strip_prefix(BASE).unwrap();
        let path = path.replace("/licenses/{id}", &format!("/licenses/{}", sold.license));
        let get = server.request("GET", &path).send().await.unwrap();
        let head = server.request("HEAD", &path).send().await.unwrap();
        assert_eq!(head.status(), get.status(), "{path}");
        assert_eq!(
            head.headers().get("content-type"),
            get.headers().get("content-type"),
            "{path}"
        );
        succeeded += usize::from(head.status().is_success());
        assert!(head.bytes().await.unwrap().is_empty(), "{path}");
    }
    assert!(succeeded > 10, "{succeeded}");
}

#[tokio::test]
async fn a_panic_is_answered_and_the_server_keeps_running() {
    let server = TestServer::start().await;
    let secrets = &server.keys.secrets;
    let signer = Signer::new(Arc::clone(&secrets.signing), secrets.chain.clone(), &secrets.roots).unwrap();
    let config = ApiConfig {
        seal_problem: usher_node::sealing::SealProblem::default(),
        backups: usher_node::backups::Backups::default(),
        api_tls: None,
        public_certificates: None,
        installation: usher_node::installation::Installation::default(),
        finish_upgrade_after: None,
        cluster: server.server.node().cluster().clone(),
        lookup: secrets.lookup.clone(),
        signer: Arc::new(signer),
        roots: secrets.roots.clone(),
        authority: server.keys.identity.authority.clone(),
        cluster_id: server.keys.identity.cluster,
        platform: server.platform.clone(),
        metrics: Metrics::new(),
        stopping: tokio::sync::watch::channel(false).1,
        proxies: TrustedProxies::default(),
        allowed_networks: usher_node::networks::Networks::default(),
        long_polls: usher_node::limits::long_polls::LongPolls::default(),
        tls: false,
        limits: ApiLimits::default(),
    };
    let subjects = Subjects::new(config, None);
    let broken = axum::Router::new().route("/broken", axum::routing::get(broken));
    let router = around(&subjects.api, broken);
    let request = || {
        axum::http::Request::get("/broken")
            .body(axum::body::Body::empty())
            .unwrap()
    };
    let direct = subjects.seats_before(router.clone());
    for is_direct in [false, true, false, true] {
        let response = if is_direct {
            direct.call("/broken", self::broken, request()).await
        } else {
            router.clone().oneshot(request()).await.unwrap()
        };
        assert_eq!(response.status(), 500);
        let body = axum::body::to_bytes(response.into_body(), 10_000).await.unwrap();
        let problem: serde_json::Value = serde_json::from_slice(&body).unwrap();
        assert_eq!(problem["code"], "INTERNAL");
        assert!(
            !problem.to_string().contains("inner secret"),
            "the client does not read why"
        );
    }
}

async fn broken() -> &'static str {
    panic!("inner secret")
}

#[tokio::test]
async fn https_uses_the_clusters_certificate_and_http_2() {
    let names = vec!["localhost".to_owned(), "127.0.0.1".to_owned()];
    let transport = ApiTransport::ByCluster { names };
    let server = TestServer::with(Options {
        transport,
        ..Options::default()
    })
    .await;
    let authority = reqwest::Certificate::from_der(&server.keys.identity.authority.certificate).unwrap();
    let client = reqwest::Client::builder()
        .no_proxy()
        .tls_certs_only([authority])
        .timeout(SOON)
        .build()
        .unwrap();
    let url = format!(
        "https://127.0.0.1:{}/api/v1/openapi.json",
        server.server.api_address().port()
    );
    let response = client.get(&url).send().await.unwrap();
    assert_eq!(
        (response.status().as_u16(), response.version()),
        (200, reqwest::Version::HTTP_2)
    );

    let stranger = reqwest::Client::builder().no_proxy().timeout(SOON).build().unwrap();
    assert!(
        stranger.get(&url).send().await.is_err(),
        "nobody else's certificate authority vouches for it"
    );
}

#[tokio::test]
async fn a_client_without_tls_is_disconnected() {
    let transport = ApiTransport::ByCluster {
        names: vec!["localhost".to_owned()],
    };
    let serve_limits = ServeLimits {
        handshake_within: Duration::from_millis(200),
        ..ServeLimits::default()
    };
    let server = TestServer::with(Options {
        serve_limits,
        transport,
        ..Options::default()
    })
    .await;
    for greeting in [&b"GET / HTTP/1.1\r\n\r\n"[..], b""] {
        let mut stream = TcpStream::connect(server.server.api_address()).await.unwrap();
        stream.write_all(greeting).await.unwrap();
        let mut rest = Vec::new();
        let _ = timeout(SOON, stream.read_to_end(&mut rest))
            .await
            .expect("the server closes the connection");
        assert!(!rest.starts_with(b"HTTP/"), "nothing is answered in the clear");
    }
}

/// A listener on a non-loopback address.
struct Open;

impl Listener for Open {
    fn accept(&self) -> BoxFuture<'_, io::Result<(BoxStream, SocketAddr)>> {
        Box::pin(std::future::pending())
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok("10.0.0.1:4600".parse().unwrap())
    }
}

#[tokio::test]
async fn plain_http_is_allowed_on_loopback_only() {
    let refused = serve(
        usher_node::listener::Ports::one(Box::new(Open), Transport::PlainOnLoopback),
        axum::Router::new(),
        ServeLimits::default(),
        Metrics::new(),
        std::future::pending(),
    );
    assert!(matches!(refused.await, Err(ServeError::PlainBeyondLoopback(_))));
}

#[tokio::test]
async fn a_draining_node_is_not_ready_and_still_accepts_connections() {
    let drain = Duration::from_secs(2);
    let server = TestServer::with(Options {
        drain,
        ..Options::default()
    })
    .await;
    let (api, ready) = (server.url("/openapi.json"), server.ops_url("/readyz?exclude=recovered"));
    let begun = Instant::now();
    let ending = tokio::spawn(server.server.shutdown());
    until("the end of readiness", async || {
        let answer = client().get(&ready).send().await.unwrap();
        (answer.status() == 503).then_some(())
    })
    .await;
    // A new client, which must open a new connection, is still served.
    assert_eq!(client().get(&api).send().await.unwrap().status(), 200);
    timeout(SOON, ending).await.unwrap().unwrap();
    assert!(begun.elapsed() >= drain);
    assert!(client().get(&api).send().await.unwrap_err().is_connect());
}

#[tokio::test]
async fn a_running_request_is_completed_before_the_server_stops() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({})).await;
    let seat = server.acquire(&sold.key, "laptop-fingerprint").await.expect(200);
    let mut stream = TcpStream::connect(server.server.api_address()).await.unwrap();
    let body = json!({"session_id": seat["session_id"]}).to_string();
    let head = "PUT /api/v1/licenses/heartbeat HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n";
    stream
        .write_all(format!("{head}Content-Length: {}\r\n\r\n", body.len()).as_bytes())
        .await
        .unwrap();
    // The server must have read the request's headers before the shutdown starts. A completed call on another
    // connection ensures that.
    server.get("/cluster").await.expect(200);
    let address = server.server.api_address();
    let ending = tokio::spawn(server.server.shutdown());
    until("the end of new connections", async || {
        TcpStream::connect(address).await.err()
    })
    .await;
    stream.write_all(body.as_bytes()).await.unwrap();
    let mut answer = String::new();
    timeout(SOON, stream.read_to_string(&mut answer))
        .await
        .unwrap()
        .unwrap();
    assert!(answer.starts_with("HTTP/1.1 200 "), "{answer}");
    assert!(answer.to_lowercase().contains("connection: close"), "{answer}");
    timeout(SOON, ending).await.unwrap().unwrap();
}
