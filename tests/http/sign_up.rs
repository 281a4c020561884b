//! Buyers sign up with stand-ins for Google and GitHub.

use std::time::Duration;

use ledger::Ledger;
use ledger::document::Collection;
use raft::platform::Clock;
use serde_json::{Value, json};
use usher_node::metrics::Metrics;
use usher_node::outbox::Worker;
use usher_people::sign_up::prune;

use crate::identity::{Browser, add, claims, error_of, login_of};
use crate::provider::{CLIENT, Key, Provider, with};
use crate::support::{Answer, MovableClock, TestServer, leap, text, until, with_clock};

const ORDER: &str = "/buy?seats=5";
const JOIN: &str = "/?join_team";
const LEAVE: &str = "/buy?leave_team";
const BOB: &str = "bob@gmail.com";

/// A server with a free plan, and a provider with self-registration.
struct Shop {
    server: TestServer,
    provider: Provider,
    key: Key,
    id: String,
    plan: String,
}

impl Shop {
    async fn open(kind: &str) -> Self {
        Self::on(TestServer::start().await, kind).await
    }

    async fn on(server: TestServer, kind: &str) -> Self {
        let key = Key::new("first");
        let provider = Provider::start(&[&key]).await;
        let id = add(
            &server,
            &provider.issuer,
            json!({"kind": kind, "self_registration": true}),
        )
        .await;
        let plan = server.sell(json!({})).await.plan;
        assert_eq!(server.get("/sign-up").await.expect(200)["providers"], json!([]));
        let offer = server.request("PUT", &format!("/plans/{plan}/offer"));
        Answer::of(offer.json(&json!({"kind": "free"}))).await.expect(200);
        assert_eq!(server.get("/sign-up").await.expect(200)["providers"][0]["id"], id);
        Self {
            server,
            provider,
            key,
            id,
            plan,
        }
    }

    fn token(&self, email: &str, nonce: &str) -> String {
        let valid = claims(&self.provider, nonce, MovableClock::default().unix_ms());
        self.key.sign(&with(valid, &json!({"sub": email, "email": email})))
    }

    async fn sign_in(&self, email: &str, page: &str) -> Answer {
        self.sign_in_from("same-origin", email, page).await
    }

    /// Signs in through the provider. Both mock providers report only Gmail addresses as verified.
    async fn sign_in_from(&self, site: &'static str, email: &str, page: &str) -> Answer {
        let mut browser = Browser::of(&self.server);
        browser.site = site;
        let begun = browser.begin(&self.id, Some(page)).await;
        self.provider.is_github_with(
            json!({"id": email.bytes().map(u64::from).sum::<u64>(), "login": "buyer"}),
            json!([{"email": email, "primary": true, "verified": email.ends_with("@gmail.com")}]),
        );
        self.provider
            .grant("code", &begun.challenge, Some(self.token(email, &begun.nonce)));
        Browser::of(&self.server).come_back(&begun, "code").await
    }

    async fn call(&self, login: &str, method: &str, path: &str, body: Value) -> Answer {
        Answer::of(self.server.with_cookie(method, path, login).json(&body)).await
    }

    /// Buys the free plan, and returns the license key.
    async fn buy(&self, login: &str) -> String {
        let order = json!({"plan_id": self.plan});
        text(&self.call(login, "POST", "/billing/purchases", order).await.expect(200)["key"])
    }

    /// Eve signs up and invites Bob. Returns her login.
    async fn stranger(&self) -> String {
        let eve = login_of(&self.sign_in("eve@gmail.com", ORDER).await, ORDER);
        let bob = json!({"email": BOB, "name": "Bob", "role": "member-admin"});
        self.call(&eve, "POST", "/people", bob).await.expect(201);
        eve
    }

    async fn has_bob(&self, login: &str) -> bool {
        Answer::of(self.server.with_cookie("GET", &format!("/people/{BOB}"), login))
            .await
            .status
            == 200
    }

