//! When an account passes to another user by a new address, a move or a reset, the old credentials stop working.

use std::collections::BTreeSet;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use raft::platform::Clock;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use usher_node::limits::ApiLimits;

use crate::identity::{Browser, add, claims};
use crate::people::{PASSWORD, cookie_of, secret_of};
use crate::provider::{Key, Provider, with};
use crate::support::{Answer, MovableClock, Options, TestServer, text};

const VERIFIER: &str = "a-verifier-of-at-least-forty-three-characters";

/// Roles with their customers.
const PLACES: [(&str, Option<&str>); 6] = [
    ("owner", None),
    ("auditor", None),
    ("member", Some("crm-1")),
    ("member-admin", Some("crm-1")),
    ("member", Some("crm-2")),
    ("member-admin", Some("crm-2")),
];

/// A credential that the current user of the account can act with.
#[derive(Debug, Clone)]
enum Credential {
    Link(String),
    Password(String),
    Cookie(String),
    UserToken(String),
    LoginCode(String),
    ApiToken(String),
    Account(String),
}

#[derive(Debug, Clone, Copy)]
enum Event {
    /// A user accepts the account's set-up link, and then obtains every kind of credential.
    Occupy,
    NewAddress,
    Place(usize),
    Disable(bool),
    Reset,
}

/// A server, and one account that passes from user to user.
struct World {
    server: TestServer,
    provider: (Provider, Key, String),
    /// A license key of each customer.
    keys: [String; 2],
    path: String,
    held: Vec<Credential>,
    numbers: u32,
}

impl World {
    async fn new() -> Self {
        let api_limits = ApiLimits {
            failed_lookups_burst: 100_000,
            failed_sign_ins_burst: 100_000,
            ..ApiLimits::default()
        };
        let server = TestServer::with(Options {
            api_limits,
            ..Options::default()
        })
        .await;
        let sold = server
            .sell(json!({"holder": "user", "seats": 99, "sessions_per_holder_max": 999}))
            .await;
        let other = json!({"name": "Other", "reference": "crm-2"});
        server.post("/customers", other).await.expect(201);
        let second = server
            .post("/licenses", json!({"plan": sold.plan, "customer": "crm-2"}))
            .await;
        let keys = [sold.key, text(&second.expect(201)["license_key"])];
        // Add a second owner, because the last owner's role cannot be changed.
        server.person("boss@vendor.example", "Boss", "owner", None).await;
        let key = Key::new("first");
        let provider = Provider::start(&[&key]).await;
        let id = add(&server, &provider.issuer, json!({})).await;
        let ann = json!({"email": "ann@example.com", "name": "Ann", "role": "member", "customer": "crm-2"});
        let ann = server.post("/people", ann).await.expect(201);
        Self {
            path: format!("/people/{}", text(&ann["id"])),
            held: vec![Credential::Link(secret_of(&ann["link"]))],
            provider: (provider, key, id),
            numbers: 0,
            server,
            keys,
        }
    }

    async fn person(&self) -> Value {
        self.server.get(&self.path).await.expect(200)
    }

    async fn change(&self, change: Value) -> Value {
        self.server.patch(&self.path, change).await.expect(200)
    }

    async fn link(&self) -> String {
        let invited = self.server.post(&format!("{}/invitation", self.path), json!({})).await;
        secret_of(&invited.expect(200)["link"])
    }

    async fn sign_in(&self, password: &str) -> Answer {
        let body = json!({"email": self.person().await["email"], "password": password});
        self.server.public("POST", "/logins", &body).await
    }

    /// Whether an account at the provider, with this verified address, gets a login.
    async fn signs_in(&self, account: &str, email: &Value) -> bool {
        let (browser, (provider, key, id)) = (Browser::of(&self.server), &self.provider);
        let begun = browser.begin(id, None).await;
        let valid = claims(provider, &begun.nonce, MovableClock::default().unix_ms());
        let token = key.sign(&with(valid, &json!({"sub": account, "email": email})));
        provider.grant("code", &begun.challenge, Some(token));
        let answer = browser.come_back(&begun, "code").await;
        let mut cookies = answer.headers.get_all("set-cookie").iter();
        cookies.any(|cookie| cookie.to_str().unwrap().starts_with("usher_login="))
    }

