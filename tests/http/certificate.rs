//! A cluster whose certificate does not allow it to sign.

use serde_json::{Value, json};
use trust::{IssuerClaims, IssuerLimits, PathLength, Seconds, UnixSeconds, issue_certificate};
use usher::server::Server;

use crate::support::{Answer, SOON, TestServer, client, on_loopback, text};

const HOUR: Seconds = Seconds::new(3_600);
const LAPTOP: &str = "laptop-fingerprint";
const DESKTOP: &str = "desktop-fingerprint";

/// When a certificate expires.
#[derive(Debug, Clone, Copy)]
enum Expires {
    In(Seconds),
    Ago(Seconds),
}

impl TestServer {
    /// Restarts the node on its disk with a certificate for these products, which expires after this time.
    async fn restart_certified(self, expires: Expires, products: Option<&[&str]>) -> Self {
        self.restart_with(expires, products, PathLength::new(0)).await
    }

    /// Restarts the node with a certificate that allows it to issue grants.
    pub(crate) async fn restart_for_sites(self) -> Self {
        self.restart_with(Expires::In(Seconds::new(365 * 86_400)), None, PathLength::new(1))
            .await
    }

    async fn restart_with(self, expires: Expires, products: Option<&[&str]>, path: PathLength) -> Self {
        let Self {
            server,
            mut keys,
            root,
            token,
            platform,
            ..
        } = self;
        server.shutdown().await;
        let now = platform.clock.unix_ms() / 1_000;
        let (issued_at, expires_at) = match expires {
            Expires::In(span) => (now, now + span.get()),
            Expires::Ago(span) => (now - span.get() - 1, now - span.get()),
        };
        let root_key = root.as_ref().expect("the founder has the root's key").key();
        let claims = IssuerClaims {
            issuer: root_key.kid(),
            cluster: keys.identity.cluster.to_string().parse().unwrap(),
            key: keys.secrets.signing.public(),
            issued_at: UnixSeconds::new(issued_at),
            limits: IssuerLimits {
                expires_at: UnixSeconds::new(expires_at),
                path,
                products: products.map(|codes| codes.iter().map(|code| code.parse().unwrap()).collect()),
                grace_max: None,
            },
        };
        keys.secrets.chain = vec![issue_certificate(root_key, None, &claims).unwrap()];
        let server = Server::start(on_loopback("127.0.0.1:0".to_owned()), &keys, platform.clone())
            .await
            .unwrap();
        assert!(server.node().cluster().is_recovered(SOON).await);
        Self {
            server,
            keys,
            root,
            token,
            client: client(),
            platform,
        }
    }
}

async fn batch(server: &TestServer, sessions: &[&Value], tokens: bool) -> Answer {
    let body = json!({"session_ids": sessions, "tokens": tokens});
    Answer::of(server.request("PUT", "/licenses/heartbeats").json(&body)).await
}

async fn in_use(server: &TestServer, license: &str) -> Value {
    server.get(&format!("/licenses/{license}")).await.expect(200)["seats"]["in_use"].clone()
}

#[tokio::test]
async fn expired_cluster_certificate_blocks_new_seats_but_existing_sessions_are_kept() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 10})).await;
    let seat = server.acquire(&sold.key, LAPTOP).await.expect(200);
    let session = text(&seat["session_id"]);

    let server = server.restart_certified(Expires::Ago(HOUR), None).await;
    let cluster = server.get("/cluster").await.expect(200);
    let time = |member: &str| text(&cluster[member]).parse::<jiff::Timestamp>().unwrap();
    assert!(time("certified_until") < time("at"), "{cluster}");
    let answer = server.acquire(&sold.key, DESKTOP).await;
    assert_ne!(answer.header("retry-after"), "");
    let problem = answer.problem(503, "CERTIFICATE_EXPIRED");
    assert!(text(&problem["detail"]).contains("certificate expired at"), "{problem}");
    assert_eq!(in_use(&server, &sold.license).await, 1);
    server.heartbeat(&session).await.problem(503, "CERTIFICATE_EXPIRED");
    batch(&server, &[&seat["session_id"]], true)
        .await
        .problem(503, "CERTIFICATE_EXPIRED");
    // Heartbeats in batches and releases need no signature.
    let kept = batch(&server, &[&seat["session_id"]], false).await.expect(200);
    assert_eq!(kept["results"][0]["ok"], true);
    // A request that would be refused anyway gets that error instead of `CERTIFICATE_EXPIRED`.
    let stranger = pasted::LicenseKey::new("CODITECT", [7; 16]);
    server
        .acquire(stranger.reveal(), LAPTOP)
        .await
        .problem(404, "LICENSE_NOT_FOUND");

    let server = server.restart_certified(Expires::In(HOUR), None).await;
    server.heartbeat(&session).await.expect(200);
    server.acquire(&sold.key, DESKTOP).await.expect(200);
    assert_eq!(in_use(&server, &sold.license).await, 2);
}

#[tokio::test]
async fn one_token_that_cannot_be_signed_does_not_fail_the_whole_heartbeat_batch() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 10})).await;
    let product = json!({"code": "other", "name": "Other", "key_prefix": "OTHER"});
    server.post("/products", product).await.expect(201);
    server
        .post("/plans", json!({"product": "other", "code": "one", "name": "One"}))
        .await
        .expect(201);
    let other = server
        .post("/licenses", json!({"plan": "one", "customer": "crm-1"}))
        .await
        .expect(201);
    let first = server.acquire(&sold.key, LAPTOP).await.expect(200);
    let uncertified = server.acquire(&text(&other["license_key"]), LAPTOP).await.expect(200);
    let last = server.acquire(&sold.key, DESKTOP).await.expect(200);

    let server = server.restart_certified(Expires::In(HOUR), Some(&["coditect"])).await;
    let sessions = [&first["session_id"], &uncertified["session_id"], &last["session_id"]];
    let answer = batch(&server, &sessions, true).await.expect(200);
    let results = answer["results"].as_array().unwrap();
    assert_eq!(results.len(), 3);
    for (result, seat) in [(&results[0], &first), (&results[2], &last)] {
        assert_eq!((&result["ok"], &result["session"]), (&json!(true), &seat["session"]));
        assert!(result["signed_token"].is_string(), "{result}");
    }
    assert_eq!(results[1], json!({"ok": false, "code": "INTERNAL"}));
}