    async fn change_provider(&self, change: Value) {
        self.server.patch("/identity-providers/Acme", change).await.expect(200);
    }
}

#[tokio::test]
async fn a_buyer_with_a_verified_address_signs_up_once_and_gets_a_key() {
    for kind in ["google", "github"] {
        let shop = Shop::open(kind).await;
        assert_eq!(
            error_of(&shop.sign_in("bob@example.org", ORDER).await),
            "email_not_verified"
        );
        shop.buy(&login_of(&shop.sign_in(BOB, ORDER).await, ORDER)).await;
        login_of(&shop.sign_in(BOB, ORDER).await, ORDER);
        let people = shop.server.get("/people?role=member-admin&sort=name").await.expect(200);
        assert_eq!(people["total"], 1, "{kind}");
    }
}

#[tokio::test]
async fn invited_buyer_decides_whether_to_join_the_inviting_team() {
    for (kind, choice) in [("google", JOIN), ("google", LEAVE), ("github", JOIN), ("github", LEAVE)] {
        let shop = Shop::open(kind).await;
        let eve = shop.stranger().await;
        for (site, page) in [("same-origin", ORDER), ("cross-site", choice), ("none", choice)] {
            assert_eq!(error_of(&shop.sign_in_from(site, BOB, page).await), "address_in_team");
        }
        shop.buy(&login_of(&shop.sign_in(BOB, choice).await, choice)).await;
        // A second choice has no effect.
        login_of(&shop.sign_in(BOB, LEAVE).await, LEAVE);
        assert_eq!(shop.has_bob(&eve).await, choice == JOIN);
    }
}

#[tokio::test]
async fn a_disabled_member_can_buy_but_gets_no_seat_of_the_former_team() {
    let shop = Shop::open("google").await;
    let eve = shop.stranger().await;
    let disabled = shop
        .call(&eve, "PATCH", &format!("/people/{BOB}"), json!({"disabled": true}))
        .await;
    let entry = format!("/people/{}", text(&disabled.expect(200)["id"]));
    shop.change_provider(json!({"self_registration": false})).await;
    assert_eq!(error_of(&shop.sign_in(BOB, ORDER).await), "refused");
    assert!(shop.has_bob(&eve).await);

    shop.change_provider(json!({"self_registration": true, "accept_on_acquire": true, "audience": CLIENT}))
        .await;
    let bob = login_of(&shop.sign_in(BOB, ORDER).await, ORDER);
    let (own, former) = (shop.buy(&bob).await, shop.buy(&eve).await);
    let acquire = async |key: &str| {
        let body = json!({"license_key": key, "hardware_id": "desk-of-bob", "jwt_token": shop.token(BOB, "")});
        shop.server.public("POST", "/licenses/acquire", &body).await
    };
    acquire(&own).await.expect(200);
    acquire(&former).await.problem(401, "TOKEN_INVALID");
    shop.call(&eve, "DELETE", &entry, json!({})).await.expect(204);
    acquire(&former).await.expect(200);
}

#[tokio::test]
async fn a_team_keeps_its_last_admin_unless_staff_remove_them() {
    let shop = Shop::open("google").await;
    // Bob is an admin too, but has never signed in.
    let (eve, path) = (shop.stranger().await, "/people/eve@gmail.com");
    for (method, body) in [
        ("DELETE", json!({})),
        ("PATCH", json!({"role": "member"})),
        ("PATCH", json!({"disabled": true})),
    ] {
        let problem = shop.call(&eve, method, path, body).await.problem(409, "CONFLICT");
        assert!(text(&problem["detail"]).contains("must keep one admin"), "{problem}");
    }
    login_of(&shop.sign_in(BOB, JOIN).await, JOIN);
    shop.call(&eve, "DELETE", path, json!({})).await.expect(204);
    Answer::of(shop.server.request("DELETE", &format!("/people/{BOB}")))
        .await
        .expect(204);
}