    async fn occupy(&mut self) -> String {
        self.numbers += 1;
        let (password, person) = (format!("{PASSWORD} {}", self.numbers), self.person().await);
        let set_up = json!({"secret": self.link().await, "password": password});
        self.server.public("POST", "/setup", &set_up).await.expect(200);
        let cookie = cookie_of(&self.sign_in(&password).await);
        let call =
            async |path, body: Value| Answer::of(self.server.with_cookie("POST", path, &cookie).json(&body)).await;
        let challenge = json!({"challenge": URL_SAFE_NO_PAD.encode(Sha256::digest(VERIFIER))});
        let mut got = vec![
            Credential::UserToken(text(&call("/me/user-tokens", json!({})).await.expect(200)["token"])),
            Credential::LoginCode(text(&call("/me/login-codes", challenge).await.expect(200)["code"])),
            Credential::Password(password),
            Credential::Cookie(cookie.clone()),
            Credential::Link(self.link().await),
        ];
        if person["role"] == "owner" {
            let new = json!({"name": "Theirs", "scope": "admin"});
            let first = text(&call("/tokens", new.clone()).await.expect(201)["token"]);
            let request = self.server.client.post(self.server.url("/tokens")).bearer_auth(&first);
            let second = text(&Answer::of(request.json(&new)).await.expect(201)["token"]);
            got.extend([first, second].map(Credential::ApiToken));
        }
        let account = format!("account-{}", self.numbers);
        if self.signs_in(&account, &person["email"]).await {
            got.push(Credential::Account(account));
        }
        for credential in &got {
            assert!(self.works(credential).await, "{credential:?} of {person}");
        }
        self.held.extend(got);
        cookie
    }

    async fn works(&self, credential: &Credential) -> bool {
        let public = async |path, body: Value| self.server.public("POST", path, &body).await.status == 200;
        let me = || self.server.client.get(self.server.url("/me"));
        match credential {
            Credential::Link(secret) => public("/setup/preview", json!({"secret": secret})).await,
            Credential::Password(password) => self.sign_in(password).await.status == 201,
            Credential::Cookie(cookie) => Answer::of(me().header("Cookie", cookie)).await.status == 200,
            Credential::ApiToken(token) => Answer::of(me().bearer_auth(token)).await.status == 200,
            Credential::LoginCode(code) => public("/user-tokens", json!({"code": code, "verifier": VERIFIER})).await,
            Credential::Account(account) => self.signs_in(account, &json!("stranger@example.com")).await,
            Credential::UserToken(token) => {
                let key = &self.keys[usize::from(self.person().await["customer_name"] == "Other")];
                let ask = json!({"license_key": key, "hardware_id": "a-machine", "jwt_token": token});
                public("/licenses/acquire", ask).await
            }
        }
    }

    /// Applies an event. Returns the credentials that the event must have invalidated, and the changed person.
    async fn run(&mut self, event: Event) -> (Vec<Credential>, Value) {
        let before = self.person().await;
        self.numbers += 1;
        let change = match event {
            Event::Occupy => {
                self.change(json!({"disabled": false})).await;
                self.occupy().await;
                return (Vec::new(), before);
            }
            Event::NewAddress => json!({"email": format!("ann{}@example.com", self.numbers)}),
            Event::Place(place) => json!({"role": PLACES[place].0, "customer": PLACES[place].1}),
            Event::Disable(disabled) => json!({"disabled": disabled}),
            Event::Reset => json!({"reset_access": true}),
        };
        let after = self.change(change).await;
        let is_reset = matches!(event, Event::Reset) || before["customer"] != after["customer"];
        if is_reset {
            assert_eq!(after["disabled"], before["disabled"]);
            assert_eq!(after["link"].is_string(), after["disabled"] == false, "{after}");
            assert!(after["has_password"] == false && after["totp"] == false, "{after}");
        } else {
            assert_eq!(
                after["has_password"], before["has_password"],
                "{event:?} is meant for the holder"
            );
        }
        let is_new_address = matches!(event, Event::NewAddress);
        let ends = |held: &mut Credential| is_reset || (is_new_address && matches!(held, Credential::Link(_)));
        let ended = self.held.extract_if(.., ends).collect();
        if after["link"].is_string() {
            let link = Credential::Link(secret_of(&after["link"]));
            assert!(self.works(&link).await, "{after}");
            self.held.push(link);
        }
        (ended, after)
    }
}

#[tokio::test]
async fn old_credentials_stop_working_when_an_account_passes_to_another_user() {
    let event = prop_oneof![
        4 => Just(Event::Occupy),
        1 => Just(Event::NewAddress),
        5 => (0..PLACES.len()).prop_map(Event::Place),
        1 => any::<bool>().prop_map(Event::Disable),
        1 => Just(Event::Reset),
    ];
    let mut runner = TestRunner::deterministic();
    let events = prop::collection::vec(&event, 50)
        .new_tree(&mut runner)
        .unwrap()
        .current();
    let (mut world, mut ended, mut kinds) = (World::new().await, Vec::new(), BTreeSet::new());
    let last = [Event::Place(0), Event::Occupy, Event::Place(2), Event::Occupy];
    for event in events.into_iter().chain(last) {
        let (now, person) = world.run(event).await;
        for credential in now {
            assert!(
                !world.works(&credential).await,
                "{credential:?} after {event:?}: {person}"
            );
            kinds.insert(format!("{credential:?}").split('(').next().unwrap().to_owned());
            ended.push(credential);
        }
    }
    // No ended credential works again, although the person is enabled and has had every role.
    for credential in &ended {
        assert!(!world.works(credential).await, "{credential:?}");
    }
    assert_eq!(kinds.len(), 7, "{kinds:?}");
}