#[tokio::test]
async fn one_account_creates_at_most_three_customers() {
    let shop = Shop::open("google").await;
    for _ in 0..3 {
        login_of(&shop.sign_in(BOB, ORDER).await, ORDER);
        Answer::of(shop.server.request("DELETE", &format!("/people/{BOB}")))
            .await
            .expect(204);
    }
    assert_eq!(error_of(&shop.sign_in(BOB, ORDER).await), "too_many_customers");
    login_of(&shop.sign_in("eve@gmail.com", ORDER).await, ORDER);
}

#[tokio::test]
async fn self_registered_team_may_have_at_most_fifty_more_people_than_seats() {
    let shop = Shop::open("google").await;
    let eve = login_of(&shop.sign_in("eve@gmail.com", ORDER).await, ORDER);
    let team = shop.server.get("/people/eve@gmail.com").await.expect(200)["customer"].clone();
    let member =
        |number| json!({"email": format!("{number}@example.com"), "name": "M", "role": "member", "customer": team});
    // The limit does not apply when the vendor's staff add people.
    for number in 0..50 {
        shop.server.post("/people", member(number)).await.expect(201);
    }
    let problem = shop
        .call(&eve, "POST", "/people", member(50))
        .await
        .problem(409, "CONFLICT");
    assert!(text(&problem["detail"]).contains("maximum of 50 people"), "{problem}");
    let license = json!({"plan": shop.plan, "customer": team, "seats": 2});
    shop.server.post("/licenses", license).await.expect(201);
    shop.call(&eve, "POST", "/people", member(50)).await.expect(201);
    shop.call(&eve, "POST", "/people", member(51))
        .await
        .problem(409, "CONFLICT");
}

#[tokio::test]
async fn sign_up_links_and_counters_are_deleted_once_obsolete_and_no_earlier() {
    const HOUR: Duration = Duration::from_secs(3_600);
    let (server, clock) = with_clock().await;
    let shop = Shop::on(server, "google").await;
    let server = &shop.server;
    let smtp = json!({"host": "127.0.0.1", "port": 1, "tls": "none", "from": "usher@example.com"});
    for (path, body) in [
        ("/mail/settings", smtp),
        ("/sign-in/link", json!({"all_customers": true})),
    ] {
        Answer::of(server.request("PUT", path).json(&body)).await.expect(200);
    }
    login_of(&shop.sign_in(BOB, ORDER).await, ORDER);
    let bob = format!("/people/{BOB}");
    server.patch(&bob, json!({"reset_access": true})).await.expect(200);
    let [ann, eve] = ["ann", "eve"].map(|name| json!({"name": name, "email": format!("{name}@example.com")}));
    server.post("/customers", ann.clone()).await.expect(201);
    for (path, who) in [("/sign-in/link", ann), ("/sign-up", eve)] {
        let body = json!({"email": who["email"]});
        server.public("POST", path, &body).await.expect(202);
    }

    let cluster = server.server.node().cluster();
    let worker = Worker::new(cluster, &server.keys.secrets.lookup, &server.platform, &Metrics::new());
    let all = [
        "sign_in_links",
        "email_links",
        "access_resets",
        "account_sign_ups",
        "self_registered",
    ];
    let kept = async || {
        prune::once(&worker).await.unwrap();
        let has = |ledger: &Ledger, name| ledger.documents(Collection::named(name), None).next().is_some();
        let kept = all.into_iter().filter(|name| cluster.ledger(|it| has(it, name)));
        kept.collect::<Vec<_>>()
    };
    until("all documents", async || (kept().await == all).then_some(())).await;
    leap(server, &clock, HOUR).await;
    assert_eq!(kept().await, all[1..]);
    leap(server, &clock, 24 * HOUR).await;
    assert_eq!(kept().await, all[2..]);
    Answer::of(server.request("DELETE", &bob)).await.expect(204);
    assert_eq!(kept().await, all[3..]);
    leap(server, &clock, 365 * 24 * HOUR).await;
    assert_eq!(kept().await, all[4..]);
}