#[tokio::test]
async fn retried_account_change_returns_the_same_set_up_link_and_changes_nothing() {
    let world = World::new().await;
    for (key, change) in [
        ("a", json!({"email": "ann@example.org"})),
        ("b", json!({"role": "operator"})),
    ] {
        let request = || {
            world
                .server
                .request("PATCH", &world.path)
                .header("Idempotency-Key", key)
        };
        let first = Answer::of(request().json(&change)).await.expect(200);
        assert!(first["link"].is_string(), "{first}");
        assert_eq!(Answer::of(request().json(&change)).await.expect(200), first);
    }
}

#[tokio::test]
async fn refused_move_to_another_customer_leaves_the_person_unchanged() {
    let mut world = World::new().await;
    world.occupy().await;
    for (change, code) in [
        (
            json!({"role": "operator", "email": "boss@vendor.example"}),
            "ALREADY_EXISTS",
        ),
        (json!({"role": "operator", "if_version": 1}), "CONFLICT"),
    ] {
        world.server.patch(&world.path, change).await.problem(409, code);
    }
    for credential in &world.held[1..] {
        assert!(world.works(credential).await, "{credential:?}");
    }
    let last_owner = json!({"role": "member", "customer": "crm-1"});
    let refused = world.server.patch("/people/boss@vendor.example", last_owner).await;
    assert!(text(&refused.problem(409, "CONFLICT")["detail"]).contains("last owner"));
}

#[tokio::test]
async fn duplicate_email_error_names_the_other_customer_only_to_staff() {
    let world = World::new().await;
    let ann = json!({"email": "ann@example.com", "name": "Ann", "role": "member", "customer": "crm-1"});
    let detail = |answer: Answer| text(&answer.problem(409, "ALREADY_EXISTS")["detail"]);
    assert!(detail(world.server.post("/people", ann.clone()).await).contains("\"Other\""));
    let admin = world
        .server
        .person("bob@example.com", "Bob", "member-admin", Some("crm-1"))
        .await;
    assert!(!detail(world.server.call_as(&admin, "POST", "/people", ann).await).contains("Other"));
}

#[tokio::test]
async fn a_call_whose_body_arrives_after_the_callers_access_was_reset_is_refused() {
    for (path, body) in [
        ("/me/user-tokens", "{}"),
        ("/tokens", r#"{"name":"Late","scope":"admin"}"#),
    ] {
        let mut world = World::new().await;
        world.change(json!({"role": "owner"})).await;
        let cookie = world.occupy().await;
        let url = reqwest::Url::parse(&world.server.url(path)).unwrap();
        let mut stream = tokio::net::TcpStream::connect(url.authority()).await.unwrap();
        let head = format!(
            "POST {} HTTP/1.1\r\nHost: usher\r\nCookie: {cookie}\r\nSec-Fetch-Site: same-origin\r\n\
             Content-Type: application/json\r\nContent-Length: {}\r\nExpect: 100-continue\r\n\r\n",
            url.path(),
            body.len()
        );
        stream.write_all(head.as_bytes()).await.unwrap();
        // The server sends `100 Continue` after it has authenticated the caller.
        let mut asked = [0; "HTTP/1.1 100 Continue\r\n\r\n".len()];
        stream.read_exact(&mut asked).await.unwrap();
        assert!(asked.starts_with(b"HTTP/1.1 100"));
        world.change(json!({"reset_access": true})).await;
        stream.write_all(body.as_bytes()).await.unwrap();
        let mut status = [0; "HTTP/1.1 401".len()];
        stream.read_exact(&mut status).await.unwrap();
        assert_eq!(String::from_utf8_lossy(&status), "HTTP/1.1 401", "{path}");
    }
}

#[tokio::test]
async fn owner_without_a_password_does_not_count_for_the_last_owner_rule() {
    let mut world = World::new().await;
    world.occupy().await;
    world.change(json!({"role": "owner"})).await;
    let refused = Answer::of(world.server.request("DELETE", "/people/boss@vendor.example")).await;
    assert!(text(&refused.problem(409, "CONFLICT")["detail"]).contains("last owner"));
}
